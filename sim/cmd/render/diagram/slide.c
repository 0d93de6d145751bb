/* How a guarantee broke, in a few rows: the evidence of its finding (slide_story.h), the message that each note
 * follows from and those that did not arrive before it, the way of each transaction that is named, and the last faults
 * and leaders before the end. */
#include <string.h>

#include "sim/cmd/render/diagram/mishaps.h"
#include "sim/cmd/render/diagram/slide_story.h"
#include "sim/cmd/render/diagram/summary.h"

#define BEFORE_NS (2 * INT64_C(1000000000))
#define TURNS_MAX 6U /* faults, and as many changes of leaders */
#define LOST_MAX 2U
#define MISHAPS_MAX 4U /* of datagrams */
#define EFFORTS_MAX 4U /* and of what it sends meanwhile */

/* ---- what led to it -------------------------------------------------------------------------------------------------- */

/* Between a client and a server operations tell more. */
static bool is_among_peers(const struct story *story, const struct diagram_row *row)
{
    return row->kind == DIAGRAM_ARROW && story_is_server(story, row->from) == story_is_server(story, row->to);
}

/* The last message that reached a node before that number; all->rows->len if none did. */
static guint cause_of(const struct story *story, int32_t node, uint64_t seq)
{
    const struct diagram *all = story->all;
    guint cause = all->rows->len;
    for (guint i = 0; i < all->rows->len && diagram_row_at(all, i)->seq < seq; i++) {
        const struct diagram_row *row = diagram_row_at(all, i);
        if (is_among_peers(story, row) && row->to == node && row->arrives != 0 && row->arrives < seq) {
            cause = i;
        }
    }
    return cause;
}

/* That message and the one it answers, and what was lost on the way to the node since. */
static void keep_causes(struct story *story, const struct diagram_row *note)
{
    const struct diagram *all = story->all;
    guint cause = cause_of(story, note->from, note->seq);
    if (cause < all->rows->len) {
        guint earlier = cause_of(story, diagram_row_at(all, cause)->from, diagram_row_at(all, cause)->seq);
        bool is_answer = earlier < all->rows->len && diagram_row_at(all, earlier)->from == note->from;
        story->is_kept[cause] = true;
        story->is_kept[earlier] |= is_answer;
    }
    const char *before = "";
    guint lost = 0;
    for (guint i = cause == all->rows->len ? 0 : cause; i < all->rows->len && lost < LOST_MAX; i++) {
        const struct diagram_row *row = diagram_row_at(all, i);
        if (row->seq < note->seq && is_among_peers(story, row) && row->to == note->from &&
            (row->is_lost || row->is_late) && strcmp(row->label, before) != 0) {
            story->is_kept[i] = true;
            before = row->label;
            lost++;
        }
    }
}

static bool is_about(const struct story *story, const struct diagram_row *row)
{
    for (guint i = 0; i < story->zxids->len; i++) {
        char *zxid = g_strdup_printf("zxid=0x%" G_GINT64_MODIFIER "x", g_array_index(story->zxids, uint64_t, i));
        const char *at = strstr(row->detail == NULL ? "" : row->detail, zxid);
        bool is = at != NULL && !g_ascii_isxdigit(at[strlen(zxid)]);
        g_free(zxid);
        if (is) {
            return true;
        }
    }
    return false;
}

static void keep_ways(struct story *story)
{
    static const char *const names[] = {"PROPOSAL", "ACK", "COMMIT", "INFORM", NULL};
    for (guint i = 0; i < story->all->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(story->all, i);
        story->is_kept[i] |= row->kind == DIAGRAM_ARROW && is_among_peers(story, row) &&
                             g_strv_contains(names, row->label) && is_about(story, row);
    }
}

/* What a node sent while it waited in vain, and what reached it. */
static void keep_efforts(struct story *story, const struct wait *wait)
{
    guint count = 0;
    for (guint i = 0; i < story->all->rows->len && count < EFFORTS_MAX; i++) {
        const struct diagram_row *row = diagram_row_at(story->all, i);
        bool concerns = row->from == wait->node || row->to == wait->node;
        if (row->kind == DIAGRAM_ARROW && row->seq > wait->seq && concerns) {
            story->is_kept[i] = true;
            count++;
        }
    }
}

/* The last ones. */
static void keep_turns(struct story *story)
{
    guint faults = 0;
    guint leaders = 0;
    for (guint i = story->all->rows->len; i > 0; i--) {
        const struct diagram_row *row = diagram_row_at(story->all, i - 1);
        if (row->kind == DIAGRAM_BAND && faults < TURNS_MAX) {
            story->is_kept[i - 1] = true;
            faults++;
        } else if (diagram_is_turn(row) && story->has_servers && leaders < TURNS_MAX) {
            story->is_kept[i - 1] = true;
            leaders++;
        }
    }
}

