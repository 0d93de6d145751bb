#include "checker/drivers/debug/edits.h"

#include "checker/guarantee.h"
#include "protocol/tree/path.h"
#include "sim/base/text/json_read.h"
#include "sim/base/text/printable.h"
#include "sim/record/queries.h"
#include "sim/scenario/program_line.h"
#include "sim/syntax/scenario_editor.h"
#include "sim/world/clock.h"

#define NS_PER_US 1000
#define SECOND ((int64_t)NS_PER_SECOND)
#define TIME_US_MAX (SCENARIO_TIME_NS_MAX / NS_PER_US)

static const struct edit_kind kinds[] = {
    {"write", "Write", EDIT_CLIENT, FAULT_NONE, "up", "write", "", .has_value = true, .is_usual = true},
    {"read", "Read", EDIT_CLIENT, FAULT_NONE, "up", "get", "", .is_usual = true},
    {"watch", "Watch", EDIT_CLIENT, FAULT_NONE, "up", "exists", " watch", .is_usual = true},
    {"sync", "Sync", EDIT_CLIENT, FAULT_NONE, "up", "sync", .ending = ""},
    {"delete", "Delete", EDIT_CLIENT, FAULT_NONE, "up", "delete", .ending = ""},
    {"ephemeral", "Create ephemeral", EDIT_CLIENT, FAULT_NONE, "up", "create", " ephemeral", .has_value = true},
    {"ask", "Ask", EDIT_USER, FAULT_NONE, "up", .is_usual = true},
    {"vote-no", "Vote no", EDIT_VOTER, FAULT_VOTE_NO, "up", .is_usual = true},
    {"crash", "Crash", EDIT_NODES, FAULT_CRASH, "up paused", .is_usual = true},
    {"crash-drop", "Crash, and lose its messages", EDIT_NODES, FAULT_CRASH, "up paused", .is_usual = true,
     .drops = true},
    {"kill", "Power off", EDIT_NODES, FAULT_KILL, .states = "up paused"},
    {"restart", "Restart", EDIT_NODES, FAULT_RESTART, "down", .is_usual = true},
    {"pause", "Pause", EDIT_NODES, FAULT_PAUSE, "up", .is_usual = true},
    {"resume", "Resume", EDIT_NODES, FAULT_RESUME, "paused", .is_usual = true},
    {"cut-off", "Cut off from other servers", EDIT_SERVERS, FAULT_PARTITION, .is_usual = true},
    {"partition", "Partition from the rest", EDIT_SIDE, FAULT_PARTITION, .is_usual = true},
    {"cut", "Cut their link", EDIT_PAIR, FAULT_PARTITION, .is_usual = true},
    {"isolate", "Isolate", EDIT_NODES, FAULT_ISOLATE, .is_usual = true},
    {"heal", "Heal the network", EDIT_NOBODY, FAULT_HEAL, "cut", .is_usual = true},
    {"move", "Move to", EDIT_MOVER, FAULT_MOVE, .states = "up"},
    {"clock-jump", "Move clock", EDIT_NODES, .fault = FAULT_CLOCK_JUMP},
    {"clock-drift", "Drift clock", EDIT_NODES, .fault = FAULT_CLOCK_DRIFT},
    {"drop", "Drop", EDIT_MESSAGE, FAULT_DROP, .is_usual = true},
    {"drop-others", "Drop all but this one", EDIT_OTHERS, FAULT_DROP, .is_usual = true},
    {"reset", "Break its connection", EDIT_MESSAGE, .fault = FAULT_RESET},
    {"delay", "Delay", EDIT_MESSAGE, FAULT_DELAY, .is_usual = true},
};

const struct edit_kind *edit_kind_at(size_t index)
{
    return index < ARRAY_LENGTH(kinds) ? &kinds[index] : NULL;
}

/* ---- nodes ---- */

static bool is_zookeeper_client(const struct scenario *scenario, const struct record *record, guint node)
{
    g_autofree char *name = node_name_of(record, (int32_t)node);
    return !record_node_at(record, node)->is_server && node >= scenario->plugins.roster.count &&
           scenario_commit_site(&scenario->commit, name) == 0;
}

