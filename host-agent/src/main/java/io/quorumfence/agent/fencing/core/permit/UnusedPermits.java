package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmList;
import io.quorumfence.model.command.LocalCommand.ListUnusedPermits;
import io.quorumfence.model.recovery.RecoveryCalls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Ends a permit that a host granted itself for recovery, if the host lost its agent before the start (rule 27). The
 * permit would otherwise keep the VM down. Each agent lists its unused permits for its stand-in. When a peer asks for
 * one, the stand-in leaves a marker on tmpfs, so that no later agent uses it, and answers. The peer then ends it.
 */
final class UnusedPermits {
    /** An agent may end before it tells any peer of its last change, so they read the record for a while. */
    private static final int READ_LEASES = 6;

    private final PermitContext agent;
    private final LocalPermits permits;

    private @Nullable ListUnusedPermits told;

    UnusedPermits(PermitContext agent, LocalPermits permits) {
        this.agent = agent;
        this.permits = permits;
    }

    void progress(Out out) {
        if (agent.replica.isRead()
                && agent.record().isPresent()
                && (told == null || !told.earlier().isEmpty())) {
            tell(out);
        }
    }

    /** Call it before any caller learns that it may start a VM. */
    void tell(Out out) {
        List<Long> earlier = permits.unstarted().stream().sorted().toList();
        ListUnusedPermits next =
                new ListUnusedPermits(agent.record().orElseThrow().nextNumber(), earlier);
        if (!next.equals(told)) {
            told = next;
            out.command(next);
        }
    }

    /** A permit that the host granted itself and whose VM it has not listed, another one each beat; 0 for none. */
    long toAskAbout(AckRequest request, long nowNs) {
        HostId host = request.from();
        if (!request.standIn()
                || agent.detector.storageAge(host, request.incarnation(), nowNs) < agent.lease.lengthNs()) {
            return 0;
        }
        if (agent.detector.storageAge(host, request.incarnation(), nowNs) < READ_LEASES * agent.lease.lengthNs()) {
            agent.replica.readAgain(nowNs);
        }
        VmList listed = agent.workers.newestBeat(host).map(Beat::vms).orElse(VmList.UNKNOWN);
        List<Permit> open = agent.replica.permits().stream()
                .filter(permit -> permit.isHeldBy(host, request.incarnation()))
                .filter(permit -> RecoveryCalls.isDirect(permit.requestId()) && !listed.names(permit.vm()))
                .toList();
        return open.isEmpty()
                ? 0
                : open.get(Math.floorMod(nowNs / agent.context.timing().beatNs(), open.size()))
                        .id();
    }

    void answered(Ack ack, long nowNs) {
        if (ack.kind() == Ack.Kind.ABSTAINED && agent.lease.lives(nowNs)) {
            agent.record()
                    .flatMap(record -> record.permit(ack.permit()))
                    .filter(permit -> permit.isOpen() && permit.destination().equals(ack.from()))
                    .filter(permit -> permit.destinationIncarnation().counter() == ack.counter())
                    .ifPresent(permit -> permits.end(permit.id(), true, nowNs));
        }
    }
}
