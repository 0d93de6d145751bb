/* `OPERATION => ANSWER` in scripts.  The scenario's text has the answers, and an observation says which row each is about. */
#include <string.h>

#include "checker/explanations/disconnection.h"
#include "checker/history/explain.h"
#include "checker/passes/rules/expectations.h"
#include "protocol/base/text.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/base/text/printable.h"
#include "sim/record/queries.h"
#include "sim/record/remark.h"
#include "sim/record/statements.h"

#define SHOWN_MAX 200U /* bytes of an operation or an answer */

char *script_shorten(char *text)
{
    GString *shown = g_string_new(text);
    g_free(text);
    printable_shorten(shown, 0, SHOWN_MAX);
    return g_string_free(shown, FALSE);
}

/* ---- the text ---- */

struct arrow {
    char *words, *answer;
    struct expected_answer expected;
    char *await;
};

static void clear_arrow(void *self)
{
    struct arrow *arrow = self;
    g_free(arrow->words);
    g_free(arrow->answer);
    g_free(arrow->await);
    g_free(arrow->expected.text);
}

static void free_arrows(void *arrows)
{
    g_array_unref(arrows);
}

static struct arrow read_arrow(struct scenario_line *line, uint32_t first, uint32_t arrow)
{
    char *answer = g_strdup(line->words[arrow + 1].text);
    if (g_str_has_suffix(answer, ",")) {
        answer[strlen(answer) - 1] = '\0';
    }
    line->next = arrow;
    struct expected_answer expected = expected_answer_read(line, arrow + 1, answer);
    return (struct arrow){script_shorten(line_text(line, first)), script_shorten(answer), expected, NULL};
}

/* Returns the `await` that begins with this word as it is written, in a new string. */
static char *read_await(struct scenario_line *line, uint32_t first)
{
    line->next = MIN(first + (g_str_equal(line->words[first + 1].text, "client") ? 3 : 2), line->count);
    return script_shorten(g_strchomp(g_strdelimit(line_text(line, first), ",", ' ')));
}

/* `self` maps the number of a client to the arrows of its script.  0 stands for `script clients`. */
static void read_line(struct scenario_line *line, GHashTable *self)
{
    bool has_number = line_accept(line, "client") && line_peek(line) != NULL;
    gpointer client = GUINT_TO_POINTER(has_number ? (guint)g_ascii_strtoull(line_peek(line), NULL, 10) : 0);
    GArray *arrows = g_hash_table_lookup(self, client);
    if (arrows == NULL) {
        arrows = g_array_new(FALSE, FALSE, sizeof(struct arrow));
        g_array_set_clear_func(arrows, clear_arrow);
        g_hash_table_insert(self, client, arrows);
    }
    for (uint32_t i = 1, first = 0, await = 0; i < line->count; i++) {
        const char *word = line->words[i].text;
        if (first != 0 && expected_is_arrow(line, i)) {
            struct arrow arrow = read_arrow(line, first, i);
            arrow.await = await == 0 ? NULL : read_await(line, await);
            g_array_append_vals(arrows, &arrow, 1);
        } else if (g_str_has_suffix(word, first == 0 ? ":" : ",")) {
            first = i + 1;
        } else if (i == first && g_str_equal(word, "await")) {
            await = i;
        }
    }
}

static GHashTable *read_scripts(const struct record *record)
{
    GHashTable *scripts = g_hash_table_new_full(NULL, NULL, NULL, free_arrows);
    for (struct scenario_line line = {0}; statements_next(record_statements(record), STATEMENT_SCRIPT, &line);) {
        read_line(&line, scripts);
    }
    return scripts;
}

/* Returns NULL if the node runs no script. */
static const GArray *arrows_of(const struct record *record, GHashTable *scripts, guint node)
{
    g_autofree char *name = record_copy(record, g_array_index(record->nodes, struct node_row, node).name);
    guint64 number;
    if (!g_str_has_prefix(name, "client-") ||
        !g_ascii_string_to_unsigned(name + strlen("client-"), 10, 1, G_MAXUINT, &number, NULL)) {
        return NULL;
    }
    const GArray *own = g_hash_table_lookup(scripts, GUINT_TO_POINTER((guint)number));
    return own != NULL ? own : g_hash_table_lookup(scripts, NULL);
}

