/* The base that guard compares with, another build or a git revision: preparing, running and comparing it. */
#include <errno.h>
#include <glib/gstdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "checker/drivers/campaign/compare/runs.h"
#include "checker/drivers/campaign/guard/jars.h"
#include "sim/base/host/cache.h"
#include "sim/base/host/interrupt.h"
#include "sim/base/host/lost.h"
#include "sim/base/host/scratch.h"
#include "sim/base/host/terminal.h"
#include "sim/plugin/exec/exec.h"
#include "sim/run/schedules/schedule.h"
#include "sim/scenario/statement_parts.h"

#define OBJECTS "ZKSIM_GUARD_OBJECTS" /* from make.sh */
#define SHORT_COMMIT 10
#define REACHING_COMPARED 2U

/* ---- another build ---- */

bool guard_take_program(struct guard *guard, const char *program, GError **error)
{
    g_autoptr(GStrvBuilder) arguments = g_strv_builder_new();
    /* As in `zksim compare`, a file in this folder comes before a program in PATH. */
    bool is_here = strchr(program, '/') == NULL && g_file_test(program, G_FILE_TEST_IS_REGULAR);
    guard->base.program = g_strconcat(is_here ? "./" : "", program, NULL);
    g_strv_builder_add_many(arguments, guard->base.program, "--version", NULL);
    g_autoptr(child_process) job = guard_run_job(guard, arguments, NULL);
    lost_require(job, "the base");
    bool ok = child_succeeded(job) && g_str_has_prefix(job->output->str, "zksim ");
    if (ok) {
        guard->base.name = g_strndup(job->output->str, strcspn(job->output->str, "\n"));
        guard->base.commit = g_strdup(g_getenv("ZKSIM_GUARD_COMMIT")); /* from make.sh */
    } else {
        g_set_error(error, USAGE_ERROR, 0, "--base %s: expected a build of zksim; for a git revision, use --revision",
                    program);
    }
    return ok;
}

/* ---- a revision of an own protocol ---- */

/* Git tells a hook where its repository is, relative to the folder in which the hook starts (githooks(5)).  The other
 * variables would change the hunks.  Those of the configuration stay, because CI may need them for `safe.directory`. */
static char **environment_for_git(const char *index)
{
    static const char *const names[] = {"GIT_DIR",
                                        "GIT_WORK_TREE",
                                        "GIT_IMPLICIT_WORK_TREE",
                                        "GIT_COMMON_DIR",
                                        "GIT_INDEX_FILE",
                                        "GIT_PREFIX",
                                        "GIT_DIFF_OPTS",
                                        "GIT_LITERAL_PATHSPECS",
                                        "GIT_GLOB_PATHSPECS",
                                        "GIT_NOGLOB_PATHSPECS",
                                        "GIT_ICASE_PATHSPECS"};
    char **environment = g_get_environ();
    for (size_t i = 0; i < ARRAY_LENGTH(names); i++) {
        environment = g_environ_unsetenv(environment, names[i]);
    }
    return index == NULL ? environment : g_environ_setenv(environment, "GIT_INDEX_FILE", index, TRUE);
}

/* Returns what git prints without the last line break, in a new string, or NULL if it fails.  It uses the file `index`
 * in place of the user's, unless that is NULL. */
static char *git(const char *index, ...) G_GNUC_NULL_TERMINATED;

static char *git(const char *index, ...)
{
    g_auto(GStrv) environment = environment_for_git(index);
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    va_list words;
    va_start(words, index);
    for (const char *word = "git"; word != NULL; word = va_arg(words, const char *)) {
        g_strv_builder_add(builder, word);
    }
    va_end(words);
    g_auto(GStrv) arguments = g_strv_builder_end(builder);
    const struct child_options options = {
        .output = CHILD_CAPTURES, .errors = CHILD_DISCARDS, .has_group = true, .environment = environment};
    g_autoptr(child_process) child = child_execute((const char *const *)arguments, &options);
    child_wait(child, true);
    lost_require(child, "git");
    return child_succeeded(child) ? g_strndup(child->output->str, MAX(child->output->len, 1) - 1) : NULL;
}

/* The copy has the whole repository, since a source may include any file of it.  It uses an index of its own, so the
 * user's stays as it is.  It gets its final name only when it is whole. */
