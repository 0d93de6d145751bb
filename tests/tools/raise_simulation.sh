#!/usr/bin/env bash
# tests/tools/raise_simulation.sh: numbers the simulation one above the last release's, in the code and in the row of
# the unreleased version.  That version becomes at least the next minor one.  A second call changes nothing.
set -euo pipefail
cd "$(dirname "$0")/../.."
table=sim/cmd/package/versions.txt

IFS='. ' read -r major minor _ simulation _ < <(grep '^[0-9]' $table | grep -v ' unreleased$')
read -r number _ history schedule plugin lines _ < <(grep '^[0-9]' $table)
number=$(printf '%s\n' "$number" "$major.$((minor + 1)).0" | sort -V | tail -n 1)
simulation=$((simulation + 1))

row=$(printf '%-10s %-11s %-8s %-9s %-8s %-14s' "$number" $simulation "$history" "$schedule" "$plugin" "$lines")
sed -i -e '/^[0-9].* unreleased$/d' -e "/^# version /a $row unreleased" $table
sed -i "s/^\(#define SIMULATION_VERSION\) .*/\1 $simulation/" sim/run/simulation_version.h
