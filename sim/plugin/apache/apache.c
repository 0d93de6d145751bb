#include "sim/plugin/apache/apache.h"

#include <inttypes.h>
#include <string.h>

#include "protocol/base/ensure.h"
#include "protocol/base/hash.h"
#include "protocol/node_internal.h"
#include "protocol/outputs.h"
#include "protocol/tree/tree_loader.h"
#include "sim/plugin/apache/boot.h"
#include "sim/plugin/apache/reasons.h"
#include "sim/record/program_facts.h"
#include "sim/world/cutter.h"
#include "sim/world/file.h"
#include "sim/world/grow.h"
#include "sim/world/thread_hold.h"
#include "sim/world/world_apache.h"

#define RESERVE_OCTETS (UINT64_C(1) << 28)

/* What the server has written to one connection, and is no whole message yet. */
struct stream {
    enum cutter_state state;
    struct file rest;
};

struct streams {
    struct stream *items; /* by the connection's number */
    uint32_t count, capacity;
};

struct apache {
    struct node node;
    const struct server_config *config;
    server_id_t number;
    uint64_t seed;
    struct file requests;
    uint64_t digest; /* of them */
    instant_ns deadline;
    const struct thread_holds *holds;
    uint64_t told_changes; /* of the holds */
    bool has_held_thread;
    int ports; /* on which it listens */
    bool has_delayed_threads, has_recovered, tells_membership;
    struct apache_waits waits;
    struct streams streams[2]; /* accepted and dialled */
};

static GPtrArray *unfit_hooks;

GPtrArray *apache_take_unfit_hooks(void)
{
    return unfit_hooks != NULL ? g_steal_pointer(&unfit_hooks) : g_ptr_array_new();
}

static struct bytes keep(struct outputs *outputs, struct bytes octets)
{
    struct jute_writer writer = outputs_write(outputs);
    jute_write_raw(&writer, octets);
    return outputs_keep(outputs, &writer);
}

/* ---- connections ---- */

static struct stream *stream_of(struct apache *self, conn_id conn)
{
    struct streams *streams = &self->streams[(conn & CONN_DIALED) != 0];
    while (streams->count <= (conn & ~CONN_DIALED)) {
        streams->items =
            grow_for_one(self->node.arena, streams->items, streams->count, &streams->capacity, sizeof *streams->items);
        streams->items[streams->count++] = (struct stream){0};
    }
    return &streams->items[conn & ~CONN_DIALED];
}

static void begin_stream(struct apache *self, conn_id conn, enum channel channel)
{
    struct stream *stream = stream_of(self, conn);
    stream->state = channel == CHANNEL_CLIENT ? CUTTER_REPLIES : cutter_begin(channel, (conn & CONN_DIALED) != 0);
    stream->rest.length = 0;
}

static void add_message(struct outputs *outputs, conn_id conn, struct bytes message)
{
    struct output *output = outputs_add(outputs, OUTPUT_SEND);
    output->send.conn = conn;
    output->send.octets = keep(outputs, message);
}

/* Triggers and diagrams need whole messages.  Before a close, the rest goes as it is. */
static void send_messages(struct apache *self, conn_id conn, struct bytes more, bool is_last, struct outputs *outputs)
{
    struct stream *stream = stream_of(self, conn);
    struct file *rest = &stream->rest;
    file_append(self->node.arena, rest, more);
    file_join(self->node.arena, rest);
    size_t sent = 0;
    while (sent < rest->length) {
        struct bytes left = {rest->octets + sent, (int32_t)(rest->length - sent)};
        size_t length = is_last ? bytes_size(left) : cutter_next(&stream->state, left);
        if (length == 0) {
            memmove(rest->octets, left.data, bytes_size(left));
            break;
        }
        add_message(outputs, conn, (struct bytes){left.data, (int32_t)length});
        sent += length;
    }
    rest->length -= sent;
}

static void dial(struct apache *self, const struct jvm_item *item, struct outputs *outputs)
{
    struct output *output = outputs_add(outputs, OUTPUT_OPEN);
    output->open.conn = CONN_DIALED | (conn_id)item->first;
    output->open.server = item->second & UINT8_MAX;
    output->open.channel = (enum channel)(item->second >> 8 & UINT8_MAX);
    output->open.port = (uint16_t)(item->second >> 16);
    begin_stream(self, output->open.conn, output->open.channel);
}

