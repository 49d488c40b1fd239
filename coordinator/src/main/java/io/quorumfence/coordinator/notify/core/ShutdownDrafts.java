package io.quorumfence.coordinator.notify.core;

import io.quorumfence.coordinator.protocol.Incident;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notice.Content;
import io.quorumfence.coordinator.protocol.Notice.Phase;
import io.quorumfence.coordinator.protocol.Notice.Topic;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.message.Severity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Drafts the two messages about a shutdown of the cell, and says which others they replace. */
final class ShutdownDrafts {
    static final Topic SHUTDOWN = new Topic(RecoveryRefusal.CELL_SHUTDOWN.code(), "", Severity.WARNING.word());

    /** Longer than a coordinator waits for the agents' catalogs, without which it knows of no VM that is down. */
    private static final Duration BACK = Duration.ofSeconds(15);

    private ShutdownDrafts() {}

    static Optional<Draft> of(Moment now) {
        CellReport cell = now.cell();
        Optional<Notice> told = now.log().open(SHUTDOWN);
        if (told.isEmpty()) {
            return cell.shutdown()
                    .map(text -> new Draft(
                            SHUTDOWN,
                            new Content(
                                    Phase.BEGUN,
                                    now.wallMs(),
                                    List.of(),
                                    List.of(),
                                    "the cell is being shut down",
                                    List.of(text, "Another message follows when it is back.")),
                            Duration.ZERO));
        }
        if (cell.isOffOnPurpose() || !cell.seesCell()) {
            return Optional.empty();
        }
        List<VmCondition> down =
                cell.vms().stream().filter(vm -> !VmDrafts.runs(vm)).toList();
        List<String> away = cell.incidents().stream().map(Incident::host).toList();
        List<String> lines = new ArrayList<>(List.of(
                now.ending(told.get()),
                VmDrafts.running(cell.vms(), ""),
                away.isEmpty() ? "" : "Still away: " + Phrases.some(away) + "."));
        lines.addAll(VmDrafts.reasons(down));
        return Optional.of(now.over(
                told.get(),
                "the cell is back" + (down.isEmpty() ? "" : ", " + VmDrafts.areDown(down)),
                lines,
                down.stream().anyMatch(vm -> vm.state().awaitsRestart()) ? VmDrafts.OVERDUE : BACK));
    }

    /** A message that is still due when the cell is back is sent then. */
    static boolean explains(Draft draft, Moment now) {
        CellReport cell = now.cell();
        Topic topic = draft.topic();
        if (!cell.isOffOnPurpose() && now.log().open(SHUTDOWN).isEmpty()) {
            return false;
        }
        if (draft.content().phase() == Phase.OVER) {
            // Alerts also vanish because their hosts and VMs go off.
            return cell.shutdown().isPresent();
        }
        if (topic.equals(AlertDrafts.UNREACHABLE)) {
            return cell.isOffOnPurpose() || cell.answering().isEmpty();
        }
        // A host that powers off without recording it looks failed, but has cost no VM.
        return topic.incident().isEmpty()
                ? AlertDrafts.followsFromPowerDown(topic.code())
                : cell.plannedStops().containsAll(draft.content().vms());
    }
}
