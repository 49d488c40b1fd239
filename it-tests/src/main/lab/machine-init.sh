#!/bin/busybox sh
# The first program of a whole machine of the lab. Does what it is told over its second serial port: each line is a
# command of the shell, and behind what it said comes a line "@" with its exit code.
export PATH=/bin
if [ $$ = 1 ]; then
    /bin/busybox --install -s /bin
    mount -t proc proc /proc
    mount -t sysfs sysfs /sys
    mount -t devtmpfs dev /dev
    mount -t tmpfs run /run
    [ ! -e /modules/watchdog.ko ] || insmod /modules/watchdog.ko
    # Started by systemd instead, which has taken the watchdog for itself by then.
    if grep -q qf.systemd /proc/cmdline; then
        insmod /modules/i6300esb.ko
        exec /lib/systemd/systemd
    fi
fi

# One word of the page that agent and keeper share; docs/internals/native.md has the offsets.
word() { od -An -t d8 -j "$1" -N 8 /run/keeper | tr -d ' '; }

# In one write of eight bytes, for the keeper reads while we store.
store() { # OFFSET VALUE
    local value=$2 bytes='' i
    for i in 1 2 3 4 5 6 7 8; do
        bytes="$bytes\\$(printf %03o $((value & 255)))"
        value=$((value >> 8))
    done
    printf "$bytes" | dd of=/run/keeper bs=8 seek=$(($1 / 8)) conv=notrunc 2>/dev/null
}

identity() { dd if=/run/keeper bs=1 skip=160 count=32 2>/dev/null | tr -d "\0"; echo; }

# The agent's part: the lease of this incarnation ends in so many ms, counted from the keeper's last tick.
lease() { # COUNTER MS
    store 48 $(($(word 24) + $2 * 1000000))
    store 56 "$1"
}

keeper() { qf-keeper --shm /run/keeper --kind device --watchdog /dev/watchdog --timeout-ms 2000 --daemon "$@"; }

spare() { grep -lx qf-keeper-spare /proc/[0-9]*/comm 2>/dev/null | cut -d/ -f3; }

stty -F /dev/ttyS1 raw -echo
exec </dev/ttyS1 >/dev/ttyS1 2>&1
echo @ready
while read -r line; do
    eval "$line"
    echo "@$?"
done
