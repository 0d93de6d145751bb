/* `expect NODE gets EVENT`, and `expect NODE is|becomes STATE`. */
#include <string.h>

#include "checker/explanations/life_text.h"
#include "checker/history/explain.h"
#include "checker/passes/rules/expectations.h"
#include "checker/subjects/lives.h"
#include "checker/timeline/timeline.h"
#include "protocol/vocabulary.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"
#include "sim/world/exit_words.h"
#include "sim/world/fault.h"

#define TOLD_MAX 4U /* events or states on the line of what was seen */

/* Histories of 1.1.0 do not say whom the words mean, but these are a kind and a number. */
static int32_t node_in_old_history(const struct record *record, const char *words)
{
    g_autofree char *name = g_strdelimit(g_strdup(words), " ", '-');
    const char *dash = strchr(name, '-');
    for (guint i = 0; dash != NULL && i < record->nodes->len; i++) {
        const struct node_row *node = &g_array_index(record->nodes, struct node_row, i);
        if (g_str_has_prefix(name, "client-")
                ? bytes_equal(record_octets(record, node->name), bytes_of(name))
                : node->is_server && node->server + node->id_offset == g_ascii_strtoll(dash + 1, NULL, 10)) {
            return (int32_t)i;
        }
    }
    return -1;
}

/* Returns -1 if the run has no such node. */
static int32_t node_of(const struct record *record, const struct expected *expected)
{
    int64_t hash = expected_hash(bytes_of(expected->node));
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_NAMED), ANY_NODE, ANY_TIME) {
        if (row->named.hash == hash) {
            return row->node;
        }
    }
    return node_in_old_history(record, expected->node);
}

/* Lists the first few things with their times. */
static void tell(GString *seen, guint before, const char *what, int64_t time_ns)
{
    if (before < TOLD_MAX) {
        g_string_append_printf(seen, "%s%s at %.3f s", before == 0 ? "" : ", ", what, (double)time_ns / 1e9);
    } else if (before == TOLD_MAX) {
        g_string_append(seen, ", ...");
    }
}

static GString *harm_of(const struct report *report, int32_t node, const char *verb, const char *seen)
{
    g_autofree char *name = node_name_of(report->record, node);
    GString *harm = g_string_new(NULL);
    g_string_printf(harm, "%s %s %s, but the scenario expects '%s'.", name, verb, seen, report->rule);
    return harm;
}

/* ---- watch events ---- */

static bool is_meant(const struct record *record, const struct event_row *event, const struct expected *expected)
{
    return period_has(expected->period, event->time_ns) && (expected->event == 0 || event->type == expected->event) &&
           (*expected->path == '\0' || bytes_equal(record_octets(record, event->path), bytes_of(expected->path)));
}

static bool sets_watch(const struct record *record, const struct operation_row *row, const struct expected *expected)
{
    bool is_set = row->outcome == OUTCOME_OK || (row->opcode == OP_EXISTS && row->error == ZNONODE);
    if (!(row->watch || row->opcode == OP_ADD_WATCH) || !is_set || row->returned_ns > expected->period.until_ns) {
        return false;
    }
    g_autofree char *path = record_copy(record, row->path);
    return expected_is_watched_by(expected, path,
                                  row->opcode == OP_ADD_WATCH && row->flags == ADD_WATCH_PERSISTENT_RECURSIVE);
}

/* Returns the client's last operation that set a watch on the path in time, or -1. */
static int64_t last_watch(const struct record *record, int32_t client, const struct expected *expected)
{
    EACH_OPERATION_BACKWARDS (row, record, ANY_KIND, client, ANY_TIME) {
        if (sets_watch(record, row, expected)) {
            return index_of_operation(record, row);
        }
    }
    return -1;
}