static bool copy_revision(const struct guard_base *base, const char *commit, GError **error)
{
    g_autofree char *parent = g_path_get_dirname(base->copy);
    g_autofree char *partial = g_strdup_printf("%s.%d.partial", base->copy, (int)getpid());
    g_autofree char *index = g_strconcat(partial, ".index", NULL);
    g_autofree char *prefix = g_strdup_printf("--prefix=%s/", partial);
    g_autofree char *read = g_mkdir_with_parents(partial, 0777) != 0
                                ? NULL
                                : git(index, "-C", base->top, "read-tree", "--no-sparse-checkout", commit, NULL);
    g_autofree char *written =
        read == NULL ? NULL : git(index, "-C", base->top, "checkout-index", "--all", "--force", prefix, NULL);
    g_unlink(index);
    if (written == NULL || (g_rename(partial, base->copy) != 0 && !g_file_test(base->copy, G_FILE_TEST_IS_DIR))) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_IO, "git cannot copy commit %s into %s", commit, parent);
        return false;
    }
    return true;
}

/* Returns the revision's version of a file or folder, in a new string, or NULL if it lies outside the repository. */
static char *path_in_copy(const struct guard_base *base, const char *path)
{
    char *real = realpath(path, NULL);
    size_t length = strlen(base->top);
    bool is_inside = real != NULL && g_str_has_prefix(real, base->top) && (real[length] == '/' || real[length] == '\0');
    char *copied = is_inside ? g_strconcat(base->copy, real + length, NULL) : NULL;
    free(real);
    return copied;
}

/* Without this, the base would be compiled with the headers of the working tree. */
static void move_include_folders(struct guard_base *base, const char *variable)
{
    static const char *const options[] = {"-I", "-iquote", "-isystem", "-idirafter", "-include"};
    if (g_getenv(variable) == NULL) {
        return;
    }
    g_auto(GStrv) words = g_strsplit_set(g_getenv(variable), " ", -1);
    for (char **word = words; *word != NULL; word++) {
        size_t start = 0; /* A word that is no option is the value of the one before. */
        for (size_t i = 0; i < ARRAY_LENGTH(options); i++) {
            start = g_str_has_prefix(*word, options[i]) ? strlen(options[i]) : start;
        }
        g_autofree char *copied = path_in_copy(base, *word + start);
        if (copied != NULL && g_file_test(copied, G_FILE_TEST_EXISTS)) {
            g_autofree char *before = *word;
            *word = g_strdup_printf("%.*s%s", (int)start, before, copied);
        }
    }
    g_autofree char *flags = g_strjoinv(" ", words);
    base->environment = g_environ_setenv(base->environment, variable, flags, TRUE);
}

static void set_environment(struct guard_base *base)
{
    base->environment = g_get_environ();
    move_include_folders(base, "CFLAGS");
    move_include_folders(base, "CXXFLAGS");
}

/* A project that is not in git yet can still be searched, unless the user asked for a certain revision. */
static bool go_without(struct guard *guard, const char *revision, const char *why, GError **error)
{
    if (strcmp(revision, "HEAD") != 0) {
        g_set_error(error, USAGE_ERROR, 0, "--revision %s: %s", revision, why);
        return false;
    }
    guard->not_compared = g_strdup(why);
    return true;
}

/* Returns the folder of a protocol's file, or that of its command, in a new string. */
static char *folder_of(const char *protocol)
{
    char *folder = NULL;
    return exec_is_command(protocol) && exec_name_split(protocol, &folder) != NULL ? folder
                                                                                   : g_path_get_dirname(protocol);
}

/* Returns the repository of the first protocol, or else that of the current folder. */
static char *find_repository(const struct guard *guard)
{
    const GPtrArray *targets = guard->compared->len > 0 ? guard->compared : guard->targets;
    char *top = NULL;
    for (guint i = 0; top == NULL && i < targets->len; i++) {
        const struct guard_target *target = targets->pdata[i];
        g_autofree char *folder = target->protocol == NULL ? NULL : folder_of(target->protocol);
        top = folder == NULL ? NULL : git(NULL, "-C", folder, "rev-parse", "--show-toplevel", NULL);
    }
    return top != NULL ? top : git(NULL, "rev-parse", "--show-toplevel", NULL);
}

