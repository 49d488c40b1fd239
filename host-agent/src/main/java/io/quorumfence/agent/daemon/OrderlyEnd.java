package io.quorumfence.agent.daemon;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.fencing.AgentLoop;
import io.quorumfence.agent.vm.RecoveryAgent;
import io.quorumfence.model.observation.LocalObservation;

/** Tells the peers when this host shuts down, so that they need not fence it. Blocks the shutdown hook's thread. */
final class OrderlyEnd {
    private static final long LOOK_MS = 50;

    /** In the run directory: qf-down makes it before it ends the agent. */
    private static final String GOING_DOWN = "going-down";

    private static final long PUBLISH_MS = 5_000;

    private static final long LAST_BEAT_MS = 3_000;

    /** With the two above, less than qf-down is waited for. */
    private static final long GO_DOWN_MS = 10_000;

    private OrderlyEnd() {}

    /**
     * If the host is being shut down, its peers learn that it has ended, and neither claim it nor count on it. After
     * any other end the stand-in takes over, as after a crash.
     *
     * @param announce tells the coordinators, because a host that still has a VM cannot record its end
     */
    static void leave(AgentConfig config, AgentLoop agent, RecoveryAgent recovery, Runnable announce) {
        if (!config.run().resolve(GOING_DOWN).toFile().delete()) {
            return;
        }
        announce.run();
        try {
            // Once the host has left, a VM whose save is not known would be booted elsewhere.
            recovery.awaitPublished(PUBLISH_MS);
            agent.offer(new LocalObservation.GoingDown(recovery.cellOrder()));
            for (long ms = 0; ms < GO_DOWN_MS && !agent.view().isDown(); ms += LOOK_MS) {
                Thread.sleep(LOOK_MS);
            }
            // The next beat tells the peers of the new record. Without it they would first suspect this host.
            Thread.sleep(Math.min(LAST_BEAT_MS, config.cell().deadlines().beat().toMillis() * 3 / 2));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
