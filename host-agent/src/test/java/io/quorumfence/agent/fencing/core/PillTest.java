package io.quorumfence.agent.fencing.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.Undone;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.config.Profile;
import io.quorumfence.config.Rejoin;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.Beat;
import io.quorumfence.model.CellId;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.IoResult;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.MailStage;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.model.command.Command;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.command.StorageCommand.BeatRound;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.EffectObservation.VmsStopped;
import io.quorumfence.model.observation.LocalObservation.Ticked;
import io.quorumfence.model.observation.LocalObservation.VmsListed;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.observation.StorageObservation.BeatRoundDone;
import io.quorumfence.model.observation.StorageObservation.LaneOpened;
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

/** The suspect's end of the poison pill: what it acknowledges, and what it never does. */
class PillTest {
    static final HostId SELF = new HostId("h1");
    private static final HostId CLAIMER = new HostId("h2");
    private static final StorageId S1 = new StorageId("s1");
    static final Incarnation INCARNATION = new Incarnation(4, new UUID(1, 1));
    private static final Incarnation PEER = new Incarnation(2, new UUID(2, 2));
    private static final FenceToken TOKEN = new FenceToken(9);
    static final VmId VM = new VmId(new UUID(7, 7));
    static final long START_NS = 1_000_000 * Timing.MILLI;
    private static final long AFTER_LEASE_MS = 60_000;

    private final List<JournalEvent> events = new ArrayList<>();
    private final List<Command> commands = new ArrayList<>();
    private AgentState state = new AgentState(config(Rejoin.AUTOMATIC), facts(record(List.of(claim()), List.of())));
    private long nowMs = AFTER_LEASE_MS;

    @Test
    void acknowledgesTheClaimInItsNextBeatOnceItsVmsAreVerifiedGone() {
        latchedWith(execute(TOKEN));
        vmsVerifiedGone(true, List.of());
        assertThat(nextBeat().obeyed()).contains(TOKEN);
        assertThat(events).contains(new JournalEvent.ExecuteObeyed(SELF, 4, TOKEN));
    }

    @Test
    void acknowledgesNothingWhileAProcessMaySurvive() {
        latchedWith(execute(TOKEN));
        step(new VmsStopped(false, List.of(VM)));
        listed(List.of(), true, false);
        assertThat(nextBeat().obeyed()).isEmpty();
    }

    /** One run of the fence helper waits 2 s, so a longer deadlines.act works only through these repeats. */
    @Test
    void asksTheHelperAgainUntilALargeVmHasEnded() {
        latchedWith(execute(TOKEN));
        for (int run = 0; run < 10; run++) {
            step(new VmsStopped(false, List.of(VM)));
            commands.clear();
            nowMs += 2_000;
            step(new Ticked());
            assertThat(last(LocalCommand.StopVms.class)).isPresent();
            assertThat(commands).noneMatch(PillTest::liftsExpiry);
        }
        step(new VmsStopped(true, List.of()));
        assertThat(commands).anyMatch(PillTest::liftsExpiry);
    }

    private static boolean liftsExpiry(Command command) {
        return command instanceof LocalCommand.SetExpiry set && set.expiryNs() == LocalCommand.NO_EXPIRY;
    }

    @Test
    void acknowledgesNothingOnAnIncompleteList() {
        latchedWith(execute(TOKEN));
        step(new VmsStopped(true, List.of()));
        listed(List.of(), false, false);
        assertThat(nextBeat().obeyed()).isEmpty();
    }

    @Test
    void acknowledgesNothingWhileAStartIsInFlight() {
        latchedWith(execute(TOKEN));
        step(new VmsStopped(true, List.of()));
        listed(List.of(), true, true);
        assertThat(nextBeat().obeyed()).isEmpty();
    }

    @Test
    void takesItsWordBackWhenAVmTurnsUp() {
        latchedWith(execute(TOKEN));
        vmsVerifiedGone(true, List.of());
        assertThat(nextBeat().obeyed()).contains(TOKEN);
        step(new VmsListed(List.of(new VmSeen(VM, "v", 1, 1, "running")), true, true, false, false, 0));
        assertThat(nextBeat().obeyed()).isEmpty();
    }