/* Returns the former place of a file or a folder that the copy lacks, or NULL if git knows of no rename. */
static char *former_path(const struct guard_base *base, const char *lacked)
{
    g_autofree char *lines = git(NULL, "-C", base->top, "-c", "core.quotePath=false", "diff-index", "--name-status",
                                 "--find-renames", "--diff-filter=R", "--end-of-options", base->commit, NULL);
    g_auto(GStrv) words = g_strsplit_set(lines != NULL ? lines : "", "\t\n", -1);
    for (guint i = 0, count = g_strv_length(words); i + 2 < count; i += 3) {
        g_autofree char *renamed = g_build_filename(base->copy, words[i + 2], NULL);
        g_autofree char *former = g_build_filename(base->copy, words[i + 1], NULL);
        const char *rest = g_str_has_prefix(renamed, lacked) ? renamed + strlen(lacked) : NULL;
        if (rest != NULL && (*rest == '\0' || *rest == '/') && g_str_has_suffix(former, rest)) {
            return g_strndup(former, strlen(former) - strlen(rest));
        }
    }
    return NULL;
}

/* Git knows a rename only if the index has the new file, and if half of its text is the same.  Otherwise the base's
 * version of the scenario names the former file, which must be gone now. */
static char *former_protocol(const struct guard *guard, const struct guard_target *target, const char *lacked)
{
    const struct guard_base *base = &guard->base;
    char *known = former_path(base, lacked);
    if (known != NULL) {
        return known;
    }
    g_autofree char *path = path_in_copy(base, target->chosen_for != NULL ? target->chosen_for : target->path);
    g_autoptr(owned_scenario) scenario = path == NULL ? NULL : scenario_load(path, guard->seed, run_vocabulary(), NULL);
    const struct plugin_program *program = scenario == NULL ? NULL : scenario->plugins.program;
    if (program == NULL || exec_is_command(program->full_path)) {
        return NULL;
    }
    g_autofree char *copy = realpath(base->copy, NULL);
    g_autofree char *kept =
        copy == NULL ? NULL : path_in_copy(&(struct guard_base){.top = copy, .copy = base->top}, program->full_path);
    return kept == NULL || g_file_test(kept, G_FILE_TEST_EXISTS) ? NULL : g_strdup(program->full_path);
}

static void find_renames(struct guard *guard, const GPtrArray *targets)
{
    for (guint i = 0; i < targets->len; i++) {
        const struct guard_target *target = targets->pdata[i];
        if (target->protocol == NULL) {
            continue;
        }
        g_autofree char *folder = exec_is_command(target->protocol) ? folder_of(target->protocol) : NULL;
        g_autofree char *copied = path_in_copy(&guard->base, folder != NULL ? folder : target->protocol);
        if (copied != NULL && !g_file_test(copied, G_FILE_TEST_EXISTS) &&
            g_hash_table_lookup(guard->base.renames, copied) == NULL) {
            char *former = folder != NULL ? former_path(&guard->base, copied) : former_protocol(guard, target, copied);
            g_hash_table_insert(guard->base.renames, g_steal_pointer(&copied), former);
        }
    }
}

bool guard_take_revision(struct guard *guard, const char *revision, GError **error)
{
    struct guard_base *base = &guard->base;
    base->top = find_repository(guard);
    if (base->top == NULL) {
        g_autofree char *program = g_find_program_in_path("git");
        return go_without(guard, revision,
                          program == NULL ? "git is not installed" : "git finds no repository here that it can use",
                          error);
    }
    g_autofree char *wanted = g_strconcat(revision, "^{commit}", NULL);
    g_autofree char *commit =
        git(NULL, "-C", base->top, "rev-parse", "--verify", "--quiet", "--end-of-options", wanted, NULL);
    if (commit == NULL) {
        return go_without(guard, revision,
                          strcmp(revision, "HEAD") == 0 ? "this repository has no commit yet"
                                                        : "git knows no such commit; 'git log' lists them",
                          error);
    }
    g_autofree char *copies = cache_path(CACHE_REVISIONS, NULL);
    g_mkdir_with_parents(copies, 0700);
    base->copy = cache_path(CACHE_REVISIONS, commit);
    cache_use(base->copy);
    if (!g_file_test(base->copy, G_FILE_TEST_IS_DIR) && !copy_revision(base, commit, error)) {
        return false;
    }
    base->lock = cache_hold(base->copy);
    base->name = g_strdup_printf("commit %.*s", SHORT_COMMIT, commit);
    base->commit = g_strdup(commit);
    set_environment(base);
    base->renames = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    find_renames(guard, guard->targets);
    find_renames(guard, guard->compared);
    return true;
}

