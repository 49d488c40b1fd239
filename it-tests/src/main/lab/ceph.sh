#!/usr/bin/env bash
# A Ceph cluster of one monitor and one OSD, with cephx, the pool "quorum" and the user "quorumfence". Makes DIR/ready
# when it takes writes, and runs until its daemons end. Clients need DIR/client.conf and DIR/client.keyring.
#
#   ceph.sh DIR ADDRESS PORT [DISK...]
#
# Each DISK, a file NAME.raw, becomes the image rbd/NAME. The file then follows the image, for the lab's observers.
# qemu needs DIR/vm.conf and DIR/vm.keyring in /etc/quorumfence.
set -euo pipefail
umask 077
dir=$1 address=$2 monitor=v2:$2:$3
here=$(dirname "$(readlink -f "$0")")
shift 3
fsid=$(cat /proc/sys/kernel/random/uuid)
mkdir -p "$dir/osd"
cd "$dir"
export CEPH_CONF=$dir/ceph.conf

printf '[global]\nfsid=%s\nmon_host=%s\n' "$fsid" "$monitor" >client.conf
cat client.conf - >ceph.conf <<END
run_dir=$dir
crash_dir=$dir
log_file=$dir/\$name.log
mon_cluster_log_file=$dir/cluster.log
keyring=$dir/keyring
mon_data=$dir/mon
mon_data_avail_crit=0
osd_data=$dir/osd
osd_objectstore=bluestore
bluestore_block_size=1G
osd_pool_default_size=1
osd_client_watch_timeout=10
[osd]
public_addr=$address
cluster_addr=$address
END

ceph-authtool --create-keyring client.keyring --gen-key -n client.quorumfence \
    --cap mon 'allow r, allow command "osd blocklist"' --cap osd 'allow rw pool=quorum'
cp client.keyring keyring
ceph-authtool keyring --gen-key -n mon. --cap mon 'allow *'
ceph-authtool keyring --gen-key -n client.admin --cap mon 'allow *' --cap osd 'allow *'
ceph-authtool keyring --gen-key -n osd.0 --cap mon 'allow profile osd' --cap osd 'allow *'
monmaptool --create --fsid "$fsid" --addv a "[$monitor]" monmap
ceph-mon -i a --mkfs --monmap monmap
ceph-mon -i a -f &
ceph osd create
ceph-osd -i 0 --mkfs
ceph-osd -i 0 -f &
echo $! >osd.pid
ceph osd pool create quorum 1
rados -p quorum put ready client.conf
if [ $# -gt 0 ]; then
    ceph osd pool create rbd 1
    # Without exclusive-lock, so that Ceph does nothing against a second writer.
    for disk in "$@"; do rbd create --image-feature layering --size 1M "$(basename "$disk" .raw)"; done
    ceph auth get client.admin -o vm.keyring
    { cat client.conf && echo keyring=/etc/quorumfence/vm.keyring; } >vm.conf
    /usr/bin/python3 "$here/rbd-follow.py" "$@" &
fi
touch ready
wait
