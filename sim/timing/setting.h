/* setting.h -- What can be set about an ensemble and its world: in a scenario by `set KEY VALUE`, on the command line by --set KEY=VALUE.
 *
 * Model:   one integer per setting, in the units of quantity.h, or an index into the presets.  What is not given has its default,
 *          or is drawn by the chaos generator if the scenario uses that.
 * Source:  names and defaults of Apache's zoo.cfg where it has them.
 */
#ifndef SIM_TIMING_SETTING_H
#define SIM_TIMING_SETTING_H

#include <glib.h>

#include "protocol/version.h"
#include "sim/base/text/quantity.h"
#include "sim/timing/distribution.h"

enum setting {
    SETTING_SERVERS,
    SETTING_OBSERVERS,
    SETTING_CLIENTS,
    SETTING_NETWORK,
    SETTING_DISK,
    SETTING_TICK_TIME,
    SETTING_INIT_LIMIT,
    SETTING_SYNC_LIMIT,
    SETTING_SESSION_TIMEOUT,
    SETTING_MIN_SESSION_TIMEOUT,
    SETTING_MAX_SESSION_TIMEOUT,
    SETTING_SNAP_COUNT,
    SETTING_SNAP_RETAIN_COUNT,
    SETTING_SNAP_STEP,
    SETTING_BATCH_SIZE,
    SETTING_COMMIT_LOG_COUNT,
    SETTING_NOTIFY_MIN,
    SETTING_NOTIFY_MAX,
    SETTING_FINALIZE_WAIT,
    SETTING_PACKET_MAX,
    SETTING_ZXID_COUNTER_MAX,
    SETTING_BOOT_TIME,
    SETTING_SUPERVISOR,
    SETTING_CONNECT_TIMEOUT,
    SETTING_SERVER_MEMORY,
    SETTING_FSYNC,
    SETTING_TASK_DELAY,
    SETTING_STANDALONE,
    SETTING_EXTENDED_TYPES,
    SETTING_ENFORCE_QUOTA,
    SETTING_SKIP_ACL,
    SETTING_CONTAINER_CHECK,
    SETTING_OUTSTANDING_LIMIT,
    SETTING_CLIENT_CNXNS_MAX,
    SETTING_READ_ONLY_MODE,
    SETTING_RECONFIG_ENABLED,
    SETTING_LAST_WATCH_MODE_WINS,
    SETTING_LIVELOCK_STEPS,
    SETTING_SPARES,
    SETTING_CAN_BE_READ_ONLY,
    SETTING_PROCESSOR,
    SETTING_REQUEST_TIME,
    SETTING_MESSAGE_TIME,
    SETTING_TRANSACTION_TIME,
    SETTING_CARD_OCTETS,
    SETTING_WRITE_BACK,
    SETTING_TCP_BACKOFF,
    SETTING_DIGEST_ENABLED,
    SETTING_SNAPSHOT_SIZE_FACTOR,
    SETTING_VERSION,
    SETTING_LOCAL_SESSIONS,
    SETTING_LOCAL_SESSIONS_UPGRADING,
    SETTING_THROTTLE_LIMIT,
    SETTING_EPOCH_WAIT,
    SETTING_OBSERVER_MASTERS,
    SETTING_AUTH_PROVIDERS,
    SETTING_TCP_PIECES,
    SETTING_VISITS,
    SETTING_END_WHEN_SETTLED,
    SETTING_RARE_PATHS,
    SETTING_DATAGRAMS,
    SETTING_DATAGRAM_LOSS,
    SETTING_DATAGRAM_DUPLICATE,
    SETTING_DATAGRAM_REORDER,
    SETTING_DATAGRAM_DELAY,
    SETTING_RELEASE,
    SETTING_DROP_PAGES,
    SETTING_FORCE_SYNC,
    SETTING_SYNC_ENABLED,
    SETTING_LEADER_SERVES,
    SETTING_DATA_SIZE,
    SETTING_SNAP_SEND_RATE,
    SETTING_SNAP_WRITE_RATE,
    SETTING_SNAP_LOAD_RATE,
    SETTING_CLIENT_ADDRESSES,
    SETTING_APACHE,
    SETTING_FILE_SYSTEM,
    SETTING_ACCEPT,
    SETTING_DAMP_VOTES,
    SETTING_PREEMPTION,
    SETTING_RECONNECT_PAUSE,
    SETTING_WORDS,
    SETTING_PROPERTY,
    SETTING_SET_WATCHES_MAX,
    SETTING_LOG_SYNC_MAX,
    SETTING_CLIENT_START,
    SETTING_CLIENTS_PER_ADDRESS,
    SETTING_LATENCY,
};
#define SETTING_COUNT 88

