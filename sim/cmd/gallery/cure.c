#include "sim/cmd/gallery/cure.h"

#include <string.h>

#include "checker/finding.h"
#include "sim/cmd/cli/command.h"

/* How far the search through the record has come. */
struct search {
    const struct record *record;
    struct finding *events;
    int64_t from_ns;
    uint64_t after_seq;
};

static bool is_called(const struct record *record, enum word_kind kind, int32_t code, int32_t node, const char *event)
{
    g_autofree char *what = record_word(record, kind, code);
    g_autofree char *name = record_copy(record, g_array_index(record->nodes, struct node_row, (guint)node).name);
    g_autofree char *with_node = g_strconcat(what, " by ", name, NULL);
    return strcmp(event, what) == 0 || strcmp(event, with_node) == 0;
}

static bool cite_observation(struct search *search, const char *event)
{
    const struct record *record = search->record;
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (row->seq > search->after_seq && row->time_ns >= search->from_ns &&
            is_called(record, WORD_OBSERVATION, (int32_t)row->observation.type, row->node, event)) {
            g_autofree char *words = diagram_describe_observation(record, &row->observation);
            finding_observation(search->events, row, "%s", words);
            search->after_seq = row->seq;
            return true;
        }
    }
    return false;
}

static bool cite_operation(struct search *search, const char *event)
{
    const struct record *record = search->record;
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (row->invoked_seq > search->after_seq && row->invoked_ns >= search->from_ns && row->parent == 0 &&
            is_called(record, WORD_OPERATION, row->opcode, row->client, event)) {
            finding_cite(search->events, EVIDENCE_OPERATION, i, "");
            search->after_seq = row->invoked_seq;
            return true;
        }
    }
    return false;
}

/* A slide marks a cause and a violation, but this run has neither. */
static void remove_blame(struct diagram *picture)
{
    for (guint i = 0; i < picture->rows->len; i++) {
        struct diagram_row *row = &g_array_index(picture->rows, struct diagram_row, i);
        row->rank = MIN(row->rank, RANK_EVIDENCE);
    }
}

struct diagram *cure_picture(const struct exhibit *cure, const struct record *record, GError **error)
{
    /* A finding is how the slides are told which events to explain.  This one is never reported. */
    struct search search = {record, finding_new(record, GUARANTEE_RULES, "cure"), cure->from_ns, 0};
    finding_summary(search.events, "%s", cure->text);
    char **event = cure->shows;
    while (*event != NULL && (cite_observation(&search, *event) || cite_operation(&search, *event))) {
        event++;
    }
    struct diagram *picture = NULL;
    if (*event != NULL) {
        g_set_error(error, COMMAND_ERROR, 0, "its picture needs the event '%s', which did not happen", *event);
    } else {
        picture = slide_of_finding(search.events);
        remove_blame(picture);
    }
    finding_free(search.events);
    return picture;
}
