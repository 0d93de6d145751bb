#include "sim/cmd/sweep/sweep_summary.h"

#include <string.h>

#include "protocol/base/hash.h"
#include "sim/cmd/render/results.h"

static void free_part(gpointer at)
{
    struct sweep_part *part = at;
    g_strfreev(part->scenarios);
    g_free(part->options);
    g_free(part);
}

struct sweep_part *sweep_part_new(void)
{
    return g_new0(struct sweep_part, 1);
}

void sweep_summary_init(struct sweep_summary *summary)
{
    *summary =
        (struct sweep_summary){.parts = g_ptr_array_new_with_free_func(free_part), .differences = failures_new()};
}

void sweep_summary_clear(struct sweep_summary *summary)
{
    g_ptr_array_free(summary->parts, TRUE);
    g_ptr_array_free(summary->differences, TRUE);
    g_free(summary->incomplete);
    g_free(summary->coverage);
}

void sweep_summary_add(struct sweep_summary *summary, const struct sweep_result *result)
{
    summary->runs++;
    summary->failures += result->outcome != SWEEP_AS_EXPECTED;
    summary->errors += result->outcome == SWEEP_DIED || result->outcome == SWEEP_REFUSED;
    summary->died += result->outcome == SWEEP_DIED;
    summary->events += result->events;
    summary->simulated_ns += result->simulated_ns;
    summary->digest = hash_finish(hash_mix(summary->digest, result->digest));
    tally_add(&summary->tally, &result->tally);
    if (result->events == 0) {
        return;
    }
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        summary->holds[i] += result->verdicts[i] == VERDICT_HOLDS;
        summary->violated[i] += result->verdicts[i] == VERDICT_VIOLATED;
        summary->unknown[i] += result->verdicts[i] == VERDICT_UNKNOWN;
        summary->empty[i] += result->verdicts[i] == VERDICT_HOLDS && !result->checked[i];
    }
}

bool sweep_summary_is_good(const struct sweep_summary *summary)
{
    return summary->failures == 0 && summary->incomplete == NULL;
}

/* ---- text -------------------------------------------------------------------------------------------------------------- */

/* Guarantees that had nothing to check in any run are only counted, so that nobody takes them for kept. */
void sweep_summary_table(const struct sweep_summary *summary, GString *out)
{
    unsigned idle = 0;
    g_string_append_printf(out, "\n%-30s %10s %10s %10s  %s\n", "guarantee", "holds", "violated", "unknown",
                           "nothing to check");
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        if (summary->empty[i] == summary->holds[i] && summary->violated[i] + summary->unknown[i] == 0) {
            idle++;
            continue;
        }
        g_string_append_printf(out,
                               "%-30s %10" G_GUINT64_FORMAT " %10" G_GUINT64_FORMAT " %10" G_GUINT64_FORMAT
                               "  %" G_GUINT64_FORMAT "\n",
                               guarantee_info((enum guarantee_id)i)->name, summary->holds[i], summary->violated[i],
                               summary->unknown[i], summary->empty[i]);
    }
    if (idle > 0) {
        g_string_append_printf(out, "%u guarantees had nothing to check in any run\n", idle);
    }
}

static void add_runs(const struct sweep_summary *summary, GString *out)
{
    g_string_append_printf(out, "\n%" G_GUINT64_FORMAT " runs, %" G_GUINT64_FORMAT " not as expected", summary->runs,
                           summary->failures);
    if (summary->died > 0) {
        g_string_append_printf(out, " (%" G_GUINT64_FORMAT " of them crashed zksim itself)", summary->died);
    }
}

static void add_missing(const struct sweep_summary *summary, GString *out)
{
    if (summary->incomplete != NULL) {
        g_string_append_printf(out, "incomplete, %" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " runs: %s\n",
                               summary->runs, summary->due, summary->incomplete);
    }
}

void sweep_summary_result(const struct sweep_summary *summary, GString *out)
{
    add_runs(summary, out);
    g_string_append_c(out, '\n');
    add_missing(summary, out);
}

