package io.quorumfence.agent.fencing.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.lease.LeaseFixture;
import io.quorumfence.agent.fencing.core.storage.WorkerFixture;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.config.Profile;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.CellId;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.IoResult;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.MailStage;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.model.command.Command;
import io.quorumfence.model.command.StorageCommand.BeatRound;
import io.quorumfence.model.observation.LocalObservation.Ticked;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.StorageObservation.BeatRoundDone;
import io.quorumfence.model.observation.StorageObservation.LaneOpened;
import io.quorumfence.model.observation.StorageObservation.LaneShut;
import io.quorumfence.step.Step;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * An operation whose mailbox read showed a claim never counts, also when its worker forgets what it read: the claimer
 * saw nothing of its beat. Found by the model (Witness.tla without HeldIsNotClean).
 */
class HeldWorkerTest {
    private static final HostId SELF = new HostId("h1");
    private static final HostId CLAIMER = new HostId("h2");
    private static final StorageId S1 = new StorageId("s1");
    private static final StorageId S2 = new StorageId("s2");
    private static final StorageId S3 = new StorageId("s3");
    private static final Incarnation INCARNATION = new Incarnation(4, new UUID(1, 1));
    private static final long START_NS = 1_000 * Timing.MILLI;
    private static final MailEntry HOLD = new MailEntry(CLAIMER, SELF, 4, new FenceToken(9), MailStage.HOLD, 17);

    private final Map<StorageId, BeatRound> inFlight = new HashMap<>();
    private AgentState state = new AgentState(config(), facts());

    @BeforeEach
    void twoWorkersAreOpen() {
        step(new LaneOpened(S1, 32_768, Optional.empty()), 0);
        step(new LaneOpened(S2, 32_768, Optional.empty()), 0);
        done(S1, 10, List.of());
        done(S2, 10, List.of());
        assertThat(leaseEndsAfterMs()).isEqualTo(6_000);
    }

    @Test
    void aHeldOperationDoesNotCountWhenItsWorkerIsShut() {
        beatOn(S2, 4_000);
        done(S2, 4_010, List.of(Slot.of(HOLD)));
        step(new LaneShut(S2, "its process died", false), 4_020);
        beatOn(S1, 5_000);
        done(S1, 5_010, List.of());
        assertThat(leaseEndsAfterMs()).isEqualTo(6_000);
    }

    @Test
    void aHeldOperationDoesNotCountWhenTheRowIsUnreadableLater() {
        beatOn(S2, 4_000);
        done(S2, 4_010, List.of(Slot.of(HOLD)));
        beatOn(S2, 4_600);
        done(S2, 4_610, List.of(Slot.unreadable()));
        beatOn(S1, 5_000);
        done(S1, 5_010, List.of());
        assertThat(leaseEndsAfterMs()).isEqualTo(6_000);
    }

    /** Rule 4: the claimer may have read the slot before this beat. Found by Lease.tla without HeldIsNotStored. */
    @Test
    void aHeldOperationHasToldNobodyOfNewTerms() {
        LeaseFixture.setTermsVersion(state.lease, 10);
        beatOn(S2, 4_000);
        done(S2, 4_010, List.of(Slot.of(HOLD)));
        assertThat(WorkerFixture.termsVersion(worker(S2))).isLessThan(10);
        step(new Ticked(), 4_600);
        done(S2, 4_610, List.of());
        assertThat(WorkerFixture.termsVersion(worker(S2))).isGreaterThanOrEqualTo(10);
    }

    /** It may have little left of its lease. */
    @Test
    void aHostThatIsHeldNoMoreBeatsAtOnce() {
        state.workers.countBeat(worker(S2), true);
        step(new LaneOpened(S2, 32_768, Optional.empty()), 100);
        assertThat(inFlight).containsKey(S2);
    }

    @Test
    void anEndedIncarnationThatIsHeldNoMoreBeatsInItsTime() {
        state.workers.countBeat(worker(S2), true);
        state.local.expireLease();
        step(new LaneOpened(S2, 32_768, Optional.empty()), 100);
        assertThat(inFlight).doesNotContainKey(S2);
    }

    private WorkerState worker(StorageId storage) {
        return Objects.requireNonNull(state.workers.get(storage));
    }

    @Test
    void aCleanOperationCounts() {
        beatOn(S2, 4_000);
        done(S2, 4_010, List.of());
        beatOn(S1, 5_000);
        done(S1, 5_010, List.of());
        assertThat(leaseEndsAfterMs()).isEqualTo(10_000);
    }

    private void beatOn(StorageId storage, long ms) {
        // What was in flight on the workers ends unread, so that each worker is free when its time comes.
        step(new LaneOpened(storage, 32_768, Optional.empty()), ms);
        assertThat(inFlight).containsKey(storage);
    }

    private void done(StorageId storage, long ms, List<Slot<MailEntry>> mail) {
        BeatRound round = Objects.requireNonNull(inFlight.remove(storage));
        IoResult io = IoResult.success(START_NS, START_NS + ms * Timing.MILLI);
        step(new BeatRoundDone(storage, round.op(), io, mail, Map.of()), ms);
    }

    private void step(Observation observation, long ms) {
        Step next = AgentCore.step(state, observation, START_NS + ms * Timing.MILLI);
        for (Command command : next.commands()) {
            if (command instanceof BeatRound round) {
                inFlight.put(round.storage(), round);
            }
        }
    }

    private long leaseEndsAfterMs() {
        return (state.lease.endNs() - START_NS) / Timing.MILLI;
    }

    private static CellConfig config() {
        return new CellConfig(
                new CellId("test"),
                SELF,
                List.of(
                        new Member(SELF, Map.of(), Optional.empty(), false),
                        new Member(CLAIMER, Map.of(), Optional.empty(), false)),
                List.of(new PlaneId("management")),
                Stream.of(S1, S2, S3)
                        .map(id -> new StorageSpec(id, "/none", Optional.empty()))
                        .toList(),
                Profile.FAST.deadlines(),
                1_000,
                Duration.ofSeconds(1),
                SelfFenceAction.REBOOT,
                WatchdogKind.NONE,
                0,
                Duration.ofMinutes(10));
    }

    /** A restarted process goes on with its joined incarnation, and knows no record: an entry of version 17 binds. */
    private static BootFacts facts() {
        return new BootFacts(
                INCARNATION.bootId(),
                START_NS,
                Duration.ofHours(1).toNanos(),
                Optional.of(INCARNATION),
                true,
                0,
                START_NS + 3_000 * Timing.MILLI,
                true,
                List.of(),
                true,
                Set.of(),
                Optional.empty(),
                0,
                Optional.empty(),
                true);
    }
}
