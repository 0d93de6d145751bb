#include "protocol/pipeline/scheme.h"

#include <string.h>

#include "protocol/base/number.h"
#include "protocol/pipeline/subject.h"

/* ---- texts ---- */

/* Removes and returns the text before the first `separator`.  Without one, returns everything and sets the rest to
 * null. */
static struct bytes cut(struct bytes *rest, uint8_t separator)
{
    struct bytes all = *rest;
    const uint8_t *end = all.length > 0 ? memchr(all.data, separator, bytes_size(all)) : NULL;
    if (end == NULL) {
        *rest = bytes_null();
        return all;
    }
    int32_t length = (int32_t)(end - all.data);
    *rest = (struct bytes){end + 1, all.length - length - 1};
    return (struct bytes){all.data, length};
}

static int32_t count(struct bytes text, uint8_t octet)
{
    int32_t found = 0;
    for (int32_t i = 0; i < text.length; i++) {
        found += text.data[i] == octet;
    }
    return found;
}

/* ---- addresses ---- */

#define IPV4_OCTETS 4
#define IPV6_OCTETS 16
#define IPV6_GROUP_DIGITS 4

struct address {
    int32_t length; /* in bytes: IPv4 or IPv6 */
    uint8_t octets[IPV6_OCTETS];
};

static bool parse_ipv4(struct bytes text, struct address *address)
{
    address->length = IPV4_OCTETS;
    for (int part = 0; part < IPV4_OCTETS; part++) {
        int64_t value;
        if (bytes_is_null(text) || !number_parse(cut(&text, '.'), 10, &value) || value < 0 || value > 255) {
            return false;
        }
        address->octets[part] = (uint8_t)value;
    }
    return bytes_is_null(text);
}

/* Parses any number of hexadecimal groups.  Returns the number of bytes, or -1. */
static int32_t parse_groups(struct bytes text, uint8_t octets[IPV6_OCTETS])
{
    int32_t length = 0;
    while (!bytes_is_null(text)) {
        struct bytes group = cut(&text, ':');
        int64_t value;
        if (length == IPV6_OCTETS || group.length > IPV6_GROUP_DIGITS || !number_parse(group, 16, &value)) {
            return -1;
        }
        octets[length++] = (uint8_t)((uint32_t)value >> 8);
        octets[length++] = (uint8_t)value;
    }
    return length;
}

/* Where "::" begins; -1: nowhere. */
static int32_t find_gap(struct bytes text)
{
    for (int32_t at = 0; at + 1 < text.length; at++) {
        if (text.data[at] == ':' && text.data[at + 1] == ':') {
            return at;
        }
    }
    return -1;
}

/* "::" stands for one group of zeros at least, and once at most. */
static bool parse_ipv6(struct bytes text, struct address *address)
{
    uint8_t last[IPV6_OCTETS];
    int32_t before = find_gap(text), after = text.length - before - 2;
    *address = (struct address){.length = IPV6_OCTETS};
    if (before < 0) {
        return parse_groups(text, address->octets) == IPV6_OCTETS;
    }
    int32_t begin = before == 0 ? 0 : parse_groups((struct bytes){text.data, before}, address->octets);
    int32_t end = after == 0 ? 0 : parse_groups((struct bytes){text.data + before + 2, after}, last);
    if (begin < 0 || end < 0 || begin + end >= IPV6_OCTETS) {
        return false;
    }
    memcpy(address->octets + IPV6_OCTETS - end, last, (size_t)end);
    return true;
}

static bool parse_address(struct bytes text, struct address *address)
{
    bool is_ipv6 = text.length > 0 && memchr(text.data, ':', bytes_size(text)) != NULL;
    return is_ipv6 ? parse_ipv6(text, address) : parse_ipv4(text, address);
}

/* ADDR or ADDR/BITS. */
static bool parse_network(struct bytes text, struct address *address, int64_t *bits)
{
    if (!parse_address(cut(&text, '/'), address)) {
        return false;
    }
    *bits = 8 * address->length;
    return bytes_is_null(text) || (number_parse(text, 10, bits) && *bits >= 0 && *bits <= 8 * address->length);
}

static bool is_in_network(struct bytes network, struct bytes id)
{
    struct address of_id, of_network;
    int64_t bits;
    if (!parse_network(network, &of_network, &bits) || !parse_address(id, &of_id) ||
        of_id.length != of_network.length) {
        return false;
    }
    size_t whole = (size_t)bits / 8;
    uint32_t rest = 0xff00U >> (bits % 8) & 0xffU;
    return memcmp(of_id.octets, of_network.octets, whole) == 0 &&
           (rest == 0 || ((of_id.octets[whole] ^ of_network.octets[whole]) & rest) == 0);
}

static bool is_network(struct bytes text, enum zookeeper_version version)
{
    struct address address;
    int64_t bits;
    return parse_network(text, &address, &bits) &&
           (address.length == IPV4_OCTETS || version_has(version, SINCE_ACLS_KNOW_IPV6));
}

/* ---- names ---- */

/* Java's split(":") must find two parts, so trailing colons do not count. */
static bool is_digest(struct bytes id, enum zookeeper_version version)
{
    (void)version;
    while (id.length > 0 && id.data[id.length - 1] == ':') {
        id.length--;
    }
    return count(id, ':') == 1;
}

bool scheme_is_principal(struct bytes name)
{
    struct bytes realm = name, user = cut(&realm, '@');
    return bytes_is_null(realm) || (count(user, '/') <= 1 && count(realm, '/') == 0 && count(realm, '@') == 0);
}

static bool is_user(struct bytes id, enum zookeeper_version version)
{
    (void)version;
    return scheme_is_principal(id);
}

static bool is_user_or_super(struct bytes entry, struct bytes id)
{
    return bytes_equal(id, bytes_of("super")) || bytes_equal(entry, id);
}

static bool is_subject(struct bytes id, enum zookeeper_version version)
{
    (void)version;
    return subject_is_name(id);
}

/* ---- the table ---- */

static const struct scheme schemes[] = {
    {"ip", SCHEME_IP, false, is_network, is_in_network},
    {"digest", SCHEME_DIGEST, true, is_digest, bytes_equal},
    {"sasl", SCHEME_SASL, true, is_user, is_user_or_super},
    {"x509", SCHEME_X509, true, is_subject, bytes_equal},
};

const struct scheme *scheme_find(struct bytes name)
{
    for (size_t i = 0; i < sizeof schemes / sizeof schemes[0]; i++) {
        if (bytes_equal(name, bytes_of(schemes[i].name))) {
            return &schemes[i];
        }
    }
    return NULL;
}
