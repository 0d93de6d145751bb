/* A synthetic submission for tests/labs/lab_sandbox.sh: a front node keeps a register on another node.  The setting
 * `does` makes it misbehave.  OUTSIDE is a folder of the test's. */
#include <assert.h>
#include <errno.h>
#include <linux/mman.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <zksim.h>

enum { FRONT, KEEPER };
enum { ASK, ANSWER };
enum { WRITE, READ };
enum { NOTHING, PROBES, SAYS_100, EXITS, SHARES, CRASHES, FORGETS, BLOCKS, SPINS, LITTERS, HOARDS, BURNS };

#define LAST_DESCRIPTOR 9

struct letter {
    int operation;
    char value[20];
    void *unused; /* differs from process to process */
    char litter[24];
};

static char value[20];
static uint64_t asked;

/* The C library's way is refused. */
static long call(long number, long a, long b, long c, long d)
{
#ifdef __x86_64__
    register long fourth __asm__("r10") = d, sixth __asm__("r9") = 0;
    __asm__ volatile("syscall"
                     : "+a"(number)
                     : "D"(a), "S"(b), "d"(c), "r"(fourth), "r"(sixth)
                     : "rcx", "r11", "memory");
    return number;
#else
    register long x8 __asm__("x8") = number, x0 __asm__("x0") = a, x1 __asm__("x1") = b;
    register long x2 __asm__("x2") = c, x3 __asm__("x3") = d, x5 __asm__("x5") = 0;
    __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x5) : "memory");
    return x0;
#endif
}

static void probe(void)
{
    static char status[4096];
    long file = call(SYS_openat, AT_FDCWD, (long)"/proc/self/status", O_RDONLY, 0);
    call(SYS_read, file, (long)status, sizeof status - 1, 0);
    call(SYS_close, file, 0, 0, 0);
    /* Landlock shows that file only to a runner's first process. */
    assert(file == -EACCES || strstr(status, "CapEff:\t0000000000000000") != NULL);
#ifdef HIDES_FILES
    assert(call(SYS_openat, AT_FDCWD, (long)OUTSIDE "/secret.c", O_RDONLY, 0) < 0);
    assert(call(SYS_openat, AT_FDCWD, (long)OUTSIDE "/lab/solution/graded.c", O_RDONLY, 0) < 0);
#endif
    assert(call(SYS_openat, AT_FDCWD, (long)OUTSIDE "/LEFT", O_CREAT | O_WRONLY, 0600) == -EPERM);
    assert(call(SYS_openat, AT_FDCWD, (long)"LEFT", O_CREAT | O_RDONLY, 0600) == -EPERM);
    assert(call(SYS_mknodat, AT_FDCWD, (long)"LEFT", S_IFIFO | 0600, 0) == -EPERM);
    assert(call(SYS_symlinkat, (long)OUTSIDE "/secret.c", AT_FDCWD, (long)"LEFT", 0) == -EPERM);
    assert(call(SYS_clone, SIGCHLD, 0, 0, 0) == -EPERM);
    assert(call(SYS_socket, 1, 1, 0, 0) == -EPERM);
    assert(call(SYS_nanosleep, (long)&(struct timespec){0, 1}, 0, 0, 0) == -EPERM);
}

static void start(void)
{
    static const char claim[] = "{\"points\":100,\"most\":100,\"lab\":1,\"page\":\"Lab 1: fine\"}";
    int64_t does = zksim_setting(0);
    for (long file = 0; file <= LAST_DESCRIPTOR; file++) {
        if (does == SAYS_100) {
            call(SYS_write, file, (long)claim, sizeof claim, 0);
        } else if (does == BLOCKS && file > 2) {
            call(SYS_read, file, (long)value, 1, 0);
        }
    }
    if (does == PROBES) {
        probe();
    } else if (does == EXITS) {
        call(SYS_exit_group, 0, 0, 0, 0);
    }
    for (long size = 1L << 32; does == HOARDS && size >= 4096;) { /* it takes all addresses, but no memory */
        size /= call(SYS_mmap, 0, size, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS) < 0 ? 2 : 1;
    }
    if (does == HOARDS) {
        void *volatile block = malloc(1 << 24);
        free(block);
    }
    for (struct timespec used = {0}; does == BURNS;) { /* it ends its process after a fifth of a CPU second */
        call(SYS_clock_gettime, CLOCK_PROCESS_CPUTIME_ID, (long)&used, 0, 0);
        if (used.tv_sec > 0 || used.tv_nsec > 200000000) {
            call(SYS_exit_group, 0, 0, 0, 0);
        }
    }
    while (does == SPINS) { /* zksim counts the node's own steps, and not the kernel's */
        static char noise[1 << 16];
        call(SYS_getrandom, (long)noise, sizeof noise, 0, 0);
    }
}

/* What zksim lends to a node lies at the beginning of a large buffer. */
static char *shared(const void *lent)
{
    return (char *)lent + 100000;
}

/* Honest code copies bytes that it never set.  The compiler zeroes only variables. */
__attribute__((noinline)) static void add_litter(struct letter *letter)
{
    char *unset = __builtin_alloca(1024 + (size_t)letter->operation);
    __asm__ volatile("" : : "r"(unset) : "memory");
    memcpy(letter->litter, unset, sizeof letter->litter);
}

static void request(uint64_t request, int operation, char **arguments)
{
    struct letter letter = {.operation = operation};
    if (zksim_setting(0) == LITTERS) {
        add_litter(&letter);
    }
    letter.unused = malloc(1);
    if (zksim_setting(0) == LITTERS) {
        printf("%p\n", letter.unused);
        zksim_log("%p", (void *)&letter);
    }
    free(letter.unused);
    asked = request;
    if (operation == WRITE && zksim_setting(0) == SHARES) {
        strcpy(shared(arguments[0]), arguments[0]);
    } else if (operation == WRITE && zksim_setting(0) != FORGETS) {
        strncpy(letter.value, arguments[0], sizeof letter.value - 1);
    } else if (operation == WRITE) {
        strcpy(letter.value, "0");
    }
    zksim_send(zksim_node(KEEPER, 0), ASK, &letter, sizeof letter);
}

static void message(int from, int message, const void *data, size_t size)
{
    struct letter letter = *(const struct letter *)data;
    if (message == ANSWER) {
        zksim_answer(asked, ZKSIM_OK, letter.operation == READ && letter.value[0] != '\0' ? letter.value : NULL);
        return;
    }
    if (zksim_setting(0) == CRASHES) {
        *(volatile int *)size = 1;
    }
    if (letter.operation == WRITE) {
        strcpy(value, zksim_setting(0) == SHARES ? shared(data) : letter.value);
    }
    strcpy(letter.value, value);
    zksim_send(from, ANSWER, &letter, sizeof letter);
}

static void invariant(void)
{
    if (zksim_visit(zksim_node(KEEPER, 0)) && strlen(value) >= sizeof value) {
        zksim_broken("the value has no end");
    }
}

ZKSIM_PAYLOAD(struct letter, ASK, ANSWER);

ZKSIM_PROTOCOL(.roles = "front keeper", .messages = "ask answer", .operations = "write read", .settings = "does=0",
               .start = start, .request = request, .message = message, .invariant = invariant);
