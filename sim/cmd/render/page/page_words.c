#include "sim/cmd/render/page/page_words.h"

#include <string.h>

#include "checker/finding.h"
#include "sim/cmd/render/diagram/diagram.h"
#include "sim/cmd/render/outage.h"
#include "sim/cmd/render/page/page_data.h"
#include "sim/cmd/render/saved.h"
#include "sim/fields/fields_text.h"
#include "sim/fields/recorded_fields.h"
#include "sim/record/record_names.h"
#include "sim/words/printable.h"

#define EVENTS_MAX 12U       /* lines of the list of faults and leaders */
#define VARIABLES_MAX 60000U /* bytes for all nodes together */
#define NS_PER_S 1e9

/* ---- texts as HTML ------------------------------------------------------------------------------------------------- */

static void add_escaped(GString *out, const char *text)
{
    char *escaped = printable_xml(text, strlen(text));
    g_string_append(out, escaped);
    g_free(escaped);
}

static void add_pooled(GString *out, const struct record *record, struct pool_text text)
{
    char *pooled = page_pooled(record, text);
    add_escaped(out, pooled);
    g_free(pooled);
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
    char *escaped = printable_xml(line->text, strlen(line->text));
    g_string_append(out, finding_label(line->role));
    for (const char *at = escaped; *at != '\0';) {
        int length = g_ascii_isdigit(*at) && (at == escaped || at[-1] == ' ') ? length_of_time(finding, at) : 0;
        if (length > 0) {
            add_link(out, at, length);
            at += length + 2;
        } else {
            g_string_append_c(out, *at++);
        }
    }
    g_free(escaped);
}

/* ---- what broke ---------------------------------------------------------------------------------------------------- */

static void add_violation(GString *out, const struct record *record, const struct verdict_row *row)
{
    const struct finding *finding = finding_of(record, row);
    g_string_append(out, "<p class=\"promise\"><b>Promised:</b> ");
    bool is_line = finding->rule != NULL && strcmp(finding->rule, RECORD_INVARIANT) != 0;
    add_escaped(out, is_line ? finding->rule : guarantee_info(finding->guarantee)->statement);
    g_string_append(out, ". <small>");
    add_escaped(out, guarantee_info(finding->guarantee)->source);
    g_string_append(out, "</small></p>\n<p class=\"what\"><b>What happened:</b> ");
    add_line(out, finding, finding_line_at(finding, 0));
    g_string_append(out, "</p>\n<ol class=\"events\">\n");
    for (guint i = 1; i < finding->lines->len; i++) {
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

/* Faults and leaders around it. */
static void add_surroundings(GString *out, const struct record *record, const struct verdict_row *row)
{
    int64_t from_ns, until_ns;
    finding_window(finding_of(record, row), &from_ns, &until_ns);
    GString *timeline = g_string_new(NULL);
    timeline_text(record, from_ns, until_ns, timeline);
    char **lines = g_strsplit(timeline->str, "\n", -1);
    guint count = g_strv_length(lines);
    if (timeline->len > 0) {
        g_string_append(out, "<p><b>Around it:</b></p>\n<ul class=\"events\">\n");
    }
    for (guint i = 0; i < count && *lines[i] != '\0'; i++) {
        if (i == EVENTS_MAX) {
            g_string_append_printf(out, "<li>and %u more, in the diagram</li>\n", count - 1 - i);
            break;
        }
        const char *line = g_strchug(lines[i]); /* the first column is the time */
        size_t length = strcspn(line, " ");
        g_string_append(out, "<li>");
        add_link(out, line, (int)length);
        add_escaped(out, line + MIN(length + strlen(" s"), strlen(line)));
        g_string_append(out, "</li>\n");
    }
    g_string_append(out, timeline->len > 0 ? "</ul>\n" : "");
    g_strfreev(lines);
    g_string_free(timeline, TRUE);
}

static void add_others(GString *out, const struct record *record, const struct verdict_row *first)
{
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        if (row->verdict == VERDICT_VIOLATED && row != first) {
            g_string_append(out, "<details><summary>");
            add_pooled(out, record, row->guarantee);
            g_string_append(out, " is also violated</summary>\n");
            add_violation(out, record, row);
            g_string_append(out, "</details>\n");
        }
    }
}

/* Lists an own protocol's variables at the violation, or else at the end. */
static void add_variables(GString *out, const struct record *record, const struct page_focus *focus)
{
    int64_t time_ns = focus->violation != NULL ? focus->opens_ns : record->run.simulated_ns;
    GString *values = g_string_new(NULL);
    g_string_append_printf(out, "<details id=\"variables\"><summary>The nodes' variables at %.6f s</summary>\n",
                           diagram_seconds(time_ns));
    for (guint node = 0; node < record->nodes->len; node++) {
        /* A moment is known to the microsecond. */
        variables_print_at(record, (int32_t)node, MIN(time_ns, INT64_MAX - 999) / 1000 * 1000 + 999,
                           g_string_truncate(values, 0));
        fields_cut(values, 0, MAX(VARIABLES_MAX / record->nodes->len, 100));
        if (values->len > 0) {
            g_string_append(out, "<pre><b>");
            add_pooled(out, record, g_array_index(record->nodes, struct node_row, node).name);
            add_escaped(g_string_append(out, "</b>\n"), values->str);
            g_string_append(out, "</pre>\n");
        }
    }
    g_string_append(out, "</details>\n");
    g_string_free(values, TRUE);
}

/* ---- what did not ---------------------------------------------------------------------------------------------------- */

static guint count_verdicts(const struct record *record, enum verdict verdict, bool is_idle)
{
    guint count = 0;
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        count += row->verdict == verdict && (verdict != VERDICT_HOLDS || (row->checked == 0) == is_idle);
    }
    return count;
}

