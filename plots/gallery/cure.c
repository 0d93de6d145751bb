#include "plots/gallery/cure.h"

#include <string.h>

#include "checker/finding.h"
#include "checker/subjects/fences.h"
#include "plots/slide/slide.h"
#include "sim/base/host/status.h"
#include "sim/record/queries.h"

/* How far the search through the record has come. */
struct search {
    const struct record *record;
    struct finding *events;
    GPtrArray *faults; /* struct fault_row of the record */
    int64_t from_ns;
    uint64_t after_seq;
};

static bool is_called(const struct record *record, enum word_kind kind, int32_t code, int32_t node, const char *event)
{
    g_autofree char *what = record_word(record, kind, code);
    g_autofree char *name = node_name_of(record, node);
    g_autofree char *with_node = g_strconcat(what, " by ", name, NULL);
    return strcmp(event, what) == 0 || strcmp(event, with_node) == 0;
}

/* The diagram's words for these leave the token out. */
static bool has_token(enum observation_type type)
{
    return type == OBSERVE_ACQUIRED || type == OBSERVE_ACCESSED;
}

static bool cite_observation(struct search *search, const char *event)
{
    const struct record *record = search->record;
    EACH_OBSERVATION (row, record, ANY_KIND, ANY_NODE, since_ns(search->from_ns)) {
        if (row->seq > search->after_seq &&
            is_called(record, WORD_OBSERVATION, (int32_t)row->observation.type, row->node, event)) {
            g_autofree char *words = diagram_describe_observation(record, &row->observation);
            if (has_token(row->observation.type)) {
                finding_observation(search->events, row, "%s with token 0x%" G_GINT64_MODIFIER "x", words,
                                    row->any_hold.token);
            } else {
                finding_observation(search->events, row, "%s", words);
            }
            search->after_seq = row->seq;
            return true;
        }
    }
    return false;
}

static bool cite_operation(struct search *search, const char *event)
{
    const struct record *record = search->record;
    EACH_OPERATION (row, record, ANY_KIND, ANY_NODE, since_ns(search->from_ns)) {
        if (row->invoked_seq > search->after_seq && row->parent == 0 &&
            is_called(record, WORD_OPERATION, row->opcode, row->client, event)) {
            finding_cite(search->events, EVIDENCE_OPERATION, index_of_operation(record, row), "");
            search->after_seq = row->invoked_seq;
            return true;
        }
    }
    return false;
}

static bool cite_fault(struct search *search, const char *event)
{
    const struct record *record = search->record;
    for (guint i = 0; i < record->faults->len; i++) {
        struct fault_row *row = &g_array_index(record->faults, struct fault_row, i);
        g_autofree char *words = diagram_describe_fault_briefly(record, row);
        if (row->seq > search->after_seq && row->time_ns >= search->from_ns && *event != '\0' &&
            g_str_has_prefix(words, event)) {
            g_ptr_array_add(search->faults, row);
            search->after_seq = row->seq;
            return true;
        }
    }
    return false;
}

/* A slide leaves out a fault that had no effect, but for a cure that can be the point. */
static void add_fault(struct diagram *picture, const struct fault_row *fault)
{
    for (guint i = 0; i < picture->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(picture, i);
        if (row->kind == DIAGRAM_BAND && row->time_ns == fault->time_ns) {
            g_array_remove_index(picture->rows, i);
            break;
        }
    }
    g_autofree char *words = diagram_describe_fault_briefly(picture->record, fault);
    diagram_add(picture, &(struct diagram_row){DIAGRAM_BAND, fault->time_ns, fault->seq, fault->node, fault->peer,
                                               .label = words, .rank = RANK_EVIDENCE});
}

/* The moment is no event of this run, so it borrows the number of the row before it.  It is known to the microsecond, and
 * follows all rows of that microsecond. */