/* A server compares a watch that is set again only with the znode as it is then. */
static void add_gap(GString *harm, const struct record *record, const struct effects *effects,
                    const struct operation_row *watch, const struct effect *change)
{
    g_autofree char *path = record_copy(record, watch->path);
    EACH_SESSION (state, record, KINDS(SESSION_CONNECTED), ANY_NODE, since_ns(change->applied->time_ns)) {
        if (state->session != watch->session) {
            continue;
        }
        const struct znode_life life = znode_life_until(effects, path, state->time_ns);
        if (watch->opcode == OP_ADD_WATCH || (watch->error == ZNONODE && !znode_life_lasts(&life))) {
            g_string_append_printf(harm, " The client got a new connection at %.3f s, and set its watch again. %s",
                                   (double)state->time_ns / 1e9,
                                   watch->opcode == OP_ADD_WATCH
                                       ? "A persistent watch does not report what it has missed."
                                       : "By then the znode was absent as before, so the server saw no change.");
        }
        return;
    }
}

/* Tells the first change of a watched znode that had no event, and why.  `last` is the last event, or NULL.  Returns
 * the index of the change's call, or -1. */
static int64_t add_unseen_change(GString *harm, const struct record *record, const struct operation_row *watch,
                                 const struct event_row *last, int64_t until_ns)
{
    struct effects effects;
    effects_init(&effects, record);
    g_autofree char *path = record_copy(record, watch->path);
    bool has_fired = last != NULL && last->seq > watch->returned_seq;
    const struct effect *next = NULL, *end = g_hash_table_lookup(effects.by_closed_session, &watch->session);
    for (guint i = 0; i < effects.changes->len && next == NULL; i++) {
        const struct znode_change *change = &g_array_index(effects.changes, struct znode_change, i);
        bool is_later = change->effect->zxid > watch->zxid && (!has_fired || change->effect->proposed->seq > last->seq);
        next = is_later && change->effect->applied->time_ns <= until_ns && g_str_equal(change->path, path)
                   ? change->effect
                   : NULL;
    }
    bool is_gone = end != NULL && end->call == NULL && end->proposed->time_ns <= until_ns;
    if (next != NULL) {
        const struct session_row *state = session_of_client(record, watch->client, next->applied->time_ns);
        is_gone = (end != NULL && end->zxid < next->zxid) ||
                  (state != NULL && (state->session != watch->session || state->state == SESSION_EXPIRED));
        g_string_append_printf(harm, " %s changed at %.3f s.", path, (double)next->applied->time_ns / 1e9);
    }
    const struct znode_change *between = last == NULL || has_fired || watch->opcode == OP_ADD_WATCH
                                             ? NULL
                                             : znode_life_at(&effects, path, watch->zxid).last;
    if (next == NULL && between != NULL && last->zxid > 0 && between->effect->zxid > last->zxid) {
        next = between->effect;
        g_string_append_printf(
            harm,
            " A watch fires only once. %s changed again at %.3f s, before the client set its next watch at %.3f s.",
            path, (double)next->applied->time_ns / 1e9, (double)watch->returned_ns / 1e9);
    } else if (has_fired && watch->opcode != OP_ADD_WATCH) {
        g_string_append(harm, " A watch fires only once, and this one was not set again.");
    } else if (is_gone) {
        session_add_end(g_string_append(harm, " A watch ends with its session."), record, watch->session, 0);
    } else if (next != NULL && !has_fired) {
        add_gap(harm, record, &effects, watch, next);
    }
    int64_t call = next == NULL ? -1 : next->call - &g_array_index(record->operations, struct operation_row, 0);
    effects_clear(&effects);
    return call;
}

static void add_change_of_event(GString *harm, const struct record *record, const struct event_row *event)
{
    struct effects effects;
    effects_init(&effects, record);
    g_autofree char *path = record_copy(record, event->path);
    struct znode_life life = znode_life_at(&effects, path, event->zxid);
    if (life.made != NULL && (life.end != NULL ? life.end : life.last->effect)->zxid == event->zxid) {
        znode_add_life(harm, record, &life, path, znode_life_lasts(&life));
    }
    effects_clear(&effects);
}

