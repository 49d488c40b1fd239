#!/bin/bash
# Replaces CloudStack's disk activity check. Idle disks prove nothing, so it asks for the host's proof.
self=$(readlink -f -- "$0")
# shellcheck source-path=SCRIPTDIR source=common.sh
. "${self%/*}/common.sh" || exit 1

host=''
while getopts :i:p:m:h:u:t:d: option; do
  [ "$option" != h ] || host=$OPTARG
done
QF_PATIENCE=0 judge "$host" 0
