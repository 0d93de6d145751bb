#include "sim/cmd/explore/explore_report.h"

#include <stdio.h>
#include <string.h>

#include "checker/drivers/campaign/explore/explore_answers.h"
#include "checker/drivers/campaign/explore/explore_omissions.h"
#include "checker/drivers/campaign/explore/explore_orders.h"
#include "checker/drivers/campaign/explore/explore_questions.h"
#include "checker/drivers/campaign/explore/explore_recipe_rounds.h"
#include "checker/drivers/campaign/explore/explore_replayed.h"
#include "checker/drivers/campaign/explore/explore_rules.h"
#include "checker/drivers/expect/judged_run.h"
#include "checker/drivers/expect/trees.h"
#include "checker/drivers/runs/own_protocol.h"
#include "checker/drivers/runs/recorded.h"
#include "checker/drivers/runs/scenario_files.h"
#include "checker/explanations/findings/summary.h"
#include "checker/explore/monitors/coverage.h"
#include "checker/explore/monitors/left_out.h"
#include "checker/history/explain.h"
#include "checker/passes/rules/expectations.h"
#include "plots/page/story_file.h"
#include "sim/base/host/terminal.h"
#include "sim/base/text/plural.h"
#include "sim/base/text/shell_word.h"
#include "sim/cmd/explore/explore_assumptions.h"
#include "sim/cmd/explore/explore_order.h"
#include "sim/cmd/explore/explore_rounds.h"
#include "sim/cmd/failures/failure_screen.h"
#include "sim/cmd/render/answers.h"
#include "sim/cmd/render/results.h"
#include "sim/record/queries.h"
#include "sim/record/record_names.h"
#include "sim/run/schedules/replay.h"
#include "sim/run/schedules/walk.h"
#include "sim/store/tally.h"

#define CALLS_MOST 12U  /* of an undecided path */
#define NAMES_WIDTH 48U /* for the names of guarantees that nobody has asked for, on the screen */

/* Walks come to the same ends again and again. */
static bool tells_of_ends(const struct found *found)
{
    return found->counts.ends_not_serving > 0 && found->options->order <= ORDER_DEPTH;
}

/* ---- text -------------------------------------------------------------------------------------------------------- */

static const char *text_of(const struct record *record, struct pool_text text)
{
    struct bytes octets = record_octets(record, text);
    char *copy = g_strndup(octets.data == NULL ? "" : (const char *)octets.data, bytes_size(octets));
    const char *interned = g_intern_string(copy);
    g_free(copy);
    return interned;
}

static void print_size(GString *out, const struct found *found)
{
    const struct search *search = found->explorer->search;
    g_string_append_printf(out, "  states   %u distinct, %s, %s; depth %u\n", search_states(search),
                           COUNTED(found->counts.transitions, "transition"),
                           COUNTED(found->counts.steps, "single step"), search_depth(search));
    if (tells_of_ends(found)) {
        g_string_append_printf(out, "  ends     in %" G_GUINT64_FORMAT " of %s, a server runs and does not serve%s\n",
                               found->counts.ends_not_serving, COUNTED(found->counts.ends, "final state"),
                               (found->explorer->judged & RECOVERY) != 0 ? "" : "; --recovery checks whether it can");
    }
}

static void print_cost(GString *out, const struct found *found)
{
    const struct search *search = found->explorer->search;
    struct states_size size = states_size(search_visited(search));
    struct sites_counts sites;
    sites_counts(space_sites(found->explorer->space), &sites);
    double cpu = MAX(found->rounds == NULL ? found->explorer->cpu_seconds : found->rounds->result_cpu_seconds, 0.001);
    g_string_append_printf(
        out, "  memory   %" G_GUINT64_FORMAT " MiB; %.1f bytes per state; %s; %s run, the others remembered\n",
        search_memory(search) >> 20, (double)size.resident_octets / (double)size.states,
        COUNTED(sites.sites, "node state"), COUNTED_AS(sites.steps, "node step was", "node steps were"));
    g_string_append_printf(
        out, "  time     %.2f s, %.2f s of CPU time; %.0f transitions and %.0f new states per second of CPU time\n",
        found->explorer->seconds, found->explorer->cpu_seconds, (double)found->counts.transitions / cpu,
        (double)search_states(search) / cpu);
}

static void print_coverage(GString *out, uint64_t coverage)
{
    if (coverage == 0) {
        return;
    }
    g_string_append(out, "  seen    ");
    for (unsigned i = 0; i < COVERAGE_COUNT; i++) {
        if ((coverage >> i & 1U) != 0) {
            g_string_append_printf(out, " %s", coverage_name((enum coverage)i));
        }
    }
    g_string_append_c(out, '\n');
}

static bool has_nodes_for(const struct explorer *explorer, const struct guarantee *guarantee)
{
    const struct monitor_config *nodes = &explorer->monitors;
    if (nodes->plugins != 0 && !scenario_has_recipe(explorer->scenario)) {
        return own_protocol_has_guarantee(guarantee->name);
    }
    return guarantee->subject == ABOUT_SITES            ? nodes->sites != 0
           : guarantee->kept_by == KEPT_BY_APPLICATIONS ? explorer->scenario->workloads->len > 0
                                                        : nodes->servers != 0;
}

