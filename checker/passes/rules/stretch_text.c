/* Tells of a stretch in which a quorum did not serve: its members, the faults that lasted, and what the members did. */
#include "checker/history/condition.h"
#include "checker/history/requests.h"
#include "checker/passes/rules/connected.h"
#include "sim/base/text/number_table.h"
#include "sim/base/text/plural.h"
#include "sim/record/queries.h"

static void tell_members(struct finding *finding, const struct stretch *stretch, int32_t user)
{
    const GArray *nodes = finding->record->nodes;
    finding_detail(finding, "up and connected from %s to %s", finding_bound(finding, stretch->from_ns),
                   finding_bound(finding, stretch->until_ns));
    finding_introduce(finding);
    for (guint i = 0; i < nodes->len; i++) {
        if ((quorum_bit(g_array_index(nodes, struct node_row, i).server) & stretch->members) != 0 ||
            (int32_t)i == user) {
            finding_append(finding, " %s", finding_name(finding, (int32_t)i));
        }
    }
}

static const char *lasting_fault_of(const struct stretch *stretch, uint64_t server)
{
    const bool is_heard = (stretch->heard & server) != 0, hears = (stretch->hearing & server) != 0;
    if ((stretch->down & server) != 0) {
        return "was down";
    }
    if ((stretch->unsound & server) != 0) {
        return is_heard ? "had a faulty disk, clock or processor" : "was paused, or faulty and cut off";
    }
    return is_heard ? hears ? "lacked a good link to one of them" : "was heard, but heard none of them"
           : hears  ? "heard them, but was not heard"
                    : "was cut off";
}

static void tell_others(struct finding *finding, const struct stretch *stretch)
{
    const GArray *nodes = finding->record->nodes;
    const char *before = " ";
    if (stretch->others != 0) {
        finding_detail(finding, "the faults that lasted to its end");
        finding_introduce(finding);
    }
    for (guint i = 0; i < nodes->len; i++) {
        const uint64_t server = quorum_bit(g_array_index(nodes, struct node_row, i).server) & stretch->others;
        if (server != 0) {
            finding_append(finding, "%s%s %s", before, finding_name(finding, (int32_t)i),
                           lasting_fault_of(stretch, server));
            before = "; ";
        }
    }
}

/* Appends what the node did most often in the stretch: refuse requests, or report one observation. */
static void tell_habit(struct finding *finding, const struct stretch *stretch, int32_t node, const char **before)
{
    const struct record *record = finding->record;
    g_autoptr(GHashTable) counts = number_table_new(NULL);
    uint64_t refused = 0, most = 0;
    int32_t type = 0;
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        refused += row->client == node && request_was_refused(row) && row->returned_ns >= stretch->from_ns &&
                   row->returned_ns <= stretch->until_ns;
    }
    EACH_OBSERVATION (row, record, ANY_KIND, node, between_ns(stretch->from_ns, stretch->until_ns)) {
        const int32_t said = (int32_t)row->observation.type;
        if (said >= OBSERVE_PLUGIN_FIRST) {
            number_table_increase(counts, said);
            type = number_table_count(counts, said) > most ? said : type;
            most = MAX(most, number_table_count(counts, said));
        }
    }
    finding_append(finding, "%s%s ", *before, finding_name(finding, node));
    *before = "; ";
    if (most > 0) {
        g_autofree char *word = record_word(record, WORD_OBSERVATION, type);
        finding_append(finding, "said '%s' %s%s", word, COUNTED(most, "time"), refused > 0 ? " and " : "");
    }
    if (refused > 0) {
        finding_append(finding, "refused %s", COUNTED(refused, "request"));
    } else if (most == 0) {
        finding_append(finding, "reported nothing");
    }
}

/* With all servers in the quorum no fault lasts, and the diagram shows the rest. */
static void tell_habits(struct finding *finding, const struct stretch *stretch)
{
    const char *before = " ";
    if (stretch->others == 0) {
        return;
    }
    finding_detail(finding, "meanwhile");
    finding_introduce(finding);
    for (guint i = 0; i < finding->record->nodes->len; i++) {
        if ((quorum_bit(record_node_at(finding->record, i)->server) & stretch->members) != 0) {
            tell_habit(finding, stretch, (int32_t)i, &before);
        }
    }
}

void stretch_tell(struct finding *finding, const struct stretch *stretch, int32_t user)
{
    tell_members(finding, stretch, user);
    tell_others(finding, stretch);
    tell_habits(finding, stretch);
}
