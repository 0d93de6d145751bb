#include "sim/timing/setting.h"

#include <string.h>

#include "protocol/base/ensure.h"
#include "protocol/client/client.h"
#include "protocol/server/server.h"
#include "protocol/words.h"
#include "sim/record/known_bugs.h"
#include "sim/timing/clockwork.h"
#include "sim/timing/jar_properties.h"
#include "sim/timing/processor.h"

#define MS INT64_C(1000000)
#define SECOND INT64_C(1000000000)

#define NUMBER(quantity, least, most, initial) SETTING_IS_QUANTITY, quantity, least, most, initial

/* Apache keeps its numbers, and its times in milliseconds, in an int. */
#define INT_MS (INT32_MAX * MS)

#define SWITCH NUMBER(QUANTITY_COUNT, 0, 1, 0)
#define SNAP_RATE NUMBER(QUANTITY_OCTETS, 1 << 16, INT64_C(1) << 40, 100 << 20)

static const struct setting_info infos[SETTING_COUNT] = {
    [SETTING_SERVERS] = {"servers", "number of voting servers", NUMBER(QUANTITY_COUNT, 1, 31, 3)},
    [SETTING_OBSERVERS] = {"observers", "number of servers that follow without a vote",
                           NUMBER(QUANTITY_COUNT, 0, 100, 0)},
    [SETTING_CLIENTS] = {"clients", "number of clients, each with its own application",
                         NUMBER(QUANTITY_COUNT, 0, 10000, 3)},
    [SETTING_NETWORK] = {"network", "the latency between any two nodes", SETTING_IS_NETWORK, QUANTITY_COUNT, 0, 0, -1},
    [SETTING_LATENCY] = {"latency", "one-way latency of every link; it adds to that of `network`",
                         NUMBER(QUANTITY_DURATION, 0, 3 * SECOND, 0)},
    [SETTING_DISK] = {"disk", "the latency of every server's disk", SETTING_IS_DISK, QUANTITY_COUNT, 0, 0, 0},
    [SETTING_TICK_TIME] = {"tickTime", "length of a tick, ZooKeeper's basic unit of time",
                           NUMBER(QUANTITY_DURATION, MS, INT32_MAX / 20 * MS, 2 * SECOND)},
    [SETTING_INIT_LIMIT] = {"initLimit", "ticks a follower may take to synchronise",
                            NUMBER(QUANTITY_COUNT, 1, INT32_MAX, 10)},
    [SETTING_SYNC_LIMIT] = {"syncLimit", "ticks of silence after which a leader and a follower disconnect",
                            NUMBER(QUANTITY_COUNT, 1, INT32_MAX, 5)},
    [SETTING_SESSION_TIMEOUT] = {"sessionTimeout", "session timeout that clients request",
                                 NUMBER(QUANTITY_DURATION, MS, INT_MS, 10 * SECOND)},
    [SETTING_MIN_SESSION_TIMEOUT] = {"minSessionTimeout", "shortest session timeout that servers grant; 0: 2 ticks",
                                     NUMBER(QUANTITY_DURATION, 0, INT_MS, 0)},
    [SETTING_MAX_SESSION_TIMEOUT] = {"maxSessionTimeout", "longest session timeout that servers grant; 0: 20 ticks",
                                     NUMBER(QUANTITY_DURATION, 0, INT_MS, 0)},
    [SETTING_SNAP_COUNT] = {"snapCount", "transactions between two snapshots",
                            NUMBER(QUANTITY_COUNT, 2, INT32_MAX, 100000)},
    [SETTING_SNAP_RETAIN_COUNT] = {"snapRetainCount", "number of snapshots that a server keeps",
                                   NUMBER(QUANTITY_COUNT, 3, INT32_MAX, 3)},
    [SETTING_SNAP_STEP] = {"snapStep", "znodes written to a snapshot in one step",
                           NUMBER(QUANTITY_COUNT, 1, 100000, 64)},
    [SETTING_BATCH_SIZE] = {"batchSize", "largest number of transactions that share an fsync",
                            NUMBER(QUANTITY_COUNT, 1, INT32_MAX, 1000)},
    [SETTING_COMMIT_LOG_COUNT] = {"commitLogCount", "transactions kept in memory for synchronising followers by DIFF",
                                  NUMBER(QUANTITY_COUNT, 1, INT32_MAX, 500)},
    [SETTING_NOTIFY_MIN] = {"notifyMin", "shortest pause before a server sends its vote again",
                            NUMBER(QUANTITY_DURATION, MS, INT_MS, 200 * MS)},
    [SETTING_NOTIFY_MAX] = {"notifyMax", "longest pause before a server sends its vote again",
                            NUMBER(QUANTITY_DURATION, MS, INT_MS, 60 * SECOND)},
    [SETTING_FINALIZE_WAIT] = {"finalizeWait", "how long a server waits for a better vote before it ends an election",
                               NUMBER(QUANTITY_DURATION, MS, 60 * SECOND, 200 * MS)},
    [SETTING_PACKET_MAX] = {"packetMax", "largest packet (jute.maxbuffer)",
                            NUMBER(QUANTITY_OCTETS, 1024, INT32_MAX, 0xfffff)},
    [SETTING_ZXID_COUNTER_MAX] = {"zxidCounterMax",
                                  "largest number of transactions in an epoch; the leader then steps down",
                                  NUMBER(QUANTITY_COUNT, 2, UINT32_MAX, UINT32_MAX)},
    [SETTING_BOOT_TIME] = {"bootTime", "time between a restart and the first step of the process",
                           NUMBER(QUANTITY_DURATION, 0, 600 * SECOND, -1)},
    [SETTING_SUPERVISOR] = {"supervisor", "how soon a server or plug-in that has exited is started again; 0: never",
                            NUMBER(QUANTITY_DURATION, 0, 3600 * SECOND, -1)},
    [SETTING_CONNECT_TIMEOUT] = {"connectTimeout", "how long a connection attempt waits before it times out",
                                 NUMBER(QUANTITY_DURATION, MS, 3600 * SECOND, -1)},
    [SETTING_SERVER_MEMORY] = {"serverMemory", "memory of each server, at least 64KiB; 0: plenty",
                               NUMBER(QUANTITY_OCTETS, 0, INT64_C(1) << 36, 0)},
    [SETTING_FSYNC] = {"fsync", "the latency of fsyncs only", SETTING_IS_FSYNC, QUANTITY_COUNT, 0, 0, 0},
    [SETTING_TASK_DELAY] = {"taskDelay", "how long a task waits inside a server", SETTING_IS_TASK, QUANTITY_COUNT, 0, 0,
                            0},
    [SETTING_STANDALONE] =
        {"standalone",
         "1: a single server that runs without elections or epochs; 2: the same if there is only one server",
         NUMBER(QUANTITY_COUNT, 0, 2, 0)},
    [SETTING_EXTENDED_TYPES] = {"extendedTypesEnabled", "1: znodes may have a TTL", SWITCH},
    [SETTING_ENFORCE_QUOTA] = {"enforceQuota", "1: servers refuse writes beyond the hard limit of a quota", SWITCH},
    [SETTING_SKIP_ACL] = {"skipACL", "1: servers ignore ACLs", SWITCH},
    [SETTING_FORCE_SYNC] = {"forceSync", "0: servers write their log without fsync", NUMBER(QUANTITY_COUNT, 0, 1, 1)},
    [SETTING_SYNC_ENABLED] = {"syncEnabled", "0: observers do not log what they are informed of",
                              NUMBER(QUANTITY_COUNT, 0, 1, 1)},
    [SETTING_LEADER_SERVES] = {"leaderServes", "0: the leader takes no clients", NUMBER(QUANTITY_COUNT, 0, 1, 1)},
    [SETTING_CONTAINER_CHECK] = {"containerCheck",
                                 "how often the leader looks for empty containers and znodes past their TTL",
                                 NUMBER(QUANTITY_DURATION, 10 * MS, INT_MS, 60 * SECOND)},
    [SETTING_OUTSTANDING_LIMIT] = {"globalOutstandingLimit",
                                   "requests in progress at which a server stops reading from clients",
                                   NUMBER(QUANTITY_COUNT, 0, INT32_MAX, 1000)},
    [SETTING_CLIENT_CNXNS_MAX] = {"maxClientCnxns", "largest number of connections from one address; 0: any number",
                                  NUMBER(QUANTITY_COUNT, 0, INT32_MAX, 60)},
    [SETTING_RECONFIG_ENABLED] = {"reconfigEnabled", "1: clients may reconfigure the ensemble", SWITCH},
    [SETTING_CLIENT_ADDRESSES] = {"clientAddresses",
                                  "1: /zookeeper/config lists the servers' client addresses, which Curator follows",
                                  SWITCH},
    [SETTING_LAST_WATCH_MODE_WINS] = {"lastWatchModeWins", "1: an older way to write 'version 3.8'", SWITCH},
    [SETTING_LIVELOCK_STEPS] =
        {"livelockSteps",
         "how many steps in a row a server may take, without a pause, while it writes nothing, delivers nothing, "
         "hears nothing from its leader or learners, and sends clients nothing; one more ends the run and violates "
         "server-conformance; 0: any number",
         NUMBER(QUANTITY_COUNT, 0, INT64_C(1000000000), 10000)},
    [SETTING_READ_ONLY_MODE] = {"readOnlyMode", "1: servers without a quorum still answer reads (readonlymode.enabled)",
                                NUMBER(QUANTITY_COUNT, 0, 1, 0)},
    [SETTING_SPARES] = {"spares", "number of servers that run but join the ensemble only when a reconfig adds them",
                        NUMBER(QUANTITY_COUNT, 0, 12, 0)},
    [SETTING_CAN_BE_READ_ONLY] =
        {"canBeReadOnly", "1: clients may start a session at a read-only server (readOnlyMode) when they find no other",
         SWITCH},
    [SETTING_PROCESSOR] = {"processor", "what each server's processor and network interface can do",
                           SETTING_IS_PROCESSOR, QUANTITY_COUNT, 0, 0, 0},
    [SETTING_REQUEST_TIME] = {"requestTime", "processor time of a client's request, its answer included",
                              NUMBER(QUANTITY_DURATION, 0, SECOND, -1)},
    [SETTING_MESSAGE_TIME] = {"messageTime", "processor time of a message between servers, at each end",
                              NUMBER(QUANTITY_DURATION, 0, SECOND, -1)},
    [SETTING_TRANSACTION_TIME] = {"transactionTime", "processor time of a transaction, on each server",
                                  NUMBER(QUANTITY_DURATION, 0, SECOND, -1)},
    [SETTING_CARD_OCTETS] = {"cardOctets", "bytes that leave a server's network interface in a second; 0: any number",
                             NUMBER(QUANTITY_OCTETS, 0, INT64_C(1) << 40, -1)},
    [SETTING_WRITE_BACK] =
        {"writeBack", "0: what a process wrote and never synced may still be lost to a power loss after its restart",
         NUMBER(QUANTITY_COUNT, 0, 1, 1)},
    [SETTING_TCP_BACKOFF] =
        {"tcpBackoff",
         "1: after a partition, a connection stays silent until TCP tries again, which takes up to as long as the "
         "partition lasted; 0: what was held back arrives at once",
         NUMBER(QUANTITY_COUNT, 0, 1, 1)},
    [SETTING_DIGEST_ENABLED] = {"digestEnabled",
                                "1: transactions and snapshots carry the tree's digest, and servers compare it with "
                                "their own (digest.enabled)",
                                NUMBER(QUANTITY_COUNT, 0, 1, 1)},
    [SETTING_SNAPSHOT_SIZE_FACTOR] = {"snapshotSizeFactor",
                                      "how much a leader reads from its log to synchronise a follower by DIFF, as a "
                                      "part of its newest snapshot's size; "
                                      "0: any amount; negative: nothing",
                                      NUMBER(QUANTITY_FACTOR, -1000, 1000, 330)},
    [SETTING_VERSION] = {"version", "the branch of ZooKeeper that servers and clients behave like, without its bugs",
                         SETTING_IS_VERSION, QUANTITY_COUNT, 0, 0, ZOOKEEPER_3_9},
    [SETTING_LOCAL_SESSIONS] = {"localSessionsEnabled",
                                "1: only the server that a client is connected to knows its session", SWITCH},
    [SETTING_LOCAL_SESSIONS_UPGRADING] =
        {"localSessionsUpgradingEnabled",
         "1: a local session becomes an ordinary one when it creates an ephemeral znode", SWITCH},
    [SETTING_THROTTLE_LIMIT] = {"requestThrottleLimit",
                                "requests that a server works on at the same time; others wait for their turn; 0: any "
                                "number",
                                NUMBER(QUANTITY_COUNT, 0, INT32_MAX, 0)},
    [SETTING_EPOCH_WAIT] = {"maxTimeToWaitForEpoch",
                            "how long a new leader waits for a majority before it steps down when one of its voters "
                            "looks for a leader again; 0: it waits for initLimit",
                            NUMBER(QUANTITY_DURATION, 0, INT_MS, 0)},
    [SETTING_OBSERVER_MASTERS] = {"observerMasters",
                                  "1: observers get everything from followers and not from the leader "
                                  "(observerMasterPort)",
                                  SWITCH},
    [SETTING_AUTH_PROVIDERS] = {"authProviders",
                                "1: ACLs may also name whom SASL or a certificate has proved (authProvider.sasl, "
                                "authProvider.x509)",
                                SWITCH},
    [SETTING_TCP_PIECES] = {"tcpPieces",
                            "how many messages arrive in pieces, cut at any byte, as TCP may deliver them; the end of "
                            "one can come together with the next",
                            NUMBER(QUANTITY_PERCENT, 0, 1000000, 0)},
    [SETTING_VISITS] = {"visits",
                        "rounds of conformance tests at the end of the run; each test gives a separate server input "
                        "that only real clients, "
                        "operators and other releases produce",
                        NUMBER(QUANTITY_COUNT, 0, 10000, 0)},
    [SETTING_END_WHEN_SETTLED] = {"endWhenSettled",
                                  "the run ends early when all servers and clients have worked without trouble for so "
                                  "long in the quiet phase; 0: it goes on to its end",
                                  NUMBER(QUANTITY_DURATION, 0, 3600 * SECOND, 0)},
    [SETTING_RARE_PATHS] = {"rarePaths", "the chance that a rare path of a plug-in (zksim_rarely()) is on in a run",
                            NUMBER(QUANTITY_PERCENT, 0, 1000000, 500000)},
    [SETTING_DATAGRAMS] = {"datagrams",
                           "1: the messages of your own protocol are datagrams, as with the line `datagrams`", SWITCH},
    [SETTING_DATAGRAM_LOSS] = {"datagramLoss", "how many datagrams are lost",
                               NUMBER(QUANTITY_PERCENT, 0, 1000000, 20000)},
    [SETTING_DATAGRAM_DUPLICATE] = {"datagramDuplicate", "how many datagrams arrive a second time, after a delay",
                                    NUMBER(QUANTITY_PERCENT, 0, 1000000, 20000)},
    [SETTING_DATAGRAM_REORDER] = {"datagramReorder", "how many datagrams are delayed, so that later ones overtake them",
                                  NUMBER(QUANTITY_PERCENT, 0, 1000000, 50000)},
    [SETTING_DATAGRAM_DELAY] = {"datagramDelay",
                                "the longest delay of a datagram or its copy; most delays are much shorter",
                                NUMBER(QUANTITY_DURATION, 0, 3600 * SECOND, 2 * SECOND)},
    [SETTING_RELEASE] = {"release", "the release of Apache ZooKeeper to behave like, with its known bugs",
                         SETTING_IS_RELEASE, QUANTITY_COUNT, 0, 0, 0},
    [SETTING_DROP_PAGES] = {"dropPages",
                            "1: a failed fsync drops the unsynced data; 2: and reads still see it until a power loss",
                            NUMBER(QUANTITY_COUNT, 0, 2, -1)},
    [SETTING_DATA_SIZE] = {"dataSize",
                           "size of a snapshot, beyond what the run's clients write; only its time is simulated",
                           NUMBER(QUANTITY_OCTETS, 0, INT64_C(1) << 40, 0)},
    [SETTING_SNAP_SEND_RATE] = {"snapSendRate",
                                "bytes of dataSize that a follower receives in a second, if the network is as fast",
                                SNAP_RATE},
    [SETTING_SNAP_WRITE_RATE] = {"snapWriteRate", "bytes of dataSize that a server writes to a snapshot in a second",
                                 SNAP_RATE},
    [SETTING_SNAP_LOAD_RATE] = {"snapLoadRate", "bytes of dataSize that a server loads in a second when it starts",
                                SNAP_RATE},
    [SETTING_APACHE] =
        {"apache", "Apache's own server runs in place of zksim's: an unpacked release, a built source tree or a jar",
         SETTING_IS_PATH, QUANTITY_COUNT, 0, 0, 0},
    [SETTING_FILE_SYSTEM] = {"fileSystem",
                             "1: servers have a file system like Linux's, and chaos aims at each kind of disk "
                             "operation; always on with `apache`",
                             SWITCH},
    [SETTING_ACCEPT] = {"accept",
                        "the known bugs of Apache's server that do not fail a run, with commas between them, or `all`",
                        SETTING_IS_BUGS, QUANTITY_COUNT, 0, 0, 0},
    [SETTING_DAMP_VOTES] = {"dampVotes",
                            "1: the network delays a vote by 30 ms once it has been repeated eight times in quick "
                            "succession",
                            SWITCH},
    [SETTING_PREEMPTION] = {"preemption", "0: the threads of Apache's server run until they wait",
                            NUMBER(QUANTITY_COUNT, 0, 1, 1)},
    [SETTING_RECONNECT_PAUSE] = {"reconnectPause", "longest pause of zksim's clients between two attempts to connect",
                                 NUMBER(QUANTITY_DURATION, MS, 2100 * MS, 2100 * MS)},
    [SETTING_WORDS] = {"fourLetterWords",
                       "the words that servers answer besides srvr, with commas between them (4lw.commands.whitelist)",
                       SETTING_IS_WORDS, QUANTITY_COUNT, 0, 0, WORDS_ALL},
    [SETTING_PROPERTY] = {"property", "a system property of Apache's server, as NAME=VALUE; may be repeated",
                          SETTING_IS_PAIRS, QUANTITY_COUNT, 0, 0, 0},
    [SETTING_SET_WATCHES_MAX] = {"setWatchesMax", "bytes of paths after which zksim's clients begin another setWatches",
                                 NUMBER(QUANTITY_OCTETS, 1, SET_WATCHES_OCTETS_MAX, SET_WATCHES_OCTETS_MAX)},
    [SETTING_LOG_SYNC_MAX] = {"logSyncMax", "most transactions that a leader sends from its log instead of a snapshot",
                              NUMBER(QUANTITY_COUNT, 1, SERVER_LOG_SYNC_MAX, SERVER_LOG_SYNC_MAX)},
    [SETTING_CLIENT_START] = {"clientStart",
                              "when zksim's clients first start; after the election, each gets its first choice",
                              NUMBER(QUANTITY_DURATION, 0, 10 * SECOND, 0)},
    [SETTING_CLIENTS_PER_ADDRESS] =
        {"clientsPerAddress",
         "so many clients in a row share one address, as behind a NAT; 0: maxClientCnxns does not apply to them",
         NUMBER(QUANTITY_COUNT, 0, 10000, 0)},
};

