package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Refusal;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.host.StartBarriers;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Terms;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.observation.RequestObservation;
import org.jspecify.annotations.Nullable;

/**
 * A lease that lasts until a fixed time, for planned network work (rule 24). A later end is published first, and is in
 * force once a storage majority has it. An earlier end is in force at once.
 */
final class Hold {
    private long publishedEndNs = Timing.NEVER;
    private long endNs = Timing.NEVER;
    /** The first version of the terms with the published end. */
    private long termsVersion;
    /** Whether the marker on tmpfs tells the next agent to keep the hold. */
    private boolean marked;

    private long markAgainNs = Timing.NEVER;
    /** Until then a new incarnation takes over the hold of its peers. */
    private long followsUntilNs = Timing.NEVER;

    /** The request whose hold this host took over, if a lone host's longer lease hid the hold's real end in it. */
    private @Nullable AckRequest overstated;

    /** The end that is in force; in the past without a hold. */
    long endNs() {
        return endNs;
    }

    /** What is left of the published hold; not positive without one. */
    long leftNs(long nowNs) {
        return publishedEndNs - nowNs;
    }

    boolean isInForce() {
        return endNs == publishedEndNs;
    }

    /** Goes on with the hold of the last process. */
    void inherit(LeaseState s) {
        marked = s.facts.barriers().contains(StartBarriers.HOLD_MARKER);
        if (marked && s.local.isJoined() && s.facts.leaseEndNs() > s.facts.processStartNs() + s.selfNs()) {
            endNs = s.facts.leaseEndNs();
            publishedEndNs = s.facts.leaseEndNs();
        }
    }

    /** A new incarnation has published nothing yet. */
    void joined(LeaseState s, long nowNs) {
        publishedEndNs = Timing.NEVER;
        endNs = Timing.NEVER;
        overstated = null;
        followsUntilNs = nowNs + s.selfNs();
    }

    void asked(LeaseState s, RequestObservation.HoldAsked asked, long nowNs, Out out) {
        long wantedNs = asked.forMs() == 0 ? Timing.NEVER : nowNs + asked.forMs() * Timing.MILLI;
        Refusal no = refusal(s, wantedNs, nowNs);
        if (no != null) {
            out.event(new JournalEvent.RequestRefused("change of the hold by " + asked.by(), no.code(), no.detail()));
            out.command(new ReplyCommand.ReplyRefused(asked.reply(), no.code(), no.detail(), true));
            return;
        }
        followsUntilNs = Timing.NEVER;
        if (asked.forMs() > 0 || leftNs(nowNs) > 0) {
            publish(s, wantedNs);
            out.event(new JournalEvent.HoldChanged(s.self(), asked.forMs(), asked.by()));
        }
        out.command(new ReplyCommand.ReplyHold(asked.reply()));
    }

    private @Nullable Refusal refusal(LeaseState s, long wantedNs, long nowNs) {
        if (!s.leaseLives(nowNs)) {
            return wantedNs > nowNs ? new Refusal(HostRefusal.AGENT_UNFIT, "host " + s.self() + " has no lease") : null;
        }
        if (endNs > Math.max(nowNs, wantedNs) && !s.renews(nowNs)) {
            return new Refusal(
                    CellRefusal.HOLD_NEEDED, "host " + s.self() + " reaches no majority of the storages or hosts");
        }
        return null;
    }

    private void publish(LeaseState s, long wantedNs) {
        overstated = null;
        publishedEndNs = wantedNs;
        endNs = Math.min(endNs, wantedNs);
        ArmingRules.tell(s);
        termsVersion = s.arming.termsVersion;
    }

    void progress(LeaseState s, long nowNs, Out out) {
        if (nowNs < followsUntilNs && s.leaseLives(nowNs)) {
            followPeers(s, nowNs, out);
        }
        if (overstated != null && s.renews(nowNs)) {
            correct(s, overstated, nowNs, out);
        }
        if (leftNs(nowNs) <= 0) {
            if (marked) {
                marked = false;
                out.command(new LocalCommand.LiftBarrier(StartBarriers.HOLD_MARKER));
            }
        } else if (!marked && nowNs >= markAgainNs) {
            markAgainNs = nowNs + s.timing.beatNs();
            out.command(LocalCommand.StoreBarrier.atOnce(StartBarriers.HOLD_MARKER));
        } else if (marked && s.leaseLives(nowNs) && isKnown(s)) {
            endNs = publishedEndNs;
        }
    }

    private boolean isKnown(LeaseState s) {
        return !s.isMisled && s.workers.carryTerms(termsVersion);
    }

    /** A host that boots during the work gets VMs, and must not lose them at the next cut. */
    private void followPeers(LeaseState s, long nowNs, Out out) {
        for (PeerView peer : s.peers.all()) {
            AckRequest heard = peer.lastAcked();
            if (heard != null
                    && heard.terms().isOnHold()
                    && !heard.terms().isAlone()
                    && nowNs - peer.ackSentNs() < s.timing.beatNs()) {
                followsUntilNs = Timing.NEVER;
                publish(s, peer.ackSentNs() + heard.terms().selfNs());
                overstated =
                        heard.terms().selfNs() == (s.config.deadlines().alone().toNanos() | 1) ? heard : null;
                out.event(new JournalEvent.HoldChanged(s.self(), leftNs(nowNs) / Timing.MILLI, "Host " + peer.host()));
                return;
            }
        }
    }

    /** The peer shows the real end when it is no longer alone, or when its hold is over. */
    private void correct(LeaseState s, AckRequest taken, long nowNs, Out out) {
        PeerView peer = s.peers.get(taken.from());
        AckRequest heard = peer == null ? null : peer.lastAcked();
        if (peer == null
                || heard == null
                || heard.standIn()
                || !heard.incarnation().equals(taken.incarnation())) {
            return;
        }
        Terms terms = heard.terms();
        long realEndNs = terms.isOnHold() && !terms.isAlone() ? peer.ackSentNs() + terms.selfNs() : nowNs;
        if (realEndNs < publishedEndNs) {
            publish(s, realEndNs);
            long leftMs = Math.max(0, leftNs(nowNs)) / Timing.MILLI;
            out.event(new JournalEvent.HoldChanged(s.self(), leftMs, "Host " + peer.host()));
        }
    }

    void cutTo(LeaseState s, long latestNs) {
        if (endNs > latestNs) {
            publish(s, latestNs);
        }
    }

    void markerStored(boolean ok) {
        marked |= ok;
    }

    StandingAlert alert(HostId self) {
        String state = isInForce()
                ? " is on hold, and fences neither itself nor a peer."
                : " fences no peer, but its hold is not in force yet, so it may still fence itself.";
        return new StandingAlert(AlertCode.FAILOVER_SUSPENDED, self, "Failover is suspended: " + self + state);
    }
}
