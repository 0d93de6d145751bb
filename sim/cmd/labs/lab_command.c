/* lab: starts an exercise, judges it, gives hints; and grades a class. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/host/installed.h"
#include "sim/base/host/interrupt.h"
#include "sim/base/host/pool.h"
#include "sim/base/text/plural.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/cli/limit_options.h"
#include "sim/cmd/cli/seeds.h"
#include "sim/cmd/labs/class_print.h"
#include "sim/cmd/labs/lab_print.h"
#include "sim/cmd/labs/lab_tell.h"
#include "sim/cmd/render/results.h"

#define PYTHON_SECONDS 300

struct call {
    GPtrArray *labs;
    const char *what, *first, *second; /* the arguments; NULL: not given */
    enum format format;
    const char *format_name;
    const struct lab *lab; /* that --lab names; NULL: none */
    const char *language;  /* that --language names; NULL: none */
    const char *test;      /* that --test names; NULL: none */
    const char *seeds;     /* of --seeds; NULL: none */
    const char *pages;     /* a folder for the pages of all tests that failed; NULL: none */
    struct lab_options options;
    uint64_t student; /* chooses a mistake; 0: chance does */
    bool watches;
    const char *page; /* where the run that failed goes as HTML */
    struct grading grading;
};

/* Frees `out`, which is empty after an error. */
static void print_result(const struct call *call, GString *out)
{
    if (out->len > 0) {
        report_print_outcome(call->format, "lab", call->what, &(struct check_outcome){.asked = 1, .checked = 1},
                             out->str);
    }
    g_string_free(out, TRUE);
}

static int list(const struct call *call, GError **error)
{
    (void)error;
    GString *out = g_string_new(NULL);
    if (call->format == FORMAT_JSON) {
        labs_add_json(call->labs, out);
    } else {
        labs_add_table(call->labs, out);
    }
    print_result(call, out);
    return STATUS_AS_EXPECTED;
}

/* ---- start ----------------------------------------------------------------------------------------------------------------- */

static int start(const struct call *call, GError **error)
{
    if (call->lab == NULL && call->first == NULL) {
        return command_usage("lab", "start: the number of a lab is needed; 'zksim lab list' shows them");
    }
    if (call->lab != NULL && call->second != NULL) {
        return command_usage("lab", "start: --lab names the lab, so only a folder may follow");
    }
    const struct lab *lab = call->lab != NULL ? call->lab : lab_numbered(call->labs, call->first, error);
    lab = lab == NULL ? NULL : lab_in_language(call->labs, lab, call->language, error);
    char *name = lab == NULL ? NULL : g_path_get_basename(lab->folder);
    const char *folder = call->lab != NULL ? call->first : call->second;
    folder = folder == NULL ? name : folder;
    bool ok = lab != NULL && lab_start(lab, call->student, folder, error);
    GString *out = g_string_new(NULL);
    if (ok && call->format == FORMAT_JSON) {
        json_object(out, NULL);
        json_uint(out, "lab", lab->number);
        json_string(out, "folder", folder);
        json_string(out, "file", lab->file);
        json_line_end(out);
    } else if (ok) {
        char *files = g_strjoinv(" and ", lab->files);
        g_string_printf(out,
                        "%s has README.md, which says what to do, %s%s%s, which you complete.\n"
                        "In that folder, 'zksim lab check' gives points and 'zksim lab hint 1' the first hint.\n",
                        folder, lab->is_mistaken ? lab->file : "",
                        lab->is_mistaken ? ", which has a mistake, and " : "and ", files);
        g_string_append(out, lab->is_copy ? "Both need the same --lab as this command.\n" : "");
        g_free(files);
    }
    print_result(call, out);
    g_free(name);
    return ok ? STATUS_AS_EXPECTED : STATUS_USAGE;
}

/* ---- check ----------------------------------------------------------------------------------------------------------------- */

/* Goes to the student's folder, and returns its lab; NULL with an error. */
static const struct lab *enter(const struct call *call, GError **error)
{
    if (call->first != NULL && chdir(call->first) != 0) {
        g_set_error(error, USAGE_ERROR, 0, "%s: %s", call->first, g_strerror(errno));
        return NULL;
    }
    const struct lab *lab = call->lab != NULL ? call->lab : lab_of_folder(call->labs, error);
    bool ok = lab != NULL && (call->lab != NULL || lab_check_queries(lab, error)) &&
              lab_check_extras(call->labs, lab, call->options.extras, error) &&
              lab_in_language(call->labs, lab, call->language, error) != NULL;
    return ok ? lab_version_to_check(lab, call->language, error) : NULL;
}

