package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import org.jspecify.annotations.Nullable;

/** The suspect, claim and stage of one declaration, which all of its parts read. */
final class FenceWork {
    /** In the order of safety.md, "Declaring (S, i) fenced". */
    enum Stage {
        /** Waits for the lock. */
        LOCK,
        /** Collects second opinions. */
        OPINIONS,
        /** The claim (or its takeover) is being decided. */
        CLAIMING,
        /** Mailbox on hold: write, then read the suspect's slot, on the same storage majority. */
        MAILING,
        /** Collects promises from a blocking set. */
        PROMISING,
        /** Mailbox raised to execute. */
        RAISING,
        /** The fencing methods race until one has a proof. */
        CLIMBING,
        /** The proof is being decided. */
        PROVING,
        /** The claim is being withdrawn. */
        WITHDRAWING
    }

    /** Matches results to this declaration. */
    final long id;

    final HostId suspect;
    final Incarnation incarnation;
    Stage stage = Stage.LOCK;
    long sinceNs;
    /** When the stage first was {@link Stage#CLIMBING}. */
    long climbedNs = Timing.NEVER;
    /**
     * The suspect gave a sign of life since this work began. Opinions and promises describe the silence before it, so
     * nothing more is begun, even if the suspect is silent again. The claim is withdrawn once SSH has ended (I5).
     */
    boolean wasSeen;

    /**
     * The work has passed a hold or absent peers because the fence device reports off. It sends no mail, so no other
     * method runs, and it ends with that report.
     */
    boolean powerOnly;

    /** Another host made the claim, or an earlier process of this one. */
    boolean isTakenOver;

    /** Null until the claim is decided. */
    @Nullable
    FenceToken token;

    long claimVersion;
    /** What the work waits for, for the status. */
    String detail = "";

    FenceWork(long id, HostId suspect, Incarnation incarnation, long nowNs) {
        this.id = id;
        this.suspect = suspect;
        this.incarnation = incarnation;
        this.sinceNs = nowNs;
    }

    void enter(Stage next, long nowNs) {
        stage = next;
        sinceNs = nowNs;
        climbedNs = next == Stage.CLIMBING && climbedNs == Timing.NEVER ? nowNs : climbedNs;
    }

    boolean hasReached(Stage other) {
        return stage.compareTo(other) >= 0;
    }

    boolean isClimbing() {
        return stage == Stage.CLIMBING;
    }

    /** Whether the claim is decided, and neither its proof nor its withdrawal has been proposed. */
    boolean awaitsProof() {
        return hasReached(Stage.MAILING) && !hasReached(Stage.PROVING);
    }

    FenceToken requireToken() {
        if (token == null) {
            throw new IllegalStateException("work on " + suspect + " at " + stage + " without a token");
        }
        return token;
    }
}