/* Those that the scenario's nodes could break.  Of a guarantee that has a monitor, that monitor knows it. */
static uint64_t guarantees_about(const struct explorer *explorer, uint64_t watchable)
{
    uint64_t guarantees = 0;
    for (enum guarantee_id id = 0; id < GUARANTEE_COUNT; id++) {
        guarantees |= (uint64_t)has_nodes_for(explorer, guarantee_info(id)) << id;
    }
    return watchable | (guarantees & (~monitor_covered() | monitor_covered_if_broken() | RECOVERY));
}

static void print_names(GString *out, const char *heading, uint64_t guarantees, const char *end)
{
    if (guarantees == 0) {
        return;
    }
    g_string_append_printf(out, "  %s:", heading);
    for (; guarantees != 0; guarantees &= guarantees - 1) {
        g_string_append_printf(out, " %s", guarantee_info((enum guarantee_id)__builtin_ctzll(guarantees))->name);
    }
    g_string_append_printf(out, "%s\n", end);
}

/* What a search of this scenario could watch if it were asked for everything. */
static uint64_t watchable(const struct explorer *explorer)
{
    struct monitor_config everything = explorer->monitors;
    everything.guarantees = monitor_covered();
    return monitor_judged(&everything);
}

/* Those that --guarantee or a line of `expect` names. */
static uint64_t asked_for(const struct scenario *scenario, const char *option)
{
    g_auto(GStrv) names = g_strsplit(option != NULL ? option : "", ",", -1);
    uint64_t asked = expected_guarantees(scenario);
    for (char **name = names; *name != NULL; name++) {
        enum guarantee_id id;
        asked |= guarantee_find(*name, &id) ? UINT64_C(1) << id : 0;
    }
    return asked;
}

/* Each has a bit per enum guarantee_id. */
struct groups {
    uint64_t holding, partial, idle;
    uint64_t warned;    /* is partial only because of the warnings */
    uint64_t cut;       /* is unknown because the search ended early */
    uint64_t elsewhere; /* is violated, but not on the path that the screen shows */
    uint64_t answered;  /* is unknown for a reason that the table of expectations gives */
    uint64_t apart;     /* has an explanation of its own, and so a row on the screen */
};

static struct groups groups_of(const struct found *found)
{
    struct groups groups = {0};
    guint index = 0;
    for (uint64_t rest = found_with_verdict(found); rest != 0; rest &= rest - 1) { /* in the order of the record */
        const struct verdict_row *row = record_verdict_at(found->record, index++);
        const char *explanation = text_of(found->record, row->explanation);
        uint64_t bit = UINT64_C(1) << __builtin_ctzll(rest);
        if (row->verdict == VERDICT_HOLDS) {
            *(row->checked == 0 ? &groups.idle : *explanation == '\0' ? &groups.holding : &groups.partial) |= bit;
            groups.warned |= found->warned & bit;
        } else if (row->verdict == VERDICT_UNKNOWN && (found->cut & bit) != 0) {
            groups.cut |= bit;
        } else if (row->verdict == VERDICT_UNKNOWN && bit == UINT64_C(1) << GUARANTEE_RULES &&
                   found_is_undecided(found)) {
            groups.answered |= bit;
        } else if (row->verdict != VERDICT_VIOLATED || found->told == NULL) {
            groups.apart |= bit;
        } else if (violation_of(found->replay, text_of(found->record, row->guarantee)) == NULL) {
            groups.elsewhere |= bit;
        }
    }
    return groups;
}

/* One line below the rows has the explanation of the `warned` ones. */
static void print_rows(GString *out, const struct found *found, uint64_t guarantees, uint64_t warned)
{
    for (guarantees &= found_with_verdict(found); guarantees != 0; guarantees &= guarantees - 1) {
        enum guarantee_id id = (enum guarantee_id)__builtin_ctzll(guarantees);
        const struct verdict_row *row = verdict_named(found->record, guarantee_info(id)->name);
        g_string_append_printf(out, "  %-30s %-9s %s\n", guarantee_info(id)->name,
                               record_verdict_name((int32_t)row->verdict),
                               guarantees_have(warned, id) ? "" : text_of(found->record, row->explanation));
    }
}

/* Names those that were asked for, and others while there is room. */
static void print_some(GString *out, const char *heading, uint64_t guarantees, uint64_t asked)
{
    uint64_t named = guarantees & asked;
    size_t width = 0;
    for (uint64_t rest = named; rest != 0; rest &= rest - 1) {
        width += 1 + strlen(guarantee_info((enum guarantee_id)__builtin_ctzll(rest))->name);
    }
    for (uint64_t rest = guarantees & ~named; rest != 0; rest &= rest - 1) {
        width += 1 + strlen(guarantee_info((enum guarantee_id)__builtin_ctzll(rest))->name);
        named |= width <= NAMES_WIDTH ? rest & -rest : 0;
    }
    g_autofree char *more = g_strdup_printf(" and %d more", __builtin_popcountll(guarantees & ~named));
    print_names(out, heading, named, named == guarantees ? "" : more);
}

