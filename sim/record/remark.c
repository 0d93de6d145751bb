#include "sim/record/remark.h"

#include <string.h>

#include "protocol/base/text.h"
#include "protocol/wire/jute.h"

#define PIECE_OCTETS 32U
#define REMARK_MAX 1024U
#define QUOTED_MAX 80U

void remark_add(struct record *record, guint about, enum remark_part part, const char *text)
{
    int32_t node = g_array_index(record->observations, struct observation_row, about).node;
    int64_t now_ns = g_array_index(record->observations, struct observation_row, record->observations->len - 1).time_ns;
    size_t length = text_boundary(bytes_of(text), MIN(strlen(text), REMARK_MAX));
    for (size_t start = 0; start < length; start += PIECE_OCTETS) {
        struct observation piece = {OBSERVE_REMARK, .remark = {.about = (int64_t)about + 1, .part = part}};
        for (size_t i = 0; i < PIECE_OCTETS && start + i < length; i++) {
            piece.value[OBSERVATION_INDEX(remark.text) + i / 8] |=
                (int64_t)((uint64_t)(guchar)text[start + i] << i % 8 * 8);
        }
        record_observe(record, (uint32_t)node, now_ns, &piece);
    }
}

static void add_numbers(struct record *record, uint32_t node, int64_t now_ns, enum remark_part part,
                        const int64_t numbers[PIECE_OCTETS / sizeof(int64_t)])
{
    struct observation said = {OBSERVE_REMARK, .remark = {.part = part}};
    memcpy(&said.value[OBSERVATION_INDEX(remark.text)], numbers, PIECE_OCTETS);
    record_observe(record, node, now_ns, &said);
}

void remark_add_long_frame(struct record *record, uint32_t client, int64_t now_ns, struct long_frame frame)
{
    add_numbers(record, client, now_ns, REMARK_LONG_FRAME, (int64_t[]){frame.is_reply, frame.octets, frame.limit, 0});
}

bool remark_read_long_frame(const struct observation_row *row, struct long_frame *frame)
{
    const int64_t *numbers = &row->value[OBSERVATION_INDEX(remark.text)];
    *frame = (struct long_frame){numbers[0] != 0, (uint32_t)numbers[1], (uint32_t)numbers[2]};
    return row->type == OBSERVE_REMARK && row->remark.part == REMARK_LONG_FRAME;
}

void remark_add_long_txn(struct record *record, uint32_t learner, int64_t now_ns, struct long_txn txn)
{
    add_numbers(record, learner, now_ns, REMARK_LONG_TXN, (int64_t[]){txn.zxid, txn.octets, txn.limit, 0});
}

bool remark_read_long_txn(const struct observation_row *row, struct long_txn *txn)
{
    const int64_t *numbers = &row->value[OBSERVATION_INDEX(remark.text)];
    *txn = (struct long_txn){numbers[0], (uint32_t)numbers[1], (uint32_t)numbers[2]};
    return row->type == OBSERVE_REMARK && row->remark.part == REMARK_LONG_TXN;
}

void remark_add_backoff(struct record *record, uint32_t sender, int64_t now_ns, struct backoff backoff)
{
    add_numbers(record, sender, now_ns, REMARK_BACKOFF,
                (int64_t[]){backoff.peer, backoff.channel, backoff.until_ns,
                            backoff.has_dialed + 2 * backoff.is_opening + 4 * backoff.is_of_loss});
}

bool remark_read_backoff(const struct observation_row *row, struct backoff *backoff)
{
    const int64_t *numbers = &row->value[OBSERVATION_INDEX(remark.text)];
    *backoff = (struct backoff){
        numbers[0], numbers[1], numbers[2], (numbers[3] & 1) != 0, (numbers[3] & 2) != 0, (numbers[3] & 4) != 0};
    return row->type == OBSERVE_REMARK && row->remark.part == REMARK_BACKOFF;
}

void remark_add_withdrawal(struct record *record, uint32_t node, int64_t operation)
{
    add_numbers(record, node, record->run.simulated_ns, REMARK_WITHDRAWAL, (int64_t[]){operation + 1, 0, 0, 0});
}

const struct operation_row *remark_read_withdrawal(const struct record *record, const struct observation_row *row)
{
    int64_t id = row->value[OBSERVATION_INDEX(remark.text)];
    bool is_one = row->type == OBSERVE_REMARK && row->remark.part == REMARK_WITHDRAWAL;
    return is_one && id >= 1 && id <= record->operations->len ? record_operation_at(record, id - 1) : NULL;
}

GString *remark_find(const struct record *record, guint about, enum remark_part part)
{
    GString *text = NULL;
    for (guint row = about + 1; row < record->observations->len; row++) {
        const struct observation *piece = &g_array_index(record->observations, struct observation_row, row).observation;
        if (piece->type != OBSERVE_REMARK && text != NULL) { /* the pieces follow each other */
            break;
        }
        if (piece->type != OBSERVE_REMARK || piece->remark.about != (int64_t)about + 1 || piece->remark.part != part) {
            continue;
        }
        text = text == NULL ? g_string_new(NULL) : text;
        for (size_t i = 0; i < PIECE_OCTETS && text->len < REMARK_MAX; i++) {
            char letter = (char)((uint64_t)piece->value[OBSERVATION_INDEX(remark.text) + i / 8] >> i % 8 * 8 & 0xff);
            if (letter != '\0') {
                g_string_append_c(text, letter);
            }
        }
    }
    for (size_t i = 0; text != NULL && i < text->len;) {
        size_t length = text_letter_length((struct bytes){(const uint8_t *)text->str, (int32_t)text->len}, i);
        if (length == 0 && !g_ascii_isprint(text->str[i])) {
            text->str[i] = '?';
        }
        i += MAX(length, 1);
    }
    return text;
}

void remark_quote(GString *out, struct bytes octets, struct bytes other)
{
    size_t length = bytes_size(octets), same = 0;
    while (same < length && same < bytes_size(other) && octets.data[same] == other.data[same]) {
        same++;
    }
    size_t start = same > QUOTED_MAX * 3 / 4 ? text_boundary(octets, same - QUOTED_MAX / 2) : 0;
    size_t end = text_boundary(octets, MIN(length, start + QUOTED_MAX));
    g_string_append(out, start > 0 ? "...\"" : "\"");
    for (size_t i = start; i < end; i++) {
        char letter = (char)octets.data[i];
        size_t wide = text_letter_length(octets, i);
        if (wide > 0) {
            g_string_append_len(out, (const char *)octets.data + i, (gssize)wide);
            i += wide - 1;
        } else if (letter == '\n' || letter == '"' || letter == '\\') {
            g_string_append_printf(out, "\\%c", letter == '\n' ? 'n' : letter);
        } else if (g_ascii_isprint(letter)) {
            g_string_append_c(out, letter);
        } else {
            g_string_append_printf(out, "\\x%02x", octets.data[i]);
        }
    }
    g_string_append(out, end < length ? "\"..." : "\"");
    if (start > 0 || end < length) {
        g_string_append_printf(out, " (%zu bytes)", length);
    }
}
