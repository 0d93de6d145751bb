#!/usr/bin/env bash
# tests/plugins/plugin_cases.sh ZKSIM [COMPILER...]: C that x86-64 and arm64 would run differently has one verdict and one digest in a plug-in, whichever
# compiler makes it, through zksim or with the options of zksim.pc.  tests/install/arm64.sh runs the same cases on arm64.
set -uo pipefail
zksim=$(realpath "$1")
compilers=("${@:2}")
[ $# -gt 1 ] || compilers=(gcc clang)
cd "$(dirname "$0")/../.." || exit
# shellcheck source=tests/support/expect.sh
source tests/support/expect.sh
# shellcheck source=tests/support/runtime.sh
source tests/support/runtime.sh
unset CFLAGS
source=tests/data/plugins/machines.c

# run PROTOCOL CASE
run() {
    printf '%s\n' "protocol $1" 'nodes 1 node' "set case $2" 'run for 1s' > "$scratch/case.scn"
    "$zksim" run "$scratch/case.scn"
}

# A line "case NUMBER: /* TEXT */" of the source ends its node with that text.
try_cases() {
    expect 0 'digest 7f5ed0ea374d15a4' run "$1" 0
    while read -r number text; do
        expect 1 ": $text" run "$1" "$number"
    done < <(sed -n 's|^ *case \([0-9]*\): */\* \(.*\) \*/$|\1 \2|p' $source)
    expect 1 "machines.c:$(grep -n 'least / minus_one' $source | cut -d: -f1): divides" run "$1" 4
}

for compiler in "${compilers[@]}"; do
    export CC=$compiler
    try_cases "$PWD/$source"
    read -ra cc <<< "$compiler"
    install_runtime "${cc[@]}"
    read -ra options < <(pkg-config --cflags --libs zksim)
    expect_status 0 "${cc[@]}" -O2 -g -shared -fPIC $source -o "$scratch/machines.so" "${options[@]}"
    try_cases machines.so
done

conclude plugin-cases
