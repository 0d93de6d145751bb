/* Watches: watch-before-state, watch-exactly-once, no-lost-watch; and monotonic-reads, as far as it is about events.
 *
 * For every session the pass follows, in the order of the client's own experience, which watches are set (by answers) and which
 * are used up (by events).  A watch set by an answer with zxid R is due at the first transaction after R that touches what it
 * watches; the replay has listed those.
 *
 *   table     set by                          touched by
 *   data      exists, getData                 create, delete, setData of the path
 *   children  getChildren                     create, delete of a child; delete of the path
 *
 * When the watch is due at zxid z and an answer with zxid >= z reaches the client, the event must have reached it before; if it
 * comes later, it broke watch-before-state; if it never comes, the watch was lost.  The end of the run counts as such an answer (idle.h).  On a new connection the client sets
 * its watches again and learns of what it missed before any answer, with one documented gap: a znode that was created and deleted
 * again while an exists watch on its absence was away is never heard of.  A client library that sets none again says so with an event
 * of type EVENT_NONE (sim/record/tap/wire_tap.h).  With a path, that event says that a watch there is uncertain: no event
 * is owed, and one more is allowed.
 *
 * A server sends no event about a znode that the client may not read, so none is due then.
 *
 * What a client watched at a server that served reads only, it goes on watching in its next session: an event there may
 * be for one of those.
 *
 * Standing watches, those of addWatch, are standing.c's; an event may be for one of them, for one of these, or for both.
 */
#include <string.h>

#include "checker/history/explain.h"
#include "checker/passes/clients/access.h"
#include "checker/passes/clients/idle.h"
#include "checker/passes/clients/standing.h"
#include "protocol/flaw.h"
#include "protocol/node.h"
#include "protocol/tree/path.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"

struct watch {
    path_id path;
    enum watch_table table;
    bool set;
    bool on_absence; /* by exists on a missing znode */
    bool given_up;   /* checkWatches: the server has it still, the client may have others; nothing is owed any more */
    zxid_t since;    /* zxid of the answer that set it */
    int32_t reply;   /* of the session, relative to its first */
};

struct watched_path {
    struct watch tables[2];
    uint32_t uncertain;            /* watches that may each explain one event */
    uint64_t second_deleted_until; /* a second NodeDeleted is allowed before the answer with this number */
};

struct follower {
    struct history *history;
    const struct session_index *session;
    struct standing *standing;
    const struct reply *replies;
    size_t reply_count;
    struct reply end;    /* of the run, as if it were an answer */
    GHashTable *by_path; /* path -> index + 1 into paths */
    GArray *paths;       /* struct watched_path */
    GHashTable *lists;   /* access_lists_new(); NULL until an event is missing */
    zxid_t last_event;
    int32_t last_event_row;
    bool shows_forgotten_events;
    bool dates_events; /* an event without a zxid counts as one of the first change that could fire its watch */
};

/* ---- when a watch had to be heard of ------------------------------------------------------------------------------- */

static const struct reply *reply_at(const struct follower *follower, size_t number)
{
    bool is_end = number == follower->session->reply_end - follower->session->reply_start;
    return is_end ? &follower->end : &follower->replies[number];
}

