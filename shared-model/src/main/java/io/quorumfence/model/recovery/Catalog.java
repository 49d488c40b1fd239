package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One replica of the cell's VMs, policies and drained hosts. Replicas that have merged the same changes are equal, in
 * whatever order the changes came. Not thread-safe.
 */
public final class Catalog {
    private static final Pattern UUID_FORM = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final Table<VmId, VmEntry> vms = new Table<>(VmEntry::vm, VmEntry.ORDER);
    private final Table<VmId, Policy> policies =
            new Table<>(Policy::vm, (Policy one, Policy other) -> one.merged(other));
    private final Table<HostId, Drain> drains = new Table<>(Drain::host, Comparator.comparingLong(Drain::revision));
    private final Table<VmId, VmOrigin> origins = new Table<>(VmOrigin::vm, VmOrigin.ORDER);
    private final Table<VmId, Change> announced = new Table<>(
            Change::vm,
            Comparator.comparingLong(Change::run)
                    .thenComparingLong(Change::edit)
                    .thenComparing(Change::reruns));
    private final Table<HostId, Progress> reached = progress();
    private final Table<HostId, Progress> omitted = progress();
    private final Table<HostId, Spread> spread =
            new Table<>(Spread::host, (Spread one, Spread other) -> one.merged(other));
    private final PoliciesInForce inForce = new PoliciesInForce(policies::find);
    private final Table<VmId, StoredVm> stored =
            new Table<>(StoredVm::vm, (StoredVm one, StoredVm other) -> one.merged(other));
    private List<InventoryCalls.Answer> answers = List.of();
    private List<VmEntry> starts = List.of();
    private long sequence;
    private List<VmEntry> wanted = List.of();
    private long wantedAt;
    private @Nullable DiskUsers diskUsers;
    private @Nullable Dependencies dependencies;
    private long dependenciesSequence;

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

