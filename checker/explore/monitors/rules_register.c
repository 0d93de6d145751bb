#include "checker/explore/monitors/rules_register.h"

/* A digest is a polynomial of the value's bytes, so that of a joined text follows from those of its parts. */
#define DIGEST_PRIME ((UINT64_C(1) << 61) - 1)
#define DIGEST_BASE UINT64_C(0x13c6ef372fe94f83)

__extension__ typedef unsigned __int128 wide;

static uint64_t bit(uint32_t request)
{
    return UINT64_C(1) << request;
}

static uint64_t multiply_add(uint64_t factor, uint64_t other, uint64_t addend)
{
    return (uint64_t)(((wide)factor * other + addend) % DIGEST_PRIME);
}

/* A trailing zero byte is no part of it. */
static size_t length_of(struct bytes value)
{
    return bytes_is_null(value) ? 0 : strnlen((const char *)value.data, bytes_size(value));
}

/* Returns 0 for a value that was never written. */
static uint64_t digest_of(struct bytes value)
{
    uint64_t digest = 0;
    for (size_t i = 0, length = length_of(value); i < length; i++) {
        digest = multiply_add(digest, DIGEST_BASE, value.data[i]);
    }
    return digest;
}

/* What a digest is multiplied by when this value is appended. */
static uint64_t factor_of(struct bytes value)
{
    uint64_t factor = 1;
    for (size_t i = length_of(value); i > 0; i--) {
        factor = multiply_add(factor, DIGEST_BASE, 0);
    }
    return factor;
}

static uint64_t value_after(uint64_t value, const struct register_request *request)
{
    return request->function == REGISTER_READ     ? value
           : request->function == REGISTER_APPEND ? multiply_add(value, request->factor, request->value)
                                                  : request->value;
}

/* ---- serialisation ---- */

void register_start(struct register_state *state)
{
    memset(state, 0, sizeof *state);
    state->count = 1;
}

void register_write(const struct register_state *state, struct octet_writer *writer)
{
    uint64_t open = 0;
    for (uint32_t i = 0; i < REGISTER_REQUESTS_MAX; i++) {
        open |= state->requests[i].is_open ? bit(i) : 0;
    }
    put_number(writer, open);
    for (uint64_t left = open; left != 0; left &= left - 1) {
        const struct register_request *request = &state->requests[__builtin_ctzll(left)];
        put_octet(writer, request->function);
        put_digest(writer, request->value);
        if (request->function == REGISTER_CAS) {
            put_digest(writer, request->expected);
        } else if (request->function == REGISTER_APPEND) {
            put_digest(writer, request->factor);
        }
    }
    put_number(writer, state->count);
    for (uint32_t i = 0; i < state->count; i++) {
        const struct register_possibility *one = &state->all[i];
        put_digest(writer, one->value);
        put_number(writer, one->happened | one->differed << REGISTER_REQUESTS_MAX);
        for (uint64_t left = one->happened & (bit(REGISTER_NODES_MAX) - 1); left != 0; left &= left - 1) {
            put_digest(writer, one->result[__builtin_ctzll(left)]);
        }
    }
}

void register_read(struct register_state *state, struct octet_reader *reader)
{
    memset(state, 0, sizeof *state);
    for (uint64_t left = get_number(reader); left != 0; left &= left - 1) {
        struct register_request *request = &state->requests[__builtin_ctzll(left)];
        request->is_open = true;
        request->function = *reader->at++;
        request->value = get_digest(reader);
        request->expected = request->function == REGISTER_CAS ? get_digest(reader) : 0;
        request->factor = request->function == REGISTER_APPEND ? get_digest(reader) : 0;
    }
    state->count = (uint32_t)get_number(reader);
    for (uint32_t i = 0; i < state->count; i++) {
        struct register_possibility *one = &state->all[i];
        one->value = get_digest(reader);
        uint64_t bits = get_number(reader);
        one->happened = bits & (bit(REGISTER_REQUESTS_MAX) - 1);
        one->differed = bits >> REGISTER_REQUESTS_MAX;
        for (uint64_t left = one->happened & (bit(REGISTER_NODES_MAX) - 1); left != 0; left &= left - 1) {
            one->result[__builtin_ctzll(left)] = get_digest(reader);
        }
    }
}

