package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.fencing.FenceStatus;
import io.quorumfence.agent.fencing.core.lease.LeaseStatus;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.agent.fencing.core.storage.Sighting;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.Beat;
import io.quorumfence.model.FenceCause;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.Terms;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.VmTraits;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.StatusMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What {@code GET /v1/status} shows. Only the thread that steps the state may call it. */
public final class StatusReport {
    private final AgentState s;
    private final LeaseStatus renewals;
    private final long nowNs;

    private StatusReport(AgentState s, long nowNs) {
        this.s = s;
        renewals = s.lease.status();
        this.nowNs = nowNs;
    }

    /**
     * @param cluster the caller's view of the Hazelcast cluster
     * @param alerts makes the report's alerts from those of the core
     * @param record null for a caller that adds the cell record itself
     */
    public static StatusMessage message(
            AgentState state,
            StatusMessage.@Nullable Cluster cluster,
            UnaryOperator<List<StatusMessage.Alert>> alerts,
            @Nullable RecordMessage record,
            long nowNs) {
        return new StatusReport(state, nowNs).all(cluster, alerts, record);
    }

    private StatusMessage all(
            StatusMessage.@Nullable Cluster cluster,
            UnaryOperator<List<StatusMessage.Alert>> alerts,
            @Nullable RecordMessage record) {
        return new StatusMessage(
                StatusMessage.VERSION,
                s.context.config().cell().value(),
                s.context.self().value(),
                s.context.config().indexOf(s.context.self()),
                counter(),
                s.context.facts().bootId(),
                phase(),
                nowNs,
                lease(),
                terms(s.lease.terms()),
                renewals.arming(),
                keeper(),
                selfFence(),
                s.workers.all().stream().map(this::storage).toList(),
                s.context.hosts().stream()
                        .map(host -> host.equals(s.context.self()) ? self() : other(host))
                        .toList(),
                s.inventory.vms().stream().map(this::vm).toList(),
                s.inventory.published().complete(),
                record,
                alerts.apply(Alerts.withSubjects(s, nowNs)),
                cluster,
                null,
                null,
                null,
                null,
                causes());
    }

    private @Nullable List<FenceCause> causes() {
        List<FenceCause> causes = Stream.concat(s.policy.resetCause().stream(), s.standIns.cause().stream())
                .toList();
        return causes.isEmpty() ? null : causes;
    }

    private long counter() {
        return s.local.incarnation() == null ? 0 : s.local.incarnation().counter();
    }

    private String phase() {
        return s.local.incarnation() == null ? "STARTING" : s.local.phase().name();
    }

    private StatusMessage.Lease lease() {
        return new StatusMessage.Lease(
                s.lease.lives(nowNs),
                s.local.isJoined() ? ms(s.lease.endNs() - nowNs) : 0,
                age(renewals.storageNs()),
                age(renewals.networkNs()),
                age(renewals.firstNs()),
                ms(s.lease.lengthNs()),
                lastBy(),
                s.lease.warningLevel(nowNs),
                s.lease.describeEnd(),
                s.lease.holdStatus(nowNs));
    }

    /** By which way the lease was last renewed; null if it has not been renewed since it began. */
    private @Nullable String lastBy() {
        if (Math.max(renewals.storageNs(), renewals.networkNs()) <= Timing.NEVER / 2) {
            return null;
        }
        return renewals.storageNs() >= renewals.networkNs() ? "storage" : "network";
    }

