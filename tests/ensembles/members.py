#!/usr/bin/env python3
"""tests/ensembles/members.py ZKSIM: servers keep the user's ids and host names in every output, and data centres have latencies."""
import os
import random
import re
import sqlite3
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from contextlib import closing

ZKSIM = os.path.abspath(sys.argv.pop(1))
IS_SLOW = os.environ.get("ZKSIM_SLOW", "0") != "0"
BACKUP = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../scenarios/protocols/backup.c")
MEMBERS = "member 300 zk3.example.org\nmember 100 zk1.example.org\nmember 200 [::1]\nmember 50 observer\n"
SMALL_NUMBER = re.compile(r"(server|observer|leader|learner|follows|following|voters|sid)[- =][1-4]\b(?![.,]?\d)")


class Scratch(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name

    def write(self, text, name="s.scn"):
        with open(os.path.join(self.folder, name), "w", encoding="utf-8") as file:
            file.write(text)
        return name

    def read(self, name):
        with open(os.path.join(self.folder, name), encoding="utf-8") as file:
            return file.read()

    def zksim(self, *arguments, status=0, commands=""):
        done = subprocess.run([ZKSIM, *arguments], cwd=self.folder, input=commands, text=True, timeout=300, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    def record(self, text, *arguments, status=0):
        return self.zksim("run", self.write(text), "--history", "h.db", "--strict", *arguments, status=status)

    def rows(self, sql):
        with closing(sqlite3.connect(os.path.join(self.folder, "h.db"))) as database:
            return database.execute(sql).fetchall()

    def observed(self, name, columns):
        return self.rows(f"SELECT {columns} FROM observations o JOIN observation_types t ON t.code = o.type "
                         f"JOIN nodes n ON n.id = o.node WHERE t.name = '{name}' ORDER BY o.id")

    def refused(self, text, message, *arguments):
        said = self.zksim("run", self.write(text + "\nrun for 1s\n"), *arguments, status=2)
        self.assertIn(message, said)
        self.assertEqual(said.count("\n"), 1, said)


class Members(Scratch):
    def test_the_highest_voter_leads_and_faults_find_their_servers(self):
        self.record(MEMBERS + "clients 1\nscript client 1 at 200,zk1.example.org: get /zookeeper/config\n"
                    "at 3s crash ZK3.example.org\nat 6s pause ::1 for 1ms\nat 7s crash observer-50\nrun for 8s\n")
        self.assertEqual(self.observed("established", "n.name"), [("server-300",), ("server-200",)])
        self.assertEqual({leader for leader, in self.observed("following", "value1")}, {300, 200})
        self.assertEqual(self.rows("SELECT server FROM nodes WHERE is_server"), [(100,), (200,), (300,), (50,)])
        self.assertEqual(self.rows("SELECT DISTINCT n.server FROM faults f JOIN nodes n ON n.id = f.node ORDER BY f.id"),
                         [(300,), (200,), (50,)])
        (config, session), = self.rows("SELECT CAST(result_data AS TEXT), session FROM operations")
        self.assertIn("server.100=zk1.example.org:2888:3888:participant\nserver.200=[::1]:2888:", config)
        self.assertEqual(session >> 56 & 0xff, 200)

    def test_outputs_have_ids_only(self):
        scenario = MEMBERS + ("flaw commit-without-quorum\nclients 2\nworkload register rate=20/s\n"
                              "datacenter a: 100 200 client 1\ndatacenter b: 300 50 client 2\nlatency a b 5ms\n"
                              "at 3s partition datacenter a | datacenter b for 15s\nrun for 30s\n")
        outputs = [self.record(scenario, "--record", "messages", status=1), self.zksim("check", "h.db", status=1),
                   self.zksim("show", "h.db", "--pings", "--rows", "400"), self.zksim("show", "h.db", "--violation"),
                   self.zksim("show", "h.db", "--timeline"), self.zksim("run", "s.scn", "--format", "json", status=1)]
        self.zksim("report", "h.db", "-o", "h.html")
        self.zksim("shrink", "s.scn", "--seed", "1", "-o", "small.scn")
        outputs += [self.zksim("run", "small.scn"), self.read("small.scn"), self.read("h.html")]
        for output in outputs:
            self.assertRegex(output, r"(server[- ]|member +)[123]00")
            self.assertIsNone(SMALL_NUMBER.search(output))
        self.assertRegex(self.read("small.scn"), r"(?m)^member +300 zk3\.example\.org$")

    def test_disks_keep_their_ids(self):
        members = "member 0\nmember 7\nmember 255\nclients 1\nrun for 3s\n"
        self.record(members + "script client 1: create /kept 1\n", "--dump-disks", "disks")
        self.assertEqual([self.read(f"disks/server-{myid}/myid") for myid in (0, 7, 255)], ["0\n", "7\n", "255\n"])
        self.record(members + "script client 1: get /kept\n", "--load-disks", "disks")
        self.assertEqual(self.rows("SELECT CAST(result_data AS TEXT) FROM operations"), [("1",)])

    def test_ephemeral_znodes_end_with_sessions_of_any_server(self):
        for myid in 0, 128, 255:
            self.record(f"member {myid}\nmember 1\nmember 2\nclients 2\nrun for 4s\n"
                        f"script client 1 at {myid}: create /e ephemeral, close\nscript client 2: wait 2s, exists /e\n")
            self.assertEqual(self.rows("SELECT error FROM operations WHERE CAST(path AS TEXT) = '/e' ORDER BY id"), [(0,), (-101,)])
            self.assertEqual(self.rows("SELECT session >> 56 & 255 FROM operations ORDER BY id LIMIT 1"), [(myid,)])

    def test_a_reconfiguration_hands_over_to_server_0(self):
        self.record("member 0 a\nmember 10 b\nmember 20 c\nmember 5 d spare\nset reconfigEnabled 1\nset skipACL 1\nclients 1\n"
                    "script client 1 at 0 retried: wait 2s, reconfig to 0,10,5:observer, wait 2s, get /zookeeper/config\n"
                    "at 6s clock-offset 0 1s\nat 7s clock-offset 0 0\nrun for 8s\n")
        self.assertEqual(self.observed("established", "n.name"), [("server-20",), ("server-0",)])
        config, = self.rows("SELECT CAST(result_data AS TEXT) FROM operations ORDER BY id DESC LIMIT 1")[0]
        self.assertRegex(config, r"server\.0=a:2888:3888:participant.*\nserver\.5=d:2888:3888:observer")

    def test_groups_and_weights_take_ids(self):
        self.record("member 10\nmember 20\nmember 30 c\ngroups 10 20 c\nweight 10 3\nclients 1\n"
                    "at 1s crash 20 30\nscript client 1 at 10 retried: wait 20s, create /alone\nrun for 25s\n")
        self.assertEqual(self.rows("SELECT error FROM operations"), [(0,)])

    def test_any_ids_bear_chaos(self):
        for seed in range(8 if IS_SLOW else 2):
            draw = random.Random(seed)
            ids = draw.sample([0, 1, 3, 63, 64, 127, 128, 254, 255, 1000, 10 ** 18 - 2], 5)
            text = "".join(f"member {myid}{' observer' * (i == 4)}\n" for i, myid in enumerate(ids))
            text += f"datacenter a: {ids[0]} {ids[1]} client 1\ndatacenter b: servers clients\nlatency a b 1..40ms\n"
            text += "set reconfigEnabled 1\nset skipACL 1\nworkload reconfig\n" * (seed % 2)
            self.zksim("run", self.write(text + "workload mixed rate=20/s\nchaos 2s..15s\nquiet from 15s\nrun for 60s\n"),
                       "--seed", str(seed + 1))

    def test_an_exploration_takes_members(self):
        said = self.zksim("explore", self.write("member 0\nmember 9\nmember 4\nclients 1\nscript client 1: create /a\n"
                                                "explore from established\nexplore states 300\nrun for 5s\n"))
        self.assertIn("states", said)

    def test_serve(self):
        self.write(MEMBERS + "member 1000 new spare\nset reconfigEnabled 1\nset skipACL 1\n")
        socket = os.path.join(self.folder, "ctl")
        with subprocess.Popen([ZKSIM, "serve", "s.scn", "--port", "0", "--socket", socket], cwd=self.folder, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as serve:
            deadline = threading.Timer(300, serve.kill)  # Each wait below fails then.
            deadline.start()
            try:
                self.assertTrue(any(re.match(r"server-\d00 leads", line) for line in serve.stdout))
                while len(re.findall(r"(follows|observes) server-\d00, epoch", self.zksim("ctl", "--socket", socket, "state"))) < 4:
                    time.sleep(0.05)
                self.assertIn("server.1000=new:2888:3888:participant", self.zksim("ctl", "--socket", socket, "reconfig", "add", "1000"))
                self.assertIn("server-100", self.zksim("ctl", "--socket", socket, "crash", "zk1.example.org"))
            finally:
                serve.terminate()
                serve.communicate()
                deadline.cancel()

    def test_refusals(self):
        self.refused(MEMBERS + "at 1s crash server 2", "s.scn:5:20: no server has the id '2'; the ids are 100, 200, 300, 50")
        self.refused(MEMBERS + "clients 1\nscript client 1 at 1: sync /", "no server has the id '1'")
        self.refused("member 1 a\nmember 2 a\nat 1s crash a", "several servers run on 'a'")
        self.refused("member 1\nmember 1", "server 1 is already a member")
        self.refused("member -1", "expected a server's id")
        self.refused("member 1 a:2888:3888", "without ports")
        self.refused("member 1 a obsrver", "did you mean 'observer'?")
        self.refused("member 1 observer", "no member votes")
        self.refused("servers 3\nmember 1", "use either that or 'member' lines")
        self.refused("member 1\nat 1s crash 1\nmember 0", "move this line up")
        self.refused("member 7\nmember 8\ngroups 7", "server 8 votes but is in no group")
        self.refused(MEMBERS, "no option can change their number", "--set", "servers=5")
        self.refused("member 255\nset extendedTypesEnabled 1", "use ids up to 254")


class Datacenters(Scratch):
    def test_latencies_add_to_the_network(self):
        self.record("servers 4\nnetwork loopback\nclients 2\ndatacenter a: 1 client 1\ndatacenter b: 2\ndatacenter c: 3\n"
                    "datacenter a: clients\nlatency a b 30ms\nlatency c b 10ms\nworkload register\nrun for 4s\n", "--record", "messages")
        least = {(a, b): ms for a, b, ms in self.rows(
            "SELECT a.name, b.name, min(delivered_ns - sent_ns) / 1000000 FROM messages JOIN nodes a ON a.id = sender "
            "JOIN nodes b ON b.id = receiver WHERE a.is_server AND b.is_server GROUP BY 1, 2")}
        for a, b, ms in (1, 2, 30), (2, 3, 10), (1, 3, 0), (2, 4, 0):
            self.assertEqual((least[f"server-{a}", f"server-{b}"], least[f"server-{b}", f"server-{a}"]), (ms, ms))

    def test_a_datacenter_is_a_target(self):
        self.record("clients 3\ndatacenter a: 1 client 2\ndatacenter b: servers clients\nat 1s pause datacenter a\nrun for 2s\n")
        self.assertEqual(self.rows("SELECT n.name FROM faults f JOIN nodes n ON n.id = f.node"), [("server-1",), ("client-2",)])

    @unittest.skipUnless(IS_SLOW, "it compiles a protocol")
    def test_nodes_of_an_own_protocol(self):
        self.record(f"protocol {self.write(self.read(BACKUP), 'backup.c')}\nnodes 2 replica\nnodes 1 client\nask clients: write 1\n"
                    "datacenter a: replicas\ndatacenter b: client-1\nlatency a b 40ms\nat 3s crash datacenter b\nrun for 4s\n")
        self.assertGreaterEqual(self.rows("SELECT returned_ns - invoked_ns FROM operations")[0][0], 80_000_000)
        self.assertEqual(self.rows("SELECT n.name FROM faults f JOIN nodes n ON n.id = f.node"), [("client-1",)])

    def test_refusals(self):
        self.refused("datacenter east: 1\nat 1s crash datacenter eats", "did you mean 'east'?")
        self.refused("latency a b 1ms", "there is no data centre yet")
        self.refused("datacenter a: 1\ndatacenter b: 1", "a node stands in only one")
        self.refused("datacenter a: leader", "expected nodes of this scenario")
        self.refused("datacenter a 1", "expected a name, a colon")
        self.refused("datacenter a: 1\ndatacenter b: 2\nlatency a b 1ms\nlatency b a 2ms", "already have a latency")
        self.assertIn("the data centre a names server 4, which does not exist", self.record("datacenter a: 4\nrun for 1s\n", status=1))


if __name__ == "__main__":
    unittest.main()
