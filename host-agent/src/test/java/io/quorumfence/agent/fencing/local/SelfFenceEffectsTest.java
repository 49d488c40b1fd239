package io.quorumfence.agent.fencing.local;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorumfence.agent.alert.StandingAlerts;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.message.AlertSubject;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class SelfFenceEffectsTest {
    @TempDir
    private Path directory;

    /** The example names neither webhook nor command, as most hosts will. */
    @Test
    void anAlertThatNobodyIsToldIsInLogAndMetrics() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        SelfFenceEffects effects = new SelfFenceEffects(
                AgentConfigFile.read(Path.of("../conf/agent.yaml")),
                new SelfFenceFile(directory, directory, ignored -> {}),
                meters,
                vm -> Optional.empty(),
                System::nanoTime,
                ignored -> {});
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger log = (Logger) LoggerFactory.getLogger(StandingAlerts.class);
        log.addAppender(lines);

        effects.execute(new DeliverAlert("storage-lost", "no answer from storages [s1]", true, AlertSubject.CELL));

        assertThat(meters.get("quorumfence.alert")
                        .tag("code", "storage-lost")
                        .gauge()
                        .value())
                .isEqualTo(1);
        effects.execute(new DeliverAlert("storage-lost", "no answer from storages [s1]", false, AlertSubject.CELL));
        assertThat(meters.get("quorumfence.alert")
                        .tag("code", "storage-lost")
                        .gauge()
                        .value())
                .isZero();
        log.detachAppender(lines);
        assertThat(lines.list)
                .extracting(line -> line.getLevel() + " " + line.getFormattedMessage())
                .containsExactly(
                        "WARN alert storage-lost: no answer from storages [s1]",
                        "INFO alert storage-lost is over: no answer from storages [s1]");
    }
}
