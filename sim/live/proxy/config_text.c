#include "sim/live/proxy/config_text.h"

#include <string.h>

#include "protocol/wire/jute.h"
#include "sim/live/io/live_socket.h"

#define REPLY_HEADER_OCTETS 16U /* xid, zxid, error */
#define STAT_DATA_LENGTH 52U    /* offset in a Stat: 4 * 8 + 3 * 4 + 8 bytes */

/* "host" or "[::1]" and ":port" of the end of a text; false if there is no port. */
static bool split_address(const char *text, char **host, const char **port)
{
    const char *colon = strrchr(text, ':');
    *port = colon == NULL ? text : colon + 1;
    *host = g_strndup(text, colon == NULL ? 0 : (gsize)(colon - text));
    return **port != '\0';
}

static bool is_any(const char *host)
{
    return *host == '\0' || strcmp(host, "0.0.0.0") == 0 || strcmp(host, "[::]") == 0 ||
           strcmp(host, "[0:0:0:0:0:0:0:0]") == 0;
}

/* Finds the server with that host and port, or else the only one with that port. */
static const struct upstream *find_upstream(const struct relays *relays, const char *host, const char *port)
{
    const struct upstream *found = NULL;
    uint32_t alike = 0;
    for (uint32_t i = 0; i < relays->upstream_count; i++) {
        char *its_host;
        const char *its_port;
        split_address(relays->upstream[i].address, &its_host, &its_port);
        bool is_port = strcmp(its_port, port) == 0, is_host = strcmp(its_host, host) == 0;
        g_free(its_host);
        if (is_port && is_host) {
            return &relays->upstream[i];
        }
        alike += is_port;
        found = is_port ? &relays->upstream[i] : found;
    }
    return alike == 1 ? found : NULL;
}

/* "server.2=zk2:2888:3888:participant;0.0.0.0:2181" with another end. */
static void add_line(const struct relays *relays, GString *text, const char *line)
{
    const char *semicolon = strchr(line, ';'), *equals = strchr(line, '=');
    const struct upstream *upstream = NULL;
    if (g_str_has_prefix(line, "server.") && semicolon != NULL && equals != NULL) {
        char *host;
        const char *port;
        split_address(semicolon + 1, &host, &port);
        if (is_any(host)) {
            const char *end = equals[1] == '[' ? strchr(equals, ']') : strchr(equals, ':');
            g_free(host);
            host = g_strndup(equals + 1, end == NULL ? 0 : (gsize)(end - equals - 1 + (*end == ']')));
        }
        upstream = find_upstream(relays, host, port);
        g_free(host);
    }
    if (upstream == NULL) {
        g_string_append(text, line);
        return;
    }
    g_string_append_len(text, line, semicolon + 1 - line);
    live_socket_add_address(text, relays->address, live_socket_port(upstream->socket));
}

static GString *replace_text(const struct relays *relays, struct bytes data)
{
    char *old = g_strndup((const char *)data.data, bytes_size(data));
    char **lines = g_strsplit(old, "\n", -1);
    GString *text = g_string_new(NULL);
    for (char **line = lines; *line != NULL; line++) {
        g_string_append(text, line == lines ? "" : "\n");
        add_line(relays, text, *line);
    }
    g_strfreev(lines);
    g_free(old);
    return text;
}

static void add_int32(GByteArray *octets, guint32 value)
{
    guint32 ordered = GUINT32_TO_BE(value);
    g_byte_array_append(octets, (const guint8 *)&ordered, sizeof ordered);
}

GByteArray *config_text_replace(const struct relays *relays, struct bytes frame)
{
    struct jute_reader reader = jute_reader_of_bytes(frame);
    jute_read_int32(&reader);
    jute_read_int64(&reader);
    int32_t error = jute_read_int32(&reader);
    struct bytes data = jute_read_bytes(&reader), stat = jute_read_rest(&reader);
    if (reader.failed || error != 0 || bytes_size(stat) < STAT_DATA_LENGTH + 4) {
        return NULL;
    }
    GString *text = replace_text(relays, data);
    GByteArray *octets = g_byte_array_new();
    add_int32(octets, (guint32)(REPLY_HEADER_OCTETS + 4 + text->len + bytes_size(stat)));
    g_byte_array_append(octets, frame.data, REPLY_HEADER_OCTETS);
    add_int32(octets, (guint32)text->len);
    g_byte_array_append(octets, (const guint8 *)text->str, (guint)text->len);
    g_byte_array_append(octets, stat.data, STAT_DATA_LENGTH);
    add_int32(octets, (guint32)text->len);
    g_byte_array_append(octets, stat.data + STAT_DATA_LENGTH + 4, (guint)(bytes_size(stat) - STAT_DATA_LENGTH - 4));
    g_string_free(text, TRUE);
    return octets;
}
