# tests/support/runtime.sh: for `source` after expect.sh, by the scripts that build a plug-in as a shared object.
# shellcheck shell=bash disable=SC2154 # expect.sh sets scratch

# install_runtime COMPILER...: puts what `make install` has for plug-ins below $scratch/prefix, where pkg-config then finds it.
install_runtime() {
    local prefix=$scratch/prefix
    mkdir -p "$prefix/include" "$prefix/lib/zksim"
    cp sim/plugin/c/inside/zksim.h "$prefix/include"
    cp sim/plugin/c/inside/exports.map "$prefix/lib/zksim"
    ar rcs "$prefix/lib/zksim/libstdc++.a"
    "$@" -std=gnu11 -O2 -g -fPIC -fno-builtin -w -U_FORTIFY_SOURCE -c sim/plugin/c/inside/inside.c -o "$prefix/inside.o"
    ar rcs "$prefix/lib/libzksim.a" "$prefix/inside.o"
    sed "s|@PREFIX@|$prefix|; s|@VERSION@|0|" sim/plugin/c/zksim.pc.in > "$prefix/zksim.pc"
    export PKG_CONFIG_PATH=$prefix
}
