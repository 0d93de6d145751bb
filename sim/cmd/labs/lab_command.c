/* lab: starts an exercise, judges it, gives hints; and grades a class. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "checker/labs/grading/grade.h"
#include "checker/labs/lab.h"
#include "sim/cmd/render/results.h"
#include "sim/host/installed.h"

#define LOOK_US 200000 /* between two looks whether the file was saved */
#define PYTHON_SECONDS 300

struct call {
    GPtrArray *labs;
    const char *what, *first, *second; /* the arguments; NULL: not given */
    enum format format;
    const char *format_name;
    const struct lab *lab; /* that --lab names; NULL: none */
    const char *language;  /* that --language names; NULL: none */
    const char *test;      /* that --test names; NULL: none */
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
        report_print_text(call->format, "lab", call->what, "", out->str);
    }
    g_string_free(out, TRUE);
}

static int list(const struct call *call, GError **error)
{
    (void)error;
    GString *out = g_string_new(NULL);
    if (call->format != FORMAT_JSON) {
        g_string_printf(out, "%3s  %-36s %7s  %-9s  %s\n", "lab", "title", "minutes", "languages", "file");
    }
    for (guint i = 0; i < call->labs->len; i++) {
        const struct lab *lab = g_ptr_array_index(call->labs, i);
        if (call->format == FORMAT_JSON) {
            json_object(out, NULL);
            json_uint(out, "lab", lab->number);
            json_string(out, "title", lab->title);
            json_uint(out, "minutes", lab->minutes);
            json_string(out, "file", lab->file);
            json_array(out, "languages");
            for (const struct lab *version = lab; version != NULL; version = version->in_python) {
                json_string(out, NULL, lab_language(version));
            }
            json_array_end(out);
            json_line_end(out);
        } else {
            g_string_append_printf(out, "%3" G_GUINT64_FORMAT "  %-36s %7" G_GUINT64_FORMAT "  %-9s  %s\n", lab->number,
                                   lab->title, lab->minutes, lab->in_python != NULL ? "c, python" : lab_language(lab),
                                   lab->file);
        }
    }
    print_result(call, out);
    return STATUS_AS_EXPECTED;
}

/* ---- start ----------------------------------------------------------------------------------------------------------------- */

static bool is_free(const char *folder, const char *name, GError **error)
{
    g_autofree char *target = g_build_filename(folder, name, NULL);
    bool exists = g_file_test(target, G_FILE_TEST_EXISTS);
    if (exists) {
        g_set_error(error, USAGE_ERROR, 0, "%s exists already; name another folder", target);
    }
    return !exists;
}

/* A file that is there may be somebody's work.  Then nothing is written, so that no folder gets two languages. */
static bool has_room(const struct lab *lab, const char *folder, GError **error)
{
    bool ok = is_free(folder, lab->file, error);
    for (char **file = lab->files; ok && *file != NULL; file++) {
        ok = is_free(folder, *file, error);
    }
    return ok && is_free(folder, "README.md", error);
}

static bool put(const char *folder, const char *name, const char *text, gssize length, GError **error)
{
    g_autofree char *target = g_build_filename(folder, name, NULL);
    return g_file_set_contents(target, text, length, error);
}

static bool copy(const struct lab *lab, const char *name, const char *folder, GError **error)
{
    g_autofree char *source = lab_start_file(lab, name);
    g_autofree char *text = NULL;
    gsize length = 0;
    if (!g_file_get_contents(source, &text, &length, error)) {
        return false;
    }
    g_autofree char *scenario = g_str_has_suffix(name, ".scn") ? lab_name_file_in(lab, text) : NULL;
    return scenario != NULL ? put(folder, name, scenario, -1, error) : put(folder, name, text, (gssize)length, error);
}

static bool write_text(const struct lab *lab, const char *folder, GError **error)
{
    g_autofree char *text = lab_read_text(lab, "README.md", error);
    return text != NULL && put(folder, "README.md", text, -1, error);
}

/* A file with a mistake, which the number chooses; without one chance does. */
static bool write_mistaken(const struct lab *lab, const struct call *call, const char *folder, GError **error)
{
    uint64_t number = call->student == 0 ? 1 + g_random_int() % 10000 : call->student;
    g_autofree char *text = lab_mistaken_file(lab, number, error);
    return text != NULL && put(folder, lab->file, text, -1, error);
}

/* The usual name of the student's folder is that of the lab, and a copy may lie in the present folder. */
static bool is_no_lab(const char *folder, GError **error)
{
    g_autofree char *ini = g_build_filename(folder, "lab.ini", NULL);
    bool is_lab = g_file_test(ini, G_FILE_TEST_EXISTS);
    if (is_lab) {
        g_set_error(error, USAGE_ERROR, 0, "%s is a lab itself; name another folder", folder);
    }
    return !is_lab;
}

