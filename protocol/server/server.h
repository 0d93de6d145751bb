/* server.h -- A ZooKeeper server: one QuorumPeer with everything it runs.
 *
 * Model: inputs of one process, in the order its host delivers them.  See docs/internals/architecture.md for the parts.
 * Upstream: org.apache.zookeeper.server.quorum.QuorumPeer and what it starts.
 */
#ifndef PROTOCOL_SERVER_SERVER_H
#define PROTOCOL_SERVER_SERVER_H

#include "protocol/flaw.h"
#include "protocol/node.h"
#include "protocol/version.h"

#define SERVER_MEMBERS_MAX 128 /* that run, and of these the first ones can vote: */
#define SERVER_VOTERS_MAX 31
#define SERVER_LOG_SYNC_MAX 250000U /* more transactions would not fit into one step's outputs */

enum member_role {
    MEMBER_PARTICIPANT,
    MEMBER_OBSERVER,
    MEMBER_OUTSIDE, /* runs, but is not in the configuration */
};

/* Servers name each other by ids: in messages, in configurations and in session ids.  Their host knows them by small numbers, from 1: in
 * outputs, observations and struct server_status. */
struct member {
    server_id_t id;
    enum member_role role;
};

/* The settings of zoo.cfg that this server knows, by Apache's names; server_config_default() gives Apache's defaults
 * with the sample configuration's tickTime 2000, initLimit 10, syncLimit 5. */
struct server_config {
    server_id_t id;
    enum zookeeper_version version;
    bool standalone; /* no quorum: no election, no epochs (zxids begin at 1), no configuration; the only member */
    /* All servers that run, this one included; ascending numbers.  Their roles are those of the configuration that this server begins with. */
    struct member members[SERVER_MEMBERS_MAX];
    size_t member_count;
    bool numbers_are_places; /* a member's number is its index plus 1; otherwise it is its id */
    /* By member, of participants: group.N and weight.N.  Group 0: in none; all or nobody, and with nobody a majority decides. */
    int64_t group[SERVER_MEMBERS_MAX], weight[SERVER_MEMBERS_MAX];
    bool lists_may_differ; /* the servers of this ensemble need not agree on these roles */
    bool has_own_list;     /* the roles or the id were configured for this server alone */
    bool has_other_id;     /* its id is that of another server, whose address the others dial */
    uint32_t tick_ms;
    uint32_t init_limit_ticks;
    uint32_t sync_limit_ticks;
    uint32_t epoch_wait_ms;          /* leader.maxTimeToWaitForEpoch, see leader.h; 0: as long as initLimit */
    uint32_t session_timeout_ms_min; /* 0: 2 ticks */
    uint32_t session_timeout_ms_max; /* 0: 20 ticks */
    uint32_t snap_count;             /* transactions between snapshots, at least 2 */
    uint32_t snap_step_znodes;       /* written to a snapshot in one step, at least 1 */
    uint32_t log_sync_max;           /* transactions from the log for one learner; with more it gets a snapshot */
    uint32_t snap_retain_count;      /* snapshots kept, with the logs they need; at least 3 */
    uint32_t batch_size_max;         /* transactions per fsync */
    uint32_t commit_log_count;       /* committed transactions kept in memory for DIFF */
    int32_t snapshot_size_factor;    /* snapshotSizeFactor in thousandths; negative: the log is not read for learners */
    uint32_t notify_ms_min;          /* election back-off */
    uint32_t notify_ms_max;
    uint32_t finalize_wait_ms;
    uint32_t packet_octets_max;  /* jute.maxbuffer */
    bool extended_types;         /* extendedTypesEnabled: znodes with a TTL */
    bool enforce_quota;          /* enforceQuota: hard limits refuse */
    bool skip_acl;               /* skipACL */
    bool log_unforced;           /* forceSync=no */
    bool observer_skips_log;     /* syncEnabled=false */
    bool leader_refuses;         /* leaderServes=no */
    bool never_preempts;         /* of Apache's server: its threads run until they wait */
    char super_digest[64];       /* superDigest, "user:hash": whose password opens everything; empty: nobody's */
    uint32_t schemes;            /* of identities that ACLs may name: bits of pipeline/scheme.h */
    uint32_t required_schemes;   /* enforce.auth.schemes: clients need an identity of one of them; 0: they need none */
    const char *super_user;      /* superUser: may do everything after a proof by SASL; NULL: nobody; the host's */
    uint32_t container_check_ms; /* znode.container.checkIntervalMs */
    uint32_t container_max_per_minute; /* znode.container.maxPerMinute */
    uint32_t container_never_used_ms;  /* znode.container.maxNeverUsedIntervalMs; 0: those never used stay */
    uint32_t outstanding_limit;        /* globalOutstandingLimit, see throttle.h */
    uint32_t throttle_limit;           /* requestThrottleLimit, likewise; 0: none */
    bool reconfig_enabled;             /* reconfigEnabled, see membership.h */
    bool allows_one_voter;             /* standaloneEnabled=false: a reconfig may leave only one */
    bool read_only_mode;               /* readonlymode.enabled, see read_only.h */
    bool local_sessions;               /* localSessionsEnabled, see local_sessions.h */
    bool local_sessions_upgrading;     /* localSessionsUpgradingEnabled */
    bool observer_masters;             /* observerMasterPort, see relay.h */
    uint32_t client_cnxns_max;         /* maxClientCnxns, per remote host that the server is told of; 0: any number */
    char words[128];       /* 4lw.commands.whitelist: a comma list, or "*"; empty: not even srvr, see four_letter.h */
    bool closes_early;     /* while it does not serve, it closes a connection before a word can come */
    bool learns_addresses; /* of simulated clients; only Apache's server needs to be told */
    uint16_t client_port;  /* only told, as is the next */
    char data_dir[64];
    bool digest_enabled;       /* digest.enabled: transactions and snapshots carry the tree's digest (txn_digest.h) */
    uint32_t zxid_counter_max; /* where the counter of an epoch's transactions ends; the leader steps down before */
    /* Where others reach the servers; NULL: nobody dials by what it says, and it is made up.  The host's, to be kept as long as the server runs. */
    const char *first_config;     /* the configuration that it begins with, as membership.h shows it */
    const char *election_address; /* its own, "host:port" */
    /* By member, "host:port": where clients reach it, which the configuration then tells; NULL: it does not.  Likewise the host's. */
    const char *const *client_addresses;
    const char *const *hosts; /* by member: its name in the configuration; NULL, or a NULL among them: it is made up */
    uint64_t data_octets;     /* dataSize: every snapshot counts as so much larger, see data_work.h */
    struct flaws flaws;
    struct flaws wide_flaws; /* these show as readily as without a release: see server_flaw_is_real() */
    uint32_t apache;         /* the host's name for the jar that runs in place of this server; 0: none does */
    uint32_t properties;     /* the host's name for that jar's system properties */
};

