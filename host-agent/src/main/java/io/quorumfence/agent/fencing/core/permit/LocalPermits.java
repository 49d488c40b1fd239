package io.quorumfence.agent.fencing.core.permit;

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

/**
 * Tracks how far the start under each permit has come, which decides when the permit may end. The cell record shows
 * only that a permit is redeemed, and not whether a caller was told to start the VM, or the VM was seen running.
 */
final class LocalPermits {
    private final PermitContext agent;
    private final Map<Long, LocalPermit> byId = new LinkedHashMap<>();
    /** The ended incarnation of this boot that was found to have no VM or start left, 0 if none. */
    long clearedCounter;

    LocalPermits(PermitContext agent) {
        this.agent = agent;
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

    /** The permits that this host granted itself for recovery, and under which the hook may still admit a start. */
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
     * Whether this incarnation has redeemed the permit, but no caller was allowed to start the VM. The decision came
     * too late, was not stored, or outlived its agent. VM claims do not count: they end with their start or their VM.
     */
    boolean isUntold(Permit permit) {
        // Each step asks this of every VM here, so the cheap tests that most of them fail come first.
        return !is(permit.id(), LocalPermit::wasAllowed)
                && !permit.isClaim()
                && agent.local.incarnation() != null
                && permit.isHeldBy(agent.self(), agent.local.incarnation());
    }

    /**
     * Assumes that an earlier agent process allowed a start under each permit that this record shows redeemed here. An
     * agent stores the record on tmpfs before it allows a start, so pass that copy, or the cell's if there is none.
     */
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