static bool mark_copy(const struct lab *lab, const char *folder, GError **error)
{
    g_autofree char *text = g_strconcat(lab->folder, "\n", NULL);
    return put(folder, LAB_COPY_MARK, text, -1, error);
}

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
    bool ok = lab != NULL && is_no_lab(folder, error) && has_room(lab, folder, error);
    if (ok && g_mkdir_with_parents(folder, 0755) != 0) {
        g_set_error(error, USAGE_ERROR, 0, "cannot make the folder %s: %s", folder, g_strerror(errno));
        ok = false;
    }
    for (char **file = ok ? lab->files : NULL; ok && *file != NULL; file++) {
        ok = copy(lab, *file, folder, error);
    }
    ok = ok && (!lab->is_mistaken || write_mistaken(lab, call, folder, error));
    ok = ok && write_text(lab, folder, error) && (!lab->is_copy || mark_copy(lab, folder, error));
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

static bool has_failed(const struct lab *lab, const struct lab_score *score)
{
    for (guint i = 0; i < lab->tests->len; i++) {
        if (score->results[i].has_run && !score->results[i].passed) {
            return true;
        }
    }
    return false;
}

static bool is_reliable(const struct lab *lab, const struct lab_score *score, GError **error)
{
    for (guint i = 0; i < lab->tests->len; i++) {
        if (score->results[i].is_machine_fault) {
            g_set_error_literal(error, SIMULATION_ERROR, SIMULATION_ERROR_MACHINE, score->results[i].why);
            return false;
        }
    }
    return true;
}

static int check(const struct call *call, GError **error)
{
    const struct lab *lab = enter(call, error);
    struct lab_options options = call->options;
    if (lab == NULL || (call->test != NULL && !find_test(lab, call->test, &options.only, error))) {
        return STATUS_USAGE;
    }
    struct lab_score score;
    lab_judge(lab, &options, &score);
    if (!is_reliable(lab, &score, error)) {
        lab_score_clear(lab, &score);
        return STATUS_MACHINE;
    }
    lab_print(lab, &score, call->format);
    if (lab_write_page(lab, &score, call->page, error) && call->format == FORMAT_TEXT) {
        char *page = call->first == NULL ? g_strdup(call->page) : g_canonicalize_filename(call->page, NULL);
        printf("%s shows that run in your browser.\n", page);
        g_free(page);
    }
    if (*error == NULL && call->pages != NULL) {
        lab_write_pages(lab, &score, call->pages, error);
    }
    int status = *error != NULL ? STATUS_USAGE : has_failed(lab, &score) ? STATUS_BROKEN : STATUS_AS_EXPECTED;
    lab_score_clear(lab, &score);
    return status;
}

static int64_t nanoseconds(const struct timespec *time)
{
    return time->tv_sec * INT64_C(1000000000) + time->tv_nsec;
}

/* The last time that one of the lab's files was saved. */
static int64_t saved_at(const struct lab *lab)
{
    struct stat status;
    int64_t latest = stat(lab->file, &status) == 0 ? nanoseconds(&status.st_mtim) : -1;
    for (char **file = lab->files; *file != NULL; file++) {
        latest = stat(*file, &status) == 0 ? MAX(latest, nanoseconds(&status.st_mtim)) : latest;
    }
    return latest;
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
    add_option(words, "--seed", call->options.seed == 0 ? NULL : seed);
    add_option(words, "--language", lab_language(lab));
    add_option(words, "--test", call->test);
    add_option(words, "--pages", call->pages);
    return g_strv_builder_end(words);
}

