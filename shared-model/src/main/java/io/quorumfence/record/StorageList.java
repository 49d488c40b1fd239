package io.quorumfence.record;

import io.quorumfence.model.StorageId;
import io.quorumfence.quorum.Quorum;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The quorum storages that a record names, and those that it named before (rule 22). All of it is stored in the
 * record's one list of storages, with a doubled word before each further part. Earlier releases therefore read the
 * record, find that it names other storages than theirs, and say so.
 *
 * @param current where the next version is decided
 * @param change present in a <i>closed</i> record, the last one that the previous storages decide
 * @param retired ids that are never used again, because a host that was off may still mean the old storage by them
 */
public record StorageList(List<StorageId> current, Optional<Change> change, List<StorageId> retired) {
    private static final StorageId REPLACING = new StorageId("replacing");
    private static final StorageId RETIRED = new StorageId("retired");

    /**
     * A change under way.
     *
     * @param places a digest of where the new storages are, so that two commands cannot mean two places by one id
     */
    public record Change(List<StorageId> previous, StorageId places) {
        public Change {
            previous = List.copyOf(previous);
        }
    }

    public StorageList {
        current = List.copyOf(current);
        retired = List.copyOf(retired);
    }

    public static StorageList of(CellRecord record) {
        List<StorageId> all = record.storages();
        int retiredAt = partAt(all, RETIRED);
        List<StorageId> front = all.subList(0, retiredAt);
        int changeAt = partAt(front, REPLACING);
        return new StorageList(
                front.subList(0, changeAt),
                changeAt == retiredAt
                        ? Optional.empty()
                        : Optional.of(new Change(front.subList(changeAt + 3, retiredAt), front.get(changeAt + 2))),
                all.subList(Math.min(retiredAt + 2, all.size()), all.size()));
    }

    /** No storage is listed twice in a row, so the doubled word is unambiguous. */
    private static int partAt(List<StorageId> all, StorageId word) {
        int at = all.indexOf(word);
        return at >= 0 && at + 2 < all.size() && all.get(at + 1).equals(word) ? at : all.size();
    }

    /** Whether the record is the last one of its storages. */
    public static boolean isClosed(CellRecord record) {
        return partAt(record.storages(), REPLACING) < record.storages().size();
    }

    /** As the record stores it. */
    List<StorageId> stored() {
        List<StorageId> all = new ArrayList<>(current);
        change.ifPresent(begun -> {
            all.addAll(List.of(REPLACING, REPLACING, begun.places));
            all.addAll(begun.previous);
        });
        if (!retired.isEmpty()) {
            all.addAll(List.of(RETIRED, RETIRED));
            all.addAll(retired);
        }
        return all;
    }

    /** Whether these are the current storages, in any order. */
    public boolean names(Collection<StorageId> storages) {
        return storages.size() == current.size() && storages.containsAll(current);
    }

    /** Whether these storages are the current ones, and no change is under way. */
    public boolean isOpenOn(Collection<StorageId> storages) {
        return change.isEmpty() && names(storages);
    }

    /** The storages that a change under way has closed; none without one. */
    public List<StorageId> previous() {
        return change.map(Change::previous).orElse(List.of());
    }

    /** Whether a change under way has closed exactly these storages. */
    public boolean hasClosed(Collection<StorageId> storages) {
        return storages.size() == previous().size() && storages.containsAll(previous());
    }

    /** The storages that a change under way adds; none without one. */
    public List<StorageId> added() {
        return change.isEmpty() ? List.of() : without(current, previous());
    }

    /** Whether the cell uses or has used this id. */
    public boolean hasUsed(StorageId storage) {
        return current.contains(storage) || previous().contains(storage) || retired.contains(storage);
    }

    /** Why the cell cannot change from the current storages to these. */
    public Optional<String> whyNot(List<StorageId> next) {
        List<StorageId> added = without(next, current);
        if (Stream.concat(current.stream(), next.stream()).anyMatch(List.of(REPLACING, RETIRED)::contains)) {
            return Optional.of("the storage ids '" + REPLACING + "' and '" + RETIRED + "' are reserved");
        }
        if (added.isEmpty() || Set.copyOf(next).size() < next.size()) {
            return Optional.of("a change of storages must add at least one storage, and name none twice");
        }
        Optional<StorageId> reused = added.stream().filter(retired::contains).findFirst();
        if (reused.isPresent()) {
            return Optional.of("the cell had a storage " + reused.get() + " before; give the new one another id");
        }
        // The last beats are copied to the added storages only. A majority without one must hold them by itself.
        int majority = Quorum.majority(next.size());
        if (next.size() - added.size() >= majority && majority < Quorum.blocking(current.size())) {
            return Optional.of("a cell that shrinks from " + current.size() + " to " + next.size()
                    + " storages can keep at most " + (majority - 1) + " of them");
        }
        return Optional.empty();
    }

    StorageList closedFor(List<StorageId> next, StorageId places) {
        return new StorageList(next, Optional.of(new Change(current, places)), retired);
    }

    StorageList opened() {
        List<StorageId> all = new ArrayList<>(retired);
        all.addAll(without(previous(), current));
        return new StorageList(current, Optional.empty(), all);
    }

    private static List<StorageId> without(List<StorageId> all, List<StorageId> others) {
        return all.stream().filter(storage -> !others.contains(storage)).toList();
    }
}
