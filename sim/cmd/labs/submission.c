#include "sim/cmd/labs/submission.h"

#include <stdbool.h>
#include <string.h>
#include <sys/resource.h>

#include <gio/gio.h>
#include <glib/gstdio.h>

#include "sim/cmd/cli/installed.h"
#include "sim/cmd/labs/lab.h"
#include "sim/cmd/render/json.h"

#define MEMORY_OCTETS (UINT64_C(4) << 30)
#define FILE_OCTETS (UINT64_C(64) << 20)
#define PROCESSES 256
#define PAGE "failure.html"

static void free_test(gpointer at)
{
    struct submission_test *test = at;
    g_free(test->title);
    g_free(test->why);
    g_free(test);
}

struct submission *submission_new(const char *name)
{
    struct submission *submission = g_new0(struct submission, 1);
    submission->name = g_strdup(name);
    submission->tests = g_ptr_array_new_with_free_func(free_test);
    return submission;
}

void submission_free(struct submission *submission)
{
    g_ptr_array_free(submission->tests, TRUE);
    g_free(submission->name);
    g_free(submission->text);
    g_free(submission->page);
    g_free(submission);
}

/* ---- its process --------------------------------------------------------------------------------------------------------- */

static void limit(__rlimit_resource_t what, rlim_t most)
{
    const struct rlimit both = {most, most};
    setrlimit(what, &both);
}

/* Between fork and exec. */
static void set_limits(gpointer seconds)
{
    limit(RLIMIT_CPU, *(const uint64_t *)seconds);
#ifndef __SANITIZE_ADDRESS__ /* which reserves terabytes of addresses */
    limit(RLIMIT_AS, MEMORY_OCTETS);
#endif
    limit(RLIMIT_FSIZE, FILE_OCTETS);
    limit(RLIMIT_NPROC, PROCESSES);
    limit(RLIMIT_CORE, 0);
}

static void add(GPtrArray *arguments, const char *const *words)
{
    for (; *words != NULL; words++) {
        g_ptr_array_add(arguments, g_strdup(*words));
    }
}

/* The program and what comes with it are seen wherever they are, also in /tmp. */
static void add_program(GPtrArray *arguments, const char *program)
{
    char *folder = g_path_get_dirname(program);
    char *scenarios = installed_path("scenarios");
    add(arguments, (const char *const[]){"--ro-bind", folder, folder, NULL});
    if (scenarios != NULL) {
        add(arguments, (const char *const[]){"--ro-bind", scenarios, scenarios, NULL});
    }
    g_free(scenarios);
    g_free(folder);
}

/* The page is the only thing that leaves the sandbox, by a folder of its own. */
static char **command_for(const struct checking *checking, const char *folder, const char *page)
{
    GPtrArray *arguments = g_ptr_array_new();
    char *seconds = g_strdup_printf("%" G_GUINT64_FORMAT, checking->seconds);
    add(arguments, (const char *const[]){"timeout", "-k", "1", seconds, NULL});
    if (checking->sandbox != NULL) {
        char *own = g_path_get_dirname(page);
        add(arguments,
            (const char *const[]){checking->sandbox, "--unshare-all", "--die-with-parent", "--new-session", NULL});
        add(arguments, (const char *const[]){"--ro-bind", "/", "/", "--dev", "/dev", "--proc", "/proc", NULL});
        add(arguments, (const char *const[]){"--tmpfs", "/tmp", "--bind", own, own, NULL});
        add_program(arguments, checking->program);
        add(arguments, (const char *const[]){"--tmpfs", checking->class, NULL});
        add(arguments, (const char *const[]){"--ro-bind", folder, folder, "--setenv", "XDG_CACHE_HOME", "/tmp", NULL});
        g_free(own);
    }
    add(arguments,
        (const char *const[]){checking->program, "lab", "check", "--format", "json", "--report", page, folder, NULL});
    g_ptr_array_add(arguments, NULL);
    g_free(seconds);
    return (char **)g_ptr_array_free(arguments, FALSE);
}

/* ---- its answer ---------------------------------------------------------------------------------------------------------- */

