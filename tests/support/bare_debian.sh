# shellcheck shell=bash
# Sourced by tests that need a machine with nothing on it.  Needs root, debootstrap, and the package registry that this machine uses.
#
#   bare_debian RELEASE   makes that Debian in $root, which is removed at the exit
#   inside COMMAND...     runs a command there, with none of this machine's environment

clean_up() {
    ! mountpoint -q "$root/proc" || umount "$root/proc" || return
    rm -rf --one-file-system "$root"
}

bare_debian() {
    [ "$(id -u)" = 0 ] || { echo "$0: only root can make a bare Debian; run it with sudo" >&2; exit 2; }
    root=$(mktemp -d /var/tmp/zksim-debian.XXXXXX)
    trap clean_up EXIT
    chmod 755 "$root" # apt reads as a user of its own

    # The registry of this machine, if it is a Debian; otherwise debootstrap knows one.
    local mirror
    mirror=$(grep -rhoE '^[^#]*https?://[^ ]*/debian/?( |$)' /etc/apt/sources.list /etc/apt/sources.list.d 2> /dev/null |
        grep -oEm1 'https?://[^ ]*') || true
    debootstrap --variant=minbase --include=ca-certificates "$1" "$root" ${mirror:+"$mirror"} > "$root.log" 2>&1 ||
        { tail -5 "$root.log" >&2; exit 1; }
    rm "$root.log"
    apt-config dump | grep '^Acquire::' > "$root/etc/apt/apt.conf.d/99acquire"
    cp /etc/resolv.conf /etc/hosts "$root/etc/"
    cp -a /etc/ssl/certs "$root/etc/ssl/"
    [ ! -d /usr/local/share/ca-certificates ] || cp -a /usr/local/share/ca-certificates "$root/usr/local/share/"
    mount -t proc proc "$root/proc"
}

inside() {
    chroot "$root" env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive "$@"
}
