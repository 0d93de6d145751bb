/* The steps of a lesson in which a recipe or a node of an own protocol says what it does. */
#include "checker/history/history.h"
#include "checker/subjects/fences.h"
#include "plots/diagram/diagram.h"
#include "plots/diagram/happenings.h"
#include "plots/lesson/lesson_builder.h"
#include "protocol/recipes/strawman.h"
#include "sim/record/observation_info.h"
#include "sim/record/steps.h"

#define BOXES_MAX 1000U

/* What the story of a node has come to. */
struct application {
    const struct message_row *heard; /* last, from another node */
    bool has_session, is_connected, holds;
    bool has_expired; /* its session */
};

struct telling {
    struct lesson_builder *builder;
    struct application *nodes;
    GHashTable *fences;
    int64_t newest; /* the token that the last box of the resource shows */
    guint holders;
    GHashTable *latest_users; /* has, for the resource of each group, the node with the highest token */
    bool has_queue;           /* of sequential znodes */
    int64_t lease_ns;         /* is the length of a lease, or 0 without any */
    enum strawman_variant lease;

    /* One client gives a lock up and takes it again, while nothing else happens.  These are not told yet. */
    const struct observation_row *released, *retaken;
    guint rounds;
};

/* What the violation cites is a key step. */
static struct proposal step_at(const struct lesson_builder *builder, const struct observation_row *said,
                               enum weight weight)
{
    for (guint i = 0; builder->finding != NULL && i < builder->finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(builder->finding, i);
        if (evidence->kind == EVIDENCE_OBSERVATION && record_observation_at(builder->record, evidence->row) == said) {
            weight = WEIGHT_KEY;
        }
    }
    return step_of(said, weight);
}

/* ---- locks and elections ---- */

static void tell_access(struct telling *telling, const struct observation_row *said, int64_t newest)
{
    struct lesson_builder *builder = telling->builder;
    guint own = fences_token_number(builder->lesson->tokens, said->accessed.token),
          highest = fences_token_number(builder->lesson->tokens, newest);
    bool is_stale = newest > said->accessed.token;
    void *group = GINT_TO_POINTER((int)said->any_hold.group);
    int32_t latest_user = GPOINTER_TO_INT(g_hash_table_lookup(telling->latest_users, group));
    g_hash_table_insert(telling->latest_users, group, GINT_TO_POINTER(is_stale ? latest_user : said->node));
    /* The lesson about two holders has no such resource: that is its cure. */
    if (builder->finding != NULL && builder->finding->guarantee == GUARANTEE_MUTUAL_EXCLUSION &&
        !builder->order->is_price) {
        if (is_stale) {
            propose(builder, step_of(said, WEIGHT_KEY),
                    WHO
                    " goes on using the resource, although %s has used it since with a later lock. Nothing stops it.",
                    words_of_node(builder, latest_user));
        }
        return;
    }
    if (is_stale) {
        builder->has_refusal = true;
        propose(builder, step_of(said, WEIGHT_KEY),
                WHO " still uses token %u. Each new lock has a higher one, and %s has already come with %u. A resource "
                    "that compares tokens therefore refuses the access.",
                own, words_of_node(builder, latest_user), highest);
    }
    if ((is_stale || newest != telling->newest) && builder->lesson->boxes->len < BOXES_MAX) {
        const char *items[] = {words_of(builder, "highest token: %u", highest),
                               words_of(builder, "%s %s, token %u", is_stale ? "refuses" : "accepts",
                                        words_of_node(builder, said->node), own),
                               NULL};
        const struct lesson_box box = {said->time_ns, true, is_stale, g_strdup("The resource"),
                                       g_strdupv((char **)(uintptr_t)items)};
        g_array_append_val(builder->lesson->boxes, box);
    }
    if (builder->lesson->boxes->len == BOXES_MAX) { /* or else the last one would stay */
        g_array_append_vals(builder->lesson->boxes, &(struct lesson_box){said->time_ns, .is_resource = true}, 1);
    }
    telling->newest = is_stale ? 0 : newest;
}

