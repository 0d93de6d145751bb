#include <string.h>

#include "sim/record/queries.h"
#include "tests/support/test.h"

static void null_and_empty_texts_differ(void)
{
    struct record *record = record_new();
    struct pool_text null = record_string(record, NULL);
    struct pool_text empty = record_string(record, "");
    CHECK(bytes_is_null(record_octets(record, null)));
    CHECK_INT(record_octets(record, empty).length, 0);
    CHECK(!bytes_is_null(record_octets(record, empty)));
    record_free(record);
}

static void texts_stay_while_the_pool_grows(void)
{
    struct record *record = record_new();
    struct pool_text texts[1000];
    char text[32];
    for (int i = 0; i < 1000; i++) {
        g_snprintf(text, sizeof text, "text number %d", i);
        texts[i] = record_string(record, text);
    }
    for (int i = 0; i < 1000; i++) {
        int length = g_snprintf(text, sizeof text, "text number %d", i);
        struct bytes octets = record_octets(record, texts[i]);
        CHECK_OCTETS(octets.data, bytes_size(octets), text, (size_t)length);
    }
    record_free(record);
}

/* What is read has mostly been written, or read before. */
static void a_long_text_that_comes_again_is_kept_once(void)
{
    struct record *record = record_new();
    char text[1024];
    memset(text, 'x', sizeof text);
    struct bytes octets = {(const uint8_t *)text, (int32_t)sizeof text};
    struct pool_text first = record_text(record, octets);
    guint length = record->pool->len;
    CHECK(record_text(record, octets).offset == first.offset);
    CHECK_INT(record->pool->len, length);
    text[500] = 'y';
    struct pool_text other = record_text(record, octets);
    CHECK(other.offset != first.offset);
    CHECK_INT(record_octets(record, other).data[500], 'y');
    CHECK_INT(record_octets(record, first).data[500], 'x');
    record_reset(record);
    CHECK_INT(record_text(record, octets).offset, 0); /* nothing is left of the old record */
    record_free(record);
}

static void only_equal_stats_share_their_values(void)
{
    static const struct stat_row plain,
        others[] = {{.czxid = 1},       {.mzxid = 1 << 20},  {.ctime_ms = 1}, {.mtime_ms = 1},
                    {.version = 1},     {.cversion = 1},     {.aversion = 1}, {.ephemeral_owner = 1},
                    {.data_length = 1}, {.num_children = 1}, {.pzxid = 1}};
    struct record *record = record_new();
    for (size_t i = 0; i < ARRAY_LENGTH(others); i++) {
        record_reset(record);
        CHECK_INT(record_add_stat(record, &plain), 0);
        CHECK_INT(record_add_stat(record, &plain), 1);
        CHECK_INT(record_add_stat(record, &others[i]), 2);
        CHECK(record_stat_at(record, 0) == record_stat_at(record, 1));
        CHECK(record_stat_at(record, 1) != record_stat_at(record, 2));
        CHECK_INT(record_stat_at(record, 2)->pzxid, others[i].pzxid);
    }
    record_free(record);
}

static void the_next_news_is_found_at_any_distance(void)
{
    const guint rows = 256;
    struct record *record = record_new();
    for (guint distance = rows; distance > 0; distance--) {
        record_reset(record);
        for (guint i = 0; i < rows; i++) {
            enum observation_type type = i % distance == 0 ? OBSERVE_LOOKING : OBSERVE_LOGGED;
            record_observe(record, 0, 0, &(struct observation){.type = type});
        }
        for (guint i = 0; i < rows; i++) {
            CHECK_INT(record_next_news(record, i), MIN(rows, (i / distance + 1) * distance));
        }
    }
    record_free(record);
}

static void a_reset_record_is_empty(void)
{
    struct record *record = record_new();
    struct fault_row fault = {.detail = record_string(record, "heal")};
    g_array_append_val(record->faults, fault);
    record->run.seed = 7;
    record->run.quiet_from_ns = 1;
    CHECK_INT(record_next_seq(record), 1);
    record_reset(record);
    CHECK_INT(record->faults->len, 0);
    CHECK_INT(record->pool->len, 0);
    CHECK_INT(record->run.seed, 0);
    CHECK(record->run.quiet_from_ns == RECORD_NEVER);
    CHECK_INT(record_next_seq(record), 1);
    record_free(record);
}

