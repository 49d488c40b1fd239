package io.quorumfence.model.recovery;

import java.util.List;
import java.util.stream.Stream;

/**
 * The memory that a VM's balloon leaves to its guest. A VM states it in an optional {@link Part}, which agents of every
 * release store and pass on. A VM whose balloon cannot be relied on has no such part. Pure.
 */
public final class Balloon {
    private static final String NEED = "balloon";
    private static final String NEED_AFTER_BOOT = "balloon after-boot";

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
                if (part.need().equals(NEED) || (!boots && part.need().equals(NEED_AFTER_BOOT))) {
                    return Math.min(ceilingMiB, statedMiB(part));
                }
            }
        }
        return ceilingMiB;
    }

    /**
     * The size is the part's id, because every new need makes all hosts look for it.
     *
     * @param holdsAtBoot false if the guest touches all its memory before its balloon driver loads, as Windows does
     */
    public static Part part(long sizeMiB, boolean holdsAtBoot) {
        return new Part(holdsAtBoot ? NEED : NEED_AFTER_BOOT, Part.Use.OPTIONAL, List.of(Long.toString(sizeMiB)));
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
        return machine.madeOf(
                machine.parts().stream().filter(part -> !isSize(part)).toList());
    }

    static boolean isSize(Part part) {
        return part.need().equals(NEED) || part.need().equals(NEED_AFTER_BOOT);
    }

    private static long statedMiB(Part part) {
        try {
            long sizeMiB = part.ids().isEmpty() ? 0 : Long.parseLong(part.ids().get(0));
            return sizeMiB > 0 ? sizeMiB : Long.MAX_VALUE;
        } catch (NumberFormatException e) {
            return Long.MAX_VALUE;
        }
    }
}
