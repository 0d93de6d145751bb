#include "sim/store/old_warnings.h"

/* The first match counts.  These sentences are those of releases, so they never change. */
static const struct {
    const char *pattern;
    enum warning_kind kind;
} sentences[] = {
    {"^note: |^endWhenSettled has no effect|ZKSIM_REPLICATED_LOG|^line .*', runs as '", WARNING_NOTE},
    {" left out transactions when | without its history: | still used session | as if it held ", WARNING_REPORT},
    {" refused to start from | no read-only session ", WARNING_REPORT},
    {"^'always |^'.*' had nothing to check", WARNING_IDLE},
    {"^the hook .* does not fit ", WARNING_UNFIT_HOOK},
    {"(never happened|hit no node|changed nothing|had no effect), because", WARNING_NO_EFFECT},
    {"", WARNING_LEFT_OUT},
};

void old_warnings_convert(struct record *record)
{
    for (guint i = 0; i < record->warnings->len; i++) {
        struct warning_row *row = &g_array_index(record->warnings, struct warning_row, i);
        g_autofree char *text = record_copy(record, row->text);
        size_t k = 0;
        while (k + 1 < G_N_ELEMENTS(sentences) && !g_regex_match_simple(sentences[k].pattern, text, G_REGEX_RAW, 0)) {
            k++;
        }
        const char *rest = g_str_has_prefix(text, RECORD_NOTE) ? text + strlen(RECORD_NOTE) : text;
        row->kind = sentences[k].kind;
        row->line = g_str_has_prefix(rest, "line ") ? (uint32_t)g_ascii_strtoull(rest + strlen("line "), NULL, 10) : 0;
        if (row->kind == WARNING_NOTE) {
            g_autofree char *marked = g_strconcat(RECORD_NOTE, rest, NULL);
            row->text = record_string(record, marked);
        }
    }
}
