#include "sim/plugin/calls.h"

#include <string.h>

#include "protocol/base/ensure.h"
#include "protocol/base/hash.h"
#include "protocol/outputs.h"
#include "protocol/wire/op.h"
#include "sim/plugin/c/libc/libc.h"
#include "sim/plugin/c/libc/patterns.h"
#include "sim/plugin/c/memory/access.h"
#include "sim/plugin/contain.h"
#include "sim/plugin/draws/draws.h"
#include "sim/plugin/printed.h"
#include "sim/plugin/zookeeper.h"
#include "sim/syntax/mismatch.h"
#include "sim/syntax/node_end.h"

#define OUTPUTS_MAX 100000U
#define RARE_NAME_MAX 64U

static struct {
    struct plugin *self;
    const struct input *input;
    struct outputs *outputs;
} step;

void plugin_calls_for(struct plugin *self, const struct input *input, struct outputs *outputs)
{
    step.self = self;
    step.input = input;
    step.outputs = outputs;
    heap_enter(self->heap);
    sanitizer_enter(self->sanitizer);
}

struct plugin *plugin_calls_node(void)
{
    return step.self;
}

const struct input *plugin_calls_input(void)
{
    return step.input;
}

struct outputs *plugin_calls_outputs(void)
{
    return step.outputs;
}

static const struct plugin_roster *roster(void)
{
    return &step.self->config.roster;
}

static const struct plugin_program *program(void)
{
    return step.self->config.program;
}

static void check_outputs(void)
{
    if (step.outputs->count > OUTPUTS_MAX) {
        contain_fail("sends, stores and reports more than 100000 things in one step", NULL);
    }
}

/* Returns the plug-in's number if it is below `count`, and ends the node otherwise.  Every call that produces output
 * goes through here. */
static uint32_t check(int number, uint32_t count, const char *what)
{
    check_outputs();
    if (number < 0 || (uint32_t)number >= count) {
        char why[96];
        g_snprintf(why, sizeof why, "there is no %s %d; there are %u, numbered from 0", what, number, count);
        contain_fail(why, NULL);
    }
    return (uint32_t)number;
}

/* ---- nodes ---- */

static int call_self(void)
{
    return (int)step.self->config.number;
}

static int call_role(int node)
{
    return roster()->seats[check(node, roster()->count, "node")].role;
}

static int call_count(int role)
{
    int count = 0;
    check(role, program()->roles.count, "role");
    for (uint32_t i = 0; i < roster()->count; i++) {
        count += roster()->seats[i].role == role;
    }
    return count;
}

static int call_node(int role, int index)
{
    check(index, (uint32_t)call_count(role), "node of this role with the index");
    uint32_t node = 0;
    while (roster()->seats[node].role != role || roster()->seats[node].place != index) {
        node++;
    }
    return (int)node;
}

static const char *call_name(int node)
{
    return roster()->seats[check(node, roster()->count, "node")].name;
}

static int call_find(const char *name)
{
    for (uint32_t i = 0; i < roster()->count; i++) {
        if (strcmp(roster()->seats[i].name, name) == 0) {
            return (int)i;
        }
    }
    return -1;
}

static bool call_has_mistake(int mistake)
{
    return (step.self->config.mistakes >> check(mistake, program()->mistakes.count, "mistake") & 1U) != 0;
}

static int64_t call_setting(int setting)
{
    return step.self->config.settings[check(setting, program()->settings.count, "setting")];
}

static bool call_visit(int node)
{
    (void)node;
    contain_fail("only the protocol's function `invariant` may call zksim_visit()", NULL);
}

__attribute__((noreturn)) static void call_exit(int status, const void *place)
{
    char why[32];
    g_snprintf(why, sizeof why, NODE_END_EXIT_FORMAT, status);
    step.self->has_called_exit = true;
    contain_fail(why, place);
}

/* ---- messages
 * ---------------------------------------------------------------------------------------------------------- */

/* Reads the plug-in's bytes before the outputs change, because the read may fault. */
static struct bytes keep(const char *name, const void *data, size_t size)
{
    if (size > PLUGIN_OCTETS_MAX) {
        contain_fail("sends or stores more than 16 MiB in one step", NULL);
    }
    access_check_read(data, size);
    struct jute_writer writer = outputs_write(step.outputs);
    if (name != NULL) {
        const uint8_t sender = (uint8_t)step.self->config.number;
        jute_write_raw(&writer, (struct bytes){(const uint8_t *)name, (int32_t)strlen(name) + 1});
        jute_write_byte(&writer, sender);
    }
    if (size > 0) {
        jute_write_raw(&writer, (struct bytes){data, (int32_t)size});
    }
    ensure(!writer.failed);
    return outputs_keep(step.outputs, &writer);
}