/* The first reply after number `after` whose header shows `zxid` or more; reply_count if there is none. */
static size_t reply_showing(const struct follower *follower, size_t after, zxid_t zxid)
{
    size_t low = after + 1;
    size_t high = follower->reply_count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (reply_at(follower, middle)->zxid_max < zxid) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

struct due {
    const struct touch *touch;
    size_t shown; /* the number of the reply that shows it */
};

/* The first touch that the client must have heard of, and the reply that shows it; false if there is no such reply. */
static bool find_due(const struct follower *follower, struct watch watch, struct due *due)
{
    size_t reply = (size_t)watch.reply;
    for (;;) {
        due->touch = history_touch_after(follower->history, watch.path, watch.table, watch.since);
        if (due->touch == NULL) {
            return false;
        }
        due->shown = reply_showing(follower, reply, due->touch->zxid);
        if (due->shown >= follower->reply_count) {
            return false;
        }
        const struct reply *found = reply_at(follower, due->shown);
        bool reconnected = found->connection != reply_at(follower, due->shown - 1)->connection;
        if (watch.on_absence && reconnected && follower->history->is_silent) {
            return false; /* somebody may have removed it again */
        }
        if (!watch.on_absence || !reconnected || !history_lacks_znode(follower->history, watch.path, found->zxid)) {
            return true;
        }
        /* the gap: created and deleted while away; the watch is set anew */
        watch.since = found->zxid;
        reply = due->shown;
    }
}

/* A server that finds the change when the client sets its watches again goes by the ACL of that later time. */
static bool may_be_hidden(struct follower *follower, const struct watch *watch, const struct due *due)
{
    const struct history *history = follower->history;
    if (!access_may_be_enforced(history)) {
        return false;
    }
    if (follower->lists == NULL) {
        follower->lists = access_lists_new(history);
    }
    const struct reply *shown = reply_at(follower, due->shown);
    bool reconnected = shown->connection != reply_at(follower, due->shown - 1)->connection;
    int32_t operation = follower->replies[watch->reply].operation;
    return access_may_hide(history, follower->lists, operation, history->paths[operation], due->touch->zxid,
                           reconnected ? shown->zxid_max : due->touch->zxid);
}

static const char *table_name(enum watch_table table)
{
    return table == WATCH_TABLE_DATA ? "the znode" : "its children";
}

static void explain_due(const struct follower *follower, struct finding *finding, const struct watch *watch,
                        const struct due *due)
{
    const struct history *history = follower->history;
    finding_operation(finding, follower->replies[watch->reply].operation);
    size_t at = history_position(history, due->touch->zxid, 0);
    struct bytes name = spec_path(history->spec, watch->path);
    finding_detail(finding, "transaction %s changes %s of %.*s", finding_zxid(finding, due->touch->zxid),
                   table_name(watch->table), name.length, (const char *)name.data);
    finding_introduce(finding);
    if (at > 0 && change_at(history, at - 1)->operation != NO_INDEX) {
        finding_operation(finding, change_at(history, at - 1)->operation);
        finding_remark(finding, "this should fire the watch");
    }
    const struct reply *shown = reply_at(follower, due->shown);
    if (shown == &follower->end) {
        finding_blame(finding, "the watch's event never comes");
        finding_allowed(finding, "the event reaches the client soon after its server has applied the change");
        return;
    }
    finding_detail(finding, "this answer already shows the change");
    finding_introduce(finding);
    finding_operation(finding, shown->operation);
    finding_blame(finding, "shows a later state, but no event came");
    finding_allowed(finding, "the event reaches the client before that answer");
}

static void judge_end(struct follower *follower, const struct watch *watch)
{
    struct report *report = &follower->history->reports[GUARANTEE_NO_LOST_WATCH];
    report->checked++;
    struct due due;
    if (!find_due(follower, *watch, &due)) {
        return;
    }
    const struct reply *shown = reply_at(follower, due.shown);
    bool is_end = shown == &follower->end;
    /* the session's own last act: its connection closes with the answer */
    if (!is_end && operation_at(follower->history, shown->operation)->opcode == OP_CLOSE_SESSION) {
        return;
    }
    if (!may_be_hidden(follower, watch, &due) && report_violation(report, "lost-event")) {
        finding_summary(report->finding, "A client set a watch, and the change happened, but the event never came.");
        explain_due(follower, report->finding, watch, &due);
        finding_seen(report->finding, "%s",
                     is_end ? "no event, though the client stayed connected" : "no event before the session ended");
        report->finding->harm_ns = report->record->run.simulated_ns; /* until then it could have come */
    }
}

static void judge_event(struct follower *follower, const struct watch *watch, const struct event_row *event)
{
    struct report *report = &follower->history->reports[GUARANTEE_WATCH_BEFORE_STATE];
    follower->history->reports[GUARANTEE_NO_LOST_WATCH].checked++;
    report->checked++;
    struct due due;
    if (!find_due(follower, *watch, &due) || event->seq < follower->replies[due.shown].seq) {
        return;
    }
    if (!may_be_hidden(follower, watch, &due) && report_violation(report, "late-event")) {
        finding_summary(report->finding, "A client saw a change before it got the event from its watch.");
        explain_due(follower, report->finding, watch, &due);
        finding_seen(report->finding, "the watch fired only later");
        finding_event(report->finding, event);
        finding_blame(report->finding, "comes too late");
    }
}

/* ---- following one session ----------------------------------------------------------------------------------------- */

static struct watched_path *watched_path_of(struct follower *follower, path_id path, bool make)
{
    guint index = GPOINTER_TO_UINT(g_hash_table_lookup(follower->by_path, GINT_TO_POINTER(path)));
    if (index == 0 && make) {
        struct watched_path fresh = {.second_deleted_until = 0};
        g_array_append_val(follower->paths, fresh);
        index = follower->paths->len;
        g_hash_table_insert(follower->by_path, GINT_TO_POINTER(path), GUINT_TO_POINTER(index));
    }
    return index == 0 ? NULL : &g_array_index(follower->paths, struct watched_path, index - 1);
}

/* What was due before counts. */
static void give_up(struct follower *follower, struct watch *watch)
{
    if (watch->set && !watch->given_up) {
        judge_end(follower, watch);
    }
}

static void remove_watches(struct follower *follower, const struct operation_row *row, path_id path, size_t number)
{
    size_t all = follower->reply_count;
    int32_t watcher_type = row->flags;
    struct watched_path *watched = watched_path_of(follower, path, false);
    follower->reply_count = number;
    for (enum watch_table table = WATCH_TABLE_DATA; watched != NULL && table <= WATCH_TABLE_CHILDREN; table++) {
        int32_t type = table == WATCH_TABLE_DATA ? WATCHER_DATA : WATCHER_CHILDREN;
        struct watch *watch = &watched->tables[table];
        if (watcher_type == WATCHER_ANY || watcher_type == type) {
            give_up(follower, watch);
            watch->given_up = true;
            watch->set = watch->set && row->opcode == OP_CHECK_WATCHES;
        }
    }
    follower->reply_count = all;
}

/* Real client libraries do not tell their next server of events.  That is the flaw forget-events, which a program
 * cannot mend, so it is reported only if the user asks for it. */
static bool has_forgotten_event(const struct follower *follower, uint64_t seq)
{
    const struct history *history = follower->history;
    if (history->streams[follower->session->client] == 0 || follower->shows_forgotten_events) {
        return false;
    }
    uint64_t event_seq = g_array_index(history->record->events, struct event_row, follower->last_event_row).seq;
    for (size_t i = follower->session->state_start; i < follower->session->state_end; i++) {
        uint64_t moved = g_array_index(history->record->sessions, struct session_row, history->session_states[i]).seq;
        if (moved > event_seq && moved < seq) {
            return true;
        }
    }
    return false;
}

/* A client that was told of a change has seen it.  Not every event says which transaction it is about. */
static void judge_read(const struct follower *follower, const struct reply *reply, const struct operation_row *row)
{
    struct report *report = &follower->history->reports[GUARANTEE_MONOTONIC_READS];
    if (operation_is_write(row) || reply->zxid <= 0 || reply->zxid >= follower->last_event ||
        has_forgotten_event(follower, reply->seq) || !report_violation(report, "read-older-than-event")) {
        return;
    }
    finding_summary(report->finding, "A session saw the state before a change that an event had told it of.");
    finding_event(report->finding,
                  &g_array_index(follower->history->record->events, struct event_row, follower->last_event_row));
    finding_operation(report->finding, reply->operation);
    finding_blame(report->finding, "shows the state before the event");
    finding_allowed(report->finding, "zxid %s or higher", finding_zxid(report->finding, follower->last_event));
    finding_seen(report->finding, "%s", finding_zxid(report->finding, reply->zxid));
}

static void follow_reply(struct follower *follower, size_t number)
{
    const struct reply *reply = &follower->replies[number];
    const struct operation_row *row = operation_at(follower->history, reply->operation);
    if (number + HISTORY_FORESIGHT < follower->reply_count) {
        fetch(operation_at(follower->history, reply[HISTORY_FORESIGHT].operation), CACHE_LINE);
    }
    judge_read(follower, reply, row);
    if ((row->opcode == OP_REMOVE_WATCHES || row->opcode == OP_CHECK_WATCHES) && row->outcome == OUTCOME_OK) {
        remove_watches(follower, row, follower->history->paths[reply->operation], number);
    }
    if (!row->watch) {
        return;
    }
    bool absent = row->opcode == OP_EXISTS && row->outcome == OUTCOME_FAILED && row->error == ZNONODE;
    if (row->outcome != OUTCOME_OK && !absent) {
        return;
    }
    bool lists = row->opcode == OP_GET_CHILDREN || row->opcode == OP_GET_CHILDREN2;
    path_id path = follower->history->paths[reply->operation];
    enum watch_table table = lists ? WATCH_TABLE_CHILDREN : WATCH_TABLE_DATA;
    struct watch *watch = &watched_path_of(follower, path, true)->tables[table];
    if (!watch->set || watch->given_up) {
        /* An answer without a zxid, which order.c reports, does not say from when on changes are due. */
        bool is_undated = reply->zxid < 0;
        *watch = (struct watch){
            path, table, true, absent, is_undated, is_undated ? reply->zxid_max : reply->zxid, (int32_t)number};
    }
}

/* Where servers are silent, it may tell of a transaction that the record lacks: of one up to the next answer. */
static bool may_be_unseen(const struct follower *follower, zxid_t since, size_t replies_seen)
{
    const struct history *history = follower->history;
    return history->is_silent && (history->unseen_until > since || replies_seen == follower->reply_count);
}

static void report_unasked(struct follower *follower, const struct event_row *event, const char *why)
{
    struct report *report = &follower->history->reports[GUARANTEE_WATCH_EXACTLY_ONCE];
    if (!follower->session->inherits_watches && report_violation(report, "event-without-watch")) {
        finding_summary(report->finding, "A client got an event for which it had set no watch.");
        finding_event(report->finding, event);
        finding_blame(report->finding, why);
        finding_allowed(report->finding, "each watch triggers one event");
        finding_seen(report->finding, "%s", why);
    }
}

/* A change that is proposed after the event is no reason for it. */
static bool was_touched(const struct history *history, const struct watch *watch, const struct event_row *event)
{
    const struct touch *touch = history_touch_after(history, watch->path, watch->table, watch->since);
    return touch != NULL && !history_proposed_after(history, touch->zxid, event->seq);
}

/* A new leader puts a configuration into force that it has written down, even if no log has the transaction (Leader.lead).  Its znode
 * then gets that version as its mzxid (ZKDatabase.initConfigInZKDatabase), which fires a watch that is set again. */
static bool was_reconfigured(const struct history *history, const struct watch *watch, const struct event_row *event)
{
    if (event->type != EVENT_NODE_DATA_CHANGED ||
        !bytes_equal(spec_path(history->spec, watch->path), bytes_of(PATH_CONFIG))) {
        return false;
    }
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_MEMBERSHIP), ANY_NODE, ANY_TIME) {
        zxid_t version = row->observation.value[0];
        if (zxid_counter(version) != 0 && version > watch->since) {
            return row->seq < event->seq;
        }
    }
    return false;
}

