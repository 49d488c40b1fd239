package io.quorumfence.record;

import io.quorumfence.model.Slot;
import java.util.Collection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Whether this host is configured with the members and storages of the newest record that it has seen (rule 14). */
final class MembershipCheck {
    private final Seat seat;
    private @Nullable String obstacle;
    /** The newest version that the obstacle, or its absence, was judged on. */
    private long judgedVersion;

    MembershipCheck(Seat seat) {
        this.seat = seat;
    }

    MembershipCheck(MembershipCheck from) {
        seat = from.seat;
        obstacle = from.obstacle;
        judgedVersion = from.judgedVersion;
    }

    Optional<String> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    /** A host with an outdated member list never gets a whole picture, and still has to report why. */
    void noteUnknownMembers(Collection<Slot<BallotBlock>> blocks) {
        for (Slot<BallotBlock> slot : blocks) {
            slot.value()
                    .map(BallotBlock::decided)
                    .filter(record -> record.version() > judgedVersion && !seat.covers(record))
                    .ifPresent(this::judge);
        }
    }

    /** A candidate may have been chosen: if it takes in a host whose votes are not read here, nothing counts. */
    boolean fits(Picture picture) {
        boolean fits = judge(picture.newest());
        for (BallotBlock block : picture.all()) {
            fits &= block.candidate().isEmpty() || seat.covers(block.candidate().get());
        }
        return fits;
    }

    /** An older record on another storage does not bring this register back into the vote; a newer one may. */
    boolean judge(CellRecord record) {
        if (record.version() > judgedVersion) {
            judgedVersion = record.version();
            obstacle = seat.whyUnfit(record).orElse(null);
        }
        return obstacle == null;
    }
}
