package io.quorumfence.coordinator.cell.core;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.quorumfence.coordinator.cell.core.AgentReport.Answered;
import io.quorumfence.coordinator.cell.core.CellView.ObserverView;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Estimates on which hosts {@code qf cell hold} suspends failover, and for how long, so that the status and the gate
 * can say why a silent host is not fenced. The agents decide when a host may be fenced.
 */
public final class CellHold {
    /** Ends that differ by less belong to one command. */
    private static final long SAME_END_MS = 10_000;

    private final CellView view;
    private final Map<HostId, Long> leftMs = new LinkedHashMap<>();

    CellHold(CellView view) {
        this.view = view;
        for (HostId host : hostsNeeded()) {
            long ms = estimateMs(view.assessment(host));
            if (ms > 0) {
                leftMs.put(host, ms);
            }
        }
    }

    /** The hosts that may run VMs, all of which must confirm a hold. */
    public List<HostId> hostsNeeded() {
        return view.assessments().stream()
                .filter(host -> host.belongs() && host.proof().isEmpty() && !host.hasEnded())
                .map(HostAssessment::host)
                .toList();
    }

    /** Until the last host's hold ends; empty if no host is on hold. */
    public Optional<Long> remainingMs() {
        return leftMs.values().stream().max(Long::compare);
    }

    /** How long nobody fences this host: it is on hold, or all peers that could fence it are. */
    public Optional<Long> remainingMs(HostId id) {
        HostAssessment host = view.assessment(id);
        if (leftMs.isEmpty()
                || !host.belongs()
                || host.claim().isPresent()
                || host.proof().isPresent()) {
            return Optional.empty();
        }
        long peersMs = host.views().stream()
                .mapToLong(seen -> leftMs.getOrDefault(seen.observer(), 0L))
                .min()
                .orElse(0);
        return Optional.of(Math.max(peersMs, leftMs.getOrDefault(id, 0L))).filter(ms -> ms > 0);
    }

    /** What an operator must know; empty if no host is on hold. */
    public Optional<String> text() {
        return remainingMs().map(ms -> {
            List<HostId> held = List.copyOf(leftMs.keySet());
            List<HostId> others = hostsNeeded().stream()
                    .filter(host -> !leftMs.containsKey(host))
                    .toList();
            String scope = others.isEmpty()
                    ? ": the cell is on hold."
                    : " for " + Phrases.some(held) + ". " + Phrases.some(others)
                            + Phrases.agreeing(others.size(), " is", " are") + " not on hold.";
            return Phrases.joined("Failover is suspended for another " + Phrases.roughly(ms) + scope, gaps(ms));
        });
    }

    /** Names the hosts whose VMs may not be protected for all of that time. */
    private String gaps(long longestMs) {
        List<HostId> unconfirmed = new ArrayList<>();
        List<HostId> shorter = new ArrayList<>();
        leftMs.forEach((host, ms) -> view.answering(host)
                .map(own -> own.lease().hold())
                .ifPresent(hold -> {
                    if (!hold.inForce()) {
                        unconfirmed.add(host);
                    } else if (ms < longestMs - SAME_END_MS) {
                        shorter.add(host);
                    }
                }));
        return Phrases.joined(
                unconfirmed.isEmpty() ? "" : "No majority has confirmed the hold of " + Phrases.some(unconfirmed) + ".",
                shorter.isEmpty() ? "" : "The hold ends sooner on " + Phrases.some(shorter) + ".");
    }

    private long estimateMs(HostAssessment host) {
        Optional<Answered> last =
                Optional.ofNullable(view.state().agents().get(host.host())).map(AgentTrack::lastAnswer);
        if (host.answers()) {
            return last.map(this::ownMs).orElse(0L);
        }
        // A host that only this coordinator cannot reach may have been released through another.
        long ownMs = last.filter(answer -> host.views().stream().noneMatch(seen -> isNewer(seen, answer)))
                .map(this::ownMs)
                .orElse(0L);
        return host.views().stream()
                .mapToLong(seen -> seenMs(seen, last.map(Answered::status)))
                .reduce(ownMs, Math::max);
    }

    private long ownMs(Answered answer) {
        StatusMessage.Hold hold = answer.status().lease().hold();
        return hold == null ? 0 : hold.remainingMs() - ageMs(answer);
    }

    private static boolean isNewer(ObserverView seen, Answered answer) {
        Long ageMs = seen.view().storageAgeMs();
        return ageMs != null && seen.notBeforeNs(ageMs) > answer.endedNs();
    }

    /** A heartbeat shows the rest of a hold as a long lease. The host's or the peer's report tells the two apart. */
    private long seenMs(ObserverView observed, Optional<AgentStatus> own) {
        StatusMessage.Terms seen = observed.view().terms();
        StatusMessage.Terms usual = own.orElse(observed.answer().status()).terms();
        Long ageMs = observed.view().storageAgeMs();
        boolean isHold = own.map(status -> status.lease().hold()).isPresent()
                || observed.answer().status().lease().hold() != null
                || observed.view().lastRefusal().startsWith(AlertCode.FAILOVER_SUSPENDED.code());
        return isHold && seen != null && usual != null && ageMs != null && seen.selfMs() > usual.selfMs()
                ? seen.selfMs() - ageMs - ageMs(observed.answer())
                : 0;
    }

    private long ageMs(Answered answer) {
        return NANOSECONDS.toMillis(view.nowNs() - answer.endedNs());
    }
}
