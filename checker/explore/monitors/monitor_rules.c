/* Monitors no-crash and rules for plug-ins, event by event, like checker/passes/rules/rules.c.
 *
 * For each rule, the state holds the observations for each value of its key, sorted by key.  A lock that nobody
 * holds is dropped.
 *
 * Of `leads to`, it only remembers who waits; liveness.h judges that.  Of the linearizable models, only those
 * with one value are monitored.
 */
#include <inttypes.h>
#include <string.h>

#include "checker/explore/monitors/monitor_internal.h"
#include "checker/explore/monitors/rules_register.h"
#include "protocol/base/ensure.h"
#include "protocol/wire/op.h"
#include "sim/syntax/mismatch.h"

#define CASES_MAX 512U

struct rule_case {
    uint32_t rule;
    int64_t key;
    uint64_t what; /* at most: who said it; leads to: who waits; same: the value; excludes: the holder */
};

struct following {
    const struct monitor_config *config;
    struct monitor_verdict *verdict;
    bool failed; /* no room */
    uint32_t count;
    struct rule_case cases[CASES_MAX];     /* by rule and key */
    const struct bound_rule *linearizable; /* NULL: no rule says so */
    struct register_state register_state;
};

static const struct bound_rule *find_linearizable(const struct bound_rules *rules)
{
    for (uint32_t i = 0; i < rules->count; i++) {
        if (rules->all[i].kind == RULE_LINEARIZABLE && rule_can_be_followed(&rules->all[i])) {
            return &rules->all[i];
        }
    }
    return NULL;
}

static bool names_zookeeper(const struct bound_rule *rule)
{
    return (rule->observation >= 0 && rule->observation < OBSERVE_PLUGIN_FIRST) ||
           (rule->other >= 0 && rule->other < OBSERVE_PLUGIN_FIRST);
}

/* With `some`, only the times of a run tell whether the node that serves was asked. */
bool rule_opens_obligations(const struct bound_rule *rule)
{
    return !rule->is_of_zookeeper && !names_zookeeper(rule) &&
           (rule->kind == RULE_LEADS_TO || rule->kind == RULE_ANSWERED || rule->kind == RULE_AGREE ||
            (rule->kind == RULE_SUCCEED && !rule->is_some));
}

bool monitor_has_rule_about_progress(const struct monitor_config *config)
{
    bool has = false;
    for (uint32_t i = 0; i < config->rules.count; i++) {
        has |= rule_opens_obligations(&config->rules.all[i]);
    }
    return has && (config->guarantees & GUARANTEE_BIT(GUARANTEE_RULES)) != 0;
}

bool rule_can_be_followed(const struct bound_rule *rule)
{
    if (names_zookeeper(rule)) {
        return false;
    }
    return rule->kind == RULE_AT_MOST || rule->kind == RULE_SAME || rule->kind == RULE_EXCLUDES ||
           (rule->kind == RULE_LINEARIZABLE && (strcmp(rule->model, "register") == 0 || rule->has_one_key));
}

/* ---- serialisation ---- */

static void write_state(struct following *following, struct monitor_state *state)
{
    struct octet_writer writer = {state, false};
    state->length = 0;
    put_number(&writer, following->count);
    for (uint32_t i = 0; i < following->count; i++) {
        put_number(&writer, following->cases[i].rule);
        put_number(&writer, (uint64_t)following->cases[i].key);
        put_number(&writer, following->cases[i].what);
    }
    if (following->linearizable != NULL) {
        register_write(&following->register_state, &writer);
        following->failed = following->failed || following->register_state.failed;
    }
    following->failed = following->failed || writer.failed;
}

static void read_state(struct following *following, const struct monitor_state *state)
{
    struct octet_reader reader = {state->octets};
    following->count = (uint32_t)get_number(&reader);
    for (uint32_t i = 0; i < following->count; i++) {
        following->cases[i].rule = (uint32_t)get_number(&reader);
        following->cases[i].key = (int64_t)get_number(&reader);
        following->cases[i].what = get_number(&reader);
    }
    if (following->linearizable != NULL) {
        register_read(&following->register_state, &reader);
    }
}

/* ---- cases
 * ------------------------------------------------------------------------------------------------------------- */

/* Returns the index that the case has, or would have. */
static uint32_t place_of(const struct following *following, uint32_t rule, int64_t key, bool *is_there)
{
    uint32_t at = 0;
    while (at < following->count && (following->cases[at].rule < rule ||
                                     (following->cases[at].rule == rule && following->cases[at].key < key))) {
        at++;
    }
    *is_there = at < following->count && following->cases[at].rule == rule && following->cases[at].key == key;
    return at;
}

