#!/usr/bin/env bash
# tests/labs/lab_java.sh ZKSIM: labs in Java are started, checked, and graded in the sandbox.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
zksim=$(realpath "$1")
source tests/support/expect.sh
source tests/support/short_labs.sh
labs=$PWD/scenarios/labs
graded=$PWD/tests/data/programs/Graded.java
measure() { tests/tools/labs.py "$zksim" "$@" --language java; }

# ---- labs 10 and 11 ----
copy_short_labs "$labs" "$scratch/short"
expect_status 0 measure mistakes --count 0
[ "${ZKSIM_SLOW:-0}" != 2 ] || expect_status 0 measure mistakes
expect_status 0 measure solutions "$scratch"/short/1[01]-* --only solution
cd "$scratch" || exit 1
expect 0 'Membership.java, which you complete' "$zksim" lab start 10 first --language java
expect_status 1 grep -iE 'kazoo|\.py|<!--' first/README.md
expect 2 'only in c and python; the labs in java are 10, 11' "$zksim" lab start 1 --language java
cp "$labs/10-membership/java/solution/Membership.java" first
patch -s -p1 -d first < "$labs/10-membership/java/mistakes/waits-for-lost.patch"
expect 1 'there are two leaders' env -C first "$zksim" run "$labs/10-membership/cut-off.scn" --strict

# ---- a lecturer's lab ----
mkdir -p lab/start class/{ann,bob,cem,dee,eve}
cp "$graded" lab/start
touch lab/{README.md,hints.md} secret
printf '[lab]\ntitle=Java\nminutes=1\nfile=Graded.java\n[calm]\ntitle=Calm\npoints=10\nseeds=1..2\n' > lab/lab.ini
printf '%s\n' "program Graded.java \$ZKSIM_HOSTS $PWD" 'expect znode /done exists' 'run for 5s' > lab/calm.scn
does() { sed "s/DOES = \"\"/DOES = \"$1\"/" "$graded"; }
{ printf '\xef\xbb\xbfpackage edu.ann;\r\n' && sed 's/$/\r/' "$graded"; } > 'class/ann/Graded (1).java'
sed 's/;$//' "$graded" > class/bob/Graded.java
does loops > class/cem/Graded.java
does hoards > class/dee/Graded.java
does reads > class/eve/Graded.java
expect 0 'Graded.java, which you complete' "$zksim" lab start --lab lab begun
expect 0 '10 of 10 points' "$zksim" lab check begun --lab lab
expect 1 '0 of 10 points' "$zksim" lab check class/eve --lab lab --report /dev/null
sed -i 's/public final class Graded/final class Other/; s/private Graded/private Other/' begun/Graded.java
expect 1 'Graded.java has no class Graded' "$zksim" lab check begun --lab lab
if is_sanitized "$zksim"; then
    conclude lab_java
    exit
fi
expect_status 0 "$zksim" lab grade class --lab lab --output grades --time 8s
grep -q 'They can read your files' err || expect 0 '"eve",10,10,' cat grades/grades.csv
expect 0 '"ann",10,10,' cat grades/grades.csv
expect 0 '"bob",0,10,"A file does not load: Graded.java does not compile."' cat grades/grades.csv
expect 0 'has used up its 8 s of CPU time' cat grades/cem.txt
expect 0 OutOfMemoryError cat grades/dee.txt
expect 0 '"dee",0,10,' cat grades/grades.csv

# Landlock takes the place of a bubblewrap that does not work.
mkdir -p bin few
printf '#!/bin/sh\nexit 1\n' > bin/bwrap
chmod +x bin/bwrap
cp -r class/eve few
PATH=$PWD/bin:$PATH expect_status 0 "$zksim" lab grade few --lab lab --output without
grep -q 'They can read your files' err || expect 0 '"eve",10,10,' cat without/grades.csv
JAVA_HOME=$PWD/bin expect 1 'is no JDK with a compiler' "$zksim" lab grade few --lab lab

conclude lab_java
