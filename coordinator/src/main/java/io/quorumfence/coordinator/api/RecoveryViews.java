package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.condition.PlannedVms;
import io.quorumfence.coordinator.core.recovery.Planner;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.view.Recovery;
import io.quorumfence.model.recovery.Catalog;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The public form of recovery's state. Coordinators never hold a VM's definition, so none can appear here. */
final class RecoveryViews {
    private RecoveryViews() {}

    static Recovery.CellRecovery cell(CellView view, @Nullable RecoveryLoop loop) {
        String cell = view.state().cell().value();
        if (loop == null) {
            return new Recovery.CellRecovery(cell, "off", true, List.of(), List.of());
        }
        Planner planner = loop.planner();
        return new Recovery.CellRecovery(
                cell,
                planner.settings().mode().name().toLowerCase(Locale.ROOT),
                planner.isCurrent(),
                view.hosts().stream()
                        .flatMap(host -> planner.catalog().drain(host).stream())
                        .filter(Catalog.Drain::drained)
                        .map(drain -> new Recovery.DrainedHost(
                                drain.host().value(),
                                drain.by(),
                                drain.why(),
                                planner.shutOff(drain.host()).orElse(null)))
                        .toList(),
                PlannedVms.of(loop.outlooks(), planner.catalog()));
    }
}
