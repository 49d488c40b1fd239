package io.quorumfence.agent.recovery.core;

import io.quorumfence.agent.recovery.core.definition.FirmwareHistory;
import io.quorumfence.agent.recovery.core.definition.LeftImages;
import io.quorumfence.agent.recovery.core.definition.OwnerActs;
import io.quorumfence.agent.recovery.core.definition.StoppedVms;
import io.quorumfence.agent.recovery.core.definition.StoredDefinitions;
import io.quorumfence.agent.recovery.core.run.ExaminedVms;
import io.quorumfence.agent.recovery.core.run.Jobs;
import io.quorumfence.agent.recovery.core.run.VmTracker;
import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.FirmwareToStart;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.agent.recovery.host.LocalFirmware;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ActiveAlert;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VolumeFact;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One agent process's part in recovery. Its step, {@code HostRecovery}, calls it and its components. */
public final class RecoveryCore {
    /** A hypervisor that has not answered for this long may have lost track of a start. */
    public static final long SILENT_NS = TimeUnit.SECONDS.toNanos(8);

    private final HostId self;
    private final StopCalls.Boot boot;
    private final List<HostId> peers;
    private final HostCatalog catalog;
    private final Jobs jobs = new Jobs();
    private final VmTracker tracker;
    private final OwnerActs acts;
    private final StoredDefinitions stored;
    private final StoppedVms stopped;
    private final FirmwareHistory firmware;
    private final Inquiries inquiries;
    private final ExaminedVms examined = new ExaminedVms();
    private final VmStarter starter;
    private final VmMover mover;
    private final HostShutdown shutdown;
    private final GuestStops stops;
    private final CellShutdown cellShutdown;
    private final HostChecks checks = new HostChecks();
    private final Guests guests;
    private final Qemus qemus;
    private final DiskGuard disks;
    private final AwayChanges away;
    private List<String> shutOff = List.of();
    private boolean hookEnforces;
    private boolean isAnswering;
    private long answeredNs;
    private long answeringSinceNs;

    /** @param peers the other members of the cell */
    public RecoveryCore(HostId self, UUID bootId, List<HostId> peers) {
        this.self = self;
        this.peers = List.copyOf(peers);
        boot = new StopCalls.Boot(self, bootId);
        catalog = new HostCatalog(self, peers);
        tracker = new VmTracker(self, bootId, catalog);
        firmware = new FirmwareHistory(self, bootId, catalog.entries());
        acts = new OwnerActs(self, bootId, catalog, firmware);
        stored = new StoredDefinitions(self, bootId, catalog, acts);
        disks = new DiskGuard(self, bootId, catalog, tracker, jobs);
        stopped = new StoppedVms(self, catalog, stored, firmware);
        inquiries = new Inquiries(self, catalog, stored, firmware, jobs);
        starter = new VmStarter(self, catalog, tracker, stored, acts, disks, inquiries, firmware, jobs);
        stops = new GuestStops(catalog, tracker, jobs);
        cellShutdown = new CellShutdown(boot, catalog, tracker, jobs, stops);
        shutdown = new HostShutdown(catalog, tracker, jobs, cellShutdown);
        mover = new VmMover(catalog, tracker, jobs, checks, shutdown);
        guests = new Guests(self, catalog, tracker, jobs);
        qemus = new Qemus(self, jobs);
        away = new AwayChanges(self, this.peers, catalog, stops);
    }

    public StopCalls.Boot boot() {
        return boot;
    }

    public List<HostId> peers() {
        return peers;
    }

    public String nameOf(VmId vm) {
        return catalog.entries().vm(vm).map(entry -> entry.profile().name()).orElse(vm.toString());
    }

    public HostCatalog catalog() {
        return catalog;
    }

    public VmStarter starter() {
        return starter;
    }

    public Inquiries inquiries() {
        return inquiries;
    }

    public VmMover mover() {
        return mover;
    }

    public HostShutdown shutdown() {
        return shutdown;
    }

    public GuestStops stops() {
        return stops;
    }

    public CellShutdown cellShutdown() {
        return cellShutdown;
    }

    /** Whether this host takes no VM, because it or the whole cell is shutting down. */
    public boolean isShuttingDown() {
        return shutdown.hasBegun() || cellShutdown.isUnderWay();
    }