static bool find_test(const struct lab *lab, const char *name, const struct lab_test **found, GError **error)
{
    g_autoptr(GString) names = g_string_new(NULL);
    for (guint i = 0; i < lab->tests->len; i++) {
        *found = g_ptr_array_index(lab->tests, i);
        if (strcmp((*found)->name, name) == 0) {
            return true;
        }
        g_string_append_printf(names, "%s%s", i == 0 ? "" : ", ", (*found)->name);
    }
    g_set_error(error, USAGE_ERROR, 0, "--test '%s': the tests of this lab are %s", name, names->str);
    return false;
}

static int check(const struct call *call, GError **error)
{
    const struct lab *lab = enter(call, error);
    struct lab_options options = call->options;
    if (lab == NULL || (call->test != NULL && !find_test(lab, call->test, &options.only, error))) {
        return STATUS_USAGE;
    }
    options.wants_first_page = strcmp(call->page, "/dev/null") != 0;
    options.announce = call->format == FORMAT_TEXT ? lab_print_test : NULL;
    struct lab_score score;
    lab_judge(lab, &options, &score);
    if (outcome_status(&score.outcome) == STATUS_MACHINE) { /* The points would say nothing about the student's work. */
        g_set_error_literal(error, SIMULATION_ERROR, SIMULATION_ERROR_MACHINE,
                            score.outcome.gaps[GAP_WORKER_LOST].reasons[0]);
        lab_print_unjudged(lab, &score, call->format);
        lab_score_clear(lab, &score);
        return STATUS_MACHINE;
    }
    bool has_page = lab_write_page(lab, &score, call->page, error);
    if (*error != NULL || (call->pages != NULL && !lab_write_pages(lab, &score, call->pages, error))) {
        command_lose_output(&score.outcome, g_steal_pointer(error));
    }
    lab_print(lab, &score, call->format);
    if (has_page && call->format == FORMAT_TEXT) {
        g_autofree char *page = call->first == NULL ? g_strdup(call->page) : g_canonicalize_filename(call->page, NULL);
        printf("%s shows that run in your browser.\n", page);
    }
    int status = (int)outcome_status(&score.outcome);
    lab_score_clear(lab, &score);
    return status;
}

static void add_option(GStrvBuilder *words, const char *name, const char *value)
{
    if (value != NULL) {
        g_strv_builder_add_many(words, name, value, NULL);
    }
}

/* The command that checks once, in the student's folder. */
static char **command_to_check(const struct call *call, const struct lab *lab)
{
    g_autoptr(GStrvBuilder) words = g_strv_builder_new();
    g_autofree char *program = installed_program();
    g_autofree char *seed = g_strdup_printf("%" G_GUINT64_FORMAT, call->options.seed);
    g_strv_builder_add_many(words, program, "lab", "check", "--format", call->format_name, "--lab", lab->folder,
                            "--report", call->page, call->options.fails_fast ? "--fail-fast" : NULL, NULL);
    add_option(words, "--seed", call->options.seed == 0 || call->seeds != NULL ? NULL : seed);
    add_option(words, "--seeds", call->seeds);
    add_option(words, "--language", lab_language(lab));
    add_option(words, "--test", call->test);
    add_option(words, "--pages", call->pages);
    for (char **extra = call->options.extras; extra != NULL && *extra != NULL; extra++) {
        add_option(words, "--with", *extra);
    }
    return g_strv_builder_end(words);
}

static void tell_of_waiting(const void *self)
{
    const struct call *call = self;
    fputs("\nWaiting until you save a file; Ctrl-C ends.\n\n", call->format == FORMAT_TEXT ? stdout : stderr);
    fflush(stdout);
}

static int watch(const struct call *call, GError **error)
{
    const struct lab *lab = enter(call, error);
    if (lab != NULL) {
        g_auto(GStrv) command = command_to_check(call, lab);
        lab_watch(lab, command, tell_of_waiting, call, error);
    }
    return STATUS_USAGE;
}

