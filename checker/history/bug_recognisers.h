/* bug_recognisers.h -- What bug_steps.c and bug_requests.c share. */
#ifndef CHECKER_HISTORY_BUG_RECOGNISERS_H
#define CHECKER_HISTORY_BUG_RECOGNISERS_H

#include "checker/history/bug_steps.h"

typedef void bug_recogniser(struct marking *at, const struct marked_server *server, const struct observation_row *row);

bug_recogniser bug_replaced_container;
bug_recogniser bug_stale_child_count;
bug_recogniser bug_dropped_request;
bug_recogniser bug_answer_after_move;
bug_recogniser bug_returned_session;
bug_recogniser bug_closing_connection;
bug_recogniser bug_zk_4466;
bug_recogniser bug_zk_4537;

static inline struct bug_harm fails(enum harm_kind kind, enum precedence precedence, const struct observation_row *row,
                                    const char *check)
{
    return (struct bug_harm){kind, precedence, row->node, check, 0, 0, PATH_NONE};
}

static inline struct bug_harm only(zxid_t zxid, struct bug_harm harm)
{
    return (struct bug_harm){harm.kind, harm.precedence, harm.server, harm.check, zxid - 1, zxid, harm.path};
}

static inline void mark(struct marking *at, struct bug_harm harm, const struct observation_row *row, const char *words)
{
    int64_t release = at->servers[row->node].release, until_ns = harm.kind == HARMS_STEP ? at->now_ns : RECORD_NEVER;
    if (release != 0 && known_bug_is_in(at->bug, release) && harm.server >= 0) {
        g_array_append_vals(at->marks, &(struct bug_mark){at->bug, harm, row, at->now_ns, until_ns, .words = words}, 1);
    }
}

#endif
