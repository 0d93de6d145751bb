/* gnuplot.h -- Runs one of the scripts in plots/, and writes its figure. */
#ifndef PLOTS_GNUPLOT_GNUPLOT_H
#define PLOTS_GNUPLOT_GNUPLOT_H

#include <stdbool.h>
#include <stdint.h>

#include <glib.h>

/* The script finds each member in an environment variable.  All but `script` may be NULL. */
struct gnuplot_figure {
    const char *script;  /* such as "why.gp" */
    const char *heading; /* ZKSIM_HEADING */
    const char *history; /* ZKSIM_HISTORY: the path of a history */
    const char *series;  /* ZKSIM_SERIES is the path of a temporary file with this text */
    const char *shaded;  /* ZKSIM_SHADED: the start and the end of each period, in seconds */
    const char *outage;  /* ZKSIM_OUTAGE: its start and its length, in seconds */
};

/* The name ends with .png or .svg. */
bool gnuplot_can_write(const char *output);

/* Returns the title and the seed in a new string.  If `title` is NULL, the name of the file stands for it. */
char *gnuplot_heading(const char *title, const char *path, uint64_t seed);

bool gnuplot_draw(const struct gnuplot_figure *figure, const char *output, GError **error);

#endif
