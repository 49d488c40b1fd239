package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Terms;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import java.util.Set;
import java.util.function.Predicate;

/** Renews the lease by asking the peers for acknowledgements, and moves the keeper's expiry along with the lease. */
final class Rounds {
    private Rounds() {}

    static void progress(LeaseState s, long nowNs, Out out) {
        s.renewals.toldEndNs = Timing.NEVER; // the keeper is told again at each tick, whatever it has heard
        goOn(s, nowNs, out);
    }

    /** The same between two ticks: the keeper hears of nothing that it was told before. */
    static void goOn(LeaseState s, long nowNs, Out out) {
        if (s.isFrozen()) {
            s.freeze.progress(s, nowNs, out);
            return;
        }
        s.freeze.watchMail(s, nowNs);
        moveExpiry(s, out); // before anything goes out: a beat never promises what the keeper does not hold yet
        if (s.local.isShown() && nowNs >= s.renewals.nextRoundNs) {
            send(s, nowNs, out);
        }
    }

    private static void send(LeaseState s, long nowNs, Out out) {
        long termsVersion = s.arming.termsVersion;
        Renewals.Round round = new Renewals.Round(ask(s, s.local.phase(), nowNs, out), nowNs, termsVersion, Set.of());
        s.renewals.sent(round);
        renewByNetwork(s, round);
    }

    /** Sends a request to every peer, and returns their sequence. */
    static long ask(LeaseState s, HostPhase phase, long nowNs, Out out) {
        s.renewals.nextRoundNs = nowNs + s.timing.beatNs();
        long sequence = s.nextSequence(nowNs);
        int membership = s.record().map(CellRecord::membership).orElse(0);
        Terms terms = PublishedTerms.at(s, nowNs);
        for (PeerView peer : s.peers.all()) {
            out.command(new PeerCommand.SendAckRequest(new AckRequest(
                    s.self(),
                    peer.host(),
                    s.local.requireIncarnation(),
                    phase,
                    sequence,
                    peer.nonce(),
                    s.replica.shownVersion(),
                    membership,
                    s.replica.storedEpoch(),
                    terms,
                    false,
                    false,
                    false)));
        }
        return sequence;
    }

    static void acked(LeaseState s, Ack ack) {

        boolean mine = s.local.isJoined()
                && ack.counter() == s.local.requireIncarnation().counter();
        boolean sameCell = s.record()
                .filter(record -> record.membership() == ack.membership())
                .isPresent();
        if (mine && sameCell && ack.kind() == Ack.Kind.ACKNOWLEDGED) {
            s.renewals.acked(ack.sequence(), ack.from()).ifPresent(round -> renewByNetwork(s, round));
        }
    }

    /** The round counts at its SEND time when a majority of the counted hosts acknowledged, this one included. */
    private static void renewByNetwork(LeaseState s, Renewals.Round round) {
        boolean news = round.sentNs() > s.renewals.networkNs || round.termsVersion() > s.renewals.networkTermsVersion;
        if (!news || !s.local.isJoined() || s.record().isEmpty() || !s.replica.mayCountPeers()) {
            return;
        }
        if (isMajority(s.self(), s.record().get(), round.acked()::contains)) {
            s.renewals.renewedByNetwork(round.sentNs());
            s.renewals.networkTermsVersion = Math.max(s.renewals.networkTermsVersion, round.termsVersion());
        }
    }

    /** Whether this host is counted, and makes a majority with the peers that agree. */
    static boolean isMajority(HostId self, CellRecord record, Predicate<HostId> agrees) {
        int counted = 0;
        int acked = 0;
        for (HostId host : record.members()) {
            if (!record.gone().contains(host)) {
                counted++;
                acked += host.equals(self) || agrees.test(host) ? 1 : 0;
            }
        }
        return !record.gone().contains(self) && acked >= Quorum.majority(counted);
    }

    /** A plain store to shared memory; the keeper never sees an end earlier than a beat promised (rule 4). */
    static void moveExpiry(LeaseState s, Out out) {
        if (!s.local.isJoined()) {
            return;
        }
        long endNs = s.leaseEndNs();
        long expiryNs = s.arming.bounded() ? endNs + s.timing.actNs() : LocalCommand.NO_EXPIRY;
        if (endNs != s.renewals.toldEndNs || expiryNs != s.renewals.toldExpiryNs) {
            s.renewals.toldEndNs = endNs;
            s.renewals.toldExpiryNs = expiryNs;
            out.command(new LocalCommand.SetExpiry(s.local.requireIncarnation().counter(), expiryNs, endNs));
        }
    }
}