static void judge_events(const struct expected *expected, int32_t client, struct report *report)
{
    const struct record *record = report->record;
    g_autoptr(GString) meant = g_string_new(NULL);
    g_autoptr(GString) others = g_string_new(NULL);
    const struct event_row *last = NULL, *excess = NULL;
    guint count = 0, other_count = 0;
    for (guint i = 0; i < record->events->len; i++) {
        const struct event_row *event = &g_array_index(record->events, struct event_row, i);
        if (event->client != client || event->type == EVENT_NONE) {
            continue;
        }
        bool is_one = is_meant(record, event, expected);
        g_autofree char *path = record_copy(record, event->path);
        g_autofree char *what = g_strjoin(" ", event_type_name(event->type), path, NULL);
        tell(is_one ? meant : others, is_one ? count++ : other_count++, what, event->time_ns);
        last = is_one ? event : last;
        bool are_many =
            expected->relation <= RELATION_EQUAL && count >= expected->bound && !expected_is_kept_by(expected, count);
        excess = excess == NULL && are_many ? last : excess;
    }
    int64_t watch = last_watch(record, client, expected);
    if (watch < 0 && count == 0) {
        report->unknown =
            "this client set no watch there in time; 'exists PATH watch' sets one even on a missing znode";
        return;
    }
    g_autofree char *seen = count > 1         ? g_strdup_printf("%u: %s", count, meant->str)
                            : count == 1      ? g_strdup(meant->str)
                            : other_count > 0 ? g_strdup_printf("none, but %s", others->str)
                                              : g_strdup("no event");
    bool is_met = expected_is_kept_by(expected, count);
    bool are_few = !is_met && watch >= 0 && expectation_is_short(expected, count);
    g_autoptr(GString) harm =
        harm_of(report, client, are_few && count > 0 ? "got only" : "got", count > 0 ? meant->str : "no such event");
    if (!is_met && excess != NULL) {
        add_change_of_event(harm, record, excess);
    }
    int64_t until_ns = MIN(expected->period.until_ns, record->run.simulated_ns);
    int64_t unseen = are_few ? add_unseen_change(harm, record, record_operation_at(record, watch), last, until_ns) : -1;
    struct finding *finding = expectation_conclude(report, is_met, EXPECTATION_MISSED, seen, harm->str);
    if (finding != NULL) {
        finding->trait = are_few ? "too few" : "too many";
    }
    if (finding != NULL && last != NULL) {
        finding_event(finding, excess != NULL ? excess : last);
    } else if (finding != NULL) {
        finding_operation(finding, watch);
    }
    if (finding != NULL && unseen >= 0) {
        finding_operation(finding, unseen);
        finding_blame(finding, "no such event follows");
    }
    if (finding != NULL) {
        finding->harm_ns = excess != NULL ? excess->time_ns : until_ns;
        finding_path(finding, bytes_of(expected->path));
    }
}

/* ---- states ---- */

struct state {
    const char *name;
    int64_t since_ns;
};

static void enter(GArray *states, const char *name, int64_t time_ns)
{
    if (name != NULL && strcmp(g_array_index(states, struct state, states->len - 1).name, name) != 0) {
        g_array_append_vals(states, &(struct state){name, time_ns}, 1);
    }
}

/* Returns NULL if the observation changes nothing. */
static const char *role_after(const struct observation *said)
{
    switch ((int)said->type) {
    case OBSERVE_LOOKING:
    case OBSERVE_STEPPED_DOWN:
        return "looking";
    case OBSERVE_ESTABLISHED:
        return "leader";
    case OBSERVE_FOLLOWING:
        return said->following.is_observer != 0 ? "observer" : "follower";
    case OBSERVE_SERVES_ALONE:
        return "standalone";
    default:
        return NULL;
    }
}

static void enter_sessions(GArray *states, const struct record *record, int32_t node, guint *next, uint64_t seq)
{
    for (; *next < record->sessions->len; ++*next) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, *next);
        if (row->seq > seq) {
            return;
        }
        enter(states, row->client == node ? session_state_name(row->state) : NULL, row->time_ns);
    }
}

