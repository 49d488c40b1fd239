package io.quorumfence.record;

import io.quorumfence.model.StorageId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The passes of one host's {@link Register}: which question the storages are asked, and what follows from the answers.
 *
 * <p>A full pass reads a majority, answers what the decided record answers, and decides the next version in two phases.
 * Each phase reads all blocks too, so an undisturbed proposer leaves out the first read. The round that publishes a
 * decision is phase 1 for the next version, and a change that comes later then needs only phase 2.
 */
final class Proposer {
    private enum Mode {
        IDLE,
        READING,
        PHASE1,
        PHASE2
    }

    final Requests requests;
    final OwnBallot own;
    final Poll poll;
    final Pace pace;
    BlockRoom room;
    boolean mayWriteFirst;

    private final Seat seat;
    private Mode mode = Mode.IDLE;
    private Optional<CellRecord> known = Optional.empty();
    /** What phase 1 proposes unless it finds an accepted ballot; null when no read came before it. */
    private @Nullable CellRecord proposal;
    /** The newest version that anybody said is decided, and what was said before the pass in progress began. */
    private long heardOf;

    private long owedToPass;
    /** Whether the last pass ended well. After any other, the next one begins with a read. */
    private boolean undisturbed;

    Proposer(Seat seat, BlockRoom room) {
        this.seat = seat;
        this.room = room;
        requests = new Requests();
        own = new OwnBallot(seat.index());
        poll = new Poll();
        pace = new Pace(seat.index());
    }

    Optional<CellRecord> known() {
        return known;
    }

    long knownVersion() {
        return known.isPresent() ? known.get().version() : 0;
    }

    CellRecord decided() {
        if (known.isEmpty()) {
            throw new IllegalStateException("the register of " + seat.self() + " acts before it has read a record");
        }
        return known.get();
    }

    void heardOf(long version) {
        heardOf = Math.max(heardOf, version);
    }

    boolean isAsking() {
        return mode != Mode.IDLE;
    }

    boolean isVoting() {
        return mode == Mode.PHASE1 || mode == Mode.PHASE2;
    }

    /** Rule 7: adopts a newer decided version. True if that ends a vote of this host: it was for an older one. */
    boolean learn(CellRecord newest, long nowNs) {
        if (newest.version() <= knownVersion()) {
            return false;
        }
        boolean endsVote = isVoting();
        adopt(newest);
        if (endsVote) {
            pace.rest();
            nextPass(nowNs);
        }
        return endsVote;
    }

    void adopt(CellRecord newer) {
        known = Optional.of(newer);
        own.forget();
        pace.nextVersion();
    }

    void nextPass(long nowNs) {
        mode = Mode.IDLE;
        startIfIdle(nowNs);
    }

    void startIfIdle(long nowNs) {
        if (mode != Mode.IDLE || requests.isEmpty() || !pace.isDue(nowNs)) {
            return;
        }
        beginPass();
        Optional<CellRecord> next =
                mayWriteFirst && undisturbed && isCurrent() ? requests.changed(decided(), room) : Optional.empty();
        undisturbed = false;
        if (next.isEmpty()) {
            enter(Mode.READING);
        } else if (own.isPrepared()) {
            accept(next.get());
        } else {
            own.enterAboveAnyPrepared();
            phaseOne(null);
        }
    }

    /** Runs phase 1 without a change, unless the next change needs none or would have to read first. */
    void prepare() {
        if (mode == Mode.IDLE
                && requests.isEmpty()
                && mayWriteFirst
                && undisturbed
                && isCurrent()
                && !own.isPrepared()) {
            beginPass();
            undisturbed = false;
            own.enterAboveAnyPrepared();
            phaseOne(null);
        }
    }

