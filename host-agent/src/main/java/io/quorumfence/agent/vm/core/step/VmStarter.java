package io.quorumfence.agent.vm.core.step;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.LocalCopy;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.run.Descriptions;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.port.LocalFirmware;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.message.Markers;
import io.quorumfence.model.observation.RequestObservation.GrantAsked;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.RecoveryCalls.Start;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure.Kind;
import io.quorumfence.model.recovery.VolumeFact;
import io.quorumfence.record.PermitBasis;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts VMs on this host. A start connects to the hypervisor, checks the VM's files, redeems its permit and launches
 * the VM once. Permits whose starts came to nothing are ended, so that another host can get the VM.
 */
final class VmStarter {

    /** After that the VM is better off on another host, even if the storage is only slow. */
    private static final long CHECK_S = 30;

    private static final long EARLY_CHECK_NS = TimeUnit.SECONDS.toNanos(30);
    static final int JOBS_MAX = 64;

    /** The other starts of a list wait for their turn, and a check must not be old by then. */
    private static final int EARLY_MAX = 10;

    private static final int REMEMBERED_MAX = 10_000;
    private static final int REDEEM_TRIES = 6;
    private static final long REDEEM_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** A start that an earlier agent process left in libvirt's queue is listed by then. */
    private static final long INHERITED_NS = TimeUnit.SECONDS.toNanos(10);
    /** How long a permit that was granted and redeemed in one change waits for the coordinator's order to start. */
    private static final long UNORDERED_NS = TimeUnit.SECONDS.toNanos(8);

    private static final Receipt BUSY = new Receipt(false, "other starts are under way");

    private static final Pattern IMAGE_LOCK = Pattern.compile("Failed to get (shared )?\"[^\"]+\" lock"
            + "|Failed to lock byte|Lockspace resource .* is locked|Failed to acquire lock");

    /** A check of a VM's files. A hung mount may keep it from ending. */
    private static final class Check {
        HostCommand.@Nullable Checked found;

        @Nullable
        String failure;
    }

    private record EarlyCheck(PermitBasis basis, VmEntry entry, long sinceNs, Check check) {}

    /** @param copy null unless an operator starts a stopped VM */
    private record Wanted(VmEntry entry, Definition definition, StoredVm.@Nullable Copy copy) {}

    private final Agenda agenda;
    private final RecoveryCore core;
    private final HostId self;
    private final Catalog entries;
    private final Scans scans;
    private final IntentBook intents;
    private final Map<VmId, EarlyCheck> early = new HashMap<>();
    private final Set<Long> permitsInUse = new HashSet<>();
    private final TreeSet<Long> taken = new TreeSet<>();
    /** Since when each permit that was granted and redeemed in one change has waited for its order. */
    private final Map<Long, Long> unorderedNs = new HashMap<>();

    VmStarter(Agenda agenda, RecoveryCore core, Scans scans, IntentBook intents) {
        this.agenda = agenda;
        this.core = core;
        this.scans = scans;
        this.intents = intents;
        self = core.self;
        entries = core.catalog.entries();
    }

    /**
     * Checks a VM's files while this agent decides its permit, instead of after the order to start. The request shows
     * that the VM's host is proven gone, so nothing writes them any more. Requests of several coordinators share one
     * check.
     */
    void permitAsked(GrantAsked asked) {
        VmId vm = asked.vm();
        early.values()
                .removeIf(one -> agenda.nowNs - one.sinceNs > EARLY_CHECK_NS
                        || (one.entry.vm().equals(vm) && !one.basis.equals(asked.basis())));
        if (RecoveryCalls.isDirect(asked.requestId())
                && asked.destination().equals(self)
                && asked.basis() instanceof PermitBasis.ProvenClaim proof
                && early.size() < EARLY_MAX
                && !early.containsKey(vm)
                && !core.jobs.starting.contains(vm)) {
            entries.vm(vm)
                    .filter(entry -> entry.at().host().equals(asked.lastHost()) && entry.machine() != null)
                    .map(entry -> new EarlyCheck(proof, entry, agenda.nowNs, check(entry, Optional.of(proof.token()))))
                    .ifPresent(begun -> early.put(vm, begun));
        }
    }

    /** A repeated order is accepted, but begins no second start. */
    Receipt order(Start order) {
        return answerWithoutStart(order).orElseGet(() -> begin(order));
    }

    /** The entry that the order would start now, if it were its turn. */
    Optional<VmEntry> startable(Start order) {
        return wanted(order).filter(any -> answerWithoutStart(order).isEmpty()).map(Wanted::entry);
    }

