/* access.h -- Whether servers let clients do what the ACLs of the znodes allow, and nothing else: server-conformance. */
#ifndef CHECKER_PASSES_CLIENTS_ACCESS_H
#define CHECKER_PASSES_CLIENTS_ACCESS_H

#include "checker/history/history.h"

/* The list that a create or setACL asked for, as in sim/record/acl_text.h; null: everybody may do everything, or the record does not say. */
struct bytes access_asked(const struct history *history, int64_t operation);

/* An operation that was answered, when the specification is in the state in which the server looked at the ACL. */
void access_judge(struct history *history, int32_t operation);

/* The record lacks the ACLs of loaded znodes.  They are taken to be open unless a client authenticates. */
static inline bool access_has_unknown_lists(const struct history *history)
{
    return history->record->run.inherited_zxid != 0 && history->record->identities->len > 0 &&
           !history_has_strangers(history);
}

/* Servers tell whether they enforce ACLs only if they serve when the run ends. */
static inline bool access_may_be_enforced(const struct history *history)
{
    return history->enforces_acls || access_has_unknown_lists(history) ||
           (!history->knows_quotas && !history_has_strangers(history));
}

/* Returns the ACLs that each path has had, for access_may_hide().  It is called after the replay. */
GHashTable *access_lists_new(const struct history *history);

/* Whether the client of `operation` may lack READ on `path` at some time from zxid `from` to `until`.  A server then owes it no event. */
bool access_may_hide(const struct history *history, GHashTable *lists, int32_t operation, path_id path, zxid_t from,
                     zxid_t until);

#endif
