package io.quorumfence.coordinator.recovery.core.intent;

import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.cell.core.Remedies;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.coordinator.recovery.core.lifecycle.Decision;
import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.lifecycle.Restarts;
import io.quorumfence.coordinator.recovery.core.placement.Demand;
import io.quorumfence.coordinator.recovery.core.placement.Placer;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.DiskUsers;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmFailure.Kind;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.model.recovery.VmIntent.Result;
import io.quorumfence.model.recovery.VmIntent.Stage;
import io.quorumfence.model.recovery.VmIntent.Target;
import io.quorumfence.model.recovery.VmIntent.Wish;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** Offers the planner a VM that an operator wants started, until it runs or cannot. */
final class RequestedStart implements IntentHandler {
    private static final int REFUSALS_MAX = 3;
    private static final String OVERLAY_CURE = "If an external snapshot made that image and the VM ran on it, run"
            + " qf vm edit VM as root on a host, and make it the source of that disk. If a backup job made it, move it"
            + " away. With --force the VM starts on the older image, which ruins the newer one and loses its data.";

    private final TrackedIntent request;
    private final Inquiry inquiry;
    private final IntentBook book;
    final VmId vm;
    private Optional<StoredVm.Copy> copy = Optional.empty();
    private boolean isChecked;
    private boolean hasTurn;

    RequestedStart(TrackedIntent request, IntentBook book) {
        this.request = request;
        this.book = book;
        inquiry = request.inquiry;
        vm = request.vm;
    }

    @Override
    public void admit(Pass pass) {
        pass.catalog
                .vm(vm)
                .filter(entry -> entry.state() == VmEntry.State.RUNNING)
                .flatMap(pass.facts::missingConfirmation)
                .ifPresent(why -> request.withdraw(RecoveryRefusal.CELL_DISABLED.code(), why, pass.nowNs));
        // The start of a VM that runs replaces no other intent.
        check(pass);
        boolean wasRunning = runsOn(pass).isPresent() && !isStopping(pass);
        if (!request.intent().hasEnded()
                && !(wasRunning && book.inForce(vm, pass.nowNs).isPresent())) {
            Wish asked = request.asked;
            long guestMs = book.inForce(vm, pass.nowNs)
                    .filter(any -> isStopping(pass) && runsOn(pass).isPresent())
                    .map(stop -> stop.wish().deadlineMs())
                    .orElse(0L);
            // The owner can still stop it on a suspected host, and this intent must not undo that.
            boolean mayRun = pass.catalog.vm(vm).filter(pass::runs).isPresent();
            // A silent agent may never have got the order to stop it.
            boolean isEnding = isStopping(pass)
                    && pass.catalog
                            .vm(vm)
                            .filter(entry -> pass.isStoppedByOperator(entry)
                                    || request.isEarlierKnownTo(entry.at().host())
                                    || inquiry.answers.containsKey(entry.at().host()))
                            .isPresent();
            long waitMs = guestMs + JointStarts.waitMs(pass, vm);
            request.accept(
                    new Wish(
                            asked.goal(),
                            asked.host(),
                            asked.from(),
                            asked.force(),
                            Math.min(StopCalls.DEADLINE_MAX_MS, asked.deadlineMs() + waitMs)),
                    new Target(pass.catalog.lastRun(vm), mayRun && !isEnding, List.of()),
                    pass.nowNs);
            // In a cell that is off, a retry would start the VM even after this intent has failed.
            if (pass.catalog.vm(vm).filter(pass.facts::isDown).isPresent() && !pass.isCellOff) {
                // If no agent takes the retry, the request fails with the VM's earlier failures.
                pass.commands.add(
                        new RecoveryCommand.EditCatalog(new RecoveryCalls.Edit(List.of(), List.of(), List.of(vm))));
            }
        }
    }

