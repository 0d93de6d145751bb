#include "sim/plugin/remote/transcript.h"

#include <string.h>

#define MORE 0x80U
#define BITS 7U

void transcript_put_number(GString *out, uint64_t number)
{
    for (; number >= MORE; number >>= BITS) {
        g_string_append_c(out, (char)(number | MORE));
    }
    g_string_append_c(out, (char)number);
}

void transcript_put_octets(GString *out, const void *octets, size_t size)
{
    transcript_put_number(out, size);
    if (size > 0) {
        g_string_append_len(out, octets, (gssize)size);
    }
}

void transcript_put_text(GString *out, const char *text)
{
    transcript_put_octets(out, text, text == NULL ? 0 : strnlen(text, TRANSCRIPT_TEXT_MAX));
}

static bool has_more(struct transcript_reader *reader)
{
    if (!reader->failed && reader->at == reader->end) {
        size_t size = reader->fill == NULL ? 0 : reader->fill(reader->source, reader->buffer, sizeof reader->buffer);
        reader->at = reader->buffer;
        reader->end = reader->buffer + size;
        reader->failed = size == 0;
    }
    return !reader->failed;
}

uint64_t transcript_take_number(struct transcript_reader *reader, uint64_t most)
{
    uint64_t number = 0;
    for (unsigned shift = 0; shift < 64 && has_more(reader); shift += BITS) {
        uint8_t octet = *reader->at++;
        if (reader->copy != NULL) {
            g_string_append_c(reader->copy, (char)octet);
        }
        number |= (uint64_t)(octet & ~MORE) << shift;
        if (number > most) {
            break;
        }
        if (octet < MORE) {
            return number;
        }
    }
    reader->failed = true;
    return 0;
}

const char *transcript_take_octets(struct transcript_reader *reader, size_t most, GString *into)
{
    size_t size = transcript_take_number(reader, most);
    g_string_truncate(into, 0);
    while (into->len < size && has_more(reader)) {
        size_t part = MIN(size - into->len, (size_t)(reader->end - reader->at));
        g_string_append_len(into, (const char *)reader->at, (gssize)part);
        reader->at += part;
    }
    if (reader->copy != NULL) {
        g_string_append_len(reader->copy, into->str, (gssize)into->len);
    }
    return reader->failed ? g_string_truncate(into, 0)->str : into->str;
}
