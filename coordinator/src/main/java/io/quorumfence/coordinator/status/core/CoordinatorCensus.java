package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.FailoverStatus;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.CoordinatorCount;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import java.util.List;
import java.util.Optional;

/** Which coordinators of one cell run. Nothing restarts a VM once their hosts have all failed. Pure. */
public record CoordinatorCensus(List<Entry> entries) {

    /** One host in maintenance, and another that fails meanwhile. */
    private static final int FAILURES_WANTED = 2;

    public CoordinatorCensus {
        entries = List.copyOf(entries);
    }

    /** One coordinator. It has the name of its host, or its address if it runs outside the cell. */
    public record Entry(String name, boolean onHost, boolean running) {}

    /** The status with no more failures than leave a coordinator. */
    public FailoverStatus limit(FailoverStatus status) {
        int most = survives();
        if (most >= status.survives()) {
            return status;
        }
        return new FailoverStatus(
                most,
                Math.min(most, status.survivesAtOnce()),
                status.expectedMs(),
                status.storageRoundMs(),
                "no coordinator would be left without " + Phrases.some(names(true)),
                status.warnings());
    }

    /** Stands while the next host failure could take the last coordinator, and the cell would otherwise survive it. */
    public Optional<Alert> alert(FailoverStatus status) {
        AlertCode code = AlertCode.TOO_FEW_COORDINATORS;
        return survives() == 0 && status.survives() > 0
                ? Optional.of(new Alert(
                        code.code(),
                        "The only running coordinator is on " + names(true).get(0)
                                + ". If that host fails, nothing restarts its VMs.",
                        code.remedy(),
                        null,
                        List.of(),
                        List.of()))
                : Optional.empty();
    }

    public Optional<CoordinatorCount> count(FailoverStatus status) {
        return Optional.of(new CoordinatorCount(
                        entries.size(),
                        names(true).size(),
                        names(false),
                        survives() < Math.min(FAILURES_WANTED, status.survives())))
                .filter(count -> count.running() > 0);
    }

    /** With none running, the answering coordinator is not in its own list, and its place is unknown. */
    private int survives() {
        boolean outside = entries.stream().anyMatch(entry -> entry.running && !entry.onHost);
        return outside || names(true).isEmpty()
                ? Integer.MAX_VALUE
                : (int) names(true).stream().distinct().count() - 1;
    }

    private List<String> names(boolean running) {
        return entries.stream()
                .filter(entry -> entry.running == running)
                .map(Entry::name)
                .toList();
    }
}