/* A new case starts with the value `fresh`.  Returns NULL if there is no room. */
static struct rule_case *case_of(struct following *following, uint32_t rule, int64_t key, uint64_t fresh)
{
    bool is_there;
    uint32_t at = place_of(following, rule, key, &is_there);
    if (is_there) {
        return &following->cases[at];
    }
    if (!list_make_room(following->cases, &following->count, CASES_MAX, at, sizeof following->cases[0])) {
        following->failed = true;
        return NULL;
    }
    following->cases[at] = (struct rule_case){rule, key, fresh};
    return &following->cases[at];
}

static void forget(struct following *following, uint32_t at)
{
    list_remove(following->cases, &following->count, at, sizeof following->cases[0]);
}

/* ---- what nodes say
 * ---------------------------------------------------------------------------------------------------- */

static int64_t value_at(const struct observation *observation, int32_t field)
{
    return field < 0 ? 0 : observation->value[field];
}

static void count_check(struct following *following, const struct bound_rule *rule)
{
    verdict_check(following->verdict, GUARANTEE_RULES);
    following->verdict->marks[MARKS_CHECKED] |= MARK(rule - following->config->rules.all);
}

static void blame(struct following *following, const struct bound_rule *rule, uint32_t node)
{
    ptrdiff_t index = rule - following->config->rules.all;
    following->verdict->marks[MARKS_BROKEN] |= MARK(index);
    if ((following->config->passed_rules >> index & 1U) == 0) {
        verdict_report(following->verdict, following->config, GUARANTEE_RULES, "%s: %s breaks it", rule->text,
                       monitor_name(following->config, node));
    }
}

static void say(struct following *following, uint32_t index, uint32_t node, const struct observation *observation)
{
    const struct bound_rule *rule = &following->config->rules.all[index];
    uint64_t value = rule->kind == RULE_SAME       ? (uint64_t)value_at(observation, rule->field)
                     : rule->kind == RULE_EXCLUDES ? node
                                                   : 0;
    struct rule_case *now = case_of(following, index, value_at(observation, rule->key), value);
    if (now == NULL) {
        return;
    }
    if (rule->kind == RULE_AT_MOST) {
        now->what |= UINT64_C(1) << node;
    }
    bool is_broken =
        rule->kind == RULE_AT_MOST ? (uint32_t)__builtin_popcountll(now->what) > rule->most : now->what != value;
    if (is_broken) {
        blame(following, rule, node);
    }
    now->what = rule->kind == RULE_EXCLUDES ? value : now->what;
}

static void release(struct following *following, uint32_t index, uint32_t node, int64_t key)
{
    bool is_there;
    uint32_t at = place_of(following, index, key, &is_there);
    if (is_there && following->cases[at].what == node) {
        forget(following, at);
    }
}

bool rule_ends_wait(const struct bound_rule *rule, struct rule_wait wait, const struct happening *happening)
{
    const struct observation *said = &happening->observation;
    bool is_awaited = happening->kind == HAPPENING_OBSERVATION && (int32_t)said->type == rule->other &&
                      (int32_t)said->type != rule->observation && value_at(said, rule->other_key) == wait.key;
    return happening->node == wait.node && (is_awaited || happening->kind == HAPPENING_END);
}

static bool follows_waits(const struct following *following, uint32_t index)
{
    const struct bound_rule *rule = &following->config->rules.all[index];
    return rule->kind == RULE_LEADS_TO && rule_opens_obligations(rule) &&
           monitor_config_follows_progress(following->config);
}

static void follow_waits(struct following *following, const struct happening *happening)
{
    const struct bound_rules *rules = &following->config->rules;
    for (uint32_t i = following->count; i-- > 0;) {
        struct rule_case *of = &following->cases[i];
        if (follows_waits(following, of->rule) &&
            rule_ends_wait(&rules->all[of->rule], (struct rule_wait){of->key, happening->node}, happening)) {
            of->what &= ~(UINT64_C(1) << happening->node);
            if (of->what == 0) {
                forget(following, i);
            }
        }
    }
    for (uint32_t i = 0; i < rules->count && happening->kind == HAPPENING_OBSERVATION; i++) {
        if (follows_waits(following, i) && (int32_t)happening->observation.type == rules->all[i].observation) {
            struct rule_case *now = case_of(following, i, value_at(&happening->observation, rules->all[i].key), 0);
            count_check(following, &rules->all[i]);
            if (now != NULL) {
                now->what |= UINT64_C(1) << happening->node;
            }
        }
    }
}

static void observe(struct following *following, uint32_t node, const struct observation *observation)
{
    const struct bound_rules *rules = &following->config->rules;
    for (uint32_t i = 0; i < rules->count; i++) {
        if (!rule_can_be_followed(&rules->all[i])) {
            continue;
        }
        if ((int32_t)observation->type == rules->all[i].observation) {
            count_check(following, &rules->all[i]);
            say(following, i, node, observation);
        } else if ((int32_t)observation->type == rules->all[i].other) {
            release(following, i, node, value_at(observation, rules->all[i].other_key));
        }
    }
}

