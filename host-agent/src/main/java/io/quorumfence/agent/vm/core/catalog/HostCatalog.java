package io.quorumfence.agent.vm.core.catalog;

import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Balloon;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Catalog.Change;
import io.quorumfence.model.recovery.Catalog.Progress;
import io.quorumfence.model.recovery.Catalog.Sync;
import io.quorumfence.model.recovery.Confirmations;
import io.quorumfence.model.recovery.Lifetime;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmOrigin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One host's copy of the catalog, with the definitions. It stamps the host's own changes. */
public final class HostCatalog {
    /** The high bits of a stamp are the cell record's version, which every proof, permit and join raises. */
    private static final int VERSION_SHIFT = 32;
    /** Leaves room for the failures that other hosts count in between. */
    public static final long STEP = 1 << 12;

    private static final int MARKS_MAX = 16;
    private static final long STOPPED_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long FORGET_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int TOMBSTONES = 1_000;

    private final HostId self;
    private final List<HostId> peers;
    private final Catalog catalog = new Catalog(this::dropDefinitions);
    private final Confirmations confirmations = new Confirmations();
    private final Map<VmId, Definition> definitions = new HashMap<>();
    /** The last definitions of VMs that have just stopped. They are neither saved nor sent. */
    private final Map<VmId, Bundle.Vm> stopped = new HashMap<>();

    private final Map<VmId, Long> stoppedSinceNs = new HashMap<>();
    private final StoredCopies copies;
    private long recordVersion;

    /** The stamp of this host's newest change, as far as this process has made it or has read it in an old beat. */
    private long ownStamp;

    /** The peers whose catalogs this process has fetched. */
    private final Set<HostId> fetchedFrom = new HashSet<>();

    /** The VMs that this process has changed while it lacked earlier changes of this host. */
    private final Set<VmId> changedSinceLoss = new HashSet<>();

    /** This host's starts from unchanged copies, until every peer has them. Beats treat them as reruns. */
    private final Set<Change> plainStarts = new HashSet<>();

    /** The changes that this host's beat named when this process began, and how far its files went. */
    private @Nullable List<BeatMarks.Mark> inherited;

    private long savedUpTo;

    /** Not final, because the simulator lowers it. */
    private int tombstones = TOMBSTONES;

    private long forgetNs = Long.MIN_VALUE;

    public HostCatalog(HostId self, List<HostId> peers) {
        this.self = self;
        this.peers = List.copyOf(peers);
        copies = new StoredCopies(self, catalog, this::leastStamp, this::announceStored, this::noteLifetime);
    }

    public StoredCopies copies() {
        return copies;
    }

    /**
     * All about these VMs. A run ends the VM's copies, so a reader must get both at once.
     *
     * @param sync null for the VMs' own
     */
    public Bundle bundle(List<VmId> vms, @Nullable Sync sync) {
        return new Bundle(
                vms.stream().flatMap(vm -> find(vm).stream()).toList(),
                List.of(),
                List.of(),
                sync == null ? catalog.syncOf(vms) : sync,
                null,
                vms.stream().flatMap(copies::export).toList());
    }

    /** For reading only. */
    public Catalog entries() {
        return catalog;
    }

    public Optional<Bundle.Vm> find(VmId vm) {
        return catalog.vm(vm).map(entry -> new Bundle.Vm(entry, definitions.get(vm)));
    }

    /**
     * The definition that belongs to the VM's entry, also for a minute after a stop: the source of a migration may
     * report one before the destination has looked at the VM.
     */
    public Optional<Definition> lastDefinition(VmEntry entry) {
        return entry.state() != VmEntry.State.STOPPED
                ? Optional.ofNullable(definitions.get(entry.vm()))
                : Optional.ofNullable(stopped.get(entry.vm()))
                        .filter(last -> disks(last.entry()).equals(disks(entry)))
                        .map(Bundle.Vm::definition);
    }

    private static Optional<List<String>> disks(VmEntry entry) {
        return Optional.ofNullable(entry.machine()).map(Machine::disks);
    }

    public void forgetStopped(long nowNs) {
        stopped.keySet().removeIf(vm -> nowNs - stoppedSinceNs.computeIfAbsent(vm, id -> nowNs) > STOPPED_NS);
        stoppedSinceNs.keySet().retainAll(stopped.keySet());
    }

    /** @param isDefinedHere without its tombstone, such a definition would pass for a new VM */
    public void forgetDeleted(Predicate<VmId> isDefinedHere, long nowNs) {
        if (nowNs >= forgetNs && peers.stream().allMatch(catalog.tombstones()::writesLives)) {
            forgetNs = nowNs + FORGET_NS;
            catalog.tombstones().forget(tombstones, isDefinedHere);
            confirmations.retain(catalog::knows);
        }
    }

