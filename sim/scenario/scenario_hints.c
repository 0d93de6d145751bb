#include "sim/scenario/scenario_hints.h"

#include <string.h>

#include "protocol/base/ensure.h"
#include "sim/syntax/scenario_line.h"
#include "sim/syntax/statements.h"

#define TRIALS_MAX 48U             /* for one wrong line */
#define HINT_OCTETS_MAX 1000U      /* nobody would copy a longer line from a message */
#define TEXT_OCTETS_MAX (1U << 20) /* each trial parses the text again */

/* Patterns are those of GRegex.  In a replacement, END is the time at which the scenario's faults have to end. */
struct rewriting {
    const char *pattern, *replacement;
    const char *note;
    const char *unknown; /* only for a line with an unknown name of this kind, or with "" of any kind */
    enum line_lack lack; /* only for a line that lacks this */
};

/* Group 1: what stands before a fault's name. */
#define TIMED "^((?:at|every) \\S+|when(?:ever)? .+?) "
#define END "<end>"

/* Of the lines that need equally many rewritings, the one from the earlier row wins. */
static const struct rewriting rewritings[] = {
    /* any line */
    {"^([A-Z]+[a-z]*)\\b", .replacement = "\\L\\1\\E"},
    {"^([\\w.]+) ?[:=] ?", .replacement = "\\1 "},
    {"(\\d) ?(?:seconds?|secs?)\\b", .replacement = "\\1s"},
    {"(\\d) ?(?:minutes?|mins|m)\\b", .replacement = "\\1min"},
    {"(\\d) (ms|s|min|%)(?= |$)", .replacement = "\\1\\2"},
    {"\\b(at|for|every|from) (\\d+)(?= |$)", .replacement = "\\1 \\2s"},
    /* the ensemble and its settings */
    {"^(\\d+) (servers|observers|clients)$", .replacement = "\\2 \\1"},
    {"^(?:replicas|voters|participants) (\\d+)$", .replacement = "servers \\1"},
    {"^nodes (\\d+)$", "servers \\1", .lack = LACK_PROTOCOL},
    {"^(?:set )?(?:version|zookeeper) (\\d+\\.\\d+\\.\\d+)$", .replacement = "set release \\1"},
    {"^(\\S+) (\\S+)$", "set \\1 \\2", .unknown = "word"},
    {"^(?:set )?(\\w+)[ _-](\\w+) (\\S+)$", "set \\1\\u\\2 \\3", .unknown = ""},
    {"^(?:data ?cent(?:er|re)|dc|region|zone) ([\\w.-]+):? ", .replacement = "datacenter \\1: "},
    {"^(workload \\S+(?: \\S+=\\S+)*) (\\w+) (?!=)", .replacement = "\\1 \\2="},
    {"^(set \\S+) (?:true|yes|on)$", .replacement = "\\1 1"},
    {"^(set \\S+) (?:false|no|off)$", .replacement = "\\1 0"},
    /* times */
    {"^(?:run|duration|for|(?:end|stop|run) (?:at|after|until)) (\\d\\S*)$", .replacement = "run for \\1"},
    {"^(quiet|quorum) (?:at |after )?(\\d\\S*)$", .replacement = "\\1 from \\2"},
    {"^chaos((?: \\S+=\\S+)*)$", .replacement = "chaos\\1 0s.." END},
    {"^chaos((?: \\S+=\\S+)*) (?:for |until )?(\\d\\w*)$", .replacement = "chaos\\1 0s..\\2"},
    {"^chaos((?: \\S+=\\S+)*) (?:from|after) (\\d\\w*)$", .replacement = "chaos\\1 \\2.." END},
    {"^chaos((?: \\S+=\\S+)*) (?:from )?(\\d\\w*) (?:to |until )?(\\d\\w*)$", .replacement = "chaos\\1 \\2..\\3"},
    {"^(?:after|at) (\\d\\w*):? ", .replacement = "at \\1 "},
    {"^(?!at )(.+) at (\\d\\S*)( for \\S+|)$", .replacement = "at \\2 \\1\\3"},
    {"^(kill|crash|pause|isolate|partition|rolling.restart)\\b", .replacement = "at 5s \\1"},
    /* what clients do */
    {" create -e (.+)", .replacement = " create \\1 ephemeral"},
    {" create -s (.+)", .replacement = " create \\1 sequential"},
    {" (get|exists) -w (\\S+)$", .replacement = " \\1 \\2 watch"},
    {"^at (\\S+) client[ -]?(\\d+):? ", .replacement = "script client \\2: at \\1 "},
    {"^client[ -]?(\\d+):? (?=[a-z])", .replacement = "script client \\1: "},
    {"^at (\\S+) (add|remove) (?:server[ -]?)?(\\d+)$", "script client 1: at \\1 reconfig \\2 \\3",
     .note = "a client asks for that, with 'set reconfigEnabled true', 'set skipACL yes', and 'set spares N' for new "
             "servers"},
    /* faults */
    {TIMED "([a-z]+) ([a-z]+)\\b", "\\1 \\2-\\3", .unknown = "fault"},
    {TIMED "rolling-restart(?= every|$)", .replacement = "\\1 rolling-restart servers"},
    {TIMED "(rolling-restart .+?)( for \\S+|)$", "\\1 \\2 every 10s\\3", .lack = LACK_PACE},
    {TIMED "(?:slow.disk|disk.slow|disk-stall) (.+?) (?:for )?(\\d+[a-z]+)(?: for \\S+)?$", "\\1 disk-stall \\2 \\3",
     .note = "a disk stalls once, for the time after the targets"},
    {TIMED "(?:stop|shutdown|shut down|terminate) ", .replacement = "\\1 crash "},
    {TIMED "(?:start|recover|revive) ", .replacement = "\\1 restart "},
    {TIMED "(?:reboot|bounce) (.+)", .replacement = "\\1 crash \\2 for 1s"},
    {TIMED "(?:freeze|suspend|hang|gc(?:.pause)?) ", .replacement = "\\1 pause "},
    {TIMED "(?:disconnect|cut off|unplug) ", .replacement = "\\1 isolate "},
    {TIMED "(?:reconnect|heal) ([^|]+)$", .replacement = "\\1 heal \\2 | rest"},
    {TIMED "heal (?:network|partitions?)$", .replacement = "\\1 heal"},
    {TIMED "(?:packet.)?loss (?=\\S+%)", .replacement = "\\1 loss all | all "},
    {TIMED "packet.loss ", .replacement = "\\1 loss "},
    {TIMED "(?:partition|split|isolate) (.+) (?:from|vs) ", .replacement = "\\1 partition \\2 | "},
    {TIMED "([^|]+?)((?: \\S+%)?(?: for \\S+)?)$", "\\1 \\2 | rest\\3", .lack = LACK_BAR},
    /* targets */
    {"^at (\\S+) (\\S+) (?:the )?(?:lock.)?holder(?: of \\S+)?", "when acquired by client 1 since \\1 \\2 client 1",
     .note = "no target means the holder of a lock, but a fault can wait until a client acquires it"},
    {"(?<=\\d|leader)(?:, ?| and )", .replacement = " "},
    {" the ", .replacement = " "},
    {" (?:node|zk)[ -]?(\\d+)\\b", .replacement = " server \\1"},
    {" (server|client)(\\d+)\\b", .replacement = " \\1 \\2"},
    {" (?:a |an |one |1 )?(?:random |a |an |one |1 )(server|follower|observer|client)(?= for|$)",
     .replacement = " any \\1"},
    {" two (\\w+s)\\b", .replacement = " any 2 \\1"},
    {" three (\\w+s)\\b", .replacement = " any 3 \\1"},
    {TIMED "(\\S+) (?!datacenter )", "\\1 \\2 datacenter ", .unknown = "target"},
    {"\\| (?!datacenter )", "| datacenter ", .unknown = "target"},
    /* expectations */
    {"^expect ([a-z0-9-]+) ?([<>]=?|=)=? ?(?=\\d)", .replacement = "expect \\1 \\2 "},
    {"^expect (.+\\d) (ms|s|min)\\b", .replacement = "expect \\1\\2"},
    {"^expect (.+) (?:after|since) ", .replacement = "expect \\1 from "},
    {"^expect (.+) (?:before|within|by) ", .replacement = "expect \\1 until "},
    {"^expect (.+) between (\\S+) and ", .replacement = "expect \\1 from \\2 until "},
    {"^(?:network|latency) (?=\\d\\S*$)", .replacement = "set latency "},
    {"^expect no sessions? (?:expire[sd]?|lost)", .replacement = "expect sessions-lost = 0"},
    {"^expect sessions? (?:expire[sd]?|lost)", .replacement = "expect sessions-lost > 0"},
    {"^expect (?:downtime|outage|unavailability) ", .replacement = "expect write-outage "},
    {"^expect (?:(p50|p99|max) latency|latency[ -](p50|p99|max)) ", "expect write-latency-\\1\\2 ",
     .note = "reads have a measure of their own"},
    {"^expect leader (?:unchanged|stays)|^expect no (?:new leader|leader change)", .replacement = "expect leaders = 1"},
    {"^expect no leader$", "expect leaders = 0 from 10s", .note = "put in the time from which nobody may lead"},
    {"^expect (reads|writes) succeed", .replacement = "expect \\1-succeeded > 0"},
    {"^expect (?:no (reads|writes) succeed|(reads|writes) fail)", .replacement = "expect \\1\\2-succeeded = 0"},
    {"^expect (?:znode )?(/\\S*) (?:does not exist|is deleted|is gone|absent)",
     .replacement = "expect znode \\1 is absent"},
    {"^expect (?:znode )?(/\\S*) (?:==?|is|contains) \\\"?([^\"]*)\\\"?$",
     .replacement = "expect znode \\1 has \"\\2\""},
    {"^expect (?=/)", .replacement = "expect znode "},
    {"^expect (client[ -]\\d+) (?:receives|sees) ", .replacement = "expect \\1 gets "},
    {"^expect (client[ -]\\d+) (?:session )?expire[sd]", .replacement = "expect \\1 becomes expired"},
    /* scripts */
    {"^script (.+) (?:->|returns|expects?) ", .replacement = "script \\1 => "},
    {"^script (.+)getData ", .replacement = "script \\1get "},
    {"^script (.+)setData ", .replacement = "script \\1set "},
    {"^script (.+)(?:getChildren|ls) /", .replacement = "script \\1children /"},
};

