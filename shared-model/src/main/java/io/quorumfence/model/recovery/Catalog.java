package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One replica of the cell's VMs, policies and drained hosts. Replicas that have merged the same changes are equal, in
 * whatever order the changes came, but for the tombstones of deleted VMs, of which each forgets the older ones. Nothing
 * that a scan, a poll or a plan calls walks the tombstones. Not thread-safe.
 */
public final class Catalog {
    /** The most VMs, policies or origins in a {@link #page}, beside the running VMs that the first one adds. */
    public static final int PAGE_ROWS = 500;

    private static final VmId NO_VM = new VmId(new UUID(0, 0));

    private final CatalogTable.Sequence sequence = new CatalogTable.Sequence();
    private final CatalogTable<VmId, VmEntry> vms = new CatalogTable<>(sequence, VmEntry::vm, VmEntry.ORDER);
    private final CatalogTable<VmId, Policy> policies =
            new CatalogTable<>(sequence, Policy::vm, (Policy one, Policy other) -> one.merged(other));
    private final CatalogTable<HostId, Drain> drains =
            new CatalogTable<>(sequence, Drain::host, Comparator.comparingLong(Drain::revision));
    private final CatalogTable<VmId, VmOrigin> origins = new CatalogTable<>(sequence, VmOrigin::vm, VmOrigin.ORDER);
    private final CatalogTable<VmId, Change> announced = new CatalogTable<>(
            sequence,
            Change::vm,
            Comparator.comparingLong(Change::run)
                    .thenComparingLong(Change::edit)
                    .thenComparing(Change::reruns));
    private final CatalogTable<HostId, Progress> reached = progress();
    private final CatalogTable<HostId, Progress> omitted = progress();
    private final CatalogTable<HostId, Spread> spread =
            new CatalogTable<>(sequence, Spread::host, (Spread one, Spread other) -> one.merged(other));
    private final PoliciesInForce inForce = new PoliciesInForce(policies::find);
    private final CatalogTable<VmId, StoredVm> stored =
            new CatalogTable<>(sequence, StoredVm::vm, (StoredVm one, StoredVm other) -> one.merged(other));
    private final CatalogTable<VmId, Lifetime> lives =
            new CatalogTable<>(sequence, Lifetime::vm, (Lifetime one, Lifetime other) -> one.merged(other));
    private final CatalogTable<HostId, Progress> forgotten = progress();
    private final Tombstones tombstones = new Tombstones(this, sequence, reached, forgotten);

    /** Each VM, under the sequence of the last change of its {@link VmRows}. */
    private final CatalogTable<VmId, VmId> touched =
            new CatalogTable<>(sequence, vm -> vm, (VmId one, VmId other) -> one);

    private final Set<VmId> living = new TreeSet<>();
    private final Set<VmId> withCopies = new TreeSet<>();
    private final Map<HostId, NavigableSet<Change>> changesByHost = new HashMap<>();
    private final Consumer<VmId> ended;
    private List<InventoryCalls.Answer> answers = List.of();
    private List<VmEntry> starts = List.of();
    private List<VmEntry> wanted = List.of();
    private long wantedAt;
    private @Nullable DiskUsers diskUsers;
    private @Nullable Dependencies dependencies;
    private long dependenciesSequence;

    public Catalog() {
        this(vm -> {});
    }

    /** @param ended hears of each VM whose rows this replica drops, or turns into a tombstone by itself */
    public Catalog(Consumer<VmId> ended) {
        this.ended = ended;
    }

