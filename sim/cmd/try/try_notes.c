#include "sim/cmd/try/try_notes.h"

#include <inttypes.h>
#include <string.h>

#include "checker/expect/expect.h"
#include "checker/finding.h"
#include "checker/passes/programs/possessions.h"
#include "checker/shrink/signature.h"
#include "protocol/base/ensure.h"
#include "protocol/wire/op.h"
#include "sim/record/node_ranges.h"
#include "sim/record/program_facts.h"
#include "sim/words/printable.h"
#include "sim/world/fault.h"

#define SECOND ((int64_t)NS_PER_SECOND)
#define EXAMPLE "\v" /* what follows it in a line does not tell notes apart */

/* ---- in a worker: a line for each note, which begins with its kind as a letter ---- */

struct packer {
    const struct record *record;
    GString *lines;
    GHashTable *seen;
};

static G_GNUC_PRINTF(3, 4) void note(struct packer *packer, enum note_kind kind, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    char *line = g_strdup_printf("%c%s\n", 'a' + (int)kind, text);
    if (!g_hash_table_contains(packer->seen, line)) {
        g_string_append(packer->lines, line);
    }
    g_hash_table_add(packer->seen, line);
}

/* What the program's author has stated comes first, and connection errors come last. */
static char rank_of(const char *name)
{
    int inferred = inferred_of_rule(name);
    return (char)(inferred < 0 ? 'a' : 'b' + inferred);
}

/* Failures of one rule differ by their source lines, and not by the values in their messages. */
static void note_finding(struct packer *packer, const char *name, const struct finding *finding)
{
    bool has_message = g_str_equal(finding->check, CHECK_PROGRAM_FAILURE) && finding->variant != NULL;
    g_autofree char *signature = signature_of_finding(finding);
    g_autofree char *key = printable_line(signature);
    g_autofree char *shown_name = printable_line(name);
    g_autofree char *message = printable_line(has_message ? finding->variant : finding_headline(finding));
    g_autofree char *bug =
        finding->bug == NULL ? g_strdup("") : g_strdup_printf("The server has the known bug %s. ", finding->bug);
    note(packer, NOTE_FINDING, "%c\t%s\t%s" EXAMPLE "%s%s", rank_of(name), shown_name, key, bug, message);
}

static bool is_about_program(const struct record *record, const struct verdict_row *row, const char *name)
{
    static const char *const declared[] = {"no-crash", "mutual-exclusion", "one-master", "fenced-exclusion", NULL};
    return verdict_is_of_rule(record, row) || g_strv_contains(declared, name);
}

/* Returns whether it has found a violation. */
static bool note_verdicts(struct packer *packer, const struct scenario *scenario)
{
    const struct record *record = packer->record;
    const struct verdict_row *row;
    bool has_found = false;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        g_autofree char *name = record_copy(record, row->guarantee);
        g_autofree char *shown = printable_line(name);
        if ((row->checked > 0 || row->verdict == VERDICT_VIOLATED) && is_about_program(record, row, name)) {
            note(packer, NOTE_CHECKED, "%s", shown);
        }
        if (judge_unwanted(scenario, record, row, name) == VERDICT_VIOLATED && finding_of(record, row) != NULL) {
            note_finding(packer, name, finding_of(record, row));
            has_found = true;
        }
    }
    return has_found;
}

static void note_fact(struct packer *packer, const struct observation_row *row, const char *text)
{
    int64_t value = row->program_fact.a;
    if (fact_is(row, FACT_CALL)) {
        note(packer, NOTE_SITE, "%s", text);
    } else if (fact_is(row, FACT_POINT)) {
        note(packer, NOTE_POINT, "%s %s", fault_info((enum fault_kind)value)->name, text);
    } else if (fact_is(row, FACT_ASSERTION)) {
        note(packer, value != 0 ? NOTE_REACHED : NOTE_ASSERTION, "%s", text);
    } else if (fact_is(row, FACT_POLLS)) {
        note(packer, NOTE_POLLS, "%s %s without waiting, so zksim has slowed it down", text,
             value != 0 ? "asks ZooKeeper again and again" : "polls a flag or the clock");
    } else if (fact_is(row, FACT_EXITS)) {
        const char *result = value == 0 ? strstr(text, "status 0: ") : NULL; /* of JUnit */
        note(packer, NOTE_END, "ended with status %" PRId64 "%s%s", value, result == NULL ? "" : " and",
             result == NULL ? "" : result + strlen("status 0:"));
    } else if (fact_is(row, FACT_AT_END)) {
        note(packer, NOTE_END, NOTE_STILL_RUNS);
    }
}

