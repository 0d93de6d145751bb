/* life_text.h -- Sentences on how a znode or a session has come to be as it is. */
#ifndef CHECKER_EXPLANATIONS_LIFE_TEXT_H
#define CHECKER_EXPLANATIONS_LIFE_TEXT_H

#include "checker/subjects/lives.h"

/* Appends sentences, each after a space, on what has last happened to the znode, which `exists` in the end or not. */
void znode_add_life(GString *out, const struct record *record, const struct znode_life *life, const char *path,
                    bool exists);

/* The same for the last create of it that began before that time, and did not succeed. */
void znode_add_failed_create(GString *out, const struct record *record, const char *path, int64_t until_ns);

/* The same for who ended the session; nothing if the record does not tell.  A former leader may expire it in vain,
 * so `applied_ns` says when the end took effect.  With 0, the first expiry counts. */
void session_add_end(GString *out, const struct record *record, int64_t session, int64_t applied_ns);

/* Adds a line on the first setData without a version that overwrote what another client had written since its own
 * client's read.  It also cites the three calls. */
void znode_cite_lost_update(struct finding *finding, const char *path, int64_t until_ns);

#endif
