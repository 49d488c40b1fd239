package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.coordinator.core.recovery.VmRequest.Outcome;
import io.quorumfence.coordinator.core.recovery.lifecycle.Decision;
import io.quorumfence.coordinator.core.recovery.lifecycle.Pass;
import io.quorumfence.coordinator.core.recovery.placement.Demand;
import io.quorumfence.coordinator.core.recovery.placement.Placer;
import io.quorumfence.coordinator.core.status.RecordView.PermitView;
import io.quorumfence.model.Capability;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.DiskUsers;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmFailure.Kind;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Offers {@link Restarts} a VM that an operator wants started, until it runs or the request has failed. */
final class RequestedStart {
    /** Leaves time to fence the VM's host, and for an NFSv4 lease to end. */
    private static final long DEADLINE_NS = TimeUnit.MINUTES.toNanos(3);

    /** By then the record shows the permit of an order. */
    private static final long RECORD_NS = TimeUnit.SECONDS.toNanos(3);

    private static final int REFUSALS_MAX = 3;

    final VmRequest request;
    private final VmId vm;
    private final Set<Long> orderedPermits = new HashSet<>();
    private long orderedNs;
    private OptionalLong run = OptionalLong.empty();
    private Optional<Outcome> failure = Optional.empty();
    private Optional<VmEntry> offered = Optional.empty();
    private Optional<StoredVm.Copy> copy = Optional.empty();
    private boolean mayOvercommit;

    RequestedStart(VmRequest request) {
        this.request = request;
        vm = request.wish.vm();
    }

    /** What to start in this pass. For a stopped VM, no catalog holds this entry. */
    VmEntry entry() {
        return offered.orElseThrow();
    }

    boolean isOfStoppedVm() {
        return copy.isPresent();
    }

    Demand demand() {
        return mayOvercommit ? Demand.start(entry()) : Demand.start(entry()).withinCommitLimit();
    }

    /** Returns whether no host has had an order. */
    boolean withdraw(String why) {
        fail(request.failure(why));
        return orderedPermits.isEmpty();
    }

    /** Returns whether the request still stands. */
    boolean prepare(Pass pass) {
        if (pass.nowNs - request.askedNs > DEADLINE_NS) {
            withdraw("it has not started within 3 minutes: " + request.progress);
        }
        if (pass.facts.ignored().contains(vm)) {
            withdraw("its class is ignore, so it gets no permit; use virsh start");
        }
        Optional<HostId> runsOn = pass.catalog
                .vm(vm)
                .filter(entry -> entry.state() == VmEntry.State.RUNNING && !pass.facts.mayBeDown(entry))
                .map(entry -> entry.at().host());
        if (runsOn.isPresent()) {
            running(pass, runsOn.get());
        } else if (run.isPresent() && run.getAsLong() != pass.catalog.lastRun(vm)) {
            request.end(request.failure("it has started and ended again, or has changed; see qf explain vm"));
        } else if (failure.isEmpty() && (run.isPresent() || request.isAnswered(pass))) {
            run = OptionalLong.of(pass.catalog.lastRun(vm));
            offer(pass);
        }
        // A failure is final only when no order can start the VM any more.
        Optional<HostId> ordered = pass.facts.permits().stream()
                .filter(permit -> orderedPermits.contains(permit.id()))
                .map(PermitView::destination)
                .findFirst();
        if (orderedPermits.isEmpty() || (pass.nowNs - orderedNs > RECORD_NS && ordered.isEmpty())) {
            failure.ifPresent(request::end);
        } else if (pass.nowNs - request.askedNs > DEADLINE_NS) {
            ordered.filter(host -> !pass.facts.host(host).answers())
                    .ifPresent(host -> request.end(request.failure(
                            "the agent of " + host + " got the order and no longer answers, so the VM may run there")));
        }
        return failure.isEmpty();
    }

    /** The catalog may lag behind a stop or a host's failure, so the host has to confirm it. */
    private void running(Pass pass, HostId host) {
        request.advances("it runs on " + host + " by the catalog, and that host has not confirmed it");
        boolean isConfirmed = run.isPresent()
                || request.answers.containsKey(host)
                || (pass.reports.containsKey(host) && !pass.supports(host, Capability.INVENTORY));
        if (!isConfirmed || !pass.facts.isListed(vm)) {
            return;
        }
        if (request.wish.host().orElse(host).equals(host)) {
            request.succeed(host, run.isPresent() ? "" : "it was already running");
        } else {
            request.end(request.failure("it already runs on " + host + "; qf vm migrate moves it"));
        }
    }

