#include "sim/record/record.h"

#include <string.h>

#include "protocol/base/ensure.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/record/record_names.h"
#include "sim/record/trace.h"
#include "sim/record/warning.h"
#include "sim/syntax/statements.h"

#define SHARED_TEXTS 1024U
#define SHARED_LENGTH 64 /* from which on a text is worth looking for */
#define SHARED_STATS 1024U
#define WORD_BITS 64U

struct shared_text {
    uint64_t digest;
    struct pool_text text;
};

/* What was recorded lately, and need not be kept twice. */
struct recent_values {
    struct shared_text texts[SHARED_TEXTS]; /* by digest */
    guint stats[SHARED_STATS];              /* indices into stat_values, by mzxid */
};

struct record *record_new(void)
{
    struct record *record = g_new0(struct record, 1);
    record->nodes = g_array_new(FALSE, FALSE, sizeof(struct node_row));
    record->operations = g_array_new(FALSE, FALSE, sizeof(struct operation_row));
    record->stats = g_array_new(FALSE, FALSE, sizeof(guint));
    record->stat_values = g_array_new(FALSE, FALSE, sizeof(struct stat_row));
    record->inherited = g_array_new(FALSE, FALSE, sizeof(struct inherited_row));
    record->sessions = g_array_new(FALSE, FALSE, sizeof(struct session_row));
    record->identities = g_array_new(FALSE, FALSE, sizeof(struct identity_row));
    record->acls = g_array_new(FALSE, FALSE, sizeof(struct acl_row));
    record->events = g_array_new(FALSE, FALSE, sizeof(struct event_row));
    record->observations = g_array_new(FALSE, FALSE, sizeof(struct observation_row));
    record->skippable = g_array_new(FALSE, TRUE, sizeof(uint64_t));
    record->index = g_new0(struct observation_index, 1);
    record->messages = g_array_new(FALSE, FALSE, sizeof(struct message_row));
    record->used_fields = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    record->statements = g_new0(struct kept_statements, 1);
    record->variables = g_array_new(FALSE, FALSE, sizeof(struct variable_row));
    record->states = g_ptr_array_new_with_free_func(g_free);
    record->disks = g_array_new(FALSE, FALSE, sizeof(struct disk_row));
    record->steps = g_array_new(FALSE, FALSE, sizeof(struct step_row));
    record->faults = g_array_new(FALSE, FALSE, sizeof(struct fault_row));
    record->verdicts = g_array_new(FALSE, FALSE, sizeof(struct verdict_row));
    record->rules = g_array_new(FALSE, FALSE, sizeof(struct verdict_row));
    record->sometimes = g_array_new(FALSE, FALSE, sizeof(struct sometimes_row));
    record->findings = g_ptr_array_new();
    record->warnings = g_array_new(FALSE, FALSE, sizeof(struct warning_row));
    record->wanted_settings = g_array_new(FALSE, FALSE, sizeof(struct wanted_setting));
    record->words = g_array_new(FALSE, FALSE, sizeof(struct word_row));
    record->pool = g_byte_array_new();
    record->recent = g_new(struct recent_values, 1);
    record_reset(record);
    return record;
}

void record_free(struct record *record)
{
    if (record == NULL) {
        return;
    }
    g_array_free(record->nodes, TRUE);
    g_array_free(record->operations, TRUE);
    g_array_free(record->stats, TRUE);
    g_array_free(record->stat_values, TRUE);
    g_array_free(record->inherited, TRUE);
    g_array_free(record->sessions, TRUE);
    g_array_free(record->identities, TRUE);
    g_array_free(record->acls, TRUE);
    g_array_free(record->events, TRUE);
    g_array_free(record->observations, TRUE);
    g_array_free(record->skippable, TRUE);
    g_free(record->index);
    g_array_free(record->messages, TRUE);
    g_hash_table_destroy(record->used_fields);
    statements_free(record->statements->all);
    g_free(record->statements);
    g_array_free(record->variables, TRUE);
    g_ptr_array_free(record->states, TRUE);
    g_array_free(record->disks, TRUE);
    g_array_free(record->steps, TRUE);
    g_array_free(record->faults, TRUE);
    g_array_free(record->verdicts, TRUE);
    g_array_free(record->rules, TRUE);
    g_array_free(record->sometimes, TRUE);
    g_ptr_array_free(record->findings, TRUE);
    g_array_free(record->warnings, TRUE);
    g_array_free(record->wanted_settings, TRUE);
    g_array_free(record->words, TRUE);
    g_byte_array_free(record->pool, TRUE);
    g_free(record->recent);
    g_free(record);
}

