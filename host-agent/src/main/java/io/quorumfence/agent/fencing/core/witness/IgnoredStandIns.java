package io.quorumfence.agent.fencing.core.witness;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Refusal;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.detection.DetectorView;
import io.quorumfence.agent.fencing.core.lease.LeaseView;
import io.quorumfence.agent.fencing.core.network.NetworkView;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.agent.fencing.core.replica.RecordView;
import io.quorumfence.agent.fencing.core.storage.StorageView;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.FenceCause;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.observation.RequestObservation.FenceAsked;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedIncarnations;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Drops the requests of a stand-in whose host has lost all its VMs, or that an operator wants fenced (rule 27). The
 * host is then silent, loses its lease and is fenced like any other. To the protocol this is only a loss of datagrams.
 */
public final class IgnoredStandIns {
    /** An agent that returns sooner restarts the VMs without a reset. */
    private static final int AWAY_LEASES = 3;
    /** By then the host has lost its lease, unless other peers still acknowledge it. */
    private static final int ORDER_LEASES = 6;

    private final AgentContext context;
    private final StorageView workers;
    private final NetworkView peers;
    private final RecordView replica;
    private final LeaseView lease;
    private final DetectorView detector;

    private final Map<HostId, Long> orderedNs = new HashMap<>();
    private final Set<HostId> ignored = new HashSet<>();
    private Optional<FenceCause> latest = Optional.empty();

    public IgnoredStandIns(
            AgentContext context,
            StorageView workers,
            NetworkView peers,
            RecordView replica,
            LeaseView lease,
            DetectorView detector) {
        this.context = context;
        this.workers = workers;
        this.peers = peers;
        this.replica = replica;
        this.lease = lease;
        this.detector = detector;
    }

    public void asked(FenceAsked asked, long nowNs, Out out) {
        HostId host = asked.host();
        Optional<Refusal> no = detector.hasNoAgent(host)
                ? objection(host, nowNs)
                : no(CellRefusal.AGENT_NOT_AWAY.code(), "host " + host + " was not last heard through its stand-in");
        if (no.isPresent()) {
            out.event(new JournalEvent.RequestRefused(
                    "order by " + asked.by() + " to fence " + host,
                    no.get().code(),
                    no.get().detail()));
            out.command(new ReplyCommand.ReplyRefused(
                    asked.reply(), no.get().code(), no.get().detail(), false));
            return;
        }
        Incarnation incarnation =
                replica.known().orElseThrow().host(host).orElseThrow().incarnation();
        orderedNs.put(host, nowNs);
        latest = Optional.of(FenceCause.ordered(host, incarnation.counter(), asked.by(), asked.why()));
        out.event(new JournalEvent.StandInIgnored(host, incarnation, asked.by() + " ordered it (" + asked.why() + ")"));
        out.command(new ReplyCommand.ReplyConfirmed(asked.reply(), host, incarnation));
    }

    /** Whether the request counts as lost. Judged anew each time, because another host may come to need its sender. */
    public boolean drops(AckRequest request, long nowNs, Out out) {
        HostId host = request.from();
        if (!request.standIn()) {
            orderedNs.remove(host);
        }
        boolean ordered = nowNs - orderedNs.getOrDefault(host, Timing.NEVER) < ORDER_LEASES * lease.lengthNs();
        if (!(ordered || hasLostVms(request, nowNs)) || objection(host, nowNs).isPresent()) {
            ignored.remove(host);
            return false;
        }
        if (ignored.add(host) && !ordered) {
            latest = Optional.of(FenceCause.of(host, request.incarnation().counter(), FenceCause.NO_AGENT));
            out.event(new JournalEvent.StandInIgnored(host, request.incarnation(), "all its VMs have ended"));
        }
        return true;
    }

    /** Why the stand-in that was last given up is ignored, unless it is acknowledged again. */
    public Optional<FenceCause> cause() {
        return latest.filter(cause -> ignored.contains(cause.host()));
    }

    /** A host that was empty before its agent ended has lost nothing, and goes on acknowledging its peers. */
    private boolean hasLostVms(AckRequest request, long nowNs) {
        PeerView peer = request.noVms() ? peers.get(request.from()) : null;
        return peer != null
                && peer.isStandIn()
                && nowNs - peer.agentHeardNs() > AWAY_LEASES * lease.lengthNs()
                && !request.terms().isOnHold()
                && hadVms(request);
    }

    private boolean hadVms(AckRequest request) {
        HostId host = request.from();
        Stream<VmId> listed = workers.newestBeat(host).stream().flatMap(beat -> beat.vms().vms().stream());
        Stream<VmId> owned = replica.permits().stream()
                .filter(permit -> permit.isHeldBy(host, request.incarnation()))
                .map(Permit::vm);
        return Stream.concat(listed, owned).anyMatch(vm -> !replica.spares(vm));
    }

    /** Why fencing the host would restart none of its VMs, or would cost those of another host. */
    private Optional<Refusal> objection(HostId host, long nowNs) {
        if (!lease.lives(nowNs) || !replica.isRead() || replica.known().isEmpty() || !hasStorage(host, nowNs)) {
            return no(
                    HostRefusal.AGENT_UNFIT.code(), "host " + context.self() + " has no lease or no storage majority");
        }
        if (context.isShadow()) {
            return no("shadow", "host " + context.self() + " fences no host, because " + context.whyShadow());
        }
        if (lease.isOnHold(nowNs)) {
            return no(AlertCode.FAILOVER_SUSPENDED.code(), "the cell is on hold");
        }
        CellRecord record = replica.known().orElseThrow();
        Set<HostId> living = EndedIncarnations.living(record);
        if (!living.contains(host) || record.host(host).isEmpty()) {
            return no(CellRefusal.ALREADY_PROVEN.code(), "host " + host + " is already fenced");
        }
        List<HostId> others = peers.hosts().stream()
                .filter(other -> !other.equals(host)
                        && living.contains(other)
                        && detector.networkAge(other, nowNs) < detector.suspectNs(other))
                .toList();
        long voters =
                1 + others.stream().filter(other -> !detector.hasNoAgent(other)).count();
        if (voters < Quorum.blocking(living.size())) {
            return no(CellRefusal.HOST_NEEDED.code(), "only " + voters + " of " + living.size() + " hosts can vote");
        }
        boolean keepsMajority =
                1 + others.size() >= Quorum.majority(record.counted().size());
        return others.stream()
                .filter(other -> !keepsMajority && !beats(other, record, nowNs))
                .findFirst()
                .flatMap(other ->
                        no(CellRefusal.HOST_NEEDED.code(), "host " + other + " would lose its lease without " + host));
    }

    private boolean hasStorage(HostId host, long nowNs) {
        long windowNs = detector.suspectNs(host);
        return workers.all().stream()
                        .filter(worker -> worker.serves(windowNs, nowNs))
                        .count()
                >= Quorum.majority(workers.size());
    }

    private boolean beats(HostId host, CellRecord record, long nowNs) {
        long limitNs = detector.suspectNs(host) + workers.sightingDelayNs();
        return record.host(host)
                .filter(entry -> workers.all().stream()
                                .map(worker -> worker.sighting(host))
                                .filter(seen -> seen != null && nowNs - seen.seenNs(entry.incarnation()) < limitNs)
                                .count()
                        >= Quorum.majority(workers.size()))
                .isPresent();
    }

    private static Optional<Refusal> no(String code, String detail) {
        return Optional.of(new Refusal(code, detail));
    }
}
