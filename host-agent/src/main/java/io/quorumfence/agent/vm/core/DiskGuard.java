package io.quorumfence.agent.vm.core;

import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.core.run.VmTracker;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.RefusalStreak;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.ChangedVm;
import io.quorumfence.model.recovery.DiskUsers;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides whether a start on this host would share an image with another VM while one of the two writes it.
 *
 * <p>The catalog shows a start or a stop only after the next scan, and libvirt answers no scan while its hook waits.
 * So the guard also counts the starts that the hooks of all hosts have admitted, and the stops that its own has seen.
 */
public final class DiskGuard {
    /** Ends a refusal for a VM that has stopped. Its wait is short, so a streak of refusals does not skip it. */
    private static final String SOON_FREE = "; try again";

    private static final int REFUSED_MAX = 16;
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(3);

    /** How long the hook should wait after the agent's start for the catalogs of peers that do not answer. */
    public static final long PEERS_NS = TimeUnit.SECONDS.toNanos(5);

    /**
     * A qemu that libvirt is about to start.
     *
     * @param images its disks and backing files, with their ids on this host
     * @param incoming it receives a live migration
     */
    public record Request(VmId vm, String name, List<Part> images, boolean incoming) {}

    private record Admitted(VmEntry start, long atNs) {}

    private final HostId self;
    private final UUID bootId;
    private final HostCatalog catalog;
    private final VmTracker tracker;
    private final Jobs jobs;
    private final Map<VmId, Admitted> admitted = new TreeMap<>();
    /** The latest linked clones that this host has refused. */
    private final Map<VmId, VmEntry> refused = new LinkedHashMap<>();

    private final Map<VmId, Long> releasedNs = new HashMap<>();
    private final Map<HostId, List<VmEntry>> startsOfPeers = new TreeMap<>();
    private final Map<HostId, Map<VmId, VmEntry>> unmerged = new HashMap<>();
    private RefusalStreak streak = RefusalStreak.NONE;
    private long comparedAt = -1;

    DiskGuard(HostId self, UUID bootId, HostCatalog catalog, VmTracker tracker, Jobs jobs) {
        this.self = self;
        this.bootId = bootId;
        this.catalog = catalog;
        this.tracker = tracker;
        this.jobs = jobs;
    }

    /** The request of a start by recovery, which has just looked at the VM's files itself. */
    public Optional<Request> ordered(VmId vm) {
        return catalog.entries()
                .vm(vm)
                .filter(entry -> isRestarting(vm))
                .map(entry ->
                        new Request(vm, entry.profile().name(), partsOf(vm).toList(), false));
    }

    /** No entry keeps others off the disks of a stopped VM, so its start is checked like one by hand. */
    private boolean isRestarting(VmId vm) {
        return jobs.starting.contains(vm) && !catalog.entries().isStopped(vm);
    }

    /** The peers on which a VM may just have got one of the images. A start does not wait for a silent host. */
    public static List<HostId> peersToAsk(Request request, Set<HostId> peers, Scan.Cell cell) {
        return peers.stream()
                .filter(peer -> !request.images.stream().allMatch(Part::tiesToHost)
                        && !cell.suspects().contains(peer)
                        && !cell.isOver(peer))
                .toList();
    }

    /** The VMs of this host that had one of the images at the last scan. */
    public List<VmEntry> localRivals(Request request) {
        return catalog.entries()
                .diskUsers()
                .clashesOf(entry(request, request.images), tracker::runsHere)
                .map(clash -> clash.writer().vm().equals(request.vm) ? clash.other() : clash.writer())
                .distinct()
                .toList();
    }

