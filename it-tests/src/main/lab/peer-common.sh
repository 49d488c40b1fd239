# shellcheck shell=bash
# Shared by the scripts that run other HA systems in a lab host. QF_DEVICES names qf-devices.so.

die() { echo "$(basename "$0"): $*" >&2; exit 1; }

[ -e /run/qf-lab/storage-up ] || die "runs only inside a lab host: it replaces configuration and arms a watchdog"
DEVICES=/run/qf-devices.so # LD_PRELOAD cannot take a path with spaces
[ -L "$DEVICES" ] || ln -sf "${QF_DEVICES:?}" "$DEVICES"

with_devices() { LD_PRELOAD=$DEVICES "$@"; }

daemon() { # LOG-NAME COMMAND...
    setsid -f "${@:2}" </dev/null >>"/var/log/qf/$1.log" 2>&1
}

retry() {
    local end=$((SECONDS + 20))
    until "$@" >/dev/null 2>&1; do
        [ $SECONDS -lt $end ] || die "'$*' still fails after 20 s"
        sleep 0.1
    done
}