static void read_tests(const char *json, GPtrArray *tests)
{
    sqlite3_stmt *rows = json_query(
        json, "SELECT json_extract(value, '$.title'), json_extract(value, '$.why'), json_extract(value, '$.points'), "
              "json_extract(value, '$.most') FROM json_each(?1, '$.tests')");
    while (sqlite3_step(rows) == SQLITE_ROW) {
        struct submission_test *test = g_new0(struct submission_test, 1);
        test->title = g_strdup((const char *)sqlite3_column_text(rows, 0));
        test->why = g_strdup((const char *)sqlite3_column_text(rows, 1));
        test->points = sqlite3_column_int(rows, 2);
        test->most = sqlite3_column_int(rows, 3);
        g_ptr_array_add(tests, test);
    }
    json_query_end(rows);
}

static bool read_answer(const char *json, struct submission *submission)
{
    sqlite3_stmt *row =
        json_query(json, "SELECT json_extract(?1, '$.points'), json_extract(?1, '$.most'), json_extract(?1, '$.page'), "
                         "json_extract(?1, '$.lab') "
                         "WHERE json_valid(?1)");
    bool ok = sqlite3_step(row) == SQLITE_ROW;
    if (ok) {
        submission->points = sqlite3_column_int(row, 0);
        submission->most = sqlite3_column_int(row, 1);
        submission->text = g_strdup((const char *)sqlite3_column_text(row, 2));
        submission->lab = sqlite3_column_int(row, 3);
        read_tests(json, submission->tests);
    }
    json_query_end(row);
    return ok;
}

static char *why_nothing(GSubprocess *process, uint64_t seconds, const char *said)
{
    bool is_late = g_subprocess_get_if_signaled(process) || g_subprocess_get_exit_status(process) == 124 ||
                   g_subprocess_get_exit_status(process) == 137;
    return is_late ? g_strdup_printf("It was stopped after %" G_GUINT64_FORMAT " seconds.\n", seconds)
                   : g_strdup_printf("It could not be checked: %s", *said == '\0' ? "its process died\n" : said);
}

static void run(struct submission *submission, char **arguments, uint64_t seconds)
{
    GSubprocessLauncher *launcher =
        g_subprocess_launcher_new(G_SUBPROCESS_FLAGS_STDOUT_PIPE | G_SUBPROCESS_FLAGS_STDERR_PIPE);
    GError *error = NULL;
    char *answer = NULL;
    char *said = NULL;
    g_subprocess_launcher_set_child_setup(launcher, set_limits, &seconds, NULL);
    GSubprocess *process = g_subprocess_launcher_spawnv(launcher, (const char *const *)arguments, &error);
    bool ran = process != NULL && g_subprocess_communicate_utf8(process, NULL, NULL, &answer, &said, &error);
    if (!ran) {
        submission->text = g_strdup_printf("It could not be checked: %s\n", error->message);
        g_error_free(error);
    } else if (!read_answer(answer, submission)) {
        submission->text = why_nothing(process, seconds, said);
    }
    g_clear_object(&process);
    g_object_unref(launcher);
    g_free(answer);
    g_free(said);
}

void submission_check(struct submission *submission, const struct checking *checking)
{
    GError *error = NULL;
    char *own = g_dir_make_tmp("zksim-XXXXXX", &error);
    if (own == NULL) {
        submission->text = g_strdup_printf("It could not be checked: %s\n", error->message);
        g_error_free(error);
        return;
    }
    char *page = g_build_filename(own, PAGE, NULL);
    char *own_folder = g_build_filename(checking->class, submission->name, NULL);
    char *folder = lab_find_folder(checking->labs, own_folder);
    char **arguments = command_for(checking, folder, page);
    run(submission, arguments, checking->seconds);
    g_file_get_contents(page, &submission->page, NULL, NULL); /* there is none when all passed */
    g_unlink(page);
    g_rmdir(own);
    g_strfreev(arguments);
    g_free(folder);
    g_free(own_folder);
    g_free(page);
    g_free(own);
}
