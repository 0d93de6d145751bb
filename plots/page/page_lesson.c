#include "plots/page/page_lesson.h"

#include "checker/drivers/debug/saved_what_if.h"
#include "checker/drivers/expect/expect.h"
#include "checker/history/history.h"
#include "checker/subjects/lives.h"
#include "plots/diagram/diagram.h"
#include "plots/page/page.h"
#include "plots/page/page_data.h"
#include "plots/page/page_frame.h"
#include "plots/story/diagnosis_text.h"
#include "protocol/tree/path.h"
#include "protocol/wire/op.h"
#include "sim/base/text/json.h"
#include "sim/clients/asker.h"
#include "sim/syntax/data_comments.h"
#include "sim/syntax/statements.h"

#define NS_PER_US 1000
#define TIMERS_MAX 1500U
#define TOKENS_MAX 1500U
#define NEAR_NS 500000000 /* of too many timers, those are kept that run so near a step */
#define PATHS_MAX 30U

static void add_kinds(GString *json)
{
    static const char *const subjects[] = {
        [EDIT_NOBODY] = "nobody", [EDIT_NODES] = "nodes",     [EDIT_SIDE] = "side",     [EDIT_SERVERS] = "servers",
        [EDIT_PAIR] = "pair",     [EDIT_MESSAGE] = "message", [EDIT_CLIENT] = "client", [EDIT_OTHERS] = "others",
        [EDIT_VOTER] = "voter",   [EDIT_MOVER] = "mover",     [EDIT_USER] = "user"};
    const struct edit_kind *kind;
    json_array(json, "kinds");
    for (size_t i = 0; (kind = edit_kind_at(i)) != NULL; i++) {
        json_object(json, NULL);
        json_string(json, "name", kind->name);
        json_string(json, "label", kind->label);
        json_string(json, "subject", subjects[kind->subject]);
        json_string(json, "states", kind->states);
        json_bool(json, "isUsual", kind->is_usual);
        json_bool(json, "drops", kind->drops);
        json_bool(json, "hasValue", kind->has_value);
        if (kind->fault != FAULT_NONE) {
            const struct fault_info *info = fault_info(kind->fault);
            json_string(json, "help", info->description);
            json_bool(json, "lasts", info->opposite != FAULT_NONE);
            json_bool(json, "cuts", info->class == FAULT_CLASS_CUT && !info->is_end);
            json_string(json, "unit",
                        info->unit == FAULT_UNIT_NONE    ? NULL
                        : info->unit == FAULT_UNIT_DRIFT ? "%"
                                                         : "s");
        }
        json_object_end(json);
    }
    json_array_end(json);
}

/* The requests of a node's line `ask`, as that writes them. */
static void add_asks(GString *json, const struct record *record, const struct scenario_plugins *plugins, guint node)
{
    bool has_users = node < plugins->roster.count && plugins->ask_of[node] != 0;
    const struct ask *ask = has_users ? &plugins->asks[plugins->ask_of[node] - 1] : &(const struct ask){0};
    json_array(json, "asks");
    for (uint32_t i = 0; i < ask->count; i++) {
        g_autofree char *name = record_word(record, WORD_OPERATION, OBSERVE_PLUGIN_FIRST + ask->entries[i].operation);
        g_autofree char *request = g_strchomp(g_strconcat(name, " ", ask->entries[i].arguments, NULL));
        json_string(json, NULL, request);
    }
    json_array_end(json);
}

static void add_nodes(GString *json, const struct record *record, const struct scenario *scenario)
{
    json_array(json, "nodes");
    for (guint node = 0; node < record->nodes->len; node++) {
        g_autofree char *target = edit_target_of(scenario, record, node);
        json_object(json, NULL);
        json_string(json, "target", target);
        json_array(json, "kinds");
        for (size_t i = 0; edit_kind_at(i) != NULL; i++) {
            if (edit_applies(edit_kind_at(i), scenario, record, node)) {
                json_string(json, NULL, edit_kind_at(i)->name);
            }
        }
        json_array_end(json);
        add_asks(json, record, &scenario->plugins, node);
        json_object_end(json);
    }
    json_array_end(json);
}

