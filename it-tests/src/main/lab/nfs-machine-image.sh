#!/usr/bin/env bash
# Makes what the machine in a lab host boots from (nfs-machine.sh): Debian's kernel with its NFS client and 9p.
#
#   nfs-machine-image.sh OUT [INIT MODULE...]    writes OUT/nfs-vmlinux and OUT/nfs-initrd
set -euo pipefail
OUT=$1 HERE=$(dirname "$0")
MODULES="virtio_pci virtio_net 9pnet_virtio 9p overlay nfsv4 ${*:3}"

die() { echo "NFS machine image: $*" >&2; exit 1; }

# shellcheck source=/dev/null
. "$HERE/kernel.sh"

kernel=$(debian_kernel nfs-kernel linux-image-amd64 '*/kernel/drivers/virtio/*' '*/virtio_net.ko*' '*failover.ko*' \
    '*/kernel/fs/*' '*/kernel/net/9p/*' '*/kernel/net/sunrpc/*' '*/kernel/net/dns_resolver/*' \
    '*/virtio_blk.ko*' '*/veth.ko*' '*/crc16.ko*' '*/crc32c_generic.ko*')
[ -e "$kernel/vmlinux" ] || unpack_kernel "$kernel/vmlinuz" "$kernel/vmlinux"
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
mkdir "$tree"/{bin,modules}
cp "$(command -v busybox)" "$tree/bin/"
install -m 755 "${2:-$HERE/nfs-machine-init.sh}" "$tree/init"
number=10
# shellcheck disable=SC2086
for module in $(in_order "$kernel" $MODULES | awk '!seen[$0]++'); do
    cp "$kernel/$module.ko" "$tree/modules/$((number++)).ko"
done
mkdir -p "$OUT"
(cd "$tree" && find . | cpio -o -H newc --quiet) >"$OUT/nfs-initrd"
cp "$kernel/vmlinux" "$OUT/nfs-vmlinux"
