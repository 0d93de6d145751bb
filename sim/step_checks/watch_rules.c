#include "sim/step_checks/watch_rules.h"

#include <glib.h>

#include "protocol/client/client.h"
#include "protocol/wire/op.h"

/* Sets of them are masks. */
enum kind {
    KIND_DATA = 1 << 0,
    KIND_BIRTH = 1 << 1, /* of a znode that is not there */
    KIND_CHILDREN = 1 << 2,
    KIND_PERSISTENT = 1 << 3,
    KIND_RECURSIVE = 1 << 4,
    KINDS_OF_DATA = KIND_DATA | KIND_BIRTH,
    KINDS_STANDING = KIND_PERSISTENT | KIND_RECURSIVE,
};

/* A request that sets or removes a watch. */
struct wish {
    uint64_t tag;
    int32_t opcode, mode;
    GBytes *path;
};

struct watch_sheet {
    GHashTable *wishes; /* by tag */
    GHashTable *held;   /* path -> kinds */
    uint64_t count;
    uint32_t removed; /* kinds of which it has told so since the last answer */
    enum step_check found;
};

static void free_wish(void *data)
{
    g_bytes_unref(((struct wish *)data)->path);
    g_free(data);
}

struct watch_sheet *watch_sheet_new(void)
{
    struct watch_sheet *sheet = g_new0(struct watch_sheet, 1);
    sheet->wishes = g_hash_table_new_full(g_int64_hash, g_int64_equal, NULL, free_wish);
    sheet->held = g_hash_table_new_full(g_bytes_hash, g_bytes_equal, (GDestroyNotify)g_bytes_unref, g_free);
    return sheet;
}

void watch_sheet_free(struct watch_sheet *sheet)
{
    if (sheet != NULL) {
        g_hash_table_destroy(sheet->wishes);
        g_hash_table_destroy(sheet->held);
        g_free(sheet);
    }
}

/* Returns those of `gone` that it held. */
static uint32_t change(struct watch_sheet *sheet, GBytes *path, uint32_t gone, uint32_t added)
{
    uint32_t *kinds = g_hash_table_lookup(sheet->held, path);
    if (kinds == NULL) {
        kinds = g_new0(uint32_t, 1);
        g_hash_table_insert(sheet->held, g_bytes_ref(path), kinds);
    }
    uint32_t before = *kinds;
    *kinds = (before & ~gone) | added;
    sheet->count = sheet->count + (uint64_t)__builtin_popcount(*kinds) - (uint64_t)__builtin_popcount(before);
    if (*kinds == 0) {
        g_hash_table_remove(sheet->held, path);
    }
    return before & gone;
}

static bool removes(int32_t opcode)
{
    return opcode == OP_REMOVE_WATCHES || opcode == OP_CHECK_WATCHES;
}

static void asks(struct watch_sheet *sheet, uint64_t tag, int32_t opcode, struct bytes body)
{
    bool has_mode = opcode == OP_ADD_WATCH || removes(opcode);
    if (!has_mode && opcode != OP_EXISTS && opcode != OP_GET_DATA && opcode != OP_GET_CHILDREN &&
        opcode != OP_GET_CHILDREN2) {
        return;
    }
    struct jute_reader reader = jute_reader_of_bytes(body);
    struct bytes path = jute_read_bytes(&reader);
    int32_t mode = has_mode ? jute_read_int32(&reader) : jute_read_bool(&reader);
    if (!reader.failed && !bytes_is_null(path) && (has_mode || mode != 0)) {
        struct wish *wish = g_new(struct wish, 1);
        *wish = (struct wish){tag, opcode, mode, g_bytes_new(path.data, bytes_size(path))};
        g_hash_table_replace(sheet->wishes, &wish->tag, wish);
    }
}

static uint32_t kind_set(const struct wish *wish, int32_t error)
{
    if (wish->opcode == OP_ADD_WATCH && (error == ZOK || error == ZNONODE)) {
        return wish->mode == ADD_WATCH_PERSISTENT             ? KIND_PERSISTENT
               : wish->mode == ADD_WATCH_PERSISTENT_RECURSIVE ? KIND_RECURSIVE
                                                              : 0;
    }
    if (error != ZOK) {
        return wish->opcode == OP_EXISTS && error == ZNONODE ? KIND_BIRTH : 0;
    }
    return wish->opcode == OP_EXISTS || wish->opcode == OP_GET_DATA ? KIND_DATA : KIND_CHILDREN;
}

