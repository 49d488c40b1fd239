package io.quorumfence.agent.storage;

import io.quorumfence.agent.storage.WorkerIo.Done;
import io.quorumfence.agent.storage.WorkerIo.OwnWrite;
import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.model.IoResult;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.Slot;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.wire.Ballots;
import io.quorumfence.wire.CeilingException;
import io.quorumfence.wire.Entry;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.StorageBlocks;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * An open worker: carries out one command after the other. Confined to the worker's thread; blocks with the storage.
 *
 * <p>A beat alternates between its two copies. Mail and ballots are written to both, one after the other: what was
 * acknowledged there must outlive the loss of one copy, and a late write of a dead predecessor hits one at most.
 */
final class WorkerSession {
    private static final int DETAIL_MAX = 300;
    private static final String NOT_INSPECTED = "this host's checkpoints cannot be read";

    private final WorkerScope scope;
    private final WorkerIo io;
    private final StorageBlocks blocks;
    private final Ballots ballots;
    private final Layout layout;
    private final WorkerMemory memory;
    private final OwnSlots own;

    private MarkExchange marks = MarkExchange.NONE;

    WorkerSession(WorkerScope scope, WorkerIo io, StorageBlocks blocks, WorkerMemory memory, OwnSlots own) {
        ballots = own.ballots;
        this.scope = scope;
        this.io = io;
        this.blocks = blocks;
        layout = blocks.layout();
        this.memory = memory;
        this.own = own;
    }

    /** Called before the first command. */
    void exchange(MarkExchange with) {
        marks = with;
    }

    /** Bytes that a ballot block of this storage holds. */
    int ballotRoom() {
        return layout.ballotRoom();
    }

    /** How many VMs a beat on this storage lists. */
    int beatVms() {
        return layout.beatVms();
    }

    /** How many hosts this storage has room for. */
    int capacity() {
        return layout.capacity();
    }

    /** The entries of this host on this storage, and the reader that has opened its ballot block. */
    record OwnSlots(OwnSlot beat, BallotWriter ballot, List<OwnSlot> mails, Ballots ballots) {}

    /**
     * Carries out one command.
     *
     * @throws WorkerGoneException the process ended; whether a write landed is unknown
     * @throws WorkerShutException the storage may not be used any more
     */
    StorageObservation run(StorageCommand command) throws WorkerGoneException, WorkerShutException {
        try {
            if (command instanceof StorageCommand.BeatRound c) {
                return beatRound(c);
            } else if (command instanceof StorageCommand.ScanBeats c) {
                return scanBeats(c);
            } else if (command instanceof StorageCommand.MailRound c) {
                return mailRound(c);
            } else if (command instanceof StorageCommand.BallotRound c) {
                List<OwnWrite> writes = ballotWrites(c.block());
                return writes.isEmpty()
                        ? StorageFailures.of(c, IoResult.failure(0, 0, NOT_INSPECTED))
                        : ballots(c, writes);
            } else if (command instanceof StorageCommand.ReadBallot c) {
                return ballot(c);
            }
            return ballots(command, List.of());
        } catch (CeilingException e) {
            return StorageFailures.of(command, IoResult.failure(0, 0, e.line()));
        }
    }

    /**
     * Writes the own entries that lie there under an older MAC key once more, as they are: before the others stop
     * accepting that key. Beats come by themselves.
     */
    void writeAgain(Entry<BallotBlock> ballot, List<Entry<MailEntry>> mails)
            throws WorkerGoneException, WorkerShutException {
        int self = scope.selfIndex();
        if (blocks.isUnderOtherKey(ballot) && ballot.slot().value().isPresent()) {
            List<OwnWrite> writes = ballotWrites(ballot.slot().value().get());
            if (writes.isEmpty()) {
                throw WorkerShutException.forNow(NOT_INSPECTED);
            }
            again(writes);
            ballotAcknowledged(writes);
        }
        for (int host = 0; host < mails.size(); host++) {
            int suspect = host;
            Entry<MailEntry> mail = mails.get(host);
            if (blocks.isUnderOtherKey(mail)) {
                again(WorkerIo.both(
                        own.mails.get(host),
                        (copy, number) -> blocks.sealMailAgain(suspect, self, copy, number, mail.slot())));
            }
        }
    }

    private void again(List<OwnWrite> writes) throws WorkerGoneException, WorkerShutException {
        IoResult written = io.perform(writes, List.of(), WorkerIo.NO_BEATS).io();
        if (!written.ok()) {
            throw WorkerShutException.forNow(
                    "this host's blocks cannot be written with the new MAC key: " + written.detail());
        }
    }

