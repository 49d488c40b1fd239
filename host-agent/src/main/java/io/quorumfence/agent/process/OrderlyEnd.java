package io.quorumfence.agent.process;

import io.quorumfence.agent.app.AgentConfig;
import io.quorumfence.agent.core.AgentFacts;
import io.quorumfence.agent.shell.AgentLoop;
import io.quorumfence.model.observation.LocalObservation;
import java.util.function.BooleanSupplier;

/** What an agent tells its peers before its process ends. Blocks the shutdown hook's thread. */
final class OrderlyEnd {
    /** What a beat may take to land. */
    private static final long LAST_WORD_MS = 500;
    /** Less than systemd waits for an end (TimeoutStopSec). */
    private static final long LEAVE_MS = 4_500;

    private static final long LOOK_MS = 50;

    /** In the run directory: whoever shuts the host down makes it before he ends the agent (qf-down). */
    private static final String GOING_DOWN = "going-down";
    /** Less than qf-down is waited for. */
    private static final long GO_DOWN_MS = 10_000;

    private OrderlyEnd() {}

    /**
     * The host is being shut down: its siblings learn that it has ended, and neither claim it nor count on it. False
     * where there is nothing of the kind to say, or no time left for it.
     */
    private static boolean goDown(AgentConfig config, AgentLoop agent) throws InterruptedException {
        if (!config.run().resolve(GOING_DOWN).toFile().delete()) {
            return false;
        }
        agent.offer(new LocalObservation.GoingDown());
        return await(() -> AgentFacts.isDown(agent.state()), GO_DOWN_MS);
    }

    private static boolean await(BooleanSupplier so, long mostMs) throws InterruptedException {
        for (long ms = 0; ms < mostMs && !so.getAsBoolean(); ms += LOOK_MS) {
            Thread.sleep(LOOK_MS);
        }
        return so.getAsBoolean();
    }

    /**
     * An orderly end, mostly for an upgrade: the successor's JVM may take longer than a suspicion time, even than a
     * lease, and siblings that nobody told would count on the end of its VMs. The agent runs on meanwhile; a beat and a
     * request go out within the first wait, and where a storage is slow it waits for one more.
     */
    static void leave(AgentConfig config, AgentLoop agent) {
        long beatMs = config.cell().deadlines().beat().toMillis();
        long leastMs = Math.min(LEAVE_MS, beatMs + LAST_WORD_MS);
        long mostMs = Math.min(LEAVE_MS, leastMs + beatMs);
        try {
            if (goDown(config, agent)) {
                return;
            }
            agent.offer(new LocalObservation.Leaving());
            Thread.sleep(leastMs);
            await(() -> AgentFacts.mayLeave(agent.state()), mostMs - leastMs);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