static void note_faults(struct packer *packer)
{
    const struct record *record = packer->record;
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *row = record_fault_at(record, i);
        if (row->kind == FAULT_EXIT && row->node >= 0 &&
            !g_array_index(record->nodes, struct node_row, row->node).is_server) {
            note(packer, NOTE_END, "were down after an error");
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
        note(packer, NOTE_NEEDS_S, "%" PRId64, MAX(habits.ends_ns, WRITER_GAPS * habits.gap_ns) / SECOND);
    }
    for (guint i = 0; i < record->sessions->len; i++) {
        note(packer, NOTE_SESSION_S, "%d",
             (g_array_index(record->sessions, struct session_row, i).timeout_ms + 999) / 1000);
    }
}

void try_notes_describe(const struct sweep_job *job, const struct scenario *scenario, const struct record *record,
                        struct sweep_answer *answer)
{
    (void)job;
    g_autoptr(GHashTable) seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct packer packer = {record, answer->texts[SWEEP_TEXT_LOG], seen};
    if ((record == NULL || !note_verdicts(&packer, scenario)) && answer->result.outcome != SWEEP_AS_EXPECTED) {
        g_autofree char *why = printable_line(answer->result.signature);
        note(&packer, NOTE_FINDING, "a\t\t%s" EXAMPLE "%s", why, why);
    }
    if (record == NULL) {
        return;
    }
    g_autoptr(GHashTable) texts = fact_texts_of(record);
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (row->type == OBSERVE_PROGRAM_FACT) {
            note_fact(&packer, row, fact_text(texts, row));
        }
    }
    note_faults(&packer);
    note_contests(&packer);
    if (!scenario->has_chaos && scenario->inspection.points == NULL) {
        note_habits(&packer);
    }
}

/* ---- in the parent ---- */

static void free_note(gpointer one)
{
    g_free(((struct try_note *)one)->text);
    g_free(((struct try_note *)one)->message);
    g_free(((struct try_note *)one)->scenario);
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

void try_notes_add(struct try_notes *notes, const struct sweep_answer *answer)
{
    g_auto(GStrv) lines = g_strsplit(answer->texts[SWEEP_TEXT_LOG]->str, "\n", -1);
    notes->runs++;
    for (char **line = lines; *line != NULL && **line != '\0'; line++) {
        char *example = *line + strcspn(*line, EXAMPLE);
        if (*example != '\0') {
            *example++ = '\0';
        }
        struct try_note *known = g_hash_table_lookup(notes->index, *line);
        if (known == NULL) {
            ensure(**line >= 'a' && **line < 'a' + NOTE_KIND_COUNT);
            known = g_new(struct try_note, 1);
            *known = (struct try_note){g_strdup(*line + 1),    g_strdup(example), 0,
                                       g_strdup(answer->path), answer->seed,      answer->result.events > 0};
            g_ptr_array_add(notes->all[**line - 'a'], known);
            g_hash_table_insert(notes->index, g_strdup(*line), known);
        }
        known->runs++;
    }
}

const struct try_note *try_notes_find(const struct try_notes *notes, enum note_kind kind, const char *text)
{
    g_autofree char *line = g_strdup_printf("%c%s", 'a' + (int)kind, text);
    return g_hash_table_lookup(notes->index, line);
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
    int64_t largest = 0;
    for (guint i = 0; i < notes->all[kind]->len; i++) {
        int64_t value = g_ascii_strtoll(((const struct try_note *)notes->all[kind]->pdata[i])->text, NULL, 10);
        largest = MAX(largest, value);
    }
    return largest;
}
