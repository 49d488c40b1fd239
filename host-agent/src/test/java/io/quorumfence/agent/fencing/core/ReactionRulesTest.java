package io.quorumfence.agent.fencing.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.reaction.SelfFencePolicy;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.config.Profile;
import io.quorumfence.config.Reaction;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.SelfFenceMemory;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand.ReplyReaction;
import io.quorumfence.model.observation.EffectObservation.MemoryStored;
import io.quorumfence.model.observation.RequestObservation.ReactionAsked;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What is promised, and what the local disk has said of it. */
class ReactionRulesTest {
    private static final HostId SELF = new HostId("h1");
    private static final UUID BOOT = new UUID(1, 1);
    private static final long START_NS = 1_000_000 * Timing.MILLI;

    /** The disk was told "not armed" and did not answer: it may say so by now, so the old "armed" counts no more. */
    @Test
    void whatTheDiskSaidBeforeADisarmIsNoPromiseForTheNextArming() {
        AgentState s = joined();
        Out out = new Out();
        assertThat(s.policy.isArmedHere()).isTrue();
        s.policy.unarmed(START_NS, out);
        s.policy.progress(false, s.lease.endNs(), START_NS + SelfFencePolicy.STORE_WAIT_NS, out);
        assertThat(s.policy.mayPromise(START_NS + SelfFencePolicy.STORE_WAIT_NS, out))
                .isFalse();
    }

    /** A host that rebooted before its disk had it would come back armed, behind the back of who read "disarmed". */
    @Test
    void aSwitchIsAnsweredOnceTheDiskKeepsIt() {
        AgentState s = joined();
        Out out = new Out();
        RequestDesk.take(s, new ReactionAsked(new ReplyId(5), false, "ops"), START_NS, out);
        assertThat(CoreFixture.commands(out)).hasOnlyElementsOfType(LocalCommand.StoreMemory.class);
        Out then = new Out();
        long op = ((LocalCommand.StoreMemory) CoreFixture.commands(out).get(0)).op();
        EffectDesk.take(s, new MemoryStored(op, true), START_NS, then);
        assertThat(CoreFixture.commands(then))
                .containsExactly(new ReplyReaction(new ReplyId(5), false, SelfFenceAction.DISARMED, false, true));
    }

    @Test
    void aSwitchThatTheDiskDoesNotKeepIsInForceAndSaysSo() {
        AgentState s = joined();
        Out out = new Out();
        RequestDesk.take(s, new ReactionAsked(new ReplyId(5), false, "ops"), START_NS, new Out());
        s.policy.progress(false, s.lease.endNs(), START_NS + SelfFencePolicy.STORE_WAIT_NS, out);
        assertThat(CoreFixture.commands(out))
                .containsExactly(new ReplyReaction(new ReplyId(5), false, SelfFenceAction.DISARMED, false, false));
    }

    /** The text counts down; a receiver that cannot be reached would be owed one more alert every half second. */
    @Test
    void aWarningThatCountsDownIsOneAlert() {
        AgentState s = joined();
        Out first = new Out();
        checkAlerts(s, START_NS + 3_200 * Timing.MILLI, first);
        assertThat(CoreFixture.commands(first))
                .hasOnlyElementsOfType(LocalCommand.DeliverAlert.class)
                .hasSize(1);
        Out later = new Out();
        checkAlerts(s, START_NS + 3_800 * Timing.MILLI, later);
        assertThat(CoreFixture.commands(later)).isEmpty();
    }

    private static void checkAlerts(AgentState s, long nowNs, Out out) {
        assertThat(s.alerting.isDue(nowNs)).isTrue();
        s.alerting.update(Alerts.collect(s, nowNs), nowNs, out);
    }

    private static AgentState joined() {
        AgentState s = new AgentState(config(), facts());
        CoreFixture.join(s, new Incarnation(4, BOOT));
        s.lease.begin(START_NS);
        return s;
    }

    private static BootFacts facts() {
        return new BootFacts(
                BOOT,
                START_NS,
                Duration.ofHours(1).toNanos(),
                Optional.empty(),
                false,
                0,
                BootFacts.UNKNOWN_NS,
                false,
                List.of(),
                true,
                Set.of(),
                Optional.empty(),
                0,
                Optional.of(SelfFenceMemory.blank(BOOT).withArmed(BOOT, true)),
                true);
    }

    private static CellConfig config() {
        return new CellConfig(
                        new CellId("test"),
                        SELF,
                        List.of(new Member(SELF, Map.of(), Optional.empty(), false)),
                        List.of(new PlaneId("management")),
                        List.of(new StorageSpec(new StorageId("s1"), "/none", Optional.empty())),
                        Profile.FAST.deadlines(),
                        1_000,
                        Duration.ofSeconds(1),
                        SelfFenceAction.REBOOT,
                        WatchdogKind.DEVICE,
                        0,
                        Duration.ofMinutes(10))
                .reacting(new Reaction(true, false, Duration.ofMinutes(5)));
    }
}
