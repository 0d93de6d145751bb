#include <stdio.h>
#include <string.h>

#include "checker/black_box/formats/write.h"
#include "checker/black_box/recorded.h"
#include "checker/drivers/runs/recorded.h"
#include "checker/drivers/runs/scenario_files.h"
#include "checker/explanations/findings/summary.h"
#include "checker/guarantee.h"
#include "checker/passes/check_all.h"
#include "checker/passes/rules/rules.h"
#include "plots/diagram/diagram.h"
#include "plots/page/page_focus.h"
#include "plots/slide/slide.h"
#include "plots/story/program_text.h"
#include "sim/base/host/terminal.h"
#include "sim/cmd/cli/command.h"
#include "sim/store/output/output_file.h"
#include "sim/store/store.h"

#define ROWS_DEFAULT 200
#define WIDTH_DEFAULT 100

struct show_texts {
    char *from, *until, *zxid, *operation, *rows, *width, *svg, *export;
    char **nodes;
    gboolean pings, timeline, violation, mermaid, shiviz, variables;
};

static bool parse_time(const char *text, const char *option, int64_t *time_ns, GError **error)
{
    if (text != NULL && (!quantity_parse(QUANTITY_DURATION, text, time_ns) || *time_ns < 0)) {
        g_set_error(error, USAGE_ERROR, 0, "%s %s: expected a time, such as 2.5s", option, text);
        return false;
    }
    return true;
}

static bool parse_zxid(const char *text, int64_t *zxid, GError **error)
{
    char *end = NULL;
    *zxid = text == NULL ? 0 : (int64_t)g_ascii_strtoull(text, &end, 0);
    if (text != NULL && (*end != '\0' || *zxid == 0)) {
        g_set_error(error, USAGE_ERROR, 0, "--zxid %s: expected a zxid, such as 0x200000003", text);
        return false;
    }
    return true;
}

static bool parse_choice(const struct show_texts *texts, struct diagram_choice *choice, GError **error)
{
    uint64_t operation = 0;
    uint64_t rows = ROWS_DEFAULT;
    *choice = (struct diagram_choice){
        .until_ns = RECORD_NEVER, .nodes = texts->nodes, .with_pings = texts->pings, .with_changes = texts->variables};
    bool ok =
        parse_time(texts->from, "--from", &choice->from_ns, error) &&
        parse_time(texts->until, "--until", &choice->until_ns, error) &&
        parse_zxid(texts->zxid, &choice->zxid, error) &&
        (texts->operation == NULL || choice_number(texts->operation, "--operation", 1, INT64_MAX, &operation, error)) &&
        (texts->rows == NULL || choice_number(texts->rows, "--rows", 1, 100000, &rows, error));
    choice->operation = (int64_t)operation;
    choice->rows_max = (guint)rows;
    return ok;
}

/* Whoever asks for another format would not find out before a browser does. */
static bool check_svg(const char *path, GError **error)
{
    static const char *const others[] = {".png", ".jpg", ".jpeg", ".gif", ".webp", ".pdf"};
    for (size_t i = 0; path != NULL && i < ARRAY_LENGTH(others); i++) {
        if (g_str_has_suffix(path, others[i])) {
            g_set_error(error, USAGE_ERROR, 0, "--output %s: use a file name that ends in .svg", path);
            return false;
        }
    }
    return output_check(path, OUTPUT_FIGURE, error);
}

/* ---- what is drawn ------------------------------------------------------------------------------------------- */

static struct diagram *slide_of(const struct record *record, GError **error)
{
    const struct verdict_row *violation = summary_violation(record);
    if (violation == NULL) {
        g_set_error(error, USAGE_ERROR, 0, "--violation: no guarantee is violated in this history");
        return NULL;
    }
    return slide_new(record, violation);
}

/* Where a reader would begin: what does not fit leaves out other things. */
static struct diagram *diagram_of(const struct record *record, const struct show_texts *texts,
                                  struct diagram_choice choice, GError **error)
{
    if (texts->violation) {
        return slide_of(record, error);
    }
    if (texts->from == NULL && main_violation(record, NULL) != NULL) {
        choice.keep_ns = page_opens_ns(record, summary_violation(record));
    }
    return diagram_new(record, &choice, error);
}

static bool write_svg(const struct diagram *diagram, const char *path, GError **error)
{
    GString *out = g_string_new(NULL);
    diagram_svg(diagram, out);
    bool ok = output_write(path, OUTPUT_FIGURE, out->str, out->len, error);
    g_string_free(out, TRUE);
    return ok;
}

