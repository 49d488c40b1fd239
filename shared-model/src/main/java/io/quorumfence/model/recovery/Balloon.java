package io.quorumfence.model.recovery;

import io.quorumfence.model.recovery.Requirement.BalloonSize;
import java.util.List;
import java.util.stream.Stream;

/** Reads and sets a VM's {@link BalloonSize}. A VM whose balloon cannot be relied on has none. Pure. */
public final class Balloon {
    private Balloon() {}

    /**
     * The memory that the VM will take on a new host: the balloon's size, or else the VM's configured memory.
     *
     * @param boots false for a live migration
     */
    public static long sizeMiB(VmEntry entry, boolean boots) {
        long ceilingMiB = entry.profile().memoryMiB();
        Machine machine = entry.machine();
        if (machine != null) {
            for (Part part : machine.parts()) {
                if (part.requirement() instanceof BalloonSize balloon && (!boots || balloon.holdsAtBoot())) {
                    return Math.min(ceilingMiB, balloon.sizeMiB());
                }
            }
        }
        return ceilingMiB;
    }

    public static Part part(long sizeMiB, boolean holdsAtBoot) {
        return new BalloonSize(sizeMiB, holdsAtBoot).asPart();
    }

    /** The next edit of the entry, with a balloon of this size that also holds at a boot. */
    public static VmEntry set(VmEntry entry, long sizeMiB) {
        Machine known = entry.machine();
        Machine machine = known != null
                ? without(known)
                : new Machine(entry.home(), "", List.of(), false, false, null, false, List.of());
        return entry.described(
                entry.profile(),
                machine.madeOf(Stream.concat(machine.parts().stream(), Stream.of(part(sizeMiB, true)))
                        .toList()));
    }

    /** For comparisons in which the balloon's size does not count. */
    public static Machine without(Machine machine) {
        return machine.madeOf(machine.parts().stream()
                .filter(part -> !(part.requirement() instanceof BalloonSize))
                .toList());
    }
}
