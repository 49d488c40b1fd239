package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.PromiseAnswer;
import io.quorumfence.model.command.PeerCommand;
import java.util.Optional;

/** Asks the stand-in of a peer that has no agent for its opinion on a suspect and its promise, by datagram. */
final class StandInVotes {
    private StandInVotes() {}

    /** Asks for a promise once the work has a claim, and for an opinion before. False if no stand-in votes there. */
    static boolean ask(FencingContext s, FenceWork work, HostId peer, long nowNs, Out out) {
        PeerView view = s.peers.get(peer);
        AckRequest heard = view == null ? null : view.request();
        if (heard == null || !heard.votes()) {
            return false;
        }
        out.command(new PeerCommand.SendMessage(new PeerMessage.Question(
                s.self(),
                peer,
                heard.sequence(),
                nowNs,
                work.suspect,
                work.incarnation.counter(),
                s.detector.suspectNs(work.suspect),
                Optional.ofNullable(work.token),
                work.claimVersion)));
        return true;
    }

    /** A stand-in keeps no terms and no epoch, like an agent that has just started. */
    static PromiseAnswer promise(PeerMessage.Vote vote) {
        return switch (vote.opinion()) {
            case SILENT -> new PromiseAnswer(PromiseAnswer.Kind.PROMISED, vote.ageNs(), Optional.empty(), 0);
            case SEEN -> PromiseAnswer.of(PromiseAnswer.Kind.SEEN);
            case UNFIT -> PromiseAnswer.of(PromiseAnswer.Kind.REFUSED);
        };
    }
}
