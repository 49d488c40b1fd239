#!/usr/bin/env bash
# Makes what a whole machine of the lab boots from: Debian's kernel with its watchdog drivers, busybox, and qf-keeper as
# it was built.
#
#   machine-image.sh OUT QF_KEEPER    writes OUT/vmlinux, OUT/initrd, and OUT/initrd-systemd with this machine's systemd
set -euo pipefail
OUT=$1 KEEPER=$2 HERE=$(dirname "$0")
MODULES="watchdog i6300esb softdog"

die() { echo "machine image: $*" >&2; exit 1; }

# shellcheck source=/dev/null
. "$HERE/kernel.sh"

kernel=$(debian_kernel machine linux-image-amd64 '*/kernel/drivers/watchdog/*')
[ -e "$kernel/vmlinux" ] || unpack_kernel "$kernel/vmlinuz" "$kernel/vmlinux"

with_libraries() { # PROGRAM TREE
    local file
    for file in "$1" $(ldd "$1" | grep -o '/[^ ]*'); do install -D "$file" "$2$file"; done
}

pack() { (cd "$1" && find . | cpio -o -H newc --quiet) | gzip -1; }

tree=$(mktemp -d)
more=$(mktemp -d)
trap 'rm -rf "$tree" "$more"' EXIT
mkdir "$tree"/{bin,dev,modules,proc,run,sys}
cp "$(command -v busybox)" "$tree/bin/"
install -m 755 "$HERE/machine-init.sh" "$tree/init"
# shellcheck disable=SC2086
for module in $(in_order "$kernel" $MODULES); do cp "$kernel/$module.ko" "$tree/modules/"; done
with_libraries "$KEEPER" "$tree"
gcc -D_GNU_SOURCE -shared -fPIC -o "$tree/modules/latefeed.so" "$HERE/latefeed.c"
ln -s "$KEEPER" "$tree/bin/qf-keeper"
mkdir -p "$OUT"
pack "$tree" >"$OUT/initrd"
ln -sf "$kernel/vmlinux" "$OUT/vmlinux"

# Two archives in a row are one: systemd with a watchdog of its own, and our shell as its only service.
[ -x /lib/systemd/systemd ] || exit 0
with_libraries /lib/systemd/systemd "$more"
mkdir -p "$more/etc/systemd/system"
printf '[Manager]\nRuntimeWatchdogSec=10\n' >"$more/etc/systemd/system.conf"
printf '[Unit]\nDefaultDependencies=no\nWants=port.service\n' >"$more/etc/systemd/system/default.target"
printf '[Unit]\nDefaultDependencies=no\n[Service]\nExecStart=/init\n' >"$more/etc/systemd/system/port.service"
{ cat "$OUT/initrd" && pack "$more"; } >"$OUT/initrd-systemd"