/* Compiling costs far more than matching, and every trial needs every pattern. */
static const GRegex *compiled(const char *pattern)
{
    static GHashTable *known;
    known = known != NULL ? known : g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    GRegex *regex = g_hash_table_lookup(known, pattern);
    if (regex == NULL) {
        regex = g_regex_new(pattern, G_REGEX_RAW | G_REGEX_MULTILINE, 0, NULL);
        ensure(regex != NULL);
        g_hash_table_insert(known, g_strdup(pattern), regex);
    }
    return regex;
}

static bool matches(const char *pattern, const char *text)
{
    return g_regex_match(compiled(pattern), text, 0, NULL);
}

static char *replace(const char *pattern, const char *text, const char *replacement)
{
    char *replaced = g_regex_replace(compiled(pattern), text, -1, 0, replacement, 0, NULL);
    return replaced != NULL ? replaced : g_strdup(text);
}

/* Without its comment, and with single blanks outside of quotes. */
static char *tidy(const char *line)
{
    g_autofree char *bare = replace("\"[^\"]*\"(*SKIP)(*F)|(?:^|[ \\t])#.*", line, "");
    return g_strstrip(replace("\"[^\"]*\"(*SKIP)(*F)|[ \\t]+", bare, " "));
}

static char *end_of_faults(const char *text)
{
    g_autoptr(owned_statements) all = statements_new(text, 1);
    struct scenario_line line = {0};
    bool has_end = statements_next(all, STATEMENT_QUIET, &line) || statements_next(all, STATEMENT_RUN, &line);
    const char *time = has_end && line.count > 2 ? line.words[2].text : "10s";
    return g_strndup(time, strspn(time, G_CSET_DIGITS G_CSET_a_2_z));
}

