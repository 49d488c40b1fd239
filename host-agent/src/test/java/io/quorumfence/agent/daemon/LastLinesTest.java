package io.quorumfence.agent.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.ConsoleAppender;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The agent's own logback.xml, with a console that hangs. */
@Timeout(60)
class LastLinesTest {
    private final CountDownLatch hangs = new CountDownLatch(1);
    private final ByteArrayOutputStream written = new ByteArrayOutputStream() {
        @Override
        public void write(byte[] bytes, int from, int count) {
            try {
                hangs.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // the log's end tells its thread so; it writes on
            }
            super.write(bytes, from, count);
        }
    };

    private final LoggerContext context = new LoggerContext();

    private Logger log() throws Exception {
        context.setMDCAdapter(new LogbackMDCAdapter());
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(LastLines.class.getResource("/logback.xml"));
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        AsyncAppender patient = (AsyncAppender) root.getAppender("patient");
        ((ConsoleAppender<ILoggingEvent>) patient.getAppender("console")).setOutputStream(written);
        return root;
    }

    @Test
    void aConsoleThatHangsHoldsUpNobody() throws Exception {
        Logger log = log();

        for (int line = 1; line <= 3_000; line++) {
            log.info("line {}.", line);
        }

        assertThat(written.size()).isZero();
        hangs.countDown();
        context.stop();
    }

    @Test
    void theLastLineIsOutWhenTheLogHasEnded() throws Exception {
        log().info("the last line");
        hangs.countDown();

        context.stop();

        assertThat(written.toString(StandardCharsets.UTF_8)).contains("the last line");
    }
}
