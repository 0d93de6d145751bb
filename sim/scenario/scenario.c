#include "sim/scenario/scenario.h"

#include <string.h>

#include "protocol/server/server.h"
#include "sim/base/files/text_file.h"
#include "sim/base/text/shell_word.h"
#include "sim/clients/script.h"
#include "sim/scenario/files_part.h"
#include "sim/scenario/program_line.h"
#include "sim/scenario/scenario_chaos.h"
#include "sim/scenario/scenario_configure.h"
#include "sim/scenario/scenario_ensemble.h"
#include "sim/scenario/scenario_mistakes.h"
#include "sim/scenario/scenario_same.h"
#include "sim/scenario/scenario_waits.h"
#include "sim/scenario/scenario_words.h"
#include "sim/scenario/statement_parts.h"

/* Goes over the lines; `scenario` is what they make. */
struct parser {
    const char *file;
    bool only_faults; /* a line that begins with no timed statement is a fault */
    const struct scenario_vocabulary *vocabulary;
    struct scenario *scenario;
    uint32_t said_on[STATEMENT_COUNT]; /* its first line, or 0 */
    uint32_t number;                   /* of the present line */
    struct statements *ensemble;       /* the lines that `ensemble` stands for; NULL without it */
    GError **error;
};

/* ---- the struct ------------------------------------------------------------------------------------------------ */

static void clear_fault(void *fault)
{
    g_free(((struct scenario_fault *)fault)->text);
}

static void clear_expectation(void *expectation)
{
    g_free(((struct expectation *)expectation)->name);
}

static void clear_warning(void *warning)
{
    g_free(((struct scenario_warning *)warning)->text);
}

static GArray *array_of(size_t size, GDestroyNotify clear)
{
    GArray *array = g_array_new(FALSE, FALSE, (guint)size);
    g_array_set_clear_func(array, clear);
    return array;
}

static void clear_text(void *text)
{
    g_free(*(char **)text);
}

static struct scenario *scenario_new(void)
{
    struct scenario *scenario = g_new0(struct scenario, 1);
    settings_default(&scenario->settings);
    explore_plan_default(&scenario->explore);
    scenario_groups_default(&scenario->groups);
    scenario->workloads = array_of(sizeof(struct workload_setting), NULL);
    scenario->scripts = scripts_new();
    scenario->faults = array_of(sizeof(struct scenario_fault), clear_fault);
    scenario->expectations = array_of(sizeof(struct expectation), clear_expectation);
    scenario->script_lines = array_of(sizeof(struct script_line), NULL);
    scenario->warnings = array_of(sizeof(struct scenario_warning), clear_warning);
    scenario->explore_start = array_of(sizeof(char *), clear_text);
    return scenario;
}

void scenario_warn(struct scenario *scenario, enum warning_kind kind, uint32_t line, char *text)
{
    g_array_append_vals(scenario->warnings, &(struct scenario_warning){text, kind, line}, 1);
}

void scenario_free(struct scenario *scenario)
{
    if (scenario == NULL) {
        return;
    }
    g_array_free(scenario->workloads, TRUE);
    g_array_free(scenario->scripts, TRUE);
    g_array_free(scenario->faults, TRUE);
    g_array_free(scenario->expectations, TRUE);
    g_array_free(scenario->script_lines, TRUE);
    g_array_free(scenario->warnings, TRUE);
    g_array_free(scenario->explore_start, TRUE);
    scenario_plugins_clear(&scenario->plugins);
    scenario_inspection_clear(&scenario->inspection);
    g_free(scenario->name);
    g_free(scenario->origin);
    statements_free(scenario->statements);
    g_free(scenario->title);
    g_free(scenario);
}

static bool has_flaws(const struct scenario *scenario)
{
    if (scenario->plugins.mistakes != 0 || version_is_release(settings_version(&scenario->settings)) ||
        scenario_configured_releases(scenario) != 0) {
        return true;
    }
    for (unsigned i = 0; i < FLAW_COUNT; i++) {
        if (flaw_is_on(&scenario->flaws, (enum flaw)i)) {
            return true;
        }
    }
    return false;
}