    private StorageObservation beatRound(StorageCommand.BeatRound c) throws WorkerGoneException, WorkerShutException {
        BeatMarks ownMarks = marks.own();
        List<OwnWrite> write = WorkerIo.alternating(
                own.beat, (copy, number) -> blocks.sealOwnBeat(scope.selfIndex(), copy, number, c.beat(), ownMarks));
        long number = write.get(0).number();
        memory.beat(memory.beat().trying(number));
        int hosts = scope.members().size();
        Done done = io.perform(write, List.of(layout.mailRow(scope.selfIndex(), hosts)), layout.beats(hosts));
        if (!done.io().ok()) {
            return StorageFailures.of(c, done.io());
        }
        List<String> notes = new ArrayList<>();
        List<Slot<MailEntry>> mail = ownMail(done.reads().get(0), notes);
        Map<HostId, Slot<Beat>> beats;
        try {
            beats = allBeats(done.beats(), notes);
        } catch (WorkerShutException e) {
            // Not on a storage that came back old: an agent killed here would leave a successor that misses nothing.
            if (!e.isWentBack()) {
                memory.beat(memory.beat().acknowledge(number));
            }
            throw e;
        }
        memory.beat(memory.beat().acknowledge(number));
        return new StorageObservation.BeatRoundDone(c.storage(), c.op(), noted(done.io(), notes), mail, beats);
    }

    private StorageObservation scanBeats(StorageCommand.ScanBeats c) throws WorkerGoneException, WorkerShutException {
        Done done =
                io.perform(List.of(), List.of(), layout.beats(scope.members().size()));
        if (!done.io().ok()) {
            return StorageFailures.of(c, done.io());
        }
        List<String> notes = new ArrayList<>();
        Map<HostId, Slot<Beat>> beats = allBeats(done.beats(), notes);
        return new StorageObservation.BeatsScanned(c.storage(), c.op(), noted(done.io(), notes), beats);
    }

    private StorageObservation mailRound(StorageCommand.MailRound c) throws WorkerGoneException, WorkerShutException {
        int suspect = scope.members().indexOf(c.suspect());
        if (suspect < 0
                || !c.entry().claimer().equals(scope.self())
                || !c.entry().suspect().equals(c.suspect())) {
            throw new IllegalStateException("mail of " + scope.self() + " for " + c.suspect() + ": " + c.entry());
        }
        List<OwnWrite> writes = WorkerIo.both(
                own.mails.get(suspect),
                (copy, number) -> blocks.sealMail(suspect, scope.selfIndex(), copy, number, c.entry()));
        Done done = io.perform(writes, List.of(), layout.beats(Math.max(suspect, scope.selfIndex()) + 1));
        if (!done.io().ok()) {
            return StorageFailures.of(c, done.io());
        }
        judgeOwnBeat(beatOf(scope.selfIndex(), done.beats()));
        Entry<Beat> entry = openBeat(suspect, done.beats());
        List<String> notes = new ArrayList<>();
        note(notes, "beat of " + c.suspect(), entry);
        return new StorageObservation.MailRoundDone(c.storage(), c.op(), noted(done.io(), notes), entry.slot());
    }

    /** None when they could not be prepared. */
    private List<OwnWrite> ballotWrites(BallotBlock block) throws WorkerGoneException {
        List<OwnWrite> writes = own.ballot.writes(block, io::read);
        if (!writes.isEmpty()) {
            memory.ballot(memory.ballot().trying(writes.get(0).number()));
        }
        return writes;
    }

    private void ballotAcknowledged(List<OwnWrite> writes) {
        own.ballot.acknowledged();
        memory.ballot(memory.ballot().acknowledge(writes.get(0).number()));
    }

    private StorageObservation ballots(StorageCommand c, List<OwnWrite> writes)
            throws WorkerGoneException, WorkerShutException {
        Done done = io.perform(writes, List.of(layout.ballots(scope.members().size())), layout.beat(scope.selfIndex()));
        if (!done.io().ok()) {
            return StorageFailures.of(c, done.io());
        }
        judgeOwnBeat(done.beats());
        if (!writes.isEmpty()) {
            ballotAcknowledged(writes);
        }
        List<Entry<BallotBlock>> entries = ballots.openCurrent(done.reads().get(0), scope.selfIndex(), io::read);
        List<String> notes = new ArrayList<>();
        Map<HostId, Slot<BallotBlock>> all = new LinkedHashMap<>();
        for (int host = 0; host < scope.members().size(); host++) {
            HostId member = scope.members().get(host);
            Entry<BallotBlock> entry = entries.get(host);
            if (host == scope.selfIndex()) {
                judge("ballot block", own.ballot.slot(), entry);
            }
            note(notes, "ballot block of " + member, entry);
            all.put(member, entry.slot());
        }
        return new StorageObservation.BallotsRead(
                c.storage(), c.op(), noted(done.io(), notes), !writes.isEmpty(), Collections.unmodifiableMap(all));
    }