/* Ephemeral and sequential znodes are mostly gone, or not there yet, at the time of a click. */
static void add_paths(GString *json, const struct record *record)
{
    g_autoptr(GHashTable) seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    json_array(json, "paths");
    for (guint i = 0, count = 0; i < record->operations->len && count < PATHS_MAX; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        if ((opcode_is_create(row->opcode) || row->opcode == OP_SET_DATA) && row->outcome == OUTCOME_OK) {
            char *path = record_copy(record, opcode_is_create(row->opcode) ? row->result_path : row->path);
            if (g_hash_table_add(seen, path) && !operation_is_ephemeral(row) && !operation_is_sequential(row) &&
                !g_str_has_prefix(path, PATH_ZOOKEEPER "/")) {
                json_string(json, NULL, path);
                count++;
            }
        }
    }
    json_array_end(json);
}

static void add_scenario(GString *json, const struct record *record, const struct edited *edited)
{
    json_string(json, "request", edited->request);
    json_uint(json, "ownLines", edited->own_lines);
    json_array(json, "removable");
    for (guint i = 0; i < edited->removable->len; i++) {
        json_object(json, NULL);
        json_uint(json, "line", g_array_index(edited->removable, struct removable_line, i).number);
        json_string(json, "text", g_array_index(edited->removable, struct removable_line, i).text);
        json_object_end(json);
    }
    json_array_end(json);
    json_array(json, "warnings");
    for (guint i = 0; i < record->warnings->len; i++) {
        g_autofree char *text = record_copy(record, record_warning_at(record, i)->text);
        json_object(json, NULL);
        json_uint(json, "line", record_warning_at(record, i)->line);
        json_string(json, "text", text);
        json_object_end(json);
    }
    json_array_end(json);
}

static void add_changes(GString *json, const struct page_lesson *page, const struct lesson *lesson)
{
    g_autofree char *saved = saved_what_if(page->scenario, page->record, lesson->headline, page->command);
    json_object(json, "changes");
    json_string(json, "file", page->file);
    json_string(json, "saved", saved);
    json_string(json, "command", page->command);
    json_int(json, "quiet", page->scenario->quiet_from_ns / NS_PER_US);
    json_int(json, "servers", page->scenario->settings.value[SETTING_SERVERS]);
    json_array(json, "serverCounts");
    for (int count = EDIT_SERVERS_MIN; page->edited->servers_line != 0 && count <= EDIT_SERVERS_MAX; count++) {
        json_int(json, NULL, count);
    }
    json_array_end(json);
    add_kinds(json);
    add_nodes(json, page->record, page->scenario);
    add_paths(json, page->record);
    add_scenario(json, page->record, page->edited);
    json_object_end(json);
}

/* ---- the lesson ---- */

static void add_line(GString *json, uint32_t number, const char *words, bool is_removed, bool is_expectation)
{
    json_object(json, NULL);
    json_uint(json, "line", number);
    json_string(json, "words", words);
    json_bool(json, "isRemoved", is_removed);
    json_bool(json, "isExpectation", is_expectation);
    json_object_end(json);
}

/* Comments are left out, because they describe the run without the changes. */
static void add_lines(GString *json, const char *text)
{
    g_autoptr(owned_statements) all = statements_new(text, 0);
    struct scenario_line line = {0};
    struct comment removed = {0};
    bool has_line = statements_next(all, STATEMENT_ANY, &line);
    bool has_removed = comments_next(text, COMMENT_REMOVED, &removed);
    json_array(json, "lines");
    while (has_line || has_removed) {
        if (has_removed && (!has_line || removed.number < line.number)) {
            g_autofree char *words = g_strndup(removed.data, (gsize)removed.length);
            add_line(json, removed.number, words, true, false);
            has_removed = comments_next(text, COMMENT_REMOVED, &removed);
            continue;
        }
        if (line.kind != STATEMENT_TITLE) {
            add_line(json, line.number, line.whole, false, line.kind == STATEMENT_EXPECT);
        }
        has_line = statements_next(all, STATEMENT_ANY, &line);
    }
    json_array_end(json);
}

