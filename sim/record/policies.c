#include "sim/record/policies.h"

_Static_assert(POLICY_COUNT <= 64, "a mask holds them");

#define ROW(policy, ...) {__VA_ARGS__},
static const struct policy_info policies[] = {POLICIES(ROW)};

const struct policy_info *policy_info(enum policy policy)
{
    return &policies[policy];
}

const struct policy_info *policy_named(const char *name)
{
    for (size_t i = 0; i < POLICY_COUNT; i++) {
        if (g_str_equal(policies[i].name, name)) {
            return &policies[i];
        }
    }
    return NULL;
}

void policy_note(struct record *record, uint64_t *noted, enum policy policy, int64_t now_ns, const char *expected,
                 const char *seen)
{
    if (policy_is_noted(*noted, policy)) {
        return;
    }
    *noted |= UINT64_C(1) << policy;
    guint row = record->observations->len;
    record_observe(record, 0, now_ns, &(struct observation){OBSERVE_REMARK, .remark = {.part = REMARK_POLICY}});
    remark_add(record, row, REMARK_WHERE, policies[policy].name);
    remark_add(record, row, REMARK_ALLOWED, expected);
    remark_add(record, row, REMARK_SEEN, seen);
}