char *edit_target_of(const struct scenario *scenario, const struct record *record, guint node)
{
    const struct node_row *row = record_node_at(record, node);
    if (row->is_server) {
        return g_strdup_printf("server %" G_GINT64_FORMAT, row->server + row->id_offset);
    }
    char *name = record_copy(record, row->name);
    return is_zookeeper_client(scenario, record, node) ? g_strdelimit(name, "-", ' ') : name;
}

bool edit_applies(const struct edit_kind *kind, const struct scenario *scenario, const struct record *record,
                  guint node)
{
    struct node_set setup = program_line_setup(&scenario->plugins);
    const struct node_row *row = record_node_at(record, node);
    switch ((int)kind->subject) {
    case EDIT_CLIENT:
    case EDIT_MOVER:
        return is_zookeeper_client(scenario, record, node) &&
               first_session(record, ANY_KIND, (int32_t)node, ANY_TIME) != NULL;
    case EDIT_SERVERS:
        return row->is_server;
    case EDIT_VOTER:
        return scenario->commit.means == COMMIT_BY_SITES && row->server > 1;
    case EDIT_USER:
        return node < scenario->plugins.roster.count && scenario->plugins.ask_of[node] != 0;
    default:
        return !node_set_has(&setup, node);
    }
}

/* The edits themselves may keep a client from opening a session. */
static bool may_name(const struct edit_kind *kind, guint place, const struct scenario *scenario,
                     const struct record *record, guint node)
{
    if (kind->subject == EDIT_MOVER && place == 1) {
        return record_node_at(record, node)->is_server;
    }
    return kind->subject == EDIT_MOVER || kind->subject == EDIT_CLIENT ? is_zookeeper_client(scenario, record, node)
                                                                       : edit_applies(kind, scenario, record, node);
}

bool edits_check(const struct edited *edited, const struct scenario *scenario, const struct record *record,
                 GError **error)
{
    g_autoptr(GHashTable) nodes =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL); /* a target -> 1 + its node */
    for (guint node = 0; node < record->nodes->len; node++) {
        g_hash_table_insert(nodes, edit_target_of(scenario, record, node), GUINT_TO_POINTER(node + 1));
    }
    for (guint i = 0; i < edited->edits->len; i++) {
        const struct edit *edit = &g_array_index(edited->edits, struct edit, i);
        for (guint k = 0; edit->nodes[k] != NULL; k++) {
            guint node = GPOINTER_TO_UINT(g_hash_table_lookup(nodes, edit->nodes[k]));
            if (node == 0 || !may_name(edit->kind, k, scenario, record, node - 1) ||
                g_strv_contains((const char *const *)edit->nodes + k + 1, edit->nodes[k])) {
                g_set_error(error, USAGE_ERROR, 0, "the change '%s' does not apply to '%s'", edit->kind->label,
                            edit->nodes[k]);
                return false;
            }
        }
    }
    return true;
}

/* ---- one edit ---- */

struct editor {
    struct edited *edited;
    struct scenario_editor *lines;
    int64_t last_ns; /* the end of the latest edit */
    GError **error;
    const GArray *expectations;    /* of the scenario */
    guint chaos_line, finale_line; /* `quorum ... unless finale` cannot stand without `chaos`; 0: there is none */
};

static bool refuse(const struct editor *editor, const char *why)
{
    g_set_error_literal(editor->error, USAGE_ERROR, 0, why);
    return false;
}

static bool read_between(struct bytes json, int64_t least, int64_t most, int64_t *number)
{
    return json_read_int(json, number) && *number >= least && *number <= most;
}

static void add_time(GString *line, int64_t time_ns)
{
    g_string_append_printf(line, " %" G_GINT64_FORMAT ".%09" G_GINT64_FORMAT, time_ns / SECOND, time_ns % SECOND);
    while (line->str[line->len - 1] == '0') {
        g_string_truncate(line, line->len - 1);
    }
    g_string_append_c(g_string_truncate(line, line->len - (line->str[line->len - 1] == '.')), 's');
}

