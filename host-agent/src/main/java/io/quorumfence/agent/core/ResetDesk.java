package io.quorumfence.agent.core;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Refusal;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedLives;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Ends the incarnation of a host that still has its lease, but whose disks or libvirt hang. The host latches and lets
 * its watchdog reset it, because only a reset discards the writes that its kernel holds. The peers prove it gone like
 * any other silent host.
 */
final class ResetDesk {
    /** A judgement that has waited longer describes the past. */
    private static final long STALE_NS = 2_000 * Timing.MILLI;

    private static final long UNCLAIMED_NS = 60_000 * Timing.MILLI;

    private ResetDesk() {}

    static void ordered(AgentState s, RequestObservation.FenceAsked asked, long nowNs, Out out) {
        Optional<Refusal> refusal = objection(s, nowNs);
        if (refusal.isPresent()) {
            Refusal no = refusal.get();
            out.event(new JournalEvent.RequestRefused(
                    "order by " + asked.by() + " to fence " + asked.host(), no.code(), no.detail()));
            out.command(new ReplyCommand.ReplyRefused(asked.reply(), no.code(), no.detail(), false));
        } else {
            out.command(new ReplyCommand.ReplyConfirmed(asked.reply(), asked.host(), s.local.requireLife()));
            reset(s, asked.by() + " ordered its reset (" + asked.why() + ")", nowNs, out);
        }
    }

    static void disksHang(AgentState s, LocalObservation.DisksHang hang, long nowNs, Out out) {
        if (nowNs - hang.judgedNs() <= STALE_NS && whyNot(s, hang.vms(), nowNs).isEmpty()) {
            reset(s, "the disks of all its VMs hang, and other hosts can use them", nowNs, out);
        }
    }

    /** Why this host would not reset itself for the hanging disks of these VMs. */
    static Optional<String> whyNot(AgentState s, List<VmId> hanging, long nowNs) {
        if (!s.inventory.vms().stream().map(VmSeen::vm).allMatch(hanging::contains)) {
            return Optional.of("this host has a VM whose disks are not known to hang");
        }
        if (hanging.stream().anyMatch(s.replica::spares)) {
            return Optional.of("this host has a VM whose class is ignore");
        }
        return objection(s, nowNs).map(Refusal::detail);
    }

    private static void reset(AgentState s, String why, long nowNs, Out out) {
        s.policy.oweReset();
        s.latch.latch(nowNs, out, why);
    }

    /** Why a reset would restart none of this host's VMs, or would cost those of another host. */
    private static Optional<Refusal> objection(AgentState s, long nowNs) {
        HostId self = s.context.self();
        if (!s.lease.lives(nowNs) || s.replica.known().isEmpty()) {
            return no(HostRefusal.AGENT_UNFIT.code(), "host " + self + " has no lease");
        }
        if (!s.lease.isEndEnforced() || !s.policy.canArm()) {
            return no(AlertCode.NO_TIME_PROOF.code(), "no armed watchdog would reset host " + self);
        }
        if (s.lease.isOnHold(nowNs)) {
            return no(AlertCode.FAILOVER_SUSPENDED.code(), "the cell is on hold");
        }
        CellRecord record = s.replica.known().get();
        Set<HostId> living = EndedLives.living(record);
        List<HostId> heard = s.peers.hosts().stream()
                .filter(peer ->
                        living.contains(peer) && s.detector.networkAge(peer, nowNs) < s.detector.suspectNs(peer))
                .toList();
        long votes = votes(s, heard) + (heard.isEmpty() ? 0 : seenByOthers(s, record, nowNs));
        if (votes < Quorum.blocking(living.size())) {
            return no(CellRefusal.HOST_NEEDED.code(), "only " + votes + " of " + living.size() + " hosts could vote");
        }
        // A single peer has its storages, or neither the coordinator nor the disk watch would ask for the reset.
        return heard.size() > 1
                        && heard.size() < Quorum.majority(record.counted().size())
                ? no(CellRefusal.HOST_NEEDED.code(), "the other hosts may need " + self + " for their leases")
                : Optional.empty();
    }

    /** A stand-in fences no host itself, so its vote counts only beside an agent that would ask for it. */
    private static long votes(AgentState s, List<HostId> heard) {
        List<HostId> agents =
                heard.stream().filter(peer -> !s.detector.hasNoAgent(peer)).toList();
        boolean asks = requests(s, agents).anyMatch(request -> !request.standIn());
        Stream<AckRequest> standIns = requests(s, heard).filter(request -> !agents.contains(request.from()));
        return agents.size() + (asks ? standIns.filter(AckRequest::votes).count() : 0);
    }

    /** Hosts that share no working network with this one. Had they failed, the peers would have claimed them by now. */
    private static long seenByOthers(AgentState s, CellRecord record, long nowNs) {
        return s.peers.hosts().stream()
                .filter(EndedLives.living(record)::contains)
                .filter(peer -> s.detector.networkAge(peer, nowNs) > Math.max(UNCLAIMED_NS, s.detector.suspectNs(peer)))
                .filter(peer -> record.claims().stream()
                        .noneMatch(claim -> claim.suspect().equals(peer) && claim.isOpen()))
                .count();
    }

    private static Stream<AckRequest> requests(AgentState s, List<HostId> hosts) {
        return s.peers.all().stream()
                .filter(peer -> hosts.contains(peer.host()))
                .flatMap(peer -> Stream.ofNullable(peer.request()));
    }

    private static Optional<Refusal> no(String code, String detail) {
        return Optional.of(new Refusal(code, detail));
    }
}
