#include "sim/plugin/apache/jvm.h"

#include <string.h>

#include "protocol/base/ensure.h"
#include "sim/base/host/lost.h"
#include "sim/plugin/exec/descendants.h"
#include "sim/plugin/exec/exec.h"
#include "sim/plugin/exec/exec_child.h"
#include "sim/plugin/exec/jdk.h"
#include "sim/plugin/program.h"

/* A JVM loads and compiles classes in any step. */
static const struct exec_child_limits to_answer = {.cpu_ms = 30000, .asleep_ms = 10000};

static struct exec_child child;
static uint64_t held[SERVER_MEMBERS_MAX + 1];
static char *problem;

/* ---- problems ---- */

void apache_set_problem(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    problem = problem != NULL ? problem : g_strdup_vprintf(format, arguments);
    va_end(arguments);
}

bool apache_has_problem(void)
{
    return problem != NULL;
}

char *apache_take_problem(void)
{
    return g_steal_pointer(&problem);
}

static void give_up(enum exec_child_event event)
{
    if (exec_child_stop(&child, event == EXEC_CHILD_ENDED) == KEEPER_KILLED) {
        lost_give_up("the JVM of Apache's servers");
    }
    const char *words = child.errors->str;
    if (event == EXEC_CHILD_ENDED) {
        apache_set_problem("the JVM of Apache's servers has ended: %.*s", (int)strcspn(words, "\n"), words);
    } else {
        apache_set_problem("a step of Apache's server %s", event == EXEC_CHILD_BUSY ? "computes for 30 s without a wait"
                                                           : event == EXEC_CHILD_ASLEEP
                                                               ? "waits in a way that zksim does not simulate"
                                                               : "writes more than 64 MiB");
    }
}

/* ---- requests ---- */

static void add_raw(GByteArray *request, const void *octets, size_t length)
{
    g_byte_array_append(request, octets, (guint)length);
}

void jvm_add_int(GByteArray *request, int32_t value)
{
    add_raw(request, &(int32_t){GINT32_TO_BE(value)}, sizeof value);
}

void jvm_add_long(GByteArray *request, int64_t value)
{
    add_raw(request, &(int64_t){GINT64_TO_BE(value)}, sizeof value);
}

void jvm_add_bytes(GByteArray *request, struct bytes value)
{
    jvm_add_int(request, value.length);
    add_raw(request, value.data, bytes_size(value));
}

GByteArray *jvm_begin(const struct jvm_head *head)
{
    static GByteArray *request;
    request = request == NULL ? g_byte_array_new() : g_byte_array_set_size(request, 0);
    jvm_add_int(request, 0);
    jvm_add_int(request, (int32_t)head->input);
    jvm_add_int(request, (int32_t)head->server);
    jvm_add_long(request, head->monotonic_ms);
    jvm_add_long(request, head->wall_ms);
    jvm_add_long(request, (int64_t)head->seed);
    const uint8_t flags[] = {head->is_disk_full, head->is_backlog};
    add_raw(request, flags, sizeof flags);
    jvm_add_int(request, (int32_t)head->subject);
    jvm_add_bytes(request, head->holds == NULL ? bytes_null() : bytes_of(head->holds));
    return request;
}

struct bytes jvm_end(GByteArray *request)
{
    uint32_t length = GUINT32_TO_BE(request->len - sizeof(uint32_t));
    memcpy(request->data, &length, sizeof length);
    return (struct bytes){request->data, (int32_t)request->len};
}

static void start_unless_it_runs(void)
{
    if (exec_child_runs(&child)) {
        return;
    }
    memset(held, 0, sizeof held);
    bool runs = exec_child_start(&child, LOAN_USUAL);
    ensure(runs);
}

static bool jvm_runs(void)
{
    return exec_child_runs(&child);
}

double jvm_cpu_seconds(void)
{
    return jvm_runs() ? (double)descendants_activity(child.keeper).cpu_ms / 1e3 : 0;
}

uint64_t *jvm_held(server_id_t server)
{
    ensure(server > 0 && server <= SERVER_MEMBERS_MAX);
    start_unless_it_runs();
    return &held[server];
}

