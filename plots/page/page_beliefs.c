/* What every node believes at any instant: its role, how far its log and its state are, whom it is connected to, what it waits for. */
#include <string.h>

#include "checker/history/requests.h"
#include "checker/timeline/timeline.h"
#include "plots/diagram/diagram.h"
#include "plots/page/page_data.h"
#include "plots/page/page_ring.h"
#include "plots/page/page_term.h"
#include "protocol/belief.h"
#include "protocol/node.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/record/fields/recorded_fields.h"
#include "sim/record/own_words.h"
#include "sim/record/record_names.h"
#include "sim/world/exit_words.h"
#include "sim/world/fault.h"

#define STATES_MAX 12000U
#define OWN_STATES_MAX 8000U /* leaves room for an own protocol's variables */
#define SPANS_MAX 3000U
#define BLUR_PARTS 4096 /* what lasts a shorter part of the run is left out first */

/* What is known of a node while its story is told. */
struct life {
    const char *class_name;
    guint role; /* text */
    bool has_token;
    int64_t epoch, promised, logged, committed;
    bool has_states; /* some node of its role in an own protocol changes its state */
    bool awaits_term;
    int64_t took_over_ns;
};

struct builder {
    struct page_data *data;
    struct timeline *timeline;
    GArray *states, *spans; /* struct page_state */
    struct life *lives;     /* by node */
    int64_t time_ns;        /* of what is being told */
    uint64_t seq;
    struct own_states own_states;
    char *term_path; /* the variable that holds an own protocol's term, or NULL */
};

/* ---- states -------------------------------------------------------------------------------------------------------- */

static void tell(struct builder *builder, int32_t node, enum page_field field, uint64_t value)
{
    struct page_state state = {builder->time_ns, builder->seq, 0, node, (int32_t)field, value};
    g_array_append_val(builder->states, state);
}

static void drop_token(struct builder *builder, int32_t node)
{
    if (builder->lives[node].has_token) {
        tell(builder, node, PAGE_FIELD_TOKEN, page_text(builder->data, ""));
    }
    builder->lives[node].has_token = false;
}

static void tell_role(struct builder *builder, int32_t node)
{
    struct life *life = &builder->lives[node];
    const char *role = builder->data->texts->pdata[life->role];
    if (builder->timeline->nodes[node].end != NULL) {
        drop_token(builder, node);
        tell(builder, node, PAGE_FIELD_CLASS, page_text(builder->data, "down"));
        tell(builder, node, PAGE_FIELD_ROLE, page_text(builder->data, "down"));
    } else if (builder->timeline->nodes[node].is_paused) {
        tell(builder, node, PAGE_FIELD_CLASS, page_text(builder->data, "paused"));
        tell(builder, node, PAGE_FIELD_ROLE,
             page_text_printf(builder->data, "paused%s%s", *role == '\0' ? "" : "; ", role));
    } else {
        tell(builder, node, PAGE_FIELD_CLASS, page_text(builder->data, life->class_name));
        tell(builder, node, PAGE_FIELD_ROLE, life->role);
    }
}

static void become(struct builder *builder, int32_t node, const char *class_name, guint role)
{
    builder->lives[node].class_name = class_name;
    builder->lives[node].role = role;
    drop_token(builder, node);
    tell_role(builder, node);
}

static void become_words(struct builder *builder, int32_t node, const char *class_name, const char *role)
{
    become(builder, node, class_name, page_text(builder->data, role));
}

static void tell_epoch(struct builder *builder, int32_t node)
{
    const struct life *life = &builder->lives[node];
    tell(builder, node, PAGE_FIELD_EPOCH,
         life->promised > life->epoch
             ? page_text_printf(builder->data, "epoch %" G_GINT64_FORMAT ", promised %" G_GINT64_FORMAT, life->epoch,
                                life->promised)
             : page_text_printf(builder->data, "epoch %" G_GINT64_FORMAT, life->epoch));
}

