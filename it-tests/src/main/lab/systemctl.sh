#!/bin/bash
# Stands in for systemctl in a lab box, which has no systemd: runs what the installed units say. The agent is restarted
# by the box's own supervisor (box-init.sh).
set -f
verb=$1
shift
[ "${1:-}" != --now ] || shift

line() { sed -e ':a' -e '/\\$/{N;s/\\\n//;ba}' "/lib/systemd/system/$1.service" | sed -n 's/^ExecStart=//p'; }

# The agent ends by the signal and its supervisor starts the next one; whoever comes after us finds no trace of the old.
end_agent() { # SIGNAL
    local pid
    pid=$(cat /run/qf-lab/agent.pid)
    kill -"$1" "$pid"
    for _ in $(seq 300); do
        [ -d "/proc/$pid" ] || return 0
        sleep 0.1
    done
    echo "systemctl: the agent $pid does not end by SIG$1" >&2
    exit 1
}

agent() {
    case $verb in
        enable)
            printf '#!/bin/bash\nset -f\nexport QF_NATIVE=/usr/libexec/quorumfence\nexec %s\n' "$(line "$1")" \
                >/run/agent-command
            chmod 755 /run/agent-command
            mv /run/agent-command /run/qf-lab/agent-command
            ;;
        reload) qf-agent --check >/dev/null || exit 1; end_agent HUP ;;
        restart) end_agent TERM ;;
    esac
}

coordinator() {
    if [ "$verb" = stop ]; then
        kill -KILL "$(cat /run/coordinator)"
        rm /run/coordinator
        return
    fi
    [ ! -e /run/coordinator ] || return 0
    mkdir -p /var/lib/quorumfence/coordinator
    chown quorumfence /var/lib/quorumfence/coordinator
    # shellcheck disable=SC2046 # the words of the unit
    setsid setpriv --reuid quorumfence --regid quorumfence --clear-groups $(line "$1") \
        >>/var/log/qf/coordinator.log 2>&1 &
    echo $! >/run/coordinator
}

libvirt() {
    local pid
    pid=$(cat /run/libvirtd.pid)
    kill "$pid"
    while [ -d "/proc/$pid" ]; do sleep 0.1; done
    /usr/sbin/libvirtd -d --listen -f /etc/libvirt/libvirtd.conf
    until virsh -q -c qemu:///system version >/dev/null 2>&1; do sleep 0.1; done
}

for unit in "$@"; do
    case $unit in
        quorumfence-agent) agent "$unit" ;;
        quorumfence-coordinator) coordinator "$unit" ;;
        quorumfence-keeper) ;; # the agent starts one: the lab's watchdog is no device
        libvirtd) libvirt ;;
        *) echo "systemctl: no unit $unit in the lab" >&2 && exit 5 ;;
    esac
done
