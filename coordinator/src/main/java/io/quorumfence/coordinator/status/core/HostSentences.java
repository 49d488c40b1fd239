package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.Awaited;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.cell.core.HostView;
import io.quorumfence.coordinator.cell.core.Remedies;
import io.quorumfence.coordinator.gate.core.SilentHost;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.SelfFencing;
import io.quorumfence.model.BlocklistProof;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.wire.api.RecordMessage.ClaimView;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A host's state in an operator's words. They hold no age, so they change only when the host does. */
public final class HostSentences {
    /** More than any published margin, and than the votes and the record take. */
    private static final long OVERDUE_MS = 20_000;

    private HostSentences() {}

    public static String text(HostAssessment host, CellView view) {
        HostId id = host.host();
        return switch (host.state()) {
            case UP -> id + " is up.";
            case JOINING -> id + " is joining the cell and takes no VMs yet.";
            case AWAITING_RELEASE -> id + " is back after fencing, and takes no VMs until it is released.";
            case AGENT_AWAY ->
                "The agent of " + id + " is not running. The host is alive, but its VMs are not watched.";
            case UNREACHABLE ->
                host.isUnheard()
                        ? id + " is silent on every network"
                                + host.powerReport()
                                        .map(said -> ", and " + said)
                                        .orElse("") + "."
                        : "The agent of " + id + " does not answer the coordinator (" + view.silence(id) + ")."
                                + (host.views().isEmpty() ? "" : " No other host reports it as failed.");
            case CUT_OFF ->
                id + " answers the coordinator, but its heartbeats do not reach " + Phrases.some(host.suspectedBy())
                        + ".";
            case LEASE_LOST -> id + " has lost its lease, and takes no VMs until it has one again.";
            case SUSPECTED -> id + " has stopped sending heartbeats on every storage and network.";
            case FENCING ->
                id + " is being fenced"
                        + host.claim()
                                .map(ClaimView::claimer)
                                .map(by -> " by " + by)
                                .orElse("") + ".";
            case FENCED -> host.proof().map(HostSentences::fenced).orElse(id + " is fenced.");
            case SHUT_DOWN -> id + " was shut down in order.";
            case EXPECTED -> id + " was added to the cell and has not joined yet.";
            case LEAVING -> id + " is up, and leaves the cell once it has no VM.";
            case REMOVED -> id + " was removed from the cell.";
        };
    }

    /** Empty if there is nothing to do. */
    static String nextStep(HostAssessment host, Optional<IncidentCause> cause, CellView view) {
        return cause.filter(any -> host.state() == HostState.FENCED || host.state() == HostState.LEASE_LOST)
                .flatMap(known -> known.advice(host.host().value()))
                .orElseGet(() -> nextStep(host, view));
    }

    private static String nextStep(HostAssessment host, CellView view) {
        boolean isMissed = host.state() == HostState.SUSPECTED || host.isUnheard();
        if (isMissed && view.isDisabled()) {
            return "No host fences it while Quorumfence is disabled. Boot it, or make sure that it is powered off and"
                    + " run qf host confirm-dead " + host.host() + " --why TEXT. qf vm start then starts its VMs.";
        }
        if (isMissed && view.isInShadowMode()) {
            return "No host fences it in shadow mode. Boot it, or recover its VMs as you did without Quorumfence.";
        }
        if (isMissed && view.hold().remainingMs(host.host()).isPresent()) {
            return "Restore its network, and do not start its VMs by hand. If it is powered off, qf host confirm-dead "
                    + host.host() + " --why TEXT ends the wait.";
        }
        return isProofOverdue(host, view)
                ? "Its peers cannot prove it gone by waiting. Boot it, or make sure that it is powered off and run"
                        + " qf host confirm-dead " + host.host() + " --why TEXT."
                : nextStep(host);
    }

