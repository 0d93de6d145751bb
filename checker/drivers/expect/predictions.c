#include "checker/drivers/expect/predictions.h"

#include "checker/drivers/runs/run_options.h"
#include "checker/history/explain.h"
#include "checker/history/history.h"
#include "checker/history/requests.h"
#include "checker/passes/programs/losses.h"
#include "checker/passes/rules/waiters.h"
#include "checker/subjects/standing.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/base/text/printable.h"
#include "sim/plugin/names.h"
#include "sim/record/node_roles.h"
#include "sim/record/remark.h"
#include "sim/run/chance.h"
#include "sim/run/deadlock.h"
#include "sim/world/fault.h"

#define NEW_CHILD "zksim-chance"

struct experiment {
    const struct finding *finding;
    const struct record *record;         /* of the run as it was written */
    const struct operation_row *request; /* there; the one that the prediction is about */
    struct chance *chance;
    struct record *later; /* of the run that went on */
    GString *doubt;       /* why that run decides nothing; empty if it does */
};

/* ---- requests ---- */

/* Returns a new string. */
static char *znode_of(const struct record *record, const struct operation_row *row)
{
    return record_copy(record, row->result_path.length > 0 ? row->result_path : row->path);
}

static bool has_path(const struct record *record, struct pool_text text, const char *path)
{
    return bytes_equal(record_octets(record, text), bytes_of(path));
}

static bool are_siblings(const char *one, const char *other)
{
    g_autofree char *parent = g_path_get_dirname(one), *others = g_path_get_dirname(other);
    return g_str_equal(parent, others);
}

/* The index of the programs' first operation after the chance. */
static guint first_reaction(const struct experiment *self)
{
    return self->chance->first_write + self->chance->writes->len;
}

/* Whether this later request has made a znode that stands for the one of `create`. */
static bool makes_again(const struct experiment *self, const struct operation_row *row,
                        const struct operation_row *create)
{
    if (!opcode_is_create(row->opcode) || !operation_is_ephemeral(row) || !call_has_succeeded(self->later, row)) {
        return false;
    }
    g_autofree char *path = record_copy(self->later, row->path), *former = record_copy(self->record, create->path);
    return g_str_equal(path, former) ||
           (operation_is_sequential(row) && operation_is_sequential(create) && are_siblings(path, former));
}

static void add_creation(struct chance *chance, const char *path, bool may_fail)
{
    for (const char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        g_autofree char *ancestor = g_strndup(path, (gsize)(slash - path));
        chance_add_write(chance, OP_CREATE2, ancestor, true);
    }
    chance_add_write(chance, OP_CREATE2, path, may_fail);
}

/* ---- "never makes another": the holders leave ---- */

static bool plan_leaving(struct experiment *self)
{
    const struct record *record = self->record;
    g_autofree char *lost = record_copy(record, self->request->path);
    g_autofree char *role = node_role(record, (guint)self->request->client);
    struct effects effects;
    effects_init(&effects, record);
    g_autoptr(GPtrArray) znodes = standing_znodes(&effects, RECORD_NEVER);
    for (guint i = 0; i < znodes->len; i++) {
        const struct znode_change *znode = znodes->pdata[i];
        int32_t owner = change_is_ephemeral(znode) ? znode->effect->call->client : -1;
        g_autofree char *owners = owner < 0 || owner == self->request->client ? NULL : node_role(record, (guint)owner);
        if (owners != NULL && (g_str_equal(owners, role) || are_siblings(znode->path, lost))) {
            node_set_add(&self->chance->leavers, (uint32_t)owner);
        }
    }
    effects_clear(&effects);
    return true;
}

/* An instance that the chance makes fail has not done its work, whatever it does after its restart. */
static bool makes_another(const struct experiment *self)
{
    int32_t node = self->request->client;
    const struct fault_row *end = process_next_end(self->later, node, self->chance->given_seq, UINT64_MAX);
    uint64_t until = end != NULL && fault_is_exit(end, EXIT_BROKEN) ? end->seq : UINT64_MAX;
    for (guint i = first_reaction(self); i < self->later->operations->len; i++) {
        const struct operation_row *row = record_operation_at(self->later, i);
        if (row->client == node && call_of(self->later, row)->invoked_seq < until &&
            makes_again(self, row, self->request)) {
            return true;
        }
    }
    return false;
}

/* ---- "never looks again": the znode changes ---- */