/* The line with the name that its error suggests; NULL if it suggests none. */
static char *respell(const char *line, const struct line_mistake *mistake)
{
    bool has_name = mistake->near != NULL && mistake->column > 0 && mistake->column <= strlen(line);
    const char *wrong = has_name ? strstr(line + mistake->column - 1, mistake->name) : NULL;
    return wrong == NULL
               ? NULL
               : g_strdup_printf("%.*s%s%s", (int)(wrong - line), line, mistake->near, wrong + strlen(mistake->name));
}

static bool is_for(const struct rewriting *rewriting, const struct line_mistake *mistake)
{
    if (rewriting->unknown != NULL) {
        return mistake->kind != NULL && (*rewriting->unknown == '\0' || g_str_equal(rewriting->unknown, mistake->kind));
    }
    return rewriting->lack == LACK_OTHER || rewriting->lack == mistake->lack;
}

/* Takes the line.  One that would read or start a file is left out: nobody has asked for that. */
static void offer(GArray *hints, struct hint hint)
{
    bool is_new = hint.line != NULL && hints->len < TRIALS_MAX && strlen(hint.line) <= HINT_OCTETS_MAX &&
                  !matches("^(?:$|protocol|ensemble|sanitize|nodes .*from|always .*query)", hint.line);
    for (guint i = 0; is_new && i < hints->len; i++) {
        is_new = strcmp(g_array_index(hints, struct hint, i).line, hint.line) != 0;
    }
    if (is_new) {
        g_array_append_val(hints, hint);
    } else {
        g_free(hint.line);
    }
}

