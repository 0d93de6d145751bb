/* exec_internal.h -- What the files of this folder know of an external program. */
#ifndef SIM_PLUGIN_EXEC_EXEC_INTERNAL_H
#define SIM_PLUGIN_EXEC_EXEC_INTERNAL_H

#include "sim/plugin/exec/exec_child.h"
#include "sim/plugin/exec/line.h"
#include "sim/plugin/plugin_internal.h"

/* The table's `can`. */
enum exec_ability {
    CAN_VARIABLES = 1,
    CAN_SAVE = 2,
    CAN_INVARIANT = 4,
    CAN_INTERRUPT = 8,
    CAN_STREAMS = 16,
};

struct exec_program {
    struct program_external external; /* first, so that exec_of() finds the rest */
    struct zksim_protocol protocol;
    const struct plugin_program *program;
    struct exec_child child;
    char *table; /* the line */
    unsigned abilities;
    bool is_java;
    char *log_layout;                /* sim/record/fields/log_layout.h */
    uint64_t held[PLUGIN_NODES_MAX]; /* by seat: the digest of the journal that the process has; 0: none */
};

static inline struct exec_program *exec_of(const struct plugin_program *program)
{
    return (struct exec_program *)program->external;
}

/* command.c: finds out what to start. */
bool exec_command_of(const struct plugin_program *program, struct exec_command *command, GError **error);

/* table.c: takes the names, the abilities and the layout of the log from exec->table. */
bool exec_read_table(struct exec_program *exec, struct plugin_program *program, GError **error);

/* inputs.c: gives the program its callbacks and its variable. */
void exec_set_callbacks(struct exec_program *exec, struct plugin_program *program);

/* inputs.c: appends the members that `start` and `load` share: the role, the nodes, the settings and the mistakes. */
void exec_add_setup(GString *line, const struct plugin *self);

/* all_nodes.c: the program's function `invariant`. */
void exec_check_invariant(void);

/* outputs.c: makes the call of zksim.h that an output stands for.  A wrong one ends the node. */
void exec_perform(const struct plugin *self, const struct exec_line *line);

/* shown.c: the functions of struct program_external. */
void exec_show_variables(const struct node *node, GString *json);
void exec_show_log_layout(const struct node *node, GString *json);
bool exec_show_message(struct bytes payload, GString *json);

#endif
