#!/usr/bin/env bash
# tests/lint/scripts.sh: flake8 for Python and shellcheck for shell, on every script but the older ones and what a release wrote.
set -euo pipefail
cd "$(dirname "$0")/../.."
scripts() { git ls-files -co --exclude-standard "$@" ':!tests/compat/samples' | grep -vxFf tests/lint/older.txt; }
status=0
scripts '*.py' | xargs flake8 || status=1
scripts '*.sh' '*.bash' .ci/run | xargs shellcheck --external-sources --format gcc || status=1
exit $status