    /**
     * An operator's policy for a VM. Older agents and coordinators pass it on, and edit it, without the fields that
     * they do not know. Those fields therefore have a revision of their own.
     *
     * @param newerRevision null if no such field has been set, as far as the sender knows
     */
    public record Policy(
            VmId vm,
            long revision,
            VmPolicy policy,
            @Nullable Long newerRevision,
            UnknownFields unknown) {
        private static final Comparator<Policy> OLDER = Comparator.comparingLong(Policy::revision)
                .thenComparing(set -> set.policy.olderFields().toString());
        private static final Comparator<Policy> NEWER = Comparator.comparing(
                        Policy::newerRevision, Comparator.nullsFirst(Comparator.<Long>naturalOrder()))
                .thenComparing(set -> set.policy.newerFields().toString());
        private static final Comparator<Policy> UNKNOWN =
                Comparator.comparingLong(Policy::revision).thenComparing(Policy::unknown, RowOrder.BY_CONTENT);

        public Policy {
            if (newerRevision == null && !policy.newerFields().equals(VmPolicy.UNSET)) {
                newerRevision = revision;
            }
        }

        public Policy(VmId vm, long revision, VmPolicy policy, @Nullable Long newerRevision) {
            this(vm, revision, policy, newerRevision, UnknownFields.NONE);
        }

        public Policy(VmId vm, long revision, VmPolicy policy) {
            this(vm, revision, policy, null);
        }

        /** The edit that replaces this one. */
        public Policy replacedBy(VmPolicy next, long nextRevision) {
            return new Policy(vm, nextRevision, next, newerRevision == null ? null : nextRevision, unknown);
        }

        private Policy merged(Policy other) {
            Policy older = OLDER.compare(this, other) >= 0 ? this : other;
            Policy newer = NEWER.compare(this, other) >= 0 ? this : other;
            return new Policy(
                    vm,
                    older.revision,
                    older.policy.olderFields().over(newer.policy.newerFields()),
                    newer.newerRevision,
                    UNKNOWN.compare(this, other) >= 0 ? unknown : other.unknown);
        }
    }

    /** An operator's latest drain or resume of a host. */
    public record Drain(HostId host, long revision, boolean drained, String by, String why, UnknownFields unknown) {
        public Drain(HostId host, long revision, boolean drained, String by, String why) {
            this(host, revision, drained, by, why, UnknownFields.NONE);
        }
    }

    /**
     * The newest version of a VM's entry that is known to exist, which this replica may lack.
     *
     * @param rerun true if it describes the same machine as an entry that every member has; else null
     */
    public record Change(
            VmId vm,
            long run,
            long edit,
            HostId by,
            @Nullable Boolean rerun) {
        public Change(VmId vm, long run, long edit, HostId by) {
            this(vm, run, edit, by, null);
        }

        public boolean reruns() {
            return Boolean.TRUE.equals(rerun);
        }

        public long stamp() {
            return Math.max(run, edit);
        }

        /** An agent before 0.6 reads a beat's settled stamp as a change of the nil UUID, and passes it on. */
        private boolean namesVm() {
            return edit >= 0 || !vm.equals(NO_VM);
        }
    }

    /** A point in the changes that one host has made. */
    public record Progress(HostId host, long stamp) {}

    /**
     * How far the changes of one host have come, as stamps.
     *
     * @param toSome another host has them up to here
     * @param toAll every member has them up to here
     * @param rerunUpTo its beats spoke of reruns up to here, without naming their VMs
     */
    public record Spread(HostId host, long toSome, long toAll, long rerunUpTo) {
        private Spread merged(Spread other) {
            return new Spread(
                    host,
                    Math.max(toSome, other.toSome),
                    Math.max(toAll, other.toAll),
                    Math.max(rerunUpTo, other.rerunUpTo));
        }
    }

    /**
     * What tells a replica whether it is behind.
     *
     * @param reached the replica has all changes of these hosts up to here
     * @param omitted the beats of these hosts spoke of changes up to here without naming their VMs
     * @param spread null where the sender has nothing to say of it
     * @param lives null in the files and feeds of releases before 0.6
     * @param more true in each {@link #page} but the last; else null
     */
    public record Sync(
            List<Change> announced,
            List<Progress> reached,
            List<Progress> omitted,
            @Nullable List<Spread> spread,
            @Nullable Lifetimes lives,
            @Nullable Boolean more) {
        public Sync(
                List<Change> announced, List<Progress> reached, List<Progress> omitted, @Nullable List<Spread> spread) {
            this(announced, reached, omitted, spread, null, null);
        }

        public Sync(List<Change> announced, List<Progress> reached, List<Progress> omitted) {
            this(announced, reached, omitted, null);
        }

        public Sync {
            announced = announced.stream().filter(Change::namesVm).toList();
            reached = List.copyOf(reached);
            omitted = List.copyOf(omitted);
        }

        public List<Lifetime> begun() {
            return lives == null ? List.of() : lives.begun();
        }

        /** What a host's beat says. */
        public static Sync of(HostId host, BeatMarks marks) {
            return new Sync(
                    marks.newest().stream()
                            .map(mark -> new Change(mark.vm(), mark.run(), mark.edit(), host))
                            .toList(),
                    List.of(),
                    marks.omitted() <= 0 ? List.of() : List.of(new Progress(host, marks.omitted())),
                    marks.rerunUpTo() == 0 ? List.of() : List.of(new Spread(host, 0, 0, marks.rerunUpTo())));
        }
    }