static const struct disk_preset disks[] = {
    {"ssd", {400000, 400000, 2000, 8000000}, {2000000, 2000000, 2000, 20000000}, {2000000, 2000000, 0, 0}, 400000000},
    {"nvme", {30000, 40000, 1000, 2000000}, {300000, 300000, 1000, 4000000}, {300000, 300000, 0, 0}, 2000000000},
    {"hdd",
     {4000000, 6000000, 5000, 80000000},
     {12000000, 12000000, 5000, 100000000},
     {12000000, 12000000, 0, 0},
     120000000},
    {"instant", {0, 0, 0, 0}, {0, 0, 0, 0}, {0, 0, 0, 0}, UINT64_C(1000000000000)},
};

static const struct pace fsyncs[PACE_COUNT] = {
    {"quick", {15000, 15000, 100, 1000000}},
    {"usual", {80000, 120000, 2000, 5000000}},
    {"slow", {1000000, 3000000, 5000, 40000000}},
};

static const struct pace tasks[TASK_PACE_COUNT] = {
    {"quick", {1000, 2000, 0, 0}},
    {"usual", {5000, 30000, 2000, 1000000}},
    {"slow", {20000, 200000, 20000, 10000000}},
    [TASK_PACE_STARVED] = {"starved", {50000, 2000000, 50000, 50000000}},
};