/* ---- possibilities
 * ----------------------------------------------------------------------------------------------------- */

/* Keeps the possibilities sorted and unique. */
static void add(struct register_state *state, const struct register_possibility *one)
{
    uint32_t at = 0;
    int order = 1;
    while (at < state->count && (order = memcmp(&state->all[at], one, sizeof *one)) < 0) {
        at++;
    }
    if (at < state->count && order == 0) {
        return;
    }
    if (!list_make_room(state->all, &state->count, REGISTER_POSSIBILITIES_MAX, at, sizeof *one)) {
        state->failed = true;
        return;
    }
    state->all[at] = *one;
}

static bool may_happen(const struct register_possibility *one, const struct register_request *request)
{
    return request->is_open && (request->function != REGISTER_CAS || one->value == request->expected);
}

/* A mismatch changes nothing, so it needs no place in the order: any instant with another value will do. */
static void compare(const struct register_state *state, struct register_possibility *one)
{
    for (uint32_t i = 0; i < REGISTER_NODES_MAX; i++) {
        const struct register_request *request = &state->requests[i];
        one->differed |= request->function == REGISTER_CAS && one->value != request->expected ? bit(i) : 0;
    }
    one->differed &= ~one->happened;
}

/* Adds every possibility that follows from this one once the request has taken effect, or, for a mismatch, has met
 * another value.  Any other open requests may precede that, in any order. */
static void let_happen(struct register_state *into, struct register_possibility one, uint32_t request, bool is_mismatch)
{
    if (((is_mismatch ? one.differed : one.happened) & bit(request)) != 0) {
        add(into, &one);
        return;
    }
    for (uint32_t i = 0; i < REGISTER_REQUESTS_MAX && (one.happened & bit(request)) == 0; i++) {
        const struct register_request *other = &into->requests[i];
        if ((one.happened & bit(i)) == 0 && may_happen(&one, other)) {
            bool is_read = other->function == REGISTER_READ;
            struct register_possibility next = one;
            next.happened |= bit(i);
            next.value = value_after(one.value, other);
            if (i < REGISTER_NODES_MAX) {
                next.result[i] = is_read ? one.value : 0;
            }
            compare(into, &next);
            let_happen(into, next, request, is_mismatch);
        }
    }
}

static void empty(struct register_state *state, struct register_state *old)
{
    *old = *state;
    memset(state->all, 0, sizeof state->all);
    state->count = 0;
}

/* Forgets the request, and keeps only the possibilities in which it happened, or only those in which it did not. */
static void close_request(struct register_state *state, uint32_t request, bool has_happened)
{
    struct register_state old;
    empty(state, &old);
    state->requests[request] = (struct register_request){0};
    for (uint32_t i = 0; i < old.count; i++) {
        struct register_possibility *one = &old.all[i];
        if (((one->happened & bit(request)) != 0) == has_happened) {
            one->happened &= ~bit(request);
            one->differed &= ~bit(request);
            if (request < REGISTER_NODES_MAX) {
                one->result[request] = 0;
            }
            add(state, one);
        }
    }
}

/* ---- what clients do
 * --------------------------------------------------------------------------------------------------- */

struct bytes register_skip_argument(struct bytes arguments)
{
    size_t size = bytes_size(arguments), first = length_of(arguments);
    return first + 1 >= size ? bytes_null() : (struct bytes){arguments.data + first + 1, (int32_t)(size - first - 1)};
}

