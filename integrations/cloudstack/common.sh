# shellcheck shell=bash
# What the replacements of CloudStack's KVM HA scripts share. None of them resets a host or stops a VM.

# shellcheck source-path=SCRIPTDIR source=../client.sh
. "${BASH_SOURCE[0]%/*}/../client.sh" || exit 1

# In the background: a hung local disk must not delay the answer.
note() { logger -t quorumfence-cloudstack -- "$*" </dev/null >/dev/null 2>&1 & }

# judge HOST SECONDS. CloudStack merges standard error into the output and looks for DEAD in the first line.
judge() {
  if { qf_configure && qf_fence "$1" '' "${QF_PATIENCE:-$2}"; } 2>/dev/null; then
    echo '=====> DEAD <======'
  else
    echo '=====> ALIVE <====='
  fi
  note "host $1: $qf_detail"
}

# Neighbours with the stock scripts still read this file. It is overwritten in place, because some of them take an
# empty file for a dead host. CloudStack allows 60 s.
write_heartbeat() { # MOUNT HOST
  [[ -n $1 && -n $2 && $2 != */* ]] || { echo 'a heartbeat needs -m MOUNT and -h HOST' >&2; return 1; }
  # shellcheck disable=SC2016 # the inner shell expands these
  timeout -s KILL 50 sh -c 'cd -- "$1" && mkdir -p KVMHA && date +%s 1<>"KVMHA/hb-$2"' heartbeat "$1" "$2"
}

heartbeat() {
  local option mount='' host='' action=write
  while getopts i:p:m:h:t:rc option; do
    case $option in
      m) mount=$OPTARG ;;
      h) host=$OPTARG ;;
      r) action=judge ;;
      c) action=reset ;;
      i | p | t) ;;
      *) echo "usage: ${0##*/} [-i SERVER] [-p EXPORT] -m MOUNT (-h HOST [-r -t SECONDS] | -c)" >&2; return 1 ;;
    esac
  done
  case $action in
    write) write_heartbeat "$mount" "$host" ;;
    judge) judge "$host" 10 ;;
    reset) note "ignored CloudStack's request to reset this host after failed heartbeats${mount:+ on $mount}" ;;
  esac
}
