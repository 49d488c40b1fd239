package io.quorumfence.agent.vm;

import io.quorumfence.agent.host.Periodic;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.agent.vm.runner.RecoveryRunner;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.recovery.RecoveryCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells recovery that this host is shutting down, and holds the shutdown up while its VMs migrate away. The script
 * {@code qf-drain}, which systemd runs then, asks and waits through two files in the run directory.
 */
final class ShutdownWatch {
    /** Holds this process's id, so that the script waits only for an agent that will answer. */
    static final String LISTENER = "drain-listener";

    /** Holds {@code reboot} or {@code poweroff}. The script waits until it is gone, and removes it at its limit. */
    static final String REQUEST = "drain-request";

    private static final Logger LOG = LoggerFactory.getLogger(ShutdownWatch.class);
    private static final Duration PERIOD = Duration.ofMillis(250);
    private static final Duration IDLE = Duration.ofSeconds(1);

    private final Path run;
    private final RecoveryRunner runner;
    private final Periodic looks = new Periodic("drain-request", this::look);
    private @Nullable Future<HostCommand.Done> ready;
    private boolean powersOff;

    ShutdownWatch(Path run, RecoveryRunner runner) {
        this.run = run;
        this.runner = runner;
    }

    void start() throws IOException {
        Files.writeString(run.resolve(LISTENER), ProcessHandle.current().pid() + "\n");
        looks.runNow();
    }

    private Duration look() {
        Path request = run.resolve(REQUEST);
        try {
            if (ready == null && Files.exists(request)) {
                powersOff = Files.readString(request).strip().equals("poweroff");
                ready = runner.ask(caller -> new HostInput.ShutdownAsked(powersOff, caller));
            } else if (ready != null && (ready.isDone() || !Files.exists(request))) {
                looks.close();
                runner.tell(new HostInput.Called(
                        RecoveryCalls.PROCEED.path(), new RecoveryCalls.Shutdown(powersOff, false), receipt -> {}));
                Files.deleteIfExists(request);
            }
        } catch (IOException e) {
            looks.close();
            LOG.warn("VMs will not migrate when this host shuts down: cannot use {}: {}", run, Causes.of(e));
        }
        return ready == null ? IDLE : PERIOD;
    }
}
