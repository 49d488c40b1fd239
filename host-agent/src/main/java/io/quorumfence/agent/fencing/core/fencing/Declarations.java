package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.storage.Sighting;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.model.Beat;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.record.CellRecord;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The declarations of this host, at most one for each suspect. It begins them, finds them and drops them. */
final class Declarations {
    private final FencingContext s;
    private final FencingState known;
    private final OrphanClaims orphans;

    private final Map<HostId, Declaration> bySuspect = new LinkedHashMap<>();
    /** In shadow mode, by suspect: the start of the last suspicion for which this host said that it would claim. */
    private final Map<HostId, @Nullable Long> shadowTold = new HashMap<>();
    /** By storage: the mailbox entry that was last written there. */
    private final Map<StorageId, MailEntry> mailed = new HashMap<>();

    Declarations(FencingContext s, FencingState known, OrphanClaims orphans) {
        this.s = s;
        this.known = known;
        this.orphans = orphans;
    }

    void progress(long nowNs, Out out) {
        for (HostId suspect : s.detector.suspects()) {
            if (!bySuspect.containsKey(suspect)) {
                maybeBegin(suspect, nowNs, out);
            }
        }
        if (s.workers.slowRoundNs() > 0) {
            known.devices.reportedOff().keySet().stream().sorted().forEach(host -> beginAhead(host, nowNs, out));
        }
        if (!bySuspect.isEmpty()) {
            bySuspect.values().forEach(declaration -> declaration.advance(nowNs, out));
            bySuspect.values().removeIf(Declaration::hasEnded);
        }
    }

    /** A host that is reported off is about to be claimed. The lock says who prepares a ballot for that meanwhile. */
    private void beginAhead(HostId host, long nowNs, Out out) {
        if (bySuspect.containsKey(host) || !s.detector.isNearlySuspected(host, nowNs)) {
            return;
        }
        CellRecord record = s.record().orElseThrow();
        Incarnation incarnation = record.host(host).orElseThrow().incarnation();
        if (known.devices.reportedOffLately(host, incarnation, nowNs)
                && record.standingClaimOn(host, incarnation).isEmpty()
                && !known.leases.isOnHold(host, incarnation, nowNs)
                && known.witnesses.unfit(host, nowNs).isEmpty()
                && !known.witnesses.abstains(host)) {
            maybeBegin(host, nowNs, out);
        }
    }

    private void maybeBegin(HostId suspect, long nowNs, Out out) {
        if (s.local.goesDown() || known.attempts.isPostponed(suspect, nowNs)) {
            return;
        }
        CellRecord record = s.record().orElseThrow();
        Incarnation incarnation = record.host(suspect).orElseThrow().incarnation();
        Optional<Claim> standing = record.standingClaimOn(suspect, incarnation);
        if (standing.isPresent() && !orphans.isFree(standing.get(), record, nowNs)) {
            known.attempts.forgetLockHolder(suspect);
            if (known.attempts.wasRefusedWith(suspect, StormLimit.CODE)) {
                known.attempts.forgetRefusal(suspect);
            }
            return;
        }
        boolean off = known.devices.reportedOffLately(suspect, incarnation, nowNs)
                && known.witnesses.isFitForPowerProof(suspect, nowNs);
        boolean onHold = known.leases.isOnHold(suspect, incarnation, nowNs) && !known.confirmations.has(suspect);
        if (onHold && !off) {
            known.devices.lookAgain(suspect, nowNs);
            known.attempts.refused(
                    suspect, AlertCode.FAILOVER_SUSPENDED.code() + ": fencing waits for the end of the hold");
            return;
        }
        if (isStormBound(suspect, incarnation, nowNs)) {
            return;
        }
        Optional<String> unfit = known.witnesses.unfit(suspect, nowNs);
        if (unfit.isPresent() && !off) {
            known.devices.lookAgain(suspect, nowNs);
            known.attempts.refused(suspect, "this host cannot fence it: " + unfit.get());
            s.replica.readAgain(nowNs);
            return;
        }
        if (known.witnesses.abstains(suspect)) {
            Long sinceNs = s.detector.suspectedSinceNs(suspect);
            if (!Objects.equals(shadowTold.put(suspect, sinceNs), sinceNs)) {
                out.event(new JournalEvent.WouldHave(s.self(), "claim " + suspect, s.context.whyShadow()));
            }
            return;
        }
        FenceWork work = new FenceWork(s.nextId(), suspect, incarnation, nowNs);
        work.powerOnly = onHold || unfit.isPresent();
        work.isTakenOver = standing.isPresent();
        bySuspect.put(
                suspect,
                new Declaration(s, known, work, standing.map(Claim::claimer).orElse(null)));
        known.attempts.forgetRefusal(suspect);
        out.command(new LocalCommand.TakeLock(work.id, suspect));
    }

