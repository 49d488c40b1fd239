package io.quorumfence.agent.core.selffence;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.agent.core.host.HostView;
import io.quorumfence.agent.core.host.InventoryView;
import io.quorumfence.agent.core.permit.PermitsView;
import io.quorumfence.agent.core.replica.RecordView;
import io.quorumfence.agent.core.storage.Lane;
import io.quorumfence.agent.core.storage.StorageView;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.quorum.Quorum;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The suspect's end of the poison pill. The suspect reads *execute* in its mailbox and, once latched, stops its VMs,
 * verifies that they are gone and names the claim in its own beat; the claimer, or who took over from it, reads that as
 * a proof. One storage that both reach is enough, so this proves where the suspect can decide nothing any more. A host
 * whose lease lives obeys nothing: a witness sees it, and it withdraws the claim instead (rule 8).
 */
public final class Pill {
    /** Whether a beat says that this life is cleared, and the claim it has obeyed, 0 if none. */
    private record Notice(boolean cleared, long obeyed) {}

    private final Timing timing;
    private final AgentContext context;
    private final StorageView lanes;
    private final RecordView replica;
    private final HostView local;
    private final InventoryView inventory;
    private final PermitsView permits;
    private final Latch latch;

    /** The last claim that was told as obeyed, 0 if none. */
    private long obeyedToken;

    /** By storage: what the last beat that was begun there says. */
    private final Map<StorageId, Notice> sent = new HashMap<>();
    /**
     * By storage: the counter of the last life of which a cleared beat was written there, and its mail read after it.
     */
    private final Map<StorageId, Long> leaveCounters = new HashMap<>();
    /** By storage: the obeyed claim in the last beat that was written there; absent if none. */
    private final Map<StorageId, Long> obeyedTokens = new HashMap<>();

    public Pill(
            AgentContext context,
            StorageView lanes,
            RecordView replica,
            HostView local,
            InventoryView inventory,
            PermitsView permits,
            Latch latch) {
        timing = context.timing();
        this.context = context;
        this.lanes = lanes;
        this.replica = replica;
        this.local = local;
        this.inventory = inventory;
        this.permits = permits;
        this.latch = latch;
    }

    public Pill copy(
            AgentContext context,
            StorageView lanes,
            RecordView replica,
            HostView local,
            InventoryView inventory,
            PermitsView permits,
            Latch latch) {
        Pill twin = new Pill(context, lanes, replica, local, inventory, permits, latch);
        twin.obeyedToken = obeyedToken;
        twin.sent.putAll(sent);
        twin.leaveCounters.putAll(leaveCounters);
        twin.obeyedTokens.putAll(obeyedTokens);
        return twin;
    }

    /**
     * What the next beat may acknowledge. The latch is the start barrier (rule 10): it stood before the VMs were
     * stopped and before the list was asked for that shows none, and a start that was let through before it would be in
     * flight, listed, or a permit redeemed and not seen. Any doubt acknowledges nothing.
     */
    private Optional<FenceToken> obeyed() {
        boolean gone = latch.isVerifiedEmpty()
                && !inventory.listsProtected()
                && inventory.isComplete()
                && !inventory.isStartInFlight()
                && replica.known().isPresent()
                && !permits.mayOlderStart()
                && !permits.mayStartUnseen();
        return gone ? latch.told().filter(token -> knows(token)) : Optional.empty();
    }

    /**
     * Under a claim nothing is redeemed, so a record that shows it shows all that this life ever redeemed. One that a
     * process before this one left may be older than its last redemption.
     */
    private boolean knows(FenceToken token) {
        return replica.known().flatMap(record -> record.claim(token)).isPresent();
    }

    private static long number(Optional<FenceToken> token) {
        return token.isPresent() ? token.get().value() : 0;
    }

    public void report(Out out) {
        if (local.phase() != HostPhase.LATCHED) {
            return;
        }
        obeyed().filter(token -> token.value() != obeyedToken).ifPresent(token -> {
            obeyedToken = token.value();
            out.event(new JournalEvent.ExecuteObeyed(
                    context.self(), local.requireLife().counter(), token));
        });
    }

    /** A beat was written and the own mail read after it. */
    public void landed(Lane lane) {
        boolean ofThisLife =
                local.life() != null && lane.beatCounter() == local.life().counter();
        if (!ofThisLife) {
            return;
        }
        Notice notice = sent.get(lane.id());
        if (notice == null) {
            obeyedTokens.remove(lane.id());
            return;
        }
        obeyedTokens.put(lane.id(), notice.obeyed());
        if (notice.cleared()) {
            leaveCounters.put(lane.id(), lane.beatCounter());
        }
    }

    /** What a latched life has to say of its end waits for a quarter of a round at most. */
    public boolean isBeatOwed(Lane lane, long nowNs) {
        boolean paced = nowNs >= lane.nextBeatNs() - timing.beatNs() / 4 * 3;
        return paced && latch.isCleared() && (!hasLeft(lane) || owesAcknowledgement(lane));
    }

    private boolean owesAcknowledgement(Lane lane) {
        long token = number(obeyed());
        return token != 0 && obeyedTokens.getOrDefault(lane.id(), 0L) != token;
    }

    /**
     * Whether the latched life may make room for the next one, which is silent until it has joined (decision 0010): on
     * a storage majority its end was written and its mail asked for, and what it has obeyed is acknowledged. A host
     * that reaches no majority cannot join either, so it goes on acknowledging where it can.
     */
    public boolean hasTakenLeave() {

        long done = lanes.all().stream()
                .filter(lane -> hasLeft(lane) && !owesAcknowledgement(lane))
                .count();
        return done >= Quorum.majority(lanes.size());
    }

    /** A beat is about to be written on this lane; returns the claim that it acknowledges. */
    public Optional<FenceToken> prepareBeat(Lane lane) {
        Optional<FenceToken> obeyed = obeyed();
        boolean cleared = latch.isCleared();
        if (cleared || obeyed.isPresent()) {
            sent.put(lane.id(), new Notice(cleared, number(obeyed)));
        } else {
            sent.remove(lane.id());
        }
        return obeyed;
    }

    private boolean hasLeft(Lane lane) {
        return leaveCounters.getOrDefault(lane.id(), 0L) == local.requireLife().counter();
    }
}
