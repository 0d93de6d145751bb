#!/usr/bin/python3
"""Disks change hands between zksim and Apache ZooKeeper, and the tree stays the same.

    tests/apache/disks.py build/zksim

1. A simulated run leaves its disks (--dump-disks); an Apache ensemble opens them.
2. An Apache ensemble is written to and stopped; `zksim serve --load-disks` opens its data directories.

Each time both are asked for every znode: data, ACL and the whole Stat have to be equal.  /zookeeper/config, which each server makes
from its own configuration, is left out.  While they replay the logs, both compare their tree with the digest of every transaction and of the
snapshot: neither may count a mismatch.  Needs the Debian packages zookeeper and python3-kazoo.
"""
import glob
import logging
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import zlib

from kazoo.security import make_acl, make_digest_acl_credential

from clients import connect
from ensembles import Apache, Simulated
from releases import IMITATE

logging.getLogger("kazoo").setLevel(logging.CRITICAL)

WORDS = "4lw.commands.whitelist=mntr\n"
SCENARIOS = {
    "calm": ("scenarios/calm.scn", ["--set", "sessionTimeout=40s"]),
    "crashes": ("scenarios/deposed-leader.scn", ["--set", "sessionTimeout=40s"]),
    "snapshots": ("scenarios/calm.scn", ["--set", "sessionTimeout=40s", "--set", "snapCount=100", "--seed", "7"]),
}


def tree_of(hosts):
    """path -> (data, ACL, Stat) of all that can be read."""
    client = connect(",".join(hosts), "reader:secret")
    client.sync("/")
    tree = {}
    left = ["/"]
    while left:
        path = left.pop()
        data, stat = client.get(path)
        tree[path] = (data, client.get_acls(path)[0], tuple(stat))
        left += [f"{path.rstrip('/')}/{name}" for name in client.get_children(path)]
    client.stop()
    client.close()
    del tree["/zookeeper/config"]
    return tree


def monitor(host):
    """What that server says to mntr."""
    address, port = host.split(":")
    with socket.create_connection((address, int(port))) as connection:
        connection.sendall(b"mntr")
        answer = b"".join(iter(lambda: connection.recv(65536), b"")).decode()
    return dict(line.split("\t") for line in answer.splitlines())


def mismatches(host):
    """How often that server found a digest that was not its tree's."""
    return int(monitor(host)["zk_digest_mismatches_count"])


def require_no_mismatch(name, hosts):
    counts = [mismatches(host) for host in hosts]
    if any(counts):
        raise SystemExit(f"{name}: the servers count {counts} mismatches of digests")


def compare(name, ours, theirs):
    different = [path for path in sorted(set(ours) | set(theirs)) if ours.get(path) != theirs.get(path)]
    for path in different[:5]:
        print(f"{name}: {path}\n  zksim:  {ours.get(path)}\n  Apache: {theirs.get(path)}")
    if different:
        raise SystemExit(f"{name}: {len(different)} of {len(theirs)} znodes differ")
    print(f"{name}: {len(theirs)} znodes, all equal", flush=True)


def from_zksim(zksim, scratch, name):
    scenario, options = SCENARIOS[name]
    disks = os.path.join(scratch, name)
    subprocess.run([zksim, "run", scenario, "--dump-disks", disks, *IMITATE, *options], check=True, stdout=subprocess.DEVNULL)
    count = len(os.listdir(disks))
    copy = disks + "-apache"
    shutil.copytree(disks, copy)
    simulated = Simulated(zksim, "--servers", str(count), "--load-disks", disks, "--words", "mntr", *IMITATE)
    apache = Apache(copy, count, config=WORDS)
    ours = tree_of(simulated.hosts)
    theirs = tree_of(apache.hosts)
    require_no_mismatch(f"{name}: Apache opens the disks of zksim", apache.hosts)
    require_no_mismatch(f"{name}: zksim opens its own disks", simulated.hosts)
    apache.stop()
    simulated.stop()
    compare(f"{name}: Apache opens the disks of zksim", ours, theirs)