static bool reaches(int32_t event_type, enum watch_table table)
{
    return event_type == EVENT_NODE_DELETED ||
           (event_type == EVENT_NODE_CHILDREN_CHANGED) == (table == WATCH_TABLE_CHILDREN);
}

/* The client has heard of one of the changes that fire these watches, so at least of the earliest. */
static void date_event(struct follower *follower, const struct watched_path *watched, int32_t row)
{
    int32_t type = g_array_index(follower->history->record->events, struct event_row, row).type;
    zxid_t earliest = 0;
    for (enum watch_table table = WATCH_TABLE_DATA; table <= WATCH_TABLE_CHILDREN; table++) {
        const struct watch *watch = &watched->tables[table];
        const struct touch *touch = watch->set && reaches(type, table)
                                        ? history_touch_after(follower->history, watch->path, table, watch->since)
                                        : NULL;
        earliest = touch != NULL && (earliest == 0 || touch->zxid < earliest) ? touch->zxid : earliest;
    }
    if (earliest > follower->last_event) {
        follower->last_event = earliest;
        follower->last_event_row = row;
    }
}

static bool use_uncertain(struct watched_path *watched)
{
    if (watched->uncertain == 0) {
        return false;
    }
    watched->uncertain--;
    return true;
}

/* Uses up what the event uses up; true if anything was. */
static bool use_up(struct follower *follower, struct watched_path *watched, const struct event_row *event,
                   size_t replies_seen, bool is_told)
{
    bool used = false;
    bool both = watched->tables[0].set && watched->tables[1].set && event->type == EVENT_NODE_DELETED;
    bool touched = false;
    for (enum watch_table table = WATCH_TABLE_DATA; table <= WATCH_TABLE_CHILDREN; table++) {
        struct watch *watch = &watched->tables[table];
        if (!reaches(event->type, table) || !watch->set) {
            continue;
        }
        used = true;
        touched = touched || was_touched(follower->history, watch, event) ||
                  was_reconfigured(follower->history, watch, event) ||
                  may_be_unseen(follower, watch->since, replies_seen);
        if (!watch->given_up) {
            judge_event(follower, watch, event);
        }
        watch->set = false;
    }
    if (used && !touched && !is_told && !use_uncertain(watched)) {
        report_unasked(follower, event, "nothing that the watch covers changed after it was set");
    }
    if (both) {
        /* re-registration looks at data and child watches one after the other: one NodeDeleted for each */
        watched->second_deleted_until = replies_seen + 1;
    }
    return used;
}