    private void dropDefinitions(VmId vm) {
        definitions.remove(vm);
        stopped.remove(vm);
        copies.dropAll(vm);
    }

    public void merge(Bundle bundle) {
        Stream.ofNullable(bundle.sync())
                .flatMap(sync -> sync.reached().stream())
                .filter(row -> row.host().equals(self))
                .forEach(row -> savedUpTo = row.stamp());
        Set<VmId> over = catalog.tombstones().admit(bundle.rows(), true);
        bundle.vms().stream()
                .filter(vm -> !over.contains(vm.entry().vm()))
                .forEach(vm -> merge(vm.entry(), vm.definition()));
        bundle.storedOrNone().stream().filter(one -> !over.contains(one.vm())).forEach(copies::merge);
        catalog.merge(new Catalog.Changes(
                List.of(), bundle.policies(), bundle.drains(), bundle.sync(), null, bundle.origins()));
    }

    /** Takes what needs no definition from a peer's feed. Returns the VMs to fetch before {@link #fetched}. */
    public List<VmId> fed(HostId peer, Catalog.Changes changes) {
        confirmations.note(peer, changes);
        catalog.tombstones().noteWritesLives(peer);
        Set<VmId> over = catalog.tombstones().admit(changes, false);
        // A restored host that had the stop of its own VM without its copy would publish its old definition as that.
        changes.vms().stream()
                .filter(entry -> !over.contains(entry.vm()))
                .filter(entry ->
                        entry.state() == VmEntry.State.STOPPED && !entry.home().equals(self))
                .forEach(entry -> merge(entry, null));
        changes.storedVms()
                .forEach(row ->
                        Optional.ofNullable(stopped.get(row.vm())).ifPresent(last -> copies.anticipate(row, last)));
        catalog.mergeSettings(changes, over);
        Optional.ofNullable(changes.sync())
                .ifPresent(sync -> catalog.merge(new Sync(sync.announced(), List.of(), sync.omitted(), sync.spread())));
        return Stream.concat(
                        changes.vms().stream().filter(catalog::lacks).map(VmEntry::vm),
                        changes.storedVms().stream().filter(catalog::lacks).map(StoredVm::vm))
                .filter(vm -> !over.contains(vm))
                .distinct()
                .toList();
    }

    public void fetched(HostId peer, Catalog.Changes changes) {
        if (!changes.isPartial()) {
            fetchedFrom.add(peer);
        }
        fetched(changes);
    }

    /** This host has all entries of that feed, and so everything that the peer had. */
    public void fetched(Catalog.Changes changes) {
        Optional.ofNullable(changes.sync()).ifPresent(sync -> {
            catalog.merge(sync);
            advance();
            // Both this host and the peer have these changes, and at most one of the two made them.
            List<Catalog.Spread> spread = sync.reached().stream()
                    .map(row -> new Catalog.Spread(
                            row.host(), row.stamp(), row.host().equals(self) ? confirmed() : 0, 0))
                    .toList();
            catalog.merge(new Sync(List.of(), List.of(), List.of(), spread));
        });
    }

    /** Notes the catalog changes that a beat names. This host's own last beat tells it of those its disk has lost. */
    public void heard(HostId host, BeatMarks marks) {
        catalog.merge(Sync.of(host, marks));
        // This host has confirmed those changes, so it lacks them only if it has gone back in time.
        if (marks.settled() > catalog.reached(host)) {
            catalog.merge(new Sync(List.of(), List.of(), List.of(new Progress(host, marks.settled()))));
        }
        if (host.equals(self)) {
            inherited = inherited == null ? marks.newest() : inherited;
            marks.newest().forEach(mark -> ownStamp = Math.max(ownStamp, mark.stamp()));
        }
    }

    /** Whether no host knows of a change from this one, which then has no backup to go back to. */
    public boolean isNewMember() {
        return catalog.isUnheardOf(self) && !fetchedFrom.isEmpty();
    }

    /** Whether this host lacks changes that it has made itself, as after a restore. */
    public boolean hasLostChanges() {
        return catalog.omitted(self) > catalog.reached(self);
    }

    /**
     * A host that has lost changes of its own must not say that it has them all while a peer may still send them. It
     * gives that up when its beats can no longer name its new changes, or it would publish its VMs again without end.
     */
    private void advance() {
        if (ownStamp > 0 && (!hasLostChanges() || hasHeardAll() || changedSinceLoss.size() > MARKS_MAX)) {
            catalog.merge(new Sync(List.of(), List.of(new Progress(self, ownStamp)), List.of()));
        }
    }

