package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostId;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Step 5: promises from a blocking set, so that the suspect cannot renew by network either. */
final class PromiseCollecting {
    static final long AGAIN_NS = 400 * Timing.MILLI;

    private PromiseCollecting() {}

    static void start(FencingState s, FenceWork work, long nowNs, Out out) {
        work.enter(FenceWork.Stage.PROMISING, nowNs);
        Claim claim = s.record().orElseThrow().claim(work.requireToken()).orElseThrow();
        s.witness.bindSelf(claim, work.claimVersion, out);
        due(s, work, nowNs, out);
    }

    static void due(FencingState s, FenceWork work, long nowNs, Out out) {
        CellRecord record = s.record().orElseThrow();
        if (TimeProof.mayBeBlocked(s, work, record) && isAgreed(s, work, record)) {
            work.enter(FenceWork.Stage.RAISING, nowNs);
            return;
        }
        ask(s, work, nowNs, out);
        // Hosts that fell together are proven by who knows that they have no power, and that may be another one.
        boolean late = nowNs - work.sinceNs >= s.timing.suspectNs();
        if (late && s.config.ladder().of(work.suspect).powered() && !PowerRung.mayGoOn(s, work)) {
            PowerRung.leaveToOthers(s, work, nowNs, out);
        }
    }

    /** Those that have ended promise nothing of their own: some that live have to be silent about the suspect, too. */
    private static boolean isAgreed(FencingState s, FenceWork work, CellRecord record) {
        Set<HostId> living = OperatorWord.witnesses(s, work.suspect, record);
        Set<HostId> agreed = new HashSet<>(work.promises.keySet());
        agreed.add(s.self());
        agreed.remove(work.suspect);
        return Quorum.blocks(living, agreed, work.suspect);
    }

    /** Also asks on while climbing: a promise that came later may complete an epoch's blocking set. */
    static void ask(FencingState s, FenceWork work, long nowNs, Out out) {
        CellRecord record = s.record().orElseThrow();
        for (HostId peer : s.peers.hosts()) {
            boolean other = !peer.equals(work.suspect) && !record.gone().contains(peer);
            boolean due = nowNs - work.askedNs.getOrDefault(peer, Timing.NEVER) >= AGAIN_NS;
            if (other && due && !work.promises.containsKey(peer)) {
                record.claim(work.requireToken()).ifPresent(claim -> {
                    work.askedNs.put(peer, nowNs);
                    out.command(new PeerCommand.AskPromise(
                            peer, work.id, claim, work.claimVersion, unseen(s, record, peer, nowNs)));
                });
            }
        }
    }

    /** A peer on silent or slow storages cannot read the claim in time, so it gets the record (decision 0200). */
    private static Optional<CellRecord> unseen(FencingState s, CellRecord record, HostId peer, long nowNs) {
        return record.host(peer)
                .filter(entry -> s.detector.storageAge(peer, entry.incarnation(), nowNs) >= s.detector.suspectNs(peer)
                        || s.lanes.slowRoundNs() > 0)
                .map(silent -> record);
    }

    static void given(FencingState s, PeerObservation.PromiseGiven given, long nowNs, Out out) {
        Declaration.byId(s, given.work()).ifPresent(work -> {
            if (work.token == null) {
                return;
            }
            switch (given.answer().kind()) {
                case SEEN -> {
                    OperatorWord.drop(
                            s, work.suspect, CellRefusal.HOST_SEEN.code(), "host " + given.peer() + " sees it", out);
                    if (work.stage.ordinal() <= FenceWork.Stage.RAISING.ordinal()) {
                        Withdrawal.seen(s, work, "host " + given.peer() + " sees it", nowNs, out);
                    }
                }
                case REFUSED -> work.detail = "host " + given.peer() + " refused to stop renewing its lease";
                case PROMISED -> {
                    long age = given.answer().ageNs();
                    work.promises.put(
                            given.peer(),
                            new HeldPromise(
                                    nowNs - age,
                                    given.answer().terms(),
                                    given.answer().epoch()));
                    out.event(new JournalEvent.PromiseReceived(work.requireToken(), given.peer(), age));
                    if (work.stage == FenceWork.Stage.PROMISING) {
                        due(s, work, nowNs, out);
                    }
                }
            }
        });
    }
}
