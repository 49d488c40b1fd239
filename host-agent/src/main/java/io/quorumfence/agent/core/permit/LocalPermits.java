package io.quorumfence.agent.core.permit;

import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The {@link LocalPermit} of each permit that concerns this agent. */
final class LocalPermits {
    private final PermitContext agent;
    private final Map<Long, LocalPermit> byId = new LinkedHashMap<>();
    /** The latched incarnation that this process or an earlier one found cleared, 0 if none. */
    long clearedCounter;

    LocalPermits(PermitContext agent) {
        this.agent = agent;
    }

    void copyFrom(LocalPermits other) {
        other.byId.forEach((id, permit) -> byId.put(id, permit.copy()));
        clearedCounter = other.clearedCounter;
    }

    LocalPermit of(long id) {
        return byId.computeIfAbsent(id, LocalPermit::new);
    }

    Collection<LocalPermit> all() {
        return byId.values();
    }

    private boolean is(long id, Predicate<LocalPermit> test) {
        LocalPermit permit = byId.get(id);
        return permit != null && test.test(permit);
    }

    boolean isSpent(long id) {
        return is(id, LocalPermit::isSpent);
    }

    boolean isAt(long id, LocalPermit.Stage stage) {
        return is(id, permit -> permit.isAt(stage));
    }

    /** The direct permits under which the hook may still admit a start. */
    Set<Long> unstarted() {
        return byId.values().stream()
                .filter(permit -> permit.isAt(LocalPermit.Stage.PREPARED) || permit.isAt(LocalPermit.Stage.ORDERED))
                .map(permit -> permit.id)
                .collect(Collectors.toSet());
    }

    boolean isEnding(long id) {
        return is(id, permit -> permit.ending);
    }

    boolean awaitsList(long id) {
        return is(id, permit -> permit.firstList.isPresent());
    }

    boolean isLeftToPeers(long id) {
        return is(id, permit -> permit.handover != LocalPermit.Handover.NONE);
    }

    /** Whether nothing starts under the permit any more, although this host's record may still show it open. */
    boolean isGivenUp(Permit permit) {
        return is(permit.id(), local -> local.handover == LocalPermit.Handover.MARKED);
    }

    /**
     * Redeemed by this life, and nobody was told that he may start the VM: it took too long, could not be kept, or its
     * agent had ended by then. A claim stands for a start or a VM, and ends by what is seen of that.
     */
    boolean isUntold(Permit permit) {
        return agent.local.life() != null
                && permit.isHeldBy(agent.self(), agent.local.life())
                && !permit.isClaim()
                && !is(permit.id(), LocalPermit::wasAllowed);
    }

    /** An earlier agent said yes only to what the record on tmpfs shows; where there is none, the cell's does. */
    void toldBefore(CellRecord record) {
        record.permits().stream()
                .filter(permit -> permit.stage() == PermitStage.REDEEMED
                        && permit.destination().equals(agent.self()))
                .forEach(permit -> of(permit.id()).allowedEarlier());
    }

    /** Submits the end of a permit, unless it is being ended. A redeemed one ends only if its VM is verified absent. */
    void end(long id, boolean verifiedAbsent, long nowNs) {
        if (!isEnding(id)) {
            of(id).ending = true;
            agent.replica.submit(
                    new RecordChange.EndPermit(id, verifiedAbsent), new PermitRequest.OwnEndWanted(id), nowNs);
        }
    }

    /** Forgets what says nothing, and permits that the record has dropped. */
    void prune() {
        Set<Long> open = agent.replica.ownPermits().stream().map(Permit::id).collect(Collectors.toSet());
        byId.values().removeIf(permit -> permit.isBlank() || (!open.contains(permit.id) && isDropped(permit)));
    }

    private boolean isDropped(LocalPermit permit) {
        return !permit.ending
                && permit.handover == LocalPermit.Handover.NONE
                && agent.record()
                        .filter(record -> permit.id < record.nextNumber()
                                && record.permit(permit.id).isEmpty())
                        .isPresent();
    }
}
