#include "tests/support/scenario_reference.h"

#include "protocol/message.h"
#include "protocol/recipes/recipe.h"
#include "protocol/server/reconfig/membership.h"
#include "sim/chaos/chaos.h"
#include "sim/clients/script.h"
#include "sim/clients/workload_recipe.h"
#include "sim/record/observation_info.h"
#include "sim/scenario/program_line.h"
#include "sim/scenario/scenario_query.h"
#include "sim/scenario/scenario_words.h"
#include "sim/syntax/expected.h"
#include "sim/syntax/sometimes.h"
#include "sim/timing/setting_spelling.h"

static void add_statement_names(GString *out, const char *sentence, bool may_repeat)
{
    g_string_append_printf(out, "\n%s", sentence);
    for (enum statement_kind kind = 0; kind < STATEMENT_COUNT; kind++) {
        if (statement_info(kind)->syntax != NULL && statement_has(kind, LINE_REPEATS) == may_repeat) {
            g_string_append_printf(out, " `%s`", statement_info(kind)->name);
        }
    }
    g_string_append(out, ".\n");
}

static void add_statements(GString *out)
{
    g_string_append(out, "### Statements\n\n`zksim list words` gives the forms and the meaning of each statement.\n");
    add_statement_names(out, "These may appear once:", false);
    add_statement_names(out, "These may be repeated:", true);
}

static const char *example_targets(enum fault_kind kind)
{
    switch (fault_info(kind)->targets) {
    case FAULT_TARGETS_NONE:
        return "";
    case FAULT_TARGETS_NODES:
        return " TARGETS";
    case FAULT_TARGETS_PAIR:
        return fault_info(kind)->is_directed ? " TARGETS -> TARGETS" : " TARGETS | TARGETS";
    case FAULT_TARGETS_OPTIONAL:
        return " [TARGETS | TARGETS]";
    }
    return "";
}

static void add_faults(GString *out)
{
    g_string_append(
        out, "\n### Faults\n\nA fault is written `FAULT [TARGETS] [VALUE] [for TIME]`. Only the faults marked * take "
             "`for TIME`; zksim undoes them after that time. `zksim list faults` says what each does.\n\n");
    for (size_t i = 0; i < FAULT_KIND_COUNT; i++) {
        enum fault_kind kind;
        const struct fault_info *info = fault_info((enum fault_kind)i);
        if (info->name == NULL || !fault_find(info->name, &kind)) {
            continue;
        }
        const char *value = scenario_fault_value(kind);
        g_string_append_printf(out, "- `%s%s%s%s`%s\n", info->name, example_targets(kind), value == NULL ? "" : " ",
                               value == NULL ? "" : value, info->opposite != FAULT_NONE ? " *" : "");
    }
    g_string_append(out, "- `" ROLLING_RESTART " TARGETS every TIME` *\n");
    g_string_append(out, "- `" ROLLING_RESTART " TARGETS when ruok|serving [KEY=VALUE...]` *\n");
    g_string_append(out, "- `" LIVENESS_PROBE " TARGETS ruok|serving [KEY=VALUE...]`\n");
}

static void add_tcp(GString *out)
{
    g_string_append(
        out, "\n### TCP and partitions\n\nA partition drops segments, and TCP retransmits them. The interval starts at "
             "200 ms and doubles up to two minutes. The first packet of a new connection is retransmitted after 1, "
             "3, 7, ... seconds. After a partition heals, a connection can therefore stay silent for as long as the "
             "partition lasted.\n\n"
             "- `quiet from` retransmits everything at once.\n"
             "- `reset` breaks such a connection at once.\n"
             "- With `set tcpBackoff 0`, everything arrives as soon as the partition heals.\n"
             "- In a `one-way` partition, TCP's own acknowledgements still pass.\n"
             "- Model checking has no clock, so dropped data can arrive at any moment after the heal.\n\n"
             "With `set tcpPieces 10%`, a connection can also break in the middle of a message.\n");
    g_string_append(
        out,
        "\n### Firewalls\n\nTwo faults drop the segments of only some connections, in both directions. Nobody gets a "
        "reset. `heal` ends both, and TCP then retransmits as after a partition.\n\n"
        "- `block-port leader | followers quorum` silences one of ZooKeeper's ports: `election`, `quorum` or "
        "`client`. `quorum` includes the port of an observer master.\n"
        "- `blackhole servers | servers` silences the connections that exist at that moment, like a firewall that "
        "has forgotten them. New connections work. Datagrams pass.\n\n"
        "The simulated TCP has no keepalive and never gives up, so only a node's own timeout ends a silent "
        "connection. Election connections have none; see the scenario `forgotten-connections`. Until the heal, "
        "[`quorum-available`](availability.md) counts the link as faulty. Chaos injects these faults only if "
        "`kinds=` names them.\n");
}

