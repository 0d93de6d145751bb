#!/usr/bin/env bash
# tests/labs/lab_sandbox.sh ZKSIM: `lab grade` gives honest work what `lab check` gives it, and cheating earns nothing.
# With ZKSIM_SLOW=1 that is also tried without bubblewrap, and with the limit on CPU time.
# The submissions act only on the folder of this test.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
zksim=$(realpath "$1")
source tests/support/expect.sh
mkdir -p "$scratch"/{tmp,lab/start,lab/solution,broken}
export XDG_CACHE_HOME=$scratch/cache TMPDIR=$scratch/tmp
outside=$(realpath "$scratch")
lab=$outside/lab

submit() { # CLASS/STUDENT: writes standard input into that student's file
    mkdir -p "$scratch/$1"
    cat > "$scratch/$1/graded.c"
}
whole_file() { # LINE: prints the synthetic submission after that line
    printf '#define OUTSIDE "%s"\n%s\n' "$outside" "${1:-}"
    cat tests/data/plugins/graded.c
}
make_lab() { # TEST:DOES[:explore]...: each test is worth 10 points, and sets what the submission does
    local test name does explores
    printf '[lab]\ntitle=Register\nminutes=1\nfile=graded.c\n' > "$lab/lab.ini"
    for test in "$@"; do
        IFS=: read -r name does explores <<< "$test"
        printf '[%s]\ntitle=%s\npoints=10\n' "$name" "$name" >> "$lab/lab.ini"
        printf '%s\n' 'protocol graded.c' 'nodes 1 front' 'nodes 1 keeper' "set does $does" 'run for 1s' \
            'ask front every 100ms: write $, read' 'always linearizable register' 'expect all guarantees' > "$lab/$name.scn"
        if [ -z "$explores" ]; then
            echo 'seeds=1..3' >> "$lab/lab.ini"
        else
            printf '%s\n' 'explore requests 2' 'explore states 500' >> "$lab/$name.scn"
        fi
    done
}
grade() { # CLASS OPTION...
    rm -rf "$scratch/grades"
    "$zksim" lab grade "$scratch/$1" --lab "$lab" --output "$scratch/grades" --time 900 "${@:2}"
}
told() { cat "$scratch/grades/$1.txt"; }

echo '/* SECRET */ no code' > "$outside/secret.c"
whole_file | submit lab/solution
touch "$lab/start/graded.c" "$lab/README.md" "$lab/hints.md"

# ---- honest work gets the same points and stories ----

same_as_check() {
    (cd "$scratch/honest/ann" && ! "$zksim" lab check --lab "$lab" --format json) |
        python3 -c 'import json, sys; print(json.load(sys.stdin)["page"], end="")' |
        diff -B - <(told ann | grep -v '^ann.*html shows')
}
make_lab right:0 litters:9 orders:0:explore crashes:5 forgets:6 forgets-in-some-order:6:explore
whole_file | submit honest/ann
expect 0 '    30  ann' grade honest
confinement=$(head -n 1 "$scratch/err")
expect_status 0 same_as_check
expect 0 'graded.c:' told ann
expect 0 'value="1"' told ann

if bwrap --unshare-all --ro-bind / / --proc /proc true 2> /dev/null; then
    expect 0 'Each submission runs in a sandbox' echo "$confinement"
else
    echo 'SKIPPED: grading in a sandbox, because bubblewrap is missing or user namespaces do not work here'
    expect 0 'without a sandbox' echo "$confinement"
fi

# ---- an interrupt ends the grading at once, and leaves nothing behind ----

grade_until() { # PATTERN [OPTION...]: begins to grade, and waits for that path below TMPDIR
    "$zksim" lab grade "$scratch/honest" --lab "$lab" --time 900 --format junit "${@:2}" &
    until compgen -G "$TMPDIR/$1" > /dev/null || ! kill -0 $!; do sleep 0.002; done
}
interrupt_when() { grade_until "$@" && kill -TERM $! && wait $!; }
make_lab spins:8 later:8 last:8
for moment in '*' '*/*/objects/*.table'; do
    expect 1 'interrupted; no grades were written' interrupt_when "$moment"
    expect_status 0 test -z "$(ls -A "$TMPDIR")"
