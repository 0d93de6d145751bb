/* sasl.h -- The outcome of a client's SASL token, which replaces that token.
 *
 * A simulated server knows no SASL mechanism.  Its host evaluates each token before it enters the world, and puts
 * the outcome into the packet instead.
 */
#ifndef PROTOCOL_WIRE_SASL_H
#define PROTOCOL_WIRE_SASL_H

#include "protocol/wire/jute.h"

enum sasl_progress {
    SASL_GOES_ON,
    SASL_PROVED, /* the client is `user` */
    SASL_FAILED,
};

struct sasl_step {
    enum sasl_progress progress;
    struct bytes answer; /* the server's token for the client */
    struct bytes user;
};

static inline void sasl_step_write(struct jute_writer *writer, const struct sasl_step *step)
{
    jute_write_int32(writer, (int32_t)step->progress);
    jute_write_bytes(writer, step->answer);
    jute_write_bytes(writer, step->user);
}

/* Malformed input reads as a failed step. */
static inline struct sasl_step sasl_step_read(struct bytes octets)
{
    struct jute_reader reader = jute_reader_of_bytes(octets);
    int32_t progress = jute_read_int32(&reader);
    struct bytes answer = jute_read_bytes(&reader), user = jute_read_bytes(&reader);
    bool is_step = jute_is_done(&reader) && progress >= SASL_GOES_ON && progress <= SASL_FAILED;
    return (struct sasl_step){is_step ? (enum sasl_progress)progress : SASL_FAILED, answer, user};
}

#endif
