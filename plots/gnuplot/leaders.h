/* leaders.h -- Who led, followed, was down or was paused, as the table that plots/leaders.gp draws. */
#ifndef PLOTS_GNUPLOT_LEADERS_H
#define PLOTS_GNUPLOT_LEADERS_H

#include "sim/record/record.h"

/* Returns a new string.  It is empty if the run has neither servers of ZooKeeper nor nodes that changed their state. */
char *leaders_series(const struct record *record);

#endif
