package io.quorumfence.record;

import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import io.quorumfence.quorum.Quorum;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The members and storages that this host is configured with. It votes only on a cell record that agrees with them,
 * because hosts with different lists could decide different records.
 *
 * @param hosts whose blocks the workers read, by their place; it may list hosts that the cell has yet to take in
 */
record Seat(HostId self, List<HostId> hosts, Set<StorageId> storages) {
    Seat {
        hosts = List.copyOf(hosts);
        storages = Set.copyOf(storages);
    }

    /** Position in the member list; ballots of two hosts differ by it. */
    int index() {
        return hosts.indexOf(self);
    }

    int majority() {
        return Quorum.majority(storages.size());
    }

    /** Whether every member's block is read, at its own place: a vote that is not read would be decided past. */
    boolean covers(CellRecord record) {
        return record.leads(hosts);
    }

    /** Whether this host counts with the record's members and storages. */
    boolean fits(CellRecord record) {
        return StorageList.of(record).names(storages) && covers(record);
    }

    /** Whether the cell has changed to other storages than this host's. It learns such a record, and votes no more. */
    boolean isLeftBehindBy(CellRecord record) {
        StorageList list = StorageList.of(record);
        return !list.names(storages)
                && storages.stream().allMatch(list::hasUsed)
                && covers(record)
                && record.members().contains(self);
    }

    /** Two hosts with one index, or with different storages in mind, would decide past each other (rule 14). */
    Optional<String> whyUnfit(CellRecord record) {
        if (!fits(record)) {
            return Optional.of("The cell record (version " + record.version() + ") has storages "
                    + StorageList.of(record).current()
                    + " and members " + record.members() + ", but " + self + " is configured with storages "
                    + storages.stream().sorted().toList() + " and members " + hosts);
        }
        return record.members().contains(self)
                ? Optional.empty()
                : Optional.of("Host " + self + " is not in the cell yet, whose members are " + record.members());
    }
}
