package io.quorumfence.agent.core;

import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import java.util.UUID;

/**
 * Lets siblings prove an empty host by time although its watchdog is not armed ({@link Terms#promisesIdleEnd}). The
 * enforcing hook keeps VMs from starting. What remains is that a restarted agent must not grant itself a fresh or a
 * longer lease. A marker among the start barriers on tmpfs tells it so: it is stored before the promise is published,
 * and removed after a storage majority shows terms without it (rule 4).
 */
final class IdlePromise {
    /** Upper half of the marker's UUID. The lower half is the length of the promised lease. */
    private static final long MARKER = 0x1d1e;

    private enum Stage {
        NONE,
        STORING,
        KEPT,
        REVOKING
    }

    private Stage stage = Stage.NONE;
    private long leaseNs;
    private long retryNs = Timing.NEVER;

    static IdlePromise of(BootFacts facts) {
        IdlePromise found = new IdlePromise();
        facts.barriers().stream()
                .filter(IdlePromise::isMarker)
                .mapToLong(marker -> marker.value().getLeastSignificantBits())
                .min()
                .ifPresent(ns -> {
                    found.stage = Stage.KEPT;
                    found.leaseNs = ns;
                });
        return found;
    }

    IdlePromise copy() {
        IdlePromise twin = new IdlePromise();
        twin.stage = stage;
        twin.leaseNs = leaseNs;
        twin.retryNs = retryNs;
        return twin;
    }

    static boolean isMarker(VmId barrier) {
        return barrier.value().getMostSignificantBits() == MARKER;
    }

    private VmId marker() {
        return new VmId(new UUID(MARKER, leaseNs));
    }

    /** Whether a sibling may rely on the promise. */
    boolean binds() {
        return stage == Stage.KEPT || stage == Stage.REVOKING;
    }

    /** The configured lease, or the promised one while that is shorter. */
    long limit(long configuredNs) {
        return binds() ? Math.min(configuredNs, leaseNs) : configuredNs;
    }

    static boolean isPublished(AgentState s) {
        return s.idle.stage == Stage.KEPT && isWanted(s) && s.vmList.complete() && !s.listsProtected();
    }

    private static boolean isWanted(AgentState s) {
        return LocalDesk.asksForEachStart(s) && s.canArm() && (!s.idle.binds() || s.idle.leaseNs == s.timing.selfNs());
    }

    static void progress(AgentState s, long nowNs, Out out) {
        IdlePromise idle = s.idle;
        if (!s.isJoined()) {
            return;
        }
        if (idle.stage == Stage.NONE && isWanted(s) && nowNs >= idle.retryNs) {
            idle.stage = Stage.STORING;
            idle.leaseNs = s.timing.selfNs();
            idle.retryNs = nowNs + s.timing.beatNs();
            out.command(new LocalCommand.StoreBarrier(idle.marker()));
        } else if (idle.stage == Stage.KEPT && !isWanted(s)) {
            idle.stage = Stage.REVOKING;
            ArmingRules.tell(s);
        } else if (idle.stage == Stage.REVOKING && ArmingRules.onStorages(s)) {
            idle.stage = Stage.NONE;
            out.command(new LocalCommand.LiftBarrier(idle.marker()));
        }
        // Without a lease it cannot withdraw a claim whose claimer has died. A new incarnation costs it nothing.
        if (!s.leaseLives(nowNs) && isPublished(s) && Rounds.isHeld(s)) {
            Latch.latch(s, nowNs, out, "it was claimed while its agent was stopped");
        }
    }

    void stored(boolean ok) {
        if (stage == Stage.STORING) {
            stage = ok ? Stage.KEPT : Stage.NONE;
        }
    }
}
