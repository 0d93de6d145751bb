/* reader.h -- What value.c (structs, arrays and pointers), scalar.c and containers.c (C++) share. */
#ifndef SIM_PLUGIN_C_VALUES_READER_H
#define SIM_PLUGIN_C_VALUES_READER_H

#include <string.h>

#include "sim/plugin/c/values/value.h"

struct reader {
    GString *json;
    const struct memory *memory;
    bool is_payload;
    int values_left, depth;
    int64_t octets_left;
    GHashTable *followed;    /* the type that was read at an address; NULL: no pointer was followed yet */
    struct extent assembled; /* a variable that the compiler has split */
    const uint8_t *is_known; /* for each byte of it */
};

/* Appends the value at `octets`, of which `size` bytes can be read. */
void reader_add(struct reader *reader, const struct type *type, const uint8_t *octets, uint64_t size);

/* Appends what a pointer to that type leads to. */
void reader_follow(struct reader *reader, const struct type *type, uint64_t address);

/* Begins the next part of the open array or object.  At a limit it appends "<more>" instead, and returns false. */
bool reader_next(struct reader *reader, bool is_object);

/* Appends "<words>", which stands for a value that cannot be shown. */
void reader_say(struct reader *reader, const char *words);

/* The result has no octets unless `size` bytes can be read at the address. */
struct extent reader_find(const struct reader *reader, uint64_t address, uint64_t size);

/* Returns how many bytes at the start are equal to `octet`. */
uint64_t octets_run(const uint8_t *octets, uint64_t size, uint8_t octet);

static inline uint64_t word_at(const uint8_t *octets, uint64_t index)
{
    uint64_t word;
    memcpy(&word, octets + index * sizeof word, sizeof word);
    return word;
}

/* ---- scalar.c ---- */

void scalar_add(struct reader *reader, const struct type *type, const uint8_t *octets);
void scalar_add_bit_field(struct reader *reader, const struct member *member, const uint8_t *octets);
void scalar_add_integer(GString *json, uint64_t number, bool is_signed);
void scalar_add_string(struct reader *reader, const uint8_t *octets, uint64_t length);

/* Appends an array of char as a string, or returns false if it holds numbers. */
bool scalar_add_text(struct reader *reader, const uint8_t *octets, uint64_t size);

/* ---- containers.c ---- */

/* `octets` has the whole value. */
void container_add(struct reader *reader, const struct type *type, const uint8_t *octets);

/* Whether the class is one to be read member by member, such as a pair. */
bool container_is_plain(const struct type *type);

#endif
