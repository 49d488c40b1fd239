package io.quorumfence.agent.core.witness;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.host.HostView;
import io.quorumfence.agent.core.lease.LeaseView;
import io.quorumfence.agent.core.network.Peers;
import io.quorumfence.agent.core.replica.RecordView;
import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.record.CellRecord;

/** Whether this host may acknowledge a peer's round: the network witness (rules 3, 14, 16). */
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

    public void answer(PlaneId plane, AckRequest request, long nowNs, Out out) {
        Ack.Kind kind = judge(request, nowNs);
        long token = kind == Ack.Kind.FENCED ? witness.bindingToken(request) : 0;
        if (kind == Ack.Kind.ACKNOWLEDGED) {
            peers.acknowledged(request, nowNs);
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
                        token,
                        replica.knownVersion(),
                        replica.known().map(CellRecord::membership).orElse(0))));
    }

    private Ack.Kind judge(AckRequest request, long nowNs) {
        if (witness.bindingToken(request) != 0) {
            return Ack.Kind.FENCED;
        }
        boolean fit = lease.lives(nowNs) && mayAcknowledge() && request.phase() == HostPhase.JOINED;
        boolean sameCell = replica.known()
                .filter(record -> record.membership() == request.membership())
                .isPresent();
        return fit && sameCell ? Ack.Kind.ACKNOWLEDGED : Ack.Kind.ABSTAINED;
    }

    /** Rule 3: only after the own JOIN is decided and applied. */
    private boolean mayAcknowledge() {
        return replica.mayCountPeers()
                && replica.known()
                        .filter(record -> record.isJoined(context.self(), local.requireLife()))
                        .isPresent();
    }
}
