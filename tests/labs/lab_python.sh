#!/usr/bin/env bash
# tests/labs/lab_python.sh ZKSIM: the lab commands choose between C and Python, and speak to each student in that language.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
zksim=$(realpath "$1")
source tests/support/expect.sh
labs=$PWD/scenarios/labs
first=$labs/1-exactly-once
cd "$scratch" || exit 1

# ---- starting ----
expect 0 'c, python     exactly-once.c' "$zksim" lab list
expect 0 '"file": "register.c", "languages": ["c"]' "$zksim" lab list --format json
expect 2 'this lab is only in c; the labs in python are 1, 2, 3, 4, 5, 6, 7, 8' "$zksim" lab start 9 --language python
expect 2 'the labs are in c, python and java' "$zksim" lab start 1 --language cobol
expect 0 'and exactly-once.c, which' "$zksim" lab start 1 in-c
expect 2 'exists already' "$zksim" lab start 1 in-c --language python
expect_status 1 test -e in-c/exactly-once.py
expect_status 1 grep -E 'zksim\.send|<!--' in-c/README.md
for number in 1 2 3 4 5 6 7 8; do
    expect 0 '.py, which you complete' "$zksim" lab start $number $number --language python
    for hint in 1 2 3; do (cd $number && "$zksim" lab hint $hint); done > "$number.hints"
    expect_status 1 grep -E 'zksim_|ZKSIM_|[a-z]\.[ch]\b|<!--' "$number.hints" "$number"/*
    expect_status 1 grep -E 'zksim_|ZKSIM_' "$labs/$number"-*/*.sql
done

# ---- checking ----
sed -i 's/self.text += question.value/self.txet += question.value/' 1/exactly-once.py
expect 1 "no attribute 'txet' (exactly-once.py:" "$zksim" lab check 1
cp "$scratch/out" story
expect 0 "This breaks 'no-crash'" grep -m1 'This breaks' story
expect 1 'no-crash' env -C 1 "$zksim" run "$first/calm.scn"
expect 2 'this folder has no file exactly-once.c' "$zksim" lab check 1 --language c
"$zksim" lab start 1 hiding --language python > /dev/null
printf 'class Clients(zksim.Node):\n    pass\n' >> hiding/exactly-once.py
expect 1 "Your role 'clients' has a name that this test needs" "$zksim" lab check hiding
cp in-c/exactly-once.c 1
expect 2 'this folder has both exactly-once.c and exactly-once.py; move exactly-once.c' "$zksim" lab check 1
echo 'no C' > 1/exactly-once.c
expect 1 'exactly-once.c is checked; move it elsewhere to check exactly-once.py' "$zksim" lab check 1

# ---- lab.ini ----
cp -r "$first" copy
printf '[lab]\ntitle=Short\nminutes=1\nfile=exactly-once.c\n[outage]\ntitle=Outage\npoints=7\nseeds=1..9\npython=outage.scn:5..5 2..3\n' > copy/lab.ini
expect 1 'fails with seed 5' "$zksim" lab check "$first/python/start" --lab copy --report page.html

# ---- locks, clocks and logs cost nothing, also where the grader repeats each node alone ----
mkdir habits
cp "$labs/../../tests/data/python/habits.py" habits
cat "$first/python/solution/exactly-once.py" - > habits/exactly-once.py << 'END'
from habits import Habits
class Server(Server):
    def __init__(self): self.habits = Habits(zksim.me())
    def after_step(self): self.habits.use()
END
expect 0 '"score": 7' "$zksim" lab grade habits --lab copy --format gradescope

# ---- a class: the files tell the language ----
if is_slow; then
    mkdir -p class/{c-and-script,both-changed,python-changed,modules/venv/site-packages}
    cp "$first/solution/exactly-once.c" class/c-and-script
    cp "$first/solution/exactly-once.c" class/both-changed
    cp "$first/start/exactly-once.c" class/python-changed
    echo 'no Python' | tee class/c-and-script/plot.py > class/both-changed/exactly-once.py
    for file in python-changed/exactly-once.py modules/work.py ann.py leeann_1003_52771_exactly-once-1.py; do
        cp "$first/python/solution/exactly-once.py" "class/$file"
    done
    echo 'from work import *' > class/modules/exactly-once.py
    touch class/modules/venv/site-packages/{1..300}.py
    expect 0 'Python counts, because the C file is the unchanged start file' "$zksim" lab grade class --lab copy --output grades
    expect 0 'It has work in C and in Python; C counts' cat grades/both-changed.txt
    expect_status 0 test "$(grep -c '^"[^"]*",7,7,' grades/grades.csv)" = 6
fi
expect 0 '"score": 7' "$zksim" lab grade "$first/python/solution" --lab copy --format gradescope

sed -i 's/^python=.*/python=calm.scn:1..2/' copy/lab.ini
expect 2 "[outage]: python=calm.scn:1..2: it can only change the seeds of this test's scenarios" "$zksim" lab start --lab copy trial

# ---- a participant that aborts on its own timeout is told so, in the words of the lab ----
if is_slow; then
    sed -i -e 's/^        prepared(offer.tx)/&; zksim.arm("again", AGAIN_MS)/' \
        -e 's/""The timer "again".*/&\n        if self.promised: decided(self.promised.tx, 0); self.promised = None/' \
        3/two-phase.py
    expect 1 'that nobody had told it' "$zksim" lab check 3 --fail-fast
    cp out story
    expect 0 'When the coordinator is back, nobody waits for ever: what happened' cat story
    expect 0 'participant-2' grep 'sends yes to coordinator-1' story
    expect_status 0 grep -E '<-+ yes -+\|' story
    expect 0 'Promised: whoever votes yes finds out what was decided' cat story
    expect 0 'whoever votes yes finds out' cat 3/failure.html
    expect_status 1 grep -E '\[sends|\.sql' story
    expect_status 1 grep -E 'Undecided:|Untested:|Not shown to|the counts|[Oo]f [0-9]+ seeds' story 3/failure.html
fi
for query in "$labs"/*/*.sql; do expect_status 0 grep '^-- Promised: ' "$query"; done
conclude lab_python
