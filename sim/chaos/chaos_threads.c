#include "sim/chaos/chaos_threads.h"

#include "sim/world/thread_hold.h"

#define PLACES_AT_ONCE 3U
#define PHASE_NS (1500 * NS_PER_MS) /* about so long do the same holds last, and then the time without any */

/* Here threads hand work to each other, or change what others read. */
const char *const chaos_thread_places[] = {
    /* requests */
    "PrepRequestProcessor.pRequest2Txn", "PrepRequestProcessor.addChangeRecord", "SyncRequestProcessor.flush",
    "CommitProcessor.commit", "CommitProcessor.processWrite", "CommitProcessor.waitForEmptyPool",
    "FinalRequestProcessor.processRequest", "Leader.propose", "Leader.tryToCommit", "Follower.processPacket",
    /* the tree */
    "DataTree.createNode", "DataTree.deleteNode", "DataTree.setData", "DataTree.killSession",
    "ReferenceCountedACLCache.convertLong", "WatchManager.addWatch", "WatchManager.triggerWatch",
    /* sessions */
    "SessionTrackerImpl.setSessionClosing", "ZooKeeperServer.finishSessionInit", "NIOServerCnxn.close",
    /* files */
    "DataTree.serializeNode", "FileTxnSnapLog.save", "FileTxnLog.append", "FileTxnLog.rollLog",
    /* roles */
    "ZKDatabase.addCommittedProposal", "LearnerHandler.syncFollower", "Leader.startForwarding", "Leader.startZkServer",
    "QuorumPeer.setCurrentEpoch", "Leader.shutdown", "Learner.shutdown", "ZooKeeperServer.shutdown", NULL};
#define PLACE_COUNT (ARRAY_LENGTH(chaos_thread_places) - 1)
_Static_assert(PLACE_COUNT <= 64, "a bit for each");

uint64_t chaos_draw_thread_kinds(uint64_t seed)
{
    struct random random;
    chaos_stream(seed, "chaos kinds of threads", &random);
    return random_chance(&random, 1, 4) ? faults_that_are(FAULT_OF_THREADS) : 0;
}

/* These two return the last step that they add, or -1. */
static int32_t add_holds(struct planner *planner, struct chaos_step step)
{
    int32_t last = -1;
    for (uint32_t i = 0; i < PLACES_AT_ONCE; i++, step.at++) {
        uint64_t place = random_below(&planner->random, PLACE_COUNT);
        struct thread_hold hold = {.place = chaos_thread_places[place]};
        hold.ms = PICK(&planner->random, 2, 12, 50);
        hold.chance_ppm = PICK(&planner->random, 150000, 450000, 900000);
        hold.depth = PICK(&planner->random, 0, 6, 40);
        step.value = thread_hold_value(&hold);
        last = (planner->chaos->knobs.lacking_places >> place & 1U) == 0 ? chaos_add_step(planner, &step) : last;
    }
    return last;
}

static int32_t add_hold_back(struct planner *planner, struct chaos_step step)
{
    static const char *const threads[] = {"SyncThread",       "CommitProcessor", "CommitProcWork",  "ProcessThread",
                                          "NIOWorker",        "LearnerHandler",  "FollowerRequest", "QuorumPeer",
                                          "RequestThrottler", "SessionTracker"};
    g_autoptr(GString) names = g_string_new("Snapshot");
    for (size_t i = 0; i < ARRAY_LENGTH(threads); i++) {
        if (random_chance(&planner->random, 3, 10)) {
            g_string_append_printf(names, ",%s", threads[i]);
        }
    }
    struct thread_hold hold = {.place = names->str};
    hold.ms = PICK(&planner->random, 10, 40);
    hold.chance_ppm = PICK(&planner->random, 3000, 10000, 30000);
    step.value = thread_hold_value(&hold);
    return chaos_add_step(planner, &step);
}

void chaos_plan_threads(struct planner *planner, instant_ns from)
{
    uint64_t kinds = planner->chaos->knobs.thread_kinds;
    for (instant_ns at = from + NS_PER_MS; kinds != 0 && at + NS_PER_MS < planner->until;) {
        duration_ns lasts = NS_PER_MS + chaos_draw_about(&planner->random, PHASE_NS);
        for (enum fault_kind kind = FAULT_HOLD; kind <= FAULT_HOLD_BACK; kind++, at += PLACES_AT_ONCE) {
            const struct chaos_step step = {.at = at, .kind = kind, .target = TARGET_ALL, .begins = -1};
            int32_t last = (kinds & FAULT_BIT(kind)) == 0 ? -1
                           : kind == FAULT_HOLD           ? add_holds(planner, step)
                                                          : add_hold_back(planner, step);
            if (last >= 0) {
                chaos_add_end(planner, last, kind, lasts); /* of all of that kind */
            }
        }
        at += lasts + chaos_draw_about(&planner->random, PHASE_NS);
    }
}
