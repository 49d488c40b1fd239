package io.quorumfence.model.recovery;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A host's pools of huge pages. The host's total and available memory include them, because an older coordinator
 * knows only those two numbers. A VM states its share as {@link Requirement.HugeMemory}.
 *
 * @param defaultKiB the page size for a VM that names none
 */
public record HugePages(long defaultKiB, List<Pool> pools) {
    /** The need of a VM for any huge pages. It continues with {@code of 2048kB} if the VM names a size. */
    public static final String NEED = "huge pages";

    /** In place of a page size: the default one of the VM's host. */
    public static final long DEFAULT_SIZE = 0;

    /** A definition may name the size of ordinary pages, to exempt a NUMA node from huge ones. */
    public static final long ORDINARY_KIB = 4;

    public HugePages {
        pools = List.copyOf(pools);
    }

    /**
     * The pages of one size.
     *
     * @param freeMiB without the pages that a process has reserved
     * @param growthMiB how much more the kernel may take from ordinary memory on demand
     */
    public record Pool(long pageKiB, long totalMiB, long freeMiB, long growthMiB) {}

    /** Says that so much of a VM's memory is in pages of this size. */
    public static Part amount(long pageKiB, long memoryMiB) {
        return new Requirement.HugeMemory(pageKiB, memoryMiB).asPart();
    }

    /** The VM's memory in huge pages, in MiB by page size in KiB. */
    public static Map<Long, Long> neededBy(VmEntry entry) {
        Machine machine = entry.machine();
        if (machine == null || !usesAny(machine)) {
            return Map.of();
        }
        Map<Long, Long> needed = new TreeMap<>();
        for (Part part : machine.parts()) {
            if (part.requirement() instanceof Requirement.HugeMemory huge) {
                needed.put(huge.pageKiB(), huge.memoryMiB());
            }
        }
        return needed.isEmpty()
                ? CatalogCodec.estimatedHugeMemory(machine, entry.profile().memoryMiB())
                : needed;
    }

    private static boolean usesAny(Machine machine) {
        for (Part part : machine.parts()) {
            if (part.need().equals(NEED)) {
                return true;
            }
        }
        return false;
    }
}
