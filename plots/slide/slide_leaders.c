/* Who led, and in which epoch or term, when the evidence came about. */
#include <inttypes.h>
#include <string.h>

#include "plots/slide/slide_story.h"
#include "sim/record/own_words.h"

#define BETWEEN_MAX 2U /* leaders that no evidence depends on */
#define STATES_MAX 3U
#define NAMESAKES_MAX 4U /* pieces of evidence whose term is looked up */

struct leaders {
    struct story *story;
    int32_t type;     /* of the observation by which a node says that it leads */
    bool is_state;    /* it is a state of an own protocol */
    GPtrArray *turns; /* those observations until the violation */
};

/* An own protocol's observation such as `leads(term)` tells more than its leading state, so it comes first. */
static void choose_type(struct leaders *leaders)
{
    const struct record *record = leaders->story->record;
    struct own_states states = own_states_of(record);
    leaders->is_state = states.count > 0;
    leaders->type = states.count > 0 ? states.first + states.count - 1 : OBSERVE_ESTABLISHED;
    for (guint i = 0; i < record->words->len; i++) {
        const struct word_row *word = &g_array_index(record->words, struct word_row, i);
        g_autofree char *name = record_copy(record, word->name);
        if (word->kind == WORD_OBSERVATION && word->code >= OBSERVE_PLUGIN_FIRST && word->meaning.length > 0 &&
            g_str_has_prefix(name, "lead")) {
            leaders->type = word->code;
            leaders->is_state = false;
            return;
        }
    }
}

static void keep_turn(struct leaders *leaders, const struct observation_row *turn, enum diagram_rank rank)
{
    g_autofree char *words = diagram_describe_observation(leaders->story->record, &turn->observation);
    g_autofree char *label = leaders->type == OBSERVE_ESTABLISHED
                                 ? g_strdup_printf("leads epoch %" PRId64, turn->observation.value[0])
                                 : g_strconcat(leaders->is_state ? "becomes " : "", words, NULL);
    story_keep(leaders->story, &(struct diagram_row){DIAGRAM_NOTE, turn->time_ns, turn->seq, turn->node, -1,
                                                     .label = label, .is_turn = true, .rank = rank});
}

/* The last one before that number, of one node unless that is -1. */
static const struct observation_row *last_turn(const struct leaders *leaders, int32_t node, uint64_t seq)
{
    for (guint i = leaders->turns->len; i-- > 0;) {
        const struct observation_row *turn = g_ptr_array_index(leaders->turns, i);
        if (turn->seq <= seq && (node < 0 || turn->node == node)) {
            return turn;
        }
    }
    return NULL;
}

static guint count_of(const struct record *record, const struct message_row *message, const char *field)
{
    g_autofree char *fields = record_copy(record, message->fields);
    guint count = 0;
    for (const char *at = strstr(fields, field); at != NULL; at = strstr(at + 1, field)) {
        count += !g_ascii_isdigit(at[strlen(field)]);
    }
    return count;
}

/* A leader's lost messages tell why others lack what it had.  One that has the leader's term twice carries something
 * of that term, so it is preferred to a heartbeat. */
static void keep_losses(struct story *story, const struct observation_row *turn, const char *name, uint64_t until)
{
    const GArray *messages = story->record->messages;
    g_autofree char *field = g_strdup_printf("\"%s\":%" PRId64, name, turn->observation.value[0]);
    guint first = 0, most = 0;
    for (guint i = story_first_message(story, turn->time_ns); i < messages->len && most < 2; i++) {
        const struct message_row *message = &g_array_index(messages, struct message_row, i);
        if (message->seq > until) {
            break;
        }
        guint count =
            message->from == turn->node && message->delivered_seq == 0 ? count_of(story->record, message, field) : 0;
        first = count > most ? i : first;
        most = MAX(most, count);
    }
    for (guint i = first; most > 0 && i < messages->len; i++) {
        const struct message_row *message = &g_array_index(messages, struct message_row, i);
        if (message->from != turn->node ||
            message->sent_ns != g_array_index(messages, struct message_row, first).sent_ns) {
            break;
        }
        if (message->delivered_seq == 0) {
            story_keep_message(story, message, RANK_DETAIL);
        }
    }
}

