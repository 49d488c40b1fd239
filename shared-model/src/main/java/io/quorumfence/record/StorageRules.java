package io.quorumfence.record;

import io.quorumfence.model.Claim;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.record.ChangeResult.Already;
import io.quorumfence.record.ChangeResult.Applied;
import io.quorumfence.record.ChangeResult.Rejected;
import java.util.Optional;

/**
 * Changes a cell's quorum storages in two versions of the cell record (rule 22). The first closes the old storages and
 * names the new ones. The second opens the new ones.
 *
 * <p>A majority of the old storages need not overlap a majority of the new ones, so the two sets must never decide
 * different records. They cannot, because a closed record has only one successor, which every host computes alike.
 */
final class StorageRules {
    private StorageRules() {}

    static ChangeResult close(RecordChange.CloseStorages wish, CellRecord record) {
        StorageList list = StorageList.of(record);
        if (list.names(wish.next())
                && list.change().stream().allMatch(begun -> begun.places().equals(wish.places()))) {
            return new Already();
        }
        if (list.change().isPresent()) {
            return new Rejected(
                    CellRefusal.STORAGES_CHANGING,
                    "another change, from storages " + list.previous() + " to " + list.current()
                            + ", has begun; finish it with the cell file that began it");
        }
        Optional<String> unfit = list.whyNot(wish.next());
        if (unfit.isPresent()) {
            return new Rejected(CellRefusal.STORAGES_INVALID, unfit.get());
        }
        // Its claimer would go on by mail and beats on storages that the suspect has left.
        Optional<Claim> open = record.claims().stream().filter(Claim::isOpen).findFirst();
        if (open.isPresent()) {
            HostId suspect = open.get().suspect();
            return new Rejected(
                    CellRefusal.FENCE_UNDER_WAY,
                    "a fence claim on host " + suspect + " is open; wait for its end or, if the host is off, run"
                            + " qf host confirm-dead " + suspect + " --why TEXT");
        }
        // The number is the token of the seals, which no claim may have.
        return new Applied(next(record, list.closedFor(wish.next(), wish.places()), record.nextNumber() + 1));
    }

    /** The only successor of a closed record. */
    static CellRecord opened(CellRecord closed) {
        return next(closed, StorageList.of(closed).opened(), closed.nextNumber());
    }

    private static CellRecord next(CellRecord from, StorageList storages, long nextNumber) {
        return new CellRecord(
                from.cell(),
                from.version() + 1,
                from.membership(),
                from.members(),
                storages.stored(),
                from.goneHistory(),
                from.hosts(),
                from.claims(),
                from.permits(),
                nextNumber,
                from.exemptions(),
                from.retired());
    }
}
