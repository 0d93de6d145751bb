#!/usr/bin/env bash
# For labs 10 to 12 of 5e323cd9, a solution passes the tests that run, and the starting file gets no point.
# shellcheck source-path=SCRIPTDIR source=../common.sh
. "$(dirname "$0")/../common.sh"
cd "$samples/submissions" || exit 2

# graded STATUS POINTS FOLDER [OPTION...]: without a page, a failure needs no reruns.
graded() { want "$1" "$2 of 100 points" zksim lab check "${@:3}" --report /dev/null; }

graded 0 20 12-solution --test leader-dies
graded 0 10 12-solution --test commits
graded 1 0 12-start
also 'establishes an epoch: fails'
also 'gets into all logs: fails'
graded 0 10 12-python-solution --test commits

if find_kazoo; then
    graded 0 20 10-solution --test joins
    graded 1 0 10-start
    also 'knows who is there: fails'
    graded 0 20 11-solution --test calm
    graded 1 0 11-start
    also 'the workers do them: fails'
else
    echo 'SKIPPED: labs 10 and 11, because kazoo or greenlet is not installed'
fi
end_part
