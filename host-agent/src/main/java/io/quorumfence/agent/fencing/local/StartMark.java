package io.quorumfence.agent.fencing.local;

import io.quorumfence.cause.Causes;
import io.quorumfence.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Leaves the agent's pid in the run directory as the first act of a start. A sibling's fence helper reads it: a host
 * whose agent was started a moment ago is about to beat, and is not fenced for the silence before.
 */
public final class StartMark {
    private static final String NAME = "agent";

    private StartMark() {}

    /**
     * Does nothing on the first start of a boot, when there is no run directory yet and nothing to be fenced.
     *
     * @return one line when the directory is there and cannot be written to; no reason not to start
     */
    public static Optional<String> leave(Path run) {
        if (!Files.isDirectory(run)) {
            return Optional.empty();
        }
        try {
            // Not "agent.new": that is the stand-in's tripwire for agents that take no lock.
            String text = "pid=" + ProcessHandle.current().pid() + "\n";
            Path fresh = DurableFiles.write(run.resolve(NAME + ".next"), text, DurableFiles.READABLE);
            DurableFiles.rename(fresh, run.resolve(NAME));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("cannot write the agent's start marker to " + run + " (" + Causes.of(e)
                    + "); SSH fencing will not know that this agent is about to send heartbeats");
        }
    }
}
