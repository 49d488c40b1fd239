#!/usr/bin/env bash
# Inside a box: gives it a /proc/meminfo of its own. Each running VM uses the MiB that /qf/vm/NAME.uses names.
#
#   limit-memory.sh TOTAL_MIB SYSTEM_MIB
set -eu
shopt -s nullglob
total=$1 system=$2

update() {
  local free=$((total - system)) file uses
  for file in /run/libvirt/qemu/*.pid; do
    file=${file##*/}
    if read -r uses <"/qf/vm/${file%.pid}.uses"; then free=$((free - uses)); fi 2>/dev/null
  done
  # In place and of constant length, so that no reader finds the file empty.
  printf '%s: %12d kB\n' MemTotal $((total * 1024)) MemAvailable $((free > 0 ? free * 1024 : 0)) 1<>/run/meminfo
}

update
mount --bind /run/meminfo /proc/meminfo
while sleep 0.3; do update; done </dev/null >/dev/null 2>&1 &