    /** The catalog may lag behind a stop or a host's failure, so the host has to confirm an earlier run. */
    @Override
    public void check(Pass pass) {
        HostId host = runsOn(pass).orElse(null);
        boolean isNew = request.isOvertaken(pass);
        if (isNew && host == null) {
            // A coordinator that has died with that host may have reported success already.
            lostWith(pass)
                    .filter(request.asked::allows)
                    .ifPresent(lost ->
                            request.succeed(lost, "that host has failed since, and recovery restarts it", pass.nowNs));
        }
        if (host == null || !pass.facts.isListed(vm) || (!isNew && (isStopping(pass) || !hasConfirmed(pass, host)))) {
            return;
        }
        if (request.asked.allows(host)) {
            request.succeed(host, isNew ? "" : "it was already running", pass.nowNs);
        } else {
            request.withdraw("it already runs on " + host + "; qf vm migrate moves it", pass.nowNs);
        }
    }

    private boolean hasConfirmed(Pass pass, HostId host) {
        return (request.isDraft() || request.hasTakenEffect(pass.nowNs))
                && pass.reports.containsKey(host)
                && inquiry.answers.containsKey(host);
    }

    private Optional<HostId> runsOn(Pass pass) {
        return pass.catalog
                .vm(vm)
                .filter(entry -> entry.state() == VmEntry.State.RUNNING && !pass.facts.mayBeDown(entry))
                .map(entry -> entry.at().host());
    }

    /** A guest that has been asked to shut down cannot be told otherwise. */
    private boolean isStopping(Pass pass) {
        return pass.catalog
                .vm(vm)
                .filter(entry -> pass.isStoppedByOperator(entry) || book.stops(vm, entry.run(), pass.nowNs))
                .isPresent();
    }

    @Override
    public void pursue(Pass pass) {
        inquiry.send(pass);
        Optional<HostId> host = runsOn(pass);
        if (pass.facts.ignored().contains(vm)) {
            request.withdraw("its class is ignore, so it gets no permit; use virsh start", pass.nowNs);
        } else if (host.isPresent()) {
            request.advances(
                    isStopping(pass)
                            ? "its guest is still being shut down"
                            : "it runs on " + host.get() + " by the catalog, and that host has not confirmed it");
        } else if (request.isOvertaken(pass)
                || (request.intent().target().wasRunning() && pass.catalog.isStopped(vm))) {
            request.block("it has started and ended again, or has changed; see qf explain vm", pass.nowNs);
        } else if (pass.facts.isListed(vm)) {
            request.advances("a host lists it, and has not reported it running");
        } else if (hasTurn) {
            offer(pass);
        } else if (isChecked) {
            request.advances("VMs that go before it are being checked");
        }
    }

    long ageNs(Pass pass) {
        return pass.nowNs - request.heardNs;
    }

    /** Whether the hosts have checked its files. */
    boolean isChecked(Pass pass) {
        isChecked = isChecked || (isDue(pass) && inquiry.isChecked(pass));
        return isChecked || runsOn(pass).isPresent();
    }

    private boolean isDue(Pass pass) {
        return !request.isDraft() && runsOn(pass).isEmpty() && !pass.facts.isListed(vm);
    }

    /** A start that has had its turn keeps it, whatever is asked for later. A restart waits for none. */
    void takeTurn(Pass pass, JointStarts joint) {
        boolean isRestart = !pass.catalog.isStopped(vm) && !pass.facts.disabled();
        hasTurn = hasTurn || (isChecked && (isRestart || !joint.holdsBack(this)));
    }

    /** The host that has published the VM's latest run and has failed, if recovery will restart the VM. */
    private Optional<HostId> lostWith(Pass pass) {
        return pass.catalog
                .vm(vm)
                .filter(any -> !pass.facts.disabled())
                .filter(entry -> entry.state() == VmEntry.State.RUNNING || entry.state() == VmEntry.State.LOST)
                .filter(entry -> Restarts.decide(pass, entry).orElse(null) instanceof Decision.Start)
                .map(entry -> entry.at().host())
                .filter(host -> pass.catalog
                        .latestChange(vm)
                        .filter(last -> last.by().equals(host))
                        .isPresent());
    }