bool *script_clients(const struct record *record)
{
    g_autoptr(GHashTable) scripts = read_scripts(record);
    bool *runs = g_new0(bool, record->nodes->len + 1);
    for (guint i = 0; g_hash_table_size(scripts) > 0 && i < record->nodes->len; i++) {
        runs[i] = arrows_of(record, scripts, i) != NULL;
    }
    return runs;
}

/* ---- the answers ---- */

/* Returns the text that a successful operation answers with in a new string, or NULL if it has none. */
static char *answer_text(const struct record *record, const struct operation_row *row)
{
    if (row->outcome != OUTCOME_OK) {
        return NULL;
    }
    bool has_data = row->opcode == OP_GET_DATA || (operation_is_users(row) && row->result_data.length > 0);
    return has_data                        ? record_copy(record, row->result_data)
           : row->children.length >= 0     ? g_strdelimit(record_copy(record, row->children), "\n", ' ')
           : opcode_is_create(row->opcode) ? record_copy(record, row->result_path)
                                           : NULL;
}

void script_add_answer(GString *out, const struct record *record, const struct operation_row *row)
{
    g_autofree char *text = answer_text(record, row);
    if (row->returned_ns == RECORD_NEVER) {
        g_string_append(out, "no answer");
    } else if (text != NULL && (!opcode_is_create(row->opcode) || operation_is_sequential(row))) {
        g_autofree char *shown = script_shorten(g_utf8_make_valid(text, -1));
        line_quote(out, g_strdelimit(shown, "\n", ' '));
    } else {
        explain_error(out, row->error);
    }
}

static void judge(const struct record *record, const struct expected_answer *expected, struct script_answer *answer)
{
    const struct operation_row *row = &g_array_index(record->operations, struct operation_row, answer->operation);
    g_clear_pointer(&answer->wanted, g_free);
    answer->is_met = row->returned_ns != RECORD_NEVER && row->error == expected->error;
    if (!answer->is_met || expected->text == NULL) {
        return;
    }
    g_autofree char *text = answer_text(record, row);
    g_autofree char *wanted =
        row->children.length >= 0 ? expected_sorted_names(expected->text) : g_strdup(expected->text);
    answer->is_met =
        g_strcmp0(text, wanted) == 0 &&
        (row->opcode != OP_GET_DATA || bytes_size(record_octets(record, row->result_data)) == strlen(wanted));
    answer->wanted = answer->is_met ? NULL : g_steal_pointer(&wanted);
}

static void clear_answer(void *self)
{
    struct script_answer *answer = self;
    g_free(answer->words);
    g_free(answer->answer);
    g_free(answer->wanted);
    g_free(answer->await);
}

/* A client that restarts runs its script again.  Only a retry replaces an answer. */
static bool is_from_earlier_process(const struct record *record, const struct script_answer *answer,
                                    const struct observation_row *now)
{
    const struct operation_row *earlier =
        answer->operation < 0 ? NULL : &g_array_index(record->operations, struct operation_row, answer->operation);
    return earlier != NULL && earlier->returned_ns != RECORD_NEVER &&
           process_next_end(record, now->node, earlier->invoked_seq, now->seq) != NULL;
}

GArray *script_answers(const struct record *record)
{
    g_autoptr(GHashTable) scripts = read_scripts(record);
    GArray *answers = g_array_new(FALSE, FALSE, sizeof(struct script_answer));
    g_array_set_clear_func(answers, clear_answer);
    g_autofree guint *firsts = g_new0(guint, record->nodes->len + 1);
    for (guint node = 0; g_hash_table_size(scripts) > 0 && node < record->nodes->len; node++) {
        const GArray *arrows = arrows_of(record, scripts, node);
        for (guint i = 0; arrows != NULL && i < arrows->len; i++) {
            const struct arrow *arrow = &g_array_index(arrows, struct arrow, i);
            const struct script_answer unsent = {.client = (int32_t)node,
                                                 .operation = -1,
                                                 .words = g_strdup(arrow->words),
                                                 .answer = g_strdup(arrow->answer),
                                                 .await = g_strdup(arrow->await)};
            g_array_append_vals(answers, &unsent, 1);
        }
        firsts[node + 1] = answers->len;
    }
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_ANSWER_EXPECTED), ANY_NODE, ANY_TIME) {
        uint64_t number = (uint64_t)row->answer_expected.arrow;
        uint64_t operation = (uint64_t)row->answer_expected.operation - 1;
        if (number < firsts[row->node + 1] - firsts[row->node] && operation < record->operations->len) {
            struct script_answer *answer = &g_array_index(answers, struct script_answer, firsts[row->node] + number);
            if (is_from_earlier_process(record, answer, row)) {
                answer->is_repeated = true;
                continue;
            }
            answer->operation = (int64_t)operation;
            judge(record, &g_array_index(arrows_of(record, scripts, (guint)row->node), struct arrow, number).expected,
                  answer);
        }
    }
    return answers;
}

