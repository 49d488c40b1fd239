package io.quorumfence.sim.world;

import io.quorumfence.model.IoResult;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.wire.Layout;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The worker process of one host for one storage. Its operation runs its steps in order and outlives the agent; a new
 * worker stays shut until the old operation has ended (rule R2).
 */
public final class SimWorker {
    private static final String WENT_BACK = "went back in time; out of the quorum until storage-init";
    private static final String CAME_BACK_OLD = "came back old, noticed by another host: initialise it anew";
    /** An own beat of unknown origin is watched for so many beats before the worker opens. */
    private static final int WATCHED_BEATS = 3;

    private final SimHost host;
    private final SimStorage storage;
    private @Nullable Op op;
    private boolean shut;
    private boolean asked;
    /** What this boot was told has landed; on tmpfs, so a restarted agent knows it too. */
    private @Nullable BallotBlock landedBallot;

    /** The storage has lost some of it, and the next read of such blocks shows it: this worker is shut for good. */
    private boolean lostBeat;

    private boolean lostBallot;
    private boolean shutForGood;
    /** Whether that was this boot's own to notice. */
    private boolean misses;

    /** What this boot knows of the storage: nothing before its worker was open there once. */
    private boolean wasOpen;

    /** Which attempt to open it is under way; the ones before are void. */
    private int attempt;

    private final ArrayDeque<StorageCommand> queue = new ArrayDeque<>();

    private static final class Op {
        final StorageCommand command;
        final int process;
        final long startNs;
        final long sentNs;
        boolean landed;
        boolean showsLoss;
        List<Slot<MailEntry>> row = List.of();

        Op(StorageCommand command, int process, long startNs, long sentNs) {
            this.command = command;
            this.process = process;
            this.startNs = startNs;
            this.sentNs = sentNs;
        }
    }

    SimWorker(SimHost host, SimStorage storage) {
        this.host = host;
        this.storage = storage;
    }

    boolean isOpen() {
        return !shut && !asked;
    }

    boolean isOf(StorageId id) {
        return storage.id.equals(id);
    }

    void boot() {
        op = null;
        queue.clear();
        shut = false;
        asked = false;
        landedBallot = null;
        lostBeat = false;
        lostBallot = false;
        shutForGood = false;
        misses = false;
        wasOpen = false;
        attempt++;
    }

    /**
     * What this boot wrote there and is gone, its next operation shows. Whoever is at work and has written nothing
     * since the picture has nothing to miss: its operator keeps it away (decision 0013).
     */
    void wentBack(boolean beatLost, BallotBlock ballot) {
        if (wasOpen) {
            lostBeat = true;
            lostBallot |= landedBallot != null && ballot.compareTo(landedBallot) < 0;
            misses |= beatLost || lostBallot;
        }
    }

    /** Whether this read shows that an own block is older than it was written: every one shows the own beat. */
    private boolean showsLoss(StorageCommand command) {
        boolean ballots =
                command instanceof StorageCommand.ReadBallots || command instanceof StorageCommand.BallotRound;
        return lostBeat || (ballots && lostBallot);
    }

    private void shutForGood(Op mine) {
        op = null;
        queue.clear();
        shutForGood = true;
        host.note("lane " + storage.id + " went back in time");
        if (mine.process == host.agent.process() && !shut) {
            shut = true;
            host.agent.offer(new StorageObservation.LaneShut(storage.id, WENT_BACK, true));
            leaveWord();
        }
    }

    private void leaveWord() {
        int process = host.agent.process();
        if (misses) {
            host.after(latency(), () -> leaveWord(process));
        }
    }

    /** Again and again: the storage may come back once more, without it. */
    private void leaveWord(int process) {
        if (process != host.agent.process()
                || host.cell.faults.waits(host.index, storage.index, () -> leaveWord(process))) {
            return;
        }
        if (!host.cell.faults.isFailing(host.index, storage.index)) {
            host.agent.run(process, () -> storage.sayOld(host));
        }
        host.after(beatNs(), () -> leaveWord(process));
    }

