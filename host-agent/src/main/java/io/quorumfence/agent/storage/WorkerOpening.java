package io.quorumfence.agent.storage;

import io.quorumfence.model.Beat;
import io.quorumfence.model.MailEntry;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.wire.Ballots;
import io.quorumfence.wire.Entry;
import io.quorumfence.wire.HeaderCodec;
import io.quorumfence.wire.HeaderRead;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.StorageBlocks;
import io.quorumfence.wire.StorageHeader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Checks a storage before its worker uses it: that it is the right one, has lost no writes, and that only this host
 * writes this host's slots there. Confined to the worker's thread; blocks with the storage.
 */
final class WorkerOpening {
    private final WorkerScope scope;
    private final HeaderCodec headers;
    private final Pause pause;
    private final MarkExchange marks;

    WorkerOpening(WorkerScope scope, Pause pause) {
        this(scope, pause, MarkExchange.NONE);
    }

    /** @param marks gets the catalog changes named in this host's last beat, which the worker will overwrite */
    WorkerOpening(WorkerScope scope, Pause pause, MarkExchange marks) {
        this.marks = marks;
        this.scope = scope;
        this.pause = pause;
        headers = new HeaderCodec(scope.keys());
    }

    /** Waits, or throws when the worker is to end. */
    interface Pause {
        void await(Duration span) throws InterruptedException;
    }

    /** The entries that this host is the single writer of. */
    private record OwnEntries(
            Entry<Beat> beat, Entry<BallotBlock> ballot, boolean usesCheckpoint, List<Entry<MailEntry>> mails) {}

    WorkerSession open(StorageLink process) throws WorkerGoneException, WorkerShutException, InterruptedException {
        StorageHeader header = readHeader(process);
        StorageBlocks blocks = new StorageBlocks(scope.keys(), header);
        Ballots ballots = new Ballots(blocks);
        WorkerMemory memory = remembered(header);
        long readFromNs = System.nanoTime();
        OwnEntries own = readOwn(process, blocks, ballots);
        Duration oneRead = Duration.ofNanos(System.nanoTime() - readFromNs);
        checkNotOlder("beat", own.beat, memory.beat(), header.initEpoch());
        checkNotOlder("ballot block", own.ballot, memory.ballot(), header.initEpoch());
        OldMark mark = new OldMark(scope, headers);
        mark.refuseOwn(memory, own.mails.get(scope.selfIndex()));
        // Who has written there in this boot finds out by itself: a host with a sick view takes it from nobody at work.
        boolean mustBelieve = !memory.hasWritten();
        if (mustBelieve) {
            mark.refuse(process, blocks);
        }
        if (mayBeAlive(own.beat, memory.beat())) {
            pause.await(scope.watch(oneRead));
            OwnEntries later = readOwn(process, blocks, ballots);
            if (!later.beat.copies().equals(own.beat.copies())) {
                throw WorkerShutException.forNow(secondAgent(scope, boot(later.beat)));
            }
            if (mustBelieve) {
                // Whoever was at work when it came back old has beaten there by now, and left word.
                mark.refuse(process, blocks);
            }
        }
        WorkerIo io = new WorkerIo(process, new WorkerHeaders(headers, scope, header));
        WorkerSession session = new WorkerSession(scope, io, blocks, memory, slots(own, memory, blocks, ballots));
        session.writeAgain(own.ballot, own.mails);
        return session;
    }

    private WorkerSession.OwnSlots slots(OwnEntries own, WorkerMemory memory, StorageBlocks blocks, Ballots ballots) {
        OwnSlot ballot = new OwnSlot(own.ballot, memory.ballot().tried());
        return new WorkerSession.OwnSlots(
                new OwnSlot(own.beat, memory.beat().tried()),
                new BallotWriter(blocks, ballots, scope.selfIndex(), ballot, own.usesCheckpoint),
                own.mails.stream().map(entry -> new OwnSlot(entry, 0)).toList(),
                ballots);
    }

    StorageHeader readHeader(StorageLink process) throws WorkerGoneException, WorkerShutException {
        HeaderRead read = headers.open(read(process, List.of(Layout.header())).get(0));
        if (read instanceof HeaderRead.Found found) {
            Optional<String> unfit = found.header()
                    .whyUnfit(
                            scope.cell(), scope.storage().id(), scope.members().size());
            if (unfit.isPresent()) {
                throw WorkerShutException.forNow(unfit.get());
            }
            return found.header();
        }
        throw WorkerShutException.forNow(WorkerHeaders.whyNone(read));
    }

