package io.quorumfence.agent.vm.core.run;

import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.agent.vm.host.port.Handover.Outcome;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmEntry;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** This host's migrations whose destinations may still have a paused copy that must be resumed or killed. */
public final class Handovers {

    private final Map<Handover.Mark, Handover> all = new LinkedHashMap<>();

    public void put(Handover handover) {
        all.put(handover.mark(), handover);
    }

    public void remove(Handover handover) {
        all.remove(handover.mark());
    }

    public boolean has(VmId vm) {
        return all.values().stream().anyMatch(one -> one.vm().equals(vm));
    }

    public boolean has(VmId vm, Outcome outcome) {
        return of(vm, outcome).findAny().isPresent();
    }

    /** Where this run has gone. */
    Optional<HostId> destinationOf(VmEntry entry) {
        return of(entry.vm(), Outcome.LEFT)
                .filter(one -> one.mark().from().equals(entry.at()))
                .map(one -> one.order().destination())
                .findFirst();
    }

    /** Whether the host may have a copy of the VM that must never run. */
    boolean isStale(VmId vm, HostId host) {
        return Stream.concat(of(vm, Outcome.STAYED), of(vm, Outcome.HELD))
                .anyMatch(one -> one.order().destination().equals(host));
    }

    private Stream<Handover> of(VmId vm, Outcome outcome) {
        return all.values().stream().filter(one -> one.vm().equals(vm) && one.outcome() == outcome);
    }
}