static void add_steps(GString *json, const struct lesson *lesson)
{
    static const char *const looks[] = {[STEP_PLAIN] = "plain", [STEP_FAULT] = "fault", [STEP_HARM] = "harm"};
    json_array(json, "steps");
    for (guint i = 0; i < lesson->steps->len; i++) {
        const struct lesson_step *step = &g_array_index(lesson->steps, struct lesson_step, i);
        json_object(json, NULL);
        json_int(json, "from", step->from_ns / NS_PER_US);
        json_int(json, "time", step->time_ns / NS_PER_US);
        json_string(json, "look", looks[step->look]);
        json_string(json, "text", step->text);
        json_array(json, "nodes");
        for (guint k = 0; k < step->nodes->len; k++) {
            json_int(json, NULL, g_array_index(step->nodes, int32_t, k));
        }
        json_array_end(json);
        json_object_end(json);
    }
    json_array_end(json);
}

static void add_pictures(GString *json, const struct lesson *lesson)
{
    json_object(json, "entries");
    for (guint i = 0; i < lesson->entries->len; i++) {
        const struct lesson_entry *entry = &g_array_index(lesson->entries, struct lesson_entry, i);
        g_autofree char *key =
            g_strdup_printf("%u,%" G_GINT64_FORMAT ",%u", entry->column, entry->term, entry->variant);
        json_array(json, key);
        json_string(json, NULL, entry->text);
        json_string(json, NULL, entry->brief);
        json_array_end(json);
    }
    json_object_end(json);
    json_bool(json, "hasElection", lesson->has_election);
    json_uint(json, "greatestValue", lesson->greatest_value);
    json_bool(json, "lacksEntries", lesson->lacks_entries);
    json_array(json, "boxes");
    for (guint i = 0; i < lesson->boxes->len; i++) {
        const struct lesson_box *box = &g_array_index(lesson->boxes, struct lesson_box, i);
        json_object(json, NULL);
        json_int(json, "time", box->time_ns / NS_PER_US);
        json_string(json, "look", box->is_refusal ? "refusal" : box->is_resource ? "resource" : "queue");
        json_string(json, "title", box->title);
        json_array(json, "items");
        for (char **item = box->items; item != NULL && *item != NULL; item++) {
            json_string(json, NULL, *item);
        }
        json_array_end(json);
        json_object_end(json);
    }
    json_array_end(json);
    json_array(json, "watched");
    for (guint i = 0; i < lesson->watched->len; i += 2) {
        json_array(json, NULL);
        json_string(json, NULL, lesson->watched->pdata[i]);
        json_string(json, NULL, lesson->watched->pdata[i + 1]);
        json_array_end(json);
    }
    json_array_end(json);
    json_array(json, "tokens");
    for (guint i = 0; i < MIN(lesson->tokens->len, TOKENS_MAX); i++) {
        g_autofree char *token =
            g_strdup_printf("0x%" G_GINT64_MODIFIER "x", g_array_index(lesson->tokens, int64_t, i));
        json_string(json, NULL, token);
    }
    json_array_end(json);
}

static void add_wordings(GString *json, struct wordings wordings)
{
    json_array(json, NULL);
    if (wordings.whole != NULL) {
        json_string(json, NULL, wordings.whole);
        json_string(json, NULL, wordings.brief);
    }
    json_array_end(json);
}