struct jute_reader jvm_ask(struct bytes request)
{
    const uint8_t *octets = NULL;
    start_unless_it_runs();
    if (problem != NULL) {
        return jute_reader_of("", 0);
    }
    exec_child_begin(&child, to_answer);
    exec_child_send(&child, (const char *)request.data, bytes_size(request));
    enum exec_child_event event = exec_child_receive_bytes(&child, sizeof(uint32_t), &octets);
    size_t length = event == EXEC_CHILD_LINE ? jute_load32(octets) : 0;
    event = event == EXEC_CHILD_LINE ? exec_child_receive_bytes(&child, length, &octets) : event;
    if (event != EXEC_CHILD_LINE) {
        give_up(event);
        return jute_reader_of("", 0);
    }
    return jute_reader_of(octets, length);
}

bool jvm_next(struct jute_reader *answer, struct jvm_item *item)
{
    if (jute_left(answer) == 0) {
        return false;
    }
    item->type = (enum jvm_output)jute_read_int32(answer);
    item->first = jute_read_int64(answer);
    item->second = jute_read_int64(answer);
    item->text = jute_read_bytes(answer);
    item->bytes = jute_read_bytes(answer);
    ensure(!answer->failed && item->type <= JVM_RESULT);
    return true;
}

/* ---- jars ---- */

static void make_command(const struct jdk *jdk)
{
    g_autoptr(GStrvBuilder) words = jdk_begin_command(jdk, "zksim.host.servers.ServerHost");
    for (int type = 0; type < OBSERVATION_COUNT; type++) {
        g_strv_builder_add(words, observation_name((enum observation_type)type));
    }
    child.command.folder = g_strdup("/");
    jdk_end_command(jdk, words, &child.command);
}

static char *copy_of(struct bytes text)
{
    return g_strndup((const char *)text.data, bytes_size(text));
}

static struct apache_jar *ask_about(const char *path)
{
    GByteArray *request = jvm_begin(&(struct jvm_head){.input = JVM_OPEN});
    jvm_add_bytes(request, bytes_of(path));
    struct jute_reader answer = jvm_ask(jvm_end(request));
    g_autoptr(GArray) unfit = g_array_new(FALSE, FALSE, sizeof(struct unfit_hook));
    for (struct jvm_item item; jvm_next(&answer, &item);) {
        if (item.type == JVM_RESULT) {
            struct apache_jar jar = {copy_of(item.text), copy_of(item.bytes), item.first, NULL,
                                     g_steal_pointer(&unfit)};
            return g_memdup2(&jar, sizeof jar);
        }
        if (item.type == JVM_PROBLEM) {
            apache_set_problem("%.*s", item.text.length, (const char *)item.text.data);
        } else {
            g_array_append_vals(unfit, &(struct unfit_hook){(enum observation_type)item.first, copy_of(item.text)}, 1);
        }
    }
    return NULL;
}

const struct apache_jar *apache_jar_open(uint32_t path, GError **error)
{
    static GData *jars;
    struct apache_jar *jar = g_datalist_id_get_data(&jars, path);
    const struct jdk *jdk = jar != NULL ? NULL : jdk_get(error);
    if (jdk == NULL) {
        return jar;
    }
    if (child.command.words == NULL) {
        make_command(jdk);
    }
    jar = ask_about(g_quark_to_string(path));
    exec_release(); /* a command may open jars before it counts its CPUs */
    if (jar == NULL) {
        g_autofree char *why = apache_take_problem();
        g_set_error(error, PROGRAM_ERROR, PROGRAM_ERROR_FILE, "%s: %s", g_quark_to_string(path), why);
        return NULL;
    }
    jar->jdk = jdk->name;
    g_datalist_id_set_data(&jars, path, jar);
    return jar;
}

GPtrArray *apache_jar_lacks(uint32_t path, const char *const *places)
{
    GByteArray *request = jvm_begin(&(struct jvm_head){.input = JVM_PLACES});
    jvm_add_bytes(request, bytes_of(g_quark_to_string(path)));
    for (; *places != NULL; places++) {
        jvm_add_bytes(request, bytes_of(*places));
    }
    struct jute_reader answer = jvm_ask(jvm_end(request));
    GPtrArray *lacks = g_ptr_array_new_with_free_func(g_free);
    for (struct jvm_item item; jvm_next(&answer, &item);) {
        g_ptr_array_add(lacks, copy_of(item.text));
    }
    exec_release();
    return lacks;
}
