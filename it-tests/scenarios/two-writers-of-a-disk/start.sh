#!/usr/bin/env bash
# start.sh NAME NUMBER
set -euo pipefail
disk() { echo "<disk type='file'><driver type='$2' cache='none'/><source file='$3'/><target dev='$1'/>${4:-}</disk>"; }
qemu-img create -q -f qcow2 -F raw -b /qf/vm/base.img "/qf/vm/$1.qcow2"
truncate -s 1M /var/lib/libvirt/images/swap.img
bare-xml.sh "$1" "$2" "$(disk vda qcow2 "/qf/vm/$1.qcow2")" "$(disk vdb raw /qf/vm/common.img '<shareable/>')" \
    "$(disk vdc raw /var/lib/libvirt/images/swap.img)" |
    sed 's,<devices>,<features><acpi/></features>&,' | virsh -q create /proc/self/fd/0
