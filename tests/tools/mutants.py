#!/usr/bin/python3
"""tests/tools/mutants.py [--seed N] [--count N] [-j N] [FILE[:LINE[:KIND]]...]: which small mistakes in protocol/ does zksim notice?

Each mutant is the present program with one change in one line: a relation off by one, a negated condition, an assignment or a call left out, two
arguments swapped.  A seeded sample of them is drawn, built, and tested with what a user has: sweeps of chaos, all scenarios, and the explorations that
end within a second.  A mutant is found when one of them reports a failure, crashes or no longer ends.  docs/results/detection.md explains the result.
"""
import argparse
import collections
import concurrent.futures
import pathlib
import random
import signal
import sys
import tempfile
import threading
import time

from mutant_builds import TREE, build_counting, build_mutant, build_original, lines_of
from mutant_tests import NAMES, make_batches
from mutations import ROOT, list_mutants, may_mutate, read_equivalent, statement_at

BUDGET = 60  # CPU seconds for a mutant
WORTH_COUNTING = 20  # from this many mutants on, it pays to measure which commands reach which lines
interrupted = threading.Event()


# ---- which mutants ------------------------------------------------------------------------------------------------


def mutants_at(place):
    """Of a folder, a file, FILE:LINE or FILE:LINE:KIND."""
    path, line, kind = [*place.split(":"), None, None][:3]
    files = sorted(str(file.relative_to(ROOT)) for file in (ROOT / path).rglob("*.c")) if (ROOT / path).is_dir() else [path]
    mutants = list_mutants([file for file in files if may_mutate(file) and (ROOT / file).exists()])
    chosen = [mutant for mutant in mutants if line in (None, str(mutant.line + 1)) and kind in (None, mutant.kind)]
    return chosen or sys.exit(f"{place}: no mutant can be made there")


def draw(options):
    mutants = [mutant for place in options.places for mutant in mutants_at(place)]
    print(f"{len(mutants)} possible mutants, seed {options.seed}", flush=True)
    sample = random.Random(options.seed).sample(mutants, min(len(mutants), 2 * options.count))
    equivalent = read_equivalent()
    return [mutant for mutant in sample if (mutant.file, mutant.before.strip(), mutant.after.strip()) not in equivalent][: options.count]


# ---- testing ----------------------------------------------------------------------------------------------------


def count_lines(batches, pool, jobs):
    program = build_counting(jobs)
    list(pool.map(lambda number: batches[number].count_lines(program, TREE / f"counts/{number}"), range(len(batches))))
    for name in NAMES:
        seconds = [each for batch in batches if batch.test == name for each in batch.seconds.values()]
        print(f"{name}: {len(seconds)} commands, {sum(seconds):.0f} CPU seconds while their lines are counted", flush=True)


def test_program(program, mutant, batches):
    """Until it reaches the changed line, a mutant behaves like the original, so a command that misses the line cannot find it."""
    statement = statement_at(lines_of(mutant.file), mutant.line)
    spent, is_reached = 0, False
    for batch in batches:
        if spent >= BUDGET or interrupted.is_set():
            return "survives", "the time is up", spent
        if batch.may_reach(mutant.file, statement):
            is_reached = True
            command, seconds = batch.try_on(program)
            spent += seconds
            if command is not None:
                return batch.test, command, spent
    return "survives", "" if is_reached else "never reached", spent


def test_mutant(mutant, batches):
    """(name of the test, command, CPU seconds); in place of the test "survives", or why there is no mutant."""
    with tempfile.TemporaryDirectory(dir=TREE) as folder:
        program, why_not = build_mutant(mutant, pathlib.Path(folder))
        return (why_not, "", 0) if program is None else test_program(program, mutant, batches)


# ---- reporting ----------------------------------------------------------------------------------------------------


def report(mutant, verdict, detail, seconds):
    print(f"{mutant.file}:{mutant.line + 1}:{mutant.kind}: {verdict}{': ' if detail else ''}{detail} ({seconds:.1f} s)")
    if verdict == "survives":
        print(f"    - {mutant.before.strip()}\n    + {mutant.after.strip()}")
    sys.stdout.flush()


def folder_of(mutant):
    parts = mutant.file.split("/")
    return parts[1] if len(parts) > 2 else "(top)"


def print_summary(results):
    survivors = sorted(result for result in results if result[1] == "survives")
    print(f"\n{len(survivors)} survive")
    for result in survivors:
        report(*result)
    tested = [(folder_of(mutant), verdict) for mutant, verdict, _, _ in results if verdict in ("survives", *NAMES)]
    print(f"\n| folder | mutants | {' | '.join(NAMES)} | found |\n|---|---|{'---|' * (len(NAMES) + 1)}")
    for folder in [*sorted({folder for folder, _ in tested}), None]:
        counts = collections.Counter(verdict for its_folder, verdict in tested if folder in (None, its_folder))
        total = sum(counts.values())
        cells = [str(counts[name]) for name in NAMES]
        print(f"| {folder or 'all'} | {total} | {' | '.join(cells)} | {100 * (total - counts['survives']) // max(total, 1)} % |")


# ---- all of it --------------------------------------------------------------------------------------------------


def parse_options():
    parser = argparse.ArgumentParser(description="Which small mistakes in protocol/ does zksim notice?")
    parser.add_argument("places", nargs="*", default=["protocol"], metavar="PLACE", help="mutate only these: a folder, or FILE[:LINE[:KIND]]")
    parser.add_argument("--seed", type=int, default=1, help="draws another sample, and other seeds of chaos")
    parser.add_argument("--count", type=int, default=230)
    parser.add_argument("--tests", "--judges", default=",".join(NAMES), help="only these (default: %(default)s)")
    parser.add_argument("-j", type=int, default=1, dest="jobs")
    options = parser.parse_args()
    options.tests = options.tests.split(",")
    if not set(options.tests) <= set(NAMES):
        parser.error(f"the tests are {', '.join(NAMES)}")
    return options


def main():
    options, results, began = parse_options(), [], time.time()
    sample = draw(options)
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)
    pool = concurrent.futures.ThreadPoolExecutor(options.jobs)
    try:
        build_original(options.jobs)
        batches = make_batches(options.tests, 1000 * options.seed)
        if len(sample) >= WORTH_COUNTING:
            count_lines(batches, pool, options.jobs)
        # Results are printed in the sample's order, so the output at any moment is a fair sample too.
        for mutant, verdict in zip(sample, pool.map(lambda mutant: test_mutant(mutant, batches), sample)):
            report(mutant, *verdict)
            results.append((mutant, *verdict))
    except KeyboardInterrupt:
        print(f"interrupted after {len(results)} of {len(sample)}")
    finally:
        interrupted.set()
        pool.shutdown(cancel_futures=True)
    print_summary(results)
    print(f"{time.time() - began:.0f} s")
    return len(results) < len(sample)


if __name__ == "__main__":
    sys.exit(main())
