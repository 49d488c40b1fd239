package io.quorumfence.coordinator.status;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cloudstack.core.CloudStatus;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.status.core.CellConditions;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.coordinator.status.core.CoordinatorCensus;
import io.quorumfence.coordinator.status.core.StoppedConditions;
import io.quorumfence.model.CellId;
import io.quorumfence.model.message.VmNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** The present picture of each cell, for everything that shows one. Belongs to the gate's loop. */
public final class CellPictures {
    private final GateLoop gate;
    private final Map<CellId, RecoveryLoop> recovery;
    private final Function<CellId, CoordinatorCensus> coordinators;
    private final Function<CellId, List<CloudStatus>> inCloud;
    private final Map<CellId, Supplier<Risks>> cloudRisks = new HashMap<>();
    private final Map<CellId, CellConditions> cells = new HashMap<>();
    private final Map<CellId, CellPicture> latest = new ConcurrentHashMap<>();

    public CellPictures(
            GateLoop gate,
            Map<CellId, RecoveryLoop> recovery,
            Function<CellId, CoordinatorCensus> coordinators,
            Function<CellId, List<CloudStatus>> inCloud) {
        this.inCloud = inCloud;
        this.coordinators = coordinators;
        this.gate = gate;
        this.recovery = recovery;
    }

    /** Adds the coordinator's own alerts to each picture of the cell. */
    public void include(CellId cell, Supplier<List<Alert>> alerts) {
        conditions(cell).include(alerts);
    }

    /** For a cell whose VMs a cloud restarts. */
    public void takeRisksFrom(CellId cell, Supplier<Risks> forecast) {
        cloudRisks.put(cell, forecast);
    }

    public CellConditions conditions(CellId cell) {
        return cells.computeIfAbsent(
                cell,
                id -> new CellConditions(
                        ns -> System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(gate.nowNs() - ns)));
    }

    public CellPicture of(CellView view) {
        CellId cell = view.cell();
        CellPicture picture =
                conditions(cell).next(view, planner(cell), risks(cell), coordinators.apply(cell), inCloud.apply(cell));
        latest.put(cell, picture);
        return picture;
    }

    /** At most a second old while the live feed runs. Any thread, but not its {@link CellPicture#view}. */
    public Optional<CellPicture> latest(CellId cell) {
        return Optional.ofNullable(latest.get(cell));
    }

    /** The defined VMs that the picture leaves out because they are stopped. */
    public List<VmCondition> stopped(CellPicture picture) {
        return planner(picture.view().cell())
                .map(planner -> StoppedConditions.all(planner, picture))
                .orElse(List.of());
    }

    public Risks risks(CellId cell) {
        return loop(cell).map(RecoveryLoop::risks).orElseGet(cloudRisks.getOrDefault(cell, () -> Risks.NONE));
    }

    /** Empty where recovery is off. */
    public Optional<Planner> planner(CellId cell) {
        return loop(cell).map(RecoveryLoop::planner);
    }

    /** Over all cells. */
    public VmNames names() {
        return vm -> gate.state().cells().values().stream()
                .flatMap(cell -> CellConditions.names(cell, planner(cell.cell())).of(vm).stream())
                .findFirst();
    }

    private Optional<RecoveryLoop> loop(CellId cell) {
        return Optional.ofNullable(recovery.get(cell));
    }
}
