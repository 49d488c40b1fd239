package io.quorumfence.agent.vm.core.catalog;

import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.model.recovery.Balloon;
import io.quorumfence.model.recovery.GuestCpu;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.PlannedStop;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Optional;

/**
 * Tells a restart of an unchanged VM from a change. A host that has missed only such restarts may start the VM from
 * its older entry, so beats need not name them.
 */
public final class Reruns {
    private Reruns() {}

    /** What decides how and where a VM starts, without its run, its balloon, its host and that host's CPU features. */
    private record Essence(
            Definition definition,
            String stored,
            List<Part> parts,
            List<Machine.Leftover> leftovers,
            VmProfile profile) {}

    public static boolean isRerun(Bundle.Vm before, Bundle.Vm now) {
        return essence(before)
                .filter(same -> essence(now).equals(Optional.of(same)))
                .isPresent();
    }

    /** Empty for a VM that another host would not simply restart. */
    private static Optional<Essence> essence(Bundle.Vm vm) {
        VmEntry entry = vm.entry();
        Machine machine = entry.machine();
        Definition definition = vm.definition();
        if (machine == null
                || definition == null
                || machine.hold() != null
                || machine.tie().isPresent()
                || entry.state() == VmEntry.State.STOPPED
                || entry.state() == VmEntry.State.VANISHED) {
            return Optional.empty();
        }
        return Optional.of(new Essence(
                BalloonMoves.withoutSize(definition)
                        .with(definition.extrasOrNone().sent()),
                machine.stored(),
                Balloon.without(machine).parts().stream()
                        .filter(part -> !GuestCpu.isFeatures(part))
                        .toList(),
                machine.leftovers(),
                PlannedStop.removedFrom(entry.profile()).withCameBackPaused(false)));
    }
}
