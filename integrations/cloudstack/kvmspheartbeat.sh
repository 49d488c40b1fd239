#!/bin/bash
# Replaces CloudStack's heartbeat script for LINSTOR and StorPool.
self=$(readlink -f -- "$0")
# shellcheck source-path=SCRIPTDIR source=common.sh
. "${self%/*}/common.sh" || exit 1
heartbeat "$@"
