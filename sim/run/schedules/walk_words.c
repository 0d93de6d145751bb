#include "sim/run/schedules/walk_words.h"

#include <string.h>

#include "protocol/base/hash.h"
#include "protocol/client/client.h"
#include "sim/run/schedules/schedule.h"
#include "sim/run/targets.h"
#include "sim/scenario/scenario_fault.h"

#define MOVE_COLUMNS 48
#define PLACE "move:1:" /* of an error of move_parse() */

GArray *walk_enabled(const struct world *world)
{
    GArray *moves = g_array_new(FALSE, FALSE, sizeof(struct move));
    g_array_set_size(moves, (guint)moves_enabled(world, NULL, 0));
    moves_enabled(world, (struct move *)(void *)moves->data, moves->len);
    return moves;
}

/* ---- messages by name ---- */

/* Takes the name out of `meaning`, which is that of schedule_explain(). */
static void name_delivery(const struct world *world, const struct move *move, GString *meaning, GString *text)
{
    const struct link *link = network_link(&world->network, link_of(move_connection(world, move), move->back));
    enum segment_kind kind = link_segment(link, 0)->kind;
    g_string_append_printf(text, "%s ", move_kind_name(move->kind));
    if (kind == SEGMENT_OCTETS) {
        size_t length = strcspn(meaning->str, " ,");
        bool has_name = *meaning->str != '?'; /* a snapshot's contents have none */
        g_string_append_len(text, has_name ? meaning->str : "(data)", has_name ? (gssize)length : -1);
        g_string_erase(meaning, 0, (gssize)(length + strspn(meaning->str + length, " ,")));
    } else {
        g_string_append(text, kind == SEGMENT_OPEN ? "(open)" : kind == SEGMENT_CLOSE ? "(close)" : "(piece)");
    }
    g_string_append_printf(text, " from %s to %s", world->nodes[move->back ? move->peer : move->node].name,
                           world->nodes[move->back ? move->node : move->peer].name);
}

char *walk_line(const struct world *world, const struct move *move, bool is_literal)
{
    g_autoptr(GString) text = g_string_new(NULL);
    g_autoptr(GString) meaning = g_string_new(NULL);
    schedule_explain(world, move, meaning);
    if (!is_literal && (move->kind == MOVE_DELIVER || move_is_datagram_fault(move->kind)) && move->draws == 0) {
        name_delivery(world, move, meaning, text);
    } else {
        move_print(world, move, text);
    }
    return g_strchomp(g_strdup_printf("%-*s %s", MOVE_COLUMNS, text->str, meaning->str));
}

static bool names_message(const struct scenario_line *line, enum move_kind *kind)
{
    static const enum move_kind kinds[] = {MOVE_DELIVER, MOVE_LOSE, MOVE_DUPLICATE};
    for (size_t i = 0; line->count > 2 && i < ARRAY_LENGTH(kinds); i++) {
        if (g_str_equal(line->words[0].text, move_kind_name(kinds[i])) && g_str_equal(line->words[2].text, "from")) {
            *kind = kinds[i];
            return true;
        }
    }
    return false;
}

static void read_message(struct scenario_line *line, const struct world *world, enum move_kind kind, GArray *moves)
{
    line->next = line->count;
    g_autofree char *typed = line_text(line, 0);
    g_autoptr(GArray) enabled = walk_enabled(world);
    for (guint i = 0; i < enabled->len && g_array_index(enabled, struct move, i).kind == MOVE_DELIVER; i++) {
        struct move move = g_array_index(enabled, struct move, i);
        g_autoptr(GString) text = g_string_new(NULL);
        g_autoptr(GString) meaning = g_string_new(NULL);
        move.kind = kind;
        schedule_explain(world, &move, meaning);
        name_delivery(world, &move, meaning, text);
        if (g_str_equal(text->str, typed)) {
            g_array_append_val(moves, move);
        }
    }
    if (moves->len > 1) {
        line_fail(line, 1, "%u such messages are under way; choose one by its number", moves->len);
    }
}