const struct pace *fsync_pace_at(size_t index)
{
    return index < PACE_COUNT ? &fsyncs[index] : NULL;
}

const struct pace *task_pace_at(size_t index)
{
    return index < TASK_PACE_COUNT ? &tasks[index] : NULL;
}

const struct setting_info *setting_info(enum setting setting)
{
    ensure((size_t)setting < SETTING_COUNT);
    return &infos[setting];
}

bool setting_find(const char *name, enum setting *setting)
{
    for (size_t i = 0; i < SETTING_COUNT; i++) {
        if (strcmp(infos[i].name, name) == 0) {
            *setting = (enum setting)i;
            return true;
        }
    }
    return false;
}

const struct disk_preset *disk_preset_at(size_t index)
{
    return index < ARRAY_LENGTH(disks) ? &disks[index] : NULL;
}

#define RELEASE_COUNT ((size_t)ZOOKEEPER_3_9_6 - ZOOKEEPER_3_8_0 + 1)

static enum zookeeper_version release_at(size_t choice)
{
    return (enum zookeeper_version)(ZOOKEEPER_3_8_0 + choice - 1);
}

enum zookeeper_version settings_version(const struct settings *settings)
{
    int64_t choice = settings->value[SETTING_RELEASE];
    return choice != 0 ? release_at((size_t)choice) : (enum zookeeper_version)settings->value[SETTING_VERSION];
}

