#!/usr/bin/env bash
# What box.sh lacks for hosts with systemd (systemd-init.sh).
#
#   systemd-host.sh prepare LAB [SUITE]         the lab's directory, with kvm1 to kvm4 switched off
#   systemd-host.sh kernels LAB                 then gives them kernels of their own, and adds the machine "nas"
#   systemd-host.sh link LAB HOST PLANE up|down silently drops the host's traffic on that plane, or ends that
#   systemd-host.sh run LAB HOST COMMAND...     runs a command on a host, as root; 255 if its systemd does not run
#   systemd-host.sh beside LAB HOST COMMAND...  runs a program of this machine in the network of a host
#   systemd-host.sh packages LAB                puts this checkout's packages into /shared/current
#   systemd-host.sh save LAB DIR                copies the disks and storages, as a power loss would leave them
#   systemd-host.sh restore LAB DIR             gives them to a lab that is off, with our services masked
#   systemd-host.sh collect LAB OUT             copies the journals and logs of all hosts, also of those that are off
set -euo pipefail
VERB=$1 LAB=$2
SCRIPTS=$(dirname "$(readlink -f "$0")")

prepare() { # [SUITE]
    local root cgroups index
    root=$(bash "$SCRIPTS/systemd-root.sh" "$@")
    cgroups=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET)
    mkdir -p "$LAB/shared/current"
    chmod 700 "$LAB"
    printf '%s=%q\n' ID "${LAB##*/}" CGROUP "$cgroups/qflab-${LAB##*/}" ROOT "$root" SCRIPTS "$SCRIPTS" \
        NATIVE "${SCRIPTS%/src/main/lab}/target/native" >"$LAB/lab.env"
    ssh-keygen -q -t ed25519 -N '' -f "$LAB/operator"
    as --32 -o "$LAB/guest.o" "$SCRIPTS/counter-guest.s"
    ld -m elf_i386 -Ttext 0x7c00 --oformat binary -o "$LAB/shared/guest.bin" "$LAB/guest.o"
    as --32 -o "$LAB/guest.o" "$SCRIPTS/button-guest.s"
    ld -m elf_i386 -Ttext 0x7c00 --oformat binary -o "$LAB/shared/button-guest.bin" "$LAB/guest.o"
    for index in 1 2 3 4; do
        mkdir -p "$LAB/boxes/kvm$index/ctl"
        printf '%s\n' INDEX=$index INIT=systemd-init.sh WATCHDOG_MS=10000 WATCHDOG_ACTION=off \
            >"$LAB/boxes/kvm$index/box.env"
    done
}

