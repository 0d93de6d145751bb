/* `always linearizable MODEL` and `always sequential MODEL`: the second route of judging (checker/black_box), given what users asked for and were told. */
#include <string.h>

#include "checker/black_box/judge.h"
#include "checker/black_box/recorded.h"
#include "checker/history/explain.h"
#include "checker/history/requests.h"
#include "checker/passes/rules/model_fit.h"
#include "checker/passes/rules/rules.h"
#include "protocol/wire/jute.h"

/* The limit counts work, about twenty seconds of it, because a verdict must be the same on a busy machine. */
#define READINGS_MAX 100000U
#define TIME_US (INT64_MAX / 4)
#define OCTETS_MAX (UINT64_C(1) << 30)

/* One end of an operation. */
struct moment {
    uint64_t seq;
    guint operation;
    bool is_return;
};

static int compare_moments(gconstpointer a, gconstpointer b)
{
    const struct moment *left = a;
    const struct moment *right = b;
    return (left->seq > right->seq) - (left->seq < right->seq);
}

static GArray *moments_of(const struct record *record)
{
    GArray *moments = g_array_new(FALSE, FALSE, sizeof(struct moment));
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        const struct moment both[] = {{row->invoked_seq, i, false}, {row->returned_seq, i, true}};
        if (operation_is_users(row)) {
            g_array_append_vals(moments, both, row->returned_ns == RECORD_NEVER ? 1 : 2);
        }
    }
    g_array_sort(moments, compare_moments);
    return moments;
}

/* As a number where the object is one.  An empty text is what some answer who have nothing. */
static value_t value_of(struct values *values, const struct model *model, struct bytes text)
{
    if (bytes_size(text) == 0) {
        return VALUE_NIL;
    }
    char *copy = g_strndup((const char *)text.data, bytes_size(text));
    gint64 number;
    bool is_number = value_kind(values, model->initial(values)) == VALUE_KIND_INTEGER &&
                     g_ascii_string_to_signed(copy, 10, INT64_MIN / 2, INT64_MAX / 2, &number, NULL);
    g_free(copy);
    return is_number ? value_of_integer(values, number)
                     : value_of_octets(values, VALUE_KIND_TEXT, (const char *)text.data, bytes_size(text));
}

/* Users are told the elements of a set, or of a queue that they drain, with blanks between them. */
static value_t value_of_answer(struct values *values, const struct model *model, const char *operation,
                               struct bytes text)
{
    bool is_drained = strcmp(operation, "drain") == 0;
    if (value_kind(values, model->initial(values)) != VALUE_KIND_SET && !is_drained) {
        return value_of(values, model, text);
    }
    char *copy = bytes_is_null(text) ? g_strdup("") : g_strndup((const char *)text.data, bytes_size(text));
    char **words = g_strsplit(copy, " ", -1);
    GArray *elements = g_array_new(FALSE, FALSE, sizeof(value_t));
    for (char **word = words; *word != NULL; word++) {
        value_t element = value_of_octets(values, VALUE_KIND_TEXT, *word, strlen(*word));
        g_array_append_vals(elements, &element, **word == '\0' ? 0 : 1);
    }
    value_t all = value_of_elements(values, is_drained ? VALUE_KIND_LIST : VALUE_KIND_SET,
                                    (value_t *)(void *)elements->data, elements->len);
    g_array_free(elements, TRUE);
    g_strfreev(words);
    g_free(copy);
    return all;
}

/* "put x 1": of an object with keys the first argument is the key.  "cas 1 2" has two values, and "cas x 1 2", too. */
static void add_arguments(const struct record *record, const struct operation_row *row, const struct model *model,
                          struct values *values, struct foreign_event *event)
{
    struct bytes first = record_octets(record, row->path);
    struct bytes others = record_octets(record, row->data);
    event->key = VALUE_NONE;
    if (model->has_keys) {
        const uint8_t *blank = bytes_is_null(others) ? NULL : memchr(others.data, ' ', bytes_size(others));
        int32_t length = blank == NULL ? others.length : (int32_t)(blank - others.data);
        event->key = value_of(values, model, first);
        first = bytes_is_null(others) ? others : (struct bytes){others.data, length};
        others = blank == NULL ? bytes_null() : (struct bytes){blank + 1, others.length - length - 1};
    }
    value_t pair[] = {value_of(values, model, first), value_of(values, model, others)};
    event->value = bytes_is_null(others) ? pair[0] : value_of_elements(values, VALUE_KIND_LIST, pair, 2);
}

/* Who never got an answer asks no more: what the same node is asked later, somebody else asks. */
static int64_t *processes_of(const struct record *record)
{
    int64_t *processes = g_new(int64_t, record->operations->len + 1);
    int64_t *lives = g_new0(int64_t, record->nodes->len + 1);
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        processes[i] = row->client + lives[row->client] * record->nodes->len;
        lives[row->client] += row->returned_ns == RECORD_NEVER;
    }
    g_free(lives);
    return processes;
}

