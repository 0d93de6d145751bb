#!/usr/bin/env bash
# tests/python/guide.sh ZKSIM: `zksim new --language python`, and the Python code in the guides, which does what they say.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1
zksim=$(realpath "$1")
source tests/support/expect.sh
guides=("$PWD/docs/protocols/python-protocols.md" "$PWD/docs/protocols/zookeeper.md")
cd "$scratch" || exit 1

sample() { awk -v wanted="$1" '/^```/ { inside = $0 == "```python" && ++count == wanted; next } inside' "${guides[@]}"; }

expect 2 'c or python' "$zksim" new other --language cobol
expect_status 1 test -e other
expect_status 0 "$zksim" new mine --language python
expect_status 0 cmp mine/mine.py <(sample 1)
expect 0 'protocol mine.py' cat mine/mine.scn
expect_status 0 test -f "$(sed -n 's/^mypy_path = \["\(.*\)"\]$/\1/p' mine/pyproject.toml)/zksim.py"
sed -i '/zksim.arm(/d' mine/mine.py
expect 1 'always requests answered within 2s is violated' "$zksim" run mine/mine.scn

# The counter gives no number twice, unless it answers before the disk does.
{ sample 2 && sample 3; } > counter.py
echo "SELECT result_data FROM operations WHERE result_data <> '' AND outcome = 1 GROUP BY result_data HAVING count(*) > 1" > twice.sql
printf '%s\n' 'protocol counter.py' 'nodes 1 counter' 'set disk hdd' 'ask counters every 1ms: next' \
    'at 200ms kill counter for 50ms' 'run for 1s' 'always query twice.sql finds nothing' > counter.scn
expect 0 'as expected' "$zksim" run counter.scn
expect 1 'finds nothing is violated' "$zksim" run counter.scn --flaw answers-early
if is_slow; then
    sed -i 's/value <= counter.value/value < counter.value/' counter.py
    expect 1 'counter-1 lost count' "$zksim" run counter.scn
fi

# Another member takes over, which needs the watch.
sample 4 > election.py
printf '%s\n' 'protocol election.py' 'servers 3' 'nodes 2 member' 'set sessionTimeout 4s' 'at 3s crash member 1' 'at 3s restart member 1' \
    'at 4s crash member 2' 'run for 15s' 'always at most 1 leads per token' > election.scn
expect 0 'as expected' "$zksim" run election.scn --history election.db
expect 0 'tokens 2' sqlite3 election.db "SELECT 'tokens ' || count(DISTINCT fields) FROM v_observations WHERE observation = 'leads'"

conclude guide