    private long beatNs() {
        return host.config.deadlines().beat().toNanos();
    }

    void agentStarted() {
        shut = false;
        asked = host.config.storageIds().contains(storage.id);
        openIfFree();
    }

    void agentDied() {
        asked = false;
        attempt++;
    }

    /** The worker's process dies; the kernel still holds what it was doing. */
    public void kill() {
        if (host.agent.state() == null || shut || !host.config.storageIds().contains(storage.id)) {
            return;
        }
        shut = true;
        attempt++;
        queue.clear(); // what it had not begun dies with it
        int mine = host.agent.process();
        host.note("lane " + storage.id + " dies");
        host.agent.offer(new StorageObservation.LaneShut(storage.id, "its process died", false));
        host.after(50 * SimCell.MILLI, () -> {
            if (mine == host.agent.process()) {
                asked = true;
                openIfFree();
            }
        });
    }

    private void openIfFree() {
        if (!asked) {
            return;
        }
        if (!storage.isReady) {
            host.after(beatNs(), this::openIfFree);
            return;
        }
        if (shutForGood || lostBeat || lostBallot) {
            asked = false;
            shut = true;
            host.agent.offer(new StorageObservation.LaneShut(storage.id, WENT_BACK, true));
            leaveWord();
            return;
        }
        if (op != null) {
            host.agent.offer(new StorageObservation.LaneShut(
                    storage.id, "the predecessor's operation has not ended yet", false));
            return;
        }
        asked = false;
        attempt++;
        if (storage.isOld() && !wasOpen) {
            openFirst(attempt, false);
        } else {
            open();
        }
    }

    private void open() {
        shut = false;
        wasOpen = true;
        if (host.cell.recovery != null) {
            host.cell.recovery.marks.opens(host, storage);
        }
        host.agent.offer(
                new StorageObservation.LaneOpened(storage.id, Layout.standard().ballotRoom(), Optional.empty()));
    }

    /** A host that boots has nothing there to miss: it looks whether others did, before and after it has watched. */
    private void openFirst(int mine, boolean watched) {
        if (mine != attempt || host.cell.faults.waits(host.index, storage.index, () -> openFirst(mine, watched))) {
            return;
        }
        // Where everybody who knew better died before he looked there, only the operator can know (decision 0192).
        if (storage.saysOld() || (watched && !storage.isNoticed())) {
            shut = true;
            host.note("lane " + storage.id + " stays shut: " + CAME_BACK_OLD);
            host.agent.offer(new StorageObservation.LaneShut(storage.id, CAME_BACK_OLD, true));
        } else if (watched) {
            open();
        } else {
            host.after(WATCHED_BEATS * beatNs(), () -> openFirst(mine, true));
        }
    }

    /** A write in flight when the power goes may be lost, or land within T_flight. */
    void powerLost() {
        Op last = op;
        op = null;
        if (last != null && !last.landed && SimStorage.writes(last.command) && host.cell.chance(0.5)) {
            long flight = host.cell.edgy(host.config.flight().toNanos());
            if (last.command instanceof StorageCommand.BeatRound) {
                host.cell.lateBeatNs = Math.max(host.cell.lateBeatNs, host.cell.time.nowNs() + flight);
            }
            host.cell.time.after(flight, () -> storage.land(host, last.command, last.sentNs, last.process));
        }
    }

    /** Whether a mail is on its way to the storage. */
    public boolean isMailing() {
        return op != null && op.command instanceof StorageCommand.MailRound && !op.landed;
    }

    /** The ballot block that is on its way to the storage. */
    public Optional<BallotBlock> ballotUnderWay() {
        return op != null && op.command instanceof StorageCommand.BallotRound round && !op.landed
                ? Optional.of(round.block())
                : Optional.empty();
    }

    void carry(StorageCommand command) {
        if (shut) {
            return; // the agent has been told already
        }
        if (op != null || !queue.isEmpty()) {
            // Decided before the agent heard that the worker is a new one; the worker takes one after the other.
            queue.add(command);
            return;
        }
        begin(command);
    }

