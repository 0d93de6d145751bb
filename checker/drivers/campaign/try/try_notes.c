#include "checker/drivers/campaign/try/try_notes.h"

#include <inttypes.h>
#include <string.h>

#include "checker/drivers/campaign/try/classics.h"
#include "checker/passes/programs/inspect.h"
#include "checker/passes/programs/learning.h"
#include "checker/passes/programs/possessions.h"
#include "checker/subjects/lives.h"
#include "protocol/base/ensure.h"
#include "protocol/wire/op.h"
#include "sim/base/text/printable.h"
#include "sim/chaos/chaos_fit.h"
#include "sim/record/node_ranges.h"
#include "sim/record/program_facts.h"
#include "sim/record/queries.h"
#include "sim/scenario/program_line.h"
#include "sim/world/fault.h"

#define SECOND ((int64_t)NS_PER_SECOND)
#define MANY_REQUESTS 5000U /* A host lets a loop that writes make so many before it slows it down. */

static char *key_of(enum note_kind kind, const char *text)
{
    return g_strdup_printf("%u %s", (unsigned)kind, text);
}

/* ---- in a worker ---- */

struct packer {
    const struct record *record;
    GString *out;
    GHashTable *seen;
};

static G_GNUC_PRINTF(3, 4) void note(struct packer *packer, enum note_kind kind, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    if (g_hash_table_add(packer->seen, key_of(kind, text))) {
        answer_write_note(packer->out, kind, text, 0);
    }
}

static void note_topic(struct packer *packer, enum note_kind kind, enum warning_topic topic)
{
    g_autofree char *text = record_note_on(packer->record, topic);
    if (text != NULL) {
        note(packer, kind, "%s", text);
    }
}

static bool is_about_program(const struct record *record, const struct verdict_row *row, const char *name)
{
    static const char *const declared[] = {"no-crash", "mutual-exclusion", "one-master", "fenced-exclusion", NULL};
    return verdict_is_of_rule(record, row) || g_strv_contains(declared, name);
}

static void note_verdicts(struct packer *packer)
{
    const struct record *record = packer->record;
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        g_autofree char *name = record_copy(record, row->guarantee);
        g_autofree char *shown = printable_line(name);
        if ((row->checked > 0 || row->verdict == VERDICT_VIOLATED) && is_about_program(record, row, name)) {
            note(packer, NOTE_CHECKED, "%s", shown);
        }
        bool is_of_data = inferred_of_rule(name) == INFERRED_UPDATES;
        if ((inferred_of_rule(name) >= 0 || row->warning_is_note) && row->warning.length > 0) {
            g_autofree char *warning = record_copy(record, row->warning);
            note(packer, is_of_data ? NOTE_DATA : NOTE_DOUBT, "%s", warning);
        }
        if ((is_of_data || row->warning.length <= 0) && row->checked > 0 && inferred_of_rule(name) >= 0) {
            note(packer, NOTE_JUDGED, "%s", shown);
        }
    }
}

static void note_fact(struct packer *packer, const struct observation_row *row, const char *text)
{
    int64_t value = row->program_fact.a;
    if (fact_is(row, FACT_CALL)) {
        note(packer, NOTE_SITE, "%s", text);
    } else if (fact_is(row, FACT_POINT) && value != FAULT_ISOLATE) { /* only a classic fault */
        note(packer, NOTE_POINT, "%s %s", fault_info((enum fault_kind)value)->name, text);
    } else if (fact_is(row, FACT_ASSERTION)) {
        note(packer, value != 0 ? NOTE_REACHED : NOTE_ASSERTION, "%s", text);
    } else if (fact_is(row, FACT_POLLS)) {
        note(packer, NOTE_POLLS, "%s %s without waiting, so zksim has slowed it down", text,
             value != 0 ? "asks ZooKeeper again and again" : "polls a flag or the clock");
        if (value != 0 && packer->record->operations->len > MANY_REQUESTS &&
            row->time_ns + SLOWED_NS_MAX > packer->record->run.simulated_ns) {
            note(packer, NOTE_LOOP, "%s", text);
        }
    } else if (fact_is(row, FACT_EXITS)) {
        note(packer, NOTE_END, "ended with status %" PRId64, value);
        if (value == 0) {
            note(packer, NOTE_SUCCESS, "%s", text);
        }
    } else if (fact_is(row, FACT_AT_END)) {
        note(packer, NOTE_END, NOTE_STILL_RUNS);
    }
}

