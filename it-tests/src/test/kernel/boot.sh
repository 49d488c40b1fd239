#!/bin/bash
# Boots one Linux kernel into a Python script of this directory, prints the console, and succeeds if the script did.
# The kernel sees this machine's files read-only and has no network card.
#
#   [SUITE=sid] [ENGINES="uml kvm tcg"] [QF_NATIVE=DIRECTORY] boot.sh SCRIPT [WORD...]
#
# The first engine that can start Python here is used: User Mode Linux (uml-kernel.sh), or qemu with the kernel of this
# machine's Debian release. qemu without KVM works everywhere, so its failure is a failed test. Exits with 77 if no
# engine has a kernel to boot.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
lab=$here/../../main/lab
export PATH=$PATH:/usr/sbin:/usr/bin:/sbin:/bin

if [ $$ = 1 ]; then
    export PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C.UTF-8
    mount -t proc proc /proc
    mount -t sysfs sysfs /sys
    mount -t tmpfs tmpfs /run
    python3 -BuS "$@" && echo 'The script passed.'
    # A shutdown would wait for the mounts whose server the script has cut off.
    exec busybox poweroff -nf
fi

suite=${SUITE:-bookworm}
native="QF_NATIVE=\"${QF_NATIVE:-$here/../../../../host-agent/target/native}\""
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
mkfs.ext4 -q "$scratch/export" 256M >/dev/null
truncate -s 1M "$scratch/device"

# Each boot function takes a time limit in seconds, 0 for none, and the arguments of init.
boot_uml() {
    local self
    # Each system call is a switch between two processes of this machine, which is much cheaper on one processor.
    read -r -a self </proc/self/stat
    TMPDIR=$scratch taskset --cpu-list "${self[38]}" setpriv --pdeathsig KILL timeout --foreground -s KILL "$1" \
        setpriv --pdeathsig KILL unshare --net --pid --kill-child sh -c '"$@"; exit' - \
        "$kernel/usr/bin/linux.uml" mem=384M seccomp=on noreboot quiet "uml_dir=$scratch" rootfstype=hostfs ro \
        "ubd0=$scratch/export" "ubd1=$scratch/device" root=/dev/root con=null ssl=null con0=null,fd:1 \
        pty.legacy_count=0 "KERNEL=$kernel" DISKS=/dev/ubd "$native" init=/bin/bash -- "${@:2}"
}

boot_qemu() {
    setpriv --pdeathsig KILL timeout --foreground -s KILL "$1" setpriv --pdeathsig KILL \
        qemu-system-x86_64 -machine "pc,accel=$engine" -cpu qemu64 -m 384 -nodefaults -display none -no-reboot \
        -serial stdio -virtfs local,path=/,mount_tag=root,security_model=none,readonly=on,multidevs=remap \
        -drive "file=$scratch/export,format=raw,if=virtio" -drive "file=$scratch/device,format=raw,if=virtio" \
        -kernel "$scratch/nfs-vmlinux" -initrd "$scratch/nfs-initrd" \
        -append "console=ttyS0 quiet panic=-1 no_timer_check mitigations=off DISKS=/dev/vd $native -- ${*:2}"
}

# passes SECONDS PYTHON-ARGUMENT...
passes() {
    local words=("$here/boot.sh" "${@:2}") quoted=() word
    for word in "${words[@]}"; do quoted+=("\"$word\""); done
    if [ "$engine" = uml ]; then
        boot_uml "$1" "${quoted[@]}"
    else
        boot_qemu "$1" "${quoted[@]}"
    fi </dev/null 2>&1 | tee "$scratch/console" || true
    grep -q '^The script passed' "$scratch/console"
}

# Fetches the engine's kernel and tries it. After a failure, its output says why.
is_usable() {
    if [ "$engine" = uml ]; then
        bash "$lab/probe.sh" namespaces && kernel=$(bash "$lab/uml-kernel.sh" "$suite") || return
    else
        [ "$suite" != sid ] || { echo "only User Mode Linux boots the kernel of sid"; return 1; }
        command -v qemu-system-x86_64 >/dev/null || { echo "qemu-system-x86 is not installed"; return 1; }
        [ "$engine" != kvm ] || [ -w /dev/kvm ] || { echo "no access to /dev/kvm"; return 1; }
        [ -e "$scratch/nfs-initrd" ] || make_image || return
    fi
    [ "$engine" = tcg ] || passes 10 -c pass
}

# A kernel that cannot be downloaded is a limit of the machine. Any other failure is ours.
make_image() {
    bash "$lab/nfs-machine-image.sh" "$scratch" "$here/qemu-init.sh" \
        virtio_blk veth crc32c_generic ext4 nfsd nfsv3 2>"$scratch/why" && return
    cat "$scratch/why"
    grep -qE 'cannot download|no package' "$scratch/why" || { cat "$scratch/why" >&3; exit 1; }
    return 1
}

exec 3>&2
obstacles=
for engine in ${ENGINES:-uml kvm tcg}; do
    if is_usable >"$scratch/probe" 2>&1; then
        [ -z "$obstacles" ] || echo "fallback: the kernel runs in qemu with $engine ($obstacles)"
        passes 0 "$here/$1" "${@:2}"
        exit
    fi
    why=$(grep -a -m 1 -E 'errno|panic' "$scratch/probe" || sed '/warning: /d' "$scratch/probe" | tail -n 1)
    obstacles+="${obstacles:+; }$engine: ${why:-no answer}"
    obstacles=${obstacles//$'\r'/}
done
echo "no kernel can be booted here ($obstacles)"
exit 77
