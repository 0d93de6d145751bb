#!/usr/bin/env bash
# tests/install/clone.sh: a clone of this repository's last commit, installed with `make install`, works from another folder.
set -euo pipefail
cd "$(dirname "$0")/../.."
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
git clone -q "file://$PWD" "$scratch/zksim"
env -u MAKEFLAGS -u MAKELEVEL make -s -C "$scratch/zksim" install DESTDIR="$scratch/root" PREFIX=/opt/zksim
rm -rf "$scratch/zksim"
tests/install/installed.sh "$scratch/root/opt/zksim"
tests/install/completion.sh "$scratch/root/opt/zksim"