static void tell_hold(const struct telling *telling, const struct observation_row *said)
{
    struct lesson_builder *builder = telling->builder;
    const struct application *node = &telling->nodes[said->node];
    const char *deed = said->type == OBSERVE_LEADING ? "leads" : "takes the lock";
    struct proposal step = step_at(builder, said, said->type == OBSERVE_LEADING ? WEIGHT_HIGH : WEIGHT_USUAL);
    const struct message_row *grant = message_that_prompted(builder->record, said->seq);
    const bool is_timed = timer_that_prompted(builder->record, said->seq, TIMER_NONE) != NULL;
    guint token = fences_token_number(builder->lesson->tokens, said->any_hold.token);
    if (said->type == OBSERVE_ACQUIRED && said->acquired.limit != 1) {
        propose(builder, step, WHO " take" S " the lock, which %s may hold at once.",
                said->acquired.limit == 0 ? "any number of readers"
                                          : words_of(builder, "%" G_GINT64_FORMAT " clients", said->acquired.limit));
    } else if (node->has_session) {
        propose(builder, step, WHO " %s, so it %s%s.",
                telling->has_queue ? "is told that it is first in the queue" : "is the first to create the znode", deed,
                token == 0 || said->type == OBSERVE_LEADING ? "" : words_of(builder, ", with token %u", token));
    } else if (telling->lease_ns > 0 && grant != NULL) {
        propose(builder, step, "%s grants " WHO " a lease of %s, so " WHO " leads. Each counts it on its own clock.",
                words_of_node(builder, grant->from), words_of_duration(builder, telling->lease_ns));
    } else if (telling->lease_ns > 0 && is_timed) {
        propose(builder, step, WHO " has had no request to renew the lease for %s by its clock, so it takes over.",
                words_of_duration(builder, telling->lease_ns));
    } else if (is_timed && node->heard != NULL) {
        propose(builder, step, WHO " has heard nothing from %s for %s, so it takes that node for dead and %s.",
                words_of_node(builder, node->heard->from),
                words_of_duration(builder, said->time_ns - node->heard->delivered_ns), deed);
    } else {
        propose(builder, step, WHO " %s.", deed);
    }
}

static void tell_release(const struct telling *telling, const struct observation_row *said)
{
    const struct application *node = &telling->nodes[said->node];
    const char *deed = said->type == OBSERVE_RESIGNED ? "stops leading" : "gives the lock up";
    bool is_forced = node->has_session && !node->is_connected;
    if (telling->lease_ns > 0 && !node->has_session) {
        propose(telling->builder, step_at(telling->builder, said, WEIGHT_HIGH),
                "By the clock of " WHO ", %s without a renewal, so it stops leading.",
                telling->lease == STRAWMAN_CAUTIOUS_LEASE ? "two thirds of the lease have passed"
                                                          : "the lease has run out");
        return;
    }
    propose(telling->builder, step_at(telling->builder, said, is_forced ? WEIGHT_HIGH : WEIGHT_USUAL), WHO " %s%s.",
            deed,
            !is_forced ? node->has_session && said->type == OBSERVE_RELEASED ? ", because " ITS " work is done" : ""
            : node->has_expired ? ", because its session has expired"
                                : ", because without a connection it cannot know that its session lives");
}

static void end_rounds(struct telling *telling)
{
    struct lesson_builder *builder = telling->builder;
    if (telling->rounds > 0) {
        guint token = fences_token_number(builder->lesson->tokens, telling->retaken->any_hold.token);
        propose(builder, step_of(telling->retaken, builder->finding != NULL ? WEIGHT_HIGH : WEIGHT_USUAL),
                WHO " gives the lock up and takes it again%s%s.",
                telling->rounds == 1 ? "" : words_of(builder, ", %u times", telling->rounds),
                token == 0 ? "" : words_of(builder, ". Its token is now %u", token));
    }
    if (telling->released != NULL) {
        propose(builder, step_of(telling->released, WEIGHT_USUAL),
                WHO " gives the lock up, because " ITS " work is done.");
    }
    telling->released = telling->retaken = NULL;
    telling->rounds = 0;
}