/* The node that has this server id; -1 if there is none. */
static int32_t node_of_server(const struct record *record, int64_t server)
{
    for (guint i = 0; i < record->nodes->len; i++) {
        if (server != 0 && g_array_index(record->nodes, struct node_row, i).server == server) {
            return (int32_t)i;
        }
    }
    return -1;
}

static void tell_peer(struct builder *builder, int32_t node, int32_t peer)
{
    tell(builder, node, PAGE_FIELD_PEER, peer < 0 ? 0 : page_text_printf(builder->data, "%d", peer + 1));
}

/* "B C" for the sites of a mask. */
static char *sites_of(const struct record *record, int64_t mask)
{
    GString *names = g_string_new(NULL);
    for (int64_t site = 1; site < 63; site++) {
        int32_t node = (mask >> site & 1) == 0 ? -1 : node_of_server(record, site);
        if (node >= 0) {
            char *name = node_name_of(record, node);
            g_string_append_printf(names, " %s", name);
            g_free(name);
        }
    }
    return g_string_free(names, FALSE);
}

/* ---- what a server says -------------------------------------------------------------------------------------------- */

static void tell_recovered(struct builder *builder, int32_t node, const struct observation *said)
{
    struct life *life = &builder->lives[node];
    life->logged = life->committed = said->recovered.zxid;
    life->promised = said->recovered.accepted_epoch;
    life->epoch = said->recovered.current_epoch;
    tell(builder, node, PAGE_FIELD_LOGGED, (uint64_t)life->logged);
    tell(builder, node, PAGE_FIELD_COMMITTED, (uint64_t)life->committed);
    tell_epoch(builder, node);
    become_words(builder, node, "usual", "starts");
}

static void tell_elected(struct builder *builder, int32_t node, const struct observation *said)
{
    const struct record *record = builder->data->record;
    int32_t leader = node_of_server(record, said->elected.leader);
    if (leader >= 0) {
        char *name = node_name_of(record, leader);
        become(builder, node, "usual",
               leader == node ? page_text(builder->data, "elected; gathers a quorum")
                              : page_text_printf(builder->data, "elected %s; synchronises", name));
        g_free(name);
    }
}

static void tell_following(struct builder *builder, int32_t node, const struct observation *said)
{
    int32_t leader = node_of_server(builder->data->record, said->following.leader);
    become(builder, node, "follows",
           page_text_printf(builder->data, "%s epoch %" G_GINT64_FORMAT,
                            said->following.is_observer != 0 ? "observes" : "follows", said->following.epoch));
    tell_peer(builder, node, leader);
    tell(builder, node, PAGE_FIELD_COMMITTED, (uint64_t)said->following.zxid);
}

/* True if it was about elections and leaders. */
static bool tell_of_role(struct builder *builder, int32_t node, const struct observation *said)
{
    switch ((int)said->type) {
    case OBSERVE_RECOVERED:
        tell_recovered(builder, node, said);
        return true;
    case OBSERVE_ELECTED:
        tell_elected(builder, node, said);
        return true;
    case OBSERVE_ESTABLISHED:
        become(builder, node, "leads",
               page_text_printf(builder->data, "leads epoch %" G_GINT64_FORMAT, said->established.epoch));
        return true;
    case OBSERVE_FOLLOWING:
        tell_following(builder, node, said);
        return true;
    case OBSERVE_STEPPED_DOWN:
        tell_peer(builder, node, -1);
        become(builder, node, "usual",
               page_text_printf(builder->data, "stepped down (%s)",
                                step_down_reason_name((enum step_down_reason)said->stepped_down.reason)));
        return true;
    default:
        return false;
    }
}