static struct foreign_event event_of(const struct record *record, const struct moment *moment,
                                     const struct model *model, struct values *values)
{
    static const enum foreign_event_type types[] = {[OUTCOME_OK] = FOREIGN_RETURN_OK,
                                                    [OUTCOME_FAILED] = FOREIGN_RETURN_FAIL,
                                                    [OUTCOME_INDETERMINATE] = FOREIGN_RETURN_INFO};
    const struct operation_row *row = &g_array_index(record->operations, struct operation_row, moment->operation);
    char *name = record_word(record, WORD_OPERATION, row->opcode);
    struct foreign_event event = {
        .type = moment->is_return ? types[row->outcome] : FOREIGN_INVOKE,
        .function = value_of_octets(values, VALUE_KIND_KEYWORD, name, strlen(name)),
        .time = moment->is_return ? row->returned_ns : row->invoked_ns,
        .line = moment->operation + 1,
        .is_mismatch = moment->is_return && request_is_mismatch(row),
    };
    add_arguments(record, row, model, values, &event);
    struct bytes result = record_octets(record, row->result_data);
    if (moment->is_return && (!bytes_is_null(result) || (row->outcome == OUTCOME_OK && model_fit_gives_value(name)))) {
        event.value = value_of_answer(values, model, name, result);
    }
    g_free(name);
    return event;
}

static const struct operation_row *cited_at(const struct history *history, const struct verdict_on_history *verdict,
                                            const struct judge_finding *finding, uint32_t index)
{
    uint32_t row = verdict->history->places[finding->operations[index]].invoked_line - 1;
    return row < history->record->operations->len ? operation_at(history, row) : NULL;
}

static bool is_done(const struct record *record, const struct operation_row *row, const char *operation)
{
    g_autofree char *name = row == NULL ? NULL : record_word(record, WORD_OPERATION, row->opcode);
    return g_strcmp0(name, operation) == 0 && row->outcome == OUTCOME_OK;
}

/* Sequential consistency allows a stale answer.  But where no order explains the answers, it is the place to look. */
static bool is_stale(const struct history *history, const struct verdict_on_history *verdict,
                     const struct judge_finding *finding, const struct operation_row *get)
{
    const struct record *record = history->record;
    const struct bytes shown = record_octets(record, get->result_data);
    uint64_t shown_from = bytes_size(shown) == 0 ? 0 : UINT64_MAX, replaced_from = 0;
    for (uint32_t i = 0; i < finding->operation_count && is_done(record, get, "get"); i++) {
        const struct operation_row *put = cited_at(history, verdict, finding, i);
        if (!is_done(record, put, "put") ||
            !bytes_equal(record_octets(record, put->path), record_octets(record, get->path))) {
            continue;
        }
        if (bytes_equal(record_octets(record, put->data), shown)) {
            shown_from = put->returned_seq;
        } else if (put->returned_seq < get->invoked_seq) {
            replaced_from = MAX(replaced_from, put->invoked_seq);
        }
    }
    return shown_from < replaced_from;
}

/* As they were invoked; where time does not count, one user after the other. */
static void tell(struct history *history, struct report *report, const struct verdict_on_history *verdict,
                 const struct judge_finding *finding)
{
    bool is_by_user = verdict->promise == PROMISE_SEQUENTIAL;
    int32_t users = is_by_user ? (int32_t)history->record->nodes->len : 1;
    for (int32_t user = 0; user < users; user++) {
        for (uint32_t i = 0; i < finding->operation_count; i++) {
            const struct operation_row *row = cited_at(history, verdict, finding, i);
            if (row == NULL || (is_by_user && row->client != user)) {
                continue;
            }
            rules_tell_request(report->finding, (guint)(row - operation_at(history, 0)));
            if (is_by_user && is_stale(history, verdict, finding, row)) {
                finding_blame(report->finding, "stale");
            }
        }
    }
}

static void conclude(struct history *history, const struct bound_rule *rule, struct report *report,
                     const struct verdict_on_history *verdict)
{
    for (size_t i = 0; i < verdict->finding_count; i++) {
        const struct judge_finding *finding = &verdict->findings[i];
        report->checked += finding->checked;
        if (finding->judgement == JUDGEMENT_VIOLATED && rules_blame(report)) {
            finding_detail(report->finding, "%s", finding->reason);
            tell(history, report, verdict, finding);
        }
    }
    if (verdict->judgement == JUDGEMENT_UNKNOWN && verdict->history->answered == 0) {
        report->unknown = rule->may_be_idle
                              ? NULL
                              : "no request was done, so there was nothing to put in order; if they come before the "
                                "first election, repeat them with 'ask ... every 100ms'";
    } else if (verdict->judgement == JUDGEMENT_UNKNOWN) {
        report->unknown =
            "the search reached its limits before it found an order of the requests or proved that there is none";
    }
}

