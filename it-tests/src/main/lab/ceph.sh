#!/usr/bin/env bash
# A Ceph cluster of one monitor and one OSD, with cephx, the pool "quorum" and the user "quorumfence". Makes DIR/ready
# when it takes writes, and runs until its daemons end. Clients need DIR/client.conf and DIR/client.keyring.
#
#   ceph.sh DIR ADDRESS PORT
set -euo pipefail
umask 077
dir=$1 address=$2 monitor=v2:$2:$3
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
[osd]
public_addr=$address
cluster_addr=$address
END

ceph-authtool --create-keyring client.keyring --gen-key -n client.quorumfence \
    --cap mon 'allow r' --cap osd 'allow rw pool=quorum'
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
touch ready
wait
