package io.quorumfence.record;

import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Keeps this host from voting while its members or storages conflict with the newest record it has seen (rule 14). */
final class MembershipCheck {
    private final Seat seat;
    private @Nullable String obstacle;
    /** The newest version that the obstacle, or its absence, was judged on. */
    private long judgedVersion;
    /** The storages that this version adds, if it is a closed record. */
    private List<StorageId> added = List.of();
    /** The storages that have shown a picture. */
    private final Set<StorageId> answered = new HashSet<>();

    MembershipCheck(Seat seat) {
        this.seat = seat;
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

    /** The newest record of these blocks that has left this host's storages behind, if it is news (rule 22). */
    Optional<CellRecord> successor(Collection<Slot<BallotBlock>> blocks, long knownVersion) {
        CellRecord newest = null;
        for (Slot<BallotBlock> slot : blocks) {
            CellRecord record = slot.value().map(BallotBlock::decided).orElse(null);
            long best = newest == null ? knownVersion : newest.version();
            newest = record != null && record.version() > best && seat.isLeftBehindBy(record) ? record : newest;
        }
        return Optional.ofNullable(newest);
    }

    /** Rule 22: nothing counts before an added storage answers, which shows that the closed record is published. */
    boolean mayOpen(StorageId answering) {
        answered.add(answering);
        return added.isEmpty() || !Collections.disjoint(added, answered);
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
            added = StorageList.of(record).added();
        }
        return obstacle == null;
    }
}
