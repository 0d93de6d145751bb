#include "checker/passes/recipe_conformance/actor.h"

#include <inttypes.h>
#include <string.h>

#include "sim/world/fault.h"

#define LATE_NS (20 * (int64_t)NS_PER_MS) /* a step waits for the processor */

/* ---- stories ---- */

/* The story for the caller to end, or NULL. */
static GString *blame(struct actor *actor, enum guarantee_id guarantee, const char *what)
{
    struct report *report = &actor->history->reports[guarantee];
    if (actor->has_failed) {
        return NULL;
    }
    actor->has_failed = true;
    report->checked++;
    if (!report_violation(report)) {
        return NULL;
    }
    g_string_append_printf(report->story, "A client of the recipe %s %s.\n", recipe_kind_name(actor->part.kind), what);
    if (actor->is.last != NO_INDEX) {
        explain_operation(report->story, actor->history, actor->is.last);
    }
    explain_moment(report->story, actor->history,
                   &(struct observation_row){.node = actor->node, .time_ns = actor->now_ns});
    return report->story;
}

void actor_must(struct actor *actor, bool is_kept, const char *rule)
{
    GString *story = is_kept ? NULL : blame(actor, actor->conduct->guarantee, "did not follow it");
    if (story != NULL) {
        g_string_append_printf(story, "broke a rule\n  allowed: %s\n", rule);
    }
}

static void blame_standstill(struct actor *actor, int64_t due_ns, const char *rule)
{
    GString *story = blame(actor, GUARANTEE_AVAILABLE_AFTER_HEAL, "stood still");
    if (story != NULL) {
        g_string_append_printf(story, "had not gone on\n  allowed: %s by ", rule);
        explain_time(story, due_ns);
        g_string_append_c(story, '\n');
    }
}

static void blame_words(struct actor *actor, const char *verb, const struct debt *words)
{
    GString *story = blame(actor, actor->conduct->guarantee, "did not say what it had learned");
    if (story != NULL) {
        g_string_append_printf(story,
                               "%s %s %" PRId64 " %" PRId64 "\n  allowed: it says what its answers show, at once\n",
                               verb, observation_name(words->type), words->values[0], words->values[1]);
    }
}

/* ---- what a conduct concludes ---- */

void actor_owes(struct actor *actor, enum observation_type type, int64_t first, int64_t second)
{
    if (actor->is.debt_count < ACTOR_DEBTS_MAX) {
        actor->is.debts[actor->is.debt_count++] = (struct debt){type, {first, second}, actor->is.is_crossed};
    }
}

void actor_pauses(struct actor *actor, int64_t least_ns, int64_t most_ns)
{
    actor->is.waits = false;
    actor->is.earliest_ns = actor->is.is_crossed ? 0 : actor->now_ns + least_ns;
    actor->is.latest_ns = actor->now_ns + most_ns;
}

void actor_hurries(struct actor *actor)
{
    actor->is.next_opcode = 0;
    actor_pauses(actor, 0, 0);
}

void actor_goes_on(struct actor *actor, int32_t opcode, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_vsnprintf(actor->is.next_name, sizeof actor->is.next_name, format, arguments);
    va_end(arguments);
    actor_pauses(actor, 0, actor->is.is_crossed ? actor->is.latest_ns - actor->now_ns : 0);
    actor->is.next_opcode = actor->is.is_crossed ? 0 : opcode;
}

void actor_idles(struct actor *actor)
{
    actor->is.waits = false;
    actor->is.latest_ns = RECORD_NEVER;
}

void actor_waits(struct actor *actor, const char *name)
{
    if (g_hash_table_contains(actor->watches, name)) {
        actor_idles(actor);
        actor->is.waits = !actor->is.is_crossed;
        g_strlcpy(actor->is.awaited, name, sizeof actor->is.awaited);
    }
}

void actor_alarm(struct actor *actor, int64_t after_ns, const char *rule)
{
    actor->is.alarm = rule;
    actor->is.alarm_ns = actor->now_ns + after_ns;
}

/* Where the conduct knows nothing better. */
static void take_any_pause(struct actor *actor)
{
    const struct part *part = &actor->part;
    int64_t longest_ns = MAX(MAX(part->hold_ns, 2 * part->think_ns), part->delay_ns * MAX(part->place, 1));
    actor->is.next_opcode = 0;
    actor_pauses(actor, 0, MAX(longest_ns, ACTOR_RETRY_NS));
}

/* ---- time ---- */

void actor_start(struct actor *actor)
{
    actor->is = (struct accounts){.last = NO_INDEX, .heard_ns = -1, .latest_ns = RECORD_NEVER};
    memset(actor->memory, 0, actor->conduct->memory_octets);
    g_hash_table_remove_all(actor->watches);
}

