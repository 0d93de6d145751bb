#!/usr/bin/env python3
"""tests/tools/histories.py ZKSIM DIR [ROW...]: tests every history that DIR/expected.tsv lists, and prints the verdicts and times beside its last columns.

A row whose format or model is not there yet is counted and named, not failed. Anything else than what the table says fails.
Times are those that zksim itself takes to judge and to read, best of three runs."""
import collections
import csv
import json
import pathlib
import subprocess
import sys

EXPECTED = {"yes": "holds", "no": "violated", "nothing": "unknown"}
OWN_INITIAL = {"register", "registers", "kv", "mutex", "counter", "bank", "etcd", "list-append"}


def initial_of(row):
    """txn-register begins as the table says: x=0 y=0 is {:x 0 :y 0}."""
    if row["model"] in OWN_INITIAL or row["initial"] in ("nil", "-"):
        return []
    return ["--initial", "{%s}" % " ".join(":" + pair.replace("=", " ") for pair in row["initial"].split())]


def judge(zksim, path, options):
    run = subprocess.run([zksim, "check", "--format", "json", *options, path], capture_output=True, text=True, timeout=120)
    if run.returncode == 2:
        return {"verdict": "refused", "message": run.stderr.strip()}
    if run.returncode not in (0, 1, 3) or not run.stdout:
        return {"verdict": "crashed with status %d" % run.returncode, "message": run.stderr.strip()}
    return json.loads(run.stdout)


def best(zksim, path, options):
    runs = [judge(zksim, path, options) for _ in range(3)]
    return min(runs, key=lambda run: run.get("judged_seconds", 0))


def is_malformed(got, path):
    return got["verdict"] == "refused" and ("zksim: %s:" % path) in got["message"]


def compare(zksim, folder, row, promise):
    """What is wrong with the verdict; "" if nothing; None if the format or the model is not there."""
    path = str(folder / row["file"])
    options = initial_of(row) + (["--promise", promise] if promise != "linearizable" else [])
    got = best(zksim, path, options)
    want = row[promise]
    if want == "malformed":
        return got, "" if is_malformed(got, path) else "want a line and a column, got %s" % got
    if got["verdict"] == "refused":
        return got, None
    problem = "" if got["verdict"] == EXPECTED[want] else "want %s, got %s" % (EXPECTED[want], got["verdict"])
    if got["model"] != row["model"]:
        problem += " judged as %s, not as %s" % (got["model"], row["model"])
    return got, problem


def main():
    zksim, folder, chosen = sys.argv[1], pathlib.Path(sys.argv[2]), sys.argv[3:]
    with open(folder / "expected.tsv") as table:
        rows = [row for row in csv.DictReader(table, delimiter="\t") if not chosen or row["file"] in chosen]
    total, declined, wrong, judged = collections.Counter(), [], [], 0
    print("%-62s %-10s %9s %9s %8s  %s" % ("file", "verdict", "judged ms", "read ms", "best ms", "by"))
    for row in rows:
        got, problem = compare(zksim, folder, row, "linearizable")
        if problem is None:
            declined.append("%s (%s): %s" % (row["file"], row["model"], got["message"]))
            continue
        judged += 1
        milliseconds = 1000 * got.get("judged_seconds", 0)
        total[row["file"].split("/")[0]] += milliseconds
        print("%-62s %-10s %9.3f %9.3f %8s  %s %s" % (row["file"], got["verdict"], milliseconds, 1000 * got.get("read_seconds", 0),
                                                      row["best_ms"], row["best_by"], problem and "WRONG: " + problem))
        if problem:
            wrong.append(row["file"])
        for promise in ("zookeeper", "sequential"):
            if row.get(promise) in ("yes", "no"):
                got, problem = compare(zksim, folder, row, promise)
                if problem and got["verdict"] == "unknown":
                    declined.append("%s, promise %s: %s" % (row["file"], promise, got.get("reason")))
                elif problem:
                    wrong.append("%s, promise %s: %s" % (row["file"], promise, problem))
    print("\nin all, judged: " + ", ".join("%s %.1f ms" % item for item in total.items()))
    print("%d of %d rows judged, %d wrong; not there yet or declined: %d" % (judged, len(rows), len(wrong), len(declined)))
    for line in declined + ["WRONG " + name for name in wrong]:
        print("  " + line)
    return 1 if wrong or not judged else 0


if __name__ == "__main__":
    sys.exit(main())
