#!/bin/busybox sh
# shellcheck shell=dash
# The first program of the machine in a lab host: the host's files below an overlay, the VM disks by NFS, and libvirtd.
set -eu
export PATH=/bin
/bin/busybox --install -s /bin
for module in /modules/*.ko; do insmod "$module"; done
hostname "$QF_HOST" # the NFS server tells its clients apart by it
ip link set lo up
ip addr add 10.0.2.15/24 dev eth0
ip link set eth0 up
ip route add default via 10.0.2.2

mkdir /host /upper /work /new
mount -t 9p -o ro,trans=virtio,cache=loose,msize=512000 root /host
mount -t overlay -o lowerdir=/host,upperdir=/upper,workdir=/work root /new
mount -t proc proc /new/proc
mount -t sysfs sysfs /new/sys
mount -t devtmpfs dev /new/dev
mkdir /new/dev/pts
mount -t devpts pts /new/dev/pts
for directory in run var/lib/libvirt var/cache/libvirt var/log; do mount -t tmpfs none "/new/$directory"; done
mkdir -p /new/var/log/qf /new/var/log/libvirt/qemu /new/run/libvirt
rm /new/etc/libvirt/hooks/qemu # the agent's socket is outside
mount -t nfs4 -o vers=4.1,addr=10.77.2.251,clientaddr=10.0.2.15,hard 10.77.2.251:/vm /new/qf/vm
grep nfs4 /new/proc/mounts
chroot /new /usr/bin/env -i PATH=/usr/sbin:/usr/bin /usr/sbin/libvirtd --listen -f /etc/libvirt/libvirtd.conf
cat /new/var/log/qf/libvirtd.log