static void change_port(struct apache *self, const struct jvm_item *item, struct outputs *outputs)
{
    self->ports += item->second >= 0 ? 1 : -1;
    if (self->ports > APACHE_PORTS_MAX) {
        apache_set_problem("Apache's server listens on more than %d ports", APACHE_PORTS_MAX);
    }
    if (!apache_has_problem()) {
        *outputs_add(outputs, OUTPUT_LISTEN) = (struct output){
            OUTPUT_LISTEN, .listen = {(uint16_t)item->first, (enum channel)MAX(item->second, 0), item->second >= 0}};
    }
}

/* ---- the other outputs ---- */

static void change_file(const struct jvm_item *item, enum output_type type, struct outputs *outputs)
{
    struct output *output = outputs_add(outputs, type);
    output->disk.file = apache_file_name(item->text);
    if (type == OUTPUT_APPEND) {
        output->disk.octets = keep(outputs, item->bytes);
    } else if (type == OUTPUT_RENAME) {
        output->rename.to = apache_file_name(item->bytes);
    } else if (type == OUTPUT_RESIZE) {
        output->disk.length = (uint64_t)item->first;
        output->disk.size = (uint64_t)item->second;
    } else if (type == OUTPUT_FSYNC) {
        output->disk.op = (uint64_t)item->first;
    }
}

static char *text_in(const struct jvm_item *item)
{
    return g_strndup((const char *)item->text.data, bytes_size(item->text));
}

/* Says the pieces of a text, and returns the hash by which an observation names it. */
static int64_t say_text(const char *words, struct outputs *outputs)
{
    struct observation piece;
    for (size_t at = 0; fact_text_piece(words, at, &piece); at += FACT_PIECE_OCTETS) {
        outputs_observe(outputs, piece);
    }
    return fact_text_hash(words);
}

static struct observation unloadable(const struct apache *self, const char *exception, struct outputs *outputs)
{
    int64_t octets = apache_refused_length(exception);
    return (struct observation){OBSERVE_UNLOADABLE,
                                .unloadable = {.octets = octets,
                                               .limit = octets > 0 ? self->config->packet_octets_max : 0,
                                               .text = say_text(exception, outputs)}};
}

static void observe(struct apache *self, const struct jvm_item *item, struct outputs *outputs)
{
    struct observation said = {.type = (enum observation_type)item->first};
    struct jute_reader values = jute_reader_of_bytes(item->bytes);
    for (size_t i = 0; i < G_N_ELEMENTS(said.value); i++) {
        said.value[i] = jute_read_int64(&values);
    }
    self->has_recovered |= said.type == OBSERVE_RECOVERED;
    if (said.type == OBSERVE_STEPPED_DOWN) {
        g_autofree char *words = text_in(item);
        said.stepped_down.reason = apache_step_down_reason(words);
    } else if (said.type == OBSERVE_BAD_RESTORE) {
        g_autofree char *words = text_in(item);
        said.bad_restore.text = say_text(words, outputs);
    } else if (said.type == OBSERVE_UNLOADABLE && !self->has_recovered) {
        return; /* it ends now, and its exit has the exception */
    } else if (said.type == OBSERVE_UNLOADABLE) {
        g_autofree char *words = text_in(item);
        said = unloadable(self, words, outputs);
    } else if (said.type == OBSERVE_SWEPT) {
        said.swept.path_hash = (int64_t)hash_bytes(HASH_START, item->text);
    } else if (said.type == OBSERVE_MEMBERSHIP && self->config->has_own_list) {
        outputs_observe(outputs, (struct observation){
                                     OBSERVE_SERVER_LIST,
                                     .server_list = {.server = server_config_number(self->config, self->config->id),
                                                     .voters = said.membership.voters,
                                                     .observers = said.membership.observers}});
    }
    if (said.type != OBSERVE_MEMBERSHIP || self->tells_membership) {
        outputs_observe(outputs, said);
    }
}