    private void offer(Pass pass) {
        copy = inquiry.copy(pass.catalog);
        if (pass.catalog.isStopped(vm) && inquiry.isInDoubt(pass)) {
            return;
        }
        VmEntry entry = copy.map(one -> asEntry(pass, one))
                .or(() -> pass.catalog.vm(vm))
                .orElseThrow();
        Optional<String> refusal = inquiry.refusal();
        if (refusal.isPresent()) {
            VmRef named = new VmRef(vm.toString(), entry.profile().name());
            request.withdraw(
                    Phrases.joined(Phrases.ended(refusal.get()), Remedies.filled(OVERLAY_CURE, null, List.of(named))),
                    pass.nowNs);
        } else if (pass.requested.values().stream()
                .anyMatch(
                        other -> DiskUsers.clashesBetween(entry, other.demand().entry())
                                .findAny()
                                .isPresent())) {
            request.advances("a VM with one of its disks starts first");
        } else {
            pass.placer.cell.include(entry);
            pass.requested.put(vm, new Decision.Start(restrict(pass, entry), copy.map(inquiry::source)));
        }
    }

    /** Takes what has come of the offer in this pass. */
    void conclude(Pass pass, VmEntry entry, VmStatus status) {
        int refusals = entry.failures().stream()
                .filter(one -> one.kind() == Kind.REFUSED || one.kind() == Kind.IMAGE_LOCK)
                .mapToInt(VmFailure::count)
                .sum();
        HostId last = entry.at().host();
        if (refusals >= REFUSALS_MAX && copy.isPresent()) {
            VmFailure failure = entry.lastFailure().orElseThrow();
            request.withdraw(failure.reason() + " (failed on " + failure.host() + ")", pass.nowNs);
        } else if (status.code().equals(Reason.HOST_ALIVE.code())
                && !pass.facts.host(last).answers()) {
            request.block(
                    "its last host, " + last
                            + ", is up, but its agent does not answer and so cannot say that the VM is off."
                            + " Start that agent, or fence the host with qf host fence "
                            + last + " --why TEXT, which stops all its VMs without a shutdown",
                    0,
                    pass.nowNs);
        } else if (status.phase() == VmStatus.Phase.WAITING
                && pass.facts.missingConfirmation(entry).isPresent()) {
            request.block(pass.facts.missingConfirmation(entry).orElseThrow(), pass.nowNs);
        } else if (status.phase() == VmStatus.Phase.WAITING || status.phase() == VmStatus.Phase.STARTING) {
            request.advances(status.detail().isEmpty() ? "it waits for its permit" : status.detail());
        } else if (request.staysBlocked(whyNot(pass, entry, status), TrackedIntent.SETTLE_NS, pass.nowNs)
                && !isBeingChecked(pass)) {
            request.withdraw(request.progress(), pass.nowNs);
        }
    }

    @Override
    public boolean settle(Pass pass) {
        // The start that has replaced this one fulfils it too, and all coordinators must say the same.
        VmIntent later = book.latest(vm).orElse(request.intent());
        if (later.goal() == VmIntent.Goal.START
                && !later.id().equals(request.intent().id())) {
            HostId place = later.result().host();
            if (place != null && request.asked.allows(place)) {
                request.succeed(place, later.result().detail(), pass.nowNs);
                return false;
            }
            if (!later.hasEnded() && request.leftMs(pass.nowNs) > 0) {
                return false;
            }
        }
        // Another coordinator may have seen the new run in its host's status, and have reported success.
        boolean awaitsStatus = request.isOvertaken(pass)
                && pass.catalog
                        .vm(vm)
                        .filter(entry -> pass.runs(entry)
                                && request.asked.allows(entry.at().host()))
                        .isPresent();
        if ((awaitsStatus || awaitsOwnersStart(pass)) && request.leftMs(pass.nowNs) > 0) {
            return false;
        }
        Optional<HostId> host = request.mayStart(pass, false);
        if (host.isPresent() && request.leftMs(pass.nowNs) < 0 && request.hasTakenEffect(pass.nowNs)) {
            String why = "the agent of " + host.get()
                    + " got the order and has not told its result, so the VM may run there";
            request.change(
                    request.intent().with(new Result(Stage.FAILED, null, request.failureCode(), why)), pass.nowNs);
        }
        // The host's status shows a new run a moment after its report does.
        return host.isEmpty() && (runsOn(pass).isEmpty() || request.hasTakenEffect(pass.nowNs));
    }

