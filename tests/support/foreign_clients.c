#include "tests/support/foreign_clients.h"

#include "protocol/base/ensure.h"

enum phase { PHASE_IDLE, PHASE_RUNS, PHASE_DONE, PHASE_FAILED };

struct client {
    enum phase phase;
    struct foreign_event event; /* its invocation; then its completion */
    value_t old_value, new_value;
    bool stays_open;
};

struct run {
    const struct foreign_clients *clients;
    struct random *random;
    struct values *values;
    value_t *registers;
    value_t read, write, cas;
    GArray *late; /* struct client: writes without an answer that may still take effect */
    uint32_t next_value, line;
    foreign_sink *sink;
    void *self;
};

static uint32_t register_of(const struct run *run, const struct client *client)
{
    return run->clients->keys == 0 ? 0 : (uint32_t)value_integer(run->values, client->event.key);
}

static value_t draw_value(struct run *run)
{
    uint32_t values = run->clients->values;
    return value_of_integer(run->values, values == 0 ? run->next_value++ : (int64_t)random_below(run->random, values));
}

static void emit(struct run *run, struct client *client, enum foreign_event_type type)
{
    client->event.type = type;
    client->event.line = ++run->line;
    client->event.column = 1;
    client->event.time = (int64_t)run->line * 1000;
    run->sink(run->self, &client->event);
}

static void invoke(struct run *run, struct client *client, uint32_t number)
{
    const struct foreign_clients *clients = run->clients;
    uint32_t kind = (uint32_t)random_below(run->random, 100);
    bool is_write = kind < clients->writes, is_cas = !is_write && kind < clients->writes + clients->cas;
    uint32_t key = clients->keys == 0 ? 0 : (uint32_t)random_below(run->random, clients->keys);
    client->event = (struct foreign_event){
        .process = value_of_integer(run->values, number),
        .function = is_write ? run->write
                    : is_cas ? run->cas
                             : run->read,
        .key = clients->keys == 0 ? VALUE_NONE : value_of_integer(run->values, key),
        .value = VALUE_NIL,
    };
    if (is_write || is_cas) {
        client->old_value = random_chance(run->random, 3, 4) ? run->registers[key] : draw_value(run);
        client->new_value = draw_value(run);
        value_t pair[2] = {client->old_value, client->new_value};
        client->event.value = is_write ? client->new_value : value_of_elements(run->values, VALUE_KIND_LIST, pair, 2);
    }
    client->stays_open = random_chance(run->random, clients->open, 100);
    client->phase = PHASE_RUNS;
    emit(run, client, FOREIGN_INVOKE);
}

static void take_effect(struct run *run, struct client *client)
{
    value_t *state = &run->registers[register_of(run, client)];
    client->phase = PHASE_DONE;
    if (client->event.function == run->read) {
        client->event.value = *state;
    } else if (client->event.function == run->write || *state == client->old_value) {
        *state = client->new_value;
    } else {
        client->phase = PHASE_FAILED;
    }
}

/* One without an answer is given up before or after it took effect. */
static void give_up(struct run *run, struct client *client)
{
    if (client->phase == PHASE_RUNS && client->event.function != run->read) {
        g_array_append_val(run->late, *client);
    }
    emit(run, client, FOREIGN_RETURN_INFO);
    client->phase = PHASE_IDLE;
}

static void turn(struct run *run, struct client *client, uint32_t number)
{
    if (client->phase == PHASE_IDLE) {
        invoke(run, client, number);
    } else if (client->stays_open && (random_chance(run->random, 1, 2) || client->phase != PHASE_RUNS)) {
        give_up(run, client);
    } else if (client->phase == PHASE_RUNS) {
        take_effect(run, client);
    } else {
        emit(run, client, client->phase == PHASE_DONE ? FOREIGN_RETURN_OK : FOREIGN_RETURN_FAIL);
        client->phase = PHASE_IDLE;
    }
    if (run->late->len > 0 && random_chance(run->random, 1, 20)) {
        guint index = (guint)random_below(run->random, run->late->len);
        take_effect(run, &g_array_index(run->late, struct client, index));
        g_array_remove_index_fast(run->late, index);
    }
}

void foreign_clients_run(const struct foreign_clients *clients, struct random *random, struct values *values,
                         foreign_sink *sink, void *self)
{
    struct run run = {.clients = clients, .random = random, .values = values, .sink = sink, .self = self};
    run.registers = g_new0(value_t, MAX(clients->keys, 1));
    run.read = value_of_octets(values, VALUE_KIND_KEYWORD, "read", 4);
    run.write = value_of_octets(values, VALUE_KIND_KEYWORD, "write", 5);
    run.cas = value_of_octets(values, VALUE_KIND_KEYWORD, "cas", 3);
    run.late = g_array_new(FALSE, FALSE, sizeof(struct client));
    struct client *all = g_new0(struct client, clients->clients);
    uint32_t running = 0;
    for (uint32_t invoked = 0; invoked < clients->operations || running > 0;) {
        uint32_t number = (uint32_t)random_below(random, clients->clients);
        bool was_idle = all[number].phase == PHASE_IDLE;
        if (was_idle && invoked == clients->operations) {
            continue;
        }
        turn(&run, &all[number], number);
        invoked += was_idle;
        running = running + was_idle - (!was_idle && all[number].phase == PHASE_IDLE);
    }
    g_free(all);
    g_free(run.registers);
    g_array_free(run.late, TRUE);
}

static void take(void *self, const struct foreign_event *event)
{
    bool ok = foreign_take(self, event, NULL);
    ensure(ok);
}

struct foreign_history *foreign_clients_history(const struct foreign_clients *clients, struct random *random,
                                                struct budget *budget)
{
    struct foreign_history *history = foreign_new("generated", budget);
    foreign_clients_run(clients, random, &history->values, take, history);
    return history;
}

struct writer {
    const struct values *values;
    GString *text;
};

static void write_event(void *self, const struct foreign_event *event)
{
    static const char *const types[] = {[FOREIGN_INVOKE] = "invoke",
                                        [FOREIGN_RETURN_OK] = "ok",
                                        [FOREIGN_RETURN_FAIL] = "fail",
                                        [FOREIGN_RETURN_INFO] = "info"};
    const struct writer *writer = self;
    g_string_append_printf(writer->text, "{:index %u, :time %" G_GINT64_FORMAT ", :type :%s, :process ",
                           event->line - 1, event->time, types[event->type]);
    value_print(writer->values, event->process, writer->text);
    g_string_append(writer->text, ", :f ");
    value_print(writer->values, event->function, writer->text);
    g_string_append(writer->text, event->key == VALUE_NONE ? ", :value " : ", :value [");
    if (event->key != VALUE_NONE) {
        value_print(writer->values, event->key, writer->text);
        g_string_append_c(writer->text, ' ');
    }
    value_print(writer->values, event->value, writer->text);
    g_string_append(writer->text, event->key == VALUE_NONE ? "}\n" : "]}\n");
}

GString *foreign_clients_edn(const struct foreign_clients *clients, struct random *random)
{
    struct budget budget;
    struct values values;
    budget_init(&budget, G_USEC_PER_SEC, UINT64_MAX);
    values_init(&values, &budget);
    struct writer writer = {&values, g_string_new(NULL)};
    foreign_clients_run(clients, random, &values, write_event, &writer);
    values_free(&values);
    return writer.text;
}
