/* belief.h -- The state that a node believes it is in, according to its last observations.  Diagrams and pages show
 * it.
 *
 * All protocols share the same looks, so that a drawing needs one colour for each.  Only the host knows that a node
 * is paused or down.
 */
#ifndef PROTOCOL_BELIEF_H
#define PROTOCOL_BELIEF_H

#include "protocol/observation.h"

/* X(look, name) */
#define LOOKS(X)                                                                                                       \
    X(LOOK_USUAL, "usual") /* runs; a server looks for a leader */                                                     \
    X(LOOK_FOLLOWS, "follows")                                                                                         \
    X(LOOK_LEADS, "leads")                                                                                             \
    X(LOOK_HOLDS, "holds")                                                                                             \
    X(LOOK_UNCERTAIN, "uncertain")                                                                                     \
    X(LOOK_PREPARED, "prepared")                                                                                       \
    X(LOOK_COMMITTED, "committed")                                                                                     \
    X(LOOK_ABORTED, "aborted")                                                                                         \
    X(LOOK_PAUSED, "paused")                                                                                           \
    X(LOOK_DOWN, "down")

#define MEMBER(member, ...) member,
enum look { LOOKS(MEMBER) LOOK_COUNT };
#undef MEMBER

struct belief {
    enum look look;
    const char *role;      /* "uncertain: voted yes"; NULL: nothing that the look does not say */
    const char *utterance; /* "votes yes", for a label; NULL: the observation's name will do */
    bool is_about_waiting; /* then nothing else changes but */
    int64_t waits_for;     /* a mask of the servers or sites without which it cannot go on; 0: none */
};

const char *look_name(enum look look);

/* Returns false if the observation does not change the belief. */
bool belief_after(const struct observation *said, struct belief *belief);

#endif