/* Each time in a process of its own: a compiled file stays in the one that loaded it. */
static int watch(const struct call *call, GError **error)
{
    const struct lab *lab = enter(call, error);
    bool ok = lab != NULL;
    g_auto(GStrv) arguments = ok ? command_to_check(call, lab) : NULL;
    while (ok) {
        int64_t seen = saved_at(lab);
        ok = g_spawn_sync(NULL, arguments, NULL, G_SPAWN_CHILD_INHERITS_STDIN, NULL, NULL, NULL, NULL, NULL, error);
        fputs("\nWaiting until you save a file; Ctrl-C ends.\n\n", call->format == FORMAT_TEXT ? stdout : stderr);
        fflush(stdout);
        while (ok && saved_at(lab) == seen) {
            g_usleep(LOOK_US);
        }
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
        g_set_error(error, USAGE_ERROR, 0, "this lab has %" G_GUINT64_FORMAT " hints", count);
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

static int grade(const struct call *call, GError **error)
{
    if (call->first == NULL) {
        return command_usage("lab", "grade: the class is needed: an export, or a folder with one for each student");
    }
    if (call->language != NULL) {
        return command_usage("lab", "grade: each student's files tell the language; leave out --language");
    }
    return grade_class(call->labs, call->first, &call->grading, error);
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

static void complete_grading(struct call *call, bool has_time_limit)
{
    call->grading.lab = call->lab;
    call->grading.python_seconds = has_time_limit ? call->grading.seconds : PYTHON_SECONDS;
    call->grading.seed = call->options.seed;
    call->grading.format = call->format;
}

int command_lab(int argc, char **argv)
{
    char **split = argv = command_split_short_option(&argc, argv);
    char *format = NULL;
    char *jobs = NULL;
    char *seconds = NULL;
    char *output = NULL;
    char *page = NULL;
    char *student = NULL;
    g_autofree char *lab = NULL;
    g_autofree char *language = NULL;
    g_autofree char *seed = NULL;
    g_autofree char *test = NULL;
    g_autofree char *pages = NULL;
    gboolean watches = FALSE;
    gboolean fails_fast = FALSE;
    const GOptionEntry entries[] = {
        {"lab", 0, 0, G_OPTION_ARG_FILENAME, &lab, "The lab that is meant: its number, or the folder of your copy",
         "LAB"},
        {"language", 0, 0, G_OPTION_ARG_STRING, &language, "start, hint: c (default) or python", "LANGUAGE"},
        {"seed", 0, 0, G_OPTION_ARG_STRING, &seed, "check, grade: Begin the lab's ranges of seeds at N", "N"},
        {"test", 0, 0, G_OPTION_ARG_STRING, &test, "check: Run only this test, and those that it counts after", "NAME"},
        {"fail-fast", 0, 0, G_OPTION_ARG_NONE, &fails_fast, "check: Stop after the first test that fails", NULL},
        {"watch", 0, 0, G_OPTION_ARG_NONE, &watches, "check: Check again each time the file is saved", NULL},
        {"student", 0, 0, G_OPTION_ARG_STRING, &student,
         "start: Number that chooses the mistake, in labs where you look for one", "N"},
        {"report", 0, 0, G_OPTION_ARG_FILENAME, &page,
         "check: Write a page about the first run that failed to FILE (default failure.html)", "FILE"},
        {"pages", 0, 0, G_OPTION_ARG_FILENAME, &pages, "check: Write a page for each test that failed to DIR", "DIR"},
        {"out", 0, 0, G_OPTION_ARG_FILENAME, &output,
         "grade: Write grades.csv, and texts and pages for the students, there", "DIR"},
        {"jobs", 'j', 0, G_OPTION_ARG_STRING, &jobs, "grade: Number of submissions checked at once (default 1)", "N"},
        {"time-limit", 0, 0, G_OPTION_ARG_STRING, &seconds,
         "grade: CPU seconds for each submission (default 60; Python 300)", "S"},
        {"format", 0, 0, G_OPTION_ARG_STRING, &format, "text (default), json, junit or gradescope (grade)", "FORMAT"},
        {0},
    };
    int status = STATUS_AS_EXPECTED;
    GError *error = NULL;
    if (command_parse(&argc, &argv, "list | start LAB [DIR] | check [DIR] | hint [N] [LAB] | grade CLASS",
                      "Exercises about distributed protocols: start one, check your work, grade a class.", entries,
                      &status)) {
        char *absolute = page == NULL ? NULL : g_canonicalize_filename(page, NULL); /* check goes to another folder */
        g_autofree char *all_pages = pages == NULL ? NULL : g_canonicalize_filename(pages, NULL);
        struct call call = {.what = argc > 1 ? argv[1] : NULL,
                            .first = argc > 2 ? argv[2] : NULL,
                            .second = argc > 3 ? argv[3] : NULL,
                            .format_name = format == NULL ? "text" : format,
                            .watches = watches,
                            .language = language,
                            .test = test,
                            .pages = all_pages,
                            .options = {.fails_fast = fails_fast, .wants_all_pages = pages != NULL},
                            .page = page == NULL ? "failure.html" : absolute,
                            .grading = {.output = output, .jobs = 1, .seconds = 60}};
        bool ok =
            read_format(format, &call, &error) &&
            (jobs == NULL || choice_number(jobs, "-j", 1, 256, &call.grading.jobs, &error)) &&
            (student == NULL || choice_number(student, "--student", 1, UINT64_MAX, &call.student, &error)) &&
            (seconds == NULL || choice_number(seconds, "--time-limit", 1, 86400, &call.grading.seconds, &error)) &&
            (seed == NULL || choice_number(seed, "--seed", 1, UINT64_MAX / 2, &call.options.seed, &error)) &&
            (call.labs = labs_read(&error)) != NULL &&
            (lab == NULL ||
             ((call.lab = lab_named(call.labs, lab, &error)) != NULL && lab_check_queries(call.lab, &error)));
        complete_grading(&call, seconds != NULL);
        status = ok ? carry_out(&call, &error) : STATUS_USAGE;
        if (error != NULL) {
            status = command_fail(error);
        }
        g_clear_pointer(&call.labs, g_ptr_array_unref);
        g_free(absolute);
    }
    g_free(format);
    g_free(jobs);
    g_free(seconds);
    g_free(output);
    g_free(page);
    g_free(student);
    g_free(split);
    return status;
}
