package io.quorumfence.agent.vm.core;

import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.catalog.LocalCopy;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.catalog.StoredCopies;
import io.quorumfence.agent.vm.core.definition.FirmwareHistory;
import io.quorumfence.agent.vm.core.definition.StoredDefinitions;
import io.quorumfence.agent.vm.core.run.ExaminedVms;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.port.LocalFirmware;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.DiskUsers;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.InventoryCalls.Answer;
import io.quorumfence.model.recovery.InventoryCalls.Inquiry;
import io.quorumfence.model.recovery.InventoryCalls.Source;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.StoredVm.Copy;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The starts and moves of stopped VMs that operators are asking of this host just now. None is stored, and each lapses
 * unless the coordinator repeats it, so that nothing starts or moves after its command has ended.
 */
public final class Inquiries {
    private static final int OPEN_MAX = 1_000;
    private static final long URGENT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final class Open {
        final VmId vm;
        final long sinceNs;
        long repeatedNs;
        boolean isRefreshed;
        boolean isScanned;
        boolean isReceiving;
        boolean isReceived;
        List<VmFailure> failures = List.of();
        String refusal = "";

        @Nullable
        Source receive;

        Open(VmId vm, long sinceNs) {
            this.vm = vm;
            this.sinceNs = sinceNs;
        }
    }

    private record Arrival(Copy source, Definition definition, List<StoredVm.Superseded> displaced) {}

    private final HostId self;
    private final Catalog entries;
    private final StoredCopies copies;
    private final StoredDefinitions local;
    private final FirmwareHistory firmware;
    private final Jobs jobs;
    private final Map<String, Open> open = new TreeMap<>();
    private final Map<VmId, Arrival> arriving = new HashMap<>();

    Inquiries(HostId self, HostCatalog catalog, StoredDefinitions local, FirmwareHistory firmware, Jobs jobs) {
        this.firmware = firmware;
        this.self = self;
        this.local = local;
        this.jobs = jobs;
        entries = catalog.entries();
        copies = catalog.copies();
    }

    /** The adapter scans soon afterwards. */
    public Receipt ask(Inquiry inquiry, long nowNs) {
        lapse(nowNs);
        if (open.size() >= OPEN_MAX && !open.containsKey(inquiry.id())) {
            return new Receipt(false, "too many VMs are being started or moved");
        }
        Open one = open.computeIfAbsent(inquiry.id(), id -> new Open(inquiry.vm(), nowNs));
        one.repeatedNs = nowNs;
        one.receive = inquiry.receive();
        return Receipt.ACCEPTED;
    }

    /** Whether an inquiry that has just come still needs a scan for its answer. */
    public boolean isAwaited(long nowNs) {
        return open.values().stream().anyMatch(one -> !one.isScanned && nowNs - one.sinceNs < URGENT_NS);
    }

    /** The VMs of new inquiries. The adapter's next scan must not describe them from a cache. */
    public List<VmId> takeNew() {
        List<Open> fresh =
                open.values().stream().filter(one -> !one.isRefreshed).toList();
        fresh.forEach(one -> one.isRefreshed = true);
        return fresh.stream().map(one -> one.vm).toList();
    }

    /** Takes a stopped VM out of the catalog. Each host backs its definition up and removes it. */
    public Receipt discard(RecoveryCalls.Run run) {
        VmId vm = run.vm();
        List<Copy> usable = entries.usableCopies(vm);
        if (usable.isEmpty() || entries.lastRun(vm) != run.run()) {
            return new Receipt(false, "this host does not have the VM as stopped");
        }
        if (local.find(vm).isPresent()) {
            return new Receipt(false, "it is defined on " + self + "; virsh undefine deletes it there");
        }
        copies.end(vm, usable.get(0), copies.others(vm, true, any -> true));
        return Receipt.ACCEPTED;
    }

    /** {@link HostAction.Receive} is over; with the reason if it has failed. */
    public void received(VmId vm, Optional<String> failure, long nowNs) {
        Arrival arrival = Objects.requireNonNull(arriving.remove(vm));
        Copy source = arrival.source;
        if (failure.isEmpty() && entries.isStopped(vm) && entries.lastRun(vm) == source.run()) {
            Machine machine = source.machine().on(self);
            copies.replace(
                    vm,
                    source.run(),
                    new StoredCopies.Content(StoredVm.Presence.COMPLETE, source.profile(), machine, arrival.definition),
                    arrival.displaced);
            local.received(vm, machine);
        }
        open.values().stream()
                .filter(one -> one.vm.equals(vm) && one.isReceiving)
                .forEach(one -> {
                    one.isReceived = failure.isEmpty();
                    one.refusal = failure.map(why -> self + " cannot define it: " + why)
                            .orElse("");
                });
        jobs.ended(vm, nowNs);
        announce();
    }

    Stream<VmId> vms() {
        return open.values().stream().map(one -> one.vm).distinct();
    }