/* The mark in capitals is for what a line of `expect` could add. */
static void print_unchecked_counts(GString *out, uint64_t idle, uint64_t others, bool has_mark, bool is_brief)
{
    if ((idle | others) == 0) {
        return;
    }
    g_string_append_printf(out, "  %s: %s", has_mark ? "NOT CHECKED" : "not checked",
                           COUNTED(__builtin_popcountll(idle | others), "guarantee"));
    if (idle != 0) {
        g_string_append_printf(out, ", of which %d had nothing to check", __builtin_popcountll(idle));
    }
    g_string_append(out, is_brief ? "; " SCREEN_TABLE_HINT "\n" : "\n");
}

void explore_print_rules(GString *out, const struct record *record)
{
    for (guint i = 0; i < record->rules->len; i++) {
        const struct verdict_row *row = &g_array_index(record->rules, struct verdict_row, i);
        g_autofree char *name = record_copy(record, row->guarantee);
        g_autofree char *explanation = record_copy(record, row->explanation);
        bool is_idle = row->verdict == VERDICT_HOLDS && row->checked == 0;
        if (expectation_is_named(name)) { /* the table of expectations has it */
            continue;
        }
        g_string_append_printf(out, "  %s: %s%s%s\n", name,
                               is_idle ? "not checked" : record_verdict_name((int32_t)row->verdict),
                               *explanation == '\0' ? "" : "; ", explanation);
    }
    for (guint i = 0; i < record->sometimes->len; i++) {
        const struct sometimes_row *row = &g_array_index(record->sometimes, struct sometimes_row, i);
        g_autofree char *line = record_copy(record, row->line);
        g_string_append_printf(out, "  %s: %s\n", line, row->seen > 0 ? "seen" : "not seen");
    }
}

/* On the screen, guarantees with the same verdict share a line.  One that was asked for is never only counted. */
static void print_verdicts(GString *out, GString *details, const struct found *found, uint64_t asked, bool is_brief)
{
    const struct explorer *explorer = found->explorer;
    const struct groups groups = groups_of(found);
    print_rows(out, found, groups.apart, 0);
    print_names(out, "violated on another path, which --guarantee NAME shows", groups.elsewhere, "");
    print_some(out, COUNTED_AS(__builtin_popcountll(groups.holding), "guarantee holds", "guarantees hold"),
               groups.holding, asked);
    print_some(out, "no violation, but partly NOT CHECKED", groups.partial, asked);
    if (groups.cut != 0) {
        g_string_append_printf(out, "  %s unknown: %s\n",
                               COUNTED_AS(__builtin_popcountll(groups.cut), "guarantee is", "guarantees are"),
                               explorer->end == SEARCH_VIOLATION ? found_reason_unknown(found) : FOUND_ENDED_EARLY);
    }
    print_names(out, "asked for, but unknown", groups.cut & asked & ~expected_guarantees(explorer->scenario), "");
    explore_print_rules(out, found->record);
    print_rows(details, found, ~(groups.apart | groups.idle | groups.cut | groups.answered), groups.warned);
    g_string_append(details, groups.warned != 0 ? "  in all rows, " SEE_WARNINGS "\n" : "");
    print_names(details, "nothing to check", groups.idle, "");

    uint64_t unasked = ~explorer->watched & watchable(explorer);
    unasked |= explorer->watches_recovery ? 0 : RECOVERY;
    uint64_t barely = explorer->monitors.servers != 0 ? monitor_covered_if_broken() : 0;
    unasked |= barely & ~explorer->watched;
    uint64_t rest = (guarantees_about(explorer, watchable(explorer)) | asked) & ~found_with_verdict(found) &
                    ~found_only_left_out(found) & ~found->replayed;
    print_names(details, "NOT WATCHED, because only a run checks the part that applies here",
                found_only_left_out(found), "");
    print_names(details, "NOT WATCHED, except for protocol errors of learners", rest & barely & ~unasked, "");
    uint64_t hardly = found_only_left_out(found) | (rest & barely & ~unasked);
    rest &= ~barely | unasked;
    uint64_t optional = rest & unasked, others = rest & ~unasked;
    print_names(out, "asked for, but not checked", (groups.idle | others | hardly | optional) & asked, "");
    print_unchecked_counts(out, groups.idle, others | hardly | optional, optional != 0, is_brief);
    print_names(details, "NOT CHECKED, unless a line 'expect' names them", optional, "");
    print_names(details, "NOT WATCHED, because no exploration can check it", rest & ~monitor_covered() & ~RECOVERY, "");
}

static bool is_smaller_than_written(const struct found *found)
{
    return found->explorer->end == SEARCH_COMPLETE && found->explorer->monitors.plugins == 0 && found->rounds != NULL &&
           !found->rounds->has_written;
}

/* Returns the first `always` line that only runs have checked, or NULL.  `count` gets how many there are. */
static const char *rule_left_to_runs(const struct found *found, guint *count)
{
    const struct bound_rules *rules = &found->explorer->monitors.rules;
    const char *first = NULL;
    *count = 0;
    for (uint32_t i = 0; i < rules->count; i++) {
        const struct verdict_row *row = verdict_named(found->record, rules->all[i].text);
        if (row != NULL && row->checked > 0 && row->verdict == VERDICT_HOLDS &&
            !explore_rules_follow(found->explorer, rules->all[i].text)) {
            first = ++*count == 1 ? rules->all[i].text : first;
        }
    }
    return first;
}

