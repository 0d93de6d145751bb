/* outage_cause.h -- Why nobody was answered: the obstacles (obstacle.h) that account for an outage, or none. */
#ifndef CHECKER_EXPLANATIONS_OUTAGE_CAUSE_H
#define CHECKER_EXPLANATIONS_OUTAGE_CAUSE_H

#include "checker/explanations/obstacle.h"

struct outage_phase {
    int64_t from_ns, until_ns;
    char *text;
    struct exit_quote quote;
    gsize first_clause; /* as in struct obstacle */
};

struct outage_causes {
    const char *name;       /* of the cause that lasted longest; docs/reference/json.md lists them */
    GArray *nodes;          /* guint: those that it blames */
    bool is_disturbed;      /* a fault or an election went on, which need not be the cause */
    char *explanation;      /* all that lasted for a good part of the outage, in their order */
    struct timeout timeout; /* that the longest cause waited for */
    GArray *phases;         /* struct outage_phase, in their order and without the briefest */
};

struct outage_causes *outage_causes_new(const struct record *record, const struct outage *outage);

/* Why a server that is up serves nobody in that time: its searches for a leader, and what came of each. */
struct outage_causes *outage_causes_of_server(const struct record *record, int32_t server, struct period period);

void outage_causes_free(struct outage_causes *causes);

#endif
