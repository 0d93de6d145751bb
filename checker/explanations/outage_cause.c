#include "checker/explanations/outage_cause.h"

#include <string.h>

#include "checker/explanations/disconnection.h"
#include "checker/finding.h"
#include "sim/record/queries.h"
#include "sim/timing/setting.h"

#define FLIGHT_NS (500 * (int64_t)NS_PER_MS)
#define SHARE_TOLD 5 /* a cause is told if it accounts for a fifth of the outage */
#define BRIEF_NS (10 * (int64_t)NS_PER_MS)
#define UNEXPLAINED "the history does not show why"
#define TOO_LONG "a message above jute.maxbuffer ended a connection"
#define NO_WRITE "no client had a write under way"
#define NO_REQUEST "no request was under way"
#define CONNECTING "no waiting client had a connection"
#define PAUSING "a client pauses before each attempt to connect"
#define PAUSING_OR_WAITING "clients paused between attempts to connect, or waited for a server that did not answer"

struct part {
    struct obstacle obstacle;
    int64_t length_ns;
};

struct tally_of_causes {
    GArray *parts; /* struct part, in the order in which they began */
    const struct outage *outage;
    GArray *phases;
    GArray *expiries, *running; /* struct expiry: all of the outage, and those whose wait goes on */
    guint next_expiry, next_wait;
    int64_t *waits_until_ns; /* by node: the latest end of the waits before that one */
    int64_t first_ns;        /* when the first obstacle came */
    int64_t blocked_ns;      /* with an obstacle */
    int64_t connecting_ns;   /* without one, while no waiting client had a connection */
    bool connects_in_fault;  /* a fault went on during that time, so an attempt may have got no answer */
    bool has_rival;          /* without one, a fault went on whose effect on an own protocol is not known */
};

static struct part *part_at(const struct tally_of_causes *tally, guint index)
{
    return &g_array_index(tally->parts, struct part, index);
}

/* Takes the obstacle over. */
static void add_part(struct tally_of_causes *tally, struct obstacle *obstacle, int64_t length_ns)
{
    for (guint i = 0; i < tally->parts->len; i++) {
        if (strcmp(part_at(tally, i)->obstacle.text->str, obstacle->text->str) == 0) {
            part_at(tally, i)->length_ns += length_ns;
            obstacle_clear(obstacle);
            return;
        }
    }
    struct part part = {*obstacle, length_ns};
    g_array_append_val(tally->parts, part);
}

static bool all_are_connecting(const struct timeline *timeline, const struct outage *outage)
{
    for (guint node = 0; node < timeline->record->nodes->len; node++) {
        if (outage->asks[node] && timeline->nodes[node].server >= 0) {
            return false;
        }
    }
    return !outage->is_of_users && timeline->record->sessions->len > 0;
}

static bool is_under_lasting_fault(const struct timeline *timeline, const struct outage *outage)
{
    bool is = timeline->links.hold != NULL;
    for (guint a = 0; a < timeline->record->nodes->len && !is; a++) {
        const struct node_condition *node = &timeline->nodes[a];
        is = node->end != NULL || node->is_paused || node->is_slow || node->is_full ||
             MAX(node->stalled_until_ns, node->held_until_ns) > outage->from_ns;
        for (guint b = 0; b < timeline->record->nodes->len && !is; b++) {
            is = links_state(&timeline->links, a, b) != 0;
        }
    }
    return is;
}

/* Whether some fault is at work, whatever it does. */
static bool is_disturbed(const struct timeline *timeline, const struct outage *outage)
{
    return (timeline->upset != NULL && timeline->upset->time_ns >= outage->from_ns - FLIGHT_NS) ||
           is_under_lasting_fault(timeline, outage);
}

static void clear_phase(void *phase)
{
    g_free(((struct outage_phase *)phase)->text);
}

/* A brief phase becomes a part of the next one. */
static void add_phase(GArray *phases, const char *text, const struct obstacle *obstacle, int64_t from_ns,
                      int64_t until_ns)
{
    while (phases->len > 0) {
        struct outage_phase *last = &g_array_index(phases, struct outage_phase, phases->len - 1);
        if (g_str_equal(last->text, text)) {
            last->until_ns = until_ns;
            return;
        }
        if (last->until_ns - last->from_ns >= BRIEF_NS) {
            break;
        }
        from_ns = last->from_ns;
        g_array_set_size(phases, phases->len - 1);
    }
    const struct outage_phase phase = {from_ns, until_ns, g_strdup(text), obstacle->quote, obstacle->first_clause};
    g_array_append_val(phases, phase);
}

