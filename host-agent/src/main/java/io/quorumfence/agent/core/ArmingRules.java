package io.quorumfence.agent.core;

import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.quorum.Quorum;

/** Moves {@link Arming} along: keeper and publication in rule 4's order, terms out before a start (rule 12). */
final class ArmingRules {
    private ArmingRules() {}

    static void progress(AgentState s, long nowNs, Out out) {
        s.arming.longerHeld |= s.arming.longerTold && s.isJoined() && onStorages(s) && onNetwork(s);
        if (!s.isJoined() || !(s.canArm() || s.arming.bounded())) {
            return;
        }
        boolean needed = s.canArm() && isNeeded(s);
        switch (s.arming.state) {
            case UNARMED -> {
                if (needed && ReactionRules.mayPromise(s, nowNs, out)) {
                    go(s, Arming.State.ARMING, why(s), out);
                }
            }
            case ARMING -> {
                if (onStorages(s) || onNetwork(s)) {
                    s.arming.state = Arming.State.ARMED;
                }
            }
            case ARMED -> {
                if (!needed) {
                    String why = s.canArm() ? "no protected VM is left" : ReactionRules.why(s, nowNs);
                    go(s, Arming.State.DISARMING, why, out);
                }
            }
            case DISARMING -> {
                if (needed) {
                    go(s, Arming.State.ARMING, why(s), out);
                } else if (onStorages(s) && onNetwork(s) && !PowerIntents.bindThisHost(s)) {
                    // Rule 9, also for an operator who disarms: who may be switching a host off ends by its own keeper.
                    s.arming.state = Arming.State.UNARMED;
                    ReactionRules.unarmed(s, nowNs, out);
                }
            }
        }
    }

    private static String why(AgentState s) {
        return s.vms.isEmpty() && PowerIntents.bindThisHost(s)
                ? "it is about to switch a host off"
                : "a protected VM is here or on its way";
    }

    private static void go(AgentState s, Arming.State next, String why, Out out) {
        s.arming.state = next;
        tell(s);
        out.event(new JournalEvent.ArmedChanged(next == Arming.State.ARMING, why));
    }

    /** The next beat and round carry the new terms at once; the keeper got its expiry in this very step. */
    static void tell(AgentState s) {
        s.arming.termsVersion++;
        s.lanes.values().forEach(lane -> lane.nextBeatNs = Timing.NEVER);
        s.lease.nextRoundNs = Timing.NEVER;
    }

    /**
     * This process is about to end for its successor. Siblings shall wait for that one (rule 16), and where there is a
     * VM to lose it gets a longer lease to begin in (decision 0180).
     */
    static void leave(AgentState s) {
        s.reacting.leaving = true;
        s.arming.longerTold = s.isJoined() && isNeeded(s);
        tell(s);
    }

    /** An incomplete list stands for any VM: it never disarms. */
    static boolean isNeeded(AgentState s) {
        boolean unknown = !s.vmsComplete && s.arming.bounded();
        boolean ofOwn = s.listsProtected() || s.vmsInFlight || unknown || isWanted(s);
        // The last writes of a VM that somebody killed end with this kernel, if with nothing else (decision 0193).
        ofOwn |= s.arming.bounded() && LastWrites.areHeld(s);
        return ofOwn || hasRedeemed(s) || PowerIntents.bindThisHost(s);
    }

    private static boolean isWanted(AgentState s) {
        if (!s.permits.redeems.isEmpty()) {
            return true;
        }
        for (PermitWork.StartWait start : s.permits.starts.values()) {
            if (!s.spares(start.vm())) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasRedeemed(AgentState s) {
        for (Permit permit : s.ownPermits()) {
            if (permit.stage() == PermitStage.REDEEMED
                    && permit.destinationIncarnation().equals(s.requireLife())
                    && !s.spares(permit.vm())) {
                return true;
            }
        }
        return false;
    }

    /** Whether a storage majority carries the present terms. */
    static boolean onStorages(AgentState s) {
        long version = s.arming.termsVersion;
        int lanes = 0;
        for (Lane lane : s.lanes.values()) {
            lanes += lane.okTermsVersion >= version ? 1 : 0;
        }
        return lanes >= Quorum.majority(s.lanes.size());
    }

    /** Whether a host majority has acknowledged the present terms. */
    private static boolean onNetwork(AgentState s) {
        return s.lease.networkTermsVersion >= s.arming.termsVersion;
    }
}
