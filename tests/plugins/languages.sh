#!/usr/bin/env bash
# tests/plugins/languages.sh ZKSIM: a protocol may have several sources, libraries beside it, constructors and thread-local variables.
# With ZKSIM_SLOW=1 it may also be C++ or Rust, which needs g++ and rustc.
set -uo pipefail
zksim=$(realpath "$1")
cd "$(dirname "$0")/../.." || exit
# shellcheck source=tests/support/expect.sh
source tests/support/expect.sh
# shellcheck source=tests/support/runtime.sh
source tests/support/runtime.sh
unset CC CFLAGS CXX CXXFLAGS
here="$scratch/a b,c" # options of the linker are split at commas
cp -r tests/data/plugins/languages "$here"

digest() { "$zksim" run "$@" | sed -n 's/^digest //p'; }
# scenario FILE: prints the path of store.scn for another protocol.
scenario() {
    sed "s|^protocol .*|protocol $1|" "$here/store.scn" > "$here/$1.scn"
    echo "$here/$1.scn"
}
# printed SCENARIO OPTION...: prints the lines that the nodes print.
printed() {
    rm -f "$scratch/printed.db"
    "$zksim" run "$@" --record messages --history "$scratch/printed.db" > /dev/null 2>&1
    "$zksim" show "$scratch/printed.db"
}

# ---- C: sources and libraries that the file names ----
cat > "$here/main.c" << 'END'
#include <assert.h>
#include <stdio.h>
#include <zksim.h>
ZKSIM_SOURCE("parts/twice.c");
ZKSIM_SOURCE("./main.c");
ZKSIM_LIBRARY("half");
int count_call(void), twice(int), half(int), third(int);
static int calls;
static void farewell(void) { puts("farewell"); }
static void timer(int timer)
{
    assert(count_call() == ++calls);
    printf("got %d", twice(half(third(60))));
    fputs(" in pieces\nand no end", stdout);
    zksim_arm(timer, 10 + zksim_random(50));
    if (zksim_setting(0) == 1) { atexit(farewell); exit(0); }
    if (zksim_setting(0) == 2) { fprintf(stderr, "out of %s\n", "luck"); abort(); }
    while (zksim_setting(0) == 3) { puts("again"); }
}
static void start(void) { timer(0); }
ZKSIM_PROTOCOL(.roles = "node", .timers = "tick", .settings = "case=0", .start = start, .timer = timer);
END
printf '%s\n' '#include <zksim.h>' 'ZKSIM_SOURCE("parts/count.c");' 'ZKSIM_LIBRARY("parts/thirds.a");' 'int twice(int n) { return 2 * n; }' > "$here/parts/twice.c"
printf '%s\n' 'protocol main.c' 'nodes 3 node' 'every 300ms crash any node for 10ms' 'run for 1s' > "$here/main.scn"
archive() { echo "$2" | cc -x c -fPIC -c - -o "$scratch/part.o" && ar rcs "$here/$1" "$scratch/part.o"; }
expect 2 'main.c needs libhalf.a, which is not here' "$zksim" run "$here/main.scn"
archive libhalf.a 'int half(int n) { return n / 2; }'
archive parts/thirds.a 'int other(int n) { return n; }'
expect 2 'undefined symbol: third; name the file that defines it with ZKSIM_SOURCE' "$zksim" run "$here/main.scn"
archive parts/thirds.a 'int third(int n) { return n / 3; }'
expect 0 'as expected' "$zksim" run "$here/main.scn"
expect 0 'got 20 in pieces' printed "$here/main.scn"
expect 0 'and no end' printed "$here/main.scn"
expect 0 'and no endfarewell' printed "$here/main.scn" --set case=1
expect 1 'main.c:17: calls abort() after it printed: out of luck' "$zksim" run "$here/main.scn" --set case=2
expect 1 'main.c:18: prints more than 100000 lines in one step' "$zksim" run "$here/main.scn" --set case=3
expect 2 'has thread-local variables' "$zksim" explore "$here/main.scn" --checkpoint "$scratch/checkpoint"
# What names the protocol's file finds the others too, from any folder.
expect_status 0 "$zksim" shrink "$here/main.scn" --set case=2 --seed 1 --effort 1 -o "$scratch/small.scn"
expect 0 'out of luck' env -C / "$zksim" run "$scratch/small.scn"
sed -i 's/2 \* n/3 * n/' "$here/parts/twice.c"
expect 0 'got 30 in pieces' printed "$here/main.scn"
sed -i 's/count\.c/none.c/' "$here/parts/twice.c"
expect 2 'twice.c has ZKSIM_SOURCE("parts/none.c"), but there is no file' "$zksim" run "$here/main.scn"
expect 2 "'protocol' takes one file; name the others in it" "$zksim" run "$(scenario 'main.c glue.c')"
expect 2 "store.rs is Rust; build it with 'rustc --crate-type staticlib'" "$zksim" run "$(scenario store.rs)"
expect 2 "needs a C++ compiler, but there is no 'none++'; install the package g++" env CXX=none++ "$zksim" run "$here/store.scn"

conclude_unless_slow languages

