"""Where Apache's jar and zksim's server with that release differ in both_servers.py.  docs/reference/differences.md explains each row."""
import collections

from releases import RELEASE, since

# A topic is "answers", "events" or "tree" of the exact comparison, or the name of a number, a guarantee or a rule.
# With `higher`, a row excuses a number only if it is higher on that side.  A violation counts as 1.
Listed = collections.namedtuple("Listed", "scenario topics reason higher", defaults=[None])

LISTED = [
    Listed("apache/dropped-request", ("answers", "quorum-available", "longest outage"), "the bug dropped-request"),
    Listed("apache/stale-child-count", ("answers", "tree", "linearizable-writes"), "the bug stale-child-count"),
    Listed("apache/unsynced-log", ("tree", "replica-agreement"), "the bug unsynced-log"),
    Listed("apache/unsynced-rename", ("durable-server-state",), "the bug unsynced-rename", "the jar"),
    Listed("apache/unsynced-snapshot", ("replica-agreement",), "the bug unsynced-snapshot", "the jar"),
    Listed("bugs/ZOOKEEPER-2959", ("durable-server-state",), "the bug unsynced-rename", "the jar"),
    Listed("reconfig-partition", ("available-after-heal", "time without a quorum"), "the jar proposes a reconfig later"),
]
if not since("3.9.3"):
    LISTED += [Listed("flaws/commit-by-old-quorum", ("agreement", "linearizable-writes", "primary-integrity", "total-order",
                                                     "monotonic-reads", "read-your-writes"),
                      "the bug zk-4712 shows where the flaw does not", "the jar"),
               Listed("operators/19", ("stable-after-heal",), "the jar synchronises only after a stalled fsync", "the jar")]
if RELEASE == "3.9.3":
    LISTED += [Listed("chaos-access", ("durable-server-state",), "the bug unsynced-rename", "the jar")]
else:  # in 3.9.3, zk-4925 makes our server violate the same guarantees
    LISTED += [Listed("apache/zk-2846", ("durable-server-state", "replica-agreement", "total-order"),
                      "only the jar sends a SNAP")]
if since("3.9.4"):
    LISTED += [Listed("apache/unsynced-log", ("server-conformance",), "the bug unsynced-log", "the jar")]
