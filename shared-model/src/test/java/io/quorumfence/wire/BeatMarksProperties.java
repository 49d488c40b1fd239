package io.quorumfence.wire;

import static io.quorumfence.wire.StorageBlockProperties.pair;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.Beat;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.Slot;
import io.quorumfence.model.Terms;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.model.recovery.BeatMarks.Mark;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

class BeatMarksProperties {
    private static final HostId H1 = Samples.host(0);
    private static final UUID NIL = new UUID(0, 0);
    private static final List<Layout> LAYOUTS = List.of(
            new Layout(4, 8192),
            Layout.checkpointed(4),
            new Layout(4, 8192, Layout.BLOCK, 8192, Layout.PAIR),
            new Layout(4, 8192, Layout.BEAT_BLOCK_MAX, 8192, Layout.PAIR));

    @Property(tries = 300, seed = "32")
    void theBeatIsUnchangedAndTheMarksComeBack(
            @ForAll long seed, @ForAll @IntRange(max = 200) int vms, @ForAll @IntRange(max = 20) int count) {
        Beat beat = new Samples(seed).beat(H1, vms);
        BeatMarks marks = marks(seed, count);
        for (Layout layout : LAYOUTS.subList(0, 2)) {
            assertThat(throughBlock(layout, beat, marks))
                    .isEqualTo(new BeatCodec.Marked(beat, marks.limitedTo(MarkTail.MARKS_MAX)));
        }
    }

    @Property(tries = 200, seed = "32")
    void theSettledStampTakesOnlyTheRoomThatTheMarksLeave(
            @ForAll long seed, @ForAll @IntRange(max = 20) int count, @ForAll @IntRange(min = 3, max = 40) int room) {
        BeatMarks plain = marks(seed, count);
        BeatMarks marks = new BeatMarks(plain.newest(), plain.omitted(), 77);
        List<UUID> without = MarkTail.of(plain, room);
        boolean fits = Math.max(3, without.size()) + 2 <= room;

        BeatMarks read = MarkTail.read(MarkTail.of(marks, room));

        assertThat(read.settled()).isEqualTo(fits ? 77 : 0);
        assertThat(new BeatMarks(read.newest(), read.omitted())).isEqualTo(MarkTail.read(without));
    }

    /** The ids are drawn from the few that could be taken for the separator, or turn into it. */
    @Property(tries = 500, seed = "32")
    void nilIdsAndZeroNumbersAreNotTakenForTheSeparator(@ForAll long seed) {
        Random random = new Random(seed);
        List<VmId> ids = Stream.of(NIL, new UUID(-1, -1), new UUID(1, 0), new UUID(0, 1))
                .map(VmId::new)
                .toList();
        Beat beat = longest(
                new VmList(ids.stream().filter(id -> random.nextBoolean()).toList(), true));
        BeatMarks marks = new BeatMarks(
                Stream.generate(() -> new Mark(ids.get(random.nextInt(4)), random.nextInt(2), random.nextInt(2)))
                        .limit(random.nextInt(3))
                        .toList(),
                random.nextInt(2));
        assertThat(throughBlock(LAYOUTS.get(0), beat, marks)).isEqualTo(new BeatCodec.Marked(beat, marks));
    }

    @Example
    void theLongestBeatWithAFullListKeepsEveryVmAndAtLeastOneMark() {
        BeatMarks marks = marks(1, 20);
        for (Layout layout : LAYOUTS) {
            for (int over = 0; over <= 1; over++) {
                List<VmId> vms =
                        new Samples(1).beat(H1, layout.beatVms() + over).vms().vms();
                BeatCodec.Marked read = throughBlock(layout, longest(new VmList(vms, true)), marks);
                assertThat(read.beat()).isEqualTo(longest(new VmList(vms.subList(0, layout.beatVms()), over == 0)));
                assertThat(read.marks().newest()).isNotEmpty();
                assertThat(read.marks())
                        .isEqualTo(marks.limitedTo(read.marks().newest().size()));
            }
        }
    }

    @Example
    void withoutRoomForAMarkOnlyItsStampIsWritten() {
        BeatMarks marks = new BeatMarks(List.of(new Mark(new VmId(NIL), 4, 9)), 0);
        assertThat(MarkTail.read(MarkTail.of(marks, 4))).isEqualTo(new BeatMarks(List.of(), 9));
        assertThat(MarkTail.of(marks, 2)).isEmpty();
    }

    @Property(tries = 200, seed = "32")
    void aReleasedReaderAcceptsTheBeatAndSeesNoMarkedVm(
            @ForAll long seed, @ForAll @IntRange(max = 200) int vms, @ForAll @IntRange(min = 1, max = 20) int count) {
        Beat beat = new Samples(seed).beat(H1, vms);
        BeatMarks marks = marks(seed, count);
        Beat read = readAsReleased(
                StorageBlocks.bytes(new BeatCodec(BeatCodec.VMS_MAX, Layout.BLOCK), new BeatCodec.Marked(beat, marks)));
        assertThat(read).usingRecursiveComparison().ignoringFields("vms.vms").isEqualTo(beat);
        assertThat(read.vms().vms()).containsAll(beat.vms().vms());
        assertThat(marks.newest()).noneMatch(mark -> read.vms().names(mark.vm()));
    }