/* `is_told`: a standing watch accounts for it. */
static void follow_event(struct follower *follower, int32_t row, size_t replies_seen, bool is_told)
{
    const struct history *history = follower->history;
    const struct event_row *event = &g_array_index(history->record->events, struct event_row, row);
    if (event->type < EVENT_NODE_CREATED || event->type > EVENT_NODE_CHILDREN_CHANGED) {
        return;
    }
    follower->history->reports[GUARANTEE_WATCH_EXACTLY_ONCE].checked++;
    struct report *order = &follower->history->reports[GUARANTEE_WATCH_BEFORE_STATE];
    if (event->zxid > 0 && event->zxid < follower->last_event && !has_forgotten_event(follower, event->seq) &&
        report_violation(order, "events-reordered")) {
        finding_summary(order->finding, "A client got two events in the wrong order.");
        finding_event(order->finding,
                      &g_array_index(history->record->events, struct event_row, follower->last_event_row));
        finding_event(order->finding, event);
        finding_blame(order->finding, "is about an earlier change");
    }
    if (event->zxid > 0) {
        follower->last_event = event->zxid;
        follower->last_event_row = row;
    }
    path_id path = history->event_paths[row];
    struct watched_path *watched = watched_path_of(follower, path, false);
    bool covers = standing_covers(follower->standing, path);
    is_told = is_told || (covers && history->is_silent);
    if (watched == NULL && !is_told) {
        report_unasked(follower, event,
                       covers ? "the persistent watch had already reported every change"
                              : "this client never watched that path");
    }
    if (watched == NULL) {
        return;
    }
    if (follower->dates_events && !covers) {
        date_event(follower, watched, row);
    }
    bool second = event->type == EVENT_NODE_DELETED && watched->second_deleted_until == replies_seen + 1;
    if (!use_up(follower, watched, event, replies_seen, is_told) && !second && !is_told && !use_uncertain(watched)) {
        report_unasked(follower, event, "an earlier event had already used up the watch");
    }
}

