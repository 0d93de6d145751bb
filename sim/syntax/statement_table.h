/* statement_table.h -- One row for each kind of statement, in the order of the reference.  `struct statement_info` in
 * statement_kind.h explains the fields.  A row without a syntax is another form of the row before it.
 *
 * A row names only the fields that differ from these defaults: DUTY_NONE, CAUSE_IS_NONE, SHRINKING_COPIED, HONOUR_YES
 * for each engine, and no flags.
 */
#ifndef SIM_SYNTAX_STATEMENT_TABLE_H
#define SIM_SYNTAX_STATEMENT_TABLE_H

/* X(id, name, parser, the other fields of struct statement_info) */
#define STATEMENTS(X)                                                                                                  \
    X(TITLE, "title", parse_title, .shrinking = SHRINKING_REWRITTEN, .honour[ENGINE_STATES] = HONOUR_MOOT,             \
      .honour[ENGINE_REPLAY] = HONOUR_MOOT, .flags = LINE_JUDGED, .syntax = "title TEXT",                              \
      .help = "what the scenario shows, in one sentence")                                                              \
    X(ENSEMBLE, "ensemble", scenario_parse_ensemble, .cause = CAUSE_IS_VALUE, .shrinking = SHRINKING_REWRITTEN,        \
      .syntax = "ensemble FILE",                                                                                       \
      .help = "takes the servers, groups, weights and settings from a zoo.cfg or a dynamic configuration; `set` "      \
              "overrides its settings")                                                                                \
    X(SERVERS, "servers", parse_servers, .shrinking = SHRINKING_REWRITTEN, .syntax = "servers N",                      \
      .help = "number of servers that vote")                                                                           \
    X(OBSERVERS, "observers", parse_observers, .shrinking = SHRINKING_REWRITTEN, .syntax = "observers N",              \
      .help = "number of additional servers that follow without a vote")                                               \
    X(MEMBER, "member", scenario_parse_member, .shrinking = SHRINKING_REWRITTEN, .flags = LINE_REPEATS,                \
      .syntax = "member ID [HOST] [observer] | member ID [HOST] spare",                                                \
      .help = "one server with its id and host name, instead of `servers` and `observers`; a spare is in no "          \
              "configuration yet")                                                                                     \
    X(CANDIDATES, "candidates", scenario_parse_candidates, .shrinking = SHRINKING_REWRITTEN,                           \
      .syntax = "candidates LETTER...",                                                                                \
      .help = "names the voting servers in the order in which they win an election if their zxids are equal; faults "  \
              "and triggers take the letters")                                                                         \
    X(GROUPS, "groups", scenario_parse_groups, .cause = CAUSE_IS_LINE, .shrinking = SHRINKING_REWRITTEN,               \
      .flags = LINE_NAMES_NODES, .syntax = "groups N N|N N ...",                                                       \
      .help = "divides all voting servers into groups; a quorum then needs more than half the weight in more than "    \
              "half of the groups")                                                                                    \
    X(WEIGHT, "weight", scenario_parse_weight, .cause = CAUSE_IS_LINE, .shrinking = SHRINKING_REWRITTEN,               \
      .flags = LINE_REPEATS | LINE_NAMES_NODES, .syntax = "weight N WEIGHT",                                           \
      .help = "weight of a server in its group; default: 1")                                                           \
    X(CLIENTS, "clients", parse_clients, .shrinking = SHRINKING_REWRITTEN, .syntax = "clients N",                      \
      .help = "number of clients, each with its own application")                                                      \
    X(NETWORK, "network", parse_network, .cause = CAUSE_IS_VALUE, .shrinking = SHRINKING_REWRITTEN,                    \
      .honour[ENGINE_STATES] = HONOUR_UNTIMED, .syntax = "network PRESET",                                             \
      .help = "the latency between any two nodes")                                                                     \
    X(DATACENTER, "datacenter", scenario_parse_datacenter, .shrinking = SHRINKING_REWRITTEN,                           \
      .honour[ENGINE_STATES] = HONOUR_UNTIMED, .flags = LINE_REPEATS | LINE_NAMES_NODES,                               \
      .syntax = "datacenter NAME: TARGETS", .help = "puts these nodes into a data centre")                             \
    X(LATENCY, "latency", scenario_parse_latency, .cause = CAUSE_IS_LINE, .shrinking = SHRINKING_REWRITTEN,            \
      .honour[ENGINE_STATES] = HONOUR_UNTIMED, .flags = LINE_REPEATS | LINE_NAMES_NODES,                               \
      .syntax = "latency NAME NAME TIME",                                                                              \
      .help = "the one-way latency between two data centres, in both directions; it adds to that of `network`")        \
    X(DISK, "disk", parse_disk, .cause = CAUSE_IS_VALUE, .shrinking = SHRINKING_REWRITTEN,                             \
      .honour[ENGINE_STATES] = HONOUR_UNTIMED, .syntax = "disk PRESET", .help = "the latency of every server's disk")  \
    X(APACHE, "apache", scenario_parse_apache, .shrinking = SHRINKING_REWRITTEN,                                       \
      .honour[ENGINE_STATES] = HONOUR_PARTLY, .syntax = "apache PATH",                                                 \
      .help = "Apache's own server runs in place of zksim's: an unpacked release, a built source tree or a jar")       \
    X(PROPERTY, "property", parse_property, .cause = CAUSE_IS_VALUE, .shrinking = SHRINKING_REWRITTEN,                 \
      .honour[ENGINE_STATES] = HONOUR_MOOT, .flags = LINE_REPEATS, .syntax = "property NAME VALUE",                    \
      .help = "gives Apache's own server a system property")                                                           \
    X(SET, "set", parse_set, .cause = CAUSE_IS_VALUE, .shrinking = SHRINKING_REWRITTEN,                                \
      .honour[ENGINE_STATES] = HONOUR_PARTLY, .flags = LINE_REPEATS | LINE_OWN_NAMES, .syntax = "set KEY VALUE",       \
      .help = "changes a setting of the ensemble or the simulated world; `set KEY=VALUE` is the same")                 \
    X(FLAW, "flaw", parse_flaw, .cause = CAUSE_IS_VALUE, .shrinking = SHRINKING_REWRITTEN,                             \
      .flags = LINE_REPEATS | LINE_OWN_NAMES | LINE_JUDGED, .syntax = "flaw NAME",                                     \
      .help = "builds a known bug into every node")                                                                    \
    X(WORKLOAD, "workload", parse_workload, .duty = DUTY_WORKLOAD, .shrinking = SHRINKING_REWRITTEN,                   \
      .honour[ENGINE_STATES] = HONOUR_PARTLY, .flags = LINE_REPEATS, .syntax = "workload NAME [KEY=VALUE...]",         \
      .help = "makes clients run a workload")                                                                          \
    X(SCRIPT, "script", scenario_parse_script, .duty = DUTY_SCRIPT, .shrinking = SHRINKING_REWRITTEN,                  \
      .honour[ENGINE_STATES] = HONOUR_PARTLY, .flags = LINE_REPEATS | LINE_QUOTES | LINE_LONG | LINE_NAMES_NODES,      \
      .syntax = "script client N [at N,N] [pipelined] [retried]: [at TIME] OPERATION [as NAME] [=> ANSWER], ... | "    \
                "script clients ...",                                                                                  \
      .help = "operations that one client, or all clients without a script, run once; each starts when the one "       \
              "before it is answered; a further line for the same client continues its script")                        \
    X(ATOMIC_COMMIT, "atomic-commit", scenario_parse_commit, .shrinking = SHRINKING_REWRITTEN,                         \
      .syntax = "atomic-commit PROTOCOL coordinator=NAME participants=NAME,NAME... [KEY=VALUE...]",                    \
      .help = "runs an atomic commit between named sites")                                                             \
    X(PROGRAM, "program", scenario_parse_program, .duty = DUTY_PROGRAM, .shrinking = SHRINKING_REWRITTEN,              \
      .honour[ENGINE_STATES] = HONOUR_NO, .flags = LINE_REPEATS,                                                       \
      .syntax = "program [N] [as NAME] [VARIABLE=VALUE...] FILE [ARGUMENT...]",                                        \
      .help = "runs instances of a Python or Java file or a jar, or with `java OPTION... CLASS` of a class; "          \
              "`$ZKSIM_HOSTS` "                                                                                        \
              "is its connect string")                                                                                 \
    X(INSPECT, "inspect", scenario_parse_inspect, .duty = DUTY_CHECK, .honour[ENGINE_STATES] = HONOUR_NO,              \
      .syntax = "inspect [without CHECK...] [accepting EXCEPTION...]",                                                 \
      .help = "checks programs as `zksim try` does, and gives them its surroundings")                                  \
    X(USUALLY, "usually", scenario_parse_usually, .duty = DUTY_CHECK, .honour[ENGINE_STATES] = HONOUR_NO,              \
      .flags = LINE_REPEATS | LINE_QUOTES,                                                                             \
      .syntax = "usually NAME copies=N [KEY=VALUE...] | usually NAME VERB [\"TEXT\"] [KEY=VALUE...]",                  \
      .help = "what a program's instances have or do without faults, and must have or do again after them")            \
    X(POINT, "point", scenario_parse_point, .duty = DUTY_POINT, .cause = CAUSE_IS_LINE,                                \
      .shrinking = SHRINKING_AS_FAULTS, .honour[ENGINE_STATES] = HONOUR_NO, .flags = LINE_REPEATS | LINE_QUOTES,       \
      .syntax = "point \"SITE\" [FAULT...] [[TARGETS] on NODE [visit N] [for TIME]]",                                  \
      .help = "a call site that gets a fault; a program's name stands for all its sites; with `on`, one fault point "  \
              "of a program or a server")                                                                              \
    X(ZNODE, "znode", scenario_parse_znode, .honour[ENGINE_STATES] = HONOUR_NO,                                        \
      .flags = LINE_REPEATS | LINE_QUOTES | LINE_LONG, .syntax = "znode PATH [DATA]",                                  \
      .help = "a znode that exists before the programs start, with its parents")                                       \
    X(PROTOCOL, "protocol", scenario_parse_protocol, .shrinking = SHRINKING_REWRITTEN, .syntax = "protocol FILE",      \
      .help = "a protocol of your own: a file in C, C++ or Python, a compiled one (.so), or `exec COMMAND` for any "   \
              "language")                                                                                              \
    X(SANITIZE, "sanitize", scenario_parse_sanitize, .shrinking = SHRINKING_REWRITTEN, .flags = LINE_REPEATS,          \
      .syntax = "sanitize", .help = "compiles your own protocol with the sanitizers, as `--sanitize` does")            \
    X(NODES, "nodes", scenario_parse_nodes, .shrinking = SHRINKING_REWRITTEN, .flags = LINE_REPEATS,                   \
      .syntax = "nodes N ROLE [from FILE]",                                                                            \
      .help = "number of nodes of your own protocol with this role, and the file that they run if it is another")      \
    X(DATAGRAMS, "datagrams", scenario_parse_datagrams, .cause = CAUSE_IS_VALUE, .shrinking = SHRINKING_REWRITTEN,     \
      .honour[ENGINE_STATES] = HONOUR_PARTLY,                                                                          \
      .syntax = "datagrams [loss=PERCENT] [duplicate=PERCENT] [reorder=PERCENT] [delay=TIME]",                         \
      .help = "the network loses, duplicates and reorders single messages of your own protocol; the keys stand for "   \
              "the settings `datagramLoss`, `datagramDuplicate`, `datagramReorder` and `datagramDelay`")               \
    X(RARELY, "rarely", scenario_parse_rarely, .cause = CAUSE_IS_LINE, .flags = LINE_REPEATS | LINE_QUOTES,            \
      .syntax = "rarely \"NAME\"", .help = "switches this rare path of your own protocol on, whatever `rarePaths` is") \
    X(ASK, "ask", scenario_parse_ask, .duty = DUTY_ASK, .honour[ENGINE_STATES] = HONOUR_PARTLY,                        \
      .flags = LINE_REPEATS | LINE_NAMES_NODES | LINE_OWN_NAMES,                                                       \
      .syntax = "ask TARGET [every TIME]: OPERATION [ARGUMENT...], OPERATION ...",                                     \
      .help = "operations that users request from these nodes: each one once, or with `every` one of them each time")  \
    X(ALWAYS, "always", scenario_parse_always, .duty = DUTY_CHECK, .honour[ENGINE_STATES] = HONOUR_PARTLY,             \
      .flags = LINE_REPEATS | LINE_NAMES_NODES, .syntax = "always RULE",                                               \
      .help = "a rule that the run must keep; each gets a verdict, and the guarantee `rules` sums them up")            \
    X(SOMETIMES, "sometimes", scenario_parse_sometimes, .duty = DUTY_CHECK, .shrinking = SHRINKING_DROPPED,            \
      .flags = LINE_REPEATS | LINE_NAMES_NODES, .syntax = "sometimes OBSERVATION [FIELD>NUMBER...]",                   \
      .help = "an observation or a state that a whole sweep or a search must see at least once; a single run only "    \
              "reports it")                                                                                            \
    X(AT, "at", parse_at, .duty = DUTY_FAULT, .cause = CAUSE_IS_VALUE, .shrinking = SHRINKING_AS_FAULTS,               \
      .honour[ENGINE_STATES] = HONOUR_NO, .flags = LINE_REPEATS | LINE_NAMES_NODES | LINE_OWN_NAMES,                   \
      .syntax = "at TIME FAULT", .help = "causes a fault at this time")                                                \
    X(EVERY, "every", parse_every, .duty = DUTY_FAULT, .cause = CAUSE_IS_VALUE, .shrinking = SHRINKING_AS_FAULTS,      \
      .honour[ENGINE_STATES] = HONOUR_NO, .flags = LINE_REPEATS | LINE_NAMES_NODES | LINE_OWN_NAMES,                   \
      .syntax = "every TIME FAULT", .help = "causes a fault repeatedly, the first time after one period")              \
    X(WHEN, "when", parse_when, .duty = DUTY_FAULT, .cause = CAUSE_IS_VALUE, .shrinking = SHRINKING_AS_FAULTS,         \
      .honour[ENGINE_STATES] = HONOUR_NO, .flags = LINE_REPEATS | LINE_NAMES_NODES | LINE_OWN_NAMES,                   \
      .syntax = "when OBSERVATION [by TARGET] [since TIME] [after TIME] FAULT | when TARGET sends MESSAGE [to "        \
                "TARGET] [since TIME] [after TIME] FAULT | when TARGET receives MESSAGE [from TARGET] [since TIME] "   \
                "[after TIME] FAULT",                                                                                  \
      .help = "causes a fault when a node first makes this observation (after `since`), or when a message is first "   \
              "sent or delivered")                                                                                     \
    X(WHENEVER, "whenever", parse_whenever, .duty = DUTY_FAULT, .cause = CAUSE_IS_VALUE,                               \
      .shrinking = SHRINKING_AS_FAULTS, .honour[ENGINE_STATES] = HONOUR_NO,                                            \
      .flags = LINE_REPEATS | LINE_NAMES_NODES | LINE_OWN_NAMES,                                                       \
      .syntax = "whenever OBSERVATION [by TARGET] [since TIME] [after TIME] FAULT | whenever TARGET sends MESSAGE "    \
                "...",                                                                                                 \
      .help = "causes a fault every time that happens")                                                                \
    X(CHAOS, "chaos", parse_chaos, .duty = DUTY_CHAOS, .cause = CAUSE_IS_CHAOS, .shrinking = SHRINKING_AS_FAULTS,      \
      .honour[ENGINE_STATES] = HONOUR_NO, .syntax = "chaos [KEY=VALUE...] FROM..UNTIL",                                \
      .help = "chooses at random the faults, and everything about the ensemble that the scenario leaves open")         \
    X(EXPLORE, "explore", scenario_parse_explore, .shrinking = SHRINKING_REWRITTEN,                                    \
      .honour[ENGINE_REPLAY] = HONOUR_PARTLY, .flags = LINE_REPEATS | LINE_NAMES_NODES, .syntax = "explore KEY VALUE", \
      .help = "sets what the model checker may try and when it stops")                                                 \
    X(QUORUM, "quorum", parse_quorum, .duty = DUTY_QUORUM, .cause = CAUSE_IS_CHAOS, .shrinking = SHRINKING_AS_FAULTS,  \
      .honour[ENGINE_STATES] = HONOUR_NO, .syntax = "quorum from TIME [unless finale]",                                \
      .help = "heals only a random quorum and the clients at this time, while the other voters stay dead, paused or "  \
              "cut off; no fault begins or ends after it, until `quiet from`; `unless finale` leaves out the seeds "   \
              "whose chaos has a finale")                                                                              \
    X(QUIET, "quiet", parse_quiet, .duty = DUTY_QUIET, .shrinking = SHRINKING_REWRITTEN,                               \
      .honour[ENGINE_STATES] = HONOUR_MOOT, .flags = LINE_JUDGED, .syntax = "quiet from TIME",                         \
      .help = "heals and restarts everything at this time, and lets TCP send at once what was lost; no fault "         \
              "happens after it")                                                                                      \
    X(SEEDS, "seeds", parse_seeds, .shrinking = SHRINKING_REWRITTEN, .flags = LINE_JUDGED, .syntax = "seeds A[..B]",   \
      .help = "seeds that show the expected violation; a single run uses the first")                                   \
    X(SIMULATION, "simulation", parse_simulation, .shrinking = SHRINKING_REWRITTEN,                                    \
      .honour[ENGINE_STATES] = HONOUR_MOOT, .honour[ENGINE_REPLAY] = HONOUR_MOOT, .flags = LINE_JUDGED,                \
      .syntax = "simulation N",                                                                                        \
      .help = "the version of the simulation that the seeds were found with; zksim says so if its own is another")     \
    X(RUN, "run", parse_run, .shrinking = SHRINKING_REWRITTEN, .honour[ENGINE_STATES] = HONOUR_MOOT,                   \
      .flags = LINE_JUDGED, .syntax = "run for TIME", .help = "length of the run in virtual time")                     \
    X(THEN, "then", parse_then, .duty = DUTY_FAULT, .cause = CAUSE_IS_VALUE, .shrinking = SHRINKING_AS_FAULTS,         \
      .honour[ENGINE_STATES] = HONOUR_NO, .flags = LINE_REPEATS | LINE_QUOTES | LINE_NAMES_NODES | LINE_OWN_NAMES,     \
      .syntax = "then at TIME FAULT | then at TIME client N: OPERATION, ... | then at TIME ask TARGET: OPERATION, "    \
                "... | then run for TIME",                                                                             \
      .help = "adds a fault or a client's requests, or makes the run longer; up to that time the run stays the same")  \
    X(THEN_CLIENT, "then", parse_then, .duty = DUTY_SCRIPT, .cause = CAUSE_IS_LINE, .shrinking = SHRINKING_REWRITTEN,  \
      .honour[ENGINE_STATES] = HONOUR_PARTLY, .flags = LINE_QUOTES | LINE_REPEATS | LINE_NAMES_NODES | LINE_OWN_NAMES) \
    X(THEN_ASK, "then", parse_then, .duty = DUTY_ADDED_ASK, .cause = CAUSE_IS_LINE,                                    \
      .honour[ENGINE_STATES] = HONOUR_NO, .flags = LINE_REPEATS | LINE_NAMES_NODES | LINE_OWN_NAMES)                   \
    X(THEN_RUN, "then", parse_then, .shrinking = SHRINKING_REWRITTEN, .honour[ENGINE_STATES] = HONOUR_MOOT,            \
      .flags = LINE_REPEATS)                                                                                           \
    X(EXPECT, "expect", scenario_parse_expect, .duty = DUTY_CHECK, .shrinking = SHRINKING_REWRITTEN,                   \
      .honour[ENGINE_STATES] = HONOUR_PARTLY,                                                                          \
      .flags = LINE_REPEATS | LINE_QUOTES | LINE_LONG | LINE_NAMES_NODES | LINE_JUDGED,                                \
      .syntax = "expect all guarantees | expect [violated] GUARANTEE | expect available-after-heal within TIME | "     \
                "expect MEASURE <|<=|=|>=|> VALUE [from TIME] [until TIME] | expect client N gets [no|COUNT] EVENT "   \
                "[PATH] [from TIME] [until TIME] | expect client|server N is [not] STATE [at TIME] | expect "          \
                "client|server N [never] becomes STATE [from TIME] [until TIME] | expect znode PATH exists|is "        \
                "absent|has \"DATA\"|has N children | expect [violated] always RULE | expect [violated] invariant | "  \
                "expect observed OBSERVATION",                                                                         \
      .help = "what the run must show: verdicts, bounds on measures, watch events, states of nodes, and znodes in "    \
              "the end")

#endif
