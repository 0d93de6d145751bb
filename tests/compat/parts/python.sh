#!/usr/bin/env bash
# Programs that use the Python helper still run, with the current helper and with a copy of the released one.
# shellcheck source-path=SCRIPTDIR source=../common.sh
. "$(dirname "$0")/../common.sh"
cd "$scratch" || exit 2

current=$compat/../../sim/live/python # the folder of zksim.py
for folder in "$current" "$compat/samples/python"; do
    want_status 0 test -f "$folder/zksim.py"
    want_status 0 env PYTHONPATH="$folder" python3 -B "$compat/use_helper.py"
done
end_part
