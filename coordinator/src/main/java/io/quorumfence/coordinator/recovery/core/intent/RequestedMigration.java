package io.quorumfence.coordinator.recovery.core.intent;

import io.quorumfence.coordinator.recovery.core.forecast.Balancer;
import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.lifecycle.VmStatuses;
import io.quorumfence.coordinator.recovery.core.maintenance.Aborts;
import io.quorumfence.coordinator.recovery.core.maintenance.RequestedMove;
import io.quorumfence.coordinator.recovery.core.maintenance.Returns;
import io.quorumfence.coordinator.recovery.core.plan.MoveEdits;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.ReturnStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmIntent.Goal;
import io.quorumfence.model.recovery.VmIntent.Target;
import io.quorumfence.model.recovery.VmIntent.Wish;
import io.quorumfence.model.recovery.VmOrigin;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Carries out the goals MIGRATE and BALANCE: a running VM and its keep-together group migrate live. It makes the
 * destination their only home in the catalog, which every release understands, and undoes that if the intent fails.
 */
final class RequestedMigration implements IntentHandler {
    /** A host that has just booted needs some seconds to check the VMs' disks. */
    private static final long BLOCKED_NS = TimeUnit.SECONDS.toNanos(15);

    private final TrackedIntent request;
    private final IntentBook book;
    private final Returns returns;
    private final List<HostId> inService;

    private Optional<RecoveryCalls.Edit> assignment = Optional.empty();
    private boolean seemsGone;

    /** @param inService the hosts of a balance's plan */
    RequestedMigration(TrackedIntent request, IntentBook book, Returns returns, List<HostId> inService) {
        this.request = request;
        this.book = book;
        this.returns = returns;
        this.inService = inService;
    }

    @Override
    public void admit(Pass pass) {
        boolean balances = request.asked.goal() == Goal.BALANCE;
        VmEntry entry = pass.catalog.vm(request.vm).orElse(null);
        if (entry == null || entry.state() == VmEntry.State.STOPPED) {
            request.withdraw(
                    balances ? "it does not run" : "it does not run, and no agent has published its definition",
                    pass.nowNs);
            return;
        }
        Optional<HostId> wanted = Optional.ofNullable(request.asked.host());
        List<VmStatus> plan = balances
                ? Balancer.next(pass, List.copyOf(pass.statuses()), entry, wanted.orElseThrow(), inService)
                : RequestedMove.plan(pass, entry, wanted);
        HostId destination = plan.get(0).destination();
        if (destination == null) {
            request.withdraw(plan.get(0).detail(), pass.nowNs);
        } else {
            request.accept(
                    new Wish(request.asked.goal(), destination, entry.at().host(), false),
                    new Target(
                            entry.run(),
                            true,
                            plan.stream().skip(1).map(VmStatus::vm).toList()),
                    pass.nowNs);
            assignment = Optional.of(edit(pass, plan));
            pursue(pass);
        }
    }

    /** A caller may look for the assignment as soon as it has its answer. */
    @Override
    public boolean hasBegun() {
        return assignment.isEmpty();
    }

    /** False until the catalog shows the assignment that this coordinator has sent. */
    private boolean isAssigned(Pass pass) {
        assignment = assignment.filter(edit -> Objects.requireNonNull(edit.origins()).stream()
                .anyMatch(origin -> pass.catalog
                        .vm(origin.vm())
                        .filter(entry -> pass.catalog.origin(entry).revision() < origin.revision())
                        .isPresent()));
        return assignment.isEmpty();
    }

    @Override
    public void check(Pass pass) {
        boolean hasArrived = pass.catalog
                .vm(request.vm)
                .filter(entry -> pass.runs(entry) && entry.at().host().equals(request.destination()))
                .isPresent();
        if (hasArrived && isAssigned(pass) && group(pass).noneMatch(entry -> isDue(pass, entry))) {
            request.succeed(request.destination(), "", pass.nowNs);
        }
    }

