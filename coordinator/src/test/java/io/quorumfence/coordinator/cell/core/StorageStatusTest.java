package io.quorumfence.coordinator.cell.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.gate.core.GateBench;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.protocol.StorageAnswer;
import io.quorumfence.coordinator.status.core.CellAccountTest;
import io.quorumfence.model.Redundancy;
import io.quorumfence.model.StorageId;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the status says of storage that runs on the hosts. */
class StorageStatusTest {
    private static final Redundancy HEALTHY = Redundancy.of("Ceph", 1, "", null);

    private final GateBench bench = new GateBench();

    @Test
    void aHealthyCephOnThreeHostsSurvivesOneFailure() {
        bench.hosts.values().forEach(host -> host.redundancy = List.of(HEALTHY));

        assertThat(CellAccountTest.of(view()).status().verdict()).isEqualTo(Health.HEALTHY);
        assertThat(FailoverStatus.of(view()))
                .extracting(FailoverStatus::survives, FailoverStatus::limit)
                .containsExactly(1, "Ceph may stop while 2 of its hosts are down");
    }

    @Test
    void aStorageThatMostlyRunsElsewhereSetsNoLimit() {
        bench.h1.redundancy = List.of(HEALTHY);

        assertThat(FailoverStatus.of(view()).survives()).isEqualTo(2);
        assertThat(StorageStatus.of(view()).answers(bench.h2.id)).isEmpty();
    }

    @Test
    void oneStoppedOsdDegradesTheCellWithOneAlert() {
        bench.h1.redundancy = List.of(HEALTHY);
        bench.h2.redundancy = List.of(Redundancy.of("Ceph", 0, "33 placement groups would stop serving", null));
        bench.h3.redundancy = bench.h2.redundancy;

        assertThat(CellAccountTest.of(view()).problems())
                .startsWith("Ceph cannot do without h2 or h3 now: 33 placement groups would stop serving."
                        + " [storage-needs-host]");
        assertThat(FailoverStatus.of(view()))
                .extracting(FailoverStatus::survives, FailoverStatus::limit)
                .containsExactly(0, "Ceph would stop without h2 or h3");
    }

    @Test
    void aPeerOverrulesAHostThatCannotSeeTheBrokenLink() {
        bench.h1.redundancy = List.of(new Redundancy("DRBD", 1, "", null, "one.example", List.of("three.example")));
        bench.h3.redundancy = List.of(new Redundancy("DRBD", 1, "", null, "three.example", List.of()));

        assertThat(StorageStatus.of(view()).answers(bench.h3.id))
                .extracting(StorageAnswer::text)
                .containsExactly("DRBD cannot do without h3 now: a volume would stop on h1.");
    }

    @Test
    void onlyAQuestionThatHasFailedRaisesAnAlert() {
        bench.h1.redundancy = List.of(Redundancy.unknown("Ceph", ""));
        assertThat(CellAccountTest.of(view()).problems()).isEmpty();

        bench.h1.redundancy = List.of(Redundancy.unknown("Ceph", "install ceph-common"));
        assertThat(CellAccountTest.of(view()).problems())
                .containsExactly(
                        "It is not known whether Ceph can do without h1: install ceph-common. [storage-unchecked]");
    }

    @Test
    void anEtcdBesideAMajorityOfOtherStoragesRaisesItsAlertButSetsNoLimit() {
        runEtcdOnH2AsTheThirdStorage();

        assertThat(FailoverStatus.of(view()).survives()).isEqualTo(2);
        assertThat(CellAccountTest.of(view()).problems())
                .singleElement()
                .asString()
                .contains("storage-needs-host");
    }

    @Test
    void anEtcdSetsALimitWhileAnotherStorageFails() {
        runEtcdOnH2AsTheThirdStorage();
        bench.h1.storages =
                List.of(new StatusMessage.Storage("s1", "failed", 100L, 2L, null, "EIO"), working("s2"), working("s3"));

        assertThat(FailoverStatus.of(view()).limit()).isEqualTo("etcd would stop without h2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"storage-lost", "storage-majority-lost"})
    void anEtcdSetsALimitWhileOtherStoragesHang(String alert) {
        runEtcdOnH2AsTheThirdStorage();
        bench.h1.alerts.add(new AgentStatus.Alert(alert, "no answer", 0, null, List.of()));

        assertThat(FailoverStatus.of(view()).limit()).isEqualTo("etcd would stop without h2");
    }

    private void runEtcdOnH2AsTheThirdStorage() {
        bench.hosts.values().forEach(host -> host.storages = List.of(working("s1"), working("s2"), working("s3")));
        bench.h2.redundancy =
                List.of(Redundancy.of("etcd", 0, "it has one member", null).holdingOnly(new StorageId("s3")));
    }

    private static StatusMessage.Storage working(String id) {
        return new StatusMessage.Storage(id, "ok", 100L, 2L, null, "");
    }

    private CellView view() {
        return bench.statuses().view();
    }
}
