/* figure.h -- A diagram as it is drawn: shared by diagram_svg.c (arrows, notes, legend) and diagram_life.c (life lines). */
#ifndef PLOTS_DIAGRAM_FIGURE_H
#define PLOTS_DIAGRAM_FIGURE_H

#include "plots/diagram/diagram.h"
#include "protocol/belief.h"

/* The measures of a figure, in pixels. */
struct figure_layout {
    const char *name;
    int font, character; /* the size of text, and the width of a character in it */
    int left, right;     /* beside the lanes: for the time, and for what is said at the last life line */
    int row, gap;        /* the gap is added where time jumps */
    int decimals;        /* of times */
    int width_least, width_most, height_most;
    guint columns_most;
    bool is_brief; /* fields get one line */
};

struct figure {
    const struct diagram *diagram;
    const struct figure_layout *layout;
    GString *out;
    int *y; /* by row */
    int top, bottom, right, width;
    int column;             /* the width of a lane */
    int legend_x;           /* where the next entry of the legend stands, in the line at `bottom` */
    bool shown[LOOK_COUNT]; /* kinds of life lines that occur */
    bool used[8];           /* kinds of arrows that occur */
};

/* The life line of a node, at x. */
void figure_add_life(struct figure *figure, int32_t node, int x);

/* What the life lines mean that occur. */
void figure_add_life_legend(struct figure *figure);

/* Adds the words of an entry to the legend.  Returns the x of its sign, which belongs at the height `bottom`. */
int figure_add_legend_entry(struct figure *figure, const char *meaning);

/* Of that class in the figure's style sheet; users' text stays text. */
void figure_add_text(struct figure *figure, int x, int y, const char *class_name, const char *text);

#endif