void guard_base_clear(struct guard_base *base)
{
    if (base->lock >= 0) {
        close(base->lock);
    }
    g_free(base->program);
    g_free(base->name);
    g_free(base->commit);
    g_free(base->top);
    g_free(base->copy);
    g_strfreev(base->environment);
    g_clear_pointer(&base->renames, g_hash_table_unref);
}

/* ---- the base with some of the edits ---- */

bool guard_begin_version(const struct guard *guard, const char *folder, struct guard_base *version)
{
    bool is_zksim = guard->base.program != NULL;
    *version = (struct guard_base){.commit = g_strdup(guard->base.commit),
                                   .top = g_strdup(guard_top(guard)),
                                   .copy = g_build_filename(folder, "sources", NULL),
                                   .lock = -1};
    version->program = is_zksim ? g_build_filename(version->copy, "build", "zksim", NULL) : NULL;
    if ((is_zksim && g_getenv(OBJECTS) == NULL) || !copy_revision(version, version->commit, NULL)) {
        return false;
    }
    set_environment(version);
    /* Python takes a file for unchanged if it has the same length, and was written in the same second. */
    version->environment = g_environ_setenv(version->environment, "PYTHONDONTWRITEBYTECODE", "1", TRUE);
    return true;
}

bool guard_build_version(const struct guard_base *version)
{
    if (version->program == NULL) {
        return true;
    }
    const char *const arguments[] = {"sim/cmd/guard/build_copy.sh", g_getenv(OBJECTS), version->commit, version->copy,
                                     NULL};
    const struct child_options options = {.output = CHILD_DISCARDS, .errors = CHILD_DISCARDS, .has_group = true};
    g_autoptr(child_process) child = child_execute(arguments, &options);
    child_wait(child, true);
    return child_succeeded(child);
}

/* ---- the change ---- */

char *guard_changed_files(const struct guard *guard, bool are_untracked)
{
    return are_untracked ? git(NULL, "-C", guard_top(guard), "-c", "core.quotePath=false", "ls-files", "--others",
                               "--exclude-standard", NULL)
                         : git(NULL, "-C", guard_top(guard), "-c", "core.quotePath=false", "diff-index", "--name-only",
                               "--no-renames", "--end-of-options", guard->base.commit, NULL);
}

/* Returns the patch of a protocol that has moved to a file that git does not know, or NULL. */
static char *patch_of_moved(const struct guard_base *base, const char *lacked, const char *former)
{
    g_autofree char *copy = realpath(base->copy, NULL);
    g_autofree char *blob = g_strconcat(base->commit, ":.", NULL);
    g_autofree char *old =
        former == NULL || copy == NULL ? NULL : path_in_copy(&(struct guard_base){.top = copy, .copy = blob}, former);
    const char *file = lacked + strlen(base->copy) + 1;
    g_autofree char *known =
        old == NULL ? NULL : git(NULL, "-C", base->top, "--literal-pathspecs", "ls-files", "--", file, NULL);
    return g_strcmp0(known, "") != 0 ? NULL
                                     : git(NULL, "-C", base->top, "-c", "core.quotePath=false", "--literal-pathspecs",
                                           "diff", "--no-color", "--no-ext-diff", "--no-textconv", "--unified=0",
                                           "--inter-hunk-context=0", "--no-prefix", old, "--", file, NULL);
}

