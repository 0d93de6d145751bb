#!/usr/bin/python3
"""Measures whether the tests of a lab tell right work from wrong work.  docs/course/writing-labs.md says what a lab's folder holds.

mistakes   each patch in mistakes/ fails the tests after `Fails:`, and no other but those after `May fail:`;
           with other seeds than the students', at least one of them
solutions  solution/, alternative/ and each patch in variants/ get all points on each range of seeds
mutants    which changes of one line, among the lines that the solution adds to start/, keep all points

The submissions stay in build/labs/LAB/, ready for `zksim lab check`; translations stay in its folder python/ or java/.
The status is 1 if a mistake or a solution gets other points than it should.
"""
import argparse
import concurrent.futures
import configparser
import difflib
import json
import os
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile

from mutations import ROOT, Mutant, is_code, mutants_in_line

BUILT = ROOT / "build/labs"
RANGE_DISTANCE = 100000


# ---- submissions --------------------------------------------------------------------------------------------------


def find_lab(name):
    found = [pathlib.Path(name).resolve()] if (pathlib.Path(name) / "lab.ini").exists() else list(ROOT.glob(f"scenarios/labs/{name}-*"))
    return found[0] if found else sys.exit(f"{name} is neither the number of a lab nor its folder")


def file_of(lab):
    ini = configparser.ConfigParser(interpolation=None, inline_comment_prefixes="#")
    ini.read(lab / "lab.ini")
    return ini["lab"]["file"]


def language_of(lab):
    return {".py": "python", ".java": "java"}.get(pathlib.Path(file_of(lab)).suffix, "c")


def part_of(lab, options):
    """Where a lab has the files of the chosen language."""
    return lab if options.language in ("c", language_of(lab)) else lab / options.language


def has_language(lab: pathlib.Path, options: argparse.Namespace) -> bool:
    return options.language == language_of(lab) or (lab / options.language).is_dir()


def copy_of(options, lab, origin, name):
    """A scenario that `origin` lacks comes from the solution.  One that a translation lacks comes from the original."""
    folder = BUILT / part_of(lab, options).relative_to(lab.parent) / name
    ignored = None if part_of(lab, options) == lab else shutil.ignore_patterns("*.py" if language_of(lab) == "python" else "*.[ch]")
    shutil.rmtree(folder, ignore_errors=True)
    for source in ("solution", origin):
        for files in (lab / source, part_of(lab, options) / source):
            if files.is_dir():
                shutil.copytree(files, folder, ignore=ignored, dirs_exist_ok=True)
    return folder


def patched(options, lab, patch):
    text = patch.read_text()
    folder = copy_of(options, lab, "start" if "\n--- start/" in text else "solution", patch.stem)
    done = subprocess.run(["patch", "-s", "-p1", "-F0", "--no-backup-if-mismatch", "-d", folder], input=text, text=True, check=False)
    return folder if done.returncode == 0 else sys.exit(f"{patch} does not apply")


def sample_of(items, options):
    count = len(items) if options.count is None else min(len(items), options.count)
    return sorted(random.Random(options.seed).sample(sorted(items), count))


def chosen(folders, options):
    """Every submission is made, so a patch that no longer applies is noticed even if it is not checked."""
    named = [folder for folder in folders if not options.only or folder.name in options.only]
    if missing := set(options.only or []) - {folder.name for folder in named}:
        sys.exit(f"there is no submission {', '.join(sorted(missing))}")
    return sample_of(named, options)


# ---- checking -----------------------------------------------------------------------------------------------------


def check(options, lab, folder, *more):
    """The JSON of `lab check`, with the CPU seconds and the names of the tests that failed."""
    command = [options.zksim, "lab", "check", folder, "--lab", lab, "--format", "json", "--report", os.devnull, *more]
    with tempfile.TemporaryFile("w+") as said, subprocess.Popen(command, stdout=subprocess.PIPE, stderr=said, text=True) as process:
        output = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
        if process.returncode not in (0, 1):
            said.seek(0)
            sys.exit(f"{folder}: status {process.returncode}: {said.read()}")
    result = json.loads(output)
    return result | {"seconds": usage.ru_utime + usage.ru_stime, "failed": [test["name"] for test in result["tests"] if test["points"] < test["most"]]}


def check_ranges(options, lab, folder):
    """The first range is the one that students try."""
    numbers = range(options.first_range, options.first_range + options.ranges)
    return [check(options, lab, folder, *(["--seed", str(RANGE_DISTANCE * number + 1)] if number > 0 else [])) | {"range": number} for number in numbers]


def report(folder, results, is_right):
    points = " ".join(str(result["points"]) for result in results)
    seconds = sum(result["seconds"] for result in results) / len(results)
    print(f"{folder.relative_to(BUILT)}: {points} points, {seconds:.1f} CPU s each", flush=True)
    wrong = [result for result in results if not is_right(result)]
    for result in wrong:
        print(f"    NOT AS EXPECTED in range {result['range']}: " + (f"Fails: {' '.join(result['failed'])}" if result["compiles"] else "does not compile"))
    return not wrong


def failures_of(patch):
    """The tests that a mistake has to fail, and all that it may fail."""
    _, second, third = patch.read_text().splitlines()[:3]
    sure = set(second.removeprefix("Fails:").split())
    return sure, sure | set(third.removeprefix("May fail:").split() if third.startswith("May fail:") else [])


