package io.quorumfence.agent.vm.core;

import static io.quorumfence.agent.vm.core.CoreHost.H1;
import static io.quorumfence.agent.vm.core.CoreHost.H2;
import static io.quorumfence.agent.vm.core.CoreHost.VM;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.recovery.Balloon;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A balloon of a VM of 4 GiB moves on h1, which scans once a second. */
class BalloonMovesTest {
    private final CoreHost host = new CoreHost(H1);
    private final CoreHost peer = new CoreHost(H2);
    private long run = 1;
    private String devices = "";

    private long scan(long sizeMiB) {
        String xml = "<domain><currentMemory unit='KiB'>" + sizeMiB * 1024 + "</currentMemory>" + devices + "</domain>";
        List<Part> parts = sizeMiB < 4_096 ? List.of(Balloon.part(sizeMiB, true)) : List.of();
        Hypervisor.Description found = new Hypervisor.Description(
                new Definition(xml, "", false, Definition.Extras.NONE), VmProfile.plain("v1", 4_096), parts, "", "");
        host.nowNs += TimeUnit.SECONDS.toNanos(1);
        host.core.scanned(
                new Scan(
                        host.nowNs,
                        host.cell(),
                        Map.of(VM, new Hypervisor.Active(run, true)),
                        Map.of(),
                        Map.of(VM, new Scan.Described(found, Map.of(), List.of())),
                        Map.of()),
                host.nowNs);
        return Balloon.sizeMiB(host.entry(), true);
    }

    @BeforeEach
    void bothHostsKnowTheVm() {
        scan(4_096);
        peer.follow(host);
        host.follow(peer);
    }

    @Test
    void aMoveReachesThePeersWithoutAMarkThatWouldHoldTheVm() {
        assertThat(scan(1_024)).isEqualTo(1_024);
        assertThat(host.core.catalog.isPublished()).isTrue();

        peer.follow(host);
        assertThat(Balloon.sizeMiB(peer.entry(), true)).isEqualTo(1_024);
        assertThat(requireNonNull(peer.core.catalog.find(VM).orElseThrow().definition())
                        .live())
                .contains(">1048576<");
    }

    @Test
    void anotherChangeAtTheSameTimeIsMarked() {
        devices = "<disk/>";
        scan(1_024);
        assertThat(host.core.catalog.marks().newest()).hasSize(1);
    }

    @Test
    void aRestartWithAnotherSizeIsStillARerun() {
        run++;
        scan(1_024);
        assertThat(host.core.catalog.entries().latestChange(VM).orElseThrow().reruns())
                .isTrue();
    }

    @Test
    void aRestlessBalloonIsSeldomWrittenAndNeverMuchTooSmall() {
        Random random = new Random(1);
        long before = host.core.catalog.entries().sequence();
        for (int second = 0; second < 3_600; second++) {
            long sizeMiB = random.nextInt(1_024, 4_097);
            assertThat(scan(sizeMiB) * 9 / 8).isGreaterThanOrEqualTo(sizeMiB);
        }
        assertThat(host.core.catalog.entries().sequence() - before).isLessThan(60);

        IntStream.range(0, 300).forEach(second -> scan(512));
        assertThat(scan(512)).isEqualTo(512);
    }
}
