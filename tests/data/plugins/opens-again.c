/* opens-again.c -- A client that ends its sessions and asks for others at all times, and says what it hears. */
#include <zksim.h>

enum { HEARD };

static void answered(const struct zksim_zk *news)
{
    zksim_observe(HEARD, news->what);
}

static void session(const struct zksim_zk *news)
{
    zksim_observe(HEARD, news->what);
    if (news->what == ZKSIM_ZK_EXPIRED) {
        zksim_zk_close(); /* there is none */
        zksim_zk_open(session);
    }
}

static void timer(int timer)
{
    static int round;
    round++;
    if (round == 1) {
        zksim_zk_close();
        zksim_zk_get("/", answered, NULL); /* too late */
    } else if (round == 2) {
        zksim_zk_get("/", answered, NULL); /* of no session */
        zksim_zk_open(session);
        zksim_zk_close();
        zksim_zk_open(session);
        zksim_zk_get("/", answered, NULL); /* too early */
    } else if (round == 3) {
        zksim_zk_get("/", answered, NULL);
        zksim_zk_open(session); /* it is open */
        zksim_zk_close();
        zksim_zk_open(session);
        zksim_zk_close();
    } else {
        zksim_zk_open(session);
        return;
    }
    zksim_arm(timer, 500);
}

static void start(void)
{
    zksim_zk_open(session);
    zksim_arm(0, 1000);
}

ZKSIM_PROTOCOL(.roles = "client", .timers = "round", .observations = "heard(what)", .start = start, .timer = timer);
