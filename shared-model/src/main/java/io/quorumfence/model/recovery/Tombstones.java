package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog.Change;
import io.quorumfence.model.recovery.Catalog.Changes;
import io.quorumfence.model.recovery.Catalog.Lifetimes;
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

/**
 * Keeps other replicas of a {@link Catalog} from bringing deleted VMs back, and forgets old deletions so that the
 * catalog does not grow for ever. A <i>tombstone</i> is what is left of a deleted VM. A <i>stamp</i> is a rising number
 * with which a host dates its changes. A VM's {@link Lifetime} names a host and a stamp. A replica that has had that
 * host's changes up to the stamp, but lacks the VM, thus knows without a tombstone that it was deleted. Not
 * thread-safe.
 */
public final class Tombstones {
    private static final int FORGOTTEN_AT_ONCE = 25_000;

    private final Catalog catalog;
    private final CatalogTable.Sequence sequence;
    /** For each host, the stamp up to which this replica has all of its changes. */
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

    void merge(Lifetimes theirs) {
        Optional.ofNullable(theirs.kept()).ifPresent(kept -> endUnlisted(kept, theirs.forgotten()));
        theirs.forgotten().forEach(this::forgetUpTo);
    }

    /** A dead host's last beat goes on naming a VM that is forgotten. */
    boolean isOver(Change change) {
        return catalog.knows(change.vm())
                ? Optional.ofNullable(catalog.rows(change.vm()).begun())
                        .filter(lifetime -> change.stamp() <= lifetime.after())
                        .isPresent()
                : change.stamp() <= forgotten(change.by());
    }

    /**
     * Merges the lifetimes in another replica's changes, and finds the VMs among them that were deleted, so that a
     * replica that lags cannot bring one back. Call it before their other rows are merged.
     *
     * @param takesTombstones whether to accept even tombstones that this replica has forgotten
     * @return the VMs whose rows must be left out, because they were deleted. Of one that the sender takes for living,
     *     this replica now has a tombstone, which its readers get
     */
    public Set<VmId> admit(Changes changes, boolean takesTombstones) {
        Set<VmId> over = new HashSet<>();
        for (VmRows theirs : VmRows.of(changes)) {
            VmId vm = theirs.vm();
            Lifetime lifetime = theirs.lifetime().orElseThrow();
            Lifetime mine = catalog.lifetime(vm).orElse(null);
            boolean hasHadIt = lifetime.isUpTo(forgotten(lifetime.by()))
                    && (mine == null || (has(vm) && mine.stamp() < lifetime.stamp()));
            if ((mine != null && lifetime.precedes(mine)) || (hasHadIt && theirs.isTombstone() && !takesTombstones)) {
                over.add(vm);
                continue;
            }
            if (mine != null && mine.precedes(lifetime)) {
                catalog.dropRows(vm);
            }
            if (hasHadIt && !theirs.isTombstone()) {
                over.add(vm);
                catalog.end(theirs);
            } else if (theirs.begun() != null) {
                catalog.merge(lifetime);
            }
        }
        return over;
    }

    /** The sender has had these VMs, and has them no longer. */
    private void endUnlisted(List<Lifetime> kept, List<Progress> upTo) {
        Map<HostId, Long> stamps = new HashMap<>();
        upTo.forEach(row -> stamps.put(row.host(), row.stamp()));
        Map<VmId, Long> listed = new HashMap<>();
        kept.forEach(lifetime -> listed.put(lifetime.vm(), lifetime.stamp()));
        for (VmId vm : List.copyOf(catalog.living())) {
            catalog.lifetime(vm)
                    .filter(lifetime -> listed.getOrDefault(vm, 0L) < lifetime.stamp())
                    .filter(lifetime -> lifetime.isUpTo(stamps.getOrDefault(lifetime.by(), 0L)))
                    .ifPresent(lifetime -> catalog.end(catalog.rows(vm)));
        }
    }

    /**
     * Forgets the oldest tombstones, or a cell that keeps creating and deleting VMs would fill its catalog with them.
     * It waits for no other replica, because one that still has such a VM learns of its end from the next
     * {@link Catalog#page}. A tombstone stays until the second call after its last change.
     *
     * @param kept how many tombstones stay. Up to a tenth more may, so that most calls have nothing to do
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
                        && catalog.lifetime(vm)
                                .filter(lifetime -> lifetime.stamp() <= catalog.reached(lifetime.by()))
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
                .filter(vm -> catalog.lifetime(vm)
                        .filter(lifetime -> lifetime.stamp() <= forgotten(lifetime.by()))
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

    /** The stamp up to which deleted VMs that the host has dated may be forgotten; see {@link Lifetimes#forgotten}. */
    public long forgotten(HostId host) {
        return forgotten.find(host).map(Progress::stamp).orElse(0L);
    }

    /** No forgotten VM has a later stamp. */
    public long forgottenUpTo() {
        return forgotten.since(0).stream().mapToLong(Progress::stamp).max().orElse(0);
    }

    /** Notes that the host's agent keeps a {@link Lifetime} for each VM, which older releases do not. */
    public void noteWritesLives(HostId host) {
        forgotten.merge(new Progress(host, 0));
    }

    /** Whether the host's agent is known to keep lifetimes. No agent forgets tombstones until all its peers do. */
    public boolean writesLives(HostId host) {
        return forgotten.find(host).isPresent();
    }
}
