package io.quorumfence.model.recovery;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A host's pools of huge pages. The host's total and available memory include them, because an older coordinator
 * knows only those two numbers. A VM states its huge pages in optional {@link Part}s, which agents of every release
 * store and pass on.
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

    private static final String AMOUNT = "huge-memory ";
    private static final Pattern AMOUNT_OF_SIZE = Pattern.compile(AMOUNT + "(\\d{1,15})MiB in (\\d{1,15})kB");
    private static final Pattern NEED_OF_SIZE = Pattern.compile(NEED + " of (\\d{1,15})kB");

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
        return Part.of(AMOUNT + memoryMiB + "MiB in " + pageKiB + "kB", Part.Use.OPTIONAL);
    }

    static boolean isAmount(Part part) {
        return part.need().startsWith(AMOUNT);
    }

    /** The VM's memory in huge pages, in MiB by page size in KiB. */
    public static Map<Long, Long> neededBy(VmEntry entry) {
        Machine machine = entry.machine();
        if (machine == null || !usesAny(machine)) {
            return Map.of();
        }
        Map<Long, Long> needed = new TreeMap<>();
        matches(machine, AMOUNT_OF_SIZE)
                .forEach(amount -> needed.put(Long.valueOf(amount.group(2)), Long.valueOf(amount.group(1))));
        return needed.isEmpty() ? estimate(machine, entry.profile().memoryMiB()) : needed;
    }

    private static boolean usesAny(Machine machine) {
        for (Part part : machine.parts()) {
            if (part.need().equals(NEED)) {
                return true;
            }
        }
        return false;
    }

    /** An older agent names only the sizes. The result is exact unless the VM's NUMA nodes differ in their pages. */
    private static Map<Long, Long> estimate(Machine machine, long memoryMiB) {
        List<Long> sizes = matches(machine, NEED_OF_SIZE).stream()
                .map(need -> Long.valueOf(need.group(1)))
                .toList();
        Map<Long, Long> needed = new TreeMap<>();
        sizes.stream().filter(size -> size > ORDINARY_KIB).forEach(size -> needed.put(size, memoryMiB / sizes.size()));
        return sizes.isEmpty() ? Map.of(DEFAULT_SIZE, memoryMiB) : needed;
    }

    private static List<Matcher> matches(Machine machine, Pattern need) {
        return machine.parts().stream()
                .map(part -> need.matcher(part.need()))
                .filter(Matcher::matches)
                .toList();
    }
}
