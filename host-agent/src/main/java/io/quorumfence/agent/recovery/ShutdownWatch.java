package io.quorumfence.agent.recovery;

import io.quorumfence.cause.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that answers {@code qf-drain}, through two files in the run directory. */
final class ShutdownWatch implements Runnable {
    /** Holds this process's id, so that the script waits only for an agent that will answer. */
    static final String LISTENER = "drain-listener";

    /** Holds {@code reboot} or {@code poweroff}. The script waits until it is gone, and removes it at its limit. */
    static final String REQUEST = "drain-request";

    private static final Logger LOG = LoggerFactory.getLogger(ShutdownWatch.class);
    private static final long LOOK_MS = 250;

    private final Path run;
    private final Replica replica;

    ShutdownWatch(Path run, Replica replica) {
        this.run = run;
        this.replica = replica;
    }

    @Override
    public void run() {
        Path request = run.resolve(REQUEST);
        try {
            Files.writeString(run.resolve(LISTENER), ProcessHandle.current().pid() + "\n");
            while (!Files.exists(request)) {
                Thread.sleep(LOOK_MS);
            }
            boolean powersOff = Files.readString(request).strip().equals("poweroff");
            LOG.info("this host is shutting down, and waits for recovery to migrate its VMs");
            replica.run(core -> core.shutdown().begin(powersOff, System.nanoTime()));
            while (Files.exists(request) && replica.call(core -> core.shutdown().waits(System.nanoTime()))) {
                Thread.sleep(LOOK_MS);
            }
            replica.run(core -> core.shutdown().proceed());
            Files.deleteIfExists(request);
        } catch (IOException e) {
            LOG.warn("VMs will not migrate when this host shuts down: cannot use {}: {}", run, Causes.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