    /** Takes in the blocks of one storage; true when that decided a version. */
    boolean answered(StorageId storage, List<BallotBlock> blocks, long nowNs) {
        poll.add(storage, blocks);
        own.saw(poll.highestPromise(decided().version() + 1));
        if (isVoting() && own.isOvertaken()) {
            undisturbed = requests.isEmpty(); // a ballot that was only prepared has lost nothing
            if (!undisturbed) {
                pace.backOff(poll.generation(), nowNs);
            }
            nextPass(nowNs);
            return false;
        }
        if (poll.answers() < seat.majority()) {
            return false;
        }
        boolean decides = mode == Mode.PHASE2;
        switch (mode) {
            case READING -> read(nowNs);
            case PHASE1 -> promised(nowNs);
            case PHASE2 -> decide(nowNs);
            default -> throw new IllegalStateException("register of " + seat.self() + " counts answers while idle");
        }
        return decides;
    }

    private void beginPass() {
        requests.beginPass();
        owedToPass = heardOf;
    }

    /** Whether nobody has spoken of a newer version than the known one (rule 19). */
    private boolean isCurrent() {
        return heardOf <= knownVersion();
    }

    private void enter(Mode next) {
        mode = next;
        poll.next();
    }

    private void read(long nowNs) {
        if (showsWhatIsOwed()) {
            majorityRead(nowNs);
        } else if (poll.answers() == seat.storages().size()) {
            pace.backOff(poll.generation(), nowNs);
            nextPass(nowNs);
        }
    }

    /** What is decided is known to a block of every majority, or accepted in one; else more storages are waited for. */
    private boolean showsWhatIsOwed() {
        return knownVersion() >= owedToPass
                || (knownVersion() + 1 == owedToPass && highestAccepted().isPresent());
    }

    private void majorityRead(long nowNs) {
        CellRecord base = decided();
        own.recover(base);
        Optional<BallotBlock> open = settle();
        if (!requests.isPassOpen()) {
            endPass(nowNs);
        } else if (pace.yieldsTo(poll.highestPromise(base.version() + 1), nowNs)) {
            nextPass(nowNs);
        } else if (open.isEmpty()) {
            requests.fold(base, room).ifPresentOrElse(this::vote, () -> nextPass(nowNs));
        } else if (open.get().accepted().hostIndex() != seat.index() && pace.granted(nowNs)) {
            nextPass(nowNs);
        } else {
            // Proposing the same value is safe even if the vote's majority does not show the ballot again.
            vote(open.get().candidate().orElseThrow());
        }
    }

    /**
     * Answers what a majority's blocks answer, and returns the accepted ballot among them. They are a linearizable
     * read: what was decided when the pass began is decided here, or accepted in that ballot.
     */
    private Optional<BallotBlock> settle() {
        Optional<BallotBlock> open = highestAccepted();
        requests.answerableFrom(Math.max(owedToPass, knownVersion() + (open.isPresent() ? 1 : 0)));
        requests.settle(decided());
        return open;
    }

    private void endPass(long nowNs) {
        undisturbed = true;
        pace.rest();
        nextPass(nowNs);
    }

    private Optional<BallotBlock> highestAccepted() {
        return poll.highestAccepted(knownVersion() + 1, own.block(decided()));
    }

    private void vote(CellRecord value) {
        own.enterNext();
        phaseOne(value);
    }

    private void phaseOne(@Nullable CellRecord value) {
        proposal = value;
        enter(Mode.PHASE1);
    }

    private void promised(long nowNs) {
        Optional<CellRecord> value = settle().flatMap(BallotBlock::candidate).or(() -> Optional.ofNullable(proposal));
        if (value.isPresent()) {
            accept(value.get());
        } else {
            own.prepare();
            endPass(nowNs);
        }
    }

    private void accept(CellRecord value) {
        own.accept(value);
        enter(Mode.PHASE2);
    }

    /** No block of the majority showed a later version, so this one answers all that the pass covers. */
    private void decide(long nowNs) {
        CellRecord value = own.candidate();
        adopt(value);
        requests.answerableFrom(value.version());
        requests.settle(value);
        if (mayWriteFirst && isCurrent()) {
            pace.rest();
            beginPass();
            own.enterNext();
            phaseOne(null);
        } else {
            endPass(nowNs);
        }
    }
}