/* What was to be observed belongs to the story that the flaw tells. */
void scenario_remove_flaws(struct scenario *scenario)
{
    scenario->flaws_removed = true;
    if (!has_flaws(scenario)) {
        return;
    }
    scenario->flaws = (struct flaws){0};
    scenario->plugins.mistakes = 0;
    for (guint i = scenario->expectations->len; i-- > 0;) {
        struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        if (expectation->kind == EXPECT_VIOLATED) {
            expectation->kind = EXPECT_ALL;
        } else if (expectation->kind == EXPECT_OBSERVED) {
            g_array_remove_index(scenario->expectations, i);
        }
    }
}

void scenario_shift_faults(struct scenario *scenario, int64_t shift_ns)
{
    for (guint i = 0; i < scenario->faults->len; i++) {
        struct scenario_fault *fault = &g_array_index(scenario->faults, struct scenario_fault, i);
        fault->at_ns += fault->trigger == TRIGGER_AT && fault->at_ns > 0 ? shift_ns : 0;
    }
    scenario->quiet_from_ns += scenario->quiet_from_ns != 0 ? MAX(shift_ns, 0) : 0;
    scenario->run_for_ns += MAX(shift_ns, 0);
}

/* ---- statements ------------------------------------------------------------------------------------------------ */

const char *scenario_statement_names(const void *self, size_t index)
{
    (void)self;
    const char *name, *syntax, *help;
    return scenario_word(index, &name, &syntax, &help) ? name : NULL;
}

static void parse_statement(struct parser *parser, struct scenario_line *line, struct scenario *scenario)
{
    line->next = 0;
    if (parser->only_faults && (statement_info(line->kind)->duty != DUTY_FAULT || line->kind == STATEMENT_THEN)) {
        scenario_parse_fault(line, scenario);
        line_end(line);
        return;
    }
    const char *name = line_take(line, "a statement");
    if (line->kind == STATEMENT_UNKNOWN) {
        line_fail_unknown(line, 0, "word", name, scenario_statement_names, NULL);
        return;
    }
    if (scenario == parser->scenario) {
        uint32_t *said = &parser->said_on[line->kind];
        if (*said != 0 && !statement_has(line->kind, LINE_REPEATS)) {
            line_fail(line, 0, "'%s' is already on line %u", name, *said);
            return;
        }
        *said = *said == 0 ? line->number : *said;
    }
    scenario_parse_statement(line, scenario);
    line_end(line);
}

/* All alternatives have to be right, whichever one is drawn. */
static void check_alternatives(struct parser *parser, struct scenario_line written)
{
    written.storage = NULL;
    line_split(&written);
    uint64_t count = line_count_choices(&written);
    for (uint64_t pick = 0; count > 1 && pick < count && *parser->error == NULL; pick++) {
        struct scenario *scratch = scenario_new();
        scratch->settings = parser->scenario->settings; /* what some lines need before them */
        scratch->plugins.program = parser->scenario->plugins.program;
        scratch->inspection.is_on = parser->scenario->inspection.is_on;
        struct scenario_line chosen = line_choose(&written, pick);
        parse_statement(parser, &chosen, scratch);
        scenario_free(scratch);
        g_free(chosen.words);
    }
    line_clear(&written);
}

static void parse_line(struct parser *parser, struct scenario_line line)
{
    line.file = parser->file;
    line.vocabulary = parser->vocabulary;
    line.commit = &parser->scenario->commit;
    line.plugins = &parser->scenario->plugins;
    line.members = &parser->scenario->members;
    line.datacenters = &parser->scenario->datacenters;
    line.workloads = parser->scenario->workloads;
    line.error = parser->error;
    if (strlen(line.raw) > SCENARIO_LINE_OCTETS_MAX && !statement_has(line.kind, LINE_LONG)) {
        line.end_column = SCENARIO_LINE_OCTETS_MAX;
        line_fail_limit(&line, line.count, SCENARIO_LINE_OCTETS_MAX, "bytes in a line",
                        "only 'script' and 'expect' may be longer");
    } else if (strstr(line.raw, "choose") != NULL) {
        check_alternatives(parser, line);
    }
    if (*parser->error == NULL) {
        line.words = g_memdup2(line.words, line.count * sizeof *line.words); /* some parse functions change them */
        parse_statement(parser, &line, parser->scenario);
        g_free(line.words);
    }
}

