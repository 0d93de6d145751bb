/* diagram.h -- The story of a history as rows over the nodes' life lines: messages, faults, what nodes say of themselves.
 *
 *   diagram_new()   picks the rows of a window of time, of some nodes, of one transaction or one operation
 *   slide_new()     picks the few that tell how a guarantee broke (slide_story.h)
 *   diagram_text()  draws them for a terminal, diagram_svg() as a figure; diagram_mermaid() and diagram_shiviz() write them for other tools
 * A history recorded at level `ops` has no messages: operations and watch events are drawn in their place.
 */
#ifndef PLOTS_DIAGRAM_DIAGRAM_H
#define PLOTS_DIAGRAM_DIAGRAM_H

#include "sim/record/record.h"

struct finding;

struct diagram_choice {
    int64_t from_ns, until_ns;
    char **nodes;      /* names; NULL: all */
    int64_t zxid;      /* only what concerns it; 0: everything */
    int64_t operation; /* only what concerns that operation, by id; 0: everything */
    bool with_pings;   /* pings and votes too */
    bool without_zab;  /* nothing that passes only among ZooKeeper's servers, or that they observe */
    bool with_changes; /* of plug-ins' variables too */
    guint rows_max;
    int64_t keep_ns; /* of too many rows those around this time are kept; 0: the first ones */
};

enum diagram_row_kind {
    DIAGRAM_ARROW,
    DIAGRAM_NOTE, /* at one node */
    DIAGRAM_BAND, /* across: a fault */
};

/* What a row means to a slide.  Where room is short, the first ones are left out first. */
enum diagram_rank {
    RANK_NONE,    /* the diagram is no slide */
    RANK_NEAR,    /* it is listed around the violation, but not drawn */
    RANK_DETAIL,  /* a further step back, or the end of a fault */
    RANK_CONTEXT, /* a message on the way, or an earlier leader */
    RANK_LINK,    /* the evidence follows from it directly */
    RANK_EVIDENCE,
    RANK_CAUSE, /* reruns have shown it: a fault that is needed, or the wrong step */
    RANK_HARM,  /* the violating event */
};

struct diagram_row {
    enum diagram_row_kind kind;
    int64_t time_ns;
    uint64_t seq;
    int32_t from, to; /* nodes; -1: none.  A note about a connection has its other end in `to` */
    bool is_lost;     /* the arrow does not arrive */
    bool is_late;     /* or only later, in a row of its own */
    bool is_unheard;  /* it is lost because its receiver was not up */
    bool is_arrival;  /* that row */
    bool joins;       /* it shares the line of the row before */
    uint64_t arrives; /* seq of an arrow's arrival; 0: never, or it is a late one's own row */
    char *label, *detail;
    bool is_duplicate; /* the arrival of a datagram's copy, which has no other row */
    uint64_t copied;   /* seq of the moment when that copy was made */
    bool has_fields;   /* the detail is the label and then fields or changes, which deserve their own lines */
    bool shows_detail; /* the detail is short and belongs to the label, also in figures */
    bool is_turn;      /* a leader begins or ends, or a log is cut */
    bool keeps_node;   /* of a slide: it outlasts its rank, as for a node that the sentence names */
    bool is_needed;    /* of a slide: the violation depends on it.  Such a fault gives its nodes their columns */
    bool is_remark;    /* a band that is no fault */
    bool is_answer;    /* a site's vote or ack, which stands with the others of its round */
    bool is_state;     /* a note of what its node has, beside those of the other nodes */
    enum diagram_rank rank;
};

struct diagram {
    const struct record *record;
    GArray *rows;                    /* struct diagram_row */
    GArray *columns;                 /* int32_t: nodes that are drawn */
    guint left_out_before, left_out; /* rows beyond rows_max: at the beginning and at the end */
    guint missing;                   /* needed rows of a slide that had no room */
    int64_t missing_from_ns, missing_until_ns;
    char *title, *words, *judgement; /* of a slide: what broke, how, and what was allowed; lines, or NULL */
    char *variables;                 /* a line for each node that has any, or NULL */
    char *znode;                     /* the path whose values a slide shows, or NULL */
};

/* NULL with an error: an unknown node or operation. */
struct diagram *diagram_new(const struct record *record, const struct diagram_choice *choice, GError **error);
void diagram_free(struct diagram *diagram);

/* Leaves out the row that matters least, or all rows of such a node.  The violating event stays: false if only it is
 * left.  The rows of a broadcast go together, and so do the votes and the states of one instant. */
bool slide_drop_row(struct diagram *slide);
bool slide_drop_column(struct diagram *slide);

/* For a needed row of that time which the slide does not have. */
void slide_count_missing(struct diagram *slide, int64_t time_ns);

/* How many needed rows a slide has lost and where they are, in a new string; NULL if it has lost none. */
char *slide_describe_missing(const struct diagram *slide);

/* Whether the row is a needed fault that hit this node. */
bool slide_fault_hits(const struct diagram *slide, const struct diagram_row *row, int32_t node);

/* Sorts the rows, and joins those that show one message to several nodes. */
void slide_settle(struct diagram *slide);

/* Joined rows count as one. */
guint slide_lines(const struct diagram *slide);

/* Adds the variables that the drawn nodes have at the time of the last row. */
void diagram_add_variables(struct diagram *diagram);
/* The same for all nodes, drawn or not, at the end of the run. */
void diagram_add_last_variables(struct diagram *diagram);

