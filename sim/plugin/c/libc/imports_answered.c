/* imports_answered.c -- Functions of the C library that ask about the machine, and get the same answer on each. */
#include <locale.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "sim/plugin/c/libc/imports.h"
#include "sim/plugin/contain.h"

#define PAGE_OCTETS 4096

/* No stream is a terminal, the processor has no optional features, and nothing runs when zksim itself ends. */
static long answer_zero(void)
{
    return 0;
}

static int answer_page_size(void)
{
    return PAGE_OCTETS;
}

static long answer_sysconf(int name)
{
    if (name != _SC_PAGESIZE) {
        contain_fail("calls sysconf(), which does not work in a node of zksim: " IMPORTS_USE_SETTING, NULL);
    }
    return PAGE_OCTETS;
}

/* No signal reaches a node, and zksim needs its own handlers. */
static int answer_action(int number, const struct sigaction *action, struct sigaction *old)
{
    (void)number;
    (void)action;
    if (old != NULL) {
        memset(old, 0, sizeof *old);
    }
    return 0;
}

static int answer_mask(int how, const sigset_t *set, sigset_t *old)
{
    (void)how;
    (void)set;
    return old == NULL ? 0 : sigemptyset(old);
}

/* The empty name stands for the locale of the environment. */
static bool is_plain_locale(const char *name)
{
    return name == NULL || name[0] == '\0' || strcmp(name, "C") == 0 || strcmp(name, "POSIX") == 0;
}

static locale_t answer_newlocale(int categories, const char *name)
{
    (void)categories;
    return is_plain_locale(name) ? newlocale(LC_ALL_MASK, "C", (locale_t)0) : (locale_t)0;
}

/* The locale "C" has no translations, so the domains of messages do not matter. */
static const char *answer_domain(const char *name)
{
    return name == NULL ? "messages" : name;
}

static const char *answer_binding(const char *domain, const char *value)
{
    (void)domain;
    return value;
}

uintptr_t imports_find_answer(const char *name)
{
    static const struct {
        const char *name;
        void (*function)(void);
    } answers[] = {
        {"isatty", (void (*)(void))answer_zero},
        {"getauxval", (void (*)(void))answer_zero},
        {"cxa_atexit", (void (*)(void))answer_zero},
        {"getpagesize", (void (*)(void))answer_page_size},
        {"sysconf", (void (*)(void))answer_sysconf},
        {"sigaction", (void (*)(void))answer_action},
        {"sigprocmask", (void (*)(void))answer_mask},
        {"pthread_sigmask", (void (*)(void))answer_mask},
        {"newlocale", (void (*)(void))answer_newlocale},
        {"textdomain", (void (*)(void))answer_domain},
        {"bindtextdomain", (void (*)(void))answer_binding},
        {"bind_textdomain_codeset", (void (*)(void))answer_binding},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(answers); i++) {
        if (strcmp(answers[i].name, name) == 0) {
            return (uintptr_t)answers[i].function;
        }
    }
    /* A node has one thread and no buffers, and its memory cannot be tuned or protected. */
    static const char without_effect[] =
        "flockfile ftrylockfile funlockfile fflush_unlocked setbuffer openlog closelog setlogmask malloc_trim mprotect "
        "posix_madvise mlock* munlock* register_atfork pthread_setname_np pthread_testcancel mtrace muntrace "
        "cyg_profile_func_* mallopt backtrace* fsetlocking";
    return imports_is_listed(without_effect, name) ? (uintptr_t)answer_zero : 0;
}

/* The C library has one time zone for the whole process. */
void imports_choose_utc(void)
{
    setenv("TZ", "UTC0", 1);
    tzset();
}
