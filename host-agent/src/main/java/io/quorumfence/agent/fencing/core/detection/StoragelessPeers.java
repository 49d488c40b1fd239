package io.quorumfence.agent.fencing.core.detection;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.observation.PeerObservation;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers which peers have said that they cannot use a storage. Silence on a storage counts only while other beats
 * advance there, and the detector must not wait for the beats of these peers (decision 0200). It asks them only while
 * some host is silent.
 */
final class StoragelessPeers {
    private record Place(HostId host, StorageId storage) {}

    /** When the question was asked to which the answer was no. */
    private final Map<Place, Long> saidNs = new HashMap<>();

    private long askedNs = Timing.NEVER;
    private long firstWork;
    private long lastWork;

    void said(PeerObservation.StorageSaid said) {
        if (said.work() <= firstWork || said.work() > lastWork) {
            return; // an earlier question, or one for another purpose
        }
        Place place = new Place(said.peer(), said.storage());
        if (said.usable()) {
            saidNs.remove(place);
        } else {
            saidNs.put(place, askedNs);
        }
    }

    boolean isWithout(HostId host, StorageId storage, long windowNs, long nowNs) {
        Long since = saidNs.get(new Place(host, storage));
        return since != null && nowNs - since <= windowNs;
    }

    /** Begins a round of questions, at most once a beat; false when it is too early. */
    boolean beginRound(AgentContext context, long nowNs) {
        if (nowNs - askedNs < context.timing().beatNs()) {
            return false;
        }
        firstWork = context.nextId();
        lastWork = firstWork;
        askedNs = nowNs;
        return true;
    }

    /** The id of one more question of this round. */
    long nextQuestion(AgentContext context) {
        lastWork = context.nextId();
        return lastWork;
    }
}