/* The parser takes several characters for the end of a line, and several for a blank. */
static bool read_plain_text(struct bytes json, GString *text)
{
    bool ok =
        json_read_text(json, text) && text->len <= EDIT_TEXT_MAX && g_utf8_validate_len(text->str, text->len, NULL);
    for (char *at = text->str; ok && *at != '\0'; at = g_utf8_next_char(at)) {
        gunichar letter = g_utf8_get_char(at);
        ok = letter == ' ' || (is_printable(letter) && g_unichar_isgraph(letter) && !g_unichar_isspace(letter));
    }
    return ok;
}

/* One word, or "server" or "client" and a number.  The parser finds out whether there is such a node. */
static bool is_target(const char *text)
{
    return g_regex_match_simple("^((server|client) [0-9]+|[^ #|,:\"=>]+)$", text, G_REGEX_RAW, 0) &&
           strcmp(text, "choose") != 0;
}

static bool add_nodes(const struct editor *editor, struct bytes list, const struct edit *edit, GString *line)
{
    enum edit_subject subject = edit->kind->subject;
    bool has_sides = subject == EDIT_PAIR || subject == EDIT_MESSAGE || subject == EDIT_MOVER || subject == EDIT_OTHERS;
    bool has_many = subject == EDIT_NODES || subject == EDIT_SIDE || subject == EDIT_SERVERS ||
                    subject == EDIT_OTHERS || subject == EDIT_VOTER;
    guint least = has_sides ? 2 : subject != EDIT_NOBODY, count = 0;
    g_autoptr(GString) target = g_string_new(NULL);
    for (struct json_item item = {0}; json_is_array(list) && json_next(list, &item); count++) {
        if (!read_plain_text(item.value, target) || !is_target(target->str)) {
            return refuse(editor, "a node needs a name such as \"server 1\"");
        }
        const char *between = !has_sides || count != 1 ? "" : fault_info(edit->kind->fault)->is_directed ? " ->" : " |";
        g_string_append_printf(line, "%s %s", between, target->str);
    }
    g_string_append(line, subject == EDIT_SIDE ? " | rest" : subject == EDIT_SERVERS ? " | rest of servers" : "");
    return (count >= least && count <= (has_many ? SCENARIO_SELECTORS_MAX : least)) ||
           refuse(editor, "this change needs another number of nodes");
}

static bool add_fault(struct editor *editor, struct bytes json, const struct edit *edit, GString *line)
{
    const struct fault_info *info = fault_info(edit->kind->fault);
    g_string_append_printf(line, " %s", info->name);
    if (!add_nodes(editor, json_member(json, "nodes"), edit, line)) {
        return false;
    }
    int64_t number = 0, lasts_us = 0, most = info->unit == FAULT_UNIT_DRIFT ? CLOCK_DRIFT_PPM_MAX : TIME_US_MAX;
    bool is_delay = info->unit == FAULT_UNIT_DURATION;
    if (info->unit != FAULT_UNIT_NONE &&
        !read_between(json_member(json, "number"), is_delay ? 1 : -most, most, &number)) {
        return refuse(editor, "the amount is missing or out of range");
    }
    number *= info->unit == FAULT_UNIT_DRIFT ? 1 : NS_PER_US;
    scenario_fault_print_value(line, &(struct fault){.kind = edit->kind->fault, .value = number});
    if (json_member(json, "lasts").data != NULL) {
        if (info->opposite == FAULT_NONE || !read_between(json_member(json, "lasts"), 1, TIME_US_MAX, &lasts_us)) {
            return refuse(editor, "this fault cannot last for that time");
        }
        add_time(g_string_append(line, " for"), lasts_us * NS_PER_US);
    }
    editor->last_ns = MAX(editor->last_ns, edit->time_ns + (is_delay ? number : lasts_us * NS_PER_US));
    return true;
}

