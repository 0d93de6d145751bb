#include "checker/drivers/expect/repeatable.h"

#include "checker/drivers/shrink/signature.h"
#include "checker/guarantee.h"
#include "sim/scenario/files_part.h"
#include "sim/scenario/own_code_part.h"

G_DEFINE_QUARK(zksim - repeatable - error, repeatable_error)

#define FIRST_EVENTS 2000U /* of a run without a violation */
#define NO_NODE UINT32_MAX

/* Where a run is before an event, or at its end. */
struct mark {
    uint64_t trace; /* of all earlier events and their outputs */
    instant_ns at;
    uint32_t node; /* NO_NODE: the run has ended */
};

struct repetition {
    GArray *marks; /* of the first run */
    guint next;
    bool is_whole;
    struct first_difference {
        bool has_differed;
        struct mark step; /* the first one that differs */
    } first_difference;
};

/* ---- comparing two runs ---- */

static struct mark mark_of(const struct world *world, const struct world_event *event)
{
    return (struct mark){world->trace, world->now, event == NULL ? NO_NODE : event->node};
}

static void note_mark(void *self, struct world *world, const struct world_event *event)
{
    struct mark mark = mark_of(world, event);
    g_array_append_val((GArray *)self, mark);
}

/* The trace shows other outputs at once.  It shows another deadline only when the earlier of the two is due. */
static void compare_mark(void *self, struct world *world, const struct world_event *event)
{
    struct repetition *repetition = self;
    if (repetition->first_difference.has_differed || repetition->next == repetition->marks->len) {
        return;
    }
    const struct mark *first = &g_array_index(repetition->marks, struct mark, repetition->next++);
    struct mark second = mark_of(world, event);
    bool is_cut_off = event == NULL && !repetition->is_whole;
    if (is_cut_off && first->node != NO_NODE) {
        return; /* the first run went on, and its trace also has the faults up to its next event */
    }
    if (first->trace != second.trace) {
        repetition->first_difference = (struct first_difference){true, repetition->next > 1 ? first[-1] : *first};
    } else if (!is_cut_off && (first->at != second.at || first->node != second.node)) {
        repetition->first_difference =
            (struct first_difference){true, event == NULL || first->at <= second.at ? *first : second};
    }
}

static bool repeat_here(const struct scenario *scenario, const struct simulation_options *first,
                        struct repetition *repetition, GError **error)
{
    const struct simulation_options options = {
        .seed = first->seed,
        .level = first->level,
        .flaws = first->flaws,
        .settings = first->settings,
        .gate = compare_mark,
        .gate_self = repetition,
        .load_disks = first->load_disks,
        .events_most = repetition->is_whole ? 0 : FIRST_EVENTS,
    };
    struct record *record = record_new();
    bool ok = simulation_run(scenario, &options, record, error);
    record_free(record);
    return ok;
}

struct copy {
    const struct scenario *scenario;
    const struct simulation_options *options;
    struct repetition repetition;
    bool has_run;
};

static void run_copy(void *data)
{
    struct copy *copy = data;
    OWN_CODE->exec_be_witness();
    copy->has_run = repeat_here(copy->scenario, copy->options, &copy->repetition, NULL);
}

static bool repeat_in_copy(const struct scenario *scenario, const struct simulation_options *options,
                           struct repetition *repetition, GError **error)
{
    struct copy copy = {scenario, options, *repetition, false};
    struct child *child = OWN_CODE->child_call(run_copy, &copy, sizeof copy, &(struct child_options){0});
    OWN_CODE->lost_require(child, "the rerun that checks determinism");
    OWN_CODE->child_free(child);
    repetition->first_difference = copy.repetition.first_difference;
    bool ok = copy.has_run || repetition->first_difference.has_differed;
    if (!ok) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_MACHINE,
                    "cannot repeat the run in another process to check that the program is deterministic");
    }
    return ok;
}

