#include "sim/scenario/scenario_fault.h"

#include <string.h>

#include "protocol/base/ensure.h"
#include "protocol/storage/disk_image.h"
#include "sim/record/record_names.h"
#include "sim/scenario/scenario_configure.h"
#include "sim/scenario/scenario_plugin_words.h"
#include "sim/world/clock.h"
#include "sim/world/thread_hold.h"

/* ---- targets --------------------------------------------------------------------------------------------------- */

struct target_word {
    const char *name; /* one or more words */
    enum selector_kind kind;
    bool is_numbered;
    const char *help;
};

static const struct target_word target_words[] = {
    {"server", SELECT_SERVER, true,
     "the server with this id; the id alone means the same, and so do its host name and `server-2`, as results name "
     "it"},
    {"client", SELECT_CLIENT, true, "the client with this number, from 1"},
    {"leader", SELECT_LEADER, false, "the serving leader of the latest epoch"},
    {"leaders", SELECT_LEADERS, false, "every server that believes it is leading"},
    {"follower", SELECT_ANY_FOLLOWER, false, "the same as `any follower`"},
    {"followers", SELECT_FOLLOWERS, false, "all servers that currently follow"},
    {"observer", SELECT_ANY_OBSERVER, false, "the same as `any observer`"},
    {"observers", SELECT_OBSERVERS, false, "all running observers"},
    {"servers", SELECT_SERVERS, false, "all servers"},
    {"participants", SELECT_PARTICIPANTS, false, "all servers that vote"},
    {"clients", SELECT_CLIENTS, false, "all clients, or all programs"},
    {"any server", SELECT_ANY_SERVER, false, "one server, chosen at random"},
    {"any participant", SELECT_ANY_PARTICIPANT, false, "one voting server, chosen at random"},
    {"any follower", SELECT_ANY_FOLLOWER, false, "one follower, chosen at random"},
    {"any observer", SELECT_ANY_OBSERVER, false, "one running observer, chosen at random"},
    {"any client", SELECT_ANY_CLIENT, false, "one client, chosen at random"},
    {"minority", SELECT_MINORITY, false, "the largest set of voting servers that is no quorum, without the leader"},
    {"minority with leader", SELECT_MINORITY_WITH_LEADER, false,
     "the largest set of voting servers that is no quorum, with the leader"},
    {"majority", SELECT_MAJORITY, false, "the smallest set of voting servers that is a quorum, with the leader"},
    {"majority without leader", SELECT_MAJORITY_WITHOUT_LEADER, false,
     "the smallest set of voting servers that is a quorum, without the leader"},
    {"all", SELECT_ALL, false, "every node, including clients"},
    {"datacenter", SELECT_DATACENTER, false, "every node in this data centre, including its clients"},
    {"sites", SELECT_SITES, false, "every site of the atomic commit; each site's name is a target too"},
    {"any site", SELECT_ANY_SITE, false, "one site, chosen at random"},
    {"rest", SELECT_REST, false, "every node that is not on the other side"},
    {"rest of servers", SELECT_REST_OF_SERVERS, false, "every server that is not on the other side"},
};

static const struct target_word counted_words[] = {
    {.name = "any N PLURAL",
     .help = "so many different ones, chosen at random, as in `any 2 followers`; the plural is one of those above, or "
             "that of a role or state of your own protocol"},
    {.name = "N servers", .help = "the same as `any N servers`"},
};

bool scenario_target(size_t index, const char **name, const char **help)
{
    size_t plain = ARRAY_LENGTH(target_words);
    if (index >= plain + ARRAY_LENGTH(counted_words)) {
        return false;
    }
    const struct target_word *target = index < plain ? &target_words[index] : &counted_words[index - plain];
    *name = target->name;
    *help = target->help;
    return true;
}

const char *scenario_target_names(const void *self, size_t index)
{
    (void)self;
    return index < ARRAY_LENGTH(target_words) ? target_words[index].name : NULL;
}