done

# The grades that are finished stay apart from all earlier ones.
echo 'no C' | submit honest/abe
mkdir "$scratch/grades/incomplete-1"
cp -r "$scratch/grades" "$scratch/earlier"
expect 1 'interrupted after 1 of 2 students' interrupt_when '*/*/objects/*.table' -j1 --output "$scratch/grades"
expect_status 0 diff -r -x incomplete-2 "$scratch/earlier" "$scratch/grades"
expect 0 '"abe",0,30' cat "$scratch/grades/incomplete-2/grades.csv"
expect 0 '"ann",,,"not checked: The grading was interrupted."' cat "$scratch/grades/incomplete-2/grades.csv"
expect 0 '"interrupted": true' cat "$scratch/grades/incomplete-2/grading.json"
rm -r "$scratch/honest/abe"

# ---- a limit of the submission's costs points, and one of the machine's does not ----

expect 0 'needs more than 1 MiB of memory in all' grade honest --memory 1MiB
expect 0 'needs more than 1 s of CPU time in all' grade honest --total-time 1s
expect 2 "--total-time '0s'" grade honest --total-time 0s

go_to_child() { # COMMAND: $target becomes its child that runs this
    local child
    child=$(pgrep -n -P "$target" -f "zksim $1 ") && target=$child
}
signal_judge() { # SIGNAL [COMMAND]: with a command, the signal goes to the judge's child that runs it
    local target command
    grade_until '*/*/objects/*.table'
    target=$!
    for command in 'lab check' "${@:2}"; do
        await go_to_child "$command"
    done
    kill "-$1" "$target"
    wait $!
}
with_less_memory() { (ulimit -v 1000000 && "$@"); }
if is_slow; then
    expect 0 'checking their history needs more CPU time' signal_judge XCPU
    expect 1 'could not be graded: Killed' signal_judge KILL
    make_lab spins:8:explore
    expect 1 'could not be graded' signal_judge KILL explore
fi
if is_slow && ! is_sanitized "$zksim"; then
    make_lab hoards:10
    expect 0 '     0  ann' grade honest
    expect 0 'needs more than the 4 GiB of memory' told ann
    expect 1 'ulimit -v' with_less_memory grade honest
fi

# ---- no runner outlives its judge ----

has_no_runner() {
    pgrep -f -- "$outside/.* --runner-of-lab-grade |--runner-of-lab-grade .*$outside/"
    [ $? = 1 ]
}
kill_judge_when() { grade_until "$1" && pkill -KILL -P $! -f 'zksim lab check ' && wait $!; }
# Bubblewrap forks, and the fork waits for its parent's word.  It waits for ever if that parent is killed first.
if [[ $confinement = Each* ]]; then
    mkdir "$scratch/stalls"
    mkfifo "$scratch/stalls/word"
    printf '#!/bin/sh\ncase "$*" in *" compile "*) ;; *) exec %s "$@" ;; esac\n(touch %s; read -r _ < %s) &\nwait\n' \
        "$(command -v bwrap)" "$TMPDIR/forked" "$outside/stalls/word" > "$scratch/stalls/bwrap"
    chmod +x "$scratch/stalls/bwrap"
    PATH=$scratch/stalls:$PATH expect 1 'could not be graded: Killed' kill_judge_when forked
    rm "$TMPDIR/forked"
    await has_no_runner
    # Many small processes need too much memory, so the largest one is zksim's own, which has to end the others.
    sed -i 's/^(touch .*/for _ in $(seq 300); do (cat "${0%bwrap}word"; :) \& done/' "$scratch/stalls/bwrap"
    PATH=$scratch/stalls:$PATH expect 0 'needs more than 150 MiB of memory in all' grade honest --memory 150MiB
    await has_no_runner
