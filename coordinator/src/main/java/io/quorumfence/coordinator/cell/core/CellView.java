package io.quorumfence.coordinator.cell.core;

import io.quorumfence.coordinator.cell.core.AgentReport.Answered;
import io.quorumfence.coordinator.cell.core.AgentReport.Unreadable;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Adds the reports of a cell's agents up at one moment. The gate, the planner and the status all read it. */
public final class CellView {
    private static final long NS_PER_MS = 1_000_000;

    /** How many rounds of a slow storage can lie between two renewals. */
    private static final int SLOW_ROUNDS = 6;

    private final CellState state;
    private final long nowNs;
    private final Map<HostId, Answered> recent = new LinkedHashMap<>();
    private final Optional<RecordMessage> record;
    private final Set<HostId> hosts;
    private final Map<HostId, Set<VmId>> listed = new HashMap<>();
    private final Map<HostId, List<ObserverView>> views = new HashMap<>();
    private final Map<HostId, HostAssessment> assessments = new HashMap<>();
    private @Nullable CellHold hold;

    private CellView(CellState state, GatePolicy policy, long nowNs) {
        this.state = state;
        this.nowNs = nowNs;
        state.agents()
                .forEach((host, track) ->
                        track.answeredSince(nowNs - policy.recentNs()).ifPresent(answer -> recent.put(host, answer)));
        record = state.agents().values().stream()
                .flatMap(track -> track.answeredSince(nowNs - policy.recordNs()).stream())
                .map(answer -> answer.status().record())
                .filter(shown -> shown != null)
                .max(Comparator.comparingLong(RecordMessage::version));
        hosts = new LinkedHashSet<>(state.agents().keySet());
        record.ifPresent(known -> hosts.addAll(known.members()));
    }

    public static CellView of(CellState state, GatePolicy policy, long nowNs) {
        return new CellView(state, policy, nowNs);
    }

    public CellState state() {
        return state;
    }

    public CellId cell() {
        return state.cell();
    }

    public long nowNs() {
        return nowNs;
    }

    /** The newest decided record that any agent has shown lately. */
    public Optional<RecordMessage> record() {
        return record;
    }

    /** The host's newest incarnation in that record; 0 if it has none. */
    public long incarnation(HostId host) {
        return record.flatMap(known -> known.host(host))
                .map(RecordMessage.RecordHost::counter)
                .orElse(0L);
    }

    /** Configured hosts and members of the record: a host that is only in one of them is not forgotten. */
    public Set<HostId> hosts() {
        return hosts;
    }

    /** The host's state, and the facts behind it. */
    public HostAssessment assessment(HostId host) {
        return assessments.computeIfAbsent(host, of -> HostAssessment.of(of, this));
    }

    /** In the order of {@link #hosts}. */
    public List<HostAssessment> assessments() {
        return hosts.stream().map(this::assessment).toList();
    }

    public CellHold hold() {
        if (hold == null) {
            hold = new CellHold(this);
        }
        return hold;
    }

    /**
     * Whether a request has the statuses it needs. A silent agent is not waited for if it has been silent for a while
     * or its host is proven gone, because each of its polls takes the whole timeout. The exception is a host whose
     * silence alone would refuse the request.
     */
    public boolean isGathered(long askedNs, Predicate<HostId> needed, GatePolicy policy) {
        return state.agents().keySet().stream()
                .allMatch(host -> track(host).isPolledSince(askedNs)
                        || (!needed.test(host) && staysSilent(host, askedNs - policy.recentNs())));
    }

    private boolean staysSilent(HostId host, long sinceNs) {
        return track(host).latest() instanceof AgentReport.Silent
                && (track(host).answeredSince(sinceNs).isEmpty()
                        || record.flatMap(known -> known.provenOnNewestIncarnation(host))
                                .isPresent());
    }

    /** The agent's status, if its newest poll was answered. */
    public Optional<AgentStatus> answering(HostId host) {
        // Both: a poll that was answered long ago is the newest one while the next is stuck.
        return track(host).answered().isPresent() ? recent(host) : Optional.empty();
    }

    /** The agent's status, if it answered lately: one lost poll does not unsay it. */
    public Optional<AgentStatus> recent(HostId host) {
        return Optional.ofNullable(recent.get(host)).map(Answered::status);
    }

    /** Whether the host lists the VM itself, by a recent answer. */
    public boolean isListed(HostId host, VmId vm) {
        return listed.computeIfAbsent(
                        host,
                        of -> recent(of)
                                .map(status -> status.own().vms().stream()
                                        .map(StatusMessage.Vm::vm)
                                        .collect(Collectors.toSet()))
                                .orElse(Set.of()))
                .contains(vm);
    }

    /** The storage round of the slowest host that answers. */
    public StorageRound storageRound() {
        return recent.keySet().stream()
                .map(host -> track(host).storage())
                .max(Comparator.comparingLong(StorageRound::ms))
                .orElse(StorageRound.UNMEASURED);
    }

    public boolean isStorageSlow(HostId host) {
        return track(host).storage().isSlow();
    }

    /** Whether the agent's heartbeats currently reach a storage majority, where it also reads every other host's. */
    public boolean readsStorage(AgentStatus status) {
        return readsStorage(status, SLOW_ROUNDS);
    }

