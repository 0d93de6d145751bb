/* plot_chart.h -- The figure of throughput as text, which GitHub and GitLab draw between ```mermaid and ```. */
#ifndef PLOTS_GNUPLOT_PLOT_CHART_H
#define PLOTS_GNUPLOT_PLOT_CHART_H

#include <glib.h>

#include "sim/record/record.h"

/* Operations per second of simulated time: a line of those that were answered, and bars of those that got lost. */
void plot_chart(const struct record *record, GString *out);

#endif