    /** The copy that an order names, unless its inquiry has lapsed or the VM has changed. */
    public Optional<Copy> find(VmId vm, Source source) {
        boolean hasUnpublishedEdit = copies.own(vm)
                .filter(StoredCopies::isInLibvirt)
                .filter(own ->
                        !local.hasNoted(vm, own.digest()) && local.verdict(vm).allowsPublication())
                .isPresent();
        return entries.usableCopies(vm).stream()
                .filter(copy -> open.containsKey(source.inquiry()) && !hasUnpublishedEdit)
                .filter(copy -> copy.host().equals(source.host())
                        && copy.version() == source.version()
                        && copy.revision() >= source.revision())
                .findFirst();
    }

    public Hypervisor.Launch launch(VmId vm, Copy source, Definition definition, Set<String> ejected) {
        boolean isOwn = source.host().equals(self) && local.hasNoted(vm, source.digest());
        return new Hypervisor.Launch(
                vm,
                definition,
                local.find(vm).map(LocalCopy::digest).orElse(""),
                isOwn,
                isOwn && source.presence() == StoredVm.Presence.COMPLETE
                        ? firmware.judge(vm, definition.extrasOrNone().firmware())
                        : LocalFirmware.NONE,
                ejected,
                isOwn && source.profile().resumes(),
                Hypervisor.LastEnd.STOP);
    }

    /** Names a stopped VM whose image lies on one of this VM's disks. It may be where no search for overlays looks. */
    public Optional<String> linkedClone(VmEntry template) {
        List<String> disks = Objects.requireNonNull(template.machine()).disks();
        return entries.stopped().stream()
                .flatMap(vm -> entries.described(vm).stream())
                .filter(other -> Objects.requireNonNull(other.machine()).parts().stream()
                        .anyMatch(part -> part.use() == Part.Use.BACKING && disks.contains(part.need())))
                .filter(other ->
                        DiskUsers.clashesBetween(template, other).findAny().isPresent())
                .map(other -> "the image of VM " + other.profile().name() + " is a newer overlay of one of its disks")
                .findFirst();
    }

    public void failed(Source source, VmEntry entry, VmFailure.Kind kind, String reason) {
        Optional.ofNullable(open.get(source.inquiry()))
                .ifPresent(one -> one.failures = entry.withFailures(one.failures)
                        .failed(self, kind, reason)
                        .failures());
        announce();
    }

    public void refuse(Source source, String why) {
        Optional.ofNullable(open.get(source.inquiry())).ifPresent(one -> one.refusal = why);
        announce();
    }

    public void lapse(long nowNs) {
        open.values().removeIf(one -> nowNs - one.repeatedNs > InventoryCalls.INQUIRY_NS);
    }

    /** Call it after the scan has been written to the catalog. */
    void scanned(Scan scan, List<HostAction> out, long nowNs) {
        lapse(nowNs);
        for (Open one : open.values()) {
            one.isScanned |= one.sinceNs < scan.begunNs() && isPublished(one.vm, scan);
            if (one.receive != null && !one.isReceiving) {
                one.isReceiving = find(one.vm, one.receive)
                        .filter(source -> receive(one.vm, source, scan, out))
                        .isPresent();
            }
        }
        // An operator's own definition becomes the only one, and gets the VM's firmware state.
        local.chosen()
                .removeIf(vm -> copies.own(vm)
                        .filter(own -> local.isChosen(vm, scan)
                                && isPublished(vm, scan)
                                && local.hasNoted(vm, own.digest())
                                && receive(vm, own, scan, out))
                        .isPresent());
        announce();
    }

    private boolean isPublished(VmId vm, Scan scan) {
        if (!entries.isStopped(vm)) {
            return !scan.ended().containsKey(vm);
        }
        return !scan.active().containsKey(vm)
                && (!scan.stored().containsKey(vm)
                        || ExaminedVms.isIdentified(scan.described().get(vm)));
    }

    private boolean receive(VmId vm, Copy source, Scan scan, List<HostAction> out) {
        Definition definition = copies.definition(vm, source).orElse(null);
        if (definition == null || jobs.hasOvertaken(vm, scan) || scan.active().containsKey(vm)) {
            return false;
        }
        jobs.receiving.add(vm);
        arriving.put(vm, new Arrival(source, definition, copies.displacedBy(vm, source)));
        out.add(new HostAction.Receive(launch(vm, source, definition, Set.of())));
        return true;
    }

    private void announce() {
        List<Answer> answers = new ArrayList<>();
        open.forEach((id, one) -> {
            if (one.isScanned) {
                List<Long> revisions = entries.usableCopies(one.vm).stream()
                        .map(Copy::revision)
                        .toList();
                answers.add(new Answer(id, revisions, one.failures, one.refusal, one.isReceived));
            }
        });
        entries.answer(answers);
    }
}
