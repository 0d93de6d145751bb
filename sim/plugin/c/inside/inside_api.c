/* inside_api.c -- The functions of zksim.h, which forward to zksim. */
#include "inside.h"

int zksim_self(void)
{
    return host->self();
}

int zksim_role(int node)
{
    return host->role(node);
}

int zksim_count(int role)
{
    return host->count(role);
}

int zksim_node(int role, int index)
{
    return host->node(role, index);
}

const char *zksim_name(int node)
{
    return host->name(node);
}

int zksim_find(const char *name)
{
    return host->find(name);
}

bool zksim_has_mistake(int mistake)
{
    return host->has_mistake(mistake);
}

void zksim_send(int to, int message, const void *data, size_t size)
{
    host->send(to, message, data, size);
}

void zksim_send_all(int role, int message, const void *data, size_t size)
{
    host->send_all(role, message, data, size);
}

void zksim_arm(int timer, uint64_t milliseconds)
{
    host->arm(timer, milliseconds);
}

void zksim_disarm(int timer)
{
    host->disarm(timer);
}

bool zksim_is_armed(int timer)
{
    return host->is_armed(timer);
}

uint64_t zksim_now(void)
{
    return host->now();
}

uint64_t zksim_monotonic(void)
{
    return host->monotonic();
}

uint64_t zksim_random(uint64_t below)
{
    return host->random(below);
}

void zksim_answer(uint64_t request, enum zksim_result result, const char *value)
{
    host->answer(request, result, value);
}

void zksim_append(int file, const void *data, size_t size)
{
    host->append(file, data, size);
}

void zksim_sync(int file)
{
    host->sync(file);
}

void zksim_replace(int file, const void *data, size_t size)
{
    host->replace(file, data, size);
}

const void *zksim_read(int file, size_t *size)
{
    return host->read(file, size);
}

void zksim_observe_values(const int64_t *values)
{
    host->observe_values(values);
}

void zksim_become(int state)
{
    host->become(state);
}

int64_t zksim_setting(int setting)
{
    return host->setting(setting);
}

bool zksim_rarely(const char *name)
{
    return host->rarely(name);
}

/* ---- ZooKeeper ---- */

void zksim_zk_open(zksim_zk_function *session)
{
    host->zk_open(session);
}

void zksim_zk_close(void)
{
    host->zk_close();
}

void zksim_zk_create(const char *path, const void *data, size_t size, int flags, zksim_zk_function *then)
{
    host->zk_ask(&(struct zksim_zk_request){ZK_CREATE, flags, path, data, size, then, 0});
}

void zksim_zk_delete(const char *path, int version, zksim_zk_function *then)
{
    host->zk_ask(&(struct zksim_zk_request){ZK_DELETE, version, path, 0, 0, then, 0});
}

void zksim_zk_set(const char *path, const void *data, size_t size, int version, zksim_zk_function *then)
{
    host->zk_ask(&(struct zksim_zk_request){ZK_SET, version, path, data, size, then, 0});
}

void zksim_zk_get(const char *path, zksim_zk_function *then, zksim_zk_function *watch)
{
    host->zk_ask(&(struct zksim_zk_request){ZK_GET, 0, path, 0, 0, then, watch});
}

void zksim_zk_exists(const char *path, zksim_zk_function *then, zksim_zk_function *watch)
{
    host->zk_ask(&(struct zksim_zk_request){ZK_EXISTS, 0, path, 0, 0, then, watch});
}

void zksim_zk_children(const char *path, zksim_zk_function *then, zksim_zk_function *watch)
{
    host->zk_ask(&(struct zksim_zk_request){ZK_CHILDREN, 0, path, 0, 0, then, watch});
}

void zksim_zk_sync(const char *path, zksim_zk_function *then)
{
    host->zk_ask(&(struct zksim_zk_request){ZK_SYNC, 0, path, 0, 0, then, 0});
}

bool zksim_visit(int node)
{
    return host->visit(node);
}

void zksim_broken(const char *format, ...)
{
    char line[LINE_OCTETS];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    host->fail(line, __builtin_return_address(0));
}