enum setting_type {
    SETTING_IS_QUANTITY,
    SETTING_IS_NETWORK,   /* the name of a network preset */
    SETTING_IS_DISK,      /* the name of a disk preset */
    SETTING_IS_FSYNC,     /* the name of a pace of fsyncs */
    SETTING_IS_TASK,      /* the name of a pace of tasks */
    SETTING_IS_PROCESSOR, /* the name of a processor */
    SETTING_IS_VERSION,   /* of ZooKeeper */
    SETTING_IS_RELEASE,   /* of Apache ZooKeeper; the first choice is none */
    SETTING_IS_PATH,      /* the GQuark of an absolute path; 0 is none */
    SETTING_IS_BUGS,      /* a bit for each of sim/record/known_bugs.h */
    SETTING_IS_WORDS,     /* a bit for each of protocol/words.h */
    SETTING_IS_PAIRS,     /* a set of sim/timing/jar_properties.h; a further value adds to it */
};

struct setting_info {
    const char *name;
    const char *description; /* one line; a clause "N: WORDS" between semicolons explains the value N */
    enum setting_type type;
    enum quantity quantity;
    int64_t least, most; /* both allowed */
    int64_t initial;     /* the default */
};

struct settings {
    int64_t value[SETTING_COUNT];
    bool given[SETTING_COUNT];
};

struct disk_preset {
    const char *name;
    struct distribution fsync, save, load;
    uint64_t octets_per_second;
};

/* How long something takes, by name; those that chaos draws. */
struct pace {
    const char *name;
    struct distribution time;
};
#define PACE_COUNT 3
#define TASK_PACE_STARVED 3 /* one more: threads that get the processor only now and then */
#define TASK_PACE_COUNT 4

/* NULL after the last. */
const struct pace *fsync_pace_at(size_t index);
const struct pace *task_pace_at(size_t index);

const struct setting_info *setting_info(enum setting setting);
bool setting_find(const char *name, enum setting *setting);

/* NULL after the last, or for an unknown name. */
const struct disk_preset *disk_preset_at(size_t index);

/* Names that a preset setting takes, by index; NULL after the last. */
const char *setting_choice(enum setting setting, size_t index);

/* A value as it is written, in a new string. */
char *setting_text(enum setting setting, int64_t value);

/* The release if one is set, and otherwise the version. */
enum zookeeper_version settings_version(const struct settings *settings);

void settings_default(struct settings *settings);
int64_t setting_initial(enum setting setting);

/* Takes over those that are given in `overruling`, which may be NULL. */
void settings_overrule(struct settings *settings, const struct settings *overruling);

/* What servers grant to a client that asks for sessionTimeout. */
int64_t settings_session_ns(const struct settings *settings);

/* What the description says of this value, in a new string; NULL if it says nothing. */
char *setting_meaning(enum setting setting, int64_t value);

enum setting_result {
    SETTING_OK,
    SETTING_BAD_VALUE,
    SETTING_OUT_OF_RANGE,
};
enum setting_result settings_set(struct settings *settings, enum setting setting, const char *text);

/* As settings_set(), for a number that is known already. */
enum setting_result settings_set_number(struct settings *settings, enum setting setting, int64_t value);

/* "from 1 to 15", in the setting's own units. */
char *setting_range(enum setting setting);

/* What holds unless it is set or chaos draws it: a value, or words where no value says that.  In a new string. */
char *setting_default(enum setting setting);

/* Sets it unless the user has. */
static inline void settings_suggest(struct settings *settings, enum setting setting, int64_t value)
{
    if (!settings->given[setting]) {
        settings_set_number(settings, setting, value);
    }
}

#endif
