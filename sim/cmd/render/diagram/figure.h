/* figure.h -- A diagram as it is drawn: shared by diagram_svg.c (arrows, notes, legend) and diagram_life.c (life lines). */
#ifndef SIM_CMD_RENDER_DIAGRAM_FIGURE_H
#define SIM_CMD_RENDER_DIAGRAM_FIGURE_H

#include "protocol/belief.h"
#include "sim/cmd/render/diagram/diagram.h"

struct figure {
    const struct diagram *diagram;
    GString *out;
    int *y; /* by row */
    int top, bottom, right, width;
    bool shown[LOOK_COUNT]; /* kinds of life lines that occur */
    bool used[8];           /* kinds of arrows that occur */
};

/* The life line of a node, at x. */
void figure_add_life(struct figure *figure, int32_t node, int x);

/* What the life lines mean that occur, from x on. */
void figure_add_life_legend(struct figure *figure, int x, int y);

/* Of that class in the figure's style sheet; users' text stays text. */
void figure_add_text(struct figure *figure, int x, int y, const char *class_name, const char *text);

/* How wide a text is, about: no browser is asked. */
int figure_text_width(const char *text);

#endif
