package io.quorumfence.record;

import io.quorumfence.model.HostId;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One host's view of the cell record: Disk Paxos, one instance per version, one block per host and storage; the proof
 * is in {@code docs/internals/record.md}.
 *
 * <p>This class checks what the storages answer, and {@link Proposer} acts on it. A storage counts only while every
 * member's block on it can be verified and the own one is no older than it was written.
 *
 * <p>The caller keeps the I/O rules: one operation in flight per storage, over restarts too, never overtaken; every
 * {@link #want} goes to the worker at once and is answered by {@link #workerRead} or {@link #workerFailed} before the
 * worker is asked again.
 *
 * <p>Not thread-safe. Time comes in as {@code nowNs}. Never blocks, never acts.
 */
public final class Register {
    private static final long MISFIT_PAUSE_NS = 1_000_000_000L;

    private final Seat seat;
    private final MembershipCheck membership;
    final Proposer proposer;
    private final OwnWrites writes;
    /** Storages on which the own block does not show the last decision of this host yet. */
    private final Set<StorageId> toTell = new HashSet<>();

    private long misfitAskedNs = Long.MIN_VALUE / 2;

    /**
     * @param hosts whose blocks the workers read, in the order of the member list; the record's members come first
     * @param storages the quorum storages this host is configured with; the record must name the same
     * @param room what a block holds, as far as it is known; a change that does not fit is refused as
     *     {@code record-full}
     */
    public Register(HostId self, List<HostId> hosts, Collection<StorageId> storages, BlockRoom room) {
        seat = new Seat(self, hosts, Set.copyOf(storages));
        membership = new MembershipCheck(seat);
        proposer = new Proposer(seat, room);
        writes = new OwnWrites();
    }

    /**
     * Makes a decided record known that an earlier process had read; it is no read of this one. Before anything else.
     */
    public void seed(CellRecord stored) {
        if (known().isPresent() || proposer.poll.generation() != Poll.NOBODY_ASKS) {
            throw new IllegalStateException("the register of " + seat.self() + " is seeded after it began");
        }
        if (membership.judge(stored) || seat.isLeftBehindBy(stored)) {
            proposer.adopt(stored);
        }
    }

    /** Replaces the room, also by a larger one: the caller keeps track of the smallest storage. */
    public void blocksHoldNow(int bytes) {
        proposer.room = new BlockRoom(proposer.room.bytesOf(), bytes);
    }

    /** See {@link BlockRoom#percentUsed}. */
    public int percentUsed() {
        return known().isEmpty() ? 0 : proposer.room.percentUsed(proposer.decided());
    }

    /** How long a round takes on the storage that answers next: waits for other hosts follow it. */
    public void roundTakes(long ns) {
        proposer.pace.roundTakes(ns);
    }

    /**
     * Whether a pass may begin with a write. That hides a lost write of the own block, so the caller allows it only
     * while its heartbeats reveal a storage that came back old (rule 19).
     */
    public void mayWriteFirst(boolean may) {
        proposer.mayWriteFirst = may;
    }

    /** The newest decided record known; it may be older than what is decided in the cell. */
    public Optional<CellRecord> known() {
        return proposer.known();
    }

    /** Version of {@link #known()}, 0 before the first read. */
    public long knownVersion() {
        return proposer.knownVersion();
    }

    /**
     * Somebody of this cell knows this version: it was decided, so every read that begins now has to show it. Storages
     * that do not have come back old (rule 19), and a host that has just booted remembers nothing it could miss there.
     */
    public void heardOf(long version) {
        proposer.heardOf(version);
    }

    /**
     * Storages that showed an own block older than it was written: they never count again in this incarnation (rule 5).
     */
    public Set<StorageId> dropped() {
        return writes.dropped();
    }

    /** Why no storage counts: the record has other members or storages than this host, or does not have this host. */
    public Optional<String> obstacle() {
        return membership.obstacle();
    }

    /** Whether this host has the record's storages, or earlier ones, and its members before any others. */
    public boolean isFor(CellRecord record) {
        return seat.fits(record) || seat.isLeftBehindBy(record);
    }

    /** Asks for a change to be decided; answered by an outcome with the same number. */
    public void submit(long request, RecordChange change, long nowNs) {
        proposer.requests.change(request, change);
        proposer.startIfIdle(nowNs);
    }

    /** No pass begins before this work has submitted all its changes. */
    public void together(Runnable submits, long nowNs) {
        proposer.pace.gather(submits);
        proposer.startIfIdle(nowNs);
    }

    /** Prepares a ballot for a change that is expected, which then needs only phase 2. Nothing answers this. */
    public void prepare() {
        proposer.prepare();
    }

    /** Replaces the joins of other hosts that this host adds to its own changes. */
    public void includeJoins(List<PeerMessage.JoinRequest> requests) {
        proposer.requests.includeJoins(requests);
    }

    /** Asks for a linearizable read; answered by an outcome with the same number. */
    public void read(long request, long nowNs) {
        proposer.requests.read(request);
        proposer.startIfIdle(nowNs);
    }

    /** Lets retries and back-offs go on; call it on every tick. */
    public void tick(long nowNs) {
        if (proposer.isVoting() && seat.storages().size() - proposer.poll.failures() < seat.majority()) {
            // Whoever cannot write, for want of a journal say, can still learn what others decided meanwhile.
            proposer.nextPass(nowNs);
        }
        if (obstacle().isEmpty() || nowNs - misfitAskedNs >= MISFIT_PAUSE_NS) {
            misfitAskedNs = nowNs; // a host may wait for days until the cell takes it in
            proposer.poll.askFailedAgain();
        }
        proposer.startIfIdle(nowNs);
    }

    /** Whether {@link #takeOutcomes} would give nothing. */
    public boolean hasNoNews() {
        return proposer.requests.hasNoNews();
    }

    /** Outcomes since the last call. */
    public List<RegisterOutcome> takeOutcomes() {
        return proposer.requests.takeOutcomes();
    }

    /** What an idle worker shall do for the register; the caller hands it to the worker at once. */
    public Optional<RegisterWant> want(StorageId storage) {
        if (!seat.storages().contains(storage) || writes.isDropped(storage)) {
            return Optional.empty();
        }
        if (!proposer.isAsking() || (obstacle().isPresent() && toTell.contains(storage))) {
            return toTell.contains(storage) ? Optional.of(round(storage, Poll.NOBODY_ASKS)) : Optional.empty();
        }
        if (!proposer.poll.ask(storage)) {
            return Optional.empty();
        }
        long generation = proposer.poll.generation();
        return Optional.of(proposer.isVoting() ? round(storage, generation) : new RegisterWant.Read(generation));
    }

    private RegisterWant round(StorageId storage, long generation) {
        BallotBlock block = proposer.own.block(proposer.decided());
        toTell.remove(storage);
        writes.handed(storage, block);
        return new RegisterWant.Round(generation, block);
    }

    /** A worker's operation for the register failed or its worker shut; it is asked again on the next tick. */
    public void workerFailed(StorageId storage, long ofGeneration) {
        writes.failed(storage);
        proposer.poll.failed(storage, ofGeneration);
    }

    /**
     * What a worker read, after it wrote the own block if it was asked to. A storage on which any member's block is
     * unreadable, empty or missing does not count: unknown is never empty, and storage-init writes every block.
     */
    public void workerRead(StorageId storage, long ofGeneration, Map<HostId, Slot<BallotBlock>> blocks, long nowNs) {
        writes.acknowledged(storage);
        follow(storage, blocks, nowNs);
        Optional<Picture> picture = verified(storage, blocks);
        if (picture.isEmpty() || !membership.mayOpen(storage)) {
            proposer.poll.failed(storage, ofGeneration);
            return;
        }
        proposer.own.found(picture.get().own());
        boolean voteIsOver = proposer.learn(picture.get().newest(), nowNs);
        boolean counts = !voteIsOver && proposer.isAsking() && proposer.poll.counts(ofGeneration);
        if (counts && proposer.answered(storage, picture.get().all(), nowNs)) {
            toTell.addAll(seat.storages());
            membership.judge(proposer.decided());
        }
    }

    /** A record that another host calls decided, by whatever way; it answers no question (decision 0194). */
    public void shown(CellRecord there, long nowNs) {
        if (membership.judge(there) || seat.isLeftBehindBy(there)) {
            proposer.learn(there, nowNs);
        }
    }

    /** Rule 22: a host on closed storages learns what it sees, and publishes the closed record where it has not. */
    private void follow(StorageId storage, Map<HostId, Slot<BallotBlock>> blocks, long nowNs) {
        membership.successor(blocks.values(), knownVersion()).ifPresent(record -> shown(record, nowNs));
        if (known().filter(StorageList::isClosed).filter(seat::isLeftBehindBy).isPresent()) {
            Picture.own(seat.self(), blocks)
                    .filter(mine -> mine.decided().version() < knownVersion())
                    .ifPresent(mine -> toTell.add(storage));
        }
    }

    private Optional<Picture> verified(StorageId storage, Map<HostId, Slot<BallotBlock>> blocks) {
        boolean lostAWrite = Picture.own(seat.self(), blocks)
                .filter(mine -> writes.isOlderThanWritten(storage, mine))
                .isPresent();
        membership.noteUnknownMembers(blocks.values());
        return lostAWrite ? Optional.empty() : Picture.of(seat.self(), blocks).filter(membership::fits);
    }
}