static void print(const struct diagram *diagram, const struct show_texts *texts, int width)
{
    GString *out = g_string_new(NULL);
    if (texts->mermaid) {
        diagram_mermaid(diagram, out);
    } else if (texts->shiviz) {
        diagram_shiviz(diagram, out);
    } else {
        diagram_text(diagram, width, out);
        program_text_add(out, diagram->record, texts->violation ? summary_violation(diagram->record) : NULL);
    }
    command_print(out->str);
    g_string_free(out, TRUE);
}

static int draw(const struct record *record, const struct show_texts *texts, const struct diagram_choice *choice,
                int width)
{
    GError *error = NULL;
    struct diagram *diagram = diagram_of(record, texts, *choice, &error);
    if (diagram == NULL) {
        return command_fail(error);
    }
    int status = STATUS_AS_EXPECTED;
    if (texts->variables) {
        diagram_add_variables(diagram);
    }
    if (texts->svg == NULL) {
        print(diagram, texts, width);
    } else if (!write_svg(diagram, texts->svg, &error)) {
        status = command_fail(error);
    }
    if (record->messages->len == 0) {
        fputs("zksim: this history has no messages; the option '--record messages' keeps them\n", stderr);
    } else if (texts->variables && record->variables->len == 0) {
        fputs("zksim: this history has no variables; only an own protocol with debugging information (-g) has them\n",
              stderr);
    }
    diagram_free(diagram);
    return status;
}

static int print_timeline(const struct record *record, const struct diagram_choice *choice)
{
    GString *out = g_string_new(NULL);
    timeline_text(record, choice->from_ns, choice->until_ns, out);
    command_print(out->str);
    g_string_free(out, TRUE);
    return STATUS_AS_EXPECTED;
}

/* ---- for the others' tools ----------------------------------------------------------------------------------- */

static bool check_export(const char *path, GError **error)
{
    if (path != NULL && !g_str_has_suffix(path, ".edn") && !g_str_has_suffix(path, ".jsonl")) {
        g_set_error(error, USAGE_ERROR, 0, "--export %s: use a file name that ends in .edn or .jsonl", path);
        return false;
    }
    return output_check(path, OUTPUT_EVENTS, error);
}

/* What clients of ZooKeeper, or else users of one's own protocol, asked for and were told, as Jepsen's events. */
static int export_events(const struct record *record, const char *path)
{
    struct budget budget;
    GError *error = NULL;
    GString *out = g_string_new(NULL);
    budget_init(&budget, INT64_MAX / 2, UINT64_MAX);
    struct foreign_history *history = foreign_new(path, &budget);
    g_autofree char *warning = NULL;
    bool ok = recorded_read(record, history, &error) &&
              (history->count > 0 || rules_read_requests(record, history, &warning, &error));
    if (warning != NULL) {
        g_autofree char *printable = printable_line(warning);
        fprintf(stderr, "zksim: warning: %s\n", printable);
    }
    if (ok) {
        foreign_write(history, g_str_has_suffix(path, ".edn") ? NOTATION_EDN : NOTATION_JSON, out);
        ok = output_write(path, OUTPUT_EVENTS, out->str, out->len, &error);
    }
    foreign_free(history);
    g_string_free(out, TRUE);
    return ok ? STATUS_AS_EXPECTED : command_fail(error);
}

/* ---- the command --------------------------------------------------------------------------------------------- */

static bool check_forms(const struct show_texts *texts, GError **error)
{
    int forms = (texts->svg != NULL) + (texts->export != NULL) + texts->timeline + texts->mermaid + texts->shiviz;
    bool chooses = texts->from != NULL || texts->until != NULL || texts->nodes != NULL || texts->zxid != NULL ||
                   texts->operation != NULL;
    if (forms > 1 && (texts->mermaid || texts->shiviz)) {
        g_set_error(error, USAGE_ERROR, 0, "use --mermaid or --shiviz without another output format");
    } else if (texts->violation && (chooses || texts->timeline || texts->export != NULL)) {
        g_set_error(error, USAGE_ERROR, 0,
                    "--violation selects what it shows itself; remove --from, --until, --node, --zxid, --operation, "
                    "--timeline and --export");
    } else {
        return true;
    }
    return false;
}

