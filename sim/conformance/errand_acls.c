/* Whom ACLs mean, what they allow, and how they are shown (IPAuthenticationProvider, ZooKeeperServer.checkACL, fixupACL). */
#include <string.h>

#include "protocol/pipeline/scheme.h"
#include "sim/conformance/errands.h"

static struct request_body create_with(struct visit *visit, struct bytes path, int32_t perms, const char *scheme,
                                       struct bytes id)
{
    struct request_body request = request_on(OP_CREATE, path);
    request.acl = request_acl(visit, &(struct zk_acl){perms, {bytes_of(scheme), id}}, 1);
    return request;
}

/* ---- addresses ------------------------------------------------------------------------------------------------------ */

/* Small numbers and zeros are common in addresses. */
static struct remote_address draw_address(struct visit *visit, bool is_ipv6)
{
    struct remote_address address = {.length = is_ipv6 ? 16 : 4, .port = (uint16_t)visit_draw(visit, 65536)};
    for (unsigned i = 0; i < address.length; i++) {
        const uint32_t octets[] = {0, 0, 0, 255, visit_draw(visit, 16), visit_draw(visit, 256)};
        address.octets[i] = (uint8_t)VISIT_PICK(visit, octets);
    }
    return address;
}

/* As Java's getHostAddress, or with "::" for the first groups that are 0, in capitals. */
static const char *text_of_host(struct visit *visit, const struct remote_address *address, bool is_short)
{
    const uint8_t *octets = address->octets;
    if (address->length == 4) {
        return (const char *)visit_text(visit, "%u.%u.%u.%u", octets[0], octets[1], octets[2], octets[3]).data;
    }
    GString *text = g_string_new(NULL);
    bool has_gap = false, is_in_gap = false;
    for (unsigned i = 0; i < 16; i += 2) {
        unsigned group = (unsigned)octets[i] << 8 | octets[i + 1];
        if (is_short && group == 0 && (is_in_gap || !has_gap)) {
            g_string_append(text, is_in_gap ? "" : "::");
            has_gap = is_in_gap = true;
            continue;
        }
        g_string_append_printf(text, is_short ? "%s%X" : "%s%x", i == 0 || is_in_gap ? "" : ":", group);
        is_in_gap = false;
    }
    return (const char *)visit_keep_text(visit, text).data;
}

static void expect_own_address(struct visit *visit, struct caller *caller)
{
    const char *host = text_of_host(visit, &caller->from, false);
    struct jute_writer writer = visit_writer(visit, 64);
    jute_write_id(&writer, (struct zk_id){bytes_of("ip"), bytes_of(host)});
    caller_do(caller, (struct request_body){.opcode = OP_AUTH, .path = bytes_of("ip"), .data = bytes_of("")});
    caller_do(caller, request_on(OP_WHO_AM_I, bytes_null()));
    visit_expect_text(visit, CUSTOM_WHO, caller->from.length, jute_written(&writer, 0), caller->body.ids.encoded);
    struct bytes line =
        visit_text(visit, caller->from.length == 4 ? " /%s:%u[" : " /[%s]:%u[", host, caller->from.port);
    visit_expect(visit, CUSTOM_CONNECTION_FIGURES, -2, true,
                 g_str_has_prefix(visit_say(visit, bytes_of("cons")), (const char *)line.data));
}

/* The network differs from the caller's address in one bit, near the end of those that count. */
static void try_network(struct visit *visit, struct caller *caller, uint32_t number)
{
    struct remote_address network = caller->from;
    uint32_t all = 8U * network.length,
             bits = visit_draw(visit, 4) == 0 ? all * visit_draw(visit, 2) : visit_draw(visit, all);
    uint32_t different = visit_tosses(visit) ? bits - visit_draw(visit, 2) : visit_draw(visit, all);
    if (different < all) {
        network.octets[different / 8] ^= (uint8_t)(0x80U >> different % 8);
    }
    const char *host = text_of_host(visit, &network, visit_tosses(visit));
    struct bytes path = visit_text(visit, "/%u", number);
    struct bytes id = bits == all && visit_tosses(visit) ? bytes_of(host) : visit_text(visit, "%s/%u", host, bits);
    caller_do(caller, create_with(visit, path, ACL_ALL, "ip", id));
    visit_expect(visit, CUSTOM_ADMISSION, 100 + bits, different >= bits ? ZOK : ZNOAUTH,
                 caller_ask(caller, request_on(OP_GET_DATA, path)));
}

