#!/usr/bin/env bash
# Starts a guest that obeys the second press of its power button, and counts its boots and clean shutdowns.
set -euo pipefail
as --32 -o /tmp/guest.o "$(dirname "$(command -v small-vm.sh)")/button-guest.s"
ld -m elf_i386 -Ttext 0x7c00 --oformat binary -o /qf/vm/slow.img /tmp/guest.o
truncate -s 1M /qf/vm/slow.img
small-vm.sh slow 5f0000b1-0000-4000-8000-000000000001 /qf/vm/slow.img >/tmp/vm.xml
sed -i 's/qcow2/raw/; s,</os>,&<features><acpi/></features>,' /tmp/vm.xml
virsh -q define /tmp/vm.xml
virsh -q start slow
