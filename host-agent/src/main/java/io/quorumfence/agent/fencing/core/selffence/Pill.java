package io.quorumfence.agent.fencing.core.selffence;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.host.HostView;
import io.quorumfence.agent.fencing.core.host.InventoryView;
import io.quorumfence.agent.fencing.core.permit.PermitsView;
import io.quorumfence.agent.fencing.core.replica.RecordView;
import io.quorumfence.agent.fencing.core.storage.StorageView;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.quorum.Quorum;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The suspect's side of the poison pill, a proof that needs only one storage which both hosts reach. A host whose lease
 * has expired for good reads {@code EXECUTE} in its mailbox, stops its VMs, verifies that they are gone, and names the
 * fence claim in its beat. The claimer reads that as the proof. A host that still has its lease does not obey, because
 * a majority sees it, and withdraws the claim instead (rule 8).
 */
public final class Pill {
    /** Whether a beat is of an ended incarnation without VMs, and the fence claim that it has obeyed, 0 if none. */
    private record Notice(boolean cleared, long obeyed) {}

    private final Timing timing;
    private final AgentContext context;
    private final StorageView workers;
    private final RecordView replica;
    private final HostView local;
    private final InventoryView inventory;
    private final PermitsView permits;
    private final LeaseExpiry leaseExpiry;

    /** The last claim that was told as obeyed, 0 if none. */
    private long obeyedToken;

    /** By storage: what the last beat that was begun there says. */
    private final Map<StorageId, Notice> sent = new HashMap<>();
    /**
     * By storage: the last incarnation that wrote a beat there after it had ended without VMs, and then read its mail.
     */
    private final Map<StorageId, Long> leaveCounters = new HashMap<>();
    /** By storage: the obeyed claim in the last beat that was written there; absent if none. */
    private final Map<StorageId, Long> obeyedTokens = new HashMap<>();

    public Pill(
            AgentContext context,
            StorageView workers,
            RecordView replica,
            HostView local,
            InventoryView inventory,
            PermitsView permits,
            LeaseExpiry leaseExpiry) {
        timing = context.timing();
        this.context = context;
        this.workers = workers;
        this.replica = replica;
        this.local = local;
        this.inventory = inventory;
        this.permits = permits;
        this.leaseExpiry = leaseExpiry;
    }

    /**
     * What the next beat may acknowledge. The lease expiry is the start barrier (rule 10): it stood before the VMs were
     * stopped and before the list was asked for that shows none, and a start that was let through before it would be in
     * flight, listed, or a permit redeemed and not seen. Any doubt acknowledges nothing.
     */
    private Optional<FenceToken> obeyed() {
        boolean gone = leaseExpiry.isVerifiedEmpty()
                && !inventory.listsProtected()
                && inventory.isComplete()
                && !inventory.isStartInFlight()
                && replica.known().isPresent()
                && !permits.mayOlderStart()
                && !permits.mayStartUnseen();
        return gone ? leaseExpiry.told().filter(token -> knows(token)) : Optional.empty();
    }

    /**
     * Under a claim nothing is redeemed, so a record that shows it shows all that this incarnation ever redeemed. One
     * that a process before this one left may be older than its last redemption.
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
                    context.self(), local.requireIncarnation().counter(), token));
        });
    }

    /** A beat was written and the own mail read after it. */
    public void landed(WorkerState worker) {
        boolean ofThisIncarnation = local.incarnation() != null
                && worker.beatCounter() == local.incarnation().counter();
        if (!ofThisIncarnation) {
            return;
        }
        Notice notice = sent.get(worker.id());
        if (notice == null) {
            obeyedTokens.remove(worker.id());
            return;
        }
        obeyedTokens.put(worker.id(), notice.obeyed());
        if (notice.cleared()) {
            leaveCounters.put(worker.id(), worker.beatCounter());
        }
    }

    /** Whether the beat that reports this incarnation's end is due. It waits a quarter of a beat at most. */
    public boolean isBeatOwed(WorkerState worker, long nowNs) {
        boolean paced = nowNs >= worker.nextBeatNs() - timing.beatNs() / 4 * 3;
        return paced && leaseExpiry.isCleared() && (!hasLeft(worker) || owesAcknowledgement(worker));
    }

    private boolean owesAcknowledgement(WorkerState worker) {
        long token = number(obeyed());
        return token != 0 && obeyedTokens.getOrDefault(worker.id(), 0L) != token;
    }

    /**
     * Whether the ended incarnation may make room for the next one, which is silent until it has joined
     * (decision 0010): on a storage majority its end was written and its mail asked for, and what it has obeyed is
     * acknowledged. A host that reaches no majority cannot join either, so it goes on acknowledging where it can.
     */
    public boolean hasTakenLeave() {

        long done = workers.all().stream()
                .filter(worker -> hasLeft(worker) && !owesAcknowledgement(worker))
                .count();
        return done >= Quorum.majority(workers.size());
    }

    /** A beat is about to be written on this worker; returns the claim that it acknowledges. */
    public Optional<FenceToken> prepareBeat(WorkerState worker) {
        Optional<FenceToken> obeyed = obeyed();
        boolean cleared = leaseExpiry.isCleared();
        if (cleared || obeyed.isPresent()) {
            sent.put(worker.id(), new Notice(cleared, number(obeyed)));
        } else {
            sent.remove(worker.id());
        }
        return obeyed;
    }

    private boolean hasLeft(WorkerState worker) {
        return leaveCounters.getOrDefault(worker.id(), 0L)
                == local.requireIncarnation().counter();
    }
}
