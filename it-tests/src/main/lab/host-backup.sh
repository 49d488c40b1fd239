#!/usr/bin/env bash
# Backs up libvirt's definitions and firmware state and the agent's catalog on a lab host, or puts them back. The
# journal stays, because the lab judges by it.
#
#   host-backup.sh take
#   host-backup.sh order [without-catalog]   asks for one restore
#   host-backup.sh restore                   carries that order out; run it at the host's boot
set -euo pipefail
test -d /run/qf-lab
catalog=var/lib/quorumfence/vm-catalog
parts=(etc/libvirt/qemu var/lib/libvirt/qemu/snapshot var/lib/libvirt/qemu/nvram var/lib/libvirt/swtpm "$catalog")
cd /
case $1 in
  take)
    mkdir -p "${parts[@]}"
    # 1 says that a file has changed meanwhile.
    tar cf /qf/vm/host.tar "${parts[@]}" || [ $? = 1 ]
    ;;
  order) echo "${2:-}" >/qf/vm/restore ;;
  restore)
    [ -e /qf/vm/restore ] || exit 0
    rm -rf "${parts[@]}"
    # The lab's overlay refuses some of the attributes.
    tar xf /qf/vm/host.tar --no-same-owner -m 2>/dev/null || test -n "$(ls "$catalog")"
    [ "$(cat /qf/vm/restore)" != without-catalog ] || rm -r "$catalog"
    rm /qf/vm/restore
    ;;
  *) exit 64 ;;
esac