static void note_exception(struct packer *packer, const struct fault_row *end)
{
    if (fault_is_exit(end, EXIT_BROKEN)) {
        g_autofree char *failure = record_copy(packer->record, end->argument);
        g_autofree char *shown = printable_line(failure);
        note(packer, NOTE_RAISED, "%.*s", (int)strcspn(shown, ": "), shown);
    }
}

static void note_faults(struct packer *packer)
{
    const struct record *record = packer->record;
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *row = record_fault_at(record, i);
        if (row->kind == FAULT_EXIT && row->node >= 0 &&
            !g_array_index(record->nodes, struct node_row, row->node).is_server) {
            note(packer, NOTE_END, exit_is_success(record, row) ? "ended with status 0" : "were down after an error");
            note_exception(packer, row);
        }
        for (guint node = 0; node < record->nodes->len && !row->is_end && row->origin != ORIGIN_WORLD; node++) {
            if (!g_array_index(record->nodes, struct node_row, node).is_server &&
                node_ranges_have(record, row->a, (int32_t)node)) {
                note(packer, NOTE_FAULT, "%s", fault_info((enum fault_kind)row->kind)->name);
            }
        }
    }
}

static void note_contests(struct packer *packer)
{
    const struct record *record = packer->record;
    g_autoptr(GHashTable) wanted_by = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (opcode_is_create(row->opcode) && row->flags == MODE_EPHEMERAL) {
            g_autofree char *path = record_copy(record, row->path);
            char *shown = printable_line(path);
            const struct operation_row *other = g_hash_table_lookup(wanted_by, shown);
            if (other != NULL && other->client != row->client) {
                note(packer, NOTE_CONTESTED, "%s", shown);
            }
            g_hash_table_insert(wanted_by, shown, &g_array_index(record->operations, struct operation_row, i));
        }
    }
}

static void note_last_novelty(struct packer *packer)
{
    const struct record *record = packer->record;
    g_autoptr(GHashTable) seen = g_hash_table_new(g_int64_hash, g_int64_equal);
    int64_t last_ns = 0;
    for (guint i = 0; i < record->observations->len; i++) {
        struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        bool is_deed = fact_is(row, FACT_CALL) || fact_is(row, FACT_ACTS) ||
                       (fact_is(row, FACT_ASSERTION) && row->program_fact.a != 0);
        last_ns = is_deed && g_hash_table_add(seen, &row->program_fact.text) ? row->time_ns : last_ns;
    }
    answer_write_note(packer->out, NOTE_NEW_S, "", last_ns / SECOND);
}

static void note_habits(struct packer *packer)
{
    const struct record *record = packer->record;
    g_auto(GStrv) roles = program_roles(record);
    for (char **role = roles; *role != NULL; role++) {
        struct habits habits;
        g_autoptr(GString) line = g_string_new(NULL);
        habits_of(record, *role, &habits);
        habits_print(*role, habits, line);
        note(packer, NOTE_HABITS, "%s", line->str);
        answer_write_note(packer->out, NOTE_NEEDS_S, "", MAX(habits.ends_ns, WRITER_GAPS * habits.gap_ns) / SECOND);
    }
    g_autoptr(GArray) routines = learn_routines(record);
    for (guint i = 0; i < routines->len; i++) {
        g_autoptr(GString) line = g_string_new(NULL);
        struct routine routine = g_array_index(routines, struct routine, i);
        routine.seed = record->run.seed;
        routine.has_seed = routine.seed == 0 || routine.seed > ROUTINE_SEEDS;
        routine_print(routine, line);
        note(packer, NOTE_HABITS, "%s", g_strchomp(line->str));
    }
    for (guint i = 0; i < record->sessions->len; i++) {
        answer_write_note(packer->out, NOTE_SESSION_S, "",
                          (g_array_index(record->sessions, struct session_row, i).timeout_ms + 999) / 1000);
    }
}