/* A violation may be the only hint, as when a shell hides that the system has killed the program. */
static void refuse(const struct record *record, const struct mark *step, const char *violation, GError **error)
{
    struct bytes name = {(const uint8_t *)"a node", 6};
    if (step->node < record->nodes->len) {
        name = record_octets(record, g_array_index(record->nodes, struct node_row, step->node).name);
    }
    g_set_error(error, REPEATABLE_ERROR, 0,
                "the protocol is not deterministic: %.*s acts differently at %.6f s when the run is "
                "repeated; " REPEATABLE_ADVICE "%s%s",
                name.length, (const char *)name.data, (double)step->at / 1e9,
                violation == NULL ? "" : "; the first run violated ", violation == NULL ? "" : violation);
}

/* ---- which runs are repeated ---- */

/* Returns whether this process sees the scenario's file with this signature for the first time. */
static bool is_new(const char *scenario, const char *signature)
{
    static GHashTable *seen;
    if (seen == NULL) {
        seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    }
    return g_hash_table_add(seen, g_strconcat(scenario, "\n", signature, NULL)) != FALSE;
}

void repeatable_skip_first(const char *scenario)
{
    is_new(scenario, "");
}

/* Returns the path of the cache's empty file for this run in a new string, or NULL if repeating it is cheap or its
 * code is unknown. */
static char *witness_of(const struct scenario *scenario, const GArray *marks)
{
    if (!OWN_CODE->exec_has_java(scenario->plugins.program) || marks->len == 0) {
        return NULL;
    }
    const struct mark *last = &g_array_index(marks, struct mark, MIN(marks->len - 1, FIRST_EVENTS));
    g_autofree char *code = OWN_CODE->exec_java_identity(scenario->plugins.program);
    if (code == NULL) {
        return NULL;
    }
    g_autofree char *key = g_strdup_printf("%s %" G_GUINT64_FORMAT, code, last->trace);
    g_autofree char *name = g_compute_checksum_for_string(G_CHECKSUM_SHA256, key, -1);
    char *path = FILES->cache_path(CACHE_REPEATABLE, name);
    FILES->cache_use(path);
    return path;
}

static void remember(const char *witness)
{
    g_autofree char *folder = g_path_get_dirname(witness);
    FILES->g_mkdir_with_parents(folder, 0700);
    FILES->g_file_set_contents(witness, "", 0, NULL);
}

bool repeatable_check(const struct scenario *scenario, const struct simulation_options *options,
                      const struct record *record, GArray *marks, GError **error)
{
    struct repetition repetition = {.marks = marks};
    bool is_first = is_new(scenario->name, "");
    bool needs_new_process = is_first;
    g_autofree char *violation = NULL;
    for (guint i = 0; i < record->verdicts->len; i++) {
        const struct verdict_row *row = &g_array_index(record->verdicts, struct verdict_row, i);
        if (row->verdict == VERDICT_VIOLATED) {
            g_autofree char *signature = signature_of(record, row);
            needs_new_process = is_new(scenario->name, signature) || needs_new_process;
            repetition.is_whole = true;
            if (violation == NULL || finding_of(record, row)->guarantee == GUARANTEE_NO_CRASH) {
                g_free(violation);
                violation = g_steal_pointer(&signature);
            }
        }
    }
    g_autofree char *witness = is_first && !repetition.is_whole ? witness_of(scenario, marks) : NULL;
    if (witness != NULL && g_file_test(witness, G_FILE_TEST_EXISTS)) {
        return true;
    }
    bool ok = !needs_new_process || repeat_in_copy(scenario, options, &repetition, error);
    if (ok && !repetition.first_difference.has_differed && (repetition.is_whole ? !needs_new_process : is_first)) {
        ok = repeat_here(scenario, options, &repetition, error);
    }
    if (ok && repetition.first_difference.has_differed) {
        refuse(record, &repetition.first_difference.step, violation, error);
        return false;
    }
    if (ok && witness != NULL) {
        remember(witness);
    }
    return ok;
}

GArray *repeatable_mark(const struct scenario *scenario, struct simulation_options *options)
{
    if (scenario->plugins.program == NULL || !program_is_external(scenario->plugins.program)) {
        return NULL;
    }
    options->gate = note_mark;
    options->gate_self = g_array_new(FALSE, FALSE, sizeof(struct mark));
    return options->gate_self;
}
