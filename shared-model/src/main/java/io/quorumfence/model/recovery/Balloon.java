package io.quorumfence.model.recovery;

import io.quorumfence.model.recovery.Requirement.BalloonSize;

/** Tells placement what memory a VM takes on a new host. Only a reliable balloon has a {@link BalloonSize}. Pure. */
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

    /** For comparisons in which the balloon's size does not count. */
    public static Machine without(Machine machine) {
        return machine.madeOf(machine.parts().stream()
                .filter(part -> !(part.requirement() instanceof BalloonSize))
                .toList());
    }
}
