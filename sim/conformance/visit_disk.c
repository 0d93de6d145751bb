/* The disk of a visited server: it loses nothing, unless the visitor does something to it. */
#include "sim/conformance/visit.h"

/* Where it is, or would be. */
static guint place_of(const struct visit *visit, struct file_name name, bool *is_there)
{
    guint at = 0;
    for (; at < visit->files->len; at++) {
        struct file_name there = visit_file_at(visit, at)->name;
        if (there.kind > name.kind || (there.kind == name.kind && there.zxid >= name.zxid)) {
            *is_there = there.kind == name.kind && there.zxid == name.zxid;
            return at;
        }
    }
    *is_there = false;
    return at;
}

GByteArray *visit_file(struct visit *visit, struct file_name name)
{
    bool is_there;
    guint at = place_of(visit, name, &is_there);
    if (!is_there) {
        struct visit_file file = {name, g_byte_array_new(), false};
        g_array_insert_val(visit->files, at, file);
    }
    return visit_file_at(visit, at)->octets;
}

void visit_save(struct visit *visit, struct file_name name, struct bytes octets)
{
    g_byte_array_append(g_byte_array_set_size(visit_file(visit, name), 0), octets.data, (guint)bytes_size(octets));
}

void visit_delete(struct visit *visit, struct file_name name)
{
    bool is_there;
    guint at = place_of(visit, name, &is_there);
    if (is_there) {
        g_byte_array_unref(visit_file_at(visit, at)->octets);
        g_array_remove_index(visit->files, at);
    }
}

guint visit_count_files(const struct visit *visit, enum file_kind kind, guint *first)
{
    bool is_there;
    *first = place_of(visit, (struct file_name){kind, 0}, &is_there);
    return place_of(visit, (struct file_name){kind, INT64_MAX}, &is_there) - *first;
}

struct disk_image visit_image(struct visit *visit)
{
    struct disk_file *files = visit_room(visit, visit->files->len * sizeof *files);
    for (guint i = 0; i < visit->files->len; i++) {
        const struct visit_file *file = visit_file_at(visit, i);
        struct bytes copy = visit_keep(visit, (struct bytes){file->octets->data, (int32_t)file->octets->len});
        files[i] = (struct disk_file){file->name, copy.data, file->octets->len};
    }
    return (struct disk_image){files, visit->files->len};
}

bool visit_logs_are_synced(const struct visit *visit)
{
    guint first, count = visit_count_files(visit, FILE_LOG, &first);
    for (guint i = count - MIN(count, 2); i < count; i++) {
        if (!visit_file_at(visit, first + i)->is_synced) {
            return false;
        }
    }
    return true;
}

static void set_synced(struct visit *visit, struct file_name name, bool is_synced)
{
    bool is_there;
    guint at = place_of(visit, name, &is_there);
    if (is_there) {
        visit_file_at(visit, at)->is_synced = is_synced;
    }
}

void visit_disk_perform(struct visit *visit, const struct output *output)
{
    struct bytes octets = output->disk.octets;
    switch ((int)output->type) {
    case OUTPUT_APPEND:
        g_byte_array_append(visit_file(visit, output->disk.file), octets.data, (guint)bytes_size(octets));
        set_synced(visit, output->disk.file, false);
        return;
    case OUTPUT_DELETE:
        visit_delete(visit, output->disk.file);
        return;
    case OUTPUT_TRUNCATE:
        g_byte_array_set_size(visit_file(visit, output->disk.file), (guint)output->disk.length);
        break;
    case OUTPUT_SAVE:
        visit_save(visit, output->disk.file, octets);
        break;
    case OUTPUT_FSYNC:
        break;
    default: /* a server that nobody leads reads its disk only at the start */
        return;
    }
    set_synced(visit, output->disk.file, true);
    g_array_append_val(visit->completions, output->disk.op);
}
