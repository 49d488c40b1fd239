package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.lab.ground.LabBoot;
import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A site without a shared disk: the cell's own etcd, and a VM on DRBD 9 with replicas on kvm2 and kvm3 and the diskless
 * kvm1. Both use the storage plane. No Debian kernel has DRBD 9, so {@code QF_KERNEL_DIR} must name one.
 */
@Nightly
class KernelDrbd9Test {
    private static final String VM = "guest";
    private static final String DISK = "/dev/drbd/by-res/r0/0";
    static final String RESOURCE = """
            grep 'version: 9' <(modprobe drbd && cat /proc/drbd)
            echo 'global { usage-count no; udev-always-use-vnr; }' >/etc/drbd.d/global_common.conf
            cat >/etc/drbd.d/r0.res <<END
            resource r0 {
              options {
                quorum majority; on-no-quorum suspend-io; on-no-data-accessible suspend-io;
                on-suspended-primary-outdated force-secondary;
              }
              net { allow-two-primaries yes; ping-int 5; ping-timeout 30; connect-int 3; }
              disk { c-plan-ahead 0; c-min-rate 0; resync-rate 4G; }
              volume 0 { device minor 0; disk /dev/local/r0; meta-disk internal; }
              on kvm1 { node-id 1; address 198.51.100.11:7789; volume 0 { disk none; } }
              on kvm2 { node-id 2; address 198.51.100.12:7789; }
              on kvm3 { node-id 3; address 198.51.100.13:7789; }
              connection-mesh { hosts kvm1 kvm2 kvm3; }
            }
            END
            [ $(hostname) = kvm1 ] || { lvcreate -y -L 1G -n r0 local; drbdadm create-md --force r0; }
            systemctl enable --now drbd
            sync""";
    /** Puts a disk below the replica that serves one request of up to 256 KiB at a time, in 50 ms. */
    private static final String SLOW_DISK = """
            modprobe --remove loop
            modprobe loop hw_queue_depth=1
            dmsetup table local-r0 >/run/r0.table
            read -r _ size _ disk offset </run/r0.table
            dmsetup create slow --table "0 $size delay $disk $offset 50"
            losetup --direct-io=on /dev/loop0 /dev/mapper/slow
            cd /sys/block/loop0/queue
            echo mq-deadline >scheduler; echo 256 >nr_requests; echo 256 >max_sectors_kb
            dmsetup reload local-r0 --table "0 $size linear /dev/loop0 0"
            dmsetup resume local-r0""";

    private static final String FAST_DISK = """
            dmsetup reload local-r0 /run/r0.table
            dmsetup resume local-r0
            losetup --detach /dev/loop0
            dmsetup remove --retry slow""";
    /** Measures for twice {@code lostAfter}. */
    private static final String BUSY_PERCENT = """
            sample() { echo $(date +%s%3N) $(awk '$3 == "loop0" { print $13 }' /proc/diskstats); }
            echo $(sample; sleep 60; sample) | awk '{ print int(100 * ($4 - $2) / ($3 - $1)) }'""";

    private KernelCell cell;
    private SystemdHost first;

    @BeforeEach
    void startTheVm() throws IOException {
        assumeTrue(System.getenv("QF_KERNEL_DIR") != null, "QF_KERNEL_DIR names no kernel with DRBD 9");
        cell = KernelCell.onEtcd();
        first = cell.host(1);
        if (first.attempt("test -e /etc/drbd.d/r0.res").code() != 0) {
            cell.onEach(RESOURCE);
            cell.host(2).run("drbdadm wait-connect r0; drbdadm new-current-uuid --clear-bitmap r0/0");
            cell.start(cell.host(2), VM, DISK);
            first.run("qf vm policy " + VM + " --hosts kvm2,kvm3");
        }
        awaitHealthy();
    }

    @Test
    void aPowerLoss() {
        SystemdHost from = home();
        SystemdHost to = other(from);
        KernelCell.Counts before = cell.counts(from, DISK);

        cell.failOver(from, to, VM);

        assertThat(cell.counts(to, DISK)).matches(now -> now.writes() > before.writes() && now.errors() == 0);
        cell.awaitPage("/v1/recovery", "DRBD cannot do without " + to.name());
        cell.awaitPage("/v1/recovery", "etcd cannot do without " + to.name());
        from.powerOn();
        awaitHealthy();
    }

