/* Group membership: whom members took for members.
 *
 * Two questions.  Could the member that a view shows be there at the view's zxid: had one of its sessions begun and not ended?  And
 * in the quiet phase, does what a member sees become what is: how long does it miss somebody, or see somebody who left?
 * Members from before the run (before.h) are there until their sessions end.
 */
#include "checker/history/explain.h"
#include "checker/passes/applications/before.h"
#include "protocol/node.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"
#include "sim/world/fault.h"

#define CONVERGED_NS (INT64_C(60) * (int64_t)NS_PER_SECOND)
#define MEMBERS_MAX 62
#define SEQUENCE_LENGTH 11 /* -0000000000 */

struct life {
    int32_t client; /* or NO_INDEX: from before the run, and then it is a member ... */
    int64_t group;
    int64_t place; /* ... with this number */
    int64_t session;
    zxid_t opened, closed; /* 0 and ZXID_MAX when the record does not say */
};

struct member {
    int32_t node; /* or NO_INDEX: never joined */
    bool is_living;
    int64_t view, view_row; /* NO_INDEX: none since it joined */
    int64_t wrong_from[MEMBERS_MAX];
};

struct group {
    struct member members[MEMBERS_MAX];
};

struct scan {
    struct history *history;
    int64_t quiet_from_ns;
    GArray *lives;
    GPtrArray *groups;
};

static struct report *report_of(const struct scan *scan)
{
    return &scan->history->reports[GUARANTEE_GROUP_MEMBERSHIP];
}

static struct group *group_at(struct scan *scan, int64_t number)
{
    while (scan->groups->len <= number) {
        struct group *group = g_new0(struct group, 1);
        for (int i = 0; i < MEMBERS_MAX; i++) {
            group->members[i].node = NO_INDEX;
            group->members[i].view_row = NO_INDEX;
            for (int j = 0; j < MEMBERS_MAX; j++) {
                group->members[i].wrong_from[j] = RECORD_NEVER;
            }
        }
        g_ptr_array_add(scan->groups, group);
    }
    return scan->groups->pdata[number];
}

/* ---- who could be there -------------------------------------------------------------------------------------------- */

/* The K of GUID-K-0000000000 or K-0000000000; -1 for any other name. */
static int64_t place_of(struct bytes path)
{
    int32_t end = path.length - SEQUENCE_LENGTH;
    int64_t place = 0;
    int64_t unit = 1;
    int32_t at = end;
    for (; at > 0 && end - at < 3 && g_ascii_isdigit(path.data[at - 1]); at--, unit *= 10) {
        place += unit * (path.data[at - 1] - '0');
    }
    bool is_number = at > 0 && at < end && (path.data[at - 1] == '-' || path.data[at - 1] == '/');
    return is_number && path.data[end] == '-' ? place : -1;
}

static void find_old_lives(struct scan *scan)
{
    const struct record *record = scan->history->record;
    struct before *before = before_new(scan->history);
    for (guint i = 0; i < record->inherited->len; i++) {
        const struct inherited_row *row = &g_array_index(record->inherited, struct inherited_row, i);
        struct life life = {.client = NO_INDEX, .session = row->ephemeral_owner};
        life.place = place_of(record_octets(record, row->path));
        for (; spec_is_session(life.session) && life.place >= 0 && life.group < scan->groups->len; life.group++) {
            if (before_is_of(before, life.group, row)) {
                g_array_append_val(scan->lives, life);
            }
        }
    }
    before_free(before);
}

static zxid_t zxid_of(GHashTable *changes, const int64_t *session, zxid_t otherwise)
{
    const struct change *change = g_hash_table_lookup(changes, session);
    return change == NULL ? otherwise : change->zxid;
}