static void follow_expiries(struct tally_of_causes *tally, int64_t now_ns)
{
    for (; tally->next_expiry < tally->expiries->len &&
           g_array_index(tally->expiries, struct expiry, tally->next_expiry).from_ns <= now_ns;
         tally->next_expiry++) {
        g_array_append_val(tally->running, g_array_index(tally->expiries, struct expiry, tally->next_expiry));
    }
    for (guint i = tally->running->len; i-- > 0;) {
        if (g_array_index(tally->running, struct expiry, i).said->time_ns <= now_ns) {
            g_array_remove_index(tally->running, i);
        }
    }
}

/* Takes in the waits that have begun by then.  Returns when the next one begins. */
static int64_t follow_waits(struct tally_of_causes *tally, int64_t now_ns)
{
    const GArray *waits = tally->outage->waits;
    for (; tally->next_wait < waits->len; tally->next_wait++) {
        const struct client_wait *wait = &g_array_index(waits, struct client_wait, tally->next_wait);
        if (wait->from_ns > now_ns) {
            return wait->from_ns;
        }
        tally->waits_until_ns[wait->client] = MAX(tally->waits_until_ns[wait->client], wait->until_ns);
    }
    return RECORD_NEVER;
}

/* An outage goes on while the clients that have a connection have not made their next request. */
static void add_free_stretch(struct tally_of_causes *tally, const struct timeline *timeline,
                             const struct obstacle *none, struct period stretch)
{
    const struct outage *outage = tally->outage;
    const bool has_sessions = !outage->is_of_users && timeline->record->sessions->len > 0;
    for (int64_t from_ns = stretch.from_ns, until_ns; from_ns < stretch.until_ns; from_ns = until_ns) {
        until_ns = MIN(stretch.until_ns, follow_waits(tally, from_ns));
        bool waits = false, is_connected = !has_sessions;
        for (guint node = 0; node < timeline->record->nodes->len; node++) {
            if (outage->asks[node] && tally->waits_until_ns[node] > from_ns) {
                waits = true;
                is_connected |= timeline->nodes[node].server >= 0;
                until_ns = MIN(until_ns, tally->waits_until_ns[node]);
            }
        }
        const char *pause = outage->is_of_writes ? NO_WRITE : NO_REQUEST;
        add_phase(tally->phases, !waits ? pause : is_connected ? UNEXPLAINED : CONNECTING, none, from_ns, until_ns);
    }
}

static void add_stretch(struct tally_of_causes *tally, const struct timeline *timeline, int64_t from_ns,
                        int64_t until_ns)
{
    follow_expiries(tally, from_ns);
    struct obstacle obstacle = obstacle_at(timeline, tally->outage, tally->running, from_ns);
    bool is_connecting = obstacle.name == NULL && all_are_connecting(timeline, tally->outage);
    if (obstacle.name != NULL) {
        add_phase(tally->phases, obstacle.text->str, &obstacle, from_ns, until_ns);
    } else if (is_connecting || tally->outage->waits == NULL) {
        add_phase(tally->phases, is_connecting ? CONNECTING : UNEXPLAINED, &obstacle, from_ns, until_ns);
    } else {
        add_free_stretch(tally, timeline, &obstacle, (struct period){from_ns, until_ns});
    }
    if (obstacle.name == NULL) {
        tally->connecting_ns += is_connecting ? until_ns - from_ns : 0;
        tally->connects_in_fault |= is_connecting && is_under_lasting_fault(timeline, tally->outage);
        tally->has_rival |= tally->outage->is_of_users && is_disturbed(timeline, tally->outage);
        obstacle_clear(&obstacle);
        return;
    }
    tally->first_ns = MIN(tally->first_ns, from_ns);
    tally->blocked_ns += until_ns - from_ns;
    add_part(tally, &obstacle, until_ns - from_ns);
}

/* Obstacles must fill nearly all of the outage, or else it must come and go with them: one that merely falls into a wait
 * is not its cause.  A request may be under way when the first comes, and TCP waits up to as long again afterwards. */
static bool is_explained(const struct tally_of_causes *tally, int64_t length_ns)
{
    bool comes_and_goes =
        tally->parts->len > 0 && tally->first_ns - tally->outage->from_ns <= FLIGHT_NS && tally->outage->has_ended;
    return tally->blocked_ns > length_ns - length_ns / SHARE_TOLD ||
           (comes_and_goes && !tally->has_rival && tally->blocked_ns + tally->connecting_ns >= length_ns / 3);
}

