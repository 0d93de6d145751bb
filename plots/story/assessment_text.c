#include "plots/story/assessment_text.h"

#include <string.h>

#include "checker/campaign/assess/assumptions.h"
#include "plots/page/page_frame.h"
#include "plots/story/release_text.h"
#include "sim/host/terminal.h"
#include "sim/run/simulation_version.h"
#include "sim/text/json.h"
#include "sim/words/printable.h"

#define TEXT_WIDTH 120

enum column {
    COLUMN_FAILURE,
    COLUMN_SERVICE,
    COLUMN_MEDIAN,
    COLUMN_WORST,
    COLUMN_SESSIONS,
    COLUMN_LOSSES,
    COLUMN_NAME,
    COLUMN_COUNT,
};

/* Each heading has two lines. */
static const char *const headings[2][COLUMN_COUNT] = {
    {"", "", "writes stop", "", "sessions expired", "seeds that", ""},
    {"failure", "ensemble", "median", "worst", "median, worst", "lose data", "scenario"},
};

static const char *const service_names[SERVICE_COUNT] = {"goes on", "stops", "does not recover", "unknown"};

/* ---- what the text and the page say ---- */

static char *outage_cell(int64_t ns, bool is_endless)
{
    return is_endless ? g_strdup("no end") : ns == 0 ? g_strdup("none") : g_strdup_printf("%.1f s", (double)ns / 1e9);
}

static char *failure_cell(const struct assessment *assessment, const struct row_result *result)
{
    g_autofree char *label = printable_line(result->row->label);
    uint32_t hits = result->row->may_hit_leader ? result->leader_hits.count : 0;
    return hits == 0                   ? g_strdup(label)
           : hits == assessment->seeds ? g_strdup_printf("%s (leader)", label)
                                       : g_strdup_printf("%s (leader in %u)", label, hits);
}

static char **cells_of(const struct assessment *assessment, const struct row_result *result)
{
    char **cells = g_new0(char *, COLUMN_COUNT + 1);
    uint32_t seeds = assessment->seeds, so_many = result->services[result->service];
    uint32_t judged = seeds - result->services[SERVICE_UNKNOWN], endless = result->services[SERVICE_NEVER_RETURNS];
    bool has_figures = judged > 0;
    cells[COLUMN_FAILURE] = failure_cell(assessment, result);
    cells[COLUMN_SERVICE] = so_many == seeds
                                ? g_strdup(service_names[result->service])
                                : g_strdup_printf("%s in %u of %u", service_names[result->service], so_many, seeds);
    cells[COLUMN_MEDIAN] = has_figures ? outage_cell(result->outage_ns.median, 2 * endless >= judged) : g_strdup("?");
    cells[COLUMN_WORST] = has_figures ? outage_cell(result->outage_ns.worst, endless > 0) : g_strdup("?");
    cells[COLUMN_SESSIONS] = has_figures
                                 ? g_strdup_printf("%" G_GINT64_FORMAT ", %" G_GINT64_FORMAT,
                                                   result->sessions_expired.median, result->sessions_expired.worst)
                                 : g_strdup("?");
    cells[COLUMN_LOSSES] = result->data_unknown == seeds
                               ? g_strdup("?")
                               : g_strdup_printf("%u of %u", result->losses.count, seeds - result->data_unknown);
    cells[COLUMN_NAME] = g_strdup(result->row->name);
    return cells;
}

static const struct run_outcome *first_of(const struct assessment *assessment, const struct row_result *result,
                                          const struct seed_count *seeds)
{
    return &result->outcomes[seeds->first - assessment->first_seed];
}

static void add_seeds(GString *note, const char *what, const struct seed_count *seeds)
{
    g_string_append_printf(note, "%s in %u seed%s (first: %" G_GUINT64_FORMAT ")", what, seeds->count,
                           seeds->count == 1 ? "" : "s", seeds->first);
}

