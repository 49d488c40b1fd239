#!/usr/bin/env bash
# A Ceph cluster of one monitor and one OSD, with cephx, the pool "quorum" and the user "quorumfence". Makes DIR/ready
# when it takes writes, and runs until its daemons end. Clients need DIR/client.conf and DIR/client.keyring.
#
#   ceph.sh DIR ADDRESS PORT [DISK...]
#
# Each DISK, a file NAME.raw, becomes the image rbd/NAME. The file then follows the image, for the lab's observers.
# qemu needs DIR/vm.conf and DIR/vm.keyring in /etc/quorumfence, or DIR/libvirt.key as the user libvirt.
set -euo pipefail
umask 077
dir=$1 address=$2 monitor=v2:$2:$3
# shellcheck disable=SC1091
. "$(dirname "$(readlink -f "$0")")/ceph-clients.sh"
shift 3
watch_seconds=10
[ -z "${QF_RBD_LOCKS:-}" ] || watch_seconds=30 # Ceph's default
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
osd_client_watch_timeout=$watch_seconds
[osd]
public_addr=$address
cluster_addr=$address
END

ceph_users
ceph-authtool keyring --gen-key -n osd.0 --cap mon 'allow profile osd' --cap osd 'allow *'
monmaptool --create --fsid "$fsid" --addv a "[$monitor]" monmap
ceph-mon -i a --mkfs --monmap monmap
ceph-mon -i a -f &
ceph osd create
ceph-osd -i 0 --mkfs
ceph-osd -i 0 -f &
echo $! >osd.pid
ceph_pools 1 "$@"
touch ready
wait
