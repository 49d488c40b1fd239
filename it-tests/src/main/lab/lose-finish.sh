#!/usr/bin/env bash
# Inside the box of a migration's destination, during the switch-over: libvirt's answer to Finish does not get out.
# Keepalives are small, and still pass. It ends when the request has been carried out, and leaves the filter in place.
#
#   lose-finish.sh drop VM     the source waits for the answer
#   lose-finish.sh reset VM    the connection is then reset, and so is each new one
#   lose-finish.sh heal        removes the filter
set -euo pipefail
ports='{ 16509, 16514 }'

if [[ $1 == heal ]]; then
    nft delete table ip lost_finish
    exit
fi
nft -f - <<NFT
table ip lost_finish {
    chain out { type filter hook output priority 0; tcp sport $ports meta length gt 200 drop; }
    chain in { type filter hook input priority 0; }
}
NFT
[[ $(virsh domstate --reason "$2") == 'paused (migrating)' ]] ||
    { echo "the switch-over was over too soon" >&2 && exit 1; }
while [[ $(virsh domstate --reason "$2") == 'paused (migrating)' ]]; do
    ((SECONDS < 40)) || { echo "the request never came" >&2 && exit 1; }
    sleep 0.1
done
if [[ $1 == reset ]]; then
    nft add rule ip lost_finish in tcp dport "$ports" reject with tcp reset
    # Not every kernel can close a socket. The next keepalive then meets the filter.
    ss -K state established 'sport = :16509 or sport = :16514' >/dev/null 2>&1 || true
fi