/* A long run has many, so they are arrays. */
static void add_labels(GString *json, const struct lesson *lesson)
{
    json_array(json, "labels");
    for (guint i = 0; i < lesson->labels->len; i++) {
        const struct lesson_label *label = &g_array_index(lesson->labels, struct lesson_label, i);
        g_autofree char *flags = g_strconcat(label->is_of_fault ? "f" : "", label->is_paused ? "p" : "",
                                             label->is_blocked ? "b" : "", label->has_lost_connection ? "l" : "", NULL);
        json_array(json, NULL);
        json_int(json, NULL, label->time_ns / NS_PER_US);
        json_int(json, NULL, label->node);
        json_string(json, NULL, label->look);
        add_wordings(json, label->role);
        add_wordings(json, label->detail);
        json_int(json, NULL, label->server);
        json_int(json, NULL, label->stalled_until_ns / NS_PER_US);
        json_string(json, NULL, flags);
        json_array_end(json);
    }
    json_array_end(json);
}

static void add_envelopes(GString *json, const struct record *record, const struct lesson *lesson)
{
    json_array(json, "envelopes");
    for (guint i = 0; i < lesson->envelopes->len; i++) {
        const struct lesson_envelope *envelope = &g_array_index(lesson->envelopes, struct lesson_envelope, i);
        json_array(json, NULL);
        json_int(json, NULL, envelope->message->sent_ns / NS_PER_US);
        json_int(json, NULL, envelope->message->from);
        json_int(json, NULL, envelope->message->to);
        json_string(json, NULL, diagram_name_message(record, envelope->message));
        json_string(json, NULL, envelope->text);
        json_bool(json, NULL, envelope->is_catch_up);
        json_array_end(json);
    }
    json_array_end(json);
}

/* The leader times a session, but the page shows that at its client. */
static int32_t node_of_timer(const struct record *record, const struct timer_run *run)
{
    int32_t client = run->timer == TIMER_SESSION ? session_client(record, (int64_t)run->subject) : -1;
    return client < 0 ? run->node : client;
}

static bool is_near_step(const struct lesson *lesson, const struct timer_run *run)
{
    bool is = false;
    for (guint i = 0; i < lesson->steps->len; i++) {
        int64_t time_ns = g_array_index(lesson->steps, struct lesson_step, i).time_ns;
        is |= run->from_ns - NEAR_NS <= time_ns && time_ns - NEAR_NS <= run->until_ns;
    }
    return is;
}

static void add_timers(GString *json, const struct record *record, const struct lesson *lesson, const GArray *runs)
{
    json_array(json, "timers");
    for (guint i = 0, count = 0; i < runs->len && count < TIMERS_MAX; i++) {
        const struct timer_run *run = &g_array_index(runs, struct timer_run, i);
        if (runs->len > TIMERS_MAX && !is_near_step(lesson, run)) {
            continue;
        }
        count++;
        const int64_t numbers[] = {node_of_timer(record, run), run->from_ns / NS_PER_US, run->due_ns / NS_PER_US,
                                   run->until_ns / NS_PER_US};
        json_array(json, NULL);
        for (size_t k = 0; k < G_N_ELEMENTS(numbers); k++) {
            json_int(json, NULL, numbers[k]);
        }
        json_bool(json, NULL, run->has_expired);
        json_string(json, NULL, run->timer == TIMER_SESSION ? "session" : "timeout");
        json_array_end(json);
    }
    json_array_end(json);
}

/* Returns the guarantee's name with its verdict, in a new string.  What was not judged must not read as a pass. */
static char *verdict_of(const struct page_lesson *page, const struct lesson_order *order)
{
    const struct record *record = page->record;
    g_autofree char *name = order->violation == NULL ? NULL : record_copy(record, order->violation->guarantee);
    if (order->is_price) {
        return g_strdup_printf("%s holds, and %s is violated.", page->guarantee, name);
    }
    return name != NULL ? g_strdup_printf("%s is violated.", name) : page_peace_sentence(record);
}

