package io.quorumfence.agent.vm.core.definition;

import io.quorumfence.agent.vm.core.catalog.LocalCopy;
import io.quorumfence.agent.vm.core.catalog.LocalCopy.Upkeep;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Hypervisor.Stored;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says which stored definitions must stay although their VM runs elsewhere, because their removal would lose something.
 * The agent updates their disks instead.
 */
final class KeptDefinitions {
    private KeptDefinitions() {}

    /** A transient VM may have no other definition. */
    static boolean mustStay(LocalCopy copy, VmEntry entry) {
        return copy.standing() == LocalCopy.Standing.SPARE
                && (entry.isTransient() || copy.upkeepOrNone().unique());
    }

    /** Whether one of the disks is neither written by the VM nor pending. */
    static boolean hasStaleDisk(List<String> disks, List<String> pending, Machine machine) {
        return !union(machine.disks(), unused(pending, machine)).containsAll(disks);
    }

    /** Whether a change is the agent's own update. Taken for an owner's edit, it could overrule newer disks. */
    static boolean isUpdate(@Nullable LocalCopy before, Stored stored) {
        List<String> followed =
                before == null ? List.of() : before.upkeepOrNone().followed();
        return !followed.isEmpty() && followed.containsAll(stored.disks());
    }

    static Upkeep whileRunning(Stored stored, @Nullable Machine machine) {
        return machine == null ? Upkeep.NONE : new Upkeep(false, unused(stored.disks(), machine), List.of(), false);
    }

    /**
     * For the copy on a host other than the VM's home.
     *
     * @param isEdited its owner has changed it since the last scan
     * @param current the VM's definition at its home, if that is known
     */
    static Upkeep whileAway(
            @Nullable LocalCopy before,
            Stored stored,
            boolean isEdited,
            Machine machine,
            Optional<Definition> current) {
        Upkeep old = before == null ? Upkeep.NONE : before.upkeepOrNone();
        List<String> named = before == null ? List.of() : before.disks();
        boolean isSame = machine.stored().equals(stored.digest());
        // A host that has had the pending disks may have used and left them without this host seeing it.
        List<String> stillPending = old.passedOn() && !machine.stored().isEmpty() ? List.of() : old.pending();
        List<String> pending = unused(stored.disks(), machine).stream()
                .filter(disk -> isSame || stillPending.contains(disk) || (isEdited && !named.contains(disk)))
                .toList();
        // Once the disks differ, the digests no longer tell whether anything else does.
        boolean hasEdits = hasStaleDisk(stored.disks(), pending, machine) ? old.unique() || isEdited : !isSame;
        boolean hasOnlyAutostart = stored.autostart()
                && current.map(known -> !known.extrasOrNone().autostart()).orElse(old.unique());
        return new Upkeep(
                before != null && before.run() > 0 && (hasEdits || hasOnlyAutostart),
                pending,
                before != null && before.digest().equals(stored.digest()) ? old.followed() : List.of(),
                isSame);
    }

    static LocalCopy following(LocalCopy copy, Machine machine) {
        Upkeep old = copy.upkeepOrNone();
        return copy.with(
                copy.standing(),
                new Upkeep(
                        old.unique(),
                        old.pending(),
                        union(old.followed(), union(copy.disks(), machine.disks())),
                        old.passedOn()));
    }

    /** Those disks that are nowhere in the VM's chains. */
    static List<String> unused(List<String> disks, Machine machine) {
        return disks.stream()
                .filter(disk ->
                        machine.parts().stream().noneMatch(part -> part.need().equals(disk)))
                .toList();
    }

    private static List<String> union(List<String> some, List<String> others) {
        return Stream.concat(some.stream(), others.stream()).distinct().toList();
    }
}
