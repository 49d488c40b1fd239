#!/bin/bash
# Runs sanlock, its watchdog daemon and libvirt's lease driver in a lab host, for `qf bench peers`.
#
#   peer-sanlock.sh format IO-TIMEOUT    on one host: creates the lockspace and a lease for each VM
#   peer-sanlock.sh start IO-TIMEOUT     joins the lockspace, starts this host's VM and the standby
#   peer-sanlock.sh standby              starts the previous host's VM as soon as sanlock reports that host dead
#   peer-sanlock.sh ready                succeeds if all hosts renew their leases
#
# sanlock restarts no VM. The standby is the fastest manager that it could have.
set -euo pipefail
# shellcheck source=peer-common.sh
. "$(dirname "$0")/peer-common.sh"
LEASES=/qf/s1/sanlock MIB=1048576 SELF=${HOSTNAME#h}

format() {
    truncate -s $((4 * MIB)) $LEASES
    sanlock direct init -s "lab:0:$LEASES:0" -o "$1"
    local n
    for n in 1 2 3; do sanlock direct init -r "lab:v$n:$LEASES:$((n * MIB))"; done
}

start_vm() { # NUMBER
    local lease="<lease><lockspace>lab</lockspace><key>v$1</key><target path='$LEASES' offset='$(($1 * MIB))'/></lease>"
    sed "s|</devices>|$lease&|" "/run/qf-lab/domain-v$1.xml" >"/run/v$1.xml"
    virsh -q -c qemu:///system create "/run/v$1.xml"
}

restart_libvirt() {
    local pid
    pid=$(cat /run/libvirtd.pid)
    kill "$pid"
    while [ -d "/proc/$pid" ]; do sleep 0.1; done
    /usr/sbin/libvirtd -d --listen -f /etc/libvirt/libvirtd.conf
    until virsh -q -c qemu:///system version >/dev/null 2>&1; do sleep 0.1; done
}

start() {
    mkdir -p /run/wdmd /run/sanlock
    with_devices daemon wdmd wdmd -D -w /run/qf-watchdog
    retry test -S /run/wdmd/wdmd.sock
    # Unprivileged, it leaves the resource limits alone, which a container may not let it raise.
    SANLOCK_PRIVILEGED=0 daemon sanlock sanlock daemon -D -l 0 -U root -G root -e "$HOSTNAME"
    retry sanlock client status
    echo 'lock_manager = "sanlock"' >>/etc/libvirt/qemu.conf
    echo 'auto_disk_leases = 0' >/etc/libvirt/qemu-sanlock.conf
    restart_libvirt
    sanlock client add_lockspace -s "lab:$SELF:$LEASES:0" -o "$1"
    start_vm "$SELF"
    daemon standby bash "$0" standby
}

standby() {
    local other=$(((SELF + 1) % 3 + 1))
    until [[ $(sanlock client gets -h 1 | grep "^h $other ") = *DEAD ]] && start_vm $other; do sleep 0.25; done
}

case $1 in
    format) format "$2" ;;
    start) start "$2" ;;
    standby) standby ;;
    ready) [ "$(sanlock client gets -h 1 | grep -c ' LIVE$')" = 3 ] ;;
    *) die "unknown verb $1" ;;
esac
