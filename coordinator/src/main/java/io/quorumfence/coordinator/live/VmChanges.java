package io.quorumfence.coordinator.live;

import io.quorumfence.coordinator.core.condition.CellPicture;
import io.quorumfence.coordinator.core.recovery.Planner;
import io.quorumfence.coordinator.store.EventLog;
import io.quorumfence.coordinator.view.VmState;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Describes as events how the VMs of one cell go down, fail to start and come back. */
public final class VmChanges {
    private final Map<VmId, String> down = new HashMap<>();
    private final Map<VmId, String> restartingFrom = new HashMap<>();
    private final Set<VmId> troubled = new HashSet<>();
    private Map<VmId, List<VmFailure>> failures = Map.of();

    /** The first call reports the VMs that are down, and the failures that the catalog still holds. */
    public List<EventLog.Event> next(CellPicture picture, Optional<Planner> recovery) {
        List<EventLog.Event> events = new ArrayList<>();
        recovery.ifPresent(planner -> failures(planner.catalog(), events));
        picture.vms().forEach((id, vm) -> {
            // A cloud's VMs are down for a moment in every failover, and their verdicts tell that story.
            if (vm.state() == VmState.DOWN && !ApiRefusal.RECOVERY_OFF.is(vm.code())) {
                troubled.add(id);
                if (!vm.code().equals(down.put(id, vm.code()))) {
                    events.add(event("vm-down", id, new HostId(vm.host()), "It stays down. Reason: " + vm.reason()));
                }
            } else if (vm.state() == VmState.RESTARTING) {
                restartingFrom.put(id, vm.host());
                down.remove(id);
            } else if (vm.state() == VmState.RUNNING && !failures.containsKey(id)) {
                down.remove(id);
                // A restart on another host is told as a move.
                boolean isInPlace = vm.host().equals(restartingFrom.remove(id));
                if (troubled.remove(id) || isInPlace) {
                    events.add(event("vm-up", id, new HostId(vm.host()), "It runs again, on " + vm.host() + "."));
                }
            }
        });
        down.keySet().retainAll(picture.vms().keySet());
        restartingFrom.keySet().retainAll(picture.vms().keySet());
        troubled.retainAll(picture.vms().keySet());
        return events;
    }

    private void failures(Catalog catalog, List<EventLog.Event> events) {
        Map<VmId, List<VmFailure>> now = new HashMap<>();
        for (VmEntry entry : catalog.wanted()) {
            List<VmFailure> before = failures.getOrDefault(entry.vm(), List.of());
            for (VmFailure failure : entry.failures()) {
                now.put(entry.vm(), entry.failures());
                if (isNews(failure, before)) {
                    boolean migration = failure.kind() == VmFailure.Kind.MIGRATION;
                    events.add(event(
                            migration ? "migration-failed" : RecoveryRefusal.START_FAILED.code(),
                            entry.vm(),
                            entry.at().host(),
                            (migration ? "The migration to " : "The start on ") + failure.host() + " failed: "
                                    + Phrases.ended(failure.reason())));
                }
            }
        }
        failures = now;
    }

    /** A locked image is tried every few seconds for as long as it takes. */
    private static boolean isNews(VmFailure failure, List<VmFailure> before) {
        return failure.count() <= 2
                ? !before.contains(failure)
                : before.stream().noneMatch(old -> old.host().equals(failure.host()) && old.kind() == failure.kind());
    }

    private static EventLog.Event event(String kind, VmId vm, HostId host, String text) {
        return new EventLog.Event(kind, host, vm, text, List.of());
    }
}
