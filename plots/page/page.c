#include "plots/page/page.h"

#include <string.h>

#include "checker/drivers/expect/expect.h"
#include "checker/drivers/runs/recorded.h"
#include "checker/drivers/runs/saved.h"
#include "checker/explanations/findings/summary.h"
#include "checker/finding.h"
#include "plots/page/page_data.h"
#include "plots/page/page_frame.h"
#include "plots/page/page_words.h"
#include "plots/story/diagnosis_text.h"
#include "sim/base/text/order.h"
#include "sim/base/text/printable.h"
#include "sim/record/added_requests.h"

#define FAILS "This run fails its test"
#define PLAIN_MAX 100000U /* bytes; escaping can make six of one */

static void heading_clear(struct page_heading *heading)
{
    g_free(heading->verdict);
    g_free(heading->sentence);
    g_free(heading->also);
}

bool page_is_meant(const char *path)
{
    return path != NULL && (g_str_has_suffix(path, ".html") || g_str_has_suffix(path, ".htm"));
}

/* ---- the heading --------------------------------------------------------------------------------------------------- */

static bool meets_expected_violation(const struct scenario *scenario, const struct record *record)
{
    for (guint i = 0; i < scenario->expectations->len && scenario_is_about_seed(scenario, record->run.seed); i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        if (expectation->kind == EXPECT_VIOLATED && violation_of(record, expectation->name) != NULL) {
            return true;
        }
    }
    return false;
}

static struct page_heading heading_of_violation(const struct record *record, const struct verdict_row *violation,
                                                bool is_expected)
{
    g_autofree char *name = record_copy(record, violation->guarantee);
    return (struct page_heading){
        .verdict = g_strdup_printf("%s is violated%s", name, is_expected ? ", as the scenario expects" : ""),
        .sentence = summary_sentence(record, finding_of(record, violation)),
        .also = summary_consequences(record, violation)};
}

/* What was not judged must not read as a pass. */
static struct page_heading heading_of_peace(const struct record *record)
{
    if (added_fault_is_late(record)) {
        return (struct page_heading){.sentence = g_strdup(ADDED_LATE_SENTENCE ".")};
    }
    struct page_verdicts count = page_count_verdicts(record);
    GString *sentence = g_string_new("No guarantee is violated");
    if (count.unknown > 0) {
        g_string_append_printf(sentence, ", but %u could not be judged", count.unknown);
    } else if (count.held == 0) {
        g_string_append(sentence, ", but none had anything to check");
    } else {
        g_autofree char *caveat = judge_caveat(record);
        g_string_append(sentence, caveat);
    }
    return (struct page_heading){.sentence = g_string_free(g_string_append_c(sentence, '.'), FALSE)};
}

char *page_peace_sentence(const struct record *record)
{
    return heading_of_peace(record).sentence;
}

/* Returns the first line in a new string, and points `rest` to what follows it. */
static char *first_line(const char *text, const char **rest)
{
    size_t length = strcspn(text, "\n");
    *rest = text + length + strspn(text + length, "\n");
    return g_strndup(text, length);
}

static struct page_heading heading_of_reason(const struct record *record, const struct verdict_row *violation,
                                             const char *reason)
{
    const char *rest;
    struct page_heading heading = {.verdict = g_strdup(FAILS), .sentence = first_line(reason, &rest)};
    GString *also = g_string_new(rest);
    if (violation != NULL) {
        g_autofree char *sentence = summary_sentence(record, finding_of(record, violation));
        g_string_append(also, sentence);
    }
    heading.also = g_string_free(also, also->len == 0);
    return heading;
}

/* ---- the first screen ---------------------------------------------------------------------------------------------- */

static char *picture_of(const struct diagram *slide, enum figure_form form)
{
    if (slide == NULL || slide->rows->len == 0) {
        return NULL;
    }
    GString *svg = g_string_new(NULL);
    diagram_svg_inline(slide, form, svg);
    return g_string_free(svg, FALSE);
}

/* What a reader must know before trusting the picture or the command, as HTML in a new string. */
static char *caveats_of(const struct record *record, const char *repeat)
{
    GString *html = g_string_new(NULL);
    g_autofree char *caveat = repeat == NULL ? NULL : saved_caveat(record);
    page_add_element(
        html, "p", " class=\"warning\"",
        record->run.finished ? NULL : "This run was stopped half way. The report shows what was recorded until then.");
    page_add_element(html, "p", " class=\"warning\"", caveat);
    return g_string_free(html, FALSE);
}

