# tests/support/expect.sh: what the scripts share that try the commands; for `source`, in the top folder of the tree.
# shellcheck shell=bash disable=SC2034 # scratch is for those who source this
# shellcheck source=tests/support/sanitizers.sh
source "${BASH_SOURCE[0]%/*}/sanitizers.sh"
scratch=$(mktemp -d)
# Checks and failures are counted in files, because a subshell would lose a variable.
tally=$(mktemp -d)
touch "$tally/checks" "$tally/failures"
watch_sanitizers "$tally"
# The scripts share compiled plug-ins.  One that looks into the cache sets its own.
export XDG_CACHE_HOME=$PWD/build/test-cache
# Hundreds of tests make a run fail on purpose.  Those about its diagnosis unset this.
export ZKSIM_DIAGNOSIS=none
export ZKSIM_TEST_COUNTS_RUNS=1 # docs/internals/testing.md says what it does
# Failures are printed here, because the script may have redirected or captured stderr.
exec {complaints}>&2

# failed MESSAGE [FILE...]: the script goes on, and will fail.  The start of each file is shown.
failed() {
    echo >> "$tally/failures"
    {
        echo "$0:${BASH_LINENO[-2]}: $1"
        [ $# = 1 ] || head -c 600 "${@:2}" | sed 's/^/  /'
    } >&"$complaints"
}

# A command that fails outside a condition is a failed set-up step.  Status 141 only says that its reader has read enough.
# The left of && and the body of a function that a check calls are conditions too; write `|| failed MESSAGE` there.
step_failed() { [ "$1" = 141 ] || failed "a step failed with status $1 (line $2): $3"; }
set -o errtrace -o nounset -o pipefail
trap 'step_failed $? $LINENO "$BASH_COMMAND"' ERR
command_not_found_handle() {
    failed "there is no command '$1'"
    return 127
}

# A script that has more to remove or to end defines this again.
clean_up() { :; }
finish() {
    local status=$?
    [ $BASHPID = $$ ] || return # A child that is killed before it has started its command gets here, too.
    trap - ERR
    clean_up
    sanitizers_are_silent >&"$complaints" && [ ! -s "$tally/failures" ] || status=1
    rm -rf "$scratch" "$tally"
    exit $status
}
trap finish EXIT

# has_text TEXT FILE...: one of the files has the text, with all its lines, and not as a part of a longer word or number.
# A number by itself is a count, and has to be a whole line.
has_text() {
    local LC_ALL=C pattern=${1//'\E'/'\E\\E\Q'}
    pattern="\\Q${pattern//$'\n'/'\E\n\Q'}\\E"
    [[ $1 != [[:alnum:]]* ]] || pattern="(?<![[:alnum:]])$pattern"
    [[ $1 != *[[:alnum:]] ]] || pattern+='(?![[:alnum:]])'
    [[ $1 != [0-9]* ]] || pattern="(?<![0-9][.,]|\\s-|^-)$pattern"
    [[ $1 != *[0-9] ]] || pattern+='(?![.][0-9]|,[0-9]{3}\b)'
    [[ $1 = *[!0-9]* ]] || pattern="(?m)^ *$1 *$"
    [[ $1 = *[![:space:]]* ]] && LC_ALL=C grep -qazP -- "$pattern" "${@:2}"
}

# expect STATUS 'TEXT' COMMAND...: the status, and that stdout or stderr has the text.  They stay in $scratch/out and err.
expect() {
    local expected_status=$1 expected_text=$2 got_status=0
    shift 2
    echo >> "$tally/checks"
    "${@:?expect needs a command}" > "$scratch/out" 2> "$scratch/err" || got_status=$?
    if [ -z "$expected_text" ]; then
        failed "$*: the expected text is empty; expect_status checks only a status"
    elif [ "$got_status" != "$expected_status" ] || ! has_text "$expected_text" "$scratch/out" "$scratch/err"; then
        failed "$*"$'\n'"  want status $expected_status and '$expected_text'; got status $got_status and:" "$scratch/out" "$scratch/err"
    fi
}

# expect_status STATUS COMMAND...: the same, whatever it prints.
expect_status() {
    local expected_status=$1 got_status=0
    shift
    echo >> "$tally/checks"
    "${@:?expect_status needs a command}" > "$scratch/out" 2> "$scratch/err" || got_status=$?
    [ "$got_status" = "$expected_status" ] ||
        failed "$*"$'\n'"  want status $expected_status; got status $got_status and:" "$scratch/out" "$scratch/err"
}

# with_status STATUS[|STATUS] COMMAND...: a set-up step that ends with another status than 0.  Its output is the caller's.
with_status() {
    local expected_statuses=$1 got_status=0
    shift
    "$@" || got_status=$?
    [[ "|$expected_statuses|" = *"|$got_status|"* ]] || failed "$*: status $got_status instead of $expected_statuses"
}

# ZKSIM_SLOW=1 asks for the long parts of a test, too.
is_slow() { [[ ${ZKSIM_SLOW:-} = [12] ]]; }
# volume IN_CI WEEKLY: prints how many seeds or draws, or what size.  Only that grows with ZKSIM_SLOW=2, so that CI has
# every case.
volume() {
    ((0 < $1 && $1 < $2)) || failed "a volume is above 0 in CI and larger weekly, not $1 and $2"
    if [ "${ZKSIM_SLOW:-}" = 2 ]; then echo "$2"; else echo "$1"; fi
}
# by_tier QUICK SLOW: prints the one that applies.
by_tier() { if is_slow; then echo "$2"; else echo "$1"; fi; }

is_sanitized() { grep -qa __asan_init "$1"; } # PROGRAM

# await COMMAND...: until it succeeds.  The deadline only ends a test that hangs, so it is far off even for a busy machine.
await() {
    local deadline=$((SECONDS + 300))
    until "$@" > /dev/null 2>&1; do
        if [ $SECONDS -ge $deadline ]; then
            failed "waited in vain for: $*"
            return
        fi
        sleep 0.05
    done
}

# cpu_ticks PROCESS: the hundredths of a second of CPU time that it and its children have used.
cpu_ticks() {
    local process
    for process in "$1" $(ps -o pid= --ppid "$1" || :); do cat "/proc/$process/stat" || :; done 2> /dev/null |
        awk '{ sub(/.*\) /, ""); ticks += $12 + $13 + $14 + $15 } END { print ticks + 0 }'
}
has_ended() { ! ps -o stat= -p "$1" | grep -qv Z; }
# has_worked PROCESS TICKS: it has used so much CPU time, or has ended.
has_worked() { has_ended "$1" || [ "$(cpu_ticks "$1")" -ge "$2" ]; }

# conclude NAME: says how many checks there were.
conclude() {
    [ -s "$tally/checks" ] || failed 'nothing was checked'
    sanitizers_are_silent > /dev/null || failed 'a sanitizer reported an error'
    echo "$1: $(wc -l < "$tally/checks") checks, $(wc -l < "$tally/failures") failed"
}

# conclude_unless_slow NAME: ends a short run here, and the rest counts as skipped.
conclude_unless_slow() {
    is_slow || { echo 'SKIPPED: the rest needs a slower tier'; conclude "$1"; exit; }
}
