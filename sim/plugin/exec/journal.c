#include "sim/plugin/exec/journal.h"

#include <string.h>

#include "protocol/base/hash.h"
#include "sim/plugin/exec/supervisor.h"

#define FIRST_OCTETS 1024U
#define JOURNAL_OCTETS_MAX (256U << 20)

#define NOT_DETERMINISTIC                                                                                              \
    "the program is not deterministic: it got this node's inputs again and answered differently. It may use a real "   \
    "clock, its own random numbers, threads, or data that nodes share"

static uint64_t digest_after(uint64_t before, struct bytes lines, uint64_t answer_digest)
{
    return hash_finish(hash_octets(hash_mix(before, answer_digest), lines.data, bytes_size(lines))) | 1U;
}

static void append(struct journal *journal, struct arena *arena, struct bytes lines)
{
    size_t length = journal->length + bytes_size(lines);
    if (length > JOURNAL_OCTETS_MAX) {
        journal->is_too_long = true;
        return;
    }
    if (length > journal->capacity) {
        uint32_t capacity = MAX(FIRST_OCTETS, 1U << g_bit_storage(length - 1));
        char *larger = arena_alloc(arena, capacity);
        if (journal->length > 0) {
            memcpy(larger, journal->lines, journal->length);
            arena_free(arena, journal->lines, journal->capacity);
        }
        journal->lines = larger;
        journal->capacity = capacity;
    }
    memcpy(journal->lines + journal->length, lines.data, bytes_size(lines));
    journal->length = (uint32_t)length;
}

void journal_add(struct journal *journal, const struct plugin *self, struct bytes lines, uint64_t answer_digest)
{
    if (!journal->is_too_long) {
        append(journal, self->node.arena, lines);
    }
    journal->digest = digest_after(journal->digest, lines, answer_digest);
    journal->steps++;
    if (exec_supervisor != NULL) {
        exec_supervisor->note_step(self, journal, lines);
    }
    exec_of(self->config.program)->held[self->config.number] = journal->digest;
}

void journal_replace(struct journal *journal, const struct plugin *self, struct bytes line)
{
    journal->length = 0;
    append(journal, self->node.arena, line);
    journal->digest = digest_after(0, line, 0);
}

/* ---- restoring ---- */

struct cursor {
    const char *at, *end;
};

static struct bytes next_line(const struct exec_line *question, void *self)
{
    struct cursor *cursor = self;
    const char *first = cursor->at;
    const char *end = memchr(first, '\n', (size_t)(cursor->end - first));
    (void)question;
    cursor->at = end == NULL ? first : end + 1;
    return end == NULL ? bytes_null() : (struct bytes){(const uint8_t *)first, (int32_t)(cursor->at - first)};
}

const char *journal_replay(struct exec_program *exec, const struct journal *journal)
{
    struct cursor cursor = {journal->lines, journal->lines + journal->length};
    uint64_t digest = 0;
    while (cursor.at < cursor.end) {
        struct bytes lines = next_line(NULL, &cursor);
        const struct exec_answer *answer = answer_get(exec, lines, next_line, &cursor);
        if (answer->problem != NULL) {
            return NOT_DETERMINISTIC;
        }
        lines.length = (int32_t)(cursor.at - (const char *)lines.data);
        digest = digest_after(digest, lines, answer->digest);
    }
    return digest == journal->digest ? NULL : NOT_DETERMINISTIC;
}

const char *journal_restore(const struct journal *journal, const struct plugin *self)
{
    struct exec_program *exec = exec_of(self->config.program);
    uint64_t *held = &exec->held[self->config.number];
    const char *problem = answer_start(exec);
    if (problem != NULL || journal->digest == 0 || *held == journal->digest) {
        return problem;
    }
    problem = journal->is_too_long   ? "the node has had more than 256 MiB of input, so a new process cannot repeat it"
              : state_is_saved(self) ? state_load(journal, self)
                                     : journal_replay(exec, journal);
    *held = problem == NULL ? journal->digest : 0;
    return problem;
}
