#include "sim/cmd/labs/sandbox/system_calls.h"

#include <errno.h>
#include <fcntl.h>
#include <glib.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#if defined(__x86_64__)
#define ARCHITECTURE AUDIT_ARCH_X86_64
#elif defined(__aarch64__)
#define ARCHITECTURE AUDIT_ARCH_AARCH64
#else
#define ARCHITECTURE 0 /* the calls of another processor have not been tried */
#endif

#define WRITING (O_ACCMODE | O_CREAT | O_TRUNC)
#define STATUS_OF_SIGNAL 0x80U /* bubblewrap reports a signal so, and the process must not imitate that */

/* A call is allowed if the low half of each named argument, masked, has its value. */
struct conditional_call {
    uint32_t number;
    struct condition {
        uint32_t argument, mask, value;
    } conditions[2];
};

static const uint32_t plain_calls[] = {
    SYS_read,
    SYS_write,
    SYS_pread64,
    SYS_lseek,
    SYS_close,
    SYS_fstat,
    SYS_newfstatat,
    SYS_statx,
    SYS_getdents64,
    SYS_readlinkat,
    SYS_faccessat,
    SYS_getcwd,
    SYS_mmap,
    SYS_munmap,
    SYS_mremap,
    SYS_mprotect,
    SYS_madvise,
    SYS_mincore,
    SYS_brk,
    SYS_rt_sigaction,
    SYS_rt_sigprocmask,
    SYS_rt_sigreturn,
    SYS_sigaltstack,
    SYS_getpid,
    SYS_gettid,
    SYS_getuid,
    SYS_geteuid,
    SYS_getrandom,
    SYS_getrusage,
    SYS_getrlimit,
    SYS_sysinfo,
    SYS_clock_gettime,
    SYS_gettimeofday,
    SYS_sched_getaffinity,
#ifdef __x86_64__
    SYS_stat,
    SYS_lstat,
    SYS_readlink,
    SYS_access,
#endif
};

/* The loader and Python need these to start. */
static const uint32_t starting_calls[] = {
    SYS_execve,
    SYS_set_tid_address,
    SYS_set_robust_list,
    SYS_dup,
    SYS_dup3,
    SYS_getgid,
    SYS_getegid,
    SYS_uname,
    SYS_clock_getres,
#ifdef __x86_64__
    SYS_arch_prctl,
    SYS_dup2,
#endif
};

static const struct conditional_call conditional_starting_calls[] = {
    {SYS_fcntl, {{1, UINT32_MAX, F_DUPFD_CLOEXEC}}},
    {SYS_ioctl, {{1, UINT32_MAX, FIOCLEX}}},
    {SYS_ioctl, {{1, UINT32_MAX, FIONCLEX}}},
};

static void add(GArray *filter, uint16_t code, uint32_t value, uint8_t if_true, uint8_t if_false)
{
    struct sock_filter instruction = {code, if_true, if_false, value};
    g_array_append_val(filter, instruction);
}

static void load(GArray *filter, size_t offset)
{
    add(filter, BPF_LD | BPF_W | BPF_ABS, (uint32_t)offset, 0, 0);
}

static void skip_unless(GArray *filter, uint32_t value, uint8_t instructions)
{
    add(filter, BPF_JMP | BPF_JEQ | BPF_K, value, 0, instructions);
}

static void decide(GArray *filter, uint32_t decision)
{
    add(filter, BPF_RET | BPF_K, decision, 0, 0);
}

static void add_conditional(GArray *filter, const struct conditional_call *call)
{
    const uint8_t per_condition = 3;
    uint8_t rest = (uint8_t)(G_N_ELEMENTS(call->conditions) * per_condition + 1);
    load(filter, offsetof(struct seccomp_data, nr));
    skip_unless(filter, call->number, rest);
    for (size_t i = 0; i < G_N_ELEMENTS(call->conditions); i++) {
        const struct condition *condition = &call->conditions[i];
        rest -= per_condition;
        load(filter, offsetof(struct seccomp_data, args) + condition->argument * sizeof(uint64_t));
        add(filter, BPF_ALU | BPF_AND | BPF_K, condition->mask, 0, 0);
        skip_unless(filter, condition->value, rest);
    }
    decide(filter, SECCOMP_RET_ALLOW);
}

static void add_plain(GArray *filter, const uint32_t *calls, size_t count)
{
    load(filter, offsetof(struct seccomp_data, nr));
    for (size_t i = 0; i < count; i++) {
        skip_unless(filter, calls[i], 1);
        decide(filter, SECCOMP_RET_ALLOW);
    }
}

bool system_calls_restrict(bool may_execute)
{
    const struct conditional_call conditional_calls[] = {
        {SYS_openat, {{2, WRITING, 0}}},
#ifdef __x86_64__
        {SYS_open, {{1, WRITING, 0}}},
#endif
        {SYS_fcntl, {{1, ~3U, 0}}}, /* up to F_GETFL; later commands can signal or wait */
        {SYS_futex, {{1, (uint32_t)FUTEX_CMD_MASK, FUTEX_WAKE}}},
        {SYS_setitimer, {{0, UINT32_MAX, ITIMER_VIRTUAL}}},
        {SYS_prlimit64, {{0, UINT32_MAX, 0}}},
        {SYS_tgkill, {{0, UINT32_MAX, (uint32_t)getpid()}, {2, UINT32_MAX, SIGABRT}}},
        {SYS_exit_group, {{0, STATUS_OF_SIGNAL, 0}}},
    };
    g_autoptr(GArray) filter = g_array_new(FALSE, FALSE, sizeof(struct sock_filter));
    load(filter, offsetof(struct seccomp_data, arch));
    add(filter, BPF_JMP | BPF_JEQ | BPF_K, ARCHITECTURE, 1, 0);
    decide(filter, SECCOMP_RET_KILL_PROCESS);
    add_plain(filter, plain_calls, G_N_ELEMENTS(plain_calls));
    if (may_execute) {
        add_plain(filter, starting_calls, G_N_ELEMENTS(starting_calls));
        for (size_t i = 0; i < G_N_ELEMENTS(conditional_starting_calls); i++) {
            add_conditional(filter, &conditional_starting_calls[i]);
        }
    }
    for (size_t i = 0; i < G_N_ELEMENTS(conditional_calls); i++) {
        add_conditional(filter, &conditional_calls[i]);
    }
    decide(filter, SECCOMP_RET_ERRNO | EPERM);
    const struct sock_fprog program = {(unsigned short)filter->len, &g_array_index(filter, struct sock_filter, 0)};
    return ARCHITECTURE != 0 && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
           prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
}
