#!/usr/bin/env bash
# tests/install/package.sh PACKAGE [RELEASE]: a Debian package of zksim, installed in a bare Debian (by default this machine's release), works
# there, and is gone when it is removed.  The package for lecturers lies beside PACKAGE.
# With OLD_PACKAGE=FILE, that one is installed first, and apt must take PACKAGE for an upgrade.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tests/support/bare_debian.sh
release=${2:-$(. /etc/os-release && echo "$VERSION_CODENAME")}
bare_debian "$release"

get() { # PACKAGE...
    inside apt-get install -y -qq --no-install-recommends "$@" > build/apt.log 2>&1 || { tail -5 build/apt.log >&2; exit 1; }
}
mkdir -p "$root/try/install" "$root/try/support"
cp tests/support/{expect,sanitizers}.sh "$root/try/support"
cp tests/install/installed.sh tests/install/completion.sh "$root/try/install"
cp "$1" "$root/try/zksim.deb"
cp "$(dirname "$1")"/zksim-lecturers_*.deb "$root/try/zksim-lecturers.deb"
inside apt-get update -qq
if [ -n "${OLD_PACKAGE:-}" ]; then
    cp "$OLD_PACKAGE" "$root/try/old.deb"
    get /try/old.deb
    inside zksim run calm --history /try/old.db > /dev/null
    dpkg --compare-versions "$(dpkg-deb -f "$OLD_PACKAGE" Version)" lt "$(dpkg-deb -f "$1" Version)"
fi
get /try/zksim.deb
inside zksim --version 2> /dev/null | grep -F "zksim $(dpkg-deb -f "$1" Version) "
[ -z "${OLD_PACKAGE:-}" ] || inside zksim check /try/old.db | tail -2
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
