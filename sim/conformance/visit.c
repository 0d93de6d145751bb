#include "sim/conformance/visit.h"

#include <string.h>

#include "protocol/base/ensure.h"
#include "protocol/inventory.h"
#include "protocol/outputs.h"
#include "sim/world/region.h"

#define SERVER_OCTETS (UINT64_C(1) << 28)
#define WALL_AHEAD_NS (INT64_C(1700000000) * (int64_t)NS_PER_SECOND)
#define ELECTION_NS NS_PER_SECOND
#define BOOKS_ONE_IN 16U   /* steps, after which its books are checked */
#define STEPS_MAX 1000000U /* without a visitor's doing: more is a livelock */

static struct wire_end *end_of(const struct visit *visit, conn_id conn)
{
    return &g_array_index(visit->ends, struct wire_end, conn);
}

/* ---- steps ---------------------------------------------------------------------------------------------------------- */

/* Whomever it dials is never reached. */
static void take_output(struct visit *visit, const struct output *output)
{
    if (output->type == OUTPUT_SEND && (output->send.conn & CONN_DIALED) == 0) {
        struct bytes octets = output->send.octets;
        g_byte_array_append(end_of(visit, output->send.conn)->unread, octets.data, (guint)bytes_size(octets));
    } else if (output->type == OUTPUT_CLOSE && (output->close.conn & CONN_DIALED) == 0) {
        end_of(visit, output->close.conn)->is_open = false;
    } else if (output->type == OUTPUT_OBSERVE) {
        g_array_append_val(visit->observations, output->observation);
    } else if (output->type == OUTPUT_EXIT) {
        visit->exit = output->exit.reason;
        visit->node = NULL;
    } else {
        visit_disk_perform(visit, output);
    }
}

static void step(struct visit *visit, struct input input)
{
    if (visit->node == NULL) {
        return;
    }
    input.now = visit->now;
    input.wall_ahead_ns = WALL_AHEAD_NS;
    outputs_clear(visit->outputs);
    node_step(visit->node, &input, visit->outputs);
    for (size_t i = 0; i < visit->outputs->count; i++) {
        take_output(visit, &visit->outputs->items[i]);
    }
    if (visit->node != NULL) {
        node_check(visit->node);
    }
    if (visit->node != NULL && visit_draw(visit, BOOKS_ONE_IN) == 0) {
        server_check_books(visit->node);
    }
}

/* False: there was nothing to do. */
static bool work(struct visit *visit)
{
    uint32_t tasks = visit->node == NULL ? 0 : node_tasks(visit->node);
    if (tasks != 0) {
        step(visit, (struct input){.type = INPUT_TASK, .task = (enum task)__builtin_ctz(tasks)});
        return true;
    }
    if (visit->completions->len == 0) {
        return false;
    }
    struct input done = {.type = INPUT_DISK_DONE, .disk_done.op = g_array_index(visit->completions, uint64_t, 0)};
    g_array_remove_index(visit->completions, 0);
    visit->now += visit->disk_time;
    step(visit, done);
    return true;
}

static void cause(struct visit *visit, struct input input)
{
    step(visit, input);
    for (uint32_t steps = 0; work(visit); steps++) {
        ensure(steps < STEPS_MAX);
    }
}

void visit_wait(struct visit *visit, duration_ns time)
{
    instant_ns until = visit->now + time;
    for (uint32_t steps = 0; visit->node != NULL && node_next_deadline(visit->node).at <= until; steps++) {
        ensure(steps < STEPS_MAX);
        struct deadline deadline = node_next_deadline(visit->node);
        visit->now = MAX(visit->now, deadline.at);
        cause(visit, (struct input){.type = INPUT_DEADLINE, .deadline = deadline});
    }
    visit->now = MAX(visit->now, until);
}

int64_t visit_wall_ms(const struct visit *visit)
{
    return ((int64_t)visit->now + WALL_AHEAD_NS) / (int64_t)NS_PER_MS;
}

