#!/usr/bin/env bash
# Inside a box: measures the pauses of migrations by qemu's own events. All boxes share one clock.
#
#   pauses.sh record    logs this host's events until its libvirt ends
#   pauses.sh print     prints one line for each migration: from STOP on the source to RESUME on the destination
set -euo pipefail
case $1 in
record)
    setsid stdbuf -oL virsh qemu-monitor-event --loop </dev/null >"/qf/vm/events-$(hostname)" 2>&1 &
    ;;
print)
    grep -E '^event (STOP|RESUME) ' /qf/vm/events-* | sed 's/^.*events-\([^:]*\):/\1 /' | sort -k5,5n | awk '
        $3 == "STOP" { from = $1; at = $5 }
        $3 == "RESUME" && from != "" && from != $1 {
            printf "{\"migration\": %d, \"from\": \"%s\", \"to\": \"%s\", \"pauseMs\": %.1f}\n",
                ++n, from, $1, ($5 - at) * 1000
            from = ""
        }'
    ;;
*) exit 64 ;;
esac
