package io.quorumfence.wire;

import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;

/**
 * Jazzer's target for the datagram and block codecs. The first byte of an input chooses the parser. Most parsers get
 * the rest sealed with a valid MAC or checksum. A parser must not throw, and what it accepts must survive being written
 * and read again.
 */
public final class WireFuzzer {
    private static final HostId H1 = Samples.host(0);
    private static final HostId H2 = Samples.host(1);
    private static final Seals SEALS = new Seals(Samples.KEY);
    private static final DatagramCodec DATAGRAMS = new DatagramCodec(Samples.KEY, Samples.CELL);
    private static final HeaderCodec HEADERS = new HeaderCodec(Samples.KEY);
    private static final BlockFrame FRAME = new BlockFrame(Samples.KEY);
    private static final StorageBlocks FORMAT_1 = Samples.blocks();
    private static final StorageBlocks FORMAT_2 = new StorageBlocks(Samples.KEY, WireFuzzSeeds.HEADER_2);
    private static final String ONLY = System.getenv().getOrDefault("QF_FUZZ_PARSER", "");

    /** @param first stored inputs begin with it, so it never changes */
    record Parser(char first, String name, Consumer<byte[]> run) {}

    static final List<Parser> PARSERS = List.of(
            new Parser('d', "datagram", WireFuzzer::datagram),
            new Parser('f', "block-frame", WireFuzzer::frame),
            new Parser('h', "header", WireFuzzer::header),
            new Parser('b', "beat", WireFuzzer::beat),
            new Parser('m', "mail", WireFuzzer::mail),
            new Parser('v', "ballot", WireFuzzer::ballot),
            new Parser('p', "ballot-patch", WireFuzzer::patch),
            new Parser('r', "record-image", WireFuzzer::image));

    private WireFuzzer() {}

    /** Writes valid inputs into the given directory, and prints the parsers' names. */
    public static void main(String[] arguments) throws IOException {
        List<byte[]> seeds = WireFuzzSeeds.all();
        for (int i = 0; i < seeds.size(); i++) {
            Files.write(Path.of(arguments[0], "seed-" + i), seeds.get(i));
        }
        PARSERS.forEach(parser -> System.out.println(parser.name()));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        for (Parser parser : PARSERS) {
            if (input.length > 0 && input[0] == parser.first() && (ONLY.isEmpty() || ONLY.equals(parser.name()))) {
                parser.run().accept(Arrays.copyOfRange(input, 1, input.length));
            }
        }
    }

    /** The input is a datagram without its MAC. */
    private static void datagram(byte[] input) {
        DATAGRAMS.decode(input);
        DatagramCodec.Datagram read = DATAGRAMS.decode(WireFuzzSeeds.joined(input, SEALS.tag(input, input.length)));
        if (read instanceof DatagramCodec.Request request) {
            requireSame(read, DATAGRAMS.decode(DATAGRAMS.encode(request.request())));
        } else if (read instanceof DatagramCodec.Answer answer) {
            requireSame(read, DATAGRAMS.decode(DATAGRAMS.encode(answer.ack())));
        }
    }

    /** The input is a block up to its MAC. It is read as any kind, with and without the MAC, beside a valid copy. */
    private static void frame(byte[] input) {
        Layout.Range place = FORMAT_1.layout().beat(0);
        for (byte[] start : List.of(input, WireFuzzSeeds.joined(input, SEALS.tag(input, input.length)))) {
            byte[] first = Arrays.copyOf(start, Layout.BLOCK);
            ByteBuffer pair = pair(first, FORMAT_1.sealEmptyBeat(0, 1).bytes());
            HEADERS.open(pair);
            FORMAT_1.speaksFormat2(FORMAT_1.openBeat(0, H1, pair), pair);
            FORMAT_1.openCopy(BlockKind.MAIL, place, 0, pair);
        }
    }

    /** The input's first byte chooses the format, and the rest is the payload of one copy. */
    private static void header(byte[] input) {
        byte[] payload = input.length == 0 ? input : Arrays.copyOfRange(input, 1, input.length);
        if (input.length == 0 || payload.length > Layout.BLOCK - BlockFrame.OVERHEAD) {
            return;
        }
        BlockFrame.Place place = BlockFrame.Place.of(input[0] == 1 ? Samples.header() : WireFuzzSeeds.HEADER_2);
        byte[] first =
                FRAME.seal(BlockKind.HEADER, place, Layout.BLOCK, 1, payload).bytes();
        HEADERS.open(pair(first, HEADERS.seal(Samples.header()).get(1).bytes()));
        if (HEADERS.open(pair(first, new byte[0])) instanceof HeaderRead.Found found) {
            Layout layout = found.header().layout();
            require(layout.size() > layout.origin(), "the storage ends behind its first block: " + layout);
            requireSame(
                    found, HEADERS.open(pair(HEADERS.seal(found.header()).get(0).bytes(), new byte[0])));
        }
    }

