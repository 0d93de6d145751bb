/* server-conformance, of reconfigurations: which servers an ensemble has after each of them, against what /zookeeper/config and the answers say.
 *
 * A configuration is told by lines such as "server.4=10.0.0.4:2888:3888:participant;2181", "group.1=1:2" and "version=100000002", the zxid that made
 * it.  The first one was made by nobody, and is learned from whoever saw it.  Where clients listen is not compared, nor are weights of 1.
 */
#include <stdlib.h>
#include <string.h>

#include "checker/history/explain.h"
#include "checker/history/matching.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"

struct ensemble {
    zxid_t version;
    GHashTable *lines; /* "server.4" -> the rest; NULL: nobody knows */
};

struct ensembles {
    struct history *history;
    GArray *known; /* struct ensemble, by version; the first one has the version 0 */
};

/* ---- texts ---------------------------------------------------------------------------------------------------------- */

static int compare_strings(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

/* "5:1" as "1:5" */
static char *sort_group(const char *members)
{
    char **all = g_strsplit(members, ":", -1);
    qsort(all, g_strv_length(all), sizeof *all, compare_strings);
    char *sorted = g_strjoinv(":", all);
    g_strfreev(all);
    return sorted;
}

static void add_lines(GHashTable *lines, const char *text)
{
    char **all = g_strsplit_set(text, "\n,", -1);
    for (char **line = all; *line != NULL; line++) {
        char **sides = g_strsplit(*line, "=", 2);
        if (sides[0] != NULL && sides[1] != NULL && strcmp(sides[0], "version") != 0) {
            sides[1][strcspn(sides[1], ";")] = '\0';
            if (g_str_has_prefix(sides[0], "weight.") && strcmp(sides[1], "1") == 0) {
                g_hash_table_remove(lines, sides[0]);
            } else {
                bool is_group = g_str_has_prefix(sides[0], "group.");
                g_hash_table_replace(lines, g_strdup(sides[0]), is_group ? sort_group(sides[1]) : g_strdup(sides[1]));
            }
        }
        g_strfreev(sides);
    }
    g_strfreev(all);
}

static GHashTable *new_lines(const char *text)
{
    GHashTable *lines = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    add_lines(lines, text);
    return lines;
}

static bool are_same(GHashTable *a, GHashTable *b)
{
    GHashTableIter iter;
    gpointer key, value;
    g_hash_table_iter_init(&iter, a);
    while (g_hash_table_iter_next(&iter, &key, &value)) {
        if (g_strcmp0(g_hash_table_lookup(b, key), value) != 0) {
            return false;
        }
    }
    return g_hash_table_size(a) == g_hash_table_size(b);
}

static zxid_t version_in(const char *text)
{
    const char *at = strstr(text, "version=");
    return at == NULL ? 0 : (zxid_t)g_ascii_strtoull(at + strlen("version="), NULL, 16);
}

/* ---- what reconfigurations make -------------------------------------------------------------------------------------- */

static void remove_servers(GHashTable *lines, const char *numbers)
{
    char **all = g_strsplit(numbers, ",", -1);
    for (char **number = all; *number != NULL; number++) {
        char *name = g_strconcat("server.", *number, NULL);
        g_hash_table_remove(lines, name);
        g_free(name);
    }
    g_strfreev(all);
}

static GHashTable *copy_lines(GHashTable *from)
{
    GHashTable *lines = new_lines("");
    GHashTableIter iter;
    gpointer key, value;
    g_hash_table_iter_init(&iter, from);
    while (g_hash_table_iter_next(&iter, &key, &value)) {
        g_hash_table_insert(lines, g_strdup(key), g_strdup(value));
    }
    return lines;
}

/* The request as the record has it: "leaving=1,2", "joining=server.4=..." and "members=server.1=...", each on its line. */
static GHashTable *apply(GHashTable *before, const char *request)
{
    if (g_str_has_prefix(request, "members=")) {
        return new_lines(request + strlen("members="));
    }
    GHashTable *lines = before == NULL ? NULL : copy_lines(before);
    char **orders = g_strsplit(request, "\n", -1);
    for (char **order = orders; lines != NULL && *order != NULL; order++) {
        if (g_str_has_prefix(*order, "leaving=")) {
            remove_servers(lines, *order + strlen("leaving="));
        } else if (g_str_has_prefix(*order, "joining=")) {
            add_lines(lines, *order + strlen("joining="));
        }
    }
    g_strfreev(orders);
    return lines;
}

struct reconfiguration {
    zxid_t version;
    int32_t operation; /* that asked for it, or NO_INDEX */
};

static int compare_versions(const void *a, const void *b)
{
    zxid_t left = ((const struct reconfiguration *)a)->version, right = ((const struct reconfiguration *)b)->version;
    return (left > right) - (left < right);
}

static bool is_among(const GArray *reconfigurations, zxid_t version)
{
    for (guint i = 0; i < reconfigurations->len; i++) {
        if (g_array_index(reconfigurations, struct reconfiguration, i).version == version) {
            return true;
        }
    }
    return false;
}

static int32_t operation_of_proposal(const struct history *history, zxid_t zxid)
{
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_PROPOSED), ANY_NODE, ANY_TIME) {
        if (row->proposed.zxid == zxid) {
            int32_t index = history_request_of(history, row);
            return index != NO_INDEX && operation_at(history, index)->opcode == OP_RECONFIG ? index : NO_INDEX;
        }
    }
    return NO_INDEX;
}

