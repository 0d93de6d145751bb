#!/usr/bin/env bash
# Every word of the scenario language, every setting, workload and flaw is still accepted.
# shellcheck source-path=SCRIPTDIR source=../common.sh
. "$(dirname "$0")/../common.sh"
cd "$compat/words" || exit 2

for scenario in faults targets observations messages guarantees flaws statements chaos scripts 37d30921 10085f75 3a27bab4 ensemble commit-2pc commit-3pc commit-quorum commit-zookeeper; do
    want '0|1' 'digest' zksim run ./$scenario.scn
done
want '0|1' 'distinct' zksim explore ./explore.scn

printf 'title    Nothing\n\nservers  3\nclients  6\nrun for  50ms\n' > "$scratch/nothing.scn"
printf 'title    Nothing\n\nservers  1\nrun for  50ms\n' > "$scratch/one.scn"
while read -r setting; do
    scenario=nothing
    [ "$setting" != standalone=1 ] || scenario=one
    want '0|1' 'digest' zksim run "$scratch/$scenario.scn" --set "$setting"
done < settings.txt
while read -r workload; do
    printf 'title    One workload\n\nservers  3\nclients  6\nset      reconfigEnabled 1\n%s\nrun for  50ms\n' "$workload" > "$scratch/workload.scn"
    want '0|1' 'digest' zksim run "$scratch/workload.scn"
done < workloads.txt
mapfile -t flaws < <(sed -n 's/^flaw /--flaw=/p' names.txt)
want '0|1' 'digest' zksim run "$scratch/nothing.scn" "${flaws[@]}"
while read -ra pairs; do
    want '0|1' 'digest' zksim run "$scratch/nothing.scn" "${pairs[@]/#/--set=}"
done < spellings.txt
want '0|1' 'digest' zksim run "$compat/samples/faults.scn"
