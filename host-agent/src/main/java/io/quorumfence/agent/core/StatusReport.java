package io.quorumfence.agent.core;

import io.quorumfence.model.Beat;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.Terms;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.VmTraits;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.StatusMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What {@code GET /v1/status} shows. Reads a state that was handed out, on any thread.
 */
public final class StatusReport {
    private final AgentState s;
    private final long nowNs;

    private StatusReport(AgentState s, long nowNs) {
        this.s = s;
        this.nowNs = nowNs;
    }

    /** The report in plain maps, lists, strings and numbers. */
    public static Map<String, @Nullable Object> of(AgentState state, long nowNs) {
        return Messages.toMap(message(state, null, nowNs));
    }

    /** The report, with the caller's view of the Hazelcast cluster if it has one. */
    public static StatusMessage message(AgentState state, StatusMessage.@Nullable Cluster cluster, long nowNs) {
        return new StatusReport(state, nowNs).all(cluster);
    }

    private StatusMessage all(StatusMessage.@Nullable Cluster cluster) {
        return new StatusMessage(
                StatusMessage.VERSION,
                s.config.cell().value(),
                s.self().value(),
                s.config.indexOf(s.self()),
                counter(),
                s.facts.bootId(),
                phase(),
                nowNs,
                lease(),
                terms(PublishedTerms.of(s)),
                s.arming.state.name(),
                keeper(),
                selfFence(),
                s.lanes.values().stream().map(this::storage).toList(),
                s.hosts.stream()
                        .map(host -> host.equals(s.self()) ? self() : other(host))
                        .toList(),
                s.vms.stream().map(this::vm).toList(),
                s.vmList.complete(),
                s.record().map(RecordMessage::of).orElse(null),
                Alerts.standing(s, nowNs).stream()
                        .map(alert -> new StatusMessage.Alert(alert.code(), alert.text(), null))
                        .toList(),
                cluster);
    }

    private long counter() {
        return s.life == null ? 0 : s.life.counter();
    }

    private String phase() {
        return s.life == null ? "STARTING" : s.phase.name();
    }

    private StatusMessage.Lease lease() {
        return new StatusMessage.Lease(
                s.leaseLives(nowNs),
                s.isJoined() ? ms(s.leaseEndNs() - nowNs) : 0,
                age(s.lease.storageNs),
                age(s.lease.networkNs),
                age(s.lease.firstNs),
                ms(s.selfNs()),
                lastBy(),
                EarlyWarning.level(s, nowNs),
                EarlyWarning.then(s));
    }

    /** The plane that renewed last; null when none has since the lease began. */
    private @Nullable String lastBy() {
        if (Math.max(s.lease.storageNs, s.lease.networkNs) <= Timing.NEVER / 2) {
            return null;
        }
        return s.lease.storageNs >= s.lease.networkNs ? "storage" : "network";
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
        boolean bounded = s.isJoined() && s.arming.bounded();
        return new StatusMessage.Keeper(
                s.keeperFeeding,
                s.keeperFeeding,
                watchdog(),
                bounded ? ms(s.leaseEndNs() + s.timing.actNs() - nowNs) : null,
                s.phase == HostPhase.LATCHED);
    }

    private StatusMessage.Watchdog watchdog() {
        return new StatusMessage.Watchdog(
                s.watchdog.identity(),
                s.watchdog.askedMs(),
                ms(s.keeperWatchdogNs),
                s.watchdog.nowayout(),
                s.watchdog.lastResetByWatchdog(),
                s.watchdog.trouble());
    }

    private StatusMessage.SelfFence selfFence() {
        SelfFenceAction inForce = s.inForce();
        long unrenewedNs = s.isJoined() ? Math.max(0, nowNs - s.lease.lastRenewalNs()) : 0;
        return new StatusMessage.SelfFence(
                s.config.action().word(),
                inForce.word(),
                inForce.isConfigurable() ? null : ReactionRules.why(s, nowNs),
                s.arming.bounded(),
                s.reacting.storing.disarmed() ? s.reacting.storing.by() : null,
                s.reacting.storing.actions(),
                s.reacting.cooling ? Math.max(0, ms(s.reacting.cooldownUntilNs - nowNs)) : 0,
                Math.max(0, unrenewedNs / s.timing.beatNs() - 1),
                s.reacting.undelivered.isEmpty() ? null : s.reacting.undelivered);
    }