    @Test
    void acknowledgesNothingOnAListThatItAskedForBeforeItsLastStop() {
        latchedWith(execute(TOKEN));
        step(new VmsStopped(true, List.of()));
        long early = last(LocalCommand.ListVms.class).orElseThrow().question();
        step(new VmsListed(List.of(new VmSeen(VM, "v", 1, 1, "running")), true, true, false, false, 0));
        nowMs += 2_000;
        step(new Ticked());

        step(new VmsListed(List.of(), true, true, false, false, early));
        step(new VmsStopped(true, List.of()));
        assertThat(nextBeat().obeyed()).isEmpty();

        listed(List.of(), true, false);
        assertThat(nextBeat().obeyed()).contains(TOKEN);
    }

    @Test
    void acknowledgesNothingWhileARedeemedPermitWasNeverSeenRunning() {
        Permit redeemed = new Permit(
                3,
                "r",
                VM,
                CLAIMER,
                SELF,
                INCARNATION,
                PermitStage.REDEEMED,
                FencingMethod.HOST_SAYS,
                Optional.empty(),
                1_000);
        state = new AgentState(config(Rejoin.AUTOMATIC), facts(record(List.of(claim()), List.of(redeemed))));
        latchedWith(execute(TOKEN));
        vmsVerifiedGone(true, List.of());
        assertThat(nextBeat().obeyed()).isEmpty();
    }

    @Test
    void acknowledgesNothingBeforeItsRecordShowsTheClaim() {
        state = new AgentState(config(Rejoin.AUTOMATIC), facts(record(List.of(), List.of())));
        latchedWith(new MailEntry(CLAIMER, SELF, 4, TOKEN, MailStage.EXECUTE, 6));
        vmsVerifiedGone(true, List.of());
        assertThat(nextBeat().obeyed()).isEmpty();
    }

    @Test
    void aHoldIsNotObeyed() {
        latchedWith(new MailEntry(CLAIMER, SELF, 4, TOKEN, MailStage.HOLD, 5));
        vmsVerifiedGone(true, List.of());
        assertThat(nextBeat().obeyed()).isEmpty();
    }

    @Test
    void aClaimOnAnotherIncarnationIsNotAcknowledged() {
        latchedWith(new MailEntry(CLAIMER, SELF, 5, TOKEN, MailStage.EXECUTE, 5));
        vmsVerifiedGone(true, List.of());
        assertThat(nextBeat().obeyed()).isEmpty();
    }

    /** Its operator said that nothing happens there by itself (decision 0040). */
    @Test
    void aHostWhoseActionEnforcesNothingObeysNothing() {
        BootFacts promised = facts(record(List.of(claim()), List.of()));
        BootFacts unpromised = new BootFacts(
                promised.bootId(),
                START_NS,
                promised.bootAgeNs(),
                promised.stored(),
                true,
                INCARNATION.counter(),
                promised.leaseEndNs(),
                false,
                List.of(),
                true,
                Set.of(),
                promised.record(),
                0,
                Optional.empty(),
                true);
        state = new AgentState(config(SelfFenceAction.LOG_ONLY).rejoining(Rejoin.AUTOMATIC), unpromised);
        latchedWith(execute(TOKEN));
        vmsVerifiedGone(true, List.of());
        assertThat(nextBeat().obeyed()).isEmpty();
        assertThat(commands).noneMatch(LocalCommand.StopVms.class::isInstance);
    }

    @Test
    void aWithdrawnClaimIsNotAcknowledged() {
        state = new AgentState(
                config(Rejoin.AUTOMATIC), facts(record(List.of(claim().at(ClaimStage.WITHDRAWN)), List.of())));
        latchedWith(execute(TOKEN));
        vmsVerifiedGone(true, List.of());
        assertThat(nextBeat().obeyed()).isEmpty();
    }

    @Test
    void aHostThatWaitsForNobodyRefusesARelease() {
        latchedWith(execute(TOKEN));
        step(new RequestObservation.ReleaseAsked(new ReplyId(1), "coordinator", "someone", "why not"));
        assertThat(commands)
                .anyMatch(command -> command instanceof ReplyCommand.ReplyRefused refused
                        && refused.code().equals("nothing-to-release"));
    }