/* A narrow window has room for one cause above the picture.  Alone, a setting would hide the fault that follows it. */
static guint count_leading_settings(const struct causes *causes)
{
    guint count = 0;
    for (guint i = 0; i < causes->factors->len; i++) {
        const struct factor *factor = factor_at(causes->factors, i);
        if (factor->group != 0 || (factor->result == FACTOR_CAUSE && factor->kind != FACTOR_SETTING)) {
            return count;
        }
        count += factor->result == FACTOR_CAUSE;
    }
    return 0;
}

/* A line that begins with a label, such as "Cause:", has a result.  The others say how it was found. */
static void add_sentence_of_causes(GString *html, const char *line, guint *before_first)
{
    g_auto(GStrv) parts = g_regex_split_simple("^([A-Z][a-z]*(?: [a-z]+){0,3}:) ", line, G_REGEX_RAW, 0);
    if (g_strv_length(parts) != 3) {
        page_add_element(html, "p", " class=\"quiet\"", line);
        return;
    }
    g_string_append_printf(html, "<p class=\"finding%s%s\"><b>%s</b> ", *before_first == 0 ? " first" : "",
                           g_str_equal(parts[1], "Remedy:") ? " remedy" : "", parts[1]);
    page_add_short(html, parts[2]);
    g_string_append(html, "</p>\n");
    *before_first = *before_first == 0 ? G_MAXUINT : *before_first - 1;
}

/* The change that guard blames and what the reruns have shown, as HTML in a new string.  `diagnosis` may be NULL. */
static char *causes_of(const struct diagnosis *diagnosis)
{
    GString *html = g_string_new(NULL);
    page_add_element(html, "pre", "", g_getenv(DIAGNOSIS_CHANGE));
    g_autofree char *sentences = diagnosis == NULL ? g_strdup("") : diagnosis_sentences(diagnosis);
    g_auto(GStrv) lines = g_strsplit(g_strchomp(sentences), "\n", -1);
    guint before_first = diagnosis == NULL ? 0 : count_leading_settings(&diagnosis->causes);
    for (char **line = lines; *line != NULL; line++) {
        add_sentence_of_causes(html, *line, &before_first);
    }
    if (diagnosis != NULL && diagnosis->small != NULL) {
        g_string_append(html, "<p class=\"quiet\">To see the smaller run again:</p><pre id=\"repeat-small\">");
        page_add_escaped(html, diagnosis->small->command);
        g_string_append(html, "</pre>\n<details><summary>Its scenario</summary>");
        page_add_element(html, "pre", "", scenario_text(diagnosis->small->scenario));
        g_string_append(html, "</details>\n");
    }
    return g_string_free(html, html->len == 0);
}

static void add_first_screen(GString *out, const struct record *record, const struct page_focus *focus,
                             const struct page_heading *heading, const char *title, const char *repeat)
{
    g_autofree char *scenario = page_scenario_name(record);
    const char *peace = added_fault_is_late(record) ? ADDED_LATE_VERDICT : "No guarantee is violated";
    g_autofree char *name =
        g_strdup_printf("%s: %s, seed %" G_GUINT64_FORMAT, heading->verdict != NULL ? heading->verdict : peace,
                        scenario, record->run.seed);
    g_autofree char *caveats = caveats_of(record, repeat);
    const struct diagnosis *diagnosis = heading->diagnosis;
    bool is_smaller = diagnosis != NULL && diagnosis->small != NULL;
    struct diagram *slide = diagnosis == NULL ? NULL : diagnosis_slide(diagnosis);
    g_autofree char *causes = causes_of(diagnosis);
    g_autofree char *wide = picture_of(slide != NULL ? slide : focus->slide, FIGURE_WIDE);
    g_autofree char *narrow = picture_of(slide != NULL ? slide : focus->slide, FIGURE_NARROW);
    page_frame_begin(out, name);
    g_string_append(out, heading->navigation != NULL ? heading->navigation : "");
    page_frame_add_first_screen(out,
                                &(struct page_first_screen){.verdict = heading->verdict,
                                                            .subject = title != NULL ? title : scenario,
                                                            .sentence = is_smaller ? slide->words : heading->sentence,
                                                            .also = is_smaller ? NULL : heading->also,
                                                            .causes = causes,
                                                            .is_smaller = is_smaller,
                                                            .warnings = caveats,
                                                            .picture = wide,
                                                            .narrow = narrow,
                                                            .command = repeat,
                                                            .folder = heading->folder});
    if (is_smaller) {
        g_string_append(out, "<div id=\"original\"><h2>The original run</h2>\n");
        page_add_element(out, "p", "", heading->sentence);
        page_add_element(out, "p", " class=\"also\"", heading->also);
        g_string_append(out, "</div>\n");
    }
    g_clear_pointer(&slide, diagram_free);
}

