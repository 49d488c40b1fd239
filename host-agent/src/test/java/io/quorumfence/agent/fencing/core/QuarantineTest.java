package io.quorumfence.agent.fencing.core;

import static io.quorumfence.agent.fencing.core.PillTest.INCARNATION;
import static io.quorumfence.agent.fencing.core.PillTest.SELF;
import static io.quorumfence.agent.fencing.core.PillTest.START_NS;
import static io.quorumfence.agent.fencing.core.PillTest.VM;
import static io.quorumfence.agent.fencing.core.PillTest.claim;
import static io.quorumfence.agent.fencing.core.PillTest.config;
import static io.quorumfence.agent.fencing.core.PillTest.facts;
import static io.quorumfence.agent.fencing.core.PillTest.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.host.Quarantine;
import io.quorumfence.config.Rejoin;
import io.quorumfence.config.StorageCare;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.Command;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.LocalObservation.Ticked;
import io.quorumfence.model.observation.LocalObservation.VmsListed;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.ChangeResult;
import io.quorumfence.record.RecordChange;
import io.quorumfence.step.Step;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which hosts wait for an operator before they start a VM again. */
class QuarantineTest {

    private final List<JournalEvent> events = new ArrayList<>();
    private final List<Command> commands = new ArrayList<>();
    private AgentState state = new AgentState(config(Rejoin.AUTOMATIC), facts(record(List.of(claim()), List.of())));

    @Test
    void aFencedHostStartsNothingBeforeAnOperatorReleasesItAndItsJournalSaysWho() {
        state = new AgentState(config(Rejoin.OPERATOR), facts(record(List.of(claim()), List.of())));
        Out out = joinsAnew();
        assertThat(CoreFixture.events(out))
                .contains(new JournalEvent.ReleaseAwaited(SELF, "it was fenced (incarnation 4, fence claim 9)"));
        assertThat(CoreFixture.commands(out)).contains(LocalCommand.StoreBarrier.atOnce(Quarantine.ANY));
        assertThat(Alerts.withSubjects(state, nowNs()))
                .extracting(StatusMessage.Alert::code)
                .contains("release-awaited");
        state.replica.markRead();
        step(new RequestObservation.RedeemAsked(new ReplyId(1), 3, VM));
        assertThat(refusals()).containsExactly("quarantine");

        commands.clear();
        step(new RequestObservation.ReleaseAsked(new ReplyId(2), "coordinator", "someone", "disk replaced"));
        assertThat(commands)
                .contains(
                        new ReplyCommand.ReplyReleased(new ReplyId(2), SELF),
                        new LocalCommand.LiftBarrier(Quarantine.ANY));
        assertThat(events).contains(new JournalEvent.HostReleased(SELF, "coordinator", "someone", "disk replaced"));
        step(new RequestObservation.RedeemAsked(new ReplyId(3), 3, VM));
        assertThat(refusals()).isEmpty();
    }

    @Test
    void aRestartedAgentOfAHostInQuarantineStaysThere() {
        state = new AgentState(config(Rejoin.OPERATOR), restartedWith(Set.of(Quarantine.ANY)));
        assertThat(state.quarantine.holds()).isPresent();
    }

    /** Until a watched storage answers, a restarted agent lists each barred VM: its writes may be under way. */
    @Test
    void aRestartedAgentDoesNotListItsQuarantineAsAVm() {
        StorageCare watched =
                new StorageCare(Optional.empty(), Optional.of(StorageCare.LOST_AFTER), false, List.of("/dev/vg"));
        StorageSpec silent = new StorageSpec(new StorageId("s1"), "/vms/quorum", Optional.of("/vms"), watched);
        state = new AgentState(
                EarlyWarningTest.on(config(Rejoin.OPERATOR), silent), restartedWith(Set.of(Quarantine.ANY, VM)));

        step(new VmsListed(List.of(), true, true, false, false, 0));

        assertThat(state.inventory.published().vms()).containsExactly(VM);
    }

    @Test
    void isInQuarantineBeforeItsJoinCanBeDecided() {
        state = new AgentState(config(Rejoin.OPERATOR), facts(record(List.of(claim()), List.of())));
        state.local.beginJoin(INCARNATION);
        state.replica.markRead();
        step(new Ticked());
        assertThat(commands).contains(LocalCommand.StoreBarrier.atOnce(Quarantine.ANY));
    }

    @Test
    void aHostThatComesBackByItselfIsInNoQuarantine() {
        assertThat(CoreFixture.commands(joinsAnew())).doesNotContain(LocalCommand.StoreBarrier.atOnce(Quarantine.ANY));
    }

    @Test
    void anUnfencedIncarnationIsInNoQuarantine() {
        state = new AgentState(config(Rejoin.OPERATOR), facts(record(List.of(), List.of())));
        state.local.beginJoin(INCARNATION);
        assertThat(CoreFixture.commands(joinsAnew())).doesNotContain(LocalCommand.StoreBarrier.atOnce(Quarantine.ANY));
    }

    private static BootFacts restartedWith(Set<VmId> barriers) {
        BootFacts left = facts(record(List.of(), List.of()));
        return new BootFacts(
                left.bootId(),
                START_NS,
                left.bootAgeNs(),
                left.stored(),
                true,
                0,
                START_NS + 70_000 * Timing.MILLI,
                false,
                List.of(),
                true,
                barriers,
                left.record(),
                0,
                Optional.empty(),
                true);
    }

    private Out joinsAnew() {
        Out out = new Out();
        CellRecord before = state.replica.known().orElseThrow();
        state.quarantine.begins(before, out);
        Incarnation next = new Incarnation(5, INCARNATION.bootId());
        CellRecord after = ((ChangeResult.Applied) new RecordChange.Join(SELF, next).applyTo(before)).next();
        state.local.beginJoin(next);
        state.joining.joined(after, nowNs(), out);
        return out;
    }

    private List<String> refusals() {
        return commands.stream()
                .filter(ReplyCommand.ReplyRefused.class::isInstance)
                .map(command -> ((ReplyCommand.ReplyRefused) command).code())
                .toList();
    }

    private void step(Observation observation) {
        Step next = AgentCore.step(state, observation, nowNs());
        commands.addAll(next.commands());
        events.addAll(next.events());
    }

    private static long nowNs() {
        return START_NS + 60_000 * Timing.MILLI;
    }
}