/* How far the log and the state of a server are. */
static bool tell_of_log(struct builder *builder, int32_t node, const struct observation *said)
{
    switch ((int)said->type) {
    case OBSERVE_EPOCH_ACCEPTED:
        builder->lives[node].promised = said->epoch_accepted.epoch;
        tell_epoch(builder, node);
        return true;
    case OBSERVE_EPOCH_CURRENT:
        builder->lives[node].epoch = said->epoch_current.epoch;
        tell_epoch(builder, node);
        return true;
    case OBSERVE_LOGGED:
    case OBSERVE_TRUNCATED:
        tell(builder, node, PAGE_FIELD_LOGGED, (uint64_t)said->any_zxid.zxid);
        return true;
    case OBSERVE_COMMITTED:
    case OBSERVE_DELIVERED:
        if (said->any_zxid.zxid != builder->lives[node].committed) { /* a leader says both */
            builder->lives[node].committed = said->any_zxid.zxid;
            tell(builder, node, PAGE_FIELD_COMMITTED, (uint64_t)said->any_zxid.zxid);
        }
        return true;
    case OBSERVE_SNAPSHOT_LOADED:
        tell(builder, node, PAGE_FIELD_LOGGED, (uint64_t)said->snapshot_loaded.zxid);
        tell(builder, node, PAGE_FIELD_COMMITTED, (uint64_t)said->snapshot_loaded.zxid);
        return true;
    default:
        return false;
    }
}

/* ---- what all others say ------------------------------------------------------------------------------------------- */

static void tell_waiting(struct builder *builder, int32_t node, int64_t waits_for)
{
    char *sites = sites_of(builder->data->record, waits_for);
    tell(builder, node, PAGE_FIELD_HOLDS,
         waits_for == 0 ? 0 : page_text_printf(builder->data, "blocked: it waits for%s", sites));
    g_free(sites);
}

static void tell_belief(struct builder *builder, int32_t node, const struct observation *said)
{
    struct belief belief;
    if (!belief_after(said, &belief)) {
        return;
    }
    if (belief.is_about_waiting) {
        tell_waiting(builder, node, belief.waits_for);
    } else if (belief.role != NULL) {
        become_words(builder, node, look_name(belief.look), belief.role);
    }
}

/* With its token, which its belief does not have. */
static bool tell_of_holder(struct builder *builder, int32_t node, const struct observation *said)
{
    if (said->type != OBSERVE_ACQUIRED && said->type != OBSERVE_LEADING) {
        return false;
    }
    become_words(builder, node, "holds",
                 said->type == OBSERVE_ACQUIRED ? "believes it holds the lock" : "believes it leads");
    tell(builder, node, PAGE_FIELD_TOKEN,
         page_text_printf(builder->data, "0x%" G_GINT64_MODIFIER "x", (uint64_t)said->any_hold.token));
    builder->lives[node].has_token = true;
    return true;
}

/* ---- what the nodes of an own protocol say ------------------------------------------------------------------------- */

/* Like a ZooKeeper server that looks for a leader, a node between the first and the last state has the usual look. */
static void tell_own_state(struct builder *builder, int32_t node, int32_t state)
{
    const struct own_states *states = &builder->own_states;
    g_autofree char *name = record_word(builder->data->record, WORD_OBSERVATION, state);
    enum look look = state == states->first + states->count - 1 ? LOOK_LEADS
                     : state == states->first                   ? LOOK_FOLLOWS
                                                                : LOOK_USUAL;
    become_words(builder, node, look_name(look), name);
    if (builder->term_path == NULL) {
        tell(builder, node, PAGE_FIELD_EPOCH, 0);
    }
}

/* The record does not say for which roles the states are meant.  A client that never changes is no follower. */
static void tell_first_states(struct builder *builder)
{
    const struct record *record = builder->data->record;
    g_autoptr(GHashTable) roles = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; builder->own_states.count > 0 && i < record->observations->len; i++) {
        const struct observation_row *said = &g_array_index(record->observations, struct observation_row, i);
        if ((int32_t)said->observation.type >= builder->own_states.first) {
            g_hash_table_add(roles, page_role_of(record, (guint)said->node));
        }
    }
    for (guint node = 0; node < record->nodes->len; node++) {
        g_autofree char *role = page_role_of(record, node);
        if (!g_array_index(record->nodes, struct node_row, node).is_server && g_hash_table_contains(roles, role)) {
            builder->lives[node].has_states = true;
            tell_own_state(builder, (int32_t)node, builder->own_states.first);
        }
    }
}