/* A breadth-first search with a depth limit misses no shorter path. */
static char *end_text(const struct found *found, bool is_for_screen)
{
    const char *all = orders_are_all(found->explorer) ? "every order of events" : "each path";
    const char *text = found->explorer->end == SEARCH_COMPLETE && orders_are_all(found->explorer)
                           ? (is_for_screen ? "complete: every order of events, for what 'Tried' lists below"
                                            : "complete: every order of events within the plan was tried")
                           : search_end_text(found->explorer->end);
    if (found->explorer->end == SEARCH_VIOLATION && found_is_undecided(found)) {
        return g_strdup("a path leaves an expectation undecided");
    }
    guint left;
    const char *rule = rule_left_to_runs(found, &left);
    if (rule != NULL && found->explorer->end == SEARCH_COMPLETE) {
        g_autofree char *more = g_strdup_printf(" and %u more", left - 1);
        return g_strdup_printf("no violation, but only timed runs checked '%s'%s", rule, left > 1 ? more : "");
    }
    g_autofree char *requests = found->explorer->end == SEARCH_COMPLETE ? omissions_of_requests(found->explorer) : NULL;
    g_autofree char *complete = recipe_rounds_are(found->rounds) ? recipe_rounds_complete(found->rounds) : NULL;
    if (complete != NULL && found->explorer->end == SEARCH_COMPLETE) {
        return requests != NULL ? g_strdup_printf("no violation %s, in each search: %s", requests, complete)
                                : g_strconcat("complete searches: ", complete, NULL);
    }
    if (requests != NULL) {
        return g_strconcat(all, " within the plan was tried, but ", requests, NULL);
    }
    if (is_smaller_than_written(found)) {
        return is_for_screen ? g_strdup("complete for what 'Tried' lists below")
                             : g_strconcat(text, ", under the assumptions of its largest complete round", NULL);
    }
    if (found->explorer->end != SEARCH_DEPTH || found->options->order != ORDER_BREADTH) {
        return g_strdup(text);
    }
    return g_strdup_printf("%s; it tried %s of up to %s, and %s longer", text,
                           orders_are_all(found->explorer) ? "every order" : "each path",
                           COUNTED(found->explorer->plan.depth, "choice"),
                           search_counts_choices(found->explorer->search) ? "none" : "some");
}

/* The story has the number of choices and the file. */
static void print_counterexample(GString *out, const struct found *found)
{
    const struct counterexamples *seen = found->counterexamples;
    g_string_append_printf(out, "\n%s has ",
                           seen->is_shortest ? "The shortest path to the violation"
                           : seen->first.is_lasso
                               ? "This path to the violation"
                               : "This path to the violation, which cannot be shortened by leaving out moves,");
    if (found->told == NULL) {
        g_string_append_printf(out, "%s, or ", COUNTED(seen->first.depth, "choice"));
    }
    g_string_append_printf(out, "%s including prompt ones", COUNTED(seen->schedule->lines->len, "move"));
    g_string_append_printf(out, found->schedule == NULL || found->told != NULL ? ".\n" : ": %s\n", found->schedule);
    g_string_append(out, seen->refuted == 0 ? "A replay confirms it.\n" : "");
}

/* There is no violation to tell, so this lists what the clients did and which faults came. */
static void print_undecided_path(GString *out, const struct found *found, const struct explore_output *output)
{
    const struct record *record = found->replay;
    g_string_append(out, "On the undecided path, the clients made these calls:\n");
    for (guint i = 0, shown = 0; i < record->operations->len && shown <= CALLS_MOST; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        g_autofree char *client = record_copy(record, g_array_index(record->nodes, struct node_row, row->client).name);
        if (row->parent == 0 && shown++ < CALLS_MOST) {
            g_string_append_printf(out, "  %s: ", client);
            explain_call(out, record, row);
            script_add_answer(g_string_append(out, " -> "), record, row);
            g_string_append_c(out, '\n');
        }
        g_string_append(out, shown > CALLS_MOST ? "  and more\n" : "");
    }
    failure_screen_add_path(out, record);
    const struct explore_plan *plan = &found->explorer->plan;
    struct tally tally;
    tally_count(record, &tally);
    bool stays_down = found->rounds != NULL && !explore_gives(plan, BUDGET_RESTARTS) && !plan->ends_faults &&
                      plan->budget[BUDGET_RESTARTS] == 0;
    stays_down |= plan->may_stay_down && first_fault(record, KINDS(FAULT_RESTART), ANY_NODE, ANY_TIME) == NULL;
    g_string_append(out, stays_down && tally.crashes > 0 ? "\n" LASTING_FAULT_HINT : "");
    g_autofree char *next = found->schedule != NULL ? repeat_of_replay(found->schedule, NULL)
                                                    : explore_command_to_keep(output, "found.schedule");
    g_string_append_printf(out, "\nTo repeat it: %s\n\n", next);
}