/* How many of the line's next words are those of `name`; 0 if they are not. */
static uint32_t matching_words(const struct scenario_line *line, const char *name)
{
    uint32_t matched = 0;
    for (const char *at = name; *at != '\0';) {
        size_t length = strcspn(at, " ");
        if (line->next + matched >= line->count) {
            return 0;
        }
        const char *word = line->words[line->next + matched].text;
        if (strlen(word) != length || memcmp(word, at, length) != 0) {
            return 0;
        }
        matched++;
        at += length + strspn(at + length, " ");
    }
    return matched;
}

static const struct target_word *longest_target(const struct scenario_line *line, uint32_t *words)
{
    const struct target_word *longest = NULL;
    *words = 0;
    for (size_t i = 0; i < ARRAY_LENGTH(target_words); i++) {
        uint32_t matched = matching_words(line, target_words[i].name);
        if (matched > *words) {
            *words = matched;
            longest = &target_words[i];
        }
    }
    return longest;
}

/* 0 may be a value, and is an id only where a member has it. */
static bool is_number(const struct scenario_line *line, const char *word)
{
    bool is_digits = word != NULL && *word != '\0' && strspn(word, "0123456789") == strlen(word);
    return is_digits && (strcmp(word, "0") != 0 || scenario_members_number(line->members, 0) != 0);
}

static bool read_site(struct scenario_line *line, struct selector *selector)
{
    uint32_t site = scenario_commit_site(line->commit, line_peek(line));
    line->next += site != 0;
    selector->kind = SELECT_SITE;
    selector->number = site;
    return site != 0;
}

/* As results name it: "server-2", "observer-4", "spare-5", "client-1". */
static bool read_node_name(struct scenario_line *line, struct selector *selector)
{
    static const struct {
        const char *before;
        enum selector_kind kind;
    } names[] = {{"server-", SELECT_SERVER},
                 {"observer-", SELECT_SERVER},
                 {"spare-", SELECT_SERVER},
                 {"client-", SELECT_CLIENT}};
    const char *word = line_peek(line);
    for (size_t i = 0; i < ARRAY_LENGTH(names); i++) {
        const char *number = word + strlen(names[i].before);
        if (g_str_has_prefix(word, names[i].before) && is_number(line, number)) {
            guint64 value = g_ascii_strtoull(number, NULL, 10);
            selector->kind = names[i].kind;
            bool is_member = selector->kind == SELECT_SERVER && line->members->count > 0;
            selector->number =
                is_member ? scenario_read_server(line, line->next, number) : (uint32_t)CLAMP(value, 1, WORLD_NODES_MAX);
            line->next++;
            return true;
        }
    }
    return false;
}

/* These are not among the target words, because programs, roles and sites may have the same names. */
static bool read_master_or_worker(struct scenario_line *line, struct selector *selector)
{
    static const struct target_word words[] = {{.name = "master", .kind = SELECT_MASTER},
                                               {.name = "workers", .kind = SELECT_WORKERS},
                                               {.name = "worker", .kind = SELECT_ANY_WORKER},
                                               {.name = "any worker", .kind = SELECT_ANY_WORKER}};
    bool has_them = false;
    for (guint i = 0; i < line->workloads->len; i++) {
        has_them |= g_array_index(line->workloads, struct workload_setting, i).kind == WORKLOAD_MASTER_WORKER;
    }
    for (size_t i = 0; has_them && i < ARRAY_LENGTH(words); i++) {
        uint32_t matched = matching_words(line, words[i].name);
        if (matched > 0) {
            line->next += matched;
            selector->kind = words[i].kind;
            return true;
        }
    }
    return false;
}

static bool read_server(struct scenario_line *line, struct selector *selector)
{
    *selector = (struct selector){.kind = SELECT_SERVER, .number = scenario_take_server(line, WORLD_NODES_MAX)};
    return true;
}

