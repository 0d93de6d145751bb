#!/usr/bin/env bash
# tests/rooms.sh: which folder may include which.  A row is a folder and what it may include besides itself and protocol/; the
# folders stand from the bottom to the top floor.  Prints each include that runs against the arrows, and each folder without a row.
set -euo pipefail
cd "$(dirname "$0")/.."
git ls-files -co --exclude-standard 'protocol/*.[ch]' 'sim/*.[ch]' 'checker/*.[ch]' | xargs grep -Ho '^#include "[^"]*"' | awk -F'[:"]' '
    BEGIN {
        sim = "sim/words sim/record sim/world"
        may["sim/addresses"] = may["sim/words"] = may["sim/record"] = ""
        may["sim/world"] = "sim/addresses sim/words sim/record"
        may["sim/guest"] = "sim/addresses sim/guest/inside"
        may["sim/guest/inside"] = ""
        may["sim/referee"] = may["sim/time"] = may["sim/visits"] = may["sim/store"] = may["sim/clients"] = sim
        may["sim/chaos"] = sim " sim/time"
        may["sim/scenario"] = sim " sim/guest sim/guest/inside sim/time sim/clients sim/chaos"
        may["sim/run"] = may["sim/scenario"] " sim/scenario sim/store sim/visits sim/referee"
        may["sim/live"] = may["sim/run"] " sim/run"
        may["sim/proxy"] = may["sim/store"] " sim/store sim/live"
        may["checker"] = "sim/record sim/world"
        may["checker/servers"] = may["checker/clients"] = may["checker/applications"] = may["checker/by_hand"] = "checker sim/record sim/world"
        may["checker/applications/conduct"] = may["checker/applications"]
        may["checker/judge/history"] = "sim/words"
        may["checker/judge/formats"] = may["checker/judge/models"] = "checker/judge/history sim/words"
        may["checker/judge/methods"] = "checker/judge/history checker/judge/models"
        may["checker/judge"] = may["checker/judge/formats"] " " may["checker/judge/methods"] " checker/judge/formats checker/judge/methods checker sim/record"
        may["checker/rules"] = "checker checker/judge checker/judge/history checker/judge/models sim/record sim/words sim/world"
        may["checker/shrink"] = may["sim/live"]
        may["checker/explore/store"] = "sim/addresses"
        may["checker/explore/monitors"] = "checker checker/rules sim/record"
        may["checker/explore/space"] = may["sim/live"] " checker/explore/store checker/explore/monitors"
        may["checker/explore/search"] = may["checker/explore/space"] " checker/explore/space checker/rules"
    }
    { from = $1; to = $3; sub(/\/[^\/]*$/, "", from); sub(/\/[^\/]*$/, "", to) }
    from == to || $3 !~ /\// || to ~ /^protocol/ || from ~ /^sim\/cmd/ { next }
    from ~ /^protocol/ { print $1 " includes " $3 ": protocol/ may include nothing else"; next }
    !(from in may) { print $1 ": " from " has no row in tests/rooms.sh"; next }
    index(" " may[from] " ", " " to " ") == 0 { print $1 " includes " $3 ": " from " may include " (may[from] == "" ? "nothing of sim/ and checker/" : may[from]) }
' | sort -u | { ! grep . >&2; }
