"""Ensembles on loopback: Apache ZooKeeper in the release under test, and `zksim serve`."""
import atexit
import difflib
import os
import signal
import subprocess

from loopback import free_ports
from releases import CLASS_PATH, ask_release, reported, start_server


def require_same(name, theirs, ours):
    """Lines that Apache's servers and zksim's gave cause for."""
    differences = list(difflib.unified_diff(theirs, ours, "Apache", "zksim", lineterm="", n=4))
    if differences:
        raise SystemExit("\n".join([*differences, f"{name}: not the same"]))


class Apache:
    """Servers over the data directories ROOT/server-1, server-2, ...; a single one is standalone.  /zookeeper/config has their client ports if `tells_ports`.
    The last `observers` of them have no vote.  `own` gives the lines that one server has behind all others, and which replace those, by its index and
    the ports of all: between servers, and for elections."""

    def __init__(self, root, count, config="", java=(), tells_ports=False, class_path=CLASS_PATH, observers=0,
                 own=lambda index, quorum, election: ""):
        ports = free_ports(3 * count)
        self.hosts = [f"127.0.0.1:{port}" for port in ports[:count]]
        roles = [":observer" if i >= count - observers else "" for i in range(count)]
        self.processes, self.commands = [], []
        atexit.register(self.kill)  # also when a comparison fails
        servers = "".join(
            f"server.{i + 1}=127.0.0.1:{ports[count + i]}:{ports[2 * count + i]}{roles[i]}{f';{self.hosts[i]}' if tells_ports else ''}\n"
            for i in range(count))
        for i in range(count):
            folder = os.path.join(root, f"server-{i + 1}")
            os.makedirs(folder, exist_ok=True)
            with open(os.path.join(folder, "myid"), "w", encoding="ascii") as myid:
                myid.write(f"{i + 1}\n")
            path = os.path.join(folder, "zoo.cfg")
            with open(path, "w", encoding="ascii") as out:
                out.write(f"tickTime=1000\ninitLimit=20\nsyncLimit=10\ndataDir={folder}\nclientPort={ports[i]}\nclientPortAddress=127.0.0.1\n"
                          f"maxClientCnxns=0\nadmin.enableServer=false\n{config}{servers if count > 1 else ''}"
                          f"{'peerType=observer' if roles[i] else ''}\n{own(i, ports[count:2 * count], ports[2 * count:])}")
            self.commands.append(["java", "-Xmx1g", "-Dzookeeper.extendedTypesEnabled=true", *java, "-cp", class_path,
                                  "org.apache.zookeeper.server.quorum.QuorumPeerMain", path])
            self.processes.append(self.start(i))

    def start(self, index):
        command = self.commands[index]
        with open(os.path.join(os.path.dirname(command[-1]), "server.log"), "ab") as log:
            return start_server(command, int(self.hosts[index].rpartition(":")[2]), stdout=log, stderr=log)

    def restart(self, index):
        """As after a power failure."""
        self.processes[index].kill()
        self.processes[index].wait()
        self.processes[index] = self.start(index)

    def kill(self):
        for process, host in zip(self.processes, self.hosts):
            if not reported and process.poll() is None:  # a short test can end before the first question is answered
                ask_release(int(host.rpartition(":")[2]))
            process.kill()
        for process in self.processes:
            process.wait()

    stop = kill


class Simulated:
    """zksim serve with these arguments."""

    def __init__(self, zksim, *arguments):
        process = subprocess.Popen([zksim, "serve", "--port", "0", *arguments], stdin=subprocess.DEVNULL,
                                   stdout=subprocess.PIPE, text=True)
        self.processes = [process]
        atexit.register(self.kill)
        for line in process.stdout:
            if line.startswith("connect string "):
                self.hosts = line.split()[2].split(",")
                return
        raise SystemExit(f"zksim serve ended with status {process.wait()}")

    def stop(self):
        """Its verdicts count, too."""
        process = self.processes[0]
        process.send_signal(signal.SIGINT)
        report = process.stdout.read()
        if process.wait() != 0:
            print(report)
            raise SystemExit("zksim serve: a guarantee is violated")

    def kill(self):
        self.processes[0].kill()
        self.processes[0].wait()
