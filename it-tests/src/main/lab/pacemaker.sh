#!/bin/bash
# pacemaker.sh AGENT HOST VMS-ONLY: has a real pacemaker-fenced fence HOST through AGENT; prints fenced or refused.
# Runs as PID 1 of new mount, IPC and PID namespaces, so its daemons and mounts end with it.
set -eu
[ $$ = 1 ] || exec unshare --mount --ipc --pid --fork --kill-child --mount-proc bash "$0" "$@"
command -v stonith_admin >/dev/null || { echo 'install pacemaker and pacemaker-cli-utils' >&2; exit 69; }

for directory in /run /dev/shm /var/log /var/lib/pacemaker /var/lib/corosync /etc/corosync; do
  mount -t tmpfs none "$directory"
done
install -d -o hacluster -g haclient /var/lib/pacemaker/{cib,cores,pengine} /var/log/pacemaker
mkdir /run/agent
ln -s "$1" /run/agent
mount -t overlay none -o lowerdir=/run/agent:/usr/sbin /usr/sbin

cat >/etc/corosync/corosync.conf <<'END'
totem {
  version: 2
  cluster_name: lab
  transport: udpu
}
system {
  sched_rr: no
  move_to_root_cgroup: no
}
quorum {
  provider: corosync_votequorum
}
nodelist {
  node {
    name: manager
    nodeid: 1
    ring0_addr: 127.0.0.1
  }
}
END

retry() {
  until "$@" >>/var/log/out 2>&1; do
    [ "$SECONDS" -lt 40 ] || { tail /var/log/out /var/log/pacemaker/* >&2; exit 1; }
    sleep 0.3
  done
}

corosync -f >>/var/log/out 2>&1 &
retry corosync-quorumtool
/usr/lib/pacemaker/pacemaker-based >>/var/log/out 2>&1 &
retry cibadmin --query --local
/usr/lib/pacemaker/pacemaker-fenced >>/var/log/out 2>&1 &
retry stonith_admin --register qf --agent fence_quorumfence -o "pcmk_host_list=$2" -o "vms_only=$3"
stonith_admin --query qf >&2
if stonith_admin --reboot "$2" --timeout 30 >&2; then
  echo fenced
else
  grep -m1 'fence_quorumfence: ' /var/log/pacemaker/pacemaker.log >&2
  echo refused
fi
