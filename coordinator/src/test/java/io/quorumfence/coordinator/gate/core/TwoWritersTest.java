package io.quorumfence.coordinator.gate.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.status.core.CellConditions;
import io.quorumfence.coordinator.status.core.CoordinatorCensus;
import io.quorumfence.model.CellId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the status says that a disk has two writers. */
class TwoWritersTest {
    private final GateBench bench = new GateBench();
    private final CellConditions conditions = new CellConditions(TimeUnit.NANOSECONDS::toMillis);
    private final Planner planner = new Planner(
            new CellId("lab1"), RecoverySettings.standard(RecoverySettings.Mode.MANUAL), "p", GatePolicy.standard());
    private Optional<Planner> recovery = Optional.empty();

    private CellStatus after(int seconds) {
        bench.passMs(1_000).statuses();
        CellStatus status = conditions
                .next(bench.view(), recovery, Risks.NONE, new CoordinatorCensus(List.of()), List.of())
                .status();
        return seconds == 1 ? status : after(seconds - 1);
    }

    private void run(HostDouble host, String name, Part.Use use) {
        VmId vm = new VmId(new UUID(7, name.hashCode()));
        VmProfile profile = VmProfile.plain(name, 1);
        List<Part> parts = List.of(new Part("path /a", use, List.of("export nfs:/a")));
        host.vms.add(vm);
        recovery = Optional.of(planner);
        planner.catalog()
                .merge(VmEntry.first(vm, new VmEntry.Location(host.id, host.bootId, 1), profile)
                        .described(profile, new Machine(host.id, "", parts, false, false, null, false, List.of())));
    }

    @Test
    void twoCopiesAreCriticalUntilOneStops() {
        bench.h2.vms.add(GateBench.VM);
        assertThat(after(2).verdict()).as("it may just have migrated").isEqualTo(Health.HEALTHY);
        CellStatus status = after(3);
        assertThat(status.verdict()).isEqualTo(Health.CRITICAL);
        assertThat(status.summary().get(0)).contains("damaged now", "VM vm on h1 and VM vm on h2");
        assertThat(status.vmCounts().migrating()).isZero();
        bench.h2.vms.clear();
        assertThat(after(1).verdict()).isEqualTo(Health.HEALTHY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"paused", "exiting", "silent", "frozen", "incomplete"})
    void aCopyThatIsNotKnownToExecuteIsNoWriter(String how) {
        bench.h2.vms.add(GateBench.VM);
        after(1);
        switch (how) {
            case "silent" -> bench.silent.add(bench.h1.id);
            case "frozen" -> bench.h1.alerts.add(new AgentStatus.Alert("vms-frozen", "", 0, null, List.of()));
            case "incomplete" -> bench.h1.vmsComplete = false;
            default -> bench.h1.vmState = how;
        }
        for (int second = 0; second < 10; second++) {
            assertThat(after(1).findings()).noneMatch(found -> found.code().equals("two-writers"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "DISK, DISK, both write path /a",
        "DISK, BACKING, a backing file of VM web on h2",
        "SHARED_DISK, SHARED_DISK, hosts are up",
        "BACKING, BACKING, hosts are up"
    })
    void namesTwoVmsOnOneDiskWhileBothAreListed(Part.Use one, Part.Use other, String headline) {
        run(bench.h1, "db", one);
        run(bench.h2, "web", other);
        assertThat(after(5).summary()).anyMatch(line -> line.contains(headline));
        bench.h2.vms.clear();
        assertThat(after(1).alerts()).isEmpty();
    }

    @Test
    void twoPausedVmsOnOneDiskAreCriticalBeforeEitherResumes() {
        run(bench.h1, "db", Part.Use.DISK);
        run(bench.h2, "web", Part.Use.DISK);
        bench.h1.vmState = "paused";
        bench.h2.vmState = "paused";

        assertThat(after(5).verdict()).isEqualTo(Health.CRITICAL);
        assertThat(after(1).summary().get(0)).contains("paused VMs resume", "VM db on h1", "VM web on h2");

        bench.h2.vmState = "exiting";
        assertThat(after(1).alerts()).isEmpty();
    }

    @Test
    void closedStoragesAreCriticalToo() {
        AgentStatus.Alert closed = new AgentStatus.Alert("storages-changed", "closed", 0, null, List.of());
        bench.h1.alerts.add(closed);
        assertThat(after(1).verdict()).isEqualTo(Health.DEGRADED);
        bench.h2.alerts.add(closed);
        assertThat(after(1).verdict()).isEqualTo(Health.CRITICAL);
    }

    @Test
    void theAlertOfTheAgentThatHasPausedAWriterIsTheOnlyOne() {
        run(bench.h1, "db", Part.Use.DISK);
        run(bench.h2, "web", Part.Use.DISK);
        bench.h2.vmState = "paused";
        List<VmId> both = planner.catalog().wanted().stream().map(VmEntry::vm).toList();
        bench.h2.alerts.add(
                new AgentStatus.Alert("two-writers", "Quorumfence has paused VM web", 0, bench.h2.id, both));

        CellStatus status = after(5);
        assertThat(status.verdict()).isEqualTo(Health.CRITICAL);
        assertThat(status.alerts())
                .singleElement()
                .matches(alert -> alert.text().contains("has paused VM web"));
        assertThat(status.summary().get(0)).contains("has paused VM web");
    }
}