void plugin_calls_send(conn_id conn, const char *name, const void *data, size_t size)
{
    check_outputs();
    struct bytes octets = keep(name, data, size);
    struct output *output = outputs_add(step.outputs, OUTPUT_SEND);
    output->send.conn = conn;
    output->send.octets = octets;
}

static void send_to_itself(struct bytes octets)
{
    if (!loopback_add(&step.self->loopback, step.self->node.arena, octets)) {
        contain_fail("has more than 64 MiB of messages to itself that have not arrived", NULL);
    }
    struct output *output = outputs_add(step.outputs, OUTPUT_LOOPBACK);
    output->loopback.octets = octets;
    output->loopback.is_delivered = false;
}

static void call_send(int to, int message, const void *data, size_t size)
{
    struct plugin *self = step.self;
    uint32_t seat = check(to, roster()->count, "node");
    const char *name = program()->messages.items[check(message, program()->messages.count, "message")];
    struct bytes octets = keep(name, data, size);
    if (seat == self->config.number) {
        send_to_itself(octets);
        return;
    }
    if (self->connections[seat] == CONN_NONE && !self->config.sends_datagrams) {
        conn_id first = self->zookeeper == NULL ? 1 : CLIENT_CONNECTIONS + 1;
        self->connections[seat] = CONN_DIALED | (first + seat);
        outputs_open(step.outputs, self->connections[seat], CHANNEL_PLUGIN, plugin_server_id(&self->config, seat));
    }
    struct output *output = outputs_add(step.outputs, OUTPUT_SEND);
    output->send.conn = self->config.sends_datagrams ? CONN_DATAGRAM | (conn_id)plugin_server_id(&self->config, seat)
                                                     : self->connections[seat];
    output->send.octets = octets;
}

static void call_send_all(int role, int message, const void *data, size_t size)
{
    int count = call_count(role);
    for (int i = 0; i < count; i++) {
        int node = call_node(role, i);
        if (node != call_self()) {
            call_send(node, message, data, size);
        }
    }
}

/* ---- time and random numbers ---- */

static uint64_t ever_armed; /* not part of any node's state */

uint64_t plugin_take_armed(void)
{
    uint64_t armed = ever_armed;
    ever_armed = 0;
    return armed;
}

static void call_arm(int timer, uint64_t milliseconds)
{
    uint32_t index = check(timer, program()->timers.count, "timer");
    uint64_t most = INSTANT_NEVER / NS_PER_MS / 4;
    step.self->armed |= UINT64_C(1) << index;
    draws_note_timer(milliseconds);
    ever_armed |= UINT64_C(1) << index;
    step.self->due[index] = step.input->now + MIN(milliseconds, most) * NS_PER_MS;
}

static void call_disarm(int timer)
{
    step.self->armed &= ~(UINT64_C(1) << check(timer, program()->timers.count, "timer"));
}

static bool call_is_armed(int timer)
{
    return (step.self->armed >> check(timer, program()->timers.count, "timer") & 1U) != 0;
}

static uint64_t call_now(void)
{
    draws_note_clock();
    return (step.input->now + (uint64_t)step.input->wall_ahead_ns) / NS_PER_MS;
}

static uint64_t call_monotonic(void)
{
    draws_note_clock();
    return step.input->now / NS_PER_MS;
}

static uint64_t call_random(uint64_t below)
{
    if (below == 0) {
        contain_fail("zksim_random(0): there is no number below 0", NULL);
    }
    return draws_below(&step.self->random, below);
}

static bool call_rarely(const char *name)
{
    const struct rare_paths *paths = &step.self->config.rare_paths;
    size_t length = name == NULL ? 0 : strnlen(name, RARE_NAME_MAX + 1);
    if (length == 0 || length > RARE_NAME_MAX || memchr(name, '\n', length) != NULL) {
        contain_fail("zksim_rarely() needs a name: one line of 1 to 64 bytes", NULL);
    }
    bool is_on = hash_finish(hash_octets(paths->seed, name, length)) % 1000000 < paths->on_ppm;
    for (uint32_t i = 0; i < paths->named.count && !is_on; i++) {
        is_on = paths->named.hashes[i] == rare_name_hash(name);
    }
    if (!is_on || step.input->is_quiet || call_random(paths->one_in) != 1) {
        return false;
    }
    check_outputs();
    struct bytes text = keep(NULL, name, length + 1); /* the record needs the zero byte */
    outputs_add(step.outputs, OUTPUT_RARE_PATH)->log.text = text;
    return true;
}

