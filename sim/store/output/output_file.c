#include "sim/store/output/output_file.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <glib/gstdio.h>

#include "sim/syntax/data_comments.h"

#define HEAD_OCTETS 4096U
#define LINKS_MAX 40U
#define MODE_NEW 0666 /* less what the umask takes */
#define MODE_PRIVATE 0600
#define MODE_BITS 07777U

G_DEFINE_QUARK(zksim - output - error, output_error)

#define REPORT "\\A[^\\n]*, (seed \\d+, zksim [^\\n]+\\n|\\d+ answered; judged as \\S+)\\n"

/* How a kind is called, and what its first octets match. */
static const struct {
    const char *name;
    const char *pattern;
} kinds[] = {
    [OUTPUT_FIGURE] = {"a PNG or SVG figure",
                       "\\A(\\x89PNG\\r\\n|(\\xef\\xbb\\xbf)?\\s*(<[?!][^>]*>[\\s\\]>]*)*<svg[\\s>])"},
    [OUTPUT_SCENARIO] = {"a scenario that zksim has shrunk", NULL},
    [OUTPUT_SCHEDULE] = {"a schedule of zksim", "\\Azksim schedule \\d"},
    [OUTPUT_PATH] = {"a schedule of zksim", NULL},
    [OUTPUT_REPORT] = {"a report of zksim", REPORT},
    [OUTPUT_PAGE] = {"a report of zksim", /* the name need not tell a text from a page */
                     "(\\A<!DOCTYPE html>\\n.*\\n.*\\n.*\\n<meta name=\"generator\" content=\"zksim\">|" REPORT
                     "|\\A((.+\\n)*The ensemble (goes on in|could not) (.+\\n)+\\n)? +writes stop +sessions expired )"},
    [OUTPUT_CHECKPOINT] = {"a checkpoint of zksim", "\\Azksim region \\d"},
    [OUTPUT_JUNIT] = {"a JUnit file of zksim", "\\A<\\?xml [^>]*>\\s*<testsuite name=\"zksim\""},
    [OUTPUT_EVENTS] = {"events that zksim exported",
                       "\\A(\\{:type :invoke, :process 0, :f |\\{\"type\": \"invoke\", \"process\": 0, \"f\": )"},
    [OUTPUT_COMMAND] = {"a command of zksim", "\\Azksim run "},
    [OUTPUT_GRADES] = {"what zksim said of a class",
                       "\\A(Lab( \\d+)?: |It was stopped after |It could not be checked: |\"student\",\"points\"|"
                       "\"Identifier\",\"Full name\",\"Grade\",|\\{\"graded_by\": \"zksim\")"},
};

/* Where a text is to go. */
enum place {
    PLACE_NOWHERE,    /* refused */
    PLACE_FILE,       /* a regular file, there already or not */
    PLACE_DEVICE,     /* anything else that can be written */
    PLACE_DESCRIPTOR, /* stdout or stderr: a file that they write to must not be replaced under them */
};

static bool is_private;

void output_keep_private(void)
{
    is_private = true;
}

bool output_is_private(void)
{
    return is_private;
}

/* ---- errors ------------------------------------------------------------------------------------------------------ */

static bool refuse(const char *path, const char *why, GError **error)
{
    g_set_error(error, OUTPUT_ERROR, OUTPUT_ERROR_REFUSED, "cannot write '%s': %s", path, why);
    return false;
}

static bool fail(const char *path, int reason, GError **error)
{
    g_set_error(error, OUTPUT_ERROR, OUTPUT_ERROR_MACHINE, "cannot write '%s': %s", path, g_strerror(reason));
    return false;
}

/* ---- what stands there ------------------------------------------------------------------------------------------- */

static bool is_of_kind(const char *octets, size_t length, enum output_kind kind)
{
    if (kind == OUTPUT_PATH) {
        return is_of_kind(octets, length, OUTPUT_SCHEDULE) || is_of_kind(octets, length, OUTPUT_SCENARIO);
    }
    if (kind == OUTPUT_SCENARIO) {
        g_autofree char *text = g_strndup(length == 0 ? "" : octets, length);
        return comments_mark_a_finding(text);
    }
    GRegex *pattern = g_regex_new(kinds[kind].pattern, G_REGEX_RAW | G_REGEX_MULTILINE, 0, NULL);
    bool matches = g_regex_match_full(pattern, octets, (gssize)length, 0, 0, NULL, NULL) != FALSE;
    g_regex_unref(pattern);
    return matches;
}

static bool may_replace(const char *path, enum output_kind kind, GError **error)
{
    char head[HEAD_OCTETS];
    FILE *file = fopen(path, "rb");
    size_t length = file == NULL ? 0 : fread(head, 1, sizeof head, file);
    bool is_read = file != NULL && ferror(file) == 0;
    if (file != NULL) {
        fclose(file);
    }
    if (!is_read) {
        return refuse(path, "the existing file cannot be read; name another file", error);
    }
    if (length > 0 && !is_of_kind(head, length, kind)) {
        g_set_error(error, OUTPUT_ERROR, OUTPUT_ERROR_REFUSED,
                    "will not overwrite '%s', which is not %s; name another file or move this one away", path,
                    kinds[kind].name);
        return false;
    }
    return true;
}

static bool is_descriptor(const struct stat *status, int descriptor)
{
    struct stat own;
    return fstat(descriptor, &own) == 0 && own.st_dev == status->st_dev && own.st_ino == status->st_ino;
}

