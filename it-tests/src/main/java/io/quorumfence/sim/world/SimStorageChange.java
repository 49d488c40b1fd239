package io.quorumfence.sim.world;

import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.StorageId;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.StorageList;
import io.quorumfence.record.StorageSeal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The steps of {@code qf cell apply} for a change of storages, as a host's tools take them (rule 22). It keeps no state
 * but its target, so any step can be repeated. The added storages are spare ones of the cell.
 */
public record SimStorageChange(SimCell cell, List<StorageId> next) {
    /** Between the read of the mail and that of the beats. */
    private static final long READ_MS = 2;

    public SimStorageChange {
        next = List.copyOf(next);
    }

    /** Whether a record on this host's tmpfs names the next storages. */
    public boolean isKnownTo(SimHost host) {
        CellRecord known = host.tmpfs.record;
        return host.up && known != null && StorageList.of(known).names(next);
    }

    public boolean isFilled() {
        return among(next).stream().allMatch(storage -> storage.isReady);
    }

    /** One attempt to make the next added storage ready; false while the old ones are not sealed. */
    public boolean fillOne(SimHost by) {
        CellRecord closed = by.tmpfs.record;
        if (closed == null || !isKnownTo(by) || !StorageList.of(closed).hasClosed(by.configured.storageIds())) {
            return false;
        }
        List<SimStorage> old = readable(by, by.configured.storageIds());
        List<SimStorage.Image> before = old.stream().map(SimStorage::image).toList();
        cell.run(READ_MS);
        List<StorageSeal.Reading> readings = new ArrayList<>();
        for (SimStorage storage : old) {
            List<MailEntry> mail = before.get(readings.size()).mail().values().stream()
                    .flatMap(slot -> slot.value().stream())
                    .toList();
            List<Beat> beats = closed.members().stream()
                    .flatMap(host -> storage.beat(host).stream())
                    .toList();
            readings.add(new StorageSeal.Reading(storage.id, newest(storage).version(), mail, beats));
        }
        Optional<Map<HostId, Beat>> last = StorageSeal.lastBeats(closed, by.id, readings);
        Optional<SimStorage> added =
                among(next).stream().filter(storage -> !storage.isReady).findFirst();
        if (last.isEmpty() || added.isEmpty() || !by.up) {
            return false;
        }
        added.get().fill(closed, last.get());
        return true;
    }

    /** The record that the host's tools find on a majority of the next storages, if it names them. */
    public Optional<CellRecord> foundBy(SimHost host) {
        List<SimStorage> readable = readable(host, next);
        return readable.stream()
                .map(this::newest)
                .max(Comparator.comparingLong(CellRecord::version))
                .filter(record -> StorageList.of(record).names(next))
                .filter(record -> readable.size() >= Quorum.majority(next.size()));
    }

    public boolean isUsedBy(SimHost host) {
        return host.configured.storageIds().equals(next);
    }

    /** Its agent.yaml gets the next storages, and the agent restarts. */
    public void configure(SimHost host) {
        host.note("is told of storages " + next);
        host.restartWith(ConfigChange.on(host.configured, next), 300 * SimCell.MILLI);
    }

    private List<SimStorage> among(List<StorageId> ids) {
        return cell.storages().stream().filter(one -> ids.contains(one.id)).toList();
    }

    private List<SimStorage> readable(SimHost by, List<StorageId> ids) {
        return among(ids).stream()
                .filter(one -> one.isReady && !one.saysOld() && cell.faults.isPathWell(by.index, one.index))
                .toList();
    }

    private CellRecord newest(SimStorage storage) {
        return cell.hosts().stream()
                .map(host -> storage.ballot(host.id).decided())
                .max(Comparator.comparingLong(CellRecord::version))
                .orElseThrow();
    }
}