    /** @param changed what this host and {@link #peersToAsk} have told since the start began */
    public Optional<String> admit(
            Request request, Map<VmId, List<Part>> present, List<ChangedVm> changed, Scan.Cell cell, long nowNs) {
        VmEntry added = entry(request, request.incoming ? addedByMigration(request) : request.images);
        if (isRestarting(request.vm)) {
            // Recovery has compared it with the catalog, where its entry keeps others off its disks.
            return clashWithStart(added, cell);
        }
        Optional<String> refusal = clashWithCatalog(added, present, cell)
                .or(() -> clashWithStart(added, cell))
                .or(() -> clashWithChange(added, changed));
        if (refusal.isEmpty() && !request.incoming && writesSharedImage(request)) {
            refusal = unknownRun(request.vm, cell);
        }
        if (refusal.isEmpty()) {
            admitted.put(request.vm, new Admitted(entry(request, request.images), nowNs));
            refused.remove(request.vm);
        } else if (request.images.stream().anyMatch(image -> image.use() == Part.Use.BACKING)) {
            refused.put(request.vm, added.ended(VmEntry.State.STOPPED));
            if (refused.size() > REFUSED_MAX) {
                refused.remove(refused.keySet().iterator().next());
            }
        }
        announce();
        return refusal;
    }

    /** The disks of refused VMs that lie on this VM's disks. A restart must not take them for its newer overlays. */
    public Stream<String> refusedClones(VmEntry of) {
        return Stream.concat(
                        refused.values().stream(),
                        startsOfPeers.values().stream().flatMap(List::stream))
                .filter(start -> start.state() == VmEntry.State.STOPPED
                        && DiskUsers.clashesBetween(start, of).findAny().isPresent())
                .flatMap(start -> Stream.ofNullable(start.machine()))
                .flatMap(machine -> machine.disks().stream());
    }

    /** Whether a refusal by {@link #admit} is final. If not, ask again soon: a host may be about to report a stop. */
    public boolean givesUp(String refusal, long askedNs, long nowNs) {
        if (nowNs - askedNs < PATIENCE_NS && (streak.allowsWait(askedNs) || refusal.endsWith(SOON_FREE))) {
            return false;
        }
        streak = streak.refused(askedNs, nowNs);
        return true;
    }

    /** The images of the VM's start that {@link #admit} has let pass. */
    Optional<List<Part>> admittedImages(VmId vm) {
        return Optional.ofNullable(admitted.get(vm))
                .map(one -> one.start.machine())
                .map(Machine::parts);
    }

    /** libvirt has ended the VM's qemu on this host, or has given its start up. */
    public void released(VmId vm, long nowNs) {
        releasedNs.put(vm, nowNs);
        admitted.remove(vm);
        announce();
    }

    /** Takes a peer's starts. Call it once this host has that feed's entries, which replace the finished starts. */
    void fetched(HostId peer, Catalog.Changes changes) {
        unmerged.remove(peer);
        startsOfPeers.put(peer, startsIn(changes));
    }

    /**
     * Takes a feed that the catalog does not merge. The VMs that run on the peer count as its starts, or their unknown
     * disks would refuse every start in the cell.
     */
    public void fetchedUnmerged(HostId peer, Catalog.Changes changes) {
        Map<VmId, VmEntry> entries = unmerged.computeIfAbsent(peer, any -> new TreeMap<>());
        changes.vms().forEach(entry -> entries.put(entry.vm(), entry));
        entries.values()
                .removeIf(entry -> entry.state() != VmEntry.State.RUNNING
                        || !entry.at().host().equals(peer));
        startsOfPeers.put(
                peer,
                Stream.concat(entries.values().stream(), startsIn(changes).stream())
                        .toList());
    }

    private static List<VmEntry> startsIn(Catalog.Changes changes) {
        return Objects.requireNonNullElse(changes.starts(), List.of());
    }

    /** Call it after the scan has been written to the catalog. */
    void scanned(Scan scan) {
        admitted.values().removeIf(one -> one.atNs < scan.begunNs() && isSettled(one.start.vm(), scan));
        releasedNs
                .entrySet()
                .removeIf(
                        end -> end.getValue() < scan.begunNs() && !scan.ended().containsKey(end.getKey()));
        announce();
        if (comparedAt == catalog.entries().sequence()) {
            return;
        }
        comparedAt = catalog.entries().sequence();
        new TreeSet<>(scan.active().keySet())
                .forEach(vm -> catalog.find(vm)
                        .filter(known -> tracker.runsHere(known.entry()) && isOvertaken(known.entry()))
                        .ifPresent(known -> catalog.publishEdit(known.entry(), known.definition())));
    }

