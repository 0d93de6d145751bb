/* What the JSON writer writes, the reader reads back.  SQLite's reader is the independent one. */
#include <math.h>
#include <sqlite3.h>

#include "tests/support/any_json.h"
#include "tests/support/test.h"

static char *random_text(GRand *random)
{
    static const char *const pieces[] = {
        "a", "\"", "\\", "\n", "\t", "\x1b", "\x7f", "{", "[", ", ", "\xc3\xa9", "\xef\xbf\xbf", "\xf0\x9f\x90\x98"};
    GString *text = g_string_new(NULL);
    for (int n = g_rand_int_range(random, 0, 5); n > 0; n--) {
        g_string_append(text, pieces[g_rand_int_range(random, 0, G_N_ELEMENTS(pieces))]);
    }
    return g_string_free(text, FALSE);
}

/* Writes a random value, and appends to `want` a line for it and for each value inside it. */
static void write_value(GRand *random, int depth, const char *key, GString *out, GString *want)
{
    int kind = g_rand_int_range(random, depth < 4 ? 0 : 2, depth == 0 ? 2 : 6);
    g_string_append_printf(want, "%s=", key == NULL ? "" : key);
    if (kind < 2) {
        (kind == 0 ? json_object : json_array)(out, key);
        g_string_append(want, kind == 0 ? "object\n" : "array\n");
        for (int n = g_rand_int_range(random, 0, 5); n > 0; n--) {
            char *name = kind == 0 ? random_text(random) : NULL;
            write_value(random, depth + 1, name, out, want);
            g_free(name);
        }
        (kind == 0 ? json_object_end : json_array_end)(out);
    } else if (kind == 2) {
        char *text = g_rand_int_range(random, 0, 8) == 0 ? NULL : random_text(random);
        json_string(out, key, text);
        g_string_append_printf(want, "%s\n", text == NULL ? "null" : text);
        g_free(text);
    } else if (kind == 3) {
        bool value = g_rand_boolean(random);
        json_bool(out, key, value);
        g_string_append_printf(want, "%d\n", value);
    } else {
        int64_t value = (int64_t)g_rand_int_range(random, INT32_MIN, INT32_MAX) * UINT32_MAX;
        json_int(out, key, value);
        g_string_append_printf(want, "%" PRId64 "\n", value);
    }
}

static void read_value(struct bytes name, struct bytes json, GString *got)
{
    g_autofree char *key = json_copy_text(name);
    g_autofree char *text = json_copy_text(json);
    int64_t number = 0;
    g_string_append_printf(got, "%s=", key == NULL ? "" : key);
    if (json_is_container(json)) {
        g_string_append(got, json_is_object(json) ? "object\n" : "array\n");
    } else if (text != NULL || json.data[0] == 'n') {
        g_string_append_printf(got, "%s\n", text == NULL ? "null" : text);
    } else {
        g_string_append_printf(got, "%" PRId64 "\n", json_read_int(json, &number) ? number : json.data[0] == 't');
    }
    for (struct json_item item = {0}; json_next(json, &item);) {
        read_value(json_name(&item), item.value, got);
    }
}

/* Leaves `got` empty if the text is no JSON. */
static void read_with_sqlite(const char *text, GString *got)
{
    static const char sql[] = "SELECT iif(typeof(key) = 'text', key, ''), coalesce(atom, type) "
                              "FROM json_tree(?1) WHERE json_valid(?1)";
    sqlite3 *database = NULL;
    sqlite3_stmt *rows = NULL;
    CHECK_INT(sqlite3_open(":memory:", &database), SQLITE_OK);
    CHECK_INT(sqlite3_prepare_v2(database, sql, -1, &rows, NULL), SQLITE_OK);
    sqlite3_bind_text(rows, 1, text, -1, SQLITE_STATIC);
    for (g_string_truncate(got, 0); sqlite3_step(rows) == SQLITE_ROW;) {
        g_string_append_printf(got, "%s=%s\n", sqlite3_column_text(rows, 0), sqlite3_column_text(rows, 1));
    }
    sqlite3_finalize(rows);
    sqlite3_close(database);
}

static void check_round_trip(void)
{
    static const char marks[] = "\"\\{}[],: \n0-.u";
    for (guint32 seed = 1; seed <= 500; seed++) {
        g_autoptr(GRand) random = g_rand_new_with_seed(seed);
        g_autoptr(GString) out = g_string_new(NULL);
        g_autoptr(GString) want = g_string_new(NULL);
        g_autoptr(GString) got = g_string_new(NULL);
        g_autoptr(GString) buffer = g_string_new(NULL);
        write_value(random, 0, NULL, out, want);
        read_value(bytes_null(), json_parse(out->str, out->len, buffer), got);
        CHECK_TEXT(got->str, want->str);
        read_with_sqlite(out->str, got);
        CHECK_TEXT(got->str, want->str);

        gssize place = g_rand_int_range(random, 0, (int)out->len);
        g_string_insert_c(out, place, marks[g_rand_int_range(random, 0, sizeof marks - 1)]);
        read_with_sqlite(out->str, got);
        CHECK_INT(any_json(out->str, out->len), got->len > 0 && g_utf8_validate(out->str, -1, NULL));
    }
}

static void check_members(void)
{
    static const char text[] = "{\"a\": 18446744073709551615, \"b\": 18446744073709551616,\n"
                               " \"c\": -1.5e1, \"d\": null, \"e\": [\"x\", 1], \"f\": true, \"g\": 1e999}\n";
    g_autoptr(GString) buffer = g_string_new(NULL);
    struct bytes json = json_parse(text, strlen(text), buffer);
    g_auto(GStrv) texts = json_get_texts(json, "e");
    double real = 0;
    CHECK(json_get_uint(json, "a") == UINT64_MAX && json_get_uint(json, "b") == 0 && json_get_uint(json, "c") == 0);
    CHECK(json_read_double(json_member(json, "c"), &real) && (int)real == -15);
    CHECK(!json_read_double(json_member(json, "g"), &real));
    CHECK(json_member(json, "d").data == NULL && json_get_text(json_member(json, "z"), "z") == NULL);
    CHECK(json_get_bool(json, "f") && !json_get_bool(json, "a"));
    CHECK(g_strv_length(texts) == 1 && g_str_equal(texts[0], "x"));
}

static void check_layout(void)
{
    GString *out = g_string_new(NULL);
    json_object(out, NULL);
    json_uint(out, "a", UINT64_MAX);
    json_hex(out, "b", 0xab);
    json_double(out, "c", "%.1f", 0.26);
    json_line_end(out);
    json_object(out, NULL);
    json_double(out, "d", "%.1f", NAN);
    json_bytes(out, "e", NULL, 0);
    json_bytes(out, "f", "\xff", 1);
    json_line_end(out);
    CHECK_TEXT(out->str, "{\"a\": 18446744073709551615, \"b\": \"00000000000000ab\", \"c\": 0.3}\n"
                         "{\"d\": null, \"e\": \"\", \"f\": \"\xef\xbf\xbd\"}\n");
    g_string_free(out, TRUE);
}

static const struct test_case cases[] = {
    {"random documents read back as they were written, and damage is noticed", check_round_trip},
    {"a member that is missing or of another type has no value", check_members},
    {"each object has a line, and values that JSON lacks are replaced", check_layout},
    {NULL, NULL},
};

const struct test_suite test_suite_json = {"json", cases};