    private static StatusMessage.Terms terms(Terms terms) {
        return new StatusMessage.Terms(
                word(terms.action()),
                ms(terms.selfNs()),
                ms(terms.actNs()),
                ms(terms.watchdogNs()),
                word(terms.watchdog()),
                terms.armed(),
                ms(terms.suspectNs()));
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private StatusMessage.Keeper keeper() {
        boolean bounded = s.local.isJoined() && s.lease.isEndPromised();
        return new StatusMessage.Keeper(
                s.watchdog.isHeld(),
                s.watchdog.isHeld(),
                watchdog(),
                bounded ? ms(s.lease.endNs() + s.context.timing().actNs() - nowNs) : null,
                s.local.phase() == HostPhase.LATCHED);
    }

    private StatusMessage.Watchdog watchdog() {
        return new StatusMessage.Watchdog(
                s.watchdog.reported().identity(),
                s.watchdog.reported().askedMs(),
                ms(s.watchdog.timeoutNs()),
                s.watchdog.reported().nowayout(),
                s.watchdog.reported().lastResetByWatchdog(),
                s.watchdog.reported().trouble());
    }

    private StatusMessage.SelfFence selfFence() {
        SelfFenceAction inForce = s.policy.inForce();
        long unrenewedNs = s.local.isJoined() ? Math.max(0, nowNs - renewals.lastRenewalNs()) : 0;
        return new StatusMessage.SelfFence(
                s.context.config().wordOf(s.context.config().action()),
                s.context.config().wordOf(inForce),
                inForce.isConfigurable() ? null : s.policy.why(nowNs),
                s.lease.isEndPromised(),
                s.policy.memory().disarmed() ? s.policy.memory().by() : null,
                s.policy.memory().actions(),
                ms(s.policy.cooldownLeftNs(nowNs)),
                Math.max(0, unrenewedNs / s.context.timing().beatNs() - 1),
                s.alerting.undelivered().isEmpty() ? null : s.alerting.undelivered());
    }

    private StatusMessage.Storage storage(WorkerState worker) {
        boolean stuck = worker.isBusy()
                && nowNs - worker.opStartedNs() > s.context.timing().beatNs();
        return new StatusMessage.Storage(
                worker.id().value(),
                !worker.isOpen() ? "shut" : stuck ? "busy" : worker.detail().isEmpty() ? "ok" : "failed",
                age(worker.okEndNs()),
                ms(worker.latencyNs()),
                worker.isBusy() ? ms(nowNs - worker.opStartedNs()) : 0,
                worker.detail());
    }

    private StatusMessage.Host self() {
        return new StatusMessage.Self(
                s.context.self(),
                s.context.config().indexOf(s.context.self()),
                counter(),
                s.local.incarnation() == null ? null : s.local.incarnation().bootId(),
                phase(),
                /* self= */ true,
                age(renewals.storageNs()),
                age(renewals.networkNs()),
                /* suspected= */ false,
                terms(s.lease.terms()),
                s.inventory.published().vms(),
                s.inventory.published().complete());
    }

    private StatusMessage.Host other(HostId host) {
        Optional<Incarnation> incarnation =
                s.replica.known().flatMap(r -> r.host(host)).map(HostEntry::incarnation);
        Optional<Beat> beat = s.workers.newestBeat(host);
        PeerView peer = s.peers.get(host);
        Map<String, @Nullable Long> storages = storageAges(host, incarnation.orElse(null));
        Long since = s.detector.suspectedSinceNs(host);
        FenceStatus fencing = s.fencing.status(host, incarnation, nowNs);
        return new StatusMessage.Peer(
                host,
                s.context.config().indexOf(host),
                incarnation.map(Incarnation::counter).orElse(0L),
                incarnation.map(Incarnation::bootId).orElse(null),
                beat.map(b -> b.phase().name()).orElse(null),
                /* self= */ false,
                storages.values().stream()
                        .filter(Objects::nonNull)
                        .min(Long::compare)
                        .orElse(null),
                peer == null ? null : age(peer.lastSeenNs()),
                planes(peer),
                storages,
                since != null,
                since == null ? 0 : ms(nowNs - since),
                ms(s.detector.suspectNs(host)),
                beat.map(b -> terms(b.terms())).orElse(null),
                fencing.timeProof(),
                fencing.hasSsh(),
                s.context.config().ladder().of(host).powered(),
                beat.flatMap(Beat::obeyed).map(FenceToken::value).orElse(null),
                beat.map(b -> b.incarnation().counter()).orElse(0L),
                beat.map(b -> b.incarnation().bootId()).orElse(null),
                beat.map(b -> b.vms().vms()).orElse(List.of()),
                beat.map(b -> b.vms().complete()).orElse(false),
                fencing.work(),
                fencing.lastRefusal(),
                peer != null && standInVotes(peer) ? true : null);
    }

    private boolean standInVotes(PeerView peer) {
        AckRequest request = peer.request();
        return request != null && request.votes() && nowNs - peer.lastSignNs() < s.detector.suspectNs(peer.host());
    }

    private Map<String, @Nullable Long> storageAges(HostId host, @Nullable Incarnation incarnation) {
        Map<String, @Nullable Long> ages = new LinkedHashMap<>();
        for (WorkerState worker : s.workers.all()) {
            Sighting sighting = worker.sighting(host);
            ages.put(
                    worker.id().value(),
                    sighting == null || incarnation == null ? null : age(sighting.seenNs(incarnation)));
        }
        return ages;
    }

    private Map<String, @Nullable Long> planes(@Nullable PeerView peer) {
        Map<String, @Nullable Long> ages = new LinkedHashMap<>();
        s.context
                .config()
                .planes()
                .forEach(plane -> ages.put(plane.value(), peer == null ? null : age(peer.seenNs(plane))));
        return ages;
    }

    private StatusMessage.Vm vm(VmSeen vm) {
        VmTraits traits = s.inventory.traits().get(vm.vm());
        return new StatusMessage.Vm(
                vm.vm(),
                vm.name(),
                vm.pid(),
                vm.state(),
                traits == null ? "" : traits.declared().word(),
                false);
    }

    private @Nullable Long age(long sinceNs) {
        return sinceNs <= Timing.NEVER / 2 ? null : ms(nowNs - sinceNs);
    }

    private static long ms(long ns) {
        return ns / Timing.MILLI;
    }
}