bool scenario_read_selector(struct scenario_line *line, struct selector *selector)
{
    *selector = (struct selector){0};
    if (line_peek(line) == NULL) {
        return false;
    }
    if (scenario_read_plugin(line, selector)) {
        return true;
    }
    if (is_number(line, line_peek(line))) {
        return read_server(line, selector);
    }
    uint32_t words;
    const struct target_word *target = longest_target(line, &words);
    if (target == NULL) {
        bool is_server = scenario_members_have_host(line->members, line_peek(line)) ||
                         scenario_members_candidate(line->members, line_peek(line)) != 0;
        return read_site(line, selector) || read_node_name(line, selector) ||
               (is_server && read_server(line, selector)) || read_master_or_worker(line, selector);
    }
    line->next += words;
    selector->kind = target->kind;
    if (target->kind == SELECT_SERVER) {
        return read_server(line, selector);
    }
    if (target->kind == SELECT_DATACENTER) {
        selector->number = scenario_take_datacenter(line);
    } else if (target->is_numbered) {
        selector->number = (uint32_t)line_take_quantity(line, QUANTITY_COUNT, 1, WORLD_NODES_MAX);
    }
    return true;
}

bool scenario_selector_is_plural(const struct selector *selector)
{
    enum selector_kind kind = selector->kind;
    return kind == SELECT_SERVERS || kind == SELECT_PARTICIPANTS || kind == SELECT_FOLLOWERS ||
           kind == SELECT_OBSERVERS || kind == SELECT_LEADERS || kind == SELECT_CLIENTS || kind == SELECT_SITES ||
           kind == SELECT_PLUGINS || kind == SELECT_PLUGINS_IN_STATE || kind == SELECT_WORKERS;
}

/* Without `any`, a number before another plural than `servers` is a server's id. */
static bool is_at_count(const struct scenario_line *line)
{
    const char *first = line_peek(line);
    if (first == NULL || line->next + 1 == line->count) {
        return false;
    }
    const char *second = line->words[line->next + 1].text;
    if (strcmp(first, "any") == 0) {
        return g_ascii_isdigit(*second);
    }
    return strcmp(second, "servers") == 0 && *first != '\0' && first[strspn(first, "0123456789.")] == '\0' &&
           !scenario_members_have_host(line->members, first);
}

bool scenario_read_target(struct scenario_line *line, struct selector *selector)
{
    if (!is_at_count(line)) {
        return scenario_read_selector(line, selector);
    }
    line_accept(line, "any");
    uint32_t drawn = (uint32_t)line_take_quantity(line, QUANTITY_COUNT, 1, WORLD_NODES_MAX);
    uint32_t word = line->next;
    if (!scenario_read_selector(line, selector) || !scenario_selector_is_plural(selector)) {
        line_fail(line, word, "expected a plural, such as 'servers', 'followers' or 'clients'");
    }
    selector->drawn = drawn;
    return true;
}

/* Whether the word is next, and nothing but a duration follows it. */
static bool is_at_last(const struct scenario_line *line, const char *word)
{
    const char *after = line->next + 1 < line->count ? line->words[line->next + 1].text : "for";
    return g_strcmp0(line_peek(line), word) == 0 && strcmp(after, "for") == 0;
}

/* A 0 after the targets is the fault's value, even where a server has that id. */
static bool is_at_zero_value(const struct scenario_line *line, enum fault_kind kind)
{
    return scenario_fault_value(kind) != NULL && kind != FAULT_BLOCK_PORT && is_at_last(line, "0");
}

/* `client` and the name of a role may be targets too. */
static bool is_at_port(const struct scenario_line *line, enum fault_kind kind)
{
    bool is = false;
    for (int64_t port = 0; kind == FAULT_BLOCK_PORT && fault_port_name(port) != NULL; port++) {
        is |= is_at_last(line, fault_port_name(port));
    }
    return is;
}