/* Making one by hand: rows are copied, in any order; at the end diagram_settle(). */
struct diagram *diagram_empty(const struct record *record);
void diagram_add(struct diagram *diagram, const struct diagram_row *row);
void diagram_settle(struct diagram *diagram);

/* A message; of a late one also its arrival, if that is no later than `until_ns`. */
void diagram_add_message(struct diagram *diagram, const struct message_row *message, bool is_overtaken,
                         int64_t until_ns);

/* A fault has a row for each node that it hit, but only one band.  Returns its label in a new string, or NULL if the
 * row before has the same band. */
char *diagram_band_of(const struct record *record, guint fault);

/* Whether a message arrives, but long after it was sent or after a later one. */
bool diagram_is_late(const struct message_row *message, bool is_overtaken);

/* A client's operation with the values that it wrote and read. */
void diagram_add_operation(struct diagram *diagram, const struct operation_row *operation);

static inline const struct diagram_row *diagram_row_at(const struct diagram *diagram, guint index)
{
    return &g_array_index(diagram->rows, struct diagram_row, index);
}

static inline bool diagram_row_touches(const struct diagram_row *row, int32_t node)
{
    return row->kind != DIAGRAM_BAND && (row->from == node || (row->kind == DIAGRAM_ARROW && row->to == node));
}

/* "cause", "wrong step" or NULL. */
static inline const char *diagram_cause_tag(const struct diagram_row *row)
{
    return row->rank != RANK_CAUSE ? NULL : row->kind == DIAGRAM_BAND ? "cause" : "wrong step";
}

/* A row in words, in a new string: "server-1 to server-2: TRUNC from 0x7 to 0x5", "server-2: truncated its log" or a fault. */
char *diagram_describe_row(const struct diagram *diagram, const struct diagram_row *row);

/* What the detail says beyond the label. */
const char *diagram_detail_of(const struct diagram_row *row);

/* In lines of `width` characters, as far as there is room for a lane per node; names of messages are never left out. */
void diagram_text(const struct diagram *diagram, int width, GString *out);

void diagram_svg(const struct diagram *diagram, GString *out);

enum figure_form {
    FIGURE_WIDE,    /* at most 900 x 600 pixels */
    FIGURE_NARROW,  /* at most 366 x 500, for a phone */
    FIGURE_LECTURE, /* 400 x 420 with text of 11 pixels, to be enlarged by half for a projector */
};

/* A slide for a page: without its words, and with as many of its rows and nodes as the form has room for. */
void diagram_svg_inline(const struct diagram *slide, enum figure_form form, GString *out);

/* A sequence diagram as Mermaid reads it, which GitHub and GitLab draw between ```mermaid and ```. */
void diagram_mermaid(const struct diagram *diagram, GString *out);

/* A log with vector clocks, for ShiViz: its first line is the expression that parses the rest. */
void diagram_shiviz(const struct diagram *diagram, GString *out);

/* A time as explanations tell it: whole microseconds, never rounded up. */
static inline double diagram_seconds(int64_t time_ns)
{
    int64_t time_us = time_ns / 1000;
    return (double)time_us / 1e6;
}

/* The name of the node that is drawn there, in a new string; where a node is drawn, or -1. */
char *diagram_column_name(const struct diagram *diagram, guint column);
int diagram_column_of(const struct diagram *diagram, int32_t node);

/* What stands on its arrow. */
const char *diagram_name_message(const struct record *record, const struct message_row *row);

/* What a message says; an observation in two words: "established e3"; a fault as the scenario has it, and whom it hit.  In new strings. */
char *diagram_describe_message(const struct record *record, const struct message_row *row);
char *diagram_describe_observation(const struct record *record, const struct observation *observation);
char *diagram_describe_fault(const struct record *record, const struct fault_row *fault);

/* Only its kind, whom it hit and its value: "kill server-3" for the line "kill leader for 2s".  In a new string. */
char *diagram_describe_fault_briefly(const struct record *record, const struct fault_row *fault);

/* What the step that begins with this row of the variables changed: "sets commit=4".  In a new string. */
char *diagram_describe_changes(const struct record *record, guint row, const char **verb);

/* What a client asked for: `setData /x = "5"`, and what it was told: `ok, version 3`.  In new strings. */
char *diagram_describe_request(const struct record *record, const struct operation_row *operation);
char *diagram_describe_reply(const struct record *record, const struct operation_row *operation);

/* The same with a multi's first part, a watch, and the name that a sequential znode got. */
char *diagram_describe_whole_request(const struct record *record, const struct operation_row *operation);
char *diagram_describe_whole_reply(const struct record *record, const struct operation_row *operation);

/* "the create", for a row below the request's own.  In a new string. */
char *diagram_name_write(const struct record *record, const struct operation_row *write);

/* "event NodeDeleted /x", in a new string. */
char *diagram_describe_event(const struct record *record, const struct event_row *event);

/* What a message of that name does in its protocol: "ask", "answer", "propose", "agree", "decide" or "synchronise". */
const char *diagram_class_of(const char *name, bool from_server);

/* Leaders with their epochs, and faults, one line each, from..until. */
void timeline_text(const struct record *record, int64_t from_ns, int64_t until_ns, GString *out);

#endif