/* ---- requests
 * ---------------------------------------------------------------------------------------------------------- */

static void call_answer(uint64_t request, enum zksim_result result, const char *value)
{
    static const int32_t errors[] = {[ZKSIM_OK] = ZOK,
                                     [ZKSIM_FAILED] = ZAPIERROR,
                                     [ZKSIM_MAYBE] = ZCONNECTIONLOSS,
                                     [ZKSIM_MISMATCH] = MISMATCH_ERROR};
    if (request != step.self->request || request == 0) {
        contain_fail("answers a request that nobody waits for", NULL);
    }
    int32_t error = errors[check((int)result, ARRAY_LENGTH(errors), "result")];
    if (result == ZKSIM_MISMATCH && !step.self->may_mismatch) {
        contain_fail("answers MISMATCH to a request that is neither 'cas' nor 'acquire'; answer FAILED", NULL);
    }
    access_check_text(value == NULL ? "" : value);
    struct bytes body = value == NULL ? bytes_null() : keep(NULL, value, strlen(value));
    struct output *output = outputs_add(step.outputs, OUTPUT_ANSWER);
    output->answer.tag = request;
    output->answer.error = error;
    output->answer.xid = 1;
    output->answer.body = body;
    step.self->request = 0;
    step.self->may_mismatch = false;
}

/* ---- files
 * ------------------------------------------------------------------------------------------------------------- */

static struct file_name file_of(int file)
{
    return (struct file_name){FILE_PLUGIN, check(file, program()->files.count, "file")};
}

static void call_append(int file, const void *data, size_t size)
{
    struct file_name name = file_of(file);
    outputs_append(step.outputs, name, keep(NULL, data, size));
}

static void call_sync(int file)
{
    outputs_fsync(step.outputs, file_of(file), (uint64_t)file);
}

static void call_replace(int file, const void *data, size_t size)
{
    struct file_name name = file_of(file);
    outputs_save(step.outputs, name, keep(NULL, data, size), (uint64_t)file);
}

static const void *call_read(int file, size_t *size)
{
    struct file_name name = file_of(file);
    if (step.input->type != INPUT_BOOT) {
        contain_fail("only the protocol's function `start` may call zksim_read()", NULL);
    }
    const struct disk_image *disk = &step.input->boot.disk;
    for (size_t i = 0; i < disk->count; i++) {
        if (disk->files[i].name.kind == name.kind && disk->files[i].name.zxid == name.zxid) {
            *size = disk->files[i].length;
            return disk->files[i].octets;
        }
    }
    *size = 0;
    return NULL;
}

/* ---- observations ---- */

static void observe(uint32_t index, const int64_t *values)
{
    struct observation observation = {.type = (enum observation_type)(OBSERVE_PLUGIN_FIRST + index)};
    memcpy(observation.value, values, sizeof observation.value);
    outputs_observe(step.outputs, observation);
}

void plugin_calls_observe(struct observation observation)
{
    check_outputs();
    outputs_observe(step.outputs, observation);
}

/* The record has the names of the scenario's protocol.  A node that runs another file is silent where it lacks one. */
static int number_in_record(const struct program_names *own, const struct program_names *recorded, uint32_t index)
{
    return own == recorded ? (int)index : program_find(recorded, own->items[index]);
}

static void call_observe_values(const int64_t *values)
{
    heap_check_observed(values + 1, 6);
    uint32_t own = check((int)values[0], program()->observations.count, "observation");
    int index = number_in_record(&program()->observations, &plugin_protocol(step.self)->observations, own);
    if (index >= 0) {
        observe((uint32_t)index, values + 1);
    }
}

static void call_become(int state)
{
    static const int64_t nothing[6];
    const struct plugin_program *protocol = plugin_protocol(step.self);
    int index = number_in_record(&program()->states, &protocol->states, check(state, program()->states.count, "state"));
    if (index >= 0 && (uint32_t)index != step.self->state) {
        step.self->state = (uint32_t)index;
        observe(protocol->observations.count + (uint32_t)index, nothing);
    }
}

