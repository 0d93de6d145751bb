#!/usr/bin/env bash
# tests/labs/lab_class.sh ZKSIM: `lab grade` finds the work in synthetic exports, tells what it could not grade from what earned 0, and writes its files.
# Most submissions are one line of #error, which costs little and shows in the student's text which file was compiled.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
zksim=$(realpath "$1")
source tests/support/expect.sh
export TMPDIR=$scratch/tmp
sources=$PWD/scenarios
mkdir "$TMPDIR"
cd "$scratch" || exit 1

mkdir -p 12-echo/start
printf '%s\n' '[lab]' title=Echo minutes=1 file=echo.c '[calm]' 'title=<b>Calm</b>' points=1 seeds=1..1 \
    '[again]' title=Again points=2 seeds=1..1 > 12-echo/lab.ini
printf '%s\n' 'protocol echo.c' 'nodes 1 server' 'nodes 1 client' 'ask clients every 100ms: echo hello' 'run for 2s' \
    'always requests answered within 1s' 'expect all guarantees' | tee 12-echo/calm.scn > 12-echo/again.scn
right=$(cat "$sources/protocols/echo.c")
wrong=${right/zksim_send(from, REPLY, data, size);/}
echo "$wrong" > 12-echo/start/echo.c

put() { mkdir -p "$(dirname "$1")" && printf '%s\n' "${2-#error from ${1##*/}}" > "$1"; } # FILE [TEXT]
pack() { (cd "$2" && python3 -m zipfile -c "$scratch/$1" ./*) && rm -r "$2"; }            # ARCHIVE FOLDER
grade() { "$zksim" lab grade -j2 "$@"; }
row() { grep -F "\"$2\"," "$1/grades.csv"; } # FOLDER STUDENT
says() { expect 0 "$2" cat "marks/$1.txt"; } # STUDENT TEXT

# ---- points, and the files of --output ----
put class/anna/echo.c "$right"
put class/=sum/echo.c "$wrong"
put class/grades/echo.c 'this is no C'
mkdir class/nobody
expect 1 'Not graded: 1 of 4' grade class --lab 12-echo --output marks --seed 4711
mv out printed
expect 0 '     0  grades (lab 12)' sed '/^Not graded/q' printed
expect 0 'nobody: could not be checked' sed '1,/^Not graded/d' printed
expect 0 '"student","points","most","note","lab","lab 12: calm","lab 12: again","reason","name","id"' cat marks/grades.csv
expect 0 '"anna",3,3,"",12,1,2,"","anna",' row marks anna
expect 0 "\"'=sum\",0,3,\"\",12,0,0,\"calm: A request" cat marks/grades.csv
expect 0 '"grades",0,3,"A file does not load: echo.c does not compile.",12,0,0,"calm: echo.c does not compile"' row marks grades
expect 0 '"nobody",,,"not checked: It has no echo.c;' row marks nobody
says grades 'does not compile'
says '=sum' 'Again: what happened with seed 4711'
says '=sum' "=sum.again.html shows why 'Again' earns no points"
expect 0 '<!DOCTYPE html>' cat marks/=sum.html marks/=sum.again.html
expect 0 "\"seed\": \"4711\", \"time_limit\": 60, \"labs\": [{\"lab\": 12, \"folder\": \"$scratch/12-echo\"}]" cat marks/grading.json

expect_status 0 grade class/=sum --lab 12-echo --format gradescope --seed 4711
mv out results.json
expect_status 0 python3 -c 'import json
results = json.load(open("results.json"))
tests = results.pop("tests")
assert (results["score"], results["output_format"], results["stdout_visibility"]) == (0, "text", "hidden") and "4711" not in str(results)
assert [(test["name"], test["score"], test["max_score"], test["status"]) for test in tests] == [("<b>Calm</b>", 0, 1, "failed"), ("Again", 0, 2, "failed")]
assert all(test["visibility"] == "after_published" and test["output_format"] == test["name_format"] == "text" and test["output"] for test in tests)'
expect 0 '"status": "passed", "output": "", "output_format": "text", "visibility": "visible"' grade class/anna --lab 12-echo --format gradescope
expect 1 '{"score": 0, "output": "It could not be checked: It has no echo.c' grade class/nobody --lab 12-echo --format gradescope
expect 2 "only for 'zksim lab grade'" "$zksim" lab list --format gradescope

# Nothing is left of the first grading, and nothing foreign is touched.
rm -r class/anna
put class/=sum/echo.c "$right"
put marks/mine.txt mine
expect 1 '"student": "nobody", "points": 0, "most": 0, "checked": false' grade class --lab 12-echo --output marks --format json
expect 0 '<=sum.txt grades.csv grades.html grades.txt grading.json mine.txt nobody.txt>' echo "<$(find marks -type f -printf '%f\n' | LC_ALL=C sort | paste -sd ' ')>"
rm -r class/=sum
cp -r 12-echo mine
for _ in first second; do
    expect 1 '     0  grades (lab mine)' grade class --lab mine --output marks
done
expect 1 'tests="3" failures="2" errors="1"' grade class --lab 12-echo --format junit
rm -r class/grades
put marks/nobody.html mine
expect 2 "will not overwrite 'marks/nobody.html'" grade class --output marks
expect 0 '"grades",0,3' row marks grades
expect 2 'cannot make the folder' grade class --output marks/mine.txt
for _ in first second; do
    expect 1 'Not graded: 1 of 1' grade class --output class/marks
done
rm -r class marks

# ---- an export as one archive ----
moodle=_assignsubmission_file
put "export/lab/Zoë Li_1$moodle/a/b/Echo.C"
put "export/lab/Zoë Li_1_assignsubmission_onlinetext/onlinetext.html"
put "export/lab/Zoë Li_2${moodle}_echo.c.txt"
put export/lab/leeann_LATE_3_30_echo-1.c '#include "mine.h"'
put export/lab/leeann_LATE_3_31_mine-1.h
put 'export/lab/Bo Wu - echo (1).c'
put export/__MACOSX/lab/._echo.c
put inner/lab/echo.c '#include "parts/a.h"'
put inner/lab/parts/a.h $'#include <zksim.h>\nZKSIM_SOURCE( "more.c" );'
put inner/lab/more.c '#include "parts/c.h"'
put inner/lab/parts/c.h '#include "../b.h"'
put inner/lab/b.h
put inner/__MACOSX/lab/echo.c
mkdir outer "export/lab/Cy_4$moodle"
tar -czf outer/lab.tar.gz -C inner .
pack "export/lab/Cy_4$moodle/lab.zip" outer
put export/lab/MXller/main.c
pack export.zip export
LC_ALL=C sed -i 's/MXller/M\x81ller/g' export.zip
expect 0 'Canvas marked it as late.' grade export.zip --lab 12-echo --output marks
expect 0 7 grep -c . marks/grades.csv
expect 0 ',"Zoë Li",2' row marks "Zoë Li_2$moodle"
expect 0 ',"leeann",3' row marks leeann_3
expect 0 '"Identifier","Full name","Grade","Last modified (grade)"' cat marks/moodle.csv
expect 0 '"Participant 2","Zoë Li",0,"-"' cat marks/moodle.csv
expect 0 4 grep -c . marks/moodle.csv
says "Zoë Li_1$moodle" 'from Echo.C'
says "Zoë Li_2$moodle" 'echo.c.txt is read as echo.c.'
says leeann_3 'from leeann_LATE_3_31_mine-1.h'
says 'Bo Wu' 'from Bo Wu - echo (1).c'
says "Cy_4$moodle" 'from b.h'
says 'M�ller' 'main.c is read as echo.c.'
put above/export/leeann_3_30_echo.c
put above/export/wubo_4_40_echo.c
expect 1 'It holds an export with several students' grade above --lab 12-echo
expect 2 'one for each student is needed' grade 12-echo/start --lab 12-echo
expect 2 'no whole zip or tar file' grade 12-echo/lab.ini

# ---- several candidates, and what must not be read ----
put class/clone/echo.c '#error the top'
put class/clone/old/echo.c
put class/clone/.git/echo.c
put class/changed/echo.c "$wrong"
put 'class/changed/echo (2).c'
put class/twice/a/echo.c '#error a'
put class/twice/b/echo.c '#error b'
put class/other/lock.c
put class/link/helper.c
put neighbour/echo.c "$right"
mkdir class/{hard,fifo,large,damaged,packed-link,above,bomb,nested,many}
ln -s ../../neighbour/echo.c class/link/echo.c
ln -s ../../neighbour class/link/lab
ln -s ../neighbour class/linked
put class/hard/echo.c '#error with two names'
ln class/hard/echo.c neighbour/copy.c
mkfifo class/fifo/{echo.c,lab.zip}
truncate -s 2M class/large/echo.c
head -c 300 export.zip > class/damaged/lab.zip
tar -cf class/packed-link/lab.tar -C class/link .
put "class/deep/$(printf 'a/%.0s' {1..17})echo.c"
python3 - << 'END'
import io, tarfile, zipfile
with zipfile.ZipFile("class/above/lab.zip", "w") as archive:
    archive.writestr("../../escaped/echo.c", "")
with zipfile.ZipFile("class/many/lab.zip", "w") as archive:
    for number in range(10001):
        archive.writestr(str(number), "")
header = tarfile.TarInfo("zeros")
header.size = 1 << 32
open("class/bomb/lab.tar", "wb").write(header.tobuf() + bytes(1024))
name, octets = "echo.c", b""
for _ in range(4):
    outer = io.BytesIO()
    with zipfile.ZipFile(outer, "w") as archive:
        archive.writestr(name, octets)
    name, octets = "lab.zip", outer.getvalue()
open("class/nested/lab.zip", "wb").write(octets)
END
expect 1 'Not graded: 13 of 16' grade class --lab 12-echo --output marks
says clone 'error the top'
says clone 'echo.c counts, and not old/echo.c, which lies in a folder below it.'
says changed 'echo (2).c counts, and not echo.c, which is the unchanged start file.'
says twice 'a/echo.c and b/echo.c differ; keep only the one that counts.'
says other 'It has no echo.c, but work for lab 5'
says link 'lab is left out: it is a symbolic link.'
says linked 'is a symbolic link'
says packed-link 'lab.tar/echo.c is left out: it is a symbolic link.'
says hard 'error with two names'
says fifo 'lab.zip is left out: it is not a regular file.'
says large 'has more than 1 MiB'
says damaged 'cannot be read'
says above 'has .. in its path'
says deep 'more than 16 folders deep'
says many 'more than 10000 files'
says bomb 'more than 256 MiB in archives'
says nested 'lies in 3 other archives'
expect_status 0 test -z "$(find "$TMPDIR" -mindepth 1; find . -name escaped)"
rm -r class

if [ "$(id -u)" = 0 ]; then # a student who links to a neighbour's file gets nothing, and takes nothing from the neighbour
    put class/owner/echo.c '#error of the owner'
    mkdir class/linker
    ln class/owner/echo.c class/linker/
    chown -R 1001 class/owner
    chown 1002 class/linker
    expect 1 'Not graded: 1 of 2' grade class --lab 12-echo --output marks
    says owner 'error of the owner'
    says linker "is a hard link to another user's file"
    rm -r class
fi

# ---- without --lab ----
put "class/Ann_1$moodle/takeover.c"
put "class/Ann_1$moodle/both-serve (1).scn" ''
put "class/Bo_2$moodle/takeover.c"
put "class/Cy_3$moodle/lock.c"
put "class/Di_4$moodle/1/exactly-once.c"
put "class/Di_4$moodle/2/takeover.c"
put class/plain/lock.c
put class/plain-too/2-takeover/takeover.c
put class/ines.c
put class/slides.pdf
expect 1 'slides.pdf is left out' grade class --output marks
says "Ann_1$moodle" 'both-serve (1).scn is read as both-serve.scn.'
says "Bo_2$moodle" 'both-serve.scn is missing.'
says "Cy_3$moodle" 'This is lab 5, but others handed in another one'
says "Di_4$moodle" 'It has files of lab 1 and lab 2; say with --lab'
says ines 'say with --lab'
expect 0 '"plain",0,100,"A file does not load: lock.c does not compile.",5,,' row marks plain
rm -r class

# ---- work that loops, takes all memory or opens a file is graded, and so is a lab that gives a file ----
if is_slow; then
    begin='#include <stdlib.h>
#include <string.h>
#include <zksim.h>
static void start(void) {'
    end='} ZKSIM_PROTOCOL(.roles = "server client", .messages = "call", .operations = "echo", .start = start);'
    put class/bert/echo.c "$begin for (volatile int i = 0;; i++) { } $end"
    put class/cleo/echo.c "$begin for (;;) { memset(malloc(1 << 20), 1, 1 << 20); } $end"
    put class/emil/echo.c "$begin fopen(\"mine\", \"w\"); $end"
    expect 0 '     0  bert (lab 12)' grade class --lab 12-echo --output marks
    says bert 'echo.c:4: does not return'
    says bert 'Again: not run to its end, because a function does not return'
    says cleo 'holds more than 256 MiB of memory'
    says emil 'use zksim_append()'
    mkdir ninth
    cp -r "$sources/labs/9-find-the-flaw/solution" ninth/fred
    expect 0 '   100  fred (lab 9)' grade ninth
fi

conclude 'a class'
