#!/bin/sh
# Aborts one migration if it throttles its guest too much while no agent supervises it. The agent starts this script
# with the migration, and renews the note beside it each second. The script ends with the note or the migration.
#
#   migration-guard.sh LIBVIRT_URI VM THROTTLE_LIMIT_PERCENT
uri=$1 vm=$2 limit=$3
note=${0%/*}/$vm
disconnect='{"execute": "yank", "arguments": {"instances": [{"type": "migration"}]}}'
last=''

while seen=$(cat "$note.json"); do
    if [ "$seen" = "$last" ]; then
        job=$(timeout 10 virsh -c "$uri" domjobinfo --rawstats "$vm")
        # 124: libvirt did not answer in time. Operation 5 is an outgoing migration.
        [ $? = 124 ] || echo "$job" | grep -qx 'operation: 5' || exit 0
        throttle=$(echo "$job" | sed -n 's/^auto_converge_throttle: //p')
        if [ "${throttle:-0}" -gt "$limit" ]; then
            # If the first abort has not helped, qemu waits for a destination that does not answer.
            [ ! -e "$note.aborted" ] || timeout 10 virsh -c "$uri" qemu-monitor-command "$vm" "$disconnect" >/dev/null
            touch "$note.aborted"
            timeout 10 virsh -c "$uri" domjobabort "$vm" >/dev/null
        fi
    fi
    last=$seen
    sleep 5
done