static void print_further(GString *out, const struct found *found)
{
    enum search_end end = found->explorer->end;
    bool is_too_large = end == SEARCH_STATES || end == SEARCH_STEPS || end == SEARCH_MEMORY || end == SEARCH_TIME;
    if (found->further != NULL) {
        g_string_append_printf(out, "To search further: %s\n", found->further);
    } else if (is_too_large && found->options->order <= ORDER_DEPTH) {
        g_string_append(out, "To make the search smaller, add --delays 1; to sample long paths, use --order walk.\n");
    }
}

static void print_starts(GString *out, const struct found *found)
{
    const struct rounds *rounds = found->rounds;
    if (found->explorer->end != SEARCH_COMPLETE) {
        return;
    }
    if (rounds != NULL && rounds->placements > 1 && rounds->result_round.placements == rounds->placements) {
        g_string_append_printf(out, "  starts   each of the %u placements of the clients, with %s in all\n",
                               rounds->placements, COUNTED(rounds->result_round.states, "state"));
    }
    if (found->choices > 1 && found->searched_choices == found->choices) {
        g_string_append_printf(out,
                               "  choose   each of the %" G_GUINT64_FORMAT
                               " alternatives; the one with the smallest bounds is shown\n",
                               found->choices);
    }
}

/* An expectation's row may have said it already. */
static void print_tried(GString *out, const struct found *found, const struct exploration *replay,
                        const GArray *answers)
{
    const struct explorer *explorer = found->explorer;
    g_autofree char *faults = assumptions_faults(found), *lacks = assumptions_lacks(found);
    g_string_append_printf(out, "Tried: %s", faults);
    if (explorer->end == SEARCH_COMPLETE && !explore_answers_tell_of(answers, "states")) {
        g_autofree char *orders = orders_text(explorer, found->rounds);
        g_string_append_printf(out, ", %s", orders);
    }
    if (replay != NULL && explore_answers_tell_of(answers, "replay")) {
        g_string_append(out, ". Simulations passed too");
    } else if (replay != NULL) {
        g_autofree char *runs = replayed_text(replay);
        g_string_append_printf(out, ". Simulations passed %s", runs);
    }
    g_string_append_printf(out, ".\nNot tried in full: %s.\n", lacks);
}

static void print_search(GString *out, const struct found *found, bool is_verbose)
{
    const struct explorer *explorer = found->explorer;
    g_autofree char *within = explore_within_text(explorer);
    g_string_append_printf(out, "  within   %s\n", within);
    for (guint i = 0; i < explorer->scenario->explore_start->len; i++) {
        g_string_append_printf(out, "%s%s", i == 0 ? "  after    " : "; ",
                               g_array_index(explorer->scenario->explore_start, const char *, i));
    }
    g_string_append(out, explorer->scenario->explore_start->len > 0 ? "\n" : "");
    g_string_append(out, "  order    ");
    order_print(explorer->search, found->options, out);
    if (explorer->plan.postpones_losses && explorer->plan.budget[BUDGET_LOSSES] > 0) {
        g_string_append(out, "; a datagram that stays under way stands for a lost one");
    }
    g_string_append_c(out, '\n');
    if (explorer->plan.fair > 0) {
        g_string_append_printf(out, "  recovery under a fair schedule took at most %s\n",
                               COUNTED(search_longest_recovery(explorer->search), "event"));
    }
    print_size(out, found);
    rounds_print(out, found->rounds, !is_verbose && explorer->monitors.plugins == 0);
    print_starts(out, found);
    if (explorer->runs > 1) {
        g_string_append_printf(out, "  run      number %u of this search, which began with %s from earlier runs\n",
                               explorer->runs, COUNTED(explorer->states_before, "state"));
    }
}

static void print_closing(GString *out, const struct found *found)
{
    const struct explorer *explorer = found->explorer;
    g_autofree char *ignored = omissions_of_faults(explorer->scenario);
    if (explorer->end != SEARCH_VIOLATION) {
        print_further(out, found);
    } else if (ignored != NULL) { /* As a warning it would fail an expected violation under --strict. */
        g_string_append_printf(out, "note: %s\n", ignored);
    }
    for (guint i = 0; i < found->record->warnings->len; i++) {
        g_autofree char *line = recorded_warning_line(found->record, i);
        g_string_append_printf(out, "%s\n", line);
    }
    g_autofree char *unmet = outcome_why(&found->outcome);
    if (*unmet != '\0') {
        g_string_append_printf(out, "\nNOT AS EXPECTED: %s\n", unmet);
    }
}

/* ---- JSON -------------------------------------------------------------------------------------------------------- */

static void print_json_left_out(GString *out, const struct explorer *explorer)
{
    json_array(out, "left_out");
    for (enum guarantee_id id = 0; id < GUARANTEE_COUNT; id++) {
        g_autofree char *part = guarantees_have(explorer->judged, id) ? left_out_of(&explorer->monitors, id) : NULL;
        if (part != NULL) {
            json_object(out, NULL);
            json_string(out, "guarantee", guarantee_info(id)->name);
            json_string(out, "part", part);
            json_object_end(out);
        }
    }
    json_array_end(out);
}

