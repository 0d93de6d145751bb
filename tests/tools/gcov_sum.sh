#!/usr/bin/env bash
# tests/tools/gcov_sum.sh BUILD: how many lines and branches of the product's C files the counts in a build folder have reached.
set -euo pipefail
find "$1"/{protocol,sim,checker,plots} -name '*.gcno' -print0 | xargs -0 -n 50 gcov --branch-probabilities --no-output 2> /dev/null | awk -F'[:% ]+' '
    /^File / { is_source = /\.c.$/ }
    is_source && /^(Lines executed|Taken at least once):/ { all[$1] += $NF; reached[$1] += int($(NF - 2) * $NF / 100 + 0.5) }
    /^(Calls executed|No calls)/ { is_source = 0 }
    END {
        printf "lines: %d of %d (%.2f %%)\n", reached["Lines"], all["Lines"], 100 * reached["Lines"] / all["Lines"]
        printf "branches: %d of %d (%.2f %%)\n", reached["Taken"], all["Taken"], 100 * reached["Taken"] / all["Taken"]
    }'