kernels() {
    local image kernel index names=(nas kvm1 kvm2 kvm3)
    image=$(bash "$SCRIPTS/systemd-image.sh")
    # System calls and page faults cost Debian 12's own kernel twice as much.
    kernel=${QF_KERNEL_DIR:-$(bash "$SCRIPTS/uml-kernel.sh" "${QF_KERNEL_SUITE:-sid}")}
    if [[ $kernel != /* || ! -x $kernel/usr/bin/linux.uml || ! -d $kernel/lib/modules ]]; then
        echo "QF_KERNEL_DIR must be the absolute path of a directory with usr/bin/linux.uml and lib/modules" >&2
        exit 64
    fi
    printf '%s=%q\n' IMAGE "$image" KERNEL "$kernel" >>"$LAB/lab.env"
    mkdir -p "$LAB/shared/modules" "$LAB/boxes/nas/ctl"
    cp "$LAB"/operator* "$LAB/shared"
    cp "$SCRIPTS/systemd-first-boot.sh" "$LAB/shared/first-boot.sh"
    for index in 0 1 2 3; do
        printf '%s\n' INDEX=$index INIT=systemd-kernel.sh WATCHDOG_MS=0 >"$LAB/boxes/${names[index]}/box.env"
    done
}

link() { # HOST PLANE up|down
    nsenter --target "$(<"$LAB/boxes/$1/ctl/pid")" --net ip link set "$2" "$3"
}

init_of() { # HOST
    find "$CGROUP/$1" -path '*/init.scope/cgroup.procs' -exec cat {} + 2>/dev/null | sed 's:.*:/proc/&/status:' |
        xargs grep -hsP '^NSpid:.*\t1$' /dev/null | cut -f2
}

beside() { # HOST COMMAND...
    # shellcheck disable=SC1091
    . "$LAB/lab.env"
    exec nsenter --target "$(init_of "$1")" --net "${@:2}"
}

run() { # HOST COMMAND...
    local pid
    # shellcheck disable=SC1091
    . "$LAB/lab.env"
    local -a settings=(env -i HOME=/root USER=root LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive
        PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin)
    [ -z "${KERNEL:-}" ] || exec ssh -n -F none -S "$LAB/boxes/$1/ctl/ssh.sock" -o ProxyCommand=false "$1" \
        "$(printf '%q ' "${settings[@]}" "${@:2}")"
    pid=$(init_of "$1") || true
    [ -n "$pid" ] || { echo "$1 is off" >&2 && exit 255; }
    # A shutdown stops all processes for a moment. As their parent, nsenter would stop too, for good.
    exec nsenter --no-fork --target "$pid" --mount --uts --ipc --net --pid --root --wd /usr/bin/setsid --fork --wait \
        "${settings[@]}" "${@:2}"
}

packages() {
    local home=${SCRIPTS%/it-tests/*}
    local built=$home/it-tests/target/systemd-packages
    if [ ! -e "$built/begun" ] || [ -n "$(find "$home"/{packaging,conf,docs,integrations} \
        "$home"/{host-agent,coordinator}/target/{*.jar,lib} "$home/host-agent/target/native" \
        -newer "$built/begun")" ]; then
        rm -rf "$built"
        mkdir -p "$built"
        touch "$built/beginning"
        setsid --wait bash "$home/packaging/build.sh" "$built"
        mv "$built/beginning" "$built/begun"
    fi
    cp "$built"/*.deb "$LAB/shared/current"
}

save() { # DIR
    # shellcheck disable=SC1091
    . "$LAB/lab.env"
    mkdir -m 700 "$1.$ID"
    trap 'echo 0 >"$CGROUP/cgroup.freeze"' EXIT
    echo 1 >"$CGROUP/cgroup.freeze"
    (cd "$LAB" && tar --create --numeric-owner --xattrs --xattrs-include='*' --sparse --exclude=usr/share/quorumfence \
        --exclude=var/log/journal --file "$1.$ID/cell.tar" operator* storage boxes/kvm[123]/disk/upper) || [ $? = 1 ]
    mv -T "$1.$ID" "$1"
}

restore() { # DIR
    local disk unit
    tar --extract --xattrs --xattrs-include='*' --numeric-owner --directory "$LAB" --file "$1/cell.tar"
    for disk in "$LAB"/boxes/*/disk/upper; do
        for unit in agent keeper coordinator; do
            ln -s /dev/null "$disk/etc/systemd/system/quorumfence-$unit.service"
        done
    done
}

collect() { # OUT
    local box
    for box in "$LAB"/boxes/*; do
        [ -d "$box/log" ] || continue
        mkdir -p "$1/${box##*/}"
        cp -r "$box"/log/. "$1/${box##*/}"
        [ ! -e "$box/disk/root.img" ] || timeout 60 bash "$0" run "$LAB" "${box##*/}" \
            journalctl --output=short-precise >"$1/${box##*/}/journal.log" || true
        [ ! -d "$box/disk/upper/var/log/journal" ] || journalctl --directory="$box/disk/upper/var/log/journal" \
            --merge --output=short-precise >"$1/${box##*/}/journal.log" || true
    done
}

case $VERB in
    prepare | kernels | link | run | beside | packages | save | restore | collect) "$VERB" "${@:3}" ;;
    *) echo "systemd-host.sh: unknown verb $VERB" >&2 && exit 64 ;;
esac