static void print_json_names(GString *out, const char *key, uint64_t guarantees)
{
    json_array(out, key);
    for (enum guarantee_id id = 0; id < GUARANTEE_COUNT; id++) {
        if (guarantees_have(guarantees, id)) {
            json_string(out, NULL, guarantee_info(id)->name);
        }
    }
    json_array_end(out);
}

/* The keys that describe the search itself. */
static void print_json_search(GString *out, const struct found *found)
{
    const struct counterexamples *seen = found->counterexamples;
    const struct explorer *explorer = found->explorer;
    json_uint(out, "states", found->counts.transitions + 1);
    json_uint(out, "distinct", search_states(explorer->search));
    json_uint(out, "transitions", found->counts.transitions);
    json_uint(out, "steps", found->counts.steps);
    if (tells_of_ends(found)) {
        json_uint(out, "ends", found->counts.ends);
        json_uint(out, "ends_not_serving", found->counts.ends_not_serving);
    }
    json_uint(out, "depth", seen == NULL ? search_depth(explorer->search) : seen->first.depth);
    json_double(out, "seconds", "%.3f", explorer->seconds);
    json_double(out, "cpu_seconds", "%.3f", explorer->cpu_seconds);
    json_uint(out, "memory", search_memory(explorer->search));
    g_autofree char *within = explore_within_text(explorer);
    json_string(out, "within", within);
    assumptions_print_json(out, found);
    json_string(out, "further", found->further);
    rounds_print_json(out, found->rounds);
    print_json_left_out(out, explorer);
    print_json_names(out, "not_confirmed", seen == NULL ? 0 : seen->refuted);
}

static void print_json_no_search(GString *out)
{
    static const char *const numbers[] = {"states", "distinct", "transitions", "steps",
                                          "depth",  "seconds",  "cpu_seconds", "memory"};
    static const char *const arrays[] = {"rounds", "left_out", "not_confirmed"};
    for (size_t i = 0; i < ARRAY_LENGTH(numbers); i++) {
        json_uint(out, numbers[i], 0);
    }
    json_string(out, "within", "");
    assumptions_print_json(out, NULL);
    json_string(out, "further", NULL);
    for (size_t i = 0; i < ARRAY_LENGTH(arrays); i++) {
        json_array(out, arrays[i]);
        json_array_end(out);
    }
}

static void print_json_record(GString *out, const struct record *record, uint64_t with_verdict)
{
    report_json_verdicts(out, record);
    json_array(out, "warnings");
    for (guint i = 0; i < record->warnings->len; i++) {
        json_string(out, NULL, text_of(record, record_warning_at(record, i)->text));
    }
    json_array_end(out);
    print_json_names(out, "not_watched", ~with_verdict);
}

void explore_json_beside_replay(GString *out, const struct found *states, const struct exploration *replay,
                                const char *reason, const struct record *record)
{
    if (states != NULL) {
        print_json_search(out, states);
    } else {
        print_json_no_search(out);
    }
    json_uint(out, "permutations", 1);
    json_array(out, "reductions");
    json_array_end(out);
    json_uint(out, "reductions_until", 0);
    json_double(out, "collision_chance", "%.2g", 0);
    print_json_record(out, record, replayed_guarantees(replay));
    replayed_json(out, replay, reason);
}

static void print_json(GString *out, const struct found *found, const struct exploration *replay, const GArray *answers,
                       const struct search_shard *shard)
{
    const struct explorer *explorer = found->explorer;
    g_autofree char *end = end_text(found, false), *requests = omissions_of_requests(explorer);
    json_object(out, NULL);
    json_string(out, "scenario", explorer->scenario->name);
    json_uint(out, "seed", explorer->options.seed);
    json_string(out, "version", program_version);
    json_bool(out, "complete", explorer->end == SEARCH_COMPLETE && requests == NULL);
    json_string(out, "end", end);
    json_string(out, "end_reason", search_end_name(explorer->end));
    json_bool(out, "undecided", found_is_undecided(found));
    if (omits_identity(explorer)) {
        json_bool(out, "loses_identity", true);
    }
    print_json_search(out, found);
    order_print_json(explorer->search, found->options, out);
    print_json_record(out, found->record, found_with_verdict(found) | found->replayed);
    replayed_json(out, replay, NULL);
    explore_answers_json(out, answers);
    json_string(out, "schedule", found->schedule);
    json_bool(out, "as_expected", outcome_status(&found->outcome) == STATUS_AS_EXPECTED);
    outcome_json(out, &found->outcome);
    search_shard_json(out, shard);
    json_line_end(out);
}

/* ---- all of it --------------------------------------------------------------------------------------------------- */

static bool write_schedule(const struct found *found, GError **error)
{
    return walk_save(found->counterexamples->schedule, found->explorer->scenario, found->schedule, error);
}

