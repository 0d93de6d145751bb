/* The conduct of producers and consumers: see protocol/recipes/queue.h. */
#include <string.h>

#include "checker/passes/recipe_conformance/actor.h"

#define GUID_LENGTH 16

enum { EXACT, NAIVE };

struct hand {
    bool is_busy; /* with a put */
    bool is_in_doubt, has_synced;
    int64_t item, puts;
    char
        mark[ACTOR_NAME_MAX]; /* the entry that it puts, without the number; what it writes for an item that it takes */
};

static bool is_producer(const struct actor *actor)
{
    return actor->part.place < MAX(actor->part.clients / 2, 1);
}

static bool has_priorities(const struct actor *actor)
{
    return actor->part.kind == RECIPE_KIND_PRIORITY_QUEUE;
}

static bool is_put(const struct deed *deed)
{
    return deed_is(deed, OP_CREATE, "entries/*");
}

static bool is_take(const struct deed *deed)
{
    return deed->opcode == OP_MULTI || deed->opcode == OP_DELETE;
}

/* ---- producers ---- */

static void puts_item(struct actor *actor, const struct deed *deed)
{
    struct hand *hand = actor->memory;
    const char *name = deed->name + strlen("entries/");
    size_t length = (has_priorities(actor) ? strlen("7-") : 0) + (actor->part.variant == EXACT ? GUID_LENGTH : 0) + 1;
    actor_must(actor, is_producer(actor), "the first half of the clients produce");
    actor_must(actor, strlen(name) == length, "an entry bears a priority and a GUID, as the recipe says");
    if (hand->is_busy) {
        actor_must(actor, data_number(deed->data) == hand->item, "it puts an item until it is there");
    } else {
        actor_must(actor, hand->puts < actor->part.size, "it puts `size` items");
        actor_must(actor, hand->puts == 0 || data_number(deed->data) > hand->item, "each item is a new one");
        hand->puts++;
    }
    hand->is_busy = true;
    hand->item = data_number(deed->data);
    g_strlcpy(hand->mark, name, sizeof hand->mark);
}

static void has_put(struct actor *actor)
{
    struct hand *hand = actor->memory;
    hand->is_busy = hand->is_in_doubt = false;
    actor_owes(actor, OBSERVE_ITEM_PUT, hand->item, 0);
    actor_pauses(actor, actor->part.think_ns, actor->part.think_ns);
    actor->is.rests = hand->puts == actor->part.size;
}

static void seeks_entry(struct actor *actor, char **entries)
{
    const struct hand *hand = actor->memory;
    for (char **name = entries; *name != NULL; name++) {
        if (g_str_has_prefix(*name, hand->mark)) {
            has_put(actor);
            return;
        }
    }
    actor_goes_on(actor, OP_GET_DATA, "done/%" G_GINT64_FORMAT, hand->item);
}

/* ---- consumers ---- */

static void takes_item(struct actor *actor, const struct deed *deed)
{
    struct hand *hand = actor->memory;
    const struct record *record = actor->history->record;
    const struct operation_row *end = &g_array_index(record->operations, struct operation_row, record->operations->len);
    if (deed->opcode == OP_MULTI && end - deed->row > 2) {
        struct bytes mark = record_octets(record, deed->row[2].data);
        actor_must(actor, mark.length == GUID_LENGTH && !data_is(mark, "%s", hand->mark),
                   "it marks each item with a new GUID");
        actor_must(actor, data_number(record_octets(record, deed->row[2].path)) == hand->item,
                   "it marks the item that it has read");
        g_snprintf(hand->mark, sizeof hand->mark, "%.*s", (int)bytes_size(mark),
                   mark.length > 0 ? (const char *)mark.data : "");
    }
}

static void has_taken(struct actor *actor, bool by_itself)
{
    struct hand *hand = actor->memory;
    hand->is_in_doubt = false;
    actor_goes_on(actor, OP_GET_CHILDREN, "entries");
    if (by_itself) {
        actor_owes(actor, OBSERVE_ITEM_TAKEN, hand->item, 0);
        actor_pauses(actor, actor->part.hold_ns, actor->part.hold_ns);
    }
}

