#include "plots/page/page_subjects.h"

#include "protocol/node.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/packet.h"

#define ANONYMOUS 0x40000000 /* in the place of a session's number: the client of a request that was never answered */

_Static_assert(sizeof(gpointer) == sizeof(uint64_t), "keys are kept in the place of pointers");

struct subject {
    guint zxid, session, paths; /* texts */
};

struct page_subjects {
    struct page_data *data;
    GHashTable *sessions;     /* their numbers, from 1 */
    GArray *session_ids;      /* int64_t, by number */
    GHashTable *operations;   /* by request: index + 1 */
    GHashTable *calls;        /* by client and xid: index + 1 of the last one so far */
    GHashTable *zxids;        /* by request: the transaction that it became */
    GHashTable *requests;     /* by zxid */
    GHashTable *numbers;      /* by request: of the subject */
    GArray *subjects;         /* struct subject; the first is none */
    guint operations_invoked; /* so many are in `calls` */
};

static gpointer key_of(int64_t value)
{
    return GSIZE_TO_POINTER((gsize)value);
}

static int64_t find(GHashTable *table, int64_t key)
{
    return (int64_t)GPOINTER_TO_SIZE(g_hash_table_lookup(table, key_of(key)));
}

static void put(GHashTable *table, int64_t key, int64_t value)
{
    g_hash_table_insert(table, key_of(key), key_of(value));
}

static const struct operation_row *operation_at(const struct page_subjects *subjects, int64_t index)
{
    return &g_array_index(subjects->data->record->operations, struct operation_row, (guint)index);
}

static int64_t pair(int64_t high, int32_t low)
{
    return (int64_t)((uint64_t)high << 32 | (uint32_t)low);
}

/* One number for session and xid. */
static int64_t request_of(struct page_subjects *subjects, int64_t session, int32_t xid)
{
    int64_t number = find(subjects->sessions, session);
    if (number == 0) {
        number = subjects->session_ids->len;
        g_array_append_val(subjects->session_ids, session);
        put(subjects->sessions, session, number);
    }
    return pair(number, xid);
}

static int64_t request_of_operation(struct page_subjects *subjects, const struct operation_row *operation)
{
    return operation->session != 0 ? request_of(subjects, operation->session, operation->xid)
                                   : pair(ANONYMOUS | operation->client, operation->xid);
}

struct page_subjects *page_subjects_new(struct page_data *data)
{
    struct page_subjects *subjects = g_new0(struct page_subjects, 1);
    GHashTable **const tables[] = {&subjects->sessions, &subjects->operations, &subjects->calls,
                                   &subjects->zxids,    &subjects->requests,   &subjects->numbers};
    const struct record *record = data->record;
    subjects->data = data;
    for (size_t i = 0; i < G_N_ELEMENTS(tables); i++) {
        *tables[i] = g_hash_table_new(NULL, NULL);
    }
    subjects->subjects = g_array_new(FALSE, TRUE, sizeof(struct subject));
    subjects->session_ids = g_array_new(FALSE, TRUE, sizeof(int64_t));
    g_array_set_size(subjects->subjects, 1);
    g_array_set_size(subjects->session_ids, 1);
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *operation = operation_at(subjects, i);
        if (operation->parent == 0 && operation->xid != 0) {
            put(subjects->operations, request_of_operation(subjects, operation), (int64_t)i + 1);
        }
    }
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation *said = &g_array_index(record->observations, struct observation_row, i).observation;
        if (said->type == OBSERVE_PROPOSED || said->type == OBSERVE_DELIVERED) {
            int64_t request = request_of(subjects, said->any_transaction.session, (int32_t)said->any_transaction.cxid);
            put(subjects->requests, said->any_transaction.zxid, request);
            put(subjects->zxids, request, said->any_transaction.zxid);
        }
    }
    return subjects;
}

void page_subjects_free(struct page_subjects *subjects)
{
    GHashTable *const tables[] = {subjects->sessions, subjects->operations, subjects->calls,
                                  subjects->zxids,    subjects->requests,   subjects->numbers};
    for (size_t i = 0; i < G_N_ELEMENTS(tables); i++) {
        g_hash_table_destroy(tables[i]);
    }
    g_array_free(subjects->session_ids, TRUE);
    g_array_free(subjects->subjects, TRUE);
    g_free(subjects);
}

