package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.HostId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.observation.RequestObservation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The peers that a caller prefers for SSH fencing of a suspect. They only set the order in which peers are asked. */
final class VettedSiblings {
    private final FencingContext s;
    private final Map<HostId, List<HostId>> bySuspect = new HashMap<>();

    VettedSiblings(FencingContext s) {
        this.s = s;
    }

    void named(RequestObservation.SiblingsNamed named, Out out) {
        if (!s.peers.contains(named.suspect())) {
            out.command(new ReplyCommand.ReplyRefused(
                    named.reply(),
                    ApiRefusal.UNKNOWN_HOST.code(),
                    named.suspect() + " is not a peer of host " + s.self(),
                    false));
            return;
        }
        bySuspect.put(named.suspect(), named.siblings());
        out.command(new ReplyCommand.ReplySiblings(named.reply(), named.suspect()));
    }

    /** The peer's place in the caller's list; peers that it does not name come last. */
    int rank(HostId suspect, HostId peer) {
        List<HostId> vetted = bySuspect.getOrDefault(suspect, List.of());
        return vetted.contains(peer) ? vetted.indexOf(peer) : vetted.size();
    }
}