/* ---- hint ------------------------------------------------------------------------------------------------------------------- */

/* The text below the n-th heading "## ". */
static int hint(const struct call *call, GError **error)
{
    const struct lab *lab = call->lab != NULL      ? call->lab
                            : call->second == NULL ? lab_of_folder(call->labs, error)
                                                   : lab_numbered(call->labs, call->second, error);
    uint64_t number = 1;
    char *text = NULL;
    const struct lab *here = call->language == NULL ? lab_version_here(lab) : NULL;
    lab = here != NULL || lab == NULL ? here : lab_in_language(call->labs, lab, call->language, error);
    bool ok = lab != NULL &&
              (call->first == NULL || choice_number(call->first, "the number of the hint", 1, 99, &number, error)) &&
              (text = lab_read_text(lab, "hints.md", error)) != NULL;
    char **hints = g_strsplit(ok ? text : "", "## ", -1);
    uint64_t count = g_strv_length(hints) - (ok ? 1 : 0);
    if (ok && number > count) {
        g_set_error(error, USAGE_ERROR, 0, "this lab has %s", COUNTED(count, "hint"));
        ok = false;
    }
    GString *out = g_string_new(NULL);
    if (ok && call->format == FORMAT_JSON) {
        json_object(out, NULL);
        json_uint(out, "lab", lab->number);
        json_uint(out, "hint", number);
        json_uint(out, "hints", count);
        json_string(out, "text", g_strstrip(hints[number]));
        json_line_end(out);
    } else if (ok) {
        g_string_printf(out, "Hint %" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT ": %s\n", number, count,
                        g_strstrip(hints[number]));
    }
    print_result(call, out);
    g_strfreev(hints);
    g_free(text);
    return ok ? STATUS_AS_EXPECTED : STATUS_USAGE;
}

/* ---- the command line --------------------------------------------------------------------------------------------------------- */

static void tell_of_confinement(const char *line)
{
    fputs(line, stderr);
}

/* They go into a new folder, so that no earlier grade is lost. */
static int keep_unfinished(const GPtrArray *students, struct grading grading, GError **error)
{
    guint graded = 0;
    for (guint i = 0; i < students->len; i++) {
        graded += student_is_graded(students->pdata[i]);
    }
    if (graded == 0 || grading.is_for_gradescope) {
        fputs(GRADING_INTERRUPTED, stderr);
        return STATUS_BROKEN;
    }
    g_autofree char *folder = grading.output == NULL ? NULL : class_out_unfinished(grading.output);
    grading.output = folder;
    grading.is_interrupted = true;
    interrupt_may_end("zksim: interrupted again; the grades may not have been written\n");
    if (folder != NULL && !class_out_write(students, &grading, error)) {
        return STATUS_MACHINE;
    }
    struct check_outcome outcome = {.asked = students->len, .checked = graded};
    outcome_gap(&outcome, GAP_INTERRUPTED, STATUS_BROKEN, "the grading was interrupted");
    class_print(students, &grading, &outcome);
    outcome_clear(&outcome);
    fprintf(stderr, "zksim: interrupted after %u of %s; the grades are incomplete%s%s\n", graded,
            COUNTED(students->len, "student"), folder == NULL ? "" : ", and lie in ", folder == NULL ? "" : folder);
    return STATUS_BROKEN;
}

static int grade(const struct call *call, GError **error)
{
    if (call->first == NULL) {
        return command_usage("lab", "grade: the class is needed: an export, or a folder with one for each student");
    }
    if (call->language != NULL) {
        return command_usage("lab", "grade: each student's files tell the language; leave out --language");
    }
    const struct grading *grading = &call->grading;
    if (!lab_check_extras(call->labs, call->lab, grading->extras, error)) {
        return STATUS_USAGE;
    }
    g_autoptr(GPtrArray) students = grade_find_work(call->labs, call->first, grading, error);
    if (students == NULL || (grading->output != NULL && !class_out_check(students, grading, error))) {
        return STATUS_USAGE;
    }
    interrupt_heed(); /* from here on there is a temporary folder to remove */
    if (!grade_class(students, grading, error)) {
        return STATUS_USAGE;
    }
    if (interrupt_came() != 0) {
        return keep_unfinished(students, *grading, error);
    }
    /* The files come first: a reader of stdout may go away, and that ends the program. */
    bool is_written = grading->output == NULL || class_out_write(students, grading, error);
    struct check_outcome outcome = {0};
    if (!is_written) {
        command_lose_output(&outcome, g_steal_pointer(error));
    }
    class_print(students, grading, &outcome);
    if (is_written && grading->output != NULL && grading->seed != 0) {
        fputs("The students' texts and HTML reports show the seeds.  Choose another --seed for later work.\n", stderr);
    }
    grade_outcome(students, &outcome);
    return command_finish(&outcome);
}