/* Returns whether the observation goes on with such rounds, or may begin them. */
static bool continues_rounds(struct telling *telling, const struct observation_row *said)
{
    const struct observation_row *last = telling->released != NULL ? telling->released : telling->retaken;
    const struct application *node = &telling->nodes[said->node];
    bool is_usual = node->is_connected && !telling->builder->shares_lock &&
                    step_at(telling->builder, said, WEIGHT_USUAL).weight == WEIGHT_USUAL;
    if (last != NULL && (last->node != said->node || !is_usual)) {
        end_rounds(telling);
    }
    if (is_usual && said->type == OBSERVE_RELEASED) {
        telling->released = said;
    } else if (is_usual && said->type == OBSERVE_ACQUIRED && telling->released != NULL) {
        telling->released = NULL;
        telling->retaken = said;
        telling->rounds++;
    }
    return telling->released == said || telling->retaken == said;
}

/* A holder that has crashed never says that it gives up, so the holders alone do not tell. */
static bool has_to_wait(const struct record *record, const struct observation_row *wish)
{
    const struct observation_row *end = record_observation_at(record, record->observations->len);
    for (const struct observation_row *said = wish; said < end && said->time_ns < wish->time_ns + AT_ONCE_NS / 3;
         said++) {
        if (said->node == wish->node && (said->type == OBSERVE_ACQUIRED || said->type == OBSERVE_LEADING)) {
            return false;
        }
    }
    return true;
}

/* Returns false if it is no observation of a lock or an election. */
static bool tell_of_holders(struct telling *telling, const struct observation_row *said)
{
    struct lesson_builder *builder = telling->builder;
    struct application *node = &telling->nodes[said->node];
    int64_t newest = fences_follow(telling->fences, said);
    bool takes = said->type == OBSERVE_ACQUIRED || said->type == OBSERVE_LEADING;
    bool gives = said->type == OBSERVE_RELEASED || said->type == OBSERVE_RESIGNED;
    if (takes || gives) {
        if (!continues_rounds(telling, said)) {
            (takes ? tell_hold : tell_release)(telling, said);
        }
    } else if (said->type == OBSERVE_NOTIFIED) {
        propose(builder, step_at(builder, said, WEIGHT_USUAL),
                WHO " wake" S " up, because the znode that " IT " watch" AS("es", "") " is gone.");
    } else if (said->type == OBSERVE_WAITING && telling->holders > 0 && has_to_wait(builder->record, said)) {
        propose(builder, step_at(builder, said, WEIGHT_DETAIL), WHO " want" S " " ITS " turn, and must wait.");
    } else if (newest != 0) {
        tell_access(telling, said, newest);
    }
    telling->holders += (guint)(takes && !node->holds) - (guint)(gives && node->holds);
    node->holds = takes || (node->holds && !gives);
    return takes || gives || said->type == OBSERVE_NOTIFIED || said->type == OBSERVE_WAITING ||
           said->type == OBSERVE_ACCESSED;
}

/* ---- what only its author understands ---- */

