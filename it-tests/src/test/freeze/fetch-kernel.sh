#!/usr/bin/env bash
# Prints the cache directory with the kernel and modules of the experiment's machine, and downloads them if they are
# missing. Run it once before sandbox.sh, which has no network.
set -euo pipefail

die() { echo "freeze machine kernel: $*" >&2; exit 1; }

# shellcheck source=/dev/null
. "$(dirname "$0")/../../main/lab/kernel.sh"

kernel=$(debian_kernel freeze-machine linux-image-amd64 '*/kernel/drivers/virtio/*' '*/virtio_net.ko*' '*/e1000.ko*' \
    '*/net_failover.ko*' '*/bonding.ko*' '*/kernel/fs/*' '*/kernel/net/*' '*crc32c*')
[ -e "$kernel/vmlinux" ] || unpack_kernel "$kernel/vmlinuz" "$kernel/vmlinux"
echo "$kernel"
