package io.quorumfence.agent.vm.core.catalog;

import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Balloon;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Writes the moves of this host's balloons to the catalog. A tool may move them all the time, so only some moves are
 * written. None gets a stamp: a host that has missed one restarts the VM with the earlier size, and does not hold it.
 */
public final class BalloonMoves {
    private static final Pattern SIZE = Pattern.compile("<currentMemory[^<]*</currentMemory>");
    private static final long GAP_NS = TimeUnit.SECONDS.toNanos(5);

    /** On average, one move of a VM's balloon is written in this time. */
    private static final long PERIOD_NS = TimeUnit.MINUTES.toNanos(5);

    /** A balloon takes some seconds to reach a new size, and several scans see it on its way. */
    private static final int BURST = 6;

    /** Growth by more than such a fraction is written at once, or placement would reserve too little. */
    private static final int GROWTH_DIVISOR = 8;

    /** @param restedNs from then on, a whole burst is allowed again */
    private record Written(long atNs, long restedNs) {}

    private final HostCatalog catalog;
    private final Map<VmId, Written> written = new HashMap<>();

    public BalloonMoves(HostCatalog catalog) {
        this.catalog = catalog;
    }

    /**
     * Takes a changed description of a running VM.
     *
     * @param now the next edit of the known entry
     * @return false if more than the balloon has changed
     */
    public boolean take(Bundle.Vm known, VmEntry now, Definition definition, long nowNs) {
        if (!isOnlyChange(known, now, definition)) {
            return false;
        }
        long beforeMiB = Balloon.sizeMiB(known.entry(), false);
        Written last = written.getOrDefault(now.vm(), new Written(nowNs - GAP_NS, nowNs));
        long restNs = Math.max(0, last.restedNs - nowNs);
        boolean isAllowed = nowNs - last.atNs >= GAP_NS && restNs <= (BURST - 1) * PERIOD_NS;
        if (isAllowed) {
            written.put(now.vm(), new Written(nowNs, nowNs + restNs + PERIOD_NS));
        }
        if (isAllowed || Balloon.sizeMiB(now, false) > beforeMiB + beforeMiB / GROWTH_DIVISOR) {
            catalog.merge(Bundle.of(List.of(new Bundle.Vm(now, definition))));
        }
        return true;
    }

    public void retain(Set<VmId> active) {
        written.keySet().retainAll(active);
    }

    /** For comparisons in which the running balloon's size does not count. */
    static Definition withoutSize(Definition definition) {
        return new Definition(
                SIZE.matcher(definition.live()).replaceAll(""),
                definition.persistent(),
                definition.paused(),
                definition.extras(),
                definition.unknown());
    }

    private static boolean isOnlyChange(Bundle.Vm known, VmEntry now, Definition definition) {
        Machine before = known.entry().machine();
        Machine after = now.machine();
        Definition published = known.definition();
        return before != null
                && after != null
                && published != null
                && now.profile().equals(known.entry().profile())
                && Balloon.without(before).equals(Balloon.without(after))
                && withoutSize(published).equals(withoutSize(definition));
    }
}
