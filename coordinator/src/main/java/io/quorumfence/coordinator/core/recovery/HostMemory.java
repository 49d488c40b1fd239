package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.model.recovery.HugePages;
import io.quorumfence.model.recovery.HugePages.Pool;
import io.quorumfence.model.recovery.RecoveryCalls.Capacity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one host within a planning pass. Each size of huge pages is counted by itself, apart from ordinary
 * memory. An older agent reports no pools, so all its memory counts as ordinary, for any VM.
 */
final class HostMemory {
    /** The page size that stands for ordinary memory. */
    static final long ORDINARY = HugePages.ORDINARY_KIB;

    /**
     * The memory of one VM.
     *
     * @param hugeMiB the share in huge pages, by page size in KiB
     */
    record Need(long totalMiB, Map<Long, Long> hugeMiB) {}

    private final RecoverySettings settings;
    private final @Nullable HugePages huge;
    private final long ordinaryTotalMiB;
    private final Map<Long, Long> hugeCommittedMiB = new HashMap<>();
    private final Map<Long, Long> hugeArrivingMiB = new HashMap<>();
    private long committedMiB;
    private long availableMiB;

    HostMemory(RecoverySettings settings, Capacity capacity) {
        this.settings = settings;
        huge = capacity.survey() == null ? null : capacity.survey().hugePages();
        ordinaryTotalMiB =
                capacity.totalMiB() - pools().stream().mapToLong(Pool::totalMiB).sum();
        availableMiB = capacity.availableMiB()
                - pools().stream().mapToLong(Pool::freeMiB).sum();
    }

    /** Counts a VM whose memory the host's report already shows as used. */
    void runs(Need vm) {
        committedMiB += ordinaryMiB(vm);
        hugeMiB(vm).forEach((size, neededMiB) -> hugeCommittedMiB.merge(size, neededMiB, Long::sum));
    }

    /** Counts a VM that is on its way to the host. */
    void expects(Need vm) {
        long grownMiB = grownMiB(vm, false);
        availableMiB -= ordinaryMiB(vm) + grownMiB;
        committedMiB += grownMiB;
        hugeMiB(vm).forEach((size, neededMiB) -> hugeArrivingMiB.merge(size, neededMiB, Long::sum));
        runs(vm);
    }

    /**
     * Completes "the host ..." if the VM does not fit.
     *
     * @param isOwn the host has had the VM before. A host that its owner overcommitted takes its own VMs back
     */
    Optional<String> shortage(Need vm, boolean isOwn) {
        for (Map.Entry<Long, Long> needed : hugeMiB(vm).entrySet()) {
            long freeMiB = Math.max(
                    0, leftMiB(needed.getKey(), isOwn) + pool(needed.getKey()).growthMiB());
            if (freeMiB < needed.getValue()) {
                return shortage(freeMiB, "huge pages of " + needed.getKey() + " kB", needed.getValue());
            }
        }
        long freeMiB = isOwn ? Math.max(0, availableMiB) : freeMiB(ORDINARY);
        long neededMiB = ordinaryMiB(vm) + grownMiB(vm, isOwn);
        return freeMiB >= neededMiB
                ? Optional.empty()
                : shortage(freeMiB, pools().isEmpty() ? "memory" : "memory outside huge pages", neededMiB);
    }

    private static Optional<String> shortage(long freeMiB, String what, long neededMiB) {
        return Optional.of("has " + freeMiB + " MiB of " + what + " free, " + neededMiB + " MiB are needed");
    }

    /** What the host can give to VMs of other hosts, in pages of this size. */
    long freeMiB(long pageKiB) {
        return Math.max(
                0,
                pageKiB == ORDINARY || huge == null
                        ? Math.min(availableMiB, uncommittedMiB())
                        : leftMiB(pageKiB, false));
    }

    /** How empty the host is, in the kind of memory that the VM uses. */
    long roomMiB(Need vm) {
        return vm.hugeMiB().isEmpty() || huge == null
                ? uncommittedMiB()
                : hugeMiB(vm).keySet().stream().mapToLong(this::freeMiB).sum();
    }

    /** What the VM takes on this host, in MiB by page size. */
    Map<Long, Long> bySize(Need vm) {
        Map<Long, Long> all = new TreeMap<>(hugeMiB(vm));
        all.put(ORDINARY, ordinaryMiB(vm));
        return all;
    }

    private long uncommittedMiB() {
        return settings.commitLimitMiB(ordinaryTotalMiB) - committedMiB;
    }

    /** Negative if the pool has to grow. The report may be older than the start of a VM that the catalog shows. */
    private long leftMiB(long pageKiB, boolean isOwn) {
        Pool pool = pool(pageKiB);
        long freeMiB = pool.freeMiB() - hugeArrivingMiB.getOrDefault(pageKiB, 0L);
        return isOwn ? freeMiB : Math.min(freeMiB, pool.totalMiB() - hugeCommittedMiB.getOrDefault(pageKiB, 0L));
    }

    /** The ordinary memory that the kernel would turn into huge pages for the VM. */
    private long grownMiB(Need vm, boolean isOwn) {
        long grownMiB = 0;
        for (Map.Entry<Long, Long> needed : hugeMiB(vm).entrySet()) {
            long shortMiB = needed.getValue() - Math.max(0, leftMiB(needed.getKey(), isOwn));
            grownMiB += Math.max(0, Math.min(shortMiB, pool(needed.getKey()).growthMiB()));
        }
        return grownMiB;
    }

    private long ordinaryMiB(Need vm) {
        long ordinaryMiB = vm.totalMiB();
        for (long neededMiB : hugeMiB(vm).values()) {
            ordinaryMiB -= neededMiB;
        }
        return Math.max(0, ordinaryMiB);
    }

    private Map<Long, Long> hugeMiB(Need vm) {
        if (huge == null || vm.hugeMiB().isEmpty()) {
            return Map.of();
        }
        long defaultKiB = huge.defaultKiB();
        Map<Long, Long> bySize = new TreeMap<>();
        vm.hugeMiB()
                .forEach((size, neededMiB) ->
                        bySize.merge(size == HugePages.DEFAULT_SIZE ? defaultKiB : size, neededMiB, Long::sum));
        return bySize;
    }

    private Pool pool(long pageKiB) {
        return pools().stream()
                .filter(pool -> pool.pageKiB() == pageKiB)
                .findFirst()
                .orElse(new Pool(pageKiB, 0, 0, 0));
    }

    private List<Pool> pools() {
        return huge == null ? List.of() : huge.pools();
    }
}
