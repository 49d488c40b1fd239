package io.quorumfence.sim.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.StandInBrief;
import io.quorumfence.model.Terms;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.wire.DatagramCodec;
import io.quorumfence.wire.MacKey;
import io.quorumfence.wire.MacKeys;
import io.quorumfence.wire.StandInCodec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The stand-in's datagram codec in C agrees with the agent's. */
class StandInCoreTest {
    private static final String WRITING = "5a".repeat(32);
    private static final String ACCEPTED = "c3".repeat(32);
    private static final int TAG = 16;
    private static final long NOW_NS = 1_000_000_000_000L;

    private static final CellConfig CELL = Schedule.configs(
                    3, 1, 1, Profile.NORMAL.deadlines(), SelfFenceAction.STOP_VMS, 3, false)
            .get(0);
    private static final HostId SELF = CELL.host();
    private static final HostId PEER = CELL.hosts().get(1);
    private static final Incarnation LIFE = new Incarnation(7, new UUID(-1, 2));
    private static final Terms TERMS =
            new Terms(SelfFenceAction.STOP_VMS, 10_000_000_000L, 3, 5, WatchdogKind.DEVICE, true, 3_000_000_000L, 6);
    private static final StandInCore.View ALONE = new StandInCore.View(
            NOW_NS, 0, true, LIFE.counter(), 0, NOW_NS + 4, NOW_NS + 1, 0, false, 0, 0, StandInCore.NO_LIST);

    private final MacKeys keys = new MacKeys(MacKey.ofHex(WRITING), List.of(MacKey.ofHex(ACCEPTED)));
    private final DatagramCodec codec = new DatagramCodec(keys, CELL.cell());
    private final StandInCore core = new StandInCore();
    private final byte[] brief = briefWith(TERMS);

    StandInCoreTest() {
        core.brief(brief);
    }

    private byte[] briefWith(Terms terms) {
        StandInBrief content =
                new StandInBrief(LIFE, 1, 4, CELL.hosts(), Set.of(), terms, terms.selfNs(), 3, 0, true, List.of());
        return new StandInCodec(CELL, keys, 1, address -> new byte[0]).encode(content);
    }

    private static AckRequest request(long sequence) {
        return new AckRequest(
                PEER, SELF, new Incarnation(3, new UUID(5, 6)), HostPhase.JOINED, sequence, 9, 8, 1, 2, TERMS);
    }

    @Test
    void itsRequestIsTheAgentsWithAFlag() {
        assertThat(core.step(ALONE, 0, new byte[0]).round()).isTrue();
        AckRequest expected = new AckRequest(SELF, PEER, LIFE, HostPhase.JOINED, NOW_NS, 0, 0, 1, 4, TERMS, true);
        assertThat(core.request(0)).isEqualTo(codec.encode(expected));

        Ack ack = new Ack(PEER, SELF, LIFE.counter(), NOW_NS, Ack.Kind.ACKNOWLEDGED, 77, 0, 5, 1);
        StandInCore.Orders orders = core.step(ALONE, 0, codec.encode(ack));
        assertThat(orders.leaseEndNs()).isEqualTo(NOW_NS + TERMS.selfNs());
        assertThat(orders.expiryNs()).isEqualTo(orders.leaseEndNs() + 3);
    }

    @ParameterizedTest
    @CsvSource({"true, 200", "false, 200", "true, 1"})
    void itWritesALongLeaseAndAHoldAsTheAgentDoes(boolean lone, long leftSeconds) {
        Terms terms = lone ? TERMS.markedAlone() : TERMS;
        long endNs = NOW_NS + leftSeconds * 1_000_000_000L;
        core.brief(briefWith(terms));
        StandInCore.View view = new StandInCore.View(
                NOW_NS, 0, true, LIFE.counter(), 0, endNs + 3, endNs, 0, false, 0, 0, StandInCore.NO_LIST);
        assertThat(core.step(view, 0, new byte[0]).round()).isTrue();

        Terms sent = terms.withHold(endNs - NOW_NS);
        AckRequest expected = new AckRequest(SELF, PEER, LIFE, HostPhase.JOINED, NOW_NS, 0, 0, 1, 4, sent, true);
        assertThat(core.request(0)).isEqualTo(codec.encode(expected));
    }

    @Test
    void itAnswersUnderEachAcceptedKeyAndNoOther() {
        Ack expected = new Ack(SELF, PEER, 3, -1, Ack.Kind.ACKNOWLEDGED, NOW_NS, 0, 0, 1);
        for (String key : List.of(WRITING, ACCEPTED, "00".repeat(32))) {
            byte[] asked = new DatagramCodec(MacKeys.ofHex(key), CELL.cell()).encode(request(-1));
            assertThat(core.step(ALONE, 0, asked).answer())
                    .isEqualTo(key.startsWith("00") ? new byte[0] : codec.encode(expected));
        }
    }

    @Test
    void bothAcceptTheSameDamagedRequests() throws Exception {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(HexFormat.of().parseHex(WRITING), "HmacSHA256"));
        SplittableRandom random = new SplittableRandom(1);
        int accepted = 0;
        for (int i = 0; i < 20_000; i++) {
            byte[] whole = codec.encode(request(random.nextLong() >>> random.nextInt(64)));
            byte[] bytes = Arrays.copyOf(whole, random.nextInt(4) > 0 ? whole.length : random.nextInt(TAG, 200));
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(random.nextBoolean() ? 12 : 256);
            if (random.nextInt(10) > 0) {
                mac.update(bytes, 0, bytes.length - TAG);
                System.arraycopy(mac.doFinal(), 0, bytes, bytes.length - TAG, TAG);
            }
            boolean byAgent = codec.decode(bytes) instanceof DatagramCodec.Request read
                    && read.request().from().equals(PEER)
                    && read.request().to().equals(SELF);
            assertThat(core.step(ALONE, 0, bytes).answer().length > 0)
                    .as(HexFormat.of().formatHex(bytes))
                    .isEqualTo(byAgent);
            accepted += byAgent ? 1 : 0;
        }
        assertThat(accepted).isBetween(2_000, 18_000);
    }

    @Test
    void aBriefThatIsCutShortSilencesIt() {
        for (int length = 0; length < brief.length; length++) {
            core.brief(Arrays.copyOf(brief, length));
            assertThat(core.step(ALONE, 0, new byte[0]).speak()).isFalse();
        }
    }
}
