/* transcript.h -- What the nodes of a program did, as one process tells it to another.
 *
 * Two processes run the same simulation.  One runs the program's code and writes its calls down (transcribe.h).  The
 * other never loads that code, and makes the same calls for it (play_back.h).  The reader trusts nothing: whatever a
 * transcript holds, it is the behaviour of some protocol.
 *
 * An entry is its kind and its arguments.  A number has seven bits in each byte, the lowest first.  Bytes follow their
 * count.  An optional value follows the number 1, and the number 0 stands for none.
 */
#ifndef SIM_PLUGIN_REMOTE_TRANSCRIPT_H
#define SIM_PLUGIN_REMOTE_TRANSCRIPT_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

#define TRANSCRIPT_BUFFER_OCTETS 65536U
#define TRANSCRIPT_TEXT_MAX 65536U /* of a list of names, or of the reason for a failure */
#define TRANSCRIPT_OBSERVED_VALUES 7U

enum transcript_entry {
    ENTRY_STEP = 1,  /* seat; the calls follow, and then ENTRY_OUTCOME */
    ENTRY_OUTCOME,   /* flags, the reason if it failed, and the digest of the node's memory if it is explored */
    ENTRY_INVARIANT, /* flags, and the reason if it failed */
    ENTRY_FIELDS,    /* optional JSON */
    ENTRY_RUN_ENDS,

    /* These are the calls of host.h that change anything, with their arguments. */
    ENTRY_SEND,
    ENTRY_ARM,
    ENTRY_DISARM,
    ENTRY_CLOCK,
    ENTRY_RANDOM,
    ENTRY_RARELY,
    ENTRY_ANSWER,
    ENTRY_APPEND,
    ENTRY_SYNC,
    ENTRY_REPLACE,
    ENTRY_OBSERVE,
    ENTRY_BECOME,
    ENTRY_LOG,
    ENTRY_WRITE,
    ENTRY_ZK_OPEN,
    ENTRY_ZK_CLOSE,
    ENTRY_ZK_ASK,
};

enum transcript_flag {
    FLAG_FAILED = 1,
    FLAG_EXITED = 2,
    FLAG_HURRIES = 4, /* contain.h */
    FLAG_CUT_SHORT = 8,
};

/* ---- writing ---- */

void transcript_put_number(GString *out, uint64_t number);
void transcript_put_octets(GString *out, const void *octets, size_t size);
void transcript_put_text(GString *out, const char *text);

/* ---- reading ---- */

struct transcript_reader {
    /* Stores up to `room` further bytes, and returns how many.  0 is the end.  NULL: `at` holds all that there is. */
    size_t (*fill)(void *source, uint8_t *buffer, size_t room);
    void *source;
    const uint8_t *at, *end;
    GString *copy; /* gets all that is taken; NULL: nothing does */
    bool failed;   /* it ended early or held nonsense; from then on numbers are 0 and texts are empty */
    uint8_t buffer[TRANSCRIPT_BUFFER_OCTETS];
};

/* Fails if the number exceeds `most`. */
uint64_t transcript_take_number(struct transcript_reader *reader, uint64_t most);

/* Replaces what `into` holds, and returns its bytes.  Memory grows only with the bytes that really arrive. */
const char *transcript_take_octets(struct transcript_reader *reader, size_t most, GString *into);

#endif