    /** Once the storm guard has refused, the next attempt waits until it would pass. The alert stands meanwhile. */
    private boolean isStormBound(HostId suspect, Incarnation incarnation, long nowNs) {
        boolean refused = known.attempts.wasRefusedWith(suspect, known.storm.code(suspect, incarnation));
        return refused && s.local.isJoined() && known.storm.refuses(suspect, incarnation, nowNs);
    }

    /** Hands a result to the declaration with this id, unless that has ended. */
    void deliver(long id, Consumer<Declaration> result) {
        find(declaration -> declaration.work.id == id).ifPresent(result);
        bySuspect.values().removeIf(Declaration::hasEnded);
    }

    /** Starts the next mailbox write on a ready worker; false when there is none. */
    boolean useWorker(WorkerState worker, long nowNs, Out out) {
        for (Declaration declaration : bySuspect.values()) {
            MailEntry entry = declaration.nextMail(worker.id(), nowNs).orElse(null);
            if (entry != null) {
                mailed.put(worker.id(), entry);
                StorageCommand mail =
                        new StorageCommand.MailRound(worker.id(), s.nextId(), declaration.work.suspect, entry);
                s.workers.run(worker, WorkerState.Purpose.MAIL, mail, nowNs, out);
                return true;
            }
        }
        return false;
    }

    void mailWritten(WorkerState worker, Optional<Sighting> before, Slot<Beat> slot, long nowNs, Out out) {
        MailEntry entry = Objects.requireNonNull(mailed.get(worker.id()));
        Optional<Declaration> sender = withToken(entry.token());
        if (sender.isEmpty() || slot.unknown()) {
            // An unknown slot proves nothing, so the storage does not count.
            s.workers.pause(worker, nowNs + s.timing.scanNs() / 4);
            return;
        }
        sender.get().mailWritten(worker.id(), entry.stage(), before, slot, nowNs, out);
    }

    /** Ends the selected declarations and releases their locks. */
    void drop(Predicate<Declaration> over, Out out) {
        bySuspect.values().stream().filter(over).forEach(declaration -> declaration.releaseLock(out));
        bySuspect.values().removeIf(over);
    }

    Optional<Declaration> on(HostId suspect) {
        return Optional.ofNullable(bySuspect.get(suspect));
    }

    Optional<Declaration> withToken(FenceToken token) {
        return find(declaration -> token.equals(declaration.work.token));
    }

    private Optional<Declaration> find(Predicate<Declaration> wanted) {
        for (Declaration declaration : bySuspect.values()) {
            if (wanted.test(declaration)) {
                return Optional.of(declaration);
            }
        }
        return Optional.empty();
    }

    /** The claims whose suspects shall be put on Ceph's blocklist before the proof. */
    Set<FenceToken> toBlocklist() {
        return bySuspect.values().stream()
                .filter(declaration -> declaration.ladder.blocklist.isWanted())
                .filter(declaration -> declaration.work.stage != FenceWork.Stage.WITHDRAWING)
                .map(declaration -> declaration.work.requireToken())
                .collect(Collectors.toSet());
    }

    /** Whether this host works on the suspect under a decided claim. */
    boolean hasClaimOn(HostId suspect) {
        return on(suspect).filter(declaration -> declaration.work.token != null).isPresent();
    }

    boolean isEmpty() {
        return bySuspect.isEmpty();
    }

    /** Whether a declaration waits for this host's keeper in order to record a power intent. */
    boolean wantIntent() {
        return find(declaration -> declaration.work.isClimbing() && declaration.ladder.intent.isWanted())
                .isPresent();
    }

    /** Whether a declaration still works towards a proof under this power intent. */
    boolean useIntent(Claim intent) {
        return withToken(intent.token())
                .filter(declaration -> declaration.ladder.intent.isHeld())
                .filter(declaration ->
                        declaration.work.isClimbing() || declaration.work.stage == FenceWork.Stage.PROVING)
                .isPresent();
    }
}