/* Returns what the cells cannot say, in a new string; NULL if there is nothing. */
static char *note_of(const struct assessment *assessment, const struct row_result *result)
{
    GString *note = g_string_new(NULL);
    if (result->losses.count > 0) {
        add_seeds(note, "Acknowledged writes are lost", &result->losses);
        g_string_append(note, ". ");
    }
    if (result->violations.count > result->losses.count) {
        add_seeds(note, "A guarantee is violated", &result->violations);
        g_string_append_printf(note, ": %s. ", first_of(assessment, result, &result->violations)->violated);
    }
    if (result->cause != NULL) {
        g_autofree char *sentence = cause_sentence(result->cause);
        g_string_append_printf(note, "%s ", sentence);
    }
    if (result->doubts.count > 0) {
        add_seeds(note, "The result is unknown", &result->doubts);
        g_string_append_printf(note, ": %s.", first_of(assessment, result, &result->doubts)->doubt);
    }
    char *text = g_string_free(note, note->len == 0);
    return text == NULL ? NULL : g_strchomp(text);
}

static void add_rows(GString *text, const char *what, uint32_t count)
{
    if (count > 0) {
        g_string_append_printf(text, " %s in %u row%s.", what, count, count == 1 ? "" : "s");
    }
}

static char *summary_of(const struct assessment *assessment)
{
    guint first = assessment->subject->is_complete ? 0 : 1; /* the standard rows begin with one without a failure */
    uint32_t failures = assessment->rows->len - first, survived = 0, endless = 0, losing = 0, broken = 0, unknown = 0;
    for (guint i = 0; i < assessment->rows->len; i++) {
        const struct row_result *result = &assessment->results[i];
        survived += i >= first && result->service == SERVICE_GOES_ON;
        endless += result->services[SERVICE_NEVER_RETURNS] > 0;
        losing += result->losses.count > 0;
        broken += result->losses.count == 0 && result->violations.count > 0;
        unknown += result->doubts.count > 0;
    }
    const struct row_result *calm = &assessment->results[0];
    bool is_unwell = first > 0 && (calm->service != SERVICE_GOES_ON || calm->sessions_expired.worst > 0);
    GString *text =
        g_string_new(is_unwell ? "Sessions expire or writes stop even without a failure; check the timeouts. " : "");
    g_string_append_printf(text, "The ensemble goes on in %u of %u failure%s.", survived, failures,
                           failures == 1 ? "" : "s");
    add_rows(text, "It does not recover", endless);
    add_rows(text, "Acknowledged data is lost", losing);
    g_string_append(text, losing + unknown == 0 ? " No run lost acknowledged data." : "");
    add_rows(text, "Another guarantee is violated", broken);
    add_rows(text, "Some runs could not be judged", unknown);
    return g_string_free(text, FALSE);
}

/* ---- text ---- */

static void add_line(GString *out, const char *const *cells, const int *widths)
{
    for (size_t i = 0; i < COLUMN_COUNT; i++) {
        int padding = MAX(widths[i] - (int)g_utf8_strlen(cells[i], -1), 0);
        bool is_figure = i >= COLUMN_MEDIAN && i <= COLUMN_LOSSES;
        g_string_append_printf(out, "%*s%s%*s  ", is_figure ? padding : 0, "", cells[i], is_figure ? 0 : padding, "");
    }
    g_string_truncate(out, strlen(g_strchomp(out->str)));
    g_string_append_c(out, '\n');
}

static void add_table(GString *out, const struct assessment *assessment)
{
    g_autoptr(GPtrArray) lines = g_ptr_array_new_with_free_func((GDestroyNotify)g_strfreev);
    int widths[COLUMN_COUNT] = {0};
    for (guint i = 0; i < assessment->rows->len; i++) {
        char **cells = cells_of(assessment, &assessment->results[i]);
        g_ptr_array_add(lines, cells);
        for (size_t k = 0; k < COLUMN_COUNT; k++) {
            size_t heading = MAX(strlen(headings[0][k]), strlen(headings[1][k]));
            widths[k] = MAX(widths[k], MAX((int)heading, (int)g_utf8_strlen(cells[k], -1)));
        }
    }
    add_line(out, headings[0], widths);
    add_line(out, headings[1], widths);
    for (guint i = 0; i < lines->len; i++) {
        add_line(out, lines->pdata[i], widths);
    }
}

