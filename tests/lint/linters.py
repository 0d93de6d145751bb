"""The linters, with their commands and files.  lint.py runs them, and lint.mk passes the compiler's options."""
import os
import shlex
from typing import NamedTuple

TOGETHER = 0


class Linter(NamedTuple):
    command: str  # for the shell; "$@" are the files
    files: str  # git's pathspecs
    batch: int = TOGETHER  # how many files one call gets; TOGETHER if the result of one file depends on the others
    reads: str = ""  # pathspecs of its settings, and of other files that decide each result
    version: str = ""  # the command that prints the tool's version
    c_options: str = ""  # with these, the compiler finds the headers of a file
    is_slow: bool = False  # `make lint` runs it only on edited files


def within(folders: str, pattern: str) -> str:
    return " ".join(f"{folder}/{pattern}" for folder in folders.split())


PRODUCT = "protocol sim checker plots"
NO_FIXTURES = ":!tests/data :!tests/compat"
ALL_C = f"*.[ch] {NO_FIXTURES}"
RUNTIME = "sim/plugin/c/inside"
HOSTED_C = f"-std=c11 -I. -D_DEFAULT_SOURCE '-DZKSIM_VERSION=\"\"' {os.environ['LINT_CFLAGS']}"
BENCH_PROTOCOLS = "tests/bench/spin/*.c"  # They are written like those of the scenarios.
PROTOCOLS = f"scenarios/*.c {BENCH_PROTOCOLS}"
SCENARIO_C = f"-std=gnu11 -I {RUNTIME} -isystem build/c-client/include"

with open("tests/lint/older.txt", encoding="utf-8") as older:
    NO_OLDER = " ".join(":!" + path for path in [*shlex.split(older.read(), comments=True), "tests/compat/samples"])

# Debian lacks the jars for scenarios/programs/systems.
JAVA_USERS = "scenarios/*.java tests/java/*.java tests/apache/CuratorBugs.java"


NAMES = "readability-identifier-naming"


def tidy(files: str, c_options: str, checks: str = f"-{NAMES}") -> Linter:
    return Linter(f"clang-tidy --quiet '--checks={checks}' \"$@\" -- {c_options}", files, 1, "*.clang-tidy",
                  "clang-tidy --version", c_options)


def names(files: str, c_options: str) -> Linter:
    """This one check takes as long as all of clang-tidy's others."""
    return tidy(files, c_options, f"-*,{NAMES}")._replace(is_slow=True)


CPPCHECK_SUPPRESSED = [
    # These mistake the macros of uthash and GLib, ensure(!"text"), and pointers inside structs given by value.
    "uninitvar", "ctuuninitvar", "incorrectStringBooleanError", "returnDanglingLifetime", "nullPointerArithmetic",
    # POSIX makes NULL a pointer.
    "varFuncNullUB",
    # Two false alarms in older files: a loop that always runs, and a positive constant.
    "nullPointer:checker/explore/search/search_guided.c:140", "invalidPrintfArgType_uint:sim/cmd/main.c",
]


def cppcheck(files: str, c_options: str, options: str) -> Linter:
    command = ("cppcheck --quiet --std=c11 --enable=warning,portability --error-exitcode=1 --inline-suppr "
               "-D__x86_64__ --include=tests/lint/cppcheck.h "
               "--include=/usr/include/$(gcc -print-multiarch)/sys/queue.h "
               + "".join(f"--suppress={check} " for check in CPPCHECK_SUPPRESSED) + options + ' "$@"')
    return Linter(command, files, 1, "tests/lint/cppcheck.h", "cppcheck --version", c_options, is_slow=True)


def mypy(files: str, batch: int = TOGETHER, options: str = "--ignore-missing-imports") -> Linter:
    """Calls take turns, because they share the cache."""
    return Linter("MYPYPATH=sim/live/python flock build/lint/mypy.lock "
                  f'mypy --no-error-summary --cache-dir=build/mypy --strict {options} "$@"',
                  files, batch, "sim/live/python/zksim.py *mypy.ini", "mypy --version")


def tsc(files: str, libraries: str) -> Linter:
    return Linter(f'tsc --checkJs --noEmit --strict --target es2021 --lib es2021,{libraries} "$@"', files,
                  version="tsc --version")


PLAYGROUND = "sim/cmd/playground/page"

# NODE_PATH: a Node.js that is not Debian's does not look where Debian keeps eslint's modules.
ESLINT = "NODE_PATH=/usr/share/nodejs eslint"

