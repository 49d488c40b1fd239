package io.quorumfence.agent.fencing.core.membership;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.network.NetworkView;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.agent.fencing.core.replica.RecordClient;
import io.quorumfence.agent.fencing.core.storage.StorageView;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PeerMessage.JoinRequest;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Lets hosts join together (rule 3). A host whose join takes long tells its peers, and whichever of them changes the
 * record next includes it. The host goes on proposing the join itself, so it depends on no peer.
 */
final class JoinRequests {
    /** A host that has died meanwhile is better left out: time could not prove its new incarnation. */
    private static final int KEPT_BEATS = 2;

    private record Heard(JoinRequest request, long atNs) {}

    private final AgentContext context;
    private final RecordClient replica;
    private final Map<HostId, Heard> heard = new TreeMap<>();
    /** {@link Timing#NEVER} while no join of this host is undecided. */
    private long nextSendNs = Timing.NEVER;

    JoinRequests(AgentContext context, RecordClient replica) {
        this.context = context;
        this.replica = replica;
    }

    void arrived(JoinRequest request, long nowNs) {
        heard.put(request.from(), new Heard(request, nowNs));
        tellRegister();
    }

    /** @param asked the incarnation whose join this host has proposed, while that is undecided */
    void progress(Optional<Incarnation> asked, StorageView workers, NetworkView peers, long nowNs, Out out) {
        long beatNs = context.timing().beatNs();
        if (heard.values().removeIf(one -> nowNs - one.atNs > KEPT_BEATS * beatNs)) {
            tellRegister();
        }
        if (asked.isEmpty()) {
            nextSendNs = Timing.NEVER;
        } else if (nextSendNs == Timing.NEVER) {
            nextSendNs = nowNs + beatNs;
        } else if (nowNs >= nextSendNs && couldJoinByItself(workers, nowNs)) {
            nextSendNs = nowNs + beatNs;
            send(asked.get(), replica.known().orElseThrow(), peers, out);
        }
    }

    /** The flight time is over (rule 5): a join begins after a read of the ballots, and that read has waited for it. */
    private boolean couldJoinByItself(StorageView workers, long nowNs) {
        long limitNs = context.timing().suspectNs() + workers.decisionDelayNs();
        long working = workers.all().stream()
                .filter(worker -> worker.isOpen() && nowNs - worker.okEndNs() <= limitNs)
                .count();
        return working >= Quorum.majority(workers.size()) && replica.obstacle().isEmpty();
    }

    private void send(Incarnation incarnation, CellRecord record, NetworkView peers, Out out) {
        long replaces = record.host(context.self())
                .map(entry -> entry.incarnation().counter())
                .orElse(0L);
        for (PeerView peer : peers.all()) {
            // After a blackout no peer has been heard.
            AckRequest last = peer.request();
            if (last == null || !last.standIn()) {
                out.command(new PeerCommand.SendMessage(
                        new JoinRequest(context.self(), peer.host(), incarnation, replaces, record.membership())));
            }
        }
    }

    private void tellRegister() {
        replica.includeJoins(heard.values().stream().map(Heard::request).toList());
    }
}