static void note_unfit(const struct apache *self, enum observation_type type, const char *text, struct outputs *outputs)
{
    unfit_hooks = unfit_hooks != NULL ? unfit_hooks : g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(unfit_hooks,
                    g_strdup_printf("the hook %s does not fit %s, so what needs the observation `%s` is not checked",
                                    text, apache_jar_open(self->config->apache, NULL)->file, observation_name(type)));
    if (outputs != NULL) {
        outputs_observe(outputs, (struct observation){OBSERVE_UNFIT_HOOK, .unfit_hook = {.observation = type}});
    }
}

static void end_process(struct apache *self, int64_t status, const char *exception, struct outputs *outputs)
{
    enum exit_reason reason = apache_exit_reason(status, exception, self->has_recovered);
    g_autofree char *detail = g_strdup_printf("%s: status %" PRId64 "%s%s", exit_reason_name(reason), status,
                                              *exception == '\0' ? "" : " after ", exception);
    if (!self->has_recovered && apache_refused_length(exception) > 0) {
        outputs_observe(outputs, unloadable(self, exception, outputs));
    }
    if (!self->has_recovered) {
        outputs_observe(outputs, (struct observation){OBSERVE_REFUSED, .refused = {.reason = reason}});
    }
    struct output *output = outputs_add(outputs, OUTPUT_EXIT);
    output->exit.reason = reason;
    output->exit.detail = keep(outputs, (struct bytes){(const uint8_t *)detail, (int32_t)strlen(detail) + 1});
    output->exit.detail.length--;
}

static void take_text(struct apache *self, const struct jvm_item *item, struct outputs *outputs)
{
    g_autofree char *text = text_in(item);
    if (item->type == JVM_UNFIT_HOOK) {
        note_unfit(self, (enum observation_type)item->first, text, outputs);
    } else if (item->type == JVM_EXIT) {
        end_process(self, item->first, text, outputs);
    } else {
        apache_set_problem("%s: %s", g_quark_to_string(self->config->apache), text);
    }
}

static void take(struct apache *self, const struct jvm_item *item, struct outputs *outputs)
{
    static const enum output_type changes[] = {
        [JVM_CREATE] = OUTPUT_CREATE,  [JVM_APPEND] = OUTPUT_APPEND, [JVM_RESIZE] = OUTPUT_RESIZE,
        [JVM_SYNC] = OUTPUT_FSYNC,     [JVM_RENAME] = OUTPUT_RENAME, [JVM_DELETE] = OUTPUT_DELETE,
        [JVM_NO_ROOM] = OUTPUT_NO_ROOM};
    switch (item->type) {
    case JVM_DIAL:
        dial(self, item, outputs);
        break;
    case JVM_SEND:
        send_messages(self, (conn_id)item->first, item->bytes, false, outputs);
        break;
    case JVM_CLOSE:
        send_messages(self, (conn_id)item->first, bytes_null(), true, outputs);
        outputs_close(outputs, (conn_id)item->first);
        break;
    case JVM_LISTEN:
        change_port(self, item, outputs);
        break;
    case JVM_CREATE:
    case JVM_APPEND:
    case JVM_RESIZE:
    case JVM_SYNC:
    case JVM_RENAME:
    case JVM_DELETE:
    case JVM_NO_ROOM:
        change_file(item, changes[item->type], outputs);
        break;
    case JVM_OBSERVE:
        observe(self, item, outputs);
        break;
    case JVM_WAITS:
        self->waits.activity = (enum apache_activity)item->first;
        self->waits.request = item->second;
        break;
    case JVM_LOG:
        *outputs_add(outputs, OUTPUT_LOG) = (struct output){OUTPUT_LOG, .log = {keep(outputs, item->text), true}};
        break;
    case JVM_UNFIT_HOOK:
    case JVM_EXIT:
    case JVM_PROBLEM:
        take_text(self, item, outputs);
        break;
    case JVM_RESULT:
        self->deadline = item->first == INT64_MAX ? INSTANT_NEVER : (instant_ns)item->first * NS_PER_MS;
        self->has_delayed_threads = (item->second & 1) != 0;
        self->has_held_thread = (item->second & 2) != 0;
        break;
    }
}

/* ---- steps ---- */

