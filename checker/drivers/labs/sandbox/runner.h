/* runner.h -- A confined process (confine.h) that compiles or runs a student's code, as its judge sees it.
 *
 * Whenever the judge waits for it, the judge also adds up the CPU time of the runner and of all its descendants.  It
 * stops them when the submission's time is used up, or when they all sleep although it waits for them.  A process that
 * waits for a processor does not sleep, so a busy machine stops nobody.
 */
#ifndef CHECKER_DRIVERS_LABS_SANDBOX_RUNNER_H
#define CHECKER_DRIVERS_LABS_SANDBOX_RUNNER_H

#include "checker/drivers/labs/sandbox/confine.h"
#include "sim/plugin/remote/transcript.h"

/* A runner is `zksim RUNNER_OPTION ...` (runner_main.h).  It sends RUNNER_READY before it touches the submission. */
#define RUNNER_OPTION "--runner-of-lab-grade"
#define RUNNER_READY 1
#define RUNNER_OF_PROGRAMS "programs" /* tasks */
#define RUNNER_OF_JAVA "java"

struct runner {
    struct grading_state *state;
    struct transcript_reader reader; /* of what it sends */
    GPid pid;                        /* of its keeper (keeper.h); 0: it does not run */
    int channel;
    bool has_closed;
    uint64_t counted_ms;
    int64_t looked_at_us;
    unsigned idle_looks;
    char why[GRADING_TEXT_OCTETS];
};

/* `arguments` begin with the task.  If it does not start, its reader has failed; state->fault may then tell why. */
void runner_start(struct runner *runner, struct grading_state *state, const char *const *arguments,
                  const char *const *readable, bool compiles);

/* If that is impossible, its reader fails. */
void runner_send(struct runner *runner, const GString *octets);

/* Ends all its processes, and waits until they are gone.  It may have been stopped before. */
void runner_stop(struct runner *runner);

/* Stops a runner whose reader has failed.  Returns the reason, as the end of a sentence about the submission. */
const char *runner_explain(struct runner *runner);

/* Returns the arguments of zksim that make it a runner with that task. */
char **runner_arguments(const struct grading_state *state, const char *const *task);

/* Says how to confine the runner that has these runner_arguments(). */
struct confined_process runner_process(char *const *arguments, const char *const *readable);

/* After each of these, no further runner starts. */
void runner_stop_for_time(struct grading_state *state);
void runner_stop_for_sleep(struct grading_state *state);
void runner_blame_machine(struct grading_state *state, const char *what, const char *detail);

/* Charges the submission for the CPU time that the keeper's processes have used since `*counted_ms`.  Returns whether
 * there was any. */
bool runner_count_time(struct grading_state *state, pid_t keeper, uint64_t *counted_ms);

/* As keeper_stop() without grace, and charges the rest of that time. */
int runner_stop_keeper(struct grading_state *state, pid_t keeper, uint64_t counted_ms);

/* Returns the name of a program's object in GRADING_OBJECTS, in a new string. */
char *runner_name_object(const char *source, bool is_sanitized, bool has_libraries);

#endif
