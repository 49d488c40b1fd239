package io.quorumfence.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.local.RunDirectory;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.testkit.Extended;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The real stand-in beside a real agent. The only host of a cell is its own majority. */
@Extended
class StandInTest extends ArmedAgentFixture {
    private static final int PID = 16;
    private static final int TICK = 24;
    private static final int RENEWED = 32;

    @Test
    void itRenewsUntilAnAgentWithoutTheLockLeavesItsPid() throws Exception {
        awaitStatus(status -> true);
        await(() -> word(TICK) > 0);
        assertThat(Files.getPosixFilePermissions(page())).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        await(() -> word(TICK) - word(RENEWED) > TimeUnit.SECONDS.toNanos(5)); // silent beside an agent that steps

        long first = word(PID);
        ProcessHandle.of(first).orElseThrow().destroyForcibly();
        await(() -> word(PID) != first);

        killAgent();
        long left = expiryNs();
        await(() -> expiryNs() > left);

        // What a released agent does first, as far as it gets on a full tmpfs.
        Files.write(memory.resolve("run/agent.new"), new byte[0]);
        awaitTicks(500);
        long last = expiryNs();
        awaitTicks(3_000); // more than a beat
        assertThat(expiryNs()).isEqualTo(last);
    }

    @Test
    void aSecondAgentIsRefused() throws Exception {
        Process first = agent;
        try {
            startAgent();
            awaitLine("another agent is running on this host");
            assertThat(agent.waitFor()).isEqualTo(StartException.UNAVAILABLE);
            assertThat(first.isAlive()).isTrue();
        } finally {
            first.destroyForcibly().waitFor();
        }
    }

    private Path page() {
        return memory.resolve("run/stand-in");
    }

    private long word(int offset) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(page()))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getLong(offset);
    }

    private long expiryNs() throws IOException {
        return new RunDirectory(memory.resolve("run")).keeper().orElseThrow().expiryNs();
    }

    /** By the stand-in's own ticks, so that it has had its chance however busy the machine is. */
    private void awaitTicks(long ms) throws Exception {
        long untilNs = word(TICK) + TimeUnit.MILLISECONDS.toNanos(ms);
        await(() -> word(TICK) > untilNs);
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.call()) {
            assertThat(System.nanoTime()).as("waited for a minute").isLessThan(untilNs);
            Thread.sleep(20);
        }
    }
}