    /** Empty if the order begins a start when its turn comes. */
    private Optional<Receipt> answerWithoutStart(Start order) {
        Optional<String> withdrawn = whyWithdrawn(order);
        if (withdrawn.isPresent()) {
            return Optional.of(new Receipt(false, withdrawn.get()));
        }
        Scan.Cell cell = agenda.cell();
        long permit = order.permit();
        if (taken.contains(permit) || (!cell.unstarted().contains(permit) && cell.isRedeemedOrEnded(permit))) {
            return Optional.of(new Receipt(permitsInUse.contains(permit), "the permit has been used"));
        }
        if (wanted(order).isEmpty()) {
            return Optional.of(new Receipt(false, "this host has no definition for that run of the VM"));
        }
        return core.jobs.starting.contains(order.vm()) ? Optional.of(BUSY) : Optional.empty();
    }

    private Receipt begin(Start order) {
        Jobs jobs = core.jobs;
        if (jobs.starting.size() >= JOBS_MAX || jobs.receiving.contains(order.vm())) {
            return BUSY;
        }
        long permit = order.permit();
        jobs.starting.add(order.vm());
        take(permit);
        permitsInUse.add(permit);
        new Job(order, wanted(order).orElseThrow())
                .connect(agenda.cell()
                        .record()
                        .flatMap(known -> known.permit(permit))
                        .flatMap(Permit::claim));
        return Receipt.ACCEPTED;
    }

    /** Ends a permit whose start has not begun. It counts as taken first, so that a late order starts nothing. */
    void giveBack(long permit) {
        take(permit);
        agenda.issue(new HostCommand.EndPermit(permit, true));
    }

    /** One start. Its methods run in the order in which they stand, and each failure skips to {@link #end}. */
    private final class Job {
        private final Start order;
        private final VmId vm;
        private final VmEntry entry;
        private final Definition definition;
        private final StoredVm.@Nullable Copy copy;
        private final InventoryCalls.@Nullable Source source;
        private final Set<String> ejected = new HashSet<>();
        private @Nullable Long connection;
        private int redemptions;

        Job(Start order, Wanted wanted) {
            this.order = order;
            vm = order.vm();
            source = order.source();
            entry = wanted.entry;
            definition = wanted.definition;
            copy = wanted.copy;
        }

        /** This comes first, because nothing may wait between the redemption and the launch. */
        void connect(Optional<FenceToken> proof) {
            agenda.issue(new HostCommand.Connect(), opened -> checkFiles(opened, proof), this::notReady);
        }

        private void checkFiles(long opened, Optional<FenceToken> proof) {
            connection = opened;
            if (entry.machine() == null) {
                redeem(0);
                return;
            }
            Check check = Optional.ofNullable(early.remove(vm))
                    .filter(begun -> agenda.nowNs - begun.sinceNs <= EARLY_CHECK_NS && begun.entry.equals(entry))
                    .map(EarlyCheck::check)
                    .orElseGet(() -> check(entry, proof));
            agenda.await(
                    () -> check.found != null || check.failure != null,
                    CHECK_S * Agenda.SECOND,
                    () -> Agenda.orElse(() -> judge(check), this::notReady));
        }

        private void judge(Check check) {
            HostCommand.Checked found = check.found;
            if (found == null) {
                String silence = "the VM's storage did not answer on " + self + " within " + CHECK_S + " s";
                fail(Kind.REFUSED, whyWithdrawn(order).orElse(requireNonNullElse(check.failure, silence)));
                return;
            }
            whyWithdrawn(order)
                    .or(() -> judgeParts(found.views()))
                    .ifPresentOrElse(why -> fail(Kind.REFUSED, why), () -> judgeOverlay(found.overlay()));
        }

        /** Why this host cannot use one of the VM's parts. A removable medium with a flaw is only left out. */
        private Optional<String> judgeParts(Map<String, Part.View> views) {
            boolean isNamed = entries.policy(entry).hostsOrDefault().contains(self);
            HostId lastHost = entries.vm(vm).orElse(entry).at().host();
            for (Part part : requireNonNull(entry.machine()).partsOn(self)) {
                Part.View view =
                        VolumeFact.compared(part, views.getOrDefault(part.need(), Part.View.of(Part.Flaw.HUNG)));
                Optional<Part.Flaw> flaw = part.flawIn(view).filter(any -> any != Part.Flaw.SLOW);
                Optional<String> objection = flaw.flatMap(found -> part.objection(found, isNamed, view.why()))
                        .or(() -> VolumeFact.unproven(part, view, lastHost, self)
                                .map(why -> "cannot use " + part.need() + ": " + why))
                        .or(() -> Optional.ofNullable(view.facts().get(VolumeFact.BUSY))
                                .map(why -> "cannot open " + part.need() + " yet: " + why));
                if (objection.isPresent()) {
                    return Optional.of(self + " " + objection.get());
                }
                if (flaw.isPresent() && part.use() == Part.Use.OPTIONAL) {
                    ejected.add(part.need());
                }
            }
            return Optional.empty();
        }