static bool read_requests(const struct record *record, const struct bound_rule *rule, struct foreign_history *history,
                          GError **error)
{
    const struct model *model = model_named(rule->model, error);
    if (model == NULL) {
        return false;
    }
    GArray *moments = moments_of(record);
    int64_t *processes = processes_of(record);
    bool ok = true;
    for (guint i = 0; ok && i < moments->len; i++) {
        const struct moment *moment = &g_array_index(moments, struct moment, i);
        if (model_fit_takes(record, rule,
                            g_array_index(record->operations, struct operation_row, moment->operation).opcode)) {
            struct foreign_event event = event_of(record, moment, model, &history->values);
            event.process = value_of_integer(&history->values, processes[moment->operation]);
            ok = foreign_take(history, &event, error);
        }
    }
    g_free(processes);
    g_array_free(moments, TRUE);
    return ok;
}

bool rules_read_requests(const struct record *record, struct foreign_history *history, char **warning, GError **error)
{
    struct bound_rules rules;
    rules_bind(record, &rules);
    for (uint32_t i = 0; i < rules.count; i++) {
        if (rules.has_protocol && (rules.all[i].kind == RULE_LINEARIZABLE || rules.all[i].kind == RULE_SEQUENTIAL)) {
            struct asked_operations asked;
            asked_of_record(record, &asked);
            *warning = model_fit_warning(record, &rules.all[i], &asked);
            return read_requests(record, &rules.all[i], history, error);
        }
    }
    if (rules.has_protocol) {
        g_set_error(
            error, FOREIGN_ERROR, FOREIGN_ERROR_DECLINED,
            "a rule has to say what the requests mean; add 'always linearizable kv' to the scenario, or another "
            "model");
    }
    return !rules.has_protocol;
}

/* The model got no request at all. */
static void conclude_without_order(const struct record *record, struct report *report)
{
    bool has_requests = false;
    for (guint i = 0; i < record->operations->len && !has_requests; i++) {
        has_requests = operation_is_users(&g_array_index(record->operations, struct operation_row, i));
    }
    if (has_requests) {
        report->unknown = "nobody asked for an operation that the model of this rule knows";
    } else {
        rules_idle(report, "nobody asked for anything; add an 'ask' line");
    }
}

static void judge_zookeeper(struct history *history, const struct bound_rule *rule, struct report *report,
                            struct verdict_on_history *verdict)
{
    g_autoptr(GError) error = NULL;
    if (!recorded_read(history->record, verdict->history, &error) ||
        !model_bind(&verdict->model, rule->model, verdict->history, &error)) {
        report->unknown = g_intern_string(error->message);
    } else if (verdict->history->count > 0) {
        judge_history(verdict, model_initial(&verdict->model, verdict->history));
        conclude(history, rule, report, verdict);
    }
}

static void judge_own(struct history *history, const struct bound_rule *rule, struct report *report,
                      struct verdict_on_history *verdict)
{
    const struct record *record = history->record;
    if (!model_fit_is_possible(rule)) {
        report->unknown = "this model is for histories of other tools, and cannot read the requests of an 'ask' line";
        return;
    }
    struct asked_operations asked;
    asked_of_record(record, &asked);
    report->warning = model_fit_warning(record, rule, &asked);
    if (!read_requests(record, rule, verdict->history, NULL) ||
        !model_bind(&verdict->model, rule->model, verdict->history, NULL)) {
        report->unknown = "somebody asked with other arguments than the model of this rule knows";
    } else if (verdict->history->count == 0) {
        conclude_without_order(record, report);
    } else {
        judge_history(verdict, model_initial(&verdict->model, verdict->history));
        conclude(history, rule, report, verdict);
        const char *reason = model_fit_idle_reason(record, rule);
        if (reason != NULL && !rule->may_be_idle) {
            rules_idle(report, "%s", reason);
        }
    }
}

void rules_judge_order(struct history *history, const struct bound_rule *rule, struct report *report)
{
    struct verdict_on_history *verdict = g_new0(struct verdict_on_history, 1);
    verdict->promise = rule->kind == RULE_SEQUENTIAL ? PROMISE_SEQUENTIAL : PROMISE_LINEARIZABLE;
    budget_init(&verdict->budget, TIME_US, OCTETS_MAX);
    verdict->budget.readings_max = READINGS_MAX;
    verdict->history = foreign_new("the record", &verdict->budget);
    (rule->is_of_zookeeper ? judge_zookeeper : judge_own)(history, rule, report, verdict);
    judge_free(verdict);
}