/* ---- the whole ------------------------------------------------------------------------------------------------- */

static void fail_on(struct parser *parser, enum statement_kind statement, const char *message)
{
    uint32_t number = parser->said_on[statement];
    scenario_error_at(parser->error, parser->file, number == 0 ? MAX(parser->number, 1) : number, 1, "%s", message);
}

/* What no line can know alone. */
static void check_scenario(struct parser *parser)
{
    struct scenario *scenario = parser->scenario;
    bool is_endless = parser->said_on[STATEMENT_RUN] == 0 && parser->vocabulary->may_be_endless;
    scenario->run_for_ns = is_endless ? SCENARIO_TIME_NS_MAX : scenario->run_for_ns;
    const int64_t *settings = scenario->settings.value;
    int64_t servers = settings[SETTING_SERVERS] + settings[SETTING_OBSERVERS] + settings[SETTING_SPARES];
    bool may_all_vote = settings[SETTING_SPARES] > 0 || settings[SETTING_RECONFIG_ENABLED] != 0;
    if (parser->said_on[STATEMENT_RUN] == 0 && !is_endless) {
        fail_on(parser, STATEMENT_RUN, "the scenario never ends; add 'run for TIME'");
    } else if (scenario->quiet_from_ns >= scenario->run_for_ns) {
        fail_on(parser, STATEMENT_QUIET, "the run ends before that");
    } else if (scenario->quorum_from_ns >= scenario->run_for_ns) {
        fail_on(parser, STATEMENT_QUORUM, "the run ends before that");
    } else if (scenario->quiet_from_ns != 0 && scenario->quorum_from_ns >= scenario->quiet_from_ns) {
        fail_on(parser, STATEMENT_QUORUM, "'quiet from' has healed everything by then; use an earlier time");
    } else if (scenario->quorum_unless_finale && !scenario->has_chaos) {
        fail_on(parser, STATEMENT_QUORUM, "only chaos has a finale; remove 'unless finale'");
    } else if (scenario->quorum_from_ns != 0 && scenario->chaos_from_ns >= scenario->quorum_from_ns) {
        fail_on(parser, STATEMENT_CHAOS, "'quorum from' ends all faults before that");
    } else if (scenario->chaos_from_ns >= scenario->run_for_ns) {
        fail_on(parser, STATEMENT_CHAOS, "the run ends before that");
    } else if (scenario->quiet_from_ns != 0 && scenario->chaos_until_ns > scenario->quiet_from_ns) {
        fail_on(parser, STATEMENT_CHAOS, "chaos outlasts 'quiet from'");
    } else if (scenario->chaos_runs != 0 && scenario->plugins.program != NULL) {
        fail_on(parser, STATEMENT_CHAOS, "'runs' is only for ZooKeeper with workloads; leave it out");
    } else if (scenario->chaos_runs == 1U << CHAOS_RUN_LARGE && !scenario_chaos_draws_load(scenario)) {
        fail_on(parser, STATEMENT_CHAOS,
                "large runs need 'mixed' or 'everything' as the only workload, without 'rate' and 'churn'");
    } else if (scenario->members.count > 0 && settings[SETTING_SERVERS] == 0) {
        fail_on(parser, STATEMENT_MEMBER, "no member votes; add one that is neither an observer nor a spare");
    } else if (servers > SERVER_MEMBERS_MAX) {
        fail_on(parser, STATEMENT_OBSERVERS,
                "servers, observers and spares together are more than " G_STRINGIFY(SERVER_MEMBERS_MAX));
    } else if (servers > SERVER_VOTERS_MAX && may_all_vote) {
        fail_on(parser, STATEMENT_OBSERVERS,
                "where reconfigurations can make every server a voter, there can be " G_STRINGIFY(SERVER_VOTERS_MAX));
    }
}