    private StorageObservation ballot(StorageCommand.ReadBallot c) throws WorkerGoneException, WorkerShutException {
        int host = scope.members().indexOf(c.of());
        Done done = io.perform(List.of(), List.of(layout.ballot(host)), layout.beat(scope.selfIndex()));
        if (!done.io().ok()) {
            return StorageFailures.of(c, done.io());
        }
        judgeOwnBeat(done.beats());
        Entry<BallotBlock> entry = ballots.open(host, done.reads().get(0), io::read);
        List<String> notes = new ArrayList<>();
        note(notes, "ballot block of " + c.of(), entry);
        return new StorageObservation.BallotsRead(
                c.storage(), c.op(), noted(done.io(), notes), false, Map.of(c.of(), entry.slot()));
    }

    private List<Slot<MailEntry>> ownMail(ByteBuffer row, List<String> notes) {
        List<Slot<MailEntry>> mail = new ArrayList<>();
        for (int claimer = 0; claimer < scope.members().size(); claimer++) {
            HostId member = scope.members().get(claimer);
            Entry<MailEntry> entry = blocks.openMail(
                    scope.selfIndex(), claimer, scope.self(), member, row.slice(claimer * Layout.PAIR, Layout.PAIR));
            if (claimer != scope.selfIndex() && !entry.slot().equals(Slot.empty())) {
                note(notes, "mail of " + member, entry);
                mail.add(entry.slot());
            }
        }
        return mail;
    }

    private Map<HostId, Slot<Beat>> allBeats(ByteBuffer pairs, List<String> notes) throws WorkerShutException {
        Map<HostId, Slot<Beat>> beats = new LinkedHashMap<>();
        for (int host = 0; host < scope.members().size(); host++) {
            HostId member = scope.members().get(host);
            Entry<Beat> entry = openBeat(host, pairs);
            if (host == scope.selfIndex()) {
                judge("beat", own.beat, entry);
            }
            note(notes, "beat of " + member, entry);
            beats.put(member, entry.slot());
        }
        return Collections.unmodifiableMap(beats);
    }

    /** Recovery gets the catalog changes in a beat before the core sees the beat, and so before any proof by it. */
    private Entry<Beat> openBeat(int host, ByteBuffer pairs) {
        HostId member = scope.members().get(host);
        return blocks.openBeat(host, member, beatOf(host, pairs), found -> {
            if (host != scope.selfIndex()) {
                marks.read(member, found);
            }
        });
    }

    private ByteBuffer beatOf(int host, ByteBuffer pairs) {
        return pairs.slice(host * layout.beatPair(), layout.beatPair());
    }

    /** Beats are written all the time, so they tell first that a storage came back old, before a vote counts there. */
    private void judgeOwnBeat(ByteBuffer pair) throws WorkerShutException {
        judge("beat", own.beat, blocks.openBeat(scope.selfIndex(), scope.self(), pair));
    }

    private void judge(String what, OwnSlot slot, Entry<?> read) throws WorkerShutException {
        switch (slot.judge(read)) {
            case WENT_BACK -> throw WorkerShutException.wentBack(slot.wentBack(what, read), memory.epoch());
            case SECOND_WRITER -> throw WorkerShutException.forGood(WorkerOpening.secondAgent(scope, bootOf(read)));
            case LOST ->
                throw WorkerShutException.forNow(
                        "this host's " + what + " is unreadable although its write was acknowledged: " + read.detail());
            case FINE -> {}
        }
    }

    private static Optional<UUID> bootOf(Entry<?> read) {
        return read.slot()
                .value()
                .filter(Beat.class::isInstance)
                .map(beat -> ((Beat) beat).incarnation().bootId());
    }

    private static void note(List<String> notes, String what, Entry<?> entry) {
        if (entry.slot().unknown()) {
            notes.add(what + " " + entry.detail());
        }
    }

    /** An operation that went well may still have met blocks that nobody can read. */
    private static IoResult noted(IoResult io, List<String> notes) {
        String detail = String.join("; ", notes);
        String cut = detail.length() > DETAIL_MAX ? detail.substring(0, DETAIL_MAX) : detail;
        return new IoResult(io.ok(), io.startNs(), io.endNs(), cut);
    }
}
