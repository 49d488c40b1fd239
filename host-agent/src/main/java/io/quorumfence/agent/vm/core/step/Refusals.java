package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.model.recovery.RecoveryCalls.Obstacle;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps asking libvirt which of the cell's VMs it would refuse here. Without an answer, no VM is kept away. */
final class Refusals {
    private final Agenda agenda;
    private final RecoveryCore core;

    /** By definition, so that an owner's edit ends a refusal at once. */
    private HostCommand.Tried tried = new HostCommand.Tried(Map.of(), Map.of());

    Refusals(Agenda agenda, RecoveryCore core) {
        this.agenda = agenda;
        this.core = core;
    }

    void begin() {
        agenda.repeat(
                "ask libvirt about the cell's VMs",
                Agenda.SECOND,
                () -> new HostCommand.TryDefinitions(
                        wanted().flatMap(core::definitionsToStart).collect(Collectors.toSet())),
                this::take);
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
