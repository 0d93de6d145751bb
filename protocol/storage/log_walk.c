#include "protocol/storage/log_walk.h"

#include "protocol/wire/log_record.h"

/* Returns the index of the next log from here, or image.count if there is none. */
static size_t next_log(struct disk_image image, size_t file)
{
    while (file < image.count && image.files[file].name.kind != FILE_LOG) {
        file++;
    }
    return file;
}

void log_walk_begin(struct log_walk *walk, struct disk_image image, zxid_t zxid)
{
    *walk = (struct log_walk){.image = image, .file = next_log(image, 0)};
    for (size_t i = walk->file; i < image.count && image.files[i].name.zxid < zxid; i = next_log(image, i + 1)) {
        walk->file = i;
    }
}

bool log_walk_next(struct log_walk *walk, struct txn_header *header, struct bytes *octets)
{
    while (walk->file < walk->image.count) {
        const struct disk_file *file = &walk->image.files[walk->file];
        if (walk->offset == 0 && log_header_check(file->octets, file->length) != DECODE_COMPLETE) {
            break;
        }
        walk->offset = walk->offset == 0 ? LOG_HEADER_LENGTH : walk->offset;
        enum log_status status = log_record_read(file->octets, file->length, JUTE_MAX_LENGTH, &walk->offset, octets);
        if (status == LOG_RECORD && txn_header_read(*octets, header)) {
            return true;
        }
        if (status != LOG_END) {
            break;
        }
        walk->file = next_log(walk->image, walk->file + 1);
        walk->offset = 0;
    }
    walk->file = walk->image.count;
    return false;
}

uint64_t log_walk_octets_behind(const struct log_walk *walk)
{
    uint64_t sum = 0;
    for (size_t i = next_log(walk->image, walk->file + 1); i < walk->image.count; i = next_log(walk->image, i + 1)) {
        sum += walk->image.files[i].length;
    }
    return sum;
}

/* Every transaction of an epoch is logged, a failed one, too. */
static bool leaves_gap(zxid_t before, zxid_t zxid)
{
    bool begins_epoch = zxid_epoch(zxid) > zxid_epoch(before) && zxid_counter(zxid) == 1;
    return zxid != before + 1 && !begins_epoch;
}

bool log_find_rest(struct log_rest *rest, struct disk_image image, zxid_t zxid, zxid_t since, zxid_t until)
{
    struct log_walk walk;
    struct txn_header header;
    struct bytes octets;
    zxid_t last = 0;
    *rest = (struct log_rest){0, 0};
    log_walk_begin(&walk, image, zxid);
    while (last < until && log_walk_next(&walk, &header, &octets)) {
        if (header.zxid < since) {
            continue;
        }
        if (last != 0 && leaves_gap(last, header.zxid)) {
            return false;
        }
        last = header.zxid;
        if (last <= zxid) {
            rest->after = last;
        } else {
            rest->count++;
        }
    }
    return rest->after != 0 && last == until;
}

zxid_t log_first_zxid(const struct disk_file *log, zxid_t from)
{
    struct log_walk walk = {.image = {log, 1}};
    struct txn_header header;
    struct bytes txn;
    while (log_walk_next(&walk, &header, &txn)) {
        if (header.zxid >= from) {
            return header.zxid;
        }
    }
    return 0;
}
