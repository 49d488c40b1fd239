#!/usr/bin/env bash
# Ceph on the lab's first three hosts. Each has a monitor and an OSD, which lose their power with it. Pools have three
# copies, and all timeouts are Ceph's defaults. The manager and the administrator are on the lab's Ceph machine.
#
#   ceph-hosts.sh serve DIR BOXES [DISK...]   on that machine: makes DIR/seeded when the hosts may boot, and DIR/ready
#                                             when all copies are there; DISK and the clients' files as in ceph.sh
#   ceph-hosts.sh boot                        inside a host
#   ceph-hosts.sh start-osd | stop-osd        inside a host; a stopped OSD stays stopped across reboots
set -euo pipefail
self=$(readlink -f "$0")
hosts=(h1 h2 h3)
own=/run/qf-lab/ceph

daemon() { # KIND HOST HOME [OPTION...]
    local id=$2 address=10.77.2.${2#h}
    [ "$1" != osd ] || id=$((${2#h} - 1))
    "ceph-$1" --conf "$3/ceph.conf" -i "$id" "--$1-data" "$3/$1" --keyring "$3/keyring" --run-dir "$3" \
        --crash-dir "$3" --log-file "$3/$1.log" --mon-cluster-log-file "$3/cluster.log" --public-addr "$address" \
        --cluster-addr "$address" --crush-location "root=default host=$2" "${@:4}"
}

seed_host() { # HOST HOME
    mkdir -p "$2/osd" "$2/../at-boot"
    cp ceph.conf keyring "$2"
    cat /proc/sys/kernel/random/uuid >"$2/osd.uuid"
    daemon mon "$1" "$2" --mkfs --monmap monmap
    daemon osd "$1" "$2" --mkfs --no-mon-config --osd-uuid "$(cat "$2/osd.uuid")"
    printf 'bash %q boot\n' "$self" >"$2/../at-boot/ceph"
}

seed() { # BOXES
    local fsid host job jobs=() monitors=()
    fsid=$(cat /proc/sys/kernel/random/uuid)
    printf '[global]\nfsid=%s\nmon_host=10.77.2.1,10.77.2.2,10.77.2.3\n' "$fsid" >client.conf
    cat client.conf - >ceph.conf <<END
keyring=$PWD/keyring
auth_allow_insecure_global_id_reclaim=false
mon_data_avail_warn=1
mon_data_avail_crit=0
bluestore_block_size=1G
osd_pool_default_pg_autoscale_mode=off
mgr_initial_modules=iostat
END
    ceph_users
    ceph-authtool keyring --gen-key -n mgr.x --cap mon 'allow profile mgr' --cap osd 'allow *'
    for host in "${hosts[@]}"; do
        ceph-authtool keyring --gen-key -n "osd.$((${host#h} - 1))" \
            --cap mon 'allow profile osd' --cap mgr 'allow profile osd' --cap osd 'allow *'
        monitors+=(--addv "$host" "[v2:10.77.2.${host#h}:3300,v1:10.77.2.${host#h}:6789]")
    done
    monmaptool --create --fsid "$fsid" "${monitors[@]}" monmap
    for host in "${hosts[@]}"; do
        seed_host "$host" "$1/$host/ctl/ceph" &
        jobs+=($!)
    done
    for job in "${jobs[@]}"; do wait "$job"; done
}

serve() { # DIR BOXES [DISK...]
    local host home
    # shellcheck disable=SC1091
    . "$(dirname "$self")/ceph-clients.sh"
    umask 077
    mkdir -p "$1/mgr"
    cd "$1"
    export CEPH_CONF=$1/ceph.conf
    seed "$2"
    touch seeded
    for host in "${hosts[@]}"; do
        home=$2/$host/ctl/ceph
        ceph osd new "$(cat "$home/osd.uuid")" "$((${host#h} - 1))"
        touch "$home/registered"
    done
    ceph-mgr -i x -f --mgr-data mgr --keyring keyring --run-dir . --crash-dir . --log-file mgr.log &
    ceph_pools 8 "${@:3}"
    until ceph pg stat | grep -Eq '^([0-9]+) pgs: \1 active\+clean;'; do sleep 0.5; done
    touch ready
    wait
}

start() { # KIND
    daemon "$1" "$(hostname)" "$own" -f --pid-file "/run/ceph-$1.pid" </dev/null >>"/var/log/qf/ceph-$1.log" 2>&1
}

case ${1:-} in
    serve) serve "${@:2}" ;;
    boot)
        start mon &
        {
            until [ -e "$own/registered" ]; do sleep 0.1; done
            [ -e "$own/stopped" ] || start osd
        } &
        ;;
    start-osd)
        rm -f "$own/stopped"
        [ -e /run/ceph-osd.pid ] || { start osd & } >/dev/null 2>&1
        ;;
    stop-osd)
        touch "$own/stopped"
        [ -e /run/ceph-osd.pid ] || exit 0
        pid=$(cat /run/ceph-osd.pid)
        kill "$pid"
        while [ -d "/proc/$pid" ]; do sleep 0.1; done
        rm -f /run/ceph-osd.pid
        ;;
    *) echo "usage: see the head of $self" >&2 && exit 64 ;;
esac