/* An observation that shares a field with the leaders', such as `term`, depends on the leader with that value. */
static void keep_namesake(struct leaders *leaders, const struct observation_row *said)
{
    struct story *story = leaders->story;
    g_autofree char *own_meaning = record_meaning(story->record, (int32_t)said->observation.type);
    g_autofree char *meaning = record_meaning(story->record, leaders->type);
    g_auto(GStrv) fields = g_strsplit(own_meaning, ", ", G_N_ELEMENTS(said->observation.value));
    meaning[strcspn(meaning, ",")] = '\0';
    for (guint field = 0; fields[field] != NULL; field++) {
        for (guint i = 0; strcmp(fields[field], meaning) == 0 && i < leaders->turns->len; i++) {
            const struct observation_row *turn = g_ptr_array_index(leaders->turns, i);
            if (turn->seq >= said->seq || turn->observation.value[0] != said->observation.value[field]) {
                continue;
            }
            keep_turn(leaders, turn, RANK_EVIDENCE);
            const struct observation_row *next =
                i + 1 < leaders->turns->len ? g_ptr_array_index(leaders->turns, i + 1) : NULL;
            if (next != NULL && next->seq < said->seq) {
                keep_losses(story, turn, meaning, next->seq);
                story->from_ns = MIN(story->from_ns, turn->time_ns);
            }
            return;
        }
    }
}

/* For each piece of evidence, the newest leader.  A node that answers may also still believe that it leads. */
static void keep_leaders_of_evidence(struct leaders *leaders, enum diagram_rank rank)
{
    struct story *story = leaders->story;
    guint count = story->slide->rows->len;
    for (guint i = 0; i < count; i++) {
        const struct diagram_row row = *diagram_row_at(story->slide, i);
        const struct observation_row *newest = last_turn(leaders, -1, row.seq);
        const struct observation_row *own = last_turn(leaders, row.from, row.seq);
        if (row.rank >= RANK_EVIDENCE && !row.is_turn && newest != NULL) {
            keep_turn(leaders, newest, rank);
        }
        if (row.rank >= RANK_EVIDENCE && row.kind == DIAGRAM_ARROW && own != NULL &&
            leaders->type != OBSERVE_ESTABLISHED) {
            keep_turn(leaders, own, rank);
        }
    }
}

/* While a request waits, the states that the other nodes came to last tell whether anybody could serve it. */
static void keep_last_states(struct story *story)
{
    struct own_states states = own_states_of(story->record);
    g_autofree bool *is_known = g_new0(bool, story->record->nodes->len + 1);
    for (guint i = story->record->observations->len, kept = 0; i-- > 0 && kept < STATES_MAX;) {
        const struct observation_row *said = story_observation(story, i);
        int32_t state = (int32_t)said->observation.type - states.first;
        if (said->time_ns > story->until_ns || state < 0 || state >= states.count || is_known[said->node]) {
            continue;
        }
        is_known[said->node] = true;
        if (said->time_ns >= story->from_ns && state + 1 < states.count) {
            g_autofree char *name = record_word(story->record, WORD_OBSERVATION, (int32_t)said->observation.type);
            g_autofree char *label = g_strconcat("becomes ", name, NULL);
            story_keep(story, &(struct diagram_row){DIAGRAM_NOTE, said->time_ns, said->seq, said->node, -1,
                                                    .label = label, .rank = RANK_CONTEXT});
            kept++;
        }
    }
}

void story_add_leaders(struct story *story)
{
    struct leaders leaders = {story, .turns = g_ptr_array_new()};
    choose_type(&leaders);
    const struct observation_row *said;
    for (guint i = 0;
         i < story->record->observations->len && (said = story_observation(story, i))->time_ns <= story->until_ns;
         i++) {
        if ((int32_t)said->observation.type == leaders.type) {
            g_ptr_array_add(leaders.turns, &g_array_index(story->record->observations, struct observation_row, i));
        }
    }
    bool is_own = leaders.type != OBSERVE_ESTABLISHED;
    bool matters = is_own || story->is_about_servers || story->waiting >= 0;
    bool uses_servers = false;
    for (guint node = 0; node < story->record->nodes->len; node++) {
        uses_servers |= story->last_act[node] != 0 && story_is_server(story, (int32_t)node);
    }
    if (!matters && !uses_servers) {
        g_ptr_array_set_size(leaders.turns, 0);
    }
    keep_leaders_of_evidence(&leaders, is_own ? RANK_LINK : matters ? RANK_CONTEXT : RANK_NEAR);
    for (guint i = 0; is_own && !leaders.is_state && i < story->finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(story->finding, i);
        if (evidence->kind == EVIDENCE_OBSERVATION && i < NAMESAKES_MAX) {
            keep_namesake(&leaders, story_observation(story, (guint)evidence->row));
        }
    }
    for (guint i = leaders.turns->len, kept = 0; i-- > 0 && kept < BETWEEN_MAX; kept++) {
        const struct observation_row *turn = g_ptr_array_index(leaders.turns, i);
        if (turn->time_ns >= story->from_ns) {
            keep_turn(&leaders, turn, matters ? RANK_DETAIL : RANK_NEAR);
        }
    }
    if (story->waiting >= 0) {
        keep_last_states(story);
    }
    g_ptr_array_free(leaders.turns, TRUE);
}
