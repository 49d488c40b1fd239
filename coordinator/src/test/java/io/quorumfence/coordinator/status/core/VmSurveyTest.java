package io.quorumfence.coordinator.status.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.core.CellState;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.gate.core.GateBench;
import io.quorumfence.coordinator.gate.core.Policies;
import io.quorumfence.coordinator.protocol.Failover;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What the status says of disks that no other host has tried. */
class VmSurveyTest {
    private final Planner planner = new Planner(
            GateBench.CELL, RecoverySettings.standard(RecoverySettings.Mode.RESTART), "p", GatePolicy.standard());

    private void run(String name, String disk) {
        HostId host = new HostId("h1");
        VmProfile profile = VmProfile.plain(name, 1);
        List<Part> parts = List.of(new Part(disk, Part.Use.DISK, List.of(name)));
        VmEntry.Location at = new VmEntry.Location(host, new UUID(1, 1), 1);
        planner.catalog()
                .merge(VmEntry.first(new VmId(new UUID(7, name.hashCode())), at, profile)
                        .described(profile, new Machine(host, "", parts, false, false, null, false, List.of())));
    }

    @Test
    void theOutlookSaysThatNetworkDisksAreNotChecked() {
        run("db", "device rbd:vms/db");
        run("web", "path /srv/web.img");
        GateBench bench = new GateBench();
        CellState cell = bench.state.cell(GateBench.CELL).orElseThrow();
        VmSurvey survey = new VmSurvey();
        survey.next(CellView.of(cell, Policies.judgingAtOnce(), bench.nowNs), Optional.of(planner));
        assertThat(Headlines.outlook(new Failover(2, 1, null, 0, "", null, null, null), survey.onNetworkDisks()))
                .endsWith("reaches the network disks of 1 VM, which is not checked.");
    }
}
