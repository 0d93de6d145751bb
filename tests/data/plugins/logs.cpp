/* Three nodes write five entries and commit three.  One node then replaces the committed entry 3.  Every node keeps
 * its log in several layouts, and tests/pages/page_logs.py reads one stored run with the declaration of each. */
#include <cstdlib>
#include <map>
#include <memory>
#include <string>
#include <vector>
#include <zksim.h>

enum { LOG, VOTE };

struct Entry {
    int term;
    std::string command;
};

struct Batch {
    int term;
    std::vector<int> values;
};

struct Numbered {
    int number, term;
};

struct Link {
    int term;
    Link *next;
};

namespace raft
{
struct Server {
    std::vector<Entry> log; /* entry 1 is element 0 */
    int committed = 0, synced = 0;
};
std::unique_ptr<Server> server;
} // namespace raft

std::map<int, Entry> by_index;
std::vector<Batch> batches;
int terms[100];
Numbered ring[4];
Link *list;
Numbered *block; /* it keeps what lies beyond `count` */
int count, oldest = 1, front = 1;

static void put(int index, int term)
{
    Entry entry = {term, "<b>" + std::to_string(index)};
    raft::server->log.resize(index - 1);
    raft::server->log.push_back(entry);
    by_index.erase(by_index.lower_bound(index), by_index.end());
    by_index[index] = entry;
    batches.resize(index - 1);
    batches.push_back({term, {index, index}});
    terms[index] = term;
    ring[index % 4] = {index, term};
    oldest = index - 3 > oldest ? index - 3 : oldest;
    front = oldest % 4;
    if (index > count) {
        block = static_cast<Numbered *>(realloc(block, index * sizeof *block));
    }
    block[index - 1] = {index, term};
    count = index;
    Link **end = &list;
    for (int i = 1; i < index; i++) {
        end = &(*end)->next;
    }
    *end = *end != nullptr ? *end : new Link;
    **end = {term, nullptr};
}

static void start()
{
    raft::server = std::make_unique<raft::Server>();
    zksim_arm(0, 100);
}

static void timer(int)
{
    static int step;
    if (++step <= 5) {
        put(step, step <= 2 ? 1 : 2);
        zksim_replace(step <= 4 ? LOG : VOTE, "", 1);
        raft::server->committed = step < 3 ? step : 3;
        raft::server->synced = step - 1;
        zksim_arm(0, 100);
    } else if (zksim_self() == 2) {
        put(3, 3);
    }
}

ZKSIM_REPLICATED_LOG(.entries = "raft::server->log", .term = "term", .first = "1",
                     .committed = "raft::server->committed", .file = "log");

ZKSIM_PROTOCOL(.roles = "server", .timers = "step", .files = "log vote", .start = start, .timer = timer);