/* What is not set cannot be lost.  What the client had been shown before counts. */
static void give_up_path(struct follower *follower, struct watched_path *watched, size_t replies_seen)
{
    size_t all = follower->reply_count;
    follower->reply_count = replies_seen;
    for (enum watch_table table = WATCH_TABLE_DATA; table <= WATCH_TABLE_CHILDREN; table++) {
        give_up(follower, &watched->tables[table]);
        watched->tables[table].given_up = true;
    }
    follower->reply_count = all;
}

/* The client came back to its session without setting its watches again, so it has none. */
static void forget_watches(struct follower *follower, size_t replies_seen)
{
    for (guint i = 0; i < follower->paths->len; i++) {
        struct watched_path *watched = &g_array_index(follower->paths, struct watched_path, i);
        give_up_path(follower, watched, replies_seen);
        watched->tables[WATCH_TABLE_DATA].set = false;
        watched->tables[WATCH_TABLE_CHILDREN].set = false;
        watched->uncertain = 0;
    }
}

static void follow_reconnection(struct follower *follower, int32_t row, size_t replies_seen)
{
    if (g_array_index(follower->history->record->events, struct event_row, row).path.length <= 0) {
        forget_watches(follower, replies_seen);
        return;
    }
    struct watched_path *watched = watched_path_of(follower, follower->history->event_paths[row], true);
    give_up_path(follower, watched, replies_seen);
    watched->uncertain++;
}