    private void offer(Pass pass) {
        if (pass.facts.isListed(vm)) {
            request.advances("a host lists it, and has not reported it running");
            return;
        }
        copy = request.copy(pass.catalog);
        Optional<Outcome> doubt = pass.catalog.isStopped(vm) ? request.doubt(pass) : Optional.empty();
        if (doubt.isPresent()) {
            if (request.staysBlocked(doubt.get().detail(), pass.nowNs)) {
                fail(doubt.get());
            }
            return;
        }
        VmEntry entry = copy.map(one -> asEntry(pass, one))
                .or(() -> pass.catalog.vm(vm))
                .orElseThrow();
        request.refusal()
                .ifPresent(
                        why -> withdraw(why + ". A start would ruin that image. If you do not need it, add --force"));
        if (pass.requested.values().stream()
                .anyMatch(
                        other -> DiskUsers.clashesBetween(entry, other.demand().entry())
                                .findAny()
                                .isPresent())) {
            request.advances("a VM with one of its disks starts first");
        } else if (failure.isEmpty()) {
            offered = Optional.of(entry);
            pass.placer.cell.include(entry);
            restrict(pass, entry);
            pass.requested.put(vm, new Decision.Start(demand(), copy.map(request::source)));
        }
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
                request.answers.values().stream()
                        .flatMap(answer -> answer.failures().stream())
                        .toList(),
                stored.machine());
    }

    /** A stopped VM exceeds the commit limit only on the host where it last ran, and only if it fits nowhere else. */
    private void restrict(Pass pass, VmEntry entry) {
        Placer placer = pass.placer;
        Function<HostId, Optional<String>> objection =
                host -> request.wish.host().orElse(host).equals(host)
                        ? copy.flatMap(one -> request.unprepared(pass, host, one))
                        : Optional.of("is not the host that the operator has named");
        placer.restrict(vm, objection);
        mayOvercommit = copy.isEmpty()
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
    }

    void conclude(Pass pass, VmOutlook outlook) {
        for (RecoveryCommand command : pass.commands) {
            if (command instanceof RecoveryCommand.StartVm start
                    && start.order().vm().equals(vm)) {
                orderedPermits.add(start.order().permit());
                orderedNs = pass.nowNs;
            }
        }
        int refusals = entry().failures().stream()
                .filter(one -> one.kind() == Kind.REFUSED || (one.kind() == Kind.IMAGE_LOCK && isOfStoppedVm()))
                .mapToInt(VmFailure::count)
                .sum();
        if (refusals >= REFUSALS_MAX && isOfStoppedVm()) {
            VmFailure last = entry().lastFailure().orElseThrow();
            withdraw(last.reason() + " (failed on " + last.host() + ")");
        } else if (outlook.phase() == VmOutlook.Phase.WAITING || outlook.phase() == VmOutlook.Phase.STARTING) {
            request.advances(outlook.detail().isEmpty() ? "it waits for its permit" : outlook.detail());
        } else if (request.staysBlocked(whyNot(pass, outlook), pass.nowNs) && !isBeingChecked(pass)) {
            withdraw(request.progress);
        }
    }

    private String whyNot(Pass pass, VmOutlook outlook) {
        VmEntry entry = entry();
        boolean isTied = entry.tie(pass.catalog.policy(entry)).isPresent();
        return request.wish
                .host()
                .filter(host -> RecoveryRefusal.NO_HOST.is(outlook.code()) && (!isTied || host.equals(entry.home())))
                .flatMap(host -> pass.placer.objection(entry, Kind.START, host).map(why -> host + " " + why))
                .orElse(outlook.detail());
    }

    /** The checksum of a large backing file takes a while. */
    private boolean isBeingChecked(Pass pass) {
        return pass.placer.available().stream()
                .filter(host ->
                        request.wish.host().orElse(host).equals(host) && pass.supports(host, Capability.INVENTORY))
                .anyMatch(host ->
                        copy.filter(one -> !request.hasChecked(pass, host, one)).isPresent());
    }

    private void fail(Outcome why) {
        failure = failure.or(() -> Optional.of(why));
    }
}
