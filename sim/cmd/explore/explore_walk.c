#include "sim/cmd/explore/explore_walk.h"

#include "checker/drivers/expect/trees.h"
#include "checker/drivers/runs/repeat.h"
#include "checker/explanations/own_requests.h"
#include "checker/finding.h"
#include "plots/diagram/diagram.h"
#include "plots/page/story_file.h"
#include "sim/cmd/cli/command.h"
#include "sim/scenario/explore_defaults.h"

static struct record *checked_replay(const struct schedule *schedule, enum record_level level, GError **error)
{
    const struct replay_options options = {.version = program_version, .level = level};
    g_autoptr(owned_record) record = record_new();
    if (!replay_run(schedule, &options, record, error)) {
        return NULL;
    }
    check_replay(schedule, &options, record);
    return g_steal_pointer(&record);
}

/* Whether it may only say that something has not happened yet.  Nobody knows that of a user's query. */
static bool is_pending(const struct finding *finding)
{
    return finding->guarantee == GUARANTEE_AC_NON_BLOCKING || finding->guarantee == GUARANTEE_QUORUM_AVAILABLE ||
           (guarantee_info(finding->guarantee)->scope & SCOPE_QUIET) != 0 || finding->kind == VIOLATION_NO_PROGRESS ||
           finding->kind == VIOLATION_LEADS_TO || finding->kind == VIOLATION_QUERY ||
           finding->kind == VIOLATION_EXPECTATION;
}

static struct walk_note note_finding(const struct finding *finding)
{
    GString *text = g_string_new(finding_headline(finding));
    for (guint i = 1; i < finding->lines->len && !is_pending(finding); i++) {
        const struct finding_line *line = finding_line_at(finding, i);
        if (line->role == LINE_ALLOWED || line->role == LINE_SEEN) {
            g_string_append_printf(text, "\n  %s%s", finding_label(line->role), line->text);
        }
    }
    return (struct walk_note){.kind = is_pending(finding) ? WALK_PENDING : WALK_VIOLATION,
                              .name = g_strdup(finding_subject(finding)),
                              .text = g_string_free(text, FALSE)};
}

static struct walk_note note_answer(const struct record *record, const struct operation_row *row)
{
    bool is_own = row->opcode >= OBSERVE_PLUGIN_FIRST;
    g_autofree char *client = record_copy(record, g_array_index(record->nodes, struct node_row, row->client).name);
    g_autofree char *request = (is_own ? own_request_text : diagram_describe_request)(record, row);
    g_autofree char *answer = (is_own ? own_answer_text : diagram_describe_reply)(record, row);
    return (struct walk_note){.kind = WALK_ANSWER,
                              .moves = (guint)(row->returned_ns / (int64_t)NS_PER_MS), /* a move takes one */
                              .text = g_strdup_printf("%s: %s => %s", client, request, answer)};
}

static void judge_path(const struct schedule *schedule, GArray *notes)
{
    g_autoptr(owned_record) record = checked_replay(schedule, RECORD_OPS, NULL);
    if (record == NULL) {
        struct walk_note note = {.kind = WALK_PENDING,
                                 .name = g_strdup("every check"),
                                 .text = g_strdup("The walk cannot be replayed; is the protocol deterministic?")};
        g_array_append_val(notes, note);
        return;
    }
    for (guint i = 0; i < record->findings->len; i++) {
        struct walk_note note = note_finding(record->findings->pdata[i]);
        g_array_append_val(notes, note);
    }
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (row->parent == 0 && row->returned_ns != RECORD_NEVER) {
            struct walk_note note = note_answer(record, row);
            g_array_append_val(notes, note);
        }
    }
}

static bool write_files(struct schedule *path, struct scenario *scenario, const struct explore_output *output,
                        GError **error)
{
    if (output->schedule != NULL) {
        if (!walk_save(path, scenario, output->schedule, error)) {
            return false;
        }
        printf("wrote the schedule to %s\n", output->schedule);
    }
    if (output->report != NULL) {
        struct schedule whole = *path;
        whole.scenario = scenario;
        g_autofree char *repeat = output->schedule == NULL ? NULL : repeat_of_replay(output->schedule, NULL);
        g_autoptr(owned_record) record = checked_replay(&whole, RECORD_MESSAGES, error);
        if (record == NULL || !story_write(output->report, &(struct story_order){record, .repeat = repeat}, error)) {
            return false;
        }
        printf("wrote the report to %s\n", output->report);
    }
    return true;
}

int explore_walk(struct walk_options *options, const struct explore_output *output)
{
    GError *error = NULL;
    uint32_t prompt = options->plan.prompt;
    if (!explore_complete(options->scenario, EXPLORE_LEVEL_WALKS, &options->plan, &error)) {
        return command_fail(error);
    }
    if (!scenario_has_recipe(options->scenario)) {
        options->plan.prompt = prompt; /* the user wants to choose every move that the plan does not name */
    } else if (!explore_gives(&options->plan, BUDGET_PINGS)) {
        options->plan.budget[BUDGET_PINGS] = 0; /* they would be offered before the recipe's own moves */
    }
    options->judge = judge_path;
    options->shows_all = output->is_verbose;
    struct schedule *path = walk(options, stdin, stdout, &error);
    bool ok = path != NULL && write_files(path, options->scenario, output, &error);
    schedule_free(path);
    return ok ? STATUS_AS_EXPECTED : command_fail(error);
}
