package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.event.JournalEvent;

/**
 * Arms the watchdog while this host has or starts a protected VM, or may power a peer off, and disarms it afterwards.
 * {@link Arming} explains the order of the stages.
 */
final class ArmingRules {
    private ArmingRules() {}

    static void progress(LeaseState s, ArmingDemand demand, long nowNs, Out out) {
        if (!s.local.isJoined() || !(s.policy.canArm() || s.arming.bounded())) {
            return;
        }
        boolean needed = s.policy.canArm() && isNeeded(s, demand);
        switch (s.arming.state) {
            case UNARMED -> {
                // An expiry that has passed already would at once end the lease for good.
                if (needed && s.leaseLives(nowNs) && s.policy.mayPromise(nowNs, out)) {
                    go(s, Arming.State.ARMING, why(s, demand), out);
                }
            }
            case ARMING -> {
                if (onStorages(s) || onNetwork(s)) {
                    s.arming.state = Arming.State.ARMED;
                }
            }
            case ARMED -> {
                if (!needed) {
                    String why = s.policy.canArm() ? "no protected VM is left" : s.policy.why(nowNs);
                    go(s, Arming.State.DISARMING, why, out);
                }
            }
            case DISARMING -> {
                if (needed) {
                    go(s, Arming.State.ARMING, why(s, demand), out);
                } else if (onStorages(s) && (onNetwork(s) || needsNoPeers(s, demand)) && !demand.powerFences()) {
                    // Rule 9, also for an operator who disarms: who may be switching a host off ends by its own keeper.
                    s.arming.state = Arming.State.UNARMED;
                    s.policy.unarmed(nowNs, out);
                }
            }
        }
    }

    /**
     * Every claimer reads a storage majority, so that is enough where no host majority may answer: on a disabled host
     * (rule 32), and on the last one to shut down, which has no VM and has to record its own end.
     */
    private static boolean needsNoPeers(LeaseState s, ArmingDemand demand) {
        return s.context.isDisabled() || (s.local.goesDown() && s.isAlone() && !isNeeded(s, demand));
    }

    private static String why(LeaseState s, ArmingDemand demand) {
        return s.inventory.vms().isEmpty() && demand.powerFences()
                ? "it is about to power off a peer"
                : "a protected VM runs or is starting here";
    }

    private static void go(LeaseState s, Arming.State next, String why, Out out) {
        s.arming.state = next;
        tell(s);
        out.event(new JournalEvent.ArmedChanged(next == Arming.State.ARMING, why));
    }

    /** The next beat and round carry the new terms at once; the keeper got its expiry in this very step. */
    static void tell(LeaseState s) {
        s.arming.termsVersion++;
        s.workers.beatNow();
        s.renewals.nextRoundNs = Timing.NEVER;
    }

    /** An incomplete list stands for any VM: it never disarms. */
    static boolean isNeeded(LeaseState s, ArmingDemand demand) {
        boolean unknown = !s.inventory.isComplete() && s.arming.bounded();
        boolean ofOwn = s.inventory.listsProtected() || s.inventory.isStartInFlight() || unknown || demand.startWaits();
        // The last writes of a VM that somebody killed end with this kernel, if with nothing else (decision 0193).
        ofOwn |= s.arming.bounded() && demand.holdsWrites();
        return ofOwn || hasRedeemed(s) || demand.powerFences();
    }

    private static boolean hasRedeemed(LeaseState s) {
        for (Permit permit : s.replica.ownPermits()) {
            if (permit.stage() == PermitStage.REDEEMED
                    && permit.destinationIncarnation().equals(s.local.requireIncarnation())
                    && !s.replica.spares(permit.vm())) {
                return true;
            }
        }
        return false;
    }

    /** Whether a host majority has acknowledged the present terms. */
    private static boolean onNetwork(LeaseState s) {
        return s.renewals.networkTermsVersion >= s.arming.termsVersion;
    }

    /** Whether a storage majority carries the present terms. */
    static boolean onStorages(LeaseState s) {
        return s.workers.carryTerms(s.arming.termsVersion);
    }
}
