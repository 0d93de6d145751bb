/* electorate.h -- Who votes, and which servers together are a quorum, as servers tell it (OBSERVE_MEMBERSHIP, OBSERVE_SEAT).
 *
 * In force is the latest configuration that any server has told: the first one to tell it is the leader that has committed it.  Before that, it is
 * that of the settings: all servers that are no observers.  Bit k of a set is server k.
 * Where servers have lists of their own (OBSERVE_SERVER_LIST), each counts by its list.
 */
#ifndef CHECKER_HISTORY_ELECTORATE_H
#define CHECKER_HISTORY_ELECTORATE_H

#include "protocol/server/reconfig/hierarchy.h"
#include "sim/record/record.h"

#define ELECTORATE_LISTS 32

struct electorate {
    int64_t version;
    uint64_t voters;
    uint32_t count; /* of voters, those that do not run included */
    bool is_hierarchical;
    struct hierarchy hierarchy;
    int32_t teller; /* whose next observations are seats */
    int64_t seats_due;
    bool has_lists;                   /* `voters` are then those of all lists together */
    uint32_t lists[ELECTORATE_LISTS]; /* by server: the voters with which it last started */
    uint64_t misnamed;                /* those that use the id of another server */
    const struct record *record;
};

void electorate_init(struct electorate *electorate, const struct record *record);

/* True: from this observation on another configuration is known. */
bool electorate_hear(struct electorate *electorate, const struct observation_row *row);

/* Where lists differ, they have to be a quorum by the list of each voter among them. */
bool electorate_holds(const struct electorate *electorate, uint64_t servers);

/* Whether one server takes them for a quorum. */
bool electorate_holds_for(const struct electorate *electorate, int64_t server, uint64_t servers);

/* Whether these servers have one list, and each has its own id. */
bool electorate_agrees(const struct electorate *electorate, uint64_t servers);

/* Whether any server was configured on its own. */
bool electorate_is_configured(const struct record *record);

/* A server that serves in an epoch has dropped every configuration that an earlier epoch only proposed.  Returns that
 * epoch after one more observation of the server.  It is 0 again when the server reads its disk, where a power loss may
 * have brought back a deleted file, and when it begins to take over what another leader has. */
int64_t electorate_settled_epoch(int64_t before, const struct observation *said);

static inline uint64_t electorate_bit(const struct node_row *node)
{
    return node->is_server && node->server >= 0 && node->server < 64 ? UINT64_C(1) << node->server : 0;
}

#endif
