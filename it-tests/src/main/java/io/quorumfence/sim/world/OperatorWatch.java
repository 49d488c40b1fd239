package io.quorumfence.sim.world;

import io.quorumfence.config.Rejoin;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;

/** What the oracle knows of operators: whom they have released, what they said, and where they were wrong. */
public final class OperatorWatch {
    private static final VmId EVERY_VM = new VmId(new UUID(0, 0));

    private final SimCell cell;
    private final Oracle oracle;
    /** Lives of which an operator said that the storm guard shall not stand in the way. */
    private final Set<Incarnation> overridden = new HashSet<>();
    /** Lives that were called dead by somebody who had not looked. */
    private final Set<Incarnation> mistaken = new HashSet<>();
    /** Incarnations that the operator confirms dead until they are proven. */
    private final Set<Incarnation> confirmed = new HashSet<>();

    /** Hosts that take no VM before their release. */
    private final Set<SimHost> waiting = new HashSet<>();

    private final Set<HostId> claimed = new HashSet<>();

    /** A mistake of theirs has come true: what follows is no promise. */
    public boolean excused;

    /** The longest hold that was ordered. No published hold is an excuse for longer. */
    long longestHoldNs;

    OperatorWatch(SimCell cell, Oracle oracle) {
        this.cell = cell;
        this.oracle = oracle;
    }

    /** The host's agent takes this in. What it then reports of an operator's request does not count. */
    void reaches(SimHost host, Observation observation) {
        if (observation instanceof RequestObservation.ConfirmDeadAsked asked && asked.overridesStorm()) {
            overridden.add(asked.life());
        } else if (observation instanceof RequestObservation.ReleaseAsked && awaitsRelease(host)) {
            waiting.remove(host);
        }
    }

    boolean passesStorm(Claim claim) {
        return overridden.contains(claim.incarnation());
    }

    void confirms(Incarnation incarnation) {
        confirmed.add(incarnation);
    }

    boolean isConfirmed(Incarnation incarnation) {
        return confirmed.contains(incarnation);
    }

    boolean isMistaken(SimHost host) {
        return mistaken.contains(host.tmpfs.incarnation);
    }

    /** Whether the host waits for its release, and has a reason: it has latched in this boot, or was claimed. */
    boolean awaitsRelease(SimHost host) {
        return host.config.rejoin() == Rejoin.OPERATOR
                && host.tmpfs.barriers.contains(EVERY_VM)
                && (host.tmpfs.latched > 0 || host.keeper.latched() > 0 || claimed.contains(host.id));
    }

    void claimed(HostId host) {
        claimed.add(host);
    }

    void holds(long forNs) {
        longestHoldNs = Math.max(longestHoldNs, forNs);
    }

    void errs(Incarnation incarnation) {
        mistaken.add(incarnation);
    }

    /**
     * Whether a proof rests on the word of somebody who was wrong: what follows is his (decision 0050). It may only
     * speak of a host that no witness sees.
     */
    boolean isMistake(Claim claim, SimHost host) {
        if (!mistaken.contains(claim.incarnation())) {
            return false;
        }
        if (host.powered) {
            oracle.judgeFence(cell.host(claim.claimer()), host, "an operator's word proves it absent");
        }
        excused = true;
        oracle.excuses.use(Limit.WRONG_CONFIRMATION, "proof of " + host.id);
        cell.time.stop();
        return true;
    }

    /** A new incarnation is in the record: was the one before it fenced? */
    void joined(SimHost host, HostEntry former, CellRecord now) {
        boolean fenced = now.claims().stream()
                .anyMatch(
                        claim -> claim.isProven() && !claim.isOwnWord() && claim.binds(host.id, former.incarnation()));
        if (fenced && host.config.rejoin() == Rejoin.OPERATOR) {
            waiting.add(host);
        } else {
            waiting.remove(host);
        }
    }

    void vmBegan(SimHost on, VmId vm) {
        if (waiting.contains(on)) {
            oracle.broken("QUARANTINE", vm + " starts on " + on.id + ", which was fenced and not released");
        }
    }
}