static bool plan_change(struct experiment *self)
{
    g_autofree char *path = record_copy(self->record, self->request->path);
    g_autofree char *child = g_build_path("/", path, NEW_CHILD, NULL);
    if (opcode_lists_children(self->request->opcode)) {
        add_creation(self->chance, child, false);
    } else {
        add_creation(self->chance, path, true);
        chance_add_write(self->chance, OP_SET_DATA, path, false);
    }
    return true;
}

static bool looks_again(const struct experiment *self)
{
    const struct operation_row *watch = self->request;
    g_autofree char *path = record_copy(self->record, watch->path);
    bool does = false;
    for (guint i = first_reaction(self); i < self->later->operations->len && !does; i++) {
        const struct operation_row *row = record_operation_at(self->later, i);
        bool has_seen = call_has_succeeded(self->later, row) || (row->opcode == OP_EXISTS && row->error == ZNONODE);
        does = has_seen && row->client == watch->client && losses_can_replace(row->opcode, watch) &&
               has_path(self->later, row->path, path);
    }
    return does;
}

/* ---- "waits for ever": the awaited znodes change ---- */

/* Whether the waiter is at the end of a chain, and does not wait for another waiter. */
static bool is_last(const struct finding *finding, const struct finding_waiter *waiter)
{
    return waiter->awaited == waiter->node || waiter->awaited < 0 || waiter_of(finding, waiter->awaited) == NULL;
}

static bool is_in_cycle(const struct finding *finding, const struct finding_waiter *waiter)
{
    for (guint i = 0; i < finding->waiters->len && !is_last(finding, waiter); i++) {
        waiter = waiter_of(finding, waiter->awaited);
    }
    return !is_last(finding, waiter);
}

/* A change that an instance makes or tries, before the chance or after it, is the instances' own job.  None of them
 * was left to do it.  To remove the child that the chance has made is only a reaction. */
static bool is_left_to_others(const struct experiment *self, const struct operation_row *watch, bool is_after)
{
    const struct record *record = is_after ? self->later : self->record;
    g_autofree char *watched = record_copy(self->record, watch->path);
    bool is = true;
    for (guint i = is_after ? first_reaction(self) : 0; i < record->operations->len && is; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        g_autofree char *path = znode_of(record, row), *parent = g_path_get_dirname(path);
        bool creates = opcode_is_create(row->opcode),
             deletes = row->opcode == OP_DELETE && !g_str_has_suffix(path, "/" NEW_CHILD);
        is = opcode_lists_children(watch->opcode)
                 ? !(creates || deletes) || !g_str_equal(parent, watched)
                 : !(watch->error == ZNONODE ? creates : deletes) || !g_str_equal(path, watched);
    }
    return is;
}

static bool plan_release(struct experiment *self)
{
    const struct finding *finding = self->finding;
    g_autoptr(GHashTable) changed = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; i < finding->waiters->len; i++) {
        const struct finding_waiter *waiter = finding_waiter_at(finding, i);
        if (is_in_cycle(finding, waiter) || (waiter->awaited < 0 && !is_left_to_others(self, waiter->request, false))) {
            return false;
        }
        g_autofree char *path = record_copy(self->record, waiter->request->path);
        g_autofree char *child = g_build_path("/", path, NEW_CHILD, NULL);
        if (!is_last(finding, waiter) || !g_hash_table_add(changed, g_strdup(path))) {
            continue;
        }
        if (opcode_lists_children(waiter->request->opcode) ||
            (waiter->awaited < 0 && waiter->request->error == ZNONODE)) {
            add_creation(self->chance, opcode_lists_children(waiter->request->opcode) ? child : path, false);
        } else {
            chance_add_write(self->chance, OP_DELETE, path, false);
        }
    }
    return true;
}

static bool waits_for(const struct finding *finding, int32_t node, const struct finding_waiter *last)
{
    const struct finding_waiter *waiter = waiter_of(finding, node);
    while (waiter != NULL && !is_last(finding, waiter)) { /* a cycle has got no chance */
        waiter = waiter_of(finding, waiter->awaited);
    }
    return waiter == last;
}

