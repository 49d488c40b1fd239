package io.quorumfence.agent.recovery.core.step;

import io.quorumfence.agent.recovery.core.RecoveryCore;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.recovery.RecoveryCalls.Obstacle;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps asking the hypervisor which of the cell's VMs it would refuse. Only its refusal keeps a VM off this host. */
final class Refusals {
    private final Agenda agenda;
    private final RecoveryCore core;

    /** By definition, so that an owner's edit ends a refusal at once. */
    private Map<String, String> reasons = Map.of();

    Refusals(Agenda agenda, RecoveryCore core) {
        this.agenda = agenda;
        this.core = core;
    }

    void begin() {
        agenda.repeat(
                agenda.watch(new RecurringJob("ask libvirt about the cell's VMs"), null, AlertCode.VM_LIST_INCOMPLETE),
                Agenda.SECOND,
                () -> new HostCommand.TryDefinitions(
                        wanted().flatMap(core::definitionsToStart).collect(Collectors.toSet())),
                found -> reasons = found);
    }

    /** Adds the refusals to the other obstacles. A coordinator keeps the last one of each VM. */
    List<Obstacle> addedTo(List<Obstacle> others) {
        if (reasons.isEmpty()) {
            return others;
        }
        Stream<Obstacle> refused = wanted().flatMap(entry -> core.definitionsToStart(entry)
                .flatMap(xml -> Stream.ofNullable(reasons.get(xml)))
                .limit(1)
                .map(why -> new Obstacle(entry.vm(), "has a libvirt that refuses the VM: " + why)));
        return Stream.concat(others.stream(), refused).toList();
    }

    private Stream<VmEntry> wanted() {
        return core.catalog().entries().wanted().stream();
    }
}
