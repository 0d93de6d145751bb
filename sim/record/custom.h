/* custom.h -- What visitors expect of a server (sim/conformance/): the customs of ZooKeeper that no simulated client depends on.
 *
 * X(custom, what kind of value it is about, what a server does).  Histories store the numbers: a new one comes last.
 */
#ifndef SIM_RECORD_CUSTOM_H
#define SIM_RECORD_CUSTOM_H

enum custom_value {
    CUSTOM_IS_NUMBER,
    CUSTOM_IS_TRUTH,
    CUSTOM_IS_ERROR,  /* of wire/op.h; CONNECTIONLOSS: the server hung up; OPERATIONTIMEOUT: it said nothing */
    CUSTOM_IS_EXIT,   /* enum exit_reason */
    CUSTOM_IS_DIGEST, /* of a text or a list */
};

#define CUSTOMS(X)                                                                                                     \
    X(CUSTOM_ORDINARY, ERROR, "carries out an ordinary request")                                                       \
    X(CUSTOM_FORM, TRUTH, "gives each answer the xid of its request and exactly the octets of its record")             \
    X(CUSTOM_TIDY, NUMBER, "keeps no octets of memory that belong to nothing")                                         \
    X(CUSTOM_STAYS, EXIT, "does not end itself without a reason")                                                      \
    X(CUSTOM_TIMEOUT, NUMBER, "grants the session timeout asked for, within minSessionTimeout and maxSessionTimeout")  \
    X(CUSTOM_GREETING, TRUTH, "answers a handshake in its form, with its own number in the session's id")              \
    X(CUSTOM_PASSWORD, TRUTH, "resumes a session with its password and no other, and ends its old connection")         \
    X(CUSTOM_EXPIRY, TRUTH, "keeps a silent session until the first tick after its timeout")                           \
    X(CUSTOM_SILENCE, TRUTH, "hangs up on a connection that has asked for no session after 10 to 20 s")                \
    X(CUSTOM_CROWD, NUMBER, "takes maxClientCnxns connections from a host, and counts those it turns away")            \
    X(CUSTOM_BAD_HANDSHAKE, ERROR, "hangs up on a handshake that is cut short or has seen a later zxid")               \
    X(CUSTOM_CUT_REQUEST, ERROR, "refuses a request that is cut short, and ignores octets behind a whole one")         \
    X(CUSTOM_ODD_REQUEST, ERROR, "answers a request that makes no sense with the error that Apache's servers give")    \
    X(CUSTOM_HANGS_UP, TRUTH, "hangs up after an unknown operation, a failed proof and a frame that cannot be read")   \
    X(CUSTOM_PROOF, ERROR, "believes digests, addresses, certificates and what SASL has proved, and nothing else")     \
    X(CUSTOM_WHO, DIGEST, "tells a client its address and each identity that it has proved, once")                     \
    X(CUSTOM_ADMISSION, ERROR, "lets in those whom an ACL means, and the super user")                                  \
    X(CUSTOM_PERMISSION, ERROR, "asks for each operation the permission that belongs to it")                           \
    X(CUSTOM_ACL_SHOWN, DIGEST, "shows an ACL without duplicates, and hides its hashes from who may not change it")    \
    X(CUSTOM_ADDRESS, ERROR, "takes the addresses and names in an ACL that its release can read, and no others")       \
    X(CUSTOM_EVENTS, DIGEST, "sends a client the events that its watches ask for, if it may read the znode")           \
    X(CUSTOM_WATCH_TYPE, ERROR, "finds and removes watches by their type")                                             \
    X(CUSTOM_WATCH_COUNT, NUMBER, "tells its watches in wchs, wchc, wchp and mntr")                                    \
    X(CUSTOM_SWEEP, ERROR, "removes empty containers and znodes past their TTL at the next check, and not before")     \
    X(CUSTOM_QUOTA, ERROR, "refuses what goes beyond a hard limit, however that is spelled")                           \
    X(CUSTOM_QUOTA_TEXT, DIGEST, "keeps the statistics of a quota up to date")                                         \
    X(CUSTOM_LISTING, DIGEST, "lists children by name, and ephemerals by their prefix in the order of their making")   \
    X(CUSTOM_DESCENDANTS, NUMBER, "counts the znodes below one")                                                       \
    X(CUSTOM_CONNECTION_FIGURES, NUMBER, "tells in cons what happened on a connection since crst")                     \
    X(CUSTOM_SERVER_FIGURES, NUMBER, "tells in mntr what it has done since srst")                                      \
    X(CUSTOM_WORD, DIGEST, "answers stmk, gtmk and telnet's close, in whatever pieces they come")                      \
    X(CUSTOM_FILE_FORM, TRUTH, "writes logs and snapshots in Apache's format, with Adler-32 checksums")                \
    X(CUSTOM_TREE_DIGEST, NUMBER, "logs with each transaction the sum of the CRC-32 of all znodes")                    \
    X(CUSTOM_HOUSEKEEPING, TRUTH, "takes snapshots by snapCount, and keeps snapRetainCount with the logs they need")   \
    X(CUSTOM_RECOVERY, DIGEST, "comes back with the tree that its files hold")                                         \
    X(CUSTOM_DAMAGE, EXIT, "starts from files that a crash can leave or Apache writes, and refuses damaged ones")      \
    X(CUSTOM_MISMATCH, NUMBER, "reports and counts digests that are not those of its tree, and no others")             \
    X(CUSTOM_EPOCH_FILE, NUMBER, "reads its epochs from their files; -1: it refuses to start")                         \
    X(CUSTOM_RECONFIG, ERROR, "tells a configuration from what is none")                                               \
    X(CUSTOM_CONFIG_TEXT, DIGEST, "shows and stores a configuration in Apache's form")                                 \
    X(CUSTOM_READ_ONLY, ERROR, "serves without a quorum only reads, of sessions that were opened there")               \
    X(CUSTOM_LOCAL_SESSION, ERROR, "keeps a local session to itself until it may create an ephemeral")                 \
    X(CUSTOM_VOTE, NUMBER, "understands the greetings and votes of older releases, and no malformed ones")             \
    X(CUSTOM_DURABLE, TRUTH, "makes its last two logs durable when it starts")

#define MEMBER(custom, value, sentence) custom,
enum custom { CUSTOMS(MEMBER) CUSTOM_COUNT };
#undef MEMBER

#endif
