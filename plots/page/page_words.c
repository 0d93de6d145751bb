#include "plots/page/page_words.h"

#include <string.h>

#include "checker/drivers/runs/own_protocol.h"
#include "checker/drivers/runs/recorded.h"
#include "checker/drivers/runs/scenario_files.h"
#include "checker/explanations/outage_text.h"
#include "checker/finding.h"
#include "checker/timeline/downtime.h"
#include "checker/timeline/outage.h"
#include "plots/page/page_data.h"
#include "plots/page/page_frame.h"
#include "plots/slide/slide.h"
#include "plots/story/program_text.h"
#include "plots/story/release_text.h"
#include "sim/base/text/table.h"
#include "sim/record/fields/fields_text.h"
#include "sim/record/fields/recorded_fields.h"
#include "sim/record/record_names.h"
#include "sim/record/warning.h"
#include "sim/syntax/inspection.h"

#define WORDS_END 200000U    /* lists stop when the page has this many bytes */
#define VARIABLES_MAX 60000U /* bytes for all nodes together */
#define ROW_MARKUP 60U       /* bytes for the tags and the count of one row of a table */
#define WARNINGS_MAX 5U
#define NS_PER_S 1e9

/* ---- texts as HTML ------------------------------------------------------------------------------------------------- */

static bool has_room(const GString *out)
{
    return out->len < WORDS_END;
}

static void add_pooled(GString *out, const struct record *record, struct pool_text text)
{
    g_autofree char *pooled = record_copy(record, text);
    page_add_short(out, pooled);
}

static void add_link(GString *out, const char *seconds, int length)
{
    g_string_append_printf(out, "<a href=\"#t=%.*s\">%.*s s</a>", length, seconds, length, seconds);
}

/* How long the time is that `text` begins with, without its " s"; 0 if it begins with none of the finding's times. */
static int length_of_time(const struct finding *finding, const char *text)
{
    for (guint i = 0; i < finding->times->len; i++) {
        char shown[G_ASCII_DTOSTR_BUF_SIZE];
        int length = g_snprintf(shown, sizeof shown, "%.6f s",
                                (double)g_array_index(finding->times, struct finding_time, i).ns / NS_PER_S);
        if (g_str_has_prefix(text, shown)) {
            return length - 2;
        }
    }
    return 0;
}

/* A line of a finding, in which each of its times is a link to that moment. */
static void add_line(GString *out, const struct finding *finding, const struct finding_line *line)
{
    g_autoptr(GString) escaped = g_string_new(NULL);
    page_add_short(escaped, line->text);
    g_string_append(out, finding_label(line->role));
    for (const char *at = escaped->str; *at != '\0';) {
        int length = g_ascii_isdigit(*at) && (at == escaped->str || at[-1] == ' ') ? length_of_time(finding, at) : 0;
        if (length > 0) {
            add_link(out, at, length);
            at += length + 2;
        } else {
            g_string_append_c(out, *at++);
        }
    }
}

/* ---- what broke ---------------------------------------------------------------------------------------------------- */

/* `sentence` stands on the page already, so it is not said again. */
static void add_evidence(GString *out, const struct finding *finding, const char *sentence)
{
    bool is_line = finding->rule != NULL && strcmp(finding->rule, RECORD_INVARIANT) != 0;
    g_string_append(out, "<p class=\"promise\"><b>Promised:</b> ");
    int inferred = inferred_of_rule(finding->rule);
    page_add_short(out, inferred >= 0              ? inferred_infos[inferred].promise
                        : finding->promise != NULL ? finding->promise
                        : is_line                  ? finding->rule
                                                   : guarantee_info(finding->guarantee)->statement);
    g_string_append(out, ". ");
    page_add_element(out, "small", "", is_line ? NULL : guarantee_info(finding->guarantee)->source);
    g_string_append(out, "</p>\n<ol class=\"events\">\n");
    const char *headline = finding_headline(finding); /* the sentence may go on in place of its full stop */
    bool is_said = finding_line_at(finding, 0)->role == LINE_SUMMARY &&
                   strncmp(sentence, headline, MAX(strlen(headline), 1) - 1) == 0;
    for (guint i = is_said ? 1 : 0; i < finding->lines->len && has_room(out); i++) {
        const struct finding_line *line = finding_line_at(finding, i);
        bool is_judgement = line->role == LINE_ALLOWED || line->role == LINE_SEEN;
        g_string_append(out, is_judgement ? "<li class=\"judgement\">" : "<li>");
        add_line(out, finding, line);
        g_string_append(out, "</li>\n");
    }
    if (finding->more > 0) {
        g_string_append_printf(out, "<li>and %" G_GINT64_FORMAT " more like it</li>\n", finding->more);
    }
    g_string_append(out, "</ol>\n");
}

