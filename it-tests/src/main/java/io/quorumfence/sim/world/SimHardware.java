package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.migration.HostChecks.Verdict;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Vitals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The uplinks and health commands of a cell with recovery. It checks each migration that no operator asked for. */
public final class SimHardware {
    /** The network of every simulated VM. */
    static final String BRIDGE = Vitals.INTERFACE + "br0";

    /** Somewhat less than an agent waits. */
    private static final long LASTING_NS = 27_000 * SimCell.MILLI;

    /** How old a coordinator's knowledge may be. */
    private static final long STALE_NS = 16_000 * SimCell.MILLI;

    /** What is wrong with a host. */
    public enum Defect {
        NO_CARRIER,
        SAYS_DRAIN,
        SAYS_AVOID,
        COMMAND_FAILS,
        /** Its bridge has no uplink at all. */
        ISOLATED
    }

    private record Span(SimHost host, Defect defect, long fromNs, long untilNs) {}

    /** Migrations that coordinators have ordered because of a defect. */
    public int moves;

    private final SimCell cell;
    private final List<Span> spans = new ArrayList<>();

    SimHardware(SimCell cell) {
        this.cell = cell;
    }

    public void fail(SimHost host, Defect defect, long forNs) {
        flap(host, defect, forNs, 1);
    }

    /** The defect comes and goes, for the same time each. */
    public void flap(SimHost host, Defect defect, long eachNs, int times) {
        for (int i = 0; i < times; i++) {
            long fromNs = cell.time.nowNs() + 2L * i * eachNs;
            spans.add(new Span(host, defect, fromNs, fromNs + eachNs));
        }
    }

    Map<String, String> links(SimHost host) {
        return has(host, Defect.ISOLATED) ? Map.of() : Map.of(BRIDGE, has(host, Defect.NO_CARRIER) ? "eth0" : "");
    }

    Verdict verdict(SimHost host) {
        if (has(host, Defect.COMMAND_FAILS)) {
            return Verdict.FAILED;
        }
        return has(host, Defect.SAYS_DRAIN) ? Verdict.DRAIN : has(host, Defect.SAYS_AVOID) ? Verdict.AVOID : Verdict.OK;
    }

    void checkMove(SimHost from, SimHost to, VmId vm) {
        long nowNs = cell.time.nowNs();
        moves++;
        boolean helps = Stream.of(Defect.NO_CARRIER, Defect.SAYS_DRAIN)
                .anyMatch(defect -> back(nowNs, STALE_NS)
                                .anyMatch(atNs -> back(atNs, LASTING_NS).allMatch(ns -> had(from, defect, ns)))
                        && back(nowNs, STALE_NS)
                                .anyMatch(atNs -> back(atNs, LASTING_NS).noneMatch(ns -> had(to, defect, ns))));
        if (!helps) {
            cell.oracle.broken(
                    "HEALTH", vm + " is moved from " + from.id + " to " + to.id + ", which is no better off");
        }
    }

    private boolean has(SimHost host, Defect defect) {
        return had(host, defect, cell.time.nowNs());
    }

    private boolean had(SimHost host, Defect defect, long atNs) {
        return spans.stream()
                .anyMatch(span ->
                        span.host == host && span.defect == defect && span.fromNs <= atNs && atNs < span.untilNs);
    }

    private static LongStream back(long fromNs, long spanNs) {
        return LongStream.iterate(fromNs, ns -> ns >= fromNs - spanNs, ns -> ns - 500 * SimCell.MILLI);
    }
}
