package io.quorumfence.check;

import io.quorumfence.check.Evidence.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The times in which a VM did not write its disk, from its first write to the end of a run.
 *
 * @param outages oldest first
 */
public record Downtime(String vm, List<Outage> outages) {
    /** An emulated guest on a busy machine pauses for a second or two now and then. */
    private static final long PAUSE_NS = 3_000_000_000L;

    public Downtime {
        outages = List.copyOf(outages);
    }

    /** How an outage ended. */
    public enum End {
        /** The same boot wrote again: it had been frozen, or had waited for its disk. */
        RESUMED,
        RESTARTED,
        STILL_DOWN
    }

    /** From one write to the next, or to the end of the run. */
    public record Outage(long fromNs, long untilNs, End end) {
        public double seconds() {
            return (untilNs - fromNs) / 1e9;
        }
    }

    /**
     * One entry for each VM that wrote at all, by name.
     *
     * @param writes oldest first
     */
    public static List<Downtime> of(List<Write> writes, long endNs) {
        Map<String, List<Write>> byVm =
                writes.stream().collect(Collectors.groupingBy(Write::vm, TreeMap::new, Collectors.toList()));
        return byVm.entrySet().stream()
                .map(vm -> new Downtime(vm.getKey(), outages(vm.getValue(), endNs)))
                .toList();
    }

    private static List<Outage> outages(List<Write> writes, long endNs) {
        List<Outage> outages = new ArrayList<>();
        Write last = writes.get(0);
        for (Write write : writes) {
            boolean restarted = !write.nonce().equals(last.nonce());
            if (restarted || write.byNs() - last.byNs() > PAUSE_NS) {
                outages.add(new Outage(last.byNs(), write.byNs(), restarted ? End.RESTARTED : End.RESUMED));
            }
            last = write;
        }
        if (endNs - last.byNs() > PAUSE_NS) {
            outages.add(new Outage(last.byNs(), endNs, End.STILL_DOWN));
        }
        return outages;
    }

    public double seconds() {
        return outages.stream().mapToDouble(Outage::seconds).sum();
    }

    public double longestSeconds() {
        return outages.stream().mapToDouble(Outage::seconds).max().orElse(0);
    }

    public boolean isStillDown() {
        return outages.stream().anyMatch(outage -> outage.end() == End.STILL_DOWN);
    }

    public long restarts() {
        return outages.stream().filter(outage -> outage.end() == End.RESTARTED).count();
    }
}