void sweep_summary_counts(const struct sweep_summary *summary, GString *out)
{
    const char *name;
    uint64_t value;
    add_runs(summary, out);
    g_string_append_printf(out, ", %.0f s simulated, %" G_GUINT64_FORMAT " events\n",
                           (double)summary->simulated_ns / 1e9, summary->events);
    for (size_t i = 0; tally_item(&summary->tally, i, &name, &value); i++) {
        char *words = g_strdelimit(g_strdup(name), "_", ' ');
        g_string_append_printf(out, "%s%" G_GUINT64_FORMAT " %s", i == 0 ? "" : ", ", value, words);
        g_free(words);
    }
    g_string_append_printf(out, "\ndigest %016" G_GINT64_MODIFIER "x\n", summary->digest);
    add_missing(summary, out);
}

/* ---- JSON -------------------------------------------------------------------------------------------------------------- */

static void add_part(const struct sweep_part *part, GString *out)
{
    g_string_append(out, "{\"scenarios\": [");
    for (char **scenario = part->scenarios; *scenario != NULL; scenario++) {
        g_string_append(out, scenario == part->scenarios ? "" : ", ");
        json_add_string(out, *scenario, strlen(*scenario));
    }
    g_string_append(out, "], \"options\": ");
    json_add_string(out, part->options, strlen(part->options));
    g_string_append_printf(out,
                           ", \"first_seed\": %" G_GUINT64_FORMAT ", \"last_seed\": %" G_GUINT64_FORMAT
                           ", \"shard\": %" G_GUINT64_FORMAT ", \"shards\": %" G_GUINT64_FORMAT
                           ", \"due\": %" G_GUINT64_FORMAT ", \"runs\": %" G_GUINT64_FORMAT "}",
                           part->first_seed, part->last_seed, part->shard, part->shards, part->due, part->runs);
}

/* Nothing if that is not known. */
static void add_parts(const struct sweep_summary *summary, GString *out)
{
    if (summary->parts->len == 0 && summary->incomplete == NULL) {
        return;
    }
    g_string_append_printf(out, ", \"complete\": %s", summary->incomplete == NULL ? "true" : "false");
    if (summary->incomplete != NULL) {
        g_string_append(out, ", \"incomplete_because\": ");
        json_add_string(out, summary->incomplete, strlen(summary->incomplete));
    }
    g_string_append(out, ", \"parts\": [");
    for (guint i = 0; i < summary->parts->len; i++) {
        g_string_append(out, i == 0 ? "" : ", ");
        add_part(summary->parts->pdata[i], out);
    }
    g_string_append_c(out, ']');
}

void sweep_summary_json(const struct sweep_summary *summary, GString *out)
{
    g_string_append_printf(
        out,
        "{\"summary\": true, \"runs\": %" G_GUINT64_FORMAT ", \"failures\": %" G_GUINT64_FORMAT
        ", \"died\": %" G_GUINT64_FORMAT ", \"events\": %" G_GUINT64_FORMAT ", \"simulated_ns\": %" G_GINT64_FORMAT
        ", \"digest\": \"%016" G_GINT64_MODIFIER "x\", \"verdicts\": [",
        summary->runs, summary->failures, summary->died, summary->events, summary->simulated_ns, summary->digest);
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        g_string_append_printf(out,
                               "%s{\"guarantee\": \"%s\", \"holds\": %" G_GUINT64_FORMAT
                               ", \"violated\": %" G_GUINT64_FORMAT ", \"unknown\": %" G_GUINT64_FORMAT
                               ", \"nothing_to_check\": %" G_GUINT64_FORMAT "}",
                               i == 0 ? "" : ", ", guarantee_info((enum guarantee_id)i)->name, summary->holds[i],
                               summary->violated[i], summary->unknown[i], summary->empty[i]);
    }
    g_string_append(out, "], ");
    failures_json(summary->differences, out);
    json_add_tally(out, &summary->tally);
    if (summary->coverage != NULL) {
        coverage_json(summary->coverage, out);
    }
    add_parts(summary, out);
    g_string_append(out, "}\n");
}

/* ---- JUnit ------------------------------------------------------------------------------------------------------------- */

void sweep_summary_junit(const struct sweep_summary *summary, const GString *cases, GString *out)
{
    uint64_t missing = summary->incomplete == NULL ? 0 : 1;
    report_junit_begin(out, summary->runs + missing, summary->failures - summary->errors, summary->errors + missing);
    g_string_append_len(out, cases->str, (gssize)cases->len);
    if (summary->incomplete != NULL) {
        char *what = g_strdup_printf("%" G_GUINT64_FORMAT " runs", summary->due);
        report_junit_error(out, "zksim sweep", what, summary->incomplete, "");
        g_free(what);
    }
    report_junit_end(out);
}
