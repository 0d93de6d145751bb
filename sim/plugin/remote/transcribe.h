/* transcribe.h -- Runs a program's code, and writes down what its nodes do (transcript.h). */
#ifndef SIM_PLUGIN_REMOTE_TRANSCRIBE_H
#define SIM_PLUGIN_REMOTE_TRANSCRIBE_H

#include "sim/plugin/plugin_internal.h"

/* Sets the members of `remote` from `covers` on.  flush() takes the bytes away when there are many, also within a step. */
void transcribe_begin(struct plugin_remote *remote, GString *out, void (*flush)(void));

/* Leaves out what nodes print and log.  It must be called before transcribe_program(). */
void transcribe_omit_printing(void);

/* Covers a program that program_open() has just loaded. */
void transcribe_program(struct plugin_program *program);

/* Appends what play_back_program() needs. */
void transcribe_table(const struct plugin_program *program, GString *out);

#endif
