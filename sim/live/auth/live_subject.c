#include "sim/live/auth/live_subject.h"

#include <glib.h>
#include <stdbool.h>
#include <string.h>

#include "protocol/base/types.h"

#define INVALID "\xef\xbf\xbd" /* U+FFFD, Java's replacement for invalid UTF-8 */

enum asn1_tag {
    TAG_UTF8 = 12,
    TAG_PRINTABLE = 19,
    TAG_T61 = 20,
    TAG_IA5 = 22,
    TAG_GENERAL = 27,
    TAG_BMP = 30,
};

static const char *keyword_of(const char *identifier)
{
    static const struct {
        const char *identifier, *keyword;
    } known[] = {
        {"2.5.4.3", "CN"},
        {"2.5.4.6", "C"},
        {"2.5.4.7", "L"},
        {"2.5.4.8", "ST"},
        {"2.5.4.9", "STREET"},
        {"2.5.4.10", "O"},
        {"2.5.4.11", "OU"},
        {"0.9.2342.19200300.100.1.1", "UID"},
        {"0.9.2342.19200300.100.1.25", "DC"},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(known); i++) {
        if (strcmp(identifier, known[i].identifier) == 0) {
            return known[i].keyword;
        }
    }
    return NULL;
}

/* Java reads the bytes of all these types as UTF-8. */
static bool is_text(unsigned long tag)
{
    return tag == TAG_UTF8 || tag == TAG_PRINTABLE || tag == TAG_T61 || tag == TAG_IA5 || tag == TAG_GENERAL ||
           tag == TAG_BMP;
}

static void add_octets(GString *name, const uint8_t *octets, size_t length)
{
    for (size_t i = 0; i < length; i++) {
        g_string_append_printf(name, "%02x", octets[i]);
    }
}

/* In DER: type, length, octets. */
static void add_encoded(GString *name, const gnutls_x509_ava_st *part)
{
    g_string_append_printf(name, "#%02lx", part->value_tag);
    if (part->value.size > INT8_MAX) {
        unsigned octets = part->value.size > UINT16_MAX ? 3 : part->value.size > UINT8_MAX ? 2 : 1;
        g_string_append_printf(name, "%02x%0*x", 0x80 + octets, (int)octets * 2, part->value.size);
    } else {
        g_string_append_printf(name, "%02x", part->value.size);
    }
    add_octets(name, part->value.data, part->value.size);
}

/* Blanks are escaped at both ends only. */
static void add_text(GString *name, const char *text, size_t length)
{
    size_t begin = 0, end = length;
    for (; begin < length && text[begin] == ' '; begin++) {
    }
    for (; end > begin && text[end - 1] == ' '; end--) {
    }
    for (size_t i = 0; i < length;) {
        const char *at = text + i;
        gunichar c = *at == '\0' ? 0 : g_utf8_get_char_validated(at, (gssize)(length - i));
        bool is_invalid = c == (gunichar)-1 || c == (gunichar)-2;
        size_t width = is_invalid || c == 0 ? 1 : (size_t)g_unichar_to_utf8(c, NULL);
        if (c == 0) {
            g_string_append(name, "\\00");
        } else if (is_invalid) {
            g_string_append(name, INVALID);
        } else {
            bool is_at_an_end = c == ' ' && (i < begin || i >= end);
            g_string_append(name, is_at_an_end || strchr(",=+<>#;\"\\", *at) != NULL ? "\\" : "");
            g_string_append_len(name, at, (gssize)width);
        }
        i += width;
    }
}

static void add_part(GString *name, const gnutls_x509_ava_st *part)
{
    char *identifier = g_strndup((const char *)part->oid.data, part->oid.size);
    const char *keyword = keyword_of(identifier);
    g_string_append_printf(name, "%s=", keyword == NULL ? identifier : keyword);
    if (keyword != NULL && is_text(part->value_tag)) {
        add_text(name, (const char *)part->value.data, part->value.size);
    } else {
        add_encoded(name, part);
    }
    g_free(identifier);
}

/* The most specific part comes first, although the certificate has it last. */
static char *write_name(gnutls_x509_dn_t subject)
{
    gnutls_x509_ava_st part;
    int count = 0;
    while (gnutls_x509_dn_get_rdn_ava(subject, count, 0, &part) == GNUTLS_E_SUCCESS) {
        count++;
    }
    GString *name = g_string_new(NULL);
    for (int i = count - 1; i >= 0; i--) {
        for (int k = 0; gnutls_x509_dn_get_rdn_ava(subject, i, k, &part) == GNUTLS_E_SUCCESS; k++) {
            g_string_append(name, k > 0 ? "+" : name->len > 0 ? "," : "");
            add_part(name, &part);
        }
    }
    return g_string_free(name, FALSE);
}

char *subject_of(gnutls_x509_crt_t certificate)
{
    gnutls_x509_dn_t subject;
    return gnutls_x509_crt_get_subject(certificate, &subject) == GNUTLS_E_SUCCESS ? write_name(subject) : NULL;
}
