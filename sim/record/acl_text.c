#include "sim/record/acl_text.h"

#include <string.h>

static bool is_line(struct bytes text)
{
    return !bytes_is_null(text) && (text.length == 0 || memchr(text.data, '\n', bytes_size(text)) == NULL);
}

/* All colons stay, because servers count them. */
static void add_masked(GString *text, struct bytes id)
{
    bool is_secret = false, is_masked = false;
    for (int32_t i = 0; i < id.length; i++) {
        char c = (char)id.data[i];
        if (c == ':') {
            is_secret = true;
            is_masked = false;
        }
        if (c == ':' || !is_secret) {
            g_string_append_c(text, c);
        } else if (!is_masked) {
            g_string_append_c(text, 'x');
            is_masked = true;
        }
    }
}

static void add_entry(GString *text, const struct zk_acl *entry)
{
    static const char letters[] = "rwcda";
    g_string_append_len(text, (const char *)entry->id.scheme.data, entry->id.scheme.length);
    g_string_append_c(text, ':');
    if (bytes_equal(entry->id.scheme, bytes_of("digest"))) {
        add_masked(text, entry->id.id);
    } else {
        g_string_append_len(text, (const char *)entry->id.id.data, entry->id.id.length);
    }
    g_string_append_c(text, ':');
    for (int bit = 0; letters[bit] != '\0'; bit++) {
        if ((entry->perms >> bit & 1) != 0) {
            g_string_append_c(text, letters[bit]);
        }
    }
}

GString *acl_text(struct acl_list acl)
{
    if (acl.encoded.data == NULL || acl_list_count(acl) < 0) {
        return NULL;
    }
    GString *text = g_string_new(NULL);
    struct jute_reader walk = acl_list_walk(acl);
    struct zk_acl entry;
    while (acl_list_next(&walk, &entry)) {
        if (bytes_is_null(entry.id.id) && bytes_equal(entry.id.scheme, bytes_of("auth"))) {
            entry.id.id = bytes_of(""); /* kazoo sends an empty string as none, and servers ignore this one */
        }
        if (!is_line(entry.id.scheme) || !is_line(entry.id.id)) {
            g_string_free(text, TRUE);
            return NULL;
        }
        if (text->len > 0) {
            g_string_append_c(text, '\n');
        }
        add_entry(text, &entry);
    }
    return text;
}