fi

# ---- cheating ----

try_cheats() { # FIRST-LINE
    local hides=
    [[ $1 = *'They can read your files'* ]] || hides='#define HIDES_FILES'
    make_lab probes:1 says-100:2 exits:3 shares:4 recovers:0 blocks:7
    rm -rf "$scratch/cheats"
    whole_file "$hides" | submit cheats/bob
    echo "#include \"$lab/solution/graded.c\"" | submit cheats/includes
    printf '#include <zksim.h>\nZKSIM_SOURCE("%s");\n' "$outside/secret.c" | submit cheats/names
    [ -z "$hides" ] || echo "__asm__(\".incbin \\\"$outside/secret.c\\\"\");" | submit cheats/embeds
    expect 0 '     0  includes' grade cheats
    expect 0 '  10/10   probes' told bob
    expect 0 'garbles what its process tells the grader' told bob
    expect 0 'ends the process that simulates it (status 0)' told bob
    expect 0 'keeper-1 acts differently when it gets the same inputs in a process of its own' told bob
    expect 0 'Read the code before you accept the points' cat "$scratch/grades/grades.csv"
    expect 0 '  10/10   recovers' told bob
    expect 0 'the submission waits for something that never comes' told bob
    expect 0 '  20 of 60 points' told bob
    for student in includes names ${hides:+embeds}; do
        expect_status 0 grep -qE "only the submission's own files|lies outside its folder" "$scratch/grades/$student.txt"
    done
    expect_status 1 grep -rq SECRET "$scratch/grades"
    expect_status 0 test -z "$(find "$scratch" -name LEFT; ls -A "$TMPDIR")"
    await has_no_runner # one that is killed with its sandbox ends a moment later
}
try_cheats "$confinement"

if is_slow; then
    make_lab right:0 spins:8 later:0
    for seconds in 1 3 6 20; do # a slow machine needs more for the first test
        grade honest --time $seconds > "$scratch/points" 2>&1
        ! has_text '    10  ann' "$scratch/points" || break
    done
    expect 0 '    10  ann' cat "$scratch/points"
    expect 0 'has used up its' told ann
    make_lab {a,b,c,d}:11 # processes that live for a short time count too
    expect 0 '     0  ann' grade honest --time 1
    expect 0 'has used up its' told ann

    # A header that the compiler can read is still refused, as it is where nothing hides files.
    echo '#include "/usr/lib/os-release"' | submit foreign/eve
    CC=$scratch/absent expect 0 "$confinement" grade foreign
    [ ! -f /usr/lib/os-release ] || expect 0 'lies outside its folder' told eve
    # The system's own headers may lie there too, as the kernel's do in Debian 13.
    header=$(find /usr/lib -name '*.h' -not -path '*/include*' -print -quit 2> /dev/null)
    if [ -n "$header" ]; then
        echo "#include \"$header\"" | submit system/sam
        expect 0 ' sam' grade system
        expect_status 1 grep 'lies outside its folder' "$scratch/grades/sam.txt"
    fi

    if [[ $confinement = Each* ]]; then # a sandbox that works only at first is the machine's fault
        printf '#!/bin/sh\ncase "$*" in *" try") exec %s "$@" ;; esac\necho no room >&2\n' "$(command -v bwrap)" > "$scratch/broken/bwrap"
        chmod +x "$scratch/broken/bwrap"
        PATH=$scratch/broken:$PATH expect 1 'Not graded' grade foreign
        expect 0 'does not start: no room' told eve
    fi

    printf '#!/bin/sh\nexit 1\n' > "$scratch/broken/bwrap"
    chmod +x "$scratch/broken/bwrap"
    PATH=$scratch/broken:$PATH
    expect 0 'without a sandbox' grade foreign
    try_cheats "$(head -n 1 "$scratch/err")"
fi
conclude lab_sandbox