static bool is_wanted(const struct observation_row *row, const int64_t *kinds, int32_t node, struct row_range range)
{
    return (row->type == kinds[0] || row->type == kinds[1]) && (node == ANY_NODE || row->node == node) &&
           row->time_ns >= range.from_ns && row->time_ns <= range.until_ns && row->seq > range.after_seq &&
           row->seq < range.before_seq;
}

static void check_query(const struct record *record, const int64_t *kinds, int32_t node, struct row_range range)
{
    g_autoptr(GArray) wanted = g_array_new(FALSE, FALSE, sizeof(guint));
    for (guint i = 0; i < record->observations->len; i++) {
        if (is_wanted(record_observation_at(record, i), kinds, node, range)) {
            g_array_append_val(wanted, i);
        }
    }
    guint count = 0;
    EACH_OBSERVATION (row, record, KINDS(kinds[0], kinds[1]), node, range) {
        CHECK(count < wanted->len && g_array_index(wanted, guint, count++) == index_of_observation(record, row));
    }
    CHECK_INT(count, wanted->len);
    EACH_OBSERVATION_BACKWARDS (row, record, KINDS(kinds[0], kinds[1]), node, range) {
        CHECK(count > 0 && g_array_index(wanted, guint, --count) == index_of_observation(record, row));
    }
    CHECK_INT(count, 0);
}

static void queries_agree_with_a_scan_while_the_record_grows(void)
{
    static const int64_t types[] = {OBSERVE_LOOKING,  OBSERVE_DELIVERED,    OBSERVE_ESTABLISHED,
                                    OBSERVE_PROPOSED, OBSERVE_PLUGIN_FIRST, OBSERVE_PLUGIN_FIRST + 1};
    const int32_t count = (int32_t)G_N_ELEMENTS(types);
    g_autoptr(GRand) random = g_rand_new_with_seed(1);
    struct record *record = record_new();
    for (int64_t step = 0; step < 3000; step++) {
        if (step % 300 == 0) {
            record_reset(record);
        }
        const struct observation said = {.type = (enum observation_type)types[g_rand_int_range(random, 0, count)]};
        record_observe(record, (uint32_t)g_rand_int_range(random, 0, 3), step % 300 / 2, &said);
        const int64_t kinds[] = {types[g_rand_int_range(random, 0, count)], types[g_rand_int_range(random, 0, count)]};
        const int32_t from = g_rand_int_range(random, 0, 100), until = g_rand_int_range(random, from, 300);
        check_query(record, kinds, g_rand_int_range(random, ANY_NODE, 3),
                    step % 2 == 0 ? between_ns(from, until) : between_seqs((uint64_t)from, (uint64_t)until));
    }
    record_free(record);
}

static void each_table_has_its_kind_node_and_time(void)
{
    struct record *record = record_new();
    for (int32_t i = 1; i <= 3; i++) {
        const uint64_t seq = (uint64_t)i;
        g_array_append_vals(record->faults, &(struct fault_row){10 * i, seq, .kind = 7, .node = i % 2}, 1);
        g_array_append_vals(record->sessions, &(struct session_row){i % 2, 7, .time_ns = 10 * i, .seq = seq}, 1);
        g_array_append_vals(record->operations,
                            &(struct operation_row){i % 2, 7, .invoked_ns = 10 * i, .invoked_seq = seq}, 1);
    }
    CHECK_INT(last_fault(record, KINDS(7), 1, up_to_ns(29))->seq, 1);
    CHECK_INT(first_session(record, KINDS(7), 1, after_seq(1))->time_ns, 30);
    CHECK_INT(last_session(record, ANY_KIND, ANY_NODE, before_seq(3))->time_ns, 20);
    CHECK_INT(first_operation(record, KINDS(8, 7), 0, since_ns(20))->invoked_seq, 2);
    CHECK(first_fault(record, KINDS(8), ANY_NODE, ANY_TIME) == NULL);
    record_free(record);
}

static const struct test_case cases[] = {
    {"queries agree with a scan while the record grows", queries_agree_with_a_scan_while_the_record_grows},
    {"each table has its kind, node and time", each_table_has_its_kind_node_and_time},
    {"null and empty texts differ", null_and_empty_texts_differ},
    {"texts stay while the pool grows", texts_stay_while_the_pool_grows},
    {"a long text that comes again is kept once", a_long_text_that_comes_again_is_kept_once},
    {"only equal stats share their values", only_equal_stats_share_their_values},
    {"the next news is found at any distance", the_next_news_is_found_at_any_distance},
    {"a reset record is empty", a_reset_record_is_empty},
    {NULL, NULL},
};

const struct test_suite test_suite_record = {"record", cases};
