package io.quorumfence.coordinator.core;

import io.quorumfence.coordinator.core.CellView.Sight;
import io.quorumfence.coordinator.core.Finding.No;
import io.quorumfence.coordinator.core.Finding.NotYet;
import io.quorumfence.coordinator.core.status.HostTerms;
import io.quorumfence.coordinator.core.status.HostView;
import io.quorumfence.coordinator.core.status.RecordView;
import io.quorumfence.coordinator.core.status.RecordView.ClaimView;
import io.quorumfence.coordinator.core.status.RecordView.RecordHost;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.quorum.Quorum;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The last host's agent does not answer and nothing is proven. Its silence alone proves nothing: either a witness
 * sees the host, or a suspicion or claim is under way and a rung exists, or the answer is no.
 */
final class SilentHost {
    private static final long NS_PER_MS = 1_000_000;
    /** Above any margin a host may publish, for waiting only. */
    private static final long FLIGHT_MS = 15_000;

    private final GatePolicy policy;

    SilentHost(GatePolicy policy) {
        this.policy = policy;
    }

    Finding judge(StartRequest request, CellView view, RecordView record) {
        HostId host = request.question().lastHost();
        List<Sight> sights = view.sightsOf(host);
        long suspectMs = Signs.suspectMs(host, view, sights);
        List<Evidence> alive = Signs.seenSince(request.askedNs() + suspectMs * NS_PER_MS / 2, host, sights, view);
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
        boolean suspected = claim.isPresent()
                || sights.stream().anyMatch(sight -> sight.view().suspected() || sight.isWorking());
        if (!suspected) {
            return awaitSuspicion(request, view, sights, suspectMs);
        }
        if (claim.isEmpty() && stormGuardShut(sights)) {
            return new No(
                    Reason.STORM_GUARD,
                    "the storm guard holds back the fencing of host " + host,
                    Signs.lastSeen(host, view));
        }
        return awaitProof(request, view, sights, claim);
    }

    private Finding awaitSuspicion(StartRequest request, CellView view, List<Sight> sights, long suspectMs) {
        HostId host = request.question().lastHost();
        long fromNs = sights.stream()
                .map(Sight::lastSeenNs)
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

    private Finding awaitProof(StartRequest request, CellView view, List<Sight> sights, Optional<ClaimView> claim) {
        HostId host = request.question().lastHost();
        List<Evidence> evidence = new ArrayList<>(workOf(host, sights));
        evidence.addAll(Signs.lastSeen(host, view));
        String doing = claim.map(open -> open.claimer() + " is fencing it under claim " + open.token())
                .orElse("it is suspected");
        Optional<Sight> timed = sights.stream()
                .filter(sight -> sight.view().timeRung().possible())
                .findFirst();
        boolean stillAlive = sights.stream().anyMatch(SilentHost::saysStillAlive);
        if (timed.isPresent()) {
            long opensInMs = opensInMs(sights);
            String when = opensInMs > 0
                    ? "its watchdog deadline is in " + opensInMs + " ms"
                    : missingVotes(host, view).orElse("the proof is being recorded");
            return new NotYet(
                    Awaited.PROOF,
                    "host " + host + " is silent; " + doing + "; "
                            + suspension(host, view).orElse(when),
                    proofDeadline(request, view, sights, opensInMs),
                    evidence);
        }
        String terms = termsSay(host, sights);
        if (stillAlive) {
            return new No(Reason.STILL_ALIVE, "SSH fencing found a VM still running on host " + host, evidence);
        }
        Optional<String> tried =
                sights.stream().flatMap(sight -> sshVerdict(sight).stream()).findFirst();
        if (tried.isPresent() || sights.stream().noneMatch(SilentHost::mayProveBySsh)) {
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
                        .orElse(view.nowNs() + leaseLeftNs(view, sights) + policy.sshNs()),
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
    private static long leaseLeftNs(CellView view, List<Sight> sights) {
        long leftNs = 0;
        for (Sight sight : sights) {
            HostTerms terms = sight.view().terms();
            if (terms != null) {
                leftNs = Math.max(
                        leftNs, sight.lastSeenNs().orElse(view.nowNs()) + terms.selfMs() * NS_PER_MS - view.nowNs());
            }
        }
        return leftNs;
    }

    /** Once the rung is open, or while nobody says when it opens, the deadline stays where it was: it must come. */
    private long proofDeadline(StartRequest request, CellView view, List<Sight> sights, long opensInMs) {
        OptionalLong kept = request.notes().deadlineOf(Awaited.PROOF);
        long openNs = view.nowNs() + opensInMs * NS_PER_MS + policy.proofSlackNs();
        if (opensInMs > 0) {
            return Math.max(openNs, kept.orElse(openNs));
        }
        boolean isOpen =
                sights.stream().anyMatch(sight -> sight.view().timeRung().opensInMs() != null);
        return kept.orElse(isOpen ? openNs : openNs + longestTakeoverMs(sights) * NS_PER_MS);
    }

    /** Only a bound for waiting: about the takeover time of the terms that were seen, and never a proof. */
    private static long longestTakeoverMs(List<Sight> sights) {
        return sights.stream()
                .map(sight -> sight.view().terms())
                .filter(Objects::nonNull)
                .mapToLong(terms -> terms.selfMs() + terms.actMs() + 2 * terms.watchdogMs() + FLIGHT_MS)
                .reduce(FLIGHT_MS, Math::max);
    }

    private static long opensInMs(List<Sight> sights) {
        return sights.stream()
                .map(sight -> sight.view().timeRung())
                .filter(HostView.RungView::possible)
                .map(HostView.RungView::opensInMs)
                .filter(Objects::nonNull)
                .mapToLong(Long::longValue)
                .reduce(0, Math::max);
    }

    private static String termsSay(HostId host, List<Sight> sights) {
        return sights.stream()
                .map(sight ->
                        "it cannot fence itself: " + sight.view().timeRung().reason())
                .findFirst()
                .orElse("no agent has seen a heartbeat of host " + host);
    }

    /** An agent that does not say so is taken at its deeds: while it works on the host, ssh may still answer. */
    private static boolean mayProveBySsh(Sight sight) {
        Boolean hasSsh = sight.view().hasSsh();
        return hasSsh == null ? sight.isWorking() : hasSsh;
    }

    private static Optional<String> sshVerdict(Sight sight) {
        HostView.Work work = sight.view().work();
        return work == null ? Optional.empty() : Optional.ofNullable(work.ssh());
    }

    private static boolean saysStillAlive(Sight sight) {
        HostView.Work work = sight.view().work();
        return work != null && work.saysStillAlive();
    }

    private static Optional<ClaimView> openClaim(HostId host, RecordView record) {
        long newest = record.host(host).map(RecordHost::counter).orElse(0L);
        return record.openClaims(host).stream()
                .filter(claim -> claim.counter() >= newest)
                .findFirst();
    }

    static boolean stormGuardShut(List<Sight> sights) {
        String code = Reason.STORM_GUARD.code();
        return sights.stream().anyMatch(sight -> sight.view().lastRefusal().startsWith(code));
    }

    private static List<Evidence> workOf(HostId host, List<Sight> sights) {
        return sights.stream()
                .filter(Sight::isWorking)
                .map(sight -> {
                    HostView.Work work = Objects.requireNonNull(sight.view().work());
                    return Evidence.of(
                            sight.observer().value(),
                            host,
                            "is fencing it, stage " + work.stage()
                                    + (work.detail().isEmpty() ? "" : ", " + work.detail()));
                })
                .toList();
    }
}
