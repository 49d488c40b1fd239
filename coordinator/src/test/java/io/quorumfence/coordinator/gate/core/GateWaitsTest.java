package io.quorumfence.coordinator.gate.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.core.AgentPhase;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.cell.core.GatePolicy.Throttle;
import io.quorumfence.coordinator.cell.core.HostAnswer;
import io.quorumfence.coordinator.cell.core.HostAnswer.NoAnswer;
import io.quorumfence.coordinator.cell.core.HostAnswer.Said;
import io.quorumfence.coordinator.cell.core.HostAnswer.Word;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.GateCommand.AskHost;
import io.quorumfence.coordinator.gate.core.GateObservation.HostAnswered;
import io.quorumfence.coordinator.gate.core.GateObservation.StartAsked;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A last host that is away for a moment is waited for, however long ago the request was asked. */
class GateWaitsTest {
    private final GateBench bench = new GateBench();
    private int answered;

    @Test
    void aHostThatBootsWhileItsProofIsAwaitedHasItsTimeToJoin() {
        bench.suspectedByAll(9_000).ask().runMs(15_000);
        assertThat(bench.verdict().code()).isEqualTo("awaiting-proof");
        bench.silent.clear();
        bench.h1.counter = 2;
        bench.h1.bootId = HostDouble.boot("h1", 2);
        bench.h1.phase = AgentPhase.JOINING;
        bench.vmEnded().runMs(9_000);
        assertThat(bench.verdict().code()).isEqualTo("awaiting-join");
        bench.runMs(2_000);
        assertThat(bench.verdict().code()).isEqualTo("ambiguous");
    }

    @Test
    void anAgentThatRestartsCostsNobodyHisPlaceInTheQueue() {
        queued();
        bench.silent.add(bench.h1.id);
        pollFor(5_000);
        assertThat(second().word()).isEqualTo("PENDING");
        bench.silent.clear();
        pollFor(5_000);
        assertThat(second().code()).isEqualTo("throttled");
    }

    @Test
    void anAgentThatStaysAwayWhileOthersSeeItsHostIsWaitedForOnlySoLong() {
        queued();
        bench.silent.add(bench.h1.id);
        pollFor(15_000);
        assertThat(second().code()).isEqualTo("host-alive");
    }

    @Test
    void whoHasWaitedLongForItsTurnMayWaitForTheHostAsWell() {
        queued();
        pollFor(TimeUnit.MINUTES.toMillis(4));
        bench.h1.phase = AgentPhase.JOINING;
        pollFor(3_000);
        assertThat(second().code()).isEqualTo("awaiting-join");
        bench.h1.phase = AgentPhase.JOINED;
        pollFor(3_000);
        assertThat(second().code()).isEqualTo("throttled");
    }

    /** Two VMs have ended on a host that lives; one is being granted its permit, the other waits for its turn. */
    private void queued() {
        GatePolicy policy = Policies.judgingAtOnce().with(new Throttle(1, 0, TimeUnit.MINUTES.toNanos(30)), Set.of());
        bench.vmEnded().state =
                GateState.of(policy, Map.of(GateBench.CELL, List.copyOf(bench.hosts.keySet())), List.of());
        for (int i = 1; i <= 2; i++) {
            VmId vm = new VmId(new UUID(7, i));
            bench.step(new StartAsked(i, "r" + i, new StartQuestion(vm, bench.h1.id, bench.h2.id, List.of(), null)));
        }
        pollFor(10_000);
        assertThat(second().code()).isEqualTo("throttled");
    }

    private Verdict second() {
        return bench.state.request("r2").orElseThrow().shown();
    }

    /** Its agent says of each VM that it is absent, while it answers at all. */
    private void pollFor(long ms) {
        for (long done = 0; done < ms; done += 500) {
            bench.passMs(500).statuses();
            List<AskHost> asked = bench.said(AskHost.class);
            for (; answered < asked.size(); answered++) {
                AskHost ask = asked.get(answered);
                HostAnswer says = bench.silent.contains(ask.host())
                        ? new NoAnswer("refused")
                        : new Said(ask.host(), bench.h1.counter, bench.h1.bootId, Word.ABSENT, "behind the barrier");
                bench.step(new HostAnswered(ask.id(), ask.call(), says));
            }
        }
    }
}
