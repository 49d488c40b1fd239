#!/bin/bash
# Runs inside a new Debian 12 root file system (systemd-root.sh modular). Replaces its libvirt by the modular daemons,
# which Debian does not package, built from Debian 13's source package. Paths, defaults and enabled units are RHEL's.
set -euo pipefail
[ -d /qf-libvirt-build ] || { echo "this replaces libvirt, and is only for systemd-root.sh" >&2 && exit 64; }
export DEBIAN_FRONTEND=noninteractive
features=(driver_{qemu,libvirtd,remote,network,secrets,interface} storage_{dir,fs} json_c libnl udev pciaccess capng)

fetch() {
    awk '$1 == "deb" { print "deb-src", $2, "trixie main"; exit }' /etc/apt/sources.list \
        >/etc/apt/sources.list.d/libvirt.list
    apt-get update
    # With systemd-container, each VM gets a scope, which decides when a shutdown ends it.
    apt-get install -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io systemd-container \
        dpkg-dev gcc meson xsltproc libxml2-utils \
        lib{c6,glib2.0,gnutls28,xml2,json-c,tirpc,nl-route-3,udev,pciaccess,cap-ng}-dev
    apt-get source libvirt
    rm /etc/apt/sources.list.d/libvirt.list
}

build() {
    local options=("${features[@]/#/-D}")
    patch --reverse -p1 <debian/patches/debian/Debianize-libvirt-guests.patch
    # systemd 252 lacks this type of service.
    sed -i 's/^Type=notify-reload/Type=notify/' src/*.service.in src/*/*.service.in
    meson setup build --buildtype=plain --auto-features=disabled "${options[@]/%/=enabled}" \
        --prefix=/usr --sysconfdir=/etc --localstatedir=/var -Drunstatedir=/run -Dinitconfdir=/etc/sysconfig \
        -Dinit_script=systemd -Dremote_default_mode=direct -Dqemu_user=libvirt-qemu -Dqemu_group=libvirt-qemu
    ninja -C build
}

# Debian's packages stay in dpkg's list, because ours depend on them.
replace() {
    find /etc/systemd /etc/rc?.d /etc/init.d /etc/default -name '*virt*' ! -type d -delete
    dpkg-query -W -f '${db-fsys:Files}' 'libvirt*' | grep -E '^ /(usr|lib)/' | while read -r file; do
        [ -d "$file" ] || rm -f "$file"
    done
    meson install -C build --no-rebuild --quiet
    ldconfig
    rm -f /etc/libvirt/qemu/networks/autostart/default.xml
    mkdir -p /etc/sysconfig
    systemctl enable virtqemud.service virt{proxy,interface,network,nodedev,nwfilter,secret,storage}d.socket
    # An idle daemon ends after two minutes. A test would rarely wait that long.
    for daemon in virt{proxy,interface,network,nodedev,nwfilter,secret,storage}d; do
        echo "${daemon^^}_ARGS='--timeout 5'" >"/etc/sysconfig/$daemon"
    done
}

cd /qf-libvirt-build
fetch
cd libvirt-*/
build
replace
rm -r /qf-libvirt-build
