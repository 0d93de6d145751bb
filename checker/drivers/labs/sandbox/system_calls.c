#include "checker/drivers/labs/sandbox/system_calls.h"

#include <errno.h>
#include <fcntl.h>
#include <glib.h>
#include <linux/futex.h>
#include <linux/sched.h>
#include <seccomp.h>
#include <signal.h>
#include <stdint.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#if defined(__x86_64__) || defined(__aarch64__)
#define KNOWS_PROCESSOR true
#else
#define KNOWS_PROCESSOR false /* the calls of another processor have not been tried */
#endif

#define WRITING (O_ACCMODE | O_CREAT | O_TRUNC)
#define STATUS_OF_SIGNAL 0x80U /* bubblewrap reports a signal so, and the process must not imitate that */

/* The kernel ignores the high half of these arguments, so the filter does too. */
#define MASKED(argument, mask, value) SCMP_CMP(argument, SCMP_CMP_MASKED_EQ, (uint32_t)(mask), (uint32_t)(value))
#define EQUAL(argument, value) MASKED(argument, UINT32_MAX, value)

/* libseccomp leaves out a call that this processor does not have. */
static const int plain_calls[] = {
    SCMP_SYS(read),
    SCMP_SYS(write),
    SCMP_SYS(pread64),
    SCMP_SYS(lseek),
    SCMP_SYS(close),
    SCMP_SYS(fstat),
    SCMP_SYS(newfstatat),
    SCMP_SYS(statx),
    SCMP_SYS(getdents64),
    SCMP_SYS(readlinkat),
    SCMP_SYS(faccessat),
    SCMP_SYS(getcwd),
    SCMP_SYS(mmap),
    SCMP_SYS(munmap),
    SCMP_SYS(mremap),
    SCMP_SYS(mprotect),
    SCMP_SYS(madvise),
    SCMP_SYS(mincore),
    SCMP_SYS(brk),
    SCMP_SYS(rt_sigaction),
    SCMP_SYS(rt_sigprocmask),
    SCMP_SYS(rt_sigreturn),
    SCMP_SYS(sigaltstack),
    SCMP_SYS(getpid),
    SCMP_SYS(gettid),
    SCMP_SYS(getuid),
    SCMP_SYS(geteuid),
    SCMP_SYS(getrandom),
    SCMP_SYS(getrusage),
    SCMP_SYS(getrlimit),
    SCMP_SYS(sysinfo),
    SCMP_SYS(clock_gettime),
    SCMP_SYS(gettimeofday),
    SCMP_SYS(sched_getaffinity),
    SCMP_SYS(stat),
    SCMP_SYS(lstat),
    SCMP_SYS(readlink),
    SCMP_SYS(access),
};

/* The loader and Python need these to start. */
static const int starting_calls[] = {
    SCMP_SYS(execve),
    SCMP_SYS(set_tid_address),
    SCMP_SYS(set_robust_list),
    SCMP_SYS(dup),
    SCMP_SYS(dup3),
    SCMP_SYS(getgid),
    SCMP_SYS(getegid),
    SCMP_SYS(uname),
    SCMP_SYS(clock_getres),
    SCMP_SYS(arch_prctl),
    SCMP_SYS(dup2),
};

static const int router_calls[] = {
    SCMP_SYS(clone),  SCMP_SYS(wait4),    SCMP_SYS(kill),  SCMP_SYS(pipe2),
    SCMP_SYS(select), SCMP_SYS(pselect6), SCMP_SYS(chdir), SCMP_SYS(prctl),
};

static bool allow_all(scmp_filter_ctx filter, const int *calls, size_t count)
{
    bool ok = true;
    for (size_t i = 0; ok && i < count; i++) {
        ok = seccomp_rule_add(filter, SCMP_ACT_ALLOW, calls[i], 0) == 0;
    }
    return ok;
}

static bool allow_if(scmp_filter_ctx filter, int call, struct scmp_arg_cmp condition)
{
    return seccomp_rule_add(filter, SCMP_ACT_ALLOW, call, 1, condition) == 0;
}

static bool allow_running(scmp_filter_ctx filter)
{
    return allow_all(filter, plain_calls, G_N_ELEMENTS(plain_calls)) &&
           allow_if(filter, SCMP_SYS(openat), MASKED(2, WRITING, 0)) &&
           allow_if(filter, SCMP_SYS(open), MASKED(1, WRITING, 0)) &&
           allow_if(filter, SCMP_SYS(fcntl),
                    MASKED(1, ~3U, 0)) && /* up to F_GETFL; later commands can signal or wait */
           allow_if(filter, SCMP_SYS(futex), MASKED(1, FUTEX_CMD_MASK, FUTEX_WAKE)) &&
           allow_if(filter, SCMP_SYS(setitimer), EQUAL(0, ITIMER_VIRTUAL)) &&
           allow_if(filter, SCMP_SYS(prlimit64), EQUAL(0, 0)) &&
           allow_if(filter, SCMP_SYS(exit_group), MASKED(0, STATUS_OF_SIGNAL, 0)) &&
           seccomp_rule_add(filter, SCMP_ACT_ALLOW, SCMP_SYS(tgkill), 2, EQUAL(0, getpid()), EQUAL(2, SIGABRT)) == 0;
}