const char *setting_choice(enum setting setting, size_t index)
{
    switch (setting_info(setting)->type) {
    case SETTING_IS_NETWORK: {
        const struct network_preset *preset = network_preset_at(index);
        return preset == NULL ? NULL : preset->name;
    }
    case SETTING_IS_DISK: {
        const struct disk_preset *preset = disk_preset_at(index);
        return preset == NULL ? NULL : preset->name;
    }
    case SETTING_IS_FSYNC:
        return index < PACE_COUNT ? fsyncs[index].name : NULL;
    case SETTING_IS_TASK:
        return index < TASK_PACE_COUNT ? tasks[index].name : NULL;
    case SETTING_IS_PROCESSOR: {
        const struct processor *processor = processor_at(index);
        return processor == NULL ? NULL : processor->name;
    }
    case SETTING_IS_VERSION:
        return index < ZOOKEEPER_3_8_0 ? version_name((enum zookeeper_version)index) : NULL;
    case SETTING_IS_RELEASE:
        return index == 0 ? "none" : index <= RELEASE_COUNT ? version_name(release_at(index)) : NULL;
    case SETTING_IS_WORDS:
        return index < WORD_COUNT ? word_name((enum four_letter_word)index) : index == WORD_COUNT ? "*" : NULL;
    case SETTING_IS_QUANTITY:
    case SETTING_IS_PATH:
    case SETTING_IS_BUGS:
    case SETTING_IS_PAIRS:
        break;
    }
    return NULL;
}