static uint32_t kinds_named(int32_t mode)
{
    return mode == WATCHER_CHILDREN               ? KIND_CHILDREN
           : mode == WATCHER_DATA                 ? KINDS_OF_DATA
           : mode == WATCHER_ANY                  ? KINDS_OF_DATA | KIND_CHILDREN | KINDS_STANDING
           : mode == WATCHER_PERSISTENT           ? KIND_PERSISTENT
           : mode == WATCHER_PERSISTENT_RECURSIVE ? KIND_RECURSIVE
                                                  : 0;
}

/* One event tells of both kinds of data watches, and one of both standing ones. */
static uint32_t as_told(uint32_t kinds)
{
    return (kinds & KIND_CHILDREN) | ((kinds & KINDS_OF_DATA) != 0 ? KINDS_OF_DATA : 0U) |
           ((kinds & KINDS_STANDING) != 0 ? KINDS_STANDING : 0U);
}

static void answers(struct watch_sheet *sheet, const struct output *output)
{
    const struct wish *wish = g_hash_table_lookup(sheet->wishes, &output->answer.tag);
    uint32_t removed = 0;
    if (wish != NULL && !removes(wish->opcode)) {
        change(sheet, wish->path, 0, kind_set(wish, output->answer.error));
    } else if (wish != NULL && output->answer.error == ZOK && kinds_named(wish->mode) != 0) {
        removed = change(sheet, wish->path, kinds_named(wish->mode), 0);
        step_check_require(&sheet->found, removed != 0, STEP_CHECK_WATCHES);
    }
    step_check_require(&sheet->found, sheet->removed == as_told(removed), STEP_CHECK_WATCHES);
    sheet->removed = 0;
    g_hash_table_remove(sheet->wishes, &output->answer.tag);
}

static void tells(struct watch_sheet *sheet, int32_t event, struct bytes name)
{
    GBytes *path = g_bytes_new(name.data, bytes_size(name));
    bool is_of_children = event == EVENT_NODE_CHILDREN_CHANGED || event == EVENT_NODE_DELETED;
    bool is_of_data = event == EVENT_NODE_CREATED || event == EVENT_NODE_DATA_CHANGED || event == EVENT_NODE_DELETED;
    change(sheet, path, (is_of_children ? KIND_CHILDREN : 0U) | (is_of_data ? KINDS_OF_DATA : 0U), 0);
    sheet->removed |= event == EVENT_CHILD_WATCH_REMOVED        ? KIND_CHILDREN
                      : event == EVENT_DATA_WATCH_REMOVED       ? KINDS_OF_DATA
                      : event == EVENT_PERSISTENT_WATCH_REMOVED ? KINDS_STANDING
                                                                : 0U;
    g_bytes_unref(path);
}

enum step_check watch_rules_judge(struct watch_sheet *sheet, const struct seen_step *step)
{
    if (step->input->type == INPUT_REQUEST) {
        asks(sheet, step->input->request.tag, step->input->request.opcode, step->input->request.body);
    }
    for (const struct output *output = step->outputs; output < step->outputs + step->count; output++) {
        if (output->type == OUTPUT_SUBMIT) {
            asks(sheet, output->submit.tag, output->submit.opcode, output->submit.body);
        } else if (output->type == OUTPUT_ANSWER) {
            answers(sheet, output);
        } else if (output->type == OUTPUT_EVENT) {
            tells(sheet, output->event.event, output->event.path);
        } else if (output->type == OUTPUT_SESSION && session_state_is_over(output->session.state)) {
            g_hash_table_remove_all(sheet->held);
            sheet->count = 0;
        }
    }
    struct client_status status;
    client_status(step->node, &status);
    step_check_require(&sheet->found, status.watches == sheet->count, STEP_CHECK_WATCHES);
    return sheet->found;
}