/* Those of the parts of a multi, which follow it. */
static guint paths_of(struct page_subjects *subjects, int64_t index)
{
    const struct record *record = subjects->data->record;
    GString *paths = g_string_new(NULL);
    for (int64_t i = index; i < record->operations->len; i++) {
        const struct operation_row *operation = operation_at(subjects, i);
        if (i != index && operation->parent != index + 1) {
            break;
        }
        bool is_made = operation->result_path.length > 0; /* with its sequence number */
        char *path = record_copy(record, is_made ? operation->result_path : operation->path);
        g_string_append_printf(paths, "%s%s", paths->len > 0 && *path != '\0' ? "\n" : "", path);
        g_free(path);
    }
    guint text = page_text(subjects->data, paths->str);
    g_string_free(paths, TRUE);
    return text;
}

static guint hexadecimal(struct page_subjects *subjects, int64_t value)
{
    return value == 0 ? 0 : page_text_printf(subjects->data, "0x%" G_GINT64_MODIFIER "x", (uint64_t)value);
}

static guint subject_of_request(struct page_subjects *subjects, int64_t request)
{
    int64_t number = find(subjects->numbers, request);
    if (number == 0) {
        guint session = (guint)((uint64_t)request >> 32);
        int64_t operation = find(subjects->operations, request);
        struct subject subject = {
            .zxid = hexadecimal(subjects, find(subjects->zxids, request)),
            .session = session >= ANONYMOUS
                           ? 0
                           : hexadecimal(subjects, g_array_index(subjects->session_ids, int64_t, session)),
            .paths = operation == 0 ? 0 : paths_of(subjects, operation - 1),
        };
        number = subjects->subjects->len;
        g_array_append_val(subjects->subjects, subject);
        put(subjects->numbers, request, number);
    }
    return (guint)number;
}

guint page_subject_of_operation(struct page_subjects *subjects, const struct operation_row *operation)
{
    return operation->xid == 0 ? 0 : subject_of_request(subjects, request_of_operation(subjects, operation));
}

guint page_subject_of_zxid(struct page_subjects *subjects, int64_t zxid)
{
    int64_t request = find(subjects->requests, zxid);
    return request == 0 ? 0 : subject_of_request(subjects, request);
}

/* Every client frame has its xid behind its length; those below 1 are no requests of the application. */
static guint of_client_message(struct page_subjects *subjects, const struct message_row *message, struct bytes octets,
                               const struct operation_row **operation)
{
    const struct record *record = subjects->data->record;
    bool from_server = g_array_index(record->nodes, struct node_row, (guint)message->from).is_server;
    int32_t client = from_server ? message->to : message->from;
    for (; subjects->operations_invoked < record->operations->len; subjects->operations_invoked++) {
        const struct operation_row *next = operation_at(subjects, subjects->operations_invoked);
        if (next->invoked_seq > message->seq) {
            break;
        }
        if (next->parent == 0 && next->xid != 0) {
            put(subjects->calls, pair(next->client, next->xid), (int64_t)subjects->operations_invoked + 1);
        }
    }
    int32_t xid = octets.length < 8 ? 0 : (int32_t)jute_load32(octets.data + 4);
    int64_t found = xid <= 0 ? 0 : find(subjects->calls, pair(client, xid));
    if (found == 0) {
        return 0;
    }
    *operation = operation_at(subjects, found - 1);
    return page_subject_of_operation(subjects, *operation);
}

static guint of_quorum_message(struct page_subjects *subjects, struct bytes octets)
{
    struct quorum_packet packet = {0};
    struct forwarded_request request;
    size_t consumed;
    if (packet_find(octets.data, bytes_size(octets), INT32_MAX, &packet, &consumed) != DECODE_COMPLETE) {
        return 0;
    }
    if (packet.type != PACKET_REQUEST) {
        return page_subject_of_zxid(subjects, packet.zxid);
    }
    return forwarded_request_read(packet.data, &request)
               ? subject_of_request(subjects, request_of(subjects, request.session, request.cxid))
               : 0;
}

guint page_subject_of_message(struct page_subjects *subjects, const struct message_row *message,
                              const struct operation_row **operation)
{
    struct bytes octets = record_octets(subjects->data->record, message->octets);
    *operation = NULL;
    if (message->channel == CHANNEL_CLIENT) {
        return of_client_message(subjects, message, octets, operation);
    }
    return message->channel == CHANNEL_QUORUM ? of_quorum_message(subjects, octets) : 0;
}

void page_add_subjects(struct page_subjects *subjects)
{
    page_begin_array(subjects->data, "subjects");
    for (guint i = 0; i < subjects->subjects->len; i++) {
        const struct subject *subject = &g_array_index(subjects->subjects, struct subject, i);
        page_add_text(subjects->data, subject->zxid);
        page_add_text(subjects->data, subject->session);
        page_add_text(subjects->data, subject->paths);
    }
    page_end_array(subjects->data);
}
