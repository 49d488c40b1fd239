package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.core.AgentPhase;
import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.AgentTrack;
import io.quorumfence.coordinator.cell.core.CellState;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.cell.core.HostView;
import io.quorumfence.coordinator.cell.core.OwnVms;
import io.quorumfence.coordinator.cell.core.StorageRound;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.status.core.CellConditions;
import io.quorumfence.coordinator.status.core.CoordinatorCensus;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.StatusMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** {@code qf status} stays on one screen in a cell of 64 hosts and 5,000 VMs. */
class StatusScreenTest {
    private static final CellId CELL = new CellId("big");
    private static final List<HostId> HOSTS =
            IntStream.rangeClosed(1, 64).mapToObj(n -> new HostId("kvm" + n)).toList();
    private static final StatusMessage.Terms TERMS =
            new StatusMessage.Terms("stop-vms", 10_000, 3_000, 5_000, "device", true, 3_000);
    private static final UUID BOOT = new UUID(0, 1);

    private static List<VmId> vms(HostId host) {
        return IntStream.range(0, 5_000)
                .filter(n -> n % 64 == HOSTS.indexOf(host))
                .mapToObj(n -> new VmId(new UUID(1, n)))
                .toList();
    }

    private static RecordMessage record() {
        List<RecordMessage.RecordHost> joined = HOSTS.stream()
                .map(host -> new RecordMessage.RecordHost(host, 1, BOOT, false))
                .toList();
        return new RecordMessage(1, null, null, HOSTS, List.of(), List.of(), joined, List.of(), List.of(), List.of());
    }

    private static HostView seen(HostId host, StatusMessage.Terms terms) {
        return new HostView(
                host,
                1,
                BOOT,
                AgentPhase.JOINED,
                100L,
                100L,
                List.of(),
                false,
                null,
                terms,
                new StatusMessage.TimeMethod(true, "", 25_000L + terms.actMs()),
                true,
                new VmList(vms(host), true),
                3_000L,
                null,
                "",
                List.of(),
                false,
                false);
    }

    private static List<String> status(String storageState) {
        return status(storageState, null, TERMS);
    }

    private static List<String> status(String storageState, @Nullable Long imageLockMs, StatusMessage.Terms ofOne) {
        RecordMessage record = record();
        List<HostView> views = HOSTS.stream()
                .map(host -> seen(host, host.equals(HOSTS.get(5)) ? ofOne : TERMS))
                .toList();
        Map<HostId, AgentTrack> agents = new LinkedHashMap<>();
        for (HostId host : HOSTS) {
            AgentStatus status = new AgentStatus(
                    CELL,
                    host,
                    1,
                    BOOT,
                    AgentPhase.JOINED,
                    new StatusMessage.Lease(true, 9_000, 100L, 100L, null, null, null, null, null, null),
                    host.equals(HOSTS.get(5)) ? ofOne : TERMS,
                    new StatusMessage.Keeper(true, true, null, 9_000L, false),
                    Stream.of("s1", "s2", "s3")
                            .map(id -> new StatusMessage.Storage(
                                    id, id.equals("s3") ? storageState : "ok", 100L, 2L, null, ""))
                            .toList(),
                    views,
                    new OwnVms(
                            vms(host).stream()
                                    .map(vm -> new StatusMessage.Vm(vm, "app", 1, "running", "", false))
                                    .toList(),
                            true,
                            host.equals(HOSTS.get(5)) ? imageLockMs : null),
                    record,
                    new StatusMessage.Cluster(64, "joined", List.of(), List.of()),
                    storageState.equals("ok")
                            ? List.of()
                            : List.of(new AgentStatus.Alert(
                                    "storage-lost", host + " gets no answer from storage s3.", 0, host, List.of())),
                    false,
                    null,
                    List.of(),
                    List.of());
            AgentReport.Answered answer = new AgentReport.Answered(status, 0, 0);
            agents.put(host, new AgentTrack(answer, answer, StorageRound.UNMEASURED));
        }
        CellView view =
                CellView.of(new CellState(CELL, agents, Map.of(), false, false, 0, Map.of()), GatePolicy.standard(), 0);
        return StatusScreen.of(
                new CellConditions(TimeUnit.NANOSECONDS::toMillis)
                        .next(view, Optional.empty(), Risks.NONE, new CoordinatorCensus(List.of()), List.of())
                        .status(),
                false);
    }

    @Test
    void theFailoverTimeSaysWhatAGracefulRebootAdds() {
        var graceful = new StatusMessage.Terms("graceful-reboot", 10_000, 60_000, 5_000, "device", true, 3_000);
        assertThat(String.join(" ", status("ok", null, graceful)).replaceAll(" +", " "))
                .contains("takes about 85 s. That includes 60 s in which graceful-reboot lets the guests shut down.");
        assertThat(String.join(" ", status("ok"))).doesNotContain("graceful-reboot");
    }

    @Test
    void theFailoverTimeIncludesAnImageLockThatOutlastsTheProof() {
        assertThat(String.join(" ", status("ok", 90_000L, TERMS)))
                .contains("about 90 s for VMs whose image locks NFS must free, and otherwise 28 s.");
        assertThat(String.join(" ", status("ok", 15_000L, TERMS))).contains("A failover takes about 28 s.");
    }

    @Test
    void aHealthyCellTakesFewLines() {
        assertThat(status("ok"))
                .containsExactly(
                        "HEALTHY  cell big: All 64 hosts are up. 5000 VMs are running.",
                        "",
                        "The cell survives 63 more host failures in turn, or 32 at once. A failover takes about 28 s.",
                        "Recovery is off: your cloud or an operator starts a failed host's VMs, which takes further"
                                + " time.");
    }

    @Test
    void aStorageThatFailsOnEveryHostDoesNotFillTheScreen() {
        assertThat(status("failed"))
                .hasSizeLessThan(14)
                .contains(
                        "  kvm1 gets no answer from storage s3. [storage-lost]",
                        "  and 61 more; qf status --all lists them");
    }
}
