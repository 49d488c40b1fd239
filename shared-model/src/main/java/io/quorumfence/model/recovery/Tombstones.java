package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog.Change;
import io.quorumfence.model.recovery.Catalog.Changes;
import io.quorumfence.model.recovery.Catalog.Lives;
import io.quorumfence.model.recovery.Catalog.Progress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Forgets the deleted VMs of a {@link Catalog}, and keeps other replicas from bringing them back. Not thread-safe. */
public final class Tombstones {
    private static final int FORGOTTEN_AT_ONCE = 25_000;

    private final Catalog catalog;
    private final CatalogTable.Sequence sequence;
    private final CatalogTable<HostId, Progress> reached;
    private final CatalogTable<HostId, Progress> forgotten;
    private final Map<VmId, Long> deletedAt = new HashMap<>();
    private final Set<VmId> oldestDeleted = new TreeSet<>(
            Comparator.<VmId>comparingLong(vm -> deletedAt.getOrDefault(vm, 0L)).thenComparing(vm -> vm));
    private long forgotAt;
    private long lookedAt;

    Tombstones(
            Catalog catalog,
            CatalogTable.Sequence sequence,
            CatalogTable<HostId, Progress> reached,
            CatalogTable<HostId, Progress> forgotten) {
        this.catalog = catalog;
        this.sequence = sequence;
        this.reached = reached;
        this.forgotten = forgotten;
    }

    void add(VmRows rows) {
        deletedAt.put(rows.vm(), rows.stamp());
        oldestDeleted.add(rows.vm());
    }

    void remove(VmId vm) {
        oldestDeleted.remove(vm);
        deletedAt.remove(vm);
    }

    boolean has(VmId vm) {
        return deletedAt.containsKey(vm);
    }

    Set<VmId> all() {
        return oldestDeleted;
    }

    boolean hasForgottenSince(long seen) {
        return forgotAt > seen;
    }

    void merge(Lives theirs) {
        Optional.ofNullable(theirs.kept()).ifPresent(kept -> endUnlisted(kept, theirs.forgotten()));
        theirs.forgotten().forEach(this::forgetUpTo);
    }

    /** A dead host's last beat goes on naming a VM that is forgotten. */
    boolean isOver(Change change) {
        return catalog.knows(change.vm())
                ? Optional.ofNullable(catalog.rows(change.vm()).begun())
                        .filter(life -> change.stamp() <= life.after())
                        .isPresent()
                : change.stamp() <= forgotten(change.by());
    }

    /**
     * Takes the lives of the changes. Call it before their other rows are merged.
     *
     * @param takesTombstones even those that this replica has forgotten
     * @return the VMs whose rows must be left out, because they were deleted. Of one that the sender takes for living,
     *     this replica now has a tombstone, which its readers get
     */
    public Set<VmId> admit(Changes changes, boolean takesTombstones) {
        Set<VmId> over = new HashSet<>();
        for (VmRows theirs : VmRows.of(changes)) {
            VmId vm = theirs.vm();
            Life life = theirs.life().orElseThrow();
            Life mine = catalog.life(vm).orElse(null);
            boolean hasHadIt =
                    life.isUpTo(forgotten(life.by())) && (mine == null || (has(vm) && mine.stamp() < life.stamp()));
            if ((mine != null && life.precedes(mine)) || (hasHadIt && theirs.isTombstone() && !takesTombstones)) {
                over.add(vm);
                continue;
            }
            if (mine != null && mine.precedes(life)) {
                catalog.dropRows(vm);
            }
            if (hasHadIt && !theirs.isTombstone()) {
                over.add(vm);
                catalog.end(theirs);
            } else if (theirs.begun() != null) {
                catalog.merge(life);
            }
        }
        return over;
    }

    /** The sender has had these VMs, and has them no longer. */
    private void endUnlisted(List<Life> kept, List<Progress> upTo) {
        Map<HostId, Long> stamps = new HashMap<>();
        upTo.forEach(row -> stamps.put(row.host(), row.stamp()));
        Map<VmId, Long> listed = new HashMap<>();
        kept.forEach(life -> listed.put(life.vm(), life.stamp()));
        for (VmId vm : List.copyOf(catalog.living())) {
            catalog.life(vm)
                    .filter(life -> listed.getOrDefault(vm, 0L) < life.stamp())
                    .filter(life -> life.isUpTo(stamps.getOrDefault(life.by(), 0L)))
                    .ifPresent(life -> catalog.end(catalog.rows(vm)));
        }
    }

    /**
     * Forgets the oldest tombstones. It waits for no other replica, because one that still has such a VM learns of its
     * end from the next {@link Catalog#page}. A tombstone stays until the second call after its last change.
     *
     * @param kept how many stay. Up to a tenth more do, so that it seldom has work
     * @param isNeeded tombstones that stay however old they are
     */
    public void forget(int kept, Predicate<VmId> isNeeded) {
        int excess = deletedAt.size() > kept + kept / 10 ? deletedAt.size() - kept : 0;
        List<VmId> old = oldestDeleted.stream()
                .limit(Math.min(excess, FORGOTTEN_AT_ONCE))
                .filter(vm -> catalog.touchedAt(vm) <= lookedAt && !isNeeded.test(vm))
                .filter(vm -> catalog.latestChange(vm).stream()
                                .allMatch(
                                        change -> catalog.has(change) && change.stamp() <= catalog.reached(change.by()))
                        && catalog.life(vm)
                                .filter(life -> life.stamp() <= catalog.reached(life.by()))
                                .isPresent())
                .toList();
        long upTo = old.stream().mapToLong(vm -> catalog.rows(vm).stamp()).max().orElse(0);
        if (!old.isEmpty()) {
            reached.since(0).forEach(row -> forgetUpTo(new Progress(row.host(), Math.min(row.stamp(), upTo))));
            old.forEach(this::drop);
        }
        lookedAt = sequence.last();
    }

    void forgetAsOthers() {
        long upTo = forgottenUpTo();
        oldestDeleted.stream()
                .takeWhile(vm -> deletedAt.getOrDefault(vm, 0L) <= upTo)
                .limit(FORGOTTEN_AT_ONCE)
                .filter(vm -> catalog.life(vm)
                        .filter(life -> life.stamp() <= forgotten(life.by()))
                        .isPresent())
                .toList()
                .forEach(this::drop);
    }

    private void forgetUpTo(Progress row) {
        boolean isNews = row.stamp() > forgotten(row.host());
        forgotten.merge(row);
        forgotAt = isNews ? sequence.last() : forgotAt;
    }

    private void drop(VmId vm) {
        catalog.dropRows(vm);
        catalog.dropSettings(vm);
        forgotAt = sequence.next();
    }

    /** See {@link Lives#forgotten}. */
    public long forgotten(HostId host) {
        return forgotten.find(host).map(Progress::stamp).orElse(0L);
    }

    /** No forgotten VM has a later stamp. */
    public long forgottenUpTo() {
        return forgotten.since(0).stream().mapToLong(Progress::stamp).max().orElse(0);
    }

    public void noteWritesLives(HostId host) {
        forgotten.merge(new Progress(host, 0));
    }

    /** Whether some replica has seen the host's agent write lives. */
    public boolean writesLives(HostId host) {
        return forgotten.find(host).isPresent();
    }
}