void errand_networks(struct visit *visit)
{
    bool is_ipv6 = visit_tosses(visit);
    visit->config.version = ZOOKEEPER_3_9;
    visit_start(visit);
    struct caller *caller = caller_new(visit);
    caller->from = draw_address(visit, is_ipv6);
    caller_connect(caller);
    expect_own_address(visit, caller);
    for (uint32_t i = 0; i < 12; i++) {
        try_network(visit, caller, i);
    }
    caller_do(caller, create_with(visit, bytes_of("/other"), ACL_ALL, "ip", bytes_of(is_ipv6 ? "0.0.0.0/0" : "::/0")));
    visit_expect(visit, CUSTOM_ADMISSION, 99, ZNOAUTH, caller_ask(caller, request_on(OP_GET_DATA, bytes_of("/other"))));
}

/* Numbers are read by Integer.parseInt, with a sign if need be; IPv6 is known from 3.9 on. */
void errand_addresses(struct visit *visit)
{
    static const char *const good[] = {
        "+1.-0.009.255/+32", "1:2:3:4:5:6:7:8", "::", "1:2:3:4:5:6:7::", "::2:3:4:5:6:7:8", "a::F/128", "0fA9::"};
    static const char *const bad[] = {"",
                                      "-1.0.0.0",
                                      "1.0.0.+",
                                      "1.0.0.-",
                                      "1.0.0.1/-1",
                                      "1.0.0.a",
                                      "1.0.0.4294967297",
                                      "1.0..1",
                                      "1.0.0.1.",
                                      "1:2:3:4:5:6:7",
                                      "1:2:3:4::5:6:7:8",
                                      "1::2:",
                                      ":1::2",
                                      "12345::",
                                      "g::",
                                      "::`",
                                      "::/",
                                      ":::",
                                      ":",
                                      "1.0.0.1/99999999999999999999"};
    visit_start(visit);
    struct caller *caller = caller_open(visit);
    for (size_t i = 0; i < ARRAY_LENGTH(good) + ARRAY_LENGTH(bad); i++) {
        const char *id = i < ARRAY_LENGTH(good) ? good[i] : bad[i - ARRAY_LENGTH(good)];
        bool is_good = i < ARRAY_LENGTH(good) && (strchr(id, ':') == NULL || visit->config.version != ZOOKEEPER_3_8);
        int32_t error =
            caller_ask(caller, create_with(visit, visit_text(visit, "/%zu", i), ACL_ALL, "ip", bytes_of(id)));
        visit_expect(visit, CUSTOM_ADDRESS, (int64_t)i, is_good ? ZOK : ZINVALIDACL, error);
    }
}

/* ---- names in certificates ------------------------------------------------------------------------------------------ */

/* At the edges of what X500Principal reads. */
void errand_subjects(struct visit *visit)
{
    static const char *const good[] = {"",
                                       "CN \n= \nann",
                                       "surname=z,dnQualifier=a",
                                       "0.39=a",
                                       "1.39=a",
                                       "2.40=a",
                                       "2.99999.0.9=a",
                                       "oid.1.2=a",
                                       "1.2.840.113549.1=a",
                                       "1.2.840.113549.1.9=a",
                                       "CN=#0c0109",
                                       "CN=#0c0a00112233445566778899",
                                       "CN=\"a\" \n;O=b",
                                       "CN=\\fF\\0a"};
    static const char *const bad[] = {
        "0.40=a", "1.40=a",    "3.0=a",      "2=a",          "2.=a",      ".2=a",    "2./=a",
        "2.:=a",  "2.5x4=a",   "xid.1.2=a",  "oix.1.2=a",    "oidx1.2=a", "CN",      "CN=a,",
        "CN=#0c", "CN=#0c010", "CN=#0c7f00", "CN=#0c0109 x", "CN=\\4g",   "CN=\\g4", "serialnumberserial=a"};
    visit->config.schemes |= SCHEME_X509;
    visit_start(visit);
    struct caller *caller = caller_open(visit);
    for (size_t i = 0; i < ARRAY_LENGTH(good) + ARRAY_LENGTH(bad); i++) {
        const char *id = i < ARRAY_LENGTH(good) ? good[i] : bad[i - ARRAY_LENGTH(good)];
        int32_t error =
            caller_ask(caller, create_with(visit, visit_text(visit, "/%zu", i), ACL_ALL, "x509", bytes_of(id)));
        visit_expect(visit, CUSTOM_ADDRESS, 100 + (int64_t)i, i < ARRAY_LENGTH(good) ? ZOK : ZINVALIDACL, error);
    }
}

/* ---- permissions ---------------------------------------------------------------------------------------------------- */

