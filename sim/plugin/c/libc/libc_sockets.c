/* libc_sockets.c -- Non-blocking TCP sockets on a node's streams, and the names of the servers, for Apache's C client.
 *
 * Server N has the address 10.0.0.N, with any port.  No call waits, because no time passes within a step.
 */
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdlib.h>

#include "sim/plugin/c/libc/libc_internal.h"

#define FIRST_DESCRIPTOR (LIBC_RANDOM_DESCRIPTOR + 1) /* that of stream 0 */
#define NETWORK 0x0a000000U
#define SERVER_PREFIX "server-"

struct buffer {
    uint8_t *octets;
    size_t size;
};

struct libc_socket {
    struct libc_socket *next;
    uint32_t stream;
    enum { SOCKET_NEW, SOCKET_CONNECTING, SOCKET_CONNECTED, SOCKET_REFUSED, SOCKET_ENDED } state;
    int flags; /* of fcntl() */
    struct sockaddr_in peer;
    struct buffer unread, unsent;
};

static void buffer_add(struct buffer *buffer, const void *data, size_t size)
{
    if (size > 0) {
        buffer->octets = heap_reallocate(buffer->octets, buffer->size + size, NULL);
        memcpy(buffer->octets + buffer->size, data, size);
        buffer->size += size;
    }
}

static void buffer_drop(struct buffer *buffer, size_t size)
{
    buffer->size -= size;
    if (buffer->size == 0) {
        heap_release(g_steal_pointer(&buffer->octets), NULL);
    } else {
        memmove(buffer->octets, buffer->octets + size, buffer->size);
    }
}

static int fail_with(int number)
{
    errno = number;
    return -1;
}

/* Returns the pointer to the socket, or the null pointer at the end of the list. */
static struct libc_socket **link_to(int descriptor)
{
    libc_need_heap();
    struct libc_socket **link = &libc_state.sockets;
    while (*link != NULL && (int)(*link)->stream + FIRST_DESCRIPTOR != descriptor) {
        link = &(*link)->next;
    }
    return link;
}

static struct libc_socket *socket_of(int descriptor)
{
    struct libc_socket *self = *link_to(descriptor);
    if (self == NULL) {
        contain_fail("uses a descriptor that is not an open socket", NULL);
    }
    return self;
}

/* ---- what the event loop needs ---- */

void libc_socket_event(uint32_t stream, enum stream_event event, const void *data, size_t size)
{
    struct libc_socket *self = socket_of((int)stream + FIRST_DESCRIPTOR);
    if (event == STREAM_DATA) {
        buffer_add(&self->unread, data, size);
    } else if (event == STREAM_CONNECTED) {
        self->state = SOCKET_CONNECTED;
    } else {
        self->state = self->state == SOCKET_CONNECTING ? SOCKET_REFUSED : SOCKET_ENDED;
    }
}

int libc_socket_readiness(int descriptor)
{
    const struct libc_socket *self = *link_to(descriptor);
    if (self == NULL || self->state < SOCKET_CONNECTED) {
        return 0;
    }
    return self->state == SOCKET_CONNECTED && self->unread.size == 0 ? POLLOUT : POLLIN | POLLOUT;
}

/* ---- names ---- */

/* One block holds all entries of an answer. */
struct address_entry {
    struct addrinfo info;
    struct sockaddr_in address;
};

static int node_getaddrinfo(const char *name, const char *service, const void *hints, struct addrinfo **found)
{
    (void)hints;
    uint32_t count = streams_server_count();
    guint64 first = 1;
    if (count == 0) {
        contain_fail("uses ZooKeeper, but the scenario has no servers; add 'servers 3'", NULL);
    }
    if (name != NULL && g_str_has_prefix(name, SERVER_PREFIX) &&
        g_ascii_string_to_unsigned(name + strlen(SERVER_PREFIX), 10, 1, count, &first, NULL)) {
        count = 1;
    }
    struct address_entry *entries = libc_allocate(count * sizeof *entries, CALLER);
    for (uint32_t i = 0; i < count; i++) {
        entries[i].address.sin_family = AF_INET;
        entries[i].address.sin_port = htons(service == NULL ? 0 : (uint16_t)strtoul(service, NULL, 10));
        entries[i].address.sin_addr.s_addr = htonl(NETWORK + (uint32_t)first + i);
        entries[i].info.ai_family = AF_INET;
        entries[i].info.ai_socktype = SOCK_STREAM;
        entries[i].info.ai_addrlen = sizeof entries[i].address;
        entries[i].info.ai_addr = (struct sockaddr *)&entries[i].address;
        entries[i].info.ai_next = i + 1 < count ? &entries[i + 1].info : NULL;
    }
    *found = &entries->info;
    return 0;
}

static void node_freeaddrinfo(struct addrinfo *found)
{
    libc_release(found, CALLER);
}

/* ---- sockets ---- */