    @Property(tries = 100, seed = "32")
    void withoutMarksThePayloadIsThatOfAReleasedWriter(@ForAll long seed, @ForAll @IntRange(max = 200) int vms) {
        Beat beat = new Samples(seed).beat(H1, vms);
        assertThat(StorageBlocks.bytes(
                        new BeatCodec(BeatCodec.VMS_MAX, Layout.BLOCK), new BeatCodec.Marked(beat, BeatMarks.NONE)))
                .isEqualTo(writeAsReleased(beat, List.of()));
    }

    @Example
    void aMalformedTailCostsOnlyTheMarks() {
        Beat beat = new Samples(1).beat(H1, 3);
        UUID any = new UUID(5, 5);
        for (List<UUID> tail : List.of(
                List.of(NIL, NIL),
                List.of(NIL, NIL, new UUID(1, 7), any),
                List.of(NIL, NIL, new UUID(2, 7), any, any))) {
            Payload.Reader from = new Payload.Reader(ByteBuffer.wrap(writeAsReleased(beat, tail)));
            assertThat(new BeatCodec(BeatCodec.VMS_MAX, Layout.BLOCK).read(from))
                    .isEqualTo(new BeatCodec.Marked(beat, BeatMarks.NONE));
            from.end();
        }
    }

    @Example
    void theMarksOfABeatInTheWrongPlaceAreNotReported() {
        StorageBlocks blocks = Samples.blocks();
        byte[] block = blocks.sealOwnBeat(0, 0, 5, new Samples(1).beat(H1, 1), marks(1, 1))
                .bytes();
        List<BeatMarks> read = new ArrayList<>();
        assertThat(blocks.openBeat(0, Samples.host(1), pair(block, new byte[Layout.BLOCK]), read::add)
                        .slot())
                .isEqualTo(Slot.unreadable());
        assertThat(read).isEmpty();
    }

    private static BeatMarks marks(long seed, int count) {
        Random random = new Random(~seed);
        return new BeatMarks(
                Stream.generate(() -> new Mark(
                                new VmId(new UUID(random.nextLong(), random.nextLong())),
                                random.nextLong() >>> 1,
                                random.nextLong() >>> 1))
                        .limit(count)
                        .toList(),
                random.nextInt(5) - 2);
    }

    private static Beat longest(VmList vms) {
        long most = Long.MAX_VALUE;
        return new Beat(
                new HostId("h".repeat(63)),
                new Incarnation(most, NIL),
                HostPhase.LATCHED,
                most,
                most,
                Integer.MAX_VALUE,
                most,
                new Terms(SelfFenceAction.REBOOT, most, most, most, WatchdogKind.DEVICE, true, most, most),
                vms,
                Optional.of(new FenceToken(most)));
    }

    private static BeatCodec.Marked throughBlock(Layout layout, Beat beat, BeatMarks marks) {
        StorageBlocks blocks = new StorageBlocks(
                Samples.KEY, new StorageHeader(Samples.CELL, Samples.S1, 7, 3, layout, Instant.EPOCH, 5, true));
        ByteBuffer pair = ByteBuffer.allocate(layout.beatPair())
                .put(0, blocks.sealOwnBeat(0, 0, 5, beat, marks).bytes());
        List<BeatMarks> read = new ArrayList<>();
        Beat back =
                blocks.openBeat(0, beat.host(), pair, read::add).slot().value().orElseThrow();
        assertThat(read).doesNotContain(BeatMarks.NONE);
        return new BeatCodec.Marked(back, read.isEmpty() ? BeatMarks.NONE : read.get(0));
    }

    private static byte[] writeAsReleased(Beat beat, List<UUID> tail) {
        Payload.Writer to = new Payload.Writer();
        to.text(beat.host().value());
        TermsCodec.write(to, beat.incarnation());
        Codes.PHASE.write(to, beat.phase());
        to.number(beat.sequence());
        to.number(beat.recordVersion());
        to.number(beat.membership());
        to.number(beat.epoch());
        TermsCodec.write(to, beat.terms());
        to.flag(beat.vms().complete());
        to.number(beat.vms().vms().size() + tail.size());
        beat.vms().vms().forEach(vm -> to.uuid(vm.value()));
        tail.forEach(to::uuid);
        beat.obeyed().ifPresent(token -> to.number(token.value()));
        return to.toBytes();
    }

    /** Every element is a VM, and no byte may be left. */
    private static Beat readAsReleased(byte[] payload) {
        Payload.Reader from = new Payload.Reader(ByteBuffer.wrap(payload));
        Beat beat = new Beat(
                new HostId(from.text()),
                TermsCodec.readIncarnation(from),
                Codes.PHASE.read(from),
                from.number(),
                from.number(),
                from.small(),
                from.number(),
                TermsCodec.read(from),
                plainList(from),
                from.hasMore() ? Optional.of(new FenceToken(from.number())) : Optional.empty());
        from.end();
        return beat;
    }

    private static VmList plainList(Payload.Reader from) {
        boolean complete = from.flag();
        int count = from.count();
        return new VmList(
                Stream.generate(() -> new VmId(from.uuid())).limit(count).toList(), complete);
    }
}
