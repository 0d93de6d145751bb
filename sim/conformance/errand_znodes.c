/* Znodes that go by themselves (ContainerManager), and lists of znodes. */
#include <stdlib.h>
#include <string.h>

#include "sim/conformance/errands.h"

#define MORTALS 4
#define CHECKS 16
#define LISTED_MAX 70

/* ---- containers and times to live ----------------------------------------------------------------------------------- */

struct mortal {
    bool exists, has_child, had_child;
    int64_t ttl_ms; /* 0: a container */
    int64_t written_ms;
};

/* A time to live ends at a check, or just before or behind it. */
static void make_mortal(struct visit *visit, struct caller *caller, struct bytes path, struct mortal *mortal)
{
    bool is_container = visit_tosses(visit);
    struct request_body request =
        request_create_of(path, bytes_of(""), is_container ? MODE_CONTAINER : MODE_PERSISTENT_WITH_TTL);
    request.ttl_ms =
        is_container ? 0 : (1 + visit_draw(visit, 3)) * visit->config.container_check_ms - 1 + visit_draw(visit, 3);
    *mortal = (struct mortal){.exists = true, .ttl_ms = request.ttl_ms, .written_ms = visit_wall_ms(visit)};
    caller_do(caller, visit_tosses(visit) ? request : request_many(visit, OP_MULTI, &request, 1));
}

static void use_mortal(struct visit *visit, struct caller *caller, uint32_t number, struct mortal *mortal)
{
    struct bytes path = visit_text(visit, "/%u", number);
    if (!mortal->exists) {
        make_mortal(visit, caller, path, mortal);
    } else if (visit_draw(visit, 4) == 0) {
        caller_do(caller, request_set(path, bytes_of("x")));
        mortal->written_ms = visit_wall_ms(visit);
    } else {
        caller_do(caller,
                  request_on(mortal->has_child ? OP_DELETE : OP_CREATE, visit_text(visit, "/%u/child", number)));
        mortal->has_child = !mortal->has_child;
        mortal->had_child = true;
    }
}

static bool is_due(const struct visit *visit, const struct mortal *mortal)
{
    int64_t age_ms = visit_wall_ms(visit) - mortal->written_ms, unused_ms = visit->config.container_never_used_ms;
    bool is_over =
        mortal->ttl_ms != 0 ? age_ms > mortal->ttl_ms : mortal->had_child || (unused_ms != 0 && age_ms > unused_ms);
    return mortal->exists && !mortal->has_child && is_over;
}

static void compare_mortals(struct visit *visit, struct caller *caller, const struct mortal mortals[MORTALS])
{
    for (uint32_t i = 0; i < MORTALS; i++) {
        int32_t error = caller_ask(caller, request_on(OP_EXISTS, visit_text(visit, "/%u", i)));
        visit_expect(visit, CUSTOM_SWEEP, mortals[i].ttl_ms, mortals[i].exists ? ZOK : ZNONODE, error);
        visit_expect(visit, CUSTOM_FORM, OP_EXISTS, true, caller->body.stat.ephemeral_owner == 0);
    }
}

/* Checks are counted from the server's start.  Where not all may go at once, they go by their paths. */
void errand_mortals(struct visit *visit)
{
    struct server_config *config = &visit->config;
    struct mortal mortals[MORTALS] = {0};
    uint32_t most = 1 + visit_draw(visit, MORTALS);
    config->extended_types = true;
    config->snap_count = 10;
    config->container_check_ms = visit_tosses(visit) ? 100 : 1000;
    config->container_max_per_minute = most * 60000 / config->container_check_ms;
    config->container_never_used_ms = visit_draw(visit, 3) * config->container_check_ms;
    visit_start(visit);
    struct caller *caller = caller_open(visit);
    for (int check = 0; check < CHECKS; check++) {
        while (visit_draw(visit, 3) != 0) {
            uint32_t number = visit_draw(visit, MORTALS);
            use_mortal(visit, caller, number, &mortals[number]);
        }
        if (visit_draw(visit, 8) == 0) {
            visit_start(visit);
            caller_connect(caller);
        }
        visit_wait(visit, config->container_check_ms * NS_PER_MS - 1);
        compare_mortals(visit, caller, mortals);
        visit_wait(visit, 1);
        for (uint32_t i = 0, gone = 0; i < MORTALS && gone < most; i++) {
            gone += is_due(visit, &mortals[i]);
            mortals[i].exists = mortals[i].exists && !is_due(visit, &mortals[i]);
        }
        compare_mortals(visit, caller, mortals);
    }
}

