package io.quorumfence.agent.core;

import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.MailStage;
import io.quorumfence.model.StorageId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One quorum storage as this host uses and sees it. At most one operation is in flight, ever. */
final class Lane {
    /** What the operation in flight is for. */
    enum Purpose {
        BEAT,
        SCAN,
        MAIL,
        BALLOT,
        LOOK
    }

    final StorageId id;
    boolean open;
    boolean busy;
    /** Shut until this process ends. */
    boolean isOver;

    long op;
    long opStartedNs;
    Purpose purpose = Purpose.SCAN;
    long ballotGeneration;
    /** The version for which the block of whoever told of it was last looked at here. */
    long lookedFor;

    long beatCounter;
    long beatTermsVersion;

    @Nullable
    FenceToken mailToken;

    @Nullable
    MailStage mailStage;

    /** Start of the newest operation that renewed: write and mailbox read both finished here, clean (rule 6). */
    long cleanStartNs = Timing.NEVER;

    long okTermsVersion;
    /** Whether the beat under way says that this life is cleared, and the claim it has obeyed, 0 if none. */
    boolean beatCleared;

    long beatObeyed;
    /** Counter of the life that took leave here: a cleared beat of it was written, and its mail read after it. */
    long leaveCounter;

    long okObeyed;
    long okEndNs = Timing.NEVER;
    long latencyNs;
    /** Whether the operation in flight writes. */
    boolean writes;
    /** Duration of the last writing operation that succeeded. */
    long lastWriteNs;
    /** What a writing operation takes on a slow storage; 0 on a fast one. See {@link StorageLatency}. */
    long slowRoundNs;
    /** Operations started since the last beat. */
    int opsSinceBeat;
    /** When the beats of the other hosts were last read here. */
    long beatsReadNs = Timing.NEVER;

    /** When the last operation ended that failed, or took so long that the storage may have hung. */
    long unsteadyNs = Timing.NEVER;

    long nextBeatNs = Timing.NEVER;
    /** The last beat did not count: a claim stood. */
    boolean wasHeld;

    long nextScanNs = Timing.NEVER;
    long notBeforeNs = Timing.NEVER;
    boolean mailUnreadable;
    List<MailEntry> mail = List.of();
    final Map<HostId, Sighting> sightings = new HashMap<>();
    String detail = "opening";

    Lane(StorageId id) {
        this.id = id;
    }

    Lane copy() {
        Lane twin = new Lane(id);
        twin.open = open;
        twin.busy = busy;
        twin.isOver = isOver;
        twin.op = op;
        twin.opStartedNs = opStartedNs;
        twin.purpose = purpose;
        twin.ballotGeneration = ballotGeneration;
        twin.lookedFor = lookedFor;
        twin.beatCounter = beatCounter;
        twin.beatTermsVersion = beatTermsVersion;
        twin.mailToken = mailToken;
        twin.mailStage = mailStage;
        twin.cleanStartNs = cleanStartNs;
        twin.okTermsVersion = okTermsVersion;
        twin.beatCleared = beatCleared;
        twin.beatObeyed = beatObeyed;
        twin.leaveCounter = leaveCounter;
        twin.okObeyed = okObeyed;
        twin.okEndNs = okEndNs;
        twin.latencyNs = latencyNs;
        twin.writes = writes;
        twin.lastWriteNs = lastWriteNs;
        twin.slowRoundNs = slowRoundNs;
        twin.opsSinceBeat = opsSinceBeat;
        twin.beatsReadNs = beatsReadNs;
        twin.unsteadyNs = unsteadyNs;
        twin.nextBeatNs = nextBeatNs;
        twin.wasHeld = wasHeld;
        twin.nextScanNs = nextScanNs;
        twin.notBeforeNs = notBeforeNs;
        twin.mailUnreadable = mailUnreadable;
        twin.mail = mail;
        twin.sightings.putAll(sightings);
        twin.detail = detail;
        return twin;
    }

    /** Whether a write and a read after it ended well here within the window. */
    boolean serves(long windowNs, long nowNs) {
        long limitNs = windowNs + StorageLatency.BEAT_GAP_ROUNDS * slowRoundNs;
        return open && nowNs - cleanStartNs <= limitNs && nowNs - okEndNs <= limitNs;
    }

    @Nullable
    Sighting sighting(HostId host) {
        return sightings.get(host);
    }
}
