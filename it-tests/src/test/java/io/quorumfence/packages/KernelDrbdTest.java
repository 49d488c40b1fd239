package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabBoot;
import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A VM on Debian's DRBD 8.4, with replicas on kvm2 and kvm3 that connect over the third plane. */
@Nightly
class KernelDrbdTest {
    private static final String DISK = "/dev/drbd/by-res/r0/0";
    private static final String RESOURCE = """
            lvcreate -y -L 1G -n r0 local
            echo 'global { usage-count no; udev-always-use-vnr; }' >/etc/drbd.d/global_common.conf
            cat >/etc/drbd.d/r0.res <<END
            resource r0 {
              device minor 0; disk /dev/local/r0; meta-disk internal;
              disk { c-plan-ahead 0; c-min-rate 0; resync-rate 4G; }
              net { cram-hmac-alg sha1; shared-secret made-up-for-this-test; }
              on kvm2 { address 203.0.113.12:7789; }
              on kvm3 { address 203.0.113.13:7789; }
            }
            END
            drbdadm create-md --force r0
            drbdadm up r0""";
    private static final String IN_SYNC = "[ $(drbdadm dstate r0) = UpToDate/UpToDate ]";

    private KernelCell cell;
    private SystemdHost second;
    private SystemdHost third;

    @BeforeEach
    void makeTheResource() throws IOException {
        cell = KernelCell.shared();
        second = cell.host(2);
        third = cell.host(3);
        onBoth(RESOURCE);
        second.await("drbdadm cstate r0 | grep Connected");
        second.run("drbdadm new-current-uuid --clear-bitmap r0/0; drbdadm primary r0");
    }

    @AfterEach
    void repair() {
        cell.repair();
        cell.host(1).attempt("qf host resume kvm2");
        onBoth("drbdadm down r0; lvremove -y local/r0; rm -f /etc/libvirt/hooks/qemu.d/drbd");
    }

    @Test
    void theVmMovesByTheManualAndSurvivesAResync() throws IOException {
        cell.start(second, "mover", DISK);
        cell.awaitRecovery("mover", "DRBD 8.4 does not promote");
        assertThat(second.attempt("qf doctor --local").out())
                .contains(
                        "DRBD resource r0: without DRBD's quorum",
                        "docs/reference/drbd.md#promotion",
                        "allow-two-primaries")
                .doesNotContain("made-up-for-this-test");
        promoteByHook("mover");

        Map<String, Long> before = cell.qemuPids();
        third.run("while [ $SECONDS -lt 45 ]; do drbdadm invalidate r0; sleep 1; drbdsetup wait-sync 0; done");
        assertThat(cell.qemuPids()).isEqualTo(before);
        assertThat(cell.counts(second, DISK).errors()).isZero();

        cell.host(1).attempt("qf host drain kvm2 --wait 1s");
        cell.awaitRecovery("mover", "set allow-two-primaries");
        onBoth(recipe("Live migration", "`(drbdadm .*?)`").replace("NAME", "r0"));
        cell.awaitWriting(third, "mover");
        second.await("drbdadm role r0 | grep Secondary/Primary");
        cell.host(1).run("qf host resume kvm2");
        cell.awaitWriting(second, "mover");
        third.await("drbdadm role r0 | grep Secondary/Primary");
        onBoth("drbdadm adjust r0");
        cell.awaitRecovery("mover", "DRBD has no quorum rule");

        long written = cell.counts(second, DISK).writes();
        second.powerOff();
        cell.awaitPage("/v1/status", "\"state\":\"fenced\"");
        cell.awaitRecovery("mover", "blocked");
        cell.host(1).run("qf vm retry mover --force");
        cell.awaitWriting(third, "mover");
        assertThat(cell.counts(third, DISK)).matches(now -> now.writes() > written && now.boots() == 2);
    }

    @Test
    void noVmStartsOnAnOldReplica() throws IOException {
        cell.start(second, "alone", DISK);
        promoteByHook("alone");
        third.cut("third");
        cell.awaitRecovery("alone", "only the replica on kvm2");
        long written = cell.counts(second, DISK).writes();

        second.powerOff();
        cell.awaitPage("/v1/status", "\"state\":\"fenced\"");
        cell.awaitRecovery("alone", "blocked");
        assertThat(third.run("drbdadm dstate r0; drbdadm role r0")).contains("UpToDate/DUnknown", "Secondary/");
        third.run("drbdadm outdate r0");
        cell.awaitRecovery("alone", "replica is Outdated");

        third.mend("third");
        second.powerOn();
        second.run("drbdadm up r0");
        third.await(IN_SYNC);
        cell.awaitRecovery("alone", "running");
        SystemdHost home = second.qemuPids().isEmpty() ? third : second;
        cell.awaitWriting(home, "alone");
        assertThat(cell.counts(home, DISK)).matches(now -> now.writes() > written && now.boots() == 2);
    }

    private void promoteByHook(String vm) throws IOException {
        onBoth(recipe("Promotion", "```sh\n(.*?)```"));
        cell.host(1).run("qf vm policy " + vm + " --hosts kvm2,kvm3");
        cell.awaitRecovery(vm, "DRBD has no quorum rule");
    }

    /** Flushes the script's files, because a power loss may follow within seconds. */
    private void onBoth(String script) {
        String flushed = script + "\nsync";
        LabBoot.together(List.of(() -> second.run(flushed), () -> third.run(flushed)));
    }

    /** The first match of the pattern's group in that section of the manual. */
    private static String recipe(String heading, String pattern) throws IOException {
        String page = Files.readString(Checkout.find().home().resolve("docs/reference/drbd.md"));
        return Pattern.compile("(?s)## " + heading + "(?:(?!\n## ).)*?" + pattern)
                .matcher(page)
                .results()
                .toList()
                .get(0)
                .group(1);
    }
}