static bool add_request(struct editor *editor, struct bytes json, const struct edit *edit, GString *line)
{
    g_autoptr(GString) text = g_string_new(NULL);
    if (!add_nodes(editor, json_member(json, "nodes"), edit, line)) {
        return false;
    }
    if (!read_plain_text(json_member(json, "path"), text) || !path_is_valid(bytes_of(text->str)) ||
        strpbrk(text->str, " ,#|") != NULL) {
        return refuse(editor,
                      "a znode needs a path such as /a/b, of at most 200 bytes, without a blank, comma, # or |");
    }
    g_string_append_printf(line, ": %s %s", edit->kind->operation, text->str);
    if (edit->kind->has_value) {
        if (!read_plain_text(json_member(json, "value"), text)) {
            return refuse(editor, "a value is one printable line of at most 200 bytes");
        }
        line_quote(g_string_append_c(line, ' '), text->str);
    }
    g_string_append(line, edit->kind->ending);
    return true;
}

static bool add_own_request(struct editor *editor, struct bytes json, const struct edit *edit, GString *line)
{
    g_autoptr(GString) text = g_string_new(NULL);
    if (!add_nodes(editor, json_member(json, "nodes"), edit, g_string_append(line, " ask"))) {
        return false;
    }
    if (!read_plain_text(json_member(json, "value"), text) || strpbrk(text->str, ",#") != NULL) {
        return refuse(editor, "a request is one printable line of at most 200 bytes, without a comma or #");
    }
    g_string_append_printf(line, ": %s", text->str);
    return true;
}

static void add_line(const struct editor *editor, struct edit edit, struct bytes json, const char *line)
{
    struct bytes list = json_member(json, "nodes");
    g_autoptr(GStrvBuilder) nodes = g_strv_builder_new();
    g_autoptr(GString) target = g_string_new(NULL);
    for (struct json_item item = {0};
         json_is_array(list) && json_next(list, &item) && json_read_text(item.value, target);) {
        g_strv_builder_add(nodes, target->str);
    }
    edit.nodes = g_strv_builder_end(nodes);
    editor_add(editor->lines, "%s", line);
    edit.line = editor_line_count(editor->lines);
    g_array_append_val(editor->edited->edits, edit);
    g_array_append_vals(editor->edited->removable, &(struct removable_line){edit.line, g_strdup(line)}, 1);
}

static void remove_line(const struct editor *editor, guint at)
{
    GArray *removable = editor->edited->removable, *edits = editor->edited->edits;
    guint number = g_array_index(removable, struct removable_line, at).number;
    g_array_remove_index(removable, at);
    editor_comment_out(editor->lines, number);
    if (number == editor->chaos_line && editor->finale_line != 0) {
        editor_comment_out(editor->lines, editor->finale_line);
    }
    for (guint i = edits->len; i-- > 0;) {
        if (g_array_index(edits, struct edit, i).line == number) {
            g_array_remove_index(edits, i);
        }
    }
}

/* Another scenario may lack the line, and then there is nothing to remove. */
static void remove_text(const struct editor *editor, const char *text)
{
    const GArray *removable = editor->edited->removable;
    for (guint at = removable->len; at-- > 0;) {
        if (g_str_equal(g_array_index(removable, struct removable_line, at).text, text)) {
            remove_line(editor, at);
            return;
        }
    }
}

/* Without its faults, a scenario is expected to keep the guarantees that they broke, and no events are expected.  Some
 * guarantees are checked only if a line names them. */
static void remove_all(struct editor *editor)
{
    const GArray *left = editor->edited->removable;
    const bool has_own =
        left->len > 0 && g_array_index(left, struct removable_line, 0).number <= editor->edited->own_lines;
    while (left->len > 0) {
        remove_line(editor, 0);
    }
    for (guint i = 0; has_own && i < editor->expectations->len; i++) {
        const struct expectation *expectation = &g_array_index(editor->expectations, struct expectation, i);
        enum guarantee_id id;
        if (expectation->kind == EXPECT_VIOLATED && guarantee_find(expectation->name, &id)) {
            g_autofree char *line = g_strconcat("expect   ", expectation->name, NULL);
            editor_replace(editor->lines, expectation->line, line);
        } else if (expectation->kind == EXPECT_VIOLATED || expectation->kind == EXPECT_OBSERVED) {
            editor_comment_out(editor->lines, expectation->line);
        }
    }
}