    /** Another VM has started on its disk since its last change. A new stamp says that this VM used the disk last. */
    private boolean isOvertaken(VmEntry running) {
        return catalog.entries()
                .diskUsers()
                .clashesOf(running, other -> other.state() == VmEntry.State.STOPPED && other.run() > running.stamp())
                .findAny()
                .isPresent();
    }

    /** Whether the start has failed, or the catalog has the ids of the VM's disks. */
    private boolean isSettled(VmId vm, Scan scan) {
        Scan.Described found = scan.described().get(vm);
        return !scan.active().containsKey(vm)
                || (found != null
                        && !jobs.hasOvertaken(vm, scan)
                        && found.description().parts().stream()
                                .filter(part -> part.use().writesDisk())
                                .flatMap(part -> Stream.ofNullable(found.views().get(part.need())))
                                .noneMatch(view -> view.flaw().equals(Optional.of(Part.Flaw.UNCHECKED))));
    }

    private Optional<String> clashWithCatalog(VmEntry start, Map<VmId, List<Part>> present, Scan.Cell cell) {
        DiskUsers users = catalog.entries().diskUsers();
        if (!users.isContested(start)) {
            return Optional.empty();
        }
        Map<VmId, HostId> owners = new HashMap<>();
        ownedByPeers(cell).forEach(permit -> owners.put(permit.vm(), permit.destination()));
        // A host owns a VM from before its arrival until its last writes have landed.
        Function<VmEntry, Optional<String>> standing = other -> standing(other, cell)
                .or(() -> Optional.ofNullable(owners.get(other.vm()))
                        .map(host -> "is not yet known to have stopped on " + host + SOON_FREE));
        return users.clashesOf(start, other -> standing.apply(other).isPresent() && stillClashes(start, other, present))
                .findFirst()
                .map(clash ->
                        sentence(start, clash, other -> standing.apply(other).orElseThrow()));
    }

    /** Since the last scan, the other VM may have given the image up or put an overlay on it. */
    private boolean stillClashes(VmEntry start, VmEntry other, Map<VmId, List<Part>> present) {
        List<Part> now = present.get(other.vm());
        if (now == null) {
            return true;
        }
        List<Part> kept = partsOf(other.vm())
                .flatMap(old -> now.stream()
                        .filter(image -> image.need().equals(old.need()))
                        .map(image -> new Part(old.need(), image.use(), old.ids())))
                .toList();
        return DiskUsers.clashesBetween(start, entry(new Request(other.vm(), "", kept, false), kept))
                .findAny()
                .isPresent();
    }

    private Optional<String> clashWithStart(VmEntry start, Scan.Cell cell) {
        return starts(cell)
                .flatMap(other -> DiskUsers.clashesBetween(start, other))
                .findFirst()
                .map(clash -> sentence(start, clash, other -> "is starting on " + other.home()));
    }

    /** No hook sees a hot-plug, snapshot or block job. Until the catalog has the new image's ids, its name decides. */
    private Optional<String> clashWithChange(VmEntry start, List<ChangedVm> changed) {
        Map<String, List<String>> ids = new HashMap<>();
        Objects.requireNonNull(start.machine()).parts().forEach(image -> ids.put(image.need(), image.ids()));
        return changed.stream()
                .map(other -> entry(
                        other.host(),
                        other.vm(),
                        other.name(),
                        other.images().stream()
                                .filter(image -> partsOf(other.vm())
                                        .noneMatch(known -> known.need().equals(image.need())
                                                && known.use() == image.use()
                                                && !known.tiesToHost()))
                                .map(image -> image.tiesToHost()
                                        ? new Part(image.need(), image.use(), ids.getOrDefault(image.need(), List.of()))
                                        : image)
                                .toList()))
                .flatMap(other -> DiskUsers.clashesBetween(start, other))
                .findFirst()
                .map(clash -> sentence(start, clash, other -> "runs on " + other.home()));
    }

    private Stream<VmEntry> starts(Scan.Cell cell) {
        return Stream.concat(
                admitted.values().stream().map(Admitted::start),
                startsOfPeers.values().stream()
                        .flatMap(List::stream)
                        .filter(start -> start.state() == VmEntry.State.RUNNING
                                && cell.hasJoined(start.home(), start.at().bootId())
                                && !cell.isOver(start.at())));
    }

