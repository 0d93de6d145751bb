/* How clients prove who they are (DigestAuthenticationProvider, ZooKeeperServer.processSasl, X509AuthenticationProvider, AuthenticationHelper). */
#include "protocol/pipeline/scheme.h"
#include "protocol/wire/sasl.h"
#include "sim/conformance/errands.h"

#define IDS_OCTETS_MAX (64 * 1024) /* that a server keeps for a connection */

static int32_t prove(struct caller *caller, const char *scheme, struct bytes proof)
{
    return caller_ask(caller, (struct request_body){.opcode = OP_AUTH, .path = bytes_of(scheme), .data = proof});
}

/* `others`: "SCHEME:ID" and a newline for each, besides the address. */
static void expect_ids(struct caller *caller, int64_t which, struct bytes others)
{
    struct visit *visit = caller->visit;
    GString *text = g_string_new(NULL);
    caller_do(caller, request_on(OP_WHO_AM_I, bytes_null()));
    struct jute_reader walk = id_list_walk(caller->body.ids);
    for (struct zk_id id; id_list_next(&walk, &id);) {
        g_string_append_printf(text, "%.*s:%.*s\n", id.scheme.length, (const char *)id.scheme.data, id.id.length,
                               (const char *)id.id.data);
    }
    struct bytes expected = visit_text(visit, "ip:127.0.0.1\n%s", (const char *)others.data);
    visit_expect_text(visit, CUSTOM_WHO, which, expected, visit_keep_text(visit, text));
}

/* Somebody who has proved nothing makes a znode for that id alone. */
static void reserve(struct caller *maker, const char *path, const char *scheme, struct bytes id)
{
    struct request_body request = request_on(OP_CREATE, bytes_of(path));
    request.acl = request_acl(maker->visit, &(struct zk_acl){ACL_ALL, {bytes_of(scheme), id}}, 1);
    caller_do(maker, request);
}

static void expect_admission(struct caller *caller, int64_t which, const char *path, bool is_let_in)
{
    int32_t error =
        caller_ask(caller, request_on(visit_tosses(caller->visit) ? OP_GET_DATA : OP_SET_DATA, bytes_of(path)));
    visit_expect(caller->visit, CUSTOM_ADMISSION, which, is_let_in ? ZOK : ZNOAUTH, error);
}

static void expect_refusal(struct caller *caller, int64_t which, int32_t expected, int32_t seen)
{
    visit_expect(caller->visit, CUSTOM_PROOF, which, expected, seen);
    visit_expect(caller->visit, CUSTOM_HANGS_UP, which, false, visit_is_open(caller->visit, caller->conn));
}

/* ---- digests -------------------------------------------------------------------------------------------------------- */

/* "ann:" and the SHA-1 of it all, by GLib. */
static struct bytes digest_of(struct visit *visit, struct bytes secret)
{
    guint8 octets[20];
    gsize length = sizeof octets;
    GChecksum *sum = g_checksum_new(G_CHECKSUM_SHA1);
    g_checksum_update(sum, secret.data, secret.length);
    g_checksum_get_digest(sum, octets, &length);
    g_checksum_free(sum);
    char *text = g_base64_encode(octets, length);
    struct bytes id = visit_text(visit, "ann:%s", text);
    g_free(text);
    return id;
}

/* SHA-1 goes by blocks of 64 octets, of which the last eight are the length. */
static struct bytes draw_secret(struct visit *visit)
{
    static const int lengths[] = {5, 55, 56, 57, 63, 64, 65, 119, 120, 128, 129};
    return visit_text(visit, "ann:%0*u", VISIT_PICK(visit, lengths) - 4, visit_draw(visit, 10));
}

static void prove_too_much(struct visit *visit, struct caller *caller)
{
    int32_t third = IDS_OCTETS_MAX / 3;
    for (int i = 0; i < 2; i++) {
        visit_expect(visit, CUSTOM_PROOF, 3, ZOK, prove(caller, "digest", visit_text(visit, "%0*d:x", third, i)));
    }
    expect_refusal(caller, 4, ZAUTHFAILED, prove(caller, "digest", visit_text(visit, "%0*d:x", third, 2)));
}

void errand_digests(struct visit *visit)
{
    struct bytes secret = draw_secret(visit), id = digest_of(visit, secret);
    uint32_t supers = visit_draw(visit, 3); /* nobody, somebody else, he */
    g_strlcpy(visit->config.super_digest,
              supers == 0   ? ""
              : supers == 1 ? "ann:other"
                            : (const char *)id.data,
              sizeof visit->config.super_digest);
    visit_start(visit);
    struct caller *caller = caller_open(visit);
    reserve(caller, "/hers", "digest", id);
    reserve(caller, "/his", "digest", bytes_of("bob:x"));
    expect_admission(caller, 0, "/hers", false);
    for (int again = 0; again < 2; again++) {
        visit_expect(visit, CUSTOM_PROOF, 0, ZOK, prove(caller, "digest", secret));
        visit_expect(visit, CUSTOM_PROOF, 1, ZOK, prove(caller, "ip", bytes_of("whatever")));
    }
    expect_ids(caller, 0, bytes_of(supers == 2 ? "super:\ndigest:ann\n" : "digest:ann\n"));
    expect_admission(caller, 1, "/hers", true);
    expect_admission(caller, 2, "/his", supers == 2);
    if (visit_draw(visit, 4) == 0) {
        prove_too_much(visit, caller);
    } else {
        bool is_known = visit_tosses(visit);
        expect_refusal(caller, 2, ZAUTHFAILED,
                       prove(caller, is_known ? "digest" : "word", is_known ? bytes_null() : secret));
    }
    caller_connect(caller);
    expect_admission(caller, 3, "/hers", false);
}