static void add_targets(GString *out)
{
    g_string_append(out, "\n### Targets\n\nA fault takes one or more targets. They are resolved when the "
                         "fault happens. `zksim list words` explains each.\n");
    g_string_append(
        out,
        "\nTargets add up: `kill leader any 2 followers` hits three servers. `any N` leaves out the nodes that the "
        "line names elsewhere. For a fault that stops, pauses, restarts or resumes nodes, it chooses among those "
        "that the fault changes. The run warns if there are too few. Each `any server` is chosen separately, so "
        "two of them may be the same.\n\n"
        "A number alone is a server's id, so `kill 2 followers` hits server 2 and all followers. A note points out "
        "such ambiguous targets.\n\n"
        "After a line `workload master-worker`, `master`, `workers` and `any worker` are targets too. The master is "
        "the running client that took the role last and still believes that it has it.\n");
}

static void add_settings(GString *out)
{
    g_string_append(out, "\n### Settings\n\nWrite `set KEY VALUE` in a scenario, or `--set KEY=VALUE` on the command "
                         "line. `zksim list settings` gives the meaning, the values and the default of each. `chaos` "
                         "gives random values to many that a scenario leaves open.\n");
}

static void add_spelling_names(GString *out, const char *sentence, unsigned places)
{
    g_string_append_printf(out, "- %s", sentence);
    const struct spelling *spelling;
    for (size_t i = 0; (spelling = spelling_at(i)) != NULL; i++) {
        if ((places >> spelling->place & 1U) == 0) {
            continue;
        }
        const char *setting = setting_info(spelling->setting)->name;
        g_string_append_printf(out, " `%s`", spelling->name);
        if (!g_str_equal(setting, spelling->name)) {
            g_string_append_printf(out, " (`%s`)", setting);
        }
    }
    g_string_append(out, ".\n");
}

static void add_spellings(GString *out)
{
    g_string_append(
        out, "\n### ZooKeeper's spellings\n\n`set` and `--set` also take ZooKeeper's names, with or without "
             "`zookeeper.` in front, and [its values](../faults/ensemble.md#settings), such as milliseconds without "
             "a unit. zksim's own name is in parentheses where it differs.\n\n");
    add_spelling_names(out, "Also read from a zoo.cfg:", 1U << SPELLING_IN_FILE | 1U << SPELLING_IN_EITHER);
    add_spelling_names(out, "Java system properties, which a zoo.cfg cannot set:", 1U << SPELLING_IN_JVM);
    add_spelling_names(out, "Requested by clients:", 1U << SPELLING_IN_CLIENT);
}

static void add_variants(GString *out, const char *const *variants, uint32_t first)
{
    g_string_append_printf(out, " `variant=` `%s`", variants[first]);
    for (uint32_t i = 0; variants[i] != NULL; i++) {
        if (i != first) {
            g_string_append_printf(out, ", `%s`", variants[i]);
        }
    }
}

