package io.quorumfence.model.recovery;

import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The reverse of the start order, within a deadline. A guest waits for the guests of lower priority, and for those that
 * start after it. Both waits are limited, so that every guest has at least a third of the time. One thread.
 */
public final class ShutdownOrder {
    private static final double PRIORITY_SHARE = 1.0 / 4;
    private static final double WAIT_SHARE = 2.0 / 3;

    /**
     * @param depth the length of the longest chain of VMs that start after this one
     * @param priority the highest among it and those VMs
     * @param isNeeded one of those VMs still runs
     */
    private record Place(int depth, int priority, boolean isNeeded) {}

    private final Catalog catalog;
    private final Predicate<VmEntry> runs;
    private final Map<VmId, List<VmEntry>> followers = new HashMap<>();
    private final Map<VmId, Place> places = new HashMap<>();
    private int deepest;
    private int lowestRunning = Integer.MAX_VALUE;

    public ShutdownOrder(Catalog catalog, Predicate<VmEntry> runs) {
        this.catalog = catalog;
        this.runs = runs;
        for (VmEntry entry : catalog.wanted()) {
            catalog.dependencies()
                    .of(entry.vm())
                    .forEach(first -> followers
                            .computeIfAbsent(first.vm(), vm -> new ArrayList<>())
                            .add(entry));
        }
        for (VmEntry entry : catalog.wanted()) {
            deepest = Math.max(deepest, place(entry).depth);
            if (runs.test(entry)) {
                lowestRunning = Math.min(lowestRunning, place(entry).priority);
            }
        }
    }

    /** The share of the deadline after which the guest is asked, unless others end before. */
    public double turn(VmEntry entry) {
        Place place = place(entry);
        return place.isNeeded
                ? PRIORITY_SHARE + (WAIT_SHARE - PRIORITY_SHARE) * place.depth / deepest
                : place.priority <= lowestRunning ? 0 : PRIORITY_SHARE;
    }

    /** The dependencies have no cycle. */
    private Place place(VmEntry entry) {
        Place place = places.get(entry.vm());
        if (place == null) {
            place = new Place(0, catalog.policy(entry).priorityOrDefault(), false);
            for (VmEntry follower : followers.getOrDefault(entry.vm(), List.of())) {
                Place other = place(follower);
                place = new Place(
                        Math.max(place.depth, other.depth + 1),
                        Math.max(place.priority, other.priority),
                        place.isNeeded || other.isNeeded || runs.test(follower));
            }
            places.put(entry.vm(), place);
        }
        return place;
    }
}
