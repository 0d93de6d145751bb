#!/usr/bin/python3
"""tests/install/clusters.py ZKSIM [parallel] [slurm]: the commands of "Join shards" in docs/faults/sweeps.md, as printed but with few seeds.

Starts an sshd and a Slurm of one node, on loopback and with keys of their own.
What is merged must be what the whole sweep or search prints.  Needs root."""
import contextlib
import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

TOP = Path(__file__).resolve().parents[2]
sys.path.append(str(TOP / "tests/apache"))
import loopback

PATIENCE = 900
FLAWED = " --flaw elect-older-zxid"
WALKS = "explore explore/3pc-partition --order walk --walks 2000 --keep-going"
REPLAY = "explore app.scn --lost-answers 1"
SCENARIO = "program 1 app.py\nquiet from 12s\nrun for 15s\n"
PROGRAM = """\
import os, kazoo.client
zk = kazoo.client.KazooClient(os.environ["ZKSIM_HOSTS"])
zk.start()
for number in range(20):
    zk.retry(zk.exists, f"/{number}")
"""

# A login lands in a folder of its own, as on another machine.
SSHD = """\
ListenAddress 127.0.0.1:{port}
HostKey {root}/host-key
AuthorizedKeysFile {root}/user-key.pub
AuthenticationMethods publickey
StrictModes no
PidFile none
PermitUserRC no
DisableForwarding yes
MaxStartups 100
SetEnv HOME={root}/remote
ForceCommand cd && echo >> {root}/logins && PATH={root}/bin:$PATH exec sh -c "$SSH_ORIGINAL_COMMAND"
"""
SSH = """\
HostName 127.0.0.1
Port {port}
IdentityFile {root}/user-key
IdentitiesOnly yes
IdentityAgent none
UserKnownHostsFile {root}/known-hosts
BatchMode yes
"""
SLURM = """\
ClusterName=zksim
SlurmctldHost=localhost(127.0.0.1)
SlurmctldPort={ports[0]}
SlurmdPort={ports[1]}
CommunicationParameters=NoInAddrAny,NoCtldInAddrAny
AuthInfo=socket={root}/munge.socket
StateSaveLocation={root}/state
SlurmdSpoolDir={root}/spool
SlurmctldPidFile={root}/slurmctld.pid
SlurmdPidFile={root}/slurmd.pid
MailProg=/bin/true
ProctrackType=proctrack/pgid
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=batch_sched_delay=0,sched_interval=1
SlurmdParameters=config_overrides
ReturnToService=2
NodeName=localhost NodeAddr=127.0.0.1 CPUs=8
PartitionName=all Nodes=localhost Default=YES
"""


def printed(word, seeds):
    """The one block of commands that has this word."""
    section = (TOP / "docs/faults/sweeps.md").read_text().split("## Join shards\n")[1].split("\n## ")[0]
    block, = (block for block in re.findall(r"(?:^    .*\n)+", section, re.MULTILINE) if word in block)
    return re.sub(r"--seeds 1\.\.\d+", f"--seeds {seeds}", re.sub(r"(?m)^    ", "", block))


def shell(script, folder):
    return subprocess.run(["bash", "-c", script], cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE, check=False)


def run_and_compare(name, script, folder, seeds, status):
    """The script ends with `zksim merge`, which gives no diagnosis."""
    merged = shell(script.rstrip() + " --format json > merged", folder)
    whole = shell(f"ZKSIM_DIAGNOSIS=none zksim sweep chaos --seeds {seeds} -j2 --format json", folder)
    if merged.returncode != status or whole.returncode != status or (folder / "merged").read_text() != whole.stdout:
        raise SystemExit(f"{script}{merged.stderr[-3000:]}\nclusters: {name}: not what the whole sweep gives (status {merged.returncode})")
    print(f"clusters: {name}: the same as the whole sweep")


def as_search(script, search):
    return re.sub(r"sweep chaos --seeds \S+", search, script)


def compare_search(name, script, folder, search):
    (folder / "app.py").write_text(PROGRAM)
    (folder / "app.scn").write_text(SCENARIO)
    answers = []
    for command in script.rstrip(), "zksim " + search:
        done = shell(command + " --format json > answer", folder)
        if done.returncode != 0:
            raise SystemExit(f"{command}\n{done.stderr[-3000:]}\nclusters: {name}: status {done.returncode}")
        found = json.loads((folder / "answer").read_text())
        answers.append({key: found[key] for key in found.keys() - {"seconds", "cpu_seconds", "memory", "distinct"}})
    if answers[0] != answers[1]:
        raise SystemExit(f"{answers}\nclusters: {name}: not what '{search}' gives")
    print(f"clusters: {name}: the same as '{search}'")


def await_that(what, holds):
    deadline = time.monotonic() + 120
    while not holds():
        if time.monotonic() > deadline:
            raise SystemExit(f"clusters: waited in vain until {what}")
        time.sleep(0.2)