static int carry_out(const struct call *call, GError **error)
{
    static const struct {
        const char *name;
        int (*run)(const struct call *call, GError **error);
    } calls[] = {{"list", list}, {"start", start}, {"check", check}, {"hint", hint}, {"grade", grade}};
    for (size_t i = 0; call->what != NULL && i < G_N_ELEMENTS(calls); i++) {
        if (strcmp(call->what, calls[i].name) == 0) {
            return call->watches && calls[i].run == check ? watch(call, error) : calls[i].run(call, error);
        }
    }
    return command_usage("lab", "one of list, start, check, hint and grade is needed");
}

static bool read_format(const char *text, struct call *call, GError **error)
{
    call->grading.is_for_gradescope = g_strcmp0(text, "gradescope") == 0;
    if (call->grading.is_for_gradescope && g_strcmp0(call->what, "grade") != 0) {
        g_set_error_literal(error, USAGE_ERROR, 0, "--format gradescope is only for 'zksim lab grade'");
        return false;
    }
    return run_parse_format(call->grading.is_for_gradescope ? "json" : text, &call->format, error);
}

static bool read_limits(const char *time, const char *memory, struct submission_limits *whole, GError **error)
{
    int64_t ns = 0;
    bool ok = budget_parse("--total-time", time, QUANTITY_DURATION, &ns, error);
    whole->seconds = ((uint64_t)ns + NS_PER_SECOND - 1) / NS_PER_SECOND;
    return ok && mebibytes_parse(memory, 1, UINT32_MAX, &whole->mebibytes, error);
}

static bool read_seeds(struct call *call, GError **error)
{
    if (call->seeds == NULL) {
        return true;
    }
    if (g_strcmp0(call->what, "check") != 0 || call->options.seed != 0) {
        g_set_error_literal(error, USAGE_ERROR, 0, "--seeds is only for 'zksim lab check', in place of --seed");
        return false;
    }
    uint64_t last = 0;
    if (!seeds_parse(call->seeds, &call->options.seed, &last, error)) {
        return false;
    }
    if (call->options.seed == 0) {
        g_set_error(error, USAGE_ERROR, 0, "--seeds '%s': the seeds of a lab begin with 1", call->seeds);
        return false;
    }
    call->options.seeds = last - call->options.seed + 1;
    return true;
}

static void complete_grading(struct call *call, bool has_time_limit)
{
    call->grading.lab = call->lab;
    call->grading.python_seconds = has_time_limit ? call->grading.seconds : PYTHON_SECONDS;
    call->grading.seed = call->options.seed;
    call->grading.extras = call->options.extras;
    call->grading.format = call->format;
}