static void read_targets(struct scenario_line *line, enum fault_kind kind, struct targets *targets)
{
    struct selector selector;
    uint32_t word = line->next;
    targets->count = 0;
    while (!line->failed && !is_at_zero_value(line, kind) && !is_at_port(line, kind) &&
           scenario_read_target(line, &selector)) {
        if (targets->count == SCENARIO_SELECTORS_MAX) {
            line_fail_limit(line, word, SCENARIO_SELECTORS_MAX, "targets",
                            "name a group, such as 'clients' or 'any 200 clients'");
            return;
        }
        targets->items[targets->count++] = selector;
        word = line->next;
    }
    if (targets->count == 0 && !line->failed) {
        const char *next = line_peek(line);
        if (next == NULL || strcmp(next, "for") == 0 || strcmp(next, "every") == 0 || strcmp(next, "|") == 0 ||
            strcmp(next, "when") == 0 || strcmp(next, "ruok") == 0 || strcmp(next, "serving") == 0 ||
            strcmp(next, "->") == 0 || strchr(next, '=') != NULL || is_at_port(line, kind)) {
            line_fail(line, word, "expected a target, such as 'leader' or 'server 2'");
        } else if (strcmp(next, "any") == 0 && word + 1 < line->count) {
            line_fail_unknown(line, word + 1, "target", line->words[word + 1].text, scenario_target_names, NULL);
        } else {
            line_fail_unknown(line, word, "target", next, scenario_target_names, NULL);
        }
    }
}

/* ---- values ---------------------------------------------------------------------------------------------------- */

const char *scenario_fault_value(enum fault_kind kind)
{
    switch (fault_info(kind)->unit) {
    case FAULT_UNIT_NONE:
        return NULL;
    case FAULT_UNIT_FACTOR:
        return "500%";
    case FAULT_UNIT_SHARE:
        return "1%";
    case FAULT_UNIT_DURATION:
        return "2s";
    case FAULT_UNIT_STEP:
        return "-3s";
    case FAULT_UNIT_DRIFT:
        return "200ppm";
    case FAULT_UNIT_TIMES:
        return "next 3";
    case FAULT_UNIT_FILE:
        return "log";
    case FAULT_UNIT_CHANGES:
        return "tickTime=1s";
    case FAULT_UNIT_REQUEST:
        return "write";
    case FAULT_UNIT_DATAGRAM:
        return kind == FAULT_LOSE_DATAGRAM ? NULL : "2s";
    case FAULT_UNIT_PORT:
        return "election";
    case FAULT_UNIT_HOLD:
        return kind == FAULT_HOLD ? "Leader.propose 50ms" : "SyncThread 50ms";
    }
    return NULL;
}

static const char *file_names(const void *self, size_t index)
{
    (void)self;
    return file_kind_name((int32_t)index);
}

static int64_t take_file_kind(struct scenario_line *line)
{
    uint32_t word = line->next;
    const char *text =
        line_take(line, "log, snapshot, accepted-epoch, current-epoch, commit-log, config or next-config");
    for (int32_t kind = 0; file_kind_name(kind) != NULL; kind++) {
        if (strcmp(file_kind_name(kind), text) == 0) {
            return kind;
        }
    }
    line_fail_unknown(line, word, "kind of file", text, file_names, NULL);
    return 0;
}

static int64_t take_port(struct scenario_line *line)
{
    for (int64_t port = 0; fault_port_name(port) != NULL; port++) {
        if (line_accept(line, fault_port_name(port))) {
            return port;
        }
    }
    line_fail(line, line->next, "expected a port: 'election', 'quorum' or 'client'");
    return 0;
}

static const char *request_names(const void *self, size_t index)
{
    (void)self;
    return fault_request_name((int64_t)index);
}

static int64_t take_request(struct scenario_line *line)
{
    for (int64_t request = 0; request < FAULT_REQUEST_COUNT; request++) {
        if (line_accept(line, fault_request_name(request))) {
            return request;
        }
    }
    if (line_peek(line) != NULL && strcmp(line_peek(line), "skip") != 0 && strcmp(line_peek(line), "for") != 0) {
        line_fail_unknown(line, line->next, "kind of request", line_peek(line), request_names, NULL);
    }
    return FAULT_REQUEST_WRITE;
}

