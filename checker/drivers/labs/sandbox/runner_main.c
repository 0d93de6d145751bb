#include "checker/drivers/labs/sandbox/runner_main.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "checker/drivers/labs/sandbox/interpreter.h"
#include "checker/drivers/labs/sandbox/lives.h"
#include "checker/drivers/labs/sandbox/runner.h"
#include "checker/drivers/labs/sandbox/system_calls.h"
#include "checker/drivers/runs/run_options.h"
#include "sim/base/files/folder.h"
#include "sim/plugin/c/compile.h"
#include "sim/plugin/c/compiler.h"
#include "sim/plugin/c/place.h"
#include "sim/plugin/contain.h"
#include "sim/plugin/remote/transcribe.h"
#include "sim/run/simulation.h"

#define MESSAGE_OCTETS 16384U /* of the compiler's complaints */
#define PLACES_MAX 64U

static struct {
    int judge, describer; /* sockets */
    bool is_strict;
    GString *out;
    const char *objects;
    uint64_t address;
    struct plugin_remote remote;
} own;

/* ---- sockets ---- */

static void send_all(int socket, GString *octets)
{
    for (size_t sent = 0; sent < octets->len;) {
        ssize_t size = write(socket, octets->str + sent, octets->len - sent);
        if (size < 0 && errno != EINTR) {
            _exit(STATUS_USAGE);
        }
        sent += (size_t)MAX(size, 0);
    }
    g_string_truncate(octets, 0);
}

static size_t receive(void *socket, uint8_t *buffer, size_t room)
{
    ssize_t size;
    while ((size = read(*(const int *)socket, buffer, room)) < 0 && errno == EINTR) {
    }
    return (size_t)MAX(size, 0);
}

static void flush(void)
{
    send_all(own.judge, own.out);
}

/* The student's destructors are not run, and neither is a sanitizer's search for leaks, which needs a thread. */
static _Noreturn void finish(void)
{
    flush();
    _exit(STATUS_AS_EXPECTED);
}

static void restrict_calls(void)
{
    if (!system_calls_restrict(false) && own.is_strict) {
        _exit(STATUS_USAGE);
    }
}

/* ---- files and lines ----
 *
 * They are looked up by addr2line.  A runner cannot start it, so a process that was started before does.
 */

static _Noreturn void describe_places(int socket)
{
    static struct transcript_reader reader = {.fill = receive};
    GString *text = g_string_new(NULL);
    reader.source = &socket;
    for (;;) {
        uintptr_t places[PLACES_MAX + 1] = {0};
        transcript_take_octets(&reader, PATH_MAX, text);
        for (size_t i = 0; i < PLACES_MAX && (places[i] = transcript_take_number(&reader, UINTPTR_MAX)) != 0;) {
            i++;
        }
        if (reader.failed || !g_str_has_prefix(text->str, own.objects)) {
            _exit(STATUS_AS_EXPECTED);
        }
        const char *line = place_describe(&(struct plugin_program){.object = text->str}, places);
        transcript_put_text(g_string_truncate(text, 0), line);
        send_all(socket, text);
    }
}

static const char *ask_for_place(const struct plugin_program *program, const uintptr_t *places)
{
    static struct transcript_reader reader = {.fill = receive, .source = &own.describer};
    static GString *text;
    text = text == NULL ? g_string_new(NULL) : g_string_truncate(text, 0);
    transcript_put_text(text, program->object);
    for (; *places != 0; places++) {
        transcript_put_number(text, *places - program->offset);
    }
    transcript_put_number(text, 0);
    send_all(own.describer, text);
    return transcript_take_octets(&reader, TRANSCRIPT_TEXT_MAX, text);
}

/* Without that process, stories have no lines. */
static void start_describer(void)
{
    int ends[2];
    pid_t pid = socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) == 0 ? fork() : -1;
    if (pid == 0) {
        close(own.judge);
        close(ends[0]);
        describe_places(ends[1]);
    } else if (pid > 0) {
        close(ends[1]);
        own.describer = ends[0];
        own.remote.describe_place = ask_for_place;
    }
}

/* ---- compiling ---- */

static _Noreturn void try_compiler(void)
{
    const struct compiler compiler = compiler_choose(false, "/dev/null", "/");
    const char *const arguments[] = {"/dev/null", NULL};
    bool works = compiler_run(&compiler, "-fsyntax-only -ftrivial-auto-var-init=pattern -include stdio.h -x c",
                              arguments, NULL) != NULL;
    restrict_calls();
    transcript_put_number(own.out, works);
    finish();
}

/* The object has left before any of its code runs. */
static char *compile_and_send(const char *path, uint64_t address, bool is_sanitized, bool *has_libraries,
                              GError **error)
{
    g_autofree char *octets = NULL;
    gsize size = 0;
    (void)address; /* this process has loaded fewer programs than the judge */
    char *object = compile_plugin(path, own.address, is_sanitized, has_libraries, error);
    if (object == NULL || !g_file_get_contents(object, &octets, &size, error)) {
        g_free(object);
        return NULL;
    }
    transcript_put_number(own.out, 0);
    transcript_put_number(own.out, *has_libraries);
    transcript_put_octets(own.out, octets, size);
    flush();
    restrict_calls();
    return object;
}

