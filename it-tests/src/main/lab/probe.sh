#!/bin/bash
# Tries the facilities that tests need of this machine, with the system's own programs and none of ours. Prints the
# first one that does not work and exits with 77. Any other failure is a fault of this script, and no reason to skip.
#
#   probe.sh FACILITY...    root, namespaces, fuse, overlay, raw-socket, cgroup, bridges or lab
#
# QF_WITHOUT="fuse ..." makes those probes fail, to try the fallbacks on a machine that has everything.
set -euo pipefail
export LC_ALL=C PATH=$PATH:/usr/sbin:/sbin

lacks() {
    echo "this machine gives no $1"
    exit 77
}

# try WHAT COMMAND...
try() {
    local said
    said=$("${@:2}" 2>&1 </dev/null) || lacks "$1 (${said%%$'\n'*})"
}

# Runs a script in namespaces that end with it. It may mount below /mnt.
isolated() {
    unshare --mount --pid --net --uts --ipc --fork --mount-proc sh -ec "mount -t tmpfs probe /mnt; cd /mnt; $1"
}

has_cgroup_kill() {
    local root=/sys/fs/cgroup code=0
    [ ! -e $root/unified/cgroup.controllers ] || root+=/unified
    local group=$root/qf-probe-$$-$RANDOM
    mkdir "$group" || return
    ls "$group/cgroup.kill" || code=$?
    rmdir "$group"
    return "$code"
}

probe() {
    local facility
    for facility; do
        [[ " ${QF_WITHOUT:-} " != *" $facility "* ]] || lacks "$facility (QF_WITHOUT names it)"
        case $facility in
            root) [ "$(id -u)" = 0 ] || { echo "needs root"; exit 77; } ;;
            namespaces)
                probe root
                try namespaces isolated true
                ;;
            fuse)
                probe namespaces
                try FUSE isolated 'mkdir fuse
                    mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 probe fuse 3<>/dev/fuse'
                ;;
            overlay)
                probe namespaces
                try "overlay of its root" isolated 'mkdir upper work top
                    mount -t overlay -o lowerdir=/,upperdir=upper,workdir=work probe top'
                ;;
            raw-socket)
                probe root
                try "raw socket" perl -MSocket -e 'socket(S, AF_INET, SOCK_RAW, 17) or die "$!\n"'
                ;;
            cgroup)
                probe root
                try "writable cgroup v2 with cgroup.kill" has_cgroup_kill
                ;;
            bridges)
                probe namespaces
                try "bridges with nftables" isolated 'ip link add probe type bridge; ip link add type veth
                    nft add table bridge probe'
                ;;
            lab) # all but bridges, whose probe needs the lab's packages
                probe fuse overlay cgroup
                [ "$(uname -m)" = x86_64 ] || lacks "x86-64 processor, which the lab's guests need"
                try "pivot_root or device nodes" isolated 'mknod null c 1 3; : >null; mkdir old; pivot_root . old'
                ;;
            *)
                echo "probe.sh: unknown facility '$facility'" >&2
                exit 64
                ;;
        esac
    done
}

probe "$@"