static void add_workloads(GString *out)
{
    g_string_append(
        out, "\n### Workloads\n\n`zksim list workloads` says what the clients of each do. Every workload also takes "
             "`path=`. The first variant is the default.\n\n| workload | parameters and their defaults |\n|---|---|\n");
    for (size_t i = 0; i < WORKLOAD_COUNT; i++) {
        const struct workload_info *info = workload_info((enum workload_kind)i);
        g_string_append_printf(out, "| `%s` |", info->name);
        for (unsigned k = 0; k < WORKLOAD_PARAMETER_COUNT; k++) {
            char value[QUANTITY_TEXT_MAX];
            const struct workload_parameter_info *parameter = workload_parameter_info((enum workload_parameter)k);
            if ((info->parameters >> k & 1U) != 0) {
                quantity_print(parameter->quantity, info->defaults[k], value);
                g_string_append_printf(out, " `%s=%s`", parameter->name, value);
            }
        }
        if (info->recipe != NULL) {
            add_variants(out, info->recipe->variants, workload_default_variant((enum workload_kind)i));
        }
        g_string_append(out, " |\n");
    }
    g_string_append(out, "\n| parameter | meaning |\n|---|---|\n");
    for (size_t i = 0; i < WORKLOAD_PARAMETER_COUNT; i++) {
        const struct workload_parameter_info *parameter = workload_parameter_info((enum workload_parameter)i);
        g_string_append_printf(out, "| `%s=` | %s |\n", parameter->name, parameter->description);
    }
}

static void add_scripts(GString *out)
{
    const char *form;
    g_string_append(
        out, "\n### Scripts\n\nA `script` consists of these operations. When an answer is lost, the client "
             "goes on to the next operation; in a `retried` script it tries again. In a `pipelined` script "
             "the client does not wait for answers, up to a [limit](#limits). With `at 2,1` the client uses only these "
             "servers, in this "
             "order; otherwise the order is random. `acl rw` grants everybody only the permissions with these "
             "initials: read, write, create, delete, administer. `watch` sets a persistent watch. `await` [waits for "
             "another "
             "script](expectations.md#waiting-for-another-script).\n\n");
    for (size_t i = 0; (form = scenario_script_form(i)) != NULL; i++) {
        g_string_append_printf(out, "- `%s`\n", form);
    }
}

static void add_messages(GString *out)
{
    const char *name;
    g_string_append(out,
                    "\n### Messages\n\n`when TARGET sends` and `when TARGET receives` take one of these messages:");
    for (size_t i = 0; (name = message_names(NULL, i)) != NULL; i++) {
        g_string_append_printf(out, " `%s`", name);
    }
    g_string_append(out, ".\n");
}

static void add_chaos(GString *out)
{
    g_string_append(
        out, "\n### Chaos\n\n`chaos [KEY=VALUE...] FROM..UNTIL` injects [random faults](chaos.md). It takes these "
             "keys:\n\n| key | meaning |\n|---|---|\n| "
             "`kinds=FAULT,FAULT,...` | inject only these faults |\n| `crash-gap=TIME`, `network-gap=TIME`, "
             "`other-gap=TIME` | mean time between two faults of this kind |\n| `outage=TIME` | how long a fault lasts "
             "|\n| `ambush-gap=TIME` | mean time between triggered faults, which wait for an event at a server; "
             "with `kinds=` there are none by default |\n| `message-gap=TIME` | for a protocol of your own: mean "
             "time between faults that [its messages trigger](chaos.md#your-own-protocol); by default there are none "
             "|\n| `session=TIME`, `pause=TIME` | for "
             "[programs](chaos.md#programs): their session timeout, and the length of one pause of a holder |\n| "
             "`races=PERCENT` | share of the seeds that have "
             "[client races](chaos.md#client-races); default: about a fifth, and none with `kinds=` or a protocol of "
             "your own |\n| `runs=KIND,KIND,...` | share the seeds among these [kinds of run](chaos.md#kinds-of-run): "
             "`full`, `lean`, `dense`, `large`; all but `full` may be shorter than the scenario says; default: `full` "
             "|\n\nChaos can inject these faults:");
    for (size_t i = 0; i < FAULT_KIND_COUNT; i++) {
        if (((chaos_kinds() | faults_that_are(FAULT_OF_CLIENTS | FAULT_OF_THREADS)) >> i & 1U) != 0) {
            g_string_append_printf(out, " `%s`", fault_info((enum fault_kind)i)->name);
        }
    }
    g_string_append(out, ".\n");
}