static void tell_said(const struct telling *telling, const struct observation_row *said)
{
    struct lesson_builder *builder = telling->builder;
    const struct record *record = builder->record;
    const struct message_row *heard = message_that_prompted(record, said->seq);
    const int64_t timeout_ns = (int32_t)said->type < OBSERVE_PLUGIN_FIRST
                                   ? -1
                                   : step_delay_ns(record, timer_that_prompted(record, said->seq, TIMER_NONE));
    struct own_states states = own_states_of(record);
    bool is_state = states.count > 0 && (int32_t)said->type >= states.first;
    const char *words = words_taken(builder, diagram_describe_observation(record, &said->observation));
    const char *deed = words_of(builder, is_state ? "become" S " %s" : "report" S " “%s”", words);
    struct proposal step = step_at(builder, said,
                                   is_state           ? WEIGHT_HIGH
                                   : states.count > 0 ? WEIGHT_DETAIL
                                                      : WEIGHT_USUAL);
    step.weight = is_state && (int32_t)said->type < states.first + states.count - 1 ? WEIGHT_USUAL : step.weight;
    if (timeout_ns >= 0) {
        propose(builder, step, "A timer of " WHO " fires %s after it was armed, so " IT " %s.",
                words_of_duration(builder, timeout_ns), deed);
    } else if (heard != NULL && !telling->nodes[said->node].has_session) {
        propose(builder, step, WHO " get" S " “%s” from %s, so " IT " %s.",
                words_taken(builder, g_strdup(diagram_name_message(record, heard))),
                words_of_node(builder, heard->from), deed);
    } else {
        propose(builder, step, WHO " %s.", deed);
    }
}

/* An application is told of its session in the step in which it reacts, but the record may have the reaction first. */
static void follow_sessions(const struct telling *telling, guint *next, int64_t until_ns)
{
    const GArray *sessions = telling->builder->record->sessions;
    for (; *next < sessions->len && g_array_index(sessions, struct session_row, *next).time_ns <= until_ns; ++*next) {
        const struct session_row *row = &g_array_index(sessions, struct session_row, *next);
        struct application *node = &telling->nodes[row->client];
        node->has_session = true;
        node->is_connected = session_state_is_connected((enum session_state)row->state);
        node->has_expired = row->state == SESSION_EXPIRED || (node->has_expired && !node->is_connected);
    }
}

void tell_applications(struct lesson_builder *builder)
{
    const struct record *record = builder->record;
    g_autoptr(GArray) happenings = happenings_of(record);
    g_autoptr(GHashTable) fences = fences_new();
    g_autofree struct application *nodes = g_new0(struct application, record->nodes->len + 1);
    g_autoptr(GHashTable) latest_users = g_hash_table_new(NULL, NULL);
    struct telling telling = {builder, nodes, fences, .latest_users = latest_users};
    for (guint i = 0; i < builder->effects.changes->len; i++) {
        telling.has_queue |=
            operation_is_sequential(g_array_index(builder->effects.changes, struct znode_change, i).part);
    }
    for (guint i = 0; i < builder->order->scenario->workloads->len; i++) {
        const struct workload_setting *setting =
            &g_array_index(builder->order->scenario->workloads, struct workload_setting, i);
        if (setting->kind == WORKLOAD_STRAWMAN && setting->variant != STRAWMAN_HEARTBEAT) {
            telling.lease = (enum strawman_variant)setting->variant;
            telling.lease_ns = setting->value[PARAMETER_THINK];
        }
    }
    for (guint i = 0, session = 0; i < happenings->len; i++) {
        const struct happening *what = &g_array_index(happenings, struct happening, i);
        if (what->kind == HAPPENING_FAULT) {
            end_rounds(&telling);
        }
        if (what->kind == HAPPENING_ARRIVED) {
            const struct message_row *message = record_message_at(record, what->row);
            nodes[message->to].heard = message->from != message->to ? message : nodes[message->to].heard;
        }
        const struct observation_row *said =
            what->kind == HAPPENING_SAID ? record_observation_at(record, what->row) : NULL;
        if (said == NULL || record_node_at(record, said->node)->is_server ||
            builder->order->scenario->commit.means == COMMIT_BY_SITES) {
            continue;
        }
        follow_sessions(&telling, &session, said->time_ns);
        if (!tell_of_holders(&telling, said) && observation_class(said->type) == OBSERVATION_EVENT) {
            tell_said(&telling, said);
        }
    }
    end_rounds(&telling);
}