static _Noreturn void compile(const char *source, const char *address, bool is_sanitized)
{
    GError *error = NULL;
    own.address = g_ascii_strtoull(address, NULL, 10);
    own.remote.find_object = compile_and_send;
    own.remote.open = program_open;
    plugin_remote = &own.remote;
    compile_refuse_foreign_files();
    const struct plugin_program *program =
        is_sanitized ? program_load_sanitized(source, &error) : program_load(source, &error);
    if (program == NULL) {
        transcript_put_number(own.out,
                              (error->domain == PROGRAM_ERROR ? (uint64_t)error->code : PROGRAM_ERROR_FILE) + 1);
        transcript_put_octets(own.out, error->message, strnlen(error->message, MESSAGE_OCTETS));
    } else {
        GString *table = g_string_new(NULL);
        transcribe_table(program, table);
        transcript_put_number(own.out, 0);
        transcript_put_octets(own.out, table->str, table->len);
    }
    finish();
}

/* ---- running ---- */

static char *find_object(const char *path, uint64_t address, bool is_sanitized, bool *has_libraries, GError **error)
{
    (void)address;
    for (int linked = 0; linked <= 1; linked++) {
        g_autofree char *name = runner_name_object(path, is_sanitized, linked);
        g_autofree char *object = g_build_filename(own.objects, name, NULL);
        if (g_file_test(object, G_FILE_TEST_EXISTS)) {
            *has_libraries = linked;
            return g_steal_pointer(&object);
        }
    }
    g_set_error(error, PROGRAM_ERROR, PROGRAM_ERROR_FILE, "%s has not been compiled", path);
    return NULL;
}

/* The judge runs the lab's own programs itself. */
static bool open_program(struct plugin_program *program, GError **error)
{
    g_autofree char *folder = g_get_current_dir();
    bool ok = program_open(program, error);
    if (ok && folder_holds(folder, program->full_path)) {
        transcribe_program(program);
    }
    return ok;
}

static void prepare_to_run(const char *objects)
{
    own.objects = objects;
    start_describer();
    own.remote.find_object = find_object;
    own.remote.open = open_program;
    plugin_remote = &own.remote;
    restrict_calls();
}

static _Noreturn void simulate(void)
{
    static struct transcript_reader reader = {.fill = receive, .source = &own.judge};
    GString *name = g_string_new(NULL);
    GString *text = g_string_new(NULL);
    struct record *record = record_new();
    for (;;) {
        struct simulation_options options = {0};
        transcript_take_octets(&reader, PATH_MAX, name);
        transcript_take_octets(&reader, SIZE_MAX, text);
        options.seed = transcript_take_number(&reader, UINT64_MAX);
        options.level = (enum record_level)transcript_take_number(&reader, RECORD_MESSAGES);
        options.events_most = transcript_take_number(&reader, UINT64_MAX);
        contain_hurry(transcript_take_number(&reader, 1) == 1);
        struct scenario *scenario =
            reader.failed ? NULL
                          : scenario_parse(name->str, text->str, text->len, options.seed, run_vocabulary(), NULL);
        if (scenario == NULL) {
            finish();
        }
        g_autoptr(GError) error = NULL; /* the judge meets the same one */
        simulation_run(scenario, &options, record, &error);
        scenario_free(scenario);
        transcript_put_number(own.out, ENTRY_RUN_ENDS);
        flush();
    }
}

/* The judge blames the machine for a runner that is killed. */
static void require_of_machine(bool condition)
{
    if (!condition) {
        raise(SIGKILL);
    }
}

/* The child can reach neither the judge nor the next life. */
static void repeat_in_child(const char *objects, const GString *inputs, GString *transcript)
{
    int ends[2];
    require_of_machine(pipe(ends) == 0);
    pid_t pid = fork();
    require_of_machine(pid >= 0);
    if (pid == 0) {
        close(ends[0]);
        dup2(ends[1], own.judge);
        close(ends[1]);
        prepare_to_run(objects);
        life_repeat(inputs);
        finish();
    }
    close(ends[1]);
    static uint8_t buffer[TRANSCRIPT_BUFFER_OCTETS];
    for (size_t size; transcript->len < LIFE_TRANSCRIPT_MAX - sizeof buffer &&
                      (size = receive(&ends[0], buffer, sizeof buffer)) > 0;) {
        g_string_append_len(transcript, (const char *)buffer, (gssize)size);
    }
    close(ends[0]);
    kill(pid, SIGKILL);
    waitpid(pid, NULL, 0);
}

