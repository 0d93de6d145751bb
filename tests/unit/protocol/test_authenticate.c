/* What a server makes of proofs that its host has evaluated, and of clients who have none. */
#include <string.h>

#include "protocol/pipeline/scheme.h"
#include "protocol/wire/frame.h"
#include "protocol/wire/record.h"
#include "protocol/wire/sasl.h"
#include "tests/support/lone_server.h"
#include "tests/support/test.h"

#define MESSAGE_MAX 512

static struct lone_server *new_server(uint32_t schemes, uint32_t required)
{
    struct server_config config;
    lone_server_config(&config);
    config.schemes |= schemes;
    config.required_schemes = required;
    config.super_user = "root";
    return lone_server_new(&config);
}

static struct lone_line *connect(struct lone_server *host)
{
    uint8_t octets[MESSAGE_MAX], password[16] = {0};
    struct jute_writer writer = jute_writer_of(octets, sizeof octets);
    size_t mark = frame_begin(&writer);
    struct connect_request request = {.timeout_ms = 10000, .password = {password, sizeof password}};
    struct lone_line *line = lone_server_open(host);
    connect_request_write(&writer, &request);
    frame_end(&writer, mark);
    lone_server_say(host, line, octets, writer.used);
    return line;
}

/* The error of the answer, and what stands behind it. */
static int32_t ask(struct lone_server *host, struct lone_line *line, const struct request_body *body,
                   struct jute_reader *answer)
{
    uint8_t octets[MESSAGE_MAX];
    struct jute_writer writer = jute_writer_of(octets, sizeof octets);
    size_t mark = frame_begin(&writer), length;
    request_header_write(&writer, (struct request_header){7, body->opcode});
    request_body_write(&writer, body);
    frame_end(&writer, mark);
    lone_server_say(host, line, octets, writer.used);
    const uint8_t *said = g_bytes_get_data(line->said->pdata[line->said->len - 1], &length);
    *answer = jute_reader_of_bytes((struct bytes){said + 4, (int32_t)length - 4});
    struct reply_header header = reply_header_read(answer);
    CHECK_INT(header.xid, 7);
    return header.error;
}

static int32_t prove(struct lone_server *host, struct lone_line *line, enum sasl_progress progress, const char *user)
{
    uint8_t octets[MESSAGE_MAX];
    struct jute_writer writer = jute_writer_of(octets, sizeof octets);
    sasl_step_write(&writer, &(struct sasl_step){progress, bytes_of("token"), bytes_of(user)});
    struct jute_reader answer;
    struct request_body body = {.opcode = OP_SASL, .data = jute_written(&writer, 0)};
    int32_t error = ask(host, line, &body, &answer);
    struct bytes token = jute_read_bytes(&answer);
    CHECK(error == ZOK ? bytes_equal(token, bytes_of("token")) : bytes_is_null(token));
    return error;
}

/* How many ids it has, its address included. */
static int32_t count_ids(struct lone_server *host, struct lone_line *line)
{
    struct jute_reader answer;
    int32_t error = ask(host, line, &(struct request_body){.opcode = OP_WHO_AM_I}, &answer);
    return error == ZOK ? jute_read_int32(&answer) : error;
}

static void proofs(void)
{
    struct lone_server *host = new_server(SCHEME_SASL, 0);
    struct lone_line *ann = connect(host), *root = connect(host), *eve = connect(host);
    CHECK_INT(prove(host, ann, SASL_GOES_ON, ""), ZOK);
    CHECK_INT(count_ids(host, ann), 1);
    CHECK_INT(prove(host, ann, SASL_PROVED, "ann"), ZOK);
    CHECK_INT(count_ids(host, ann), 2);
    CHECK_INT(prove(host, root, SASL_PROVED, "root"), ZOK);
    CHECK_INT(count_ids(host, root), 3);
    CHECK_INT(prove(host, eve, SASL_FAILED, ""), ZAUTHFAILED);
    CHECK(eve->shut && !ann->shut);
    lone_server_free(host);
}

static void rubbish(void)
{
    struct lone_server *host = new_server(SCHEME_SASL, 0);
    struct lone_line *line = connect(host);
    struct jute_reader answer;
    CHECK_INT(ask(host, line, &(struct request_body){.opcode = OP_SASL, .data = bytes_of("no step")}, &answer),
              ZAUTHFAILED);
    CHECK(line->shut);
    lone_server_free(host);
}

static void without_sasl(void)
{
    struct lone_server *host = new_server(0, 0);
    struct lone_line *line = connect(host);
    struct jute_reader answer;
    CHECK_INT(ask(host, line, &(struct request_body){.opcode = OP_SASL, .data = bytes_of("token")}, &answer), ZOK);
    CHECK(bytes_is_null(jute_read_bytes(&answer)));
    CHECK_INT(count_ids(host, line), 1);
    lone_server_free(host);
}

static void required(void)
{
    struct lone_server *host = new_server(SCHEME_SASL, SCHEME_SASL);
    struct lone_line *ann = connect(host), *eve = connect(host), *stranger = connect(host);
    CHECK_INT(prove(host, ann, SASL_PROVED, "ann"), ZOK);
    CHECK_INT(count_ids(host, ann), 2);
    CHECK_INT(prove(host, eve, SASL_FAILED, ""), ZSESSIONCLOSEDREQUIRESSASLAUTH);
    CHECK_INT(count_ids(host, stranger), ZSESSIONCLOSEDREQUIRESSASLAUTH);
    CHECK(eve->shut && stranger->shut && !ann->shut);
    lone_server_free(host);
}

static const struct test_case cases[] = {
    {"who has proved something is somebody, and who failed is gone", proofs},
    {"what is no step proves nothing", rubbish},
    {"without SASL a token means nothing, as in Apache", without_sasl},
    {"where it is required, all others are refused", required},
    {NULL, NULL},
};

const struct test_suite test_suite_authenticate = {"authenticate", cases};
