/* A peer for `zksim bench`: the simulated cluster that comes with Debian's libraft, five servers with a leader.  Prints how many events it made.
 *
 * Nobody asks it for anything.  The fixture copies the leader's log at every event, so with an empty log its events are the cheapest that it has.
 */
#include <raft.h>
#include <raft/fixture.h>
#include <stdio.h>

#define SERVERS 5U
#define EVENTS 3000000U

#ifdef RAFT_VERSION_NUMBER
/* In 0.22 the fixture prints every event. */
static void say_nothing(struct raft_tracer *tracer, int type, const void *info)
{
    (void)tracer;
    (void)type;
    (void)info;
}
#endif

static bool start(struct raft_fixture *cluster, struct raft_fsm *machines)
{
    struct raft_configuration configuration;
    bool ok = raft_fixture_initialize(cluster) == 0;
    for (unsigned i = 0; ok && i < SERVERS; i++) {
        machines[i].version = 1;
        ok = raft_fixture_grow(cluster, &machines[i]) == 0;
#ifdef RAFT_VERSION_NUMBER
        if (ok) {
            raft_fixture_get(cluster, i)->tracer->emit = say_nothing;
        }
#endif
    }
    if (!ok || raft_fixture_configuration(cluster, SERVERS, &configuration) != 0) {
        return false;
    }
    ok = raft_fixture_bootstrap(cluster, &configuration) == 0 && raft_fixture_start(cluster) == 0;
    raft_configuration_close(&configuration);
    return ok && raft_fixture_step_until_has_leader(cluster, 10000);
}

int main(void)
{
    static struct raft_fixture cluster;
    static struct raft_fsm machines[SERVERS];
    if (!start(&cluster, machines)) {
        fputs("libraft's cluster found no leader\n", stderr);
        return 1;
    }
    raft_fixture_step_n(&cluster, EVENTS);
    raft_fixture_close(&cluster);
    printf("%u events\n", EVENTS);
    return 0;
}