# ---- what every command does with a store in either language ----
# try_store SCENARIO
try_store() {
    local want states
    want=$(digest "$1")
    expect 0 'as expected' "$zksim" run "$1" --strict
    expect 0 "digest ${want:-none}" env "PADDING=$(printf '%05000d' 7)" "$zksim" run "$1" --record messages
    printed "$1" > "$scratch/lines"
    for line in 'node 1 has 1.5' 'a second line' 'an error'; do
        expect 0 "$line" cat "$scratch/lines"
    done
    expect_status 1 grep -q ' ends' "$scratch/lines" # a crash runs no destructor
    expect_status 0 grep 'thread ends' <(printed "$1" --set case=12)
    expect 0 ' 0 not as expected' "$zksim" sweep "$1" --seeds 1..10 -j1
    expect 0 "$(grep '^digest' "$scratch/out" || echo none)" "$zksim" sweep "$1" --seeds 1..10 -j2

    expect 0 'became' "$zksim" shrink "$1" --seed 1 --flaw forgets --effort 5 -o "$scratch/small.scn"
    expect 0 'is violated' "$zksim" run "$scratch/small.scn"

    # The debugger goes back in time, and then comes to the same event.
    printf 'goto 1900ms\ngoto 200ms\ngoto 1900ms\n' | "$zksim" debug "$1" --seed 1 > "$scratch/session" 2>&1
    expect 0 '2 1' sh -c "grep ' #[0-9]' '$scratch/session' | sort -r | uniq -c | awk '{ print \$1 }' | xargs"

    { grep '^protocol' "$1"; printf '%s\n' 'nodes 2 node' 'ask nodes: put a 1, get a' 'explore crashes 1' 'run for 1s'; } > "$here/explored.scn"
    expect 0 'complete' "$zksim" explore "$here/explored.scn"
    states=$(grep -oE '[0-9]+ distinct' "$scratch/out")
    expect 0 "${states:-none}" "$zksim" explore "$here/explored.scn" --run-every-step -j2
}

# ---- C++ ----
try_cases() {
    while read -r number text; do
        expect 1 "$text" "$zksim" run "$1" --set "case=$number"
        expect_status 0 grep -qE 'ended at .* s: store.cpp:[0-9]+: ' <<< "$(cat "$scratch/out")"
    done < <(sed -n 's|^ *case \([0-9]*\): // |\1 |p' "$here/store.cpp")
}
install_runtime cc
read -ra options < <(pkg-config --cflags --libs zksim)
cc -fPIC -c "$here/parts/count.c" -o "$scratch/count.o"
expect_status 0 clang++ -std=c++17 -g -shared -fPIC "$here/store.cpp" "$scratch/count.o" -o "$here/store.so" "${options[@]}"
shared=$(scenario store.so)
try_store "$shared"
try_cases "$shared"
expect 0 "digest $(digest "$here/store.scn")" "$zksim" run "$shared"
for case in '1 throw std::runtime_error' '3 calls.at(9)' '13 ->size()'; do # the user's line, also behind inlined templates
    expect 1 "store.cpp:$(grep -nF -- "${case#* }" "$here/store.cpp" | cut -d: -f1): " "$zksim" run "$here/store.scn" --set "case=${case%% *}"
done
printed "$shared" --set case=12 > "$scratch/lines"
expect 0 'thread ends static ends' sh -c "grep -oE '(thread|static) ends' '$scratch/lines' | xargs"
expect_status 0 grep 'and not flushed' "$scratch/lines"

# Two protocols in one process share no variable of an inline function, or the second one is refused.
printf '%s\n' '#include <cassert>' '#include <zksim.h>' 'inline int starts;' 'static void start() { assert(++starts == 1); }' \
    'ZKSIM_PROTOCOL(.roles = "node", .start = start);' > "$here/inline.cc"
# twice LINK-OPTION...: sweeps two copies of one object.
twice() {
    g++ -shared -fPIC -I sim/plugin/c/inside "$here/inline.cc" -o "$here/one.so" "$@" && cp "$here/one.so" "$here/two.so"
    for name in one two; do printf '%s\n' "protocol $name.so" 'nodes 2 node' 'run for 1s' > "$here/$name.scn"; done
    "$zksim" sweep "$here/one.scn" "$here/two.scn" --seeds 1..2 -j1
}
expect 0 ' 0 not as expected' twice "${options[@]}"
expect 2 'two.so: shares variables with another protocol' twice "$scratch/prefix/inside.o" -Wl,-Bsymbolic -nodefaultlibs -lc -lgcc

printf '%s\n' '#include <zksim.h>' 'static void start() { throw WHAT; }' 'ZKSIM_PROTOCOL(.start = start, .roles = "node");' > "$here/small.cc"
printf '%s\n' 'protocol small.cc' 'nodes 1 node' 'run for 1s' > "$here/small.scn"
expect 2 'C++ needs the fields of ZKSIM_PROTOCOL() in the order' env CXX=g++ CXXFLAGS=-DWHAT=1 "$zksim" run "$here/small.scn"
expect 1 "small.cc:2: does not catch the exception 'double'" env CXX=clang++ CXXFLAGS='-DWHAT=1.0 -w' "$zksim" run "$here/small.scn"

# ---- Rust ----
rust() { rustc --edition 2021 -O --crate-type staticlib -A warnings "$@" "$here/store.rs" -o "$here/libstore.a"; }
try_panics() {
    while read -r number text; do
        expect 1 "$text" "$zksim" run "$1" --set "case=$number"
        expect 0 'no-crash is violated' echo "$(cat "$scratch/out")"
    done < <(sed -n 's|^ *\([0-9]*\) => .* // |\1 |p' "$here/store.rs" | head -"$2")
}
expect_status 0 rust -C panic=abort
expect_status 0 cc -shared -fPIC "$here/glue.c" "$here/libstore.a" -o "$here/rust.so" "${options[@]}"
shared=$(scenario rust.so)
try_store "$shared"
try_panics "$shared" 99
expect_status 0 test "$(printed "$shared" | grep -oE 'order [a-z]+' | sort -u | wc -l)" -gt 2 # each process has its own

expect_status 0 rust -C panic=unwind
beside=$(scenario glue.c)
expect 0 'as expected' "$zksim" run "$beside" --set case=13
try_panics "$beside" 1

conclude languages
