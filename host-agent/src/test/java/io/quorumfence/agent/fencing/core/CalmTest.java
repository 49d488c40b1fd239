package io.quorumfence.agent.fencing.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.detection.DetectorFixture;
import io.quorumfence.agent.fencing.core.lease.LeaseFixture;
import io.quorumfence.agent.fencing.core.replica.ReplicaFixture;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.IoResult;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.MailStage;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation.RedeemAsked;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.ChangeResult;
import io.quorumfence.record.RecordChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What says that all goes on as it did waits for a tick, unless somebody waits for it. */
class CalmTest {
    private static final StorageId S1 = new StorageId("s1");
    private static final HostId SELF = new HostId("h1");
    private static final HostId OTHER = new HostId("h2");
    private static final long START_NS = 1_000_000 * Timing.MILLI;
    private static final Observation SCAN =
            new StorageObservation.BeatsScanned(S1, 1, IoResult.success(START_NS, START_NS), Map.of());

    private final AgentState state = new AgentState(EarlyWarningTest.config(), EarlyWarningTest.facts());

    CalmTest() {
        CoreFixture.join(state, new Incarnation(4, new UUID(1, 1)));
        state.lease.begin(START_NS);
    }

    @Test
    void aRoundThatSaysNothingNewWaitsForTheTick() {
        assertThat(isCalm(SCAN)).isTrue();
        assertThat(isCalm(new LocalObservation.Ticked())).isFalse();
    }

    @Test
    void aSuspectWaitsForTheTickAsWell() {
        DetectorFixture.suspect(state.detector, OTHER, START_NS);
        assertThat(isCalm(SCAN)).isTrue();
    }

    @Test
    void aSuspectThatIsSeenAgainWaitsForNoTick() {
        AgentState two = new AgentState(ofTwo(EarlyWarningTest.config()), EarlyWarningTest.facts());
        CellRecord first = CellRecord.first(
                two.context.config().cell(),
                two.context.hosts(),
                two.context.config().storageIds());
        ChangeResult joined = new RecordChange.Join(OTHER, new Incarnation(1, new UUID(2, 2))).applyTo(first);
        ReplicaFixture.seed(two.replica, ((ChangeResult.Applied) joined).next());
        DetectorFixture.suspect(two.detector, OTHER, START_NS);
        long laterNs = START_NS + 600_000 * Timing.MILLI;
        assertThat(Calm.holds(two, SCAN, laterNs)).isTrue();
        two.peers.acknowledged(request(two), laterNs);
        assertThat(Calm.holds(two, SCAN, laterNs)).isFalse();
    }

    @Test
    void theEndOfAnIncarnationWaitsForNoTick() {
        state.local.expireLease();
        assertThat(isCalm(SCAN)).isFalse();
    }

    @Test
    void aStartWaitsForNoTick() {
        state.replica.markRead();
        RequestDesk.take(state, new RedeemAsked(new ReplyId(7), 3, new VmId(new UUID(0, 1))), START_NS, new Out());
        assertThat(isCalm(SCAN)).isFalse();
    }

    @Test
    void mailWaitsForNoTick() {
        for (WorkerState worker : state.workers.all()) {
            state.workers.readMail(
                    worker, List.of(Slot.of(new MailEntry(OTHER, SELF, 4, new FenceToken(9), MailStage.EXECUTE, 17))));
        }
        assertThat(isCalm(SCAN)).isFalse();
    }

    @Test
    void aNewerRecordWaitsForNoTick() {
        state.replica.heardOf(5, START_NS);
        assertThat(isCalm(SCAN)).isFalse();
    }

    @Test
    void aPromiseOnItsWayWaitsForNoTick() {
        LeaseFixture.beginArming(state.lease);
        assertThat(isCalm(SCAN)).isFalse();
    }

    @Test
    void anAnswerOfTheRecordWaitsForNoTick() {
        Observation read =
                new StorageObservation.BallotsRead(S1, 1, IoResult.success(START_NS, START_NS), false, Map.of());
        assertThat(isCalm(read)).isTrue();
        CellRecord first = CellRecord.first(
                state.context.config().cell(),
                state.context.hosts(),
                state.context.config().storageIds());
        ReplicaFixture.seed(state.replica, first);
        assertThat(isCalm(read)).isFalse();
        state.replica.applyNewer(START_NS, new Out());
        assertThat(isCalm(read)).isTrue();
    }

    private static AckRequest request(AgentState state) {
        Incarnation incarnation = new Incarnation(1, new UUID(2, 2));
        return new AckRequest(
                OTHER, SELF, incarnation, HostPhase.JOINED, 1, 0, 1, 1, 1, state.lease.terms(), false, false, false);
    }

    private static CellConfig ofTwo(CellConfig one) {
        return new CellConfig(
                one.cell(),
                SELF,
                List.of(one.members().get(0), new Member(OTHER, Map.of(), Optional.empty(), false)),
                one.planes(),
                one.storages(),
                one.deadlines(),
                one.rhoPpm(),
                one.flight(),
                one.action(),
                one.watchdog(),
                0,
                one.stormWindow());
    }

    private boolean isCalm(Observation observation) {
        return Calm.holds(state, observation, START_NS + 100 * Timing.MILLI);
    }
}
