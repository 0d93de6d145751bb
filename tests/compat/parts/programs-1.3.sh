#!/usr/bin/env bash
# What 1.3.0 added for programs still acts: volumes, TCP, the lines 'usually', and the search by replay.
# shellcheck source-path=SCRIPTDIR source=../common.sh
. "$(dirname "$0")/../common.sh"
cd "$samples/programs" || exit 2
find_kazoo || skip_part 'programs of 1.3.0, because kazoo or greenlet is not installed'

want 0 'as expected' zksim run ../machines/volumes.scn --strict

# What 'zksim try' wrote.
want 0 'inspect ephemerals is violated' zksim run tried-1.3/routine-shrunk.scn
want 1 'inspect ephemerals is violated' zksim run tried-1.3/routine-point-1.scn --seed 1

# only VERB: that scenario with one kind of work, and with the fault that stops all work.
one=tried-1.3/one.scn
only() {
    grep -E "^(program|inspect|run|usually +routine (runs|$1))" tried-1.3/routine.scn > $one
    echo 'at 5s lose-answer routine-1 setData' >> $one
}
for work in 'holds /election' 'takes /lock' 'writes routine.py:21' 'saves routine.py:37' 'reads routine.py:36' \
    'prints routine.py:29'; do
    only "${work% *}"
    want 1 'inspect progress is violated' zksim run $one
    also "${work#* }"
done
# It is the written figure that counts, and not one that is learned again.
sed -i 's/within=10s/within=10min/' $one
want_status 0 zksim run $one

told() { # PROGRAM PROGRAM USUALLY
    printf '%s\n' "$1" "$2" 'inspect without ephemerals' "usually told $3" 'at 5s expire told-1' 'run for 80s' \
        > told.scn
}
leaders=('program 1 told.py' 'program 1 as next ZKSIM_AFTER=told told.py')
told "${leaders[@]}" 'guards "told.py:16, from told.py:22" times=120 within=2s'
want 1 'inspect holders is violated' zksim run told.scn
told "${leaders[@]}" 'guards "told.py:16, from told.py:22" times=120 within=10min'
want_status 0 zksim run told.scn
told 'program 1 told.py spin' '' 'runs copies=1'
want 1 'inspect progress is violated' zksim run told.scn
told 'program 1 told.py spin' '' 'spins copies=1'
want_status 0 zksim run told.scn

# A search by replay.  The number of points is not promised.
keep explore-replay.json 1 zksim explore searched.scn --lost-answers 1 -j 1 --format json
also 'AssertionError: it counted twice'
sed 's/counter.py$/& exact/' searched.scn > exact.scn
keep explore-shard.json 0 zksim explore exact.scn --clogs 1 --expiries 1 --lost-requests 1 --depth 1 --shard 1/2 \
    -j 1 --format json
for fault in clog expire lose-request; do
    want_status 0 grep -E "\"$fault\": [1-9]" "$results/explore-shard.json"
done
want_status 0 zksim explore exact.scn --failed-writes 1 --crashes-on servers --shard 1/4 -j 1 --format json
mv "$scratch/out" disk.json
want_status 0 grep -E '"disk-full": [1-9]' disk.json
end_part
