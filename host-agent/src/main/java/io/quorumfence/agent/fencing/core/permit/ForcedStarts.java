package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.VmId;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.observation.LocalObservation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Raises an alert for each start that passed the hook through break-glass. */
final class ForcedStarts {
    private static final long GLASS_TOLD_NS = 3_600_000 * Timing.MILLI;

    private record Glass(String what, long untilNs) {}

    private final PermitContext agent;
    /** Starts that root let pass, and until when they are told as an alert. */
    private final Map<VmId, Glass> glass = new LinkedHashMap<>();

    ForcedStarts(PermitContext agent) {
        this.agent = agent;
    }

    void progress(long nowNs) {
        if (!glass.isEmpty()) {
            glass.values().removeIf(forced -> nowNs > forced.untilNs());
        }
    }

    void glassBroken(LocalObservation.GlassBroken broken, long nowNs, Out out) {
        glass.put(broken.vm(), new Glass(broken.what(), nowNs + GLASS_TOLD_NS));
        out.event(new JournalEvent.StartForced(broken.vm(), broken.what()));
    }

    void alerts(List<StandingAlert> alerts) {
        glass.forEach((vm, forced) -> alerts.add(new StandingAlert(
                AlertCode.START_FORCED,
                AlertSubject.of(agent.self(), List.of(vm)),
                "VM " + vm + " was started on " + agent.self() + " through break-glass: " + forced.what() + ".")));
    }
}