# The cheapest come first.
LINTERS = {
    "structure-manifest": Linter("tests/tools/manifest.py check", "tests"),
    "structure-architecture": Linter("tests/lint/architecture.sh", "."),
    "structure-sentences": Linter("tests/lint/sentences.sh", "*.c *.js *.py tests/lint"),
    "structure-columns": Linter("tests/lint/columns.sh", "."),
    "structure-mutants": Linter("tests/lint/mutants.py", "."),
    "structure-header-names": Linter("tests/lint/header_names.sh", "*.[ch] tests/lint"),
    "structure-links": Linter("tests/lint/links.sh", "."),
    "structure-layers": Linter("tests/lint/layers.sh", "*.[ch] tests/lint"),
    # clang overlooks reserved names in prototypes.
    "reserved-names": Linter("""! grep -HnE '[ *]__[a-z0-9_]*[a-z0-9][,)[]' "$@" || ! echo these names are reserved""",
                             ALL_C, 500),
    "format": Linter('clang-format --dry-run -Werror "$@"', ALL_C, 50, "*.clang-format", "clang-format --version"),
    "scripts-flake8": Linter('flake8 --jobs 1 "$@"', f"*.py {NO_OLDER}", 40, ".flake8", "flake8 --version"),
    "scripts-shellcheck": Linter('shellcheck --external-sources --format gcc "$@"', f"*.sh *.bash .ci/run {NO_OLDER}",
                                 4, "tests/support/*.sh */common.sh *.shellcheckrc", "shellcheck --version"),
    "scripts-eslint": Linter(f'{ESLINT} --format unix "$@"', f"plots/page/*.js {PLAYGROUND}/*.js", 20, "*.eslintrc*",
                             f"{ESLINT} --version"),
    "scripts-tsc": tsc("plots/page/*.js", "dom,dom.iterable"),
    "scripts-tsc-playground": tsc(f"{PLAYGROUND}/*.js :!{PLAYGROUND}/worker", "dom,dom.iterable"),
    "scripts-tsc-worker": tsc(f"{PLAYGROUND}/worker/*.js", "webworker"),
    "scripts-mypy-host": mypy("sim/live/python/zksim.py sim/plugin/python/zksim_host/*.py scenarios/protocols/*.py"),
    "scripts-mypy-programs": mypy("scenarios/programs/*.py"),
    # The files of a lab have one name, so mypy cannot take two at once.
    "scripts-mypy-labs": mypy("scenarios/labs/*/python/*/*.py", 1, options=""),
    "scripts-mypy-kazoo-labs": mypy("scenarios/labs/*.py :!scenarios/labs/*/python/*/*.py", 1),
    "java-checkstyle": Linter('checkstyle -c tests/lint/checkstyle.xml "$@"',
                              within("sim/plugin/java scenarios/programs scenarios/labs tests/java", "*.java")
                              + " tests/apache/CuratorBugs.java", 200, "tests/lint/checkstyle.xml",
                              "checkstyle --version"),
    "java-javac": Linter('tests/lint/javac.sh "$@"', f"{JAVA_USERS} :!*/systems/* :!scenarios/labs",
                         reads="sim/plugin/java tests/lint/javac.sh", version="javac -version && ls /usr/share/java"),
    # The files of a lab have one name, so javac cannot take two at once.
    "java-javac-labs": Linter('javac --release 17 -proc:none -Xlint:all,-path -Werror -d "build/java-labs/$1" '
                              '-cp /usr/share/java/curator-recipes.jar "$1"', "scenarios/labs/*.java", 1,
                              version="javac -version && ls /usr/share/java"),
    "tidy-scenarios": tidy(PROTOCOLS, SCENARIO_C),
    # CI compiles only a part of the product with clang, so its warnings are asked for here.
    "tidy-product": tidy(f"{within(PRODUCT, '*.c')} :!{RUNTIME}",
                         f"{HOSTED_C} {os.environ['LINT_WARNINGS']} -Wno-unknown-warning-option",
                         f"clang-diagnostic-*,-{NAMES}"),
    # tests/apache needs the headers of Apache's client, and is left to the compiler.
    "tidy-tests": tidy(f"tests/*.c {RUNTIME}/*.c {NO_FIXTURES} :!tests/apache :!{BENCH_PROTOCOLS}", HOSTED_C),
    "names-scenarios": names(PROTOCOLS, SCENARIO_C),
    "names-hosted": names(f"*.c :!scenarios {NO_FIXTURES} :!tests/apache :!{BENCH_PROTOCOLS}", HOSTED_C),
    # cppcheck takes `.number = ++number` in an initialiser for two changes of one variable.
    "cppcheck-scenarios": cppcheck(PROTOCOLS, SCENARIO_C, f"--suppress=unknownEvaluationOrder -I {RUNTIME}"),
    # The protocols in tests/data make mistakes on purpose.
    "cppcheck-hosted": cppcheck(f"*.c :!scenarios :!tests/compat :!tests/data/*/* :!{BENCH_PROTOCOLS}",
                                HOSTED_C, "-I."),
}
