package io.quorumfence.agent.storage;

import io.quorumfence.config.CellConfig;
import io.quorumfence.model.Beat;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.Ballots;
import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.Entry;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.PackedBallot;
import io.quorumfence.wire.StorageBlocks;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * What goes into the blocks of a freshly formatted quorum storage: the first record of a new cell, or what the other
 * storages hold, so that a replaced storage forgets no vote.
 *
 * @param first what a host's ballot block says that has no other
 * @param beats the hosts' last ones, taken over from the other storages, by host index; empty for a new cell
 * @param marks the catalog changes that those beats name: a host that is down cannot write them again
 * @param ballots taken over likewise
 * @param mails taken over likewise
 */
record InitContent(
        CellRecord first,
        Map<Integer, Beat> beats,
        Map<Beat, BeatMarks> marks,
        Map<Integer, BallotBlock> ballots,
        Map<StorageSurvey.MailPlace, MailEntry> mails) {

    /** A cell that starts: nobody has joined, and numbers go on above those of the past. */
    static InitContent ofNewCell(CellConfig config, long firstNumber) {
        CellRecord first = CellRecord.first(config.cell(), config.hosts(), config.storageIds());
        CellRecord numbered = new CellRecord(
                first.cell(),
                first.version(),
                first.membership(),
                first.members(),
                first.storages(),
                first.goneHistory(),
                first.hosts(),
                first.claims(),
                first.permits(),
                firstNumber);
        return new InitContent(numbered, Map.of(), Map.of(), Map.of(), Map.of());
    }

    /**
     * A cell that goes on. Any value that was decided lies on at least one of the other storages, and of each host's
     * blocks there the newest is not older than what it got acknowledged by a majority.
     */
    static InitContent ofLivingCell(CellConfig config, List<StorageSurvey> others) {
        return new InitContent(
                CellRecord.first(config.cell(), config.hosts(), config.storageIds()),
                StorageSurvey.newestBeats(others),
                StorageSurvey.allMarks(others),
                StorageSurvey.newestBallots(others),
                StorageSurvey.newestMails(others));
    }

    boolean isTakenOver() {
        return !ballots.isEmpty();
    }

    /** Every block but the header's, in the order they lie. */
    void blocks(StorageBlocks to, Consumer<BlockWrite> writes) {
        Layout layout = to.layout();
        for (int host = 0; host < layout.capacity(); host++) {
            for (int copy = 0; copy < Layout.COPIES; copy++) {
                Beat beat = beats.get(host);
                writes.accept(
                        beat == null
                                ? to.sealEmptyBeat(host, copy)
                                : to.sealBeat(host, copy, 1, beat, marks.getOrDefault(beat, BeatMarks.NONE)));
            }
        }
        for (int suspect = 0; suspect < layout.capacity(); suspect++) {
            for (int claimer = 0; claimer < layout.capacity(); claimer++) {
                mail(to, suspect, claimer, writes);
            }
        }
        Ballots packer = new Ballots(to);
        List<PackedBallot> packed = IntStream.range(0, layout.capacity())
                .mapToObj(host -> packer.pack(ballots.getOrDefault(host, BallotBlock.of(first))))
                .toList();
        for (int host = 0; host < layout.capacity(); host++) {
            for (int copy = 0; copy < Layout.COPIES; copy++) {
                writes.accept(to.sealBallot(host, copy, 1, packed.get(host)));
            }
        }
        for (int host = 0; host < layout.capacity() && layout.format() > 1; host++) {
            for (int copy = 0; copy < Layout.COPIES; copy++) {
                Layout.Range slot = layout.checkpoint(host, copy);
                byte[] used = packed.get(host)
                        .checkpoint()
                        .map(it -> it.into(slot).bytes())
                        .orElse(new byte[0]);
                writes.accept(new BlockWrite(slot.offset(), Arrays.copyOf(used, slot.length()), Entry.Stamp.NONE));
            }
        }
    }

    private void mail(StorageBlocks to, int suspect, int claimer, Consumer<BlockWrite> writes) {
        Optional<MailEntry> mail = Optional.ofNullable(mails.get(new StorageSurvey.MailPlace(suspect, claimer)));
        for (int copy = 0; copy < Layout.COPIES; copy++) {
            int place = copy;
            writes.accept(mail.map(entry -> to.sealMail(suspect, claimer, place, 1, entry))
                    .orElseGet(() -> to.sealEmptyMail(suspect, claimer, place)));
        }
    }
}
