/* finding.h -- A violation as data: which check failed, the evidence, what was allowed and what was seen.
 *
 * The explanation, diagrams, pages, JSON and the signature are all made from it.  None of them reads its sentences, so
 * those may be reworded freely; the name of a check is stable.  A check writes its lines in the order they are shown:
 *
 *   if (report_violation(report, "skipped-delivery")) {
 *       finding_summary(report->finding, "A server skipped a transaction.");
 *       finding_observation(report->finding, row, "delivered %s", finding_zxid(report->finding, zxid));
 *       finding_allowed(report->finding, "it delivers %s first", finding_zxid(report->finding, skipped));
 *   }
 *
 * history/explain.h adds operations, watch events and transactions.
 */
#ifndef CHECKER_FINDING_H
#define CHECKER_FINDING_H

#include "checker/guarantee.h"

enum evidence_kind {
    EVIDENCE_OPERATION,
    EVIDENCE_OBSERVATION,
    EVIDENCE_EVENT,
    EVIDENCE_FAULT,
    EVIDENCE_NODE, /* no row: a node, perhaps at some time */
};

/* Its part in the violation. */
enum evidence_part {
    PART_INVOLVED,
    PART_DELIVERY, /* an observation: a server delivered transaction `zxid` */
    PART_BLOCKED,  /* an observation: a site cannot decide */
    PART_WAITING,  /* a node that waits for a lock */
    PART_REQUEST,  /* an operation of a plug-in */
    PART_OUTDATED, /* a read, or the observation of one, that has missed an earlier write */
    PART_PHASE,    /* a part of the node's wait, from time_ns to until_ns */
};

struct evidence {
    enum evidence_kind kind;
    enum evidence_part part;
    int64_t row; /* index into the record's table of that kind, or -1 */
    int32_t node;
    int64_t time_ns, until_ns;         /* until_ns: when an operation returned; RECORD_NEVER: there is no such time */
    int64_t zxid;                      /* of a delivery, or the transaction that an observation is about; or 0 */
    const char *words;                 /* what the node did */
    const char *remark;                /* for pictures: what it means for the violation; or NULL */
    bool is_blamed;                    /* it is the violating event */
    const struct message_row *message; /* that the node sent or received at that time; or NULL */
};

enum line_role {
    LINE_SUMMARY,
    LINE_DETAIL,
    LINE_ALLOWED,
    LINE_SEEN,
};

struct finding_line {
    enum line_role role;
    const char *text;
    int32_t evidence; /* the index of the evidence that it tells, or -1 */
    bool introduces;  /* it means nothing without the next line */
    bool is_bare;     /* it has only the node, the time and the words of that evidence */
};

/* A time that the lines name, cut to microseconds as they show it. */
struct finding_time {
    int64_t ns;
    bool is_instant; /* something happened then; otherwise it is a deadline or an end of an interval */
};

enum mention_kind { MENTION_ZXID, MENTION_SESSION, MENTION_PATH, MENTION_NODE };

/* A transaction, session or znode that the finding is about, or a node that its first line names. */
struct mention {
    enum mention_kind kind;
    enum line_role role; /* of the line that names it; LINE_DETAIL for evidence */
    int64_t id;          /* the zxid, the session or the node */
    const char *path;
};

/* Which of a run's findings is told first.  A known bug must not hide a new one. */
enum precedence {
    PRECEDENCE_NEW,
    PRECEDENCE_DATA,  /* a known bug has changed data */
    PRECEDENCE_START, /* it keeps a server from starting */
    PRECEDENCE_RISK,  /* it has done no harm yet */
    PRECEDENCE_ACCEPTED,
};

/* The kinds of violation that reruns and stories treat apart from the others. */
enum violation_kind {
    VIOLATION_OTHER,
    VIOLATION_NO_PROGRESS,  /* requests got no answer, or no success */
    VIOLATION_DEADLOCK,     /* of programs */
    VIOLATION_ENDLESS_STEP, /* a node's code does not return */
    VIOLATION_LEADS_TO,     /* of such a rule */
    VIOLATION_QUERY,        /* likewise */
    VIOLATION_EXPECTATION,  /* what the scenario expects did not happen */
};

/* What a finding claims of a program's future, and another chance might refute (expect/predictions.h). */
enum prediction {
    PREDICTION_NONE,
    PREDICTION_WAITS,    /* its waiters wait for ever */
    PREDICTION_NO_ZNODE, /* it never makes an ephemeral znode again */
    PREDICTION_NO_LOOK,  /* it never looks at a znode again whose watch it has lost */
};

/* What has come of a program's attempts to repair the loss that a finding is about. */
enum repair_result {
    REPAIR_UNTRIED,
    REPAIR_GIVEN_UP,    /* after a connection error */
    REPAIR_DEAD_CLIENT, /* it calls a client that is stopped or stays without a session */
    REPAIR_FAILS,       /* ZooKeeper answers with an error, or the program is still trying */
};

/* A time in which a node of ZooKeeper waited too long. */
struct finding_wait {
    int32_t node; /* a client or a server; -1: the whole ensemble */
    int64_t from_ns, until_ns;
};

