package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.Awaited;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.CellView.ObserverView;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.gate.core.Finding.No;
import io.quorumfence.coordinator.gate.core.Finding.NotYet;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.RecordMessage.ClaimView;
import io.quorumfence.wire.api.RecordMessage.RecordHost;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The last host's agent does not answer and nothing is proven. Its silence alone proves nothing: either a witness
 * sees the host, or a suspicion or claim is under way and a fencing method exists, or the answer is no.
 */
public final class SilentHost {
    private static final long NS_PER_MS = 1_000_000;
    /** Above any margin a host may publish, for waiting only. */
    private static final long FLIGHT_MS = 15_000;

    private final GatePolicy policy;

    SilentHost(GatePolicy policy) {
        this.policy = policy;
    }

    Finding judge(StartRequest request, CellView view, RecordMessage record) {
        HostId host = request.question().lastHost();
        List<ObserverView> views = view.viewsOf(host);
        long suspectMs = Signs.suspectMs(host, view, views);
        List<Evidence> alive = Signs.seenSince(request.askedNs() + suspectMs * NS_PER_MS / 2, host, views, view);
        if (!alive.isEmpty()) {
            Evidence first = alive.get(0);
            String text = "host " + host + "'s agent does not answer the coordinator, but host " + first.who() + " "
                    + first.saw() + " on " + first.plane() + " " + first.ageMs() + " ms ago";
            long untilNs = request.notes().deadlineOf(Awaited.AGENTS).orElse(view.nowNs() + policy.joinNs());
            // It may only be restarting: its VMs that had ended before are still absent when it answers again.
            return request.notes().wasAbsent() && view.nowNs() < untilNs
                    ? new NotYet(Awaited.AGENTS, text, untilNs, alive)
                    : new No(Reason.HOST_ALIVE, text, alive);
        }
        Optional<ClaimView> claim = openClaim(host, record);
        boolean suspected =
                claim.isPresent() || views.stream().anyMatch(seen -> seen.view().suspected() || seen.isWorking());
        if (!suspected) {
            return awaitSuspicion(request, view, views, suspectMs);
        }
        if (claim.isEmpty() && stormGuardShut(views)) {
            return new No(
                    Reason.STORM_GUARD,
                    "the storm guard holds back the fencing of host " + host,
                    Signs.lastSeen(host, view));
        }
        return awaitProof(request, view, views, claim);
    }

    private Finding awaitSuspicion(StartRequest request, CellView view, List<ObserverView> views, long suspectMs) {
        HostId host = request.question().lastHost();
        long fromNs = views.stream()
                .map(ObserverView::lastSeenNs)
                .filter(OptionalLong::isPresent)
                .mapToLong(OptionalLong::getAsLong)
                .reduce(request.askedNs(), Math::max);
        long deadlineNs = fromNs + 2 * suspectMs * NS_PER_MS + policy.suspicionSlackNs();
        return new NotYet(
                Awaited.SUSPICION,
                "host " + host + "'s agent does not answer (" + view.silence(host) + "), and no agent suspects it yet"
                        + suspension(host, view).map(text -> "; " + text).orElse(""),
                deadlineNs,
                Signs.lastSeen(host, view));
    }

    private Finding awaitProof(
            StartRequest request, CellView view, List<ObserverView> views, Optional<ClaimView> claim) {
        HostId host = request.question().lastHost();
        List<Evidence> evidence = new ArrayList<>(workOf(host, views));
        evidence.addAll(Signs.lastSeen(host, view));
        String doing = claim.map(open -> open.claimer() + " is fencing it under claim " + open.token())
                .orElse("it is suspected");
        Optional<ObserverView> timed =
                views.stream().filter(seen -> seen.view().timeRung().possible()).findFirst();
        boolean stillAlive = views.stream().anyMatch(SilentHost::saysStillAlive);
        if (timed.isPresent()) {
            long opensInMs = opensInMs(views);
            String when = opensInMs > 0
                    ? "its watchdog deadline is in " + opensInMs + " ms"
                    : missingVotes(host, view).orElse("the proof is being recorded");
            return new NotYet(
                    Awaited.PROOF,
                    "host " + host + " is silent; " + doing + "; "
                            + suspension(host, view).orElse(when),
                    proofDeadline(request, view, views, opensInMs),
                    evidence);
        }
        String terms = termsSay(host, views);
        if (stillAlive) {
            return new No(Reason.STILL_ALIVE, "SSH fencing found a VM still running on host " + host, evidence);
        }
        Optional<String> tried =
                views.stream().flatMap(seen -> sshVerdict(seen).stream()).findFirst();
        if (tried.isPresent() || views.stream().noneMatch(SilentHost::mayProveBySsh)) {
            String ssh =
                    tried.map(verdict -> "; SSH fencing ended with " + verdict).orElse("");
            return new No(Reason.NO_TIME_PROOF, "host " + host + " is silent, and " + terms + ssh, evidence);
        }
        return new NotYet(
                Awaited.PROOF,
                "host " + host + " is silent; " + doing + "; " + terms + "; "
                        + suspension(host, view).orElse("waiting for SSH fencing"),
                request.notes()
                        .deadlineOf(Awaited.PROOF)
                        .orElse(view.nowNs() + leaseLeftNs(view, views) + policy.sshNs()),
                evidence);
    }