/* The end of the run as an answer. */
static struct reply end_of(const struct history *history, const struct session_index *session)
{
    struct reply end = {.zxid = session->heard_until, .operation = NO_INDEX, .seq = UINT64_MAX};
    for (size_t i = session->state_start; i < session->state_end; i++) {
        const struct session_row *row =
            &g_array_index(history->record->sessions, struct session_row, history->session_states[i]);
        end.connection += row->state == SESSION_CONNECTED;
    }
    zxid_t seen = session->reply_start == session->reply_end ? 0 : history->replies[session->reply_end - 1].zxid_max;
    end.zxid_max = MAX(seen, end.zxid);
    return end;
}

static void follow_session(struct follower *follower)
{
    const struct history *history = follower->history;
    const struct session_index *session = follower->session;
    size_t reply = 0;
    standing_follow(follower->standing, session);
    for (size_t i = session->event_start; i < session->event_end; i++) {
        int32_t row = history->session_events[i];
        uint64_t seq = g_array_index(history->record->events, struct event_row, row).seq;
        while (reply < follower->reply_count && follower->replies[reply].seq < seq) {
            follow_reply(follower, reply++);
        }
        if (g_array_index(history->record->events, struct event_row, row).type == EVENT_NONE) {
            follow_reconnection(follower, row, reply);
        } else {
            follow_event(follower, row, reply, standing_told(follower->standing, i - session->event_start));
        }
    }
    while (reply < follower->reply_count) {
        follow_reply(follower, reply++);
    }
    follower->end = end_of(history, session);
    forget_watches(follower, follower->reply_count + (session->heard_until != 0 ? 1 : 0));
}

/* No event of 3.8 has a zxid, so a repaired client of 3.8 may go back behind one.  In a run with Apache's bug, the user asks to see it. */
static bool shows_forgotten_events(const struct history *history)
{
    g_autofree char *flaws = record_copy(history->record, history->record->run.flaws);
    return strstr(flaws, flaw_info(FLAW_FORGET_EVENTS)->name) != NULL;
}

void pass_watches(struct history *history)
{
    if (history->watching->len == 0 && history->record->events->len == 0) {
        return;
    }
    history_note_idle_clients(history);
    struct follower follower = {
        .history = history,
        .standing = standing_new(history),
        .shows_forgotten_events = shows_forgotten_events(history),
        .dates_events = history->release == 8 && shows_forgotten_events(history),
        .by_path = g_hash_table_new(NULL, NULL),
        .paths = g_array_new(FALSE, FALSE, sizeof(struct watched_path)),
    };
    for (guint s = 0; s < history->sessions->len; s++) {
        follower.session = &g_array_index(history->sessions, struct session_index, s);
        follower.replies = history->replies + follower.session->reply_start;
        follower.reply_count = follower.session->reply_end - follower.session->reply_start;
        follower.last_event = 0;
        follow_session(&follower);
        g_hash_table_remove_all(follower.by_path);
        g_array_set_size(follower.paths, 0);
    }
    g_clear_pointer(&follower.lists, g_hash_table_destroy);
    standing_free(follower.standing);
    g_hash_table_destroy(follower.by_path);
    g_array_free(follower.paths, TRUE);
}