/* The library pauses before each attempt to connect.  A longer time without a connection needs another cause. */
static bool is_reconnecting(const struct tally_of_causes *tally, int64_t length_ns)
{
    bool is = tally->outage->has_ended && tally->connecting_ns >= length_ns / SHARE_TOLD &&
              tally->blocked_ns + tally->connecting_ns > length_ns - length_ns / SHARE_TOLD;
    for (guint i = 0; i < tally->phases->len; i++) {
        const struct outage_phase *phase = &g_array_index(tally->phases, struct outage_phase, i);
        is &= !g_str_equal(phase->text, CONNECTING) ||
              phase->until_ns - phase->from_ns <= setting_info(SETTING_RECONNECT_PAUSE)->most;
    }
    return is;
}

static const struct part *main_part(const struct tally_of_causes *tally)
{
    const struct part *longest = part_at(tally, 0);
    for (guint i = 1; i < tally->parts->len; i++) {
        longest = part_at(tally, i)->length_ns > longest->length_ns ? part_at(tally, i) : longest;
    }
    return longest;
}

static void tell(GString *text, const char *words, int64_t part_ns, int64_t length_ns)
{
    g_string_append_printf(text, "%s%s", text->len > 0 ? "; " : "", words);
    if (part_ns <= length_ns - length_ns / SHARE_TOLD) {
        g_string_append_printf(text, " (%.3f s)", (double)part_ns / 1e9);
    }
}

static void tell_if_long(GString *text, const char *words, int64_t part_ns, int64_t length_ns)
{
    if (part_ns >= length_ns / SHARE_TOLD) {
        tell(text, words, part_ns, length_ns);
    }
}

/* `cause` is the beginning if no obstacle explains the outage. */
static char *explain(const struct tally_of_causes *tally, const struct part *longest, const char *cause,
                     int64_t length_ns)
{
    GString *text = g_string_new(cause);
    int64_t others_ns = 0;
    g_autoptr(GString) told = g_string_new(NULL);
    for (guint i = 0; longest != NULL && i < tally->parts->len; i++) {
        const struct part *part = part_at(tally, i);
        if (part == longest || part->length_ns >= length_ns / SHARE_TOLD) {
            g_autofree char *words = obstacle_text_once(part->obstacle.text->str, part->obstacle.quote, told);
            tell(text, words, part->length_ns, length_ns);
        } else {
            others_ns += part->length_ns;
        }
    }
    tell_if_long(text, "shorter faults and elections", others_ns, length_ns);
    tell_if_long(text, CONNECTING, tally->connecting_ns, length_ns);
    return g_string_free(text, FALSE);
}

struct outage_causes *outage_causes_new(const struct record *record, const struct outage *outage)
{
    g_autoptr(GArray) expiries = expiries_between(record, outage->from_ns, outage->until_ns);
    g_autoptr(GArray) running = g_array_new(FALSE, FALSE, sizeof(struct expiry));
    g_autofree int64_t *waits_until_ns = g_new0(int64_t, record->nodes->len + 1);
    struct tally_of_causes tally = {.waits_until_ns = waits_until_ns,
                                    .parts = g_array_new(FALSE, FALSE, sizeof(struct part)),
                                    .outage = outage,
                                    .phases = g_array_new(FALSE, FALSE, sizeof(struct outage_phase)),
                                    .expiries = expiries,
                                    .running = running,
                                    .first_ns = RECORD_NEVER};
    g_array_set_clear_func(tally.phases, clear_phase);
    struct timeline *timeline = timeline_new(record, TIMELINE_LINKS);
    bool has_fault = false;
    for (int64_t from_ns = outage->from_ns; from_ns < outage->until_ns;) {
        guint faults = timeline->next_fault;
        int64_t change_ns = timeline_advance(timeline, from_ns);
        add_stretch(&tally, timeline, from_ns, MIN(change_ns, outage->until_ns));
        if (!has_fault && (from_ns == outage->from_ns || timeline->next_fault > faults)) {
            has_fault = is_disturbed(timeline, outage);
        }
        from_ns = change_ns;
    }
    timeline_free(timeline);
    int64_t length_ns = outage->until_ns - outage->from_ns;
    const bool reconnects = is_reconnecting(&tally, length_ns);
    const bool is_blocked = is_explained(&tally, length_ns) || (reconnects && tally.blocked_ns >= tally.connecting_ns);
    const struct part *longest = is_blocked ? main_part(&tally) : NULL;
    const bool is_too_long =
        !is_blocked && disconnection_long_frame(record, -1, (struct period){outage->from_ns, outage->until_ns}) != NULL;
    const char *of_clients = tally.connects_in_fault ? PAUSING_OR_WAITING : PAUSING;
    char *explanation = explain(&tally, longest,
                                is_blocked    ? ""
                                : is_too_long ? TOO_LONG
                                : reconnects  ? of_clients
                                              : UNEXPLAINED,
                                length_ns);
    struct outage_causes *causes = g_new(struct outage_causes, 1);
    *causes = (struct outage_causes){
        .name = is_blocked                   ? longest->obstacle.name
                : reconnects && !is_too_long ? "reconnecting"
                                             : "unexplained",
        .nodes = longest == NULL ? g_array_new(FALSE, FALSE, sizeof(guint)) : g_array_ref(longest->obstacle.nodes),
        .is_disturbed = has_fault || tally.parts->len > 0,
        .explanation = explanation,
        .phases = tally.phases,
    };
    if (longest != NULL) {
        causes->timeout = longest->obstacle.timeout;
    }
    for (guint i = 0; i < tally.parts->len; i++) {
        obstacle_clear(&part_at(&tally, i)->obstacle);
    }
    g_array_free(tally.parts, TRUE);
    return causes;
}

