package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import java.util.OptionalLong;

/**
 * This host's power intent: its note on a fence claim that it is about to switch the suspect off. An off may begin only
 * while a recent record shows the intent, or a late one could kill the VMs of a rebooted suspect (rule 9).
 */
final class OwnIntent {
    private final FencingContext s;
    private final FenceWork work;

    /** This host arms its keeper in order to propose the intent. */
    private boolean wanted;

    private boolean proposed;
    private boolean reading;
    /** When the last proposal or read began. */
    private long askedNs;
    /** The record was as it is known now at this time or later. */
    private long freshNs = Timing.NEVER;

    OwnIntent(FencingContext s, FenceWork work) {
        this.s = s;
        this.work = work;
    }

    /** Whether the record shows the claim as an intent of this incarnation. */
    boolean isHeld() {
        FenceToken token = work.token;
        CellRecord record = s.record().orElse(null);
        if (token == null || s.local.incarnation() == null || record == null) {
            return false;
        }
        return record.claim(token)
                .filter(claim -> claim.stage() == ClaimStage.POWER_INTENT
                        && claim.claimer().equals(s.self())
                        && claim.claimerIncarnation().equals(s.local.incarnation()))
                .isPresent();
    }

    boolean isWanted() {
        return wanted;
    }

    void want() {
        wanted = true;
    }

    /** Lets the keeper disarm, unless the intent is being decided. */
    void stopWanting() {
        wanted = proposed;
    }

    /** The keeper comes first: a host that cannot promise its own end may not hold another host's power. */
    void proposeOnceArmed(long nowNs) {
        if (!s.lease.isEndEnforced() || proposed) {
            return;
        }
        proposed = true;
        askedNs = nowNs;
        s.replica.submit(
                new RecordChange.IntendPower(work.requireToken(), s.self(), s.local.requireIncarnation()),
                new FenceRequest.PowerWanted(work.suspect, work.id),
                nowNs);
    }

    void decided(Out out) {
        proposed = false;
        freshNs = askedNs;
        out.event(new JournalEvent.PowerIntended(work.requireToken(), work.suspect));
    }

    void refused() {
        proposed = false;
    }

    /**
     * The last moment at which an off may begin. A claimer that was paused must not switch off a host that has booted
     * since, so this is empty while the record is too old, and a read begins.
     */
    OptionalLong offNotAfterNs(long nowNs) {
        long seenNs = freshNs + s.workers.beatGapNs();
        if (nowNs - seenNs <= s.timing.suspectNs() / 2) {
            return OptionalLong.of(Math.min(seenNs + s.timing.suspectNs(), s.lease.endNs()));
        }
        if (!reading) {
            reading = true;
            askedNs = nowNs;
            s.replica.read(new FenceRequest.PowerRead(work.id), nowNs);
        }
        return OptionalLong.empty();
    }

    void recordRead() {
        reading = false;
        freshNs = askedNs;
    }

    /** The next off needs a new read. */
    void forgetRead() {
        freshNs = Timing.NEVER;
    }
}
