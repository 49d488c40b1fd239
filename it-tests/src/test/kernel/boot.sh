#!/bin/bash
# Boots one Linux kernel (uml-kernel.sh) into a Python script of this directory, prints the console, and succeeds if
# the script did. The kernel sees this machine's files read-only and has no network card.
#
#   [SUITE=sid] [QF_NATIVE=DIRECTORY] boot.sh SCRIPT [WORD...]
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")

if [ $$ = 1 ]; then
    export PATH=/usr/sbin:/usr/bin:/sbin:/bin
    mount -t proc proc /proc
    mount -t sysfs sysfs /sys
    mount -t tmpfs tmpfs /run
    python3 -BuS "$@" && echo 'The script passed.'
    # A shutdown would wait for the mounts whose server the script has cut off.
    exec busybox poweroff -nf
fi

kernel=$(bash "$here/../../main/lab/uml-kernel.sh" "${SUITE:-bookworm}")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
mkfs.ext4 -q "$scratch/export" 256M >/dev/null
truncate -s 1M "$scratch/device"
# Each system call is a switch between two processes of this machine, which is much cheaper on one processor.
read -r -a self </proc/self/stat
TMPDIR=$scratch taskset --cpu-list "${self[38]}" setpriv --pdeathsig KILL \
    unshare --net --pid --kill-child sh -c '"$@"; exit' - \
    "$kernel/usr/bin/linux.uml" mem=384M seccomp=on noreboot quiet "uml_dir=$scratch" rootfstype=hostfs ro \
    "ubd0=$scratch/export" "ubd1=$scratch/device" root=/dev/root con=null ssl=null con0=null,fd:1 pty.legacy_count=0 \
    "KERNEL=$kernel" "QF_NATIVE=\"${QF_NATIVE:-$here/../../../../host-agent/target/native}\"" \
    init=/bin/bash -- "\"$here/boot.sh\"" "\"$here/$1\"" "${@:2}" </dev/null 2>&1 | tee "$scratch/console" || true
grep -q '^The script passed' "$scratch/console"
