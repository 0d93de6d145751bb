/* scenario_ensemble.h -- The statement `ensemble FILE`, which stands for the lines that a zoo.cfg gives (zoo_cfg.h).
 *
 * Those lines are added to the scenario's text as comments, so that a history or a schedule needs no other file.  Where
 * a text already has them, the file is not read.
 *
 *   #ensemble zoo.cfg| member 1 zk1.example.org participant
 */
#ifndef SIM_SCENARIO_SCENARIO_ENSEMBLE_H
#define SIM_SCENARIO_SCENARIO_ENSEMBLE_H

#include "sim/scenario/scenario.h"

/* A process reads each file once, and then prints its ignored keys and its remarks on stderr. */
void scenario_parse_ensemble(struct scenario_line *line, struct scenario *scenario);

/* Returns the lines that the parsed statement stands for in a new string, or NULL if there is none. */
char *scenario_ensemble_lines(struct statements *all);

/* If a file that is no scenario looks like ZooKeeper's configuration, replaces the error by what to do with it. */
void scenario_ensemble_advise(const char *path, const char *octets, gsize length, GError **error);

/* The line `apache PATH`. */
void scenario_parse_apache(struct scenario_line *line, struct scenario *scenario);

/* Writes that statement for a path from the command line.  Returns false with an error if no line can hold it. */
bool scenario_add_apache(GString *text, const char *path, GError **error);

/* Returns the path of a file beside the scenario, or else in the current folder, in a new string; NULL if it is in neither. */
char *scenario_find_beside(const char *scenario_file, const char *name);

#endif