int command_lab(int argc, char **argv)
{
    g_autofree char *format = NULL;
    g_autofree char *jobs = NULL;
    g_autofree char *seconds = NULL, *total = NULL, *memory = NULL;
    g_autofree char *output = NULL;
    g_autofree char *page = NULL;
    g_autofree char *student = NULL;
    g_autofree char *lab = NULL;
    g_autofree char *language = NULL;
    g_autofree char *seed = NULL, *seeds = NULL;
    g_autofree char *test = NULL;
    g_autofree char *pages = NULL;
    g_auto(GStrv) extras = NULL;
    gboolean watches = FALSE, fails_fast = FALSE;
    const GOptionEntry entries[] = {
        {"lab", 0, 0, G_OPTION_ARG_FILENAME, &lab, "The lab that is meant: its number, or the folder of your copy",
         "LAB"},
        {"language", 0, 0, G_OPTION_ARG_STRING, &language,
         "start, hint: c, python or java; default: the first in the list of labs", "LANGUAGE"},
        option_entry(OPTION_SEED, &seed, "check, grade: the first of each range"),
        option_entry(OPTION_SEEDS, &seeds, "check: in place of each range"),
        {"test", 0, 0, G_OPTION_ARG_STRING, &test, "check: Run only this test, and those that must pass before it",
         "NAME"},
        {"with", 0, 0, G_OPTION_ARG_STRING_ARRAY, &extras,
         "check, grade: Count a further part of the lab, such as reordering", "PART"},
        option_entry(OPTION_FAIL_FAST, &fails_fast, "check"),
        {"watch", 0, 0, G_OPTION_ARG_NONE, &watches, "check: Check again each time the file is saved", NULL},
        {"student", 0, 0, G_OPTION_ARG_STRING, &student,
         "start: Number that chooses the mistake, in labs where you look for one", "N"},
        {"report", 0, 0, G_OPTION_ARG_FILENAME, &page,
         "check: Write an HTML report of the first run that failed to FILE (default failure.html)", "FILE"},
        {"pages", 0, 0, G_OPTION_ARG_FILENAME, &pages, "check: Write an HTML report for each test that failed to DIR",
         "DIR"},
        option_entry(OPTION_OUTPUT_FOLDER, &output, "grades.csv, and texts and HTML reports for the students (grade)"),
        option_entry(OPTION_JOBS, &jobs, "grade; default: all cores"),
        option_entry(OPTION_TIME, &seconds,
                     "grade: CPU time for each submission; default 60s, in Python and Java 300s"),
        {"total-time", 0, 0, G_OPTION_ARG_STRING, &total,
         "grade: CPU time for each submission and the checking of its runs together", "TIME"},
        option_entry(OPTION_MEMORY, &memory, "grade: for all processes of a submission together"),
        option_entry(OPTION_FORMAT, &format, "text (default), json, junit or gradescope (grade)"),
        {0},
    };
    int status = STATUS_AS_EXPECTED;
    GError *error = NULL;
    if (command_parse(&argc, &argv, "list | start LAB [DIR] | check [DIR] | hint [N] [LAB] | grade CLASS",
                      "Exercises about distributed protocols: start one, check your work, grade a class.", entries,
                      &status)) {
        /* The check goes to another folder. */
        g_autofree char *absolute = page == NULL ? NULL : g_canonicalize_filename(page, NULL);
        g_autofree char *all_pages = pages == NULL ? NULL : g_canonicalize_filename(pages, NULL);
        struct call call = {
            .what = argc > 1 ? argv[1] : NULL,
            .first = argc > 2 ? argv[2] : NULL,
            .second = argc > 3 ? argv[3] : NULL,
            .format_name = format == NULL ? "text" : format,
            .watches = watches,
            .language = language,
            .test = test,
            .seeds = seeds,
            .pages = all_pages,
            .options = {.fails_fast = fails_fast, .wants_all_pages = pages != NULL, .extras = extras, .tell = lab_tell},
            .page = page == NULL ? "failure.html" : absolute,
            .grading = {.output = output, .jobs = jobs_default(), .seconds = 60, .begins = tell_of_confinement}};
        bool ok = read_format(format, &call, &error) && jobs_parse(jobs, POOL_JOBS_MAX, &call.grading.jobs, &error) &&
                  (student == NULL || choice_number(student, "--student", 1, UINT64_MAX, &call.student, &error)) &&
                  seconds_parse(seconds, 86400, &call.grading.seconds, &error) &&
                  read_limits(total, memory, &call.grading.whole, &error) &&
                  (seed == NULL || choice_number(seed, "--seed", 1, UINT64_MAX / 2, &call.options.seed, &error)) &&
                  read_seeds(&call, &error) && (call.labs = labs_read(&error)) != NULL &&
                  (lab == NULL ||
                   ((call.lab = lab_named(call.labs, lab, &error)) != NULL && lab_check_queries(call.lab, &error)));
        complete_grading(&call, seconds != NULL);
        status = ok ? carry_out(&call, &error) : STATUS_USAGE;
        if (error != NULL) {
            status = command_fail(error);
        }
        g_clear_pointer(&call.labs, g_ptr_array_unref);
    }
    return status;
}
