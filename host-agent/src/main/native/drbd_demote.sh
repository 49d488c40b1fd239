#!/bin/sh
# qf-drbd-demote RESOURCE: makes a suspended DRBD Primary fail the requests that it holds, so that its VM can end.
# It returns at once and works on in the background, because its caller's deadline must not leave DRBD disconnected.
#
# The failed writes may be on the local replica already. If its old connections come back before another host has
# written, DRBD skips the resync, and the replicas differ for good. Over new connections it resyncs, as after a reboot.
PATH=/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin
locks=/run/qf-drbd-demote
resource=${1:-}

is_frozen() {
    drbdsetup events2 --now "$resource" |
        grep -qE '^exists resource .* role:Primary suspended:(quorum|no-data|no-data,quorum) '
}

# Before 9.2.9 and 9.1.20, the demotion waits for the writes that it should fail.
demote() {
    drbdadm disconnect --force "$resource" &&
        timeout 5 drbdsetup secondary --force "$resource" &&
        drbdadm del-peer "$resource"
}

connect() {
    for pause in 1 5 0; do
        drbdadm adjust "$resource" && return
        sleep $pause
    done
    echo "DRBD resource $resource may be disconnected. Run: drbdadm adjust $resource"
}

work() {
    if demote; then
        connect
        echo "DRBD resource $resource was suspended and is now demoted, so that its VM can end."
    else
        connect
        echo "DRBD resource $resource cannot be demoted, so its VM cannot end. See docs/reference/drbd.md#fencing."
        sleep 60 # with the lock, so that further attempts do not keep DRBD from connecting
    fi
}

case $#:$resource in
    1: | 1:all | 1:[-.]* | 1:*/*) ;;
    1:*)
        [ -d $locks ] || (umask 077 && mkdir -p $locks) || exit 69
        { flock -n 9 && is_frozen && work 2>&1 | logger -p daemon.warning -t qf-drbd-demote; } \
            9>"$locks/$resource" >/dev/null 2>&1 &
        exit 0
        ;;
esac
echo "qf-drbd-demote: usage: qf-drbd-demote RESOURCE" >&2
exit 64