static int64_t take_skip(struct scenario_line *line, int64_t most)
{
    return line_accept(line, "skip") ? line_take_quantity(line, QUANTITY_COUNT, 0, most) : 0;
}

static int64_t take_hold(struct scenario_line *line, enum fault_kind kind)
{
    if (line_accept(line, "0")) {
        return 0;
    }
    const char *form = kind == FAULT_HOLD ? "^[\\w$]+\\.([\\w$]+|<init>|<clinit>)(:\\d{1,5}(,\\d{1,5}){0,31})?$"
                                          : "^[A-Za-z/][!-+.-~-]*(,[!-+.-~-]+){0,31}$";
    const char *what = kind == FAULT_HOLD ? "a method without its package and with at most 32 lines, such as "
                                            "'Leader.propose' or 'DataTree.deleteNode:512,514'"
                                          : "how the names of threads begin, such as 'Snapshot,SyncThread'";
    struct thread_hold hold = {.place = line_take(line, what)};
    if (!line->failed && !g_regex_match_simple(form, hold.place, G_REGEX_RAW, 0)) {
        line_fail(line, line->next - 1, "expected %s", what);
    }
    hold.ms =
        (uint32_t)(line_take_quantity(line, QUANTITY_DURATION, NS_PER_MS, SCENARIO_TIME_NS_MAX) / (int64_t)NS_PER_MS);
    if (line_accept(line, "chance")) {
        hold.chance_ppm = (uint32_t)line_take_quantity(line, QUANTITY_PERCENT, 1, 1000000);
    }
    if (kind == FAULT_HOLD && line_accept(line, "depth")) {
        hold.depth = (uint32_t)line_take_quantity(line, QUANTITY_COUNT, 0, 1000000);
    }
    return line->failed ? 0 : thread_hold_value(&hold);
}

static int64_t take_value(struct scenario_line *line, enum fault_kind kind)
{
    switch (fault_info(kind)->unit) {
    case FAULT_UNIT_NONE:
    case FAULT_UNIT_CHANGES:
        break;
    case FAULT_UNIT_FACTOR:
        return line_take_quantity(line, QUANTITY_PERCENT, 10000, INT64_C(60000) * 10000) / 10000;
    case FAULT_UNIT_SHARE:
        return line_take_quantity(line, QUANTITY_PERCENT, 0, 1000000);
    case FAULT_UNIT_DURATION:
        return line_take_quantity(line, QUANTITY_DURATION, 0, SCENARIO_TIME_NS_MAX);
    case FAULT_UNIT_STEP:
        return line_take_quantity(line, QUANTITY_DURATION, -SCENARIO_TIME_NS_MAX, SCENARIO_TIME_NS_MAX);
    case FAULT_UNIT_DRIFT:
        return line_take_quantity(line, QUANTITY_DRIFT, -CLOCK_DRIFT_PPM_MAX, CLOCK_DRIFT_PPM_MAX);
    case FAULT_UNIT_TIMES:
        if (!line_accept(line, "next")) {
            line_fail(line, line->next, "expected how many, such as 'next 3'");
            return 0;
        }
        return line_take_quantity(line, QUANTITY_COUNT, 0, 1000000);
    case FAULT_UNIT_FILE:
        return take_file_kind(line);
    case FAULT_UNIT_PORT:
        return take_port(line);
    case FAULT_UNIT_HOLD:
        return take_hold(line, kind);
    case FAULT_UNIT_REQUEST: {
        int64_t request = take_request(line);
        return request + take_skip(line, 1000000) * FAULT_REQUEST_SKIP;
    }
    case FAULT_UNIT_DATAGRAM: {
        int64_t ns =
            kind == FAULT_LOSE_DATAGRAM ? 0 : line_take_quantity(line, QUANTITY_DURATION, 0, SCENARIO_TIME_NS_MAX);
        return line->failed ? 0 : ns * FAULT_DATAGRAM_NS + take_skip(line, FAULT_DATAGRAM_NS - 1);
    }
    }
    return 0;
}

