#!/usr/bin/env bash
# Makes what a lab VM boots from: a Debian kernel and an initramfs whose only program is qf-guest.
#
#   guest-image.sh OUT QF_GUEST      writes OUT/vmlinuz, the same unpacked as OUT/vmlinux, and OUT/initrd
#
# The kernel comes from the distribution's package, unpacked, not installed; it is kept in the user's cache.
set -euo pipefail
OUT=$1 GUEST=$2
MODULES="virtio_pci virtio_blk"

die() { echo "guest image: $*" >&2; exit 1; }

# shellcheck source=/dev/null
. "$(dirname "$0")/kernel.sh"

mkdir -p "$OUT"
kernel=$(debian_kernel guest-with-serial linux-image-cloud-amd64 '*/modules/*/kernel/drivers/virtio/*' \
    '*/virtio_blk.ko*' '*/virtio_console.ko*')
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
mkdir "$tree/modules" "$tree/dev" "$tree/proc"
cp "$GUEST" "$tree/init"
[ ! -e "$kernel/virtio_console.ko" ] || cp "$kernel/virtio_console.ko" "$tree/modules/serial.ko"
number=0
# shellcheck disable=SC2086
for module in $(in_order "$kernel" $MODULES | awk '!seen[$0]++'); do
    cp "$kernel/$module.ko" "$tree/modules/$(printf %02d $number).ko"
    number=$((number + 1))
done
(cd "$tree" && find . | cpio -o -H newc --quiet) | gzip -1 >"$OUT/initrd"
(flock 9 && { [ -e "$kernel/vmlinux" ] || unpack_kernel "$kernel/vmlinuz" "$kernel/vmlinux"; }) 9<"$kernel"
cp "$kernel"/vmlinu{x,z} "$OUT"