/* Without such a variable, a leader's term is the one that it names when it takes over.  Later observations may name
 * the term of something else, such as a log entry. */
static void tell_observed_term(struct builder *builder, int32_t node, const struct observation *said)
{
    struct life *life = &builder->lives[node];
    if (builder->term_path == NULL && life->took_over_ns == builder->time_ns && life->awaits_term) {
        g_autofree char *term = page_term_in(builder->data->record, said);
        life->awaits_term = term == NULL;
        tell(builder, node, PAGE_FIELD_EPOCH, page_text(builder->data, term));
    }
}

static void tell_stored_terms(struct builder *builder)
{
    const struct record *record = builder->data->record;
    for (guint i = 0; builder->term_path != NULL && i < record->variables->len; i++) {
        const struct variable_row *row = variable_at(record, i);
        if (builder->lives[row->node].has_states &&
            bytes_equal(record_octets(record, row->name), bytes_of(builder->term_path))) {
            g_autofree char *term = page_term_of(record, row);
            builder->time_ns = row->time_ns;
            builder->seq = row->seq;
            tell(builder, row->node, PAGE_FIELD_EPOCH, page_text(builder->data, term));
        }
    }
}

/* Only its protocol knows what an observation means.  A node without states is therefore what it said last.  The names
 * "acquired" and "released" mean what they mean for ZooKeeper's locks. */
static void tell_of_plugin(struct builder *builder, int32_t node, const struct observation *said)
{
    const struct record *record = builder->data->record;
    const struct own_states *states = &builder->own_states;
    struct life *life = &builder->lives[node];
    if (life->has_states && (int32_t)said->type >= states->first) {
        life->took_over_ns = builder->time_ns;
        life->awaits_term = (int32_t)said->type == states->first + states->count - 1;
        tell_own_state(builder, node, (int32_t)said->type);
        return;
    }
    g_autofree char *name = record_word(record, WORD_OBSERVATION, (int32_t)said->type);
    g_autofree char *words = diagram_describe_observation(record, said);
    guint text = page_text_printf(builder->data, "said last: %s", words);
    if (life->has_states) {
        tell(builder, node, PAGE_FIELD_SAID, text);
        tell_observed_term(builder, node, said);
    } else if (strcmp(name, observation_name(OBSERVE_ACQUIRED)) == 0) {
        become(builder, node, "holds", text);
    } else {
        bool keeps_look = life->class_name != NULL && strcmp(name, observation_name(OBSERVE_RELEASED)) != 0;
        become(builder, node, keeps_look ? life->class_name : "usual", text);
    }
}

static void tell_observation(struct builder *builder, const struct observation_row *row)
{
    if ((int)row->observation.type >= OBSERVE_PLUGIN_FIRST) {
        tell_of_plugin(builder, row->node, &row->observation);
    } else if (row->type == OBSERVE_REFUSED) {
        g_autofree char *words = exit_words_of_refusal(builder->data->record, row);
        become(builder, row->node, "down", page_text_printf(builder->data, "refuses to serve: %s", words));
    } else if (!tell_of_role(builder, row->node, &row->observation) &&
               !tell_of_log(builder, row->node, &row->observation) &&
               !tell_of_holder(builder, row->node, &row->observation)) {
        tell_belief(builder, row->node, &row->observation);
    }
}

/* ---- what happens to a process ------------------------------------------------------------------------------------- */