static int32_t error_of_check(struct visit *visit, struct caller *caller, struct bytes path)
{
    struct request_body check = request_on(OP_CHECK, path);
    struct multi_result result = {.error = ZSYSTEMERROR};
    caller_do(caller, request_many(visit, OP_MULTI, &check, 1));
    struct jute_reader walk = multi_walk(caller->body.results);
    multi_next_result(&walk, &result);
    return result.error;
}

/* A watch tells of the children of a znode only those who may read it. */
static void try_writes(struct visit *visit, struct caller *caller, int32_t perms)
{
    bool may_read = (perms & ACL_READ) != 0, may_delete = (perms & ACL_DELETE) != 0;
    visit_expect(visit, CUSTOM_PERMISSION, OP_DELETE, may_delete ? ZOK : ZNOAUTH,
                 caller_ask(caller, request_on(OP_DELETE, bytes_of("/a/old"))));
    bool is_told = caller_take_events(caller).length > 0;
    visit_expect(visit, CUSTOM_EVENTS, -1, may_read && may_delete, is_told);
    const struct {
        int32_t opcode, needs;
        const char *path;
    } rows[] = {{OP_CREATE, ACL_CREATE, "/a/new"}, {OP_SET_DATA, ACL_WRITE, "/a"}, {OP_SET_ACL, ACL_ADMIN, "/a"}};
    for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
        int32_t error = caller_ask(caller, request_on(rows[i].opcode, bytes_of(rows[i].path)));
        visit_expect(visit, CUSTOM_PERMISSION, rows[i].opcode, (perms & rows[i].needs) != 0 ? ZOK : ZNOAUTH, error);
    }
}

void errand_permissions(struct visit *visit)
{
    static const int32_t reads[] = {OP_GET_DATA, OP_GET_CHILDREN, OP_GET_CHILDREN2, OP_GET_ALL_CHILDREN_NUMBER,
                                    OP_GET_ACL,  OP_EXISTS};
    struct bytes path = bytes_of("/a");
    int32_t perms = (int32_t)visit_draw(visit, ACL_ALL + 1);
    visit->config.skip_acl = visit_draw(visit, 8) == 0;
    visit_start(visit);
    struct caller *caller = caller_open(visit);
    struct request_body limit = create_with(visit, path, perms, "world", bytes_of("anyone"));
    limit.opcode = OP_SET_ACL;
    caller_do(caller, request_on(OP_CREATE, path));
    caller_do(caller, request_on(OP_CREATE, bytes_of("/a/old")));
    caller_do(caller, request_on(OP_ADD_WATCH, path));
    caller_do(caller, limit);
    perms = visit->config.skip_acl ? ACL_ALL : perms;
    for (size_t i = 0; i < ARRAY_LENGTH(reads); i++) {
        bool is_free = reads[i] == OP_EXISTS && visit->config.version == ZOOKEEPER_3_8;
        bool may = is_free || (perms & (reads[i] == OP_GET_ACL ? ACL_READ | ACL_ADMIN : ACL_READ)) != 0;
        visit_expect(visit, CUSTOM_PERMISSION, reads[i], may ? ZOK : ZNOAUTH,
                     caller_ask(caller, request_on(reads[i], path)));
    }
    visit_expect(visit, CUSTOM_PERMISSION, OP_CHECK, (perms & ACL_READ) != 0 ? ZOK : ZNOAUTH,
                 error_of_check(visit, caller, path));
    try_writes(visit, caller, perms);
}

/* ---- what is shown -------------------------------------------------------------------------------------------------- */

void errand_acls_shown(struct visit *visit)
{
    int32_t perms = visit_tosses(visit) ? ACL_READ : ACL_ADMIN;
    const struct zk_acl anyone = {perms, {bytes_of("world"), bytes_of("anyone")}};
    const struct zk_acl bob = {ACL_ALL, {bytes_of("digest"), bytes_of("bob:hash")}};
    const struct zk_acl masked = {ACL_ALL, {bytes_of("digest"), bytes_of("bob:x")}};
    const struct zk_acl near = {ACL_WRITE, {bytes_of("ip"), bytes_of("10.0.0.0/8")}};
    const struct zk_acl asked[] = {anyone, bob, near, anyone, bob};
    const struct zk_acl shown[] = {anyone, perms == ACL_ADMIN ? bob : masked, near};
    visit_start(visit);
    struct caller *caller = caller_open(visit);
    struct request_body create = request_on(OP_CREATE, bytes_of("/a"));
    create.acl = request_acl(visit, asked, 3 + visit_draw(visit, 3));
    caller_do(caller, create);
    caller_do(caller, request_on(OP_GET_ACL, create.path));
    visit_expect_text(visit, CUSTOM_ACL_SHOWN, perms, request_acl(visit, shown, ARRAY_LENGTH(shown)).encoded,
                      caller->body.acl.encoded);
}
