#!/usr/bin/python3
"""tests/diagnosis/refuted_by_sweeps.py ZKSIM: sweeps of edited scenarios try to refute each statement of a diagnosis.

ZKSIM_SEED draws other failures.  With ZKSIM_SLOW=2 there are 300, of which one in a hundred may have a false statement,
because fresh seeds can contradict a true count by chance.
"""
import collections
import itertools
import json
import os
import random
import re
import statistics
import subprocess
import sys
from pathlib import Path

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
import failing_scenarios
from harness import SCRATCH, TOP, ZKSIM, check, run_tests, volume

FRESH = 500001
del os.environ["ZKSIM_DIAGNOSIS"]


def answers(command, lines, *options, **variables):
    Path(SCRATCH.name, "s.scn").write_text("\n".join(lines) + "\n")
    done = subprocess.run([ZKSIM, command, "s.scn", "--format=json", *options], cwd=SCRATCH.name,
                          env={**os.environ, **variables}, capture_output=True, text=True, check=False)
    check(done.returncode in (0, 1), f"{done.stderr}{lines}")
    return [json.loads(line) for line in done.stdout.splitlines()]


def sweep(lines, first, count, *options):
    seeds = f"--seeds={first}..{first + count - 1}"
    return answers("sweep", lines, seeds, "-j1", *options, ZKSIM_DIAGNOSIS="none")[:count]


def violations(runs, name):
    return sum(any(row["verdict"] == "violated" and name in (row.get("guarantee"), row.get("rule"))
                   for row in run["verdicts"] + run.get("rules", [])) for run in runs)


def time_of(run, name):
    """A line whose verdict is unknown has no value, but may still say what was seen."""
    line = next(line for line in run["expectations"] if line["rule"] == name)
    seen = re.search(r"([\d.]+) (m?s), but it could be", line["seen"])
    return line.get("value", seen and float(seen[1]) * {"s": 1e9, "ms": 1e6}[seen[2]])


def mean_times(sides, name):
    """Of the bound's measure, over the seeds that have it on both sides."""
    pairs = [[time_of(run, name) for run in pair] for pair in zip(*sides)]
    return [statistics.mean(side) for side in zip(*(pair for pair in pairs if None not in pair))]


def diagnose(lines, *options):
    """Returns None if nothing is violated."""
    return answers("run", lines, *options)[0].get("diagnosis")


def without(lines, factors):
    numbers = {factor["line"] for factor in factors}
    names = {factor["text"].split()[0] for factor in factors if factor["line"] == 0}
    return ["" if number in numbers or (line.startswith(("set ", "flaw ")) and line.split()[1] in names) else line
            for number, line in enumerate(lines, 1)]


def having(found, result):
    return [factor for factor in found["factors"] if factor["result"] == result]


def refute_counts(lines, found, name):
    counts = [(having(found, "cause"), found.get("all_causes"))]
    for factor in found["factors"]:
        group = [other for other in found["factors"] if other.get("group") == factor.get("group")]
        is_joint = factor["result"] in ("dismissed", "later") and "is_alone" not in factor
        counts.append((having(found, factor["result"]) if is_joint else group if factor.get("group") else [factor],
                       factor.get("count")))
    for index, (factors, count) in enumerate(counts):
        if count and count["from_ns"] == 0 and (factors, count) not in counts[:index]:
            sides = [sweep(text, count["first_seed"], count["seeds"]) for text in (lines, without(lines, factors))]
            seen = [violations(runs, name) for runs in sides]
            if seen != [count["with"], count["without"]]:
                yield "count", f"{count} is really {seen}"
            if "with_ns" in count:
                means = mean_times(sides, name)
                if abs(means[0] - count["with_ns"]) + abs(means[1] - count["without_ns"]) > 1e6:
                    yield "share", f"the means of {count} are really {means}"