    private static void beat(byte[] payload) {
        for (StorageBlocks blocks : List.of(FORMAT_1, FORMAT_2)) {
            List<BeatMarks> marks = new ArrayList<>(List.of(BeatMarks.NONE));
            Optional<Beat> read = sealed(blocks, BlockKind.BEAT, blocks.layout().beat(0), payload)
                    .flatMap(pair ->
                            blocks.openBeat(0, H1, pair, marks::add).slot().value());
            // A longer list is cut when it is written.
            if (read.isPresent()
                    && read.get().vms().vms().size() <= blocks.layout().beatVms()) {
                ByteBuffer again = alone(blocks.sealBeat(0, 0, 1, read.get(), marks.get(marks.size() - 1)));
                requireSame(read, blocks.openBeat(0, H1, again).slot().value());
            }
        }
    }

    private static void mail(byte[] payload) {
        Optional<MailEntry> read = sealed(
                        FORMAT_1, BlockKind.MAIL, FORMAT_1.layout().mail(0, 1), payload)
                .flatMap(pair -> FORMAT_1.openMail(0, 1, H1, H2, pair).slot().value());
        if (read.isPresent()) {
            ByteBuffer again = alone(FORMAT_1.sealMail(0, 1, 0, 1, read.get()));
            requireSame(read, FORMAT_1.openMail(0, 1, H1, H2, again).slot().value());
        }
    }

    private static void ballot(byte[] payload) {
        sealed(FORMAT_1, BlockKind.BALLOT, FORMAT_1.layout().ballot(0), payload)
                .flatMap(pair -> FORMAT_1.openBallot(0, pair).slot().value())
                .ifPresent(WireFuzzer::requireWritable);
    }

    /** Every checkpoint slot holds the checkpoint that the seeds name. */
    private static void patch(byte[] payload) {
        Ballots.Source<RuntimeException> storage =
                range -> Optional.of(ByteBuffer.wrap(Arrays.copyOf(WireFuzzSeeds.CHECKPOINT, range.length())));
        sealed(FORMAT_2, BlockKind.BALLOT, FORMAT_2.layout().ballot(0), payload)
                .flatMap(pair -> new Ballots(FORMAT_2)
                        .openCurrent(pair, 0, storage)
                        .get(0)
                        .slot()
                        .value())
                .ifPresent(WireFuzzer::requireWritable);
    }

    private static void requireWritable(BallotBlock block) {
        Payload.Reader written = new Payload.Reader(ByteBuffer.wrap(StorageBlocks.bytes(new BallotCodec(), block)));
        requireSame(block, new BallotCodec().read(written, UnaryOperator.identity()));
    }

    /** The input is an image without its checksum. */
    private static void image(byte[] body) {
        CRC32C checksum = new CRC32C();
        checksum.update(body);
        byte[] sum = ByteBuffer.allocate(Integer.BYTES)
                .putInt((int) checksum.getValue())
                .array();
        String text = Base64.getEncoder().encodeToString(WireFuzzSeeds.joined(body, sum));
        Optional<CellRecord> read = RecordImage.read(text, WireFuzzSeeds.BOOT);
        if (read.isPresent()) {
            requireSame(read, RecordImage.read(RecordImage.write(read.get(), WireFuzzSeeds.BOOT), WireFuzzSeeds.BOOT));
        }
    }

    /** Empty when the payload does not fit into the block. */
    private static Optional<ByteBuffer> sealed(
            StorageBlocks blocks, BlockKind kind, Layout.Range place, byte[] payload) {
        return payload.length > place.length() / Layout.COPIES - BlockFrame.OVERHEAD
                ? Optional.empty()
                : Optional.of(alone(blocks.seal(kind, place, 0, 1, payload)));
    }

    private static ByteBuffer alone(BlockWrite first) {
        return pair(first.bytes(), new byte[0]);
    }

    private static ByteBuffer pair(byte[] first, byte[] second) {
        return ByteBuffer.allocate(2 * first.length).put(0, first).put(first.length, second);
    }

    private static void requireSame(Object read, Object again) {
        if (!read.equals(again)) {
            throw new AssertionError(read + " was written, and read as " + again);
        }
    }

    private static void require(boolean condition, String what) {
        if (!condition) {
            throw new AssertionError("does not hold: " + what);
        }
    }
}
