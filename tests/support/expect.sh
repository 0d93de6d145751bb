# tests/support/expect.sh: what the scripts share that try the commands; for `source`, in the top folder of the tree.
# shellcheck shell=bash disable=SC2034 # scratch is for those who source this
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
# The scripts share compiled plug-ins.  One that looks into the cache sets its own.
export XDG_CACHE_HOME=$PWD/build/test-cache
checks=0
failures=0

# expect STATUS 'TEXT' COMMAND...: the status, and that stdout or stderr contains the text.
expect() {
    local status=$1 text=$2 got=0
    shift 2
    "$@" > "$scratch/out" 2> "$scratch/err" || got=$?
    checks=$((checks + 1))
    if [ "$got" != "$status" ] || ! { [ -z "$text" ] || grep -qF -- "$text" "$scratch/out" "$scratch/err"; }; then
        failures=$((failures + 1))
        echo "$0: $*" >&2
        echo "  want status $status and '$text'; got status $got and:" >&2
        head -c 600 "$scratch/out" "$scratch/err" | sed 's/^/  /' >&2
    fi
}

# ZKSIM_SLOW=1 asks for the long parts of a test, too, and ZKSIM_SLOW=2 also for those for which CI has no time.
is_slow() { [ "${ZKSIM_SLOW:-}" = 1 ] || is_slowest; }
is_slowest() { [ "${ZKSIM_SLOW:-}" = 2 ]; }
# by_tier QUICK SLOW: prints the one that applies.
by_tier() { if is_slow; then echo "$2"; else echo "$1"; fi; }

# await COMMAND...: until it succeeds.  The deadline only ends a test that hangs, so it is far off even for a busy machine.
await() {
    local deadline=$((SECONDS + 300))
    until "$@" > /dev/null 2>&1; do
        if [ $SECONDS -ge $deadline ]; then
            failures=$((failures + 1))
            echo "$0: waited in vain for: $*" >&2
            return 1
        fi
        sleep 0.05
    done
}

# cpu_ticks PROCESS: the hundredths of a second of CPU time that it and its children have used.
cpu_ticks() {
    local process
    for process in "$1" $(ps -o pid= --ppid "$1"); do cat "/proc/$process/stat"; done 2> /dev/null |
        awk '{ sub(/.*\) /, ""); ticks += $12 + $13 + $14 + $15 } END { print ticks + 0 }'
}
has_ended() { ! ps -o stat= -p "$1" | grep -qv Z; }
# has_worked PROCESS TICKS: it has used so much CPU time, or has ended.
has_worked() { has_ended "$1" || [ "$(cpu_ticks "$1")" -ge "$2" ]; }

# conclude NAME: how many checks there were; the status of the script.
conclude() {
    echo "$1: $checks checks, $failures failed"
    [ "$failures" = 0 ]
}