static void add_moment(struct diagram *picture, int64_t wrong_ns)
{
    char words[] = "here the failure's run went wrong";
    int64_t time_ns = wrong_ns / 1000 * 1000 + 999;
    struct diagram_row moment = {DIAGRAM_BAND,         time_ns, 0, -1, -1, .label = words, .is_remark = true,
                                 .rank = RANK_EVIDENCE};
    for (guint i = 0; i < picture->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(picture, i);
        moment.seq = row->time_ns <= time_ns ? MAX(moment.seq, row->seq) : moment.seq;
    }
    diagram_add(picture, &moment);
}

/* The resource is no node, so it gets a band. */
static void add_refusals(const struct search *search, struct diagram *picture)
{
    const struct record *record = search->record;
    g_autoptr(GHashTable) fences = fences_new();
    EACH_OBSERVATION (said, record, ANY_KIND, ANY_NODE, before_seq(search->after_seq + 1)) {
        int64_t newest = fences_follow(fences, said);
        if (newest != 0 && newest > said->accessed.token) {
            g_autofree char *words =
                g_strdup_printf("the resource has seen token 0x%" G_GINT64_MODIFIER "x, and refuses", newest);
            diagram_add(picture, &(struct diagram_row){DIAGRAM_BAND, said->time_ns, said->seq + 1, -1, -1,
                                                       .label = words, .rank = RANK_EVIDENCE});
        }
    }
}

static struct diagram *draw(const struct search *search, int64_t wrong_ns)
{
    struct diagram *picture = slide_of_finding(search->events);
    for (guint i = picture->rows->len; i-- > 0;) { /* this run has no violation to mark, or to trace far back */
        struct diagram_row *row = &g_array_index(picture->rows, struct diagram_row, i);
        row->rank = MIN(row->rank, RANK_EVIDENCE);
        if (row->kind == DIAGRAM_ARROW && row->rank < RANK_LINK && row->detail == NULL) {
            g_array_remove_index(picture->rows, i);
        }
    }
    for (guint i = 0; i < search->faults->len; i++) {
        add_fault(picture, search->faults->pdata[i]);
    }
    add_refusals(search, picture);
    if (wrong_ns >= 0) {
        add_moment(picture, wrong_ns);
    }
    slide_settle(picture);
    return picture;
}

struct diagram *cure_picture(const struct exhibit *cure, const struct record *record, int64_t wrong_ns, GError **error)
{
    g_autoptr(GPtrArray) faults = g_ptr_array_new();
    /* A finding is how the slides are told which events to explain.  This one is never reported. */
    struct search search = {record, finding_new(record, GUARANTEE_RULES, "cure"), faults, cure->from_ns, 0};
    finding_summary(search.events, "%s", cure->text);
    char **event = cure->shows;
    while (*event != NULL &&
           (cite_observation(&search, *event) || cite_operation(&search, *event) || cite_fault(&search, *event))) {
        event++;
    }
    struct diagram *picture = NULL;
    if (*event != NULL) {
        g_set_error(error, USAGE_ERROR, 0, "its picture needs the event '%s', which did not happen", *event);
    } else {
        picture = draw(&search, cure->kind == EXHIBIT_CURE ? wrong_ns : -1);
    }
    finding_free(search.events);
    return picture;
}

void picture_number_tokens(struct diagram *picture)
{
    g_autoptr(GArray) tokens = fences_tokens(picture->record);
    for (guint i = 0; i < picture->rows->len; i++) {
        struct diagram_row *row = &g_array_index(picture->rows, struct diagram_row, i);
        if (row->from >= 0 && g_array_index(picture->record->nodes, struct node_row, row->from).is_server) {
            continue; /* a token is a zxid, which keeps its spelling there */
        }
        GString *label = g_string_new(row->label);
        for (guint number = tokens->len; number > 0; number--) { /* the longer ones first */
            int64_t token = g_array_index(tokens, int64_t, number - 1);
            g_autofree char *zxid = g_strdup_printf("0x%" G_GINT64_MODIFIER "x", token),
                            *plain = g_strdup_printf("%u", fences_token_number(tokens, token));
            g_string_replace(label, zxid, plain, 0);
        }
        g_free(row->label);
        row->label = g_string_free(label, FALSE);
    }
}
