package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Refusal;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.FenceCause;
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
import io.quorumfence.record.EndedIncarnations;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Ends the incarnation of a host that still has its lease, but whose disks or libvirt hang. The host ends its lease for
 * good and lets its watchdog reset it, because only a reset discards the writes that its kernel holds. The peers prove
 * it gone like any other silent host.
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
            out.command(new ReplyCommand.ReplyConfirmed(asked.reply(), asked.host(), s.local.requireIncarnation()));
            FenceCause cause = FenceCause.ordered(asked.host(), counter(s), asked.by(), asked.why());
            reset(s, cause, asked.by() + " ordered its reset (" + asked.why() + ")", nowNs, out);
        }
    }

    static void disksHang(AgentState s, LocalObservation.DisksHang hang, long nowNs, Out out) {
        if (nowNs - hang.judgedNs() <= STALE_NS
                && whyNotFor(hang.vms(), s.inventory.vms(), s.replica::spares).isEmpty()
                && objection(s, nowNs).isEmpty()) {
            FenceCause cause = FenceCause.of(s.context.self(), counter(s), FenceCause.DISKS_HANG);
            reset(s, cause, "the disks of all its VMs hang, and other hosts can use them", nowNs, out);
        }
    }

    /** Why the hanging disks of these VMs are no reason to reset a host that has the listed ones. */
    static Optional<String> whyNotFor(List<VmId> hanging, List<VmSeen> listed, Predicate<VmId> isIgnored) {
        if (!listed.stream().map(VmSeen::vm).allMatch(hanging::contains)) {
            return Optional.of("this host has a VM whose disks are not known to hang");
        }
        if (hanging.stream().anyMatch(isIgnored)) {
            return Optional.of("this host has a VM whose class is ignore");
        }
        return Optional.empty();
    }

    /** Ends the lease for good and leaves the watchdog armed, so that it resets this host with all its VMs. */
    private static void reset(AgentState s, FenceCause cause, String why, long nowNs, Out out) {
        s.policy.oweReset(cause);
        s.leaseExpiry.expireLease(nowNs, out, why);
    }

    private static long counter(AgentState s) {
        return s.local.requireIncarnation().counter();
    }

    /** Why a reset would restart none of this host's VMs, or would cost those of another host. */
    static Optional<Refusal> objection(AgentState s, long nowNs) {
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
        Set<HostId> living = EndedIncarnations.living(record);
        Set<HostId> heard = s.peers.hosts().stream()
                .filter(peer -> living.contains(peer) && isHeard(s, peer, nowNs))
                .collect(Collectors.toSet());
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

    /** No peer's suspicion time is below the own one, which is quicker to ask. */
    private static boolean isHeard(AgentState s, HostId peer, long nowNs) {
        long ageNs = s.detector.networkAge(peer, nowNs);
        return ageNs < s.context.timing().suspectNs() || ageNs < s.detector.suspectNs(peer);
    }

    /** A stand-in fences no host itself, so its vote counts only beside an agent that would ask for it. */
    private static long votes(AgentState s, Set<HostId> heard) {
        Set<HostId> agents =
                heard.stream().filter(peer -> !s.detector.hasNoAgent(peer)).collect(Collectors.toSet());
        boolean asks = requests(s, agents).anyMatch(request -> !request.standIn());
        Stream<AckRequest> standIns = requests(s, heard).filter(request -> !agents.contains(request.from()));
        return agents.size() + (asks ? standIns.filter(AckRequest::votes).count() : 0);
    }

    /** Hosts that share no working network with this one. Had they failed, the peers would have claimed them by now. */
    private static long seenByOthers(AgentState s, CellRecord record, long nowNs) {
        return s.peers.hosts().stream()
                .filter(peer -> s.detector.networkAge(peer, nowNs) > UNCLAIMED_NS)
                .filter(peer -> s.detector.networkAge(peer, nowNs) > s.detector.suspectNs(peer))
                .filter(peer -> EndedIncarnations.living(record).contains(peer))
                .filter(peer -> record.claims().stream()
                        .noneMatch(claim -> claim.suspect().equals(peer) && claim.isOpen()))
                .count();
    }

    private static Stream<AckRequest> requests(AgentState s, Set<HostId> hosts) {
        return s.peers.all().stream()
                .filter(peer -> hosts.contains(peer.host()))
                .flatMap(peer -> Stream.ofNullable(peer.request()));
    }

    private static Optional<Refusal> no(String code, String detail) {
        return Optional.of(new Refusal(code, detail));
    }
}