        /** A start would corrupt an image that lies on one of the VM's disks, so an operator has to decide. */
        private void judgeOverlay(Optional<String> overlay) {
            Machine machine = requireNonNull(entry.machine());
            String doubt = overlay.filter(any -> !machine.overlaysIgnored())
                    .map(image -> image + " may be a newer overlay of one of its disks")
                    .or(() -> source == null || source.force() ? Optional.empty() : core.inquiries.linkedClone(entry))
                    .orElse(null);
            if (doubt == null) {
                redeem(0);
                return;
            }
            if (source != null) {
                core.inquiries.refuse(source, doubt);
            } else if (isCurrent()) {
                Machine held = machine.held(new Machine.Hold(Machine.Hold.OVERLAY, doubt));
                core.catalog.count(entry, current -> current.described(current.profile(), held));
            }
            end(doubt);
        }

        private void redeem(long pauseNs) {
            agenda.after(
                    pauseNs,
                    () -> agenda.issue(new HostCommand.Redeem(order.permit(), vm), this::redeemed, this::notReady));
        }

        private void redeemed(Optional<ReplyCommand.ReplyRefused> refusal) {
            if (refusal.isEmpty()) {
                judgeNews();
            } else if (refusal.get().retryable() && ++redemptions < REDEEM_TRIES) {
                redeem(REDEEM_PAUSE_NS);
            } else {
                fail(Kind.REFUSED, refusal.get().code() + ": " + refusal.get().detail());
            }
        }

        /** The catalog may have changed while the start waited for the files and the permit. */
        private void judgeNews() {
            core.inquiries.lapse(agenda.nowNs);
            if (!isCurrent() || (copy == null && core.stored.hasUnpublishedEdit(entry))) {
                end("it has changed since the order to start it");
                return;
            }
            Optional<Machine.Hold> hold = copy == null || source == null
                    ? entries.hold(entry)
                    : entries.hold(vm, copy).filter(any -> !source.force());
            hold.map(Machine.Hold::why)
                    .or(() -> entry.home().equals(self) ? Optional.empty() : entry.tie(entries.policy(entry)))
                    .or(() -> entries.diskUsers().conflict(entry, self, this::mayUseItsDisks))
                    .ifPresentOrElse(why -> fail(Kind.REFUSED, why), this::launch);
        }

        private boolean isCurrent() {
            return wanted(new Start(vm, order.run(), order.permit(), 0, source))
                    .filter(now ->
                            definition.equals(now.definition) && Objects.equals(entry.machine(), now.entry.machine()))
                    .isPresent();
        }

        private boolean mayUseItsDisks(VmEntry other) {
            return (other.state() == VmEntry.State.RUNNING && !core.acts.isDown(other, agenda.cell()))
                    || (source != null
                            && other.state() != VmEntry.State.STOPPED
                            && entries.policy(other).restartOrDefault())
                    || (core.jobs.starting.contains(other.vm()) && other.vm().compareTo(vm) < 0);
        }

        private void launch() {
            boolean ranHere = entry.at().host().equals(self);
            Hypervisor.Launch launch = copy != null
                    ? core.inquiries.launch(vm, copy, definition, Set.copyOf(ejected))
                    : new Hypervisor.Launch(
                            vm,
                            definition,
                            core.stored.find(vm).map(LocalCopy::digest).orElse(""),
                            core.stored.isKept(entry, definition),
                            ranHere
                                    ? core.firmware.judge(
                                            vm, definition.extrasOrNone().firmware())
                                    : LocalFirmware.NONE,
                            Set.copyOf(ejected),
                            entry.profile().resumes() && ranHere,
                            ranHere ? Hypervisor.LastEnd.FAILURE_HERE : Hypervisor.LastEnd.FAILURE_ELSEWHERE);
            core.stored.storing(entry, definition);
            agenda.issue(new HostCommand.Launch(requireNonNull(connection), launch), this::started, this::notStarted);
        }

        /** Publishes the new run, which has this id in the hypervisor. */
        private void started(long id) {
            scans.started();
            if (copy == null) {
                core.tracker.started(entry, definition, id, agenda.nowNs);
            } else {
                VmEntry redefined = entry.redefined(Descriptions.profile(copy.profile(), copy.machine()));
                core.catalog.startedFrom(vm, copy, () -> core.tracker.started(redefined, definition, id, agenda.nowNs));
                // The VM returns to no earlier host.
                core.catalog.merge(Bundle.of(entries.origin(entry).ended()));
            }
            end("");
        }

        private void notStarted(Call.Failure failure) {
            String why = failure.why();
            if (failure.kind() == Call.Failure.Kind.NOT_READY || why.contains(Markers.HOOK_REFUSAL)) {
                notReady(failure);
            } else {
                fail(IMAGE_LOCK.matcher(why).find() ? Kind.IMAGE_LOCK : Kind.START, why);
            }
        }

