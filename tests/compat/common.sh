# shellcheck shell=bash disable=SC2034 # the parts use the variables
# What the parts add to tests/support/expect.sh.  check.sh starts them with the program under test on PATH, as zksim.
compat=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
shared=${COMPAT_SHARED:?run check.sh} # of all parts, while each has its own $scratch
# shellcheck source-path=SCRIPTDIR source=../support/expect.sh
source "$compat/../support/expect.sh"
export XDG_CACHE_HOME=$shared/cache # empty at first, so that old sources are really compiled
samples=$shared/samples
results=$shared/results # what names.py reads
patience=300            # seconds after which a command counts as stuck
last=

# want_status STATUS[|STATUS] COMMAND...: it ends with one of these statuses.  Its output stays in $scratch/out and err.
want_status() {
    local statuses=$1 got=0
    shift
    last=${*:?there is no command}
    echo >> "$tally/checks"
    timeout $patience "$@" > "$scratch/out" 2> "$scratch/err" < /dev/null || got=$?
    [[ "|$statuses|" = *"|$got|"* ]] || failed "$last: status $got instead of $statuses" "$scratch/out" "$scratch/err"
}

# said TEXT: the last command's stdout or stderr has the text, as has_text means it.
said() { has_text "$1" "$scratch/out" "$scratch/err"; }

# want STATUS[|STATUS] TEXT COMMAND...: the status, and the text.
want() {
    want_status "$1" "${@:3}"
    said "$2" || failed "$last: no '$2'" "$scratch/out" "$scratch/err"
}

# also TEXT: the last command said this, too.
also() {
    echo >> "$tally/checks"
    said "$1" || failed "$last: no '$1'" "$scratch/out" "$scratch/err"
}

# keep NAME STATUS COMMAND...: its stdout becomes a result.
keep() {
    want_status "${@:2}"
    cp "$scratch/out" "$results/$1"
}

# read_lines FILE: puts its lines, without comments and empty ones, into $lines.  There must be some.
read_lines() {
    mapfile -t lines < <(grep -v '^#\|^$' "$1")
    [ ${#lines[@]} != 0 ] || failed "$1 has no lines"
}

# find_kazoo: sets $python to an interpreter with which zksim can run programs, or fails.
find_kazoo() {
    for python in ${ZKSIM_PYTHON:-python3 /usr/bin/python3}; do
        ! "$python" -c 'import kazoo, greenlet' 2> /dev/null || return 0
    done
    return 1
}

# skip_part REASON: ends a part that cannot run here, and so keeps none of its results.
skip_part() {
    echo "SKIPPED: $1"
    touch "$shared/partial"
    exit 0
}

# end_part: the last line of each part.  check.sh adds up the checks.
end_part() {
    conclude "$(basename "$0" .sh)"
    cat "$tally/checks" >> "$shared/checks"
}