static struct lesson_order order_of(const struct page_lesson *page)
{
    const struct record *record = page->record;
    const struct verdict_row *about = page->guarantee == NULL ? NULL : verdict_named(record, page->guarantee);
    struct lesson_order order = {
        record, page->scenario, node_states_changes(page->states),
        .violation = about != NULL && about->verdict == VERDICT_VIOLATED ? about : diagnosis_violation(record, NULL)};
    order.edits = page->edited == NULL ? NULL : page->edited->edits;
    order.violation_ns = order.violation == NULL ? 0 : page_opens_ns(record, order.violation);
    order.is_price = order.violation != NULL && about != NULL && about->verdict == VERDICT_HOLDS &&
                     about->checked > 0 && page->price != NULL &&
                     verdict_is_named(record, order.violation, page->price);
    return order;
}

struct lesson *page_lesson_tell(const struct page_lesson *page)
{
    const struct lesson_order order = order_of(page);
    struct lesson *lesson = lesson_new(&order);
    if (page->earlier != NULL) {
        lesson_continue(lesson, page->earlier, g_array_index(order.edits, struct edit, order.edits->len - 1).time_ns);
    }
    return lesson;
}

/* A run that fails on the command line, or that is not checked, gets no tick. */
static void add_result(GString *json, const struct page_lesson *page, enum lesson_end end)
{
    static const char *const ends[] = {
        [LESSON_ENDS_WELL] = "well", [LESSON_ENDS_IN_TROUBLE] = "trouble", [LESSON_ENDS_IN_VIOLATION] = "violation"};
    struct check_outcome outcome = {0};
    const bool passes = judge(page->scenario, page->record, &outcome) && outcome_result(&outcome) == RESULT_PASSED;
    g_autofree char *result = judge_conclusion(page->record, &outcome);
    g_autofree char *seed = g_strdup_printf("%" G_GUINT64_FORMAT, page->record->run.seed);
    json_string(json, "end", ends[!passes && end == LESSON_ENDS_WELL ? LESSON_ENDS_IN_TROUBLE : end]);
    json_string(json, "result", result);
    json_string(json, "seed", seed);
    outcome_clear(&outcome);
}

char *page_lesson_json(const struct page_lesson *page)
{
    const struct record *record = page->record;
    const struct lesson_order order = order_of(page);
    g_autoptr(owned_lesson) lesson = page_lesson_tell(page);
    g_autofree char *verdict = verdict_of(page, &order);
    g_autoptr(GString) json = g_string_new(NULL);
    json_object(json, NULL);
    json_string(json, "title", page->title);
    json_string(json, "text", scenario_text(page->scenario));
    add_lines(json, scenario_text(page->scenario));
    json_hex(json, "digest", record->run.digest);
    json_int(json, "until", page->scenario->run_for_ns / NS_PER_US);
    json_bool(json, "hidesEnd", page->guarantee != NULL);
    json_string(json, "headline", lesson->headline);
    add_result(json, page, lesson->end);
    json_string(json, "price", lesson->price);
    json_string(json, "verdict", verdict);
    add_steps(json, lesson);
    add_pictures(json, lesson);
    add_labels(json, lesson);
    add_envelopes(json, record, lesson);
    add_timers(json, record, lesson, timers_runs(node_states_timers(page->states)));
    if (page->edited != NULL) {
        add_changes(json, page, lesson);
    }
    json_object_end(json);
    return page_json_for_script(json->str);
}

bool page_add_lesson(GString *out, const struct page_lesson *page, const char *navigation, GError **error)
{
    g_autoptr(GArray) moments = g_array_new(FALSE, FALSE, sizeof(int64_t));
    if (page->edited->time_ns >= 0 && page->edited->time_ns <= page->record->run.simulated_ns) {
        g_array_append_val(moments, page->edited->time_ns);
    }
    for (guint i = 0; i < page->edited->edits->len; i++) {
        g_array_append_val(moments, g_array_index(page->edited->edits, struct edit, i).time_ns);
    }
    page_add_around(out, page->record, moments, page->title, navigation);
    g_autofree char *json = page_lesson_json(page);
    if (!page_frame_add_lesson(out, json, true)) {
        g_set_error_literal(error, USAGE_ERROR, 0, "the pictures of this run do not fit into an HTML report");
        return false;
    }
    return true;
}
