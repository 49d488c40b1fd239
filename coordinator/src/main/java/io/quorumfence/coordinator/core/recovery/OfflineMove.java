package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.coordinator.core.recovery.lifecycle.Pass;
import io.quorumfence.coordinator.core.recovery.placement.AllowedHosts;
import io.quorumfence.coordinator.core.recovery.placement.Demand;
import io.quorumfence.coordinator.core.recovery.placement.Objections;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Moves the definition of a stopped VM. The destination takes it from its catalog, so the source may be dead. */
final class OfflineMove {
    private static final long DEADLINE_NS = TimeUnit.MINUTES.toNanos(1);

    private record Order(HostId destination, InventoryCalls.Source source) {}

    final VmRequest request;
    private final VmId vm;
    private Optional<Order> order = Optional.empty();

    OfflineMove(VmRequest request) {
        this.request = request;
        vm = request.wish.vm();
    }

    Optional<InventoryCalls.Source> orderFor(HostId host) {
        return order.filter(one -> one.destination.equals(host)).map(Order::source);
    }

    void step(Pass pass) {
        if (pass.nowNs - request.askedNs > DEADLINE_NS) {
            request.end(request.failure("it has not moved within a minute: " + request.progress));
        } else if (!pass.catalog.isStopped(vm)) {
            // The catalog may not show yet that virsh has just stopped it.
            String why = "it runs or awaits its restart, so its definition cannot move by itself";
            if (order.isPresent() || request.staysBlocked(why, pass.nowNs)) {
                request.end(request.failure(why));
            }
        } else if (order.isPresent()) {
            follow(pass, order.get());
        } else if (request.isAnswered(pass)) {
            request.doubt(pass)
                    .or(() -> choose(pass, request.copy(pass.catalog).orElseThrow())
                            .map(request::failure))
                    .filter(failure -> request.staysBlocked(failure.detail(), pass.nowNs))
                    .ifPresent(request::end);
        }
    }

    private void follow(Pass pass, Order sent) {
        request.refusal().map(request::failure).ifPresent(request::end);
        InventoryCalls.Answer answer = request.answers.get(sent.destination);
        if (answer == null || !answer.received()) {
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
        if (holders.stream().noneMatch(pass.reports::containsKey) || request.staysBlocked(left, pass.nowNs)) {
            request.succeed(sent.destination, left);
        }
    }

    /** Makes the order, or returns why not. */
    private Optional<String> choose(Pass pass, StoredVm.Copy copy) {
        if (pass.facts.isListed(vm)) {
            return Optional.of("it is just starting or ending");
        }
        if (pass.facts.ignored().contains(vm)) {
            return Optional.of("its class is ignore; use virsh migrate --offline");
        }
        List<HostId> candidates = request.wish
                .host()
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
        order = Optional.of(new Order(destination, request.source(copy)));
        request.inquireNs = pass.nowNs;
        request.advances(destination + " has not confirmed the definition; see qf vms");
        return Optional.empty();
    }

    private Optional<String> objection(Pass pass, StoredVm.Copy copy, HostId host) {
        if (host.equals(copy.host()) && pass.reports.containsKey(host)) {
            return request.unprepared(pass, host, copy);
        }
        VmEntry entry = StoredVm.entry(vm, copy, VmEntry.State.STOPPED);
        VmPolicy policy = pass.catalog.policy(entry);
        boolean isNamed = policy.hostsOrDefault().contains(host);
        return pass.placer
                .unavailable(host)
                .or(() -> entry.tie(policy).map(why -> "cannot take it from " + copy.host() + ": " + why))
                .or(() -> AllowedHosts.RULE.objection(pass.placer.cell.subject(entry), host, pass.placer.cell))
                .or(() -> request.unprepared(pass, host, copy))
                .or(() -> pass.placer.report(host).objection(entry, VmFailure.Kind.START, isNamed))
                .or(() -> pass.placer.report(host).obstacle(entry));
    }
}
