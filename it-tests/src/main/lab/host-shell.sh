#!/usr/bin/env bash
# Inside a box: runs the script on standard input as the host's root would, and ends at its first failed command.
#
#   host-shell.sh LIBVIRT_URI AT_BOOT      with AT_BOOT "true" the script also runs at every later boot
set -euo pipefail
script=$(cat)
if [ "$2" = true ]; then
    mkdir -p /run/qf-lab/at-boot
    printf 'PATH=%q\n%s\n' "$PATH:$(dirname "$0")" "$script" >"/run/qf-lab/at-boot/$(date +%s%N)"
fi
cd /
exec env -i HOME=/root LC_ALL=C.UTF-8 LIBVIRT_DEFAULT_URI="$1" PATH="/usr/sbin:/usr/bin:/sbin:/bin:$(dirname "$0")" \
    bash -eu -c "trap 'echo \"failed: \$BASH_COMMAND\" >&2' ERR; $script"
