package io.quorumfence.agent.fencing.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Hook;
import io.quorumfence.config.HookMode;
import io.quorumfence.config.Member;
import io.quorumfence.config.Profile;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.IoResult;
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
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.ChangeResult;
import io.quorumfence.record.RecordChange;
import io.quorumfence.step.Step;
import io.quorumfence.wire.api.StatusMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A cell of one host whose storage answers at once: alerts come before the limits, and refusals name them. */
class CapacityTest {
    private static final HostId SELF = new HostId("h1");
    private static final StorageId S1 = new StorageId("s1");
    private static final Incarnation INCARNATION = new Incarnation(1, new UUID(1, 1));
    private static final long SECOND_NS = 1_000_000_000;
    private static final CellRecord JOINED = ((ChangeResult.Applied) new RecordChange.Join(SELF, INCARNATION)
                    .applyTo(CellRecord.first(new CellId("test"), List.of(SELF), List.of(S1))))
            .next();

    private final List<VmSeen> vms = new ArrayList<>();
    private final List<String> answers = new ArrayList<>();
    private final Queue<Observation> inbox = new ArrayDeque<>();
    private long nowNs = 3600 * SECOND_NS;
    private AgentState state = new AgentState(config(), facts(nowNs));
    private BallotBlock block = BallotBlock.of(JOINED);
    private long asked;

    @Test
    void aHostIsWarnedAt80PercentAndABurstOfStartsEndsAtItsLimit() {
        open(32_000, 10);
        start(7);
        assertThat(alerts()).isEmpty();
        start(1);
        assertThat(alerts()).containsExactly("host-nearly-full");
        assertThat(start(4)).containsExactlyInAnyOrder("allowed", "allowed", "host-full", "host-full");

        VmId running = vms.get(0).vm();
        answers.clear();
        take(new RequestObservation.StartAsked(new ReplyId(++asked), running, false, 0, nowNs));
        assertThat(answers).as("a restart takes no more room").containsExactly("allowed");

        vms.add(new VmSeen(new VmId(new UUID(9, 9)), "past the hook", 1, 1, "running"));
        take(listing(0));
        assertThat(alerts()).containsExactly("host-full");
    }

    @Test
    void theRecordIsWarnedOfBeforeItIsFullAndAMigrationMakesRoomWithoutARestart() {
        open(8120, 200);
        int warnedAt = 0;
        while (start(1).equals(List.of("allowed"))) {
            warnedAt = alerts().isEmpty() ? vms.size() + 1 : warnedAt;
        }
        assertThat(answers).containsExactly("record-full");
        assertThat(alerts()).containsExactly("record-nearly-full");
        assertThat(100 * warnedAt / vms.size()).isBetween(75, 85);

        take(new StorageObservation.LaneShut(S1, "has format 2 now", false));
        open(655_360, 747);
        assertThat(start(1)).containsExactly("allowed");
        assertThat(alerts()).isEmpty();
    }

    private void open(int room, int beatVms) {
        take(listing(0));
        take(new StorageObservation.LaneOpened(S1, room, Optional.of(beatVms)));
        nowNs += SECOND_NS;
        take(new LocalObservation.Ticked());
    }

    /** Asks for so many new VMs at once. */
    private List<String> start(int count) {
        answers.clear();
        for (int i = 0; i < count; i++) {
            inbox.add(new RequestObservation.StartAsked(
                    new ReplyId(++asked), new VmId(new UUID(2, asked)), false, 0, nowNs));
        }
        take(new LocalObservation.Ticked());
        return answers;
    }

    private List<String> alerts() {
        return Alerts.withSubjects(state, nowNs).stream()
                .map(StatusMessage.Alert::code)
                .filter(code -> code.endsWith("-full"))
                .toList();
    }

    private Observation listing(long question) {
        return new LocalObservation.VmsListed(vms, true, true, false, false, question);
    }

    private void take(Observation observation) {
        inbox.add(observation);
        while (!inbox.isEmpty()) {
            nowNs += 1000;
            Step step = AgentCore.step(state, inbox.remove(), nowNs);
            step.commands().forEach(this::carryOut);
        }
    }

    private void carryOut(Command command) {
        IoResult io = IoResult.success(nowNs, nowNs);
        if (command instanceof StorageCommand.BeatRound c) {
            inbox.add(new StorageObservation.BeatRoundDone(S1, c.op(), io, List.of(), Map.of()));
        } else if (command instanceof StorageCommand.ScanBeats c) {
            inbox.add(new StorageObservation.BeatsScanned(S1, c.op(), io, Map.of()));
        } else if (command instanceof StorageCommand c) {
            block = c instanceof StorageCommand.BallotRound round ? round.block() : block;
            boolean wrote = c instanceof StorageCommand.BallotRound;
            inbox.add(new StorageObservation.BallotsRead(S1, c.op(), io, wrote, Map.of(SELF, Slot.of(block))));
        } else if (command instanceof LocalCommand.StoreRecord c) {
            inbox.add(new EffectObservation.RecordStored(
                    c.record().version(), c.record().epoch(), true));
        } else if (command instanceof LocalCommand.ListVms c) {
            inbox.add(listing(c.question()));
        } else if (command instanceof ReplyCommand.ReplyAdmitted c) {
            answers.add("allowed");
            vms.removeIf(seen -> seen.vm().equals(c.vm()));
            vms.add(new VmSeen(c.vm(), "vm", 1, 1, "running"));
        } else if (command instanceof ReplyCommand.ReplyRefused c) {
            answers.add(c.code());
        }
    }

    private static CellConfig config() {
        return new CellConfig(
                        JOINED.cell(),
                        SELF,
                        List.of(new Member(SELF, Map.of(), Optional.empty(), false)),
                        List.of(new PlaneId("management")),
                        List.of(new StorageSpec(S1, "/none", Optional.empty())),
                        Profile.NORMAL.deadlines(),
                        1_000,
                        Duration.ofSeconds(1),
                        SelfFenceAction.STOP_VMS,
                        WatchdogKind.NONE,
                        0,
                        Duration.ofMinutes(10))
                .hooked(new Hook(HookMode.ENFORCE, Hook.OFF.deadline()));
    }

    private static BootFacts facts(long nowNs) {
        return new BootFacts(
                INCARNATION.bootId(),
                nowNs,
                nowNs,
                Optional.of(INCARNATION),
                true,
                0,
                nowNs + 10 * SECOND_NS,
                true,
                List.of(),
                true,
                Set.of(),
                Optional.of(JOINED),
                0,
                Optional.empty(),
                true);
    }
}