def spoil_a_digest(folder):
    """The last create of the log gets the digest of another tree, and its record the checksum for that."""
    path = sorted(glob.glob(os.path.join(folder, "server-*", "version-2", "log.*")))[0]
    with open(path, "r+b") as log:
        octets = bytearray(log.read())
        start, last = 16, 0
        while start + 12 < len(octets) and (length := int.from_bytes(octets[start + 8:start + 12], "big")) > 0:
            last = start if octets[start + 40:start + 44] == b"\0\0\0\1" else last
            start += 13 + length
        end = last + 12 + int.from_bytes(octets[last + 8:last + 12], "big")
        octets[end - 1] ^= 1
        octets[last:last + 8] = zlib.adler32(octets[last + 12:end]).to_bytes(8, "big")
        log.seek(0)
        log.write(octets)


def notice_another_tree(zksim, scratch):
    """Both count a digest that is wrong: without this, no mismatch would prove nothing."""
    disks = os.path.join(scratch, "spoiled")
    subprocess.run([zksim, "run", "scenarios/calm.scn", "--set", "standalone=1", "--set", "servers=1", *IMITATE, "--dump-disks", disks],
                   check=True, stdout=subprocess.DEVNULL)
    spoil_a_digest(disks)
    ours = subprocess.run([zksim, "run", "scenarios/calm.scn", "--set", "standalone=1", "--set", "servers=1", *IMITATE, "--load-disks", disks],
                          check=False, stdout=subprocess.PIPE, text=True).stdout
    apache = Apache(disks, 1, config=WORDS)
    connect(apache.hosts[0]).stop()
    counted = mismatches(apache.hosts[0])
    apache.stop()
    if counted != 1 or "replica-agreement is violated" not in ours:
        raise SystemExit(f"a wrong digest: Apache counts {counted} mismatches, and zksim says\n{ours}")
    print("a wrong digest: both notice it", flush=True)


def write_all_kinds(hosts):
    client = connect(",".join(hosts), "reader:secret")
    acl = make_acl("digest", make_digest_acl_credential("reader", "secret"), all=True)
    client.create("/plain", b"data")
    client.create("/null", None)
    client.create("/closed", b"secret", acl=[acl])
    client.create("/closed/child", b"", acl=[acl, make_acl("ip", "127.0.0.1", read=True)])
    client.set_acls("/plain", [make_acl("world", "anyone", all=True), acl])
    for number in range(300):
        client.create("/plain/s-", str(number).encode(), sequence=True)
    for name in client.get_children("/plain")[::3]:
        client.delete(f"/plain/{name}")
    for number in range(50):
        client.set("/plain", b"x" * number)
    client.create("/plain/ephemeral", b"", ephemeral=True)
    multi = client.transaction()
    multi.create("/multi", b"1")
    multi.set_data("/multi", b"2")
    multi.create("/multi/\u00fcnicode", b"\x00\xff")
    multi.commit()
    return client


def from_apache(zksim, scratch):
    root = os.path.join(scratch, "apache")
    apache = Apache(root, 3)
    writer = write_all_kinds(apache.hosts)
    theirs = tree_of(apache.hosts)
    apache.stop()
    writer.stop()
    simulated = Simulated(zksim, "--servers", "3", "--load-disks", root, "--words", "mntr", *IMITATE)
    ours = tree_of(simulated.hosts)
    require_no_mismatch("zksim opens the data directories of Apache", simulated.hosts)
    simulated.stop()
    compare("zksim opens the data directories of Apache", ours, theirs)


def main():
    if len(sys.argv) != 2:
        raise SystemExit(__doc__)
    scratch = tempfile.mkdtemp()
    try:
        for name in SCENARIOS:
            from_zksim(sys.argv[1], scratch, name)
        from_apache(sys.argv[1], scratch)
        notice_another_tree(sys.argv[1], scratch)
    finally:
        shutil.rmtree(scratch)


if __name__ == "__main__":
    main()
