/* play_back.h -- A stand-in for a program, whose nodes do what a transcript says (transcript.h).
 *
 * The calls go through the same checks as those of real code (calls.h).  If the transcript ends or does not fit the
 * simulation, every node of the stand-in fails at its next step.  That violates `no-crash`, as any other failure does.
 */
#ifndef SIM_PLUGIN_REMOTE_PLAY_BACK_H
#define SIM_PLUGIN_REMOTE_PLAY_BACK_H

#include "sim/plugin/plugin_internal.h"
#include "sim/plugin/remote/transcript.h"

/* Sets the members of `remote` from `covers` on.  explain() says why the reader has failed, as the end of a sentence
 * about a node. */
void play_back_begin(struct plugin_remote *remote, struct transcript_reader *reader, const char *(*explain)(void));

/* Makes the program a stand-in with the table that transcribe_table() wrote.  It has no object afterwards. */
bool play_back_program(struct plugin_program *program, const void *table, size_t size, GError **error);

#endif
