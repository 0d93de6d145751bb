/* What a visitor notes, draws and keeps. */
#include <string.h>

#include "protocol/base/hash.h"
#include "sim/conformance/visit.h"

bool visit_expect(struct visit *visit, enum custom custom, int64_t which, int64_t expected, int64_t seen)
{
    struct finding *finding = &visit->findings[custom];
    if (finding->expected == finding->seen) {
        *finding = (struct finding){finding->count + 1, which, expected, seen};
    }
    return expected == seen;
}

static int64_t digest_of(struct bytes text)
{
    return (int64_t)hash_finish(hash_bytes(HASH_START, text));
}

bool visit_expect_text(struct visit *visit, enum custom custom, int64_t which, struct bytes expected, struct bytes seen)
{
    return visit_expect(visit, custom, which, digest_of(expected), digest_of(seen));
}

uint32_t visit_draw(struct visit *visit, size_t bound)
{
    return (uint32_t)random_below(visit->random, bound);
}

bool visit_tosses(struct visit *visit)
{
    return visit_draw(visit, 2) == 0;
}

void *visit_room(struct visit *visit, size_t size)
{
    void *room = g_malloc0(size + 1);
    g_ptr_array_add(visit->kept, room);
    return room;
}

struct bytes visit_keep(struct visit *visit, struct bytes octets)
{
    uint8_t *copy = visit_room(visit, bytes_size(octets));
    if (octets.length > 0) {
        memcpy(copy, octets.data, bytes_size(octets));
    }
    return (struct bytes){copy, octets.length};
}

struct bytes visit_text(struct visit *visit, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    g_ptr_array_add(visit->kept, text);
    return bytes_of(text);
}

struct bytes visit_keep_text(struct visit *visit, GString *text)
{
    struct bytes copy = visit_keep(visit, (struct bytes){(const uint8_t *)text->str, (int32_t)text->len});
    g_string_free(text, TRUE);
    return copy;
}

struct jute_writer visit_writer(struct visit *visit, size_t capacity)
{
    return jute_writer_of(visit_room(visit, capacity), capacity);
}
