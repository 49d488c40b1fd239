#!/usr/bin/env bash
# In place of systemd-init.sh: boots Debian with a kernel of its own (uml-kernel.sh) inside a lab box. Its cards vec0
# to vec2 are on the box's three planes. The lab logs in over vec3, which no fault of the network touches.
#
#   systemd-kernel.sh LAB HOST
set -eu
LAB=$1 BOX=$1/boxes/$2
# shellcheck disable=SC1091
. "$LAB/lab.env"
# shellcheck disable=SC1091
. "$BOX/box.env"
read -r -a self </proc/self/stat
cards=()

plug_cards() {
    local n planes=(management storage third)
    for n in 0 1 2 3; do
        ip tuntap add "tap$n" mode tap
        ip link set "tap$n" up
        # Without gro=1 a card drops its peers' large segments, and storage crawls.
        cards+=("vec$n:transport=tap,gro=1,ifname=tap$n,mac=02:00:00:00:0$n:1$INDEX")
        [ "$n" = 3 ] || printf 'link %s\n' "add br$n up type bridge" "set tap$n master br$n" \
            "set ${planes[n]} master br$n up" | ip -batch -
    done
    ip address add 198.18.0.1/30 dev tap3
}

stay_logged_in() {
    while sleep 2; do
        rm -f "$BOX/ctl/ssh.sock"
        ssh -F none -MN -S "$BOX/ctl/ssh.sock" -i "$LAB/operator" -o BatchMode=yes -o LogLevel=QUIET \
            -o UserKnownHostsFile=/dev/null -o StrictHostKeyChecking=no -o ServerAliveInterval=10 \
            -o ServerAliveCountMax=12 -o KexAlgorithms=curve25519-sha256 root@198.18.0.2 || true
    done
}

# The kernel makes a session of its own, and this machine shares processors by session, so box.sh's priority is lost.
keep_priority() {
    local pid
    while sleep 5; do
        for pid in $(pgrep --oldest --exact linux.uml); do echo -10 >"/proc/$pid/autogroup" || true; done
    done
}

# Each system call is a switch between two processes of this machine, which is much cheaper on one processor.
# The built-in harddog would own /dev/watchdog.
boot() {
    TMPDIR=/dev/shm taskset --cpu-list $((INDEX / 2 % $(nproc))) unshare --pid --kill-child sh -c '"$@"; exit' - \
        "$KERNEL/usr/bin/linux.uml" mem=2G seccomp=on noreboot "uml_dir=$BOX/ctl" "hostfs=$LAB/shared" "${cards[@]}" \
        "ubd0=$BOX/disk/root.img" "ubd1=$BOX/disk/data.img" root=/dev/ubda rw con=null ssl=null con0=null,fd:1 \
        pty.legacy_count=0 initcall_blacklist=harddog_miscdev_init security=apparmor init=/sbin/lab-init \
        "LAB_INDEX=$INDEX" "LAB_NAME=${BOX##*/}" 2>&1 | cat >>"$BOX/log/console.log"
}

mount --make-rprivate /
mount -t proc proc /proc
mount --bind -o ro "$KERNEL/lib/modules" "$LAB/shared/modules"
echo "${self[3]}" >"$BOX/ctl/pid.new"
mv "$BOX/ctl/pid.new" "$BOX/ctl/pid"
until [ -e "$BOX/ctl/plugged" ]; do sleep 0.01; done
plug_cards
echo yes >"$BOX/ctl/storage-up"
mkdir -p "$BOX/disk"
[ -e "$BOX/disk/data.img" ] ||
    { cp --sparse=always "$IMAGE" "$BOX/disk/root.img" && truncate -s 2G "$BOX/disk/data.img"; }
stay_logged_in &
keep_priority &

# As in the other boxes, the watchdog leaves a host off.
while boot && tail -n 5 "$BOX/log/console.log" | grep -q 'Restarting system'; do :; done