/* ---- SASL ----------------------------------------------------------------------------------------------------------- */

static int32_t step_sasl(struct caller *caller, enum sasl_progress progress, const char *user)
{
    struct visit *visit = caller->visit;
    struct jute_writer writer = visit_writer(visit, 64);
    sasl_step_write(&writer, &(struct sasl_step){progress, bytes_of("token"), bytes_of(user)});
    int32_t error = caller_ask(caller, (struct request_body){.opcode = OP_SASL, .data = jute_written(&writer, 0)});
    bool has_token = error == ZOK && (visit->config.schemes & SCHEME_SASL) != 0;
    struct jute_reader reader = jute_reader_of_bytes(caller->rest);
    bool is_token = bytes_equal(jute_read_bytes(&reader), has_token ? bytes_of("token") : bytes_null());
    visit_expect(visit, CUSTOM_FORM, OP_SASL, true, is_token && jute_is_done(&reader));
    return error;
}

/* Where a proof is required, nothing else is answered before it. */
static void try_unproved(struct visit *visit, bool is_required)
{
    struct caller *caller = caller_open(visit);
    visit_expect(visit, CUSTOM_PROOF, 10, ZOK, prove(caller, "digest", bytes_of("ann:x")));
    visit_expect(visit, CUSTOM_PROOF, 11, ZOK, step_sasl(caller, SASL_GOES_ON, "ann"));
    int32_t error = caller_ask(caller, request_on(OP_CREATE, bytes_of("/early")));
    if (is_required) {
        expect_refusal(caller, 12, ZSESSIONCLOSEDREQUIRESSASLAUTH, error);
        caller_connect(caller);
    }
    expect_refusal(caller, 13, is_required ? ZSESSIONCLOSEDREQUIRESSASLAUTH : ZAUTHFAILED,
                   step_sasl(caller, SASL_FAILED, "ann"));
    caller_connect(caller);
    expect_refusal(caller, 14, ZCONNECTIONLOSS,
                   caller_ask(caller, (struct request_body){.opcode = OP_SASL, .data = bytes_null()}));
}

void errand_sasl(struct visit *visit)
{
    static const char *const users[] = {"ann", "root", "super"};
    bool is_known = visit_draw(visit, 4) != 0, is_required = is_known && visit_tosses(visit);
    uint32_t user = visit_draw(visit, ARRAY_LENGTH(users));
    visit->config.schemes |= is_known ? SCHEME_SASL : 0;
    visit->config.required_schemes = is_required ? SCHEME_SASL : 0;
    visit->config.super_user = visit_tosses(visit) ? "root" : NULL;
    bool is_super = user == 1 && visit->config.super_user != NULL;
    visit_start(visit);
    struct caller *caller = caller_open(visit);
    visit_expect(visit, CUSTOM_PROOF, 15, ZOK, step_sasl(caller, SASL_PROVED, users[user]));
    expect_ids(caller, 1,
               is_known ? visit_text(visit, "sasl:%s\n%s", users[user], is_super ? "super:\n" : "") : bytes_of(""));
    if (!is_known) {
        return;
    }
    try_unproved(visit, is_required);
    visit_expect(visit, CUSTOM_PROOF, 16, is_required ? ZNONODE : ZOK,
                 caller_ask(caller, request_on(OP_EXISTS, bytes_of("/early"))));
    reserve(caller, "/hers", "sasl", bytes_of("ann"));
    reserve(caller, "/namesake", "digest", bytes_of("ann:x"));
    expect_admission(caller, 10, "/hers", user != 1 || is_super);
    expect_admission(caller, 11, "/namesake", is_super);
}

/* ---- certificates --------------------------------------------------------------------------------------------------- */

static struct caller *open_with_subject(struct visit *visit, struct bytes subject)
{
    struct caller *caller = caller_new(visit);
    struct jute_writer writer = visit_writer(visit, bytes_size(subject) + 16);
    jute_write_id(&writer, (struct zk_id){bytes_of("x509"), subject});
    caller->proved = jute_written(&writer, 0);
    int32_t expected = subject.length < IDS_OCTETS_MAX ? ZOK : ZCONNECTIONLOSS;
    visit_expect(visit, CUSTOM_PROOF, 20, expected, caller_connect(caller));
    return caller;
}

void errand_certificates(struct visit *visit)
{
    visit->config.schemes |= SCHEME_X509;
    visit_start(visit);
    struct caller *plain = caller_open(visit), *known = open_with_subject(visit, bytes_of("CN=ann"));
    reserve(plain, "/hers", "x509", bytes_of("CN=ann"));
    reserve(plain, "/his", "x509", bytes_of("CN=bob"));
    visit_expect(visit, CUSTOM_PROOF, 21, ZOK, prove(known, "x509", bytes_of("")));
    expect_ids(known, 2, bytes_of("x509:CN=ann\n"));
    expect_admission(known, 20, "/hers", true);
    expect_admission(known, 21, "/his", false);
    expect_admission(plain, 22, "/hers", false);
    expect_refusal(plain, 22, ZAUTHFAILED, prove(plain, "x509", bytes_of("")));
    open_with_subject(visit, (struct bytes){visit_room(visit, IDS_OCTETS_MAX), IDS_OCTETS_MAX});
}