static bool set_servers(const struct editor *editor, struct bytes json)
{
    int64_t count;
    if (editor->edited->servers_line == 0) {
        return refuse(editor, "this scenario has no line 'servers'");
    }
    if (!read_between(json_member(json, "number"), EDIT_SERVERS_MIN, EDIT_SERVERS_MAX, &count)) {
        return refuse(editor, "the number of servers is missing or out of range");
    }
    g_autofree char *line = g_strdup_printf("servers %d", (int)count);
    editor_replace(editor->lines, editor->edited->servers_line, line);
    return true;
}

static bool apply_edit(struct editor *editor, struct bytes json)
{
    g_autofree char *name = json_text_or_empty(json, "kind");
    if (strcmp(name, "remove") == 0) {
        g_autofree char *text = json_text_or_empty(json, "text");
        remove_text(editor, text);
        return true;
    }
    if (strcmp(name, "remove-all") == 0) {
        remove_all(editor);
        return true;
    }
    if (strcmp(name, "servers") == 0) {
        return set_servers(editor, json);
    }
    struct edit edit = {0};
    for (size_t i = 0; i < ARRAY_LENGTH(kinds); i++) {
        edit.kind = strcmp(name, kinds[i].name) == 0 ? &kinds[i] : edit.kind;
    }
    int64_t time_us;
    if (edit.kind == NULL || !read_between(json_member(json, "time"), 1, TIME_US_MAX - 1, &time_us)) {
        return refuse(editor, edit.kind == NULL ? "unknown kind of change" : "the time is missing or out of range");
    }
    edit.time_ns = time_us * NS_PER_US;
    g_autoptr(GString) line = g_string_new("then at");
    add_time(line, edit.time_ns);
    editor->last_ns = MAX(editor->last_ns, edit.time_ns);
    if (edit.kind->drops) {
        g_autoptr(GString) drop = g_string_append(g_string_new(line->str), " drop");
        if (!add_nodes(editor, json_member(json, "nodes"), &edit, drop)) {
            return false;
        }
        add_line(editor, edit, json, g_string_append(drop, " -> rest")->str);
    }
    bool ok = (edit.kind->subject == EDIT_CLIENT ? add_request
               : edit.kind->subject == EDIT_USER ? add_own_request
                                                 : add_fault)(editor, json, &edit, line);
    add_line(editor, edit, json, line->str);
    return ok;
}

/* ---- all of them ---- */

static int64_t longest_timeout(const struct settings *settings)
{
    const int64_t *value = settings->value;
    int64_t ticks = MIN(value[SETTING_SYNC_LIMIT], SCENARIO_TIME_NS_MAX / MAX(value[SETTING_TICK_TIME], 1));
    return MAX(value[SETTING_SESSION_TIMEOUT], value[SETTING_TICK_TIME] * ticks);
}

/* After the last edit there is time for a timeout, and as much again for what the nodes then do.  The sites of a
 * commit may time out one after the other. */
static void lengthen(const struct editor *editor, const struct scenario *scenario, const struct run_options *options)
{
    int64_t timeout_ns =
        MAX(longest_timeout(&scenario->settings), scenario->commit.timeout_ns * scenario->commit.sites);
    timeout_ns = MAX(timeout_ns, options == NULL ? 0 : longest_timeout(&options->settings));
    int64_t end_ns = MIN(((editor->last_ns + 2 * timeout_ns) / SECOND + 1) * SECOND, SCENARIO_TIME_NS_MAX);
    if (editor->edited->edits->len > 0 && end_ns > scenario->run_for_ns) {
        g_autoptr(GString) line = g_string_new("then run for");
        add_time(line, end_ns);
        editor_add(editor->lines, "%s", line->str);
    }
}

