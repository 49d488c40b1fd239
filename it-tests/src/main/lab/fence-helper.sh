#!/bin/sh
# The forced command of a lab host whose fence helper is not as it should be.
#   fence-helper.sh missing|refusing|killed HELPER
helper=$2

# The first one is killed when it has ended the VMs and has not said so: it writes into a pipe that is full. Those after
# it are left alone.
killed() {
    full=/run/helper-killed
    [ ! -e "$full" ] || exec "$helper"
    mkfifo "$full"
    exec 3<&0 4<>"$full"
    head -c 65536 /dev/zero >&4
    setsid "$helper" <&3 >&4 & # a process group of its own, which ends as one
    for _ in $(seq 300); do
        pgrep -x qemu-system-x86 >/dev/null || break # the name as the kernel has it, of 15 characters
        sleep 0.01
    done
    kill -KILL -- "-$!"
    kill -KILL $$
}

case $1 in
    missing) touch /run/helper-missed && exec "$helper.missing" ;;
    refusing) read -r _; echo "qf-fence-helper: there is more behind vms=" >&2; exit 64 ;;
    killed) killed ;;
esac
