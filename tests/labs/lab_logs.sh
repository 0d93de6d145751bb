#!/usr/bin/env bash
# tests/labs/lab_logs.sh ZKSIM: lab 7 finds mistakes behind pre-vote and under reordering, and lab 12 shares its scenarios.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
zksim=$(realpath "$1")
source tests/support/expect.sh
raft=$PWD/scenarios/labs/7-replicated-log
zab=$PWD/scenarios/labs/12-zab
mkdir -p "$scratch"/class/{ann,bob}

# ---- lab 7: the alternative has pre-vote ----
cd "$scratch/class/ann" || exit 1
sed '/^        vote = from;/{n;d}' "$raft/alternative/replicated-log.c" > replicated-log.c
expect 1 "violated always at most 1 leads per term" "$zksim" sweep "$raft/held-votes.scn" --seeds 1..3
sed 's/ && letter->ok && letter->term == term/ \&\& letter->ok/' "$raft/alternative/replicated-log.c" > replicated-log.c
expect 1 "violated always at most 1 leads per term" "$zksim" sweep "$raft/votes-of-before.scn" --seeds 1..4
cp "$raft/alternative/replicated-log.c" .
expect 0 "12 runs, 0 not as expected" "$zksim" sweep "$raft"/{held-votes,votes-of-before,old-appends,overtaking}.scn --seeds 1..3 --strict

patch -s -o replicated-log.c "$raft/solution/replicated-log.c" "$raft/variants/relies-on-order.patch"
if is_slow; then
    expect 1 "/overtaking --seed" "$zksim" lab check --test old-entry --with reordering
fi

# ---- lab 12: a copy finds the shared scenarios, which speak its words, and a student cannot replace them ----
cd "$scratch/class/bob" || exit 1
cp -r "$zab" "$scratch/copy"
cp "$zab/start/zab.c" .
mkdir -p scenarios/labs/7-replicated-log
echo "run for 1s" > scenarios/labs/7-replicated-log/elects.scn
expect 1 "zksim run $scratch/copy/elects.scn --seed 1" "$zksim" lab check --lab "$scratch/copy" --fail-fast
cp "$scratch/out" "$scratch/feedback"
expect_status 1 grep -Eiw 'terms?|votes?' "$scratch/feedback"
expect 1 "at most 1 leads per epoch" "$zksim" run "$scratch/copy/elects.scn" --seed 1
rm -r scenarios
cp "$zab/solution/zab.c" .
expect 0 "always query all-commit.sql" "$zksim" run "$zab/commits.scn"

# An unused message is a hint only where the lab says that the scenario needs it.
mkdir "$scratch/hints"
sed -i '/^\[establishes\]/,$d' "$scratch/copy/lab.ini"
printf '[%s]\ntitle=T\npoints=1\nseeds=1..1\n' alone-disks lone-proposal >> "$scratch/copy/lab.ini"
echo needs=lone-proposal.scn:trunc >> "$scratch/copy/lab.ini"
hinted() { "$zksim" lab check "$scratch/hints" --lab "$scratch/copy" --report /dev/null --test "$1"; }
sed 's/^    post(to, TRUNC/    if (followers[to].zxid > last_zxid()) post(to, TRUNC/' zab.c > "$scratch/hints/zab.c"
expect 1 "The message 'trunc' was never sent" hinted lone-proposal
patch -s -p1 -d "$scratch/hints" < "$zab/mistakes/acks-before-disk.patch"
expect 1 'fails with seed 1' hinted alone-disks
cp "$scratch/out" "$scratch/feedback"
expect_status 1 grep 'never sent' "$scratch/feedback"
echo needs=trunc >> "$scratch/copy/lab.ini"
expect 2 'needs=trunc: write SCENARIO:NAME' hinted lone-proposal

if is_slow; then
    expect_status 0 "$zksim" lab grade "$scratch/class" --output "$scratch/grades"
    expect 0 '"ann",100,100,"",7,' cat "$scratch/grades/grades.csv"
    expect 0 '"bob",100,100,"",12,' cat "$scratch/grades/grades.csv"
fi

# ---- same-as: bad input ----
refused() {
    printf '%b\n' "$2" > same.scn
    expect 2 "$1" "$zksim" run same.scn
}
refused "needs the file of a scenario" "same-as # nothing"
refused "is neither beside this scenario nor in the library" "same-as missing.scn"
refused "has 'same-as' too" "same-as same.scn"
refused "'term=' is not OLD=NEW" "same-as other.scn term="
refused "'run' is not OLD=NEW" "same-as other.scn\nrun for 1s"

# A program's run is repeated only in part.  With this seed, a fault comes right after that part.
cp "$zab"/*.sql "$zab/python/solution/zab.py" .
sed 's/zab\.c/zab.py/' "$zab/random-faults.scn" > dense.scn
expect 0 "all guarantees" "$zksim" run dense.scn --seed 1

conclude lab_logs
