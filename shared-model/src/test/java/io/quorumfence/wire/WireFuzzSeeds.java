package io.quorumfence.wire;

import io.quorumfence.model.Exemption;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Valid inputs for every parser of {@link WireFuzzer}, made by today's writers. */
final class WireFuzzSeeds {
    static final UUID BOOT = new UUID(1, 2);
    static final StorageHeader HEADER_2 = header(new Layout(4, 8192, 8192, 16384, 1 << 20), Optional.empty());

    private static final BallotBlock CHECKPOINTED = new Samples(0).ballot(record(0));
    static final byte[] CHECKPOINT = StorageBlocks.bytes(new BallotCodec(), CHECKPOINTED);

    private WireFuzzSeeds() {}

    static List<byte[]> all() {
        List<byte[]> seeds = new ArrayList<>();
        StorageHeader.Migration migration =
                new StorageHeader.Migration(Samples.header().layout(), 1);
        for (StorageHeader header :
                List.of(Samples.header(), HEADER_2, header(HEADER_2.layout(), Optional.of(migration)))) {
            byte[] block = new HeaderCodec(Samples.KEY).seal(header).get(0).bytes();
            byte[] format = {(byte) header.layout().format()};
            seeds.add(input('h', joined(format, Arrays.copyOfRange(block, BlockFrame.HEAD, payloadEnd(block)))));
            seeds.add(input('f', Arrays.copyOf(block, payloadEnd(block) + Integer.BYTES)));
        }
        for (int seed = 0; seed < 4; seed++) {
            addMessages(seeds, seed);
            addRecords(seeds, seed);
        }
        return seeds;
    }

    private static void addMessages(List<byte[]> seeds, int seed) {
        Samples samples = new Samples(seed);
        DatagramCodec datagrams = new DatagramCodec(Samples.KEY, Samples.CELL);
        seeds.add(input('d', without(MacKey.TAG_BYTES, datagrams.encode(samples.request()))));
        seeds.add(input('d', without(MacKey.TAG_BYTES, datagrams.encode(samples.ack()))));
        seeds.add(input('m', StorageBlocks.bytes(new MailCodec(), samples.mail(Samples.host(0), Samples.host(1)))));
        BeatMarks marks = new BeatMarks(List.of(new BeatMarks.Mark(new VmId(BOOT), 1, 2)), seed);
        byte[] beat = Samples.blocks()
                .sealOwnBeat(0, 0, 1, samples.beat(Samples.host(0), seed), seed == 0 ? BeatMarks.NONE : marks)
                .bytes();
        seeds.add(input('b', Arrays.copyOfRange(beat, BlockFrame.HEAD, payloadEnd(beat))));
        seeds.add(input('f', Arrays.copyOf(beat, payloadEnd(beat) + Integer.BYTES)));
    }

    private static void addRecords(List<byte[]> seeds, int seed) {
        CellRecord record = record(seed);
        byte[] ballot = StorageBlocks.bytes(new BallotCodec(), new Samples(seed).ballot(record));
        seeds.add(input('v', ballot));
        for (Checkpoint base : List.of(Checkpoint.none(), new Checkpoint(CHECKPOINT))) {
            BallotPatch patch = BallotPatch.of(record.version(), ballot, base, HEADER_2.layout())
                    .orElseThrow();
            seeds.add(input('p', StorageBlocks.bytes(BallotPatch.CODEC, patch)));
        }
        seeds.add(input('r', without(Integer.BYTES, Base64.getDecoder().decode(RecordImage.write(record, BOOT)))));
    }

    /** Seeds 1 and 3 have an ignored VM, 2 and 3 a retired host: each is another format of the record. */
    private static CellRecord record(int seed) {
        CellRecord plain = new Samples(seed).record(3, 1, 1);
        Exemption ignored = Exemption.of(new VmId(BOOT), 4, "alice", "test")
                .asLeaving()
                .heardBy(Samples.host(0), new Samples(seed).request().incarnation());
        return new CellRecord(
                plain.cell(),
                plain.version(),
                plain.membership(),
                plain.members(),
                plain.storages(),
                plain.goneHistory(),
                plain.hosts(),
                plain.claims(),
                plain.permits(),
                plain.nextNumber(),
                seed % 2 == 1 ? List.of(ignored) : List.of(),
                seed >= 2 ? Set.of(Samples.host(2)) : Set.of());
    }

    private static StorageHeader header(Layout layout, Optional<StorageHeader.Migration> migration) {
        return new StorageHeader(Samples.CELL, Samples.S1, 7, 3, layout, Instant.EPOCH, 5, true, migration);
    }

    private static int payloadEnd(byte[] block) {
        return BlockFrame.HEAD + Payload.littleEndian(block).getInt(BlockFrame.HEAD - Integer.BYTES);
    }

    private static byte[] without(int tail, byte[] bytes) {
        return Arrays.copyOf(bytes, bytes.length - tail);
    }

    private static byte[] input(char parser, byte[] rest) {
        return joined(new byte[] {(byte) parser}, rest);
    }

    static byte[] joined(byte[] head, byte[] tail) {
        return ByteBuffer.allocate(head.length + tail.length)
                .put(head)
                .put(tail)
                .array();
    }
}
