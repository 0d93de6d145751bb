#!/usr/bin/env bash
# tests/install/package.sh PACKAGE [RELEASE]: a Debian package of zksim, installed in a bare Debian (by default this machine's release), works
# there, and is gone when it is removed.  The package for lecturers lies beside PACKAGE.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tests/support/bare_debian.sh
release=${2:-$(. /etc/os-release && echo "$VERSION_CODENAME")}
bare_debian "$release"

get() { # PACKAGE...
    inside apt-get install -y -qq --no-install-recommends "$@" > build/apt.log 2>&1 || { tail -5 build/apt.log >&2; exit 1; }
}
mkdir -p "$root/try/install" "$root/try/support"
cp tests/support/expect.sh "$root/try/support"
cp tests/install/installed.sh tests/install/completion.sh "$root/try/install"
cp "$1" "$root/try/zksim.deb"
cp "$(dirname "$1")"/zksim-lecturers_*.deb "$root/try/zksim-lecturers.deb"
inside apt-get update -qq
get /try/zksim.deb
inside /try/install/installed.sh /usr
inside zksim sweep chaos --seeds 1..100 -j"$(nproc)" 2> /dev/null | tail -1
get gnuplot-nox sqlite3 gcc libc6-dev make python3 python3-kazoo python3-greenlet
inside /try/install/installed.sh /usr
inside /try/install/completion.sh /usr
tests/install/manual.sh "$root/usr"
inside test -s /usr/share/man/man1/zksim.1.gz
get /try/zksim-lecturers.deb
inside zksim lab check /usr/share/zksim/scenarios/labs/1-exactly-once/solution | tail -1
inside sh -c 'cd /try && mkdir -p class/ann && cp /usr/share/zksim/scenarios/labs/1-exactly-once/solution/* class/ann &&
    tar -czf class.tgz class && zksim lab grade class.tgz' | grep '100  ann'
inside apt-get purge -y -qq zksim zksim-lecturers > build/apt.log 2>&1
left=$(inside find /usr -path '*zksim*')
[ -z "$left" ] || { echo "$0: left behind: $left" >&2; exit 1; }
echo "package: $(basename "$1") works in a bare Debian $release"