/* The character at this place, if a reader could not tell it from another; otherwise 0. */
static gunichar unseen_at(const char *text, size_t at)
{
    gunichar c = text_letter_length(bytes_of(text), at) > 0 ? g_utf8_get_char(text + at) : 0;
    return g_unichar_isspace(c) || g_unichar_iszerowidth(c) ? c : 0;
}

/* Shows where two texts differ, however long they are. */
static void add_difference(GString *out, const char *text, const char *wanted)
{
    remark_quote(out, bytes_of(text), bytes_of(wanted));
    remark_quote(g_string_append(out, " instead of "), bytes_of(wanted), bytes_of(text));
    size_t same = 0;
    while (text[same] != '\0' && text[same] == wanted[same]) {
        same++;
    }
    same = text_boundary(bytes_of(text), same);
    gunichar got = unseen_at(text, same), missing = unseen_at(wanted, same);
    if (got != 0 || missing != 0) {
        g_string_append_printf(out, " (the %s has U+%04X)", got != 0 ? "first" : "second", got != 0 ? got : missing);
    }
}

static void add_miss(GString *out, const struct record *record, const struct script_answer *answer)
{
    const struct operation_row *row = &g_array_index(record->operations, struct operation_row, answer->operation);
    g_autofree char *text = answer_text(record, row);
    g_string_append(out, "got ");
    if (text != NULL && answer->wanted != NULL) {
        add_difference(out, text, answer->wanted);
    } else {
        script_add_answer(out, record, row);
        g_string_append_printf(out, " instead of %s", answer->answer);
    }
}

/* An answer can still come until the run ends. */
static int64_t missed_ns(const struct record *record, const struct script_answer *answer)
{
    int64_t returned_ns =
        answer->operation < 0 ? RECORD_NEVER : record_operation_at(record, answer->operation)->returned_ns;
    return MIN(returned_ns, record->run.simulated_ns);
}

/* ---- the waits ---- */

GPtrArray *script_waits(const struct record *record)
{
    GPtrArray *waits = g_ptr_array_new();
    guint count = record_has_statement(record, STATEMENT_SCRIPT) ? record->observations->len : 0;
    for (guint i = 0; i < count; i++) {
        struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (row->type == OBSERVE_SCRIPT_WAIT && row->node >= 0 && row->script_wait.node < (int64_t)record->nodes->len) {
            g_ptr_array_add(waits, row);
        }
    }
    return waits;
}

/* That of one node, or with -1 the first. */
static const struct observation_row *open_wait(const GPtrArray *waits, int32_t node)
{
    for (guint i = 0; i < waits->len; i++) {
        const struct observation_row *wait = waits->pdata[i];
        if (wait->script_wait.node >= 0 && (node < 0 || wait->node == node)) {
            return wait;
        }
    }
    return NULL;
}

/* Returns the `await` as it is written, in a new string. */
static char *words_of_wait(const struct record *record, const struct observation_row *wait)
{
    for (struct scenario_line line = {0}; statements_next(record_statements(record), STATEMENT_SCRIPT, &line);) {
        for (uint32_t i = 0; line.number == wait->script_wait.line && i + 1 < line.count; i++) {
            if (line.words[i].column == wait->script_wait.column) {
                return read_await(&line, i);
            }
        }
    }
    return g_strdup("await");
}

static char *name_of(const struct record *record, int64_t node)
{
    return record_copy(record, g_array_index(record->nodes, struct node_row, node).name);
}