def measure_mistakes(options, lab, pool):
    def is_right(folder):
        sure, possible = failures_of(part_of(lab, options) / f"mistakes/{folder.name}.patch")
        return lambda result: result["compiles"] and (sure <= set(result["failed"]) <= possible if result["range"] == 0 else bool(sure & set(result["failed"])))

    for patch in part_of(lab, options).glob("mistakes/*.patch"):
        (sure, possible), original = failures_of(patch), lab / "mistakes" / patch.name
        if original.exists() and not sure <= failures_of(original)[0] <= possible:
            sys.exit(f"{patch} names other tests than {original}")
    folders = chosen([patched(options, lab, patch) for patch in part_of(lab, options).glob("mistakes/*.patch")], options)
    rows = zip(folders, pool.map(lambda folder: check_ranges(options, lab, folder), folders))
    return all([report(folder, results, is_right(folder)) for folder, results in rows])


def measure_solutions(options, lab, pool):
    folders = [copy_of(options, lab, origin.name, origin.name) for origin in [lab / "solution", *part_of(lab, options).glob("alternative")]]
    folders = chosen(folders + [patched(options, lab, patch) for patch in part_of(lab, options).glob("variants/*.patch")], options)
    rows = zip(folders, pool.map(lambda folder: check_ranges(options, lab, folder), folders))
    return all([report(folder, results, lambda result: result["points"] == result["most"]) for folder, results in rows])


# ---- mutants ------------------------------------------------------------------------------------------------------


def list_mutants(lab, name):
    """Where the students get a whole file with a mistake, every line counts."""
    lines = (lab / "solution" / name).read_text().splitlines()
    given = (lab / "start" / name).read_text().splitlines() if (lab / "start" / name).exists() else []
    changes = difflib.SequenceMatcher(None, given, lines, autojunk=False).get_opcodes()
    numbers = [number for kind, _, _, first, end in changes if kind != "equal" for number in range(first, end)]
    return [Mutant(name, number, kind, lines[number], after)
            for number in numbers if is_code(lines[number].replace('"', "")) for kind, after in mutants_in_line(lines[number])]


def check_mutant(options, lab, mutant):
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(shutil.copytree(lab / "solution", pathlib.Path(name) / "mutant"))
        lines = (folder / mutant.file).read_text().splitlines()
        lines[mutant.line] = mutant.after
        (folder / mutant.file).write_text("\n".join(lines) + "\n")
        return check(options, lab, folder, "--fail-fast")


def measure_mutants(options, lab, pool):
    memory = BUILT / lab.name / "survivors.json"
    mutants = list_mutants(lab, file_of(lab))
    possible = len(mutants)
    if options.survivors:
        known = json.loads(memory.read_text())
        mutants = [mutant for mutant in mutants if [mutant.before, mutant.after] in known]
    if options.only:
        mutants = [mutant for mutant in mutants if str(mutant.line + 1) in options.only]
    mutants = sample_of(mutants, options)
    survivors, tried = [], 0
    for mutant, result in zip(mutants, pool.map(lambda mutant: check_mutant(options, lab, mutant), mutants)):
        tried += result["compiles"]
        if not result["failed"]:
            survivors.append([mutant.before, mutant.after])
            print(f"{lab.name}/solution/{mutant.file}:{mutant.line + 1}: survives\n    - {mutant.before.strip()}\n    + {mutant.after.strip()}", flush=True)
    if not options.only:
        memory.parent.mkdir(parents=True, exist_ok=True)
        memory.write_text(json.dumps(survivors))
    print(f"{lab.name}: {tried - len(survivors)} of {tried} mutants that compile lose points; {len(mutants)} of {possible} were drawn")
    return True


def main():
    measures = {"mistakes": measure_mistakes, "solutions": measure_solutions, "mutants": measure_mutants}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("zksim")
    parser.add_argument("measure", choices=measures)
    parser.add_argument("labs", nargs="*", metavar="LAB", help="a number or a folder (default: all)")
    parser.add_argument("--language", choices=["c", "python", "java"], default="c", help="without LAB, the labs that have it")
    parser.add_argument("--only", type=lambda text: text.split(","), help="names of submissions, or lines of mutants, with commas between them")
    parser.add_argument("--first-labs", type=int, help="only so many of the labs (default: all)")
    parser.add_argument("--ranges", type=int, default=1, help="so many ranges of seeds")
    parser.add_argument("--first-range", type=int, default=0, help="0 is the range that students try")
    parser.add_argument("--count", type=int, help="a sample of so many submissions or mutants of each lab (default: all)")
    parser.add_argument("--seed", type=int, default=1, help="draws another sample")
    parser.add_argument("--survivors", action="store_true", help="only the mutants that survived the last time")
    parser.add_argument("-j", type=int, default=1, dest="jobs")
    options = parser.parse_intermixed_args()
    if options.measure == "mutants" and options.language != "c":
        parser.error("mutants are made only of C")
    labs = [find_lab(name) for name in options.labs] or [lab for lab in sorted(ROOT.glob("scenarios/labs/[0-9]*")) if has_language(lab, options)]
    if lacking := [lab.name for lab in labs if not part_of(lab, options).is_dir()]:
        parser.error(f"{lacking[0]} has no folder {options.language}/")
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        return not all([measures[options.measure](options, lab, pool) for lab in labs[:options.first_labs]])


if __name__ == "__main__":
    sys.exit(main())
