package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The packaged units beside the storage's, on one host with real systemd and libvirt. It needs no cell. */
@Nightly
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StorageUnitsTest {
    private static final String ONLINE = "Wants=network-online.target\nAfter=network-online.target\n";
    private static final String BEFORE_DRBD = "Before=drbd.service resource-agents-deps.target\n";

    /** Ordered as their makers order them. Each only notes when it stops. */
    private static final Map<String, String> DAEMONS = Map.ofEntries(
            Map.entry("drbd", ONLINE + "After=sshd.service"),
            Map.entry("drbd@r0", ONLINE + "After=drbd-graceful-disconnect.service drbd-graceful-down.service"),
            Map.entry("drbd-graceful-shutdown", ONLINE + BEFORE_DRBD),
            Map.entry("drbd-graceful-disconnect", ONLINE + BEFORE_DRBD + "BindsTo=network-online.target"),
            Map.entry(
                    "drbd-graceful-down",
                    BEFORE_DRBD + "DefaultDependencies=no\nConflicts=shutdown.target\nBefore=shutdown.target"
                            + " drbd-graceful-disconnect.service blk-availability.service"),
            Map.entry("drbd-promote@r0", "After=drbd@r0.service"),
            Map.entry("linstor-satellite", ONLINE),
            Map.entry("etcd", "After=network.target"),
            Map.entry("ceph-mon", ONLINE),
            Map.entry("ceph-osd@0", ONLINE + "Wants=remote-fs-pre.target\nBefore=remote-fs-pre.target"),
            Map.entry("ceph-5f000000-0000-4000-8000-000000000001@osd.1", ONLINE));

    private SystemdCell cell;
    private SystemdHost host;

    @BeforeAll
    void install() {
        cell = SystemdCell.oneHost("storage-units");
        host = cell.host(1);
        host.run("apt-get install -qqy ./quorumfence-agent_*; systemctl mask quorumfence-{classes,keeper,stand-in}");
        host.run("systemctl enable --now quorumfence-agent");
    }

    @AfterAll
    void close() {
        cell.close();
    }

    @Test
    void storageDaemonsStopAfterTheVmsAndDelayNoBoot() {
        DAEMONS.forEach((name, order) -> host.run("""
                cat >/etc/systemd/system/%1$s.service <<'END'
                [Unit]
                %2$s
                [Service]
                Type=oneshot
                RemainAfterExit=yes
                ExecStart=/bin/sh -c 'while [ -e /root/waits-%%p ]; do sleep 0.2; done'
                ExecStopPost=/bin/sh -c 'echo %%N >>/root/stopped'
                END
                ln -s ../%1$s.service /etc/systemd/system/multi-user.target.wants""".formatted(name, order)));
        host.run("""
                for unit in quorumfence-drain libvirt-guests quorumfence-down; do
                    printf '[Service]\\nExecStop=/bin/sh -c "sleep 1; echo %%N >>/root/stopped"\\n' |
                        install -D -m 644 /dev/stdin /etc/systemd/system/$unit.service.d/note.conf
                done
                systemctl daemon-reload
                touch /root/waits-{drbd,etcd,linstor-satellite,ceph-mon}""");

        String boot = host.run("cat /proc/sys/kernel/random/boot_id").strip();
        host.attempt("systemctl reboot");
        host.await("! grep " + boot + " /proc/sys/kernel/random/boot_id && systemctl is-active quorumfence-drain");
        assertThat(host.attempt("systemctl is-active drbd etcd libvirt-guests").out())
                .isEqualTo("activating\nactivating\nactive\n");
        host.run("rm /root/waits-* /root/stopped");
        host.await("systemctl is-system-running | grep -qE 'running|degraded'");

        host.reboot();
        List<String> stopped = host.run("cat /root/stopped").lines().toList();
        assertThat(stopped).startsWith("quorumfence-drain", "libvirt-guests", "quorumfence-down");
        assertThat(stopped).containsAll(DAEMONS.keySet());
        assertThat(host.run("journalctl --merge _PID=1")).doesNotContain("ordering cycle");
    }

    @Test
    void mountsAndPoolsThatFailedAtBootComeUpButNotThoseThatWereStopped() {
        host.run("""
                printf '#!/bin/sh\\n[ -e /root/$1 ] && mount -t tmpfs $1 $2 && mkdir $2/pool\\n' |
                    install /dev/stdin /sbin/mount.nas
                touch /root/early
                printf '%s /srv/%s nas _netdev 0 0\\n' early early late late-one late late/two >>/etc/fstab
                for pool in early late-one; do
                    virsh pool-define-as $pool dir --target /srv/$pool/pool
                    virsh pool-autostart $pool
                done
                virsh pool-define-as by-hand dir --target /srv/late/two/pool""");
        host.reboot();
        host.await("systemctl is-active quorumfence-mounts && virsh pool-list --name | grep early");
        host.await("[ $(journalctl -b -u 'srv-late\\x2done.mount' | grep -c 'Failed to mount') -gt 2 ]");
        host.run("! systemctl is-active remote-fs.target");
        host.run("virsh pool-destroy early; umount /srv/early");

        host.run("touch /root/late");
        host.await("! systemctl is-active quorumfence-mounts");
        assertThat(host.run("findmnt -rnt tmpfs -o TARGET | grep ^/srv | sort"))
                .isEqualTo("/srv/late-one\n/srv/late/two\n");
        assertThat(host.run("virsh pool-list --name").strip()).isEqualTo("late-one");
        host.run("systemctl is-active remote-fs.target");

        host.run("mkdir /srv/early/pool; systemctl restart quorumfence-agent");
        host.await("systemctl is-active quorumfence-mounts | grep inactive");
        assertThat(host.run("virsh pool-list --name").strip()).isEqualTo("late-one");
        host.run("rmdir /srv/early/pool");
    }
}
