package io.quorumfence.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.Beat;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.Exemption;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.Slot;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.record.Ballot;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.GoneSet;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Whoever has docs/internals/storage-format.md and not the code can read a storage: the page and the codecs say the
 * same.
 */
class FormatPageTest {
    private static final int SAMPLES = 100;
    private static final HostId A = new HostId("a");
    private static final HostId B = new HostId("b");

    private final FormatPage page = new FormatPage();

    @Test
    void theCodeTablesAreThoseOfTheCodecs() throws IllegalAccessException {
        Map<String, List<String>> codes = new LinkedHashMap<>();
        for (var field : Codes.class.getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers()) && field.get(null) instanceof Codes<?> table) {
                String name = field.getName().toLowerCase(Locale.ROOT).replace('_', ' ');
                codes.put(name, table.constants.stream().map(Enum::name).toList());
            }
        }
        assertThat(page.codes).isEqualTo(codes);
    }

    /** Names and values: a field that the page calls by another's name is noticed like one that it leaves out. */
    @Test
    void aReaderMadeFromThePageReadsWhatTheCodecsWrite() {
        for (int seed = 0; seed < SAMPLES; seed++) {
            Samples samples = new Samples(seed);
            CellRecord decided = samples.record(samples.below(6) + 1, samples.below(4), samples.below(5));
            agree("ballot", new BallotCodec(), samples.ballot(decided));
            agree("ballot", new BallotCodec(), samples.ballot(otherForm(decided, samples)));
            Beat beat = samples.beat(A, samples.below(BeatCodec.VMS_MAX));
            byte[] payload = StorageBlocks.bytes(
                    new BeatCodec(BeatCodec.VMS_MAX, Layout.BLOCK), new BeatCodec.Marked(beat, BeatMarks.NONE));
            assertThat(new PageReader(page, payload).read("beat")).isEqualTo(Plain.of(beat));
            agree("mail", new MailCodec(), samples.mail(A, B));
            agreeOnDatagram("request", samples.request(), seed);
            agreeOnDatagram("answer", samples.ack(), seed);
        }
    }

    @Test
    void thePageGivesTheHeadersOfBothFormats() {
        StorageHeader first = Samples.header();
        Map<Object, Object> fields = new LinkedHashMap<>((Map<?, ?>) Plain.of(first));
        fields.remove("migration");
        fields.put("layout", Map.of("capacity", 4L, "ballot block", 8192L));
        fields.put("sizes", List.of());
        assertThat(header(first)).isEqualTo(fields);

        Map<String, Object> migration = Map.of("from", Map.of("capacity", 4L, "ballot block", 8192L), "attempt", 77L);
        fields.put("ready", false);
        fields.put("layout", Map.of("capacity", 9L, "ballot block", 16_384L));
        fields.put(
                "sizes",
                List.of(Map.of(
                        "beat block",
                        12_288L,
                        "checkpoint",
                        655_360L,
                        "origin",
                        40_960L,
                        "migration",
                        List.of(migration))));
        assertThat(header(first.migratingTo(Layout.checkpointed(9).from(40_960), 77)))
                .isEqualTo(fields);
    }

    private Object header(StorageHeader header) {
        ByteBuffer block = Payload.littleEndian(
                new HeaderCodec(Samples.KEY).seal(header).get(0).bytes());
        byte[] payload = new byte[block.getInt(48)];
        block.get(BlockFrame.HEAD, payload);
        return new PageReader(page, payload).read("header");
    }

    private <T> void agree(String structure, PayloadCodec<T> codec, T value) {
        Payload.Writer to = new Payload.Writer();
        codec.write(to, value);
        assertThat(new PageReader(page, to.toBytes()).read(structure)).isEqualTo(Plain.of(value));
    }

    private void agreeOnDatagram(String structure, Record value, int seed) {
        DatagramCodec codec = new DatagramCodec(Samples.KEY, Samples.CELL);
        byte[] bytes = value instanceof Ack ack ? codec.encode(ack) : codec.encode((AckRequest) value);
        byte[] payload = Arrays.copyOfRange(bytes, 20, bytes.length - MacKey.TAG_BYTES);
        Map<Object, Object> expected = new LinkedHashMap<>((Map<?, ?>) Plain.of(value));
        int flags = (Boolean.TRUE.equals(expected.remove("stand in")) ? 1 : 0)
                | (Boolean.TRUE.equals(expected.remove("no vms")) ? 2 : 0)
                | (value instanceof AckRequest ? 8 | 32 : 0)
                | (Boolean.TRUE.equals(expected.remove("votes")) ? 16 : 0);
        if (value instanceof AckRequest request && request.terms().isAlone()) {
            Map<Object, Object> terms = new LinkedHashMap<>((Map<?, ?>) Plain.of(request.terms()));
            terms.put("self ns", request.terms().selfNs() + 1);
            expected.put("terms", terms);
            flags |= 4;
        }
        assertThat((int) bytes[7]).as("the header's flags").isEqualTo(flags);
        assertThat(new PageReader(page, payload).read(structure))
                .as("seed %d", seed)
                .isEqualTo(expected);
    }

    /** With exemptions, retired members or both. */
    private static CellRecord otherForm(CellRecord record, Samples samples) {
        Exemption ignored = Exemption.of(new VmId(new UUID(3, samples.below(9))), 7, "jane", "a scratch VM")
                .again(9, "joe", "");
        Exemption leaving = ignored.asLeaving().heardBy(Samples.host(0), new Incarnation(3, new UUID(4, 4)));
        int which = samples.below(3);
        return new CellRecord(
                record.cell(),
                record.version(),
                record.membership(),
                record.members(),
                record.storages(),
                record.goneHistory(),
                record.hosts(),
                record.claims(),
                record.permits(),
                record.nextNumber(),
                which == 0 ? List.of() : List.of(ignored, leaving),
                which == 1 ? Set.of() : Set.of(Samples.host(0)));
    }

    @Test
    void theExampleIsABlockThatTheCodeReadsAndWrites() {
        StorageBlocks blocks = new StorageBlocks(MacKeys.of(MacKey.ofHex("a".repeat(64))), Samples.header());
        byte[] block = blocks.sealBallot(0, 0, 1025, new Ballots(blocks).pack(example()))
                .bytes();
        assertThat(page.example()).isEqualTo(rows(block));

        String hex = String.join(
                "", page.example().stream().map(row -> row.split(" ")[0]).toList());
        byte[] pair = Arrays.copyOf(
                HexFormat.of().parseHex(hex), Samples.header().layout().ballotPair());
        assertThat(blocks.openBallot(0, ByteBuffer.wrap(pair)).slot()).isEqualTo(Slot.of(example()));
    }

    private List<String> rows(byte[] block) {
        ByteBuffer from = Payload.littleEndian(block);
        Object[][] head = {
            {4, "magic", "QFBK"},
            {2, "format", from.getShort(4)},
            {1, "kind", "ballot"},
            {1, "", 0},
            {8, "cell", "SHA-256(\"quorumfence cell lab1\")"},
            {8, "storage", "SHA-256(\"quorumfence storage s1\")"},
            {8, "init epoch", from.getLong(24)},
            {8, "block number", from.getLong(32)},
            {8, "write sequence", from.getLong(40)},
            {4, "payload length", from.getInt(48)}
        };
        List<String> rows = new ArrayList<>();
        int at = 0;
        for (Object[] part : head) {
            int end = at + (int) part[0];
            rows.add(PageReader.row(HexFormat.of().formatHex(block, at, end), (String) part[1], part[2]));
            at = end;
        }
        int end = at + from.getInt(48);
        PageReader reader = new PageReader(page, Arrays.copyOfRange(block, at, end));
        reader.read("ballot");
        rows.addAll(reader.rows());
        rows.add(PageReader.row(HexFormat.of().formatHex(block, end, end + 4), "key id", ""));
        rows.add(PageReader.row(HexFormat.of().formatHex(block, end + 4, end + 20), "MAC", ""));
        return rows;
    }

    private static BallotBlock example() {
        Incarnation ofA = new Incarnation(1, UUID.fromString("00112233-4455-6677-8899-aabbccddeeff"));
        Incarnation ofB = new Incarnation(2, new UUID(0, 11));
        Claim claim = new Claim(
                new FenceToken(300),
                B,
                ofB,
                A,
                ofA,
                ClaimStage.PROVEN,
                Optional.of(new Proof(FencingMethod.TIME, ProofLevel.HOST_GONE, "silent")));
        CellRecord decided = new CellRecord(
                Samples.CELL,
                5,
                1,
                List.of(A, B),
                List.of(Samples.S1),
                List.of(new GoneSet(1, Set.of()), new GoneSet(2, Set.of(B))),
                Map.of(A, new HostEntry(A, ofA, false), B, new HostEntry(B, ofB, true)),
                List.of(claim),
                List.of(),
                301);
        Permit permit = new Permit(
                301,
                "start-1",
                new VmId(new UUID(0, 12)),
                B,
                A,
                ofA,
                PermitStage.GRANTED,
                FencingMethod.TIME,
                Optional.of(claim.token()),
                60_000);
        CellRecord next = new CellRecord(
                decided.cell(),
                6,
                1,
                decided.members(),
                decided.storages(),
                decided.goneHistory(),
                decided.hosts(),
                decided.claims(),
                List.of(permit),
                302);
        return new BallotBlock(decided, new Ballot(4, 0), new Ballot(4, 0), Optional.of(next));
    }
}
