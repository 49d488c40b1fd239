package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.StartException;
import io.quorumfence.config.DurationText;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** A condition on this host that a set-up command waits out, so that its next step is not early. Waiting blocks. */
interface Obstacle {
    long POLL_MS = 500;

    /** What is in the way now, as a clause for the operator; empty if nothing is. */
    Optional<String> find() throws IOException;

    /** Returns once the obstacle is gone. Throws a {@link StartException} that names it if it outlasts the limit. */
    static void awaitGone(Duration limit, Obstacle obstacle) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        for (Optional<String> why = obstacle.find(); why.isPresent(); why = obstacle.find()) {
            if (System.nanoTime() - startNs > limit.toNanos()) {
                throw StartException.unavailable("after " + DurationText.of(limit) + ", " + why.get());
            }
            Thread.sleep(POLL_MS);
        }
    }
}
