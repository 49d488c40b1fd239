package io.quorumfence.coordinator.live;

import io.quorumfence.coordinator.core.condition.CellConditions;
import io.quorumfence.coordinator.core.condition.CellPicture;
import io.quorumfence.coordinator.core.recovery.Planner;
import io.quorumfence.coordinator.core.recovery.Risks;
import io.quorumfence.coordinator.store.EventLog;
import java.util.List;
import java.util.Optional;

/** The events of one cell's VMs, for a caller that does not read {@link CellConditions#changes}. */
public final class VmChanges {
    private final CellConditions conditions = new CellConditions();

    public List<EventLog.Event> next(CellPicture picture, Optional<Planner> recovery) {
        conditions.next(picture.view(), recovery, Risks.NONE);
        return CellChanges.events(conditions.changes(), true);
    }
}