/* A program's own message has its line, but neither the instance nor a znode. */
static void note_places(struct packer *packer)
{
    const struct record *record = packer->record;
    for (guint i = 0; i < record->findings->len; i++) {
        const struct finding *finding = record->findings->pdata[i];
        if (g_str_equal(finding->check, CHECK_PROGRAM_FAILURE)) {
            const struct evidence *failure = finding_evidence_at(finding, 0);
            const struct operation_row *last = last_own_answer_of(record, failure->node, failure->time_ns);
            const struct fault_row *end =
                last == NULL ? NULL : process_next_end(record, failure->node, last->invoked_seq, UINT64_MAX);
            if (end != NULL && end->time_ns < failure->time_ns) { /* the request is of an earlier process */
                last = NULL;
            }
            g_autofree char *name =
                record_copy(record, g_array_index(record->nodes, struct node_row, failure->node).name);
            g_autofree char *path =
                last == NULL || last->path.length <= 0
                    ? NULL
                    : record_copy(record, last->result_path.length > 0 ? last->result_path : last->path);
            g_autofree char *text = path == NULL ? g_strdup_printf(" in %s", name)
                                                 : g_strdup_printf(" in %s, whose last request was %s %s", name,
                                                                   opcode_name(last->opcode), path);
            g_autofree char *shown = printable_line(text);
            answer_write_note(packer->out, NOTE_WHERE, shown, i);
        }
    }
}

static bool has_met_fault(const struct record *record, int32_t node)
{
    bool has = false;
    for (guint i = 0; i < record->faults->len && !has; i++) {
        const struct fault_row *row = record_fault_at(record, i);
        has = !row->is_end && row->origin != ORIGIN_WORLD &&
              (row->a.length == 0 || node_ranges_have(record, row->a, node) || node_ranges_have(record, row->b, node));
    }
    return has;
}

static void note_bystanders(struct packer *packer)
{
    const struct record *record = packer->record;
    for (guint i = 0; i < record->findings->len; i++) {
        const struct finding *finding = record->findings->pdata[i];
        int32_t node = finding->evidence->len == 0 ? -1 : finding_evidence_at(finding, 0)->node;
        if (node >= 0 && !record_node_at(record, node)->is_server && !has_met_fault(record, node)) {
            answer_write_note(packer->out, NOTE_BYSTANDER, "", i);
        }
    }
}

void try_notes_write(const struct scenario *scenario, const struct record *record, GString *out)
{
    g_autoptr(GHashTable) seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct packer packer = {record, out, seen};
    const struct node_set setup = program_line_setup(&scenario->plugins);
    note_verdicts(&packer);
    note_places(&packer);
    note_bystanders(&packer);
    g_autoptr(GHashTable) texts = fact_texts_of(record);
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_PROGRAM_FACT), ANY_NODE, ANY_TIME) {
        if (!node_set_has(&setup, (uint32_t)row->node)) {
            note_fact(&packer, row, fact_text(texts, row));
        }
    }
    note_topic(&packer, NOTE_LACKS, TOPIC_LACKS);
    note_topic(&packer, NOTE_SETTINGS, TOPIC_TEST_PROPERTIES);
    g_autofree char *prediction = record_note_on(record, TOPIC_PREDICTION);
    if (prediction != NULL) {
        note(&packer, NOTE_DOUBT, "%s", prediction + strlen(RECORD_NOTE));
    }
    note_faults(&packer);
    note_contests(&packer);
    if (programs_form_cluster(record)) {
        answer_write_note(out, NOTE_CLUSTER, "", 0);
    }
    classics_write_notes(record, out);
    if (!scenario->has_chaos && scenario->inspection.points == NULL) {
        note_habits(&packer);
        note_last_novelty(&packer);
    }
}