/* Other requests do not concern the register. */
static void take_request(struct following *following, const struct happening *happening)
{
    const struct bound_rule *rule = following->linearizable;
    const int32_t functions[] = {[REGISTER_READ] = rule->read,
                                 [REGISTER_WRITE] = rule->write,
                                 [REGISTER_CAS] = rule->cas,
                                 [REGISTER_APPEND] = rule->append};
    const struct bytes arguments = rule->has_one_key ? register_skip_argument(happening->octets) : happening->octets;
    for (enum register_function i = REGISTER_READ; i <= REGISTER_APPEND; i++) {
        if (happening->request.opcode == functions[i]) {
            register_ask(&following->register_state, happening->node, i, arguments);
        }
    }
}

static void take_answer(struct following *following, const struct happening *happening)
{
    struct register_state *state = &following->register_state;
    int32_t error = happening->answer.error;
    if (error == ZCONNECTIONLOSS) {
        register_abandon(state, happening->node);
        return;
    }
    if ((error == ZOK || error == MISMATCH_ERROR) && register_may_show_write(state, happening->node)) {
        count_check(following, following->linearizable);
    }
    bool is_explained = error == ZOK              ? register_answer(state, happening->node, happening->octets)
                        : error == MISMATCH_ERROR ? register_mismatch(state, happening->node)
                                                  : register_refuse(state, happening->node);
    if (!is_explained) {
        blame(following, following->linearizable, happening->node);
    }
}

static void end_node(struct following *following, const struct happening *happening)
{
    for (uint32_t i = following->count; i > 0; i--) {
        const struct rule_case *of = &following->cases[i - 1];
        bool is_held = following->config->rules.all[of->rule].kind == RULE_EXCLUDES;
        if (is_held && of->what == happening->node) {
            forget(following, i - 1);
        }
    }
    if (following->linearizable != NULL) {
        register_abandon(&following->register_state, happening->node);
    }
    if (!bytes_is_null(happening->octets)) {
        verdict_report(following->verdict, following->config, GUARANTEE_NO_CRASH, "%s ended, %.*s",
                       monitor_name(following->config, happening->node), happening->octets.length,
                       (const char *)happening->octets.data);
    }
}

static void take(struct following *following, const struct happening *happening)
{
    follow_waits(following, happening);
    if (happening->kind == HAPPENING_END) {
        end_node(following, happening);
    } else if (happening->kind == HAPPENING_REQUEST) {
        take_request(following, happening);
    } else if (happening->kind == HAPPENING_ANSWER) {
        take_answer(following, happening);
    } else {
        observe(following, happening->node, &happening->observation);
    }
}

/* ---- the monitor
 * ------------------------------------------------------------------------------------------------------- */

static bool concerns(const struct monitor_config *config, const struct happening *happening)
{
    if (!node_in(config->plugins, happening->node)) {
        return false;
    }
    if (happening->kind == HAPPENING_REQUEST || happening->kind == HAPPENING_ANSWER) {
        return find_linearizable(&config->rules) != NULL;
    }
    return happening->kind == HAPPENING_END ||
           (happening->kind == HAPPENING_OBSERVATION && (int32_t)happening->observation.type >= OBSERVE_PLUGIN_FIRST);
}

static void start(const struct monitor_config *config, struct monitor_state *state)
{
    struct following following = {.config = config, .linearizable = find_linearizable(&config->rules)};
    register_start(&following.register_state);
    write_state(&following, state);
    ensure(!following.failed);
}

static void step(const struct monitor_config *config, struct monitor_state *state, const struct happening *happenings,
                 size_t count, struct monitor_verdict *verdict)
{
    struct following following;
    following.config = config;
    following.verdict = verdict;
    following.failed = false;
    following.linearizable = find_linearizable(&config->rules);
    read_state(&following, state);
    for (size_t i = 0; i < count && !following.failed; i++) {
        take(&following, &happenings[i]);
    }
    write_state(&following, state);
    verdict->overflow = following.failed;
}

GArray *monitor_rules_waits(const struct monitor_config *config, const struct monitor_state *state, uint32_t rule)
{
    GArray *waits = g_array_new(FALSE, FALSE, sizeof(struct rule_wait));
    struct following following;
    following.config = config;
    following.linearizable = NULL; /* its part comes last */
    following.count = 0;
    if (state->length > 0) {
        read_state(&following, state);
    }
    for (uint32_t i = 0; i < following.count; i++) {
        for (uint64_t rest = following.cases[i].rule == rule ? following.cases[i].what : 0; rest != 0;
             rest &= rest - 1) {
            g_array_append_vals(waits, &(struct rule_wait){following.cases[i].key, (uint32_t)__builtin_ctzll(rest)}, 1);
        }
    }
    return waits;
}

const struct monitor monitor_rules = {
    .name = "rules",
    .guarantees = GUARANTEE_BIT(GUARANTEE_NO_CRASH) | GUARANTEE_BIT(GUARANTEE_RULES),
    .subject = SUBJECT_PLUGINS,
    .concerns = concerns,
    .start = start,
    .step = step,
};
