/* answer.h -- Sends an input to an external program, and collects the answer.
 *
 * The outputs are only collected here.  So a step that does not end has none, however far it has come.  A program that
 * breaks the protocol is stopped, and the next input starts it again.
 */
#ifndef SIM_PLUGIN_EXEC_ANSWER_H
#define SIM_PLUGIN_EXEC_ANSWER_H

#include "sim/plugin/exec/exec_internal.h"

/* Valid until the next input to any program. */
struct exec_answer {
    const char *problem; /* why there is no answer, such as "does not return"; NULL: there is one */
    bool is_endless;
    GString *outputs;      /* compact lines, each with its newline */
    struct exec_line last; /* with a problem, only a `fail` after an interrupt is there */
    uint64_t digest;       /* of the outputs and the questions, without printed lines */
};

/* Returns the line that answers a question, with its newline; null if the question is wrong. */
typedef struct bytes exec_replier(const struct exec_line *question, void *self);

/* Starts the program unless it runs.  Returns the problem, or NULL.  The first start sets exec->table. */
const char *answer_start(struct exec_program *exec);

/* The program runs, and `input` ends with a newline.  Without `reply`, a question is a problem. */
const struct exec_answer *answer_get(struct exec_program *exec, struct bytes input, exec_replier *reply, void *self);

/* Returns "WHAT: LINE" with the line shortened and printable.  The text is valid until the next call. */
const char *answer_quote(const char *what, struct bytes line);

#endif
