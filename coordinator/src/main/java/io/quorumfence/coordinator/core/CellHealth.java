package io.quorumfence.coordinator.core;

import io.quorumfence.coordinator.view.Alert;
import io.quorumfence.model.message.AlertCode;
import java.util.ArrayList;
import java.util.List;

/**
 * How a cell is in one word: whether the failover of its next dead host would work.
 *
 * @param problems one line each, the worst first
 */
public record CellHealth(Level level, List<String> problems) {
    public CellHealth {
        problems = List.copyOf(problems);
    }

    /** The one word. */
    public enum Level {
        HEALTHY,
        /** Something is wrong, or would be when the next host is lost. */
        DEGRADED,
        /** Nothing could be decided now, or a disk has two writers. */
        CRITICAL
    }

    /**
     * Judges a cell whose alerts are known.
     *
     * @param ofVms one line for each problem of VMs
     */
    public static CellHealth of(CellView view, List<Alert> alerts, List<String> ofVms) {
        List<String> problems = new ArrayList<>();
        alerts.stream().filter(alert -> alert.host() == null).forEach(alert -> problems.add(line(alert)));
        view.assessments().stream()
                .filter(host -> host.state().isProblem())
                .forEach(host -> problems.add(HostSentences.text(host, view)));
        problems.addAll(ofVms);
        alerts.stream().filter(alert -> alert.host() != null).forEach(alert -> problems.add(line(alert)));
        boolean isCritical = CellAlerts.critical(view).isPresent()
                || alerts.stream().anyMatch(alert -> AlertCode.TWO_WRITERS.is(alert.code()))
                || (view.isStorageStalled()
                        && alerts.stream().anyMatch(alert -> AlertCode.STORAGE_MAJORITY_LOST.is(alert.code())));
        return new CellHealth(
                isCritical ? Level.CRITICAL : problems.isEmpty() ? Level.HEALTHY : Level.DEGRADED, problems);
    }

    private static String line(Alert alert) {
        return alert.line() + " [" + alert.code() + "]";
    }
}
