# shellcheck shell=bash disable=SC2034 # the parts use the variables
# What the parts share.  check.sh starts them with the program under test on PATH, as zksim.
set -uo pipefail
compat=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
scratch=${COMPAT_SCRATCH:?run check.sh}
results=$scratch/results # what names.py reads
patience=300             # seconds after which a command counts as stuck
said=

fail() { # WHAT [DETAILS]
    echo "FAILED: $1"
    [ -z "${2:-}" ] || printf '%.2000s\n' "$2" | sed 's/^/  /'
    exit 1
}

# want STATUS[|STATUS] TEXT COMMAND...: it ends with one of these statuses, and stdout or stderr has the text.  Both stay in $said.
want() {
    local statuses=$1 text=$2 got=0 out err
    shift 2
    last=$*
    timeout $patience "$@" > "$scratch/out" 2> "$scratch/err" < /dev/null || got=$?
    IFS= read -rd '' out < "$scratch/out"
    IFS= read -rd '' err < "$scratch/err"
    said=$err$out
    [[ "|$statuses|" = *"|$got|"* ]] || fail "$last: status $got instead of $statuses" "$said"
    also "$text"
}

# also TEXT: the last command said this, too.
also() {
    [[ $said = *"$1"* ]] || fail "$last: no '$1'" "$said"
    echo >> "$scratch/done"
}

# keep NAME STATUS COMMAND...: its stdout becomes a result.
keep() {
    want "$2" '' "${@:3}"
    cp "$scratch/out" "$results/$1"
}