    /** @param powersOff ask systemd to power this host off */
    public record DueStops(List<GuestStops.Step> steps, boolean powersOff) {}

    /** Call it twice a second, also while the hypervisor does not answer. */
    public DueStops dueStops(Scan.Cell cell, long nowNs) {
        boolean powersOff = cellShutdown.step(cell, shutdown.hasBegun(), nowNs);
        ShutdownBinding binding = cellShutdown.binding();
        binding.observe(cell);
        binding.powersOffFor(cellShutdown.needsHost() ? 0 : shutdown.cellOrder().orElse(0L));
        return new DueStops(stops.step(isShuttingDown() || catalog.entries().isDrained(self), nowNs), powersOff);
    }

    public HostChecks checks() {
        return checks;
    }

    public Guests guests() {
        return guests;
    }

    public Qemus qemus() {
        return qemus;
    }

    public DiskGuard disks() {
        return disks;
    }

    public LeftImages leftImages() {
        return stored.leftImages();
    }

    public FirmwareHistory firmware() {
        return firmware;
    }

    public AwayChanges away() {
        return away;
    }

    /** This host has all entries of the peer's feed. */
    public void fetched(HostId peer, Catalog.Changes changes) {
        catalog.fetched(peer, changes);
        disks.fetched(peer, changes);
    }

    /** The alerts about this host's uplinks, its health command and its guests. */
    public List<ActiveAlert> alerts(long nowNs) {
        return Stream.of(checks.alerts(self, nowNs), guests.alerts(nowNs), qemus.alerts())
                .flatMap(List::stream)
                .toList();
    }

    /** Takes what an earlier process saved of {@link #copies}. */
    public void remember(List<LocalCopy> saved) {
        stored.remember(saved);
    }

    /** What to keep on the host's disk. */
    public List<LocalCopy> copies() {
        return stored.all();
    }

    /** Rises from 0 whenever {@link #copies} or {@link #firmware} should be saved. */
    public long copiesRevision() {
        return stored.revision() + firmware.revision();
    }

    /** The names of the VMs that should be active. Read it before the list, or a new VM would seem to have ended. */
    public Map<VmId, String> expected() {
        Map<VmId, String> names = new TreeMap<>();
        Stream.concat(
                        catalog.entries().wanted().stream().filter(tracker::runsHere),
                        stored.all().stream()
                                .filter(stored::runsInThisBoot)
                                .flatMap(copy -> catalog.entries().vm(copy.vm()).stream()))
                .forEach(entry -> names.put(entry.vm(), entry.profile().name()));
        return names;
    }

    /** The same, from the VM's entry. */
    public static List<Part> publishedParts(Optional<VmEntry> entry, HostId self, List<Part> now) {
        List<String> disks = now.stream()
                .filter(part -> part.use().writesDisk())
                .map(Part::need)
                .toList();
        Predicate<Part> isWrittenAgain = part -> part.use() == Part.Use.BACKING && disks.contains(part.need());
        return entry.map(VmEntry::machine)
                .filter(machine ->
                        machine.home().equals(self) || machine.parts().stream().anyMatch(isWrittenAgain))
                .map(Machine::parts)
                .orElse(List.of());
    }

    /** The VM's UEFI variables and TPM state, if it runs here by the catalog. */
    public List<Definition.SealedFile> publishedFirmware(VmId vm) {
        return catalog.find(vm)
                .filter(known -> tracker.runsHere(known.entry()))
                .map(Bundle.Vm::definition)
                .map(definition -> definition.extrasOrNone().firmware())
                .orElse(List.of());
    }

    /** The same, from the VM's entry. */
    public static List<String> backupFiles(Optional<VmEntry> entry) {
        return entry.map(VmEntry::machine).stream()
                .flatMap(machine -> machine.leftovers().stream())
                .filter(image -> image.is(Machine.Leftover.Kind.IN_BACKUP))
                .map(Machine.Leftover::path)
                .toList();
    }

    /** Whether the VM is wanted and does not run, so that its owner's edits count. */
    public boolean isDown(VmId vm, Scan.Cell cell) {
        return acts.isDown(vm, cell);
    }

