#!/usr/bin/env bash
# Inside a box: stands for a guest that writes its first disk, vda.
#
#   disk-data.sh write VM   writes through the VM's qemu
#   disk-data.sh check VM   fails if the VM runs on this host and its disk lacks that write
set -euo pipefail
if [ "$1" = write ]; then
    for command in 'write -P 0x42 0 64k' flush; do
        virsh -q qemu-monitor-command --hmp "$2" \
            "qemu-io -d /machine/peripheral/virtio-disk0/virtio-backend \"$command\""
    done
fi
running=$(virsh list --name)
grep -qx "$2" <<<"$running" || [ "$1" = write ] || exit 0
top=$(virsh -q domblklist "$2" | awk '$1 == "vda" {print $2}')
qemu-io -U -r -c 'read -q -P 0x42 0 64k' "$top" ||
    { echo "$2 runs on $top, which lacks the guest's last write" >&2; exit 1; }
