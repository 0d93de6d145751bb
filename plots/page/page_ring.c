#include "plots/page/page_ring.h"

#include <string.h>

char *page_role_of(const struct record *record, guint node)
{
    char *name = node_name_of(record, (int32_t)node);
    char *dash = strrchr(name, '-');
    if (dash != NULL && g_ascii_isdigit(dash[1])) {
        *dash = '\0';
    }
    return name;
}

static bool has_servers(const struct record *record)
{
    for (guint node = 0; node < record->nodes->len; node++) {
        if (record_node_at(record, node)->is_server) {
            return true;
        }
    }
    return false;
}

/* Whether the other nodes send messages to each other, and none to ZooKeeper's servers. */
static bool servers_stand_by(const struct record *record)
{
    bool talk = false;
    for (guint i = 0; i < record->messages->len; i++) {
        const struct message_row *message = &g_array_index(record->messages, struct message_row, i);
        if (!record_node_at(record, (guint)message->from)->is_server && message->from != message->to) {
            if (record_node_at(record, (guint)message->to)->is_server) {
                return false;
            }
            talk = true;
        }
    }
    return talk;
}

void page_add_places(struct page_data *data)
{
    const struct record *record = data->record;
    bool is_zookeeper = has_servers(record);
    bool stand_by = is_zookeeper && servers_stand_by(record);
    page_begin_array(data, "places");
    for (guint node = 0; node < record->nodes->len; node++) {
        g_autofree char *role = page_role_of(record, node);
        if (record_node_at(record, node)->is_server) {
            page_add_number(data, stand_by ? PAGE_PLACE_NONE : PAGE_PLACE_RING);
        } else {
            bool is_client = is_zookeeper ? !stand_by : strcmp(role, "client") == 0;
            page_add_number(data, is_client ? PAGE_PLACE_OUTSIDE : PAGE_PLACE_RING);
        }
    }
    page_end_array(data);
    g_string_append_printf(data->json, ",\"hasViolation\":%s", data->violation != NULL ? "true" : "false");
}