static void print_quantity(GString *out, enum quantity quantity, int64_t value)
{
    char text[QUANTITY_TEXT_MAX];
    quantity_print(quantity, value, text);
    g_string_append_printf(out, " %s", text);
}

void scenario_fault_print_value(GString *out, const struct fault *fault)
{
    switch (fault_info(fault->kind)->unit) {
    case FAULT_UNIT_NONE:
    case FAULT_UNIT_CHANGES:
        break;
    case FAULT_UNIT_FACTOR:
        print_quantity(out, QUANTITY_PERCENT, fault->value * 10000);
        break;
    case FAULT_UNIT_SHARE:
        print_quantity(out, QUANTITY_PERCENT, fault->value);
        break;
    case FAULT_UNIT_DURATION:
    case FAULT_UNIT_STEP:
        print_quantity(out, QUANTITY_DURATION, fault->value);
        break;
    case FAULT_UNIT_DRIFT:
        print_quantity(out, QUANTITY_DRIFT, fault->value);
        break;
    case FAULT_UNIT_TIMES:
        g_string_append_printf(out, " next %d", (int)fault->value);
        break;
    case FAULT_UNIT_FILE:
        g_string_append_printf(out, " %s", file_kind_name((int32_t)fault->value));
        break;
    case FAULT_UNIT_PORT:
        g_string_append_printf(out, " %s", fault_port_name(fault->value));
        break;
    case FAULT_UNIT_HOLD:
        g_string_append_printf(out, " %s", thread_hold_text(fault->value));
        break;
    case FAULT_UNIT_REQUEST:
        fault_request_print(out, fault->value);
        break;
    case FAULT_UNIT_DATAGRAM:
        if (fault->kind != FAULT_LOSE_DATAGRAM) {
            print_quantity(out, QUANTITY_DURATION, fault->value / FAULT_DATAGRAM_NS);
        }
        if (fault->value % FAULT_DATAGRAM_NS > 0) {
            print_quantity(g_string_append(out, " skip"), QUANTITY_COUNT, fault->value % FAULT_DATAGRAM_NS);
        }
        break;
    }
}

/* ---- the statement --------------------------------------------------------------------------------------------- */

static const char *fault_names(const void *self, size_t index)
{
    (void)self;
    enum fault_kind kind;
    for (size_t i = 0; i < FAULT_KIND_COUNT; i++) {
        const char *name = fault_info((enum fault_kind)i)->name;
        if (fault_find(name, &kind) && index-- == 0) {
            return name;
        }
    }
    return index == 0 ? ROLLING_RESTART : index == 1 ? LIVENESS_PROBE : NULL;
}

static void read_both_targets(struct scenario_line *line, struct scenario_fault *fault)
{
    read_targets(line, fault->kind, &fault->a);
    if (line->failed) {
        return;
    }
    bool is_directed = fault_info(fault->kind)->is_directed;
    if (!line_accept(line, is_directed ? "->" : "|")) {
        g_autofree char *message = g_strdup_printf("expected '%s' and the other targets", is_directed ? "->" : "|");
        line_fail_lacking(line, line->next, is_directed ? LACK_OTHER : LACK_BAR, message);
        return;
    }
    read_targets(line, fault->kind, &fault->b);
}

static void read_all_targets(struct scenario_line *line, struct scenario_fault *fault)
{
    switch (fault_info(fault->kind)->targets) {
    case FAULT_TARGETS_NONE:
        return;
    case FAULT_TARGETS_NODES:
        read_targets(line, fault->kind, &fault->a);
        return;
    case FAULT_TARGETS_PAIR:
        read_both_targets(line, fault);
        return;
    case FAULT_TARGETS_OPTIONAL:
        if (line_peek(line) != NULL && strcmp(line_peek(line), "for") != 0) {
            read_both_targets(line, fault);
        }
        return;
    }
}