    /**
     * What lets a replica do without tombstones.
     *
     * @param begun of the VMs whose rows come with it
     * @param forgotten the replica has had every lifetime that these hosts began up to here, and may have forgotten
     *     some. A row also says that its host's agent knows of lifetimes
     * @param kept all VMs that the replica has; null unless it has forgotten some since the reader last asked
     */
    public record Lifetimes(
            List<Lifetime> begun,
            List<Progress> forgotten,
            @Nullable List<Lifetime> kept) {}

    /** Some changes, and the position from which the next ones follow. That is negative while more are waiting. */
    public record Page(Changes changes, long next) {}

    /**
     * Some entries of a catalog.
     *
     * @param starts all {@link Catalog#announce announced} starts of the sender's own host
     */
    public record Changes(
            List<VmEntry> vms,
            List<Policy> policies,
            List<Drain> drains,
            @Nullable Sync sync,
            @Nullable List<VmEntry> starts,
            @Nullable List<VmOrigin> origins,
            InventoryCalls.@Nullable Changes inventory) {
        public Changes(
                List<VmEntry> vms,
                List<Policy> policies,
                List<Drain> drains,
                @Nullable Sync sync,
                @Nullable List<VmEntry> starts,
                @Nullable List<VmOrigin> origins) {
            this(vms, policies, drains, sync, starts, origins, null);
        }

        /** Whether the reader lacks changes of the sender until it has read further pages. */
        public boolean isPartial() {
            return sync != null && Boolean.TRUE.equals(sync.more());
        }

        public List<StoredVm> storedVms() {
            return inventory == null ? List.of() : inventory.vms();
        }

        public Changes(
                List<VmEntry> vms,
                List<Policy> policies,
                List<Drain> drains,
                @Nullable Sync sync,
                @Nullable List<VmEntry> starts) {
            this(vms, policies, drains, sync, starts, null);
        }

        public Changes(List<VmEntry> vms, List<Policy> policies, List<Drain> drains, @Nullable Sync sync) {
            this(vms, policies, drains, sync, null);
        }

        public Changes(List<VmEntry> vms, List<Policy> policies, List<Drain> drains) {
            this(vms, policies, drains, null);
        }

        public Changes {
            vms = List.copyOf(vms);
            policies = List.copyOf(policies);
            drains = List.copyOf(drains);
        }
    }

    /** Counts the changes of this replica. */
    public long sequence() {
        return sequence.last();
    }

    public Changes since(long seen) {
        return new Changes(
                vms.since(seen),
                policies.since(seen),
                drains.since(seen),
                new Sync(
                        announced.since(seen),
                        reached.since(seen),
                        omitted.since(seen),
                        spread.since(seen),
                        new Lifetimes(lives.since(seen), forgotten.since(seen), null),
                        null),
                starts,
                origins.since(seen),
                new InventoryCalls.Changes(stored.since(seen), answers));
    }

