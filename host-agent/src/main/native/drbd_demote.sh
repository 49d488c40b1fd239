#!/bin/sh
# qf-drbd-demote RESOURCE...: makes suspended DRBD Primaries fail the requests that they hold, so that their VMs can
# end. It returns at once and works on in the background, because its caller's deadline must not leave DRBD
# disconnected. It fails all writes before it reconnects any resource, and avoids drbdadm, which parses every file.
#
# The failed writes may be on the local replica already. If its old connections come back before another host has
# written, DRBD skips the resync, and the replicas differ for good. Over new connections it resyncs, as after a reboot.
# shellcheck disable=SC2046,SC2086 # a list has one name in each line, and no name has a space or a wildcard
PATH=/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin
claims=/run/qf-drbd-demote
limit=$((5 + $# / 10))
each='xargs -r -L 1 -P 128 drbdsetup'

look() { status=$(drbdsetup events2 --now all | grep -E '^exists (resource|connection) '); }
having() { echo "$status" | sed -nE "$1"' s/^exists [a-z]+ name:([^ ]+) .*/\1/p'; }
both() { echo "$1" | grep -Fx -e "$2"; }
without() { echo "$1" | grep -Fxv -e "$2"; }
peers() { echo "$connections" | names=$1 awk 'index("\n" ENVIRON["names"] "\n", "\n" $1 "\n")'; }

# Leaves in $demoted those that it has demoted.
demote() {
    demoted=$1
    connections=$(echo "$status" | sed -nE 's/^exists connection name:([^ ]+) peer-node-id:([0-9]+) .*/\1 \2/p')
    if ! peers "$demoted" | $each disconnect --force; then
        look
        demoted=$(without "$demoted" "$(having '/^exists resource | connection:(StandAlone|Disconnecting) /!')")
    fi
    # Before 9.2.9 and 9.1.20, a demotion waits for the writes that it should fail.
    if ! echo "$demoted" | timeout $limit $each secondary --force; then
        look
        demoted=$(without "$demoted" "$(having '/^exists resource .* role:Primary /')")
    fi
    sh -c 'chrt --other -p 0 $PPID' 2>/dev/null # the VMs can end now, and need the processor for that
    peers "$demoted" | $each del-peer --force
}

# drbdadm gives up on all its resources when one fails, and connects none if it cannot attach a disk. No disk was
# detached here, so one that is missing has failed or was set aside.
connect() {
    drbdadm adjust --skip-disk "$@" && return
    for pause in 1 5; do
        sleep $pause
        for name; do
            shift
            drbdadm adjust --skip-disk "$name" || set -- "$@" "$name"
        done
    done
    for name; do echo "DRBD resource $name may be disconnected. Run: drbdadm adjust --skip-disk $name"; done
}

work() {
    look
    frozen=$(both "$1" "$(having '/ role:Primary suspended:(quorum|no-data|no-data,quorum) /')")
    rm -f -- $(without "$1" "$frozen")
    [ -n "$frozen" ] || return
    known=$(both "$frozen" "$(drbdadm sh-resources | tr ' ' '\n')") # drbdadm could not reconnect any other
    demote "$known"
    [ -z "$known" ] || connect $known
    rm -f -- $demoted
    for name in $demoted; do echo "DRBD resource $name was suspended and is now demoted, so that its VM can end."; done
    for name in $(without "$frozen" "$demoted"); do
        touch "$name" # further attempts must not keep DRBD from connecting
        echo "DRBD resource $name cannot be demoted, so its VM cannot end. See docs/reference/drbd.md#fencing."
    done
}

# Prints the resources that no other call has claimed within the last minute.
claim() {
    find . -type f ! -mmin -1 -delete
    set -C
    for name; do { true >"$name"; } 2>/dev/null && echo "$name"; done
}

code=$(($# == 0 ? 64 : 0))
for name; do
    shift
    case $name in
        '' | all | [-.]* | *[!A-Za-z0-9_.+-]*) code=64 ;;
        *) set -- "$@" "$name" ;;
    esac
done
if [ $# -gt 0 ]; then
    { [ -d $claims ] || (umask 077 && mkdir -p $claims); } && cd $claims || exit 69
    # The kernel runs drbdadm for each connection that closes, and the writes must not wait behind all those.
    # The work stays on the present processor, so that its priority leaves the others to the agent and the VMs.
    { taskset -cp "$(cut -d' ' -f39 /proc/self/stat)" $$ && chrt --rr -p 1 $$; } >/dev/null 2>&1
    { mine=$(claim "$@"); [ -z "$mine" ] || work "$mine" 2>&1 | logger -p daemon.warning -t qf-drbd-demote; } \
        >/dev/null 2>&1 &
fi
[ $code = 0 ] || echo "qf-drbd-demote: usage: qf-drbd-demote RESOURCE..." >&2
exit $code