/* One link in a chain of nodes that wait for each other.  The awaited node is the next link's, if there is one. */
struct finding_waiter {
    int32_t node, awaited;               /* -1: no particular node can end the wait */
    const struct operation_row *request; /* a program's call with a watch; or a user's open request, or NULL */
    const struct operation_row *create;  /* of the watched znode, if it is the awaited node's; or NULL */
    const struct message_row *message;   /* of an own protocol: the last one to the awaited node; or NULL */
};

struct finding {
    const struct record *record;
    enum guarantee_id guarantee;
    enum guarantee_id endangers; /* what the wrong step can break later, or else `guarantee`; it gives rank and risk */
    const char *check;           /* "skipped-delivery" */
    const char *variant;      /* where one check covers several kinds of violation: which rule, which recipe; or NULL */
    const char *rule;         /* the name of the broken rule, if the guarantee is `rules`; otherwise NULL */
    const char *bug;          /* the name of the known bug of Apache's server that explains it, or NULL */
    const char *path;         /* of the znode that it is about, where the evidence does not tell; or NULL */
    const char *trait;        /* what reruns must show as well, although it is no part of the signature; or NULL */
    const char *obstacle;     /* the name of what held up its wait for longest (explanations/outage_cause.h), or NULL */
    const char *promise;      /* what the broken query demands, in the words of its author; or NULL */
    int32_t bug_step;         /* the index of the evidence that shows the known bug, or -1 */
    struct finding_wait wait; /* has no length if the finding is about something else */
    bool has_lost_update;     /* it cites a write without a version that overwrote another */
    enum repair_result repair;
    const struct operation_row *last_repair; /* NULL unless the last attempt was sent */
    enum violation_kind kind;
    enum precedence precedence;
    enum prediction prediction;
    const struct operation_row *predicted; /* the create or the watch that the prediction is about */
    int64_t more;                          /* further violations of the guarantee */
    GArray *lines;                         /* struct finding_line */
    GArray *evidence;                      /* struct evidence */
    GArray *waiters;                       /* struct finding_waiter, of a deadlock */
    GArray *times;                         /* struct finding_time */
    GArray *mentions;                      /* struct mention, line by line */
    guint placed;                          /* how many of those have their line */
    int64_t quoted_ns;                     /* the last time that a user's query names, or 0 */
    int64_t harm_ns;     /* for finding_harm_ns(), where the times that it names would mislead; otherwise 0 */
    GStringChunk *texts; /* owns every string above, but for `check` and `obstacle` */
};

struct finding *finding_new(const struct record *record, enum guarantee_id guarantee, const char *check);
void finding_free(struct finding *finding);

/* ---- what the checks of one guarantee found ---- */

struct report {
    const struct record *record;
    enum guarantee_id guarantee;
    int64_t checked;
    int64_t violations;
    struct finding *finding; /* of the first violation; without one NULL, or what looks like one and is allowed */
    GPtrArray *earlier;      /* NULL; or further violations get a finding too, and those before it wait here */
    const char *unknown;     /* why it could not be judged; NULL if it could */
    char *rule;              /* the name of the one rule that it is about, or NULL */
    char *warning;           /* of a rule: what its verdict does not cover, or NULL */
    bool warning_is_note;    /* as in a verdict */
    uint32_t advice_at;      /* likewise */
    struct report *next;     /* of the next rule */
};

/* Fills one report for each guarantee. */
void reports_init(struct report reports[GUARANTEE_COUNT], const struct record *record);
void reports_free(struct report reports[GUARANTEE_COUNT]);

/* Makes the verdict unknown for this reason, whatever the checks have found. */
void report_withdraw(struct report *report, const char *reason);

/* Ends its warning with the advice to run for longer, and with `more`.  Does nothing with NULL. */
void report_lacks_time(struct report *report, const char *more);

/* Adds a report about one rule to those of the guarantee `rules`. */
struct report *rule_report(struct report reports[GUARANTEE_COUNT], const char *rule);

/* Counts a violation; true for the first, whose finding the caller then fills. */
bool report_violation(struct report *report, const char *check);

/* The same for a wrong step that can lead to a violation of another guarantee. */
bool report_danger(struct report *report, const char *check, enum guarantee_id endangered);

/* As report_violation(), but one with a trait, which may be NULL, replaces an earlier one of that check without any. */
bool report_violation_with(struct report *report, const char *check, const char *trait);

/* ---- lines ---- */

void finding_summary(struct finding *finding, const char *format, ...) G_GNUC_PRINTF(2, 3);
void finding_detail(struct finding *finding, const char *format, ...) G_GNUC_PRINTF(2, 3);
void finding_allowed(struct finding *finding, const char *format, ...) G_GNUC_PRINTF(2, 3);
void finding_seen(struct finding *finding, const char *format, ...) G_GNUC_PRINTF(2, 3);
/* Ends the last line with a colon, and ties it to the next one. */
void finding_introduce(struct finding *finding);
/* Continues the last line. */
void finding_append(struct finding *finding, const char *format, ...) G_GNUC_PRINTF(2, 3);
void finding_append_servers(struct finding *finding, uint64_t servers);

