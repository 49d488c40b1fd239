#!/bin/bash
# OpenNebula's fence hook. Reads the host's XML in base64; exit code 0 lets OpenNebula reschedule its VMs.
self=$(readlink -f -- "$0")
# shellcheck source-path=SCRIPTDIR source=../client.sh
. "${self%/*}/../client.sh" || exit 1

fail() { echo "fence_host.sh: $*" >&2; exit 1; }

command -v xmllint >/dev/null || fail 'xmllint is missing; install libxml2-utils'
# The XML may hold a BMC password, and xmllint's errors quote it.
host=$(base64 -di 2>/dev/null | xmllint --nonet --xpath 'normalize-space(/HOST/NAME)' - 2>/dev/null)
[ -n "$host" ] || fail 'standard input must be base64 XML with /HOST/NAME'

# OpenNebula does not call again after a failure, so the wait has to cover a failover on slow storage.
{ qf_configure && qf_fence "$host" '' "${QF_PATIENCE:-300}"; } || fail "host $host is not fenced: $qf_detail"
echo "$qf_detail"
