package io.quorumfence.coordinator.core.cloudstack;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;

import io.quorumfence.coordinator.core.cloudstack.CloudCommand.Api;
import io.quorumfence.coordinator.core.cloudstack.CloudCommand.Call;
import io.quorumfence.coordinator.core.cloudstack.CloudCommand.Note;
import io.quorumfence.coordinator.core.cloudstack.CloudCommand.ReadVm;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Follows each VM that the hook refused, until it runs or its owner no longer wants it to. */
final class RefusedVms {
    /** CloudStack keeps the event of an owner's stop for at least a day. An older refusal could outlive it. */
    private static final long FOLLOWED_NS = HOURS.toNanos(24);

    private static final int AT_ONCE = 8;

    private record Refusal(HostId host, long atNs) {}

    private final Map<VmId, Refusal> newest = new TreeMap<>();
    /** Refusals up to this time need no start. */
    private final Map<VmId, Long> settledNs = new HashMap<>();
    /** When the reading began, for each VM that is being read or started. */
    private final Map<VmId, Long> underWay = new HashMap<>();

    private final Set<VmId> unreadable = new HashSet<>();
    private final Attempts attempts = new Attempts(MINUTES.toNanos(5));

    void refused(HostId host, VmId vm, long atNs) {
        newest.merge(vm, new Refusal(host, atNs), (known, seen) -> seen.atNs() > known.atNs() ? seen : known);
    }

    List<CloudCommand> dueReadings(long nowNs) {
        newest.values().removeIf(refusal -> nowNs - refusal.atNs() > FOLLOWED_NS);
        settledNs.keySet().retainAll(newest.keySet());
        unreadable.retainAll(newest.keySet());
        List<CloudCommand> readings = new ArrayList<>();
        newest.forEach((vm, refusal) -> {
            ReadVm read = new ReadVm(vm);
            boolean isOpen = refusal.atNs() > settledNs.getOrDefault(vm, Long.MIN_VALUE);
            if (isOpen && attempts.isDue(read, nowNs) && underWay.size() < AT_ONCE && !underWay.containsKey(vm)) {
                underWay.put(vm, nowNs);
                readings.add(read);
            }
        });
        return readings;
    }

    /** The start that the reading calls for, if any. The VM is null if CloudStack does not know it. */
    Optional<Call> read(VmId vm, @Nullable CloudVm cloud) {
        unreadable.remove(vm);
        Refusal refusal = newest.get(vm);
        if (refusal == null || (cloud != null && cloud.isChanging())) {
            return Optional.empty();
        }
        if (cloud == null || !cloud.isStoppedHa() || cloud.isStoppedByOwner()) {
            settle(vm);
            return Optional.empty();
        }
        String why = "CloudStack left the VM Stopped after the hook refused it";
        return Optional.of(new Call(Api.START, refusal.host(), vm, vm.toString(), 0, why));
    }

    /** A note for the first of several failures in a row. */
    List<CloudCommand> unread(VmId vm, String why) {
        Refusal refusal = newest.get(vm);
        return refusal != null && unreadable.add(vm)
                ? List.of(new Note(refusal.host(), vm, "no call: the refused VM cannot be read: " + why))
                : List.of();
    }

    void settle(VmId vm) {
        settledNs.put(vm, underWay.getOrDefault(vm, Long.MIN_VALUE));
        attempts.forget(new ReadVm(vm));
    }

    void ended(VmId vm, long nowNs) {
        underWay.remove(vm);
        attempts.ended(new ReadVm(vm), nowNs);
    }
}
