package io.quorumfence.agent.recovery.core;

import io.quorumfence.agent.recovery.core.definition.FirmwareHistory;
import io.quorumfence.agent.recovery.core.definition.OwnerActs;
import io.quorumfence.agent.recovery.core.definition.StoredDefinitions;
import io.quorumfence.agent.recovery.core.run.Descriptions;
import io.quorumfence.agent.recovery.core.run.Jobs;
import io.quorumfence.agent.recovery.core.run.VmTracker;
import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.agent.recovery.host.LocalFirmware;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.message.Markers;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.RecoveryCalls.Start;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure.Kind;
import io.quorumfence.model.recovery.VolumeFact;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a VM's parts, redeems its permit and starts it once, and ends the permits of starts that came to nothing.
 * After {@link #order}, the adapter follows the steps from {@link #begin} until one is {@link StartStep.Done}.
 */
public final class VmStarter {
    private static final int JOBS_MAX = 64;
    private static final int REMEMBERED_MAX = 10_000;
    private static final int REDEEM_TRIES = 6;
    private static final long REDEEM_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** A start that an earlier agent process left in libvirt's queue is listed by then. */
    private static final long INHERITED_NS = TimeUnit.SECONDS.toNanos(10);
    /** How long a direct permit waits for its order. */
    private static final long UNORDERED_NS = TimeUnit.SECONDS.toNanos(8);

    private static final Pattern IMAGE_LOCK = Pattern.compile("Failed to get (shared )?\"[^\"]+\" lock"
            + "|Failed to lock byte|Lockspace resource .* is locked|Failed to acquire lock");

    private static final class Job {
        final VmEntry entry;
        final Definition definition;
        final Set<String> ejected = new HashSet<>();
        int redemptions;
        Optional<FenceToken> proof = Optional.empty();

        /** Null unless an operator starts a stopped VM. */
        StoredVm.@Nullable Copy copy;

        Job(VmEntry entry, Definition definition) {
            this.entry = entry;
            this.definition = definition;
        }
    }

    private final HostId self;
    private final HostCatalog catalog;
    private final VmTracker tracker;
    private final StoredDefinitions stored;
    private final OwnerActs acts;
    private final DiskGuard disks;
    private final Inquiries inquiries;
    private final FirmwareHistory firmware;
    private final Jobs jobs;
    private final Map<Long, Job> byPermit = new HashMap<>();
    private final TreeSet<Long> taken = new TreeSet<>();
    /** Since when each direct permit has waited for its order. */
    private final Map<Long, Long> unorderedNs = new HashMap<>();

    VmStarter(
            HostId self,
            HostCatalog catalog,
            VmTracker tracker,
            StoredDefinitions stored,
            OwnerActs acts,
            DiskGuard disks,
            Inquiries inquiries,
            FirmwareHistory firmware,
            Jobs jobs) {
        this.firmware = firmware;
        this.disks = disks;
        this.inquiries = inquiries;
        this.self = self;
        this.catalog = catalog;
        this.tracker = tracker;
        this.stored = stored;
        this.acts = acts;
        this.jobs = jobs;
    }

    /** Whether an order has a start under way. A repeated order is accepted, but begins no second one. */
    public boolean isUnderWay(Start order) {
        return byPermit.containsKey(order.permit());
    }

    public Receipt order(Start order, Scan.Cell cell) {
        boolean isUsed = cell.redeemed(self).containsKey(order.permit())
                && !cell.unstarted().contains(order.permit());
        if (taken.contains(order.permit()) || isUsed) {
            return new Receipt(isUnderWay(order), "the permit has been used");
        }
        Job job = jobFor(order).orElse(null);
        if (job == null) {
            return new Receipt(false, "this host has no definition for that run of the VM");
        }
        if (jobs.starting.size() >= JOBS_MAX || jobs.receiving.contains(order.vm()) || !jobs.starting.add(order.vm())) {
            return new Receipt(false, "other starts are under way");
        }
        take(order.permit());
        job.proof = cell.record().flatMap(known -> known.permit(order.permit())).flatMap(Permit::claim);
        byPermit.put(order.permit(), job);
        return Receipt.ACCEPTED;
    }

    /** What the order would start, as the catalog is now. */
    private Optional<Job> jobFor(Start order) {
        VmId vm = order.vm();
        InventoryCalls.Source source = order.source();
        if (source != null) {
            return inquiries
                    .find(vm, source)
                    .flatMap(copy -> catalog.copies().definition(vm, copy).map(definition -> {
                        VmEntry entry = StoredVm.entry(vm, copy, VmEntry.State.LOST);
                        Job job = new Job(
                                source.force()
                                        ? entry.described(
                                                entry.profile(),
                                                copy.machine().released(true).onAnyReplica())
                                        : entry,
                                definition);
                        job.copy = copy;
                        return job;
                    }));
        }
        return catalog.find(vm)
                .filter(known -> known.entry().run() == order.run()
                        && known.entry().edit() >= order.edit()
                        && known.entry().state() != VmEntry.State.STOPPED)
                .flatMap(known ->
                        Optional.ofNullable(known.definition()).map(definition -> new Job(known.entry(), definition)));
    }

    private void take(long permit) {
        taken.add(permit);
        if (taken.size() > REMEMBERED_MAX) {
            taken.pollFirst();
        }
    }

    /** The adapter has connected to the hypervisor: nothing may wait between the redemption and the start. */
    public StartStep begin(Start order) {
        return checkOf(entryOf(order), job(order).proof)
                .map(StartStep.class::cast)
                .orElse(new StartStep.Redeem(0));
    }

    Optional<StartStep.Check> checkOf(VmEntry entry, Optional<FenceToken> proof) {
        return Optional.ofNullable(entry.machine())
                .map(machine -> new StartStep.Check(
                        machine.parts(),
                        Stream.of(machine.leftovers().stream(), disks.refusedClones(entry), committed(entry.vm()))
                                .flatMap(Function.identity())
                                .toList(),
                        catalog.entries().diskUsers().needsOn(self),
                        proof));
    }

    /** qemu-img leaves a committed overlay empty, with a later date than the image below it. */
    private Stream<Machine.Leftover> committed(VmId vm) {
        return catalog.entries().life(vm).stream()
                .flatMap(known -> known.left().stream())
                .filter(need -> need.startsWith(Part.PATH))
                .map(need ->
                        new Machine.Leftover(need.substring(Part.PATH.length()), Machine.Leftover.Kind.WHILE_EMPTY));
    }

    VmEntry entryOf(Start order) {
        return job(order).entry;
    }

    /** The VM's entry, unless a start of it is under way. */
    Optional<VmEntry> unordered(VmId vm) {
        return catalog.entries().vm(vm).filter(entry -> !jobs.starting.contains(vm));
    }

    /**
     * Takes the result of {@link StartStep.Check}.
     *
     * @param sights by need
     * @param overlay an image that lies on one of the VM's disks and may be newer than it
     */
    public StartStep checked(Start order, Map<String, Part.Sight> sights, Optional<String> overlay, long nowNs) {
        Job job = job(order);
        Machine machine = Objects.requireNonNull(job.entry.machine());
        boolean isNamed = catalog.entries().policy(job.entry).hostsOrDefault().contains(self);
        HostId lastHost =
                catalog.entries().vm(order.vm()).orElse(job.entry).at().host();
        for (Part part : machine.partsOn(self)) {
            Part.Sight sight =
                    VolumeFact.compared(part, sights.getOrDefault(part.need(), Part.Sight.of(Part.Flaw.HUNG)));
            Optional<Part.Flaw> flaw = part.flawIn(sight).filter(any -> any != Part.Flaw.SLOW);
            Optional<String> objection = flaw.flatMap(found -> part.objection(found, isNamed, sight.why()))
                    .or(() -> VolumeFact.unproven(part, sight, lastHost, self)
                            .map(why -> "cannot use " + part.need() + ": " + why))
                    .or(() -> Optional.ofNullable(sight.facts().get(VolumeFact.BUSY))
                            .map(why -> "cannot open " + part.need() + " yet: " + why));
            if (objection.isPresent()) {
                return fail(order, Kind.REFUSED, self + " " + objection.get(), nowNs);
            }
            if (flaw.isPresent() && part.use() == Part.Use.OPTIONAL) {
                job.ejected.add(part.need());
            }
        }
        if (overlay.isPresent() && !machine.overlaysIgnored()) {
            String why = overlay.get() + " may be a newer overlay of one of its disks";
            Machine held = machine.held(new Machine.Hold(Machine.Hold.OVERLAY, why));
            if (order.source() != null) {
                inquiries.refuse(order.source(), why);
            } else if (isCurrent(order)) {
                catalog.count(job.entry, current -> current.described(current.profile(), held));
            }
            return end(order, why, nowNs);
        }
        InventoryCalls.Source source = order.source();
        Optional<String> clone = source == null || source.force() ? Optional.empty() : inquiries.linkedClone(job.entry);
        if (source != null && clone.isPresent()) {
            inquiries.refuse(source, clone.get());
            return end(order, clone.get(), nowNs);
        }
        return new StartStep.Redeem(0);
    }

    /** Takes the result of {@link StartStep.Redeem}: empty if the VM may start now. */
    public StartStep redeemed(Start order, Optional<ReplyCommand.ReplyRefused> refusal, Scan.Cell cell, long nowNs) {
        Job job = job(order);
        if (refusal.isPresent()) {
            return refusal.get().retryable() && ++job.redemptions < REDEEM_TRIES
                    ? new StartStep.Redeem(REDEEM_PAUSE_NS)
                    : fail(
                            order,
                            Kind.REFUSED,
                            refusal.get().code() + ": " + refusal.get().detail(),
                            nowNs);
        }
        // News may have come meanwhile.
        inquiries.lapse(nowNs);
        if (!isCurrent(order) || (job.copy == null && stored.hasUnpublishedEdit(job.entry))) {
            return end(order, "it has changed since the order to start it", nowNs);
        }
        Optional<String> objection = objection(order, cell);
        if (objection.isPresent()) {
            return fail(order, Kind.REFUSED, objection.get(), nowNs);
        }
        boolean ranHere = job.entry.at().host().equals(self);
        Hypervisor.Launch launch = job.copy != null
                ? inquiries.launch(order.vm(), job.copy, job.definition, Set.copyOf(job.ejected))
                : new Hypervisor.Launch(
                        order.vm(),
                        job.definition,
                        stored.find(order.vm()).map(LocalCopy::digest).orElse(""),
                        stored.isKept(job.entry, job.definition),
                        ranHere
                                ? firmware.judge(
                                        order.vm(),
                                        job.definition.extrasOrNone().firmware())
                                : LocalFirmware.NONE,
                        Set.copyOf(job.ejected),
                        job.entry.profile().resumes() && ranHere,
                        ranHere ? Hypervisor.LastEnd.FAILURE_HERE : Hypervisor.LastEnd.FAILURE_ELSEWHERE);
        stored.storing(job.entry, job.definition);
        return new StartStep.Start(launch);
    }

    /** Takes the hypervisor's id of the new run. */
    public StartStep started(Start order, long id, long nowNs) {
        Job job = job(order);
        StoredVm.Copy copy = job.copy;
        if (copy == null) {
            tracker.started(job.entry, job.definition, id, nowNs);
        } else {
            VmEntry entry = job.entry.redefined(Descriptions.profile(copy.profile(), copy.machine()));
            catalog.startedFrom(order.vm(), copy, () -> tracker.started(entry, job.definition, id, nowNs));
            // The VM returns to no earlier host.
            catalog.merge(Bundle.of(catalog.entries().origin(job.entry).ended()));
        }
        return end(order, "", nowNs);
    }

    /** The hypervisor did not start the VM. */
    public StartStep failed(Start order, String reason, long nowNs) {
        Kind kind = IMAGE_LOCK.matcher(reason).find() ? Kind.IMAGE_LOCK : Kind.START;
        return fail(order, reason.contains(Markers.HOOK_REFUSAL) ? Kind.REFUSED : kind, reason, nowNs);
    }

    /** This host was not ready, which says nothing about the VM. */
    public StartStep refused(Start order, String reason, long nowNs) {
        return fail(order, Kind.REFUSED, reason, nowNs);
    }

    /**
     * Ends each redeemed permit whose VM neither runs nor is being started. The core still checks a complete list.
     *
     * @param answeringNs for how long the hypervisor has answered without a break
     */
    void endUnused(Scan scan, long answeringNs, List<HostAction> out) {
        unorderedNs.keySet().retainAll(scan.cell().unstarted());
        scan.cell().redeemed(self).forEach((permit, vm) -> {
            if (scan.cell().unstarted().contains(permit)) {
                endUnordered(permit, scan.begunNs(), out);
            } else if (!scan.active().containsKey(vm)
                    && !jobs.hasOvertaken(vm, scan)
                    && (taken.contains(permit) || answeringNs >= INHERITED_NS)) {
                reportIdle(permit, out);
            }
        });
    }

    private void endUnordered(long permit, long nowNs, List<HostAction> out) {
        if (!taken.contains(permit) && nowNs - unorderedNs.computeIfAbsent(permit, id -> nowNs) > UNORDERED_NS) {
            reportIdle(permit, out);
        }
    }

    /** The permit counts as taken first, so that an order which overtakes the report starts nothing under it. */
    private void reportIdle(long permit, List<HostAction> out) {
        take(permit);
        out.add(new HostAction.EndPermit(permit));
    }

    private boolean isCurrent(Start order) {
        Job job = job(order);
        return jobFor(new Start(order.vm(), order.run(), order.permit(), 0, order.source()))
                .filter(now -> job.definition.equals(now.definition)
                        && Objects.equals(job.entry.machine(), now.entry.machine()))
                .isPresent();
    }

    private Optional<Machine.Hold> hold(Start order) {
        Job job = job(order);
        InventoryCalls.Source source = order.source();
        return job.copy == null || source == null
                ? catalog.entries().hold(job.entry)
                : catalog.entries().hold(order.vm(), job.copy).filter(any -> !source.force());
    }

    private Optional<String> objection(Start order, Scan.Cell cell) {
        VmEntry entry = entryOf(order);
        VmId vm = entry.vm();
        return hold(order)
                .map(Machine.Hold::why)
                .or(() -> entry.home().equals(self)
                        ? Optional.empty()
                        : entry.tie(catalog.entries().policy(entry)))
                .or(() -> catalog.entries()
                        .diskUsers()
                        .conflict(
                                entry,
                                self,
                                other -> (other.state() == VmEntry.State.RUNNING && !acts.isDown(other, cell))
                                        || (order.source() != null
                                                && other.state() != VmEntry.State.STOPPED
                                                && catalog.entries()
                                                        .policy(other)
                                                        .restartOrDefault())
                                        || (jobs.starting.contains(other.vm())
                                                && other.vm().compareTo(vm) < 0)));
    }

    private StartStep fail(Start order, Kind kind, String reason, long nowNs) {
        if (order.source() != null) {
            inquiries.failed(order.source(), entryOf(order), kind, reason);
        } else {
            catalog.count(job(order).entry, current -> current.failed(self, kind, reason));
        }
        return end(order, reason, nowNs);
    }

    private StartStep end(Start order, String failure, long nowNs) {
        byPermit.remove(order.permit());
        stored.startEnded(order.vm(), failure.isEmpty());
        jobs.ended(order.vm(), nowNs);
        return new StartStep.Done(failure);
    }

    private Job job(Start order) {
        return Objects.requireNonNull(byPermit.get(order.permit()), "no start is under way for this permit");
    }
}