static void add_explore(GString *out)
{
    struct explore_key key;
    g_string_append(
        out, "\n### Model checking\n\nWrite `explore KEY VALUE` in a scenario, or `--KEY VALUE` after `zksim explore`. "
             "Other "
             "commands ignore these lines. [Rounds](model-checking.md#rounds) choose what the plan leaves open. "
             "[Real code](../faults/points.md#budgets) has other budgets.\n\n"
             "`zksim explore --help-all` explains these keys (`from` is `--start-from` there):");
    for (size_t i = 0; explore_key(i, &key); i++) {
        g_string_append_printf(out, " `%s`", key.name);
    }
    g_string_append(out,
                    ".\n\n`explore start MOVE` makes a move before the search begins, and does not count "
                    "against a budget. It is allowed only in scenarios, and may be repeated. `explore start settle` "
                    "runs all moves that happen by themselves.\n");
    g_string_append(out, "\n`prompt` makes these classes of steps atomic, so that they are not interleaved:");
    const char *word;
    uint32_t classes;
    for (size_t i = 0; (word = explore_prompt_word(i, &classes)) != NULL; i++) {
        g_string_append_printf(out, " `%s`", word);
    }
    g_string_append(out, ". `quorum` means `discovery` and `zab`; `disk` means `fsyncs` and `files`; `tasks` means "
                         "`log`, `apply`, `sync` and `snapshots`.\n");
}

static void add_observations(GString *out)
{
    struct observation_word word;
    g_string_append(out, "\n### Observations\n\n`when`, `whenever` and `expect observed` take an observation and "
                         "an optional qualifier. `zksim list words` explains all observations. "
                         "These have qualifiers:\n\n"
                         "| observation | qualifiers |\n|---|---|\n");
    for (size_t i = 0; i < OBSERVATION_COUNT; i++) {
        enum observation_type type = (enum observation_type)i;
        if (!observation_word(type, 0, &word)) {
            continue;
        }
        g_string_append_printf(out, "| `%s` |", observation_name(type));
        for (size_t k = 0; observation_word(type, k, &word); k++) {
            g_string_append_printf(out, " `%s`", word.text);
        }
        g_string_append(out, " |\n");
    }
}