/* ---- faults ---- */

static void add_for_each(const struct node_set *nodes, enum move_kind kind, uint64_t subject, GArray *moves)
{
    for (uint32_t node = node_set_next(nodes, 0); node != NODE_NONE; node = node_set_next(nodes, node + 1)) {
        struct move move = {.kind = kind, .node = node, .subject = subject};
        g_array_append_val(moves, move);
    }
}

/* The server that a client is connected to, or else the first that it knows.  NODE_NONE if it uses none. */
static uint32_t server_of(const struct ensemble *ensemble, uint32_t client)
{
    const struct client_config *config = world_client_config(ensemble->world, client);
    struct client_status status = {0};
    if (config == NULL || config->server_count == 0) {
        return NODE_NONE;
    }
    if (ensemble->world->nodes[client].life == LIFE_UP) {
        client_status(ensemble->world->nodes[client].node, &status);
    }
    server_id_t server = status.server != 0 ? status.server : config->servers[0];
    return server >= 1 && server <= ensemble->server_count ? ensemble->servers[server - 1] : NODE_NONE;
}

/* In a run, a client on neither side reaches both.  A walk's partitions have no such place. */
static void place_clients(const struct ensemble *ensemble, struct fault *fault, GString *remark)
{
    for (uint32_t i = 0; fault->kind == FAULT_PARTITION && i < ensemble->client_count; i++) {
        uint32_t client = ensemble->clients[i], server = server_of(ensemble, client);
        if (server != NODE_NONE && !node_set_has(&fault->a, client) && !node_set_has(&fault->b, client)) {
            node_set_add(node_set_has(&fault->a, server) ? &fault->a : &fault->b, client);
            g_string_append_printf(remark, "%s%s stays with %s", remark->len > 0 ? ", " : "",
                                   ensemble->world->nodes[client].name, ensemble->world->nodes[server].name);
        }
    }
}

static void add_partitions(struct scenario_line *line, const struct world *world, const struct fault *fault,
                           GArray *moves)
{
    if (world->node_count > MOVE_PARTITION_NODES_MAX) {
        line_fail(line, 0, "a walk can partition at most %u nodes", MOVE_PARTITION_NODES_MAX);
        return;
    }
    for (uint32_t node = 0; node < world->node_count; node++) {
        bool is_named = node_set_has(&fault->a, node);
        if (fault->kind == FAULT_ISOLATE && is_named) {
            g_array_append_vals(moves, &(struct move){.kind = MOVE_PARTITION, .subject = UINT64_C(1) << node}, 1);
        } else if (fault->kind == FAULT_PARTITION && is_named == node_set_has(&fault->b, node)) {
            line_fail(line, 0, "%s is on %s; a walk needs every node on one, as with '| rest'", world->nodes[node].name,
                      is_named ? "both sides" : "neither side");
        }
    }
    if (fault->kind == FAULT_PARTITION) {
        g_array_append_vals(moves, &(struct move){.kind = MOVE_PARTITION, .subject = fault->a.bits[0]}, 1);
    }
}

static int compare_backwards(const void *a, const void *b)
{
    return -move_compare(a, b);
}

static void add_resets(const struct world *world, const struct fault *fault, GArray *moves)
{
    for (uint32_t i = 0; i < world->network.count; i++) {
        if (world->network.connections[i].serial == 0) {
            continue;
        }
        struct move move = move_of_connection(world, MOVE_RESET, i);
        if ((node_set_has(&fault->a, move.node) && node_set_has(&fault->b, move.peer)) ||
            (node_set_has(&fault->b, move.node) && node_set_has(&fault->a, move.peer))) {
            g_array_append_val(moves, move);
        }
    }
    g_array_sort(moves, compare_backwards); /* the end of a connection renumbers the later ones */
}