/* ---- evidence ---- */

/* With the line "server-2 at 1.002000 s: WORDS".  `row` points into the record. */
struct evidence *finding_observation(struct finding *finding, const struct observation_row *row, const char *format,
                                     ...) G_GNUC_PRINTF(3, 4);
/* With the same line, where no row stands for it. */
void finding_moment(struct finding *finding, int32_t node, int64_t time_ns, const char *format, ...)
    G_GNUC_PRINTF(4, 5);
/* With the line "server-2 WORDS". */
void finding_node(struct finding *finding, int32_t node, const char *format, ...) G_GNUC_PRINTF(3, 4);
/* Without a line.  For EVIDENCE_NODE `index` is the node.  The result is valid until more evidence is added. */
struct evidence *finding_cite(struct finding *finding, enum evidence_kind kind, int64_t index, const char *words);

/* Notes that the last line tells the last piece of evidence, so that a picture can take its place. */
void finding_line_tells_evidence(struct finding *finding);

/* Says in a few words what the last piece of evidence means, where a picture of it would not. */
void finding_remark(struct finding *finding, const char *remark);
/* The same for the violating event. */
void finding_blame(struct finding *finding, const char *remark);

#define CHECK_PROGRAM_FAILURE "program-failure" /* its signature keeps a line (shrink/signature.h) */
#define CHECK_NOT_REJOINED "server-not-rejoined"
#define CHECK_UNCLOSABLE "unclosable-session"
#define CHECK_CONFORMANCE "conformance-assertion"
#define TRAIT_OLD_DATA "old data"     /* a client got it, and not only an old zxid */
#define VARIANT_LOST_DISK "lost-disk" /* see history/lost_disks.h */
void finding_variant(struct finding *finding, const char *variant);

/* Adds the lines and evidence of another finding about the same record. */
void finding_merge(struct finding *finding, const struct finding *other);

/* ---- parts of lines; the finding owns them ---- */

const char *finding_instant(struct finding *finding, int64_t ns); /* 1.002345 s, when something happened */
const char *finding_bound(struct finding *finding, int64_t ns);   /* the same of a deadline or an end of an interval */
const char *finding_name(struct finding *finding, int32_t node);  /* server-2 */
const char *finding_take(struct finding *finding, GString *text); /* frees `text` */

/* These also add to its mentions. */
const char *finding_zxid(struct finding *finding, int64_t zxid); /* 0x100000003 */
const char *finding_session(struct finding *finding, int64_t session);
const char *finding_path(struct finding *finding, struct bytes path);
/* Returns the words of a user's query, script or program, and mentions the first path and the nodes in them. */
const char *finding_quote(struct finding *finding, const char *words);

/* ---- reading ---- */

/* The index of the first message that was sent at that time or later. */
guint first_message_from(const struct record *record, int64_t time_ns);

/* The time of its last evidence that has one, or RECORD_NEVER. */
int64_t finding_last_evidence_ns(const struct finding *finding);

/* The time by which this violation had happened, so that nothing later explains it; RECORD_NEVER if it is unknown. */
int64_t finding_harm_ns(const struct finding *finding);

/* That of a violated guarantee or rule, after check_all(); NULL for any other verdict. */
const struct finding *finding_of(const struct record *record, const struct verdict_row *verdict);

/* Whether the user accepts the bugs behind all its violations. */
bool verdict_is_accepted(const struct record *record, const struct verdict_row *verdict);

/* Returns the finding of main_violation(), or NULL.  With a name, it is that of a check which the name covers. */
const struct finding *main_finding(const struct record *record, const char *guarantee);

static inline const struct finding_line *finding_line_at(const struct finding *finding, guint index)
{
    return &g_array_index(finding->lines, struct finding_line, index);
}

static inline const struct evidence *finding_evidence_at(const struct finding *finding, guint index)
{
    return &g_array_index(finding->evidence, struct evidence, index);
}

static inline void finding_mark_last(struct finding *finding, enum evidence_part part)
{
    g_array_index(finding->evidence, struct evidence, finding->evidence->len - 1).part = part;
}

static inline const struct finding_waiter *finding_waiter_at(const struct finding *finding, guint index)
{
    return &g_array_index(finding->waiters, struct finding_waiter, index);
}

static inline const struct mention *finding_mention_at(const struct finding *finding, guint index)
{
    return &g_array_index(finding->mentions, struct mention, index);
}

/* The name of its rule, or else of its guarantee. */
const char *finding_subject(const struct finding *finding);

/* The first line: the summary, or the crash that needs none. */
const char *finding_headline(const struct finding *finding);

/* "allowed: ", "seen:    " or "". */
const char *finding_label(enum line_role role);

/* The explanation: all lines, without a newline after the last. */
void finding_explain(const struct finding *finding, GString *out);

/* From a little before its first instant to a little after its last; 0 and RECORD_NEVER if it has none. */
#define FINDING_AFTER_NS ((int64_t)NS_PER_SECOND)
void finding_window(const struct finding *finding, int64_t *from_ns, int64_t *until_ns);

#endif
