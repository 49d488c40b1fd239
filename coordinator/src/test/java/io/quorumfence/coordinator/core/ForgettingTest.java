package io.quorumfence.coordinator.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.core.Verdict.Cancelled;
import io.quorumfence.coordinator.core.Verdict.Refuse;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.Collection;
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
    void aStepThatSettlesNothingDoesNotLookThemThrough() {
        settle("final", FINAL);
        settle("refused", REFUSED);
        int[] looks = {0};
        Map<String, StartRequest> counted = new LinkedHashMap<>(settled) {
            private static final long serialVersionUID = 1;

            @Override
            public Collection<StartRequest> values() {
                looks[0]++;
                return super.values();
            }
        };
        GateState state = new GateState(Policies.atMost(1), Map.of(), Map.of(), counted, 1, Long.MAX_VALUE);
        StartGate.step(state, new GateObservation.TimePassed(), 1);
        assertThat(looks[0]).isZero();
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
