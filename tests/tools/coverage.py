#!/usr/bin/python3
"""tests/tools/coverage.py [--lines] [-j N] [FOLDER...]: which share of protocol/'s lines the tests of tests/tools/mutants.py reach, folder by folder.

Files and functions count if tests/tools/mutants.py makes mistakes in them.  A line that no test reaches can hide any mistake: the lowest number is the
next hole to close.
"""
import argparse
import collections
import concurrent.futures

from mutant_builds import TREE, build_counting, build_original, counts_in, lines_of
from mutant_tests import NAMES, make_batches
from mutations import mutable_lines, may_mutate


def count_lines(batches, jobs):
    """The counts of each test go into a folder of its name."""
    program = build_counting(jobs)
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        list(pool.map(lambda batch: batch.count_lines(program, TREE / "counts" / batch.test), batches))


def reached(file, tests):
    """{line: whether one of the tests reaches it}."""
    counts = [counts_in(TREE / "counts" / test, file) for test in tests]
    return {number + 1: any(count[number + 1] for count in counts) for number, _ in mutable_lines(lines_of(file)) if number + 1 in counts[0]}


def print_unreached(files, tests):
    for file in files:
        lines = lines_of(file)
        for number, is_reached in reached(file, tests).items():
            if not is_reached:
                print(f"{file}:{number}: {lines[number - 1].strip()}")


def print_table(files, tests):
    columns = {tests[0]: tests[:1], "all tests": tests}
    folders = collections.defaultdict(list)
    for file in files:
        parts = file.split("/")
        folders[parts[1] if len(parts) > 2 else "(top)"].append(file)
    print(f"| folder | lines | {' | '.join(columns)} |\n|---|---:|{'---:|' * len(columns)}")
    for folder, its_files in [*sorted(folders.items()), ("all", files)]:
        results = [[line for file in its_files for line in reached(file, names).values()] for names in columns.values()]
        shares = [f"{100 * sum(result) // max(len(result), 1)} %" for result in results]
        print(f"| {folder} | {len(results[0])} | {' | '.join(shares)} |")


def main():
    parser = argparse.ArgumentParser(description="Which lines of protocol/ do the tests of tests/tools/mutants.py reach?")
    parser.add_argument("folders", nargs="*", default=["protocol"], metavar="FOLDER")
    parser.add_argument("--lines", action="store_true", help="also list the lines that none reaches")
    parser.add_argument("--tests", "--judges", default=",".join(NAMES), help="only these (default: %(default)s)")
    parser.add_argument("-j", type=int, default=1, dest="jobs")
    options = parser.parse_args()
    tests = [name for name in NAMES if name in options.tests.split(",")] or parser.error(f"the tests are {', '.join(NAMES)}")
    build_original(options.jobs)
    count_lines(make_batches(tests, 1000), options.jobs)
    files = sorted(str(path.relative_to(TREE)) for folder in options.folders for path in (TREE / folder).rglob("*.c"))
    files = [file for file in files if may_mutate(file)]
    if options.lines:
        print_unreached(files, tests)
    print_table(files, tests)


if __name__ == "__main__":
    main()