    private StatusMessage.Storage storage(Lane lane) {
        boolean stuck = lane.busy && nowNs - lane.opStartedNs > s.timing.beatNs();
        return new StatusMessage.Storage(
                lane.id.value(),
                !lane.open ? "shut" : stuck ? "busy" : lane.detail.isEmpty() ? "ok" : "failed",
                age(lane.okEndNs),
                ms(lane.latencyNs),
                lane.busy ? ms(nowNs - lane.opStartedNs) : 0,
                lane.detail);
    }

    private StatusMessage.Host self() {
        return new StatusMessage.Self(
                s.self(),
                s.config.indexOf(s.self()),
                counter(),
                s.life == null ? null : s.life.bootId(),
                phase(),
                /* self= */ true,
                age(s.lease.storageNs),
                age(s.lease.networkNs),
                /* suspected= */ false,
                terms(PublishedTerms.of(s)),
                s.vmList.vms(),
                s.vmList.complete());
    }

    private StatusMessage.Host other(HostId host) {
        Optional<Incarnation> life = s.record().flatMap(r -> r.host(host)).map(HostEntry::incarnation);
        Optional<Beat> beat = GrantRules.newestBeat(s, host);
        PeerView peer = s.peers.get(host);
        Map<String, @Nullable Long> storages = storageAges(host, life.orElse(null));
        Long since = s.suspectedNs.get(host);
        return new StatusMessage.Peer(
                host,
                s.config.indexOf(host),
                life.map(Incarnation::counter).orElse(0L),
                life.map(Incarnation::bootId).orElse(null),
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
                ms(Suspicion.suspectNs(s, host)),
                beat.map(b -> terms(b.terms())).orElse(null),
                life.map(l -> timeRung(host, l)).orElse(null),
                Ladder.hasSsh(s, host),
                s.config.ladder().of(host).powered(),
                beat.flatMap(Beat::obeyed).map(FenceToken::value).orElse(null),
                beat.map(b -> b.incarnation().counter()).orElse(0L),
                beat.map(b -> b.incarnation().bootId()).orElse(null),
                beat.map(b -> b.vms().vms()).orElse(List.of()),
                beat.map(b -> b.vms().complete()).orElse(false),
                work(host),
                s.lastRefusal.get(host));
    }

    private Map<String, @Nullable Long> storageAges(HostId host, @Nullable Incarnation life) {
        Map<String, @Nullable Long> ages = new LinkedHashMap<>();
        for (Lane lane : s.lanes.values()) {
            Sighting sighting = lane.sighting(host);
            ages.put(lane.id.value(), sighting == null || life == null ? null : age(sighting.seenNs(life)));
        }
        return ages;
    }

    private Map<String, @Nullable Long> planes(@Nullable PeerView peer) {
        Map<String, @Nullable Long> ages = new LinkedHashMap<>();
        s.config.planes().forEach(plane -> ages.put(plane.value(), peer == null ? null : age(peer.seenNs.on(plane))));
        return ages;
    }

    private StatusMessage.TimeRung timeRung(HostId host, Incarnation life) {
        FenceWork work = s.works.get(host);
        TimeProof.Judgement judged = work != null && work.stage.ordinal() >= FenceWork.Stage.CLIMBING.ordinal()
                ? TimeProof.judge(s, work, nowNs)
                : TimeProof.outlook(s, host, life);
        return new StatusMessage.TimeRung(
                judged.possible(),
                judged.reason(),
                judged.possible() ? Math.max(0, ms(judged.opensNs() - nowNs)) : null);
    }

    private StatusMessage.@Nullable Work work(HostId host) {
        FenceWork work = s.works.get(host);
        if (work == null) {
            return null;
        }
        return new StatusMessage.Work(
                word(work.stage),
                ms(nowNs - work.sinceNs),
                work.token == null ? 0 : work.token.value(),
                work.promises.keySet().stream().sorted().toList(),
                work.sshVerdict == null ? null : work.sshVerdict.name(),
                work.power.detail,
                work.detail);
    }

    private StatusMessage.Vm vm(VmSeen vm) {
        VmTraits traits = s.permits.traits.get(vm.vm());
        return new StatusMessage.Vm(
                vm.vm(),
                vm.name(),
                vm.pid(),
                vm.state(),
                traits == null ? "" : traits.declared().word());
    }

    private @Nullable Long age(long sinceNs) {
        return sinceNs <= Timing.NEVER / 2 ? null : ms(nowNs - sinceNs);
    }

    private static long ms(long ns) {
        return ns / Timing.MILLI;
    }
}