    /** The inactive VMs that a scan has to describe: those that are down, and some that are stopped. */
    public Set<VmId> toDescribe(Map<VmId, Hypervisor.Stored> defined, Set<VmId> active, Scan.Cell cell, long nowNs) {
        Map<VmId, Hypervisor.Stored> off = new HashMap<>(defined);
        off.keySet().removeAll(active);
        List<VmId> urgent = Stream.of(
                        off.keySet().stream().filter(vm -> isDown(vm, cell)), inquiries.vms(), stored.chosen().stream())
                .flatMap(Function.identity())
                .filter(off::containsKey)
                .toList();
        Catalog entries = catalog.entries();
        off.keySet()
                .removeIf(vm -> !entries.isStopped(vm)
                        && entries.vm(vm).filter(tracker::runsHere).isEmpty());
        Set<VmId> all = examined.next(
                off,
                vm -> catalog.copies()
                        .own(vm)
                        .filter(copy -> copy.digest()
                                .equals(Objects.requireNonNull(off.get(vm)).digest()))
                        .isPresent(),
                nowNs);
        all.addAll(urgent);
        return all;
    }

    /** The VMs whose parts this host reports on: those that should run, and those that an operator asks for. */
    public List<VmEntry> surveyed() {
        List<VmEntry> asked = inquiries
                .vms()
                .flatMap(vm -> catalog.entries().usableCopies(vm).stream()
                        .map(copy -> StoredVm.entry(vm, copy, VmEntry.State.STOPPED)))
                .toList();
        List<VmEntry> wanted = catalog.entries().wanted();
        return asked.isEmpty()
                ? wanted
                : Stream.concat(wanted.stream(), asked.stream()).toList();
    }

    /** What the hypervisor has to accept for a restart here. A definition that this host has stored may stay. */
    public Stream<String> definitionsToStart(VmEntry entry) {
        return catalog.lastDefinition(entry).stream()
                .flatMap(
                        found -> Stream.of(found.live(), stored.find(entry.vm()).isEmpty() ? found.persistent() : ""))
                .filter(xml -> !xml.isEmpty());
    }

    /** An operator has given this host's libvirt the definition that the VM starts with next. */
    public void defined(VmLookup.Defined choice, long nowNs) {
        stored.choose(choice.vm(), choice.digest(), Boolean.TRUE.equals(choice.force()), nowNs);
    }

    public List<HostAction> scanned(Scan scan, long nowNs) {
        if (!isAnswering(nowNs)) {
            answeringSinceNs = nowNs;
        }
        isAnswering = true;
        answeredNs = nowNs;
        hookEnforces = scan.cell().hookEnforces();
        scan.cell().record().ifPresent(record -> catalog.recordIsAt(record.version()));
        List<HostAction> out = new ArrayList<>();
        catalog.forgetStopped(nowNs);
        stored.noteArrivals(scan, jobs);
        Map<VmId, VmEntry.State> ends = tracker.scan(scan, jobs, out, nowNs);
        stopped.noteRemovals(scan, jobs);
        stored.scan(scan, jobs, ends, out);
        stopped.scan(scan, jobs);
        examined.scanned(scan);
        inquiries.scanned(scan, out, nowNs);
        starter.endUnused(scan, nowNs - answeringSinceNs, out);
        disks.scanned(scan);
        away.scanned(scan, jobs);
        firmware.scanned(scan);
        jobs.scanned(scan);
        shutOff = scan.stored().entrySet().stream()
                .filter(vm -> !scan.active().containsKey(vm.getKey())
                        && !jobs.isMigrating(vm.getKey())
                        && !jobs.hasOvertaken(vm.getKey(), scan)
                        && catalog.entries()
                                .described(vm.getKey())
                                .filter(entry -> !entry.home().equals(self))
                                .isEmpty())
                .map(vm -> vm.getValue().name())
                .sorted()
                .toList();
        return out;
    }

    /** The VMs that have lost their process while the hypervisor does not answer, so that no scan can tell why. */
    public List<VmEntry> unattendedEnds(Scan.Cell cell, long nowNs) {
        Set<VmId> present = cell.present().orElse(null);
        if (present == null || nowNs - answeredNs < SILENT_NS || !cell.hookEnforces()) {
            return List.of();
        }
        return catalog.entries().wanted().stream()
                .filter(entry -> tracker.runsHere(entry) && !present.contains(entry.vm()))
                .filter(entry -> !jobs.starting.contains(entry.vm()) && !jobs.isMigrating(entry.vm()))
                .filter(entry -> disks.admittedImages(entry.vm()).isEmpty())
                .filter(entry -> !stops.isStoppedByOperator(entry.vm()))
                .toList();
    }