    /**
     * The next changes for a reader, each VM with all its rows. Only the last page says how far the reader has come.
     * The running VMs do not wait for their turn.
     *
     * @param position 0, or {@link Page#next}
     */
    public Page page(long position) {
        long seen = Math.abs(position);
        long end = Math.min(touched.pageEnd(seen), Math.min(policies.pageEnd(seen), origins.pageEnd(seen)));
        boolean isLast = end == sequence.last();
        Set<VmId> ids = new TreeSet<>(touched.between(seen, end));
        if (position == 0) {
            wanted().stream().limit(PAGE_ROWS).forEach(entry -> ids.add(entry.vm()));
        }
        long told = Math.max(0, position);
        List<Lifetime> kept = isLast && tombstones.hasForgottenSince(told)
                ? touched.since(0).stream()
                        .flatMap(vm -> lifetime(vm).stream())
                        .map(lifetime -> new Lifetime(lifetime.vm(), lifetime.by(), lifetime.stamp(), 0))
                        .toList()
                : null;
        Sync sync = new Sync(
                announced.of(ids),
                isLast ? reached.since(told) : List.of(),
                omitted.since(seen),
                spread.since(seen),
                new Lifetimes(lives.of(ids), isLast ? forgotten.since(kept == null ? told : 0) : List.of(), kept),
                isLast ? null : true);
        Changes changes = new Changes(
                vms.of(ids),
                policies.between(seen, end),
                drains.since(seen),
                sync,
                starts,
                origins.between(seen, end),
                new InventoryCalls.Changes(stored.of(ids), answers));
        return new Page(changes, isLast ? end : -end);
    }

    /** Tells this replica's readers of its host's starts; refused ones are STOPPED. They are not merged or stored. */
    public void announce(List<VmEntry> starting) {
        if (!starts.equals(starting)) {
            starts = List.copyOf(starting);
            sequence.next();
        }
    }

    /** Wakes this replica's readers for news that is kept elsewhere, and returns the sequence of that news. */
    public long advance() {
        return sequence.next();
    }

    /** Tells this replica's readers how the inquiries on its host stand. */
    public void answer(List<InventoryCalls.Answer> now) {
        if (!answers.equals(now)) {
            answers = List.copyOf(now);
            sequence.next();
        }
    }

    public void merge(Changes changes) {
        Set<VmId> over = tombstones.admit(changes, false);
        changes.storedVms().stream().filter(row -> !over.contains(row.vm())).forEach(this::merge);
        changes.vms().stream().filter(entry -> !over.contains(entry.vm())).forEach(this::merge);
        mergeSettings(changes, over);
        Optional.ofNullable(changes.sync()).ifPresent(this::merge);
    }

    /** Takes the policies, drains and origins, except of the forgotten VMs that {@link Tombstones#admit} names. */
    public void mergeSettings(Changes changes, Set<VmId> over) {
        Set<VmId> gone = over.stream()
                .filter(vm -> !knows(vm))
                .flatMap(vm -> changes.policies().isEmpty() ? Stream.of(vm) : PoliciesInForce.allRowIds(vm).stream())
                .collect(Collectors.toSet());
        changes.policies().stream().filter(row -> !gone.contains(row.vm())).forEach(policies::merge);
        changes.drains().forEach(drains::merge);
        Stream.ofNullable(changes.origins())
                .flatMap(List::stream)
                .filter(row -> !gone.contains(row.vm()))
                .forEach(this::merge);
    }

    private void merge(VmOrigin origin) {
        origins.merge(origin);
        if (!isDeleted(origin.vm())) {
            living.add(origin.vm());
        }
    }

    public void merge(Sync sync) {
        sync.announced().stream().filter(change -> !tombstones.isOver(change)).forEach(this::merge);
        sync.reached().forEach(reached::merge);
        sync.omitted().forEach(omitted::merge);
        Optional.ofNullable(sync.spread()).ifPresent(all -> all.forEach(spread::merge));
        Optional.ofNullable(sync.lives()).ifPresent(tombstones::merge);
    }

    private void merge(Change change) {
        if (announced.lacks(change)) {
            dropChange(change.vm());
            announced.merge(change);
            changesByHost
                    .computeIfAbsent(
                            change.by(),
                            host -> new TreeSet<>(
                                    Comparator.comparingLong(Change::stamp).thenComparing(Change::vm)))
                    .add(change);
            touch(change.vm());
        }
    }

    private void dropChange(VmId vm) {
        announced.find(vm).ifPresent(old -> changesOf(old.by()).remove(old));
        announced.remove(vm);
    }

    /** Forgets the tombstones that are as old as one that an agent has forgotten. For a replica that feeds no other. */
    public void forgetAsOthers() {
        tombstones.forgetAsOthers();
    }