    /** As when too few hosts can vote, or the silent ones could still renew each other's leases. */
    private static boolean isProofOverdue(HostAssessment host, CellView view) {
        long slackMs = OVERDUE_MS + TimeUnit.NANOSECONDS.toMillis(view.extraWaitNs(Awaited.PROOF));
        List<HostView> seen = host.views().stream()
                .filter(observed -> view.readsStorage(observed.answer().status()))
                .map(CellView.ObserverView::view)
                .toList();
        return (host.state() == HostState.SUSPECTED || host.state() == HostState.FENCING)
                && host.selfFencing() == SelfFencing.READY
                && !SilentHost.stormGuardShut(host.views())
                && !seen.isEmpty()
                && seen.stream().allMatch(one -> isSilentPastDeadline(one, slackMs));
    }

    private static boolean isSilentPastDeadline(HostView seen, long slackMs) {
        StatusMessage.Terms terms = seen.terms();
        Long ageMs = seen.storageAgeMs();
        return terms != null
                && ageMs != null
                && Objects.requireNonNullElse(seen.timeRung().opensInMs(), 0L) == 0
                && ageMs > terms.selfMs() + terms.actMs() + 2 * terms.watchdogMs() + slackMs;
    }

    /** The next step without a hold. */
    public static String nextStep(HostAssessment host) {
        HostId id = host.host();
        return switch (host.state()) {
            case UP, JOINING, REMOVED -> "";
            case AWAITING_RELEASE -> Remedies.ofAlert(AlertCode.RELEASE_AWAITED.code(), id, List.of());
            case AGENT_AWAY -> Remedies.ofAlert(AlertCode.AGENT_AWAY.code(), id, List.of());
            case UNREACHABLE ->
                host.isUnheard()
                        ? "Do not start its VMs by hand. Its peers can fence it once they reach the quorum storages."
                        : "Check that its agent runs and that the coordinator reaches its HTTPS port.";
            case CUT_OFF, LEASE_LOST -> "Check its paths to the quorum storages and to the other hosts.";
            case SUSPECTED, FENCING -> whileUnfenced(host);
            case FENCED, SHUT_DOWN ->
                host.answers()
                                && host.own()
                                        .filter(own -> own.phase().isArriving())
                                        .isPresent()
                        ? "Its agent runs again. It rejoins by itself once it can use the quorum storages."
                        : "Boot " + id + " when it is ready. It rejoins by itself.";
            case EXPECTED -> "Start its agent.";
            case LEAVING -> "Move its VMs away with qf host drain " + id + ".";
        };
    }

    private static String whileUnfenced(HostAssessment host) {
        if (host.claim().isEmpty() && SilentHost.stormGuardShut(host.views())) {
            return StartRefusal.STORM_GUARD.sentence() + " "
                    + Remedies.filled(StartRefusal.STORM_GUARD.remedy(), host.host(), List.of());
        }
        return host.selfFencing() == SelfFencing.READY
                ? "Wait, and do not start its VMs by hand."
                : host.host() + " cannot fence itself. Unless SSH or power fencing succeeds, make sure that it is"
                        + " powered off, then run qf host confirm-dead " + host.host() + " --why TEXT.";
    }

    /** That the host of a proven claim is fenced, and how. */
    public static String fenced(ClaimView claim) {
        return claim.suspect() + " is fenced" + (claim.rung() == null ? "" : ": " + fencingMethod(claim)) + ".";
    }

    private static String fencingMethod(ClaimView claim) {
        if (BlocklistProof.isIn(claim.evidenceText())) {
            return "its lease has ended, and Ceph's blocklist rejects its writes";
        }
        String method = String.valueOf(claim.rung());
        boolean namesOperator = FencingMethod.OPERATOR.code().equals(method)
                && !claim.evidenceText().isEmpty();
        return fencingMethod(method) + (namesOperator ? " (" + claim.evidenceText() + ")" : "");
    }

    /** A fencing method's code in words. */
    public static String fencingMethod(String code) {
        return switch (code) {
            case "time" -> "its watchdog deadline passed";
            case "sibling-ssh" -> "a peer stopped its VMs over SSH";
            case "power" -> "its fence device reported it off";
            case "poison-pill" -> "it stopped its own VMs and confirmed that on storage";
            case "operator" -> "an operator confirmed that it is off";
            case "reborn" -> "it has rebooted";
            case "host-says" -> "its agent confirmed the stop";
            default -> "fencing method " + code;
        };
    }
}