/* A transaction of sites of its own is the whole world. */
static void check_sites(struct parser *parser)
{
    static const enum statement_kind others[] = {STATEMENT_SERVERS, STATEMENT_OBSERVERS, STATEMENT_MEMBER,
                                                 STATEMENT_CLIENTS, STATEMENT_WORKLOAD,  STATEMENT_SCRIPT,
                                                 STATEMENT_CHAOS,   STATEMENT_QUORUM};
    if (parser->scenario->commit.means != COMMIT_BY_SITES) {
        return;
    }
    for (size_t i = 0; i < ARRAY_LENGTH(others) && *parser->error == NULL; i++) {
        if (parser->said_on[others[i]] != 0) {
            fail_on(parser, others[i],
                    "an atomic commit without ZooKeeper cannot have servers or clients; remove them");
        }
    }
}

/* Nodes must differ in their names. */
static void check_roles(struct parser *parser)
{
    static const char *const taken[] = {"server", "observer", "spare"};
    const struct scenario_plugins *plugins = &parser->scenario->plugins;
    for (size_t i = 0; i < ARRAY_LENGTH(taken) && *parser->error == NULL; i++) {
        int role = program_find(&plugins->program->roles, taken[i]);
        for (uint32_t k = 0; k < plugins->roster.count && *parser->error == NULL; k++) {
            if (plugins->roster.seats[k].role == role) {
                fail_on(parser, STATEMENT_SERVERS,
                        "the protocol calls its own nodes like ZooKeeper's servers; rename that role in its file");
            }
        }
    }
}

/* The line `inspect` brings the supervisor that restarts a copy. */
static bool restarts_work(const struct scenario *scenario)
{
    const struct plugin_program *program = scenario->plugins.program;
    bool work = true;
    for (uint32_t role = 0; role < program->roles.count; role++) {
        g_autofree char *when = program_line_variable(program, role, "ZKSIM_RESTART");
        work &= when == NULL || (g_str_equal(when, "always") && scenario->inspection.is_on);
    }
    return work;
}

static void check_programs(struct parser *parser)
{
    static const enum statement_kind theirs[] = {STATEMENT_INSPECT, STATEMENT_ZNODE};
    const struct scenario *scenario = parser->scenario;
    if (parser->said_on[STATEMENT_PROGRAM] != 0) {
        struct node_set setup = program_line_setup(&scenario->plugins);
        if (node_set_count(&setup) > 0 && !scenario->inspection.is_on) {
            fail_on(parser, STATEMENT_PROGRAM, PROGRAM_SETUP " needs the line 'inspect'; add it");
        } else if (!restarts_work(scenario)) {
            fail_on(parser, STATEMENT_PROGRAM, "ZKSIM_RESTART needs the value 'always' and the line 'inspect'");
        } else if (!programs_have_order(scenario->plugins.program)) {
            fail_on(parser, STATEMENT_PROGRAM,
                    PROGRAM_AFTER " has to name another program, which does not wait for this one");
        }
        return;
    }
    for (size_t i = 0; i < ARRAY_LENGTH(theirs) && *parser->error == NULL; i++) {
        if (parser->said_on[theirs[i]] != 0) {
            fail_on(parser, theirs[i], "this line is only for programs; add a line 'program FILE', or remove it");
        }
    }
    if (*parser->error == NULL && (scenario->chaos_session_ns != 0 || scenario->chaos_pause_ns != 0)) {
        fail_on(parser, STATEMENT_CHAOS, "'session' and 'pause' are only for programs; leave them out");
    }
}

