#!/usr/bin/env bash
# changed_lines.sh COMMIT: prints the lines of protocol/ that differ from COMMIT, each range as FILE:FIRST..LAST.
#
# Some edits have no code of their own, so other lines stand for them: the neighbours of deleted lines, and the uses of
# a macro.  Edits of comments and of white space do not count.
set -euo pipefail
sources=('protocol/*.c' 'protocol/*.h')

# Git's plumbing ignores the user's settings for diffs.
edits=$(git diff-index --patch --unified=0 --ignore-all-space --find-renames "$1" -- "${sources[@]}")
awk '
    function end_hunk() {
        if (has_code && file != "") {
            print file ":" (first > 0 ? first : 1) ".." (count > 0 ? first + count - 1 : first + 1)
        }
        has_code = 0
    }
    /^diff / { end_hunk(); file = ""; in_head = 1 }
    in_head && /^\+\+\+ b\// { file = substr($0, 7) }
    /^@@ / {
        end_hunk()
        in_head = 0
        count = split(substr($3, 2), range, ",") > 1 ? range[2] + 0 : 1
        first = range[1] + 0
    }
    !in_head && /^[-+]/ && !/^.[ \t]*($|\/\*|\/\/|\*( |\/|$))/ { has_code = 1 }
    END { end_hunk() }' <<< "$edits"

sed -n 's/^+#define \(\w*\).*/\1/p' <<< "$edits" | while read -r macro; do
    grep -rnw --include='*.[ch]' -e "$macro" protocol | awk -F: '{ print $1 ":" $2 ".." $2 }'
done

git ls-files --others --exclude-standard -- "${sources[@]}" | while read -r file; do
    echo "$file:1..$(($(wc -l < "$file") + 1))"
done
