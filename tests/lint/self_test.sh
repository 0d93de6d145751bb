#!/usr/bin/env bash
# tests/lint/self_test.sh: each linter finds a planted mistake, and fails on a file that it cannot parse.  A pass is
# kept until one of its inputs changes.  This works in a copy of the sources.
# shellcheck disable=SC2016 # the planted scripts are not expanded
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 2
source tests/support/expect.sh

mkdir "$scratch"/{tree,bin}
git ls-files -z -co --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -x -C "$scratch/tree"
cd "$scratch/tree" || exit 2
git init -q . && git add . && git -c user.name=test -c user.email=test@example.org -c gc.auto=0 commit -q -m Start
lint() { make -s "lint-$1" FILES="$2" "${@:3}"; }

# finds LINTER FILE FINDING LINE...: the linter fails with that finding on a new file of these lines.
finds() {
    mkdir -p "$(dirname "$2")" && printf '%s\n' "${@:4}" > "$2"
    expect 2 "$3" lint "$1" "$2"
    sed -n 's/^FAILED: lint-//p' "$scratch/out" >> "$scratch/tried"
    rm "$2"
}

# ---- C ----
null=('int planted(void)' '{' '    int *nothing = 0;' '    return *nothing;' '}')
# cppcheck needs tests/lint/cppcheck.h to get past each of these.
for header in checker/finding.h sim/plugin/c/inside/host.h protocol/tree/tree.h; do
    finds cppcheck checker/planted.c nullPointer "#include \"$header\"" "${null[@]}"
done
finds cppcheck scenarios/planted.c nullPointer '#include <zksim.h>' "${null[@]}"
finds cppcheck checker/planted.c unknownMacro 'UNKNOWN(a, b)' "${null[@]}"
for folder in checker tests scenarios; do
    finds cppcheck $folder/planted.c syntaxError 'int planted(void) {'
    finds tidy $folder/planted.c clang-diagnostic-error 'int planted(void) {'
    finds tidy $folder/planted.c bugprone-branch-clone 'int planted(int a) { if (a) { return 1; } else { return 1; } }'
done
for folder in checker tests scenarios; do
    finds names $folder/planted.c readability-identifier-naming 'int Planted(void);'
done
finds tidy checker/planted.c clang-diagnostic-unused-const-variable 'static const int planted = 1;'
finds format checker/planted.h -Wclang-format-violations 'int  planted;'
finds reserved-names checker/planted.h planted.h:1 'void planted(int __reserved);'

# ---- other languages ----
finds scripts-flake8 tests/planted.py F821 'print(unknown)'
finds scripts-flake8 tests/planted.py E999 'def ('
finds scripts-shellcheck tests/planted.sh SC2086 '#!/bin/sh' 'rm $1'
finds scripts-shellcheck tests/planted.sh SC1073 '#!/bin/sh' 'if true; then'
finds scripts-eslint plots/page/planted.js no-debugger 'debugger;'
finds scripts-eslint plots/page/planted.js 'Parsing error' 'function ('
finds scripts-tsc plots/page/planted.js TS2304 'unknownName();'
finds scripts-tsc plots/page/planted.js TS1003 'function ('
finds scripts-tsc sim/cmd/playground/page/planted.js TS2304 'unknownName();'
finds scripts-tsc sim/cmd/playground/page/worker/planted.js TS2304 'unknownName();'
for folder in protocols programs labs/planted labs/planted/python/start; do
    finds scripts-mypy scenarios/$folder/planted.py '[assignment]' 'number: int = "text"'
    finds scripts-mypy scenarios/$folder/planted.py '[syntax]' 'def ('
done
finds java-checkstyle tests/java/Planted.java UnusedImports 'import java.util.List;' 'class Planted { }'
finds java-checkstyle tests/java/Planted.java 'while parsing file' 'class Planted {'
finds java-javac tests/java/Planted.java '[rawtypes]' 'class Planted { java.util.List list; }'
finds java-javac tests/java/Planted.java 'while parsing' 'class Planted {'
finds java-javac-labs scenarios/labs/planted/Planted.java '[rawtypes]' 'class Planted { java.util.List list; }'

