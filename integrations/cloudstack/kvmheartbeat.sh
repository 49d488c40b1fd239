#!/bin/bash
# Replaces CloudStack's heartbeat script for NFS pools.
self=$(readlink -f -- "$0")
# shellcheck source-path=SCRIPTDIR source=common.sh
. "${self%/*}/common.sh" || exit 1
heartbeat "$@"
