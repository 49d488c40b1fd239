package io.quorumfence.agent.fencing.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.config.Reaction;
import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.Promise;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.model.command.Command;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.step.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a frozen host answers, and which answers let it resume. Its record has version 5. */
class FrozenAnswersTest {
    private static final HostId SELF = new HostId("h1");
    private static final HostId PEER = new HostId("h2");
    private static final HostId THIRD = new HostId("h3");
    private static final PlaneId PLANE = new PlaneId("management");
    private static final Incarnation INCARNATION = new Incarnation(4, new UUID(1, 1));
    private static final long SECOND = 1_000 * Timing.MILLI;
    private static final Promise UNDER_NEWER_RECORD = new Promise(new FenceToken(21), THIRD, INCARNATION.counter(), 7);

    private AgentState state = start(List.of());
    private long nowNs = SECOND;

    @Test
    void answersFrozenAndNotesTheTime() {
        freeze();

        assertThat(answerTo(PEER)).extracting(Ack::kind, Ack::token).containsExactly(Ack.Kind.FROZEN, 5L);
        assertThat(state.peers.get(PEER)).extracting(PeerView::ackSentNs).isEqualTo(nowNs);
    }

    @Test
    void keepsAPromiseAndNamesItsVersion() {
        freeze(UNDER_NEWER_RECORD);

        assertThat(answerTo(THIRD).kind()).isEqualTo(Ack.Kind.FENCED);
        assertThat(answerTo(PEER).token()).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({
        "FROZEN,5,true",
        "FROZEN,4,true",
        "FROZEN,6,false",
        "FROZEN,0,false",
        "ACKNOWLEDGED,0,true",
        "ACKNOWLEDGED,6,true",
        "ABSTAINED,5,false",
        "FENCED,5,false"
    })
    void resumesOnThisAnswer(Ack.Kind kind, long version, boolean resumes) {
        freeze();

        assertThat(resumesOn(kind, version)).isEqualTo(resumes);
    }

    @Test
    void trustsNoFrozenPeerAfterAPromiseUnderARecordThatItLacks() {
        freeze(UNDER_NEWER_RECORD);

        assertThat(resumesOn(Ack.Kind.FROZEN, 5)).isFalse();
    }

    @Test
    void trustsNoFrozenPeerWhileAClaimIsReported() {
        freeze();
        answer(Ack.Kind.FENCED, 9, state.lease.sequence());

        assertThat(resumesOn(Ack.Kind.FROZEN, 5)).isFalse();
    }

    @Test
    void ignoresTheAnswerToAnEarlierRound() {
        freeze();
        answer(Ack.Kind.ABSTAINED, 5, state.lease.sequence());
        tick(SECOND);

        assertThat(answer(Ack.Kind.ACKNOWLEDGED, 5, state.lease.sequence() - 1)).isEmpty();
    }

    @Test
    void stopsItsVmsInsteadWhileOneIsStarting() {
        step(new LocalObservation.KeeperSeen(
                true, 0, 2 * SECOND, false, Optional.empty(), Optional.empty(), Optional.empty()));
        step(new LocalObservation.VmsListed(List.of(), true, true, true, true, 0));

        assertThat(tick(3 * SECOND)).hasAtLeastOneElementOfType(LocalCommand.StopVms.class);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "5000, true"})
    void aRefusedFreezeOwesAResetOnlyAfterTheHostHasGivenUp(long afterMs, boolean isOwed) {
        step(new LocalObservation.KeeperSeen(
                true, 0, 2 * SECOND, false, Optional.empty(), Optional.empty(), Optional.empty()));
        assertThat(tick(3 * SECOND)).hasAtLeastOneElementOfType(LocalCommand.FreezeVms.class);
        nowNs += afterMs * Timing.MILLI;

        assertThat(step(new EffectObservation.FreezeRefused("DRBD")))
                .hasAtLeastOneElementOfType(LocalCommand.StopVms.class);
        assertThat(state.policy.isResetOwed()).isEqualTo(isOwed);
    }

    private void freeze(Promise... promises) {
        state = start(List.of(promises));
        step(new LocalObservation.KeeperSeen(
                true, 0, 2 * SECOND, false, Optional.empty(), Optional.empty(), Optional.empty()));
        assertThat(tick(3 * SECOND)).hasAtLeastOneElementOfType(LocalCommand.FreezeVms.class);
        step(new EffectObservation.FreezeFinished(true, ""));
    }

    private boolean resumesOn(Ack.Kind kind, long version) {
        answer(Ack.Kind.ABSTAINED, version, state.lease.sequence());
        tick(SECOND);
        return answer(kind, version, state.lease.sequence()).contains(new LocalCommand.ResumeVms());
    }

    private List<Command> answer(Ack.Kind kind, long version, long sequence) {
        return step(new PeerObservation.AckArrived(
                PLANE, new Ack(PEER, SELF, INCARNATION.counter(), sequence, kind, 1, version, 5, 1)));
    }

    private Ack answerTo(HostId peer) {
        AckRequest request = new AckRequest(
                peer, SELF, INCARNATION, HostPhase.JOINED, 1, 0, 5, 1, 1, state.lease.terms(), false, false, false);
        return ((PeerCommand.SendAck) step(new PeerObservation.AckRequestArrived(PLANE, request))
                        .get(0))
                .ack();
    }

    private List<Command> tick(long afterNs) {
        nowNs += afterNs;
        return step(new LocalObservation.Ticked());
    }

    private List<Command> step(Observation observation) {
        Step next = AgentCore.step(state, observation, nowNs);
        return next.commands();
    }

    private static AgentState start(List<Promise> promises) {
        CellConfig config = ShownEpochTest.config()
                .under(Profile.FAST.deadlines(), SelfFenceAction.STOP_VMS, WatchdogKind.DEVICE)
                .reacting(new Reaction(true, false, Duration.ZERO, true, true, Optional.empty()));
        return new AgentState(config, ShownEpochTest.facts(List.of(), promises));
    }
}
