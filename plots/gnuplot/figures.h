/* figures.h -- The figures of a history. */
#ifndef PLOTS_GNUPLOT_FIGURES_H
#define PLOTS_GNUPLOT_FIGURES_H

#include "sim/record/record.h"

struct history_figure {
    const char *kind, *help;
    const char *script; /* NULL: the command of the same name draws it */
    const char *lack;   /* why there is nothing to draw, if `has_subject` says no or else `series` is empty */
    bool (*has_subject)(const struct record *record);
    char *(*series)(const struct record *record); /* what the script cannot get by SQL */
};

/* NULL after the last. */
const struct history_figure *history_figure_at(size_t index);

/* `record` was loaded from the file `history`. */
bool history_figure_draw(const struct history_figure *figure, const struct record *record, const char *history,
                         const char *output, GError **error);

#endif