/* The search keeps no messages, so the path is replayed with them, as `zksim replay` would read it. */
static struct record *replay_path(const struct found *found, GError **error)
{
    g_autoptr(GString) text = g_string_new(NULL);
    schedule_print(found->counterexamples->schedule, text);
    struct schedule *schedule =
        schedule_parse(found->explorer->scenario->name, text->str, text->len, run_vocabulary(), error);
    struct replay_options options = {.version = program_version, .level = RECORD_MESSAGES};
    g_autoptr(owned_record) record = record_new();
    bool ok = schedule != NULL && replay_run(schedule, &options, record, error);
    if (ok) {
        check_replay(schedule, &options, record);
    }
    schedule_free(schedule);
    return ok ? g_steal_pointer(&record) : NULL;
}

/* A replay also checks what the search did not watch. */
static const struct verdict_row *violation_to_tell(const struct found *found)
{
    const struct verdict_row *worst = summary_violation(found->replay);
    uint64_t broken = found->counterexamples->first.broken;
    if (worst == NULL || broken == 0 || violation_of(found->record, text_of(found->replay, worst->guarantee)) != NULL) {
        return worst;
    }
    return violation_of(found->replay, found->counterexamples->schedule->shows);
}

static void follow_path(struct found *found, const char *report)
{
    GError *error = NULL;
    g_autofree char *repeat = found->schedule == NULL ? NULL : repeat_of_replay(found->schedule, NULL);
    found->replay = replay_path(found, report == NULL ? NULL : &error);
    if (report != NULL && (found->replay == NULL ||
                           !story_write(report, &(struct story_order){found->replay, .repeat = repeat}, &error))) {
        command_lose_output(&found->outcome, error);
    }
    found->told = found->replay != NULL && !found_is_undecided(found) ? violation_to_tell(found) : NULL;
}

char *explore_command_to_keep(const struct explore_output *output, const char *file)
{
    GString *command = g_string_new("zksim explore");
    g_string_append_printf(command, " -o %s%s", file, output->report == NULL ? " --report found.html" : "");
    for (char **word = output->words; *word != NULL; word++) {
        shell_add_word(command, *word);
    }
    return g_string_free(command, FALSE);
}

static void print_story(GString *out, const struct found *found, const struct explore_output *output, int other_lines)
{
    g_autoptr(GString) remark = g_string_new(NULL);
    const struct search_violation *first = &found->counterexamples->first;
    g_string_printf(remark, "It takes %s%s. ", COUNTED(first->depth, "choice"),
                    first->is_lasso ? "" : ", and none can be left out");
    failure_screen_add_path(remark, found->replay);
    g_autofree char *need = recipe_rounds_need(found->explorer, found->rounds);
    if (need != NULL) {
        g_string_append_printf(remark, "\n%s", need);
    }
    if (first->is_lasso || (found->explorer->monitors.plugins != 0 && first->event == UINT32_MAX &&
                            !first->is_at_start && guarantees_have(first->broken, GUARANTEE_RULES))) {
        g_string_append_printf(remark, "\nIt ends in a %s.", first->explanation);
    }
    g_autofree char *next = found->schedule != NULL ? repeat_of_replay(found->schedule, NULL)
                                                    : explore_command_to_keep(output, "found.schedule");
    answers_expectations_beside(out, found->explorer->scenario, found->record, finding_of(found->replay, found->told));
    failure_screen_add(out,
                       (struct screen){found->replay, found->told, NULL, next, other_lines + 1, .remark = remark->str});
    g_string_append_c(out, '\n');
}

static void print_details(GString *out, const struct found *found, bool is_verbose, const char *table)
{
    g_string_append_c(out, '\n');
    print_search(out, found, is_verbose);
    print_cost(out, found);
    if (is_verbose) {
        g_string_append_printf(out,
                               "  hashes   the chance that two different states were taken for one is about %.1g\n",
                               search_collision_chance(found->explorer->search));
    }
    print_coverage(out, found->counts.coverage);
    g_string_append_printf(out, "%s%s", *table == '\0' ? "" : "\n", table);
    if (found->told != NULL) {
        print_counterexample(out, found);
    } else if (found->explorer->end != SEARCH_VIOLATION) {
        assumptions_print(g_string_append_c(out, '\n'), found);
    }
}

/* The warnings and the last line name their own gaps.  The other ends say themselves what is missing. */
static void print_headline(GString *out, const struct found *found)
{
    const struct explorer *explorer = found->explorer;
    g_autofree char *end = end_text(found, true);
    struct check_outcome gaps = {.asked = 1, .checked = 1};
    uint64_t warned = 0;
    for (guint i = 0; i < found->record->warnings->len; i++) {
        warned += record_warning_at(found->record, i)->kind > WARNING_REPORT;
    }
    const struct gaps *all = found->outcome.gaps;
    bool are_warnings =
        all[GAP_LEFT_OUT].count > 0 && warned == all[GAP_LEFT_OUT].count + all[GAP_NOTHING_TO_CHECK].count;
    for (enum gap_kind kind = 0; kind < GAP_KIND_COUNT; kind++) {
        /* The closing line has what fails, but "complete" must not stand without it. */
        bool closes = all[kind].status != STATUS_AS_EXPECTED && explorer->end != SEARCH_COMPLETE;
        bool is_told = closes || (are_warnings && kind == GAP_LEFT_OUT);
        if (!is_told) {
            gaps.gaps[kind] = all[kind];
        }
    }
    g_autofree char *others = outcome_gaps_text(&gaps);
    g_string_append_printf(out, "%s, seed %" G_GUINT64_FORMAT ": %s", scenario_shown(explorer->scenario->name),
                           explorer->options.seed, end);
    if ((explorer->end == SEARCH_COMPLETE || explorer->end == SEARCH_VIOLATION) && (*others != '\0' || are_warnings)) {
        g_string_append_printf(out, "; NOT CHECKED: %s%s%s", others, *others != '\0' && are_warnings ? "; " : "",
                               are_warnings ? "see the warnings" : "");
    }
    g_string_append_c(out, '\n');
}