    private boolean hasHeardAll() {
        return fetchedFrom.containsAll(peers);
    }

    /**
     * See {@link Catalog#isBehind}. A VM that the catalog does not know is a new one if no peer knows it either.
     *
     * @param isSeenNew this host has seen its owner define it
     */
    public Optional<HostId> missedFrom(VmId vm, boolean isSeenNew) {
        return catalog.isBehind(vm)
                .filter(host -> !(isSeenNew || hasHeardAll())
                        || catalog.latestChange(vm).isPresent()
                        || catalog.described(vm).isPresent())
                .or(() -> withoutLostChange(vm).map(copy -> self));
    }

    /** To forget a VM drops the notice of a missing change, and leaves a hold that only the change's host may lift. */
    private Optional<StoredVm.Copy> withoutLostChange(VmId vm) {
        return copies.own(vm)
                .filter(copy -> copy.machine().isHeldFor(Machine.Hold.BEHIND))
                .filter(copy -> lossHold().equals(copy.machine().hold())
                        || (inherited != null
                                && inherited.stream()
                                        .anyMatch(mark -> mark.vm().equals(vm) && mark.stamp() > savedUpTo)));
    }

    /** The other host for whose missing last change a version is held. Only that host can lift the hold. */
    public Optional<HostId> missedElsewhere(VmId vm) {
        Stream<Machine> versions = catalog.isStopped(vm)
                ? catalog.latestCopies(vm).stream().map(StoredVm.Copy::machine)
                : catalog.vm(vm).map(VmEntry::machine).stream();
        return versions.filter(version -> version.isHeldFor(Machine.Hold.BEHIND))
                .flatMap(version -> Stream.concat(Stream.of(version.home()), peers.stream())
                        .filter(host -> Machine.Hold.missedFrom(host).equals(version.hold())
                                || Machine.Hold.changedOn(host).equals(version.hold())))
                .filter(host -> !host.equals(self))
                .findFirst();
    }

    /** Holds this host's copy in the catalog if it lacks a lost change, so that the doubt outlasts this process. */
    public void keepLoss(VmId vm) {
        withoutLostChange(vm).ifPresent(copy -> copies.hold(vm, copy, lossHold()));
    }

    private Machine.Hold lossHold() {
        return new Machine.Hold(
                Machine.Hold.BEHIND, self + " has lost its last change, as after a restore from a backup");
    }

    /** The catalog's version of the VM, if this host has published it. */
    public Optional<Machine> ownVersion(VmId vm) {
        return catalog.isStopped(vm)
                ? copies.usable(vm).map(StoredVm.Copy::machine)
                : catalog.vm(vm)
                        .map(VmEntry::machine)
                        .filter(machine -> machine.home().equals(self));
    }

    /** The digests of the versions that an edit on this host may continue, its own first. */
    public List<String> currentDigests(VmId vm) {
        Stream<Machine> versions = catalog.isStopped(vm)
                ? Stream.concat(copies.usable(vm).stream(), catalog.latestCopies(vm).stream())
                        .map(StoredVm.Copy::machine)
                : catalog.vm(vm).map(VmEntry::machine).stream();
        return versions.map(Machine::stored).toList();
    }

    /** Whether every peer has all of this host's changes. */
    public boolean isPublished() {
        return confirmed() >= Math.max(ownStamp, catalog.reached(self));
    }

    /** The stamp up to which every peer has said that it has this host's changes. */
    private long confirmed() {
        return peers.stream()
                .mapToLong(peer -> confirmations.reached(peer, self))
                .min()
                .orElse(0);
    }

    /** What this host's beats shall say. */
    public BeatMarks marks() {
        long confirmed = confirmed();
        // The next beat replaces the one that has told this host of its loss.
        long lost = hasLostChanges() ? catalog.omitted(self) : 0;
        // No beat names a forgotten change, so a host that lacks one must take itself for behind.
        long gone = Math.max(lost, catalog.tombstones().forgotten(self));
        long settled = Math.max(Math.max(confirmed, catalog.settled(self)), gone);
        if (isPublished()) {
            return new BeatMarks(List.of(), 0, settled);
        }
        List<Change> open = new ArrayList<>();
        int named = 0;
        for (Change change : catalog.latestChanges(self)) {
            if (change.stamp() <= confirmed || named > MARKS_MAX) {
                break;
            }
            open.add(change);
            named += isUnnamed(change) ? 0 : 1;
        }
        return new BeatMarks(
                        open.stream()
                                .filter(change -> !isUnnamed(change))
                                .map(change -> new BeatMarks.Mark(change.vm(), change.run(), change.edit()))
                                .toList(),
                        -open.stream()
                                .filter(this::isUnnamed)
                                .mapToLong(Change::stamp)
                                .max()
                                .orElse(0),
                        settled)
                .limitedTo(MARKS_MAX);
    }

