/* The explorer's monitor of one key with appends agrees with trying every order. */
#include "checker/explore/monitors/rules_register.h"
#include "protocol/base/random.h"
#include "tests/support/test.h"

#define HISTORIES 3000
#define CLIENTS 3U
#define CALLS 7U
#define TEXT_MAX 32U

struct call {
    enum register_function function;
    char text[TEXT_MAX]; /* of a read: what it was told */
    uint32_t invoked, returned;
    bool has_run;
};

struct trial {
    struct random random;
    struct call calls[CALLS];
    uint32_t count, clock;
    char held[TEXT_MAX];
    struct register_state monitor;
    bool is_monitor_content;
};

static void apply(const struct call *call, char held[TEXT_MAX])
{
    if (call->function == REGISTER_WRITE) {
        *held = '\0';
    }
    if (call->function != REGISTER_READ) {
        g_strlcat(held, call->text, TEXT_MAX);
    }
}

/* NOLINTNEXTLINE(misc-no-recursion): once for each call. */
static bool has_order(const struct trial *trial, uint32_t placed, const char *held)
{
    for (uint32_t i = 0; i < CALLS; i++) {
        const struct call *call = &trial->calls[i];
        bool fits = (placed >> i & 1U) == 0 && (call->function != REGISTER_READ || g_str_equal(held, call->text));
        for (uint32_t k = 0; k < CALLS; k++) {
            fits = fits && ((placed >> k & 1U) != 0 || trial->calls[k].returned > call->invoked);
        }
        char next[TEXT_MAX];
        g_strlcpy(next, held, sizeof next);
        apply(call, next);
        if (fits && has_order(trial, placed | 1U << i, next)) {
            return true;
        }
    }
    return placed == (1U << CALLS) - 1;
}

/* Different appends can join to the same text. */
static struct call *invoke(struct trial *trial, uint32_t client)
{
    static const char *const texts[] = {"a", "b", "ab", "ba"};
    static const enum register_function functions[] = {REGISTER_READ, REGISTER_READ, REGISTER_APPEND, REGISTER_APPEND,
                                                       REGISTER_WRITE};
    struct call *call = &trial->calls[trial->count++];
    call->function = functions[random_below(&trial->random, G_N_ELEMENTS(functions))];
    call->invoked = trial->clock++;
    g_strlcpy(call->text, texts[random_below(&trial->random, G_N_ELEMENTS(texts))], sizeof call->text);
    register_ask(&trial->monitor, client, call->function, bytes_of(call->text));
    return call;
}

/* Now and then the store loses an update, or applies it twice. */
static void run(struct trial *trial, struct call *call)
{
    const uint64_t luck = random_below(&trial->random, 10);
    for (uint64_t times = luck < 2 ? 2 * luck : 1; times > 0; times--) {
        apply(call, trial->held);
    }
    if (call->function == REGISTER_READ) {
        g_strlcpy(call->text, trial->held, sizeof call->text);
    }
    call->has_run = true;
}

static void complete(struct trial *trial, struct call *call, uint32_t client)
{
    static struct monitor_state stored; /* as between two steps of a search */
    call->returned = trial->clock++;
    trial->is_monitor_content &= register_answer(&trial->monitor, client, bytes_of(call->text));
    stored.length = 0;
    register_write(&trial->monitor, &(struct octet_writer){&stored, false});
    if (!trial->monitor.failed) {
        register_read(&trial->monitor, &(struct octet_reader){stored.octets});
    }
}

static void test_appends(void)
{
    int wrong = 0, violated = 0, monitored = 0;
    for (uint64_t seed = 1; seed <= HISTORIES; seed++) {
        struct trial trial = {.is_monitor_content = true};
        struct call *running[CLIENTS] = {0};
        random_seed(&trial.random, seed);
        register_start(&trial.monitor);
        for (uint32_t completed = 0; completed < CALLS;) {
            const uint32_t client = (uint32_t)random_below(&trial.random, CLIENTS);
            if (running[client] == NULL) {
                running[client] = trial.count < CALLS ? invoke(&trial, client) : NULL;
            } else if (!running[client]->has_run) {
                run(&trial, running[client]);
            } else {
                complete(&trial, g_steal_pointer(&running[client]), client);
                completed++;
            }
        }
        const bool holds = has_order(&trial, 0, "");
        violated += !holds;
        monitored += !trial.monitor.failed;
        wrong += !trial.monitor.failed && trial.is_monitor_content != holds;
    }
    CHECK_INT(wrong, 0);
    CHECK(violated > HISTORIES / 20 && violated < HISTORIES / 2);
    CHECK(monitored > HISTORIES * 9 / 10);
}

static const struct test_case cases[] = {
    {"a text is explained if some order of the appends gives it", test_appends},
    {NULL, NULL},
};

const struct test_suite test_suite_appends = {"appends", cases};
