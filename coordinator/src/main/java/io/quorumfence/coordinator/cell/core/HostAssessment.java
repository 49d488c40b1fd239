package io.quorumfence.coordinator.cell.core;

import io.quorumfence.coordinator.cell.core.CellView.ObserverView;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.SelfFencing;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.RecordMessage.ClaimView;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The one derivation of a host's state from the agents' reports and the cell record. The planner's health, the count
 * of voters, the cell's verdict, the events and everything that operators see are mapped from it.
 *
 * @param answers whether its agent answered the newest poll
 * @param own its agent's status, if it answered lately
 * @param suspectedBy the peers that see no heartbeat of it
 * @param claim an open fence claim on any of its incarnations
 * @param proof the claim that proves its newest incarnation fenced
 * @param isLeaving an operator has removed it, whether or not that is complete
 * @param hasEnded its newest incarnation is known never to vote again
 */
public record HostAssessment(
        HostId host,
        HostState state,
        boolean answers,
        Optional<AgentStatus> own,
        List<ObserverView> views,
        List<HostId> suspectedBy,
        Optional<ClaimView> claim,
        Optional<ClaimView> proof,
        boolean isLeaving,
        boolean hasEnded) {

    private static final Set<String> ENDING_METHODS =
            Set.of(FencingMethod.TIME.code(), FencingMethod.PILL.code(), FencingMethod.OPERATOR.code());

    static HostAssessment of(HostId host, CellView view) {
        Optional<RecordMessage> record = view.record();
        // An agent that has not read the record takes each peer for one that has never joined.
        List<ObserverView> views = view.viewsOf(host).stream()
                .filter(seen -> seen.answer().status().record() != null)
                .toList();
        Optional<ClaimView> proof = record.flatMap(known -> known.provenOnNewestIncarnation(host));
        boolean isGone = record.flatMap(known -> known.host(host))
                .filter(RecordMessage.RecordHost::gone)
                .isPresent();
        HostAssessment facts = new HostAssessment(
                host,
                HostState.UP,
                view.answering(host).isPresent(),
                view.recent(host),
                views,
                views.stream()
                        .filter(seen -> seen.view().suspected())
                        .map(ObserverView::observer)
                        .toList(),
                record.flatMap(known -> known.openClaims(host).stream().findFirst()),
                proof,
                record.filter(known -> known.removed().contains(host)).isPresent(),
                // Follows io.quorumfence.record.EndedIncarnations.
                isGone
                        || proof.filter(claim -> host.equals(claim.claimer())
                                        || ENDING_METHODS.contains(String.valueOf(claim.rung())))
                                .isPresent());
        return facts.in(record.flatMap(known -> facts.byRecord(known, isGone)).orElseGet(facts::byReports));
    }

    private Optional<HostState> byRecord(RecordMessage record, boolean isGone) {
        if (record.isOut(host)) {
            return Optional.of(HostState.REMOVED);
        }
        if (record.expected().contains(host)) {
            return Optional.of(HostState.EXPECTED);
        }
        if (isGone) {
            return Optional.of(HostState.FENCED);
        }
        return proof.map(proven -> host.equals(proven.claimer()) ? HostState.SHUT_DOWN : HostState.FENCED)
                .or(() -> claim.map(open -> HostState.FENCING));
    }

    private HostState byReports() {
        if (!suspectedBy.isEmpty()) {
            return answers ? HostState.CUT_OFF : HostState.SUSPECTED;
        }
        if (!answers && views.stream().anyMatch(this::saysAgentIsAway)) {
            return HostState.AGENT_AWAY;
        }
        if (own.isEmpty()) {
            return HostState.UNREACHABLE;
        }
        if (!own.get().isFit()) {
            return own.get().phase().isArriving() ? HostState.JOINING : HostState.LEASE_LOST;
        }
        return awaitsRelease() ? HostState.AWAITING_RELEASE : isLeaving ? HostState.LEAVING : HostState.UP;
    }

    private boolean saysAgentIsAway(ObserverView seen) {
        return seen.answer().status().alerts().stream()
                .anyMatch(alert -> AlertCode.AGENT_AWAY.is(alert.code()) && host.equals(alert.host()));
    }

    private HostAssessment in(HostState found) {
        return new HostAssessment(host, found, answers, own, views, suspectedBy, claim, proof, isLeaving, hasEnded);
    }

    /** Neither removed for good nor yet to come. */
    public boolean belongs() {
        return state != HostState.REMOVED && state != HostState.EXPECTED;
    }

    /** Whether neither this coordinator nor some peer gets a sign of it. */
    public boolean isSilent() {
        return !answers && !suspectedBy.isEmpty();
    }

    /** Whether this coordinator gets no answer, and no peer a heartbeat. Without storage, the peers suspect no host. */
    public boolean isUnheard() {
        return !answers
                && !views.isEmpty()
                && views.stream()
                        .map(ObserverView::view)
                        .allMatch(seen -> Stream.of(seen.networkAgeMs(), seen.storageAgeMs())
                                .allMatch(ms ->
                                        ms == null || (seen.suspectAfterMs() != null && ms > seen.suspectAfterMs())));
    }

    /** What a peer that cannot fence it yet has learnt from its fence device. */
    public Optional<String> powerReport() {
        return views.stream()
                .flatMap(seen -> Stream.ofNullable(seen.view().work()))
                .filter(work -> !work.isActive() && !work.detail().isEmpty())
                .map(StatusMessage.Work::detail)
                .findFirst();
    }

    /** Whether its agent said lately that it has joined and holds a lease. */
    public boolean isFit() {
        return own.filter(AgentStatus::isFit).isPresent();
    }

    /** A peer that does not see it does not keep VMs from it: the gate judges each destination again. */
    public boolean takesVms() {
        return isFit() && !awaitsRelease() && claim.isEmpty() && proof.isEmpty() && !isLeaving;
    }

    private boolean awaitsRelease() {
        return own.isPresent()
                && own.get().alerts().stream().anyMatch(alert -> AlertCode.RELEASE_AWAITED.is(alert.code()));
    }

    /** A host that only the coordinator cannot reach still votes. */
    public boolean canVote() {
        return own.isPresent()
                ? isFit()
                : !isSilent()
                        && !isUnheard()
                        && state != HostState.AGENT_AWAY
                        && views.stream().anyMatch(seen -> seen.view().phase() == AgentPhase.JOINED);
    }

    /** Any agent may have to ask for that vote, so each must know of it. */
    public boolean votesByStandIn() {
        return state == HostState.AGENT_AWAY
                && views.stream().allMatch(seen -> seen.view().standInVotes());
    }

    public SelfFencing selfFencing() {
        if (views.isEmpty()) {
            return SelfFencing.UNKNOWN;
        }
        boolean isEmpty = own.filter(
                        status -> status.own().complete() && status.own().vms().isEmpty())
                .isPresent();
        if (views.stream().anyMatch(seen -> seen.view().timeRung().possible())) {
            return SelfFencing.READY;
        }
        return isEmpty
                        && views.stream()
                                .allMatch(seen -> lacksOnlyArming(seen.view().terms()))
                ? SelfFencing.IDLE
                : SelfFencing.UNAVAILABLE;
    }

    private static boolean lacksOnlyArming(StatusMessage.@Nullable Terms terms) {
        return terms != null
                && !terms.armed()
                && terms.watchdogMs() > 0
                && !terms.watchdog().equals("none")
                && Stream.of(SelfFenceAction.values())
                        .anyMatch(action ->
                                action.isEnforceable() && action.word().equals(terms.action()));
    }

    /** The latest moment at which a peer saw it, on the coordinator's clock. */
    public OptionalLong lastSeenNs() {
        return views.stream().flatMapToLong(seen -> seen.lastSeenNs().stream()).max();
    }
}