static void add_surroundings(GString *out, const struct record *record, const struct verdict_row *violation)
{
    struct diagram *around = surroundings_new(record, violation);
    g_string_append(out, around->rows->len > 0 ? "<div id=\"around\"><h2>Around it</h2>\n<ul class=\"events\">\n" : "");
    for (guint i = 0; i < around->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(around, i);
        g_autofree char *seconds = g_strdup_printf("%.6f", diagram_seconds(row->time_ns));
        g_string_append(out, "<li>");
        add_link(out, seconds, (int)strlen(seconds));
        g_autofree char *words = diagram_describe_row(around, row);
        page_add_short(g_string_append_c(out, ' '), words);
        g_string_append(out, "</li>\n");
    }
    g_string_append(out, around->rows->len > 0 ? "</ul></div>\n" : "");
    diagram_free(around);
}

static void add_programs(GString *out, const struct record *record, const struct verdict_row *violation)
{
    g_autoptr(GString) text = g_string_new(NULL);
    program_text_add(text, record, violation);
    fields_cut(text, 0, VARIABLES_MAX);
    if (text->len > 0) {
        page_add_escaped(g_string_append(out, "<h2>Inside the program</h2>\n<pre id=\"programs\">"), text->str + 1);
        g_string_append(out, "</pre>\n");
    }
}

/* Lists an own protocol's variables at the violation, or else at the end.  With scripts, the panel shows them. */
static void add_variables(GString *out, const struct record *record, const struct page_focus *focus)
{
    int64_t time_ns = focus->violation != NULL ? focus->opens_ns : record->run.simulated_ns;
    g_autoptr(GString) values = g_string_new(NULL);
    g_string_append_printf(out, "<noscript><h2>The nodes' variables at %.6f s</h2>\n", diagram_seconds(time_ns));
    for (guint node = 0; node < record->nodes->len && has_room(out); node++) {
        /* A moment is known to the microsecond. */
        variables_print_at(record, (int32_t)node, MIN(time_ns, INT64_MAX - 999) / 1000 * 1000 + 999,
                           g_string_truncate(values, 0));
        fields_cut(values, 0, MAX(VARIABLES_MAX / record->nodes->len, 100));
        if (values->len > 0) {
            g_string_append(out, "<pre><b>");
            add_pooled(out, record, g_array_index(record->nodes, struct node_row, node).name);
            page_add_escaped(g_string_append(out, "</b>\n"), values->str);
            g_string_append(out, "</pre>\n");
        }
    }
    g_string_append(out, "</noscript>\n");
}

/* ---- all verdicts -------------------------------------------------------------------------------------------------- */

/* ZooKeeper's guarantees say nothing about an own protocol that ran alone. */
static bool is_listed(const struct record *record, const struct verdict_row *row)
{
    g_autofree char *name = record_copy(record, row->guarantee);
    return row->verdict != VERDICT_HOLDS || row->checked > 0 || verdict_is_of_rule(record, row) ||
           !own_protocol_ran_alone(record) || own_protocol_has_guarantee(name);
}

struct page_verdicts page_count_verdicts(const struct record *record)
{
    struct page_verdicts count = {0};
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        count.violated += row->verdict == VERDICT_VIOLATED;
        count.unknown += row->verdict == VERDICT_UNKNOWN;
        count.held += row->verdict == VERDICT_HOLDS && row->checked > 0;
        count.idle += row->verdict == VERDICT_HOLDS && row->checked == 0 && is_listed(record, row);
    }
    return count;
}

static void add_other_violations(GString *out, const struct record *record, const struct verdict_row *first)
{
    const struct verdict_row *row;
    for (guint i = 0; has_room(out) && (row = verdict_shown(record, i)) != NULL; i++) {
        if (row->verdict == VERDICT_VIOLATED && row != first) {
            add_pooled(g_string_append(out, "<h3>"), record, row->guarantee);
            g_string_append(out, " is violated too</h3>\n");
            add_evidence(out, finding_of(record, row), "");
        }
    }
}

/* Returns about how many bytes the row adds to the page. */
static size_t add_row(struct text_table *table, const char *name, const char *verdict, int64_t checked)
{
    g_autoptr(GString) escaped = g_string_new(NULL);
    page_add_short(escaped, name);
    page_add_short(escaped, verdict);
    text_table_take(table, page_shorten(name));
    text_table_take(table, page_shorten(verdict));
    text_table_add(table, "%" G_GINT64_FORMAT, checked);
    return escaped->len + ROW_MARKUP;
}

