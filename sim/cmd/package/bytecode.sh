#!/bin/sh
# bytecode.sh FOLDER...: compiles the Python host for each Python that zksim may start.  The host itself writes no bytecode.
# Without a Python, or with another one, it compiles its source at each start.
for python in python3 /usr/bin/python3 "${ZKSIM_PYTHON:-}"; do
    # A hash, unlike a time, stays right when the files are copied.
    ! command -v "$python" > /dev/null || "$python" -m compileall -qq --invalidation-mode checked-hash "$@" || :
done