static void take_lines(struct editor *editor, const struct scenario *scenario)
{
    g_autofree char *text = g_strchomp(g_strdup(scenario_text(scenario)));
    editor->lines = editor_new(text);
    editor->edited->own_lines = editor_line_count(editor->lines);
    for (struct scenario_line line = {0}; statements_next(scenario->statements, STATEMENT_ANY, &line);) {
        enum duty duty = statement_info(line.kind)->duty;
        if (line.kind == STATEMENT_SERVERS) {
            editor->edited->servers_line = line.number;
        } else if (duty == DUTY_CHAOS) {
            editor->chaos_line = line.number;
        } else if (duty == DUTY_QUORUM && g_str_equal(line.words[line.count - 1].text, "finale")) {
            editor->finale_line = line.number;
        }
        if (line.kind == STATEMENT_THEN_CLIENT || duty == DUTY_ADDED_ASK || duty == DUTY_FAULT || duty == DUTY_POINT ||
            duty == DUTY_CHAOS) {
            g_array_append_vals(editor->edited->removable,
                                &(struct removable_line){line.number, statement_written(&line)}, 1);
        }
    }
}

static void clear_removable(gpointer at)
{
    g_free(((struct removable_line *)at)->text);
}

static void clear_edit(gpointer at)
{
    g_strfreev(((struct edit *)at)->nodes);
}

/* The edits up to the last "start-again" do nothing.  They stay in the request, so that it can be undone. */
static size_t count_set_aside(struct bytes list)
{
    size_t count = 0;
    for (struct json_item item = {0}; json_is_array(list) && json_next(list, &item);) {
        g_autofree char *name = json_text_or_empty(item.value, "kind");
        count = g_str_equal(name, "start-again") ? (size_t)item.index + 1 : count;
    }
    return count;
}

struct edited *edits_apply(const struct scenario *scenario, const struct run_options *options, const char *request,
                           GError **error)
{
    g_autoptr(GString) buffer = g_string_new(NULL);
    struct bytes json = json_parse(request, MIN(strlen(request), EDITS_BYTES_MAX), buffer),
                 list = json_member(json, "edits");
    struct edited *edited = g_new(struct edited, 1);
    int64_t time_us;
    *edited = (struct edited){
        .request = g_strdup(buffer->str),
        .edits = g_array_new(FALSE, FALSE, sizeof(struct edit)),
        .removable = g_array_new(FALSE, FALSE, sizeof(struct removable_line)),
        .time_ns = read_between(json_member(json, "time"), 0, TIME_US_MAX, &time_us) ? time_us * NS_PER_US : -1};
    g_array_set_clear_func(edited->edits, clear_edit);
    g_array_set_clear_func(edited->removable, clear_removable);
    struct editor editor = {edited, .error = error, .expectations = scenario->expectations};
    take_lines(&editor, scenario);
    bool ok = json_is_array(list) || refuse(&editor, "expected JSON of at most 64 KiB with a list of edits");
    g_autoptr(GString) before = g_string_new("{\"edits\":[");
    gsize earlier_length = 0;
    const size_t set_aside = count_set_aside(list);
    for (struct json_item item = {0}; ok && json_next(list, &item);) {
        guint count = edited->edits->len;
        ok = item.index < EDITS_MAX ? (size_t)item.index < set_aside || apply_edit(&editor, item.value)
                                    : refuse(&editor, "more than 200 changes; save the scenario, and open that");
        earlier_length = edited->edits->len > count ? before->len : 0;
        g_string_append_printf(before, "%s%.*s", item.index == 0 ? "" : ",", (int)item.value.length, item.value.data);
    }
    edited->earlier = earlier_length == 0 ? NULL : g_strdup_printf("%.*s]}", (int)earlier_length, before->str);
    lengthen(&editor, scenario, options);
    edited->text = editor_finish(editor.lines);
    if (!ok) {
        g_clear_pointer(&edited, edited_free);
    }
    return edited;
}

void edited_free(struct edited *edited)
{
    if (edited != NULL) {
        g_free(edited->request);
        g_free(edited->text);
        g_free(edited->earlier);
        g_array_free(edited->edits, TRUE);
        g_array_free(edited->removable, TRUE);
        g_free(edited);
    }
}