/* Each life is read by a new process, so that this one has nothing that a later life could inherit. */
static _Noreturn void repeat_lives(const char *objects)
{
    static struct transcript_reader reader = {.fill = receive, .source = &own.judge};
    for (int status = 0; status == 0;) {
        pid_t pid = fork();
        require_of_machine(pid >= 0);
        if (pid == 0) {
            GString *inputs = g_string_new(NULL);
            GString *transcript = g_string_new(NULL);
            transcript_take_octets(&reader, SIZE_MAX, inputs);
            if (reader.failed) {
                _exit(STATUS_USAGE);
            }
            repeat_in_child(objects, inputs, transcript);
            transcript_put_octets(own.out, transcript->str, transcript->len);
            finish();
        }
        waitpid(pid, &status, 0);
        require_of_machine(!WIFSIGNALED(status) || WTERMSIG(status) != SIGKILL);
    }
    finish();
}

/* ---- Python ---- */

static bool restrict_router(const char *packages, char ***environment)
{
    g_autofree char *filter = system_calls_restrict_router();
    *environment = g_environ_setenv(*environment, "ZKSIM_PACKAGES", packages, TRUE);
    *environment = g_environ_setenv(*environment, "ZKSIM_COPY_FILTER", filter == NULL ? "" : filter, TRUE);
    return filter != NULL;
}

/* Only programs have `packages`.  The limit on memory comes last, because this process may already have more. */
static _Noreturn void become_python(const char *libraries, const char *packages, char **words)
{
    const rlim_t octets = (rlim_t)INTERPRETER_MEMORY_MIB << 20;
    g_auto(GStrv) environment =
        g_environ_setenv(g_environ_setenv(NULL, "PYTHONHASHSEED", "0", TRUE), "LD_LIBRARY_PATH", libraries, TRUE);
    bool has_filter = packages == NULL ? system_calls_restrict(true) : restrict_router(packages, &environment);
    if ((has_filter || !own.is_strict) && setrlimit(RLIMIT_AS, &(struct rlimit){octets, octets}) == 0 &&
        write(STDOUT_FILENO, (const char[]){RUNNER_READY}, 1) == 1) {
        execve(words[0], words, environment);
    }
    _exit(STATUS_USAGE);
}

/* ---- Java ---- */

/* glibc would reserve 64 MiB of addresses for each of many threads. */
static _Noreturn void become_java(char **words)
{
    g_auto(GStrv) environment =
        g_environ_setenv(g_environ_setenv(NULL, "LC_ALL", "C.UTF-8", TRUE), "MALLOC_ARENA_MAX", "1", TRUE);
    if ((system_calls_restrict_jvm() || !own.is_strict) && write(STDOUT_FILENO, (const char[]){RUNNER_READY}, 1) == 1) {
        execve(words[0], words, environment);
    }
    _exit(STATUS_USAGE);
}

/* ---- beginning ---- */

/* What zksim or the student prints is lost, and does not get into the transcript. */
static void greet_judge(void)
{
    int nothing = open("/dev/null", O_RDWR);
    own.judge = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);
    for (int file = STDIN_FILENO; file <= STDERR_FILENO; file++) {
        dup2(nothing, file);
    }
    close(nothing);
    own.out = g_string_new(NULL);
    transcribe_begin(&own.remote, own.out, flush);
    transcript_put_number(own.out, RUNNER_READY);
    flush();
}

void runner_main(int *argc, char ***argv)
{
    enum { STRICTNESS = 2, TASK, FIRST, SECOND, THIRD };
    char **words = *argv;
    if (*argc <= TASK || strcmp(words[1], RUNNER_OPTION) != 0) {
        return;
    }
    own.is_strict = strcmp(words[STRICTNESS], "strict") == 0;
    if (strcmp(words[TASK], "python") == 0 && *argc > SECOND) {
        become_python(words[FIRST], NULL, words + SECOND);
    } else if (strcmp(words[TASK], RUNNER_OF_PROGRAMS) == 0 && *argc > THIRD) {
        become_python(words[FIRST], words[SECOND], words + THIRD);
    } else if (strcmp(words[TASK], RUNNER_OF_JAVA) == 0 && *argc > FIRST) {
        become_java(words + FIRST);
    }
    greet_judge();
    if (strcmp(words[TASK], "compile") == 0 && *argc > THIRD) {
        compile(words[FIRST], words[SECOND], strcmp(words[THIRD], "1") == 0);
    } else if (strcmp(words[TASK], "simulate") == 0 && *argc > FIRST) {
        prepare_to_run(words[FIRST]);
        simulate();
    } else if (strcmp(words[TASK], "lives") == 0 && *argc > FIRST) {
        repeat_lives(words[FIRST]);
    } else if (strcmp(words[TASK], "command") == 0 && *argc > SECOND) {
        prepare_to_run(words[FIRST]);
        atexit(finish);
        words[FIRST] = words[0];
        *argv += FIRST;
        *argc -= FIRST;
    } else {
        try_compiler();
    }
}
