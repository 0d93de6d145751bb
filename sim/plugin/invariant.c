#include "sim/plugin/invariant.h"

#include <string.h>

#include "sim/plugin/c/libc/libc.h"
#include "sim/plugin/calls.h"
#include "sim/plugin/contain.h"

static struct {
    const struct plugin_program *program;
    const struct node *plugins[PLUGIN_NODES_MAX]; /* by seat; NULL: not running */
    struct zksim_host calls;
} asked;

static _Noreturn void refuse(void)
{
    contain_fail("an invariant only looks at nodes: it may not change, send, say or allocate anything", NULL);
}

static __attribute__((noreturn)) void abort_invariant(const void *place)
{
    contain_fail("calls abort()", place);
}

const struct node *invariant_node(int seat)
{
    return asked.plugins[seat];
}

static bool visit(int node)
{
    static const struct input no_input;
    static struct outputs no_outputs;
    const struct plugin_program *program = asked.program;
    if (node < 0 || node >= PLUGIN_NODES_MAX || asked.plugins[node] == NULL) {
        return false;
    }
    struct plugin *plugin = asked.plugins[node]->arena->root;
    program_put_variables(program, plugin->data);
    program->attach(&asked.calls);
    plugin_calls_for(plugin, &no_input, &no_outputs);
    return true;
}

/* Refuses every call that is not known to be harmless. */
static void choose_calls(void)
{
    void (*const refusal)(void) = refuse;
    for (size_t at = offsetof(struct zksim_host, self); at < sizeof asked.calls; at += sizeof refusal) {
        memcpy((char *)&asked.calls + at, &refusal, sizeof refusal);
    }
    asked.calls.version = plugin_calls.version;
    asked.calls.self = plugin_calls.self;
    asked.calls.role = plugin_calls.role;
    asked.calls.count = plugin_calls.count;
    asked.calls.node = plugin_calls.node;
    asked.calls.name = plugin_calls.name;
    asked.calls.find = plugin_calls.find;
    asked.calls.has_mistake = plugin_calls.has_mistake;
    asked.calls.setting = plugin_calls.setting;
    asked.calls.is_armed = plugin_calls.is_armed;
    asked.calls.fail = plugin_calls.fail;
    asked.calls.abort = abort_invariant;
    asked.calls.patience = plugin_calls.patience;
    asked.calls.lose_patience = plugin_calls.lose_patience;
    asked.calls.size_of = plugin_calls.size_of;
    asked.calls.watched = plugin_calls.watched;
    asked.calls.check_access = plugin_calls.check_access;
    asked.calls.mark_stack = plugin_calls.mark_stack;
    asked.calls.forget_stack = plugin_calls.forget_stack;
    asked.calls.compile_pattern = plugin_calls.compile_pattern;
    asked.calls.match_pattern = plugin_calls.match_pattern;
    asked.calls.visit = visit;
}

static void call(void *argument)
{
    (void)argument;
    asked.program->invariant();
}

const char *invariant_ask(const struct node *const *plugins, uint32_t count)
{
    if (asked.calls.visit == NULL) {
        choose_calls();
    }
    memset(asked.plugins, 0, sizeof asked.plugins);
    uint32_t first = PLUGIN_NODES_MAX;
    for (uint32_t i = 0; i < count; i++) {
        const struct plugin_config *config = &((const struct plugin *)plugins[i])->config;
        asked.plugins[config->number] = plugins[i];
        asked.program = config->program;
        first = MIN(first, config->number);
    }
    if (first == PLUGIN_NODES_MAX) {
        return NULL;
    }
    visit((int)first); /* so that nothing depends on which node took the last step */
    libc_begin_invariant();
    const char *why = contain(asked.program, call, NULL);
    libc_end_invariant();
    return plugin_is_remote(asked.program) ? plugin_remote->invariant(why) : why;
}