static void add_folded(GString *out, const char *topic, int width, const char *text)
{
    g_autofree char *plain = printable_line(text);
    g_autofree char *line = g_strdup_printf("  %-*s  %s\n", width, topic, plain);
    g_autofree char *folded = terminal_fold(line, TEXT_WIDTH);
    g_string_append(out, folded);
}

char *table_text(const struct assessment *assessment)
{
    GString *out = g_string_new(NULL);
    g_autofree char *summary = summary_of(assessment);
    g_autoptr(GArray) assumptions = assumptions_new(assessment);
    add_table(out, assessment);
    g_autofree char *folded = terminal_fold(summary, TEXT_WIDTH);
    g_string_append_printf(out, "\n%s\n", folded);
    for (guint i = 0; i < assessment->rows->len; i++) {
        g_autofree char *note = note_of(assessment, &assessment->results[i]);
        if (note != NULL) {
            add_folded(out, assessment->results[i].row->name, 0, note);
        }
    }
    g_string_append(out, "\nAssumed:\n");
    for (guint i = 0; i < assumptions->len; i++) {
        const struct assumption *assumption = &g_array_index(assumptions, struct assumption, i);
        add_folded(out, assumption->topic, (int)strlen("data centres"), assumption->text);
    }
    if (!assessment->subject->is_complete) {
        g_string_append_printf(out, "\nTo run or change a row: %s --scenario NAME > row.scn\n", assessment->command);
    }
    return g_string_free(out, FALSE);
}

/* ---- JSON ---- */

static void add_spread(GString *out, const char *key, const struct spread *spread, bool is_known)
{
    if (!is_known) {
        json_string(out, key, NULL);
        return;
    }
    json_object(out, key);
    json_int(out, "least", spread->least);
    json_int(out, "median", spread->median);
    json_int(out, "worst", spread->worst);
    json_uint(out, "worst_seed", spread->worst_seed);
    json_object_end(out);
}

static void add_row_json(GString *out, const struct assessment *assessment, const struct row_result *result)
{
    bool has_figures = result->services[SERVICE_UNKNOWN] < assessment->seeds;
    g_autofree char *note = note_of(assessment, result);
    json_object(out, NULL);
    json_string(out, "name", result->row->name);
    json_string(out, "failure", result->row->label);
    json_string(out, "verdict", service_names[result->service]);
    json_object(out, "seeds");
    json_uint(out, "go_on", result->services[SERVICE_GOES_ON]);
    json_uint(out, "stop", result->services[SERVICE_STOPS]);
    json_uint(out, "do_not_recover", result->services[SERVICE_NEVER_RETURNS]);
    json_uint(out, "unknown", result->services[SERVICE_UNKNOWN]);
    json_uint(out, "hit_leader", result->leader_hits.count);
    json_uint(out, "lose_data", result->losses.count);
    json_uint(out, "data_unknown", result->data_unknown);
    json_uint(out, "violate", result->violations.count);
    json_object_end(out);
    add_spread(out, "outage_ns", &result->outage_ns, has_figures);
    add_spread(out, "sessions_expired", &result->sessions_expired, has_figures);
    json_string(out, "note", note);
    cause_json(out, result->cause);
    json_string(out, "scenario", result->row->text);
    json_object_end(out);
}

