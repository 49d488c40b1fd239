package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.coordinator.recovery.core.placement.Packing.Item;
import io.quorumfence.coordinator.recovery.core.placement.Packing.Option;
import io.quorumfence.model.recovery.HostMemory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Searches for a host for every item, depth first: the hardest item first, on the fullest host first. The search is
 * exhaustive for small batches. It counts its tries and gives up on large ones, because it runs on an event loop.
 */
final class PackingSearch {
    private static final long TRIES_PER_BATCH = 60_000;

    /** A search that fails leaves tries for the items after it. */
    private static final int SHARE_PER_SEARCH = 4;

    /** Bounds the depth of the recursion. */
    private static final int ITEMS_MAX = 1_000;

    private static final Comparator<Item> LARGEST_FIRST = Comparator.<Item, Boolean>comparing(
                    item -> item.options().size() > 1)
            .thenComparingLong(item -> -item.need.totalMiB())
            .thenComparingInt(item -> item.options().size());
    private static final Comparator<Item> RESTRICTED_FIRST = Comparator.<Item>comparingInt(
                    item -> item.options().size() - item.rivals.size() - (item.mustSpread ? item.spreadFrom.size() : 0))
            .thenComparing(LARGEST_FIRST);

    private final HostMemory[] before;
    private final HostMemory[] memory;

    /** How many items each host gets that it has not had before. */
    private final int[] strangers;

    private long tries;
    private long limit;

    PackingSearch(HostMemory[] before) {
        this.before = before;
        memory = before.clone();
        strangers = new int[before.length];
    }

    long tries() {
        return tries;
    }

    /**
     * False if the tries are used up, or the items of some size and above need more than the gaps that could hold one.
     */
    boolean mayFit(List<Item> items) {
        if (items.size() > ITEMS_MAX || tries >= TRIES_PER_BATCH) {
            return false;
        }
        long[] gapsMiB = new long[before.length];
        long neededMiB = 0;
        long unitMiB = 0;
        long lastMiB = items.get(items.size() - 1).need.nowMiB();
        for (Item item : items.stream()
                .filter(one -> one.need.hugeMiB().isEmpty() && one.need.nowMiB() > 0)
                .sorted(Comparator.comparingLong(one -> -one.need.nowMiB()))
                .toList()) {
            tries++;
            neededMiB += item.need.nowMiB();
            unitMiB = commonDivisor(unitMiB, item.need.nowMiB());
            for (Option option : item.options()) {
                HostMemory host = before[option.host()];
                gapsMiB[option.host()] = Math.max(
                        gapsMiB[option.host()],
                        option.isOwn() ? host.availableMiB() : host.freeMiB(HostMemory.ORDINARY));
            }
            if (item.need.nowMiB() <= lastMiB && neededMiB > usableMiB(gapsMiB, unitMiB)) {
                return false;
            }
        }
        return true;
    }

    private static long usableMiB(long[] gapsMiB, long unitMiB) {
        long sumMiB = 0;
        for (long gapMiB : gapsMiB) {
            sumMiB += gapMiB - gapMiB % unitMiB;
        }
        return sumMiB;
    }

    private static long commonDivisor(long one, long other) {
        return other == 0 ? one : commonDivisor(other, one % other);
    }

    /** Sets the host of every item, or of none. */
    boolean assign(List<Item> items) {
        long descent = items.stream().mapToLong(item -> item.options().size()).sum();
        for (Comparator<Item> order : List.of(LARGEST_FIRST, RESTRICTED_FIRST)) {
            limit = tries + descent + Math.max(0, TRIES_PER_BATCH - tries) / SHARE_PER_SEARCH;
            System.arraycopy(before, 0, memory, 0, memory.length);
            Arrays.fill(strangers, 0);
            if (assignFrom(items.stream().sorted(order).toList(), 0)) {
                return true;
            }
            if (tries <= limit) {
                break; // It has tried everything.
            }
        }
        return false;
    }

    private boolean assignFrom(List<Item> items, int index) {
        if (index == items.size()) {
            return true;
        }
        Item item = items.get(index);
        List<Option> open = new ArrayList<>();
        for (Option option : item.options()) {
            tries++;
            if (fits(item, option)) {
                open.add(option);
            }
        }
        while (!open.isEmpty() && tries <= limit) {
            Option option = open.remove(fullest(item, open));
            int host = option.host();
            HostMemory without = memory[host];
            item.host = host;
            memory[host] = without.with(item.need);
            strangers[host] += option.isOwn() ? 0 : 1;
            if (assignFrom(items, index + 1)) {
                return true;
            }
            strangers[host] -= option.isOwn() ? 0 : 1;
            memory[host] = without;
            item.host = Packing.NOWHERE;
        }
        return false;
    }

    /** The item's own host comes before all others, so that a search after a blackout does not shuffle the cell. */
    private int fullest(Item item, List<Option> open) {
        int best = 0;
        long leastMiB = Long.MAX_VALUE;
        for (int i = 0; i < open.size(); i++) {
            long roomMiB =
                    open.get(i).isOwn() ? Long.MIN_VALUE : memory[open.get(i).host()].roomMiB(item.need);
            if (roomMiB < leastMiB) {
                best = i;
                leastMiB = roomMiB;
            }
        }
        return best;
    }

    /** The VMs start in another order than this one, so a host that gets a stranger must stay within its limit. */
    private boolean fits(Item item, Option option) {
        int host = option.host();
        if (!memory[host].fits(item.need, option.isOwn() && strangers[host] == 0) || !item.accepts(option)) {
            return false;
        }
        for (Item other : item.spreadFrom) {
            if (other.host == host && (other.mustSpread || item.mustSpread)) {
                return false;
            }
        }
        return !item.mustSpread || option.neighbours() == 0;
    }
}
