package io.quorumfence.coordinator.recovery.core.intent;

import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.placement.AllowedHosts;
import io.quorumfence.coordinator.recovery.core.placement.Demand;
import io.quorumfence.coordinator.recovery.core.placement.Objections;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmIntent.Goal;
import io.quorumfence.model.recovery.VmIntent.Target;
import io.quorumfence.model.recovery.VmIntent.Wish;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Carries out the goal MOVE: the definition of a stopped VM goes to another host, and the VM stays off. A running VM
 * migrates instead ({@link RequestedMigration}). The destination reads its own catalog, so the source may be dead.
 */
final class OfflineMove implements IntentHandler {
    private static final String NOT_STOPPED = "it runs or awaits its restart, so its definition cannot move by itself";

    private final TrackedIntent request;
    private final Inquiry inquiry;
    private final VmId vm;

    OfflineMove(TrackedIntent request) {
        this.request = request;
        inquiry = request.inquiry;
        vm = request.vm;
    }

    @Override
    public void admit(Pass pass) {
        if (!pass.catalog.isStopped(vm)) {
            request.block(NOT_STOPPED, pass.nowNs);
        } else if (inquiry.isChecked(pass) && !inquiry.isInDoubt(pass)) {
            choose(pass, inquiry.copy(pass.catalog).orElseThrow()).ifPresent(why -> request.block(why, pass.nowNs));
        }
    }

    @Override
    public void pursue(Pass pass) {
        if (request.isOvertaken(pass)) {
            request.withdraw(NOT_STOPPED, pass.nowNs);
            return;
        }
        if (pass.facts.host(request.destination()).health() == CellFacts.Health.GONE) {
            request.withdraw(
                    request.destination() + " has failed before it confirmed the definition; see qf vms", pass.nowNs);
        }
        inquiry.refusal().ifPresent(why -> request.withdraw(why, pass.nowNs));
        inquiry.copy(pass.catalog).filter(any -> request.isAccepted()).ifPresent(inquiry::deliver);
        inquiry.send(pass);
    }

    @Override
    public boolean settle(Pass pass) {
        return request.hasTakenEffect(pass.nowNs) && !hasArrived(pass);
    }

    @Override
    public String overdue(Pass pass) {
        return "it has not moved within a minute: " + request.destination()
                + " has not confirmed the definition; see qf vms";
    }

    /** The destination forgets its answer while no coordinator asks. */
    private boolean hasArrived(Pass pass) {
        InventoryCalls.Answer answer = inquiry.answers.get(request.destination());
        return (answer != null && answer.received())
                || (inquiry.copy(pass.catalog).isEmpty()
                        && pass.catalog.latestCopies(vm).stream()
                                .anyMatch(copy -> copy.host().equals(request.destination())));
    }

    @Override
    public void check(Pass pass) {
        if (!hasArrived(pass)) {
            return;
        }
        StoredVm stored = pass.catalog.stored(vm);
        List<HostId> holders = stored.copies().stream()
                .filter(copy -> copy.presence().compareTo(StoredVm.Presence.ERASED) < 0 && stored.mustGo(copy))
                .map(StoredVm.Copy::host)
                .filter(host -> pass.facts.hosts().containsKey(host)
                        && !pass.facts.removed().contains(host))
                .toList();
        String left =
                holders.isEmpty() ? "" : "the old definition is still to be removed from " + Phrases.some(holders);
        if (holders.stream().noneMatch(pass.reports::containsKey)
                || request.staysBlocked(left, TrackedIntent.SETTLE_NS, pass.nowNs)) {
            request.succeed(request.destination(), left, pass.nowNs);
        }
    }

    /** Accepts the request with one source and destination for all coordinators, or returns why not. */
    private Optional<String> choose(Pass pass, StoredVm.Copy copy) {
        if (pass.facts.isListed(vm)) {
            return Optional.of("it is just starting or ending");
        }
        if (pass.facts.ignored().contains(vm)) {
            return Optional.of("its class is ignore; use virsh migrate --offline");
        }
        List<HostId> candidates = Optional.ofNullable(request.asked.host())
                .map(List::of)
                .orElseGet(() -> pass.facts.hosts().keySet().stream()
                        .filter(host -> !host.equals(copy.host())
                                && !pass.facts.removed().contains(host))
                        .toList());
        Objections objections = new Objections();
        List<HostId> able = new ArrayList<>();
        candidates.forEach(host ->
                objection(pass, copy, host).ifPresentOrElse(why -> objections.add(host, why), () -> able.add(host)));
        if (able.isEmpty()) {
            return Optional.of(objections.text(Optional.empty()));
        }
        // The VM takes no memory yet, so it also goes to a host on which it could not start now.
        Demand start =
                Demand.start(StoredVm.entry(vm, copy, VmEntry.State.STOPPED)).onlyTo(able::contains);
        HostId destination = pass.placer.choose(List.of(start)).getOrDefault(vm, able.get(0));
        request.accept(
                new Wish(Goal.MOVE, destination, copy.host(), false),
                new Target(pass.catalog.lastRun(vm), false, List.of()),
                pass.nowNs);
        request.advances(destination + " has not confirmed the definition; see qf vms");
        return Optional.empty();
    }

    private Optional<String> objection(Pass pass, StoredVm.Copy copy, HostId host) {
        if (host.equals(copy.host()) && pass.reports.containsKey(host)) {
            return inquiry.unprepared(pass, host, copy);
        }
        VmEntry entry = StoredVm.entry(vm, copy, VmEntry.State.STOPPED);
        VmPolicy policy = pass.catalog.policy(entry);
        boolean isNamed = policy.hostsOrDefault().contains(host);
        return pass.placer
                .unavailable(host)
                .or(() -> entry.tie(policy).map(why -> "cannot take it from " + copy.host() + ": " + why))
                .or(() -> AllowedHosts.RULE.objection(pass.placer.cell.subject(entry), host, pass.placer.cell))
                .or(() -> inquiry.unprepared(pass, host, copy))
                .or(() -> pass.placer.report(host).objection(entry, VmFailure.Kind.START, isNamed))
                .or(() -> pass.placer.report(host).obstacle(entry));
    }
}