    private boolean readsStorage(AgentStatus status, int rounds) {
        Long ageMs = status.lease().storageRenewalAgeMs();
        StatusMessage.Terms terms = status.terms();
        return StorageRound.majorityMs(status).isPresent()
                && ageMs != null
                && terms != null
                && ageMs
                        <= terms.suspectMs()
                                + rounds * track(status.host()).storage().ms();
    }

    /** Whether agents answer, and none of them reaches a storage majority. */
    public boolean isStorageStalled() {
        List<AgentStatus> all = recent.values().stream().map(Answered::status).toList();
        // A slow storage is given longer than it takes the first agent to raise its alert.
        boolean isLost = all.stream().anyMatch(status -> !status.hasStorageMajority());
        return hasAgents() && all.stream().noneMatch(status -> readsStorage(status, isLost ? 0 : SLOW_ROUNDS));
    }

    /** Whether the host's agent answers from another boot than the record shows, because it has yet to join. */
    public boolean hasRebooted(HostId host) {
        return record().flatMap(known -> known.host(host))
                .map(RecordMessage.RecordHost::bootId)
                .flatMap(recorded -> recent(host).filter(own -> !recorded.equals(own.bootId())))
                .isPresent();
    }

    /** Whether an agent that answers has an operator's order to disable Quorumfence. */
    public boolean isDisabled() {
        return recent.values().stream().anyMatch(answer -> answer.status().isDisabled());
    }

    /** Whether no agent that has answered lately would fence a host by itself. */
    public boolean isInShadowMode() {
        return recent.values().stream().allMatch(answer -> answer.status().isInShadowMode());
    }

    /** How far the present storage latency extends the deadline of a pending request. */
    public long extraWaitNs(Awaited awaited) {
        return awaited.recordChanges() * storageRound().recordChangeMs() * NS_PER_MS;
    }

    /** Whether any agent has answered lately. */
    public boolean hasAgents() {
        return !recent.isEmpty();
    }

    /** Whether the host's agent has answered this process at any time. */
    public boolean hasHeard(HostId host) {
        return track(host).lastAnswer() != null;
    }

    /** Agents whose newest answer cannot be used, with what is wrong. */
    public Map<HostId, Unreadable> unreadable() {
        Map<HostId, Unreadable> found = new LinkedHashMap<>();
        state.agents().forEach((host, track) -> {
            if (track.latest() instanceof Unreadable bad) {
                found.put(host, bad);
            }
        });
        return found;
    }

    /** Why the newest poll of the host got no status. */
    public String silence(HostId host) {
        AgentReport latest = track(host).latest();
        if (latest instanceof AgentReport.Silent silent) {
            return silent.why();
        }
        if (latest instanceof Unreadable) {
            return "its agent's answer cannot be read";
        }
        return latest == null ? "its agent is not configured here" : "its next answer is late";
    }

    /** What the other agents saw of a host, with the poll that brought it. */
    public List<ObserverView> viewsOf(HostId host) {
        return views.computeIfAbsent(host, this::collectViews);
    }

    private List<ObserverView> collectViews(HostId host) {
        List<ObserverView> found = new ArrayList<>();
        recent.forEach((observer, answer) -> {
            if (!observer.equals(host)) {
                answer.status().viewOf(host).ifPresent(view -> found.add(new ObserverView(observer, view, answer)));
            }
        });
        return List.copyOf(found);
    }

    public AgentTrack track(HostId host) {
        return state.agents().getOrDefault(host, AgentTrack.UNTRIED);
    }

    /** One observer's view of one host. */
    public record ObserverView(HostId observer, HostView view, Answered answer) {

        /** Earliest moment at which something of this age can have been seen, on the coordinator's clock. */
        public long notBeforeNs(long ageMs) {
            return answer.startedNs() - ageMs * NS_PER_MS;
        }

        /** Latest moment at which the observer can have seen anything of the host; empty when it never has. */
        public OptionalLong lastSeenNs() {
            Long storage = view.storageAgeMs();
            Long network = view.networkAgeMs();
            if (storage == null && network == null) {
                return OptionalLong.empty();
            }
            long ageMs =
                    Math.min(storage == null ? Long.MAX_VALUE : storage, network == null ? Long.MAX_VALUE : network);
            return OptionalLong.of(answer.endedNs() - ageMs * NS_PER_MS);
        }

        public boolean isWorking() {
            return view.work() != null && view.work().isActive();
        }
    }

    /**
     * A fit host that has a storage majority, if this host has lost its own. An outage that all hosts share is held
     * against none of them.
     */
    public Optional<HostId> writerInsteadOf(HostId host) {
        return recent(host)
                .filter(status -> !status.hasStorageMajority())
                .flatMap(lacking -> hosts().stream()
                        .flatMap(other -> recent(other).stream())
                        .filter(status -> status.isFit() && status.hasStorageMajority())
                        .map(AgentStatus::host)
                        .findFirst());
    }

    /** Whom to ask for the end of a permit. Any host can end one that is not redeemed. */
    public HostId enderOf(PermitView permit) {
        return writerInsteadOf(permit.destination())
                .filter(any -> permit.stage() == PermitStage.GRANTED)
                .orElse(permit.destination());
    }
}
