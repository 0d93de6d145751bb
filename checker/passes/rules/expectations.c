#include "checker/passes/rules/expectations.h"

#include <string.h>

#include "checker/explanations/life_text.h"
#include "checker/passes/rules/rules.h"
#include "checker/subjects/lives.h"
#include "checker/timeline/downtime.h"
#include "protocol/wire/jute.h"
#include "sim/base/text/json.h"
#include "sim/record/queries.h"
#include "sim/record/remark.h"
#include "sim/record/statements.h"
#include "sim/syntax/inspection.h"

bool expectation_is_named(const char *rule)
{
    return strchr(rule, ' ') != NULL && !g_str_has_prefix(rule, "always ") && inferred_of_rule(rule) < 0;
}

bool expectation_is_missed(const struct finding *finding)
{
    return g_str_equal(finding->check, EXPECTATION_MISSED) || g_str_equal(finding->check, BOUND_EXCEEDED);
}

char *expectation_seen(const struct record *record, const struct verdict_row *row)
{
    const struct finding *finding = finding_of(record, row);
    for (guint i = 0; finding != NULL && i < finding->lines->len; i++) {
        if (finding_line_at(finding, i)->role == LINE_SEEN) {
            return g_strdup(finding_line_at(finding, i)->text);
        }
    }
    char *explanation = record_copy(record, row->explanation);
    explanation[strcspn(explanation, "\n")] = '\0';
    return explanation;
}

void expectations_json(GString *out, const struct record *record)
{
    g_autoptr(GArray) all = expected_all(record_statements(record));
    if (all->len == 0) {
        return;
    }
    json_array(out, "expectations");
    for (guint i = 0; i < all->len; i++) {
        const struct expected *expected = &g_array_index(all, struct expected, i);
        const struct verdict_row *row = verdict_named(record, expected->name);
        if (row == NULL) {
            continue;
        }
        g_autofree char *seen = expectation_seen(record, row);
        json_object(out, NULL);
        json_string(out, "rule", expected->name);
        json_string(out, "seen", seen);
        if (expected->kind == EXPECTED_BOUND && row->verdict != VERDICT_UNKNOWN) {
            json_double(out, "value", "%.17g", bound_value(record, expected));
        }
        json_object_end(out);
    }
    json_array_end(out);
}

struct finding *expectation_conclude(struct report *report, bool is_met, const char *check, const char *seen,
                                     const char *harm)
{
    report->checked++;
    if (is_met) {
        report->finding = finding_new(report->record, GUARANTEE_RULES, check);
        finding_summary(report->finding, "%s", seen);
        return NULL;
    }
    rules_blame_for(report, check);
    report->finding->kind = g_str_equal(check, EXPECTATION_MISSED) ? VIOLATION_EXPECTATION : VIOLATION_OTHER;
    finding_summary(report->finding, "%s", harm);
    finding_allowed(report->finding, "%s", report->rule);
    finding_seen(report->finding, "%s", seen);
    return report->finding;
}

/* Whether the run ends without a quorum, and some server had got further than this zxid. */
static bool is_left_behind(const struct record *record, zxid_t zxid)
{
    g_autoptr(GArray) downtimes = downtimes_of(record, 0);
    if (downtime_at_end(record, downtimes) == NULL) {
        return false;
    }
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_DELIVERED), ANY_NODE, ANY_TIME) {
        if (row->delivered.zxid > zxid) {
            return true;
        }
    }
    return false;
}

bool expectation_is_short(const struct expected *expected, double count)
{
    return count < expected->bound || expected->relation == RELATION_ABOVE;
}

static bool counts_children(const struct expected *expected, const struct observation_row *row)
{
    return row->final_znode.exists != 0 && expected->kind != EXPECTED_ZNODE && expected->kind != EXPECTED_DATA;
}

/* Of a number of children, the subject is one of those that are too many or too few. */
static char *tell_znode(GString *harm, const struct record *record, const struct expected *expected,
                        const struct observation_row *row)
{
    struct effects effects;
    effects_init(&effects, record);
    bool are_few = expectation_is_short(expected, (double)row->final_znode.children);
    const char *child = counts_children(expected, row) ? znode_telling_child(&effects, expected->path, are_few) : NULL;
    char *path = g_strdup(child != NULL ? child : expected->path);
    const struct znode_life life = znode_life_until(&effects, path, RECORD_NEVER);
    znode_add_life(harm, record, &life, path, child != NULL ? !are_few : row->final_znode.exists != 0);
    effects_clear(&effects);
    return path;
}

