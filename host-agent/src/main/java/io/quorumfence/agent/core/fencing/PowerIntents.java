package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.agent.core.replica.FirstSeen;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedLives;
import io.quorumfence.record.RecordChange;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Ends power intents that nobody works on: those of this kernel once its last process for them is surely gone and the
 * flight time has passed since, those of a kernel that is proven gone once this host has known that for as long.
 * A holder that has only ended gets the time of a whole call on top.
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

    void copyFrom(PowerIntents from) {
        endedNs.putAll(from.endedNs);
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
                ofTheGone(claim, EndedLives.isEnded(record, claim.claimer()), nowNs);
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
            abandon(claim, new RecordChange.AbandonPower(claim.token(), s.self(), s.local.requireLife()), nowNs);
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