    private boolean isUnnamed(Change change) {
        return change.reruns() || plainStarts.contains(change);
    }

    /**
     * Ends the copy from which this host has started the VM. A peer that misses only this may start the VM from that
     * copy again.
     *
     * @param publication publishes the run
     */
    public void startedFrom(VmId vm, StoredVm.Copy copy, Runnable publication) {
        boolean isPlain = (catalog.isKnownToAll(vm) || catalog.latestChange(vm).isEmpty())
                && catalog.hold(vm, copy).isEmpty()
                && catalog.usableCopies(vm).equals(List.of(copy))
                && !copy.profile().resumes();
        copies.end(vm, copy, copies.displacedBy(vm, copy));
        publication.run();
        plainStarts.removeIf(old ->
                old.stamp() <= confirmed() || !catalog.latestChanges(self).contains(old));
        catalog.latestChange(vm).filter(any -> isPlain).ifPresent(plainStarts::add);
    }

    /** Whether the peer has said that it has the latest change of the VM. */
    public boolean isConfirmed(VmId vm, HostId peer) {
        return catalog.latestChange(vm)
                .filter(change -> confirmations.has(peer, change))
                .isPresent();
    }

    public void recordIsAt(long version) {
        boolean isFirst = recordVersion == 0 && version > 0;
        recordVersion = Math.max(recordVersion, version);
        if (isFirst) {
            catalog.living().stream()
                    .flatMap(vm -> catalog.lifetime(vm).stream())
                    .filter(lifetime -> lifetime.stamp() == 0 && lifetime.by().equals(self))
                    .toList()
                    .forEach(lifetime -> beginLifetime(lifetime.vm()));
        }
    }

    /** Publishes the entry as a new run, which also supersedes the changes that this host knows it has missed. */
    public void publishRun(VmEntry entry, @Nullable Definition definition) {
        noteLifetime(entry, false);
        publish(entry.numbered(stamp(entry.vm()), 0), definition);
    }

    /**
     * Publishes a VM that has migrated here. If recovery moved it and it is unchanged, it continues the run that its
     * source hands over. No change is announced then, so peers that miss the entry restart the VM from the source's.
     */
    public void publishArrival(Bundle.Vm known, VmEntry arrived, Definition definition) {
        VmEntry before = known.entry();
        VmOrigin origin = catalog.origin(before);
        boolean isHandedOver = before.awaitsDestination()
                ? before.at().host().equals(self)
                        && before.at().bootId().equals(arrived.at().bootId())
                : !before.at().host().equals(self)
                        && origin.from().equals(before.at())
                        && origin.to().equals(self);
        if (isHandedOver
                && before.state() == VmEntry.State.RUNNING
                && catalog.hold(before).isEmpty()
                && isUnchanged(known, arrived, definition)) {
            merge(arrived.numbered(before.run() + (before.awaitsDestination() ? 0 : 1), before.edit() + 1), definition);
        } else {
            publishRun(arrived, definition);
        }
    }

    private static boolean isUnchanged(Bundle.Vm known, VmEntry arrived, Definition definition) {
        Machine before = known.entry().machine();
        Machine now = arrived.machine();
        Definition sent = known.definition();
        return before != null
                && now != null
                && sent != null
                && now.hold() == null
                && before.stored().equals(now.stored())
                && Balloon.without(before).parts().equals(Balloon.without(now).parts())
                && sent.extrasOrNone()
                        .firmware()
                        .equals(definition.extrasOrNone().firmware());
    }

    /** Publishes the entry within its run, so a host with an old catalog cannot undo a later run. */
    public void publishEdit(VmEntry entry, @Nullable Definition definition) {
        keepLifetime(entry);
        publish(entry.numbered(entry.run(), stamp(entry.vm())), definition);
    }

    /** Notes that recovery moves this run to the destination, or keeps it there after all. */
    public void noteMove(VmEntry entry, HostId destination, boolean hostShutsDown) {
        // A host on which the VM has crashed may kill it again, so only an operator sends it back.
        VmOrigin.Cause unplanned =
                entry.state() == VmEntry.State.CRASHED ? VmOrigin.Cause.DECLINED : VmOrigin.Cause.FAILURE;
        VmOrigin.Cause cause =
                hostShutsDown || catalog.isDrained(entry.at().host()) ? VmOrigin.Cause.MAINTENANCE : unplanned;
        long newestRun = catalog.vm(entry.vm()).orElse(entry).run();
        merge(Bundle.of(catalog.origin(entry).moved(entry, destination, cause, newestRun)));
    }

