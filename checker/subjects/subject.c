#include "checker/subjects/subject.h"

#include <string.h>

#include "checker/subjects/lives.h"

#define ROUNDING_NS 5e7 /* a sentence may round the time of its evidence */
#define OF_WAITS                                                                                                       \
    (GUARANTEE_SET(AVAILABLE_AFTER_HEAL) | GUARANTEE_SET(QUORUM_AVAILABLE) | GUARANTEE_SET(STABLE_AFTER_HEAL) |        \
     GUARANTEE_SET(NO_ABANDONED_LOCK) | GUARANTEE_SET(NO_FORGOTTEN_TASK))
#define OF_SESSIONS                                                                                                    \
    (GUARANTEE_SET(SESSION_LIFETIME) | GUARANTEE_SET(SESSION_UNIQUENESS) | GUARANTEE_SET(CLIENT_CONFORMANCE) |         \
     GUARANTEE_SET(MUTUAL_EXCLUSION) | GUARANTEE_SET(FENCED_EXCLUSION) | GUARANTEE_SET(ONE_MASTER))
#define OF_TRANSACTIONS                                                                                                \
    ((GUARANTEE_SET(AVAILABLE_AFTER_HEAL) - GUARANTEE_SET(DURABLE_ACKNOWLEDGED_WRITES)) |                              \
     GUARANTEE_SET(DURABLE_SERVER_STATE))
#define OF_SITES ((GUARANTEE_SET(MUTUAL_EXCLUSION) - GUARANTEE_SET(AC_AGREEMENT)) | GUARANTEE_SET(AC_CONFORMANCE))

static bool is_among(const struct finding *finding, uint64_t guarantees)
{
    return (guarantees >> finding->guarantee & 1U) != 0;
}

static const struct operation_row *call_of(const struct finding *finding, guint index)
{
    const struct evidence *evidence = finding_evidence_at(finding, index);
    return evidence->kind == EVIDENCE_OPERATION && evidence->part != PART_REQUEST
               ? &g_array_index(finding->record->operations, struct operation_row, evidence->row)
               : NULL;
}

static char *path_in(const char *text)
{
    const char *path = strstr(text, " /");
    if (path == NULL) {
        return NULL;
    }
    size_t length = strcspn(++path, " ,:;'\")");
    return g_strndup(path, length - (path[length - 1] == '.' ? 1U : 0U));
}

/* That of the last call or event.  Queries have it only in their words. */
static char *find_path(const struct finding *finding)
{
    const struct record *record = finding->record;
    char *path = finding->rule != NULL ? path_in(finding_headline(finding)) : NULL;
    for (guint i = finding->evidence->len; path == NULL && i-- > 0;) {
        const struct evidence *evidence = finding_evidence_at(finding, i);
        const struct operation_row *call = call_of(finding, i);
        if (call != NULL && call->path.length > 0) {
            path = record_copy(record, call->result_path.length > 0 ? call->result_path : call->path);
        } else if (evidence->kind == EVIDENCE_EVENT) {
            struct pool_text watched = g_array_index(record->events, struct event_row, evidence->row).path;
            path = watched.length > 0 ? record_copy(record, watched) : NULL;
        } else {
            path = path_in(evidence->words);
        }
    }
    return path;
}

/* The first that is cited, or else the latest that the judgement names: the histories differ in that one. */
static int64_t find_zxid(const struct finding *finding, const struct effects *effects)
{
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct effect *effect = g_hash_table_lookup(effects->by_call, call_of(finding, i));
        if (effect != NULL || finding_evidence_at(finding, i)->zxid != 0) {
            return effect != NULL ? effect->zxid : finding_evidence_at(finding, i)->zxid;
        }
    }
    int64_t latest = 0;
    for (guint i = 0; i < finding->lines->len; i++) {
        const struct finding_line *line = finding_line_at(finding, i);
        for (const char *at = strstr(line->text, "0x"); at != NULL; at = strstr(at + 1, "0x")) {
            int64_t zxid = (int64_t)g_ascii_strtoull(at, NULL, 16);
            if (line->role != LINE_DETAIL && g_hash_table_contains(effects->by_zxid, &zxid)) {
                latest = MAX(latest, zxid);
            }
        }
    }
    return latest;
}

/* The session that the first cited client had at that time. */
static int64_t find_session(const struct finding *finding)
{
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(finding, i);
        const struct session_row *state = session_of_client(finding->record, evidence->node, evidence->time_ns);
        if (state != NULL) {
            return state->session;
        }
    }
    return 0;
}

int64_t subject_wait_end_ns(const struct finding *finding)
{
    int64_t end_ns = -1;
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(finding, i);
        end_ns = evidence->part == PART_PHASE ? MAX(end_ns, evidence->until_ns) : end_ns;
    }
    return end_ns;
}