char *output_target(const char *path)
{
    char *target = g_strdup(path);
    for (unsigned i = 0; i < LINKS_MAX; i++) {
        char *link = g_file_read_link(target, NULL);
        if (link == NULL) {
            break;
        }
        char *folder = g_path_get_dirname(target);
        g_free(target);
        target = g_path_is_absolute(link) ? g_strdup(link) : g_build_filename(folder, link, NULL);
        g_free(folder);
        g_free(link);
    }
    return target;
}

/* The new file is made beside the old one, so its folder must be writable. */
static bool has_room_beside(const char *path, GError **error)
{
    char *target = output_target(path);
    char *folder = g_path_get_dirname(target);
    bool is_writable = g_access(folder, W_OK | X_OK) == 0;
    int reason = errno;
    if (!is_writable) {
        g_set_error(error, OUTPUT_ERROR, OUTPUT_ERROR_REFUSED, "cannot write '%s': its folder '%s': %s", path, folder,
                    g_strerror(reason));
    }
    g_free(folder);
    g_free(target);
    return is_writable;
}

static enum place find_place(const char *path, enum output_kind kind, int *descriptor, GError **error)
{
    struct stat status;
    if (g_stat(path, &status) != 0) {
        bool is_free = errno == ENOENT && *path != '\0';
        return (is_free || refuse(path, g_strerror(errno), error)) && has_room_beside(path, error) ? PLACE_FILE
                                                                                                   : PLACE_NOWHERE;
    }
    if (S_ISDIR(status.st_mode)) {
        refuse(path, "it is a folder; name a file in it", error);
        return PLACE_NOWHERE;
    }
    for (int i = STDOUT_FILENO; i <= STDERR_FILENO; i++) {
        if (is_descriptor(&status, i)) {
            *descriptor = i;
            return PLACE_DESCRIPTOR;
        }
    }
    if (S_ISBLK(status.st_mode) || g_access(path, W_OK) != 0) {
        refuse(path, S_ISBLK(status.st_mode) ? "it is a disk device" : g_strerror(errno), error);
        return PLACE_NOWHERE;
    }
    if (!S_ISREG(status.st_mode)) {
        return PLACE_DEVICE;
    }
    return may_replace(path, kind, error) && has_room_beside(path, error) ? PLACE_FILE : PLACE_NOWHERE;
}

bool output_check(const char *path, enum output_kind kind, GError **error)
{
    int descriptor;
    return path == NULL || find_place(path, kind, &descriptor, error) != PLACE_NOWHERE;
}

/* ---- writing ----------------------------------------------------------------------------------------------------- */

/* 0, or the reason why not. */
static int write_all(int file, const char *octets, gsize length)
{
    while (length > 0) {
        ssize_t written = write(file, octets, length);
        if (written < 0 && errno != EINTR) {
            return errno;
        }
        gsize taken = written < 0 ? 0 : (gsize)written;
        octets += taken;
        length -= taken;
    }
    return 0;
}

/* A reader that went away is a failure to tell of, not the end of the program. */
static int write_without_signal(int file, const char *octets, gsize length)
{
    struct sigaction ignoring = {.sa_handler = SIG_IGN};
    struct sigaction before;
    sigaction(SIGPIPE, &ignoring, &before);
    int reason = write_all(file, octets, length);
    sigaction(SIGPIPE, &before, NULL);
    return reason;
}

static bool write_device(const char *path, const char *octets, gsize length, GError **error)
{
    int file = open(path, O_WRONLY | O_CLOEXEC | O_NOCTTY);
    int reason = file < 0 ? errno : write_without_signal(file, octets, length);
    if (file >= 0 && close(file) != 0 && reason == 0) {
        reason = errno;
    }
    return reason == 0 || fail(path, reason, error);
}

static bool write_descriptor(const char *path, int descriptor, const char *octets, gsize length, GError **error)
{
    int reason = fflush(stdout) == 0 ? write_without_signal(descriptor, octets, length) : errno;
    return reason == 0 || fail(path, reason, error);
}

/* Into the open file, with the permissions of the one that it replaces, unless it is private. */
static int fill(int file, const char *target, const char *octets, gsize length)
{
    struct stat old;
    if (!is_private && g_stat(target, &old) == 0 && fchmod(file, old.st_mode & MODE_BITS) != 0) {
        return errno;
    }
    int reason = write_all(file, octets, length);
    return reason != 0 || fsync(file) == 0 ? reason : errno;
}

static bool write_beside(const char *path, const char *octets, gsize length, GError **error)
{
    char *target = output_target(path);
    char *beside = g_strconcat(target, ".XXXXXX", NULL);
    int file = g_mkstemp_full(beside, O_WRONLY | O_CLOEXEC, is_private ? MODE_PRIVATE : MODE_NEW);
    int reason = file < 0 ? errno : fill(file, target, octets, length);
    if (file >= 0 && close(file) != 0 && reason == 0) {
        reason = errno;
    }
    if (reason == 0 && g_rename(beside, target) != 0) {
        reason = errno;
    }
    if (reason != 0 && file >= 0) {
        g_unlink(beside);
    }
    g_free(beside);
    g_free(target);
    return reason == 0 || fail(path, reason, error);
}

bool output_write(const char *path, enum output_kind kind, const char *octets, gsize length, GError **error)
{
    int descriptor = -1;
    switch (find_place(path, kind, &descriptor, error)) {
    case PLACE_NOWHERE:
        break;
    case PLACE_FILE:
        return write_beside(path, octets, length, error);
    case PLACE_DEVICE:
        return write_device(path, octets, length, error);
    case PLACE_DESCRIPTOR:
        return write_descriptor(path, descriptor, octets, length, error);
    }
    return false;
}