static int64_t choice_index(enum setting setting, const char *text)
{
    const char *name;
    for (size_t i = 0; (name = setting_choice(setting, i)) != NULL; i++) {
        if (strcmp(name, text) == 0) {
            return (int64_t)i;
        }
    }
    return -1;
}

/* A number is left to a user's protocol, which may have a setting of the same name. */
static int64_t path_number(const char *text)
{
    if (g_str_equal(text, "none") || text[strspn(text, "-0123456789")] == '\0' || strpbrk(text, "#\n") != NULL) {
        return g_str_equal(text, "none") ? 0 : -1;
    }
    g_autofree char *path = g_canonicalize_filename(text, NULL);
    return g_quark_from_string(path);
}

static int64_t words_parse(const char *text)
{
    g_auto(GStrv) names = g_strsplit(text, ",", -1);
    int64_t words = 0;
    for (char **name = names; *name != NULL; name++) {
        int64_t index = choice_index(SETTING_WORDS, *name);
        if (index < 0) {
            return -1;
        }
        words |= index == WORD_COUNT ? WORDS_ALL : INT64_C(1) << index;
    }
    return words == 0 ? -1 : words;
}

static char *words_text(int64_t words)
{
    GString *text = g_string_new(words == WORDS_ALL ? "*" : "");
    for (enum four_letter_word word = 0; word < WORD_COUNT && words != WORDS_ALL; word++) {
        if ((words >> word & 1) != 0) {
            g_string_append_printf(text, "%s%s", text->len > 0 ? "," : "", word_name(word));
        }
    }
    return g_string_free(text, FALSE);
}

