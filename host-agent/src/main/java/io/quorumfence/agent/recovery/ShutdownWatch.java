package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.core.step.HostCommand;
import io.quorumfence.agent.recovery.core.step.HostInput;
import io.quorumfence.agent.recovery.runner.RecoveryRunner;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.recovery.RecoveryCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Future;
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
    private final RecoveryRunner runner;

    ShutdownWatch(Path run, RecoveryRunner runner) {
        this.run = run;
        this.runner = runner;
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
            Future<HostCommand.Done> ready = runner.ask(caller -> new HostInput.ShutdownAsked(powersOff, caller));
            while (Files.exists(request) && !ready.isDone()) {
                Thread.sleep(LOOK_MS);
            }
            runner.tell(new HostInput.Called(
                    RecoveryCalls.PROCEED, new RecoveryCalls.Shutdown(powersOff, false), receipt -> {}));
            Files.deleteIfExists(request);
        } catch (IOException e) {
            LOG.warn("VMs will not migrate when this host shuts down: cannot use {}: {}", run, Causes.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
