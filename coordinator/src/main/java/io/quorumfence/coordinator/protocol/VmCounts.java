package io.quorumfence.coordinator.protocol;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** How many VMs are in each {@link VmState}, for the summary of a cell or an incident. Stopped VMs are not counted. */
public record VmCounts(int running, int paused, int migrating, int unknown, int waiting, int restarting, int down) {
    public static VmCounts of(List<VmCondition> vms) {
        Map<VmState, Integer> counts = new EnumMap<>(VmState.class);
        vms.forEach(vm -> counts.merge(vm.state(), 1, Integer::sum));
        return new VmCounts(
                counts.getOrDefault(VmState.RUNNING, 0),
                counts.getOrDefault(VmState.PAUSED, 0),
                counts.getOrDefault(VmState.MIGRATING, 0),
                counts.getOrDefault(VmState.UNKNOWN, 0),
                counts.getOrDefault(VmState.WAITING, 0),
                counts.getOrDefault(VmState.RESTARTING, 0),
                counts.getOrDefault(VmState.DOWN, 0));
    }

    public int total() {
        return running + paused + migrating + unknown + waiting + restarting + down;
    }
}