int64_t visit_observed(const struct visit *visit, enum observation_type type, struct observation *last)
{
    int64_t count = 0;
    for (guint i = 0; i < visit->observations->len; i++) {
        const struct observation *observation = &g_array_index(visit->observations, struct observation, i);
        count += observation->type == type;
        if (observation->type == type && last != NULL) {
            *last = *observation;
        }
    }
    return count;
}

/* ---- the server ----------------------------------------------------------------------------------------------------- */

struct visit *visit_new(struct random *random, struct outputs *outputs, struct finding *findings)
{
    struct visit *visit = g_new(struct visit, 1);
    *visit = (struct visit){
        .random = random,
        .findings = findings,
        .outputs = outputs,
        .region = region_new(&(struct region_place){NULL, 0}, SERVER_OCTETS),
        .now = random_between(random, 1, 1000000) * NS_PER_MS,
        .files = g_array_new(FALSE, FALSE, sizeof(struct visit_file)),
        .completions = g_array_new(FALSE, FALSE, sizeof(uint64_t)),
        .ends = g_array_new(FALSE, TRUE, sizeof(struct wire_end)),
        .observations = g_array_new(FALSE, FALSE, sizeof(struct observation)),
        .kept = g_ptr_array_new_with_free_func(g_free),
    };
    ensure_memory(visit->region);
    g_array_set_size(visit->ends, 1); /* CONN_NONE */
    server_config_default(&visit->config);
    visit_make_ensemble(visit, 1);
    visit->config.standalone = true;
    visit->config.version = visit_tosses(visit) ? ZOOKEEPER_3_8 : ZOOKEEPER_3_9;
    g_strlcpy(visit->config.words, "*", sizeof visit->config.words);
    return visit;
}

void visit_make_ensemble(struct visit *visit, uint32_t voters)
{
    visit->config.id = 1;
    visit->config.standalone = false;
    visit->config.member_count = voters;
    for (uint32_t i = 0; i < voters; i++) {
        visit->config.members[i] = (struct member){i + 1, MEMBER_PARTICIPANT};
    }
}

static void stop(struct visit *visit)
{
    struct observation leftover;
    if (visit->node != NULL) {
        server_check_books(visit->node);
    }
    if (visit->node != NULL && server_leftover(visit->node, visit->outputs, &leftover)) {
        visit_expect(visit, CUSTOM_TIDY, 0, 0, leftover.value[0]);
    }
    for (conn_id conn = 1; conn < visit->ends->len; conn++) {
        end_of(visit, conn)->is_open = false;
    }
    for (guint i = 0; i < visit->files->len; i++) {
        visit_file_at(visit, i)->is_synced = false; /* the next one cannot know */
    }
    visit->node = NULL;
}

void visit_free(struct visit *visit)
{
    visit_expect(visit, CUSTOM_STAYS, 0, EXIT_NONE, visit->exit);
    stop(visit);
    region_free(visit->region);
    while (visit->files->len > 0) {
        visit_delete(visit, visit_file_at(visit, 0)->name);
    }
    for (conn_id conn = 1; conn < visit->ends->len; conn++) {
        g_byte_array_unref(end_of(visit, conn)->unread);
    }
    g_array_free(visit->files, TRUE);
    g_array_free(visit->completions, TRUE);
    g_array_free(visit->ends, TRUE);
    g_array_free(visit->observations, TRUE);
    g_ptr_array_free(visit->kept, TRUE);
    g_free(visit);
}