/* ---- whole pages --------------------------------------------------------------------------------------------------- */

void page_add_focused(GString *out, const struct record *record, const struct page_focus *focus,
                      const struct page_heading *heading, const char *title, const char *repeat)
{
    add_first_screen(out, record, focus, heading, title, repeat);
    page_add_words(out, record, focus, heading->sentence);
    g_autofree char *json = page_data_json(record, focus, page_frame_room(out));
    if (json == NULL) {
        page_add_element(
            out, "p", " class=\"warning\"",
            "The pictures of the whole run do not fit into an HTML report. 'zksim show' draws any part of a history.");
    }
    page_frame_end(out, json);
}

static void add_page(GString *out, const struct record *record, const struct verdict_row *violation,
                     const struct page_heading *heading, const char *title, const char *repeat)
{
    struct page_focus focus;
    page_focus_init(&focus, record, violation);
    page_add_focused(out, record, &focus, heading, title, repeat);
    page_focus_clear(&focus);
}

void page_add(GString *out, const struct record *record, const char *repeat, const struct diagnosis *diagnosis,
              const char *failure)
{
    struct scenario *scenario = recorded_expectations(record);
    const struct verdict_row *violation = diagnosis_violation(record, diagnosis);
    const bool is_expected = meets_expected_violation(scenario, record);
    struct page_heading heading = violation != NULL
                                      ? heading_of_violation(record, violation, is_expected && failure == NULL)
                                      : heading_of_peace(record);
    if (failure != NULL && violation == NULL) {
        heading.verdict = g_strdup(FAILS);
    }
    if (failure != NULL && (violation == NULL || is_expected)) { /* or else the violation says why it fails */
        g_autofree char *also = heading.also;
        heading.also = g_strconcat(failure, also == NULL ? "." : ". ", also, NULL);
    }
    heading.diagnosis = diagnosis;
    add_page(out, record, violation, &heading, scenario->title, repeat);
    heading_clear(&heading);
    scenario_free(scenario);
}

void page_add_around(GString *out, const struct record *record, const GArray *moments, const char *title,
                     const char *navigation)
{
    const struct verdict_row *violation = diagnosis_violation(record, NULL);
    struct page_heading heading =
        violation != NULL ? heading_of_violation(record, violation, false) : heading_of_peace(record);
    heading.navigation = navigation;
    struct page_focus focus;
    page_focus_init(&focus, record, violation);
    g_array_sort(g_array_append_vals(focus.moments, moments->data, moments->len), order_int64);
    page_add_focused(out, record, &focus, &heading, title, NULL);
    page_focus_clear(&focus);
    heading_clear(&heading);
}

void page_add_failed(GString *out, const struct record *record, const struct page_failure *failure)
{
    const struct verdict_row *violation = main_violation(record, failure->rule);
    struct page_heading heading =
        failure->reason != NULL ? heading_of_reason(record, violation, failure->reason)
        : violation != NULL
            ? (struct page_heading){.verdict = g_strdup(FAILS),
                                    .sentence = summary_sentence(record, finding_of(record, violation))}
            : heading_of_reason(record, NULL, "A rule was violated, but not when the run was repeated.");
    heading.folder = "the folder of your file";
    heading.diagnosis = failure->diagnosis;
    add_page(out, record, violation, &heading, failure->title, failure->repeat);
    heading_clear(&heading);
}

void page_add_plain(GString *out, const char *title, const char *text)
{
    const char *rest;
    g_autofree char *sentence = first_line(text, &rest);
    g_autoptr(GString) shown = g_string_new(rest);
    printable_shorten(shown, 0, PLAIN_MAX);
    page_frame_begin(out, title);
    page_frame_add_first_screen(
        out, &(struct page_first_screen){.verdict = "This test fails", .subject = title, .sentence = sentence});
    if (shown->len > 0) {
        page_add_escaped(g_string_append(out, "<pre>"), shown->str);
        g_string_append(out, "</pre>\n");
    }
    page_frame_end(out, NULL);
}