    /** Nobody has stopped this VM of {@link #unattendedEnds}. */
    public void crashedUnattended(VmEntry entry) {
        catalog.count(entry, current -> tracker.runsHere(current) ? current.ended(VmEntry.State.CRASHED) : current);
    }

    /** The same, with the firmware state that the VM has left. */
    public void crashedUnattended(VmEntry entry, List<Definition.SealedFile> firmware) {
        tracker.publishLastFirmware(entry.vm(), firmware);
        crashedUnattended(entry);
    }

    /** Takes a list from before the first scan, which waits for the peers. A later change is an owner's edit. */
    public void listed(Map<VmId, Hypervisor.Stored> defined) {
        stored.listed(defined);
    }

    public void scanFailed() {
        stored.scanFailed();
        isAnswering = false;
    }

    public boolean isAnswering(long nowNs) {
        return isAnswering && nowNs - answeredNs < SILENT_NS;
    }

    /** Whether the pending {@link HostAction.Restore} follows a restart. A migration damages no checkpoint. */
    public boolean wasRestarted(VmId vm) {
        return tracker.wasRestarted(vm);
    }

    /** {@link HostAction.Restore} is done, well or not. */
    public void restored(VmId vm, long nowNs) {
        tracker.restored(vm, nowNs);
    }

    public void edit(RecoveryCalls.Edit edit, Scan.Cell cell) {
        cell.record().ifPresent(record -> catalog.recordIsAt(record.version()));
        edit.retries().forEach(vm -> acts.endWait(vm, cell));
        cellShutdown.binding().retry(edit.retries(), cell);
        stops.retry(vm -> edit.retries().contains(vm)
                || edit.drains().stream().anyMatch(drain -> drain.host().equals(self)));
        acts.operator(edit);
        if (edit.forget() != null && stored.find(edit.forget().vm()).isEmpty()) {
            acts.forgetLostRun(edit.forget().vm());
        }
    }

    /** Takes the place of an edit that forgets a run which is known to have been stopped. */
    public void confirmStop(RecoveryCalls.Run run) {
        acts.confirmStop(run);
    }

    /** The VMs that this agent is starting or defining. */
    public List<VmId> starting() {
        return Stream.concat(jobs.starting.stream(), jobs.receiving.stream())
                .sorted()
                .toList();
    }

    /** Whether the answer of {@link #startRefusal} depends on what the other hosts know. */
    public boolean dependsOnPeers(VmId vm) {
        return !jobs.starting.contains(vm)
                && (stored.find(vm).isPresent() || (disks.admittedImages(vm).isPresent() && stored.mayHave(vm)));
    }

    /** Whether the hook must refuse to boot the VM. It cannot tell libvirt's autostart from an owner's start. */
    public boolean staysOffWithCell(VmId vm, Scan.Cell cell) {
        return !jobs.starting.contains(vm)
                && !cell.ignores(vm)
                && cellShutdown.binding().observe(cell);
    }

    /** The same for a start that may be a migration. That brings its own disks, which a spare copy then gets. */
    public Optional<String> startRefusal(VmId vm, boolean incoming, Scan.Cell cell) {
        boolean isSpare = stored.find(vm)
                .filter(copy -> copy.standing() == LocalCopy.Standing.SPARE || stored.runsInThisBoot(copy))
                .isPresent();
        if (jobs.starting.contains(vm) || cell.ignores(vm) || (incoming && isSpare)) {
            return Optional.empty();
        }
        return stored.refusal(vm, incoming ? Optional.empty() : disksOfStart(vm));
    }

    /** What this host has to look at before {@link #startRefusal} can judge a start that is no migration. */
    public Optional<LeftImages.Question> imagesInQuestion(VmId vm) {
        return disksOfStart(vm)
                .filter(any -> !jobs.starting.contains(vm))
                .flatMap(all -> leftImages().question(vm, all));
    }