static bool allow_starting(scmp_filter_ctx filter)
{
    return allow_all(filter, starting_calls, G_N_ELEMENTS(starting_calls)) &&
           allow_if(filter, SCMP_SYS(fcntl), EQUAL(1, F_DUPFD_CLOEXEC)) &&
           allow_if(filter, SCMP_SYS(ioctl), EQUAL(1, FIOCLEX)) &&
           allow_if(filter, SCMP_SYS(ioctl), EQUAL(1, FIONCLEX));
}

static scmp_filter_ctx new_filter(uint32_t otherwise)
{
    scmp_filter_ctx filter = KNOWS_PROCESSOR ? seccomp_init(otherwise) : NULL;
    if (filter != NULL && seccomp_attr_set(filter, SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_KILL_PROCESS) != 0) {
        g_clear_pointer(&filter, seccomp_release);
    }
    return filter;
}

static bool restrict_calls(bool may_execute, bool is_router)
{
    scmp_filter_ctx filter = new_filter(SCMP_ACT_ERRNO(EPERM));
    bool ok = filter != NULL && allow_running(filter) && (!may_execute || allow_starting(filter)) &&
              (!is_router || allow_all(filter, router_calls, G_N_ELEMENTS(router_calls))) && seccomp_load(filter) == 0;
    seccomp_release(filter);
    return ok;
}

bool system_calls_restrict(bool may_execute)
{
    return restrict_calls(may_execute, false);
}

/* ---- Java ---- */

/* A JVM has threads, which wait for each other. */
static const int jvm_calls[] = {
    SCMP_SYS(futex), SCMP_SYS(sched_yield),     SCMP_SYS(clock_nanosleep), SCMP_SYS(nanosleep), SCMP_SYS(rseq),
    SCMP_SYS(times), SCMP_SYS(restart_syscall), SCMP_SYS(fstatfs),         SCMP_SYS(statfs),    SCMP_SYS(getcpu),
};

/* No filter can read the flags of clone3(), so it seems to be missing, and the C library calls clone().  The JDK needs
 * a pair of sockets to close files; they lead only to each other. */
bool system_calls_restrict_jvm(void)
{
    scmp_filter_ctx filter = new_filter(SCMP_ACT_ERRNO(EPERM));
    bool ok = filter != NULL && allow_running(filter) && allow_starting(filter) &&
              allow_all(filter, jvm_calls, G_N_ELEMENTS(jvm_calls)) &&
              allow_if(filter, SCMP_SYS(clone), MASKED(0, CLONE_THREAD, CLONE_THREAD)) &&
              allow_if(filter, SCMP_SYS(exit), MASKED(0, STATUS_OF_SIGNAL, 0)) &&
              allow_if(filter, SCMP_SYS(socketpair), EQUAL(1, SOCK_STREAM)) &&
              seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), SCMP_SYS(clone3), 0) == 0 && seccomp_load(filter) == 0;
    seccomp_release(filter);
    return ok;
}

/* ---- programs ---- */

static bool deny(scmp_filter_ctx filter, int call)
{
    return seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), call, 0) == 0;
}

/* The filter is far smaller than a pipe's buffer. */
static bool add_in_hexadecimal(scmp_filter_ctx filter, GString *text)
{
    int ends[2];
    if (pipe(ends) != 0) {
        return false;
    }
    bool ok = seccomp_export_bpf(filter, ends[1]) == 0;
    close(ends[1]);
    for (uint8_t octet; read(ends[0], &octet, 1) == 1;) {
        g_string_append_printf(text, "%02x", octet);
    }
    close(ends[0]);
    return ok && text->len > 0;
}

/* A call has to pass both filters.  In a copy, the first one's rule for tgkill() would mean the router. */
char *system_calls_restrict_router(void)
{
    GString *text = g_string_new(NULL);
    scmp_filter_ctx of_copy = new_filter(SCMP_ACT_ALLOW);
    bool ok = of_copy != NULL && deny(of_copy, SCMP_SYS(execve)) && deny(of_copy, SCMP_SYS(tgkill));
    for (size_t i = 0; ok && i < G_N_ELEMENTS(router_calls); i++) {
        ok = deny(of_copy, router_calls[i]);
    }
    ok = ok && add_in_hexadecimal(of_copy, text) && restrict_calls(true, true);
    seccomp_release(of_copy);
    return g_string_free(text, !ok);
}