/* Whether the waiter, or one behind it, writes between the chance and that row.  `excused` may be made again. */
static bool leads_to_write(const struct experiment *self, const struct finding_waiter *waiter, uint64_t until_seq,
                           const struct operation_row *excused)
{
    bool does = false;
    for (guint i = first_reaction(self); i < self->later->operations->len && !does; i++) {
        const struct operation_row *row = record_operation_at(self->later, i);
        does = opcode_is_update(row->opcode) && row->opcode != OP_MULTI && call_has_succeeded(self->later, row) &&
               call_of(self->later, row)->invoked_seq < until_seq && waits_for(self->finding, row->client, waiter) &&
               (excused == NULL || !makes_again(self, row, excused));
    }
    return does;
}

/* Whether an instance has made the waiter's znode again and watches it, and nothing else has come of the chance. */
static bool is_restored(const struct experiment *self, const struct finding_waiter *waiter)
{
    const struct record *later = self->later;
    const struct operation_row *made = NULL;
    bool is_watched = false;
    for (guint i = first_reaction(self); i < later->operations->len && !is_watched; i++) {
        const struct operation_row *row = record_operation_at(later, i);
        made = makes_again(self, row, waiter->create) && waits_for(self->finding, row->client, waiter) ? row : made;
        g_autofree char *path = made == NULL ? NULL : znode_of(later, made);
        is_watched = made != NULL && row->watch && row->client == made->client && has_path(later, row->path, path);
    }
    return is_watched && !leads_to_write(self, waiter, UINT64_MAX, waiter->create) &&
           !program_does_new_work(later, waiter->node, self->chance->given_seq, false) &&
           !program_does_new_work(later, made->client, self->chance->given_seq, false);
}

/* As after it has asked for a lock twice. */
static bool is_queued_behind(const struct experiment *self, const struct operation_row *create)
{
    const struct record *record = self->record;
    g_autofree char *own = record_copy(record, create->path);
    bool is = false;
    for (const struct operation_row *row = record_operation_at(record, record->operations->len - 1);
         row > create && operation_is_sequential(create) && !is; row--) {
        g_autofree char *path = record_copy(record, row->path);
        is = row->client == create->client && opcode_is_create(row->opcode) && operation_is_sequential(row) &&
             call_has_succeeded(record, row) && are_siblings(path, own);
    }
    return is;
}

/* To delete its znode may be the way to stop it. */
static bool only_ends(const struct experiment *self, const struct finding_waiter *waiter)
{
    uint64_t end_seq = waiter_regular_end(self->later, waiter->node, self->chance->given_seq);
    return end_seq != 0 && !leads_to_write(self, waiter, end_seq, NULL) && !is_queued_behind(self, waiter->create);
}

/* An instance that waits for its own znode is idle if it only puts that znode back, and returns to the same wait.  If
 * it goes on instead, the znode has kept it from its work, and nobody would ever have deleted it.  If it only ends, or
 * only prints something new, such as "registered" or "I lead", it may be either. */
static bool ends_waits(const struct experiment *self)
{
    const struct finding_waiter *unclear = NULL;
    const char *reaction = NULL;
    bool does = true;
    for (guint i = 0; i < self->finding->waiters->len; i++) {
        const struct finding_waiter *waiter = finding_waiter_at(self->finding, i);
        enum blockage blockage = waiter_blockage(self->later, waiter->node, self->chance->given_seq);
        if (waiter->awaited == waiter->node && only_ends(self, waiter)) {
            unclear = waiter;
            reaction = "ends with status 0";
        } else if (waiter->awaited == waiter->node) {
            does &= blockage == BLOCKED_AGAIN && is_restored(self, waiter);
            if (program_does_new_work(self->later, waiter->node, self->chance->given_seq, true)) {
                unclear = waiter;
                reaction = "prints something new";
            }
        } else if (is_last(self->finding, waiter)) {
            does &= blockage != BLOCKED && (waiter->awaited >= 0 || is_left_to_others(self, waiter->request, true));
        }
    }
    if (does && unclear != NULL) {
        g_autofree char *name = node_name_of(self->record, unclear->node);
        g_string_printf(self->doubt, "%s only %s once its znode is deleted", name, reaction);
    }
    return does && unclear == NULL;
}

/* ---- all of them ---- */

static const struct method {
    bool (*plan)(struct experiment *self); /* false: nothing could refute it */
    bool (*refutes)(const struct experiment *self);
    const char *claim; /* before the path */
} methods[] = {
    [PREDICTION_WAITS] = {plan_release, ends_waits, "waits for ever for"},
    [PREDICTION_NO_ZNODE] = {plan_leaving, makes_another, "never makes another"},
    [PREDICTION_NO_LOOK] = {plan_change, looks_again, "never looks again at"},
};

