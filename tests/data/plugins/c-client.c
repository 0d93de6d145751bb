/* Uses Apache's C client in the way that the setting `use` chooses, and observes `done` if all went as it should. */
#include <arpa/inet.h>
#include <assert.h>
#include <string.h>
#include <zksim.h>
#include <zookeeper/zookeeper.h>

ZKSIM_LIBRARY("zookeeper_st");

enum { TWO_HANDLES, ANY_HOST, READ_ONLY, MANY_HANDLES, BOTH_CLIENTS, STAYS_CONNECTED };
enum { DONE, REACHES };

static zhandle_t *writer, *reader;
static char value[200000];

static void got(int result, const char *data, int size, const struct Stat *stat, const void *context)
{
    assert(result == ZOK && size == sizeof value && memcmp(data, value, sizeof value) == 0);
    zookeeper_close(writer);
}

static void created(int result, const char *path, const void *context)
{
    assert(result == ZOK);
}

static void looked(int result, const struct Stat *stat, const void *context)
{
    assert(result == ZNONODE);
    memset(value, 'v', sizeof value);
    zoo_acreate(writer, "/a", value, sizeof value, &ZOO_OPEN_ACL_UNSAFE, ZOO_EPHEMERAL, created, NULL);
}

static void watch(zhandle_t *handle, int type, int state, const char *path, void *context)
{
    struct sockaddr_in peer;
    if (type == ZOO_CREATED_EVENT) {
        zoo_aget(reader, path, 1, got, NULL);
    } else if (type == ZOO_DELETED_EVENT) {
        zookeeper_close(reader);
        zksim_observe(DONE);
    } else if (state == ZOO_CONNECTED_STATE) {
        assert(zookeeper_get_connected_host(handle, (struct sockaddr *)&peer, &(socklen_t){sizeof peer}) != NULL);
        zksim_observe(REACHES, ntohl(peer.sin_addr.s_addr) & 255);
        if (handle == writer) {
            reader = zookeeper_init2("server-3:1", watch, 30000, NULL, NULL, 0, NULL);
        } else if (handle == reader) {
            zoo_aexists(reader, "/a", 1, looked, NULL);
        }
    }
}

static void is_absent(int result, const struct Stat *stat, const void *context)
{
    assert(result == ZNONODE);
}

static void watch_without_loss(zhandle_t *handle, int type, int state, const char *path, void *context)
{
    assert(state == ZOO_CONNECTED_STATE);
    if (type == ZOO_CREATED_EVENT) {
        zksim_observe(DONE);
    } else if (zksim_self() == 0) {
        zoo_aexists(handle, "/a", 1, is_absent, NULL);
    } else {
        zoo_acreate(handle, "/a", "", 0, &ZOO_OPEN_ACL_UNSAFE, 0, created, NULL);
    }
}

static void start(void)
{
    int64_t use = zksim_setting(0);
    if (use == TWO_HANDLES) {
        writer = zookeeper_init("server-2:2181", watch, 30000, NULL, NULL, 0);
    } else if (use == STAYS_CONNECTED) {
        zookeeper_init("server-1:2181", watch_without_loss, 6000, NULL, NULL, 0);
    } else if (use == BOTH_CLIENTS) {
        zksim_zk_open(NULL);
    } else {
        do {
            zookeeper_init("127.0.0.1:28611", watch, 4000, NULL, NULL, use == READ_ONLY ? ZOO_READONLY : 0);
        } while (use == MANY_HANDLES);
    }
}

static void timer(int timer)
{
    assert(!"the library's timer is not the program's");
}

ZKSIM_PROTOCOL(.roles = "app", .observations = "done reaches(server)", .settings = "use=0", .start = start,
               .timer = timer);
