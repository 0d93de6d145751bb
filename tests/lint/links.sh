#!/usr/bin/env bash
# tests/lint/links.sh [FOLDER]: every relative link of the pages in the sources, or in that folder, leads to a file, and to a heading if it names one.
set -euo pipefail
cd "${1:-$(dirname "$0")/../..}"
failures=0
while IFS=: read -r page link; do
    target=${link%%#*} anchor=
    [[ $link = *'#'* ]] && anchor=${link#*#}
    file=$page
    [ -z "$target" ] || file=$(dirname "$page")/$target
    if [ ! -e "$file" ]; then
        echo "$page: no such file: $link" >&2
        failures=$((failures + 1))
    elif [ -n "$anchor" ] && ! sed -n 's/^##* //p' "$file" | tr 'A-Z ' 'a-z-' | tr -cd 'a-z0-9_\n-' | grep -qxF -- "$anchor"; then
        echo "$page: no such heading: $link" >&2
        failures=$((failures + 1))
    fi
done < <(grep -roE '\]\([^)]+\)' --include='*.md' --exclude-dir=build . | sed -E 's/^\.\///; s/\]\((.*)\)$/\1/' | grep -vE ':(https?|mailto):')
[ "$failures" = 0 ]