static int show_file(const char *path, const struct show_texts *texts)
{
    GError *error = NULL;
    struct diagram_choice choice;
    int terminal = terminal_width(stdout);
    uint64_t width = terminal == 0 ? WIDTH_DEFAULT : (uint64_t)terminal;
    if (!check_forms(texts, &error) || !parse_choice(texts, &choice, &error) ||
        (texts->width != NULL && !choice_number(texts->width, "--width", TERMINAL_WIDTH_LEAST, 1000, &width, &error)) ||
        !check_svg(texts->svg, &error) || !check_export(texts->export, &error)) {
        return command_fail(error);
    }
    struct record *record = recorded_load(path, &error);
    if (record == NULL) {
        return command_fail(error);
    }
    if (record->verdicts->len == 0) { /* it was stopped half way */
        check_all(record);
    } else if (texts->export == NULL && !texts->timeline) {
        check_restore_findings(record);
    }
    int status = texts->export != NULL ? export_events(record, texts->export)
                 : texts->timeline     ? print_timeline(record, &choice)
                                       : draw(record, texts, &choice, (int)width);
    record_free(record);
    return status;
}

static int print_library_file(const char *name, const char *path, bool has_options)
{
    GError *error = NULL;
    g_autofree char *text = NULL;
    g_autofree char *quoted = g_shell_quote(path);
    if (has_options) {
        g_set_error(&error, USAGE_ERROR, 0, "%s is no history, but in the library; leave the options out to print it",
                    name);
    } else if (g_file_test(path, G_FILE_TEST_IS_DIR)) {
        g_set_error(&error, USAGE_ERROR, 0, "%s is a folder of the library; to copy it: cp -r %s .", name, quoted);
    } else if (g_file_get_contents(path, &text, NULL, &error)) {
        command_print(text);
    }
    return error == NULL ? STATUS_AS_EXPECTED : command_fail(error);
}

/* A file that is here comes before the library. */
static int show_named(const char *name, const struct show_texts *texts, bool has_options)
{
    g_autofree char *path = (g_file_test(name, G_FILE_TEST_EXISTS) && !g_file_test(name, G_FILE_TEST_IS_DIR)) ||
                                    g_str_has_suffix(name, ".db")
                                ? NULL
                                : library_find(name);
    return path != NULL ? print_library_file(name, path, has_options) : show_file(name, texts);
}

int command_show(int argc, char **argv)
{
    struct show_texts texts = {0};
    const GOptionEntry entries[] = {
        {"violation", 0, 0, G_OPTION_ARG_NONE, &texts.violation,
         "Show only the few messages that explain how a guarantee broke, with the data written and read", NULL},
        option_entry(OPTION_OUTPUT, &texts.svg, "the diagram, as SVG"),
        {"mermaid", 0, 0, G_OPTION_ARG_NONE, &texts.mermaid,
         "Print the diagram as Mermaid text, which GitHub and GitLab draw in issues", NULL},
        {"shiviz", 0, 0, G_OPTION_ARG_NONE, &texts.shiviz, "Print a log with vector clocks for ShiViz", NULL},
        {"export", 0, 0, G_OPTION_ARG_FILENAME, &texts.export,
         "Write what clients saw to OUT (.edn or .jsonl) as Jepsen events for other tools", "OUT"},
        {"from", 0, 0, G_OPTION_ARG_STRING, &texts.from, "Start at this time, such as 2.5s", "TIME"},
        {"until", 0, 0, G_OPTION_ARG_STRING, &texts.until, "Stop at this time", "TIME"},
        {"node", 0, 0, G_OPTION_ARG_STRING_ARRAY, &texts.nodes, "Show only this node; may be repeated", "NAME"},
        {"zxid", 0, 0, G_OPTION_ARG_STRING, &texts.zxid, "Follow only this transaction", "ZXID"},
        {"operation", 0, 0, G_OPTION_ARG_STRING, &texts.operation, "Follow only the operation with this id", "N"},
        {"pings", 0, 0, G_OPTION_ARG_NONE, &texts.pings, "Also show pings and election votes", NULL},
        {"variables", 0, 0, G_OPTION_ARG_NONE, &texts.variables,
         "Also show how an own protocol's variables change, and their values at the end", NULL},
        {"timeline", 0, 0, G_OPTION_ARG_NONE, &texts.timeline, "List leaders, epochs and faults instead of messages",
         NULL},
        {"rows", 0, 0, G_OPTION_ARG_STRING, &texts.rows, "Show at most N rows (default 200)", "N"},
        {"width", 0, 0, G_OPTION_ARG_STRING, &texts.width,
         "Line length in characters (default: the terminal's width, or 100)", "N"},
        {0},
    };
    int status, words = argc - (argc > 1 && g_str_equal(argv[1], "--"));
    if (command_parse(&argc, &argv, "FILE",
                      "Shows what happened in a history: a message diagram in the terminal or as SVG, or a timeline. "
                      "If FILE names a scenario or another file of the library, it prints that file.",
                      entries, &status)) {
        status = argc == 2 ? show_named(argv[1], &texts, words > argc) : command_usage("show", "expected one FILE");
    }
    command_free_values(entries);
    return status;
}
