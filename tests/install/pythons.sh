#!/usr/bin/env bash
# tests/install/pythons.sh ZKSIM [TEST...]: both Python hosts work with the oldest and the newest Python that the manual names.
# Each tells the stories that /usr/bin/python3 tells, and passes the hosts' tests, or only those given.
# micromamba gets each from conda-forge into build/pythons/, with kazoo, greenlet and pytest.
set -uo pipefail
zksim=$(realpath "$1")
cd "$(dirname "$0")/../.." || exit
# shellcheck source=tests/support/expect.sh
source tests/support/expect.sh
top=$PWD
tests=("${@:2}")
[ ${#tests[@]} != 0 ] || mapfile -t tests < <(tests/tools/manifest.py list long | grep -oP '\b(programs/(?!c_client)|python/(?!other_languages)|labs/lab_python\.)\S+')

# with PREFIX COMMAND...: programs run in $ZKSIM_PYTHON, and protocols in the first python3 of the PATH.
with() { PATH=$1/bin:$PATH ZKSIM_PYTHON=$1/bin/python3 "${@:2}"; }

program() { # NAME LINE...
    printf '%s\n' 'import concurrent.futures, logging, os, threading, time' 'from kazoo.client import KazooClient' \
        'zk = KazooClient(os.environ["ZKSIM_HOSTS"])' 'zk.start()' "${@:2}" > "$scratch/$1.py"
    printf '%s\n' "program 2 $1.py" 'run for 12s' > "$scratch/$1.scn"
}
protocol() { # NAME LINE...
    local body=("${@:2}")
    printf '%s\n' 'import random, typing, zksim' 'class Ping(typing.NamedTuple): number: int' 'class Peer(zksim.Node):' \
        '    def start(self): zksim.send_all(Peer, Ping(random.randrange(100)))' \
        '    def on_ping(self, sender, ping):' "${body[@]/#/        }" > "$scratch/$1.py"
    printf '%s\n' "protocol $1.py" 'nodes 2 peer' 'run for 1s' > "$scratch/$1.scn"
}
program raises 'zk.get("/absent")'
program watch 'zk.exists("/a", lambda event: {}[event.path])' 'zk.ensure_path("/a")' 'time.sleep(1)'
program thread 'def work(): logging.warning("begins"); assert zk.exists("/absent")' 'threading.Thread(target=work).start()'
program future 'concurrent.futures.ThreadPoolExecutor().submit(zk.delete, "/absent").result()'
program release 'def work():' '    with zk.Lock("/a"):' '        with zk.Lock("/b"):' '            return zk.set("/", b"")' \
    'work()' 'with zk.Lock("/c"):' '    zk.stop()'
program deadlock 'lock = threading.Lock()' 'with lock, lock: pass'
protocol asserts 'print(sender, ping)' 'assert ping.number < 0'
protocol chained 'try: {}[ping.number]' 'except KeyError as error: raise ValueError("unknown") from error'

# stories PREFIX: stories cite kazoo's lines, so all Pythons get the same kazoo.
stories() {
    local scenario
    for scenario in "$scratch"/*.scn; do
        PYTHONPATH=$scratch/packages with_status 1 with "$1" "$zksim" run "$scenario" 2>&1
    done
}

for version in 3.9 3.14; do
    prefix=$top/build/pythons/$version
    if ! "$prefix/bin/python3" -c 'import greenlet, kazoo, pytest' 2> /dev/null; then
        if ! command -v micromamba > /dev/null; then
            if [ -n "${CI:-}" ]; then # nobody reads the log of a job that passes
                failed "Python $version needs micromamba"
            else
                echo "SKIPPED: Python $version needs micromamba"
            fi
            exit
        fi
        micromamba create -q -y -p "$prefix" --override-channels -c conda-forge "python=$version" kazoo greenlet pytest || exit
    fi
    with "$prefix" sim/cmd/package/bytecode.sh sim/live/python sim/plugin/python
    mkdir -p "$scratch/packages"
    ln -sfn "$prefix/lib/python$version/site-packages/kazoo" "$scratch/packages/kazoo"
    stories /usr > "$scratch/usual"
    stories "$prefix" > "$scratch/$version"
    expect_status 0 diff "$scratch/usual" "$scratch/$version"
    for failure in NoNodeError "KeyError: '/a'" 'assert zk.exists' 'assert ping.number' 'ValueError: unknown'; do
        expect 0 "$failure" cat "$scratch/$version"
    done
    for test in "${tests[@]}"; do
        interpreter=$([[ $test = *.py ]] && echo python3 || echo bash)
        with "$prefix" tests/support/try.sh "build/logs/python-$version" "$test" "$interpreter" "tests/$test" "$zksim" ||
            failed "$test fails with Python $version"
    done
done

conclude pythons