enum exit_reason visit_try_start(struct visit *visit)
{
    visit_expect(visit, CUSTOM_STAYS, 0, EXIT_NONE, visit->exit);
    stop(visit);
    g_array_set_size(visit->observations, 0);
    visit->now += NS_PER_MS; /* the ids of its sessions come from its clock */
    visit->region = region_renew(visit->region);
    visit->node = server_create(visit->region, &visit->config);
    cause(visit, (struct input){.type = INPUT_BOOT, .boot = {visit_image(visit), random_next(visit->random)}});
    enum exit_reason refusal = visit->exit;
    visit->exit = EXIT_NONE;
    if (visit->node != NULL) {
        server_check_books(visit->node);
        visit_expect(visit, CUSTOM_DURABLE, 0, true, visit_logs_are_synced(visit));
    }
    return refusal;
}

void visit_start(struct visit *visit)
{
    visit_expect(visit, CUSTOM_STAYS, 1, EXIT_NONE, visit_try_start(visit));
    if (!visit->config.standalone && visit->config.member_count == 1) {
        visit_wait(visit, ELECTION_NS);
    }
}

/* ---- connections ---------------------------------------------------------------------------------------------------- */

conn_id visit_dial(struct visit *visit, enum channel channel, const struct remote_address *from, struct bytes id)
{
    conn_id conn = visit->ends->len;
    struct wire_end end = {visit->node != NULL, g_byte_array_new()};
    g_array_append_val(visit->ends, end);
    struct input input = {.type = INPUT_ACCEPTED, .accepted = {.conn = conn, .channel = channel, .id = id}};
    if (from != NULL) {
        input.accepted.from = *from;
    }
    cause(visit, input);
    return conn;
}

bool visit_is_open(const struct visit *visit, conn_id conn)
{
    return end_of(visit, conn)->is_open;
}

static void send_piece(struct visit *visit, conn_id conn, struct bytes piece)
{
    if (piece.length > 0 && visit_is_open(visit, conn)) {
        cause(visit, (struct input){.type = INPUT_RECEIVED, .received = {conn, piece}});
    }
}

void visit_send(struct visit *visit, conn_id conn, struct bytes octets)
{
    int32_t first = visit_tosses(visit) ? (int32_t)visit_draw(visit, bytes_size(octets) + 1) : 0;
    send_piece(visit, conn, visit_keep(visit, (struct bytes){octets.data, first})); /* nothing stands behind it */
    send_piece(visit, conn, (struct bytes){octets.data + first, octets.length - first});
}

void visit_send_frame(struct visit *visit, conn_id conn, struct bytes content)
{
    struct jute_writer writer = visit_writer(visit, 4 + bytes_size(content));
    jute_write_bytes(&writer, content);
    visit_send(visit, conn, jute_written(&writer, 0));
}

struct bytes visit_take_frame(struct visit *visit, conn_id conn)
{
    GByteArray *unread = end_of(visit, conn)->unread;
    struct jute_reader reader = jute_reader_of(unread->data, unread->len);
    struct bytes frame = jute_read_bytes(&reader);
    if (bytes_is_null(frame)) {
        return frame;
    }
    frame = visit_keep(visit, frame);
    g_byte_array_remove_range(unread, 0, 4 + (guint)frame.length);
    return frame;
}

void visit_hang_up(struct visit *visit, conn_id conn)
{
    if (visit_is_open(visit, conn)) {
        end_of(visit, conn)->is_open = false;
        cause(visit, (struct input){.type = INPUT_DISCONNECTED, .disconnected.conn = conn});
    }
}

const char *visit_say(struct visit *visit, struct bytes word)
{
    conn_id conn = visit_dial(visit, CHANNEL_CLIENT, NULL, bytes_null());
    visit_send(visit, conn, word);
    visit_expect(visit, CUSTOM_HANGS_UP, 0, false, visit_is_open(visit, conn));
    const GByteArray *unread = end_of(visit, conn)->unread;
    return (const char *)visit_keep(visit, (struct bytes){unread->data, (int32_t)unread->len}).data;
}

int64_t visit_figure(const char *text, const char *label)
{
    const char *at = strstr(text, label);
    return at == NULL ? INT64_MIN : (int64_t)g_ascii_strtoull(at + strlen(label), NULL, 0);
}
