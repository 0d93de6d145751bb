/* message.h -- What is said on a channel, read off the octets as sent: for triggers, explorations, schedules and drawings.
 *
 *   client channel     connect, notification, ping, reply, and requests by their operation: create, setData ... (wire/language.c)
 *   quorum channel     PROPOSAL COMMIT NEWLEADER ... (wire/language.c)
 *   election channel   vote (wire/language.c)
 *   commit channel     can-commit vote precommit ... (commit/commit_message.h)
 *   heartbeat channel  heartbeat (recipes/strawman.h)
 *   plug-in channel      what its protocol calls it: the octets begin with that, and a zero octet
 *
 * The same names as in v_messages of the record's file.
 */
#ifndef PROTOCOL_MESSAGE_H
#define PROTOCOL_MESSAGE_H

#include "protocol/base/text.h"
#include "protocol/vocabulary.h"

/* The language of a channel: a constant beside the messages that it tells apart.  What may be NULL says so. */
/* What ties a message to a transaction and to a call; 0: nothing does. */
struct message_numbers {
    int64_t zxid;
    int32_t xid;
};

struct language {
    /* NULL for what cannot be read. */
    const char *(*name)(bool from_server, struct bytes octets);

    /* The names there are: by number, with gaps, up to `type_max`, and those without a number, NULL after the last.  Either may be NULL. */
    const char *(*type_name)(int32_t type);
    int32_t type_max;
    const char *const *words;

    const char *chatter; /* what is said all the time, and few want to see; may be NULL */
    const char *unnamed; /* what octets are that cannot be read; may be NULL */

    enum move_class class;
    enum move_class (*class_of)(struct bytes octets); /* NULL: all are of `class` */

    void (*describe)(struct text_builder *text, bool from_server, struct bytes octets); /* NULL: nobody here can */
    struct message_numbers (*numbers)(bool from_server, struct bytes octets);           /* NULL: it has none */
};

const struct language *channel_language(enum channel channel);

bool client_message_is_handshake(struct bytes octets); /* a connect request, or its response */
bool quorum_message_is_commit(struct bytes octets);

/* Returns false for the first message of a connection, which only says who dials. */
struct notification;
bool election_message_read(struct bytes octets, struct notification *vote);

enum move_class message_class(enum channel channel, struct bytes octets);

/* Never NULL; "?" for what cannot be read. */
const char *message_name(enum channel channel, bool from_server, struct bytes octets);

/* Every name there is, by index; NULL after the last.  In the form for suggestions: `self` is not used. */
const char *message_names(const void *self, size_t index);

#endif
