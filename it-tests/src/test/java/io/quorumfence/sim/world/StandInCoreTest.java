package io.quorumfence.sim.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.LeaseHandover;
import io.quorumfence.model.Opinion;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.Promise;
import io.quorumfence.model.SelfFenceAction;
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
import java.util.Optional;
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
    private static final HostId THIRD = CELL.hosts().get(2);
    private static final Optional<FenceToken> TOKEN = Optional.of(new FenceToken(200));
    private static final long TICK_NS = StandInCore.TICK_MS * SimCell.MILLI;
    private static final Incarnation INCARNATION = new Incarnation(7, new UUID(-1, 2));
    private static final Terms TERMS =
            new Terms(SelfFenceAction.STOP_VMS, 10_000_000_000L, 3, 5, WatchdogKind.DEVICE, true, 3_000_000_000L, 6);
    private static final StandInCore.View ALONE = new StandInCore.View(
            NOW_NS,
            0,
            true,
            INCARNATION.counter(),
            0,
            NOW_NS + 4,
            NOW_NS + 1,
            0,
            false,
            0,
            0,
            StandInCore.Remarks.NONE,
            StandInCore.NO_LIST);

    private final MacKeys keys = new MacKeys(MacKey.ofHex(WRITING), List.of(MacKey.ofHex(ACCEPTED)));
    private final DatagramCodec codec = new DatagramCodec(keys, CELL.cell());
    private final StandInCore core = new StandInCore();
    private final byte[] handover = handoverWith(TERMS);

    StandInCoreTest() {
        core.handOver(handover);
    }

    private byte[] handoverWith(Terms terms, Promise... barred) {
        LeaseHandover content = new LeaseHandover(
                INCARNATION, 1, 4, CELL.hosts(), Set.of(), terms, terms.selfNs(), 3, 0, true, List.of(barred), false);
        return new StandInCodec(CELL, keys, 1, address -> new byte[0]).encode(content);
    }

    private static AckRequest request(long sequence) {
        return new AckRequest(
                PEER,
                SELF,
                new Incarnation(3, new UUID(5, 6)),
                HostPhase.JOINED,
                sequence,
                9,
                8,
                1,
                2,
                TERMS,
                false,
                false,
                false);
    }

    @Test
    void itsRequestIsTheAgentsWithAFlag() {
        assertThat(core.step(ALONE, 0, new byte[0]).round()).isTrue();
        AckRequest expected = new AckRequest(
                SELF, PEER, INCARNATION, HostPhase.JOINED, NOW_NS, 0, 0, 1, 4, TERMS, true, false, false);
        assertThat(core.request(0)).isEqualTo(codec.encode(expected));

        Ack ack = new Ack(PEER, SELF, INCARNATION.counter(), NOW_NS, Ack.Kind.ACKNOWLEDGED, 77, 0, 5, 1);
        StandInCore.Orders orders = core.step(ALONE, 0, codec.encode(ack));
        assertThat(orders.leaseEndNs()).isEqualTo(NOW_NS + TERMS.selfNs());
        assertThat(orders.expiryNs()).isEqualTo(orders.leaseEndNs() + 3);
    }

    @ParameterizedTest
    @CsvSource({"true, 200", "false, 200", "true, 1"})
    void itWritesALongLeaseAndAHoldAsTheAgentDoes(boolean lone, long leftSeconds) {
        Terms terms = lone ? TERMS.markedAlone() : TERMS;
        long endNs = NOW_NS + leftSeconds * 1_000_000_000L;
        core.handOver(handoverWith(terms));
        StandInCore.View view = new StandInCore.View(
                NOW_NS,
                0,
                true,
                INCARNATION.counter(),
                0,
                endNs + 3,
                endNs,
                0,
                false,
                0,
                0,
                StandInCore.Remarks.NONE,
                StandInCore.NO_LIST);
        assertThat(core.step(view, 0, new byte[0]).round()).isTrue();

        Terms sent = terms.withHold(endNs - NOW_NS);
        AckRequest expected =
                new AckRequest(SELF, PEER, INCARNATION, HostPhase.JOINED, NOW_NS, 0, 0, 1, 4, sent, true, false, false);
        assertThat(core.request(0)).isEqualTo(codec.encode(expected));
    }

    @Test
    void itAnswersUnderEachAcceptedKeyAndNoOther() {
        Ack expected = new Ack(SELF, PEER, 3, -1, Ack.Kind.ACKNOWLEDGED, NOW_NS, 0, 0, 1);
        for (String key : List.of(WRITING, ACCEPTED, "00".repeat(32))) {
            byte[] asked = new DatagramCodec(MacKeys.of(MacKey.ofHex(key)), CELL.cell()).encode(request(-1));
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
    void aHandoverThatIsCutShortSilencesIt() {
        for (int length = 0; length < handover.length; length++) {
            core.handOver(Arrays.copyOf(handover, length));
            assertThat(core.step(ALONE, 0, new byte[0]).speak()).isFalse();
        }
    }

    private static StandInCore.View at(long nowNs, long agent, boolean agentBegan) {
        return new StandInCore.View(
                nowNs,
                agent,
                true,
                INCARNATION.counter(),
                0,
                nowNs + 2 * TERMS.selfNs(),
                nowNs + TERMS.selfNs(),
                0,
                agent != 0,
                0,
                0,
                new StandInCore.Remarks(agentBegan, true, false),
                StandInCore.NO_LIST);
    }

    /** Returns the time of the last tick. */
    private long tick(long fromNs, int ticks, long agent) {
        for (int i = 1; i <= ticks; i++) {
            core.step(at(fromNs + i * TICK_NS, agent, false), 0, new byte[0]);
        }
        return fromNs + ticks * TICK_NS;
    }

    private StandInCore.Orders ask(StandInCore.View view, long echo) {
        return core.step(
                view,
                0,
                codec.encode(new PeerMessage.Question(PEER, SELF, echo, 5, THIRD, 300, TERMS.suspectNs(), TOKEN, 12)));
    }

    private byte[] vote(Opinion opinion, long ageNs) {
        return codec.encode(new PeerMessage.Vote(SELF, PEER, 5, THIRD, TOKEN, opinion, ageNs));
    }

    @Test
    void itsPromiseLeavesTheHandoverThatAnAgentWouldWrite() {
        long nowNs = tick(NOW_NS, 42, 0);
        StandInCore.Orders orders = ask(at(nowNs, 0, false), nowNs);

        assertThat(orders.answer()).isEqualTo(vote(Opinion.SILENT, 40 * TICK_NS));
        assertThat(orders.promised()).isEqualTo(new StandInCore.Promised(200, 1, 300, 12));
        assertThat(core.copyHandover())
                .isEqualTo(handoverWith(TERMS, new Promise(TOKEN.orElseThrow(), THIRD, 300, 12)));
    }

    @Test
    void itCountsTheSilenceAnewAfterAnAgentThatItNeverSaw() {
        long nowNs = tick(NOW_NS, 42, 0);
        assertThat(ask(at(nowNs, 0, true), nowNs).answer()).isEmpty();

        nowNs = tick(nowNs, 3, 0);
        assertThat(ask(at(nowNs, 0, false), nowNs).answer()).isEqualTo(vote(Opinion.UNFIT, TICK_NS));
    }

    @Test
    void itHasSeenNoSilenceWhileItSlept() {
        long nowNs = tick(NOW_NS, 2, 0) + 50 * TICK_NS;
        assertThat(ask(at(nowNs, 0, false), nowNs).answer()).isEqualTo(vote(Opinion.UNFIT, 50 * TICK_NS));
    }

    @Test
    void itPromisesNothingForAnOldQuestionOrBesideAStalledAgent() {
        long nowNs = tick(NOW_NS, 42, 0);
        assertThat(ask(at(nowNs, 0, false), NOW_NS).answer()).isEmpty();

        nowNs = tick(nowNs, 42, 99);
        StandInCore.Orders orders = ask(at(nowNs, 99, false), nowNs);
        assertThat(orders.speak()).isTrue();
        assertThat(orders.answer()).isEmpty();
        assertThat(core.copyHandover()).isEqualTo(handover);
    }

    /** The handover has epoch 4, and needs one peer. Each count is of this host alone. */
    @ParameterizedTest
    @CsvSource({"7, 1, 5, true", "7, 1, 4, false", "6, 1, 5, false", "7, 2, 5, false"})
    void itTakesOnlyALaterCountForItsOwnIncarnationAndMembers(long counter, int membership, long epoch, boolean taken) {
        core.step(
                ALONE,
                0,
                codec.encode(new PeerMessage.Count(PEER, SELF, counter, membership, epoch, List.of(false, false))));
        assertThat(core.step(ALONE, 0, new byte[0]).extendsLease()).isEqualTo(taken);
    }
}
