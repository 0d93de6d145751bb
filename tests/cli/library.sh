#!/usr/bin/env bash
# tests/cli/library.sh ZKSIM: chaos raises no false alarm, and the library's scenarios end as they expect.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 2
zksim=$1
source tests/support/expect.sh

# A failure shows the whole output.
sweeps() {
    expect 0 '0 not as expected' "$zksim" sweep "$@" -j "$(nproc)"
    [ ! -s "$tally/failures" ] || cat "$scratch/err" "$scratch/out"
}

if is_slow; then
    # The library's faults happen with every seed, so a warning is a failure.
    sweeps scenarios/ --seeds "1..$(is_slowest && echo 20 || echo 2)" --strict
    sweeps scenarios/chaos.scn --seeds "1..$(is_slowest && echo 3000 || echo 1000)"
else
    sweeps scenarios/chaos*.scn --seeds 1..20
fi
conclude library