    private MailEntry keptMail = execute(TOKEN);

    /** The lease ended long ago, the storage answers again, and this stands in the mailbox. */
    private void latchedWith(MailEntry mail) {
        step(new LaneOpened(S1, 32_768, Optional.empty()));
        assertThat(state.local.phase()).isEqualTo(HostPhase.LATCHED);
        done(lastBeat(), mail);
        keptMail = mail;
    }

    private void vmsVerifiedGone(boolean complete, List<VmSeen> left) {
        step(new VmsStopped(true, List.of()));
        listed(left, complete, false);
    }

    private void listed(List<VmSeen> vms, boolean complete, boolean inFlight) {
        LocalCommand.ListVms asked = last(LocalCommand.ListVms.class).orElse(new LocalCommand.ListVms(0));
        step(new VmsListed(vms, complete, complete, inFlight, inFlight, asked.question()));
    }

    /** Ends what the worker is at, and gives the beat after the next round's time. */
    private Beat nextBeat() {
        BeatRound before = lastBeat();
        for (int i = 0; i < 20 && before == lastBeat(); i++) {
            StorageCommand under = last(StorageCommand.class).orElseThrow();
            if (under instanceof BeatRound round) {
                done(round, keptMail);
            } else {
                step(Undone.observationOf(under, "not now", nowNs()).orElseThrow());
            }
            nowMs += 600;
            step(new Ticked());
        }
        return lastBeat().beat();
    }

    private BeatRound lastBeat() {
        return last(BeatRound.class).orElseThrow();
    }

    private <C extends Command> Optional<C> last(Class<C> type) {
        return commands.stream().filter(type::isInstance).map(type::cast).reduce((first, second) -> second);
    }

    private void done(BeatRound round, MailEntry mail) {
        IoResult io = IoResult.success(nowNs(), nowNs());
        step(new BeatRoundDone(S1, round.op(), io, List.of(Slot.of(mail)), Map.of()));
    }

    private void step(Observation observation) {
        Step next = AgentCore.step(state, observation, nowNs());
        commands.addAll(next.commands());
        events.addAll(next.events());
    }

    private long nowNs() {
        return START_NS + nowMs * Timing.MILLI;
    }

    private static MailEntry execute(FenceToken token) {
        return new MailEntry(CLAIMER, SELF, 4, token, MailStage.EXECUTE, 5);
    }

    static Claim claim() {
        return new Claim(TOKEN, SELF, INCARNATION, CLAIMER, PEER, ClaimStage.CLAIMED, Optional.empty());
    }

    static CellRecord record(List<Claim> claims, List<Permit> permits) {
        return new CellRecord(
                new CellId("test"),
                5,
                1,
                List.of(SELF, CLAIMER),
                Stream.of("s1", "s2", "s3").map(StorageId::new).toList(),
                List.of(new GoneSet(1, Set.of())),
                Map.of(SELF, new HostEntry(SELF, INCARNATION, false), CLAIMER, new HostEntry(CLAIMER, PEER, false)),
                claims,
                permits,
                20);
    }

    static CellConfig config(Rejoin rejoin) {
        return config(SelfFenceAction.STOP_VMS).rejoining(rejoin);
    }

    static CellConfig config(SelfFenceAction action) {
        return new CellConfig(
                new CellId("test"),
                SELF,
                List.of(
                        new Member(SELF, Map.of(), Optional.empty(), false),
                        new Member(CLAIMER, Map.of(), Optional.empty(), false)),
                List.of(new PlaneId("management")),
                Stream.of("s1", "s2", "s3")
                        .map(id -> new StorageSpec(new StorageId(id), "/none", Optional.empty()))
                        .toList(),
                Profile.FAST.deadlines(),
                1_000,
                Duration.ofSeconds(1),
                action,
                WatchdogKind.NONE,
                0,
                Duration.ofMinutes(10));
    }

    static BootFacts facts(CellRecord record) {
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
                Optional.of(record),
                0,
                Optional.empty(),
                true);
    }
}
