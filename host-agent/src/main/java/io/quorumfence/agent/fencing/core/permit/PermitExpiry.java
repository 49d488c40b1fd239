package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.command.LocalCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A permit that nobody came to use ends on its destination's clock. Peers end it if they suspect the destination, or if
 * it has no agent or no storage majority; a redemption meanwhile wins in the record. One that was redeemed too late
 * for its caller ends on the destination's clock too, because the caller may not come back.
 */
final class PermitExpiry {
    private final PermitContext agent;
    private final LocalPermits permits;
    private final Redemptions redemptions;

    PermitExpiry(PermitContext agent, LocalPermits permits, Redemptions redemptions) {
        this.agent = agent;
        this.permits = permits;
        this.redemptions = redemptions;
    }

    void progress(Set<HostId> storageless, long nowNs, Out out) {
        List<Permit> unused = unused(storageless);
        Set<Long> ids =
                unused.isEmpty() ? Set.of() : unused.stream().map(Permit::id).collect(Collectors.toSet());
        for (LocalPermit local : permits.all()) {
            if (local.unusedSinceNs.isPresent() && !ids.contains(local.id)) {
                local.unusedSinceNs = OptionalLong.empty();
            }
        }
        for (Permit permit : unused) {
            LocalPermit local = permits.of(permit.id());
            long since = local.unusedSinceNs.orElse(nowNs);
            local.unusedSinceNs = OptionalLong.of(since);
            boolean over = nowNs - since > permit.ttlMs() * Timing.MILLI + agent.workers.decisionDelayNs()
                    && agent.lease.lives(nowNs);
            if (over && permit.stage() == PermitStage.REDEEMED) {
                if (!local.isSpent()) {
                    local.spend();
                    out.command(new LocalCommand.ListVms(agent.nextId()));
                }
            } else if (over) {
                permits.end(permit.id(), false, nowNs);
            }
        }
    }

    /**
     * Ends other hosts' unredeemed permits for VMs that somebody has started here after this host reported them absent.
     * If the destination redeems its permit first, the record lets that stand.
     */
    void endUnfounded(long nowNs) {
        if (agent.inventory.vms().isEmpty()) {
            return;
        }
        for (Permit permit : agent.replica.permits()) {
            boolean unfounded = permit.stage() == PermitStage.GRANTED
                    && !permit.isMove()
                    && permit.lastHost().equals(agent.self())
                    && !permit.destination().equals(agent.self())
                    && agent.inventory.runs(permit.vm());
            if (unfounded && agent.lease.lives(nowNs)) {
                permits.end(permit.id(), false, nowNs);
            }
        }
    }

    /**
     * Ends the permit whose redemption was refused because its last host has rejoined. It can never be redeemed, and
     * would block its VM until it expires. It does not end earlier, so that the caller learns the cause.
     */
    void endVoid(PermitRequest refused, long nowNs) {
        if (refused instanceof PermitRequest.RedeemWanted wanted) {
            permits.end(wanted.permit(), false, nowNs);
        } else if (refused instanceof PermitRequest.StartWanted wanted) {
            agent.replica.ownPermits().stream()
                    .filter(permit -> permit.vm().equals(wanted.vm())
                            && permit.requestId().equals(wanted.claim()))
                    .forEach(permit -> permits.end(permit.id(), false, nowNs));
        }
    }

    private List<Permit> unused(Set<HostId> storageless) {
        List<Permit> found = List.of();
        for (Permit permit : agent.detector.suspects().isEmpty() && storageless.isEmpty()
                ? agent.replica.ownPermits()
                : agent.replica.permits()) {
            if (isUnused(permit)
                    || (permit.stage() == PermitStage.GRANTED && storageless.contains(permit.destination()))) {
                found = found.isEmpty() ? new ArrayList<>() : found;
                found.add(permit);
            }
        }
        return found;
    }

    private boolean isUnused(Permit permit) {
        return permit.stage() == PermitStage.GRANTED
                ? permit.destination().equals(agent.self()) || agent.detector.isSuspected(permit.destination())
                : permits.isUntold(permit) && !redemptions.isRedeemedAgain(permit);
    }
}
