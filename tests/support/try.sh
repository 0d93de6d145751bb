#!/usr/bin/env bash
# tests/support/try.sh FOLDER NAME COMMAND...: runs a test.  FOLDER/NAME.log gets its output, and FOLDER/NAME.result
# "passed" or "FAILED" and its CPU seconds.  If the test fails, this prints all of its output, and otherwise its last line.
# With TREE, a hash of the sources, a test that has passed with the same sources is not run again.
set -u
# shellcheck source=tests/support/sanitizers.sh
source "${0%/*}/sanitizers.sh"
name=$2 record=$1/$2 tree=${TREE:-}
shift 2
if [ -n "$tree" ] && grep -qsx "passed .* $tree" "$record.result"; then
    echo "$name: passed before"
    exit
fi
rm -rf "$record.reports"
watch_sanitizers "$(realpath -m "$record.reports")"
# A target shows the progress of its builds.  What a test builds stays in its log.
if [[ $name != make/* ]]; then
    unset ZKSIM_PROGRESS_FD
    exec 9>&-
elif [ -z "${ZKSIM_PROGRESS_FD:-}" ]; then
    export ZKSIM_PROGRESS_FD=9
    exec 9>&2
fi

result=passed TIMEFORMAT='%0R %3U %3S'
times=$({ time "$@" > "$record.log" 2>&1 < /dev/null; } 2>&1) || result=FAILED
sanitizers_are_silent >> "$record.log" && rm -r "$record.reports" || result=FAILED
read -r wall cpu < <(LC_ALL=C awk 'END { gsub(",", "."); printf "%s %.1f\n", $1, $2 + $3 }' <<< "$times")
echo "$result $cpu $tree" > "$record.result"
if [ $result = FAILED ]; then
    cat "$record.log"
    echo "FAILED: $name, $wall s, CPU $cpu s"
    exit 1
fi
echo "$name, $wall s, CPU $cpu s: $(grep . "$record.log" | tail -n 1)"