    private void begin(StorageCommand command) {
        Op mine = new Op(command, host.agent.process(), host.nowNs(), host.cell.time.nowNs());
        op = mine;
        if (host.cell.recovery != null) {
            host.cell.recovery.marks.begins(host, storage, command);
        }
        if (SimStorage.writes(command)) {
            host.cell.time.after(latency(), () -> write(mine));
        } else {
            mine.landed = true;
            host.cell.time.after(latency(), () -> read(mine));
        }
    }

    private long latency() {
        return host.cell.faults.ioNs(host.index, storage.index);
    }

    private void write(Op mine) {
        if (op != mine || mine.landed) {
            return;
        }
        if (host.cell.faults.waits(host.index, storage.index, () -> write(mine))) {
            return;
        }
        if (host.cell.faults.isFailing(host.index, storage.index)) {
            fail(mine);
            return;
        }
        if (host.cell.faults.isReadOnly(host.index, storage.index)) {
            mine.landed = true;
            finish(mine, storage.failed(mine.command), false);
            return;
        }
        mine.landed = true;
        storage.land(host, mine.command, mine.sentNs, mine.process);
        afterwards(() -> read(mine));
    }

    private void fail(Op mine) {
        boolean lands = !mine.landed && SimStorage.writes(mine.command) && host.cell.chance(0.5);
        mine.landed = true;
        if (lands) {
            storage.land(host, mine.command, mine.sentNs, mine.process); // an error says nothing of what was written
        }
        finish(mine, storage.failed(mine.command), false);
    }

    private void landed(StorageCommand command, boolean ok) {
        if (ok && command instanceof StorageCommand.BallotRound c) {
            landedBallot = c.block();
            host.ballotNs = host.cell.time.nowNs();
        }
    }

    /** The next step begins on the host, or had begun before the host stopped. */
    private void afterwards(Runnable next) {
        long delay = latency();
        if (host.cell.chance(0.5)) {
            host.after(delay, next);
        } else {
            host.cell.time.after(delay, next);
        }
    }

    private void read(Op mine) {
        if (op != mine) {
            return;
        }
        if (host.cell.faults.waits(host.index, storage.index, () -> read(mine))) {
            return;
        }
        if (host.cell.faults.isFailing(host.index, storage.index)) {
            fail(mine);
            return;
        }
        if (mine.command instanceof StorageCommand.BeatRound) {
            mine.row = storage.row(host.id);
            if (host.cell.faults.torn > 0 && mine.row.stream().anyMatch(Slot::unknown)) {
                host.cell.faults.tore(host, storage.index);
            }
            if (host.cell.chance(0.25)) {
                afterwards(() -> complete(mine));
                return;
            }
        }
        complete(mine);
    }

    private void complete(Op mine) {
        if (op == mine) {
            mine.showsLoss = showsLoss(mine.command);
            finish(mine, storage.read(host, mine.command, mine.row), true);
        }
    }

    private void finish(Op mine, SimStorage.Reading reading, boolean ok) {
        host.after(latency(), () -> {
            if (op != mine) {
                return;
            }
            if (mine.showsLoss) {
                shutForGood(mine);
                return;
            }
            op = null;
            landed(mine.command, ok);
            if (mine.process != host.agent.process()) {
                queue.clear();
            }
            boolean heard = mine.process == host.agent.process() && !shut;
            if (heard) {
                long endNs = host.nowNs();
                StorageObservation result = reading.at(
                        ok ? IoResult.success(mine.startNs, endNs) : IoResult.failure(mine.startNs, endNs, "injected"));
                if (host.cell.recovery != null) {
                    host.cell.recovery.marks.read(host, storage, result);
                }
                host.agent.offer(result);
            } else {
                openIfFree();
            }
            if (op == null && !queue.isEmpty()) {
                begin(queue.poll());
            }
        });
    }
}
