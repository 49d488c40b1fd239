#!/bin/bash
# Runs before systemd on a host of systemd-kernel.sh, and does what the installer of an operating system would do.
# The machine "nas" serves NFS and iSCSI to the others.
set -eu
export PATH=/usr/sbin:/usr/bin
[ ! -e /etc/lab-installed ] || exit 0
SHARES=(quorum1 quorum2 quorum3 vms)

mask() { for unit; do ln -sf /dev/null "/etc/systemd/system/$unit"; done; }

install_system() {
    systemd-id128 new >/etc/machine-id
    echo "$LAB_NAME" >/etc/hostname
    { echo 127.0.0.1 localhost && printf '192.0.2.1%s %s\n' 0 nas 1 kvm1 2 kvm2 3 kvm3; } >/etc/hosts
    echo 'nameserver 127.0.0.1' >/etc/resolv.conf
    printf 'auto vec%s\niface vec%s inet static\n  address %s\n' 0 0 "192.0.2.1$LAB_INDEX/24" \
        1 1 "198.51.100.1$LAB_INDEX/24" 2 2 "203.0.113.1$LAB_INDEX/24" 3 3 198.18.0.2/30 >/etc/network/interfaces
    ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
    install -D -m 600 /shared/operator.pub /root/.ssh/authorized_keys
    install -m 600 /shared/operator /root/.ssh/id_ed25519
    printf 'StrictHostKeyChecking accept-new\nLogLevel ERROR\nKexAlgorithms curve25519-sha256\n' >/root/.ssh/config
    echo MaxSessions 50 >/etc/ssh/sshd_config.d/lab.conf
    rm -rf /lib/modules
    ln -s /shared/modules /lib/modules
    mkdir -p /var/log/journal "${SHARES[@]/#//srv/}"
    # The rest only saves time.
    sed -i '/pam_systemd/d;/pam_motd/d' /etc/pam.d/{common-session,sshd}
    echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/unsafe-io
    rm -f /etc/systemd/system/{timers,getty}.target.wants/* /usr/bin/qemu-system-i386
    mask {e2scrub_reap,etcd,exim4,cron,nfs-blkmap,systemd-binfmt,getty-static,quorumfence-classes}.service
}

install_nas() {
    printf '/srv/%s 198.51.100.0/24(rw,sync,no_subtree_check,no_root_squash)\n' "${SHARES[@]}" >/etc/exports
    truncate -s 256M /srv/lun{1,2}
    { echo '<target iqn.2026-01.example.lab:san>' && printf 'backing-store /srv/lun%s\n' 1 2 && echo '</target>'; } \
        >/etc/tgt/conf.d/lab.conf
    mask {libvirtd,libvirt-guests,multipathd,apparmor}.service
}

install_hypervisor() {
    local share unit
    for share in "${SHARES[@]}"; do
        echo "198.51.100.10:/srv/$share /srv/$share nfs defaults 0 0"
    done | sed /quorum3/s/defaults/vers=3/ >/etc/fstab
    echo "InitiatorName=iqn.2026-01.example.lab:$LAB_NAME" >/etc/iscsi/initiatorname.iscsi
    sed -i 's/^node.startup = manual/node.startup = automatic/' /etc/iscsi/iscsid.conf
    {
        printf 'defaults {\n find_multipaths no\n no_path_retry 3\n}\nmultipaths {\n'
        printf ' multipath {\n  wwid 360000000000000000e0000000001000%s\n  alias %s\n }\n' 1 lun 2 pv
        echo '}'
    } >/etc/multipath.conf
    echo softdog >/etc/modules-load.d/watchdog.conf
    # Unlike Debian's ordinary kernels, these default to nowayout.
    echo 'options softdog nowayout=0' >/etc/modprobe.d/watchdog.conf
    # With directory delegations, Linux 7.2 hid a new file from one client for ten minutes.
    echo 'options nfsv4 directory_delegations=0' >/etc/modprobe.d/nfs.conf
    echo SHUTDOWN_TIMEOUT=1 >>/etc/default/libvirt-guests
    # A page fault costs 50 us here, and after each fork the JVM takes one for every page that it writes.
    for unit in agent coordinator; do
        printf '[Service]\nEnvironment="_JAVA_OPTIONS=%s -XX:TieredStopAtLevel=1"\n' \
            -Djdk.lang.Process.launchMechanism=VFORK |
            install -D -m 644 /dev/stdin "/etc/systemd/system/quorumfence-$unit.service.d/lab.conf"
    done
    mask {nfs-server,tgt}.service
}

mount -t proc proc /proc
ln -sf /proc/self/fd/0 /dev/stdin
install_system
if [ "$LAB_NAME" = nas ]; then install_nas; else install_hypervisor; fi
touch /etc/lab-installed
sync