    @Override
    public void pursue(Pass pass) {
        if (!isAssigned(pass)) {
            request.repeat(pass, new RecoveryCommand.EditCatalog(assignment.orElseThrow()));
            request.block("no agent confirmed the change", pass.nowNs);
            return;
        }
        List<VmEntry> due = group(pass).filter(entry -> isDue(pass, entry)).toList();
        boolean seemedGone = seemsGone;
        seemsGone = due.isEmpty()
                || due.stream()
                        .anyMatch(entry -> pass.catalog.isStopped(entry.vm())
                                || !pass.catalog.origin(entry).from().equals(entry.at()));
        if (seemsGone) {
            if (!seemedGone) {
                // When another coordinator gives up, its edit arrives before its reason. So the patience begins anew.
                request.advances(request.progress());
            }
            // A source may report the end of a migration before the destination reports the VM.
            request.block("it was stopped or moved elsewhere meanwhile", pass.nowNs);
            return;
        }
        if (pass.facts.removed().contains(request.destination())) {
            request.withdraw(request.destination() + " was removed from the cell", pass.nowNs);
            return;
        }
        // A host that has rebooted and cannot join leaves its VMs in the catalog as running.
        if (due.stream()
                .anyMatch(entry -> pass.facts.host(entry.at().host()).answers() && !pass.facts.isListed(entry.vm()))) {
            request.block("no host lists it as running", BLOCKED_NS, pass.nowNs);
            return;
        }
        returns.statuses().stream()
                .filter(vm -> vm.home().equals(request.destination())
                        && due.stream()
                                .anyMatch(entry -> entry.vm().equals(vm.entry().vm())))
                .min(Comparator.comparing(ReturnStatus::state))
                .ifPresent(vm -> follow(pass, vm));
    }

    private void follow(Pass pass, ReturnStatus vm) {
        VmEntry entry = vm.entry();
        String why = (entry.vm().equals(request.vm) ? "it" : entry.profile().name()) + " stays on "
                + entry.at().host() + ": " + vm.detail();
        // Without its source's report, only the destination's list shows a migration.
        boolean mayBeMigrating = !pass.reports.containsKey(entry.at().host())
                && !pass.facts.mayBeDown(entry)
                && pass.facts.host(request.destination()).vms().contains(entry.vm());
        if (vm.state() == ReturnStatus.State.RETURNING || mayBeMigrating) {
            request.advances(vm.detail());
        } else {
            request.block(why, Aborts.latest(entry).isPresent() ? TrackedIntent.EFFECT_NS : BLOCKED_NS, pass.nowNs);
        }
    }

    /** An assignment that stood on would move the VM when nobody expects it. */
    @Override
    public boolean settle(Pass pass) {
        List<VmEntry> due = group(pass)
                .filter(entry -> isDue(pass, entry)
                        && book.inForce(entry.vm(), pass.nowNs)
                                .filter(later -> later.goal().migrates())
                                .isEmpty())
                .toList();
        due.forEach(entry -> pass.unassigned.add(entry.vm()));
        if (group(pass).anyMatch(entry -> request.destination().equals(pass.migrations.get(entry.vm())))) {
            return false;
        }
        if (!due.isEmpty()) {
            List<VmStatus> stay = due.stream()
                    .map(entry -> VmStatuses.migrating(entry, entry.at().host()))
                    .toList();
            request.repeat(pass, new RecoveryCommand.EditCatalog(edit(pass, stay)));
        }
        return due.isEmpty();
    }

    private RecoveryCalls.Edit edit(Pass pass, List<VmStatus> plan) {
        return request.asked.goal() == Goal.BALANCE
                ? MoveEdits.balance(pass.catalog, plan)
                : MoveEdits.assign(pass.catalog, plan);
    }

    @Override
    public String overdue(Pass pass) {
        return "it has not migrated within 12 hours: " + request.progress();
    }

    private boolean isDue(Pass pass, VmEntry entry) {
        VmOrigin origin = pass.catalog.origin(entry);
        return origin.hasAssignedHome()
                && origin.awayFrom(entry).stream().anyMatch(home -> home.host().equals(request.destination()));
    }

    private Stream<VmEntry> group(Pass pass) {
        return Stream.concat(Stream.of(request.vm), request.intent().target().partners().stream())
                .flatMap(vm -> pass.catalog.vm(vm).stream());
    }
}
