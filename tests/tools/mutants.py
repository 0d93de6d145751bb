#!/usr/bin/python3
"""tests/tools/mutants.py [--seed N] [--count N] [-j N] [FILE[:LINE[:KIND]]...]: which small mistakes in protocol/ does zksim notice?

Each mutant is the present program with one slip in one line: a relation off by one, a condition turned round, an assignment or a call left out, two
arguments swapped.  A seeded sample of them is drawn, built, and judged by what a user has: sweeps of chaos, all scenarios, and the explorations that
end within a second.  A mutant is found when one of them reports a failure, crashes or no longer ends.  tests/mutants/README.md explains the result.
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

from mutant_builds import TREE, build_counting, build_mutant, build_right, lines_of
from mutant_judges import NAMES, make_batches
from slips import ROOT, list_slips, may_slip, read_equivalent, statement_at

BUDGET = 60  # CPU seconds for a mutant
WORTH_COUNTING = 20  # mutants, from which on it pays to learn first which commands reach which lines
interrupted = threading.Event()


# ---- which slips ------------------------------------------------------------------------------------------------


def slips_at(place):
    """Of a folder, a file, FILE:LINE or FILE:LINE:KIND."""
    path, line, kind = [*place.split(":"), None, None][:3]
    files = sorted(str(file.relative_to(ROOT)) for file in (ROOT / path).rglob("*.c")) if (ROOT / path).is_dir() else [path]
    slips = list_slips([file for file in files if may_slip(file) and (ROOT / file).exists()])
    return [slip for slip in slips if line in (None, str(slip.line + 1)) and kind in (None, slip.kind)] or sys.exit(f"{place}: no slip can be made there")


def draw(options):
    slips = [slip for place in options.places for slip in slips_at(place)]
    print(f"{len(slips)} possible slips, seed {options.seed}", flush=True)
    sample = random.Random(options.seed).sample(slips, min(len(slips), 2 * options.count))
    equivalent = read_equivalent()
    return [slip for slip in sample if (slip.file, slip.before.strip(), slip.after.strip()) not in equivalent][: options.count]


# ---- judging ----------------------------------------------------------------------------------------------------


def count_lines(batches, pool, jobs):
    program = build_counting(jobs)
    list(pool.map(lambda number: batches[number].count_lines(program, TREE / f"counts/{number}"), range(len(batches))))
    for name in NAMES:
        seconds = [each for batch in batches if batch.judge == name for each in batch.seconds.values()]
        print(f"{name}: {len(seconds)} commands, {sum(seconds):.0f} CPU seconds while their lines are counted", flush=True)


def judge_program(program, slip, batches):
    """Up to its first slip a mutant does what the right program does, so a command that never comes to the line cannot find it."""
    statement = statement_at(lines_of(slip.file), slip.line)
    spent, is_reached = 0, False
    for batch in batches:
        if spent >= BUDGET or interrupted.is_set():
            return "survives", "the time is up", spent
        if batch.may_reach(slip.file, statement):
            is_reached = True
            command, seconds = batch.try_on(program)
            spent += seconds
            if command is not None:
                return batch.judge, command, spent
    return "survives", "" if is_reached else "never reached", spent


def judge_slip(slip, batches):
    """(name of the judge, command, CPU seconds); in place of the judge "survives", or why there is no mutant."""
    with tempfile.TemporaryDirectory(dir=TREE) as folder:
        program, why_not = build_mutant(slip, pathlib.Path(folder))
        return (why_not, "", 0) if program is None else judge_program(program, slip, batches)


# ---- telling ----------------------------------------------------------------------------------------------------


def tell(slip, verdict, detail, seconds):
    print(f"{slip.file}:{slip.line + 1}:{slip.kind}: {verdict}{': ' if detail else ''}{detail} ({seconds:.1f} s)")
    if verdict == "survives":
        print(f"    - {slip.before.strip()}\n    + {slip.after.strip()}")
    sys.stdout.flush()


def folder_of(slip):
    parts = slip.file.split("/")
    return parts[1] if len(parts) > 2 else "(top)"


def print_summary(results):
    survivors = sorted(result for result in results if result[1] == "survives")
    print(f"\n{len(survivors)} survive")
    for result in survivors:
        tell(*result)
    judged = [(folder_of(slip), verdict) for slip, verdict, _, _ in results if verdict in ("survives", *NAMES)]
    print(f"\n| folder | mutants | {' | '.join(NAMES)} | found |\n|---|---|{'---|' * (len(NAMES) + 1)}")
    for folder in [*sorted({folder for folder, _ in judged}), None]:
        counts = collections.Counter(verdict for its_folder, verdict in judged if folder in (None, its_folder))
        total = sum(counts.values())
        cells = [str(counts[name]) for name in NAMES]
        print(f"| {folder or 'all'} | {total} | {' | '.join(cells)} | {100 * (total - counts['survives']) // max(total, 1)} % |")


# ---- all of it --------------------------------------------------------------------------------------------------


def parse_options():
    parser = argparse.ArgumentParser(description="Which small mistakes in protocol/ does zksim notice?")
    parser.add_argument("places", nargs="*", default=["protocol"], metavar="PLACE", help="only slips there: a folder, or FILE[:LINE[:KIND]]")
    parser.add_argument("--seed", type=int, default=1, help="draws another sample, and other seeds of chaos")
    parser.add_argument("--count", type=int, default=230)
    parser.add_argument("--judges", default=",".join(NAMES), help="only these (default: %(default)s)")
    parser.add_argument("-j", type=int, default=1, dest="jobs")
    options = parser.parse_args()
    options.judges = options.judges.split(",")
    if not set(options.judges) <= set(NAMES):
        parser.error(f"the judges are {', '.join(NAMES)}")
    return options


def main():
    options, results, began = parse_options(), [], time.time()
    sample = draw(options)
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)
    pool = concurrent.futures.ThreadPoolExecutor(options.jobs)
    try:
        build_right(options.jobs)
        batches = make_batches(options.judges, 1000 * options.seed)
        if len(sample) >= WORTH_COUNTING:
            count_lines(batches, pool, options.jobs)
        # In the order of the sample: what has been told at any moment is a fair sample, too.
        for slip, verdict in zip(sample, pool.map(lambda slip: judge_slip(slip, batches), sample)):
            tell(slip, *verdict)
            results.append((slip, *verdict))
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
