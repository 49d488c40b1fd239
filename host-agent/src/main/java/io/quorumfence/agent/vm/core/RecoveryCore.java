package io.quorumfence.agent.vm.core;

import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.catalog.LocalCopy;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.definition.FirmwareHistory;
import io.quorumfence.agent.vm.core.definition.OwnerActs;
import io.quorumfence.agent.vm.core.definition.StoppedVms;
import io.quorumfence.agent.vm.core.definition.StoredDefinitions;
import io.quorumfence.agent.vm.core.migration.HostChecks;
import io.quorumfence.agent.vm.core.run.ExaminedVms;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.core.run.VmTracker;
import io.quorumfence.agent.vm.core.shutdown.CellShutdown;
import io.quorumfence.agent.vm.core.shutdown.HostShutdown;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.FirmwareToStart;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.port.LocalFirmware;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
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

/**
 * What one agent process knows of the cell's VMs and of its own host. Scans write to it, and the operations in the
 * package {@code step} read and change its components. One thread uses it.
 */
public final class RecoveryCore {
    /** A hypervisor that has not answered for this long may have lost track of a start. */
    public static final long SILENT_NS = TimeUnit.SECONDS.toNanos(8);

    public final HostId self;
    public final StopCalls.Boot boot;
    public final List<HostId> peers;
    public final HostCatalog catalog;
    public final Jobs jobs = new Jobs();
    public final VmTracker tracker;
    public final OwnerActs acts;
    public final StoredDefinitions stored;
    private final StoppedVms stopped;
    public final FirmwareHistory firmware;
    public final Inquiries inquiries;
    private final ExaminedVms examined = new ExaminedVms();
    public final HostShutdown shutdown;
    public final CellShutdown cellShutdown;
    public final HostChecks checks = new HostChecks();
    public final Qemus qemus;
    public final DiskGuard disks;
    public final SecondWriters writers;
    public final AwayChanges away;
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
        cellShutdown = new CellShutdown(boot, catalog, tracker, jobs);
        shutdown = new HostShutdown(catalog, tracker, jobs, cellShutdown);
        qemus = new Qemus(self, jobs);
        writers = new SecondWriters(self, this.peers, catalog.entries(), jobs);
        away = new AwayChanges(self, this.peers, catalog, jobs);
    }

    public String nameOf(VmId vm) {
        return catalog.entries().vm(vm).map(entry -> entry.profile().name()).orElse(vm.toString());
    }

    /** Whether this host takes no VM, because it or the whole cell is shutting down. */
    public boolean isShuttingDown() {
        return shutdown.hasBegun() || cellShutdown.isUnderWay();
    }

    /** This host has all entries of the peer's feed. */
    public void fetched(HostId peer, Catalog.Changes changes) {
        catalog.fetched(peer, changes);
        disks.fetched(peer, changes);
    }

    /** Rises from 0 whenever {@link #stored} or {@link #firmware} should be saved. */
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

    /** The parts that the VM's entry names, if they are this host's or the VM writes one of its backing files again. */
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

    /** The files of the backup job that the VM's entry names. */
    public static List<String> backupFiles(Optional<VmEntry> entry) {
        return entry.map(VmEntry::machine).stream()
                .flatMap(machine -> machine.leftovers().stream())
                .filter(image -> image.is(Machine.Leftover.Kind.IN_BACKUP))
                .map(Machine.Leftover::path)
                .toList();
    }

    /** The inactive VMs that a scan has to describe: those that are down, and some that are stopped. */
    public Set<VmId> toDescribe(Map<VmId, Hypervisor.Stored> defined, Set<VmId> active, Scan.Cell cell, long nowNs) {
        Map<VmId, Hypervisor.Stored> off = new HashMap<>(defined);
        off.keySet().removeAll(active);
        List<VmId> urgent = Stream.of(
                        off.keySet().stream().filter(vm -> acts.isDown(vm, cell)),
                        inquiries.vms(),
                        stored.chosen().stream())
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

    public List<HostAction> scanned(Scan scan, long nowNs) {
        if (!isAnswering || nowNs - answeredNs >= SILENT_NS) {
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
        disks.scanned(scan);
        away.scanned(scan);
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
                .filter(entry -> !jobs.isStoppedByOperator(entry.vm()))
                .toList();
    }

    /** Nobody has stopped this VM of {@link #unattendedEnds}, which has left this firmware state. */
    public void crashedUnattended(VmEntry entry, List<Definition.SealedFile> firmware) {
        tracker.publishLastFirmware(entry.vm(), firmware);
        catalog.count(entry, current -> tracker.runsHere(current) ? current.ended(VmEntry.State.CRASHED) : current);
    }

    public void scanFailed() {
        stored.scanFailed();
        isAnswering = false;
    }

    /** For how long the hypervisor had answered without a break at the latest scan. */
    public long answeringNs() {
        return answeredNs - answeringSinceNs;
    }

    public void edit(RecoveryCalls.Edit edit, Scan.Cell cell) {
        cell.record().ifPresent(record -> catalog.recordIsAt(record.version()));
        edit.retries().forEach(vm -> acts.endWait(vm, cell));
        cellShutdown.binding().retry(edit.retries(), cell);
        // This lets the coordinator order the overdue guests again.
        boolean retriesAll =
                edit.drains().stream().anyMatch(drain -> drain.host().equals(self));
        jobs.withdrawStops(
                stop -> !jobs.asked.contains(stop.vm())
                        && (retriesAll || edit.retries().contains(stop.vm())),
                Long.MAX_VALUE);
        acts.operator(edit);
        if (edit.forget() != null && stored.find(edit.forget().vm()).isEmpty()) {
            acts.forgetLostRun(edit.forget().vm());
        }
    }

    /** The VMs that this agent is starting, is about to start, or is defining. */
    public List<VmId> starting() {
        return Stream.of(jobs.starting, jobs.queued, jobs.receiving)
                .flatMap(Set::stream)
                .sorted()
                .toList();
    }

    /** Why the hook must refuse this start. A migration brings its own disks, which a spare copy then gets. */
    public Optional<String> startRefusal(VmId vm, boolean incoming, Scan.Cell cell) {
        boolean isSpare = stored.find(vm)
                .filter(copy -> copy.standing() == LocalCopy.Standing.SPARE || stored.runsInThisBoot(copy))
                .isPresent();
        if (jobs.starting.contains(vm) || cell.ignores(vm) || (incoming && isSpare)) {
            return Optional.empty();
        }
        return stored.refusal(vm, incoming ? Optional.empty() : disksOfStart(vm));
    }

    /** The disks that the VM writes, if the hook has let its start pass. */
    public Optional<List<String>> disksOfStart(VmId vm) {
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

    /** The flaws of these VMs' parts. It reads no state of the core, so other threads need not wait for it. */
    public static List<RecoveryCalls.Finding> findings(List<VmEntry> vms, Function<Part, Part.View> views) {
        Stream<RecoveryCalls.Finding> unproven = vms.stream()
                .flatMap(entry -> replicated(entry)
                        .flatMap(part -> VolumeFact.unproven(
                                part, views.apply(part), entry.at().host())
                                .map(why -> new RecoveryCalls.Finding(
                                        VolumeFact.READ_REPLICAS.key(part), Part.Flaw.SLOW, why))
                                .stream()));
        Stream<Part> parts = vms.stream().flatMap(VmEntry::parts).distinct();
        Stream<RecoveryCalls.Finding> flaws = parts.flatMap(part -> {
            Part.View view = VolumeFact.compared(part, views.apply(part));
            return Stream.concat(
                    part.flawIn(view).map(flaw -> new RecoveryCalls.Finding(part.key(), flaw, view.why())).stream(),
                    VolumeFact.drawbacks(part, view));
        });
        return Stream.concat(flaws, unproven).distinct().toList();
    }

    /** The disks of which a host may have an old replica. */
    public static Stream<Part> replicated(VmEntry entry) {
        return entry.parts().filter(part -> VolumeFact.CURRENT_REPLICAS.of(part).isPresent());
    }

    /** The names of the VMs that are defined and off here, while this host is drained. */
    public List<String> shutOff() {
        return catalog.entries().isDrained(self) ? shutOff : List.of();
    }

    /** As of the latest scan. */
    public boolean hookEnforces() {
        return hookEnforces;
    }
}