static void print_text(GString *out, const struct explore_result *result, const struct explore_output *output,
                       bool is_brief)
{
    const struct found *found = result->states;
    g_autoptr(GString) search = g_string_new(NULL);
    g_autoptr(GString) table = g_string_new(NULL);
    g_autoptr(GString) closing = g_string_new(NULL);
    print_headline(out, found);
    if (found->told == NULL) {
        explore_answers_print(search, result->answers, true);
    }
    if (found_is_undecided(found) && found->replay != NULL) {
        print_undecided_path(search, found, output);
    } else if (found->counterexamples != NULL && found->told == NULL) {
        print_counterexample(closing, found);
    }
    if (found->explorer->end != SEARCH_VIOLATION) {
        print_tried(search, found, result->replay, result->answers);
    }
    print_verdicts(search, table, found, asked_for(result->scenario, output->guarantees), is_brief);
    print_closing(closing, found);
    if (found->told != NULL) {
        print_story(out, found, output, terminal_lines(search->str) + terminal_lines(closing->str));
    }
    g_string_append(out, search->str);
    if (!is_brief) {
        print_details(out, found, output->is_verbose, table->str);
        g_string_append(out, closing->len == 0 || closing->str[0] == '\n' ? "" : "\n");
    }
    g_string_append(out, closing->str);
}

static void tell_of_disagreement(struct found *found)
{
    const char *name = guarantee_info((enum guarantee_id)__builtin_ctzll(found_disagreements(found)))->name;
    fprintf(stderr,
            "zksim: the search found %s violated, but a replay of its path does not; this is a bug in zksim%s; please "
            "report it with the scenario and the command\n",
            name, found->explorer->monitors.plugins == 0 ? "" : ", unless your protocol is not deterministic");
    outcome_gap(&found->outcome, GAP_UNKNOWN, STATUS_MACHINE, "search and replay disagree about %s", name);
}

/* The worker may have died half way through a change of the shared memory, so nothing is read from there. */
int explore_report_death(const struct explorer *explorer, const struct run_options *options,
                         const struct explore_output *output, GError *error)
{
    const struct ci_format form = {options->format, output->ci, false};
    struct check_outcome outcome = {.asked = 1};
    found_add_early_end(explorer->end, &outcome);
    g_autoptr(GString) out = g_string_new(NULL);
    if (form.format == FORMAT_JSON) {
        json_object(out, NULL);
        json_string(out, "scenario", explorer->scenario->name);
        json_bool(out, "complete", false);
        json_string(out, "end_reason", search_end_name(explorer->end));
        json_bool(out, "as_expected", false);
        outcome_json(out, &outcome);
        json_line_end(out);
    } else {
        g_string_printf(out, "%s, seed %" G_GUINT64_FORMAT ": %s\n", scenario_shown(explorer->scenario->name),
                        explorer->options.seed, search_end_text(explorer->end));
    }
    ci_print_outcome(&form, explorer->scenario->name, "explore", &outcome, out->str);
    if (error != NULL) {
        command_fail(error);
    }
    return command_finish(&outcome);
}

int explore_report(const struct explore_result *result, const struct run_options *options,
                   const struct explore_output *output)
{
    struct found *found = result->states;
    const struct explorer *explorer = found->explorer;
    const struct ci_format form = {options->format, output->ci, false};
    GError *error = NULL;
    g_autofree char *further = explore_further_command(explorer, found->rounds, output->words);
    found->further = further;
    shards_judge(&output->shards, &found->outcome);
    if (options->strict) {
        judge_warnings(found->record, &found->outcome);
    }
    if (found_disagreements(found) != 0) {
        tell_of_disagreement(found);
    }
    found->schedule = found->counterexamples == NULL ? NULL : output->schedule;
    if (found->schedule != NULL && !write_schedule(found, &error)) {
        found->schedule = NULL;
        command_lose_output(&found->outcome, error);
    }
    if (found->counterexamples != NULL && (output->report != NULL || form.format != FORMAT_JSON)) {
        follow_path(found, output->report);
    }
    g_autoptr(GString) out = g_string_new(NULL);
    if (form.format == FORMAT_JSON) {
        print_json(out, found, result->replay, result->answers, output->shards.own);
    } else {
        print_text(out, result, output, ci_is_brief(&form, output->is_verbose));
    }
    ci_print_outcome(&form, explorer->scenario->name, "explore", &found->outcome, out->str);
    return command_finish(&found->outcome);
}