static void judge_znode(const struct expected *expected, struct report *report)
{
    const struct record *record = report->record;
    const struct observation_row *row = NULL;
    int64_t path_hash = expected_hash(bytes_of(expected->path));
    EACH_OBSERVATION (said, record, KINDS(OBSERVE_FINAL_ZNODE), ANY_NODE, ANY_TIME) {
        if (said->final_znode.path_hash == path_hash &&
            (row == NULL || said->final_znode.zxid > row->final_znode.zxid)) { /* the server is further ahead */
            row = said;
        }
    }
    if (row == NULL) {
        report->unknown = "no simulated server serves at the end of the run";
        return;
    }
    if (is_left_behind(record, row->final_znode.zxid)) {
        report->unknown = "no quorum serves at the end of the run, and the servers that still answer lack transactions";
        return;
    }
    bool exists = row->final_znode.exists != 0;
    bool is_met = expected_is_met_by_znode(expected, &row->observation);
    g_autoptr(GString) data = remark_find(record, index_of_observation(record, row), REMARK_SEEN);
    g_autofree char *seen =
        !exists ? g_strdup("it is absent")
                : g_strdup_printf("it has %s and %" G_GINT64_FORMAT " %s", data == NULL ? "data" : data->str,
                                  row->final_znode.children, row->final_znode.children == 1 ? "child" : "children");
    g_autoptr(GString) harm = g_string_new(NULL);
    g_string_printf(harm, "In the end, %s%s.", expected->path, seen + strlen("it"));
    g_autofree char *path = is_met ? NULL : tell_znode(harm, record, expected, row);
    struct finding *finding = expectation_conclude(report, is_met, EXPECTATION_MISSED, seen, harm->str);
    if (finding != NULL) {
        finding->path = finding_take(finding, g_string_new(path));
        finding->trait = !counts_children(expected, row) ? exists ? "it exists" : "it is absent"
                         : expectation_is_short(expected, (double)row->final_znode.children) ? "too few"
                                                                                             : "too many";
        if (exists && expected->kind == EXPECTED_DATA) {
            znode_cite_lost_update(finding, path, RECORD_NEVER);
        }
        finding_moment(finding, row->node, row->time_ns, "%s %s in the end", exists ? "has" : "lacks", expected->path);
    }
}

static void judge_one(const struct expected *expected, struct report *report)
{
    const struct period period = expected->period;
    int64_t end_ns = report->record->run.simulated_ns;
    bool begins_late = period.from_ns > end_ns || (period.from_ns == end_ns && period.until_ns > end_ns);
    if (expected->has_period &&
        (begins_late || (period.until_ns != PERIOD_WHOLE.until_ns && period.until_ns > end_ns))) {
        report->unknown = "the run ends before that time; run for longer";
    } else if (expected->kind == EXPECTED_BOUND) {
        bound_judge(expected, report);
    } else if (expected_is_of_znode(expected)) {
        judge_znode(expected, report);
    } else {
        node_expectation_judge(expected, report);
    }
}

void expectations_judge(struct history *history)
{
    const struct record *record = history->record;
    g_autoptr(GArray) all = expected_all(record_statements(record));
    g_autoptr(GArray) answers = script_answers(record);
    g_autoptr(GPtrArray) waits = script_waits(record);
    const struct observation_row *path = all->len + answers->len + waits->len == 0 ? NULL : path_mark(record);
    if (path != NULL && path->timeless.has_outcomes == 0) {
        return;
    }
    for (guint i = 0; i < all->len; i++) {
        const struct expected *expected = &g_array_index(all, struct expected, i);
        if (path == NULL || expected_is_outcome(expected)) {
            judge_one(expected, rule_report(history->reports, expected->name));
        }
    }
    if (answers->len + waits->len > 0) {
        script_answers_judge(answers, waits, rule_report(history->reports, SCRIPT_ANSWERS));
    }
}