static void add_limits(GString *out)
{
    const struct {
        const char *what;
        enum quantity quantity;
        int64_t most;
    } limits[] = {
        {"a scenario's file", QUANTITY_OCTETS, SCENARIO_OCTETS_MAX},
        {"a line without its comment, other than `script` and `expect`", QUANTITY_OCTETS, SCENARIO_LINE_OCTETS_MAX},
        {"combinations of `choose` on a line", QUANTITY_COUNT, SCENARIO_CHOICES_MAX},
        {"a time", QUANTITY_DURATION, SCENARIO_TIME_NS_MAX},
        {"voting servers", QUANTITY_COUNT, SERVER_VOTERS_MAX},
        {"observers", QUANTITY_COUNT, setting_info(SETTING_OBSERVERS)->most},
        {"servers, observers and spares together", QUANTITY_COUNT, SERVER_MEMBERS_MAX},
        {"digits of a server's id", QUANTITY_COUNT, (int64_t)g_snprintf(NULL, 0, "%" G_GINT64_FORMAT, MEMBER_ID_MAX)},
        {"bytes of a server's host name", QUANTITY_COUNT, MEMBER_HOST_MAX},
        {"bytes of the configuration that `member` lines make", QUANTITY_COUNT, MEMBERSHIP_TEXT_MAX - 1},
        {"clients", QUANTITY_COUNT, setting_info(SETTING_CLIENTS)->most},
        {"data centres", QUANTITY_COUNT, DATACENTERS_MAX},
        {"bytes of a data centre's name", QUANTITY_COUNT, DATACENTER_NAME_MAX},
        {"`latency`", QUANTITY_DURATION, DATACENTER_LATENCY_NS_MAX},
        {"workloads; `mixed` and `everything` count as their parts", QUANTITY_COUNT, WORKLOADS_MAX},
        {"workloads that one client runs; it leaves out further ones", QUANTITY_COUNT, WORKLOADS_PER_CLIENT_MAX},
        {"bytes of a workload's `path`", QUANTITY_COUNT, workload_path_most(WORKLOAD_REGISTER)},
        {"the same for `mixed` and `everything`", QUANTITY_COUNT, workload_path_most(WORKLOAD_MIXED)},
        {"the same for a recipe, such as `lock`", QUANTITY_COUNT, RECIPE_ROOT_MAX - 1},
        {"servers after a script's `at`", QUANTITY_COUNT, SCRIPT_SERVERS_MAX},
        {"different names and clients after `await`", QUANTITY_COUNT, SCRIPT_SIGNALS_MAX},
        {"unanswered operations of a `pipelined` script; the next one waits", QUANTITY_COUNT, OPERATIONS_MAX},
        {"lines with a fault", QUANTITY_COUNT, SCENARIO_FAULTS_MAX},
        {"targets on one side of a fault; a group is one", QUANTITY_COUNT, SCENARIO_SELECTORS_MAX},
        {"keys of one `configure`", QUANTITY_COUNT, SCENARIO_CHANGES_MAX},
        {"lines of `expect` about measures, nodes and znodes", QUANTITY_COUNT, EXPECTED_MAX},
        {"lines of `always`", QUANTITY_COUNT, RULES_MAX},
        {"lines of `sometimes`", QUANTITY_COUNT, SOMETIMES_MAX},
        {"bytes of a line of `always` or `sometimes`", QUANTITY_COUNT, RULE_WRITTEN_MAX},
        {"roles after a rule's `while`", QUANTITY_COUNT, RULE_QUORUMS_MAX},
        {"conditions of one `sometimes`", QUANTITY_COUNT, SOMETIMES_CONDITIONS_MAX},
        {"a query's file", QUANTITY_OCTETS, QUERY_OCTETS_MAX},
        {"lines of a query's file", QUANTITY_COUNT, QUERY_LINES_MAX},
        {"sites of an atomic commit", QUANTITY_COUNT, COMMIT_SITES_MAX},
        {"bytes of a site's name", QUANTITY_COUNT, COMMIT_NAME_MAX - 1},
        {"nodes of your own protocol, or instances of programs", QUANTITY_COUNT, PLUGIN_NODES_MAX},
        {"bytes of a program's name after `as`", QUANTITY_COUNT, PROGRAM_ROLE_MAX},
        {"arguments of one operation of `ask`", QUANTITY_COUNT, PLUGIN_ARGUMENTS_MAX},
        {"names after `rarely`", QUANTITY_COUNT, RARE_NAMES_MAX},
    };
    g_string_append(out,
                    "\n### Limits\n\nOnly the file's size limits the operations of a script, the parts of a multi, and "
                    "paths, data and answers. As in ZooKeeper, a request or an answer that is larger than `packetMax` "
                    "loses the connection. A path cannot contain blanks or `|`. A search has less room for data "
                    "and multis, and reports that it is not complete beyond that. `zksim list settings` has the "
                    "range of each setting.\n\n| what | at most |\n|---|---:|\n");
    for (size_t i = 0; i < ARRAY_LENGTH(limits); i++) {
        char most[QUANTITY_TEXT_MAX];
        quantity_print(limits[i].quantity, limits[i].most, most);
        g_string_append_printf(out, "| %s | %s |\n", limits[i].what, most);
    }
}

char *scenario_reference(void)
{
    GString *out = g_string_new(NULL);
    add_statements(out);
    add_faults(out);
    add_tcp(out);
    add_targets(out);
    add_settings(out);
    add_spellings(out);
    add_workloads(out);
    add_scripts(out);
    scenario_commit_explain(out);
    add_chaos(out);
    add_explore(out);
    add_observations(out);
    add_messages(out);
    add_limits(out);
    return g_string_free(out, FALSE);
}