    /**
     * A storage whose init epoch went back was restored from an older copy; a later one was initialised again. When a
     * new cell began with that, this boot keeps the record, promises and numbers of the one before (decision 0195).
     */
    private WorkerMemory remembered(StorageHeader header) throws WorkerShutException {
        Optional<WorkerMemory> memory = WorkerMemory.load(scope.memory());
        if (memory.isPresent() && memory.get().epoch() > header.initEpoch()) {
            long was = memory.get().epoch();
            throw WorkerShutException.wentBack(
                    "went back in time: init epoch " + header.initEpoch() + ", was " + was
                            + "; out of the quorum until storage-init",
                    was);
        }
        if (memory.isPresent() && memory.get().epoch() < header.cellEpoch()) {
            throw WorkerShutException.newCell(WorkerHeaders.newCell(header));
        }
        return memory.filter(known -> known.epoch() == header.initEpoch())
                .orElseGet(() -> WorkerMemory.fresh(scope.memory(), header.initEpoch()));
    }

    private OwnEntries readOwn(StorageLink process, StorageBlocks blocks, Ballots ballots)
            throws WorkerGoneException, WorkerShutException {
        Layout layout = blocks.layout();
        int self = scope.selfIndex();
        List<Layout.Range> ranges = new ArrayList<>();
        ranges.add(layout.beat(self));
        ranges.add(layout.ballot(self));
        for (int suspect = 0; suspect < scope.members().size(); suspect++) {
            ranges.add(layout.mail(suspect, self));
        }
        ranges.add(layout.last());
        List<ByteBuffer> pairs = read(process, ranges);
        List<Entry<MailEntry>> mails = new ArrayList<>();
        for (int suspect = 0; suspect < scope.members().size(); suspect++) {
            mails.add(
                    blocks.openMail(suspect, self, scope.members().get(suspect), scope.self(), pairs.get(2 + suspect)));
        }
        return new OwnEntries(
                blocks.openBeat(self, scope.self(), pairs.get(0), found -> marks.read(scope.self(), found)),
                ballots.open(self, pairs.get(1), process::read),
                ballots.usesCheckpoint(self, pairs.get(1)),
                mails);
    }

    static List<ByteBuffer> read(StorageLink process, List<Layout.Range> ranges)
            throws WorkerGoneException, WorkerShutException {
        WorkerReply reply = process.run(new WorkerOp(List.of(), ranges));
        if (!reply.ok()) {
            throw WorkerShutException.forNow(reply.text());
        }
        return reply.reads();
    }

    /**
     * A write that landed and was not acknowledged may have hung while the storage was restored. It went over the older
     * copy, so the other one shows whether what was acknowledged is still there.
     */
    private static void checkNotOlder(String what, Entry<?> found, WorkerMemory.Mark mark, long epoch)
            throws WorkerShutException {
        long newest = found.newest().map(Entry.Stamp::writeSequence).orElse(-1L);
        long telling = newest > mark.acknowledged() ? oldest(found) : newest;
        if (telling >= 0 && telling < mark.acknowledged()) {
            throw WorkerShutException.wentBack(OwnSlot.wentBack(what, telling, mark.acknowledged()), epoch);
        }
    }

    private static long oldest(Entry<?> found) {
        return found.copies().stream()
                .flatMap(Optional::stream)
                .mapToLong(Entry.Stamp::writeSequence)
                .min()
                .orElse(-1);
    }

    /** A beat that no agent of this boot is known to have written may have a living writer elsewhere. */
    private static boolean mayBeAlive(Entry<Beat> beat, WorkerMemory.Mark mark) {
        boolean written = beat.slot().unknown() || beat.slot().value().isPresent();
        return written && beat.newest().map(Entry.Stamp::writeSequence).orElse(0L) > mark.tried();
    }

    private static Optional<UUID> boot(Entry<Beat> entry) {
        return entry.slot().value().map(beat -> beat.incarnation().bootId());
    }

    static String secondAgent(WorkerScope scope, Optional<UUID> boot) {
        return "second agent with host id " + scope.self()
                + boot.map(id -> " (kernel boot " + id + ")").orElse("")
                + " writes here; check 'host' in agent.yaml on every host";
    }
}
