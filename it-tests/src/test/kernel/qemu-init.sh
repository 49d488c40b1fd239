#!/bin/busybox sh
# shellcheck shell=dash
# The first program of a kernel that boot.sh starts in qemu. It makes the host's files the root, and runs bash there.
set -eu
export PATH=/bin
/bin/busybox --install -s /bin
for module in /modules/*.ko; do insmod "$module"; done
mkdir /host
mount -t 9p -o ro,trans=virtio,cache=loose,msize=512000 root /host
mount -t devtmpfs dev /host/dev
exec switch_root /host /bin/bash "$@"