static void add_table(GString *out, const struct record *record)
{
    guint unknown = count_verdicts(record, VERDICT_UNKNOWN, false);
    g_string_append_printf(out, "<details><summary>%u guarantees hold, %u had nothing to check",
                           count_verdicts(record, VERDICT_HOLDS, false), count_verdicts(record, VERDICT_HOLDS, true));
    if (unknown > 0) {
        g_string_append_printf(out, ", <b>%u are unknown</b>", unknown);
    }
    g_string_append(out, "</summary>\n<table><tr><th>guarantee</th><th>verdict</th><th>checked</th></tr>\n");
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        g_string_append(out, "<tr><td>");
        add_pooled(out, record, row->guarantee);
        g_string_append_printf(out, "</td><td>%s", record_verdict_name((int32_t)row->verdict));
        if (row->verdict == VERDICT_UNKNOWN) {
            g_string_append(out, ": ");
            add_pooled(out, record, row->explanation);
        }
        g_string_append_printf(out, "</td><td>%" G_GINT64_FORMAT "</td></tr>\n", row->checked);
    }
    for (guint i = 0; i < record->sometimes->len; i++) {
        const struct sometimes_row *sometimes = &g_array_index(record->sometimes, struct sometimes_row, i);
        g_string_append(out, "<tr><td>");
        add_pooled(out, record, sometimes->line);
        g_string_append_printf(out, "</td><td>%s</td><td>%" G_GINT64_FORMAT "</td></tr>\n",
                               sometimes->seen > 0 ? "seen" : "not seen", sometimes->seen);
    }
    g_string_append(out, "</table></details>\n");
}

static void add_warnings(GString *out, const struct record *record)
{
    for (guint i = 0; i < record->warnings->len; i++) {
        g_string_append(out, "<p class=\"warning\"><b>Warning:</b> ");
        add_pooled(out, record, g_array_index(record->warnings, struct warning_row, i).text);
        g_string_append(out, "</p>\n");
    }
    if (!record->run.finished) {
        g_string_append(out,
                        "<p class=\"warning\"><b>This run was stopped half way.</b> The page shows what was recorded "
                        "until then.</p>\n");
    }
}

/* ---- all of it ------------------------------------------------------------------------------------------------------- */

/* What the scenario calls itself. */
static char *title_of_scenario(const struct record *record)
{
    char *text = page_pooled(record, record->run.scenario_text);
    char **lines = g_strsplit(text, "\n", -1);
    char *title = NULL;
    for (char **line = lines; *line != NULL && title == NULL; line++) {
        if (g_str_has_prefix(*line, "title ")) {
            title = g_strdup(g_strstrip(*line + 6));
        }
    }
    g_strfreev(lines);
    g_free(text);
    return title;
}

char *page_title(const struct record *record)
{
    const struct verdict_row *first = main_violation(record, NULL);
    char *scenario = page_pooled(record, record->run.scenario);
    char *name = first == NULL ? g_strdup("No guarantee") : page_pooled(record, first->guarantee);
    char *title = g_strdup_printf("%s is violated: %s, seed %" G_GUINT64_FORMAT, name, scenario, record->run.seed);
    g_free(name);
    g_free(scenario);
    return title;
}

static void add_run(GString *out, const struct record *record)
{
    char *title = title_of_scenario(record);
    if (title != NULL) {
        g_string_append(out, "<p class=\"scenario\">");
        add_escaped(out, title);
        g_string_append(out, "</p>\n");
    }
    g_string_append(out, "<p class=\"run\">");
    add_pooled(out, record, record->run.scenario);
    g_string_append_printf(out, ", seed %" G_GUINT64_FORMAT ", %.3f s simulated, zksim ", record->run.seed,
                           (double)record->run.simulated_ns / NS_PER_S);
    add_pooled(out, record, record->run.version);
    if (record->run.flaws.length > 0) {
        g_string_append(out, ", with these bugs built in: ");
        add_pooled(out, record, record->run.flaws);
    }
    g_string_append(out, "</p>\n");
    char *outage = outage_text(record);
    g_string_append(out, "<p class=\"run\">");
    add_escaped(out, outage);
    g_string_append(out, "</p>\n");
    g_free(outage);
    g_free(title);
}

void page_add_words(GString *out, const struct record *record, const struct page_focus *focus, const char *repeat,
                    bool has_heading)
{
    const struct verdict_row *first = main_violation(record, NULL);
    if (first != NULL) {
        add_pooled(g_string_append(out, "<h1>"), record, first->guarantee);
        g_string_append(out, " is violated</h1>\n");
    } else if (!has_heading) {
        g_string_append(out, "<h1>No guarantee is violated</h1>\n");
    }
    add_run(out, record);
    add_warnings(out, record);
    if (first != NULL) {
        add_violation(out, record, first);
        add_surroundings(out, record, first);
        add_others(out, record, first);
    }
    if (record->variables->len > 0) {
        add_variables(out, record, focus);
    }
    add_table(out, record);
    if (repeat != NULL) {
        char *caveat = saved_caveat(record);
        if (caveat != NULL) {
            g_string_append_printf(out, "<p class=\"warning\">%s</p>\n", caveat);
        }
        g_free(caveat);
        g_string_append(out, "<p><b>To reproduce it:</b></p>\n<pre id=\"repeat\">");
        add_escaped(out, repeat);
        g_string_append(out, "</pre>\n");
    }
}
