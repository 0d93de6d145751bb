/* Each node reads half a character in one step, and the rest in the next. */
#include <assert.h>
#include <locale.h>
#include <stdio.h>
#include <wchar.h>
#include <zksim.h>

static void start(void)
{
    assert(setlocale(LC_ALL, "C.UTF-8") != NULL);
    assert(mbrtowc(NULL, "\xe2", 1, NULL) == (size_t)-2 && mbrlen("\xe2", 1, NULL) == (size_t)-2);
    zksim_arm(0, 100);
}

static void timer(int which)
{
    wchar_t euro;
    assert(mbrtowc(&euro, "\x82\xac", 2, NULL) == 2 && euro == 0x20ac && mbrlen("\x82\xac", 2, NULL) == 2);
    assert(fclose(stdout) == 0);
}

ZKSIM_PROTOCOL(.roles = "node", .timers = "rest", .start = start, .timer = timer);
