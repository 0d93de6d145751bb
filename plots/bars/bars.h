/* bars.h -- Operations as bars from invocation to return, in a lane for each client.
 *
 *   process 0  [write 1]      [read returned 1]
 *   process 1      [write 2        ]
 *
 * The axis shows the order of the events and not their times, and each bar is at least as long as its label.  So two
 * bars overlap exactly if their operations did, whether those took microseconds or minutes.
 *
 * A source (foreign_bars.h, page/page_bars_run.c) describes the operations.  Its user adds the marked ones, then their
 * neighbours, and arranges them.  foreign_figure.c draws the result as SVG, and page/page_bars.c puts it on a page.
 */
#ifndef PLOTS_BARS_BARS_H
#define PLOTS_BARS_BARS_H

#include <stdbool.h>
#include <stdint.h>

#include <glib.h>

#define BAR_OPEN UINT64_MAX /* the end of a bar that runs to the right edge */
#define BAR_LABEL_MAX 68    /* letters */
#define BAR_LANES_MAX 12U   /* of one client */

/* plots/page/page_bars.js has the numbers of both enums too. */
enum bar_outcome {
    BAR_OK,
    BAR_FAILED,  /* it did not take effect */
    BAR_UNKNOWN, /* the client was not told whether it took effect */
    BAR_PENDING, /* it never returned */
};

enum bar_mark {
    BAR_PLAIN,
    BAR_NAMED, /* the finding names it */
    BAR_WRONG, /* the violation shows in it */
};

struct bar {
    uint32_t operation; /* its index in the source */
    uint32_t client;
    uint64_t begins, ends;     /* positions in the order of all events */
    int64_t from_ns, until_ns; /* where the page's cursor goes; until_ns is negative if the bar is open */
    enum bar_outcome outcome;
    enum bar_mark mark;
    bool is_secondary; /* the others get room and lanes first */
    bool is_kept;      /* bars_arrange() never drops it */

    /* The bar owns these texts. */
    char *client_name;
    char *words; /* operation, arguments and result */
    char *label; /* `words`, shortened to BAR_LABEL_MAX */
    char *start; /* "line 5" or "1.002000 s" */
    char *place; /* where a file has the operation, or NULL */

    /* bars_arrange() sets these.  Columns are one letter wide. */
    int lane, from, to;
    bool follows_gap; /* many operations are left out before it */
};

struct bar_source {
    const void *context;
    uint32_t count;
    /* Fills in the numbers of `bar`, whose `operation` and `mark` are set.  False if that operation gets no bar. */
    bool (*measure)(const void *context, struct bar *bar);
    /* Fills in its texts, except for `label`. */
    void (*describe)(const void *context, struct bar *bar);
};

struct bars {
    struct bar_source source;
    GArray *all;      /* struct bar; once arranged, in the order of invocation */
    GPtrArray *lanes; /* the name of each lane's client */
    uint32_t total;   /* operations that could have a bar; bars_add_nearest() counts them */
    int right;        /* the column of the right edge */
};

void bars_begin(struct bars *bars, const struct bar_source *source);
void bars_end(struct bars *bars);

static inline struct bar *bar_at(const struct bars *bars, guint index)
{
    return &g_array_index(bars->all, struct bar, index);
}

/* Returns the operation's bar, which it adds unless it is there; NULL if the operation gets none.  The result is valid
 * until the next bar is added. */
struct bar *bars_add(struct bars *bars, uint32_t operation, enum bar_mark mark);

/* Adds the operations nearest to the marked ones and to `position`, until the bars would take `bytes` of a page. */
void bars_add_nearest(struct bars *bars, uint64_t position, size_t bytes);

/* Chooses lanes and columns.  Of a client with very many operations at once, it drops some that are not kept. */
void bars_arrange(struct bars *bars);

/* Returns printable text on one line, in a new string.  Beyond `letters`, an ellipsis replaces the middle, so that the
 * result of an operation stays visible. */
char *bars_shorten(const char *text, long letters);

#endif
