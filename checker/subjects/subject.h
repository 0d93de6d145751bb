/* subject.h -- What a finding is about.  Its picture shows the life of that thing. */
#ifndef CHECKER_SUBJECTS_SUBJECT_H
#define CHECKER_SUBJECTS_SUBJECT_H

#include "checker/finding.h"
#include "checker/subjects/effects.h"

enum subject_kind {
    SUBJECT_NONE, /* of atomic commit and own protocols, or the finding names nothing */
    SUBJECT_ZNODE,
    SUBJECT_TRANSACTION,
    SUBJECT_SESSION,
    SUBJECT_WAIT,
};

struct subject {
    enum subject_kind kind;
    char *path; /* of a znode, in a new string; otherwise NULL */
    int64_t id; /* the zxid or the session; otherwise 0 */
};

struct subject subject_find(const struct finding *finding, const struct effects *effects);

/* When the last phase of its wait ends; -1 if it cites no phases. */
int64_t subject_wait_end_ns(const struct finding *finding);

/* The middle of its wait's longest phase, or of the whole wait if no phases are known; 0 if it has no wait. */
int64_t subject_amid_wait_ns(const struct finding *finding);

/* The last time that the finding names.  A query's sentence may speak of a later one than the rows that it cites. */
int64_t subject_last_ns(const struct finding *finding);

/* A sentence on what clients could suffer, if the finding itself speaks only of servers; otherwise NULL. */
const char *subject_risk(const struct finding *finding);

/* The step of the known bug that explains the finding, or NULL. */
const struct evidence *subject_bug_step(const struct finding *finding);

#endif
