#!/usr/bin/env bash
# Inside a box: plugs the disk of the VM db into a VM of this host.
#
#   plugs.sh start FIRST LAST    starts the VMs with these numbers; their processors halt at once
#   plugs.sh measure             prints the time from the call of attach-disk until qemu's event STOP, ten times
set -euo pipefail
case $1 in
start)
    # Firmware that only halts: cli, hlt, and a jump back, at the reset vector.
    { head -c 65520 /dev/zero && printf '\xfa\xf4\xeb\xfd' && head -c 12 /dev/zero; } >/qf/vm/halt.rom
    for n in $(seq "$2" "$3"); do
        qemu-img create -q -f qcow2 "/qf/vm/vm$n.qcow2" 4M
        small-vm.sh "vm$n" "$(printf 'fe000000-0000-4000-8000-%012d' "$n")" "/qf/vm/vm$n.qcow2" |
            sed "s,</os>,<loader type='rom'>/qf/vm/halt.rom</loader>&," | virsh -q create /proc/self/fd/0
    done
    ;;
measure)
    vms=$(virsh list --name | grep -c .)
    for run in $(seq 10); do
        virsh qemu-monitor-event vm2 --event STOP --timeout 10 >/run/stop &
        sleep 1
        begun=$EPOCHREALTIME
        virsh -q attach-disk vm2 /qf/vm/db.qcow2 sda --subdriver qcow2 --cache none
        wait $!
        awk -v begun="$begun" -v vms="$vms" -v run="$run" '/^event STOP/ {
            printf "{\"vms\": %d, \"run\": %d, \"untilPausedMs\": %.0f}\n", vms, run, ($4 - begun) * 1000 }' /run/stop
        virsh -q detach-disk vm2 sda
        for _ in $(seq 50); do [[ $(virsh domstate vm2) == running ]] || sleep 0.1; done
    done
    ;;
*) exit 64 ;;
esac
