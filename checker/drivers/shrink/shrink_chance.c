/* Replaces what a protocol of one's own leaves to chance by what the failure needs: rates by the faults of single
 * datagrams, and a share of the rare paths by their names. */
#include "checker/drivers/shrink/shrink_step.h"
#include "sim/record/queries.h"
#include "sim/scenario/scenario_datagrams.h"

#define DATAGRAMS_MAX 2000U /* more could not be reduced to a few within the effort */

/* ---- rare paths ---- */

static GPtrArray *rare_paths_taken(const struct record *record)
{
    GPtrArray *names = g_ptr_array_new_with_free_func(g_free);
    EACH_FAULT (row, record, KINDS(FAULT_RARE_PATH), ANY_NODE, ANY_TIME) {
        g_autofree char *name = record_copy(record, row->detail);
        if (!g_ptr_array_find_with_equal_func(names, name, g_str_equal, NULL)) {
            g_ptr_array_add(names, g_steal_pointer(&name));
        }
    }
    return names;
}

/* A path that is on draws numbers, so a run with fewer of them is another run and may need another seed. */
static bool keep_rare_paths(struct shrink *shrink, const GPtrArray *names)
{
    GPtrArray *batch = shrink_batch_new();
    struct plan *plan = shrink_add_candidate(shrink, batch);
    settings_set_number(&plan->settings, SETTING_RARE_PATHS, 0);
    plan_plugins_name_rare_paths(&plan->plugins, names);
    return shrink_improve(shrink, batch, 2 * shrink_other_seeds(shrink) + 2) >= 0;
}

bool shrink_isolate_rare_paths(struct shrink *shrink, const struct record *record)
{
    g_autoptr(GPtrArray) names = rare_paths_taken(record);
    bool any = names->len > 0 && keep_rare_paths(shrink, names);
    for (guint i = names->len; i-- > 0;) {
        char *name = g_ptr_array_steal_index(names, i);
        if (keep_rare_paths(shrink, names)) {
            any = true;
            g_free(name);
        } else {
            g_ptr_array_insert(names, (gint)i, name);
        }
    }
    if (any) {
        g_ptr_array_set_size(shrink->earlier, 0);
    }
    return any;
}

/* ---- datagrams ---- */

/* The run has only the nodes that are left, in the same order. */
static struct node_set in_plan(const struct plan *plan, const struct node_set *of_run)
{
    struct node_set set = {{0}};
    for (uint32_t node = 0, left = 0; node < plan->names->len; node++) {
        if (!node_set_has(&plan->removed, node) && node_set_has(of_run, left++)) {
            node_set_add(&set, node);
        }
    }
    return set;
}

static void replace_rates(struct plan *plan, const GArray *datagrams)
{
    for (guint i = 0; i < datagrams->len; i++) {
        const struct applied_fault *applied = &g_array_index(datagrams, struct applied_fault, i);
        struct plan_fault fault = {.at_ns = applied->at_ns, .fault = applied->fault};
        fault.fault.a = in_plan(plan, &applied->fault.a);
        fault.fault.b = in_plan(plan, &applied->fault.b);
        g_array_append_val(plan->faults, fault);
    }
    shrink_sort_faults(plan);
    settings_set_number(&plan->settings, SETTING_DATAGRAM_LOSS, 0);
    settings_set_number(&plan->settings, SETTING_DATAGRAM_DUPLICATE, 0);
    settings_set_number(&plan->settings, SETTING_DATAGRAM_REORDER, 0);
}

bool shrink_isolate_datagrams(struct shrink *shrink, const GArray *datagrams)
{
    if (!datagrams_are_faulty(&shrink->plan->settings) || datagrams->len > DATAGRAMS_MAX) {
        return false;
    }
    guint steps = shrink->earlier->len, faults_max = shrink->plan->faults->len + SHRINK_FEW_FAULTS;
    GPtrArray *batch = shrink_batch_new();
    replace_rates(shrink_add_candidate(shrink, batch), datagrams);
    if (shrink_improve(shrink, batch, 0) < 0) {
        return false;
    }
    shrink_drop_kinds(shrink);
    shrink_faults(shrink);
    bool are_few = shrink->plan->faults->len <= faults_max;
    if (!are_few) { /* a rate says more than a long list */
        plan_free(shrink->plan);
        shrink->plan = g_ptr_array_steal_index(shrink->earlier, steps);
    }
    g_ptr_array_set_size(shrink->earlier, are_few ? 0 : (gint)steps);
    return are_few;
}