char *setting_text(enum setting setting, int64_t value)
{
    const struct setting_info *info = setting_info(setting);
    if (info->type == SETTING_IS_PATH || info->type == SETTING_IS_PAIRS) {
        return g_strdup(value == 0 ? "none" : g_quark_to_string((GQuark)value));
    }
    if (info->type != SETTING_IS_QUANTITY) {
        return info->type == SETTING_IS_BUGS    ? known_bugs_text(value)
               : info->type == SETTING_IS_WORDS ? words_text(value)
                                                : g_strdup(setting_choice(setting, (size_t)value));
    }
    char text[QUANTITY_TEXT_MAX];
    quantity_print(info->quantity, value, text);
    return g_strdup(text);
}

char *setting_meaning(enum setting setting, int64_t value)
{
    g_auto(GStrv) clauses = g_strsplit(setting_info(setting)->description, "; ", -1);
    g_autofree char *label = g_strdup_printf("%" G_GINT64_FORMAT ": ", value);
    for (char **clause = clauses; *clause != NULL; clause++) {
        if (g_str_has_prefix(*clause, label)) {
            return g_strdup(*clause + strlen(label));
        }
    }
    return NULL;
}

int64_t setting_initial(enum setting setting)
{
    return setting == SETTING_NETWORK ? choice_index(SETTING_NETWORK, "lan") : setting_info(setting)->initial;
}