def refute_shares(lines, found, name):
    for factor in having(found, "cause"):
        count = factor["count"]
        group = [other for other in found["factors"] if other["group"] == factor["group"] != 0] or [factor]
        if count.get("without_ns", 0) < 0.9 * count.get("with_ns", 0) and count["from_ns"] == 0 and factor is group[0]:
            old, new = mean_times([sweep(text, FRESH, 20) for text in (lines, without(lines, group))], name)
            if new >= old:
                yield "share", f"fresh seeds take {old} ns with {factor['text']}, and {new} without"


def refute_causes(lines, found, name):
    lines = without(lines, having(found, "later"))
    yield from refute_counts(lines, found, name)
    yield from refute_shares(lines, found, name)

    def failures(factors):
        return violations(sweep(without(lines, factors), FRESH, 30), name)
    causes, dismissed, usual = having(found, "cause"), having(found, "dismissed"), failures([])
    if usual < 10:  # So few would refute anything by chance.
        return
    if dismissed and 2 * (left := failures(dismissed)) < usual:
        yield "dismissed", f"{usual} fresh seeds fail, and {left} without what was dismissed"
    if causes and 2 * (left := failures(causes)) > usual:
        yield "causes", f"{usual} fresh seeds fail, and {left} without the causes"
    for number, enough in sorted({(factor["group"], factor["enough"]) for factor in causes if factor.get("enough")}):
        group = [factor for factor in causes if factor["group"] == number]
        if any(2 * failures(gone) < usual for gone in itertools.combinations(group, len(group) - enough)):
            yield "enough", f"not any {enough} suffice"


def lasting(lines, number, length_ns):
    """Makes that fault longer, and puts off all that follows it.  Returns None unless the line gives both times."""
    if not (times := re.fullmatch(r"at (\d+)s .* for (\d+)s", lines[number - 1])):
        return None
    end, more_ms = int(times[1]) + int(times[2]), length_ns // 10**6 - 1000 * int(times[2])

    def later(found):
        moves = found[1] != "at" or int(found[2]) >= end
        return f"{found[1]} {1000 * int(found[2]) + more_ms * moves}ms"
    longer = [re.sub(r"^(at|run for) (\d+)s", later, line) for line in lines]
    longer[number - 1] = re.sub(" for .*", f" for {length_ns // 10**6}ms", lines[number - 1])
    return longer


def refute_remedy(lines, remedy, name):
    cured = [line if line.removeprefix("flaw ") not in remedy["removed_flaws"] else "" for line in lines]
    for rewritten in remedy["lines"]:
        cured[rewritten["line"] - 1] = rewritten["text"]
    options = [f"--set={key}={value}" for key, value in remedy["set"].items()]
    if failed := sum(not run["as_expected"] for run in sweep(cured, FRESH, 50, *options)):
        yield "remedy", f"{failed} of 50 fresh seeds fail with {remedy}"
    count = remedy.get("count", {"first_seed": 1001, "seeds": 10})
    seeds = count["first_seed"], count["seeds"]
    before, after = sweep(lines, *seeds), sweep(cured, *seeds, *options)
    if "with" in count and (violations(before, name), violations(after, name)) != (count["with"], 0):
        yield "count", f"the remedy's {count} is wrong"
    old, new = (statistics.mean((run["longest_outage"] or {}).get("duration_ns", 0) for run in runs)
                for runs in (before, after))
    if new > 1.2 * old + 1e9 and "longest-outage" not in remedy.get("prices", {}):
        yield "price", f"the outage grows from {old} to {new} ns"
    if limit := remedy.get("outlasts"):
        for key in "passes_ns", "fails_ns":
            if longer := lasting(cured, limit["line"], limit[key]):
                own = sweep(longer, 1, 1, *options)
                if violations(own, name) if key == "passes_ns" else own[0]["as_expected"]:
                    yield "limit", f"{key} of {limit} is wrong"
        cured[limit["line"] - 1] = re.sub(" for .*", f" for {limit['covers_ns'] // 1000}us", cured[limit["line"] - 1])
        if failed := violations(sweep(cured, FRESH, 10, *options), name):
            yield "covers", f"{failed} of 10 fail within {limit}"