static void tell_fault(struct builder *builder, const struct fault_row *row)
{
    struct life *life = &builder->lives[row->node];
    if (fault_ends_process(row->kind)) {
        tell_peer(builder, row->node, -1);
    } else if (row->kind == FAULT_RESTART && life->has_states) {
        *life = (struct life){.has_states = true};
        tell_own_state(builder, row->node, builder->own_states.first);
        return;
    } else if (row->kind == FAULT_RESTART) {
        bool is_server = g_array_index(builder->data->record->nodes, struct node_row, row->node).is_server;
        *life = (struct life){.class_name = "usual",
                              .role = page_text(builder->data, is_server ? "starts" : "has restarted")};
    } else if (!fault_is(row->kind, FAULT_PAUSES) && row->kind != FAULT_RESUME) {
        return;
    }
    tell_role(builder, row->node);
}

static void tell_lives(struct builder *builder)
{
    for (struct timeline_step step; timeline_next(builder->timeline, &step);) {
        builder->time_ns = step.time_ns;
        builder->seq = step.seq;
        if (step.said != NULL) {
            tell_observation(builder, step.said);
        } else if (step.node >= 0) {
            tell_fault(builder, step.fault);
        }
    }
}

static void tell_sessions(struct builder *builder)
{
    const struct record *record = builder->data->record;
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        const char *state = session_state_name(row->state);
        builder->time_ns = row->time_ns;
        builder->seq = row->seq;
        tell_peer(builder, row->client, row->server);
        tell(builder, row->client, PAGE_FIELD_SESSION, page_text(builder->data, state));
        tell(builder, row->client, PAGE_FIELD_SESSION_ID,
             row->session == 0 ? page_text(builder->data, "")
                               : page_text_printf(builder->data, "0x%" G_GINT64_MODIFIER "x", (uint64_t)row->session));
    }
}

/* ---- what clients wait for, and what they watch -------------------------------------------------------------------- */

static void add_span(struct builder *builder, int32_t node, enum page_field field, int64_t from_ns, int64_t until_ns,
                     guint text)
{
    struct page_state span = {from_ns, 0, until_ns, node, (int32_t)field, text};
    g_array_append_val(builder->spans, span);
}

static void tell_calls(struct builder *builder)
{
    const struct record *record = builder->data->record;
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (row->parent == 0) {
            char *name = record_word(record, WORD_OPERATION, row->opcode);
            char *path = record_copy(record, row->path);
            int64_t until_ns = operation_is_abandoned(record, row) ? request_end_ns(record, row) : row->returned_ns;
            add_span(builder, row->client, PAGE_FIELD_WAITS, row->invoked_ns, until_ns,
                     page_text_printf(builder->data, "%s%s%s", name, *path == '\0' ? "" : " ", path));
            g_free(path);
            g_free(name);
        }
    }
}

/* ---- thinning, and printing ---------------------------------------------------------------------------------------- */

static gint compare_states(gconstpointer a, gconstpointer b)
{
    const struct page_state *left = a;
    const struct page_state *right = b;
    if (left->time_ns != right->time_ns) {
        return left->time_ns < right->time_ns ? -1 : 1;
    }
    return (left->seq > right->seq) - (left->seq < right->seq);
}

/* Sets the end of each: where the next of its node and field begins. */
static void find_ends(struct builder *builder)
{
    gsize count = (gsize)builder->data->record->nodes->len * PAGE_FIELD_COUNT;
    int64_t *ends = g_new(int64_t, count + 1);
    for (gsize i = 0; i < count; i++) {
        ends[i] = RECORD_NEVER;
    }
    for (guint i = builder->states->len; i-- > 0;) {
        struct page_state *state = &g_array_index(builder->states, struct page_state, i);
        int64_t *end = &ends[state->node * PAGE_FIELD_COUNT + state->field];
        state->until_ns = *end;
        *end = state->time_ns;
    }
    g_free(ends);
}

/* Near a moment, or lasting long enough to matter anywhere. */
static bool is_kept(const struct page_data *data, const struct page_state *state, int64_t blur_ns)
{
    return blur_ns == 0 || state->until_ns == RECORD_NEVER || state->until_ns - state->time_ns >= blur_ns ||
           page_is_near(data, state->time_ns);
}

