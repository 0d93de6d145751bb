/* Each node uses one part of the C library, chosen by its number; the comments are read as those of misuses.c are.
 * It names a library, so that what is refused fails only when it is called. */
#include <arpa/inet.h>
#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <fenv.h>
#include <locale.h>
#include <math.h>
#include <regex.h>
#include <search.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/times.h>
#include <sys/utsname.h>
#include <zksim.h>

ZKSIM_LIBRARY("c_nonshared");

static volatile long sink;
static pid_t (*volatile ask_parent)(void) = getppid;
static char words[8];
static struct tm *date;
static regex_t number;

static int compare(const void *one, const void *other)
{
    return *(const int *)one - *(const int *)other;
}

static void keep(void *key)
{
}

/* Two nodes do this in turns, with different values. */
static void keep_something(void)
{
    snprintf(words, sizeof words, "a %d", zksim_self());
    strtok(words, " ");
    date = localtime(&(time_t){3600 * zksim_self()});
    assert(regcomp(&number, zksim_self() == 0 ? "(0+)" : "(1+)", REG_EXTENDED) == 0 && number.re_nsub == 1);
    zksim_arm(0, 500);
}

static void timer(int timer)
{
    regmatch_t found[2];
    assert(atoi(strtok(NULL, " ")) == zksim_self() && strtok(NULL, " ") == NULL);
    assert(date->tm_hour == zksim_self() && mktime(date) == 3600 * zksim_self());
    assert(regexec(&number, "x0011", 2, found, 0) == 0 && found[1].rm_so == 1 + 2 * zksim_self());
    regfree(&number);
    assert(regcomp(&number, "(", REG_EXTENDED) == REG_EPAREN);
}

static void compute(void)
{
    int values[] = {3, 1, 2};
    unsigned seed = 1;
    char text[40];
    qsort(values, 3, sizeof *values, compare);
    assert(values[0] == 1 && sscanf("12 x", "%d", values) == 1 && strtod("1.5", NULL) == 1.5 && isalpha(sink + 'a'));
    assert(lround(cbrt(sink + 27.0)) == 3 && rand_r(&seed) > 0 && strcmp(strerror(ENOENT), "No such file or directory") == 0);
    assert(strcmp(setlocale(LC_ALL, ""), "C") == 0 && !isatty(1) && sysconf(_SC_PAGESIZE) == 4096);
    assert(strftime(text, sizeof text, "%s", gmtime(&(time_t){7})) == 1 && strcmp(ctime(&(time_t){0}), "Thu Jan  1 00:00:00 1970\n") == 0);
    assert(strcmp(inet_ntoa((struct in_addr){htonl(0x7f000001)}), "127.0.0.1") == 0);
    perror("this is no mistake");
    void *root = NULL;
    for (int i = 0; i < 3; i++) {
        tsearch(&values[i], &root, compare);
    }
    assert(**(int **)tfind(&(int){2}, &root, compare) == 2 && tfind(&(int){4}, &root, compare) == NULL);
    tdestroy(root, keep);
}

static void start(void)
{
    switch (zksim_self()) {
    case 0: keep_something(); break;
    case 1: keep_something(); break;
    case 2: compute(); break;
    case 3: sink = arc4random(); break; /* all: @: calls arc4random(), which does not work in a node of zksim: use zksim_random() */
    case 4: sink = times(&(struct tms){0}); break; /* all: @: calls times(), which does not work in a node of zksim: use zksim_now() */
    case 5: sink = getrusage(RUSAGE_SELF, &(struct rusage){0}); break; /* all: @: calls getrusage() */
    case 6: sink = uname(&(struct utsname){0}); break; /* all: @: calls uname(), which does not work in a node of zksim: use zksim_self() */
    case 7: sink = ask_parent(); break; /* all: @: calls getppid() */
    case 8: sink = environ != NULL; break; /* all: @: uses environ, which does not work */
    case 9: sink = stat(".", &(struct stat){0}); break; /* all: @: calls stat(), which does not work in a node of zksim: use zksim_append() */
    case 10: sink = mmap(NULL, 4096, PROT_READ, MAP_PRIVATE, 0, 0) != NULL; break; /* all: @: calls mmap() for a file */
    case 11: sink = hcreate(9); break;
    case 12: sink = fesetround(FE_UPWARD); break;
    case 13: sink = sysconf(_SC_NPROCESSORS_ONLN); break; /* all: @: calls sysconf() */
    case 14: sink = getchar(); break; /* all: which does not work in a node of zksim */
    }
}

ZKSIM_PROTOCOL(.roles = "node", .timers = "later", .start = start, .timer = timer);