void settings_default(struct settings *settings)
{
    for (enum setting i = 0; i < SETTING_COUNT; i++) {
        settings->value[i] = setting_initial(i);
        settings->given[i] = false;
    }
}

int64_t settings_session_ns(const struct settings *settings)
{
    const int64_t *value = settings->value;
    int64_t tick = value[SETTING_TICK_TIME];
    int64_t shortest = value[SETTING_MIN_SESSION_TIMEOUT] > 0 ? value[SETTING_MIN_SESSION_TIMEOUT] : 2 * tick;
    int64_t longest = value[SETTING_MAX_SESSION_TIMEOUT] > 0 ? value[SETTING_MAX_SESSION_TIMEOUT] : 20 * tick;
    return MIN(MAX(value[SETTING_SESSION_TIMEOUT], shortest), longest);
}

static void give(struct settings *settings, enum setting setting, int64_t value)
{
    bool adds = setting_info(setting)->type == SETTING_IS_PAIRS && settings->given[setting];
    settings->value[setting] = adds ? jar_properties_merge(settings->value[setting], value) : value;
    settings->given[setting] = true;
}

void settings_overrule(struct settings *settings, const struct settings *overruling)
{
    for (size_t i = 0; overruling != NULL && i < SETTING_COUNT; i++) {
        if (overruling->given[i]) {
            give(settings, (enum setting)i, overruling->value[i]);
        }
    }
}

