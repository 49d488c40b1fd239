package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.model.recovery.HostMemory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Fits the items of one batch onto hosts. They come in the order of their rank. An item that has been admitted may be
 * moved to make room for a later one, but never loses its place to it. Hosts are numbers here.
 */
final class Packing {
    static final int NOWHERE = -1;

    /** Hosts count as equally empty within this fraction of their memory. */
    private static final int EQUAL_ROOM_FRACTION = 20;

    /**
     * A host that could take an item if no other item of the batch went there.
     *
     * @param trouble what speaks against the host more than a spread group does; lower is better
     * @param neighbours how many VMs of the item's spread groups it has
     * @param dislike what speaks against it less than that
     */
    record Option(int host, boolean isOwn, long trouble, int neighbours, long dislike) {}

    /** One VM, or the VMs of a keep-together group. */
    static final class Item {
        final HostMemory.Need need;

        /** The items that must not share its host, and those that should not. */
        final List<Item> rivals = new ArrayList<>();

        final List<Item> spreadFrom = new ArrayList<>();
        int host = NOWHERE;
        int kept = NOWHERE;
        int plannedBefore = NOWHERE;

        /** A search must leave it alone on its host among the VMs of its spread groups. */
        boolean mustSpread;

        /** It makes room for a later item only on a host where it works as well as on its first one. */
        private long harmMax = Long.MAX_VALUE;

        private final IntFunction<Optional<Option>> check;
        private final Map<Integer, Optional<Option>> checked = new HashMap<>();
        private final int hosts;
        private @Nullable List<Option> options;

        Item(HostMemory.Need need, int hosts, IntFunction<Optional<Option>> check) {
            this.need = need;
            this.hosts = hosts;
            this.check = check;
        }

        Optional<Option> option(int index) {
            return index == NOWHERE ? Optional.empty() : checked.computeIfAbsent(index, check::apply);
        }

        List<Option> options() {
            if (options == null) {
                options = IntStream.range(0, hosts)
                        .mapToObj(check)
                        .filter(Optional::isPresent)
                        .map(Optional::orElseThrow)
                        .toList();
            }
            return options;
        }

        int neighbours(Option option) {
            return option.neighbours + countOn(option.host, spreadFrom);
        }

        boolean accepts(Option option) {
            return HostOrder.harm(option.trouble) <= harmMax && countOn(option.host, rivals) == 0;
        }

        private static int countOn(int index, List<Item> others) {
            int count = 0;
            for (int i = 0; i < others.size(); i++) {
                count += others.get(i).host == index ? 1 : 0;
            }
            return count;
        }
    }

    private final HostMemory[] before;
    private final HostMemory[] memory;
    private final IntUnaryOperator cpuLoad;
    private final PackingSearch search;
    private final List<Item> admitted = new ArrayList<>();
    private boolean isRepacked;

    Packing(List<HostMemory> hosts, IntUnaryOperator cpuLoad) {
        before = hosts.toArray(HostMemory[]::new);
        memory = before.clone();
        search = new PackingSearch(before);
        this.cpuLoad = cpuLoad;
    }

    /** Returns false, and changes nothing, if the item does not fit beside those before it. */
    boolean admit(Item item) {
        admitted.add(item);
        Optional<Option> best = best(item);
        best.ifPresent(option -> put(item, option.host));
        if (best.isPresent() || (!item.options().isEmpty() && (rearrange(this::restoreEarlierPlan) || repack()))) {
            item.harmMax = HostOrder.harm(chosen(item).trouble);
            return true;
        }
        admitted.remove(admitted.size() - 1);
        return false;
    }

    /** Follows the soft rules and the order of hosts as far as that costs no item its place. Call it last. */
    void improve() {
        admitted.forEach(item -> item.mustSpread = item.neighbours(chosen(item)) == 0);
        for (Item item : admitted) {
            if (!item.mustSpread
                    && item.options().stream()
                            .anyMatch(option -> option.neighbours == 0 && option.trouble <= chosen(item).trouble)) {
                item.mustSpread = true;
                item.mustSpread = item.neighbours(chosen(item)) == 0 || repack();
            }
        }
        if (isRepacked) {
            for (Item item : admitted) {
                Option packed = chosen(item);
                item.host = NOWHERE;
                recount(packed.host);
                put(
                        item,
                        best(item)
                                .filter(option -> item.neighbours(option) <= item.neighbours(packed)
                                        || option.trouble < packed.trouble)
                                .orElse(packed)
                                .host);
            }
        }
    }

    /** How many times the searches have tried an item on a host. */
    long tries() {
        return search.tries();
    }

    private Optional<Option> best(Item item) {
        Optional<Option> kept = item.option(item.kept).filter(option -> fits(item, option));
        if (kept.isPresent()) {
            return kept;
        }
        Comparator<Option> order = Comparator.comparingLong(Option::trouble)
                .thenComparingInt(item::neighbours)
                .thenComparingLong(Option::dislike);
        Comparator<Option> byRoom = Comparator.comparingLong(option -> -roomMiB(item, option));
        List<Option> open =
                item.options().stream().filter(option -> fits(item, option)).toList();
        return open.stream().min(order.thenComparing(byRoom)).flatMap(emptiest -> {
            long leastMiB =
                    roomMiB(item, emptiest) - Math.max(0, memory[emptiest.host].limitMiB()) / EQUAL_ROOM_FRACTION;
            return open.stream()
                    .filter(option -> roomMiB(item, option) >= leastMiB && order.compare(option, emptiest) == 0)
                    .min(Comparator.<Option>comparingInt(option -> cpuLoad.applyAsInt(option.host))
                            .thenComparing(byRoom));
        });
    }

    private boolean repack() {
        return search.mayFit(admitted) && rearrange(() -> search.assign(admitted));
    }

    /** A search has a limit, and might not find again what an earlier step has found and begun to carry out. */
    private boolean restoreEarlierPlan() {
        for (Item item : admitted) {
            if (item.option(item.plannedBefore)
                    .filter(option -> fits(item, option))
                    .isEmpty()) {
                return false;
            }
            put(item, item.plannedBefore);
        }
        return true;
    }

    /** Lets the attempt give every item a host, and goes back to the present ones if it fails. */
    private boolean rearrange(BooleanSupplier attempt) {
        int[] present = admitted.stream().mapToInt(item -> item.host).toArray();
        HostMemory[] presentMemory = memory.clone();
        admitted.forEach(item -> item.host = NOWHERE);
        System.arraycopy(before, 0, memory, 0, memory.length);
        boolean isFound = attempt.getAsBoolean();
        System.arraycopy(isFound ? before : presentMemory, 0, memory, 0, memory.length);
        if (isFound) {
            isRepacked = true;
            admitted.forEach(item -> put(item, item.host));
        } else {
            IntStream.range(0, present.length).forEach(i -> admitted.get(i).host = present[i]);
        }
        return isFound;
    }

    private void recount(int host) {
        memory[host] = before[host];
        admitted.stream().filter(item -> item.host == host).forEach(item -> put(item, host));
    }

    private void put(Item item, int host) {
        item.host = host;
        memory[host] = memory[host].with(item.need);
    }

    private boolean fits(Item item, Option option) {
        return memory[option.host].fits(item.need, option.isOwn) && item.accepts(option);
    }

    private long roomMiB(Item item, Option option) {
        return memory[option.host].roomMiB(item.need);
    }

    private static Option chosen(Item item) {
        return item.option(item.host).orElseThrow();
    }
}