    /** A VM that somebody else has brought here returns nowhere, even if it is later moved back. */
    public void noteArrival(VmEntry entry) {
        VmOrigin origin = catalog.origin(entry);
        if (!origin.explains(entry.at())) {
            merge(Bundle.of(origin.ended()));
        }
    }

    /** Notes an end or the result of a try, without a new stamp, unless another run has begun since the given one. */
    public void count(VmEntry of, UnaryOperator<VmEntry> change) {
        find(of.vm())
                .filter(vm -> vm.entry().run() == of.run() && vm.entry().at().equals(of.at()))
                .ifPresent(vm -> merge(change.apply(vm.entry()), vm.definition()));
    }

    /** It also follows all that this host has heard of, which orders the runs of two VMs within one version. */
    private long stamp(VmId vm) {
        long heard =
                peers.stream().mapToLong(catalog::reached).reduce(Math.max(ownStamp, catalog.reached(self)), Math::max);
        return Math.max(Math.max(heard, catalog.newestStamp(vm)), leastStamp()) + STEP;
    }

    /**
     * Call it before a run or a copy is published. The VM keeps its lifetime, so that a change which no other host gets
     * cannot outlast the VM's deletion.
     *
     * @param isNewHere it has come to this host, which the host that deletes it elsewhere may not hear of
     */
    private void noteLifetime(VmEntry next, boolean isNewHere) {
        VmId vm = next.vm();
        if (isNewHere || !catalog.knows(vm) || catalog.isDeleted(vm)) {
            beginLifetime(vm);
        }
        keepLifetime(next);
    }

    /** Writes down the lifetime of an entry that was stored without one, and the disks that the change leaves. */
    private void keepLifetime(VmEntry next) {
        List<String> left = new ArrayList<>(
                catalog.described(next.vm()).flatMap(HostCatalog::disks).orElse(List.of()));
        left.removeAll(disks(next).orElse(List.of()));
        catalog.lifetime(next.vm()).map(lifetime -> lifetime.leaving(left)).ifPresent(catalog::merge);
    }

    /** No host has had this lifetime yet, so none takes the VM for one that it has forgotten. */
    public void beginLifetime(VmId vm) {
        boolean isKnown = catalog.knows(vm);
        boolean replaces =
                !isKnown || (catalog.isDeleted(vm) && catalog.isBehind(vm).isEmpty());
        long stamp = isKnown || recordVersion > 0 ? Math.max(stamp(vm), copies.stamp(vm)) : 0;
        catalog.merge(
                new Lifetime(vm, self, stamp, replaces ? catalog.tombstones().forgottenUpTo() : 0));
        ownStamp = Math.max(ownStamp, stamp);
        advance();
    }

    private long leastStamp() {
        return recordVersion << VERSION_SHIFT;
    }

    private void publish(VmEntry entry, @Nullable Definition definition) {
        boolean isRerun = catalog.isKnownToAll(entry.vm())
                && find(entry.vm())
                        .filter(known -> Reruns.isRerun(known, new Bundle.Vm(entry, definition)))
                        .isPresent();
        merge(entry, definition);
        announce(new Change(entry.vm(), entry.run(), entry.edit(), self, isRerun ? true : null));
    }

    private long announceStored(VmId vm) {
        Change change = new Change(vm, catalog.lastRun(vm), stamp(vm), self);
        announce(change);
        return change.stamp();
    }

    private void announce(Change change) {
        catalog.merge(new Sync(List.of(change), List.of(), List.of()));
        ownStamp = Math.max(ownStamp, change.stamp());
        if (hasLostChanges()) {
            changedSinceLoss.add(change.vm());
        }
        advance();
    }

    private void merge(VmEntry entry, @Nullable Definition definition) {
        if (!catalog.lacks(entry)) {
            return;
        }
        stopped.remove(entry.vm());
        stoppedSinceNs.remove(entry.vm());
        find(entry.vm())
                .filter(last ->
                        entry.state() == VmEntry.State.STOPPED && last.entry().run() == entry.run())
                .ifPresent(last -> stopped.put(entry.vm(), last));
        catalog.merge(entry);
        copies.dropObsolete(entry.vm());
        // The source of a migration may report its end before the destination has applied the extras.
        definitions.compute(
                entry.vm(),
                (vm, old) -> entry.state() != VmEntry.State.STOPPED
                        ? definition
                        : old != null && old.extrasOrNone().inTransit() ? old : null);
    }
}