enum setting_result settings_set_number(struct settings *settings, enum setting setting, int64_t value)
{
    const struct setting_info *info = setting_info(setting);
    if (value < info->least || value > info->most) {
        return SETTING_OUT_OF_RANGE;
    }
    give(settings, setting, value);
    return SETTING_OK;
}

enum setting_result settings_set(struct settings *settings, enum setting setting, const char *text)
{
    const struct setting_info *info = setting_info(setting);
    int64_t value;
    if (info->type == SETTING_IS_QUANTITY) {
        return quantity_parse(info->quantity, text, &value) ? settings_set_number(settings, setting, value)
                                                            : SETTING_BAD_VALUE;
    }
    value = info->type == SETTING_IS_PATH    ? path_number(text)
            : info->type == SETTING_IS_BUGS  ? known_bugs_parse(text)
            : info->type == SETTING_IS_WORDS ? words_parse(text)
            : info->type == SETTING_IS_PAIRS ? jar_properties_parse(text)
                                             : choice_index(setting, text);
    if (value < 0) {
        return SETTING_BAD_VALUE;
    }
    give(settings, setting, value);
    return SETTING_OK;
}

char *setting_range(enum setting setting)
{
    const struct setting_info *info = setting_info(setting);
    char least[QUANTITY_TEXT_MAX];
    char most[QUANTITY_TEXT_MAX];
    quantity_print(info->quantity, info->least, least);
    quantity_print(info->quantity, info->most, most);
    return g_strdup_printf("from %s to %s", least, most);
}

/* These settings override a part of the clockwork's configuration only if they are given. */
static const char *default_in_words(enum setting setting)
{
    switch ((int)setting) {
    case SETTING_DISK:
        return "about as fast as ssd";
    case SETTING_FSYNC:
        return "as the disk";
    case SETTING_TASK_DELAY:
        return "about as short as quick";
    case SETTING_REQUEST_TIME:
    case SETTING_MESSAGE_TIME:
    case SETTING_TRANSACTION_TIME:
    case SETTING_CARD_OCTETS:
        return "as the processor";
    case SETTING_DROP_PAGES:
        return "0 or 1, by the seed";
    case SETTING_PROPERTY:
        return "only those that the other settings give";
    default:
        return NULL;
    }
}

char *setting_default(enum setting setting)
{
    if (default_in_words(setting) != NULL) {
        return g_strdup(default_in_words(setting));
    }
    struct clockwork_config clockwork;
    struct settings settings;
    clockwork_config_default(&clockwork);
    settings_default(&settings);
    settings.value[SETTING_BOOT_TIME] = (int64_t)clockwork.boot_ns;
    settings.value[SETTING_SUPERVISOR] = (int64_t)clockwork.supervisor_ns;
    settings.value[SETTING_CONNECT_TIMEOUT] = (int64_t)clockwork.connect_timeout_ns;
    return setting_text(setting, settings.value[setting]);
}
