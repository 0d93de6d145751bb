#!/usr/bin/env bash
# unpack.sh PACKAGE FOLDER: puts the headers and archives of a Debian package into FOLDER/include and FOLDER/lib.
# This is for a package that cannot be installed, because it conflicts with another one.
set -euo pipefail
package=$1 folder=$2
[ ! -d "$folder" ] || exit 0
if ! command -v apt-get > /dev/null; then
    echo "not a Debian: some checks also need what Debian calls $package" >&2
    exit 0
fi

echo "unpacking into $folder: $package"
mkdir -p "$(dirname "$folder")"
work=$(realpath "$(mktemp -d "$folder.XXXXXX")")
trap 'rm -rf "$work"' EXIT
apt() { (cd "$work" && apt-get -qq "$@" 2> log); }
if ! apt download "$package"; then
    # The machine's lists of packages are old or missing.  Lists of our own need no root.
    mkdir -p "$work/lists/partial"
    own=(-o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work")
    apt "${own[@]}" update || true
    apt "${own[@]}" download "$package" || { tail -5 "$work/log" >&2; exit 1; }
fi
dpkg-deb -x "$work"/*.deb "$work"
mv "$work"/usr/lib/*/*.a "$work/usr/lib"
mv -T "$work/usr" "$folder" || [ -d "$folder" ] # another make may have been faster
