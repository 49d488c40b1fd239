#!/usr/bin/env bash
# Inside a box: looks at the throttle of a VM's outgoing migration.
#
#   throttle.sh reaches VM PERCENT    waits up to two minutes for that throttle
#   throttle.sh ends VM               waits for the migration's end, and fails once the throttle is above 80 % for a
#                                     minute. Above 80 % it slows the migration down, which could otherwise finish
#   throttle.sh switches VM           allows a pause of 10 s, and waits up to a minute for the switch-over to begin
#   throttle.sh lifted VM             fails unless qemu has ended the migration and no longer throttles the guest
set -euo pipefail
vm=$2

percent() { virsh domjobinfo --rawstats "$vm" | awk '/^auto_converge_throttle:/ {p = $2} END {print p + 0}'; }

case $1 in
reaches)
    until (($(percent) >= $3)); do
        ((SECONDS < 120))
        sleep 0.5
    done
    ;;
ends)
    gentle=0
    while virsh domjobinfo --rawstats "$vm" | grep -x 'operation: 5' >/dev/null; do
        if (($(percent) > 80)); then virsh -q migrate-setspeed "$vm" 1 || true; else gentle=$SECONDS; fi
        ((SECONDS - gentle < 60)) || { echo "$vm has been throttled by more than 80 % for a minute" >&2 && exit 1; }
        sleep 0.5
    done
    echo "$vm was throttled by more than 80 % for $((SECONDS - gentle)) s"
    ;;
switches)
    until [[ $(virsh domstate --reason "$vm") == paused* ]]; do
        ((SECONDS < 60))
        [[ ${allowed-} ]] || ! virsh domjobinfo "$vm" | grep -q 'Memory remaining' ||
            { virsh -q migrate-setmaxdowntime "$vm" 10000 && allowed=yes; }
        sleep 0.2
    done
    ;;
lifted)
    # libvirt reports no throttle without a job. qemu lifts it just before it reaches one of these states.
    state=$(virsh qemu-monitor-command "$vm" '{"execute": "query-migrate"}')
    echo "$state"
    [[ $state =~ \"status\":\"(cancelled|failed)\" ]]
    ;;
*) exit 64 ;;
esac