/* A value that changes all the time would never last: the first after each blur is kept, too. */
static void thin_states(struct builder *builder, int64_t blur_ns)
{
    gsize count = (gsize)builder->data->record->nodes->len * PAGE_FIELD_COUNT;
    int64_t *last = g_new0(int64_t, count + 1);
    guint kept = 0;
    for (guint i = 0; i < builder->states->len; i++) {
        struct page_state *state = &g_array_index(builder->states, struct page_state, i);
        int64_t *before = &last[state->node * PAGE_FIELD_COUNT + state->field];
        if (is_kept(builder->data, state, blur_ns) || state->time_ns - *before >= blur_ns) {
            *before = state->time_ns;
            g_array_index(builder->states, struct page_state, kept++) = *state;
        }
    }
    g_array_set_size(builder->states, kept);
    g_free(last);
}

static void thin_spans(struct builder *builder, int64_t blur_ns)
{
    guint kept = 0;
    for (guint i = 0; i < builder->spans->len; i++) {
        struct page_state *span = &g_array_index(builder->spans, struct page_state, i);
        if (is_kept(builder->data, span, blur_ns)) {
            g_array_index(builder->spans, struct page_state, kept++) = *span;
        }
    }
    g_array_set_size(builder->spans, kept);
}

static void thin(struct builder *builder)
{
    struct page_data *data = builder->data;
    guint states_max = page_most(data, data->record->variables->len > 0 ? OWN_STATES_MAX : STATES_MAX);
    int64_t blur_ns = 0;
    while ((builder->states->len > states_max || builder->spans->len > page_most(data, SPANS_MAX)) &&
           blur_ns < data->record->run.simulated_ns) {
        blur_ns = blur_ns == 0 ? data->record->run.simulated_ns / BLUR_PARTS + 1 : blur_ns * 2;
        thin_states(builder, blur_ns);
        thin_spans(builder, blur_ns);
    }
    data->blur_ns = blur_ns;
}

static void print(struct page_data *data, const char *name, const GArray *states, bool is_span)
{
    int64_t before_us = 0;
    page_begin_array(data, name);
    for (guint i = 0; i < states->len; i++) {
        const struct page_state *state = &g_array_index(states, struct page_state, i);
        page_add_time(data, state->time_ns, &before_us);
        if (is_span) {
            page_add_number(data, state->until_ns == RECORD_NEVER ? -1 : (state->until_ns - state->time_ns) / 1000);
        }
        page_add_number(data, state->node);
        page_add_number(data, state->field);
        bool is_zxid = state->field == PAGE_FIELD_LOGGED || state->field == PAGE_FIELD_COMMITTED;
        page_add_text(data, is_zxid ? page_text_printf(data, "0x%" G_GINT64_MODIFIER "x", state->value)
                                    : (guint)state->value);
    }
    page_end_array(data);
}

void page_add_beliefs(struct page_data *data)
{
    struct builder builder = {.data = data,
                              .timeline = timeline_new(data->record, TIMELINE_NODES),
                              .states = g_array_new(FALSE, FALSE, sizeof(struct page_state)),
                              .spans = g_array_new(FALSE, FALSE, sizeof(struct page_state)),
                              .lives = g_new0(struct life, data->record->nodes->len + 1),
                              .own_states = own_states_of(data->record),
                              .term_path = page_term_path(data->record)};
    tell_first_states(&builder);
    tell_lives(&builder);
    tell_stored_terms(&builder);
    tell_sessions(&builder);
    tell_calls(&builder);
    page_tell_watches(data, builder.spans);
    g_array_sort(builder.states, compare_states);
    g_array_sort(builder.spans, compare_states);
    find_ends(&builder);
    thin(&builder);
    print(data, "states", builder.states, false);
    print(data, "spans", builder.spans, true);
    g_free(builder.term_path);
    g_free(builder.lives);
    timeline_free(builder.timeline);
    g_array_free(builder.states, TRUE);
    g_array_free(builder.spans, TRUE);
}