/* Both sides run the same scenarios, so their edits are no cause.  Neither are documents. */
char *guard_patch(const struct guard *guard)
{
    const struct guard_base *base = &guard->base;
    if (base->commit == NULL || lost_reason() != NULL || interrupt_came() != 0) {
        return NULL;
    }
    char *patch =
        git(NULL, "-C", guard_top(guard), "-c", "core.quotePath=false", "diff-index", "--patch", "--unified=0",
            "--no-prefix", "--find-renames", "--end-of-options", base->commit, "--", ":!*.scn", ":!*.md", NULL);
    g_autoptr(GList) moved =
        base->renames == NULL ? NULL : g_list_sort(g_hash_table_get_keys(base->renames), (GCompareFunc)strcmp);
    for (const GList *file = moved; file != NULL && patch != NULL; file = file->next) {
        g_autofree char *before = patch;
        g_autofree char *more = patch_of_moved(base, file->data, g_hash_table_lookup(base->renames, file->data));
        patch = g_strconcat(before, "\n", more, NULL);
    }
    return patch;
}

/* Returns NULL if the revision lacks the file, or the folder of the command. */
static char *protocol_in_copy(const struct guard_base *base, const char *protocol)
{
    if (protocol != NULL && exec_is_command(protocol)) {
        g_autofree char *folder = NULL;
        const char *command = exec_name_split(protocol, &folder);
        g_autofree char *copied = path_in_copy(base, folder);
        const char *place = copied == NULL || g_file_test(copied, G_FILE_TEST_IS_DIR) ? copied
                            : base->renames != NULL ? g_hash_table_lookup(base->renames, copied)
                                                    : NULL;
        return place == NULL ? NULL : exec_name_join(place, command);
    }
    g_autofree char *copied = protocol == NULL ? NULL : path_in_copy(base, protocol);
    if (copied != NULL && g_file_test(copied, G_FILE_TEST_IS_REGULAR)) {
        return g_steal_pointer(&copied);
    }
    return copied == NULL || base->renames == NULL ? NULL : g_strdup(g_hash_table_lookup(base->renames, copied));
}

/* ---- running it ---- */

char *guard_path_in_base(const struct guard *guard, const char *path)
{
    char *copied = path_in_copy(&guard->base, path);
    g_autofree char *folder = g_path_get_dirname(path), *name = g_path_get_basename(path);
    g_autofree char *parent = copied != NULL ? NULL : path_in_copy(&guard->base, folder);
    return parent != NULL ? g_build_filename(parent, name, NULL) : copied;
}

/* Returns its text with the copy's protocol or programs in a new string, or NULL if the copy lacks one. */
static char *text_for_copy(const struct guard_base *base, const struct scenario *scenario)
{
    if (scenario == NULL || scenario->plugins.program == NULL) {
        return NULL;
    }
    g_autofree char *own = scenario_plugins_text(scenario);
    g_autoptr(owned_statements) all = statements_new(own, 1);
    struct scenario_editor *editor = editor_new(own);
    bool has_all = true;
    for (struct scenario_line line = {0}; statements_next(all, STATEMENT_ANY, &line);) {
        g_autofree char *file = statement_file(&line);
        if (file != NULL && (line.kind != STATEMENT_NODES || g_str_equal(file, scenario->plugins.program->full_path))) {
            g_autofree char *copied = protocol_in_copy(base, file);
            has_all &= copied != NULL && statement_set_file(editor, &line, copied);
        }
    }
    g_autofree char *text = editor_finish(editor);
    return has_all ? g_steal_pointer(&text) : NULL;
}

char *guard_text_for_working_tree(const struct guard *guard, const char *path)
{
    g_autofree char *copy = realpath(guard->base.copy, NULL);
    g_autoptr(owned_scenario) scenario = copy == NULL ? NULL : scenario_load(path, guard->seed, run_vocabulary(), NULL);
    return text_for_copy(&(struct guard_base){.top = copy, .copy = guard->base.top}, scenario);
}

/* Returns the path of a temporary scenario or schedule, or NULL. */
static char *write_for_copy(const struct guard *guard, const struct guard_base *version, const char *path)
{
    if (!g_str_has_suffix(path, ".schedule")) {
        g_autoptr(owned_scenario) scenario = scenario_load(path, guard->seed, run_vocabulary(), NULL);
        g_autofree char *text = text_for_copy(version, scenario);
        return text == NULL ? NULL : scratch_file(".scn", text, NULL);
    }
    struct schedule *schedule = schedule_load(path, run_vocabulary(), NULL);
    char *moved = schedule == NULL ? NULL : text_for_copy(version, schedule->scenario);
    g_autoptr(GString) text = g_string_new(NULL);
    if (moved != NULL) {
        g_free(schedule->scenario_text);
        schedule->scenario_text = moved;
        schedule_print(schedule, text);
    }
    schedule_free(schedule);
    return text->len == 0 ? NULL : scratch_file(".schedule", text->str, NULL);
}