void server_config_default(struct server_config *config);
bool server_config_has_groups(const struct server_config *config);

/* Where numbers are places, an id that is no member's has the number -1.  Negative values stay as they are. */
server_id_t server_config_number(const struct server_config *config, server_id_t id);

/* A number that is no member's stays as it is. */
server_id_t server_config_id(const struct server_config *config, server_id_t number);

struct text_builder;

/* The configuration that it begins with, as lines of a zoo.cfg.  With `lists_itself`, a server that is outside of it
 * appears as an observer. */
void server_config_text(const struct server_config *config, bool lists_itself, struct text_builder *text);

/* Makes a server in a fresh arena; its first input must be INPUT_BOOT. */
struct node *server_create(struct arena *arena, const struct server_config *config);

struct tree;

/* What a host may ask of a server from outside, to resolve roles like "leader" and to print the state. */
enum peer_state {
    PEER_LOOKING,
    PEER_FOLLOWING,
    PEER_LEADING,
    PEER_OBSERVING,
};

struct server_status {
    enum peer_state state;
    bool serving;   /* accepts client requests */
    bool read_only; /* only reads, of clients that are content with it */
    epoch_t accepted_epoch;
    epoch_t current_epoch;
    zxid_t last_processed;
    zxid_t last_logged;     /* appended, perhaps not durable */
    server_id_t leader;     /* the number of whom it follows, or its own; 0 while looking */
    int64_t config_version; /* of the configuration in force; 0: that of the settings */
    uint64_t voters;        /* in it: bit k is server k */
    bool has_groups;        /* it is hierarchical */
    uint64_t led;           /* learners that serve under this leader: bit k is server k */
    uint64_t sessions;
    uint64_t znodes;
    uint64_t watches;
    uint64_t tree_digest;
    struct {
        server_id_t candidate; /* the number of the server that it votes for; 0 outside an election */
        epoch_t epoch;         /* of the candidate, as is the zxid */
        zxid_t zxid;
        bool has_quorum; /* it knows of a quorum for this vote, and only waits for a better one */
    } vote;
};

void server_status(const struct node *node, struct server_status *status);

/* The earliest TIMER_SESSION; it is at INSTANT_NEVER if there is none. */
struct deadline server_next_expiry(const struct node *node);

/* node_digest() without what its random generator will draw: an observer's pauses, and when the next snapshot is due. */
uint64_t server_digest_undrawn(const struct node *node);

/* The set (bit k is server k) is a quorum of the configuration in force here. */
bool server_takes_for_quorum(const struct node *node, uint64_t ids);

#endif