static int node_socket(int family, int type)
{
    if (family != AF_INET || (type & ~(SOCK_CLOEXEC | SOCK_NONBLOCK)) != SOCK_STREAM) {
        return fail_with(EAFNOSUPPORT);
    }
    for (uint32_t stream = 0; stream < STREAMS_MAX; stream++) {
        struct libc_socket **link = link_to((int)stream + FIRST_DESCRIPTOR);
        if (*link == NULL) {
            *link = libc_allocate(sizeof **link, CALLER);
            (*link)->stream = stream;
            (*link)->flags = (type & SOCK_NONBLOCK) != 0 ? O_NONBLOCK : 0;
            return (int)stream + FIRST_DESCRIPTOR;
        }
    }
    return fail_with(EMFILE);
}

static int node_connect(int descriptor, const struct sockaddr_in *address)
{
    struct libc_socket *self = socket_of(descriptor);
    if ((self->flags & O_NONBLOCK) == 0) {
        contain_fail("connects a blocking socket, as Apache's C client does in read-only mode; that is not simulated, "
                     "so leave out ZOO_READONLY or run the program against 'zksim serve'",
                     NULL);
    }
    stream_dial(self->stream, ntohl(address->sin_addr.s_addr) - NETWORK);
    self->peer = *address;
    self->state = SOCKET_CONNECTING;
    return fail_with(EINPROGRESS);
}

/* The library sends a frame's length by itself.  That waits for the rest, so that a request is one message. */
static ssize_t node_send(int descriptor, const void *data, size_t size)
{
    struct libc_socket *self = *link_to(descriptor);
    if (self == NULL) {
        return fail_with(EBADF);
    }
    if (self->state != SOCKET_CONNECTED) {
        return fail_with(self->state == SOCKET_CONNECTING ? EAGAIN : EPIPE);
    }
    buffer_add(&self->unsent, data, size);
    if (self->unsent.size > sizeof(int32_t)) {
        stream_write(self->stream, self->unsent.octets, self->unsent.size);
        buffer_drop(&self->unsent, self->unsent.size);
    }
    return (ssize_t)size;
}

static ssize_t node_recv(int descriptor, void *data, size_t room)
{
    struct libc_socket *self = *link_to(descriptor);
    if (self == NULL) {
        return fail_with(EBADF);
    }
    if (self->unread.size == 0) {
        return self->state == SOCKET_ENDED ? 0 : fail_with(self->state == SOCKET_REFUSED ? ECONNREFUSED : EAGAIN);
    }
    size_t size = MIN(room, self->unread.size);
    memcpy(data, self->unread.octets, size);
    buffer_drop(&self->unread, size);
    return (ssize_t)size;
}

static int node_poll(struct pollfd *entries, nfds_t count)
{
    int ready = 0;
    for (nfds_t i = 0; i < count; i++) {
        entries[i].revents = (short)(entries[i].events & libc_socket_readiness(entries[i].fd));
        ready += entries[i].revents != 0;
    }
    return ready;
}

static int node_close(int descriptor)
{
    struct libc_socket **link = link_to(descriptor);
    struct libc_socket *self = *link;
    if (self == NULL) {
        return descriptor == LIBC_RANDOM_DESCRIPTOR ? 0 : fail_with(EBADF);
    }
    if (self->state == SOCKET_CONNECTING || self->state == SOCKET_CONNECTED) {
        stream_close(self->stream);
    }
    *link = self->next;
    heap_release(self->unread.octets, CALLER);
    heap_release(self->unsent.octets, CALLER);
    heap_release(self, CALLER);
    return 0;
}

/* ---- their properties ---- */

static int node_fcntl(int descriptor, int command, int flags)
{
    struct libc_socket *self = socket_of(descriptor);
    if (command == F_SETFL) {
        self->flags = flags;
    }
    return command == F_GETFL ? self->flags : 0;
}

static int node_setsockopt(int descriptor)
{
    socket_of(descriptor);
    return 0;
}

static int node_getsockopt(int descriptor, int level, int option, int *value)
{
    if (level != SOL_SOCKET || option != SO_ERROR) {
        return fail_with(ENOPROTOOPT);
    }
    *value = socket_of(descriptor)->state == SOCKET_REFUSED ? ECONNREFUSED : 0;
    return 0;
}

static int node_getpeername(int descriptor, void *address, socklen_t *size)
{
    const struct libc_socket *self = *link_to(descriptor);
    if (self == NULL) {
        return fail_with(EBADF);
    }
    if (self->state != SOCKET_CONNECTED) {
        return fail_with(ENOTCONN);
    }
    memcpy(address, &self->peer, MIN(*size, sizeof self->peer));
    *size = sizeof self->peer;
    return 0;
}

const struct libc_import libc_socket_imports[] = {
    {"getaddrinfo", (uintptr_t)node_getaddrinfo, false},
    {"freeaddrinfo", (uintptr_t)node_freeaddrinfo, false},
    {"socket", (uintptr_t)node_socket, true},
    {"connect", (uintptr_t)node_connect, true},
    {"send", (uintptr_t)node_send, true},
    {"recv", (uintptr_t)node_recv, true},
    {"poll", (uintptr_t)node_poll, true},
    {"close", (uintptr_t)node_close, true},
    {"fcntl fcntl64", (uintptr_t)node_fcntl, true},
    {"setsockopt", (uintptr_t)node_setsockopt, true},
    {"getsockopt", (uintptr_t)node_getsockopt, true},
    {"getpeername", (uintptr_t)node_getpeername, true},
    {NULL, 0, false},
};