    public Tombstones tombstones() {
        return tombstones;
    }

    /** Replaces the rows by their tombstone. */
    void end(VmRows rows) {
        if (rows.isEmpty()) {
            dropRows(rows.vm());
            return;
        }
        VmRows tombstone = rows.ended();
        merge(tombstone.lifetime().orElseThrow());
        merge(tombstone.stored());
        Optional.ofNullable(tombstone.entry()).ifPresent(this::merge);
        ended.accept(rows.vm());
    }

    void dropRows(VmId vm) {
        dropChange(vm);
        List.of(vms, stored, lives, touched).forEach(table -> table.remove(vm));
        unlist(vm);
        inForce.forget(vm);
        if (diskUsers != null) {
            diskUsers.remove(vm);
        }
        ended.accept(vm);
    }

    void dropSettings(VmId vm) {
        origins.remove(vm);
        if (policies.changedAt() > 0) {
            PoliciesInForce.allRowIds(vm).forEach(policies::remove);
        }
    }

    private void unlist(VmId vm) {
        tombstones.remove(vm);
        living.remove(vm);
        withCopies.remove(vm);
    }

    private void touch(VmId vm) {
        touched.put(vm, sequence.last());
        unlist(vm);
        VmRows rows = rows(vm);
        if (rows.isTombstone()) {
            tombstones.add(rows);
        } else {
            living.add(vm);
        }
        if (rows.stored().copies().stream().anyMatch(copy -> copy.presence() != StoredVm.Presence.ENDED)) {
            withCopies.add(vm);
        }
    }

    long touchedAt(VmId vm) {
        return touched.sequenceOf(vm);
    }

    public VmRows rows(VmId vm) {
        return new VmRows(
                vm,
                vm(vm).orElse(null),
                stored(vm),
                announced.find(vm).orElse(null),
                lives.find(vm).orElse(null));
    }

    /** A reader may have forgotten the VM's settings with its tombstone, so it gets them again. */
    public void merge(Lifetime lifetime) {
        if (lives.lacks(lifetime)) {
            boolean wasDeleted = isDeleted(lifetime.vm());
            lives.merge(lifetime);
            touch(lifetime.vm());
            if (wasDeleted) {
                origins.repeat(lifetime.vm());
                PoliciesInForce.allRowIds(lifetime.vm()).forEach(policies::repeat);
            }
        }
    }

    /** Empty if this replica has nothing of the VM but an announcement. */
    public Optional<Lifetime> lifetime(VmId vm) {
        return rows(vm).lifetime();
    }

    /** The VM's announcement and lifetime, as they go with its other rows. */
    public Sync syncOf(List<VmId> ids) {
        return new Sync(
                announced.of(ids), List.of(), List.of(), null, new Lifetimes(lives.of(ids), List.of(), null), null);
    }

    /** Whether this replica has the VM, or its tombstone. */
    public boolean knows(VmId vm) {
        return vm(vm).isPresent()
                || stored.find(vm).isPresent()
                || lives.find(vm).isPresent();
    }

    /** Whether any row has this id. */
    public boolean hasRow(VmId id) {
        return Stream.of(touched, policies, origins)
                .anyMatch(table -> table.find(id).isPresent());
    }

    /** Whether all that is left of the VM is its tombstone: it does not run, and no host has it. */
    public boolean isDeleted(VmId vm) {
        return tombstones.has(vm);
    }

    /** The VMs that are not {@link #isDeleted deleted}. Later changes show in the result. */
    public Set<VmId> living() {
        return Collections.unmodifiableSet(living);
    }

    /** The entries of the {@link #living} VMs that have changed after that {@link #sequence}. */
    public List<VmEntry> livingSince(long seen) {
        return vms.of(touched.since(seen).stream().filter(living::contains).toList());
    }

    /** The latest changes that this host has made, the newest first. */
    public Collection<Change> latestChanges(HostId by) {
        return Collections.unmodifiableSet(changesOf(by).descendingSet());
    }

    private NavigableSet<Change> changesOf(HostId by) {
        return changesByHost.getOrDefault(by, Collections.emptyNavigableSet());
    }