int64_t subject_amid_wait_ns(const struct finding *finding)
{
    int64_t longest_ns = 0, middle_ns = finding->wait.from_ns / 2 + finding->wait.until_ns / 2;
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct evidence *phase = finding_evidence_at(finding, i);
        if (phase->part == PART_PHASE && phase->until_ns - phase->time_ns > longest_ns) {
            longest_ns = phase->until_ns - phase->time_ns;
            middle_ns = phase->time_ns + longest_ns / 2;
        }
    }
    return middle_ns;
}

static bool is_of_wait(const struct finding *finding)
{
    bool waits = false;
    for (guint i = 0; i < finding->evidence->len; i++) {
        waits |= finding_evidence_at(finding, i)->part == PART_WAITING;
    }
    return waits || is_among(finding, OF_WAITS) || strstr(finding->check, "deadlock") != NULL ||
           subject_wait_end_ns(finding) >= 0;
}

struct subject subject_find(const struct finding *finding, const struct effects *effects)
{
    bool has_zookeeper = finding->record->sessions->len > 0 || is_among(finding, GUARANTEES_OF_SERVERS);
    if (!has_zookeeper || is_among(finding, OF_SITES)) {
        return (struct subject){SUBJECT_NONE, NULL, 0};
    }
    if (is_of_wait(finding)) {
        return (struct subject){SUBJECT_WAIT, NULL, 0};
    }
    if (finding->path != NULL) {
        return (struct subject){SUBJECT_ZNODE, g_strdup(finding->path), 0};
    }
    int64_t zxid = find_zxid(finding, effects), session = find_session(finding);
    if (zxid != 0 && is_among(finding, OF_TRANSACTIONS)) {
        return (struct subject){SUBJECT_TRANSACTION, NULL, zxid};
    }
    char *path = session != 0 && is_among(finding, OF_SESSIONS) ? NULL : find_path(finding);
    if (path != NULL) {
        return (struct subject){SUBJECT_ZNODE, path, 0};
    }
    return session != 0 ? (struct subject){SUBJECT_SESSION, NULL, session}
                        : (struct subject){zxid != 0 ? SUBJECT_TRANSACTION : SUBJECT_NONE, NULL, zxid};
}

int64_t subject_last_ns(const struct finding *finding)
{
    int64_t last_ns = 0;
    for (guint i = 0; i < finding->times->len; i++) {
        last_ns = MAX(last_ns, g_array_index(finding->times, struct finding_time, i).ns);
    }
    for (guint i = 0; i < finding->evidence->len; i++) { /* these are not cut to microseconds */
        int64_t time_ns = finding_evidence_at(finding, i)->time_ns;
        last_ns = time_ns == RECORD_NEVER ? last_ns : MAX(last_ns, time_ns);
    }
    for (const char *at = strstr(finding_headline(finding), "at "); at != NULL; at = strstr(at + 1, "at ")) {
        char *end;
        double time_ns = g_ascii_strtod(at + strlen("at "), &end) * 1e9;
        if (g_str_has_prefix(end, " s") && time_ns > (double)last_ns + ROUNDING_NS &&
            time_ns <= (double)finding->record->run.simulated_ns) {
            last_ns = (int64_t)time_ns;
        }
    }
    return last_ns;
}

static const char *risk_of(enum guarantee_id guarantee)
{
    switch ((int)guarantee) {
    case GUARANTEE_REPLICA_AGREEMENT:
    case GUARANTEE_TOTAL_ORDER:
    case GUARANTEE_AGREEMENT:
    case GUARANTEE_LOCAL_PRIMARY_ORDER:
    case GUARANTEE_GLOBAL_PRIMARY_ORDER:
        return "Clients could read different data from different servers.";
    case GUARANTEE_INTEGRITY:
        return "Clients could read data that nobody wrote.";
    case GUARANTEE_PRIMARY_INTEGRITY:
    case GUARANTEE_ONE_LEADER_PER_EPOCH:
        return "Clients could be told that two conflicting writes both succeeded.";
    case GUARANTEE_COMMITTED_NEVER_TRUNCATED:
        return "Clients could lose a write that had succeeded.";
    case GUARANTEE_DURABLE_SERVER_STATE:
        return "After a crash, clients could lose a write or see one that was discarded.";
    case GUARANTEE_STABLE_AFTER_HEAL:
        return "Clients could lose their connections although nothing is broken.";
    case GUARANTEE_QUORUM_AVAILABLE:
        return "Clients could wait in vain although enough servers work.";
    default:
        return NULL;
    }
}

const char *subject_risk(const struct finding *finding)
{
    return risk_of(finding->guarantee == GUARANTEE_SERVER_CONFORMANCE ? finding->former : finding->guarantee);
}

const struct evidence *subject_bug_step(const struct finding *finding)
{
    return finding->bug_step < 0 ? NULL : finding_evidence_at(finding, (guint)finding->bug_step);
}
