#!/usr/bin/env bash
# Every name of words/names.txt is still offered.  It reads the results that the other parts kept.
# shellcheck source-path=SCRIPTDIR source=../common.sh
. "$(dirname "$0")/../common.sh"
cd "$scratch" || exit 2

want 0 '' python3 -B "$compat/names.py" "$results"
lost=$(grep -vxFf "$scratch/out" "$compat/words/names.txt")
[ -z "$lost" ] || fail 'these names are gone' "$lost"
[ -z "${COMPAT_NAMES:-}" ] || cp "$scratch/out" "$COMPAT_NAMES"

# A line of help does not prove that an option works, so something has to use it.  Only --watch never ends.
uses=$(cat "$compat/words/commands.txt" "$compat"/parts/*.sh)
uses=$'\n'${uses//$'\\\n'/}
uses=${uses//$'\n'serve /$'\n'zksim serve }
uses=${uses//tls=(/zksim serve }
while read -r _ command option; do
    pattern="zksim ${command}[^"$'\n'"]* $option([ =0-9"$'\n'"]|\$)"
    [[ $option =~ ^(-h|--help|--watch)$ || $uses =~ $pattern ]] || fail "nothing tries '$command $option'"
done < <(grep '^option ' "$compat/words/names.txt")
