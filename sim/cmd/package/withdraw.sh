#!/usr/bin/env bash
# withdraw.sh SHARED FOLDER...: takes these folders of each lab out of an installation, since earlier versions installed the solutions.
# It runs in the top folder of the sources.  A file that the sources lack may be a lecturer's own, so it stays, where only its owner can read it.
set -euo pipefail
shared=$1
has_removed=false
for lab in scenarios/labs/*/; do
    for name in "${@:2}"; do
        folder=$shared/$lab$name
        if [ ! -d "$folder" ] || [ -L "$folder" ] || [ "$folder" -ef "$lab$name" ]; then continue; fi
        while IFS= read -r -d '' file; do
            [ ! -e "$lab$name/$file" ] || { rm "$folder/$file" && has_removed=true; }
        done < <(find "$folder" -type f -printf '%P\0')
        find "$folder" -type d -empty -delete
        if [ -d "$folder" ]; then
            chmod go-rwx "$folder"
            echo "$folder has files that this version does not know; only its owner can read them now" >&2
        fi
    done
done
! $has_removed || echo "the labs' solutions and mistakes are no longer installed; 'make install-lecturers' adds them" >&2