/* A leader writes down what it proposes.  If it comes back without the transaction and leads again, it puts that into force all the same. */
static void gather_taken_over(const struct history *history, GArray *reconfigurations)
{
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_MEMBERSHIP), ANY_NODE, ANY_TIME) {
        zxid_t version = row->membership.version;
        if (zxid_counter(version) != 0 && !is_among(reconfigurations, version)) {
            struct reconfiguration taken = {version, operation_of_proposal(history, version)};
            g_array_append_val(reconfigurations, taken);
        }
    }
}

static GArray *gather_reconfigurations(const struct history *history)
{
    GArray *all = g_array_new(FALSE, FALSE, sizeof(struct reconfiguration));
    for (size_t i = 0; i < history->changes->len; i++) {
        const struct change *change = change_at(history, i);
        if (change->type == OP_RECONFIG && !change->alternate) {
            struct reconfiguration made = {change->zxid, change->operation};
            g_array_append_val(all, made);
        }
    }
    gather_taken_over(history, all);
    g_array_sort(all, compare_versions);
    return all;
}

static void follow_reconfigurations(struct ensembles *self)
{
    GArray *all = gather_reconfigurations(self->history);
    for (guint i = 0; i < all->len; i++) {
        const struct reconfiguration *made = &g_array_index(all, struct reconfiguration, i);
        struct ensemble next = {.version = made->version};
        if (made->operation != NO_INDEX) {
            char *request = record_copy(self->history->record, operation_at(self->history, made->operation)->data);
            GHashTable *before = g_array_index(self->known, struct ensemble, self->known->len - 1).lines;
            next.lines = *request == '\0' ? NULL : apply(before, request);
            g_free(request);
        }
        g_array_append_val(self->known, next);
    }
    g_array_free(all, TRUE);
}

/* ---- what clients see ------------------------------------------------------------------------------------------------ */

static bool shows_ensemble(const struct history *history, const struct operation_row *row)
{
    struct bytes path = record_octets(history->record, row->path);
    bool is_read = row->opcode == OP_GET_DATA && bytes_equal(path, bytes_of("/zookeeper/config"));
    return (is_read || row->opcode == OP_RECONFIG) && row->outcome == OUTCOME_OK && row->result_data.length > 0 &&
           !history_is_read_only(history, row->session);
}

/* The newest one that had been made by then. */
static const struct ensemble *ensemble_at(const struct ensembles *self, zxid_t zxid)
{
    guint low = 0, high = self->known->len; /* the first one has the version 0 */
    while (high - low > 1) {
        guint middle = low + (high - low) / 2;
        if (g_array_index(self->known, struct ensemble, middle).version > zxid) {
            high = middle;
        } else {
            low = middle;
        }
    }
    return &g_array_index(self->known, struct ensemble, low);
}

static void report(struct history *history, guint operation, const char *text, const struct ensemble *wanted)
{
    struct report *report = &history->reports[GUARANTEE_SERVER_CONFORMANCE];
    if (report_violation(report, "wrong-ensemble")) {
        finding_summary(report->finding, "A client saw another ensemble than the reconfigurations made.");
        finding_operation(report->finding, operation);
        finding_allowed(report->finding, "what transaction %s made, or later ones",
                        finding_zxid(report->finding, wanted->version));
        finding_seen(report->finding, "%s", text);
    }
}

/* The first configuration has the version of the epoch that found it, and 0 only where there is no reconfiguration. */
static void judge(struct ensembles *self, guint operation)
{
    const struct operation_row *row = operation_at(self->history, operation);
    char *text = record_copy(self->history->record, row->result_data);
    zxid_t version = version_in(text);
    const struct ensemble *seen = ensemble_at(self, version), *least = ensemble_at(self, row->zxid);
    bool is_first = seen->version == 0;
    bool is_version = is_first ? version != 0 && zxid_counter(version) == 0 : seen->version == version;
    GHashTable *lines = new_lines(text);
    bool is_right =
        is_version && seen->version >= least->version && (seen->lines == NULL || are_same(lines, seen->lines));
    self->history->reports[GUARANTEE_SERVER_CONFORMANCE].checked++;
    if (!is_right) {
        report(self->history, operation, text, least);
    }
    g_hash_table_destroy(lines);
    g_free(text);
}

/* False: no client has seen any. */
static bool learn_first(struct ensembles *self)
{
    struct ensemble first = {0};
    bool is_seen = false;
    for (guint i = 0; i < self->history->record->operations->len && first.lines == NULL; i++) {
        const struct operation_row *row = operation_at(self->history, i);
        if (shows_ensemble(self->history, row)) {
            char *text = record_copy(self->history->record, row->result_data);
            first.lines = zxid_counter(version_in(text)) == 0 ? new_lines(text) : NULL;
            is_seen = true;
            g_free(text);
        }
    }
    g_array_append_val(self->known, first);
    return is_seen;
}

void pass_ensembles(struct history *history)
{
    const struct run_info *run = &history->record->run;
    struct ensembles self = {history, g_array_new(FALSE, FALSE, sizeof(struct ensemble))};
    if (learn_first(&self)) {
        follow_reconfigurations(&self);
    }
    bool is_judged = self.known->len > 1 && run->digest != 0 && run->inherited_zxid == 0;
    for (guint i = 0; i < history->record->operations->len && is_judged; i++) {
        if (shows_ensemble(history, operation_at(history, i))) {
            judge(&self, i);
        }
    }
    for (guint i = 0; i < self.known->len; i++) {
        g_clear_pointer(&g_array_index(self.known, struct ensemble, i).lines, g_hash_table_destroy);
    }
    g_array_free(self.known, TRUE);
}
