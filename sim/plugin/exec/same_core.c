#define _GNU_SOURCE /* sched_setaffinity() */ /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming) */
#include "sim/plugin/exec/same_core.h"

#include <sched.h>

#include "sim/plugin/exec/descendants.h"

/* These count inputs. */
#define BEFORE_FIRST 500U
#define PERIOD 1024U
#define FREE_IN_PERIOD 16U

static cpu_set_t allowed;
static int own_core = -1; /* -1: zksim may use all that are allowed */
static uint32_t inputs;

static bool bind_to(pid_t process, int core)
{
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET((size_t)core, &one);
    return sched_setaffinity(process, sizeof one, &one) == 0;
}

void same_core_release(void)
{
    if (own_core >= 0) {
        sched_setaffinity(0, sizeof allowed, &allowed);
    }
    own_core = -1;
}

void same_core_keep(struct same_core *self, pid_t keeper)
{
    if (++self->inputs == BEFORE_FIRST) {
        self->process = descendants_only_thread(keeper);
        self->core = -1;
    }
    if (self->process == 0) {
        return;
    }
    uint32_t phase = inputs++ % PERIOD;
    if (phase == PERIOD - FREE_IN_PERIOD) {
        same_core_release();
    } else if (phase == 0 && own_core < 0) {
        int core = sched_getcpu();
        own_core = core >= 0 && sched_getaffinity(0, sizeof allowed, &allowed) == 0 && bind_to(0, core) ? core : -1;
    }
    if (own_core >= 0 && self->core != own_core) {
        self->core = own_core;
        bind_to(self->process, own_core);
    }
}
