#!/usr/bin/python3
"""Runs the linters of linters.py on what has not passed yet.  Call it by `make lint` or `make lint-NAME`.

A pass is kept under a hash of the file, its headers, the linter's command and settings, and the tool's version.
The slow linters get only the edited files, unless they are asked for.
"""
import argparse
import functools
import hashlib
import os
import re
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Iterable, NamedTuple

from linters import LINTERS, TOGETHER, Linter

PASSED = Path("build/lint/passed")
INCLUDE = re.compile(rb'#\s*include(?:_next)?\s*([<"])([^>"\n]+)')
# The files of one checkout are written within so many seconds, and count as equally old.
CHECKOUT_SECONDS = 2


class File(NamedTuple):
    changed: float
    digest: str


class Job(NamedTuple):
    linter: str
    files: list[str]
    inputs: set[str]
    keys: list[str]


def digest(parts: Iterable[str]) -> str:
    return hashlib.sha256(os.fsencode("\0".join(parts))).hexdigest()[:24]


def shell(command: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["sh", "-c", command, "lint", *arguments], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors="replace", check=False)


@functools.cache
def output(command: str, *arguments: str) -> str:
    done = shell(command, *arguments)
    if done.returncode != 0:
        sys.exit(f"lint: {command}: {done.stdout.strip()}")
    return done.stdout


@functools.cache
def files_of(pathspecs: str) -> list[str]:
    listed = output('git ls-files -z -co --exclude-standard -- "$@"', *pathspecs.split()) if pathspecs else ""
    return sorted(filter(os.path.isfile, listed.split("\0")))


@functools.cache
def read(path: str) -> File:
    status = os.stat(path)
    with open(path, "rb") as file:
        return File(status.st_mtime, digest([path, str(status.st_mode), hashlib.sha256(file.read()).hexdigest()]))


@functools.cache
def on_search_path(name: str, c_options: str) -> list[str]:
    folders = output(f"clang -E -v {c_options} -x c /dev/null").split("search starts here:")[-1].split("End of")[0]
    return [path for folder in folders.split() if os.path.isfile(path := os.path.normpath(f"{folder}/{name}"))]


@functools.cache
def included(path: str, c_options: str) -> set[str]:
    """This ignores #if, so it may name too many.  Asking the preprocessor about each file would take a minute."""
    found = set()
    for quote, name in INCLUDE.findall(Path(path).read_bytes()):
        beside = os.path.normpath(os.path.join(os.path.dirname(path), os.fsdecode(name)))
        is_beside = quote == b'"' and os.path.isfile(beside)
        found.update([beside] if is_beside else on_search_path(os.fsdecode(name), c_options))
    return found


@functools.cache
def with_headers(path: str, c_options: str) -> set[str]:
    found, new = {path}, {path}
    while new and c_options:
        new = set().union(*(included(header, c_options) for header in new)) - found
        found |= new
    return found


def last_change(paths: Iterable[str]) -> float:
    return max(read(path).changed for path in paths if not os.path.isabs(path) and not path.startswith("build/"))


@functools.cache
def edited() -> set[str]:
    """The files that differ from the upstream branch.  Without one, they are those that changed since the clone."""
    upstream = shell("git merge-base HEAD '@{upstream}'")
    commits = upstream.stdout if upstream.returncode == 0 else "HEAD " + output("git reflog --format=%H")
    return set(output('git diff -z --name-only "$1" -- && git ls-files -z -o --exclude-standard',
                      commits.split()[-1]).split("\0"))


def covering(paths: set[str], files: list[str], c_options: str) -> list[str]:
    """The files that are among the paths, and one file for each header among them that those do not include."""
    chosen: list[str] = []
    left = set(paths)
    for file in sorted(files, key=lambda file: file not in paths):
        if not left.isdisjoint(with_headers(file, c_options)):
            chosen.append(file)
            left -= with_headers(file, c_options)
    return chosen


def due_jobs(name: str, linter: Linter, wanted: list[str], passed: set[str], takes_all: bool) -> list[Job]:
    files = files_of(linter.files)
    if not files:
        sys.exit(f"lint: {name} has no file; correct tests/lint/linters.py")
    if wanted and linter.c_options:
        wanted = files = covering(set(wanted), files, linter.c_options)
    elif linter.is_slow and not takes_all:
        files = covering(edited(), files, linter.c_options)
    due = []
    for group in [files] if linter.batch == TOGETHER else [[file] for file in files]:
        if wanted and set(wanted).isdisjoint(group):
            continue
        inputs = set(files_of(linter.reads)).union(*(with_headers(file, linter.c_options) for file in group))
        key = digest([linter.command, output(linter.version), *group, *sorted(read(path).digest for path in inputs)])
        if key not in passed:
            due.append(Job(name, group, inputs, [key]))
    size = linter.batch or 1
    return [Job(name, [file for job in batch for file in job.files], set().union(*(job.inputs for job in batch)),
                [key for job in batch for key in job.keys])
            for batch in (due[first:first + size] for first in range(0, len(due), size))]


def run(job: Job, deadline: float) -> str:
    if time.monotonic() > deadline:
        return "left"
    done = shell(LINTERS[job.linter].command, *job.files)
    if done.returncode != 0:
        print(f"{done.stdout}FAILED: lint-{job.linter}\n", end="", flush=True)
        return "failed"
    # If a file was saved meanwhile, the linter may not have seen the text that was hashed.
    if all(os.path.exists(path) and os.stat(path).st_mtime == read(path).changed for path in job.inputs):
        with PASSED.open("a", encoding="ascii") as passed:
            passed.write("".join(f"{key}\n" for key in job.keys))
    return "passed"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--linter", default="", help="only the linters whose names begin with this")
    parser.add_argument("--all", action="store_true", help="the slow linters get all files, too")
    parser.add_argument("--seconds", type=float, default="inf", help="begin jobs only for this long")
    parser.add_argument("files", nargs="*", type=os.path.relpath, help="only these files")
    options = parser.parse_args()
    linters = {name: linter for name, linter in LINTERS.items() if name.startswith(options.linter)}
    if not linters:
        parser.error(f"no linter is called {options.linter}; there are {', '.join(LINTERS)}")
    for file in set(options.files).difference(*(files_of(linter.files) for linter in linters.values())):
        if not any(covering({file}, files_of(linter.files), linter.c_options) for linter in linters.values()):
            parser.error(f"{file} is no file of these linters")
    PASSED.parent.mkdir(parents=True, exist_ok=True)
    PASSED.touch()
    passed = set(PASSED.read_text(encoding="ascii").split())
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        list(pool.map(output, {linter.version for linter in linters.values()}))
        takes_all = bool(options.all or options.linter)
        jobs = [job for name, linter in linters.items()
                for job in due_jobs(name, linter, options.files, passed, takes_all)]
        # Edited files come first, the latest edit before the others; then the files whose headers were edited.
        checkout = min((last_change(job.files) for job in jobs), default=0) + CHECKOUT_SECONDS
        jobs.sort(key=lambda job: [-max(last_change(paths), checkout) for paths in (job.files, job.inputs)])
        deadline = time.monotonic() + options.seconds
        results = list(pool.map(functools.partial(run, deadline=deadline), jobs))
    left = f", {results.count('left')} left for later" if "left" in results else ""
    print(f"lint: {len(jobs)} due, {results.count('passed')} passed, {results.count('failed')} failed{left}")
    return 1 if "failed" in results else 0


if __name__ == "__main__":
    sys.exit(main())
