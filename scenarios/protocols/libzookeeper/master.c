/* master.c -- Master election with Apache's C client, unmodified: whoever creates the ephemeral znode /master leads.
 *
 * The others watch the znode.  The zxid that created it is the master's term.  A master resigns by closing its session.
 *
 * A create that loses its connection may have been applied, so only the znode's owner tells who has won.  The mistake
 * `trusts-retry`: a candidate that repeats such a create and finds the znode takes it for its own.
 */
#if __has_include(<zookeeper/zookeeper.h>)
#include <zookeeper/zookeeper.h>
#else
#error "this protocol needs Apache's C client: install Debian's package libzookeeper-st-dev"
#endif

#include <assert.h>
#include <zksim.h>

ZKSIM_LIBRARY("zookeeper_st");

enum { STANDBY, MASTER };
enum { RESIGN };
enum { STANDS, LEARNS, LEADS };
enum { TRUSTS_RETRY };

#define PATH "/master"
#define SESSION_MS 6000
#define TERM_MS 2000

static zhandle_t *handle;
static bool has_lost_create;

static void stand(void);
static void start(void);

static void checked(int result, const struct Stat *stat, const void *context)
{
    if (result == ZNONODE) {
        stand();
    } else if (result == ZOK) {
        zksim_observe(LEARNS, stat->czxid);
        if (stat->ephemeralOwner == zoo_client_id(handle)->client_id ||
            (has_lost_create && zksim_has_mistake(TRUSTS_RETRY))) {
            zksim_become(MASTER);
            zksim_observe(LEADS, stat->czxid);
            zksim_arm(RESIGN, TERM_MS);
        }
        has_lost_create = false;
    }
}

/* After any other result the connection is gone, and the next one begins anew. */
static void created(int result, const char *path, const void *context)
{
    if (result == ZOK || result == ZNODEEXISTS) {
        zoo_aexists(handle, PATH, 1, checked, NULL);
    } else {
        has_lost_create = true;
    }
}

static void stand(void)
{
    zksim_observe(STANDS);
    zoo_acreate(handle, PATH, "", 0, &ZOO_OPEN_ACL_UNSAFE, ZOO_EPHEMERAL, created, NULL);
}

static void step_down(void)
{
    zksim_become(STANDBY);
    zksim_disarm(RESIGN);
}

static void replace_session(void)
{
    step_down();
    zookeeper_close(handle);
    has_lost_create = false;
    start();
}

static void watch(zhandle_t *from, int type, int state, const char *path, void *context)
{
    if (from != handle) {
        return;
    }
    if (state == ZOO_EXPIRED_SESSION_STATE) {
        replace_session();
    } else if (state != ZOO_CONNECTED_STATE) {
        step_down();
    } else if (type == ZOO_SESSION_EVENT || type == ZOO_DELETED_EVENT) {
        stand();
    }
}

static void start(void)
{
    zoo_set_debug_level(ZOO_LOG_LEVEL_WARN);
    handle = zookeeper_init("zookeeper:2181", watch, SESSION_MS, NULL, NULL, 0);
    assert(handle != NULL);
}

static void timer(int timer)
{
    replace_session();
}

ZKSIM_PROTOCOL(.roles = "candidate", .timers = "resign", .observations = "stands learns(term) leads(term)",
               .states = "standby master", .mistakes = "trusts-retry", .start = start, .timer = timer);
