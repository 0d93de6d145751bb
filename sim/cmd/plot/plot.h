/* plot.h -- Figures by gnuplot, for other commands too. */
#ifndef SIM_CMD_PLOT_PLOT_H
#define SIM_CMD_PLOT_PLOT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The name ends with .png or .svg. */
bool plot_can_write(const char *output);

/* The kinds of figures, and what each shows; NULL after the last. */
const char *plot_kind_at(size_t index, const char **help);

/* Gives the figures that follow the scenario's title and the seed.  If `title` is NULL, the name of the file stands for it. */
void plot_set_heading(const char *title, const char *path, uint64_t seed);

/* Runs plots/common.gp and plots/SCRIPT with ZKSIM_HISTORY (a history, or what the script reads), ZKSIM_OUTPUT and ZKSIM_TERMINAL; an exit status. */
int plot_with(const char *script, const char *input, const char *output);

#endif
