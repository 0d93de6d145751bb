# shellcheck shell=bash
# tests/support/sanitizers.sh: for `source`.  A sanitizer's own status is 1, which also means "violated", and nobody may
# look at the status of a worker.  So every process writes its reports to a folder, which has to stay empty.

# watch_sanitizers FOLDER: a later setting replaces an earlier one, so the caller's other options stay.
watch_sanitizers() {
    local options="exitcode=99:log_path='$1/report'"
    sanitizer_reports=$1
    mkdir -p "$1"
    export ASAN_OPTIONS=${ASAN_OPTIONS:+$ASAN_OPTIONS:}$options UBSAN_OPTIONS=${UBSAN_OPTIONS:+$UBSAN_OPTIONS:}$options
}

# Prints the reports, and fails if there is one.  The notice that any use of swapcontext() gets is none.
sanitizers_are_silent() {
    local report status=0
    for report in "$sanitizer_reports"/report.*; do
        grep -qsv "^==[0-9]*==WARNING: ASan doesn't fully support makecontext/swapcontext " "$report" || continue
        echo "a sanitizer reported:"
        head -n 40 "$report" | sed 's/^/  /'
        status=1
    done
    return $status
}
