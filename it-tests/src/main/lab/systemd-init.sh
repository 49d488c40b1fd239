#!/usr/bin/env bash
# In place of box-init.sh: boots Debian with systemd inside a lab box, from ROOT (systemd-root.sh) and the box's disk.
# The container has no device of this machine, and /dev/null covers its /proc/sysrq-trigger.
#
#   systemd-init.sh LAB HOST
set -eu
LAB=$1 HOST=$2 BOX=$1/boxes/$2
# shellcheck disable=SC1091
. "$LAB/lab.env"
# shellcheck disable=SC1091
. "$BOX/box.env"
TOP=$BOX/root
SHARES=(quorum1 quorum2 quorum3 quorum4 vms)

# /proc is still the machine's here, so the parent's number is the one that the outside knows PID 1 by.
read -r -a self </proc/self/stat

# What the installer of an operating system does.
install_system() {
    local share
    systemd-id128 new >"$TOP/etc/machine-id"
    echo "$HOST" >"$TOP/etc/hostname"
    printf '127.0.0.1 localhost\n' >"$TOP/etc/hosts"
    echo 'nameserver 127.0.0.1' >"$TOP/etc/resolv.conf"
    printf '192.0.2.1%s kvm%s\n' 1 1 2 2 3 3 4 4 >>"$TOP/etc/hosts"
    printf 'auto %s\niface %s inet static\n  address %s/24\n' management management "192.0.2.1$INDEX" \
        storage storage "198.51.100.1$INDEX" >"$TOP/etc/network/interfaces.d/planes"
    for share in "${SHARES[@]}"; do
        mkdir -p "$TOP/srv/$share"
        echo "/.nas/$share /srv/$share none bind,_netdev 0 0" >>"$TOP/etc/fstab"
    done
    ssh-keygen -q -t ed25519 -N '' -f "$TOP/etc/ssh/ssh_host_ed25519_key"
    install -D -m 600 "$LAB/operator.pub" "$TOP/root/.ssh/authorized_keys"
    install -m 600 "$LAB/operator" "$TOP/root/.ssh/id_ed25519"
    printf 'StrictHostKeyChecking accept-new\nLogLevel ERROR\n' >"$TOP/root/.ssh/config"
    printf '%s\n' 'namespaces = []' 'cgroup_controllers = []' 'remember_owner = 0' 'max_core = 0' \
        >>"$TOP/etc/libvirt/qemu.conf"
    # A VM without a guest ignores the power button.
    echo SHUTDOWN_TIMEOUT=1 >>"$TOP/etc/default/libvirt-guests"
    [ ! -d "$TOP/etc/sysconfig" ] || echo SHUTDOWN_TIMEOUT=1 >>"$TOP/etc/sysconfig/libvirt-guests"
    # The rest only saves time.
    sed -i /pam_systemd/d "$TOP/etc/pam.d/common-session"
    echo force-unsafe-io >"$TOP/etc/dpkg/dpkg.cfg.d/unsafe-io"
    mkdir "$TOP/etc/systemd/system/quorumfence-coordinator.service.d"
    printf '[Service]\nEnvironment=JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1\n' \
        >"$TOP/etc/systemd/system/quorumfence-coordinator.service.d/lab.conf"
    rm -f "$TOP"/etc/systemd/system/timers.target.wants/* "$TOP/usr/bin/qemu-system-i386"
}

mount_shares() {
    local share
    for share in "${SHARES[@]}"; do
        mkdir -p "$LAB/storage/$share" "$BOX/nas/$share"
        "$NATIVE/qf-stallfs" --backing "$LAB/storage/$share" --mount "$BOX/nas/$share" --source "nas:/$share" \
            --control "$BOX/ctl/$share.sock" --log "$BOX/log/stallfs-$share.log"
    done
    awk '/ fuse\.qf-stallfs /{split($3, id, ":"); print id[2]}' /proc/self/mountinfo >"$BOX/ctl/fuse-connections"
}

# nspawn gets this box's control group as the root of a unified hierarchy, and a /run of its own.
boot() {
    local cover=()
    [ ! -e /proc/sysrq-trigger ] || cover=(--bind-ro=/dev/null:/proc/sysrq-trigger)
    # shellcheck disable=SC2016 # the inner shell's arguments
    unshare --cgroup --mount sh -ec '
        umount -R /sys/fs/cgroup
        mount -t cgroup2 cgroup2 /sys/fs/cgroup
        mount -t tmpfs run /run
        mkdir /run/systemd
        exec "$@"' sh systemd-nspawn --boot --quiet --directory="$TOP" --machine="$HOST" --register=no --keep-unit \
        --console=read-only --resolv-conf=off --timezone=off --link-journal=no \
        --capability=CAP_IPC_LOCK,CAP_NET_ADMIN --system-call-filter=pidfd_getfd --system-call-filter=bpf \
        --rlimit=NOFILE="$(ulimit -Hn)" --rlimit=MEMLOCK="$(prlimit --memlock --noheadings --output HARD --raw |
            sed s/unlimited/infinity/)" \
        --bind="$BOX/watchdog:/dev/qf-watchdog" "${cover[@]}" \
        --bind="$BOX/nas:/.nas" --bind-ro="$LAB/shared:/shared"
}

# Each service has a session of its own, and the kernel shares processors by session, so box.sh's priority is lost.
keep_priority() {
    local group
    while sleep 1; do
        for group in /proc/[0-9]*/autogroup; do echo -10 >"$group" || true; done 2>/dev/null
    done
}

mount --make-rprivate /
mount -t proc proc /proc
mkdir -p "$BOX/disk/upper" "$BOX/disk/work"
mount -t overlay qf-box -o "lowerdir=$ROOT,upperdir=$BOX/disk/upper,workdir=$BOX/disk/work" "$TOP"
[ -e "$TOP/etc/machine-id" ] || install_system
echo "${self[3]}" >"$BOX/ctl/pid.new"
mv "$BOX/ctl/pid.new" "$BOX/ctl/pid"
until [ -e "$BOX/ctl/plugged" ]; do sleep 0.01; done
mount_shares
echo yes >"$BOX/ctl/storage-up"
keep_priority &

# 133 is nspawn's word for a reboot, which also resets a real machine's watchdog.
code=133
while [ $code = 133 ]; do
    code=0
    boot || code=$?
    printf V 1<>"$BOX/watchdog"
done
