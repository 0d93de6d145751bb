#include "sim/plugin/invariant.h"

#include <string.h>

#include "sim/plugin/calls.h"
#include "sim/plugin/contain.h"

static struct {
    const struct guest_program *program;
    const struct node *guests[GUEST_NODES_MAX]; /* by seat; NULL: does not run */
    struct zksim_host calls;
} asked;

static _Noreturn void refuse(void)
{
    contain_fail("an invariant only looks at nodes: it may not change, send, say or allocate anything", NULL);
}

static bool visit(int node)
{
    static const struct input no_input;
    static struct outputs no_outputs;
    const struct guest_program *program = asked.program;
    if (node < 0 || node >= GUEST_NODES_MAX || asked.guests[node] == NULL) {
        return false;
    }
    struct guest *guest = asked.guests[node]->arena->root;
    memcpy(program->data, guest->data, program->data_octets);
    program->attach(&asked.calls);
    guest_calls_for(guest, &no_input, &no_outputs);
    return true;
}

/* All that is not known to be harmless is refused. */
static void choose_calls(void)
{
    void (*const refusal)(void) = refuse;
    for (size_t at = offsetof(struct zksim_host, self); at < sizeof asked.calls; at += sizeof refusal) {
        memcpy((char *)&asked.calls + at, &refusal, sizeof refusal);
    }
    asked.calls.version = guest_calls.version;
    asked.calls.self = guest_calls.self;
    asked.calls.role = guest_calls.role;
    asked.calls.count = guest_calls.count;
    asked.calls.node = guest_calls.node;
    asked.calls.name = guest_calls.name;
    asked.calls.find = guest_calls.find;
    asked.calls.has_mistake = guest_calls.has_mistake;
    asked.calls.setting = guest_calls.setting;
    asked.calls.is_armed = guest_calls.is_armed;
    asked.calls.fail = guest_calls.fail;
    asked.calls.patience = guest_calls.patience;
    asked.calls.lose_patience = guest_calls.lose_patience;
    asked.calls.visit = visit;
}

static void call(void *argument)
{
    (void)argument;
    asked.program->invariant();
}

const char *invariant_ask(const struct node *const *guests, uint32_t count)
{
    if (asked.calls.visit == NULL) {
        choose_calls();
    }
    memset(asked.guests, 0, sizeof asked.guests);
    uint32_t first = GUEST_NODES_MAX;
    for (uint32_t i = 0; i < count; i++) {
        const struct guest_config *config = &((const struct guest *)guests[i])->config;
        asked.guests[config->number] = guests[i];
        asked.program = config->program;
        first = MIN(first, config->number);
    }
    if (first == GUEST_NODES_MAX) {
        return NULL;
    }
    visit((int)first); /* so that nothing depends on who did the last step */
    return contain(asked.program, call, NULL);
}
