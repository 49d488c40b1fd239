package io.quorumfence.agent.fencing.local;

import io.quorumfence.agent.host.Program;
import io.quorumfence.model.Incarnation;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Runs qf-fence-helper to kill VMs of this host and verify that they are gone. Blocks for 10 s at most. */
final class HelperRun {
    /** qf-fence-helper ends by itself within 4 s. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final VmStopperSpec spec;
    private final Supplier<Optional<Incarnation>> incarnation;

    HelperRun(VmStopperSpec spec, Supplier<Optional<Incarnation>> incarnation) {
        this.spec = spec;
        this.incarnation = incarnation;
    }

    /**
     * Kills these VMs, and returns what was verified.
     *
     * @param vms what stands behind {@code vms=}
     * @throws IOException when there is no answer of this incarnation of the host; its message is one line for people
     */
    HelperAnswer ask(String vms) throws IOException {
        Incarnation now = incarnation.get().orElseThrow(() -> new IOException("this host has no incarnation"));
        try {
            HelperAnswer answer = HelperAnswer.read(call(now, vms));
            if (!answer.isOf(now)) {
                throw new IOException(spec.program() + " reports another incarnation of this host: " + answer.reason());
            }
            return answer;
        } catch (IllegalArgumentException e) {
            throw new IOException("no result of " + spec.program() + ": " + e.getMessage(), e);
        }
    }

    private String call(Incarnation now, String vms) throws IOException {
        String request = "fence v1 boot=" + now.bootId() + " counter=" + now.counter() + " vms=" + vms + "\n";
        // Only qf-fence-helper's child processes can prove later that a killed VM's last writes have ended.
        Program.Ended ended =
                Program.isolated(spec.command()).sparingDescendants().finish(request, LIMIT);
        if (ended.out().isEmpty()) {
            throw new IOException(ended.err().strip());
        }
        return ended.out();
    }
}
