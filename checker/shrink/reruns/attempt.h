/* attempt.h -- Does this scenario break that guarantee in that way?  Asked of many candidates at once, each in a process of its own.
 *
 * A process that dies, or computes for longer than ATTEMPT_SECONDS_MAX, is a "no".
 */
#ifndef CHECKER_SHRINK_RERUNS_ATTEMPT_H
#define CHECKER_SHRINK_RERUNS_ATTEMPT_H

#include "sim/cmd/cli/command.h"

#define ATTEMPT_SECONDS_MAX 30
#define ATTEMPT_EXTERNAL_WEIGHT 20U /* an event of an external program takes about as long as so many others */

/* Runs and checks a scenario given as text, with what the options say (NULL: nothing); the record is emptied first.  False with an
 * error. */
bool attempt_run(const char *text, uint64_t seed, const struct run_options *options, struct record *record,
                 GError **error);

struct attempt {
    const char *signature;
    const struct run_options *options; /* besides what the texts say; NULL: none */
    unsigned jobs;
    int64_t until_us;        /* of g_get_monotonic_time(); 0: never */
    unsigned killed;         /* out: so many computed for too long */
    struct lasting *lasting; /* NULL: each attempt has a process of its own */
};

/* For a scenario with an external program: keeps the processes, and so the program, from one attempt to the next.
 * Each event then counts ATTEMPT_EXTERNAL_WEIGHT times. */
void attempt_keep_processes(struct attempt *attempt);
void attempt_end(struct attempt *attempt);

/* The index of the first that does, in order, -1 if none, -2 when the time is over.  `texts` are char *, `seeds` uint64_t.  Fills
 * `events` up to that index: of each run. */
int attempt_first(struct attempt *attempt, const GPtrArray *texts, const GArray *seeds, uint64_t *events);

#endif