@contextlib.contextmanager
def daemon(root, *command, listens=True):
    log = root / f"{Path(command[0]).name}.log"
    with log.open("w") as output:
        process = loopback.start(command, cwd=root, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    try:
        await_that(f"{command[0]} listens", lambda: not listens or process.poll() is not None or loopback.listeners(process.pid))
        if process.poll() is not None:
            raise SystemExit(f"clusters: {command[0]} has ended")
        yield
    except BaseException:
        print(f"== {log.name}\n{log.read_text()[-1500:]}", file=sys.stderr)
        raise
    finally:
        process.terminate()
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(30)
        process.kill()
        process.wait()


def new_folder(root):
    return Path(tempfile.mkdtemp(dir=root))


def try_parallel(root):
    port, = loopback.free_ports(1)
    for key in "host-key", "user-key":
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", root / key], check=True)
    (root / "known-hosts").write_text(f"[127.0.0.1]:{port} {(root / 'host-key.pub').read_text()}")
    (root / "sshd.conf").write_text(SSHD.format(root=root, port=port))
    (root / "ssh.conf").write_text(SSH.format(root=root, port=port))
    (root / "remote").mkdir()
    os.makedirs("/run/sshd", 0o755, exist_ok=True)  # sshd insists on it, and only its service makes it
    os.environ.update(PARALLEL_SSH=f"ssh -F {root}/ssh.conf", PARALLEL_HOME=str(new_folder(root)))
    with daemon(root, "/usr/sbin/sshd", "-D", "-e", "-f", f"{root}/sshd.conf"):
        for name, seeds, status in ("parallel --sshlogin", "1..20", 0), ("parallel --sshlogin, with failures", "1..20" + FLAWED, 1):
            run_and_compare(name, printed("parallel", seeds), new_folder(root), seeds, status)
        (root / "remote/app.py").write_text(PROGRAM)
        (root / "remote/app.scn").write_text(SCENARIO)
        for search in WALKS, REPLAY:
            script = as_search(printed("parallel", "1..1"), search)
            compare_search("parallel --sshlogin", script, new_folder(root), search)
    if len((root / "logins").read_text()) < 32 or list((root / "remote").rglob("*shard*")):
        raise SystemExit("clusters: the shards were not made on the other side, or have stayed there")
    here = re.sub(r"--sshlogin \S+", "", printed("parallel", "1..20"))
    run_and_compare("parallel on one machine", here, new_folder(root), "1..20", 0)


def try_slurm(root):
    (root / "munge.key").touch(0o600)
    (root / "munge.key").write_bytes(os.urandom(128))
    (root / "slurm.conf").write_text(SLURM.format(root=root, ports=loopback.free_ports(2)))
    for name in "state", "spool":
        (root / name).mkdir()
    os.environ["SLURM_CONF"] = str(root / "slurm.conf")
    folder, seeds = new_folder(root), "1..210"
    (folder / "sweep.sh").write_text(printed("#SBATCH", seeds))
    files = [f"--{option}={root}/munge.{name}" for option, name in (("socket", "socket"), ("key-file", "key"), ("pid-file", "pid"), ("seed-file", "seed"))]
    with daemon(root, "/usr/sbin/munged", "--foreground", "--force", *files, listens=False):  # by force: other users cannot reach its socket
        await_that("munged listens", (root / "munge.socket").exists)
        with daemon(root, "/usr/sbin/slurmctld", "-D"), daemon(root, "/usr/sbin/slurmd", "-D"):
            try:
                await_that("the node is idle", lambda: shell("sinfo -h -o %t", root).stdout == "idle\n")
                run_and_compare("Slurm", printed("--wait sweep.sh", seeds), folder, seeds, 0)
                (folder / "shard-3.json").unlink()
                if shell("zksim merge shard-*.json", folder).returncode != 1:
                    raise SystemExit("clusters: merge does not notice a lost shard")
                run_and_compare("Slurm, a lost shard", printed("--array=3 ", seeds), folder, seeds, 0)
                (folder / "sweep.sh").write_text(as_search(printed("#SBATCH", seeds), WALKS))
                compare_search("Slurm", printed("--wait sweep.sh", seeds), folder, WALKS)
            finally:
                shell("scancel --partition=all", root)
                await_that("all jobs have ended", lambda: shell("squeue -h", root).stdout == "")


def main():
    tries = {"parallel": try_parallel, "slurm": try_slurm}
    if len(sys.argv) < 2 or not set(sys.argv[2:]) <= set(tries) or os.geteuid() != 0:
        raise SystemExit(__doc__)
    # Slurm binds to the address of the machine's name or to all, so the test gets a name of its own.
    if socket.gethostname() != "localhost":
        os.execvp("unshare", ["unshare", "--uts", "sh", "-c", 'hostname localhost && exec "$@"', "sh", sys.executable, *sys.argv])
    for name in sys.argv[2:] or tries:
        with tempfile.TemporaryDirectory(prefix="zksim-") as scratch:
            root = Path(scratch)
            (root / "bin").mkdir()
            (root / "bin/zksim").symlink_to(os.path.abspath(sys.argv[1]))
            os.environ["PATH"] = f"{root}/bin:{os.environ['PATH']}"
            tries[name](root)


if __name__ == "__main__":
    main()
