#!/usr/bin/env bash
# tests/programs/stories.sh ZKSIM: what run, show, report and pages tell of a program that fails.
set -uo pipefail
zksim=$(realpath "$1")
cd "$(dirname "$0")/../.." || exit
# shellcheck source=tests/support/expect.sh
source tests/support/expect.sh
cd "$scratch" || exit

# fail FAULT LINE...: runs a program with these lines from its fifth on, and keeps all that tells of it.
fail() {
    printf '%s\n' 'import logging, os, time' 'from kazoo.client import KazooClient' 'zk = KazooClient(os.environ["ZKSIM_HOSTS"])' \
        'zk.start()' "${@:2}" > app.py
    printf '%s\n' 'program 1 app.py' "$1" 'run for 20s' > s.scn
    expect 1 'no-crash is violated' "$zksim" run s.scn --history h.db
    cp out run.txt
    "$zksim" show h.db --violation > show.txt
    "$zksim" report h.db > report.txt
    "$zksim" report h.db -o page.html > /dev/null
    sed '/The last steps/,$d' show.txt > picture.txt
}
# tells FILE PATTERN...: in this order.
tells() { expect_status 0 grep -Pzq "(?s)$(printf '%s.*?' "${@:2}")" "$1"; }

fail 'at 2s lose-answer app' 'counter = zk.Counter("/n") + 1' 'time.sleep(3)' 'counter += 1' 'logging.warning("<b>done")' \
    'assert counter.post_value == 2'
tells picture.txt 'app.py:7: counter' 'setData /n = "2"' 'applies the setData' 'never gets the answer' 'setData /n = "3"' AssertionError
tells page.html '<svg' 'app.py:7: counter' 'the answer' 'setData /n' '</svg>' 'Inside the program' '&lt;b&gt;done'
for file in run.txt show.txt report.txt page.html; do
    tells $file 'The last steps of app-1' 'app.py:7: counter' 'asks for setData' CONNECTIONLOSS 'is disconnected' 'is connected' \
        'asks for setData' 'done' 'MainThread raised' 'app.py:9 in'
done

fail 'at 2s lose-request app' 'time.sleep(3)' 'zk.create("/a")'
expect_status 1 grep -q 'applies the setData' picture.txt

fail 'at 2s reset app | servers' 'zk.create("/gate")' 'zk.Barrier("/gate").wait()'
tells picture.txt 'app.py:6: ' 'exists /gate with a watch' reset 'loses its connection' 'to have forgotten its watches' deadlock
tells run.txt 'to have forgotten its watches' 'MainThread has waited' 'app.py:6 in' 'kazoo/recipe/barrier.py'

# A copy that stops writing is shown where it waits, and not at its last write.
printf '%s\n' 'import os, time' 'from kazoo.client import KazooClient' 'zk = KazooClient(os.environ["ZKSIM_HOSTS"])' 'zk.start()' 'while True:' \
    '    try: zk.retry(zk.create, "/busy", ephemeral=True)' '    except Exception: time.sleep(2); continue' '    zk.delete("/busy"); time.sleep(1)' > app.py
printf '%s\n' 'program 1 app.py' 'inspect' 'usually app copies=1 sessions=1 writers=1 gap=1s' 'at 2s lose-answer app create' 'run for 40s' > s.scn
expect 1 'never writes again' "$zksim" run s.scn --history h.db
"$zksim" show h.db --violation > picture.txt
tells picture.txt 'never gets the answer' NODEEXISTS '/busy is still there' 'has stopped writing'

# A rule cites a step long before the last.
printf '%s\n' 'import os, time' 'from kazoo.client import KazooClient' 'zk = KazooClient(os.environ["ZKSIM_HOSTS"])' 'zk.start()' \
    'with zk.transaction() as both: both.create("/a"); both.delete("/a")' 'while zk.exists("/"): time.sleep(0.1)' > app.py
echo "SELECT 'cited', min(invoked_seq) AS first_seq, max(invoked_seq) AS last_seq FROM operations;" > q.sql
printf '%s\n' 'program 1 app.py' 'at 3s crash app for 1s' 'always query q.sql finds nothing' 'run for 8s' > s.scn
expect 1 cited "$zksim" run s.scn
cp out run.txt
tells run.txt 'The last steps' 'asks for multi: create /a, delete /a' ' \.\.\.' 'fault: crash app-1' 'fault: restart app-1' ' 7\.\d+ s +asks for exists'

# A stored history is judged without its program.  The sanitized run of this shows a leak in reading its expectations.
echo 'expect znode /a is absent' >> s.scn
with_status 1 "$zksim" run s.scn --history stored.db > /dev/null
expect 1 'znode /a is absent' "$zksim" check stored.db

conclude stories