static void read_lasting(struct scenario_line *line, struct scenario_fault *fault)
{
    uint32_t word = line->next;
    if (!line_accept(line, "for")) {
        return;
    }
    if (fault_info(fault->kind)->opposite == FAULT_NONE) {
        line_fail(line, word, "'%s' has no duration; remove 'for' and its time", fault_info(fault->kind)->name);
        return;
    }
    fault->lasts = line_take_span(line);
    if (!line->failed && fault->lasts.most == 0) {
        line_fail(line, line->next - 1, "expected a duration longer than 0");
    }
}

static bool has_rest(const struct targets *targets)
{
    for (uint32_t i = 0; i < targets->count; i++) {
        if (targets->items[i].kind == SELECT_REST || targets->items[i].kind == SELECT_REST_OF_SERVERS) {
            return true;
        }
    }
    return false;
}

void scenario_read_targets(struct scenario_line *line, struct scenario_fault *fault)
{
    uint32_t name = line->next - 1;
    read_all_targets(line, fault);
    if (has_rest(&fault->a) && (has_rest(&fault->b) || fault->b.count == 0)) {
        line_fail(line, name, "'rest' needs targets on the other side");
    }
}

static void read_probe(struct scenario_line *line, struct scenario_fault *fault, enum probe_kind kind)
{
    if (!line->failed && (fault->trigger == TRIGGER_EVERY || fault->again)) {
        line_fail(line, 0, "a probe repeats by itself; begin the line with 'at' and a time");
    }
    fault->probe = scenario_read_probe(line, kind);
    fault->turn = (struct span){fault->probe.period_ns, fault->probe.period_ns};
    if (kind == PROBE_READINESS) {
        fault->lasts = (struct span){NS_PER_SECOND, NS_PER_SECOND};
    } else if (!line->failed && g_strcmp0(line_peek(line), "for") == 0) {
        line_fail(line, line->next, "a probe lasts until the run or its faults end; remove 'for' and its time");
    }
}

static void read_turn(struct scenario_line *line, struct scenario_fault *fault)
{
    if (line_accept(line, "when")) {
        read_probe(line, fault, PROBE_READINESS);
        return;
    }
    if (!line_accept(line, "every")) {
        line_fail_lacking(line, line->next, LACK_PACE,
                          "expected the time from one node to the next, such as 'every 10s'");
    }
    fault->turn = line_take_span(line);
    if (!line->failed && fault->turn.least < (int64_t)NS_PER_MS) {
        line_fail(line, line->next - 1, "the period must be at least 1ms");
    }
    fault->lasts = (struct span){fault->turn.least / 2, fault->turn.least / 2};
}

void scenario_read_fault(struct scenario_line *line, struct scenario_fault *fault)
{
    uint32_t first = line->next;
    const char *name = line_take(line, "a fault, such as 'kill leader'");
    if (line->failed) {
        return;
    }
    bool is_rolling = strcmp(name, ROLLING_RESTART) == 0;
    bool is_probe = strcmp(name, LIVENESS_PROBE) == 0;
    if (!fault_find(is_rolling || is_probe ? fault_info(FAULT_CRASH)->name : name, &fault->kind)) {
        line_fail_unknown(line, first, "fault", name, fault_names, NULL);
        return;
    }
    scenario_read_targets(line, fault);
    if (is_rolling) {
        read_turn(line, fault);
    } else if (is_probe) {
        read_probe(line, fault, PROBE_LIVENESS);
    }
    if (!line->failed && fault_info(fault->kind)->unit == FAULT_UNIT_CHANGES) {
        scenario_read_changes(line, fault);
    }
    if (!line->failed) {
        fault->value = take_value(line, fault->kind);
        read_lasting(line, fault);
        line_end(line);
    }
    if (!line->failed) {
        fault->text = line_text(line, first);
    }
}
