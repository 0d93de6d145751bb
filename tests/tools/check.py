#!/usr/bin/python3
"""tests/tools/check.py SECONDS|all [NAME...]: does the work of `make check`.

It runs CI's jobs that have not passed on this tree, the least known first.  Its memory is the results of try.sh.
"""
import math
import os
import subprocess
import sys
import textwrap
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple, Optional

import manifest

LOGS = Path("build/logs")
MAKE = ["make", "-s", "--no-print-directory"]
# After an edit of a common header, lint takes minutes.  What it does not reach in this time waits for its turn.
FIRST_LINT_SECONDS = 40
AGE_OF_UNKNOWN = 30 * 24 * 3600
NAMES_SHOWN = 20
# The folder of a job's result, and the target that builds what the job runs.
PROGRAMS = {"long": "test-programs", "sanitized": "sanitized-programs"}


class Job(NamedTuple):
    run: str
    name: str
    listed_cost: float

    def __str__(self) -> str:
        return f"sanitized/{self.name}" if self.run == "sanitized" else self.name

    def last(self) -> Optional[manifest.Result]:
        """CI runs all unit suites as one test."""
        own = manifest.result_of(LOGS / self.run, self.name)
        whole = manifest.result_of(LOGS / self.run, "unit") if self.name.startswith("unit/") else None
        return own or (whole and whole._replace(cost=self.listed_cost))

    def has_passed(self, tree: str) -> bool:
        return (last := self.last()) is not None and last.has_passed and last.tree == tree

    def has_failed(self) -> bool:
        return (last := self.last()) is not None and not last.has_passed

    def has_changed(self, edited: list[str]) -> bool:
        last, file = self.last(), manifest.file_of(self.name)
        return file is not None and (file.stat().st_mtime > last.time if last else str(file) in edited)

    def cost(self) -> float:
        return last.cost if (last := self.last()) and last.has_passed else self.listed_cost


def all_jobs() -> list[Job]:
    """A target of the tier ci is a stage of .ci/run, and builds what it needs."""
    rows, _ = manifest.read()
    return [Job("ci" if name.startswith("make/") and row.tier == "ci" else run, name, row.cost(run))
            for run in PROGRAMS for name, row in rows.items() if row.is_in(run) and name != "make/programs"]


def least_known_first(jobs: list[Job]) -> list[Job]:
    edited = [line[3:] for line in manifest.git_files("status", "--porcelain", "--no-renames", "-uall")]
    now = time.time()
    # The first sanitized test has to wait for a build of its own.
    build_cost = manifest.read()[0]["make/programs"].cost("sanitized")

    def rank(job: Job) -> tuple[int, float]:
        if job.has_failed():
            return 0, job.cost()
        if job.run != "sanitized" and job.has_changed(edited):
            return 1, job.cost()
        age = now - last.time if (last := job.last()) else AGE_OF_UNKNOWN
        return 2, -age / (1 + job.cost() + (build_cost if job.run == "sanitized" else 0))
    return sorted(jobs, key=rank)


class Runner:
    """A job that has begun runs to its end, so that even the longest gets a result."""

    def __init__(self, deadline: float) -> None:
        self.deadline = deadline
        self.has_begun = False
        self.has_failed = False
        self.built: dict[str, bool] = {}
        self.building = {run: threading.Lock() for run in PROGRAMS}

    def make(self, *arguments: str) -> bool:
        has_passed = subprocess.run([*MAKE, *arguments], check=False).returncode == 0
        self.has_failed |= not has_passed
        return has_passed

    def build(self, run: str) -> bool:
        with self.building[run]:
            if run not in self.built:
                self.built[run] = self.make(PROGRAMS[run])
            return self.built[run]

    def try_job(self, job: Job) -> None:
        if self.has_begun and time.monotonic() + job.cost() > self.deadline:
            return
        self.has_begun = True
        if job.run not in PROGRAMS or self.build(job.run):
            mode = ["MODE=asan", "PROGRAM=build/asan/zksim"] if job.run == "sanitized" else []
            self.make(f"try-{job.name}", f"RUN={job.run}", *mode)


def report(jobs: list[Job], tree: str) -> bool:
    """Prints what has not passed, and returns whether some of that has failed."""
    due = least_known_first([job for job in jobs if not job.has_passed(tree)])
    print(f"check: {len(jobs) - len(due)} of {len(jobs)} jobs have passed on this tree")
    for job in filter(Job.has_failed, due):
        print(f"FAILED: {job}; its output is in {LOGS / job.run}/")
    waiting = [job for job in due if not job.has_failed()]
    (LOGS / "due.txt").write_text("".join(f"{job}\n" for job in due), encoding="utf-8")
    if waiting:
        names = " ".join(map(str, waiting[:NAMES_SHOWN]))
        more = f" and {len(waiting) - NAMES_SHOWN} more ({LOGS}/due.txt)" if len(waiting) > NAMES_SHOWN else ""
        print(textwrap.fill(f"Not run yet, about {sum(map(Job.cost, waiting)):.0f} CPU seconds: {names}{more}", 100,
                            subsequent_indent="  ", break_on_hyphens=False))
        print("'make check' goes on with these, and 'make check TIME=all' runs them all.")
    return len(waiting) < len(due)


def refuse(problem: str) -> int:
    print(f"make check: {problem}", file=sys.stderr)
    return 2


def main(limit: str = "", *wanted: str) -> int:
    if limit != "all" and not limit.removesuffix("s").isdecimal():
        return refuse(f"TIME={limit}: write a number of seconds, such as 300, or 'all'")
    jobs = [job for job in all_jobs() if not wanted or str(job) in wanted]
    for name in set(wanted) - set(map(str, jobs)):
        return refuse(f"CI has no job {name}; {manifest.MANIFEST} lists them")
    seconds = math.inf if limit == "all" else int(limit.removesuffix("s"))
    runner = Runner(time.monotonic() + seconds)
    tree = os.environ["TREE"] = manifest.tree_hash()
    LOGS.mkdir(parents=True, exist_ok=True)
    due = least_known_first([job for job in jobs if not job.has_passed(tree)])
    is_stopped = False
    if due and seconds > 0:
        # The mend of such a failure changes the tree, so a test's pass would be of no use.
        is_stopped = not (runner.make("lint", f"LINT_SECONDS={min(seconds, FIRST_LINT_SECONDS)}")
                          and runner.build("long"))
        with ThreadPoolExecutor(len(os.sched_getaffinity(0)) + 1) as pool:
            list(pool.map(runner.try_job, [] if is_stopped else due))
    has_failed = report(jobs, manifest.tree_hash())
    if is_stopped or False in runner.built.values():
        print(f"FAILED: {'the build' if runner.built else 'lint'}, as shown above")
    return 1 if has_failed or runner.has_failed else 0


if __name__ == "__main__":
    try:
        sys.exit(main(*sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit(130)
