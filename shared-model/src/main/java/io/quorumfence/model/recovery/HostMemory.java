package io.quorumfence.model.recovery;

import io.quorumfence.model.recovery.HugePages.Pool;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one host within one decision, for placement and for the disk watch. Each size of huge pages is counted
 * by itself, apart from ordinary memory.
 */
public final class HostMemory {
    /** The page size that stands for ordinary memory. */
    public static final long ORDINARY = HugePages.ORDINARY_KIB;

    /**
     * The memory of one VM.
     *
     * @param totalMiB counts against the commit limit
     * @param nowMiB counts against the available memory; a balloon can make it less than the total
     * @param hugeMiB the share in huge pages, by page size in KiB
     */
    public record Need(long totalMiB, long nowMiB, Map<Long, Long> hugeMiB) {
        public Need plus(Need other) {
            return new Need(totalMiB + other.totalMiB, nowMiB + other.nowMiB, sum(hugeMiB, other.hugeMiB, 1));
        }
    }

    private final @Nullable HugePages huge;
    private final long limitMiB;
    private Map<Long, Long> hugeCommittedMiB = Map.of();
    private Map<Long, Long> hugeArrivingMiB = Map.of();
    private long committedMiB;
    private long availableMiB;

    /**
     * Both amounts include the huge pages.
     *
     * @param limit gives the commit limit for an amount of ordinary memory
     */
    public HostMemory(LongUnaryOperator limit, long totalMiB, long availableMiB, @Nullable HugePages huge) {
        this.huge = huge;
        limitMiB = limit.applyAsLong(
                totalMiB - pools().stream().mapToLong(Pool::totalMiB).sum());
        this.availableMiB =
                availableMiB - pools().stream().mapToLong(Pool::freeMiB).sum();
    }

    private HostMemory(HostMemory other) {
        huge = other.huge;
        limitMiB = other.limitMiB;
        hugeCommittedMiB = other.hugeCommittedMiB;
        hugeArrivingMiB = other.hugeArrivingMiB;
        committedMiB = other.committedMiB;
        availableMiB = other.availableMiB;
    }

    /** A copy that also expects this VM. */
    public HostMemory with(Need vm) {
        HostMemory copy = new HostMemory(this);
        copy.expects(vm);
        return copy;
    }

    /** Keeps free what a VM that has just arrived has not touched yet. */
    public void grows(Need vm, long usedMiB) {
        availableMiB -= Math.max(0, ordinaryNowMiB(vm) - usedMiB);
    }

    /** Counts a VM of this host on another one instead. */
    public void handOver(Need vm, HostMemory destination) {
        count(vm, -1);
        destination.count(vm, 1);
    }

    private void count(Need vm, int sign) {
        committedMiB += sign * ordinaryMiB(vm);
        availableMiB -= sign * ordinaryNowMiB(vm);
        hugeCommittedMiB = sum(hugeCommittedMiB, hugeMiB(vm), sign);
        hugeArrivingMiB = sum(hugeArrivingMiB, hugeMiB(vm), sign);
    }

    /** Counts a VM whose memory the host's report already shows as used. */
    public void runs(Need vm) {
        committedMiB += ordinaryMiB(vm);
        hugeCommittedMiB = sum(hugeCommittedMiB, hugeMiB(vm), 1);
    }

    /** Counts a VM that is on its way to the host. */
    public void expects(Need vm) {
        long grownMiB = grownMiB(vm, false);
        availableMiB -= ordinaryNowMiB(vm) + grownMiB;
        committedMiB += grownMiB;
        hugeArrivingMiB = sum(hugeArrivingMiB, hugeMiB(vm), 1);
        runs(vm);
    }

    /**
     * Completes "the host ..." if the VM does not fit.
     *
     * @param isOwn the host has had the VM before. A host that its owner overcommitted takes its own VMs back
     */
    public Optional<String> shortage(Need vm, boolean isOwn) {
        for (Map.Entry<Long, Long> needed : hugeMiB(vm).entrySet()) {
            long freeMiB = Math.max(
                    0, leftMiB(needed.getKey(), isOwn) + pool(needed.getKey()).growthMiB());
            if (freeMiB < needed.getValue()) {
                return shortage(freeMiB, "huge pages of " + needed.getKey() + " kB", needed.getValue());
            }
        }
        long grownMiB = grownMiB(vm, isOwn);
        long totalMiB = ordinaryMiB(vm) + grownMiB;
        long nowMiB = ordinaryNowMiB(vm) + grownMiB;
        if (hasOrdinary(totalMiB, nowMiB, isOwn)) {
            return Optional.empty();
        }
        String what = pools().isEmpty() ? "memory" : "memory outside huge pages";
        return isOwn || availableMiB - nowMiB < uncommittedMiB() - totalMiB
                ? shortage(availableMiB(), what, nowMiB)
                : shortage(Math.max(0, uncommittedMiB()), what, totalMiB);
    }

    /** Whether there is no {@link #shortage}. A search asks this many times, so it avoids the wording. */
    public boolean fits(Need vm, boolean isOwn) {
        return vm.hugeMiB().isEmpty()
                ? hasOrdinary(vm.totalMiB(), vm.nowMiB(), isOwn)
                : shortage(vm, isOwn).isEmpty();
    }

    private boolean hasOrdinary(long totalMiB, long nowMiB, boolean isOwn) {
        return nowMiB <= availableMiB() && (isOwn || totalMiB <= Math.max(0, uncommittedMiB()));
    }

    public long availableMiB() {
        return Math.max(0, availableMiB);
    }

    /** What the ordinary memory of the host's VMs may add up to. */
    public long limitMiB() {
        return limitMiB;
    }

    private static Optional<String> shortage(long freeMiB, String what, long neededMiB) {
        return Optional.of("has " + freeMiB + " MiB of " + what + " free, " + neededMiB + " MiB are needed");
    }

    /** What the host can give to VMs of other hosts, in pages of this size. */
    public long freeMiB(long pageKiB) {
        return Math.max(
                0,
                pageKiB == ORDINARY || huge == null
                        ? Math.min(availableMiB, uncommittedMiB())
                        : leftMiB(pageKiB, false));
    }

    /** How empty the host is, in the kind of memory that the VM uses. */
    public long roomMiB(Need vm) {
        return vm.hugeMiB().isEmpty() || huge == null
                ? uncommittedMiB()
                : hugeMiB(vm).keySet().stream().mapToLong(this::freeMiB).sum();
    }

    /** What the VM takes on this host, in MiB by page size. */
    public Map<Long, Long> bySize(Need vm) {
        Map<Long, Long> all = new TreeMap<>(hugeMiB(vm));
        all.put(ORDINARY, ordinaryMiB(vm));
        return all;
    }

    public long uncommittedMiB() {
        return limitMiB - committedMiB;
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

    private long ordinaryNowMiB(Need vm) {
        return Math.max(0, ordinaryMiB(vm) - (vm.totalMiB() - vm.nowMiB()));
    }

    private static Map<Long, Long> sum(Map<Long, Long> one, Map<Long, Long> other, int sign) {
        if (other.isEmpty()) {
            return one;
        }
        Map<Long, Long> sum = new TreeMap<>(one);
        other.forEach((size, sizeMiB) -> sum.merge(size, sign * sizeMiB, Long::sum));
        return sum;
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