void register_ask(struct register_state *state, uint32_t node, enum register_function function, struct bytes arguments)
{
    if (node >= REGISTER_NODES_MAX) {
        state->failed = true;
        return;
    }
    struct register_request request = {.is_open = true, .function = (uint8_t)function};
    if (function == REGISTER_CAS) {
        request.expected = digest_of(arguments);
        arguments = register_skip_argument(arguments);
    }
    request.value = function == REGISTER_READ ? 0 : digest_of(arguments);
    request.factor = function == REGISTER_APPEND ? factor_of(arguments) : 0;
    state->requests[node] = request;
    if (function == REGISTER_CAS) {
        struct register_state old;
        empty(state, &old);
        for (uint32_t i = 0; i < old.count; i++) {
            compare(state, &old.all[i]);
            add(state, &old.all[i]);
        }
    }
}

bool register_may_show_write(const struct register_state *state, uint32_t node)
{
    if (node >= REGISTER_NODES_MAX || !state->requests[node].is_open ||
        state->requests[node].function == REGISTER_WRITE || state->requests[node].function == REGISTER_APPEND) {
        return false;
    }
    bool is_written = false;
    for (uint32_t i = 0; i < state->count; i++) {
        is_written = is_written || state->all[i].value != 0;
    }
    for (uint32_t i = 0; i < REGISTER_REQUESTS_MAX; i++) {
        is_written =
            is_written || (i != node && state->requests[i].is_open && state->requests[i].function != REGISTER_READ);
    }
    return is_written;
}

/* Without a possibility, an earlier answer has been blamed. */
static bool is_judged(const struct register_state *state, uint32_t node)
{
    return node < REGISTER_NODES_MAX && state->requests[node].is_open && state->count > 0;
}

bool register_answer(struct register_state *state, uint32_t node, struct bytes value)
{
    if (!is_judged(state, node)) {
        return true;
    }
    uint64_t result = state->requests[node].function == REGISTER_READ ? digest_of(value) : 0;
    struct register_state old;
    empty(state, &old);
    for (uint32_t i = 0; i < old.count; i++) {
        let_happen(state, old.all[i], node, false);
    }
    empty(state, &old);
    for (uint32_t i = 0; i < old.count; i++) {
        if (old.all[i].result[node] == result) {
            add(state, &old.all[i]);
        }
    }
    close_request(state, node, true);
    return state->count > 0 || state->failed;
}

bool register_refuse(struct register_state *state, uint32_t node)
{
    bool was_explained = state->count > 0;
    if (node < REGISTER_NODES_MAX && state->requests[node].is_open) {
        close_request(state, node, false);
    }
    return state->count > 0 || !was_explained || state->failed;
}

bool register_mismatch(struct register_state *state, uint32_t node)
{
    if (!is_judged(state, node)) {
        return true;
    }
    struct register_state old;
    empty(state, &old);
    for (uint32_t i = 0; i < old.count; i++) {
        let_happen(state, old.all[i], node, true);
    }
    close_request(state, node, false);
    return state->count > 0 || state->failed;
}

/* An unanswered read has no effect; an unanswered write becomes a ghost. */
void register_abandon(struct register_state *state, uint32_t node)
{
    if (node >= REGISTER_NODES_MAX || !state->requests[node].is_open) {
        return;
    }
    uint32_t ghost = REGISTER_NODES_MAX;
    while (ghost < REGISTER_REQUESTS_MAX && state->requests[ghost].is_open) {
        ghost++;
    }
    state->failed = state->failed || ghost == REGISTER_REQUESTS_MAX;
    if (state->failed) {
        return;
    }
    struct register_state old;
    bool is_write = state->requests[node].function != REGISTER_READ;
    empty(state, &old);
    state->requests[ghost] = is_write ? old.requests[node] : (struct register_request){0};
    state->requests[node] = (struct register_request){0};
    for (uint32_t i = 0; i < old.count; i++) {
        struct register_possibility *one = &old.all[i];
        bool has_happened = (one->happened & bit(node)) != 0;
        one->happened = (one->happened & ~bit(node)) | (is_write && has_happened ? bit(ghost) : 0);
        one->result[node] = 0;
        one->differed &= ~bit(node);
        add(state, one);
    }
}
