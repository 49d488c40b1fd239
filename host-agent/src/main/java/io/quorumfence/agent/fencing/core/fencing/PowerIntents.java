package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.replica.FirstSeen;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedIncarnations;
import io.quorumfence.record.RecordChange;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Ends the power intents that no declaration uses any more, because an open intent bars all starts on its suspect.
 *
 * <p>No off command may still land by then. For an intent of this boot, this host waits until its last fence agent has
 * surely ended, and then the flight time. For an intent of a holder that is proven gone, it waits the flight time from
 * when it learned that. If that holder's kernel may still run, it also waits as long as a whole call can take.
 */
final class PowerIntents {
    /** Not yet known to have ended. */
    private static final long UNDER_WAY = Long.MAX_VALUE / 2;
    /** A call that is killed at its deadline may take so long to end. */
    private static final long OVERRUN_NS = 2_000 * Timing.MILLI;

    /** By claim: since when nothing of it was under way here, on this host's clock. */
    private final Map<FenceToken, Long> endedNs = new HashMap<>();

    private final FencingContext s;

    PowerIntents(FencingContext s) {
        this.s = s;
    }

    /** Whether this kernel holds an intent, and so must keep its own keeper armed. */
    boolean holdsAny(CellRecord record) {
        for (Claim claim : record.claims()) {
            if (isIntent(claim) && isOfThisKernel(claim)) {
                return true;
            }
        }
        return false;
    }

    private boolean isOfThisKernel(Claim claim) {
        return claim.claimer().equals(s.self())
                && claim.claimerIncarnation().bootId().equals(s.facts.bootId());
    }

    /** H15b: joining releases the intents of the kernel before, whose last commands may still be on their way. */
    boolean letJoin(CellRecord record, long nowNs) {
        long bootAgeNs = s.context.uptimeNs(nowNs);
        return bootAgeNs >= s.timing.powerFlightNs()
                || record.claims().stream()
                        .noneMatch(claim -> isIntent(claim) && claim.claimer().equals(s.self()));
    }

    /** @param inUse whether a declaration of this host still works under an intent */
    void progress(Predicate<Claim> inUse, long nowNs, Out out) {
        if (!s.replica.isRead() || s.record().isEmpty()) {
            return;
        }
        CellRecord record = s.record().get();
        for (Claim claim : record.claims()) {
            if (!isIntent(claim)) {
                continue;
            }
            if (isOfThisKernel(claim)) {
                if (!inUse.test(claim)) {
                    own(claim, nowNs, out);
                }
            } else if (s.lease.lives(nowNs) && record.isPowerHolderGone(claim)) {
                ofTheGone(claim, EndedIncarnations.isEnded(record, claim.claimer()), nowNs);
            }
        }
        if (!endedNs.isEmpty()) {
            endedNs.keySet()
                    .removeIf(token ->
                            record.claim(token).filter(PowerIntents::isIntent).isEmpty());
        }
    }

    private void own(Claim claim, long nowNs, Out out) {
        Long ended = endedNs.get(claim.token());
        if (ended == null) {
            endedNs.put(claim.token(), UNDER_WAY);
            out.command(new LocalCommand.EndPower(claim.token(), claim.suspect(), true));
        } else if (ended < UNDER_WAY && nowNs >= Math.max(ended, lastCallOverNs()) + s.timing.powerFlightNs()) {
            abandon(claim, new RecordChange.AbandonPower(claim.token(), s.self(), claim.claimerIncarnation()), nowNs);
        }
    }

    /** A lock file that was lost says nothing of a call that an earlier process began: that one's deadline does. */
    private long lastCallOverNs() {
        return s.facts.processStartNs() + longestCallNs();
    }

    private long longestCallNs() {
        return s.config.ladder().powerTimeout().toNanos() + OVERRUN_NS;
    }

    /** @param hasOnlyEnded the holder begins no call any more, but its kernel may still run one */
    private void ofTheGone(Claim claim, boolean hasOnlyEnded, long nowNs) {
        FirstSeen seen = hasOnlyEnded ? s.replica.endedSeen(claim.claimer()) : s.replica.goneSeen(claim.claimer());
        long callNs = hasOnlyEnded ? longestCallNs() : 0;
        if (seen != null && nowNs >= seen.sinceNs() + callNs + s.timing.powerFlightNs()) {
            abandon(claim, new RecordChange.AbandonPower(claim.token(), s.self(), s.local.requireIncarnation()), nowNs);
        }
    }

    private void abandon(Claim claim, RecordChange change, long nowNs) {
        s.submitOnce(change, new FenceRequest.AbandonWanted(claim.token()), nowNs);
    }

    void ended(EffectObservation.PowerEnded ended, long nowNs) {
        if (ended.forGood()) {
            endedNs.computeIfPresent(ended.token(), (t, before) -> nowNs);
        }
    }

    private static boolean isIntent(Claim claim) {
        return claim.stage() == ClaimStage.POWER_INTENT;
    }
}
