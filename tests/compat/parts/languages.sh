#!/usr/bin/env bash
# Protocols in Python, and programs that speak version 1 of the line protocol, still run.
# shellcheck source-path=SCRIPTDIR source=../common.sh
. "$(dirname "$0")/../common.sh"
cd "$samples/languages" || exit 2

want 0 'as expected' zksim run every.scn --strict
want 1 'it gives up' zksim run every.scn --flaw gives-up

want 0 'as expected' zksim run lines.scn --record messages --history lines.db
want 0 'heard peer-1' zksim show --variables lines.db
also 'count=2'
also 'kept'
want 0 'invariant: holds' zksim explore lines.scn --states 200 -j1
sed 's/echo a/quit/' lines.scn > quits.scn
want 0 'exits on purpose' zksim run quits.scn
sed 's/echo a/break/' lines.scn > breaks.scn
want 1 'as it was asked to' zksim run breaks.scn
end_part
