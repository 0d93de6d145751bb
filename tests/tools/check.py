#!/usr/bin/python3
"""tests/tools/check.py SECONDS|all [NAME...]: does the work of `make check`.

It runs CI's jobs that have not passed on this tree, the least known first.  Its memory is the results of try.sh.
"""
import functools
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
# Lint can stop at any file, so it never has to wait for a call with time for all of it.
LINT, LINT_COST = "make/lint", 10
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

    def result_name(self) -> str:
        """CI runs all unit suites as one test."""
        is_part = self.name.startswith("unit/") and not manifest.result_of(LOGS / self.run, self.name)
        return "unit" if is_part else self.name

    def last(self) -> Optional[manifest.Result]:
        return manifest.result_of(LOGS / self.run, self.result_name())

    def has_passed(self, tree: str) -> bool:
        return (last := self.last()) is not None and last.has_passed and last.tree == tree

    def has_failed(self) -> bool:
        return (last := self.last()) is not None and not last.has_passed

    def has_changed(self, edited: list[str]) -> bool:
        last, file = self.last(), manifest.file_of(self.name)
        return file is not None and (file.stat().st_mtime > last.time if last else str(file) in edited)

    def cost(self) -> float:
        own = manifest.result_of(LOGS / self.run, self.name)
        return LINT_COST if self.name == LINT else own.cost if own and own.has_passed else self.listed_cost


@functools.cache
def build_cost(run: str) -> float:
    """Every check makes the plain build, but the first sanitized test has to wait for another one."""
    return manifest.read()[0]["make/programs"].cost(run) if run == "sanitized" else 0


def times_of_sources() -> dict[Path, int]:
    return {path: path.stat().st_mtime_ns for path in manifest.sources()}


def all_jobs() -> list[Job]:
    """A target of the tier ci is a stage of .ci/run, and builds what it needs."""
    rows, _ = manifest.read()
    return [Job("ci" if name.startswith("make/") and row.tier == "ci" else run, name, row.cost(run))
            for run in PROGRAMS for name, row in rows.items() if row.is_in(run) and name != "make/programs"]


def least_known_first(jobs: list[Job]) -> list[Job]:
    edited = [line[3:] for line in manifest.git_files("status", "--porcelain", "--no-renames", "-uall")]
    now = time.time()

    def rank(job: Job) -> tuple[int, float]:
        if job.has_failed():
            return 0, job.cost()
        if job.run != "sanitized" and job.has_changed(edited):
            return 1, job.cost()
        age = now - last.time if (last := job.last()) else AGE_OF_UNKNOWN
        return 2, -age / (1 + job.cost() + build_cost(job.run))
    return sorted(jobs, key=rank)


class Runner:
    """A job that has begun runs to its end, so that even the longest gets a result."""

    def __init__(self, deadline: float) -> None:
        self.deadline = deadline
        self.sources = times_of_sources()
        self.failed: set[str] = set()
        self.built: dict[str, bool] = {}
        self.building = {run: threading.Lock() for run in PROGRAMS}

    def make(self, target: str, *variables: str) -> bool:
        has_passed = subprocess.run([*MAKE, target, *variables], check=False).returncode == 0
        if not has_passed:
            self.failed.add(target)
        return has_passed

    def build(self, run: str) -> bool:
        with self.building[run]:
            if run not in self.built:
                self.built[run] = self.make(PROGRAMS[run])
            return self.built[run]

    def has_time(self, seconds: float = 0) -> bool:
        return time.monotonic() + seconds <= self.deadline

    def lint(self, seconds: float = math.inf) -> bool:
        return self.make("lint", f"LINT_SECONDS={min(seconds, self.deadline - time.monotonic())}")

    def try_job(self, job: Job, must_run: bool) -> None:
        if not must_run and not self.has_time(job.cost() + (0 if job.run in self.built else build_cost(job.run))):
            return
        if job.run in PROGRAMS and not (self.build(job.run) and (must_run or self.has_time(job.cost()))):
            return
        # A lint that ends before the deadline has left nothing, so the job below only records that.
        if job.name == LINT and not (self.lint() and self.has_time()):
            return
        mode = ["MODE=asan", "PROGRAM=build/asan/zksim"] if job.run == "sanitized" else []
        if self.make(f"try-{job.name}", f"RUN={job.run}", *mode) and times_of_sources() != self.sources:
            result = LOGS / job.run / f"{job.name}.result"
            result.write_text(result.read_text().replace(os.environ["TREE"], "edited-meanwhile"))

    def try_all(self, jobs: list[Job]) -> None:
        """Whatever the time, it repeats one failed job and runs one other."""
        others = [job for job in jobs if not job.has_failed() and job.name != LINT]
        with ThreadPoolExecutor(len(os.sched_getaffinity(0)) + 1) as pool:
            list(pool.map(self.try_job, jobs, [job in jobs[:1] + others[:1] for job in jobs]))


def report(jobs: list[Job], tree: str) -> bool:
    """Prints what has not passed, and returns whether some of that has failed."""
    due = least_known_first([job for job in jobs if not job.has_passed(tree)])
    for run, name in sorted({(job.run, job.result_name()) for job in set(jobs) - set(due) if job.run == "long"}):
        for line in manifest.skipped_parts(LOGS / run, name):
            print(line)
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
    # If lint fails, its mend will change the tree, so a test's pass would be of no use.
    if due and seconds > 0 and runner.lint(FIRST_LINT_SECONDS) and runner.build("long"):
        runner.try_all(due)
    has_failed = report(jobs, manifest.tree_hash())
    if "lint" in runner.failed:
        print("FAILED: lint, as shown above")
    if not all(runner.built.values()):
        print("FAILED: the build, as shown above")
    return 1 if has_failed or runner.failed else 0


if __name__ == "__main__":
    try:
        sys.exit(main(*sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit(130)