struct child *guard_run_version(const struct guard *guard, const struct guard_base *version, char **arguments,
                                const char *path)
{
    bool is_zksim = version != NULL && version->program != NULL,
         is_revision = version != NULL && !is_zksim && version->copy != NULL;
    g_autoptr(scratch_path) written = is_revision ? write_for_copy(guard, version, path) : NULL;
    if (is_revision && written == NULL) {
        return NULL;
    }
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    g_strv_builder_add(builder, is_zksim ? version->program : guard->program);
    g_strv_builder_addv(builder, (const char **)(void *)arguments);
    if (path != NULL) {
        g_strv_builder_add_many(builder, "--", written != NULL ? written : path, NULL);
    }
    struct child *job = guard_run_job(guard, builder, version == NULL ? NULL : version->environment);
    if (written != NULL) { /* The user does not know the temporary file. */
        g_string_replace(job->errors, written, path, 0);
    }
    return job;
}

/* ---- comparing with it ---- */

/* Returns why the target cannot be compared, in a new string, or NULL.  The first protocol sets the order's folder. */
static char *obstacle_of(struct guard *guard, const struct guard_target *target)
{
    if (guard->base.copy != NULL) {
        g_autofree char *copied = protocol_in_copy(&guard->base, target->protocol);
        if (copied == NULL) {
            return g_strdup(target->protocol == NULL ? "it has no protocol of your own"
                                                     : "the base lacks its protocol");
        }
        g_autofree char *name = g_path_get_basename(target->protocol), *former = g_path_get_basename(copied);
        g_autofree char *place =
            exec_is_command(copied) || g_str_equal(name, former) ? folder_of(copied) : g_strdup(copied);
        char **chosen = &guard->order.base.protocol;
        *chosen = *chosen != NULL ? *chosen : g_strdup(place);
        if (strcmp(*chosen, place) != 0) {
            return g_strdup("its protocol or another one was renamed, or lies in another folder; guard it separately");
        }
    }
    if (guard->jars != NULL) {
        return NULL;
    }
    /* A scenario may use words that came with the change.  This shard has no seeds, so the base only reads it. */
    g_auto(GStrv) arguments = g_strsplit("sweep --seeds=1 --shard=2/2", " ", -1);
    g_autoptr(child_process) job = guard_run_version(guard, &guard->base, arguments, target->path);
    g_autofree char *complaint = job != NULL && job->status == STATUS_USAGE ? answer_complaint(job) : NULL;
    return complaint == NULL ? NULL : g_strdup_printf("the base refuses it: %s", complaint);
}

/* Returns the swept scenario of the library that reaches the changed code best and is not compared yet, or NULL. */
static const struct guard_target *most_reaching(const struct guard *guard)
{
    const struct guard_target *best = NULL;
    double most = 0;
    for (guint i = 0; i < guard->targets->len; i++) {
        const struct guard_target *target = guard->targets->pdata[i];
        bool may_join = (target->part == PART_CHAOS || target->part == PART_SCENARIOS) && target->is_of_library &&
                        target->runs > 0 && !target->removes_flaws && !target->is_reproduction &&
                        !target->has_lost_point;
        for (guint k = 0; may_join && k < guard->compared->len; k++) {
            may_join = !g_str_equal(((const struct guard_target *)guard->compared->pdata[k])->path, target->path);
        }
        /* Of those that reach as much, the cheapest gets the most seeds. */
        double merit =
            may_join ? changed_code_reach(guard->changed, target) / (1 + target->charged / (double)target->runs) : 0;
        best = merit > most ? target : best;
        most = MAX(most, merit);
    }
    return best;
}

/* The usual scenarios may never come to the change. */
static void add_reaching(struct guard *guard)
{
    const struct guard_target *best;
    for (guint i = 0; i < REACHING_COMPARED && (best = most_reaching(guard)) != NULL; i++) {
        struct guard_target *target = g_new(struct guard_target, 1);
        *target = (struct guard_target){.part = PART_COMPARE,
                                        .path = g_strdup(best->path),
                                        .is_of_library = true,
                                        .has_tight_limit = best->has_tight_limit};
        g_ptr_array_add(guard->compared, target);
    }
}