/* Gives the JVM this node's state, unless it has it. */
static void restore(struct apache *self)
{
    if (*jvm_held(self->number) == self->digest) {
        return;
    }
    file_join(self->node.arena, &self->requests);
    for (uint64_t at = 0; at < self->requests.length;) {
        struct bytes request = {self->requests.octets + at,
                                (int32_t)(sizeof(uint32_t) + jute_load32(self->requests.octets + at))};
        jvm_ask(request);
        at += bytes_size(request);
    }
    *jvm_held(self->number) = apache_has_problem() ? 0 : self->digest;
}

static char *text_of_holds(const struct thread_holds *holds)
{
    GString *text = g_string_new(NULL);
    for (uint32_t i = 0; i < holds->count; i++) {
        const struct thread_hold *hold = thread_hold_of(holds->items[i].value);
        g_string_append_printf(text, "%s %s %u %u %u\n", fault_info(holds->items[i].kind)->name, hold->place, hold->ms,
                               hold->chance_ppm, hold->depth);
    }
    return g_string_free(text, FALSE);
}

static GByteArray *begin_request(struct apache *self, const struct input *input, enum jvm_input kind, uint32_t subject)
{
    int64_t wall_ns = (int64_t)input->now + input->wall_ahead_ns;
    g_autofree char *holds = self->told_changes == self->holds->changes ? NULL : text_of_holds(self->holds);
    self->told_changes = self->holds->changes;
    return jvm_begin(&(struct jvm_head){kind, self->number, (int64_t)(input->now / NS_PER_MS),
                                        wall_ns / (int64_t)NS_PER_MS, self->seed ^ self->holds->salt,
                                        input->is_disk_full, input->is_backlog, subject, holds});
}

static GByteArray *begin_life(struct apache *self, const struct input *input, struct outputs *outputs)
{
    const struct apache_jar *jar = apache_jar_open(self->config->apache, NULL);
    g_autofree char *start = g_strndup(jar->hash, 2 * sizeof(int64_t));
    outputs_observe(
        outputs, (struct observation){OBSERVE_APACHE, .apache = {.release = jar->release,
                                                                 .hash = (int64_t)g_ascii_strtoull(start, NULL, 16)}});
    for (guint i = 0; i < jar->unfit->len; i++) {
        const struct unfit_hook *hook = &g_array_index(jar->unfit, struct unfit_hook, i);
        note_unfit(self, hook->type, hook->text, outputs);
    }
    self->seed = input->boot.seed;
    self->holds = input->boot.holds;
    self->number = input->boot.server;
    GByteArray *request = begin_request(self, input, JVM_BOOT,
                                        (input->boot.keeps_log ? JVM_BOOT_LOGS : 0) |
                                            (self->config->never_preempts ? 0 : JVM_BOOT_PREEMPTS));
    apache_add_boot(request, self->config, input->boot.disk);
    return request;
}

/* A client without an address counts as 127.0.0.1. */
static GByteArray *accept_connection(struct apache *self, const struct input *input)
{
    static const struct remote_address loopback = {{127, 0, 0, 1}, 4, 0};
    const struct remote_address *from = input->accepted.from.length > 0 ? &input->accepted.from : &loopback;
    GByteArray *request = begin_request(self, input, JVM_ACCEPTED, input->accepted.conn);
    jvm_add_bytes(request, (struct bytes){from->octets, from->length});
    jvm_add_int(request, input->accepted.port);
    begin_stream(self, input->accepted.conn, input->accepted.channel);
    return request;
}

static GByteArray *request_for(struct apache *self, const struct input *input, struct outputs *outputs)
{
    GByteArray *request = NULL;
    switch (input->type) {
    case INPUT_BOOT:
        return begin_life(self, input, outputs);
    case INPUT_ACCEPTED:
        return accept_connection(self, input);
    case INPUT_CONNECTED:
        return begin_request(self, input, JVM_CONNECTED, input->connected.conn);
    case INPUT_RECEIVED:
        request = begin_request(self, input, JVM_RECEIVED, input->received.conn);
        jvm_add_bytes(request, input->received.octets);
        break;
    case INPUT_DISCONNECTED:
        return begin_request(self, input, JVM_DISCONNECTED, input->disconnected.conn);
    case INPUT_DEADLINE:
        return begin_request(self, input, JVM_DEADLINE, 0);
    case INPUT_TASK:
        return begin_request(self, input, JVM_TASK, 0);
    case INPUT_DISK_DONE:
        request = begin_request(self, input, JVM_SYNCED, (uint32_t)input->disk_done.op);
        jvm_add_int(request, (int32_t)input->disk_done.result);
        break;
    case INPUT_REQUEST:
        break;
    }
    ensure(request != NULL);
    return request;
}

