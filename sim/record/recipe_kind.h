/* recipe_kind.h -- How a record says which recipe a client follows (OBSERVE_RECIPE). */
#ifndef SIM_RECORD_RECIPE_KIND_H
#define SIM_RECORD_RECIPE_KIND_H

/* X(kind, name of the recipe).  Histories store these numbers and those of the variants, so add new ones last and
 * never change one. */
#define RECIPE_KINDS(X)                                                                                                \
    X(RECIPE_KIND_LOCK, "lock")                                                                                        \
    X(RECIPE_KIND_SIMPLE_LOCK, "simple-lock")                                                                          \
    X(RECIPE_KIND_SEMAPHORE, "semaphore")                                                                              \
    X(RECIPE_KIND_ELECTION, "election")                                                                                \
    X(RECIPE_KIND_GROUP, "group")                                                                                      \
    X(RECIPE_KIND_COUNTER, "shared-counter")                                                                           \
    X(RECIPE_KIND_QUEUE, "queue")                                                                                      \
    X(RECIPE_KIND_PRIORITY_QUEUE, "priority-queue")                                                                    \
    X(RECIPE_KIND_BARRIER, "barrier")                                                                                  \
    X(RECIPE_KIND_DOUBLE_BARRIER, "double-barrier")                                                                    \
    X(RECIPE_KIND_MASTER_WORKER, "master-worker")                                                                      \
    X(RECIPE_KIND_CONFIGURATION, "configuration")                                                                      \
    X(RECIPE_KIND_LETTERBOX, "letterbox")                                                                              \
    X(RECIPE_KIND_CACHE, "cache")                                                                                      \
    X(RECIPE_KIND_COMMIT, "two-phase-commit")

#define MEMBER(kind, name) kind,
enum recipe_kind { RECIPE_KINDS(MEMBER) RECIPE_KIND_COUNT };
#undef MEMBER

static inline const char *recipe_kind_name(enum recipe_kind kind)
{
#define NAME(kind, name) name,
    static const char *const names[] = {RECIPE_KINDS(NAME)};
#undef NAME
    return names[kind];
}

#endif