def cause_lines(found, origins):
    return {origins[factor["line"] - 1] if factor["line"] else factor["text"] for factor in having(found, "cause")}


def refute_by_edits(lines, found):
    """Adds comments and blank lines, and writes a fault of several servers as one line for each."""
    edited = [("# a comment", 0)]
    for number, line in enumerate(lines, 1):
        parts = re.fullmatch(r"(at \S+ \S+)((?: server \d)+)( for \d+s| \d+s)", line)
        split = [f"{parts[1]} server {i}{parts[3]}" for i in re.findall(r"\d", parts[2])] if parts else [line]
        edited += [("", 0), *((f"{one} # why", number) for one in split)]
    text, origins = zip(*edited)
    other = diagnose(text, "--diagnosis=complete")
    if other is None:
        yield "edit", "the edited scenario passes"
    else:
        old, new = cause_lines(found, range(1, len(lines) + 1)), cause_lines(other, origins)
        untested = {factor["line"] or factor["text"] for factor in having(found, "untested")}
        if old != new - untested:
            yield "edit", f"the causes {old} become {new}"
    if other and not other["complete"]:
        yield "completion", "the diagnosis stays incomplete"


def refute(lines, found):
    yield from refute_causes(lines, found, found["guarantee"])
    if "smaller" in found:
        yield from refute_causes(found["smaller"]["scenario"].splitlines(), found["smaller"], found["guarantee"])
    if "remedy" in found:
        yield from refute_remedy(lines, found["remedy"], found["guarantee"])
    yield from refute_by_edits(lines, found)


def known(name):
    return Path(TOP, f"tests/data/diagnosis/{name}.scn").read_text().splitlines()


def test_the_shares_of_an_outage():
    lines = known("second-server-down")
    found = diagnose(lines)
    check(["with_ns" in factor["count"] for factor in having(found, "cause")] == [True, True], found)
    false = [*refute_counts(lines, found, found["guarantee"]), *refute_shares(lines, found, found["guarantee"])]
    check(not false, false)


def test_the_limit_of_a_remedy():
    for lines in known("long-pause"), known("paused-leader"):
        found = diagnose(lines)
        limit = found["remedy"]["outlasts"]
        check(lasting(lines, limit["line"], limit["passes_ns"]), "the limit would go untested")
        false = list(refute_remedy(lines, found["remedy"], found["guarantee"]))
        check(not false, false)


def test_a_remedy_that_rewrites_lines():
    lines = ["servers 3", "clients 2", "workload register rate=4/s", "expect longest-outage < 3s",
             "at 9s crash server 1 for 6..12s", "at 8s rolling-restart servers every 4s", "run for 40s"]
    found = diagnose(lines)
    check(found["remedy"]["lines"], found)
    false = list(refute_remedy(lines, found["remedy"], found["guarantee"]))
    check(not false, false)


def test_drawn_failures():
    draw = random.Random(int(os.environ.get("ZKSIM_SEED", "1")))
    wanted, totals, false = volume(12, 300), collections.Counter(), collections.Counter()
    while totals["failures"] < wanted:
        lines = failing_scenarios.scenario(draw)
        if found := diagnose(lines):
            has_cause = any(having(part, "cause") for part in (found, found.get("smaller", found)))
            totals.update(failures=1, with_cause=has_cause, with_remedy="remedy" in found,
                          cut_short=not found.get("complete", True))
            for kind, why in refute(lines, found):
                false[kind] += 1
                print(f"FALSE: {why}", *lines, found.get("sentence", ""), sep="\n  ", flush=True)
    print(f"{dict(totals)}; false statements: {dict(false)}")
    check(false.total() <= wanted // 100, "too many statements are false")
    check(4 * totals["with_cause"] >= 3 * wanted and totals["with_remedy"] > 0, "the diagnoses say too little")


run_tests(globals())
