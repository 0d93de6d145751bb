/* Life lines that show what a node takes itself for at the time. */
#include "checker/timeline/timeline.h"
#include "plots/diagram/figure.h"
#include "sim/record/own_words.h"

static const struct {
    const char *name;
    const char *colour;
    int width;
    int stripe;         /* the width of a white line along it, which tells it from others without its colour */
    const char *dashes; /* of that line */
} styles[LOOK_COUNT] = {
    [LOOK_USUAL] = {NULL, "#bbbbbb", 1, 0, NULL},
    [LOOK_FOLLOWS] = {"follows", "#a9cdea", 7, 0, NULL},
    [LOOK_LEADS] = {"leads", "#2a6fb0", 9, 0, NULL},
    [LOOK_HOLDS] = {"holds the lock", "#2a9d8f", 9, 2, "6 3"},
    [LOOK_UNCERTAIN] = {"uncertain", "#f2d45c", 7, 2, "2 2"},
    [LOOK_PREPARED] = {"prepared", "#f4a259", 7, 2, "none"},
    [LOOK_COMMITTED] = {"committed", "#3a9a4b", 9, 3, "3 4"},
    [LOOK_ABORTED] = {"aborted", "#c0392b", 9, 9, "2 5"},
    [LOOK_PAUSED] = {"paused", "#d7b8e8", 7, 7, "3 3"},
    [LOOK_DOWN] = {"down", "#ffffff", 5, 0, NULL},
};

/* Where an event stands between the rows; past the last one: the bottom.  An event without a row stands at a row of
 * the same time, such as the band of a fault that hits several nodes.  Otherwise it stands between two rows. */
static int y_of(const struct figure *figure, uint64_t seq, int64_t time_ns)
{
    for (guint i = 0; i < figure->diagram->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(figure->diagram, i);
        if (row->seq >= seq && (i == 0 || row->seq == seq || row->time_ns == time_ns)) {
            return figure->y[i];
        }
        if (row->seq >= seq) {
            return row[-1].time_ns == time_ns ? figure->y[i - 1] : (figure->y[i - 1] + figure->y[i]) / 2;
        }
    }
    return figure->bottom;
}

static void add_stripe(struct figure *figure, int x, enum look look, int from, int until)
{
    if (styles[look].stripe > 0) {
        g_string_append_printf(
            figure->out, "<path d=\"M%d.5,%d V%d\" stroke=\"white\" stroke-width=\"%d\" stroke-dasharray=\"%s\"/>\n", x,
            from, until, styles[look].stripe, styles[look].dashes);
    }
}

static void add_state(struct figure *figure, int x, enum look look, int from, int until)
{
    if (until <= from) {
        return;
    }
    int width = styles[look].width;
    g_string_append_printf(figure->out, "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"/>\n",
                           x - width / 2, from, width, until - from, styles[look].colour);
    add_stripe(figure, x, look, from, until);
    if (look == LOOK_DOWN) {
        g_string_append_printf(figure->out, "<line x1=\"%d\" y1=\"%d\" x2=\"%d\" y2=\"%d\" class=\"down\"/>\n", x, from,
                               x, until);
    }
    figure->shown[look] = true;
}

void figure_add_life(struct figure *figure, int32_t node, int x)
{
    struct timeline *timeline = timeline_new(figure->diagram->record, TIMELINE_NODES);
    const struct node_condition *condition = &timeline->nodes[node];
    enum look look = LOOK_USUAL;
    int from = figure->top;
    for (struct timeline_step step; timeline_next(timeline, &step);) {
        enum look next = condition_look(condition, condition->role);
        if (next == look) {
            continue;
        }
        bool is_before = figure->diagram->rows->len == 0 || step.seq < diagram_row_at(figure->diagram, 0)->seq;
        int until = is_before ? from : MAX(from, y_of(figure, step.seq, step.time_ns));
        add_state(figure, x, look, from, until);
        look = next;
        from = until;
    }
    add_state(figure, x, look, from, figure->bottom);
    timeline_free(timeline);
}

void figure_add_life_legend(struct figure *figure)
{
    /* The last state of an own protocol is drawn as a leader is, whatever it means there. */
    const struct record *record = figure->diagram->record;
    struct own_states states = own_states_of(record);
    g_autofree char *last =
        states.count == 0 ? NULL : record_word(record, WORD_OBSERVATION, states.first + states.count - 1);
    g_autofree char *leading =
        last == NULL ? NULL : g_strconcat(last, figure->shown[LOOK_FOLLOWS] ? ", or leads" : "", NULL);
    for (size_t i = LOOK_USUAL + 1; i < LOOK_COUNT; i++) {
        if (figure->shown[i]) {
            int x = figure_add_legend_entry(figure, i == LOOK_LEADS && leading != NULL ? leading : styles[i].name);
            g_string_append_printf(figure->out,
                                   "<rect x=\"%d\" y=\"%d\" width=\"12\" height=\"12\" fill=\"%s\" stroke=\"%s\"/>\n",
                                   x + 6, figure->bottom - 6, styles[i].colour, i == LOOK_DOWN ? "#c0392b" : "none");
            add_stripe(figure, x + 11, (enum look)i, figure->bottom - 6, figure->bottom + 6);
        }
    }
}
