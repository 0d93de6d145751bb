#include "sim/run/lacks.h"

#include "sim/base/text/printable.h"
#include "sim/plugin/plugin_internal.h"
#include "sim/record/program_facts.h"
#include "sim/record/queries.h"
#include "sim/run/simulation_internal.h"
#include "sim/run/test_properties.h"
#include "sim/scenario/own_code_part.h"
#include "sim/syntax/node_end.h"
#include "sim/world/endless_loops.h"

#define ATTEMPTS_SHOWN 3U

/* Returns the latest different texts of such facts, joined, in a new string.  Returns NULL if there is none. */
static char *latest_facts(const struct record *record, enum fact_kind kind, int32_t node, guint most)
{
    g_autoptr(GHashTable) texts = NULL;
    g_autoptr(GPtrArray) found = g_ptr_array_new_with_free_func(g_free);
    for (guint i = record->observations->len; i-- > 0 && found->len < most;) {
        const struct observation_row *row = record_observation_at(record, i);
        if (fact_is(row, kind) && (node == ANY_NODE || row->node == node)) {
            texts = texts != NULL ? texts : fact_texts_of(record);
            if (!g_ptr_array_find_with_equal_func(found, fact_text(texts, row), g_str_equal, NULL)) {
                g_ptr_array_insert(found, 0, g_strdup(fact_text(texts, row)));
            }
        }
    }
    g_ptr_array_add(found, NULL);
    return texts == NULL ? NULL : g_strjoinv(", and to ", (char **)found->pdata);
}

char *lacks_note(const struct record *record)
{
    g_autofree char *attempts = latest_facts(record, FACT_LACKS, ANY_NODE, ATTEMPTS_SHOWN);
    return attempts == NULL
               ? NULL
               : g_strconcat("attempts to use what a copy's machine lacks have failed, such as to ", attempts, NULL);
}

char *lacks_explain_end(const struct simulation *simulation, uint32_t seat, const char *why)
{
    uint32_t node = simulation->ensemble->plugins[seat];
    const char *name = simulation->world->nodes[node].name;
    g_autofree char *attempts = latest_facts(simulation->record, FACT_LACKS, (int32_t)node, ATTEMPTS_SHOWN);
    g_autofree char *line = printable_line(why);
    GString *message = g_string_new(line);
    if (attempts != NULL) {
        g_string_append_printf(message,
                               "; %s had tried to %s, which is not simulated; if it needs that, replace it by a mock, "
                               "or run the program against `zksim serve`",
                               name, attempts);
    }
    if (plugin_remote == NULL) { /* the sandbox of a lab keeps no file */
        OWN_CODE->copy_output_explain(seat, name, message);
    }
    return g_string_free(message, FALSE);
}

/* Such a line comes from a run that has passed without faults, so the program can do without what it lacks. */
static bool is_known_to_work(const struct scenario *scenario)
{
    return statements_have(scenario->statements, STATEMENT_USUALLY);
}

/* Whether an attempt has got a wrong answer, and no error that the program could catch. */
static bool was_misled(const struct record *record, int32_t node)
{
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_PROGRAM_FACT), node, ANY_TIME) {
        if (fact_is(row, FACT_LACKS) && row->program_fact.a != 0) {
            return true;
        }
    }
    return false;
}

static char *explain_exit(const struct simulation *simulation, const struct fault_row *row)
{
    const struct record *record = simulation->record;
    g_autofree char *why = record_copy(record, row->argument);
    if (node_end_parse(fault_is_exit(row, EXIT_ON_PURPOSE), why) == NODE_END_SUCCESS) { /* with ZKSIM_RESTART */
        return NULL;
    }
    g_autofree char *properties = test_properties_refusal(simulation, row->node);
    bool is_excused = properties != NULL || was_misled(record, row->node);
    for (uint32_t seat = 0; is_excused && seat < simulation->ensemble->plugin_count; seat++) {
        if (simulation->ensemble->plugins[seat] == (uint32_t)row->node) {
            g_autofree char *status = latest_facts(record, FACT_EXITS, row->node, 1);
            g_autofree char *end = lacks_explain_end(simulation, seat, status != NULL ? status : why);
            return properties == NULL ? g_strdup(end) : g_strconcat(properties, "; that may be why ", end, NULL);
        }
    }
    return NULL;
}

char *lacks_find_failure(const struct simulation *simulation, guint *next_row)
{
    const struct record *record = simulation->record;
    char *message = NULL;
    while (message == NULL && *next_row < record->faults->len &&
           exec_has_programs(simulation->scenario->plugins.program)) {
        const struct fault_row *row = record_fault_at(record, (*next_row)++);
        if (row->kind == FAULT_EXIT && row->time_ns < inspection_first_fault_ns(record) &&
            !is_known_to_work(simulation->scenario)) {
            message = explain_exit(simulation, row);
        }
    }
    return message;
}
