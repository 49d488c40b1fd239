package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.CellRefusal;
import java.util.List;
import java.util.Optional;

/** Whether an operator may have a host reset whose agent answers. That agent then checks its own side. */
public final class HangingHostCheck {
    private static final List<AlertCode> HANGS = List.of(AlertCode.VM_DISK_HANGS, AlertCode.VM_LIST_INCOMPLETE);

    /** Why the order is refused. */
    public record Objection(CellRefusal code, String detail) {}

    private HangingHostCheck() {}

    public static Optional<Objection> objection(AgentStatus own, CellView view) {
        List<AlertCode> hangs = HANGS.stream().filter(code -> has(own, code)).toList();
        if (hangs.isEmpty()) {
            return Optional.of(new Objection(
                    CellRefusal.AGENT_NOT_AWAY,
                    "the agent of " + own.host() + " answers, and neither its disks nor its libvirt hang"));
        }
        boolean isAnyBetter = view.hosts().stream()
                .filter(host -> view.assessment(host).takesVms())
                .flatMap(host -> view.answering(host).stream())
                .anyMatch(other -> other.hasStorageMajority() && hangs.stream().noneMatch(code -> has(other, code)));
        return isAnyBetter
                ? Optional.empty()
                : Optional.of(new Objection(
                        CellRefusal.HOST_NEEDED,
                        "no other host could run the VMs of " + own.host()
                                + ": each is away, lacks its storages or has the same fault"));
    }

    private static boolean has(AgentStatus status, AlertCode code) {
        return status.alerts().stream().anyMatch(alert -> code.is(alert.code()));
    }
}
