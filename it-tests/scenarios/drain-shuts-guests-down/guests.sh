#!/usr/bin/env bash
# Starts the three VMs on this host.
set -euo pipefail
as --32 -o /tmp/guest.o "$(dirname "$(command -v small-vm.sh)")/button-guest.s"
number=0
for vm in moves waits deaf; do
    [ $vm = deaf ] || ld -m elf_i386 -Ttext 0x7c00 --oformat binary -o /qf/vm/$vm.img /tmp/guest.o
    truncate -s 1M /qf/vm/$vm.img
    small-vm.sh $vm 5f0000b0-0000-4000-8000-00000000000$((++number)) /qf/vm/$vm.img >/tmp/vm.xml
    sed -i 's/qcow2/raw/; s,</os>,&<features><acpi/></features>,' /tmp/vm.xml
    virsh -q define /tmp/vm.xml
    virsh -q start $vm
done
