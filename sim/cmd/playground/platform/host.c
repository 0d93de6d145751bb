/* What sim/base/host gives a command, for an instance that has no terminal, no signals and no other processes. */
#include <stdlib.h>
#include <string.h>

#include "protocol/base/ensure.h"
#include "sim/base/host/installed.h"
#include "sim/base/host/interrupt.h"
#include "sim/base/host/lost.h"
#include "sim/base/host/parent.h"
#include "sim/base/host/status.h"
#include "sim/base/host/terminal.h"
#include "sim/base/host/version.h"
#include "sim/base/text/json.h"
#include "sim/cmd/playground/answer_line.h"
#include "sim/store/output/output_file.h"

#define PROGRESS_US 100000

G_DEFINE_QUARK(zksim - usage - error, usage_error)
G_DEFINE_QUARK(zksim - output - error, output_error)

const char *const program_version = ZKSIM_VERSION;

void ensure_failed(const char *condition, const char *file, int line)
{
    if (strcmp(condition, ENSURE_MEMORY) == 0) {
        _Exit(STATUS_MACHINE); /* a message would need memory, so the page words this ending */
    }
    answer_line_fail("internal error: %s:%d: '%s' does not hold. This is a bug in zksim", file, line, condition);
}

void terminal_progress(double share, const char *format, ...)
{
    static int64_t told_us;
    (void)format;
    if (g_get_monotonic_time() - told_us >= PROGRESS_US) {
        told_us = g_get_monotonic_time();
        GString *line = answer_line_begin();
        json_double(line, "progress", "%.3f", MAX(share, 0));
        answer_line_send(line);
    }
}

/* The page removes its bar when the answer comes. */
void terminal_progress_end(void)
{
}

/* The page ends the whole worker instead. */
int interrupt_came(void)
{
    return 0;
}

/* There is no process that could be lost. */
const char *lost_reason(void)
{
    return NULL;
}

void lost_note(const struct child *child, const char *who)
{
    (void)child, (void)who;
}

/* No other zksim has started this one. */
void parent_report(enum child_end end, const char *reason)
{
    (void)end, (void)reason;
}

char *installed_path(const char *name)
{
    (void)name;
    return NULL;
}
