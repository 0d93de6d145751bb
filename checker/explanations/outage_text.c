#include "checker/explanations/outage_text.h"

#include "checker/history/history.h"
#include "sim/base/text/json.h"
#include "sim/record/queries.h"
#include "sim/record/statements.h"
#include "sim/world/fault.h"

static struct outage_causes *explain(const struct demand *demand, int32_t client, struct outage outage,
                                     bool *has_refusals)
{
    g_autofree bool *asks = g_new0(bool, demand->record->nodes->len + 1);
    g_autofree bool *is_user = g_new0(bool, demand->record->nodes->len + 1);
    for (guint i = 0; i < demand->waits->len; i++) {
        const struct client_wait *wait = &g_array_index(demand->waits, struct client_wait, i);
        is_user[wait->client] = true;
        asks[wait->client] |= wait->from_ns < outage.until_ns && wait->until_ns > outage.from_ns &&
                              (client < 0 || wait->client == client);
        *has_refusals |=
            wait->is_lost && wait->has_reply && wait->until_ns >= outage.from_ns && wait->until_ns <= outage.until_ns;
    }
    outage.waits = client < 0 ? demand->waits : NULL;
    outage.is_of_writes = demand->is_of_writes;
    outage.is_of_users = demand->is_of_users;
    outage.asks = asks;
    outage.is_user = is_user;
    return outage_causes_new(demand->record, &outage);
}

/* Fills `outage`, which has no length if nobody waited.  Returns its causes, or NULL if it is no outage. */
static struct outage_causes *find(const struct record *record, struct outage *outage)
{
    struct demand demand;
    demand_init(&demand, record, false, PERIOD_WHOLE);
    *outage = (struct outage){0};
    demand_longest_outage(&demand, outage);
    int64_t length_ns = outage->until_ns - outage->from_ns;
    struct outage_causes *causes =
        length_ns < OUTAGE_NOTICED_NS ? NULL : explain(&demand, -1, *outage, &outage->has_refusals);
    if (causes != NULL && !causes->is_disturbed && length_ns < OUTAGE_LONG_NS) {
        g_clear_pointer(&causes, outage_causes_free);
    }
    demand_clear(&demand);
    return causes;
}

struct outage_causes *outage_causes_between(const struct record *record, bool is_of_writes, int32_t client,
                                            struct period period)
{
    struct demand demand;
    struct outage outage = {period.from_ns, period.until_ns, .has_ended = period.until_ns < record->run.simulated_ns};
    demand_init(&demand, record, is_of_writes, PERIOD_WHOLE);
    struct outage_causes *causes = explain(&demand, client, outage, &outage.has_refusals);
    demand_clear(&demand);
    return causes;
}

void outage_lengths(const struct record *record, int64_t *longest_ns, int64_t *total_ns)
{
    struct outage outage;
    struct outage_causes *causes = find(record, &outage);
    *longest_ns = causes == NULL ? 0 : outage.until_ns - outage.from_ns;
    *total_ns = outage.total_ns;
    g_clear_pointer(&causes, outage_causes_free);
}

/* ---- telling it ---- */

static double seconds(int64_t ns)
{
    return (double)ns / 1e9;
}

static void add_times(GString *text, const struct record *record, const struct outage *outage)
{
    g_string_append_printf(text, " for %.3f of %.3f s, from %.3f s ", seconds(outage->until_ns - outage->from_ns),
                           seconds(record->run.simulated_ns), seconds(outage->from_ns));
    if (outage->until_ns >= record->run.simulated_ns) {
        g_string_append(text, "to the end");
    } else {
        g_string_append_printf(text, "to %.3f s", seconds(outage->until_ns));
    }
}

/* zksim does not know what a system of programs needs in order to serve, so it can only point to a fault. */
static void add_nearest_fault(GString *text, const struct record *record, const struct outage *outage)
{
    const struct fault_row *nearest = NULL;
    EACH_FAULT (row, record, ANY_KIND, ANY_NODE, up_to_ns(outage->until_ns - 1)) {
        if (!row->is_end &&
            (nearest == NULL || ABS(row->time_ns - outage->from_ns) < ABS(nearest->time_ns - outage->from_ns))) {
            nearest = row;
        }
    }
    if (nearest != NULL) {
        g_string_append_printf(text, "; the nearest fault is '%s' at %.3f s",
                               fault_info((enum fault_kind)nearest->kind)->name, seconds(nearest->time_ns));
    }
}

char *outage_text(const struct record *record)
{
    int64_t length_ns;
    return outage_text_beside(record, (struct period){0, 0}, &length_ns);
}

char *outage_text_beside(const struct record *record, struct period told, int64_t *length_ns)
{
    struct outage outage;
    struct outage_causes *causes = find(record, &outage);
    *length_ns = causes == NULL ? 0 : outage.until_ns - outage.from_ns;
    bool has_programs = record_has_statement(record, STATEMENT_PROGRAM), has_users = record_asks_programs(record);
    const char *whose = has_programs && !has_users ? " (of ZooKeeper; 'ask' measures your system)" : "";
    if (causes == NULL) {
        return g_strconcat("longest outage: none",
                           record->operations->len == 0 ? ", because no client sent a request" : "", whose, NULL);
    }
    GString *text = g_string_new("longest outage: ");
    g_string_append(text, outage.has_refusals ? "no request succeeded" : "nobody was answered");
    add_times(text, record, &outage);
    bool is_told = outage.from_ns >= told.from_ns && outage.until_ns <= told.until_ns;
    g_string_append_printf(text, "%s%s%s", is_told ? "" : ": ", is_told ? "" : causes->explanation, whose);
    if (!is_told && has_users && g_str_equal(causes->name, "unexplained")) {
        add_nearest_fault(text, record, &outage);
    }
    outage_causes_free(causes);
    return g_string_free(text, FALSE);
}

char *outage_of_writes_text(const struct record *record, int64_t *length_ns)
{
    struct outage outage;
    outage_within(record, true, PERIOD_WHOLE, &outage);
    *length_ns = outage_noticed_ns(&outage);
    if (!outage_is_noticed(record, *length_ns)) {
        return NULL;
    }
    GString *text = g_string_new("writes stopped");
    add_times(text, record, &outage);
    return g_string_free(text, FALSE);
}

void outage_json(GString *out, const struct record *record)
{
    struct outage outage;
    struct outage_causes *causes = find(record, &outage);
    if (causes == NULL) {
        json_string(out, "longest_outage", NULL);
        return;
    }
    json_object(out, "longest_outage");
    json_int(out, "from_ns", outage.from_ns);
    json_int(out, "until_ns", outage.until_ns);
    json_int(out, "duration_ns", outage.until_ns - outage.from_ns);
    json_bool(out, "ended", outage.has_ended);
    json_string(out, "cause", causes->name);
    json_array(out, "nodes");
    for (guint i = 0; i < causes->nodes->len; i++) {
        struct bytes name = record_octets(
            record, g_array_index(record->nodes, struct node_row, g_array_index(causes->nodes, guint, i)).name);
        json_bytes(out, NULL, name.data, bytes_size(name));
    }
    json_array_end(out);
    json_string(out, "timeout", causes->timeout.setting);
    json_string(out, "explanation", causes->explanation);
    json_object_end(out);
    outage_causes_free(causes);
}
