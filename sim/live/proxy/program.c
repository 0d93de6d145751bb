#include "sim/live/proxy/program.h"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

struct program {
    char *name;
    GPid pid;
    guint watch; /* 0: it ended */
    gint status; /* of waitpid() */
    void (*ended)(void *self);
    void *self;
};

static void program_ended(GPid pid, gint status, gpointer self)
{
    struct program *program = self;
    g_spawn_close_pid(pid);
    program->watch = 0;
    program->status = status;
    program->ended(program->self);
}

/* The program gets its own process group, so that its children end with it. */
static void lead_group(gpointer self)
{
    (void)self;
    setpgid(0, 0);
}

struct program *program_start(char **words, const char *hosts, const char *control, void (*ended)(void *self),
                              void *self, GError **error)
{
    struct program *program = g_new0(struct program, 1);
    char **environment = g_get_environ();
    environment = g_environ_setenv(environment, "ZKSIM_HOSTS", hosts, TRUE);
    environment = g_environ_setenv(environment, "ZKSIM_SOCKET", control, TRUE);
    program->ended = ended;
    program->self = self;
    bool ok = g_spawn_async(NULL, words, environment, G_SPAWN_SEARCH_PATH | G_SPAWN_DO_NOT_REAP_CHILD, lead_group, NULL,
                            &program->pid, error);
    g_strfreev(environment);
    if (!ok) {
        g_free(program);
        return NULL;
    }
    program->name = g_strdup(words[0]);
    program->watch = g_child_watch_add(program->pid, program_ended, program);
    return program;
}

void program_end(struct program *program, GString *unmet)
{
    if (program->watch != 0) {
        g_source_remove(program->watch);
        kill(-program->pid, SIGTERM);
        waitpid(program->pid, &program->status, 0);
    }
    if (unmet != NULL && program->status != 0) {
        const char *comma = unmet->len > 0 ? ", " : "";
        if (WIFEXITED(program->status)) {
            g_string_append_printf(unmet, "%s%s ended with status %d", comma, program->name,
                                   WEXITSTATUS(program->status));
        } else {
            g_string_append_printf(unmet, "%s%s was ended by signal %d", comma, program->name,
                                   WTERMSIG(program->status));
        }
    }
    g_free(program->name);
    g_free(program);
}