/* ---- in the parent ---- */

static void free_note(gpointer one)
{
    g_free(((struct try_note *)one)->text);
    g_free(((struct try_note *)one)->message);
    g_free(((struct try_note *)one)->scenario);
    g_free(((struct try_note *)one)->name);
    g_free(((struct try_note *)one)->story);
    g_free(one);
}

void try_notes_init(struct try_notes *notes)
{
    *notes = (struct try_notes){.index = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL)};
    for (size_t kind = 0; kind < NOTE_KIND_COUNT; kind++) {
        notes->all[kind] = g_ptr_array_new_with_free_func(free_note);
    }
}

void try_notes_clear(struct try_notes *notes)
{
    g_hash_table_unref(notes->index);
    for (size_t kind = 0; kind < NOTE_KIND_COUNT; kind++) {
        g_ptr_array_unref(notes->all[kind]);
    }
}

static struct try_note *add_note(struct try_notes *notes, const struct sweep_answer *answer, enum note_kind kind,
                                 const char *name, const char *text)
{
    ensure(kind < NOTE_KIND_COUNT);
    struct try_note *note = g_new(struct try_note, 1);
    *note = (struct try_note){g_strdup(text), .name = printable_line(name), .scenario = g_strdup(answer->path),
                              .seed = answer->seed, .has_run = answer->result.events > 0};
    g_ptr_array_add(notes->all[kind], note);
    return note;
}

enum { DELAYS = 1, DISCONNECTS = 2, ENDS_SESSION = 4, RESTARTS = 8, CHANGES_CLOCK = 16 };

/* Whatever breaks a connection also delays, and whatever ends a session also breaks a connection. */
static unsigned effects_of(uint64_t faults)
{
    unsigned effects = 0;
    for (; faults != 0; faults &= faults - 1) {
        int32_t kind = __builtin_ctzll(faults);
        effects |= fault_ends_process(kind)            ? DELAYS | RESTARTS
                   : fault_is(kind, FAULT_CLASS_CLOCK) ? CHANGES_CLOCK
                   : kind == FAULT_CLOG                ? DELAYS
                   : kind == FAULT_LOSE_ANSWER || kind == FAULT_LOSE_REQUEST || kind == FAULT_RESET
                       ? DELAYS | DISCONNECTS
                       : DELAYS | DISCONNECTS | ENDS_SESSION;
    }
    return effects;
}

static bool is_alike(const struct try_note *known, const char *name, const char *signature, unsigned effects)
{
    return ((known->effects & ~effects) == 0 || (effects & ~known->effects) == 0) &&
           g_str_equal(known->text, signature) && g_str_equal(known->name, name);
}

uint64_t try_notes_other_faults(const struct try_notes *notes, const struct try_note *finding)
{
    uint64_t faults = chaos_kinds_of_programs();
    for (uint64_t rest = faults; rest != 0; rest &= rest - 1) {
        uint64_t one = rest & -rest;
        for (guint i = 0; i < notes->all[NOTE_FINDING]->len; i++) {
            faults &= is_alike(notes->all[NOTE_FINDING]->pdata[i], finding->name, finding->text, effects_of(one))
                          ? ~one
                          : UINT64_MAX;
        }
    }
    return faults;
}

struct try_note *try_notes_split(struct try_notes *notes, struct try_note *finding, const char *scenario)
{
    struct try_note *other = g_new(struct try_note, 1);
    *other = (struct try_note){g_strdup(finding->text),
                               .name = g_strdup(finding->name),
                               .message = g_strdup(finding->message),
                               .end = finding->end,
                               .runs = 1,
                               .scenario = g_strdup(scenario),
                               .seed = finding->random_seed,
                               .has_run = true};
    finding->runs--;
    g_ptr_array_add(notes->all[NOTE_FINDING], other);
    return other;
}

/* Another instance's fault changes only when things happen.  A deadlock belongs to no single instance, and a line
 * that does not catch a connection error has one fix, whatever has broken the connection. */