static void find_lives(struct scan *scan)
{
    const struct history *history = scan->history;
    for (guint i = 0; i < history->sessions->len; i++) {
        const struct session_index *session = &g_array_index(history->sessions, struct session_index, i);
        struct life life = {.client = session->client, .session = session->session};
        g_array_append_val(scan->lives, life);
    }
    find_old_lives(scan);
    GHashTable *opened = g_hash_table_new(g_int64_hash, g_int64_equal);
    GHashTable *closed = g_hash_table_new(g_int64_hash, g_int64_equal);
    for (guint i = 0; i < history->changes->len; i++) {
        struct change *change = &g_array_index(history->changes, struct change, i);
        if (change->type == OP_CREATE_SESSION || change->type == OP_CLOSE_SESSION) {
            g_hash_table_replace(change->type == OP_CREATE_SESSION ? opened : closed, &change->session, change);
        }
    }
    for (guint i = 0; i < scan->lives->len; i++) {
        struct life *life = &g_array_index(scan->lives, struct life, i);
        life->opened = zxid_of(opened, &life->session, 0);
        life->closed = zxid_of(closed, &life->session, INT64_MAX);
    }
    g_hash_table_destroy(closed);
    g_hash_table_destroy(opened);
}

static bool could_be_there(const struct scan *scan, int64_t group, int64_t place, int32_t node, zxid_t zxid)
{
    for (guint i = 0; i < scan->lives->len; i++) {
        const struct life *life = &g_array_index(scan->lives, struct life, i);
        bool is_it = life->client == NO_INDEX ? life->group == group && life->place == place : life->client == node;
        if (is_it && life->opened <= zxid && life->closed > zxid) {
            return true;
        }
    }
    return false;
}

static void check_view(const struct scan *scan, const struct group *group, int64_t index)
{
    const struct observation_row *row = observation_at(scan->history, index);
    struct report *report = report_of(scan);
    report->checked++;
    for (int i = 0; i < MEMBERS_MAX; i++) {
        int32_t node = group->members[i].node;
        bool is_shown = (row->observation.value[1] >> i & 1) != 0;
        if (!is_shown || node == NO_INDEX ||
            could_be_there(scan, row->observation.value[0], i, node, row->observation.value[2]) ||
            !report_violation(report, "dead-member-seen")) {
            continue;
        }
        finding_summary(report->finding, "A client saw a group member whose session had ended.");
        finding_observation(report->finding, row, "takes %s as a member in the state of zxid %s",
                            finding_name(report->finding, node),
                            finding_zxid(report->finding, row->observation.value[2]));
        finding_allowed(report->finding, "every member has an open session at that zxid");
        finding_seen(report->finding, "this one had none");
    }
}

/* ---- what becomes of views ----------------------------------------------------------------------------------------- */

static void report_wrong(const struct scan *scan, const struct member *viewer, const struct member *other, int64_t from,
                         int64_t until)
{
    struct report *report = report_of(scan);
    if (!report_violation(report, "view-not-converged")) {
        return;
    }
    finding_summary(report->finding, "A member's view of the group never caught up with the actual members.");
    finding_observation(report->finding, observation_at(scan->history, viewer->view_row),
                        "looked at the group for the last time");
    finding_seen(report->finding, "from %s to %s%s%s%s", finding_bound(report->finding, from),
                 finding_bound(report->finding, until), other->is_living ? " it misses " : " it shows ",
                 finding_name(report->finding, other->node), other->is_living ? "" : ", which is not a member");
    finding_allowed(report->finding, "the view soon shows the actual members while everything is up and connected");
}

/* Called whenever members or views of a group change, before and after. */
static void update_wrong(const struct scan *scan, struct group *group, struct member *viewer, int64_t now)
{
    const struct run_info *run = &scan->history->record->run;
    int64_t bound = run->available_within_ns > 0 ? run->available_within_ns : CONVERGED_NS;
    for (int i = 0; i < MEMBERS_MAX; i++) {
        const struct member *other = &group->members[i];
        bool is_wrong = viewer->is_living && viewer->view_row != NO_INDEX && other->node != NO_INDEX &&
                        ((viewer->view >> i & 1) != 0) != other->is_living;
        int64_t from = viewer->wrong_from[i];
        if (from != RECORD_NEVER && scan->quiet_from_ns != RECORD_NEVER &&
            now - MAX(from, scan->quiet_from_ns) > bound) {
            report_wrong(scan, viewer, other, MAX(from, scan->quiet_from_ns), now);
            viewer->wrong_from[i] = RECORD_NEVER;
        }
        if (!is_wrong) {
            viewer->wrong_from[i] = RECORD_NEVER;
        } else if (viewer->wrong_from[i] == RECORD_NEVER) {
            viewer->wrong_from[i] = now;
        }
    }
}

