package io.quorumfence.agent.fencing.core.permit;

import java.util.OptionalLong;

/** What the cell record does not show of a permit, above all whether a start under it may be under way. */
final class LocalPermit {
    /** Whether a start may be under way. */
    enum Stage {
        /** No caller has been allowed to start the VM. */
        PENDING,
        /** This process has granted and redeemed it in one change, and recovery has not asked to use it yet. */
        PREPARED,
        /** Recovery has been allowed to start the VM, and the hook may admit one start without a VM claim. */
        ORDERED,
        /** A caller may have been allowed to start the VM, perhaps by an earlier agent. The VM was not seen yet. */
        ALLOWED,
        /** The VM was seen running, or the allowed start is known to be over. */
        USED,
        /** Like {@link #USED}, although this agent allowed no start. */
        DROPPED
    }

    /** Whether the end of the permit is left to peers (rule 20). */
    enum Handover {
        NONE,
        /** Its marker is being written to tmpfs. */
        MARKING,
        MARKED
    }

    final long id;
    private Stage stage = Stage.PENDING;
    Handover handover = Handover.NONE;
    /** Its end is being decided in the record. */
    boolean ending;
    /** The first list in which a view of the VM counts, until it is there: an older one may show an older process. */
    OptionalLong firstList = OptionalLong.empty();
    /** Since when this agent has known it as a permit that nobody has come to use. */
    OptionalLong unusedSinceNs = OptionalLong.empty();
    /** Since when this agent has known it as a reservation for a migration. */
    OptionalLong reservedSinceNs = OptionalLong.empty();

    LocalPermit(long id) {
        this.id = id;
    }

    boolean wasAllowed() {
        return stage == Stage.ORDERED || stage == Stage.ALLOWED || stage == Stage.USED;
    }

    /** Whether the first complete list without the VM may end it. */
    boolean isSpent() {
        return stage == Stage.USED || stage == Stage.DROPPED;
    }

    boolean isAt(Stage wanted) {
        return stage == wanted;
    }

    void prepare() {
        if (stage == Stage.PENDING && !ending) {
            stage = Stage.PREPARED;
        }
    }

    /** Recovery's start is over. Any later one takes a claim. */
    void withdrawOrder() {
        if (stage == Stage.ORDERED) {
            stage = Stage.ALLOWED;
        }
    }

    /** A start may follow now. */
    void allow(long question) {
        stage = stage == Stage.PREPARED ? Stage.ORDERED : Stage.ALLOWED;
        firstList = OptionalLong.of(question);
    }

    void allowedEarlier() {
        stage = isSpent() ? Stage.USED : Stage.ALLOWED;
    }

    void spend() {
        stage = wasAllowed() ? Stage.USED : Stage.DROPPED;
    }

    /** A VM that was seen under this permit before is no sign of the start that follows now. */
    void redeemed() {
        stage = wasAllowed() ? Stage.ALLOWED : Stage.PENDING;
    }

    void ended() {
        stage = Stage.PENDING;
        ending = false;
    }

    /** Whether it says no more than a new object would. */
    boolean isBlank() {
        return stage == Stage.PENDING
                && handover == Handover.NONE
                && !ending
                && firstList.isEmpty()
                && unusedSinceNs.isEmpty()
                && reservedSinceNs.isEmpty();
    }
}
