#!/usr/bin/env bash
# What the owner of these VMs has done on the hosts.
#
#   set-up.sh host      on every host: the network, the pools, and local files that differ under the same name
#   set-up.sh images    then on h1: the shared images, what only h1 has, and the definitions
#   set-up.sh cloud     on h1: makes and starts a VM with virt-install
set -euo pipefail
here=$(dirname "$0")
LOCAL=/var/lib/libvirt/images

# Each image reads differently. The mark lies behind the blocks that qf-guest writes.
image() { # FILE FORMAT MARK
    { head -c 131072 /dev/zero; echo "$3"; } >/tmp/contents
    truncate -s 1M /tmp/contents
    qemu-img convert -f raw -O "$2" /tmp/contents "$1"
}

overlay() { # FILE BACKING
    qemu-img create -q -f qcow2 -F qcow2 -b "$2" "$1"
    qemu-io -c 'write -q -P 0x51 512k 4k' "$1"
}

pool() { # NAME DIRECTORY
    virsh -q "pool-define-as $1 dir --target $2; pool-autostart $1; pool-start $1"
}

# The UEFI shell runs startup.nsh at every boot. It stores the entry at the first one, and always lists them.
uefi_disk() { # VM
    mkdir "/tmp/$1"
    echo "$1" >"/tmp/$1/loader.efi"
    sed "s/NAME/$1/" "$here/startup.nsh" >"/tmp/$1/startup.nsh"
    qemu-img convert -O raw "fat:floppy:/tmp/$1" "/qf/vm/$1.raw"
}

host() {
    mkdir -p /var/lib/libvirt/share /qf/vm/pool
    image "$LOCAL/poollocal.qcow2" qcow2 "the volume of $HOSTNAME"
    image "$LOCAL/base.qcow2" qcow2 "the base image of $HOSTNAME"
    pool default "$LOCAL"
    pool shared /qf/vm/pool
    virsh -q "net-define $here/net-lan.xml; net-autostart lan; net-start lan"
}

images() {
    local vm
    for vm in "Büro 数据库" chain cloud emptymeta iso off panic saved seriallog snap undef virtiofs wdog \
        web-data web-base; do
        image "/qf/vm/$vm.qcow2" qcow2 "$vm"
    done
    image /qf/vm/cluster.raw raw cluster
    image /qf/vm/ioerr.raw raw ioerr
    image /qf/vm/pool/poolshared.qcow2 qcow2 poolshared
    virsh -q pool-refresh shared
    overlay /qf/vm/web.qcow2 /qf/vm/web-base.qcow2
    overlay /qf/vm/localbase.qcow2 "$LOCAL/base.qcow2"
    uefi_disk uefi
    uefi_disk win11

    image "$LOCAL/installer.iso" raw installer
    mkdir /var/lib/libvirt/consoles
    echo "only on h1" >/var/lib/libvirt/share/file
    head -c 12 /dev/urandom | base64 | tr -d '\n' >/tmp/passphrase
    qemu-img create -q -f luks --object secret,id=key,file=/tmp/passphrase -o key-secret=key,iter-time=10 \
        /qf/vm/luks.img 1M
    virsh -q secret-define "$here/secret.xml"
    virsh -q secret-set-value bb000000-0000-4000-8000-000000000001 --file /tmp/passphrase --plain

    grep -l '^<domain' "$here"/*.xml | xargs -n 1 virsh -q define
    for vm in web chain saved; do virsh -q autostart "$vm"; done
}

cloud() {
    printf '#cloud-config\nhostname: cloud\n' >/tmp/user-data
    virt-install --quiet --name cloud --uuid aa000000-0000-4000-8000-000000000022 --virt-type qemu --memory 64 \
        --osinfo generic --import --disk /qf/vm/cloud.qcow2,bus=virtio,cache=none \
        --cloud-init user-data=/tmp/user-data --network none --graphics none --noautoconsole
}

case ${1:-} in
    host) host ;;
    images) images ;;
    cloud) cloud ;;
    *) echo "usage: set-up.sh host|images|cloud" >&2 && exit 2 ;;
esac
