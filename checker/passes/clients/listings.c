#include "checker/passes/clients/listings.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "checker/history/explain.h"
#include "protocol/wire/op.h"

bool listing_is_one(int32_t opcode)
{
    return opcode == OP_GET_EPHEMERALS || opcode == OP_GET_ALL_CHILDREN_NUMBER;
}

struct listing {
    int64_t count;
    uint64_t names; /* sum of the hashes of all paths */
};

static bool begins_with(struct bytes path, struct bytes start)
{
    return path.length >= start.length && memcmp(path.data, start.data, bytes_size(start)) == 0;
}

static bool is_below(struct bytes path, struct bytes top)
{
    if (top.length == 1) {
        return path.length > 1;
    }
    return path.length > top.length && begins_with(path, top) && path.data[top.length] == '/';
}

/* What the specification says now. */
static struct listing list_now(const struct spec *spec, const struct operation_row *row, struct bytes asked)
{
    struct listing listing = {0};
    for (path_id id = 0; id < spec_path_count(spec); id++) {
        struct bytes path = spec_path(spec, id);
        const struct spec_node *node = path.length == 0 ? NULL : spec_node(spec, id);
        if (node == NULL) {
            continue;
        }
        bool is_owned = node->ephemeral_owner == row->session && (asked.length <= 1 || begins_with(path, asked));
        if (row->opcode == OP_GET_EPHEMERALS ? is_owned : is_below(path, asked)) {
            listing.count++;
            listing.names += spec_name_hash(path);
        }
    }
    return listing;
}

static struct listing listing_seen(const struct record *record, const struct operation_row *row)
{
    struct listing listing = {0};
    if (row->opcode == OP_GET_ALL_CHILDREN_NUMBER) {
        struct bytes number = record_octets(record, row->result_data);
        for (int32_t i = 0; i < number.length; i++) {
            listing.count = listing.count * 10 + (number.data[i] - '0');
        }
        return listing;
    }
    struct bytes list = record_octets(record, row->children);
    for (int32_t start = 0, end = 0; end <= list.length && list.length > 0; end++) {
        if (end == list.length || list.data[end] == '\n') {
            listing.count++;
            listing.names += spec_name_hash((struct bytes){list.data + start, end - start});
            start = end + 1;
        }
    }
    return listing;
}

void listing_judge(struct history *history, int32_t index)
{
    const struct operation_row *row = operation_at(history, index);
    struct bytes asked = record_octets(history->record, row->path);
    struct report *report = &history->reports[GUARANTEE_LINEARIZABLE_WRITES];
    struct listing want = list_now(history->spec, row, asked);
    struct listing seen = listing_seen(history->record, row);
    bool is_list = row->opcode == OP_GET_EPHEMERALS;
    bool is_there = is_list || spec_node(history->spec, history->paths[index]) != NULL;
    bool is_right = row->outcome == OUTCOME_FAILED
                        ? !is_there
                        : is_there && want.count == seen.count && (!is_list || want.names == seen.names);
    report->checked++;
    if (is_right || !report_violation(report, is_list ? "wrong-ephemerals-list" : "wrong-descendant-count")) {
        return;
    }
    finding_summary(report->finding, "%s",
                    is_list ? "A client got a wrong list of its session's ephemeral znodes."
                            : "A client got a wrong number of znodes.");
    finding_operation(report->finding, index);
    finding_allowed(report->finding, "at zxid %s there are %" PRId64 "%s", finding_zxid(report->finding, row->zxid),
                    want.count, is_there ? "" : ", because the znode itself does not exist");
    finding_seen(report->finding, "%" PRId64, seen.count);
}
