/* client_host.h -- A host for one client and nobody else: it plays the server, and writes down in words what the client does. */
#ifndef TESTS_SUPPORT_CLIENT_HOST_H
#define TESTS_SUPPORT_CLIENT_HOST_H

#include <glib.h>

#include "protocol/client/client_internal.h"

#define CLIENT_HOST_CAPACITY (4U << 20)

struct host {
    void *region;
    struct node *node;
    struct outputs outputs;
    instant_ns now;
    bool handshake; /* the next message sent is a ConnectRequest */
    bool quiet;
    size_t piece; /* octets delivered at a time; 0: all */
    GString *told;
};

void host_open(struct host *host);
void host_close(struct host *host);
const char *host_state_name(enum session_state state);
const char *host_timer_name(enum timer timer);
void host_step(struct host *host, struct input input);
bool host_link_is_open(const struct host *host);
void host_deliver(struct host *host, const uint8_t *octets, size_t length);
void host_deliver_written(struct host *host, struct jute_writer *writer);
void host_create(struct host *host, const struct client_config *config);
void host_boot(struct host *host, uint64_t seed);
void host_connected(struct host *host);
void host_disconnected(struct host *host);
void host_connect_response_of(struct host *host, session_id_t session, int32_t timeout_ms, bool read_only);
void host_connect_response(struct host *host, session_id_t session, int32_t timeout_ms);
void host_probe_input(struct host *host, enum input_type type);
void host_probe_answer(struct host *host, const char *said);
void host_reply(struct host *host, struct reply_header header, const char *body);
void host_event(struct host *host, int32_t type, const char *path, zxid_t zxid);
void host_submit(struct host *host, uint64_t tag, const struct request_body *body);
struct request_body host_body_of(int32_t opcode, const char *path);
void host_request(struct host *host, uint64_t tag, int32_t opcode, const char *path, bool watch);
void host_request_mode(struct host *host, uint64_t tag, int32_t opcode, const char *path, int32_t mode);
void host_fire(struct host *host, struct deadline deadline);
bool host_find_deadline(const struct host *host, const char *name, struct deadline *deadline);

#endif