/* The nodes of a protocol of one's own may have ZooKeeper's servers beside them, and are their only clients. */
static void check_plugins(struct parser *parser)
{
    static const enum statement_kind others[] = {STATEMENT_CLIENTS, STATEMENT_WORKLOAD, STATEMENT_SCRIPT,
                                                 STATEMENT_ATOMIC_COMMIT};
    const struct scenario_plugins *plugins = &parser->scenario->plugins;
    bool has_programs = parser->said_on[STATEMENT_PROGRAM] != 0;
    parser->scenario->settings.given[SETTING_SERVERS] |= has_programs;
    if (plugins->program != NULL && plugins->roster.count == 0) {
        fail_on(parser, STATEMENT_PROTOCOL, "this protocol has no nodes; add 'nodes N ROLE'");
    }
    for (size_t i = 0; plugins->program != NULL && i < ARRAY_LENGTH(others) && *parser->error == NULL; i++) {
        if (parser->said_on[others[i]] != 0) {
            fail_on(
                parser, others[i],
                has_programs
                    ? "in a scenario with programs, only they are ZooKeeper's clients; remove this line, and give "
                      "initial data with 'znode PATH DATA'"
                    : "in a scenario with your own protocol, only its nodes are ZooKeeper's clients; remove this line");
        }
    }
    if (plugins->program != NULL && !has_programs && parser->said_on[STATEMENT_OBSERVERS] != 0 &&
        parser->said_on[STATEMENT_SERVERS] == 0) {
        fail_on(parser, STATEMENT_OBSERVERS, "observers need ZooKeeper's servers; add 'servers N'");
    }
    if (parser->scenario->chaos_message_gap_ns != 0 && (plugins->program == NULL || has_programs) &&
        *parser->error == NULL) {
        fail_on(parser, STATEMENT_CHAOS, "'message-gap' is only for a protocol of your own; use 'ambush-gap'");
    }
    if (*parser->error == NULL && scenario_is_mixed(parser->scenario)) {
        check_roles(parser);
    }
    if (*parser->error == NULL) {
        check_programs(parser);
    }
}

/* Parses either the settings among the ensemble's lines or the others, as if they all stood on the line `ensemble`. */
static void parse_ensemble(struct parser *parser, bool settings)
{
    struct scenario_line line = {0};
    while (parser->ensemble != NULL && *parser->error == NULL &&
           statements_next(parser->ensemble, STATEMENT_ANY, &line)) {
        enum setting setting;
        if ((line.kind == STATEMENT_SET) != settings ||
            (statement_setting(&line, &setting) && settings && parser->scenario->settings.given[setting])) {
            continue;
        }
        line.number = parser->said_on[STATEMENT_ENSEMBLE];
        parse_line(parser, line);
        if (*parser->error != NULL) {
            g_autofree char *message = (*parser->error)->message;
            (*parser->error)->message = g_strdup_printf("%s (the file gives '%.100s')", message, line.raw);
        }
    }
}

static void parse_all(struct parser *parser, struct statements *all)
{
    for (struct scenario_line line = {0}; *parser->error == NULL && statements_next(all, STATEMENT_ANY, &line);) {
        parser->number = line.number;
        parse_line(parser, line);
        if (*parser->error == NULL && line.kind == STATEMENT_ENSEMBLE) {
            g_autofree char *lines = scenario_ensemble_lines(parser->scenario->statements);
            parser->ensemble = statements_new(lines != NULL ? lines : "", 0);
            parse_ensemble(parser, false);
        }
    }
}

static struct parser parser_new(const struct scenario_source *source, struct scenario *scenario, GError **error)
{
    return (struct parser){
        .file = source->name, .vocabulary = source->vocabulary, .scenario = scenario, .error = error};
}

static struct scenario *scenario_of(const struct scenario_source *source)
{
    struct scenario *scenario = scenario_new();
    scenario->name = g_strdup(source->name);
    scenario->origin = g_strdup(source->name);
    scenario->statements = statements_new(source->text, source->seed);
    return scenario;
}

char *scenario_decode(const char *name, const char *octets, size_t length, GError **error)
{
    char *clean = text_decode(name, octets, length, SCENARIO_OCTETS_MAX, error);
    if (clean != NULL && g_str_has_prefix(clean, "zksim schedule ")) {
        g_autoptr(GString) word = g_string_new(NULL);
        shell_add_path(word, name);
        g_set_error(error, SCENARIO_ERROR, SCENARIO_ERROR_TEXT,
                    "%s:1: this is a schedule, not a scenario; a schedule is for `zksim replay%s`", name, word->str);
        g_clear_pointer(&clean, g_free);
    } else if (clean != NULL) {
        lines_plain_blanks(clean);
    } else if (error != NULL && (*error)->code == SCENARIO_ERROR_LIMIT) {
        g_autofree char *message = (*error)->message;
        (*error)->message = g_strconcat(message, "; a workload makes many operations from one line", NULL);
    }
    return clean;
}

