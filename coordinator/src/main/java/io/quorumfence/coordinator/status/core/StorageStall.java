package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.history.core.CellEvent.Kind;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.Finding;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Folds the stall that follows a host's death into its incident. Where the storage runs on the hosts, the survivors
 * raise alerts until it has given up on the dead one, and those would blame them.
 */
final class StorageStall {
    /** Ceph needs half a minute with its default timeouts. A longer stall is a problem of its own. */
    private static final long FOLDED_MS = 90_000;

    private static final List<AlertCode> EFFECTS = List.of(
            AlertCode.CEPH_BLOCKLIST,
            AlertCode.STORAGE_LOST,
            AlertCode.STORAGE_MAJORITY_LOST,
            AlertCode.STORAGE_UNCHECKED,
            AlertCode.VM_DISK_HANGS,
            AlertCode.VM_UNCLAIMED);

    private Map<List<Object>, Long> sinceMs = Map.of();
    private List<Alert> folded = List.of();
    private IncidentTracker.@Nullable Open cause;
    private boolean hasStalled;
    private boolean stalls;

    static boolean mayExplain(Alert alert) {
        return EFFECTS.stream().anyMatch(code -> code.is(alert.code()));
    }

    /** @param incidents newest first. The oldest counts, so that a series of failures cannot hide a stall */
    void next(CellView view, List<IncidentTracker.Open> incidents, List<Alert> alerts, long nowMs) {
        IncidentTracker.Open death = incidents.stream()
                .filter(one -> one.isDated && one.record.has(Kind.FAILED) && !one.record.has(Kind.PLANNED))
                .filter(one -> nowMs - one.record.lastSeenMs() < FOLDED_MS)
                .reduce((newer, older) -> older)
                .orElse(null);
        cause = death;
        hasStalled = death != null && (hasStalled || view.isStorageStalled());
        Map<List<Object>, Long> next = new HashMap<>();
        List<Alert> effects = new ArrayList<>();
        for (Alert alert : alerts.stream().filter(StorageStall::mayExplain).toList()) {
            List<Object> key = List.of(alert.code(), String.valueOf(alert.host()), alert.vms());
            long firstMs = sinceMs.getOrDefault(key, nowMs);
            next.put(key, firstMs);
            // The survivors' disks can stall while the quorum storages, which lie elsewhere, work.
            if (death != null && firstMs > death.record.lastSeenMs() && (hasStalled || hangsOnlyBeside(death, alert))) {
                effects.add(alert);
            }
        }
        sinceMs = next;
        folded = effects;
        stalls = view.isStorageStalled() || !effects.isEmpty();
    }

    /** A restarted VM that hangs by itself shows no stall, and its alert tells why it is not recovered. */
    private static boolean hangsOnlyBeside(IncidentTracker.Open death, Alert alert) {
        return AlertCode.VM_DISK_HANGS.is(alert.code())
                && alert.vms().stream().noneMatch(vm -> death.vms.contains(VmId.of(vm.vm())));
    }

    List<Alert> without(List<Alert> alerts) {
        return alerts.stream().filter(alert -> !folded.contains(alert)).toList();
    }

    /** Whether {@link AlertGroups} has made the alert of those of all hosts. */
    static boolean isOfCell(Alert alert) {
        return AlertCode.STORAGE_MAJORITY_LOST.is(alert.code()) && alert.host() == null;
    }

    /** Stands from the beginning of a stall, also while its alerts are folded or not raised yet. */
    Optional<Finding> finding(List<Alert> shown) {
        Harm harm = Harm.STORAGE_STALLED;
        Optional<Finding> raised = shown.stream()
                .filter(StorageStall::isOfCell)
                .findFirst()
                .map(one -> new Finding(harm.word(), harm.severity(), one.text(), one.nextStep(), null, one.vms()));
        if (raised.isPresent() || !stalls) {
            return raised;
        }
        String step = "Check the storage and the hosts' paths to it.";
        return Optional.of(
                cause == null
                        ? harm.found("No host reaches a majority of the quorum storages.", step)
                        : harm.found(
                                "Storage has stalled after " + cause.host + " failed.",
                                step + " If it runs on the hosts, it should recover by itself within a minute."));
    }

    /** Empty unless the storage stalls for this host's death. */
    String sentence(HostId host) {
        return stalls && cause != null && cause.host.equals(host)
                ? "Storage has stalled since then, as it does for a while if it runs on the hosts."
                : "";
    }
}
