/* slide_story.h -- The evidence of a finding as rows of a diagram, for slide.c, which picks the rows that led to it. */
#ifndef SIM_CMD_RENDER_DIAGRAM_SLIDE_STORY_H
#define SIM_CMD_RENDER_DIAGRAM_SLIDE_STORY_H

#include "checker/finding.h"
#include "sim/cmd/render/diagram/diagram.h"

/* A node that waits for an answer that never comes. */
struct wait {
    int32_t node;
    uint64_t seq;
};

struct story {
    const struct record *record;
    struct diagram *slide;
    const struct diagram *all; /* every row around it */
    bool *is_kept;             /* by row of `all` */
    GArray *notes;             /* struct diagram_row */
    GArray *zxids;             /* int64_t */
    GArray *waits;             /* struct wait: requests without an answer */
    bool has_servers;          /* it is about the ensemble, not only about its clients */
    int64_t from_ns, until_ns;
};

static inline bool story_is_server(const struct story *story, int32_t node)
{
    return g_array_index(story->record->nodes, struct node_row, (guint)node).is_server;
}

/* Adds its notes, operations, transactions and waits to the story, and widens its time to hold them all. */
void story_read(struct story *story, const struct finding *finding);

/* Makes from_ns..until_ns hold that time, too. */
void story_widen(struct story *story, int64_t time_ns);

#endif