static char **comparable_scenarios(struct guard *guard, int64_t time_us)
{
    g_autoptr(GStrvBuilder) paths = g_strv_builder_new();
    if (guard->jars == NULL && guard->changed != NULL && changed_code_problem(guard->changed) == NULL) {
        add_reaching(guard);
    }
    int64_t most = guard->jars == NULL ? INT64_MAX : MAX(time_us * guard->jobs / JAR_SCENARIO_US, 1);
    for (guint i = 0; i < guard->compared->len; i++) {
        const struct guard_target *target = guard->compared->pdata[i];
        g_autofree char *obstacle = i < most ? obstacle_of(guard, target) : g_strdup("the time was too short");
        if (obstacle == NULL) {
            g_strv_builder_add(paths, target->path);
        } else {
            guard_gap(guard, GAP_LEFT_OUT, STATUS_AS_EXPECTED, "%s was not compared, because %s", target->path,
                      obstacle);
        }
    }
    return g_strv_builder_end(paths);
}

/* The comparison runs more seeds of its scenarios than the search did. */
static void take_new_failure(struct guard *guard, const struct compared_scenario *scenario, const char *path)
{
    guint index = 0;
    while (index < scenario->seeds && !run_at(scenario, CHANGED, index)->has_failed) {
        index++;
    }
    for (guint i = 0; index < scenario->seeds && guard->failure == NULL && i < guard->compared->len; i++) {
        struct guard_target *target = guard->compared->pdata[i];
        if (strcmp(target->path, path) == 0) {
            guard_try_seed(guard, target, guard->seed + index);
        }
    }
}

/* The reader of a CI log does not have the copy in the cache. */
static void name_own_copy(const struct guard_base *base, char **command)
{
    GString *line = g_string_new(*command);
    g_string_replace(line, base->copy, "../base", 0);
    g_free(*command);
    *command = g_strdup_printf("git worktree add ../base %.*s && %s", SHORT_COMMIT, base->commit, line->str);
    g_string_free(line, TRUE);
}

void guard_compare(struct guard *guard, int64_t time_us)
{
    struct compare_order *order = &guard->order;
    terminal_progress(guard_share(guard), "comparing with the base");
    order->scenarios = comparable_scenarios(guard, time_us);
    if (order->scenarios[0] == NULL) {
        guard->not_compared = g_strdup("no scenario runs with both versions");
        return;
    }
    order->base.program = guard->base.program;
    order->base.environment = guard->base.environment;
    order->changed.flaw_names = guard->flaws;
    bool counts_lines = guard->changed != NULL && guard->jars == NULL;
    order->changed.environment = !counts_lines ? NULL : changed_code_environment(guard->changed, UINT64_MAX);
    order->counts_cpu = guard->counts_cpu;
    order->first_seed = guard->seed;
    order->time_ns = time_us * 1000;
    order->timeout_ns = guard->limits.member_cpu_ns * 4; /* This one counts real time, and the machine may be busy. */
    order->jobs = guard->jobs;
    order->thresholds = guard->failure == NULL ? guard->thresholds : NULL;
    order->may_lack_seeds = !guard->needs_comparison && !guard->is_strict;
    order->tells_no_gaps = guard->failure != NULL;
    g_autoptr(GError) error = NULL;
    guard->comparison = compare_run(order, &error);
    if (counts_lines) {
        changed_code_collect(guard->changed, UINT64_MAX, order);
    }
    if (guard->comparison == NULL) {
        guard->not_compared = g_strdup(error->message);
        guard->needs_comparison = true;
        return;
    }
    if (guard->base.copy != NULL) {
        g_free(guard->comparison->sides[BASE].label);
        guard->comparison->sides[BASE].label = g_strdup(guard->base.name);
    }
    if (guard->base.copy != NULL && guard->is_for_ci && guard->comparison->first_difference != NULL) {
        name_own_copy(&guard->base, &guard->comparison->first_difference->command);
    }
    for (guint i = 0; guard->jars == NULL && i < guard->comparison->scenario_count; i++) {
        take_new_failure(guard, &guard->comparison->scenarios[i], order->scenarios[i]);
    }
}