void record_reset(struct record *record)
{
    g_array_set_size(record->nodes, 0);
    g_array_set_size(record->operations, 0);
    g_array_set_size(record->stats, 0);
    g_array_set_size(record->stat_values, 0);
    g_array_set_size(record->inherited, 0);
    g_array_set_size(record->sessions, 0);
    g_array_set_size(record->identities, 0);
    g_array_set_size(record->acls, 0);
    g_array_set_size(record->events, 0);
    g_array_set_size(record->observations, 0);
    g_array_set_size(record->skippable, 0);
    record_forget_index(record);
    g_array_set_size(record->messages, 0);
    g_hash_table_remove_all(record->used_fields);
    g_clear_pointer(&record->statements->all, statements_free);
    g_array_set_size(record->variables, 0);
    g_ptr_array_set_size(record->states, 0);
    g_array_set_size(record->disks, 0);
    g_array_set_size(record->steps, 0);
    g_array_set_size(record->faults, 0);
    g_array_set_size(record->verdicts, 0);
    g_array_set_size(record->rules, 0);
    g_array_set_size(record->sometimes, 0);
    g_ptr_array_set_size(record->findings, 0);
    g_array_set_size(record->warnings, 0);
    g_array_set_size(record->wanted_settings, 0);
    record->shown_bugs = 0;
    g_array_set_size(record->words, 0);
    g_byte_array_set_size(record->pool, 0);
    memset(record->recent, 0, sizeof *record->recent);
    struct pool_text none = record_string(record, NULL);
    record->run = (struct run_info){
        .scenario = none,
        .scenario_text = none,
        .version = none,
        .flaws = none,
        .command = none,
        .quiet_from_ns = RECORD_NEVER,
        .livelock_node = -1,
    };
    record->seq = 0;
}

static struct pool_text add_text(struct record *record, struct bytes octets)
{
    struct pool_text text = {record->pool->len, octets.length};
    if (octets.length > 0) {
        g_byte_array_append(record->pool, octets.data, (guint)octets.length);
        fetch(record->pool->data + record->pool->len + 2 * CACHE_LINE, CACHE_LINE);
    }
    return text;
}

struct pool_text record_text(struct record *record, struct bytes octets)
{
    if (bytes_is_null(octets)) {
        return (struct pool_text){0, -1};
    }
    if (octets.length < SHARED_LENGTH) {
        return add_text(record, octets);
    }
    uint64_t digest = trace_octets(HASH_START, octets);
    struct shared_text *shared = &record->recent->texts[digest % SHARED_TEXTS];
    if (shared->digest != digest || shared->text.length != octets.length ||
        memcmp(record_octets(record, shared->text).data, octets.data, bytes_size(octets)) != 0) {
        *shared = (struct shared_text){digest, add_text(record, octets)};
    }
    return shared->text;
}

struct pool_text record_string(struct record *record, const char *string)
{
    if (string == NULL) {
        return record_text(record, bytes_null());
    }
    size_t length = strlen(string);
    ensure(length <= INT32_MAX);
    return record_text(record, (struct bytes){(const uint8_t *)string, (int32_t)length});
}

static bool stats_equal(const struct stat_row *a, const struct stat_row *b)
{
    return a->mzxid == b->mzxid && a->czxid == b->czxid && a->pzxid == b->pzxid && a->ctime_ms == b->ctime_ms &&
           a->mtime_ms == b->mtime_ms && a->version == b->version && a->cversion == b->cversion &&
           a->aversion == b->aversion && a->ephemeral_owner == b->ephemeral_owner && a->data_length == b->data_length &&
           a->num_children == b->num_children;
}

int32_t record_add_stat(struct record *record, const struct stat_row *stat)
{
    GArray *values = record->stat_values;
    guint *recent = &record->recent->stats[(uint64_t)stat->mzxid % SHARED_STATS];
    if (*recent >= values->len || !stats_equal(&g_array_index(values, struct stat_row, *recent), stat)) {
        *recent = values->len;
        g_array_append_vals(values, stat, 1);
    }
    ensure(record->stats->len < INT32_MAX);
    g_array_append_vals(record->stats, recent, 1);
    return (int32_t)record->stats->len - 1;
}

char *node_name_of(const struct record *record, int32_t node)
{
    return record_copy(record, g_array_index(record->nodes, struct node_row, (guint)node).name);
}

int32_t record_server_node(const struct record *record, int64_t number)
{
    for (guint i = 0; i < record->nodes->len; i++) {
        const struct node_row *node = &g_array_index(record->nodes, struct node_row, i);
        if (node->is_server && node->server == number) {
            return (int32_t)i;
        }
    }
    return -1;
}

int64_t record_server_id(const struct record *record, int64_t number)
{
    int32_t node = record_server_node(record, number);
    return node < 0 ? number : number + g_array_index(record->nodes, struct node_row, (guint)node).id_offset;
}

static void add_warning(struct record *record, enum warning_kind kind, enum warning_topic topic, uint32_t line,
                        const char *text)
{
    g_autofree char *whole = warning_text((struct warning){kind == WARNING_NOTE, text});
    for (guint i = 0; (line == 0 || kind == WARNING_NOTE) && i < record->warnings->len; i++) {
        if (bytes_equal(record_octets(record, record_warning_at(record, i)->text), bytes_of(whole))) {
            return;
        }
    }
    struct warning_row row = {record_string(record, whole), kind, line, topic};
    g_array_append_val(record->warnings, row);
}

