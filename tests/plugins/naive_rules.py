#!/usr/bin/python3
"""tests/plugins/naive_rules.py ZKSIM: each kind of rule agrees with a naive definition of it on drawn histories."""
import functools
import itertools
import os
import random
import shutil
import sys
from pathlib import Path
from typing import Callable, Dict, FrozenSet, Iterator, List, NamedTuple, Optional, Set, Tuple

sys.path.append(os.path.join(os.path.dirname(__file__), "../support"))
from folder import own_folder, sh, sql
from harness import IS_SLOW, TOP, check, run_tests

SEEDS = 24 if IS_SLOW else 8  # at least; more follow until each rule has had both verdicts
QUIET_MS = 3000
BOTH = {"holds", "violated"}


class Request(NamedTuple):
    node: str
    name: str
    value: str
    outcome: str
    start: float
    end: float
    is_final: bool


class Event(NamedTuple):
    node: str
    name: str
    time: float
    key: int = 0
    value: int = 0


class History:
    def __init__(self, path: str) -> None:
        self.end: float = sql(path, "SELECT simulated_ns / 1e6 FROM run")[0][0]
        self.requests = [Request(*row) for row in sql(path, """
            SELECT client, operation, CAST(coalesce(path, result_data) AS TEXT), outcome, invoked_ms,
                   coalesce(returned_ms, 1e999), flags FROM v_operations ORDER BY id""")]
        observed = "SELECT node, observation, time_ms, {} FROM v_observations WHERE observation = ?"
        self.takes = [Event(*row) for row in sql(path, observed.format("value0, value1"), "takes")]
        self.gives = [Event(*row) for row in sql(path, observed.format("value1"), "gives")]
        self.faults = [Event(*row) for row in sql(path, """
            SELECT node, fault, time_ms FROM v_faults WHERE fault IN ('kill', 'crash', 'restart') ORDER BY seq""")]

    def process_end(self, node: str, time: float) -> float:
        return min([self.end] + [fault.time for fault in self.faults if fault.node == node and fault.time > time])

    def given_at(self, take: Event) -> float:
        times = [give.time for give in self.gives if (give.node, give.key) == (take.node, take.key)]
        return min([self.process_end(take.node, take.time)] + [time for time in times if time > take.time])

    def over_at(self, request: Request) -> float:
        return min(request.end, self.process_end(request.node, request.start))

    def pairs(self) -> List[Tuple[Event, Event]]:
        return [(a, b) for a, b in itertools.permutations(self.takes, 2) if a.key == b.key]


def waits(history: History) -> Iterator[Tuple[str, float, float]]:
    """Each request and each series of failures.  Only one node is ever down, so the others always have a quorum."""
    cuts = [0, *(fault.time for fault in history.faults), history.end]
    for start, end in zip(cuts, cuts[1:]):
        asked = [r for r in history.requests if not r.is_final and r.start < end and history.over_at(r) > start]
        for first in asked:
            since = max(first.start, start)
            yield first.name, since, min(history.over_at(first), end)
            for retry in asked[asked.index(first):]:
                if (retry.node, retry.name) == (first.node, first.name):
                    if retry.outcome == "ok" or retry.end > end:
                        break
                    yield first.name, since, retry.end


def some_succeed(history: History, limit: int) -> bool:
    for name, start, end in waits(history):
        served = [r.end for r in history.requests if r.name == name and r.outcome == "ok" and not r.is_final]
        times = sorted([start, end] + [time for time in served if start < time < end])
        if any(b - a > limit for a, b in zip(times, times[1:])):
            return False
    return True


def has_order(history: History, precedes: Callable[[Request, Request], bool]) -> bool:
    @functools.lru_cache(maxsize=None)
    def fits(left: FrozenSet[Request], value: Optional[str]) -> bool:
        due = [r for r in left if r.outcome == "ok"]
        ready = [r for r in sorted(left) if not any(precedes(other, r) for other in due)]
        return not due or any(fits(left - {r}, r.value) for r in ready if r.name == "write" or r.value == value)

    counted = [r for r in history.requests if r.outcome == "ok" or (r.name == "write" and r.outcome != "failed")]
    return fits(frozenset(counted), None)


def agree(history: History, limit: int) -> bool:
    last = {r.node: r for r in history.requests}.values()
    writes = [r for r in history.requests if r.name == "write" and r.outcome != "failed"]
    done = [r for r in writes if r.outcome == "ok"]
    replaced = [a for a in done for b in done if b.start >= a.end + (0 if a.node == b.node else limit)]
    return any(all(r.is_final and r.outcome == "ok" and r.value == write.value for r in last)
               for write in writes if write not in replaced)


def is_sequential(history: History) -> bool:
    return has_order(history, lambda a, b: a.node == b.node and a.end < b.start)