static void offer_rewritten(GArray *hints, struct hint from, const struct line_mistake *mistake, const char *text)
{
    /* These lines hold free text, which a general rewriting could turn into something valid and unwanted.  So they get
     * only the rows that begin with their own word. */
    bool is_free = matches("^(?:title|script|ask|always|expect) ", from.line);
    for (size_t i = 0; i < ARRAY_LENGTH(rewritings); i++) {
        const struct rewriting *rewriting = &rewritings[i];
        bool is_own = strncmp(rewriting->pattern + 1, from.line, strcspn(from.line, " ") + 1) == 0;
        if ((!is_free || is_own) && is_for(rewriting, mistake) && matches(rewriting->pattern, from.line)) {
            g_autoptr(GString) replacement = g_string_new(rewriting->replacement);
            g_autofree char *end = end_of_faults(strstr(replacement->str, END) != NULL ? text : "");
            g_string_replace(replacement, END, end, 1);
            offer(hints, (struct hint){replace(rewriting->pattern, from.line, replacement->str),
                                       rewriting->note != NULL ? rewriting->note : from.note, from.is_spelling});
        }
    }
}

static void clear_hint(void *hint)
{
    g_free(((struct hint *)hint)->line);
}

/* Breadth first, so the line with the fewest rewritings is found. */
struct hint scenario_hint(const char *line, const char *text, line_trial *trial, void *self)
{
    if (strlen(line) > HINT_OCTETS_MAX || strlen(text) > TEXT_OCTETS_MAX) {
        return (struct hint){0};
    }
    g_autoptr(GArray) hints = g_array_new(FALSE, FALSE, sizeof(struct hint));
    g_array_set_clear_func(hints, clear_hint);
    offer(hints, (struct hint){.line = tidy(line)});
    for (guint i = 0; i < hints->len; i++) {
        struct hint hint = g_array_index(hints, struct hint, i);
        g_autoptr(GError) error = trial(self, hint.line);
        if (error == NULL) {
            hint.line = g_strdup(hint.line);
            return hint;
        }
        offer_rewritten(hints, hint, scenario_error_mistake(error), text);
        offer(hints,
              (struct hint){respell(hint.line, scenario_error_mistake(error)), hint.note, i == 0 || hint.is_spelling});
    }
    return (struct hint){0};
}
