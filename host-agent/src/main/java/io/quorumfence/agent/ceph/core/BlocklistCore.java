package io.quorumfence.agent.ceph.core;

import io.quorumfence.model.HostId;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.observation.Observation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The blocklist guard of one agent process. It stands between the callers and the agent's core, keeps the blocklist in
 * line with the record, and withholds permits and starts until that is confirmed. One thread at a time.
 */
public final class BlocklistCore {
    public static final Duration TICK = Duration.ofMillis(100);

    private final BlocklistCheck check;
    final BlocklistWatch watch;
    private final BlocklistGate gate;
    private final EarlyProof early;
    private final DeadOsds osds = new DeadOsds();
    private final Options options;

    /** The settings of these names. */
    public record Options(boolean earlyProof, boolean markOsdsDown) {}

    /**
     * @param addresses from which each host reaches Ceph
     * @param timeout for one call to Ceph
     */
    public BlocklistCore(
            HostId self, Map<HostId, List<String>> addresses, Duration timeout, Options options, long nowNs) {
        this.options = options;
        check = new BlocklistCheck(self, Map.copyOf(addresses), timeout.toNanos());
        watch = new BlocklistWatch(self, check, nowNs);
        early = new EarlyProof(options.earlyProof(), addresses, timeout.toNanos(), watch);
        gate = new BlocklistGate(watch, early);
    }

    /** Whether a request may have to wait. Others, such as those of fencing, need no step. */
    public static boolean concerns(Observation request) {
        return BlocklistGate.concerns(request);
    }

    /**
     * Decides, and returns what the adapter shall do.
     *
     * @param agent not older than the step of the agent's core that gave a reply in this input
     * @param nowNs the clock of the agent's core
     */
    public List<BlocklistCommand> step(BlocklistInput input, FencingSummary agent, long nowNs) {
        Turn turn = new Turn(agent, nowNs, new ArrayList<>());
        if (input instanceof BlocklistInput.Asked asked) {
            gate.request(asked.request(), turn);
        } else if (input instanceof BlocklistInput.Replied replied && !BlocklistCheck.isOwn(replied.reply())) {
            gate.reply(replied.reply(), turn);
        } else if (input instanceof BlocklistInput.Described described) {
            early.described(described, turn);
        } else if (input instanceof BlocklistInput.Surveyed surveyed) {
            early.surveyed(surveyed, turn);
        } else if (input instanceof BlocklistInput.OsdsMarked marked) {
            osds.marked(marked, turn);
        } else {
            check.take(input, turn);
            watch.advance(turn);
            early.advance(turn);
            if (options.markOsdsDown()) {
                osds.advance(turn);
            }
            gate.review(turn);
        }
        return turn.commands();
    }

    /** The alert that stands, if any. */
    public Optional<DeliverAlert> alert() {
        return watch.alert();
    }
}
