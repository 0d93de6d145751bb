#include "checker/drivers/labs/sandbox/python_judge.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "checker/drivers/labs/sandbox/interpreter.h"
#include "checker/drivers/labs/sandbox/jvm.h"
#include "checker/drivers/labs/sandbox/lives.h"
#include "checker/drivers/labs/sandbox/runner.h"
#include "sim/base/files/folder.h"
#include "sim/plugin/exec/exec.h"
#include "sim/plugin/exec/journal.h"
#include "sim/plugin/exec/supervisor.h"

#define LOOK_US 500000
#define ASLEEP_MS 2000

struct running {
    const struct exec_child *child;
    uint64_t counted_ms;
};

struct python_life {
    char name[PLUGIN_NAME_MAX];
    GString *lines;
    uint64_t digest; /* as in struct journal */
};

static struct {
    struct grading_state *state;
    GArray *running; /* struct running */
    int64_t looked_at_us;

    const struct plugin_program *kept;             /* whose lives are kept; NULL: nobody's */
    GPtrArray *lives;                              /* struct python_life, in the order of their starts */
    struct python_life *present[PLUGIN_NODES_MAX]; /* by seat; NULL: its further steps are not kept */
    struct exec_program repeaters[LIVES_OF_A_RUN];
} judge;

/* ---- starting ---- */

/* The signal that interrupts a step goes to bubblewrap too, and only Python is meant. */
static void enter(void *command)
{
    signal(SIGXCPU, SIG_IGN);
    confine_enter(command);
}

/* In a program's command, the file is the first word that is an absolute path. */
static char **files_of(const struct plugin_program *program, char *const *commands)
{
    g_autoptr(GStrvBuilder) files = g_strv_builder_new();
    if (commands == NULL) {
        g_strv_builder_add(files, program->full_path);
    }
    for (; commands != NULL && *commands != NULL; commands++) {
        g_auto(GStrv) words = NULL;
        char **word = g_shell_parse_argv(*commands, NULL, &words, NULL) ? words : NULL;
        while (word != NULL && word[1] != NULL && !g_path_is_absolute(*word)) {
            word++;
        }
        g_strv_builder_add(files, word == NULL ? *commands : *word);
    }
    return g_strv_builder_end(files);
}

static bool may_run(char *const *files, bool is_java, GError **error)
{
    const struct grading_state *state = judge.state;
    for (; *files != NULL; files++) {
        bool is_known = folder_holds(state->submission, *files) || folder_holds(state->lab, *files);
        if (!g_path_is_absolute(*files) || !is_known || *(is_java ? state->java_home : state->python) == '\0') {
            g_set_error(error, PROGRAM_ERROR, PROGRAM_ERROR_FILE,
                        "%s: the grader runs only files of the submission and of the lab, in the submission's language",
                        *files);
            return false;
        }
    }
    return true;
}

static bool find_kazoo(GError **error)
{
    struct grading_state *state = judge.state;
    if (state->python_packages[0] == '\0' && state->fault[0] == '\0') {
        interpreter_choose_with_kazoo(state);
    }
    if (state->fault[0] != '\0') {
        g_set_error_literal(error, PROGRAM_ERROR, PROGRAM_ERROR_MACHINE, state->fault);
    }
    return state->fault[0] == '\0';
}

static bool prepare_python(char *const *commands, char *const *files, char ***task, char ***readable, GError **error)
{
    const struct grading_state *state = judge.state;
    if (commands != NULL && !find_kazoo(error)) {
        return false;
    }
    *task =
        commands != NULL ? interpreter_arguments_of_programs(state, commands) : interpreter_arguments(state, files[0]);
    *readable = interpreter_readable(state, files);
    return true;
}

static bool admit(const struct plugin_program *program, struct exec_command *command, GError **error)
{
    const struct grading_state *state = judge.state;
    g_auto(GStrv) commands = exec_has_programs(program) ? exec_programs_of(program) : NULL;
    g_auto(GStrv) files = files_of(program, commands);
    g_auto(GStrv) task = NULL;
    g_auto(GStrv) readable = NULL;
    const bool is_java = exec_has_java(program);
    if (!may_run(files, is_java, error) || !(is_java ? jvm_prepare(state, program, &task, &readable, error)
                                                     : prepare_python(commands, files, &task, &readable, error))) {
        return false;
    }
    g_auto(GStrv) arguments = runner_arguments(state, (const char *const *)task);
    const struct confined_process process = runner_process(arguments, (const char *const *)readable);
    struct confined_command *confined = confine_prepare(state, &process);
    *command = (struct exec_command){.words = confined->words,
                                     .environment = confined->environment,
                                     .folder = g_strdup(state->submission),
                                     .prepare = enter,
                                     .context = confined,
                                     .is_jvm = is_java};
    return true;
}

static ssize_t await_octets(int file, char *octets, size_t room)
{
    while (poll(&(struct pollfd){file, POLLIN, 0}, 1, -1) < 0 && errno == EINTR) {
    }
    return read(file, octets, room);
}

