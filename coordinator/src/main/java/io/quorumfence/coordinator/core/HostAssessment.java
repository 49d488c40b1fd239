package io.quorumfence.coordinator.core;

import io.quorumfence.coordinator.core.CellView.Sight;
import io.quorumfence.coordinator.core.status.AgentPhase;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.HostTerms;
import io.quorumfence.coordinator.core.status.HostView;
import io.quorumfence.coordinator.core.status.RecordView;
import io.quorumfence.coordinator.core.status.RecordView.ClaimView;
import io.quorumfence.coordinator.view.HostState;
import io.quorumfence.coordinator.view.SelfFencing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Rung;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.message.AlertCode;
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
        List<Sight> sights,
        List<HostId> suspectedBy,
        Optional<ClaimView> claim,
        Optional<ClaimView> proof,
        boolean isLeaving,
        boolean hasEnded) {

    private static final Set<String> ENDING_METHODS = Set.of(Rung.TIME.code(), Rung.PILL.code(), Rung.OPERATOR.code());

    static HostAssessment of(HostId host, CellView view) {
        Optional<RecordView> record = view.record();
        // An agent that has not read the record takes each peer for one that has never joined.
        List<Sight> sights = view.sightsOf(host).stream()
                .filter(sight -> sight.answer().status().record() != null)
                .toList();
        Optional<ClaimView> proof = record.flatMap(known -> known.provenOnNewestLife(host));
        boolean isGone = record.flatMap(known -> known.host(host))
                .filter(RecordView.RecordHost::gone)
                .isPresent();
        HostAssessment facts = new HostAssessment(
                host,
                HostState.UP,
                view.answering(host).isPresent(),
                view.recent(host),
                sights,
                sights.stream()
                        .filter(sight -> sight.view().suspected())
                        .map(Sight::observer)
                        .toList(),
                record.flatMap(known -> known.openClaims(host).stream().findFirst()),
                proof,
                record.filter(known -> known.removed().contains(host)).isPresent(),
                // Follows io.quorumfence.record.EndedLives.
                isGone
                        || proof.filter(claim -> host.equals(claim.claimer())
                                        || ENDING_METHODS.contains(String.valueOf(claim.rung())))
                                .isPresent());
        return facts.in(record.flatMap(known -> facts.byRecord(known, isGone)).orElseGet(facts::byReports));
    }

    private Optional<HostState> byRecord(RecordView record, boolean isGone) {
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
        if (!answers && sights.stream().anyMatch(this::saysAgentIsAway)) {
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

    private boolean saysAgentIsAway(Sight sight) {
        return sight.answer().status().alerts().stream()
                .anyMatch(alert -> AlertCode.AGENT_AWAY.is(alert.code()) && host.equals(alert.host()));
    }

    private HostAssessment in(HostState found) {
        return new HostAssessment(host, found, answers, own, sights, suspectedBy, claim, proof, isLeaving, hasEnded);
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
                && !sights.isEmpty()
                && sights.stream()
                        .map(Sight::view)
                        .allMatch(seen -> Stream.of(seen.networkAgeMs(), seen.storageAgeMs())
                                .allMatch(ms ->
                                        ms == null || (seen.suspectAfterMs() != null && ms > seen.suspectAfterMs())));
    }

    /** What a peer that cannot fence it yet has learnt from its fence device. */
    public Optional<String> powerReport() {
        return sights.stream()
                .flatMap(sight -> Stream.ofNullable(sight.view().work()))
                .filter(work -> !work.isActive() && !work.detail().isEmpty())
                .map(HostView.Work::detail)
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
                        && sights.stream().anyMatch(sight -> sight.view().phase() == AgentPhase.JOINED);
    }

    /** Any agent may have to ask for that vote, so each must know of it. */
    boolean votesByStandIn() {
        return state == HostState.AGENT_AWAY
                && sights.stream().allMatch(sight -> sight.view().standInVotes());
    }

    public SelfFencing selfFencing() {
        if (sights.isEmpty()) {
            return SelfFencing.UNKNOWN;
        }
        boolean isEmpty = own.filter(
                        status -> status.own().complete() && status.own().vms().isEmpty())
                .isPresent();
        if (sights.stream().anyMatch(sight -> sight.view().timeRung().possible())) {
            return SelfFencing.READY;
        }
        return isEmpty
                        && sights.stream()
                                .allMatch(sight -> lacksOnlyArming(sight.view().terms()))
                ? SelfFencing.IDLE
                : SelfFencing.UNAVAILABLE;
    }

    private static boolean lacksOnlyArming(@Nullable HostTerms terms) {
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
        return sights.stream()
                .flatMapToLong(sight -> sight.lastSeenNs().stream())
                .max();
    }
}
