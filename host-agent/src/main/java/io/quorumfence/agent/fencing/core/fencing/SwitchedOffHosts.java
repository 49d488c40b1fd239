package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PowerAction;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.EffectObservation.PowerAnswered;
import io.quorumfence.record.CellRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The hosts that this agent has switched off. With {@code power.switchOn}, it switches each on again once, after the
 * proof. No proof depends on it, because any host may get its power back at any time.
 */
final class SwitchedOffHosts {
    /** After that, somebody may be at work on the machine. */
    private static final long LATEST_NS = 120_000 * Timing.MILLI;

    private static final long AGAIN_NS = 1_000 * Timing.MILLI;
    private static final String CONFIRMED = "an operator has confirmed it dead";

    /** @param nextNs no call begins before */
    private record Cut(Incarnation incarnation, FenceToken token, long offNs, long nextNs) {
        Cut notBefore(long atNs) {
            return new Cut(incarnation, token, offNs, atNs);
        }
    }

    private final FencingContext s;
    private final Confirmations confirmations;
    private final Map<HostId, Cut> cuts = new TreeMap<>();
    /** The calls that are under way, by their number. */
    private final Map<Long, HostId> calls = new HashMap<>();

    SwitchedOffHosts(FencingContext s, Confirmations confirmations) {
        this.s = s;
        this.confirmations = confirmations;
    }

    /** This host sends an off to a suspect that had power. */
    void offSent(FenceWork work, long nowNs) {
        if (s.config.ladder().of(work.suspect).switchOn() && !wasShuttingDown(work)) {
            cuts.put(work.suspect, new Cut(work.incarnation, work.requireToken(), nowNs, nowNs));
        }
    }

    void forget(HostId host) {
        cuts.remove(host);
    }

    /** The proof may come under a later claim, or from a peer. */
    void progress(long nowNs, Out out) {
        if (cuts.isEmpty()) {
            return;
        }
        CellRecord record = s.record().orElseThrow();
        Map.copyOf(cuts).keySet().stream().sorted().forEach(host -> advance(host, record, nowNs, out));
    }

    private void advance(HostId host, CellRecord record, long nowNs, Out out) {
        Cut cut = cuts.get(host);
        if (cut == null || calls.containsValue(host) || nowNs < cut.nextNs()) {
            return;
        }
        // While any claim is open, an off may still land.
        Optional<Claim> proven = record.standingClaimOn(host, cut.incarnation())
                .filter(claim -> claim.isProven() && !record.isBarred(host));
        if (nowNs - cut.offNs() > LATEST_NS || hasRebooted(host, cut, record)) {
            forget(host);
        } else if (confirmations.has(host)) {
            leaveOff(host, CONFIRMED, out);
        } else if (proven.isPresent()) {
            reasonToStayOff(proven.get(), record, nowNs)
                    .ifPresentOrElse(why -> leaveOff(host, why, out), () -> switchOn(host, cut, nowNs, out));
        }
    }

    private void leaveOff(HostId host, String why, Out out) {
        forget(host);
        out.event(new JournalEvent.HostLeftOff(host, why));
    }

    private static boolean hasRebooted(HostId host, Cut cut, CellRecord record) {
        return record.host(host)
                .filter(entry -> entry.incarnation().isRebornFrom(cut.incarnation()))
                .isPresent();
    }

    private Optional<String> reasonToStayOff(Claim proven, CellRecord record, long nowNs) {
        HostId host = proven.suspect();
        if (record.retired().contains(host)) {
            return Optional.of("it is being removed from the cell");
        }
        if (isProvenBy(proven, List.of(FencingMethod.OPERATOR))) {
            return Optional.of(CONFIRMED);
        }
        Set<FenceToken> aged = s.replica.aged(nowNs);
        boolean again = record.claims().stream()
                .filter(claim -> claim.suspect().equals(host) && !aged.contains(claim.token()))
                .anyMatch(claim -> proven.incarnation().isRebornFrom(claim.incarnation())
                        && isProvenBy(claim, List.of(FencingMethod.POWER, FencingMethod.TIME)));
        return again ? Optional.of("it was already fenced within storm.window") : Optional.empty();
    }

    private static boolean isProvenBy(Claim claim, List<FencingMethod> methods) {
        return claim.proof().filter(proof -> methods.contains(proof.rung())).isPresent();
    }

    /** A host that shuts down ends its lease without VMs. One that obeyed a fence claim says so. */
    private boolean wasShuttingDown(FenceWork work) {
        return s.workers
                .newestBeat(work.suspect)
                .filter(beat -> beat.incarnation().equals(work.incarnation) && beat.phase() == HostPhase.LATCHED)
                .filter(beat -> beat.vms().vms().isEmpty() && beat.obeyed().isEmpty())
                .isPresent();
    }

    /** Nothing waits for this call, so it gets more time than an off. */
    private void switchOn(HostId host, Cut cut, long nowNs, Out out) {
        long number = s.nextId();
        calls.put(number, host);
        long deadlineNs = nowNs + 4 * s.config.ladder().powerTimeout().toNanos();
        out.command(new LocalCommand.RunPower(number, 1, host, cut.token(), PowerAction.ON, deadlineNs, deadlineNs));
    }

    /** Only a call that reached no device is repeated. */
    void answered(PowerAnswered done, long nowNs, Out out) {
        HostId host = calls.remove(done.work());
        Cut cut = host == null ? null : cuts.get(host);
        if (host == null || cut == null) {
            return;
        }
        if (done.answer() == PowerAnswer.NOT_STARTED) {
            cuts.put(host, cut.notBefore(nowNs + AGAIN_NS));
        } else {
            forget(host);
            out.event(new JournalEvent.HostSwitchedOn(host, done.answer() == PowerAnswer.ACCEPTED, done.evidence()));
        }
    }
}
