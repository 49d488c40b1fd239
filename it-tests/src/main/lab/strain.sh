#!/usr/bin/env bash
# Makes life hard for a lab host.
#
#   strain.sh processors         inside the box: more busy processes than processors
#   strain.sh disk               inside the box: the agent's own disk writes and flushes without a pause
#   strain.sh memory LAB HOST    outside: the agent, its supervisor, keeper and lanes get no more memory, and somebody
#                                takes what is left. Returns when the kernel has killed the agent for it; the next one
#                                has room for itself, and little more
#
# The first two end by themselves after two minutes.
set -euo pipefail
MB=$((1 << 20))

die() { echo "strain: $*" >&2; exit 1; }

processors() {
    local i
    for i in $(seq $(($(nproc) + 2))); do timeout 120 bash -c 'while :; do :; done' strain & done
    wait
}

disk() {
    local file=/var/lib/quorumfence/strain i
    trap 'rm -f "$file"-*' EXIT
    for i in 1 2; do
        timeout 120 bash -c 'while :; do dd if=/dev/zero of="$1" bs=1M count=32 conv=fsync status=none; done' \
            strain "$file-$i" &
    done
    wait
}

# The agent's supervisor is its parent; everything else by name.
crew() { # LAB HOST
    # shellcheck disable=SC1091
    . "$1/lab.env"
    local pid
    while read -r pid; do
        case $(cat "/proc/$pid/comm" 2>/dev/null) in
            qf-keeper | qf-keeper-spare | qf-stand-in | qf-lane) echo "$pid" ;;
            java) echo "$pid" && awk '/^PPid/{print $2}' "/proc/$pid/status" ;;
        esac
    done <"$CGROUP/$2/cgroup.procs"
}

killed() { awk '/^oom_kill /{print $2}' "$group/memory.oom_control"; }

memory() { # LAB HOST
    [ -e /sys/fs/cgroup/memory/memory.limit_in_bytes ] || die "no memory control groups of the first kind here"
    group=/sys/fs/cgroup/memory/qflab-$(basename "$1")-$2
    local pid room=0 before taker agent=none
    mkdir -p "$group"
    echo -1 >"$group/memory.limit_in_bytes"
    for pid in $(crew "$1" "$2"); do
        room=$((room + $(awk '/^VmRSS/{print $2}' "/proc/$pid/status") * 1024))
        echo "$pid" >"$group/cgroup.procs"
        [ "$(cat "/proc/$pid/comm")" != java ] || agent=$pid
    done
    before=$(killed)
    # What they have is not counted here, what they ask for from now on is; the kernel chooses by what they have.
    echo $((64 * MB)) >"$group/memory.limit_in_bytes"
    (
        { echo -1000 >/proc/self/oom_score_adj; } 2>/dev/null || true # containers may not; it is smaller than an agent
        echo 0 >"$group/cgroup.procs"
        exec timeout -s KILL 60 bash -c 'head -c 80000000 /dev/zero | tail -c 80000000 | sleep 60'
    ) &
    taker=$!
    for _ in $(seq 600); do
        if [ "$(killed)" != "$before" ]; then
            echo $((room + 32 * MB)) >"$group/memory.limit_in_bytes"
            kill "$taker" 2>/dev/null || true
            sleep 0.5
            [ ! -d "/proc/$agent" ] || die "the kernel has not chosen the agent (pid $agent)"
            return
        fi
        sleep 0.05
    done
    die "the kernel killed nobody in 30 s"
}

"$@"