/* The last datagrams that were lost, late or duplicated. */
static void keep_mishaps(struct story *story)
{
    guint kept = 0;
    for (guint i = story->all->rows->len; i > 0 && kept < MISHAPS_MAX; i--) {
        if (mishap_is_shown_by(diagram_row_at(story->all, i - 1))) {
            story->is_kept[i - 1] = true;
            kept++;
        }
    }
}

/* ---- the slide ------------------------------------------------------------------------------------------------------- */

static bool is_told(const struct story *story, const struct diagram_row *row)
{
    for (guint i = 0; i < story->notes->len; i++) {
        const struct diagram_row *note = &g_array_index(story->notes, struct diagram_row, i);
        if (row->kind != DIAGRAM_ARROW && note->seq == row->seq) {
            return true;
        }
    }
    return false;
}

static void pick(struct story *story)
{
    const struct diagram_choice choice = {
        .from_ns = MAX(story->from_ns - BEFORE_NS, 0), .until_ns = story->until_ns, .rows_max = G_MAXUINT};
    struct diagram *all = diagram_new(story->record, &choice, NULL);
    story->all = all;
    story->is_kept = g_new0(bool, all->rows->len + 1);
    for (guint i = 0; i < story->notes->len; i++) {
        keep_causes(story, &g_array_index(story->notes, struct diagram_row, i));
    }
    for (guint i = 0; i < story->waits->len; i++) {
        keep_efforts(story, &g_array_index(story->waits, struct wait, i));
    }
    keep_ways(story);
    keep_turns(story);
    if (mishaps_are_possible(story->record)) {
        keep_mishaps(story);
    }
    for (guint i = 0; i < all->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(all, i);
        if (story->is_kept[i] && !is_told(story, row)) {
            diagram_add(story->slide, row);
        }
    }
    for (guint i = 0; i < story->notes->len; i++) {
        struct diagram_row *note = &g_array_index(story->notes, struct diagram_row, i);
        diagram_add(story->slide, note);
        g_free(note->label);
    }
    g_free(story->is_kept);
    diagram_free(all);
}

/* What broke; how, in a sentence; what was allowed and seen. */
static void add_words(struct diagram *slide, const struct finding *finding)
{
    GString *judgement = g_string_new(NULL);
    for (guint i = 0; i < finding->lines->len; i++) {
        const struct finding_line *line = finding_line_at(finding, i);
        if (line->role == LINE_ALLOWED || line->role == LINE_SEEN) {
            g_string_append_printf(judgement, "%s%s%s", judgement->len == 0 ? "" : "\n", finding_label(line->role),
                                   line->text);
        }
    }
    slide->title = g_strdup_printf("%s is violated", finding_subject(finding));
    slide->words = summary_sentence(finding->record, finding);
    slide->judgement = g_string_free(judgement, judgement->len == 0);
}

struct diagram *slide_of_finding(const struct finding *finding)
{
    const struct record *record = finding->record;
    struct story story = {.record = record,
                          .slide = diagram_empty(record),
                          .notes = g_array_new(FALSE, FALSE, sizeof(struct diagram_row)),
                          .zxids = g_array_new(FALSE, FALSE, sizeof(int64_t)),
                          .waits = g_array_new(FALSE, FALSE, sizeof(struct wait)),
                          .from_ns = RECORD_NEVER};
    add_words(story.slide, finding);
    story_read(&story, finding);
    if (story.from_ns == RECORD_NEVER) { /* it names no time: then it is about the whole run */
        story_widen(&story, 0);
        story_widen(&story, record->run.simulated_ns);
    }
    pick(&story);
    slide_settle(story.slide);
    g_array_free(story.notes, TRUE);
    g_array_free(story.zxids, TRUE);
    g_array_free(story.waits, TRUE);
    return story.slide;
}

struct diagram *slide_new(const struct record *record, const struct verdict_row *violation)
{
    return slide_of_finding(finding_of(record, violation));
}

struct diagram *surroundings_new(const struct record *record, const struct verdict_row *violation)
{
    struct diagram *slide = slide_new(record, violation);
    for (guint i = slide->rows->len; i-- > 0;) {
        if (diagram_row_at(slide, i)->kind != DIAGRAM_BAND && !diagram_is_turn(diagram_row_at(slide, i))) {
            g_array_remove_index(slide->rows, i);
        }
    }
    return slide;
}