/* Returns a new string.  `role` is the beginning or the end of an election. */
static char *role_words(const struct record *record, const struct observation_row *role)
{
    g_autofree char *name = node_name_of(record, role->node);
    if (role->type == OBSERVE_LOOKING) {
        return g_strdup_printf("%s looked for a leader", name);
    }
    int32_t leader = record_server_node(record, role->elected.leader);
    if (leader == role->node) {
        return g_strdup_printf("%s had elected itself, and waited for followers", name);
    }
    g_autofree char *other = leader < 0 ? g_strdup("an unknown server") : node_name_of(record, leader);
    return g_strdup_printf("%s had elected %s, and tried to join it", name, other);
}

/* A search goes on when the server changes its vote.  Each attempt after it is a phase of its own, however brief. */
static void add_role(GArray *phases, const struct record *record, const struct observation_row *role,
                     struct period period)
{
    period.from_ns = role == NULL ? period.until_ns : MAX(role->time_ns, period.from_ns);
    if (period.until_ns > period.from_ns) {
        g_array_append_vals(
            phases, &(struct outage_phase){period.from_ns, period.until_ns, .text = role_words(record, role)}, 1);
    }
}

/* That of the server's longest wait which runs out in the period. */
static struct timeout timeout_of_server(const struct record *record, int32_t server, struct period period)
{
    g_autoptr(GArray) expiries = expiries_between(record, period.from_ns, period.until_ns);
    struct timeout timeout = {0};
    int64_t longest_ns = 0;
    for (guint i = 0; i < expiries->len; i++) {
        const struct expiry *expiry = &g_array_index(expiries, struct expiry, i);
        int64_t length_ns = expiry->said->time_ns - MAX(expiry->from_ns, period.from_ns);
        if (expiry->said->node == server && expiry->said->time_ns <= period.until_ns && length_ns > longest_ns) {
            timeout = expiry->timeout;
            longest_ns = length_ns;
        }
    }
    return timeout;
}

struct outage_causes *outage_causes_of_server(const struct record *record, int32_t server, struct period period)
{
    struct outage_causes *causes = g_new(struct outage_causes, 1);
    *causes = (struct outage_causes){.nodes = g_array_new(FALSE, FALSE, sizeof(guint)),
                                     .phases = g_array_new(FALSE, FALSE, sizeof(struct outage_phase))};
    g_array_set_clear_func(causes->phases, clear_phase);
    const struct observation_row *role = NULL;
    EACH_OBSERVATION (said, record,
                      KINDS(OBSERVE_LOOKING, OBSERVE_ELECTED, OBSERVE_STEPPED_DOWN, OBSERVE_FOLLOWING,
                            OBSERVE_ESTABLISHED, OBSERVE_RECOVERED),
                      server, up_to_ns(period.until_ns - 1)) {
        if (role == NULL || role->type != said->type) {
            add_role(causes->phases, record, role, (struct period){period.from_ns, said->time_ns});
            role = said->type == OBSERVE_LOOKING || said->type == OBSERVE_ELECTED ? said : NULL;
        }
    }
    add_role(causes->phases, record, role, period);
    causes->timeout = timeout_of_server(record, server, period);
    causes->name = causes->phases->len == 0 ? "unexplained" : "election";
    return causes;
}

void outage_causes_free(struct outage_causes *causes)
{
    g_array_unref(causes->nodes);
    g_array_unref(causes->phases);
    g_free(causes->explanation);
    g_free(causes);
}