static unsigned effects_on_failure(const command_answer *run, guint index, uint64_t faults)
{
    const struct answered_finding *finding = &g_array_index(run->findings, struct answered_finding, index);
    bool is_one = finding->end == NODE_END_DEADLOCK || inferred_of_rule(finding->subject) == INFERRED_CONNECTION_ERRORS;
    for (guint i = 0; i < run->notes->len; i++) {
        const struct answered_note *said = &g_array_index(run->notes, struct answered_note, i);
        is_one |= said->kind == NOTE_BYSTANDER && said->value == index;
    }
    return effects_of(faults) & (is_one ? DELAYS : ~0U);
}

static void join(struct try_note *kept, const struct try_note *other)
{
    kept->runs += other->runs;
    kept->effects &= other->effects;
    if (kept->faults != 0 && other->faults != 0 && !other->needs_all) {
        kept->faults = other->faults | (kept->needs_all ? 0 : kept->faults);
        kept->needs_all = false;
    }
}

void try_notes_join(struct try_notes *notes)
{
    GPtrArray *findings = notes->all[NOTE_FINDING];
    for (guint i = 0; i < findings->len; i++) {
        for (guint k = findings->len - 1; k > i; k--) {
            const struct try_note *other = findings->pdata[k];
            if (is_alike(findings->pdata[i], other->name, other->text, other->effects)) {
                join(findings->pdata[i], other);
                g_ptr_array_remove_index(findings, k);
            }
        }
    }
}

/* Two failures with one signature are two findings if neither's faults do all that the other's do to its instance. */
static struct try_note *count_finding(struct try_notes *notes, const struct sweep_answer *answer, const char *name,
                                      const char *signature, uint64_t faults, unsigned effects)
{
    g_autofree char *shown = printable_line(name);
    struct try_note *found = NULL;
    for (guint i = 0; i < notes->all[NOTE_FINDING]->len && found == NULL; i++) {
        struct try_note *known = notes->all[NOTE_FINDING]->pdata[i];
        found = is_alike(known, shown, signature, effects) ? known : NULL;
    }
    bool is_single = __builtin_popcountll(faults) == 1;
    if (found == NULL) {
        found = add_note(notes, answer, NOTE_FINDING, name, signature);
        found->faults = faults;
        found->effects = effects;
        found->needs_all = !is_single;
    } else if (is_single) {
        join(found, &(struct try_note){.faults = faults, .effects = effects});
    } else if (faults == 0 && found->faults != 0 && !found->has_random_run) {
        found->has_random_run = true;
        found->random_seed = answer->seed;
    }
    found->runs++;
    return found;
}

static char *message_of(const command_answer *run, guint index)
{
    const struct answered_finding *found = &g_array_index(run->findings, struct answered_finding, index);
    GString *text = g_string_new(NULL);
    if (found->bug != NULL) {
        g_string_printf(text, "The server has the known bug %s. ", found->bug);
    }
    g_string_append(text, found->message);
    for (guint i = 0; i < run->notes->len; i++) {
        const struct answered_note *said = &g_array_index(run->notes, struct answered_note, i);
        g_string_append(text, said->kind == NOTE_WHERE && said->value == index ? said->text : "");
    }
    return g_string_free(text, FALSE);
}

/* That run tells the finding best, so it takes the place of the first one. */
static void adopt_calm_run(struct try_note *finding, const struct sweep_answer *answer)
{
    if (!finding->needs_none) {
        g_free(finding->scenario);
        g_free(finding->message);
        *finding = (struct try_note){finding->text,         .name = finding->name,
                                     .runs = finding->runs, .scenario = g_strdup(answer->path),
                                     .seed = answer->seed,  .has_run = answer->result.events > 0,
                                     .needs_none = true};
    }
}

