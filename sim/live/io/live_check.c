#include "sim/live/io/live_check.h"

#include <errno.h>
#include <glib-unix.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define READ_OCTETS 4096

struct live_check {
    pid_t copy; /* 0: it was made in place */
    GString *text;
    live_check_done *done;
    void *self;
};

static void finish(struct live_check *check)
{
    if (check->copy != 0) {
        waitpid(check->copy, NULL, 0);
    }
    check->done(check->self, check->text);
    g_string_free(check->text, TRUE);
    g_free(check);
}

static gboolean hear(gint fd, GIOCondition condition, gpointer self)
{
    (void)condition;
    struct live_check *check = self;
    char text[READ_OCTETS];
    ssize_t length = read(fd, text, sizeof text);
    if (length > 0) {
        g_string_append_len(check->text, text, length);
        return G_SOURCE_CONTINUE;
    }
    if (length < 0 && (errno == EINTR || errno == EAGAIN)) {
        return G_SOURCE_CONTINUE;
    }
    close(fd);
    finish(check);
    return G_SOURCE_REMOVE;
}

static gboolean finish_later(gpointer self)
{
    finish(self);
    return G_SOURCE_REMOVE;
}

/* A client's connection would stay open with the copy's descriptors after the original has closed it. */
static void close_all_but(int kept)
{
    for (int fd = 0; fd < (int)sysconf(_SC_OPEN_MAX); fd++) {
        if (fd != kept) {
            close(fd);
        }
    }
}

static void work(const struct live_host *host, int to)
{
    signal(SIGINT, SIG_DFL);
    signal(SIGTERM, SIG_DFL);
    close_all_but(to);
    char *text = host->check(host->self);
    const char *rest = text;
    for (ssize_t written = 0; written >= 0 && *rest != '\0'; rest += MAX(written, 0)) {
        written = write(to, rest, strlen(rest));
    }
    _exit(0);
}

struct live_check *live_check_start(const struct live_host *host, live_check_done *done, void *self)
{
    struct live_check *check = g_new0(struct live_check, 1);
    *check = (struct live_check){.text = g_string_new(NULL), .done = done, .self = self};
    int ends[2] = {-1, -1};
    bool has_pipe = g_unix_open_pipe(ends, FD_CLOEXEC, NULL);
    pid_t copy = has_pipe ? fork() : -1;
    if (copy == 0) {
        work(host, ends[1]);
    }
    if (has_pipe) {
        close(ends[1]);
    }
    if (copy > 0) {
        check->copy = copy;
        g_unix_fd_add(ends[0], G_IO_IN | G_IO_HUP, hear, check);
        return check;
    }
    if (has_pipe) {
        close(ends[0]);
    }
    char *text = host->check(host->self);
    g_string_append(check->text, text);
    g_free(text);
    g_idle_add(finish_later, check);
    return check;
}

void live_check_stop(const struct live_check *check)
{
    if (check->copy != 0) {
        kill(check->copy, SIGKILL);
    }
}
