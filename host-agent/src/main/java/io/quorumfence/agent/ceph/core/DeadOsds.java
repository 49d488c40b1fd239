package io.quorumfence.agent.ceph.core;

import io.quorumfence.model.HostId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Tells Ceph that the OSDs of a host are down once a trusted fence device reports it off. That waits for no fence
 * claim, because the cell record may be stalled by these very OSDs.
 */
final class DeadOsds {
    /** By then Ceph notices it by itself, and the host may have power again. */
    private static final Duration USEFUL = Duration.ofSeconds(20);

    private static final Duration RETRY = Duration.ofSeconds(1);

    /** By host: the time of the report for which its OSDs were marked. */
    private final Map<HostId, Long> markedNs = new HashMap<>();

    private long reportNs;
    /** The earliest time of the next call to Ceph. {@code Long.MAX_VALUE} means that a call is in flight. */
    private long nextNs = Long.MIN_VALUE;

    void advance(Turn turn) {
        if (turn.nowNs() < nextNs) {
            return;
        }
        turn.agent().suspects().offSinceNs().entrySet().stream()
                .filter(off -> turn.nowNs() - off.getValue() < USEFUL.toNanos())
                .filter(off -> !off.getValue().equals(markedNs.get(off.getKey())))
                .min(Map.Entry.comparingByKey())
                .ifPresent(off -> {
                    reportNs = off.getValue();
                    nextNs = Long.MAX_VALUE;
                    turn.issue(new BlocklistCommand.MarkOsdsDown(off.getKey(), reportNs + USEFUL.toNanos()));
                });
    }

    void marked(BlocklistInput.OsdsMarked marked, Turn turn) {
        if (marked.ok()) {
            markedNs.put(marked.host(), reportNs);
        }
        nextNs = turn.nowNs() + (marked.ok() ? 0 : RETRY.toNanos());
    }
}