RULES: Dict[str, Callable[[History], bool]] = {
    "at most 1 takes per key": lambda h: all(a.node == b.node for a, b in h.pairs()),
    "at most 2 takes": lambda h: len({take.node for take in h.takes}) <= 2,
    "same value in takes per key": lambda h: all(a.value == b.value for a, b in h.pairs()),
    "takes excludes others until gives per key":
        lambda h: not any(a.node != b.node and a.time < b.time < h.given_at(a) for a, b in h.pairs()),
    "takes leads to gives within 600ms per key":
        lambda h: all(h.given_at(take) - max(take.time, QUIET_MS) <= 600 for take in h.takes),
    "requests answered within 700ms": lambda h: all(h.over_at(r) - max(r.start, QUIET_MS) <= 700 for r in h.requests),
    "requests succeed within 900ms": lambda h: all(end - start <= 900 for _, start, end in waits(h)),
    "some requests succeed within 500ms": lambda h: some_succeed(h, 500),
    "some requests succeed within 900ms": lambda h: some_succeed(h, 900),
    "servers agree in the end on register within 2s": lambda h: agree(h, 2000),
    "linearizable register": lambda h: has_order(h, lambda a, b: a.end < b.start),
    "sequential register": is_sequential,
    "query failed.sql finds nothing": lambda h: all(r.outcome != "failed" for r in h.requests),
}


def scenario(seed: int) -> str:
    pick = random.Random(seed).choice
    return "\n".join([
        "protocol erratic.py", "nodes 3 server",
        f"set busy {pick([8, 25, 90])}", f"set slow {pick([0, 0, 20])}",
        f"set fails {pick([0, 20, 60])}", f"set lies {pick([0, 0, 15])}",
        f"ask servers every 200ms..900ms: write {pick(['1', '1|2'])}, read",
        f"at 500ms..2s {pick(['kill', 'crash'])} any server for {pick([100, 800])}ms",
        f"quiet from {QUIET_MS}ms", "run for 5s", *(f"always {rule}" for rule in RULES), ""])


def test_each_kind_agrees_with_its_definition() -> None:
    shutil.copy(Path(TOP, "tests/data/python/erratic.py"), ".")
    Path("failed.sql").write_text("SELECT id FROM v_operations WHERE outcome = 'failed';\n", encoding="utf-8")
    seen: Dict[str, Set[str]] = {rule: set() for rule in RULES}
    wrong = []
    for seed in range(1, SEEDS + 40):
        if seed > SEEDS and all(verdicts >= BOTH for verdicts in seen.values()):
            break
        Path("drawn.scn").write_text(scenario(seed), encoding="utf-8")
        sh(f"zksim run drawn.scn --seed {seed} --history {seed}.db", 0, 1)
        history = History(f"{seed}.db")
        for rule, holds in RULES.items():
            (verdict, checked), = sql(f"{seed}.db", "SELECT verdict, checked FROM v_rules WHERE rule = ?", f"always {rule}")
            verdict = "not checked" if verdict == "holds" and checked == 0 else verdict
            seen[rule].add(verdict)
            allowed = {"holds", "not checked"} if holds(history) else {"violated"}
            if rule.startswith("some"):
                allowed.add("not checked")  # perhaps only followers were asked
            if verdict not in allowed:
                wrong.append(f"seed {seed}, {rule}: {verdict}")
    check(not wrong, "\n".join(wrong))
    for rule, verdicts in seen.items():
        check(verdicts >= BOTH, f"{rule}: only {verdicts}")


def test_an_outage_at_other_nodes_does_not_hold() -> None:
    source = Path(TOP, "tests/data/explorations/some-succeed.scn")
    shutil.copy(source.with_suffix(".py"), ".")
    for length in "7s", "60s":
        Path("outage.scn").write_text(source.read_text(encoding="utf-8").replace("60s", length), encoding="utf-8")
        said = sh("zksim run outage.scn --strict", 1)
        check("within 3s not checked" in said and "asked too seldom" in said, said)


def test_a_crash_during_a_request_is_no_long_wait() -> None:
    Path("one.py").write_text("""import zksim
class Head(zksim.Node):
    def request_put(self, request):
        self.request = request
        zksim.arm("done", 500)
    def timer_done(self):
        zksim.answer(self.request, "")
class Tail(zksim.Node):
    def request_put(self, request):
        zksim.answer(request, result=zksim.FAILED)
""", encoding="utf-8")
    Path("one.scn").write_text("protocol one.py\nnodes 1 head\nnodes 1 tail\nask head every 10s: put\n"
                               "ask tail every 1s: put\nalways some requests succeed within 3s\nrun for 60s\n"
                               "at 31230ms crash head\n", encoding="utf-8")
    sh("zksim run one.scn --history one.db", 0, 1)
    check(sql("one.db", "SELECT 1 FROM v_operations WHERE returned_ms IS NULL AND invoked_ms BETWEEN 30000 AND 31230"),
          "the crash has hit no request")
    verdicts = sql("one.db", "SELECT verdict FROM v_rules WHERE rule LIKE 'always some%'")
    check(verdicts and verdicts != [("violated",)], verdicts)


run_tests(globals(), own_folder)
