#!/usr/bin/env bash
# Every line of words/commands.txt ends with its status.
# shellcheck source-path=SCRIPTDIR source=../common.sh
. "$(dirname "$0")/../common.sh"
cp -r "$compat/scn" "$scratch/work"
cd "$scratch/work" || exit 2
mkdir spill folder
cp "$scratch/samples/history-messages.db" m.db
cp -r "$scratch/samples"/{found.schedule,shard-*.json,disks,history-1.0.db,history-own.db,exports} .
ln -s "$results" results

while IFS='|' read -r statuses command; do
    [[ -z $statuses || $statuses = \#* ]] || want "${statuses//,/|}" '' bash -c "$command"
done < "$compat/words/commands.txt"
