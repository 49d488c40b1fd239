package io.quorumfence.agent.hook;

import io.quorumfence.model.VmId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Counts this agent's answers to libvirt's hook, and keeps the newest refusals for the coordinator. Any thread. */
public final class HookAnswers {
    /** Enough for all VMs of a dead host: the coordinator has CloudStack start those that were refused. */
    private static final int KEPT = 200;

    private final Deque<Refusal> refusals = new ArrayDeque<>();
    private long allowed;
    private long refused;

    /** One start or arrival that was not allowed; in mode warn it went on all the same. */
    public record Refusal(VmId vm, String why, long atNs) {}

    /**
     * @param refusals the newest first
     */
    public record Sum(long allowed, long refused, List<Refusal> refusals) {}

    synchronized void allowed() {
        allowed++;
    }

    synchronized void refused(VmId vm, String why, long nowNs) {
        refused++;
        refusals.addFirst(new Refusal(vm, why, nowNs));
        if (refusals.size() > KEPT) {
            refusals.removeLast();
        }
    }

    public synchronized Sum sum() {
        return new Sum(allowed, refused, List.copyOf(refusals));
    }
}
