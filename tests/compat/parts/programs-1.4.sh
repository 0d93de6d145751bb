#!/usr/bin/env bash
# What 1.4.0 added for programs still acts: zksim.serve() with a function, a volume's power loss, and lost updates.
# shellcheck source-path=SCRIPTDIR source=../common.sh
. "$(dirname "$0")/../common.sh"
cd "$samples/data" || exit 2
find_kazoo || skip_part 'programs of 1.4.0, because kazoo or greenlet is not installed'

# The program refuses the value 2, and does not say whether it took 3, so neither counts as lost.
want 1 'always nodes agree in the end on set exactly once is violated' zksim run keeper.scn
also 'are lost: 1, 4'
sed 's/ZKSIM_VOLUME/ZKSIM_SYNC=always &/' keeper.scn > synced.scn
want 0 'as expected' zksim run synced.scn --strict

want 1 'inspect updates is violated' zksim run careless.scn
sed 's/^inspect$/& without updates/' careless.scn > excused.scn
want 0 'as expected' zksim run excused.scn

cd ../programs || exit 2
want 1 'AssertionError: it fails on purpose' zksim try fails.py --copies 1 --seeds 1..1 -o failed-1.4 --diagnosis none
for part in 1 2; do
    want_status '0|1' zksim explore searched.scn --lost-answers 1 --shard $part/2 -j 1 --diagnosis none --format json
    mv "$scratch/out" shard-$part.json
done
want 1 'AssertionError: it counted twice' zksim merge shard-1.json shard-2.json --run-scenario searched.scn
end_part
