"""What the tests in Python share.  Each is called as `SCRIPT ZKSIM [NAME...]`, and runs its functions test_NAME, or all of them."""
import ast
import contextlib
import functools
import inspect
import os
import re
import signal
import subprocess
import sys
import tempfile
import textwrap
import time
import traceback
from pathlib import Path

ZKSIM = os.path.abspath(sys.argv[1] if len(sys.argv) > 1 else "build/zksim")
TOP = str(Path(__file__).resolve().parents[2])
SCRATCH = tempfile.TemporaryDirectory()
IS_SLOW = os.environ.get("ZKSIM_SLOW") in ("1", "2")
SEEDS_TRIED = 60
# Hundreds of tests make a run fail on purpose.  Those about its diagnosis remove this.
os.environ["ZKSIM_DIAGNOSIS"] = "none"
os.environ["ZKSIM_TEST_COUNTS_RUNS"] = "1"  # docs/internals/testing.md says what it does


def volume(in_ci, weekly):
    """How many seeds or draws, or what size.  Only that grows with ZKSIM_SLOW=2, so that CI has every case."""
    if not 0 < in_ci < weekly:
        raise ValueError(f"a volume is above 0 in CI and larger weekly, not {in_ci} and {weekly}")
    return weekly if os.environ.get("ZKSIM_SLOW") == "2" else in_ci


# These only end a test that hangs, so they are far off even for a busy machine.
PATIENCE = 120  # seconds, for an answer that has to come
TEST_SECONDS = volume(900, 7200)  # for a test, whatever it waits for


def check(condition, what):
    if not condition:
        raise AssertionError(what)


class Skipped(Exception):
    pass


def needs(condition, what="a slower tier"):
    """Ends the test unless the condition holds, and it then counts as skipped."""
    if not condition:
        raise Skipped(what)


def may_end_unseen(test):
    """Whether it can return early, or is one `if` as a whole.  Either would count as a pass."""
    def returns(node):
        inner = [] if isinstance(node, ast.FunctionDef) else ast.iter_child_nodes(node)
        return isinstance(node, ast.Return) or any(map(returns, inner))
    function = ast.parse(textwrap.dedent(inspect.getsource(getattr(test, "func", test)))).body[0]
    body = function.body[ast.get_docstring(function) is not None:]
    return any(map(returns, body)) or (len(body) == 1 and isinstance(body[0], ast.If) and not body[0].orelse)


def wait_until(condition, what):
    end = time.monotonic() + PATIENCE
    while not condition():
        check(time.monotonic() < end, "waited in vain until " + what)
        time.sleep(0.05)


def zksim(*arguments, typed=(), status=0):
    """What it prints, in the top folder: its results, or its complaints if the status is to be another than 0."""
    done = subprocess.run([ZKSIM, *arguments], cwd=TOP, input="".join(line + "\n" for line in typed), capture_output=True, text=True, check=False)
    check(done.returncode == status, f"{arguments}: {done.returncode} {done.stderr}")
    return done.stdout if status == 0 else done.stderr


def with_seed(test):
    """For a test that needs one particular kind of run: it gets its seed from tests/data/seeds.txt as the argument `seed`.

    A change of the protocol draws every run anew.  So `make golden` sets ZKSIM_REWRITE, which records the first seed that passes.
    """
    table = Path(TOP, "tests/data/seeds.txt")
    row = re.compile(rf"(?m)^({Path(sys.argv[0]).stem} +{test.__name__} +)(\d+)$")

    @functools.wraps(test)
    def run(*arguments):
        rows = table.read_text(encoding="utf-8")
        check(row.search(rows), f"{table} has no row for this test")
        try:
            return test(*arguments, seed=row.search(rows)[2])
        except AssertionError:
            for seed in map(str, range(1, SEEDS_TRIED + 1) if os.environ.get("ZKSIM_REWRITE") else ()):
                with contextlib.suppress(AssertionError):
                    test(*arguments, seed=seed)
                    return table.write_text(row.sub(rf"\g<1>{seed}", rows), encoding="utf-8")
            raise
    return run


def give_up(*_):
    raise TimeoutError(f"not over after {TEST_SECONDS} seconds")


def shared_folder():
    """One for all tests of a script, because a test may read the files of an earlier one."""
    return contextlib.nullcontext(SCRATCH.name)


def run_tests(names, fixture=shared_folder, wanted=sys.argv[2:]):
    """Runs the tests among the names, in order, and exits.  Each runs within the fixture, whose value it gets if it takes an argument."""
    script = Path(sys.argv[0]).stem
    tests = {name[5:]: test for name, test in names.items() if name.startswith("test_")}
    for name in set(wanted) - set(tests):
        sys.exit(f"{sys.argv[0]}: no test is called {name}")
    check(tests, "there is no test")
    signal.signal(signal.SIGALRM, give_up)
    failed = skipped = 0
    for name in wanted or tests:
        signal.alarm(TEST_SECONDS)
        try:
            check(not may_end_unseen(tests[name]), "only needs() may end a test early")
            with fixture() as value:
                arguments = [value] if inspect.signature(tests[name]).parameters else []
                tests[name](*arguments)
        except Skipped as lack:
            skipped += 1
            print(f"SKIPPED: {name} needs {lack}")
        except Exception:  # whatever it was, the others are run
            failed += 1
            print(f"{sys.argv[0]}: {name} failed:\n{traceback.format_exc()}", file=sys.stderr)
        signal.alarm(0)
    print(f"{script}: {len(wanted or tests)} tests, {failed} failed, {skipped} skipped")
    sys.exit(1 if failed else 0)
