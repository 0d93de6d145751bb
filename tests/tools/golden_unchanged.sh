#!/usr/bin/env bash
# tests/tools/golden_unchanged.sh: in a clone of the last commit, `make golden` changes nothing.
set -euo pipefail
cd "$(dirname "$0")/../.."
clone=$(mktemp -d)
trap 'rm -rf "$clone"' EXIT
git clone -q . "$clone"
cd "$clone"
env -u MAKEFLAGS -u MAKELEVEL -u TREE make golden
if git status --short | grep .; then exit 1; fi
echo 'make golden changes nothing'