    private static Optional<String> missingVotes(HostId host, CellView view) {
        List<HostAssessment> counted = view.assessments().stream()
                .filter(one -> one.belongs() && !one.hasEnded())
                .toList();
        List<HostId> absent = counted.stream()
                .filter(one -> !one.host().equals(host) && !one.canVote() && !one.votesByStandIn())
                .map(HostAssessment::host)
                .toList();
        return absent.isEmpty() || counted.size() - 1 - absent.size() >= Quorum.blocking(counted.size())
                ? Optional.empty()
                : Optional.of("the proof lacks the " + Phrases.agreeing(absent.size(), "vote", "votes") + " of "
                        + Phrases.some(absent));
    }

    private static Optional<String> suspension(HostId host, CellView view) {
        return view.hold()
                .remainingMs(host)
                .map(ms -> "a hold suspends its failover for another " + Phrases.roughly(ms));
    }

    /** By default the agents start SSH fencing only after the host's lease has run out. */
    private static long leaseLeftNs(CellView view, List<ObserverView> views) {
        long leftNs = 0;
        for (ObserverView seen : views) {
            StatusMessage.Terms terms = seen.view().terms();
            if (terms != null) {
                leftNs = Math.max(
                        leftNs, seen.lastSeenNs().orElse(view.nowNs()) + terms.selfMs() * NS_PER_MS - view.nowNs());
            }
        }
        return leftNs;
    }

    /**
     * Once the fencing method is open, or while nobody says when it opens, the deadline stays where it was: it must
     * come.
     */
    private long proofDeadline(StartRequest request, CellView view, List<ObserverView> views, long opensInMs) {
        OptionalLong kept = request.notes().deadlineOf(Awaited.PROOF);
        long openNs = view.nowNs() + opensInMs * NS_PER_MS + policy.proofSlackNs();
        if (opensInMs > 0) {
            return Math.max(openNs, kept.orElse(openNs));
        }
        boolean isOpen = views.stream().anyMatch(seen -> seen.view().timeRung().opensInMs() != null);
        return kept.orElse(isOpen ? openNs : openNs + longestTakeoverMs(views) * NS_PER_MS);
    }

    /** Only a bound for waiting: about the takeover time of the terms that were seen, and never a proof. */
    private static long longestTakeoverMs(List<ObserverView> views) {
        return views.stream()
                .map(seen -> seen.view().terms())
                .filter(Objects::nonNull)
                .mapToLong(terms -> terms.selfMs() + terms.actMs() + 2 * terms.watchdogMs() + FLIGHT_MS)
                .reduce(FLIGHT_MS, Math::max);
    }

    private static long opensInMs(List<ObserverView> views) {
        return views.stream()
                .map(seen -> seen.view().timeRung())
                .filter(StatusMessage.TimeMethod::possible)
                .map(StatusMessage.TimeMethod::opensInMs)
                .filter(Objects::nonNull)
                .mapToLong(Long::longValue)
                .reduce(0, Math::max);
    }

    private static String termsSay(HostId host, List<ObserverView> views) {
        return views.stream()
                .map(seen -> "it cannot fence itself: " + seen.view().timeRung().reason())
                .findFirst()
                .orElse("no agent has seen a heartbeat of host " + host);
    }

    /** An agent that does not say so is taken at its deeds: while it works on the host, ssh may still answer. */
    private static boolean mayProveBySsh(ObserverView seen) {
        Boolean hasSsh = seen.view().hasSsh();
        return hasSsh == null ? seen.isWorking() : hasSsh;
    }

    private static Optional<String> sshVerdict(ObserverView seen) {
        StatusMessage.Work work = seen.view().work();
        return work == null ? Optional.empty() : Optional.ofNullable(work.ssh());
    }

    private static boolean saysStillAlive(ObserverView seen) {
        StatusMessage.Work work = seen.view().work();
        return work != null && work.saysStillAlive();
    }

    private static Optional<ClaimView> openClaim(HostId host, RecordMessage record) {
        long newest = record.host(host).map(RecordHost::counter).orElse(0L);
        return record.openClaims(host).stream()
                .filter(claim -> claim.counter() >= newest)
                .findFirst();
    }

    public static boolean stormGuardShut(List<ObserverView> views) {
        String code = Reason.STORM_GUARD.code();
        return views.stream().anyMatch(seen -> seen.view().lastRefusal().startsWith(code));
    }

    private static List<Evidence> workOf(HostId host, List<ObserverView> views) {
        return views.stream()
                .filter(ObserverView::isWorking)
                .map(seen -> {
                    StatusMessage.Work work = Objects.requireNonNull(seen.view().work());
                    return Evidence.of(
                            seen.observer().value(),
                            host,
                            "is fencing it, stage " + Phrases.words(work.stage())
                                    + (work.detail().isEmpty() ? "" : ", " + work.detail()));
                })
                .toList();
    }
}
