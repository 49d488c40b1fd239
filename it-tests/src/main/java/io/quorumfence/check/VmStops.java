package io.quorumfence.check;

import io.quorumfence.check.Evidence.Presence;
import io.quorumfence.check.Evidence.Write;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds needless VM stops. A VM has stopped when a later boot of its guest writes the disk; a migration keeps the boot.
 * A stop has a cause if the run ordered it, or if it lost the host that the VM ran on or was migrating to.
 */
public final class VmStops {
    /** The observer of processes looks less often than that of disks, so it may see a process after its first write. */
    private static final long LOOK_NS = 400_000_000;

    private VmStops() {}

    /** What a run does to a VM. */
    public enum Kind {
        STOP,
        CRASH,
        MIGRATE
    }

    /**
     * An order that the run gave, whether or not it succeeded.
     *
     * @param host where the VM ran; for a migration, its destination
     */
    public record Order(String vm, Kind kind, String host, long atNs) {}

    /**
     * One line for each boot that another has replaced since {@code sinceNs} without a cause.
     *
     * @param orders of the whole run; those before {@code sinceNs} are no cause
     * @param lost hosts that may have lost their VMs since then
     */
    public static List<String> needless(
            List<Write> writes, List<Presence> presences, List<Order> orders, Collection<String> lost, long sinceNs) {
        List<String> found = new ArrayList<>();
        List<Run> boots = Run.of(writes);
        for (int i = 0; i < boots.size(); i++) {
            Run boot = boots.get(i);
            Optional<Run> next = boots.subList(i + 1, boots.size()).stream()
                    .filter(later -> later.vm().equals(boot.vm()))
                    .findFirst();
            if (next.isEmpty() || next.get().firstByNs() < sinceNs) {
                continue;
            }
            Optional<Presence> last = lastProcess(boot, presences);
            String host = last.map(Presence::host).orElse(boot.host());
            // An order that was given to an earlier boot, or to the next one, did not end this one.
            long fromNs = Math.max(sinceNs, firstProcessNs(boot, presences));
            long untilNs = last.map(Presence::untilNs).orElse(boot.lastByNs()) + LOOK_NS;
            boolean ordered = orders.stream()
                    .filter(order -> order.vm().equals(boot.vm()) && order.atNs() >= fromNs && order.atNs() <= untilNs)
                    .anyMatch(order -> order.kind() != Kind.MIGRATE || lost.contains(order.host()));
            if (!ordered && !lost.contains(host)) {
                found.add(boot.vm() + " was stopped on " + host + ", which should have kept its VMs");
            }
        }
        return found;
    }

    private static Optional<Presence> lastProcess(Run boot, List<Presence> presences) {
        return newestAt(boot.vm(), boot.lastByNs(), presences);
    }

    private static long firstProcessNs(Run boot, List<Presence> presences) {
        return newestAt(boot.vm(), boot.firstByNs(), presences)
                .map(Presence::fromNs)
                .orElse(boot.firstByNs());
    }

    private static Optional<Presence> newestAt(String vm, long atNs, List<Presence> presences) {
        return presences.stream()
                .filter(presence -> presence.vm().equals(vm) && presence.fromNs() <= atNs + LOOK_NS)
                .max(Comparator.comparingLong(Presence::fromNs));
    }
}