static void add_table(GString *out, const struct record *record)
{
    static const struct text_column columns[] = {
        {.heading = "guarantee"}, {.heading = "verdict"}, {.heading = "checked"}};
    struct text_table *table = text_table_new(columns, ARRAY_LENGTH(columns));
    size_t end = out->len;
    const struct verdict_row *row;
    for (guint i = 0; end < WORDS_END && (row = verdict_shown(record, i)) != NULL; i++) {
        if (is_listed(record, row)) {
            g_autofree char *name = record_copy(record, row->guarantee);
            g_autofree char *why = row->verdict == VERDICT_UNKNOWN ? record_copy(record, row->explanation) : NULL;
            g_autofree char *verdict = g_strjoin(": ", record_verdict_name((int32_t)row->verdict), why, NULL);
            end += add_row(table, name, verdict, row->checked);
        }
    }
    for (guint i = 0; end < WORDS_END && i < record->sometimes->len; i++) {
        const struct sometimes_row *sometimes = &g_array_index(record->sometimes, struct sometimes_row, i);
        g_autofree char *line = record_copy(record, sometimes->line);
        end += add_row(table, line, sometimes->seen > 0 ? "seen" : "not seen", sometimes->seen);
    }
    text_table_html(table, out);
    text_table_free(table);
}

static void add_verdicts(GString *out, const struct record *record, const struct verdict_row *first)
{
    struct page_verdicts count = page_count_verdicts(record);
    g_string_append_printf(out, "<details id=\"verdicts\"><summary>All guarantees: %u violated, ", count.violated);
    if (count.unknown > 0) {
        g_string_append_printf(out, "<b>%u unknown</b>, ", count.unknown);
    }
    g_string_append_printf(out, "%u held, %u with nothing to check</summary>\n", count.held, count.idle);
    add_other_violations(out, record, first);
    add_table(out, record);
    g_string_append(out, "</details>\n");
}

/* ---- the run ------------------------------------------------------------------------------------------------------- */

static void add_warnings(GString *out, const struct record *record)
{
    for (guint i = 0; i < MIN(record->warnings->len, WARNINGS_MAX); i++) {
        g_autofree char *text = record_copy(record, record_warning_at(record, i)->text);
        g_string_append_printf(out, "<p class=\"warning\"><b>%s:</b> ",
                               record_warning_at(record, i)->kind == WARNING_NOTE ? "Note" : "Warning");
        page_add_short(out, warning_parse(text).words);
        g_string_append(out, "</p>\n");
    }
    if (record->warnings->len > WARNINGS_MAX) {
        g_string_append_printf(out, "<p class=\"warning\">The command prints all %u warnings.</p>\n",
                               record->warnings->len);
    }
}

char *page_scenario_name(const struct record *record)
{
    g_autofree char *path = record_copy(record, record->run.scenario);
    return scenario_to_type(path);
}

static void add_run(GString *out, const struct record *record)
{
    g_autofree char *scenario = page_scenario_name(record);
    page_add_short(g_string_append(out, "<p class=\"run\">"), scenario);
    g_string_append_printf(out, ", seed %" G_GUINT64_FORMAT ", %.3f s simulated, zksim ", record->run.seed,
                           (double)record->run.simulated_ns / NS_PER_S);
    add_pooled(out, record, record->run.version);
    g_autofree char *release = release_of_run(record);
    if (release != NULL) {
        page_add_short(g_string_append(out, ", as ZooKeeper "), release);
    }
    if (record->run.flaws.length > 0) {
        add_pooled(g_string_append(out, ", with these bugs built in: "), record, record->run.flaws);
    }
    g_autofree char *outage = outage_text(record);
    page_add_short(g_string_append(out, "; "), outage);
    g_autofree char *not_serving = not_serving_text(record);
    if (not_serving != NULL) {
        page_add_short(g_string_append(out, "; "), not_serving);
    }
    g_string_append(out, "</p>\n");
}

void page_add_words(GString *out, const struct record *record, const struct page_focus *focus, const char *sentence)
{
    add_warnings(out, record);
    if (focus->violation != NULL) {
        g_string_append(out, "<div class=\"columns\"><div id=\"evidence\"><h2>What the check found</h2>\n");
        add_evidence(out, finding_of(record, focus->violation), sentence);
        g_string_append(out, "</div>\n");
        add_surroundings(out, record, focus->violation);
        g_string_append(out, "</div>\n");
        add_programs(out, record, focus->violation);
    }
    add_run(out, record);
    add_verdicts(out, record, focus->violation);
    if (!has_room(out)) {
        g_string_append(out,
                        "<p class=\"warning\">The lists above are cut short. The command prints all verdicts.</p>\n");
    }
    if (record->variables->len > 0) {
        add_variables(out, record, focus);
    }
}
