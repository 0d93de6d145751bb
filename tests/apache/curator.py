#!/usr/bin/python3
"""A program of Apache Curator sees the same of Apache ZooKeeper and of zksim, also when a server goes away.

    tests/apache/curator.py build/zksim

The program is CuratorProgram.java; both ensembles have three servers. Then it plays on Apache's through `zksim record --rewrite-config`, and must not find a way past: Curator
connects to the addresses that /zookeeper/config says. Needs the Debian packages zookeeper, libcurator-recipes-java and a Java
compiler; without them it says so and is no failure.
"""
import difflib
import os
import shutil
import subprocess
import sys
import tempfile

import mt_client
from releases import CLASS_PATH

sys.path.append(os.path.join(os.path.dirname(__file__), "../../sim/live/python"))
import zksim  # noqa: E402

JARS = [f"/usr/share/java/{name}.jar" for name in ("curator-client", "curator-framework", "curator-recipes", "guava", "slf4j-nop")]


def play_through_record(program, expected):
    root = tempfile.mkdtemp()
    apache = mt_client.Real(root, 3, tells_ports=True)
    try:
        mt_client.await_apache(apache)
        with zksim.record(",".join(apache.hosts), "--rewrite-config") as between:  # which raises PromiseBroken
            apache.hosts = between.hosts.split(",")
            said = mt_client.play(apache, program)
    finally:
        apache.kill()
        shutil.rmtree(root)
    if said != expected:
        raise SystemExit("\n".join(difflib.unified_diff(expected, said, "Apache", "Apache through record", lineterm="")))
    if "of nobody in the record" in between.report:
        raise SystemExit(between.report)
    print("curator: the same through record, and all promises hold")


def main():
    if len(sys.argv) != 2:
        raise SystemExit(__doc__)
    missing = [jar for jar in JARS if not os.path.exists(jar)] + [name for name in ("java", "javac") if shutil.which(name) is None]
    if missing:
        print("curator: NOT RUN, as there is no " + ", ".join(missing), file=sys.stderr)
        return
    classes = tempfile.mkdtemp()
    try:
        path = ":".join([classes, *JARS, CLASS_PATH])
        source = os.path.join(os.path.dirname(__file__), "CuratorProgram.java")
        subprocess.run(["javac", "-nowarn", "-d", classes, "-cp", path, source], check=True)
        program = ["java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", path, "CuratorProgram"]
        expected = mt_client.compare("curator", sys.argv[1], program)
        os.environ["ZKSIM"] = os.path.abspath(sys.argv[1])
        play_through_record(program, expected)
    finally:
        shutil.rmtree(classes)


if __name__ == "__main__":
    main()
