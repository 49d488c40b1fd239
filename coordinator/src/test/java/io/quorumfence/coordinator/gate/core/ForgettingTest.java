package io.quorumfence.coordinator.gate.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.Verdict.Cancelled;
import io.quorumfence.coordinator.gate.core.Verdict.Refuse;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ForgettingTest {
    private static final StartQuestion QUESTION =
            new StartQuestion(new VmId(new UUID(1, 1)), new HostId("h1"), new HostId("h2"), List.of(), null);
    private static final Verdict FINAL = new Cancelled("by its caller");
    private static final Verdict REFUSED = new Refuse(Reason.NO_AGENTS, "nobody answers", List.of());

    private final Map<String, StartRequest> settled = new LinkedHashMap<>();

    /** Its caller polls for it. */
    @Test
    void aRefusalIsKeptHoweverManyFinalAnswersThereAre() {
        settle("old", FINAL);
        settle("kept", FINAL);
        settle("newest", FINAL);
        settle("refused", REFUSED);
        assertThat(Forgetting.bounded(settled, 2)).containsOnlyKeys("kept", "newest", "refused");
    }

    @Test
    void theOldestRefusalsGo() {
        settle("final", FINAL);
        settle("r1", REFUSED);
        settle("r2", REFUSED);
        settle("r3", REFUSED);
        assertThat(Forgetting.bounded(settled, 2)).containsOnlyKeys("final", "r2", "r3");
    }

    /** There may be twenty thousand, and an agent's answer every few milliseconds. */
    @Test
    void aStepThatSettlesNothingNeitherCopiesNorThinsThem() {
        settle("r1", REFUSED);
        settle("r2", REFUSED);
        GateState state = new GateState(Policies.atMost(1), Map.of(), Map.of(), settled, 1, Long.MAX_VALUE);
        GateStep step = StartGate.step(state, new GateObservation.TimePassed(), 1);
        assertThat(step.next().settled()).isSameAs(state.settled()).containsOnlyKeys("r1", "r2");
    }

    @Test
    void settlingARequestKeepsTheOrderAndLeavesTheEarlierStateUnchanged() {
        settle("z", REFUSED);
        settle("a", REFUSED);
        GateState state = new GateState(Policies.atMost(9), Map.of(), Map.of(), settled, 1, Long.MAX_VALUE);
        // No cell is configured, so each request is refused in the step that asks it.
        GateState next = StartGate.step(state, new GateObservation.StartAsked(1, "m", QUESTION), 1)
                .next();
        GateState again = StartGate.step(next, new GateObservation.StartAsked(2, "z", QUESTION), 2)
                .next();
        assertThat(state.settled().keySet()).containsExactly("z", "a");
        assertThat(next.settled().keySet()).containsExactly("z", "a", "m");
        assertThat(again.settled().keySet()).containsExactly("a", "m", "z");
    }

    @Test
    void aFullGateLooksThemThroughRarelyAndStaysBounded() {
        int max = 640;
        int size = max;
        int looks = 0;
        for (int step = 0; step < 1000; step++) {
            size += 3;
            if (Forgetting.isDue(size - 3, size, max)) {
                looks++;
                size = max;
            }
            assertThat(size).isLessThan(max + max / 32);
        }
        assertThat(looks).isLessThan(200);
    }

    private void settle(String id, Verdict verdict) {
        settled.put(id, StartRequest.remembered(id, QUESTION, null, 1, verdict, 0, 0));
    }
}
