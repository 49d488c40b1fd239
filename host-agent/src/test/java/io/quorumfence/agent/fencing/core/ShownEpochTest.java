package io.quorumfence.agent.fencing.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.config.Profile;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.CellId;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.IoResult;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.Promise;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.Terms;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.model.command.Command;
import io.quorumfence.model.command.PeerCommand.SendAck;
import io.quorumfence.model.command.ReplyCommand.ReplyPromise;
import io.quorumfence.model.observation.EffectObservation.PromiseStored;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.PeerObservation.AckRequestArrived;
import io.quorumfence.model.observation.RequestObservation.PromiseAsked;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.GoneSet;
import io.quorumfence.step.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A promise names the epoch of the last request that was acknowledged, as its age does. Of a newer one that was only
 * heard the suspect may have learned after its last renewal, which then counted under an older epoch. Found by the
 * model (Counts.tla without EpochOfTheAcknowledged).
 */
class ShownEpochTest {
    private static final HostId SELF = new HostId("h1");
    private static final HostId CLAIMER = new HostId("h2");
    private static final HostId SUSPECT = new HostId("h3");
    private static final PlaneId PLANE = new PlaneId("management");
    private static final Incarnation INCARNATION = new Incarnation(4, new UUID(1, 1));
    private static final FenceToken TOKEN = new FenceToken(9);
    private static final Claim CLAIM =
            new Claim(TOKEN, SUSPECT, INCARNATION, CLAIMER, INCARNATION, ClaimStage.CLAIMED, Optional.empty());
    private static final long START_NS = 1_000 * Timing.MILLI;

    private final List<Command> commands = new ArrayList<>();
    private AgentState state = new AgentState(config(), facts());

    @Test
    void aPromiseNamesTheEpochThatItsHostAcknowledged() {
        step(new AckRequestArrived(PLANE, request(HostPhase.JOINED, 1, 1)), 0);
        step(new AckRequestArrived(PLANE, request(HostPhase.LATCHED, 2, 2)), 100);
        assertThat(only(SendAck.class))
                .extracting(sent -> sent.ack().kind())
                .containsExactly(Ack.Kind.ACKNOWLEDGED, Ack.Kind.ABSTAINED);

        long lookedNs = START_NS + 2_490 * Timing.MILLI; // it has looked since
        state.workers
                .all()
                .forEach(worker -> state.workers.finish(worker, IoResult.success(lookedNs, lookedNs), lookedNs));
        step(new PromiseAsked(new ReplyId(1), CLAIMER, CLAIM, 5, Optional.empty()), 2_500);
        step(new PromiseStored(TOKEN, true), 2_510);
        assertThat(only(ReplyPromise.class))
                .extracting(reply -> reply.answer().epoch())
                .containsExactly(1L);
    }

    private <C extends Command> List<C> only(Class<C> type) {
        return commands.stream().filter(type::isInstance).map(type::cast).toList();
    }

    private void step(Observation observation, long ms) {
        Step next = AgentCore.step(state, observation, START_NS + ms * Timing.MILLI);
        commands.addAll(next.commands());
    }

    private static AckRequest request(HostPhase phase, long sequence, long epoch) {
        Terms terms = new Terms(
                SelfFenceAction.REBOOT,
                6_000 * Timing.MILLI,
                0,
                2_000 * Timing.MILLI,
                WatchdogKind.DEVICE,
                true,
                2_000 * Timing.MILLI,
                3_000 * Timing.MILLI);
        return new AckRequest(SUSPECT, SELF, INCARNATION, phase, sequence, 0, 5, 1, epoch, terms, false, false, false);
    }

    static CellConfig config() {
        return new CellConfig(
                new CellId("test"),
                SELF,
                Stream.of(SELF, CLAIMER, SUSPECT)
                        .map(host -> new Member(host, Map.of(), Optional.empty(), false))
                        .toList(),
                List.of(PLANE),
                List.of(new StorageSpec(new StorageId("s1"), "/none", Optional.empty())),
                Profile.FAST.deadlines(),
                1_000,
                Duration.ofSeconds(1),
                SelfFenceAction.REBOOT,
                WatchdogKind.NONE,
                0,
                Duration.ofMinutes(10));
    }

    private static BootFacts facts() {
        // The claim came after this join.
        return facts(List.of(CLAIM), List.of(new Promise(new FenceToken(1), SELF, INCARNATION.counter(), 0)));
    }

    static BootFacts facts(List<Claim> claims, List<Promise> promises) {
        CellRecord record = new CellRecord(
                new CellId("test"),
                5,
                1,
                List.of(SELF, CLAIMER, SUSPECT),
                List.of(new StorageId("s1")),
                List.of(new GoneSet(1, Set.of())),
                Map.of(SELF, joined(SELF), CLAIMER, joined(CLAIMER), SUSPECT, joined(SUSPECT)),
                claims,
                List.of(),
                20);
        return new BootFacts(
                INCARNATION.bootId(),
                START_NS,
                Duration.ofHours(1).toNanos(),
                Optional.of(INCARNATION),
                true,
                0,
                START_NS + 3_000 * Timing.MILLI,
                true,
                promises,
                true,
                Set.of(),
                Optional.of(record),
                0,
                Optional.empty(),
                true);
    }

    private static HostEntry joined(HostId host) {
        return new HostEntry(host, INCARNATION, false);
    }
}
