package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls.Obstacle;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps asking libvirt which of the cell's VMs it would refuse here. Without an answer, no VM is kept away. */
final class Refusals {
    /** After a change of the catalog, the answer fills up over some rounds. Later ones only watch the host. */
    private static final int QUICK_ROUNDS = 5;

    private static final int DEFINITIONS_PER_ROUND = 20;
    private static final long REST_NS = 4 * Agenda.SECOND;

    private final Agenda agenda;
    private final RecoveryCore core;

    /** By definition, so that an owner's edit ends a refusal at once. */
    private HostCommand.Tried tried = new HostCommand.Tried(Map.of(), Map.of());

    private long sequence = -1;
    private long quickRounds;

    Refusals(Agenda agenda, RecoveryCore core) {
        this.agenda = agenda;
        this.core = core;
    }

    void begin() {
        ask(agenda.watch(new RecurringJob("ask libvirt about the cell's VMs"), null, AlertCode.VM_LIST_INCOMPLETE));
    }

    private void ask(RecurringJob job) {
        Catalog catalog = core.catalog.entries();
        Set<String> definitions = wanted().flatMap(core::definitionsToStart).collect(Collectors.toSet());
        if (catalog.sequence() != sequence) {
            sequence = catalog.sequence();
            quickRounds = QUICK_ROUNDS + definitions.size() / DEFINITIONS_PER_ROUND;
        }
        boolean isQuick = quickRounds-- > 0
                || !tried.refused().isEmpty()
                || !tried.denied().isEmpty();
        Runnable next = () -> agenda.await(() -> !core.jobs.isCrowded(), Jobs.CROWDED_PAUSE_NS, () -> ask(job));
        Runnable again = () -> agenda.after(
                Agenda.SECOND, () -> agenda.await(() -> isQuick || catalog.sequence() != sequence, REST_NS, next));
        job.due(agenda.nowNs);
        agenda.issue(
                new HostCommand.TryDefinitions(definitions),
                found -> {
                    again.run();
                    take(found);
                    job.succeeded(agenda.nowNs);
                },
                failure -> {
                    again.run();
                    job.failed(failure.why(), agenda.nowNs);
                });
    }

    private void take(HostCommand.Tried found) {
        tried = found;
        core.tracker.tried(
                wanted().filter(entry -> reason(entry, found.refused()).isPresent())
                        .map(VmEntry::vm)
                        .collect(Collectors.toSet()));
    }

    private Optional<String> reason(VmEntry entry, Map<String, String> reasons) {
        return reasons.isEmpty()
                ? Optional.empty()
                : core.definitionsToStart(entry)
                        .flatMap(xml -> Stream.ofNullable(reasons.get(xml)))
                        .findFirst();
    }

    /** The trial is a reduced definition. If a host runs the VM and refuses that, the reduction is the cause. */
    private static boolean isTrialValid(VmEntry entry) {
        return entry.machine() == null || entry.machine().failsTrial() == null;
    }

    /** Adds the refusals to the other obstacles. A coordinator keeps the last one of each VM. */
    List<Obstacle> addedTo(List<Obstacle> others) {
        Stream<Obstacle> refused = wanted().flatMap(entry -> reason(entry, tried.refused())
                .filter(any -> isTrialValid(entry))
                .map(why -> "has a libvirt that refuses the VM: " + why)
                .or(() -> reason(entry, tried.denied()))
                .map(why -> new Obstacle(entry.vm(), why))
                .stream());
        return Stream.concat(others.stream(), refused).toList();
    }

    private Stream<VmEntry> wanted() {
        return core.catalog.entries().wanted().stream();
    }
}
