#!/usr/bin/env bash
# Makes the experiment's emulated machine: Debian's kernel with its NFS client, network tools, and qf-freeze.
#
#   image.sh OUT CHECKOUT    writes OUT/vmlinux and OUT/initrd
set -euo pipefail
OUT=$1 HERE=$(dirname "$0") LAB=$2/it-tests/src/main/lab SOURCE=$2/host-agent/src/main/native
MODULES="e1000 virtio_pci virtio_net nfsv4 sch_tbf crc32c_generic nf_tables bonding bridge"

die() { echo "freeze machine image: $*" >&2; exit 1; }

# shellcheck source=/dev/null
. "$LAB/kernel.sh"

kernel=$(bash "$HERE/fetch-kernel.sh")
tree=$OUT/tree
mkdir -p "$tree"/{bin,dev,modules,proc,run,sys,tools}
cp "$(command -v busybox)" "$tree/bin/"
install -m 755 "$LAB/machine-init.sh" "$tree/init"
number=10
# shellcheck disable=SC2086
for module in $(in_order "$kernel" $MODULES | awk '!seen[$0]++'); do
    cp "$kernel/$module.ko" "$tree/modules/$((number++)).ko"
done
gcc -D_GNU_SOURCE -pthread -o "$tree/tools/qemu-system-writer" "$HERE/writer.c"
gcc -D_GNU_SOURCE -I"$SOURCE" -o "$tree/tools/filter-only" "$HERE/filter-only.c" \
    "$SOURCE"/freeze_{filter,program,text}.c
for program in "$2/host-agent/target/native/qf-freeze" $(command -v ip tc nft mount); do
    cp "$program" "$tree/tools/"
    ldd "$program" | grep -o '/[^ ]*' | while read -r library; do install -D "$library" "$tree$library"; done
done
(cd "$tree" && find . | cpio -o -H newc --quiet) >"$OUT/initrd"
ln -s "$kernel/vmlinux" "$OUT/vmlinux"
