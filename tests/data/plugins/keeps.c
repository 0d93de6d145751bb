/* Ordinary C: a list on the heap that grows and shrinks, a function that calls itself, static variables. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zksim.h>

enum { NUMBER };
enum { TICK };
enum { SUM };

struct link {
    struct link *next;
    char *text;
};

static struct link *first;
static int count;

static int sum(const struct link *link)
{
    return link == NULL ? 0 : (int)strtoul(link->text, NULL, 10) + sum(link->next);
}

static void tick(int timer)
{
    static int ticks;
    char text[16];
    snprintf(text, sizeof text, "%d", ++ticks);
    zksim_send_all(0, NUMBER, text, strlen(text));
    if (ticks < 6) {
        zksim_arm(timer, 10 + zksim_random(20));
    }
}

static void start(void)
{
    tick(TICK);
}

static void message(int from, int message, const void *data, size_t size)
{
    struct link *link = malloc(sizeof *link);
    *link = (struct link){first, strdup(data)};
    first = link;
    if (++count % 5 == 0) {
        for (int i = 0; i < 3; i++) {
            link = first;
            first = link->next;
            free(link->text);
            free(link);
        }
    }
    zksim_observe(SUM, sum(first));
}

ZKSIM_PROTOCOL(.roles = "node", .messages = "number", .timers = "tick", .observations = "sum(value)", .start = start,
               .message = message, .timer = tick);
