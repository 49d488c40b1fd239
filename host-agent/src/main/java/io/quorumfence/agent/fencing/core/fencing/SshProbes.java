package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.model.HostId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.record.CellRecord;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds out during a storage stall whether SSH reaches a silent host. No claim can be made meanwhile, so its watchdog
 * deadline may pass first, and the proof by time would then wait for an SSH attempt that cannot connect.
 */
final class SshProbes {
    private static final long PAUSE_NS = 1_000 * Timing.MILLI;
    /** sshd penalises an address whose connections keep ending without a login. */
    private static final long REACHED_PAUSE_NS = 60_000 * Timing.MILLI;

    private static final long VALID_NS = 10_000 * Timing.MILLI;

    /** @param nextNs no probe begins before */
    private record Probe(long nextNs, long unreachableNs) {}

    private static final Probe NONE = new Probe(Timing.NEVER, Timing.NEVER);

    private final FencingContext s;
    private final Map<HostId, Probe> probes = new HashMap<>();

    SshProbes(FencingContext s) {
        this.s = s;
    }

    void progress(long nowNs, Out out) {
        for (PeerView peer : s.peers.all()) {
            HostId host = peer.host();
            boolean isSilent = peer.request() != null && nowNs - peer.lastSignNs() >= s.timing.suspectNs();
            Probe last = probes.getOrDefault(host, NONE);
            if (isSilent && nowNs >= last.nextNs() && isWanted(host, nowNs)) {
                probes.put(host, new Probe(Long.MAX_VALUE, last.unreachableNs()));
                out.command(new LocalCommand.ProbeSsh(host));
            }
        }
    }

    private boolean isWanted(HostId host, long nowNs) {
        CellRecord record = s.record().orElseThrow();
        return s.hasSsh(host)
                && s.lease.lives(nowNs)
                && !s.config.reaction().shadow()
                && record.host(host).filter(entry -> !record.isOver(entry)).isPresent()
                && !s.detector.seesWell(host, nowNs);
    }

    void probed(EffectObservation.SshProbed probed, long nowNs) {
        probes.put(
                probed.host(),
                probed.unreachable()
                        ? new Probe(nowNs + PAUSE_NS, nowNs)
                        : new Probe(nowNs + REACHED_PAUSE_NS, Timing.NEVER));
    }

    /** Whether the last probe is recent, and found no way to the host. */
    boolean foundUnreachable(HostId host, long nowNs) {
        return nowNs - probes.getOrDefault(host, NONE).unreachableNs() < VALID_NS;
    }
}