    /** The record shows an owner's start before the catalog does, and another coordinator may report success. */
    private boolean awaitsOwnersStart(Pass pass) {
        return runsOn(pass).isEmpty()
                && pass.facts.permits().stream()
                        .filter(permit ->
                                permit.vm().equals(vm) && !permit.requestId().startsWith(RecoveryCalls.REQUEST_PREFIX))
                        .anyMatch(permit -> request.asked.allows(permit.destination()))
                && !request.staysBlocked(request.progress(), TrackedIntent.SETTLE_NS, pass.nowNs);
    }

    @Override
    public String overdue(Pass pass) {
        return "it has not started within "
                + Phrases.roughly(request.intent().wish().deadlineMs()) + ": " + request.progress();
    }

    /** The gate must know the VM's last host. Any member can say that a VM of a removed host is not with it. */
    private VmEntry asEntry(Pass pass, StoredVm.Copy source) {
        boolean isMember = pass.facts.hosts().containsKey(source.host())
                && !pass.facts.removed().contains(source.host());
        HostId last = isMember
                ? source.host()
                : pass.facts.having(CellFacts.Health.FIT).stream().findFirst().orElse(source.host());
        VmEntry stored = StoredVm.entry(vm, source, VmEntry.State.LOST);
        UUID boot = Objects.requireNonNullElse(
                pass.facts.host(last).bootId(), stored.at().bootId());
        return new VmEntry(
                vm,
                stored.run(),
                stored.edit(),
                new VmEntry.Location(last, boot, 0),
                stored.state(),
                stored.profile(),
                0,
                inquiry.answers.values().stream()
                        .flatMap(answer -> answer.failures().stream())
                        .toList(),
                request.asked.force() ? source.machine().onAnyReplica() : source.machine());
    }

    /** A stopped VM exceeds the commit limit only on the host where it last ran, and only if it fits nowhere else. */
    private Demand restrict(Pass pass, VmEntry entry) {
        Placer placer = pass.placer;
        Function<HostId, Optional<String>> objection = host -> request.asked.allows(host)
                ? copy.flatMap(one -> inquiry.unprepared(pass, host, one))
                : Optional.of("is not the host that the operator has named");
        placer.restrict(vm, objection);
        boolean mayOvercommit = copy.isEmpty()
                || (pass.catalog
                                .vm(vm)
                                .filter(last ->
                                        last.at().host().equals(entry.at().host()))
                                .isPresent()
                        && placer.available().stream()
                                .allMatch(host -> placer.objection(entry, Kind.START, host, false)
                                        .isPresent()));
        if (!mayOvercommit) {
            placer.restrict(
                    vm,
                    host -> objection
                            .apply(host)
                            .or(() -> placer.cell.memory(host).shortage(placer.cell.need(entry, Kind.START), false)));
        }
        return mayOvercommit ? Demand.start(entry) : Demand.start(entry).withinCommitLimit();
    }

    private String whyNot(Pass pass, VmEntry entry, VmStatus status) {
        boolean isTied = entry.tie(pass.catalog.policy(entry)).isPresent();
        return Optional.ofNullable(request.asked.host())
                .filter(host -> RecoveryRefusal.NO_HOST.is(status.code()) && (!isTied || host.equals(entry.home())))
                .flatMap(host -> pass.placer.objection(entry, Kind.START, host).map(why -> host + " " + why))
                .orElse(status.detail());
    }

    /** The checksum of a large backing file takes a while. */
    private boolean isBeingChecked(Pass pass) {
        return pass.placer.available().stream()
                .filter(host -> request.asked.allows(host) && pass.reports.containsKey(host))
                .anyMatch(host ->
                        copy.filter(one -> !inquiry.hasChecked(pass, host, one)).isPresent());
    }
}