static void update_all(const struct scan *scan, struct group *group, int64_t now)
{
    for (int i = 0; i < MEMBERS_MAX; i++) {
        if (group->members[i].node != NO_INDEX) {
            update_wrong(scan, group, &group->members[i], now);
        }
    }
}

/* ---- the walk ------------------------------------------------------------------------------------------------------ */

#define ABOUT_GROUPS KINDS(OBSERVE_GROUP_JOINED, OBSERVE_GROUP_LEFT, OBSERVE_GROUP_VIEWED)

/* Which node is which member of a group; false when there is no group at all. */
static bool find_members(struct scan *scan)
{
    bool found = false;
    EACH_OBSERVATION (row, scan->history->record, ABOUT_GROUPS, ANY_NODE, ANY_TIME) {
        if (row->observation.type == OBSERVE_GROUP_JOINED && row->observation.value[1] >= 0 &&
            row->observation.value[1] < MEMBERS_MAX) {
            group_at(scan, row->observation.value[0])->members[row->observation.value[1]].node = row->node;
        }
        found = true;
    }
    return found;
}

static struct member *member_of(struct group *group, int32_t node)
{
    for (int i = 0; i < MEMBERS_MAX; i++) {
        if (group->members[i].node == node) {
            return &group->members[i];
        }
    }
    return NULL;
}

static void look_at(struct scan *scan, int64_t index)
{
    const struct observation_row *row = observation_at(scan->history, index);
    struct group *group = group_at(scan, row->observation.value[0]);
    struct member *member = member_of(group, row->node);
    bool is_view = row->observation.type == OBSERVE_GROUP_VIEWED;
    if (is_view) {
        check_view(scan, group, index);
    }
    if (member == NULL) {
        return;
    }
    if (is_view) {
        update_wrong(scan, group, member, row->time_ns);
        member->view = row->observation.value[1];
        member->view_row = index;
        update_wrong(scan, group, member, row->time_ns);
    } else {
        update_all(scan, group, row->time_ns);
        member->is_living = row->observation.type == OBSERVE_GROUP_JOINED;
        member->view_row = NO_INDEX;
        update_all(scan, group, row->time_ns);
    }
}

static void process_ended(struct scan *scan, const struct fault_row *fault)
{
    if (!fault_ends_process(fault->kind)) {
        return;
    }
    for (guint i = 0; i < scan->groups->len; i++) {
        struct member *member = member_of(scan->groups->pdata[i], fault->node);
        if (member != NULL) {
            update_all(scan, scan->groups->pdata[i], fault->time_ns);
            member->is_living = false;
            update_all(scan, scan->groups->pdata[i], fault->time_ns);
        }
    }
}

static void walk(struct scan *scan)
{
    const struct record *record = scan->history->record;
    guint fault = 0;
    EACH_OBSERVATION (row, record, ABOUT_GROUPS, ANY_NODE, ANY_TIME) {
        for (; fault < record->faults->len; fault++) {
            const struct fault_row *next = &g_array_index(record->faults, struct fault_row, fault);
            if (next->seq > row->seq) {
                break;
            }
            process_ended(scan, next);
        }
        look_at(scan, index_of_observation(record, row));
    }
    for (; fault < record->faults->len; fault++) {
        process_ended(scan, &g_array_index(record->faults, struct fault_row, fault));
    }
    for (guint i = 0; i < scan->groups->len; i++) {
        update_all(scan, scan->groups->pdata[i], record->run.simulated_ns);
    }
}

void pass_members(struct history *history)
{
    struct scan scan = {
        .history = history,
        .quiet_from_ns = before_quiet_from(history),
        .lives = g_array_new(FALSE, FALSE, sizeof(struct life)),
        .groups = g_ptr_array_new_with_free_func(g_free),
    };
    if (find_members(&scan)) {
        find_lives(&scan);
        walk(&scan);
    }
    g_array_free(scan.lives, TRUE);
    g_ptr_array_free(scan.groups, TRUE);
}