/* After a problem the node does nothing, and the run is given up within a simulated second. */
static void step(struct node *node, const struct input *input, struct outputs *outputs)
{
    struct apache *self = (struct apache *)node;
    self->deadline = INSTANT_NEVER;
    self->has_delayed_threads = false;
    if (input->type != INPUT_BOOT) {
        restore(self);
    }
    struct bytes request = jvm_end(request_for(self, input, outputs));
    file_append(node->arena, &self->requests, request);
    self->digest = hash_bytes(self->digest, request) | 1U;
    struct jute_reader answer = jvm_ask(request);
    for (struct jvm_item item; jvm_next(&answer, &item);) {
        take(self, &item, outputs);
    }
    *jvm_held(self->number) = apache_has_problem() ? 0 : self->digest;
}

struct apache_waits *apache_waits(struct node *node)
{
    return &((struct apache *)node)->waits;
}

struct jute_reader apache_ask(struct node *node, enum jvm_input question)
{
    struct apache *self = (struct apache *)node;
    restore(self);
    return jvm_ask(jvm_end(jvm_begin(&(struct jvm_head){.input = question, .server = self->number})));
}

struct apache_tree apache_tree(struct node *node, struct arena *arena)
{
    struct apache *self = (struct apache *)node;
    struct jute_reader answer = apache_ask(node, JVM_TREE);
    struct jvm_item item;
    if (!jvm_next(&answer, &item)) {
        return (struct apache_tree){0};
    }
    if (item.type != JVM_RESULT) {
        take_text(self, &item, NULL);
        return (struct apache_tree){.is_unfit = true};
    }
    struct tree_loader loader;
    size_t consumed = 0;
    tree_loader_begin(&loader, arena, SNAPSHOT_STREAM);
    if (tree_loader_feed(&loader, item.bytes.data, bytes_size(item.bytes), &consumed) != DECODE_COMPLETE) {
        note_unfit(self, OBSERVE_INVENTORY, "ZKDatabase.serializeSnapshot (it writes another format)", NULL);
        return (struct apache_tree){.is_unfit = true};
    }
    return (struct apache_tree){tree_loader_take(&loader, item.first), (uint64_t)item.second, false};
}

/* ---- the node ---- */

bool apache_has_held_thread(const struct node *node)
{
    return ((const struct apache *)node)->has_held_thread;
}

static uint32_t tasks(const struct node *node)
{
    const struct apache *self = (const struct apache *)node;
    bool may_end_hold = self->has_held_thread && self->told_changes != self->holds->changes;
    return self->has_delayed_threads || may_end_hold ? 1U << TASK_THREADS : 0;
}

static struct deadline next_deadline(const struct node *node)
{
    instant_ns at = ((const struct apache *)node)->deadline;
    return (struct deadline){at, at == INSTANT_NEVER ? TIMER_NONE : TIMER_THREAD, 0};
}

static size_t deadlines(const struct node *node, struct deadline *all, size_t capacity)
{
    if (capacity > 0) {
        all[0] = next_deadline(node);
    }
    return next_deadline(node).timer != TIMER_NONE;
}

static uint64_t digest(const struct node *node)
{
    return ((const struct apache *)node)->digest;
}

struct node *apache_create(struct arena *arena, const void *config)
{
    static const struct node_behaviour behaviour = {.kind = NODE_SERVER,
                                                    .step = step,
                                                    .tasks = tasks,
                                                    .next_deadline = next_deadline,
                                                    .deadlines = deadlines,
                                                    .digest = digest};
    struct apache *self = arena_alloc(arena, sizeof *self);
    arena->root = self;
    *self = (struct apache){
        .node = {&behaviour, arena, RESERVE_OCTETS}, .config = config, .digest = HASH_START, .deadline = INSTANT_NEVER};
    self->tells_membership = self->config->reconfig_enabled || server_config_has_groups(self->config);
    return &self->node;
}