static bool comes_before(const struct actor *actor, const char *a, const char *b)
{
    return has_priorities(actor) && a[0] != b[0] ? a[0] < b[0] : name_number(a) < name_number(b);
}

static void chooses(struct actor *actor, char **entries)
{
    const char *first = entries[0];
    for (char **name = entries; *name != NULL; name++) {
        first = comes_before(actor, *name, first) ? *name : first;
    }
    if (first == NULL) {
        actor_owes(actor, OBSERVE_QUEUE_EMPTY, 0, 0);
        actor_waits(actor, "entries");
    } else {
        actor_goes_on(actor, OP_GET_DATA, "entries/%s", first);
    }
}

static void sees_entry(struct actor *actor, const struct deed *deed)
{
    struct hand *hand = actor->memory;
    if (deed->is_ok) {
        hand->item = data_number(deed->found);
        actor_goes_on(actor, actor->part.variant == EXACT ? OP_MULTI : OP_DELETE, "%s", deed->name);
    } else {
        actor_goes_on(actor, OP_GET_CHILDREN, "entries");
    }
}

/* ---- both ---- */

static void hand_asks(struct actor *actor, const struct deed *deed)
{
    const struct hand *hand = actor->memory;
    bool is_inquiry = deed->opcode == OP_SYNC || (hand->has_synced && !operation_is_write(deed->row));
    actor_must(actor, !hand->is_in_doubt || is_inquiry,
               "it syncs and finds out what became of a write before it goes on");
    actor_must(actor, hand->is_in_doubt || deed->opcode != OP_SYNC, "it syncs only when a write is in doubt");
    if (is_put(deed)) {
        puts_item(actor, deed);
    } else if (is_take(deed)) {
        takes_item(actor, deed);
    }
}

static void hand_doubts(struct actor *actor, const struct deed *deed)
{
    struct hand *hand = actor->memory;
    if ((is_put(deed) || is_take(deed)) && actor->part.variant == EXACT) {
        hand->is_in_doubt = true;
        hand->has_synced = false;
    }
}

static void sees_mark(struct actor *actor, const struct deed *deed)
{
    struct hand *hand = actor->memory;
    if (!is_producer(actor)) {
        has_taken(actor, deed->is_ok && data_is(deed->found, "%s", hand->mark));
    } else if (deed->is_ok) {
        has_put(actor);
    } else {
        hand->is_in_doubt = false;
        actor_goes_on(actor, OP_CREATE, "entries/*");
    }
}

static void hand_learns(struct actor *actor, const struct deed *deed)
{
    struct hand *hand = actor->memory;
    if (is_put(deed) && deed->is_ok) {
        has_put(actor);
    } else if (is_take(deed)) {
        has_taken(actor, deed->is_ok);
    } else if (deed->opcode == OP_SYNC) {
        hand->has_synced = true;
        actor_goes_on(actor, is_producer(actor) ? OP_GET_CHILDREN : OP_GET_DATA,
                      is_producer(actor) ? "entries" : "done/*");
    } else if (deed->opcode == OP_GET_CHILDREN) {
        char **entries = deed_children(actor, deed);
        (is_producer(actor) ? seeks_entry : chooses)(actor, entries);
        g_strfreev(entries);
    } else if (deed_is(deed, OP_GET_DATA, "done/*")) {
        sees_mark(actor, deed);
    } else if (deed->opcode == OP_GET_DATA) {
        sees_entry(actor, deed);
    } else if (is_producer(actor) && !hand->is_busy) {
        actor->is.rests = hand->puts == actor->part.size;
    }
}

const struct conduct conduct_queue = {
    .memory_octets = sizeof(struct hand),
    .guarantee = GUARANTEE_QUEUE_EXACTLY_ONCE,
    .owed = {OBSERVE_ITEM_PUT, OBSERVE_ITEM_TAKEN, OBSERVE_QUEUE_EMPTY},
    .asks = hand_asks,
    .learns = hand_learns,
    .doubts = hand_doubts,
};