/* ---- lists ---------------------------------------------------------------------------------------------------------- */

static int compare_paths(const void *a, const void *b)
{
    return strcmp((const char *)((const struct bytes *)a)->data, (const char *)((const struct bytes *)b)->data);
}

/* Those that begin with the prefix, without their first `skipped` octets. */
static struct bytes list_of(struct visit *visit, const struct bytes *paths, size_t count, const char *prefix,
                            size_t skipped)
{
    GString *text = g_string_new(NULL);
    for (size_t i = 0; i < count; i++) {
        if (g_str_has_prefix((const char *)paths[i].data, prefix)) {
            g_string_append_printf(text, "%s\n", (const char *)paths[i].data + skipped);
        }
    }
    return visit_keep_text(visit, text);
}

/* Ephemerals below /a, in no order, some at a time.  Afterwards `paths` is in the order of their making, and of the paths within a multi. */
static void make_ephemerals(struct visit *visit, struct caller *caller, struct bytes *paths, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        size_t other = visit_draw(visit, i + 1);
        paths[i] = paths[other];
        paths[other] = visit_text(visit, "/a/%zu", i);
    }
    for (size_t made = 0, more = 0; made < count; made += more) {
        struct request_body parts[LISTED_MAX];
        more = 1 + visit_draw(visit, count - made);
        for (size_t i = 0; i < more; i++) {
            parts[i] = request_create_of(paths[made + i], bytes_of(""), MODE_EPHEMERAL);
        }
        caller_do(caller, request_many(visit, OP_MULTI, parts, more));
        qsort(paths + made, more, sizeof *paths, compare_paths);
    }
}

/* A prefix of blanks, or "/" among them, means all. */
static void compare_ephemerals(struct visit *visit, struct caller *caller, const struct bytes *paths, size_t count)
{
    static const char *const prefixes[][2] = {{"", ""},         {"  ", ""},        {" / ", ""},    {"/ ", ""},
                                              {" /", ""},       {"/a", "/a"},      {" /a", " /a"}, {"x", "x"},
                                              {"/a/1", "/a/1"}, {"/a/10", "/a/10"}};
    for (size_t i = 0; i < ARRAY_LENGTH(prefixes); i++) {
        caller_do(caller, request_on(OP_GET_EPHEMERALS, bytes_of(prefixes[i][0])));
        visit_expect_text(visit, CUSTOM_LISTING, (int64_t)i, list_of(visit, paths, count, prefixes[i][1], 0),
                          caller_list(caller));
    }
}

static void expect_descendants(struct caller *caller, const char *path, size_t count)
{
    caller_do(caller, request_on(OP_GET_ALL_CHILDREN_NUMBER, bytes_of(path)));
    visit_expect(caller->visit, CUSTOM_DESCENDANTS, (int64_t)strlen(path), (int64_t)count, caller->body.number);
}

void errand_listings(struct visit *visit)
{
    struct bytes paths[LISTED_MAX] = {0};
    size_t count = 1 + visit_draw(visit, LISTED_MAX);
    visit->config.snap_count = 2 + visit_draw(visit, 4);
    visit_start(visit);
    struct caller *caller = caller_open(visit), *other = caller_open(visit);
    caller_do(caller, request_on(OP_CREATE, bytes_of("/a")));
    caller_do(other, request_create_of(bytes_of("/other"), bytes_of(""), MODE_EPHEMERAL));
    make_ephemerals(visit, caller, paths, count);
    if (visit_tosses(visit)) {
        visit_start(visit);
        caller_connect(caller);
        caller_connect(other);
    }
    compare_ephemerals(visit, caller, paths, count);
    qsort(paths, count, sizeof *paths, compare_paths);
    caller_do(other, request_on(OP_GET_CHILDREN, bytes_of("/a")));
    visit_expect_text(visit, CUSTOM_LISTING, -1, list_of(visit, paths, count, "", strlen("/a/")), caller_list(other));
    expect_descendants(other, "/a", count);
    expect_descendants(other, "/", count + 5); /* and /a, /other, and /zookeeper with its two */
    expect_descendants(other, "", count + 6);
    struct request_body deep = request_on(OP_ADD_WATCH, bytes_of("/a"));
    deep.flags = ADD_WATCH_PERSISTENT_RECURSIVE;
    caller_do(other, deep);
    caller_do(caller, request_on(OP_CLOSE_SESSION, bytes_null()));
    expect_descendants(other, "/a", 0);
    caller_do(other, request_set(bytes_of("/a"), bytes_of("")));
}