    /** Puts an older entry and its change in place of the VM's present ones. Only for a replica that feeds no other. */
    public void revert(VmEntry entry, Change change) {
        vms.remove(entry.vm());
        dropChange(entry.vm());
        merge(entry);
        merge(change);
    }

    /** The same with all of a VM's earlier {@link #rows}. */
    public void revert(VmRows older) {
        dropRows(older.vm());
        Optional.ofNullable(older.begun()).ifPresent(this::merge);
        merge(older.stored());
        Optional.ofNullable(older.entry()).ifPresent(this::merge);
        Optional.ofNullable(older.change()).ifPresent(this::merge);
    }

    public Optional<Change> latestChange(VmId vm) {
        return announced.find(vm);
    }

    public List<Change> latestChanges() {
        return announced.since(0);
    }

    /** The stamp up to which this replica has all changes of the host. */
    public long reached(HostId host) {
        return reached.find(host).map(Progress::stamp).orElse(0L);
    }

    /** The host that has changed the VM, or may have, in a way that this replica does not know. */
    public Optional<HostId> isBehind(VmId vm) {
        Change change = announced.find(vm).orElse(null);
        if (change != null && !has(change)) {
            return Optional.of(change.by());
        }
        return mayHaveOmitted(vm, this::reached);
    }

    /**
     * A host whose beats have spoken of changes without naming their VMs, so that one may be this VM's latest.
     *
     * @param reached the stamp up to which the reader has all changes of a host
     */
    public Optional<HostId> mayHaveOmitted(VmId vm, ToLongFunction<HostId> reached) {
        long known = Math.max(
                vm(vm).map(VmEntry::stamp).orElse(0L),
                announced.find(vm).map(Change::stamp).orElse(0L));
        return omitted.since(0).stream()
                .filter(gap -> gap.stamp() > reached.applyAsLong(gap.host()) && gap.stamp() > known)
                .map(Progress::host)
                .findFirst()
                .or(() -> mayHaveRerunOlder(vm, reached));
    }

    /** The change of a stopped VM is in its author's copy, whose version then exceeds the change's stamp. */
    boolean has(Change change) {
        long run = lastRun(change.vm());
        return change.run() < run
                || (change.run() == run
                        && (change.edit() <= vm(change.vm()).map(VmEntry::edit).orElse(0L)
                                || stored(change.vm())
                                        .on(change.by())
                                        .filter(copy -> copy.run() == run && copy.version() > change.stamp())
                                        .isPresent()));
    }

    /** The stamp up to which the host's beats have spoken of its changes without naming their VMs. */
    public long omitted(HostId host) {
        return omitted.find(host).map(Progress::stamp).orElse(0L);
    }

    /** The stamp up to which every member has had the host's changes. */
    public long settled(HostId host) {
        return spread(host).toAll();
    }

    /** Whether no other host is known to have had a change of this one. */
    public boolean isUnheardOf(HostId host) {
        return spread(host).toSome() == 0 && omitted(host) == 0;
    }

    /** A host that never heard of the VM's last change may have restarted the VM without it. */
    private Optional<HostId> mayHaveRerunOlder(VmId vm, ToLongFunction<HostId> reached) {
        long run = lastRun(vm);
        boolean isShared = announced
                .find(vm)
                .filter(change ->
                        change.reruns() || change.stamp() <= spread(change.by()).toSome())
                .isPresent();
        return isShared || run == 0
                ? Optional.empty()
                : unheardReruns(reached)
                        .filter(one -> one.rerunUpTo() > run)
                        .map(Spread::host)
                        .findFirst();
    }

    private Stream<Spread> unheardReruns(ToLongFunction<HostId> reached) {
        return spread.since(0).stream().filter(one -> one.rerunUpTo() > reached.applyAsLong(one.host()));
    }

    private Spread spread(HostId host) {
        return spread.find(host).orElseGet(() -> new Spread(host, 0, 0, 0));
    }