        /** This host was not ready, which says nothing about the VM. */
        private void notReady(Call.Failure failure) {
            fail(Kind.REFUSED, failure.why());
        }

        private void fail(Kind kind, String reason) {
            if (source != null) {
                core.inquiries.failed(source, entry, kind, reason);
            } else {
                core.catalog.count(entry, current -> current.failed(self, kind, reason));
            }
            end(reason);
        }

        /** @param failure empty if the VM runs. Otherwise the permit is given back */
        private void end(String failure) {
            permitsInUse.remove(order.permit());
            core.stored.startEnded(vm, failure.isEmpty());
            core.jobs.ended(vm, agenda.nowNs);
            if (connection != null) {
                agenda.issue(new HostCommand.Disconnect(connection));
            }
            scans.refresh(vm);
            String what = "VM " + core.nameOf(vm) + " (" + vm + ") on this host";
            if (failure.isEmpty()) {
                agenda.info("Recovery started " + what + " with permit " + order.permit() + ".");
            } else {
                agenda.warn("Recovery could not start " + what + ": " + failure);
                agenda.issue(new HostCommand.EndPermit(order.permit(), false));
            }
        }
    }

    /** A disabled host starts only what an operator has asked for. */
    private Optional<String> whyWithdrawn(Start order) {
        return agenda.whyDisabled()
                .filter(any -> !intents.starts(order.vm(), agenda.nowNs))
                .or(() -> intents.objection(order, agenda.nowNs));
    }

    /** What the order would start, as the catalog is now. */
    private Optional<Wanted> wanted(Start order) {
        VmId vm = order.vm();
        InventoryCalls.Source source = order.source();
        if (source != null) {
            return core.inquiries.find(vm, source).flatMap(copy -> {
                VmEntry stopped = StoredVm.entry(vm, copy, VmEntry.State.LOST);
                VmEntry entry = source.force()
                        ? stopped.described(
                                stopped.profile(), copy.machine().released(true).onAnyReplica())
                        : stopped;
                return core.catalog
                        .copies()
                        .definition(vm, copy)
                        .map(definition -> new Wanted(entry, definition, copy));
            });
        }
        return core.catalog
                .find(vm)
                .filter(known -> known.entry().run() == order.run()
                        && known.entry().edit() >= order.edit()
                        && known.entry().state() != VmEntry.State.STOPPED)
                .flatMap(known -> Optional.ofNullable(known.definition())
                        .map(definition -> new Wanted(known.entry(), definition, null)));
    }

    private Check check(VmEntry entry, Optional<FenceToken> proof) {
        Machine machine = requireNonNull(entry.machine());
        // qemu-img leaves a committed overlay empty, with a later date than the image below it.
        Stream<String> committed = entries.lifetime(entry.vm()).stream().flatMap(known -> known.left().stream());
        Stream<Machine.Leftover> harmlessWhileEmpty = Stream.concat(core.disks.refusedClones(entry), committed)
                .filter(need -> need.startsWith(Part.PATH))
                .map(need ->
                        new Machine.Leftover(need.substring(Part.PATH.length()), Machine.Leftover.Kind.WHILE_EMPTY));
        List<Machine.Leftover> leftovers =
                Stream.concat(machine.leftovers().stream(), harmlessWhileEmpty).toList();
        Check check = new Check();
        agenda.issue(
                new HostCommand.CheckStart(
                        machine.parts(), leftovers, entries.diskUsers().needsOn(self), proof),
                found -> check.found = found,
                failure -> check.failure = "its files cannot be checked: " + failure.why());
        return check;
    }

    /** Ends each redeemed permit whose VM neither runs nor is being started. Fencing still checks a complete list. */
    void endUnused(Scan scan) {
        unorderedNs.keySet().retainAll(scan.cell().unstarted());
        scan.cell().redeemed(self).forEach((permit, vm) -> {
            if (isUnused(permit, vm, scan)) {
                giveBack(permit);
            }
        });
    }

    private boolean isUnused(long permit, VmId vm, Scan scan) {
        if (core.jobs.queued.contains(vm)) {
            return false;
        }
        if (scan.cell().unstarted().contains(permit)) {
            long nowNs = scan.begunNs();
            return !taken.contains(permit) && nowNs - unorderedNs.computeIfAbsent(permit, id -> nowNs) > UNORDERED_NS;
        }
        return !scan.active().containsKey(vm)
                && !core.jobs.hasOvertaken(vm, scan)
                && (taken.contains(permit) || core.answeringNs() >= INHERITED_NS);
    }

    private void take(long permit) {
        taken.add(permit);
        if (taken.size() > REMEMBERED_MAX) {
            taken.pollFirst();
        }
    }
}