/* The awaited script may wait too.  The chain ends at one that does not, or where it meets itself. */
static void cite_waits(struct finding *finding, const GPtrArray *waits, const struct observation_row *wait)
{
    g_autofree bool *is_cited = g_new0(bool, finding->record->nodes->len);
    int32_t node = wait->node;
    for (; wait != NULL && !is_cited[node]; wait = open_wait(waits, node)) {
        g_autofree char *words = words_of_wait(finding->record, wait);
        is_cited[node] = true;
        node = (int32_t)wait->script_wait.node;
        finding_node(finding, wait->node, "waits for %s at '%s'", finding_name(finding, node), words);
    }
    if (!is_cited[node]) {
        finding_node(finding, node, "did not get that far in its script");
    }
}

static void report_wait(const GPtrArray *waits, const struct observation_row *wait, GString *seen,
                        struct report *report)
{
    const struct record *record = report->record;
    g_autofree char *words = words_of_wait(record, wait);
    g_autofree char *waiter = name_of(record, wait->node), *awaited = name_of(record, wait->script_wait.node);
    g_string_append_printf(seen, "%s still waits for %s at '%s'", waiter, awaited, words);
    g_autofree char *harm =
        g_strdup_printf("A wait never ended. At the end, %s still waits for %s at '%s'.", waiter, awaited, words);
    struct finding *finding = expectation_conclude(report, false, EXPECTATION_MISSED, seen->str, harm);
    if (finding != NULL) {
        finding->harm_ns = record->run.simulated_ns;
        finding_variant(finding, "open wait");
        cite_waits(finding, waits, wait);
        finding_quote(finding, words);
    }
}

/* ---- the verdict ---- */

void script_answers_judge(const GArray *answers, const GPtrArray *waits, struct report *report)
{
    const struct record *record = report->record;
    const struct script_answer *first = NULL;
    guint missed = 0;
    bool is_repeated = false;
    for (guint i = 0; i < answers->len; i++) {
        const struct script_answer *answer = &g_array_index(answers, struct script_answer, i);
        if (!answer->is_met && (first == NULL || missed_ns(record, answer) < missed_ns(record, first))) {
            first = answer;
        }
        missed += !answer->is_met;
        is_repeated |= answer->is_repeated;
    }
    g_autoptr(GString) seen = g_string_new(NULL);
    if (answers->len > 0) {
        g_string_printf(seen, "%u of %u as expected", answers->len - missed, answers->len);
    }
    /* A wrong answer comes first, and an open wait is why others were never sent. */
    const struct observation_row *wait = first == NULL || first->operation < 0 ? open_wait(waits, -1) : NULL;
    if (wait != NULL) {
        report_wait(waits, wait, g_string_append(seen, answers->len > 0 ? "; " : ""), report);
        report->checked = answers->len + waits->len;
        return;
    }
    g_string_append(seen, answers->len == 0 ? "no script still waits" : "");
    g_autofree char *harm = NULL;
    if (first != NULL) {
        gsize start = seen->len + strlen("; ");
        g_autofree char *name = record_copy(record, g_array_index(record->nodes, struct node_row, first->client).name);
        g_string_append_printf(seen, "; %s: %s ", name, first->words);
        if (first->operation < 0) {
            g_string_append(seen, "was never sent");
        } else {
            add_miss(seen, record, first);
        }
        GString *text = g_string_new(NULL);
        bool is_wrong = first->operation >= 0 && operation_is_answered(record_operation_at(record, first->operation));
        g_string_printf(text, "A script %s. %s.", is_wrong ? "got a wrong answer" : "did not get its answer",
                        seen->str + start);
        if (first->operation >= 0) {
            disconnection_add_reason(
                text, record, first->client,
                g_array_index(record->operations, struct operation_row, first->operation).returned_ns);
        }
        harm = g_string_free(text, FALSE);
    }
    g_string_append(seen, is_repeated ? "; a restarted client ran its script again, and its first answers count" : "");
    struct finding *finding = expectation_conclude(report, missed == 0, EXPECTATION_MISSED, seen->str, harm);
    report->checked = answers->len + waits->len;
    if (finding == NULL || first == NULL) {
        return;
    }
    finding->harm_ns = missed_ns(record, first);
    finding_variant(finding, first->operation < 0 ? "never sent" : first->words);
    if (first->operation < 0) {
        finding_node(finding, first->client, "did not get as far as '%s'", first->words);
    } else {
        finding_operation(finding, first->operation);
    }
    finding_quote(finding, first->words);
}