void actor_end_instant(struct actor *actor)
{
    for (uint32_t i = 0; i < actor->is.debt_count; i++) {
        if (!actor->is.debts[i].is_optional) {
            blame_words(actor, "did not say", &actor->is.debts[i]);
        }
    }
    actor->is.debt_count = 0;
}

void actor_reach(struct actor *actor, int64_t now_ns)
{
    const struct accounts *is = &actor->is;
    if (now_ns == actor->now_ns) {
        return;
    }
    actor_end_instant(actor);
    actor->now_ns = now_ns;
    if (actor->is_untimed || is->is_paused) {
        return;
    }
    if (is->alarm != NULL && now_ns - LATE_NS > is->alarm_ns) {
        blame_standstill(actor, is->alarm_ns, is->alarm);
    }
    bool is_its_turn = is->is_over || (is->is_connected && !is->is_asking && !is->rests);
    if (is_its_turn && now_ns - LATE_NS > is->latest_ns) {
        blame_standstill(actor, is->latest_ns, is->is_over ? "it opens a new session" : "it makes its next request");
    }
}

/* ---- requests and answers ---- */

/* False for what lies above the root. */
static bool name_below_root(const struct actor *actor, struct pool_text text, char name[ACTOR_NAME_MAX])
{
    struct bytes path = record_octets(actor->history->record, text);
    int64_t slashes = 0;
    int32_t start = 0;
    while (start < path.length && slashes <= actor->part.depth) {
        slashes += path.data[start++] == '/';
    }
    size_t length = slashes > actor->part.depth ? MIN((size_t)(path.length - start), ACTOR_NAME_MAX - 1) : 0;
    if (length > 0) {
        memcpy(name, path.data + start, length);
    }
    name[length] = '\0';
    return slashes >= actor->part.depth;
}

/* A multi goes by the name and the data of its first part.  False: it only makes the root. */
static bool read_deed(const struct actor *actor, int32_t operation, struct deed *deed)
{
    const struct record *record = actor->history->record;
    const struct operation_row *row = operation_at(actor->history, operation);
    bool has_parts = row->opcode == OP_MULTI && (guint)operation + 1 < record->operations->len;
    const struct operation_row *first = has_parts ? row + 1 : row;
    *deed = (struct deed){.row = row,
                          .opcode = row->opcode,
                          .is_ok = row->outcome == OUTCOME_OK,
                          .data = record_octets(record, first->data),
                          .found = record_octets(record, row->result_data)};
    if (row->stat >= 0) {
        deed->stat = g_array_index(record->stats, struct stat_row, row->stat);
    }
    return name_below_root(actor, first->path, deed->name) && !deed_is(deed, OP_CREATE, "");
}

static void judge_moment_of_request(struct actor *actor, const struct deed *deed)
{
    const struct accounts *is = &actor->is;
    actor_must(actor, is->has_session, "it asks for nothing between two sessions");
    actor_must(actor, !is->is_asking || is->has_cause, "it awaits the answer before it asks for more");
    actor_must(actor, !is->waits || is->has_cause, "it asks for nothing until its watch fires");
    actor_must(actor, actor->is_untimed || actor->now_ns >= is->earliest_ns,
               "its pauses last as `hold` and `think` say");
    if (is->next_opcode != 0 && !deed_is(deed, is->next_opcode, is->next_name)) {
        char *rule = g_strdup_printf("after the answer before, it goes on with %s of \"%s\" below its root",
                                     opcode_name(is->next_opcode), is->next_name);
        actor_must(actor, false, rule);
        g_free(rule);
    }
}

static bool has_just_made(const struct actor *actor, const struct operation_row *row)
{
    const struct operation_row *last = actor->is.last == NO_INDEX ? NULL : operation_at(actor->history, actor->is.last);
    return last != NULL && last->opcode == OP_CREATE && last->outcome == OUTCOME_OK &&
           last->path.length == row->path.length;
}

void actor_on_request(struct actor *actor, int32_t operation)
{
    struct deed deed;
    bool is_of_recipe = read_deed(actor, operation, &deed);
    bool came_together = actor->is.heard_ns == actor->now_ns;
    bool makes_again = !is_of_recipe && has_just_made(actor, deed.row);
    actor->is.last = operation;
    actor_must(actor, !makes_again, "it makes its root once");
    judge_moment_of_request(actor, &deed);
    take_any_pause(actor);
    actor->is.is_asking = true;
    /* What comes in one piece is recorded before all that the client does about it. */
    actor->is.has_cause = came_together;
    if (is_of_recipe && actor->conduct->asks != NULL) {
        actor->conduct->asks(actor, &deed);
    }
}