    /** Whether every member has an entry that describes the VM as this replica's does. */
    public boolean isKnownToAll(VmId vm) {
        return isBehind(vm).isEmpty()
                && announced
                        .find(vm)
                        .filter(change -> change.reruns()
                                || change.stamp() <= spread(change.by()).toAll())
                        .isPresent();
    }

    /** Protected VMs first, then by priority. */
    public Comparator<VmEntry> byImportance() {
        return Comparator.<VmEntry, Boolean>comparing(entry -> entry.profile().bestEffort())
                .thenComparingInt(entry -> -policy(entry).priorityOrDefault());
    }

    /** Why the entry may not describe the VM as it last was. */
    public Optional<Machine.Hold> hold(VmEntry entry) {
        return isBehind(entry.vm())
                .map(Machine.Hold::missedFrom)
                .or(() -> Optional.ofNullable(entry.machine()).map(Machine::hold));
    }

    /** The same for a stopped VM. */
    public Optional<Machine.Hold> hold(VmId vm, StoredVm.Copy copy) {
        return hold(StoredVm.entry(vm, copy, VmEntry.State.STOPPED));
    }

    /** A stamp that no known change of the VM exceeds, nor any that it may have missed. */
    public long newestStamp(VmId vm) {
        return Stream.of(
                        vm(vm).map(VmEntry::stamp).stream(),
                        announced.find(vm).map(Change::stamp).stream(),
                        lives.find(vm).map(Lifetime::stamp).stream(),
                        forgotten.since(0).stream().map(Progress::stamp),
                        omitted.since(0).stream().map(Progress::stamp),
                        unheardReruns(this::reached).map(Spread::rerunUpTo))
                .flatMap(Function.identity())
                .reduce(0L, Math::max);
    }

    public DiskUsers diskUsers() {
        if (diskUsers == null) {
            diskUsers = new DiskUsers(vms.since(0));
        }
        return diskUsers;
    }

    public Dependencies dependencies() {
        long changedAt = Math.max(Math.max(vms.changedAt(), stored.changedAt()), policies.changedAt());
        if (dependencies == null || dependenciesSequence != changedAt) {
            dependencies = new Dependencies(
                    vms.of(living),
                    living.stream()
                            .filter(vm -> vm(vm).isEmpty())
                            .flatMap(vm -> described(vm).stream())
                            .toList(),
                    this::policy,
                    word -> stoppedNamed(word).stream()
                            .flatMap(vm -> described(vm).stream())
                            .toList(),
                    this::deletedNamed);
            dependenciesSequence = changedAt;
        }
        return dependencies;
    }

    private List<VmEntry> deletedNamed(String word) {
        return VmId.isUuid(word)
                ? vm(VmId.of(word)).stream().toList()
                : vms.of(tombstones.all()).stream()
                        .filter(entry -> entry.profile().name().equals(word))
                        .toList();
    }

    public void merge(StoredVm vm) {
        if (stored.merge(vm)) {
            touch(vm.vm());
        }
    }

    public void merge(VmEntry entry) {
        if (diskUsers != null && lacks(entry)) {
            diskUsers.put(entry);
        }
        if (vms.merge(entry)) {
            touch(entry.vm());
        }
    }

    /** Whether merging the entry would change this replica. */
    public boolean lacks(VmEntry entry) {
        return vms.lacks(entry);
    }

    public boolean lacks(StoredVm vm) {
        return stored.lacks(vm);
    }

    /** Without copies if no host has published one. */
    public StoredVm stored(VmId vm) {
        return stored.find(vm).orElseGet(() -> new StoredVm(vm, List.of()));
    }

    /** The VMs of which the host has published a copy that has not ended. */
    public List<VmId> storedOn(HostId host) {
        List<VmId> found = new ArrayList<>();
        for (StoredVm vm : stored.of(withCopies)) {
            for (StoredVm.Copy copy : vm.copies()) {
                if (copy.presence() != StoredVm.Presence.ENDED && copy.host().equals(host)) {
                    found.add(vm.vm());
                }
            }
        }
        return found;
    }

    /** The VMs that are defined and {@link #isStopped stopped}. It takes time, so no failover may ask. */
    public List<VmId> stopped() {
        return living.stream().filter(vm -> !latestCopies(vm).isEmpty()).toList();
    }