/* False only if the machine fails.  The run may well end in something that is not simulated. */
static bool go_on(const struct experiment *self, const struct scenario *scenario,
                  const struct simulation_options *first, GError **error)
{
    struct simulation_options options = *first;
    options.chance = self->chance;
    options.super_digest = options.super_digest != NULL ? options.super_digest : CHANCE_DIGEST;
    options.events_most *= 2;
    options.level = RECORD_OPS;
    options.store = NULL;
    options.trail = NULL;
    options.points = NULL;
    options.gate = NULL;
    options.at_rest = NULL;
    options.dump_disks = NULL;
    options.progress = NULL;
    options.on_action = NULL;
    g_autoptr(GError) problem = NULL;
    if (!simulation_run(scenario, &options, self->later, &problem) && status_of_error(problem) == STATUS_MACHINE) {
        g_propagate_error(error, g_steal_pointer(&problem));
        return false;
    }
    if (!self->later->run.finished) {
        g_string_printf(self->doubt, "the run that tried it ended early%s%s", problem != NULL ? ": " : "",
                        problem != NULL ? problem->message : "");
    }
    return true;
}

/* Says in `doubt` why not. */
static bool was_given(const struct experiment *self)
{
    if (!chance_was_given(self->chance, self->later) || self->chance->given_ns != self->record->run.simulated_ns) {
        g_string_append(self->doubt, self->doubt->len > 0 ? "" : "the run could not be continued to try it");
        return false;
    }
    const struct operation_row *write = chance_failed_write(self->chance, self->later);
    if (write != NULL) {
        g_autofree char *path = record_copy(self->later, write->path);
        g_string_printf(self->doubt, "its own write to %s got %s", path, write->error == ZOK ? "no answer" : "");
        if (write->error != ZOK) {
            explain_error(self->doubt, write->error);
        }
    }
    return write == NULL;
}

static void withdraw(const struct experiment *self, bool is_refuted, struct record *record)
{
    const struct finding *finding = self->finding;
    const struct operation_row *request = self->request;
    g_autofree char *name = node_name_of(record, request->client), *znode = record_copy(record, request->path);
    g_autofree char *path = printable_line(znode);
    g_autofree char *note = NULL;
    if (!is_refuted) {
        g_autofree char *doubt = printable_line(self->doubt->str);
        note = g_strdup_printf("perhaps %s %s %s; zksim does not count that, because %s", name,
                               methods[finding->prediction].claim, path, doubt);
    } else if (finding->prediction == PREDICTION_WAITS && finding_waiter_at(finding, 0)->awaited < 0) {
        note = g_strdup_printf("%s waits for a change of %s that no instance makes; add the program that does", name,
                               path);
    }
    if (note != NULL) {
        record_note(record, TOPIC_PREDICTION, note);
    }
    if (finding->prediction == PREDICTION_WAITS) {
        deadlock_withdraw(record);
    } else {
        remark_add_withdrawal(record, (uint32_t)request->client, request - record_operation_at(record, 0));
    }
}

bool predictions_try(const struct scenario *scenario, const struct simulation_options *options, struct record *record,
                     bool *has_changed, GError **error)
{
    *has_changed = false;
    bool has_programs = exec_has_programs(scenario->plugins.program); /* a plug-in may fail with any words */
    for (guint i = 0; i < record->findings->len && has_programs && !*has_changed; i++) {
        const struct finding *finding = g_ptr_array_index(record->findings, i);
        if (finding->prediction == PREDICTION_NONE) {
            continue;
        }
        const struct method *method = &methods[finding->prediction];
        g_autoptr(owned_chance) chance = chance_new((uint32_t)finding->predicted->client);
        g_autoptr(owned_record) later = record_new();
        g_autoptr(GString) doubt = g_string_new(NULL);
        struct experiment self = {finding, record, finding->predicted, chance, later, doubt};
        if (!method->plan(&self)) {
            continue;
        }
        if (!go_on(&self, scenario, options, error)) {
            return false;
        }
        bool is_refuted = was_given(&self) && method->refutes(&self);
        *has_changed = is_refuted || doubt->len > 0;
        if (*has_changed) {
            withdraw(&self, is_refuted, record);
        }
    }
    return true;
}
