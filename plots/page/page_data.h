/* page_data.h -- What the page's script gets: one JSON object of flat arrays of numbers.
 *
 *   texts      every text, once; elsewhere stands its number, and 0 is none
 *   nodes      [name, kind] as texts
 *   matter     the nodes that matter, the most important first
 *   rows       the diagram:             time, kind, from, to, label, detail, subject, class, flags       (enum page_row_kind, page_flag)
 *   flights    for each message row:    twice the time until it arrives (0: it is lost, or no departure), plus 1 if it is routine
 *   subjects   what rows are about:     zxid, session, paths separated by newlines
 *   states     until the next of the same node and field:   time, node, field, text                     (enum page_field)
 *   spans      several at once:         time, how long (-1: to the end), node, field, text
 *   cuts       who cannot reach whom:   time, text: a hexadecimal number for each node, bit k is node k; separated by blanks; none: left out
 *   clocks     time, node, error in us, drift in ppm: the error from then on
 * Times are microseconds; in arrays that begin with a time each stands for the difference to the one before.  Nodes count from 0; -1 is none.
 *
 * What does not fit is left out by one rule.  Moments are the times that the story names.  Near them, everything is kept; elsewhere rare kinds of
 * messages, faults and leaders are, and what lasted for a while.  `limits` says so to the reader.
 */
#ifndef PLOTS_PAGE_PAGE_DATA_H
#define PLOTS_PAGE_PAGE_DATA_H

#include "plots/page/page_focus.h"
#include "sim/record/record.h"

enum page_row_kind {
    PAGE_ROW_MESSAGE,
    PAGE_ROW_NOTE,
    PAGE_ROW_FAULT,
};

enum page_flag {
    PAGE_LOST = 1,    /* never arrived */
    PAGE_LATE = 2,    /* arrives in a row of its own */
    PAGE_LEADER = 4,  /* who leads changes */
    PAGE_STORY = 8,   /* the explanation of a violation names it */
    PAGE_ALIVE = 16,  /* only says that its sender lives */
    PAGE_FIELDS = 32, /* the detail has the label and then a plug-in's fields */
    PAGE_CHANGE = 64, /* a step changed variables */
};

enum page_field {
    PAGE_FIELD_CLASS, /* the look of a life line: "leads", "down" */
    PAGE_FIELD_ROLE,
    PAGE_FIELD_EPOCH,
    PAGE_FIELD_LOGGED,
    PAGE_FIELD_COMMITTED,
    PAGE_FIELD_PEER,    /* the number of the node it is connected to + 1, as text */
    PAGE_FIELD_SESSION, /* its state */
    PAGE_FIELD_HOLDS,
    PAGE_FIELD_WAITS,
    PAGE_FIELD_WATCHES,
    PAGE_FIELD_SAID,  /* the last observation of an own protocol's node whose role is its state */
    PAGE_FIELD_TOKEN, /* with which it plays its role */
    PAGE_FIELD_SESSION_ID,
};
#define PAGE_FIELD_COUNT 13

struct page_row {
    int64_t time_ns;
    uint64_t seq;
    int32_t kind, from, to;
    guint label, detail, subject, class_name;
    int32_t flags;
    int64_t flight_ns; /* until the message arrives; 0: the row is no departure; RECORD_NEVER: it is lost */
    bool is_routine;   /* a heartbeat or a repetition, which the ring passes over */
};

struct page_state {
    int64_t time_ns;
    uint64_t seq;
    int64_t until_ns; /* of a span; states end with the next */
    int32_t node, field;
    uint64_t value; /* a zxid for PAGE_FIELD_LOGGED and PAGE_FIELD_COMMITTED, else a text */
};

struct page_data {
    const struct record *record;
    const struct verdict_row *violation; /* the one that the page explains, or NULL */
    guint halvings;                      /* see page_most() */
    GPtrArray *texts;                    /* char *, by number; 0 is "" */
    GHashTable *numbers;                 /* of texts */
    GArray *printed;       /* guint: the number that a text has in the page, by its own; 0: it is not there so far */
    GArray *order;         /* guint: the texts of the page */
    GArray *moments;       /* int64_t, ns, in order */
    int64_t near_ns;       /* everything this close to a moment is kept; RECORD_NEVER: everything */
    int64_t others_ns;     /* faults, and what nodes say of themselves, this close to one are kept */
    bool has_messages;     /* false: rows are operations */
    guint rows, rows_kept; /* messages or operations */
    int64_t blur_ns;       /* away from moments, what lasted shorter is left out; 0: nothing is */
    GString *json;
};

/* The number of a text.  Only texts that are printed get into the page. */
guint page_text(struct page_data *data, const char *text);
guint page_text_printf(struct page_data *data, const char *format, ...) G_GNUC_PRINTF(2, 3);

/* A limit on what goes into the page.  If the page gets too large all the same, it is made again with all limits halved. */
static inline guint page_most(const struct page_data *data, guint most)
{
    return MAX(most >> data->halvings, 1);
}

/* How far a time is from the nearest moment. */
int64_t page_distance(const struct page_data *data, int64_t time_ns);
bool page_is_near(const struct page_data *data, int64_t time_ns);
bool page_is_moment(const struct page_data *data, int64_t time_ns); /* as exactly as six decimals tell */

/* `,"name":[` ... `]`, with what is between; times as differences. */
void page_begin_array(struct page_data *data, const char *name);
void page_add_number(struct page_data *data, int64_t number);
void page_add_text(struct page_data *data, guint text);
void page_add_time(struct page_data *data, int64_t time_ns, int64_t *before_us);
void page_end_array(struct page_data *data);

/* Each adds its arrays. */
void page_add_rows(struct page_data *data);
void page_add_beliefs(struct page_data *data);
void page_add_world(struct page_data *data); /* cuts and clocks */

/* Adds the spans of watches that are armed. */
void page_tell_watches(struct page_data *data, GArray *spans);

/* A page without a record adds its own arrays between these two calls.  The scripts take a missing array as empty. */
void page_data_begin(struct page_data *data, GArray *moments, int64_t end_ns, int64_t opens_ns);
char *page_data_end(struct page_data *data); /* the JSON, in a new string */

/* Any JSON as it can stand inside a <script>, in a new string. */
char *page_json_for_script(const char *json);

/* All of it, as JSON that can stand inside a <script>, in a new string.  Returns NULL if it cannot be cut down to `room` bytes. */
char *page_data_json(const struct record *record, const struct page_focus *focus, gsize room);

#endif
