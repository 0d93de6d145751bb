/* Synchronisation from the leader's log on disk: what it gives, and when it is left alone. */
#include <string.h>

#include "protocol/storage/log_walk.h"
#include "protocol/wire/log_record.h"
#include "protocol/wire/op.h"
#include "protocol/wire/packet.h"
#include "protocol/wire/record.h"
#include "sim/world/disk.h"
#include "tests/support/cluster.h"
#include "tests/support/test.h"

#define MISSED 8

/* ---- an ensemble whose server 1 lacks more than its leader has in memory ---- */

struct witness {
    uint32_t logs_sent, snapshots_sent;
    bool reads_fail;
    struct cluster *cluster;
};

static void on_observation(void *self, struct world *world, uint32_t node, const struct observation *observation)
{
    struct witness *witness = self;
    (void)world;
    (void)node;
    witness->logs_sent += observation->type == OBSERVE_LOG_SENT;
    witness->snapshots_sent += observation->type == OBSERVE_SYNC_SENT && observation->value[1] == PACKET_SNAP;
}

/* The first read of a disk fails, and everything else happens as it is. */
static bool before_event(void *self, const struct world_event *event)
{
    struct witness *witness = self;
    struct world *world = witness->cluster->world;
    struct disk *disk = &world->nodes[event->node].disk;
    if (event->kind != EVENT_DISK || !witness->reads_fail || disk->operations[event->subject].type != OUTPUT_LOAD) {
        return true;
    }
    struct disk_operation finished;
    struct input input = {.type = INPUT_DISK_DONE};
    witness->reads_fail = false;
    disk_finish(disk, event->subject, &finished);
    input.disk_done.op = finished.op;
    input.disk_done.result = DISK_FAILED;
    world_step_node(world, event->node, &input);
    return false;
}

static struct cluster *start(struct witness *witness, int32_t factor)
{
    struct cluster *cluster = cluster_new(&(struct cluster_config){
        .participants = 3, .clients = 1, .commit_log_count = 2, .snapshot_size_factor = factor});
    *witness = (struct witness){.cluster = cluster};
    cluster->before = before_event;
    cluster->self = witness;
    world_set_watcher(cluster->world, on_observation, witness);
    cluster_boot_servers(cluster);
    cluster_elect(cluster);
    CHECK(cluster_leader(cluster) != 0);
    world_boot(cluster->world, cluster_client(cluster, 1));
    cluster_settle(cluster);
    cluster_create(cluster, 1);
    return cluster;
}

static void miss(struct cluster *cluster)
{
    world_crash(cluster->world, 0);
    cluster_create(cluster, MISSED);
}

static void come_back(struct cluster *cluster)
{
    world_boot(cluster->world, 0);
    cluster_elect(cluster);
    struct server_status learner, leader;
    server_status(cluster->world->nodes[0].node, &learner);
    server_status(cluster->world->nodes[cluster_leader(cluster)].node, &leader);
    CHECK(learner.serving);
    CHECK_INT(learner.last_processed, leader.last_processed);
    CHECK_INT(learner.tree_digest, leader.tree_digest);
}

static void expect(int32_t factor, bool reads_fail, uint32_t logs, uint32_t snapshots)
{
    if (test_skips_for("sync-method") || test_skips_for("election-tie-break")) {
        return;
    }
    struct witness witness;
    struct cluster *cluster = start(&witness, factor);
    miss(cluster);
    witness.reads_fail = reads_fail;
    come_back(cluster);
    CHECK(!witness.reads_fail);
    CHECK_INT(witness.logs_sent, logs);
    CHECK_INT(witness.snapshots_sent, snapshots);
    cluster_free(cluster);
}

static void the_log_has_what_memory_lacks(void)
{
    expect(0, false, 1, 0);
}

static void a_negative_factor_switches_it_off(void)
{
    expect(-1, false, 0, 1);
}

static void without_a_readable_log_there_is_a_snapshot(void)
{
    expect(0, true, 0, 1);
}

/* ---- the log itself ---- */

struct written_log {
    uint8_t octets[1024];
    struct jute_writer writer;
};

static void write_log(struct written_log *file, const zxid_t *zxids)
{
    file->writer = jute_writer_of(file->octets, sizeof file->octets);
    log_header_write(&file->writer);
    for (; *zxids != 0; zxids++) {
        uint8_t octets[64];
        struct jute_writer writer = jute_writer_of(octets, sizeof octets);
        struct txn_header header = {.zxid = *zxids, .type = OP_ERROR};
        txn_header_write(&writer, &header);
        jute_write_int32(&writer, ZNONODE);
        log_record_write(&file->writer, jute_written(&writer, 0));
    }
}

/* Two logs; what the second one begins with. */
static bool find(struct log_rest *rest, zxid_t second, zxid_t zxid, zxid_t since, zxid_t until)
{
    struct written_log files[2];
    write_log(&files[0], (zxid_t[]){zxid_make(1, 1), zxid_make(1, 2), zxid_make(1, 3), 0});
    write_log(&files[1], (zxid_t[]){second, second + 1, 0});
    struct disk_file image[] = {{{FILE_LOG, zxid_make(1, 1)}, files[0].octets, files[0].writer.used, 0},
                                {{FILE_LOG, second}, files[1].octets, files[1].writer.used, 0}};
    return log_find_rest(rest, (struct disk_image){image, 2}, zxid, since, until);
}

static void a_log_with_a_gap_is_no_history(void)
{
    struct log_rest rest;
    CHECK(find(&rest, zxid_make(1, 4), zxid_make(1, 2), 0, zxid_make(1, 5)));
    CHECK_INT(rest.after, zxid_make(1, 2));
    CHECK_INT(rest.count, 3);
    CHECK(find(&rest, zxid_make(2, 1), zxid_make(1, 4), 0, zxid_make(2, 2)));
    CHECK_INT(rest.after, zxid_make(1, 3));
    CHECK_INT(rest.count, 2);
    CHECK(!find(&rest, zxid_make(1, 5), zxid_make(1, 2), 0, zxid_make(1, 6)));
    CHECK(!find(&rest, zxid_make(2, 2), zxid_make(1, 2), 0, zxid_make(2, 3)));
    CHECK(!find(&rest, zxid_make(1, 4), zxid_make(1, 2), 0, zxid_make(1, 6)));
    CHECK(!find(&rest, zxid_make(1, 4), 0, 0, zxid_make(1, 5)));
}

/* A snapshot that a leader sent stands between the two; an epoch that begins hides that something is missing. */
static void what_is_older_than_the_base_does_not_count(void)
{
    struct log_rest rest;
    CHECK(!find(&rest, zxid_make(2, 1), zxid_make(1, 2), zxid_make(1, 9), zxid_make(2, 2)));
    CHECK(find(&rest, zxid_make(2, 1), zxid_make(2, 1), zxid_make(1, 9), zxid_make(2, 2)));
}

static const struct test_case cases[] = {
    {"the log has what memory lacks", the_log_has_what_memory_lacks},
    {"a negative factor switches it off", a_negative_factor_switches_it_off},
    {"without a readable log there is a snapshot", without_a_readable_log_there_is_a_snapshot},
    {"a log with a gap is no history", a_log_with_a_gap_is_no_history},
    {"what is older than the base does not count", what_is_older_than_the_base_does_not_count},
    {NULL, NULL},
};

const struct test_suite test_suite_sync_log = {"sync-log", cases};
