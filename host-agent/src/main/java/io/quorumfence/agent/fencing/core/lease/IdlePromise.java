package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StartupFacts;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.host.StartBarriers;
import io.quorumfence.model.Terms;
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
    private enum Stage {
        NONE,
        STORING,
        KEPT,
        REVOKING
    }

    private Stage stage = Stage.NONE;
    private long leaseNs;
    private long retryNs = Timing.NEVER;

    static IdlePromise of(StartupFacts facts) {
        IdlePromise found = new IdlePromise();
        facts.barriers().stream()
                .filter(StartBarriers::isIdleMarker)
                .mapToLong(marker -> marker.value().getLeastSignificantBits())
                .min()
                .ifPresent(ns -> {
                    found.stage = Stage.KEPT;
                    found.leaseNs = ns;
                });
        return found;
    }

    /** The lower half of the marker's UUID is the length of the promised lease. */
    private VmId marker() {
        return new VmId(new UUID(StartBarriers.IDLE_MARKER, leaseNs));
    }

    /** Whether a sibling may rely on the promise. */
    boolean binds() {
        return stage == Stage.KEPT || stage == Stage.REVOKING;
    }

    /** The configured lease, or the promised one while that is shorter. */
    long limit(long configuredNs) {
        return binds() ? Math.min(configuredNs, leaseNs) : configuredNs;
    }

    static boolean isPublished(LeaseState s) {
        return s.idle.stage == Stage.KEPT
                && isWanted(s)
                && s.inventory.published().complete()
                && !s.inventory.listsProtected();
    }

    private static boolean isWanted(LeaseState s) {
        return s.context.asksForEachStart()
                && s.policy.canArm()
                && (!s.idle.binds() || s.idle.leaseNs == s.timing.selfNs());
    }

    static void progress(LeaseState s, long nowNs, Out out) {
        IdlePromise idle = s.idle;
        if (!s.local.isJoined()) {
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
    }

    void stored(boolean ok) {
        if (stage == Stage.STORING) {
            stage = ok ? Stage.KEPT : Stage.NONE;
        }
    }

    /** The claimer may be dead, and the host cannot withdraw a power intent. A new incarnation costs it nothing. */
    static boolean isClaimed(LeaseState s, long nowNs) {
        return s.local.isJoined() && !s.leaseLives(nowNs) && isPublished(s) && Beats.isHeld(s);
    }
}