        /** The edit that replaces this one. An older agent can take it unless a newer field was ever set. */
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
     * @param spread null from an older agent
     */
    public record Sync(
            List<Change> announced,
            List<Progress> reached,
            List<Progress> omitted,
            @Nullable List<Spread> spread) {
        public Sync(List<Change> announced, List<Progress> reached, List<Progress> omitted) {
            this(announced, reached, omitted, null);
        }

        public Sync {
            announced = List.copyOf(announced);
            reached = List.copyOf(reached);
            omitted = List.copyOf(omitted);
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
     * Some entries of a catalog.
     *
     * @param sync null from an older agent
     * @param starts all {@link Catalog#announce announced} starts of the sender's own host; null from an older agent
     * @param origins null from an older agent
     * @param inventory null from an older agent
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
        return sequence;
    }

    public Changes since(long seen) {
        return new Changes(
                vms.since(seen),
                policies.since(seen),
                drains.since(seen),
                new Sync(announced.since(seen), reached.since(seen), omitted.since(seen), spread.since(seen)),
                starts,
                origins.since(seen),
                new InventoryCalls.Changes(stored.since(seen), answers));
    }

    /** Tells this replica's readers of its host's starts; refused ones are STOPPED. They are not merged or stored. */
    public void announce(List<VmEntry> starting) {
        if (!starts.equals(starting)) {
            starts = List.copyOf(starting);
            sequence++;
        }
    }

    /** Tells this replica's readers how the inquiries on its host stand. */
    public void answer(List<InventoryCalls.Answer> now) {
        if (!answers.equals(now)) {
            answers = List.copyOf(now);
            sequence++;
        }
    }

    public void merge(Changes changes) {
        changes.storedVms().forEach(stored::merge);
        changes.vms().forEach(this::merge);
        changes.policies().forEach(policies::merge);
        changes.drains().forEach(drains::merge);
        Optional.ofNullable(changes.origins()).ifPresent(all -> all.forEach(origins::merge));
        Optional.ofNullable(changes.sync()).ifPresent(this::merge);
    }

    public void merge(Sync sync) {
        sync.announced().forEach(announced::merge);
        sync.reached().forEach(reached::merge);
        sync.omitted().forEach(omitted::merge);
        Optional.ofNullable(sync.spread()).ifPresent(all -> all.forEach(spread::merge));
    }

    /** Puts an older entry and its change in place of the VM's present ones. Only for a replica that feeds no other. */
    public void revert(VmEntry entry, Change change) {
        vms.remove(entry.vm());
        announced.remove(entry.vm());
        merge(entry);
        announced.merge(change);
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
        long known = Math.max(vm(vm).map(VmEntry::stamp).orElse(0L), change == null ? 0 : change.stamp());
        return omitted.since(0).stream()
                .filter(gap -> gap.stamp() > reached(gap.host()) && gap.stamp() > known)
                .map(Progress::host)
                .findFirst()
                .or(() -> mayHaveRerunOlder(vm, lastRun(vm)));
    }

    /** The change of a stopped VM is in its author's copy, whose version then exceeds the change's stamp. */
    private boolean has(Change change) {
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

    /** A host that never heard of the VM's last change may have restarted the VM without it. */
    private Optional<HostId> mayHaveRerunOlder(VmId vm, long run) {
        boolean isShared = announced
                .find(vm)
                .filter(change ->
                        change.reruns() || change.stamp() <= spread(change.by()).toSome())
                .isPresent();
        return isShared || run == 0
                ? Optional.empty()
                : unheardReruns()
                        .filter(one -> one.rerunUpTo() > run)
                        .map(Spread::host)
                        .findFirst();
    }

    private Stream<Spread> unheardReruns() {
        return spread.since(0).stream().filter(one -> one.rerunUpTo() > reached(one.host()));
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

    /** Why the entry may not describe the VM as it last was. */
    public Optional<Machine.Hold> hold(VmEntry entry) {
        return isBehind(entry.vm())
                .map(host -> new Machine.Hold(
                        Machine.Hold.BEHIND,
                        "the heartbeat of " + host + " shows a change that has not reached the other hosts"))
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
                        omitted.since(0).stream().map(Progress::stamp),
                        unheardReruns().map(Spread::rerunUpTo))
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
        long changedAt = Math.max(Math.max(vms.changedAt, stored.changedAt), policies.changedAt);
        if (dependencies == null || dependenciesSequence != changedAt) {
            dependencies = new Dependencies(
                    vms.since(0),
                    this::policy,
                    word -> stoppedNamed(word).stream()
                            .flatMap(vm -> described(vm).stream())
                            .toList());
            dependenciesSequence = changedAt;
        }
        return dependencies;
    }

    public void merge(StoredVm vm) {
        stored.merge(vm);
    }

    public void merge(VmEntry entry) {
        if (diskUsers != null && lacks(entry)) {
            diskUsers.put(entry);
        }
        vms.merge(entry);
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
        for (StoredVm vm : stored.since(0)) {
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
        return stored.since(0).stream()
                .map(StoredVm::vm)
                .filter(vm -> !latestCopies(vm).isEmpty())
                .toList();
    }

    /** Those of {@link #stopped} that have this UUID, or this name on some host. */
    public List<VmId> stoppedNamed(String name) {
        if (UUID_FORM.matcher(name).matches()) {
            return Stream.of(new VmId(UUID.fromString(name)))
                    .filter(vm -> !latestCopies(vm).isEmpty())
                    .toList();
        }
        Predicate<StoredVm.Copy> hasName = copy -> copy.profile().name().equals(name);
        return stored.since(0).stream()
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
        if (wantedAt != vms.changedAt) {
            wantedAt = vms.changedAt;
            wanted = vms.since(0).stream()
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
        return inForce.of(entry, policies.changedAt);
    }

    /** Whether nothing in the catalog keeps the VM from a restart on this host. */
    public boolean mayRestartOn(VmId vm, HostId host) {
        return !isDrained(host)
                && vm(vm).stream().allMatch(entry -> {
                    VmPolicy policy = policy(entry);
                    return policy.restartOrDefault()
                            && (entry.tie(policy).isEmpty() || entry.home().equals(host))
                            && (policy.hostsOrDefault().isEmpty()
                                    || policy.hostsOrDefault().contains(host));
                });
    }

    /** Whether a VM that ran on this host has since started on another, or shall stay down. */
    public boolean hasLeft(VmId vm, HostId host) {
        return vm(vm).filter(entry -> !entry.at().host().equals(host) || entry.state() == VmEntry.State.STOPPED)
                .isPresent();
    }

    public VmOrigin origin(VmEntry entry) {
        return origins.find(entry.vm()).orElseGet(() -> VmOrigin.none(entry));
    }

    public List<VmOrigin> origins() {
        return origins.since(0);
    }

    public Optional<Drain> drain(HostId host) {
        return drains.find(host);
    }

    public boolean isDrained(HostId host) {
        return drain(host).filter(Drain::drained).isPresent();
    }

    private Table<HostId, Progress> progress() {
        return new Table<>(Progress::host, Comparator.comparingLong(Progress::stamp));
    }

    private record Row<V>(V value, long sequence) {}

    private final class Table<K extends Comparable<K>, V> {
        private final Map<K, Row<V>> rows = new TreeMap<>();
        /** The planner looks up every VM several times in a step. */
        private final Map<K, V> index = new HashMap<>();

        private long changedAt;
        private final Function<V, K> key;
        private final BinaryOperator<V> join;

        Table(Function<V, K> key, Comparator<V> order) {
            this(key, BinaryOperator.maxBy(order.thenComparing(RowOrder.BY_CONTENT)));
        }

        Table(Function<V, K> key, BinaryOperator<V> join) {
            this.key = key;
            this.join = join;
        }

        Optional<V> find(K of) {
            return Optional.ofNullable(index.get(of));
        }

        boolean lacks(V value) {
            return find(key.apply(value))
                    .map(old -> !old.equals(value) && !join.apply(old, value).equals(old))
                    .orElse(true);
        }

        void merge(V value) {
            if (lacks(value)) {
                V joined = index.merge(key.apply(value), value, join);
                changedAt = ++sequence;
                rows.put(key.apply(value), new Row<>(joined, changedAt));
            }
        }

        void remove(K id) {
            index.remove(id);
            rows.remove(id);
        }

        List<V> since(long seen) {
            if (changedAt <= seen) {
                return List.of();
            }
            return rows.values().stream()
                    .filter(row -> row.sequence() > seen)
                    .map(Row::value)
                    .toList();
        }
    }
}