static void add_fault(struct scenario_line *line, const struct world *world, const struct fault *fault, GArray *moves)
{
    switch ((int)fault->kind) {
    case FAULT_CRASH:
        add_for_each(&fault->a, MOVE_CRASH, 0, moves);
        break;
    case FAULT_KILL:
        add_for_each(&fault->a, MOVE_KILL, LOSS_ALL, moves);
        break;
    case FAULT_RESTART:
        add_for_each(&fault->a, MOVE_BOOT, 0, moves);
        break;
    case FAULT_PAUSE:
    case FAULT_RESUME:
        add_for_each(&fault->a, fault->kind == FAULT_PAUSE ? MOVE_PAUSE : MOVE_RESUME, 0, moves);
        break;
    case FAULT_PARTITION:
    case FAULT_ISOLATE:
        add_partitions(line, world, fault, moves);
        break;
    case FAULT_RESET:
        add_resets(world, fault, moves);
        break;
    case FAULT_HEAL:
        line_fail(line, 1, "a walk heals everything at once; write 'heal' alone");
        break;
    default:
        line_fail(line, 0, "a walk has no '%s'; 'help' lists its faults", fault_info(fault->kind)->name);
    }
}

static guint64 column_of(const GError *error)
{
    return g_ascii_strtoull(error->message + strlen(PLACE), NULL, 10);
}

/* False if the error that the line has as a move says more, because that parser knows the names of the nodes. */
static bool read_fault(struct scenario_line *line, struct ensemble *ensemble, const GError *as_move, GArray *moves,
                       GString *remark)
{
    struct scenario_fault source = {0};
    struct fault fault;
    uint64_t seed = hash_finish(hash_mix(ensemble->world->seed, ensemble->world->now));
    random_seed(&line->random, seed);
    scenario_read_fault(line, &source);
    g_clear_pointer(&source.text, g_free);
    if (line->failed) {
        return column_of(*line->error) > column_of(as_move);
    }
    if (source.probe.kind != PROBE_NONE) {
        line_fail(line, 0, "a walk has no time, so it has no probes; use 'crash' and 'restart'");
    } else if (source.lasts.most != 0) {
        line_fail(line, line->count - 2, "a walk has no time; end the fault with 'heal', 'restart' or 'resume'");
    } else if (targets_resolve(ensemble, &source, seed, &fault)) {
        place_clients(ensemble, &fault, remark);
        add_fault(line, ensemble->world, &fault, moves);
    } else {
        line_fail(line, 1, "no node is such a target now; 'world' shows the nodes");
        return line->count > 2 || column_of(as_move) == 1 || source.a.items[0].kind != SELECT_SERVER;
    }
    return true;
}

bool walk_read(const struct scenario *scenario, struct ensemble *ensemble, const char *text, GArray *moves,
               GString *remark, GError **error)
{
    g_autoptr(GError) as_move = NULL;
    g_autoptr(GError) problem = NULL;
    struct move move;
    if (move_parse(ensemble->world, text, &move, &as_move)) {
        g_array_append_val(moves, move);
        return true;
    }
    struct scenario_line line = {
        .file = "move",
        .raw = text,
        .number = 1,
        .end_column = 1,
        .commit = &scenario->commit,
        .plugins = &scenario->plugins,
        .members = &scenario->members,
        .datacenters = &scenario->datacenters,
        .workloads = scenario->workloads,
        .error = &problem,
    };
    line_split(&line);
    bool is_understood = !line.failed;
    if (is_understood && names_message(&line, &move.kind)) {
        read_message(&line, ensemble->world, move.kind, moves);
    } else if (is_understood) {
        is_understood = read_fault(&line, ensemble, as_move, moves, remark);
    }
    line_clear(&line);
    if (problem != NULL) {
        g_propagate_error(error, g_error_copy(is_understood ? problem : as_move));
    }
    return problem == NULL;
}