    /** The disks whose replicas this host has to check before somebody else starts the VM here. */
    public List<Part> replicasInQuestion(VmId vm) {
        List<String> written =
                disksOfStart(vm).filter(any -> !jobs.starting.contains(vm)).orElse(List.of());
        return catalog.entries().described(vm).stream()
                .flatMap(RecoveryCore::replicated)
                .filter(part -> written.contains(part.need()))
                .toList();
    }

    /** @param sights of {@link #replicasInQuestion}, by need */
    public Optional<String> replicaRefusal(VmId vm, Map<String, Part.Sight> sights) {
        String force = catalog.entries().isStopped(vm) ? "start" : "retry";
        return catalog.entries()
                .vm(vm)
                .flatMap(last -> replicasInQuestion(vm).stream()
                        .flatMap(part -> VolumeFact.unproven(
                                part,
                                sights.getOrDefault(part.need(), Part.Sight.of(Part.Flaw.HUNG)),
                                last.at().host(),
                                self)
                                .map(why -> self + " cannot use " + part.need() + ": " + why
                                        + "; to accept the loss, run qf vm " + force + " " + vm + " --force")
                                .stream())
                        .findFirst());
    }

    private Optional<List<String>> disksOfStart(VmId vm) {
        return disks.admittedImages(vm)
                .map(images -> images.stream()
                        .filter(image -> image.use().writesDisk())
                        .map(Part::need)
                        .toList());
    }

    /** The firmware state to put in place when somebody else starts a VM here. */
    public FirmwareToStart firmwareFor(VmId vm, Scan.Cell cell) {
        if (jobs.starting.contains(vm)) {
            return FirmwareToStart.NONE;
        }
        if (catalog.entries().isStopped(vm)) {
            return stopped.firmwareFor(vm);
        }
        Bundle.Vm known =
                catalog.find(vm).filter(one -> acts.isDown(one.entry(), cell)).orElse(null);
        Definition definition = known == null ? null : known.definition();
        if (known == null || definition == null) {
            return FirmwareToStart.NONE;
        }
        List<Definition.SealedFile> files = definition.extrasOrNone().firmware();
        return new FirmwareToStart(
                files, known.entry().at().host().equals(self) ? firmware.judge(vm, files) : LocalFirmware.NONE);
    }

    private static List<Part> parts(List<VmEntry> vms) {
        return vms.stream()
                .map(VmEntry::machine)
                .flatMap(machine -> Stream.ofNullable(machine).map(Machine::parts))
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /** The flaws of these VMs' parts. It reads no state of the core, so other threads need not wait for it. */
    public static List<RecoveryCalls.Finding> findings(List<VmEntry> vms, Function<Part, Part.Sight> sights) {
        Stream<RecoveryCalls.Finding> unproven = vms.stream()
                .flatMap(entry -> replicated(entry)
                        .flatMap(part -> VolumeFact.unproven(
                                part, sights.apply(part), entry.at().host())
                                .map(why -> new RecoveryCalls.Finding(
                                        VolumeFact.READ_REPLICAS.key(part), Part.Flaw.SLOW, why))
                                .stream()));
        Stream<RecoveryCalls.Finding> flaws = parts(vms).stream().flatMap(part -> {
            Part.Sight sight = VolumeFact.compared(part, sights.apply(part));
            return Stream.concat(
                    part.flawIn(sight).map(flaw -> new RecoveryCalls.Finding(part.key(), flaw, sight.why())).stream(),
                    VolumeFact.drawbacks(part, sight));
        });
        return Stream.concat(flaws, unproven).distinct().toList();
    }

    /** The disks of which a host may have an old replica. */
    private static Stream<Part> replicated(VmEntry entry) {
        return Stream.ofNullable(entry.machine())
                .flatMap(machine -> machine.parts().stream())
                .filter(part -> VolumeFact.CURRENT_REPLICAS.of(part).isPresent());
    }

    public RecoveryCalls.Survey survey(List<RecoveryCalls.Finding> findings, long nowNs) {
        return new RecoveryCalls.Survey(
                findings,
                catalog.entries().isDrained(self) ? shutOff : List.of(),
                guests.vitals(checks.all(nowNs), nowNs),
                hookEnforces,
                List.of(),
                shutdown.polled(nowNs),
                mover.report(nowNs),
                null,
                null);
    }
}
