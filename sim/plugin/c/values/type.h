/* type.h -- A type of C or C++, reduced to what is needed to read its values.  Types are never freed. */
#ifndef SIM_PLUGIN_C_VALUES_TYPE_H
#define SIM_PLUGIN_C_VALUES_TYPE_H

#include <elfutils/libdw.h>
#include <glib.h>
#include <stdbool.h>

enum type_kind {
    TYPE_OPAQUE, /* void, an incomplete type, or one that cannot be read */
    TYPE_INTEGER,
    TYPE_CHAR, /* plain char, whose arrays may be text */
    TYPE_BOOL,
    TYPE_FLOAT,
    TYPE_ENUM,
    TYPE_POINTER, /* or a reference */
    TYPE_ARRAY,
    TYPE_STRUCT, /* or a union, or a class */
};

/* A member of a struct, or a constant of an enum. */
struct member {
    const char *name;   /* NULL: its members belong to the enclosing struct, as those of a base class do */
    const char *quoted; /* the name as a JSON string */
    const struct type *type;
    uint64_t offset;          /* in bytes */
    uint32_t first_bit, bits; /* of a bit field, counted from `offset`; 0 bits: it is none */
    uint64_t value;           /* of a constant */
};

struct type {
    enum type_kind kind;
    const char *name; /* "" if it has none */
    uint64_t size, alignment;
    bool is_signed;
    bool is_standard;                 /* a class of the C++ standard library */
    bool is_flexible;                 /* an array without a length, or a struct that ends with one */
    const struct type *target;        /* of a pointer or an array */
    const struct type *parameters[2]; /* the first types that a template was given, or NULL */
    struct member *members;
    uint32_t member_count;
};

/* What the types of one object are made from. */
struct type_source {
    GHashTable *scopes;      /* "std::__cxx11::" by the address of an entry that is declared there */
    GHashTable *definitions; /* Dwarf_Die of a struct, by its name with the scope */
    GHashTable *made;        /* struct type, by the address of its entry */
    int depth;
};

/* Returns the type that the entry has: that of a variable, for example.  Never NULL. */
const struct type *type_of(struct type_source *source, Dwarf_Die *entry);

/* Returns the text as a JSON string that is never freed. */
const char *type_quote(const char *text);

#endif
