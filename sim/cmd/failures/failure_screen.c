#include "sim/cmd/failures/failure_screen.h"

#include "checker/subjects/lives.h"
#include "plots/diagram/diagram.h"
#include "protocol/flaw.h"
#include "sim/record/queries.h"
#include "sim/world/searched_faults.h"

#define SPARE_LINES 2

void failure_screen_add(GString *out, struct screen screen)
{
    screen.other_lines += SPARE_LINES;
    screen_add(out, &screen);
}

void failure_screen_add_path(GString *out, const struct record *replay)
{
    guint count = 0;
    for (guint i = 0; i < replay->faults->len; i++) {
        const struct fault_row *row = record_fault_at(replay, i);
        if (!row->is_end && row->kind != FAULT_EXIT && !fault_row_is_idle(replay, row)) {
            g_autofree char *fault = diagram_describe_fault_briefly(replay, row);
            g_string_append_printf(out, "%s%s", count++ == 0 ? "The path has these faults: " : "; ", fault);
        }
    }
    EACH_OBSERVATION (said, replay, KINDS(OBSERVE_SESSION_EXPIRED), ANY_NODE, ANY_TIME) {
        int32_t client = session_client(replay, said->any_session.session);
        if (client >= 0) {
            g_autofree char *name = node_name_of(replay, client);
            g_string_append_printf(out, "%sthe session of %s expires",
                                   count++ == 0 ? "The path has these faults: " : "; ", name);
        }
    }
    g_string_append(out, count == 0 ? "The path has no fault." : ".");
    g_autofree char *flaws = record_copy(replay, replay->run.flaws);
    enum flaw only;
    if (flaw_find(flaws, &only)) {
        g_string_append_printf(out, "\nThe flaw %s is on: %s", flaws, flaw_info(only)->mechanism);
    } else if (*flaws != '\0') {
        g_string_append_printf(out, "\nThese flaws are on: %s.", flaws);
    }
}