static void call_log(const char *text)
{
    struct bytes octets = keep(NULL, text, strcspn(text, "\n"));
    if (octets.length > 0) {
        outputs_add(step.outputs, OUTPUT_LOG)->log.text = octets;
    }
}

/* ---- ZooKeeper
 * --------------------------------------------------------------------------------------------------------- */

static void call_zk_open(zksim_zk_function *session)
{
    zookeeper_open(step.self, step.outputs, session);
}

static void call_zk_close(void)
{
    zookeeper_close(step.self, step.outputs);
}

static void call_zk_ask(const struct zksim_zk_request *request)
{
    if (step.outputs->count > OUTPUTS_MAX || request->size > PLUGIN_OCTETS_MAX) {
        contain_fail("asks ZooKeeper for more than 100000 things or 16 MiB in one step", NULL);
    }
    zookeeper_ask(step.self, step.outputs, request);
}

/* ---- streams ---- */

uint32_t streams_server_count(void)
{
    return step.self->config.zookeeper == NULL ? 0 : (uint32_t)step.self->config.zookeeper->server_count;
}

static conn_id conn_of_stream(uint64_t stream, bool is_open)
{
    uint32_t number = check((int)MIN(stream, INT32_MAX), STREAMS_MAX, "stream");
    if ((step.self->streams >> number & 1U) != is_open) {
        contain_fail(is_open ? "uses a stream that is closed" : "dials a stream that is open", NULL);
    }
    return STREAM_FIRST_CONN + number;
}

void stream_dial(uint64_t stream, uint64_t server)
{
    if (server == 0 || server > streams_server_count()) {
        contain_fail("dials a ZooKeeper server that the scenario does not have", NULL);
    }
    outputs_open(step.outputs, conn_of_stream(stream, false), CHANNEL_CLIENT, (server_id_t)server);
    step.self->streams |= UINT64_C(1) << stream;
}

void stream_write(uint64_t stream, const void *data, size_t size)
{
    conn_id conn = conn_of_stream(stream, true);
    if (size > 0) {
        plugin_calls_send(conn, NULL, data, size);
    }
}

void stream_close(uint64_t stream)
{
    outputs_close(step.outputs, conn_of_stream(stream, true));
    step.self->streams &= ~(UINT64_C(1) << stream);
}

/* ---- memory
 * ------------------------------------------------------------------------------------------------------------ */

/* The runtime of version 2 jumps to these, so they return to the plug-in's own code. */
static void *call_allocate(size_t size)
{
    return heap_allocate_zeroed(size, __builtin_return_address(0));
}

static void *call_reallocate(void *block, size_t size)
{
    return heap_reallocate(block, size, __builtin_return_address(0));
}

static void call_release(void *block)
{
    heap_release(block, __builtin_return_address(0));
}

const struct zksim_host plugin_calls = {
    .version = ZKSIM_API,
    .self = call_self,
    .role = call_role,
    .count = call_count,
    .node = call_node,
    .name = call_name,
    .find = call_find,
    .has_mistake = call_has_mistake,
    .send = call_send,
    .send_all = call_send_all,
    .arm = call_arm,
    .disarm = call_disarm,
    .is_armed = call_is_armed,
    .now = call_now,
    .random = call_random,
    .answer = call_answer,
    .append = call_append,
    .sync = call_sync,
    .replace = call_replace,
    .read = call_read,
    .observe_values = call_observe_values,
    .become = call_become,
    .log = call_log,
    .allocate = call_allocate,
    .reallocate = call_reallocate,
    .release = call_release,
    .fail = contain_fail,
    .patience = &contain_patience,
    .lose_patience = contain_lose_patience,
    .setting = call_setting,
    .visit = call_visit,
    .monotonic = call_monotonic,
    .zk_open = call_zk_open,
    .zk_close = call_zk_close,
    .zk_ask = call_zk_ask,
    .rarely = call_rarely,
    .exit = call_exit,
    .write = printed_write,
    .abort = printed_abort,
    .allocate_at = heap_allocate,
    .allocate_zeroed_at = heap_allocate_zeroed,
    .reallocate_at = heap_reallocate,
    .release_at = heap_release,
    .size_of = heap_size_of,
    .watched = &heap_watched,
    .check_access = access_check,
    .add_variables = sanitizer_add_variables,
    .mark_stack = sanitizer_mark_stack,
    .forget_stack = sanitizer_forget_stack,
    .compile_pattern = patterns_compile,
    .match_pattern = patterns_match,
    .write_stream = libc_write_stream,
};