    @Test
    void aPrimaryThatLosesTheStorageNetwork() {
        SystemdHost from = home();
        SystemdHost to = other(from);
        String boot = "cat /proc/sys/kernel/random/boot_id";
        String before = from.run(boot);

        from.cut("storage");
        cell.awaitWriting(to, VM);

        assertThat(from.qemuPids()).isEmpty();
        assertThat(from.run(boot)).isEqualTo(before);
        from.mend("storage");
        awaitHealthy();
        assertThat(cell.counts(home(), DISK).errors()).isZero();
    }

    @Test
    void aResyncThatSaturatesTheDisks() {
        SystemdHost home = home();
        List<SystemdHost> replicas = List.of(home, other(home));
        Map<String, Long> pids = cell.qemuPids();
        List<String> agents = agents();
        long writes = cell.counts(home, DISK).writes();

        try {
            replicas.forEach(host -> host.run(SLOW_DISK));
            home.run(invalidating(other(home)));
            LabBoot.together(replicas.stream()
                    .<Runnable>map(host -> () -> assertThat(
                                    Integer.parseInt(host.run(BUSY_PERCENT).strip()))
                            .as("percent of the time that the disk of %s was busy", host.name())
                            .isGreaterThanOrEqualTo(90))
                    .toList());
            assertThat(home.run("drbdsetup status r0")).contains("SyncSource");
            assertThat(cell.counts(home, DISK).writes()).isGreaterThan(writes + 10);
        } finally {
            replicas.forEach(host -> host.run(FAST_DISK));
        }

        awaitHealthy();
        assertThat(cell.qemuPids()).isEqualTo(pids);
        assertThat(agents()).isEqualTo(agents);
        assertThat(cell.counts(home, DISK).errors()).isZero();
    }

    @Test
    void aPlainReboot() {
        SystemdHost from = home();
        long boots = cell.counts(from, DISK).boots();

        from.reboot();

        awaitHealthy();
        assertThat(cell.counts(home(), DISK)).matches(now -> now.boots() == boots && now.errors() == 0);
    }

    @Test
    void aRollingRebootThatMeetsAResync() {
        SystemdHost home = home();
        SystemdHost target = other(home);
        long boots = cell.counts(home, DISK).boots();
        target.run("drbdadm peer-device-options --c-plan-ahead=0 --resync-rate=25M r0");
        home.run(invalidating(target));
        cell.awaitPage("/v1/status", "storage-needs-host");

        assertThat(first.attempt("qf plan --drain " + home.name()).out())
                .contains("DRBD cannot do without " + home.name(), "etcd can do without");
        assertThat(first.run("qf cell reboot --ignore too-few-coordinators " + home.name() + " " + target.name()))
                .contains("waiting for DRBD to resync", "REBOOTED");

        assertThat(cell.counts(home(), DISK)).matches(now -> now.boots() == boots && now.errors() == 0);
    }

    /** A plain {@code drbdadm invalidate} may choose the diskless peer as its source, and then does nothing. */
    private static String invalidating(SystemdHost target) {
        return "drbdadm invalidate-remote r0:" + target.name();
    }

    /** Also until no VM is on its way back. */
    private void awaitHealthy() {
        cell.onEach("drbdsetup wait-sync-resource r0");
        cell.awaitQuiet();
        cell.awaitProtected(VM);
        cell.awaitPage("/v1/recovery", "\"migrations\":[]");
    }

    /** Changes when a host is reset or its agent restarts. */
    private List<String> agents() {
        return Stream.of(1, 2, 3)
                .map(number -> cell.host(number).run("systemctl show --property InvocationID quorumfence-agent"))
                .toList();
    }

    private SystemdHost home() {
        return cell.host(cell.host(2).qemuPids().containsKey(VM) ? 2 : 3);
    }

    private SystemdHost other(SystemdHost host) {
        return cell.host(host.name().equals("kvm2") ? 3 : 2);
    }
}
