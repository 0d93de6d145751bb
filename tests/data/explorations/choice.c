/* Each server decides the least offer.  With the mistake, it decides the one that came last. */
#include <stdlib.h>
#include <zksim.h>

enum { SERVER };
enum { OFFER };
enum { DECIDED };
enum { TAKES_LAST };

static int *offers;
static int count;

static void start(void)
{
    offers = calloc(2, sizeof *offers);
    zksim_arm(OFFER, 1000);
}

static void take(int offer)
{
    offers[count++] = offer;
    if (count == 2) {
        zksim_observe(DECIDED, 1, zksim_has_mistake(TAKES_LAST) || offers[1] < offers[0] ? offers[1] : offers[0]);
    }
}

static void timer(int which)
{
    zksim_send_all(SERVER, OFFER, "", 0);
    take(zksim_self());
}

static void message(int from, int type, const void *data, size_t size)
{
    take(from);
}

ZKSIM_PROTOCOL(.roles = "server", .messages = "offer", .timers = "offer", .observations = "decided(slot,value)",
               .mistakes = "takes-last", .start = start, .message = message, .timer = timer);