void record_add_warning(struct record *record, enum warning_kind kind, uint32_t line, const char *text)
{
    add_warning(record, kind, TOPIC_NONE, line, text);
}

void record_note(struct record *record, enum warning_topic topic, const char *text)
{
    add_warning(record, WARNING_NOTE, topic, 0, text);
}

char *record_note_on(const struct record *record, enum warning_topic topic)
{
    g_assert(topic != TOPIC_NONE);
    for (guint i = 0; i < record->warnings->len; i++) {
        if (record_warning_at(record, i)->topic == topic) {
            return record_copy(record, record_warning_at(record, i)->text);
        }
    }
    return NULL;
}

void record_warn(struct record *record, enum warning_kind kind, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    record_add_warning(record, kind, 0, text);
}

void record_warn_of_line(struct record *record, enum warning_kind kind, uint32_t line, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autoptr(GString) text = g_string_new(NULL);
    g_string_vprintf(text, format, arguments);
    va_end(arguments);
    if (line != 0) {
        g_string_append_printf(text, " (line %u)", line);
    }
    record_add_warning(record, kind, line, text->str);
}

guint record_count_warnings(const struct record *record)
{
    guint count = 0;
    for (guint i = 0; i < record->warnings->len; i++) {
        count += record_warning_at(record, i)->kind != WARNING_NOTE;
    }
    return count;
}

void record_add_word(struct record *record, enum word_kind kind, int32_t code, const char *name, const char *meaning)
{
    struct word_row row = {kind, code, record_string(record, name), record_string(record, meaning)};
    g_array_append_val(record->words, row);
}

static const struct word_row *find_word(const struct record *record, enum word_kind kind, int32_t code)
{
    for (guint i = 0; code >= OBSERVE_PLUGIN_FIRST && i < record->words->len; i++) {
        const struct word_row *word = &g_array_index(record->words, struct word_row, i);
        if (word->kind == kind && word->code == code) {
            return word;
        }
    }
    return NULL;
}

char *record_copy(const struct record *record, struct pool_text text)
{
    struct bytes octets = record_octets(record, text);
    return octets.length <= 0 ? g_strdup("") : g_strndup((const char *)octets.data, bytes_size(octets));
}

char *record_meaning(const struct record *record, int32_t observation)
{
    const struct word_row *word = find_word(record, WORD_OBSERVATION, observation);
    const char *meaning = observation_values(observation);
    return word != NULL ? record_copy(record, word->meaning) : g_strdup(meaning == NULL ? "" : meaning);
}

char *record_word(const struct record *record, enum word_kind kind, int32_t code)
{
    const struct word_row *word = find_word(record, kind, code);
    if (word != NULL) {
        return record_copy(record, word->name);
    }
    const char *name = kind == WORD_OPERATION        ? opcode_name(code)
                       : code < OBSERVE_PLUGIN_FIRST ? observation_name((enum observation_type)code)
                                                     : NULL;
    return g_strdup(name == NULL ? "?" : name);
}

/* Returns the new row, for the caller to fill. */
static inline struct observation_row *new_observation(struct record *record, enum observation_type type)
{
    guint index = record->observations->len;
    if (!observation_is_news(type)) {
        if (index / WORD_BITS >= record->skippable->len) {
            g_array_set_size(record->skippable, index / WORD_BITS + 1);
        }
        g_array_index(record->skippable, uint64_t, index / WORD_BITS) |= UINT64_C(1) << index % WORD_BITS;
    }
    g_array_set_size(record->observations, index + 1);
    record_foresee(record->observations, sizeof(struct observation_row));
    return &g_array_index(record->observations, struct observation_row, index);
}

void record_add_observation(struct record *record, const struct observation_row *row)
{
    *new_observation(record, row->type) = *row;
}

void record_observe(struct record *record, uint32_t node, int64_t time_ns, const struct observation *observation)
{
    const struct observation said = *observation; /* it may lie in the table, which moves when it grows */
    ensure(record->seq < UINT32_MAX);
    struct observation_row *row = new_observation(record, said.type);
    row->node = (int32_t)node;
    row->seq = (uint32_t)record_next_seq(record);
    row->observation = said;
    row->time_ns = time_ns;
}

/* Returns the first index from this one on that has no bit in `skippable`. */
static guint skip_unread(const GArray *skippable, guint index)
{
    for (guint word = index / WORD_BITS; word < skippable->len; index = ++word * WORD_BITS) {
        uint64_t others = ~g_array_index(skippable, uint64_t, word) >> index % WORD_BITS;
        if (others != 0) {
            return index + (guint)__builtin_ctzll(others);
        }
    }
    return index;
}

guint record_find_news(const struct record *record, guint index)
{
    index = skip_unread(record->skippable, index);
    while (index < record->observations->len && !observation_is_news(record_observation_at(record, index)->type)) {
        index++;
    }
    return MIN(index, record->observations->len);
}