static void note_watch(struct actor *actor, const struct deed *deed)
{
    if (deed->row->watch && (deed->is_ok || (deed->opcode == OP_EXISTS && deed->row->error == ZNONODE))) {
        g_hash_table_add(actor->watches, g_strdup(deed->name));
    }
}

void actor_on_answer(struct actor *actor, int32_t operation)
{
    struct deed deed;
    bool is_of_recipe = read_deed(actor, operation, &deed);
    bool is_answered = operation_is_answered(deed.row) && deed.row->error != ZSESSIONEXPIRED;
    note_watch(actor, &deed);
    if (operation != actor->is.last) {
        return;
    }
    actor->is.is_asking = false;
    actor->is.has_cause = false;
    actor->is.is_crossed = actor->is.heard_ns == actor->now_ns;
    if (is_answered) {
        take_any_pause(actor);
    } else {
        actor_pauses(actor, 0, ACTOR_RETRY_NS);
    }
    void (*call)(struct actor *, const struct deed *) = is_answered ? actor->conduct->learns : actor->conduct->doubts;
    if (is_of_recipe && call != NULL) {
        call(actor, &deed);
    }
    actor->is.is_crossed = false;
}

/* ---- all else ---- */

void actor_on_event(struct actor *actor, const struct event_row *row)
{
    char name[ACTOR_NAME_MAX];
    name_below_root(actor, row->path, name);
    g_hash_table_remove(actor->watches, name);
    actor->is.heard_ns = actor->now_ns;
    actor->is.has_cause = actor->is.has_cause || actor->is.is_asking || actor->conduct->any_event_wakes;
    bool ends_wait = actor->is.waits && strcmp(name, actor->is.awaited) == 0;
    if (actor->conduct->hears != NULL) {
        actor->conduct->hears(actor, row->type, name);
    }
    if (ends_wait && actor->is.waits) {
        actor_hurries(actor);
    }
}

static void end_session(struct actor *actor)
{
    actor->is.has_session = false;
    actor->is.is_over = true;
    g_hash_table_remove_all(actor->watches);
    actor->is.next_opcode = 0;
    actor_pauses(actor, 0, ACTOR_RETRY_NS);
}

void actor_on_session(struct actor *actor, const struct session_row *row)
{
    struct accounts *is = &actor->is;
    enum session_state state = (enum session_state)row->state;
    is->session = row->session;
    is->is_connected = state == SESSION_CONNECTED;
    is->is_over = false;
    if (session_state_is_over(state)) {
        end_session(actor);
    } else if (is->is_connected && !is->has_session) {
        is->has_session = true;
        take_any_pause(actor);
    } else if (is->is_connected) {
        is->latest_ns = MAX(is->latest_ns, actor->now_ns);
    }
    if (actor->conduct->moves != NULL) {
        actor->conduct->moves(actor, state);
    }
}

static bool settle(struct accounts *is, const struct debt *words)
{
    for (uint32_t i = 0; i < is->debt_count; i++) {
        if (is->debts[i].type == words->type && memcmp(is->debts[i].values, words->values, sizeof words->values) == 0) {
            is->debts[i] = is->debts[--is->debt_count];
            return true;
        }
    }
    return false;
}

void actor_on_observation(struct actor *actor, const struct observation *observation)
{
    struct debt words = {observation->type, {observation->value[1], observation->value[2]}, false};
    bool was_owed = settle(&actor->is, &words);
    for (const enum observation_type *type = actor->conduct->owed; *type != 0 && !was_owed; type++) {
        if (*type == words.type) {
            blame_words(actor, "had no reason to say", &words);
        }
    }
    if (actor->conduct->says != NULL) {
        actor->conduct->says(actor, words.type, words.values);
    }
}

void actor_on_fault(struct actor *actor, int32_t kind)
{
    if (fault_ends_process(kind)) {
        actor_end_instant(actor);
        actor_start(actor);
    } else if (kind == FAULT_PAUSE || kind == FAULT_RESUME) {
        actor->is.is_paused = kind == FAULT_PAUSE;
        actor->is.latest_ns = MAX(actor->is.latest_ns, actor->now_ns);
        actor->is.alarm_ns = MAX(actor->is.alarm_ns, actor->now_ns);
    } else if (kind == FAULT_CLOCK_DRIFT || kind == FAULT_SLOW_CPU) {
        actor->is_untimed = true;
    } else if (kind == FAULT_TELL && actor->conduct->is_told != NULL) {
        actor->conduct->is_told(actor);
    }
}
