package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.VmId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Paces the restarts of VMs whose errors outlast an outage. A storage that has come back read-only looks like lost
 * locks, but no VM can start on it. So one VM goes first, and each VM that comes back lets two more go.
 */
final class RestartPace {
    /** A VM is back when it has run for so long. */
    private static final long SOUND_NS = 15 * Reads.SECOND;
    /** When no VM has needed a restart for so long, the next one belongs to another outage. */
    private static final long QUIET_NS = 600 * Reads.SECOND;

    /** The stopped VMs that are not back, and when each was last seen down or with errors. */
    private final Map<VmId, Long> downNs = new HashMap<>();

    private int cameBack;
    private long neededNs = Timing.NEVER;

    /** Call it at each tick in which only this rule could keep the VM from its restart. */
    Optional<String> whyNot(VmId vm, long nowNs) {
        if (nowNs - neededNs > QUIET_NS) {
            downNs.clear();
            cameBack = 0;
        }
        neededNs = nowNs;
        return downNs.containsKey(vm) || downNs.size() <= cameBack
                ? Optional.empty()
                : Optional.of("a VM that was stopped for such errors does not work again yet");
    }

    void stopped(VmId vm, long nowNs) {
        downNs.put(vm, nowNs);
    }

    void follow(Predicate<VmId> works, long nowNs) {
        int before = downNs.size();
        downNs.replaceAll((vm, lastNs) -> works.test(vm) ? lastNs : nowNs);
        downNs.values().removeIf(lastNs -> nowNs - lastNs >= SOUND_NS);
        cameBack += before - downNs.size();
    }
}
