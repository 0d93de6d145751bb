/* What the JSON writer writes, SQLite reads back. */
#include <math.h>

#include "sim/text/json.h"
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

static void check_round_trip(void)
{
    for (guint32 seed = 1; seed <= 300; seed++) {
        GRand *random = g_rand_new_with_seed(seed);
        GString *out = g_string_new(NULL);
        GString *want = g_string_new(NULL);
        GString *got = g_string_new(NULL);
        write_value(random, 0, NULL, out, want);
        sqlite3_stmt *rows = json_query(out->str, "SELECT iif(typeof(key) = 'text', key, ''), coalesce(atom, type) "
                                                  "FROM json_tree(?1) WHERE json_valid(?1)");
        while (sqlite3_step(rows) == SQLITE_ROW) {
            g_string_append_printf(got, "%s=%s\n", sqlite3_column_text(rows, 0), sqlite3_column_text(rows, 1));
        }
        json_query_end(rows);
        CHECK_TEXT(got->str, want->str);
        g_string_free(got, TRUE);
        g_string_free(want, TRUE);
        g_string_free(out, TRUE);
        g_rand_free(random);
    }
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
    {"random documents read back as they were written", check_round_trip},
    {"each object has a line, and values that JSON lacks are replaced", check_layout},
    {NULL, NULL},
};

const struct test_suite test_suite_json = {"json", cases};
