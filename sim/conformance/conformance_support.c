/* Assertions, random choices and memory for the test cases. */
#include <string.h>

#include "protocol/base/hash.h"
#include "sim/conformance/conformance_test.h"

bool test_expect(struct conformance_test *test, enum assertion assertion, int64_t which, int64_t expected, int64_t seen)
{
    struct assertion_result *assertion_result = &test->results[assertion];
    if (assertion_result->expected == assertion_result->seen) {
        *assertion_result = (struct assertion_result){assertion_result->count + 1, which, expected, seen};
    }
    return expected == seen;
}

static int64_t digest_of(struct bytes text)
{
    return (int64_t)hash_finish(hash_bytes(HASH_START, text));
}

bool test_expect_text(struct conformance_test *test, enum assertion assertion, int64_t which, struct bytes expected,
                      struct bytes seen)
{
    return test_expect(test, assertion, which, digest_of(expected), digest_of(seen));
}

uint32_t test_draw(struct conformance_test *test, size_t bound)
{
    return (uint32_t)random_below(test->random, bound);
}

bool test_coin_flip(struct conformance_test *test)
{
    return test_draw(test, 2) == 0;
}

void *test_alloc(struct conformance_test *test, size_t size)
{
    void *room = g_malloc0(size + 1);
    g_ptr_array_add(test->kept, room);
    return room;
}

struct bytes test_keep(struct conformance_test *test, struct bytes octets)
{
    uint8_t *copy = test_alloc(test, bytes_size(octets));
    if (octets.length > 0) {
        memcpy(copy, octets.data, bytes_size(octets));
    }
    return (struct bytes){copy, octets.length};
}

struct bytes test_text(struct conformance_test *test, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    g_ptr_array_add(test->kept, text);
    return bytes_of(text);
}

struct bytes test_keep_text(struct conformance_test *test, GString *text)
{
    struct bytes copy = test_keep(test, (struct bytes){(const uint8_t *)text->str, (int32_t)text->len});
    g_string_free(text, TRUE);
    return copy;
}

struct jute_writer test_writer(struct conformance_test *test, size_t capacity)
{
    return jute_writer_of(test_alloc(test, capacity), capacity);
}
