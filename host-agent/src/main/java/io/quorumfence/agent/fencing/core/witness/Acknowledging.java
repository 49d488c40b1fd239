package io.quorumfence.agent.fencing.core.witness;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.host.HostView;
import io.quorumfence.agent.fencing.core.lease.LeaseView;
import io.quorumfence.agent.fencing.core.network.Peers;
import io.quorumfence.agent.fencing.core.replica.RecordView;
import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.Promise;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.record.CellRecord;
import java.util.List;

/**
 * Answers a peer's request to renew its lease over the network. This host acknowledges it only if it has joined itself,
 * knows the same members, and is bound by no promise to a claimer of that peer (rules 3, 14, 16).
 */
public final class Acknowledging {
    private final AgentContext context;
    private final Peers peers;
    private final RecordView replica;
    private final HostView local;
    private final LeaseView lease;
    private final Witness witness;

    public Acknowledging(
            AgentContext context, Peers peers, RecordView replica, HostView local, LeaseView lease, Witness witness) {
        this.context = context;
        this.peers = peers;
        this.replica = replica;
        this.local = local;
        this.lease = lease;
        this.witness = witness;
    }

    /** @param permit one that a stand-in shall give up if it is unused; 0 for none */
    public void answer(PlaneId plane, AckRequest request, long permit, long nowNs, Out out) {
        Ack.Kind kind = judge(request, nowNs);
        long token = kind == Ack.Kind.FENCED ? witness.bindingToken(request) : newestVersion();
        if (kind == Ack.Kind.ACKNOWLEDGED || kind == Ack.Kind.FROZEN) {
            peers.acknowledged(request, nowNs);
        }
        if (kind == Ack.Kind.ACKNOWLEDGED && request.standIn()) {
            tellCount(request, replica.known().orElseThrow(), out);
        }
        out.command(new PeerCommand.SendAck(
                plane,
                new Ack(
                        context.self(),
                        request.from(),
                        request.incarnation().counter(),
                        request.sequence(),
                        kind,
                        nowNs,
                        kind == Ack.Kind.ACKNOWLEDGED && permit != 0 ? Ack.tokenOfPermit(permit) : token,
                        replica.knownVersion(),
                        replica.known().map(CellRecord::membership).orElse(0))));
    }

    /** A stand-in reads no record, so it learns from its peers that hosts have returned or left (rule 15). */
    private void tellCount(AckRequest request, CellRecord record, Out out) {
        HostId host = request.from();
        if (record.epoch() > request.epoch() && record.counted().contains(host)) {
            List<Boolean> counted = record.members().stream()
                    .filter(member -> !member.equals(host))
                    .map(member -> !record.gone().contains(member))
                    .toList();
            out.command(new PeerCommand.SendMessage(new PeerMessage.Count(
                    context.self(),
                    host,
                    request.incarnation().counter(),
                    record.membership(),
                    record.epoch(),
                    counted)));
        }
    }

    /** For a frozen peer (rule 25). A promise may have outlived the record that it was made under. */
    private long newestVersion() {
        return context.config().freezes() && replica.known().isPresent()
                ? Math.max(replica.knownVersion(), promisedVersion())
                : 0;
    }

    /** The newest record version under which this host has made a promise that still binds it. */
    public long promisedVersion() {
        return witness.binding().stream()
                .mapToLong(Promise::recordVersion)
                .max()
                .orElse(0);
    }

    private Ack.Kind judge(AckRequest request, long nowNs) {
        if (witness.bindingToken(request) != 0) {
            return Ack.Kind.FENCED;
        }
        boolean goesOn = lease.lives(nowNs) || lease.isFrozen();
        boolean fit = goesOn && mayAcknowledge() && request.phase() == HostPhase.JOINED;
        boolean sameCell = replica.known()
                .filter(record -> record.membership() == request.membership())
                .isPresent();
        Ack.Kind yes = lease.isFrozen() ? Ack.Kind.FROZEN : Ack.Kind.ACKNOWLEDGED;
        return fit && sameCell ? yes : Ack.Kind.ABSTAINED;
    }

    /** Rule 3: only after the own JOIN is decided and applied. */
    private boolean mayAcknowledge() {
        return replica.mayCountPeers()
                && replica.known()
                        .filter(record -> record.isJoined(context.self(), local.requireIncarnation()))
                        .isPresent();
    }
}