/* Returns a new array of struct state, in their order. */
static GArray *states_of(const struct record *record, int32_t node, const char *first)
{
    GArray *states = g_array_new(FALSE, FALSE, sizeof(struct state));
    struct timeline *timeline = timeline_new(record, TIMELINE_NODES);
    struct timeline_step step;
    guint session = 0;
    g_array_append_vals(states, &(struct state){first, 0}, 1);
    while (timeline_next(timeline, &step)) {
        enter_sessions(states, record, node, &session, step.seq);
        if (step.node == node && step.said != NULL) {
            enter(states, role_after(&step.said->observation), step.time_ns);
        } else if (step.node == node && timeline->nodes[node].end != NULL) {
            enter(states, "down", step.time_ns);
        } else if (step.node == node && step.fault->kind == FAULT_RESTART) {
            enter(states, first, step.time_ns);
        }
    }
    enter_sessions(states, record, node, &session, UINT64_MAX);
    timeline_free(timeline);
    return states;
}

/* Tells the exit that has led to this state.  A supervisor may have started the node again since. */
static void add_exit(GString *harm, const struct record *record, int32_t node, const GArray *states,
                     const struct state *state)
{
    int64_t from_ns = state > &g_array_index(states, struct state, 0) ? state[-1].since_ns : 0;
    const struct fault_row *end = last_fault(record, KINDS(FAULT_EXIT), node, between_ns(from_ns, state->since_ns));
    if (end != NULL) {
        g_autofree char *words = record_copy(record, exit_words(record, end));
        g_string_append_printf(harm, " It had ended itself at %.3f s: %s", (double)end->time_ns / 1e9, words);
    }
}

static void judge_states(const struct expected *expected, int32_t node, struct report *report)
{
    bool is_server = g_array_index(report->record->nodes, struct node_row, node).is_server;
    g_autoptr(GArray) states = states_of(report->record, node, is_server ? "looking" : "connecting");
    int64_t end_ns = report->record->run.simulated_ns;
    bool is_lasting = expected->kind == EXPECTED_IS;
    const struct period period =
        is_lasting && !expected->has_period ? (struct period){end_ns, end_ns} : expected->period;
    g_autoptr(GString) seen = g_string_new(NULL);
    const struct state *decisive = NULL, *state = NULL;
    for (guint i = 0, told = 0; i < states->len && g_array_index(states, struct state, i).since_ns <= period.until_ns;
         i++) {
        state = &g_array_index(states, struct state, i);
        bool is_over = i + 1 < states->len && state[1].since_ns <= period.from_ns;
        bool is_named = strcmp(state->name, expected->state) == 0;
        bool decides = is_lasting ? !is_over && is_named == expected->is_negated
                                  : i > 0 && is_named && state->since_ns >= period.from_ns;
        decisive = decisive == NULL && decides ? state : decisive;
        if (!is_over) {
            tell(seen, told++, state->name, state->since_ns);
        }
    }
    if (decisive != NULL) {
        tell(g_string_truncate(seen, 0), 0, decisive->name, decisive->since_ns);
    }
    bool is_met = (decisive != NULL) == (!is_lasting && !expected->is_negated);
    state = decisive != NULL ? decisive : state;
    g_autoptr(GString) harm = harm_of(report, node, "became", seen->str);
    if (!is_met && state != NULL && g_str_equal(state->name, session_state_name(SESSION_EXPIRED))) {
        const struct session_row *session = session_of_client(report->record, node, state->since_ns);
        session_add_end(harm, report->record, session == NULL ? 0 : session->session, 0);
    } else if (!is_met && state != NULL) {
        add_exit(harm, report->record, node, states, state);
    }
    g_string_prepend(seen, "it became ");
    struct finding *finding = expectation_conclude(report, is_met, EXPECTATION_MISSED, seen->str, harm->str);
    if (finding != NULL && state != NULL) {
        finding->harm_ns = decisive != NULL ? MAX(decisive->since_ns, period.from_ns) : MIN(period.until_ns, end_ns);
        finding_moment(finding, node, state->since_ns, "becomes %s", state->name);
    }
}

void node_expectation_judge(const struct expected *expected, struct report *report)
{
    int32_t node = node_of(report->record, expected);
    if (node < 0) {
        report->unknown = "the run has no such node";
    } else if (expected->kind == EXPECTED_EVENTS) {
        judge_events(expected, node, report);
    } else {
        judge_states(expected, node, report);
    }
}
