/* Two nodes keep different state in the C library from one step to the next.  With -DNATIVE, the same assertions are
 * held against the real library. */
#define _GNU_SOURCE
#include <assert.h>
#include <fenv.h>
#include <getopt.h>
#include <iconv.h>
#include <locale.h>
#include <math.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <ucontext.h>

static long me, last, turns;
static void *tree;
static FILE *in, *out;
static char text[32], *written, *page;
static size_t size;
static iconv_t converter;
static char *words[] = {"x", "file", "-ab", "7", "--long=3", "-z", "--", "-a", NULL};
static ucontext_t inner, outer;

static int compare(const void *one, const void *other) { return (long)one - (long)other; }
static void keep(void *key) {}
static int option(void) { return getopt_long(8, words, ":ab:", (struct option[]){{"long", 1, 0, 'l'}, {0}}, NULL); }

static void visit(const void *branch, VISIT when, int depth)
{
    assert(depth >= 0 && depth < 12);
    if (when == leaf || when == postorder) {
        last += 2;
        assert(*(long *)branch == last);
    }
}

static void work(int step)
{
    for (char sum[24];; swapcontext(&inner, &outer)) {
        snprintf(sum, sizeof sum, "%ld", turns + step);
        turns = atoi(sum);
    }
}

static size_t convert(char *from)
{
    char to[16];
    size_t left = sizeof to;
    assert(iconv(converter, &from, &(size_t){strlen(from)}, &(char *){to}, &left) == 0);
    return sizeof to - left;
}

static void begin(void)
{
    long number;
    assert(hcreate(8) && hsearch((ENTRY){"a", (void *)me}, ENTER));
    for (long i = 1; i <= 100; i++) tsearch((void *)(i * 37 % 101), &tree, compare);
    in = fmemopen(text, sprintf(text, "%ld,rest\nend", me), "r");
    assert(fscanf(in, "%ld", &number) == 1 && number == me);
    out = open_memstream(&written, &size);
    fprintf(out, "%600ld", me);
    converter = iconv_open("UTF-16", "UTF-8");
    assert(convert("é") == 4 && option() == 'a');
    assert(fegetround() == FE_TONEAREST && !fetestexcept(FE_OVERFLOW) && MB_CUR_MAX == 1);
    fesetround(me ? FE_UPWARD : FE_DOWNWARD);
    feraiseexcept(me ? FE_OVERFLOW : 0);
    assert(setlocale(LC_ALL, me ? "C.UTF-8" : "C"));
    srand48(me);
    page = mmap(NULL, 100, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    page[4095] += me;
    getcontext(&inner);
    inner.uc_stack = (stack_t){.ss_sp = malloc(65536), .ss_size = 65536};
    makecontext(&inner, (void (*)(void))work, 1, (int)me + 1);
    swapcontext(&outer, &inner);
}

static void finish(int timer)
{
    char *line = NULL, rest[8];
    assert(hsearch((ENTRY){"a"}, FIND)->data == (void *)me && !hsearch((ENTRY){"b"}, FIND));
    hdestroy();
    for (long i = 1; i <= 100; i += 2) assert(tdelete((void *)i, &tree, compare) && !tfind((void *)i, &tree, compare));
    twalk(tree, visit);
    tdestroy(tree, keep);
    assert(last == 100 && ftell(in) == 1 && getc_unlocked(in) == ',' && getline(&line, &(size_t){0}, in) == 5);
    assert(!feof(in) && strcmp(fgets(rest, sizeof rest, in), "end") == 0 && feof(in));
    rewind(in);
    assert(fread(rest, 2, 4, in) == 4 && fputc('x', in) == EOF && ferror(in) && fclose(in) == 0);
    assert(putc_unlocked('!', out) == '!' && fclose(out) == 0 && size == 601 && atoi(written) == me);
    free(line);
    free(written);
    assert(convert("é") == 2 && iconv_close(converter) == 0);
    assert(option() == 'b' && *optarg == '7' && option() == 'l' && *optarg == '3' && option() == '?' && optopt == 'z');
    assert(option() == -1 && optind == 6 && strcmp(words[6], "file") == 0);
    assert(lrint(me + 0.5) == 2 * me && !fetestexcept(FE_OVERFLOW) == !me && (mbstowcs(NULL, "é", 0) == 1) == me);
    assert(mrand48() == (me ? 178800969 : 733700828) && page[4095] == me && munmap(page, 100) == 0);
    swapcontext(&outer, &inner);
    assert(turns == 2 * (me + 1));
}

#ifdef NATIVE
int main(void) { me = 1, begin(), finish(0); }
#else
#include <zksim.h>
static void start(void) { me = zksim_self(), begin(), zksim_arm(0, 500); }
static void invariant(void)
{
    void *seen = NULL;
    for (int i = 0; i < 2; i++) if (zksim_visit(i)) tsearch((void *)me, &seen, compare);
    tdestroy(seen, keep);
}
ZKSIM_PROTOCOL(.invariant = invariant, .roles = "node", .timers = "later", .start = start, .timer = finish);
#endif