# ---- the structure ----
finds structure-manifest tests/cli/planted.sh 'cli/planted.sh has no row' :
finds structure-architecture sim/planted/planted.h 'add a line for sim/planted/' ''
finds structure-sentences checker/planted.c planted.c:1 'strstr(text, "is violated");'
finds structure-sentences checker/planted.c planted.c:2 '#define PLANTED "is violated"' 'strstr(text, ": " PLANTED);'
finds structure-sentences checker/planted.c planted.c:1 'g_string_replace(text, "is violated", "", 1);'
for line in 'strstr(sentence, evidence->words);' 'strstr(out->str, note);' 'strstr(*reason, " --");' \
    'g_str_has_suffix(finding_line_at(finding, i)->text, ":");' 'strstr(cfg->lines, "set initLimit");' \
    'g_string_replace(lines, "member 1\n", "", 1);' 'strstr(finding->message, hints[i][0]);' \
    'strstr(text, ", ");' 'g_strrstr(why, ": ");' 'strstr(text, is_brief ? "\n" : "\n\n");' \
    'g_str_has_prefix(*line, "note: ");' 'g_regex_split_simple("\\w+=", text, 0, 0);' 'says(detail, "zxid=", 1);'; do
    finds structure-sentences checker/planted.c planted.c:1 "$line"
done
for line in 'text.includes("is violated");' 'role.replace(/, token (0x\w+)/, "");' '/^\s*expect\s/.test(text);' \
    'belief(node, SESSION, time).replace(/^0x\w+ /, "");' 'state.endsWith(" connected");' \
    'text.replace(/\/[^ ]*\//, "");' 'line.split(/is violated/);'; do
    finds structure-sentences plots/page/planted.js planted.js:1 "$line"
done
for line in 'found = "is violated" in text' 'text.startswith("as expected")' 're.search(r"\S+ is violated", text)' \
    'finding["summary"].partition(": ")'; do
    finds structure-sentences sim/planted.py planted.py:1 "$line"
done
finds structure-header-names checker/planted.h 'there is no nothing_calls_this()' '/* See nothing_calls_this(). */'
finds structure-links docs/planted.md 'no such file: nowhere.md' '[A page](nowhere.md)'
finds structure-layers checker/planted.c 'what a scenario says' 'bool has = strstr(scenario_text(scenario), "flaw");'
finds structure-layers sim/world/planted.c 'which comes later' '#include "sim/run/simulation.h"'
finds structure-layers checker/history/planted.c 'nothing of sim/ beyond' '#include "sim/run/simulation.h"'
finds structure-layers protocol/planted.c 'protocol/ may include nothing else' '#include "sim/base/host/child.h"'
finds structure-mutants tests/mutants/planted.patch planted.patch \
    '--- a/protocol/node.c' '+++ b/protocol/node.c' '@@ -1 +1 @@' '-no such line' '+another'
for ending in c py sh js java mk; do
    finds structure-columns tests/planted.$ending "planted.$ending:2:" "$(printf 'é%119s' .)" "$(printf %121s .)"
    expect_status 0 test "$(grep -c planted "$scratch/out")" = 1
done

with_status 2 lint none '' 2>&1 | sed -n 's/.*there are //p' | tr -s ', ' '\n' | sort > "$scratch/all"
expect_status 0 diff "$scratch/all" <(sort -u "$scratch/tried")

# ---- what is kept ----
echo '#include "checker/outer.h"' > checker/one.c
echo '#include "inner.h"' > checker/outer.h
echo 'int inner(void);' > checker/inner.h
echo 'int two(void);' > checker/two.c
due() { expect "$1" "lint: $2 due" lint tidy 'checker/one.c checker/two.c' "${@:3}"; }
due 0 2
touch checker/one.c && due 0 0
echo 'int more(void);' >> checker/two.c && due 0 1
echo 'int inner(' > checker/inner.h && due 2 1 && due 2 1
echo 'int inner(void);' > checker/inner.h && due 0 0
echo '# edited' >> .clang-tidy && due 0 2 LINT_SECONDS=0 && due 0 2
due 0 2 WARNINGS=-Wall
printf '#!/bin/sh\necho another version\n' > "$scratch/bin/clang-tidy" && chmod +x "$scratch/bin/clang-tidy"
PATH=$scratch/bin:$PATH due 0 2
due 0 0

# ---- the slow linters get what was edited ----
commit() { git add . && git -c user.name=test -c user.email=test@example.org -c gc.auto=0 commit -q -m "$1"; }
git reset -q --hard && git clean -qfd
cat >> tests/lint/linters.py << 'END'
LINTERS = {"names-hosted": LINTERS["names-hosted"]._replace(files="checker/*.c")}
END
plain() { expect "$1" "lint: $2 due" make -s -o setup-lint lint; }
plain 0 0
echo 'int Planted(void);' >> checker/finding.c && plain 2 1
commit Planted && plain 2 1
git branch -q upstream && git branch -q --set-upstream-to=upstream && plain 0 0
git revert -n HEAD && git checkout -q HEAD tests/lint && plain 0 1 && plain 0 0
echo 'int Planted(void);' >> checker/spec/spec.h && plain 2 1
expect 2 "'Planted'" make -s -o setup-lint lint FILES=checker/spec/spec.h LINT_SECONDS=0.2

conclude linters