    /** Those of {@link #stopped} that have this UUID, or this name on some host. */
    public List<VmId> stoppedNamed(String name) {
        if (VmId.isUuid(name)) {
            return Stream.of(VmId.of(name))
                    .filter(vm -> !latestCopies(vm).isEmpty())
                    .toList();
        }
        Predicate<StoredVm.Copy> hasName = copy -> copy.profile().name().equals(name);
        return stored.of(living).stream()
                .filter(vm -> vm.copies().stream().anyMatch(hasName))
                .map(StoredVm::vm)
                .filter(vm -> latestCopies(vm).stream().anyMatch(hasName))
                .toList();
    }

    /** Whether the VM has never run, or its owner has stopped it. */
    public boolean isStopped(VmId vm) {
        return vm(vm).filter(entry -> entry.state() != VmEntry.State.STOPPED).isEmpty();
    }

    /** 0 if it has never run. */
    public long lastRun(VmId vm) {
        return vm(vm).map(VmEntry::run).orElse(0L);
    }

    /** See {@link StoredVm#usable}. Empty unless the VM is stopped. */
    public List<StoredVm.Copy> usableCopies(VmId vm) {
        return isStopped(vm) ? stored(vm).usable(lastRun(vm)) : List.of();
    }

    /** See {@link StoredVm#latest}. Empty unless the VM is stopped. */
    public List<StoredVm.Copy> latestCopies(VmId vm) {
        return isStopped(vm) ? stored(vm).latest(lastRun(vm)) : List.of();
    }

    /** The VM's entry; for a stopped VM, as it is defined now. */
    public Optional<VmEntry> described(VmId vm) {
        return latestCopies(vm).stream()
                .findFirst()
                .map(copy -> StoredVm.entry(vm, copy, VmEntry.State.STOPPED))
                .or(() -> vm(vm));
    }

    public Optional<VmEntry> vm(VmId vm) {
        return vms.find(vm);
    }

    /** The VMs that their owners have not stopped. */
    public List<VmEntry> wanted() {
        if (wantedAt != vms.changedAt()) {
            wantedAt = vms.changedAt();
            wanted = vms.of(living).stream()
                    .filter(entry -> entry.state() != VmEntry.State.STOPPED)
                    .toList();
        }
        return wanted;
    }

    /** All that operators have set for the VM. */
    public VmPolicy setByOperators(VmId vm) {
        return inForce.ofOperators(vm);
    }

    /**
     * The rows of an edit that replaces {@link #setByOperators}.
     *
     * @param revision a row gets a higher one if it has reached this one already
     */
    public List<Policy> policyRows(VmId vm, VmPolicy next, long revision) {
        return inForce.edit(vm, next, revision);
    }

    /** The policy of the VM's metadata. */
    public static VmPolicy declaredPolicy(VmEntry entry) {
        return PoliciesInForce.declaredBy(entry);
    }

    /** The VM's own row, which lacks the fields that release 0.4 does not know. */
    public Optional<Policy> operatorPolicy(VmId vm) {
        return policies.find(vm);
    }

    /** The operator's policy over that of the VM's metadata. */
    public VmPolicy policy(VmEntry entry) {
        return inForce.of(entry, policies.changedAt());
    }

    /** Whether a VM that ran on this host has since started on another, or shall stay down. */
    public boolean hasLeft(VmId vm, HostId host) {
        return vm(vm).filter(entry -> !entry.at().host().equals(host) || entry.state() == VmEntry.State.STOPPED)
                .isPresent();
    }

    public VmOrigin origin(VmEntry entry) {
        return origins.find(entry.vm()).orElseGet(() -> VmOrigin.none(entry));
    }

    /** Of the VMs that are not deleted. */
    public List<VmOrigin> origins() {
        return origins.of(living);
    }

    public Optional<Drain> drain(HostId host) {
        return drains.find(host);
    }

    public boolean isDrained(HostId host) {
        return drain(host).filter(Drain::drained).isPresent();
    }

    private CatalogTable<HostId, Progress> progress() {
        return new CatalogTable<>(sequence, Progress::host, Comparator.comparingLong(Progress::stamp));
    }
}