char *table_json(const struct assessment *assessment)
{
    GString *out = g_string_new(NULL);
    g_autofree char *summary = summary_of(assessment);
    g_autoptr(GArray) assumptions = assumptions_new(assessment);
    json_object(out, NULL);
    json_string(out, "file", assessment->path);
    json_string(out, "version", program_version);
    json_uint(out, "simulation", SIMULATION_VERSION);
    json_uint(out, "first_seed", assessment->first_seed);
    json_uint(out, "seeds", assessment->seeds);
    json_string(out, "summary", summary);
    json_array(out, "rows");
    for (guint i = 0; i < assessment->rows->len; i++) {
        add_row_json(out, assessment, &assessment->results[i]);
    }
    json_array_end(out);
    json_object(out, "assumed");
    for (guint i = 0; i < assumptions->len; i++) {
        const struct assumption *assumption = &g_array_index(assumptions, struct assumption, i);
        json_string(out, assumption->topic, assumption->text);
    }
    json_object_end(out);
    json_line_end(out);
    return g_string_free(out, FALSE);
}

/* ---- the page ---- */

static void add_page_row(GString *out, const struct assessment *assessment, const struct row_result *result)
{
    g_auto(GStrv) cells = cells_of(assessment, result);
    g_string_append_printf(out, "<tr class=\"%s\">\n",
                           !row_result_is_sound(result)       ? "broken"
                           : result->service == SERVICE_STOPS ? "stops"
                                                              : "goes-on");
    g_string_append_printf(out, "<th scope=\"row\"><a href=\"#%s\">", result->row->name);
    page_add_short(out, cells[COLUMN_FAILURE]);
    g_string_append(out, "</a></th>\n");
    for (size_t i = COLUMN_SERVICE; i < COLUMN_NAME; i++) {
        page_add_element(out, "td", "", cells[i]);
    }
    g_string_append(out, "</tr>\n");
}

static void add_page_table(GString *out, const struct assessment *assessment)
{
    g_string_append(out, "<div class=\"rows\" tabindex=\"0\">\n<table>\n<tr><th>failure</th><th>ensemble</th>"
                         "<th>writes stop, median</th><th>writes stop, worst</th>"
                         "<th>sessions expired, median and worst</th><th>seeds that lose data</th></tr>\n");
    for (guint i = 0; i < assessment->rows->len; i++) {
        add_page_row(out, assessment, &assessment->results[i]);
    }
    g_string_append(out, "</table>\n</div>\n");
    for (guint i = 0; i < assessment->rows->len; i++) {
        g_autofree char *note = note_of(assessment, &assessment->results[i]);
        g_autofree char *line =
            note == NULL ? NULL : g_strdup_printf("%s: %s", assessment->results[i].row->label, note);
        page_add_element(out, "p", " class=\"warning\"", line);
    }
}

char *table_page(const struct assessment *assessment)
{
    g_autoptr(GString) out = g_string_new(NULL);
    g_autofree char *summary = summary_of(assessment);
    g_autofree char *title = g_strdup_printf("What %s survives", assessment->path);
    g_autoptr(GArray) assumptions = assumptions_new(assessment);
    page_frame_begin(out, title);
    page_frame_add_first_screen(
        out, &(struct page_first_screen){.subject = title, .sentence = summary, .command = assessment->command});
    g_string_append(out, "<div class=\"assessment\">\n");
    add_page_table(out, assessment);
    g_string_append(out, "<h2>Assumed</h2>\n<dl>\n");
    for (guint i = 0; i < assumptions->len; i++) {
        page_add_element(out, "dt", "", g_array_index(assumptions, struct assumption, i).topic);
        page_add_element(out, "dd", "", g_array_index(assumptions, struct assumption, i).text);
    }
    g_string_append(out, "</dl>\n<h2>Scenarios</h2>\n");
    for (guint i = 0; i < assessment->rows->len; i++) {
        const struct row *row = assessment->results[i].row;
        g_string_append(out, "<details>\n");
        page_add_element(out, "summary", "", row->label);
        g_string_append_printf(out, "<pre id=\"%s\">", row->name);
        page_add_escaped(out, row->text);
        g_string_append(out, "</pre>\n</details>\n");
    }
    g_string_append(out, "</div>\n");
    page_frame_end(out, NULL);
    return printable_text(out->str, out->len);
}