/* Failures of one rule differ by their signatures, and not by the values in their messages. */
static void add_findings(struct try_notes *notes, const struct sweep_answer *answer, uint64_t faults, bool is_calm)
{
    const command_answer *run = answer->decoded;
    struct try_note *finding = NULL;
    for (guint i = 0; i < run->findings->len; i++) {
        const struct answered_finding *found = &g_array_index(run->findings, struct answered_finding, i);
        if (!found->is_unwanted) {
            continue;
        }
        finding = count_finding(notes, answer, found->subject, signature_text(&found->signature), faults,
                                effects_on_failure(run, i, faults));
        if (is_calm) {
            adopt_calm_run(finding, answer);
        }
        if (finding->message == NULL) {
            finding->message = message_of(run, i);
            finding->end = found->end;
            finding->is_main = found->is_main;
        }
    }
    if (finding == NULL && answer->result.outcome != SWEEP_AS_EXPECTED) {
        finding = count_finding(notes, answer, "", answer->result.signature, faults, effects_of(faults));
        if (is_calm) {
            adopt_calm_run(finding, answer);
        }
        finding->message = finding->message != NULL ? finding->message : printable_line(finding->text);
        finding->is_main = true;
    }
}

void try_notes_add_calm(struct try_notes *notes, const struct sweep_answer *answer)
{
    notes->calm_seeds += answer->result.outcome == SWEEP_AS_EXPECTED;
    add_findings(notes, answer, 0, true);
}

void try_notes_add(struct try_notes *notes, const struct sweep_answer *answer, uint64_t faults)
{
    const command_answer *run = answer->decoded;
    notes->runs++;
    add_findings(notes, answer, faults, false);
    for (guint i = 0; i < run->notes->len; i++) {
        const struct answered_note *said = &g_array_index(run->notes, struct answered_note, i);
        g_autofree char *key = key_of(said->kind, said->text);
        struct try_note *known = g_hash_table_lookup(notes->index, key);
        if (known == NULL) {
            known = add_note(notes, answer, said->kind, "", said->text);
            g_hash_table_insert(notes->index, g_steal_pointer(&key), known);
        }
        known->runs++;
        known->value = MAX(known->value, said->value);
    }
}

char *try_fault_names(uint64_t faults, const char *separator)
{
    GString *text = g_string_new(NULL);
    for (; faults != 0; faults &= faults - 1) {
        g_string_append_printf(text, "%s%s", text->len > 0 ? separator : "",
                               fault_info((enum fault_kind)__builtin_ctzll(faults))->name);
    }
    return g_string_free(text, FALSE);
}

const struct try_note *try_notes_find(const struct try_notes *notes, enum note_kind kind, const char *text)
{
    g_autofree char *key = key_of(kind, text);
    return g_hash_table_lookup(notes->index, key);
}

GPtrArray *try_notes_texts(const struct try_notes *notes, enum note_kind kind)
{
    GPtrArray *texts = g_ptr_array_new();
    for (guint i = 0; i < notes->all[kind]->len; i++) {
        g_ptr_array_add(texts, ((struct try_note *)notes->all[kind]->pdata[i])->text);
    }
    return texts;
}

int64_t try_notes_largest(const struct try_notes *notes, enum note_kind kind)
{
    const struct try_note *known = try_notes_find(notes, kind, "");
    return known == NULL ? 0 : known->value;
}

static gint compare_ranks(gconstpointer one, gconstpointer other)
{
    return inferred_of_rule((*(const struct try_note *const *)one)->name) -
           inferred_of_rule((*(const struct try_note *const *)other)->name);
}

/* The sort is stable, so the earlier of two equally grave ones comes first. */
GPtrArray *try_ranked_findings(const struct try_notes *notes)
{
    GPtrArray *ranked = g_ptr_array_copy(notes->all[NOTE_FINDING], NULL, NULL);
    g_ptr_array_set_free_func(ranked, NULL);
    g_ptr_array_sort(ranked, compare_ranks);
    return ranked;
}

const struct try_note *try_worst_finding(const struct try_notes *notes)
{
    g_autoptr(GPtrArray) ranked = try_ranked_findings(notes);
    return ranked->len == 0 ? NULL : ranked->pdata[0];
}