/* Until RUNNER_READY, nothing of the submission has run. */
static void note_start(const struct exec_child *child)
{
    char said[GRADING_TEXT_OCTETS] = {0};
    g_array_append_val(judge.running, ((struct running){child, 0}));
    if (await_octets(child->pipes.output, said, 1) != 1 || said[0] != RUNNER_READY) {
        bool has_reason = await_octets(child->pipes.error, said, sizeof said - 1) > 0;
        runner_blame_machine(judge.state, "the confined process does not start",
                             has_reason ? said : "it gives no reason");
    }
}

/* ---- limits ---- */

static void check_time(void)
{
    if (judge.state->used_ms > judge.state->limit_ms) {
        runner_stop_for_time(judge.state);
    }
}

/* All processes are counted, because one may go on computing after it has answered. */
static const char *look(const struct exec_child *child)
{
    if (g_get_monotonic_time() - judge.looked_at_us >= LOOK_US) {
        for (guint i = 0; i < judge.running->len; i++) {
            struct running *running = &g_array_index(judge.running, struct running, i);
            runner_count_time(judge.state, running->child->keeper, &running->counted_ms);
        }
        check_time();
        judge.looked_at_us = g_get_monotonic_time();
    }
    if (exec_child_runs(child) && child->asleep_ms >= ASLEEP_MS) {
        runner_stop_for_sleep(judge.state);
    }
    return judge.state->stopped[0] == '\0' ? NULL : judge.state->stopped;
}

static bool ends_by_itself(pid_t keeper, int grace_ms)
{
    siginfo_t ended = {0};
    for (int i = 0;
         i < grace_ms && waitid(P_PID, (id_t)keeper, &ended, WEXITED | WNOHANG | WNOWAIT) == 0 && ended.si_pid == 0;
         i++) {
        g_usleep(1000);
    }
    return ended.si_pid != 0;
}

static int stop(const struct exec_child *child, int grace_ms)
{
    guint index = 0;
    while (g_array_index(judge.running, struct running, index).child != child) {
        index++;
    }
    uint64_t counted_ms = g_array_index(judge.running, struct running, index).counted_ms;
    bool has_ended = ends_by_itself(child->keeper, grace_ms);
    int status = runner_stop_keeper(judge.state, child->keeper, counted_ms);
    check_time();
    g_array_remove_index_fast(judge.running, index);
    if (has_ended && status == KEEPER_SIGNALLED + SIGKILL && judge.state->stopped[0] == '\0') {
        runner_blame_machine(judge.state, "its process was killed", "perhaps the machine is short of memory");
    }
    return status;
}

/* ---- lives ---- */

static void free_life(gpointer at)
{
    struct python_life *life = at;
    g_string_free(life->lines, TRUE);
    g_free(life);
}

void python_judge_keep_lives(const struct plugin_program *program)
{
    judge.kept = program;
    g_ptr_array_set_size(judge.lives, 0);
    memset(judge.present, 0, sizeof judge.present);
}

static void note_step(const struct plugin *node, const struct journal *journal, struct bytes lines)
{
    struct python_life **life = &judge.present[node->config.number];
    if (node->config.program != judge.kept) {
        return;
    }
    if (journal->steps == 1) {
        *life = g_new0(struct python_life, 1);
        (*life)->lines = g_string_new(NULL);
        g_strlcpy((*life)->name, node->config.roster.seats[node->config.number].name, sizeof(*life)->name);
        g_ptr_array_add(judge.lives, *life);
    }
    if (*life != NULL) {
        g_string_append_len((*life)->lines, (const char *)lines.data, lines.length);
        (*life)->digest = journal->digest;
        *life = (*life)->lines->len > LIFE_OCTETS ? NULL : *life;
    }
}

static bool is_repeated(const struct python_life *life, struct exec_program *repeater)
{
    const struct exec_program *original = exec_of(judge.kept);
    const struct journal journal = {
        .lines = life->lines->str, .length = (uint32_t)life->lines->len, .digest = life->digest};
    if (repeater->table != original->table) {
        exec_child_stop(&repeater->child, false);
        repeater->child.command = original->child.command;
        repeater->table = original->table;
    }
    return answer_start(repeater) == NULL && journal_replay(repeater, &journal) == NULL;
}

/* Python starts too slowly to give each life a new process.  It is enough that no process gets two lives of one run. */
char *python_judge_repeat_lives(void)
{
    char *name = NULL;
    for (guint i = 0; name == NULL && i < MIN(judge.lives->len, LIVES_OF_A_RUN); i++) {
        const struct python_life *life = g_ptr_array_index(judge.lives, judge.lives->len - 1 - i);
        name = is_repeated(life, &judge.repeaters[i]) ? NULL : g_strdup(life->name);
    }
    python_judge_keep_lives(NULL);
    return name;
}

void python_judge_begin(struct grading_state *state)
{
    static const struct exec_supervisor supervisor = {admit, note_start, look, stop, note_step};
    judge.state = state;
    judge.running = g_array_new(FALSE, FALSE, sizeof(struct running));
    judge.lives = g_ptr_array_new_with_free_func(free_life);
    exec_supervisor = &supervisor;
}
