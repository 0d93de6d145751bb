#!/usr/bin/env bash
# tests/python/other_languages.sh ZKSIM: the programs of docs/protocols/other-languages.md work.  Java needs ZKSIM_SLOW=1.
set -uo pipefail
zksim=$(realpath "$1")
cd "$(dirname "$0")/../.." || exit
# shellcheck source=tests/support/expect.sh
source tests/support/expect.sh
example=scenarios/protocols/java

# block LANGUAGE: prints the guide's first block of that language.
block() { sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/{/^\`\`\`\$/q;/^\`\`\`/!p}" docs/protocols/other-languages.md; }

if command -v node > /dev/null; then
    block js > "$scratch/echo.js"
    block scn > "$scratch/echo.scn"
    expect 0 'as expected' "$zksim" run "$scratch/echo.scn" --strict
else
    echo 'SKIPPED: the minimal node needs Node.js'
fi

# A sweep leaves the example out, but no other folder of that name.
mkdir -p "$scratch/library/protocols/java" "$scratch/library/java"
cp $example/register.scn "$scratch/library/protocols/java"
echo 'run for 1s' > "$scratch/library/java/own.scn"
expect 0 '1 run' "$zksim" sweep "$scratch/library" --seeds 1..1
expect 2 'there is no such program in the PATH' env PATH=/nowhere "$zksim" run $example/register.scn

if is_slow && command -v javac > /dev/null; then
    expect_status 0 javac -J-XX:TieredStopAtLevel=1 -d "$scratch" $example/Register.java
    sed 's/java Register.java/java -XX:TieredStopAtLevel=1 Register/' $example/register.scn > "$scratch/register.scn"
    seeds=1..$(volume 2 100)
    expect 0 ' 0 not as expected' "$zksim" sweep "$scratch/register.scn" --seeds "$seeds" -j 1
    expect 1 'linearizable register is violated' "$zksim" run "$scratch/register.scn" --seed 2 --flaw skips-write-back \
        --history "$scratch/h.db" --record messages
    expect 0 'storing=true' "$zksim" show "$scratch/h.db" --variables --until 2s --width 200
elif is_slow; then
    echo 'SKIPPED: the example in Java needs a JDK'
fi

conclude other_languages