    /** Completes "the VM ..." if it uses its disks or may still do so. */
    private Optional<String> standing(VmEntry other, Scan.Cell cell) {
        HostId host = other.at().host();
        if (tracker.runsHere(other) && releasedNs.containsKey(other.vm())) {
            return Optional.empty();
        }
        // A proof may spare an ignored VM, and recovery never restarts one.
        boolean isIgnored = cell.ignores(other.vm());
        boolean mayRun = isIgnored ? cell.hasJoined(host, other.at().bootId()) : !cell.isOver(other.at());
        if (other.state() == VmEntry.State.RUNNING && mayRun) {
            boolean isSilent = cell.suspects().contains(host) || cell.isOver(other.at());
            return Optional.of((isSilent ? "may still run on " : "runs on ") + host);
        }
        return other.state() != VmEntry.State.STOPPED
                        && !isIgnored
                        && catalog.entries().policy(other).restartOrDefault()
                ? Optional.of("last ran on " + host + " and waits for its restart, which qf vm forget cancels")
                : Optional.empty();
    }

    /** A peer's heartbeat tells of a start whose entry has not arrived, so that VM may use any shared disk. */
    private Optional<String> unknownRun(VmId starting, Scan.Cell cell) {
        Catalog known = catalog.entries();
        return ownedByPeers(cell)
                .flatMap(permit -> known.latestChange(permit.vm()).stream())
                .filter(change -> !change.vm().equals(starting)
                        && change.run()
                                > known.vm(change.vm()).map(VmEntry::run).orElse(0L)
                        && starts(cell).noneMatch(start -> start.vm().equals(change.vm())))
                .findFirst()
                .map(change -> "VM " + change.vm() + " has started on " + change.by() + ", and the list of its disks"
                        + " has not reached this host; check the agent on " + change.by() + " and the network to it");
    }

    private Stream<Permit> ownedByPeers(Scan.Cell cell) {
        return cell.record().stream()
                .flatMap(record -> record.permits().stream())
                .filter(permit -> permit.stage() == PermitStage.REDEEMED
                        && !permit.destination().equals(self)
                        && !cell.isOver(permit.destination()));
    }

    private static boolean writesSharedImage(Request request) {
        return request.images.stream().anyMatch(image -> image.use().writesDisk() && !image.tiesToHost());
    }

    /** A migration adds no user to the shared images that the VM already has. */
    private List<Part> addedByMigration(Request request) {
        return request.images.stream()
                .filter(image -> partsOf(request.vm)
                        .noneMatch(old -> old.use() == image.use() && !Collections.disjoint(old.ids(), image.ids())))
                .toList();
    }

    private Stream<Part> partsOf(VmId vm) {
        return catalog.entries().vm(vm).stream().flatMap(VmEntry::parts);
    }

    private static String sentence(VmEntry start, DiskUsers.Clash clash, Function<VmEntry, String> standing) {
        boolean writes = clash.writer().vm().equals(start.vm());
        VmEntry other = writes ? clash.other() : clash.writer();
        return (writes ? "its disk, " : "its backing file, ") + clash.disk() + ", is "
                + (writes && !clash.bothWrite() ? "a backing file" : "a disk") + " of VM "
                + other.profile().name()
                + " (" + other.vm() + "). That VM " + standing.apply(other);
    }

    private VmEntry entry(Request request, List<Part> images) {
        return entry(new VmEntry.Location(self, bootId, 0), request.vm, request.name, images);
    }

    /** Enough of an entry to compare its images with others. */
    static VmEntry entry(HostId host, VmId vm, String name, List<Part> images) {
        return entry(new VmEntry.Location(host, new UUID(0, 0), 0), vm, name, images);
    }

    private static VmEntry entry(VmEntry.Location at, VmId vm, String name, List<Part> images) {
        VmProfile profile = VmProfile.plain(name, 0);
        return VmEntry.first(vm, at, profile)
                .described(profile, new Machine(at.host(), "", images, false, false, null, false, List.of()));
    }

    private void announce() {
        catalog.entries()
                .announce(Stream.concat(admitted.values().stream().map(Admitted::start), refused.values().stream())
                        .toList());
    }
}