uint32_t scenario_try_lines(const struct scenario_source *source, const char *lines, GError **error)
{
    struct parser parser = parser_new(source, scenario_of(source), error);
    g_autoptr(owned_statements) all = statements_new(lines, source->seed);
    parse_all(&parser, all);
    statements_free(parser.ensemble);
    scenario_free(parser.scenario);
    return *error == NULL ? 0 : parser.number;
}

struct scenario *scenario_parse_source(const struct scenario_source *source, uint32_t *wrong, GError **error)
{
    GError *problem = NULL;
    struct parser parser = parser_new(source, scenario_of(source), &problem);
    parse_all(&parser, parser.scenario->statements);
    *wrong = problem == NULL ? 0 : parser.number;
    parse_ensemble(&parser, true); /* last, so that the scenario's own settings win wherever they stand */
    if (problem == NULL) {
        check_scenario(&parser);
    }
    if (problem == NULL) {
        scenario_link_waits(parser.scenario->scripts, parser.file, &problem);
    }
    if (problem == NULL) {
        check_sites(&parser);
    }
    if (problem == NULL) {
        check_plugins(&parser);
    }
    statements_free(parser.ensemble);
    if (problem == NULL) {
        scenario_chaos_draw_run(parser.scenario, source->seed);
        parser.scenario->longer_ns = MAX(parser.scenario->added_end_ns - parser.scenario->run_for_ns, 0);
        parser.scenario->run_for_ns += parser.scenario->longer_ns;
        return parser.scenario;
    }
    scenario_free(parser.scenario);
    g_propagate_error(error, problem);
    return NULL;
}

struct scenario *scenario_parse(const char *name, const char *text, size_t length, uint64_t seed,
                                const struct scenario_vocabulary *vocabulary, GError **error)
{
    g_autofree char *clean = scenario_decode(name, text, length, error);
    const struct scenario_source source = {name, clean, seed, vocabulary};
    uint32_t wrong;
    return clean == NULL ? NULL : scenario_parse_source(&source, &wrong, error);
}

bool scenario_add_fault(struct scenario *scenario, const char *text, uint64_t seed,
                        const struct scenario_vocabulary *vocabulary, GError **error)
{
    GError *problem = NULL;
    struct parser parser = parser_new(&(struct scenario_source){"line", text, seed, vocabulary}, scenario, &problem);
    parser.only_faults = true;
    guint before = scenario->faults->len;
    g_autofree char *clean = scenario_decode(parser.file, text, strlen(text), &problem);
    if (clean != NULL) {
        g_autoptr(owned_statements) all = statements_new(g_strdelimit(clean, "\n", ' '), seed);
        parse_all(&parser, all);
    }
    if (problem != NULL) {
        g_propagate_error(error, problem);
        return false;
    }
    return scenario->faults->len > before;
}

/* A scenario is loaded again for each seed, but a pipe gives its text only once. */
static char *read_scenario(const char *path, gsize *length, GError **error)
{
    static char *piped_path;
    static GString *piped;
    if (g_strcmp0(path, piped_path) == 0) {
        *length = piped->len;
        return g_memdup2(piped->str, piped->len + 1);
    }
    char *text = FILES->text_file_read(path, SCENARIO_OCTETS_MAX, length, error);
    if (text != NULL && piped_path == NULL && !g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
        piped_path = g_strdup(path);
        piped = g_string_new_len(text, (gssize)*length);
    }
    return text;
}

struct scenario *scenario_load(const char *path, uint64_t seed, const struct scenario_vocabulary *vocabulary,
                               GError **error)
{
    gsize length = 0;
    char *text = read_scenario(path, &length, error);
    if (text == NULL) {
        return NULL;
    }
    g_autofree char *origin = NULL;
    g_autofree char *lines = scenario_same_text(path, text, length, &origin, error);
    struct scenario *scenario =
        lines == NULL ? NULL : scenario_parse_written(origin, lines, strlen(lines), seed, vocabulary, error);
    if (scenario == NULL) {
        scenario_ensemble_advise(path, text, length, error);
    } else {
        g_free(scenario->name);
        scenario->name = g_strdup(path);
    }
    g_free(text);
    return scenario;
}
