package io.quorumfence.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.check.Evidence.Decision;
import io.quorumfence.check.Evidence.View;
import io.quorumfence.check.Finding;
import io.quorumfence.lab.watch.Timeline;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DemoTest {
    /** Placement goes by the hosts' load, so a real cell chooses either survivor. */
    @Test
    void followsTheVmToTheHostThatPlacementChose() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        boolean passed = new Demo(new PrintStream(bytes, true, StandardCharsets.UTF_8), false)
                .play(progress -> new RestartOnH3());

        assertThat(bytes.toString(StandardCharsets.UTF_8))
                .contains("5. The agent of h3 redeems", "✓ the VM runs on h3", "✓ and nowhere else");
        assertThat(passed).isTrue();
    }

    private static final class RestartOnH3 implements DemoCell {
        private volatile String runsOn = "";
        private long writes;

        @Override
        public String description() {
            return "a scripted cell";
        }

        @Override
        public String caveat() {
            return "";
        }

        @Override
        public List<String> hosts() {
            return List.of("h1", "h2", "h3");
        }

        @Override
        public Duration budget() {
            return Duration.ofMinutes(1);
        }

        @Override
        public Timeline timeline() {
            return new Timeline();
        }

        @Override
        public void awaitJoined() {}

        @Override
        public void startFirst(String host) {
            runsOn = host;
        }

        @Override
        public boolean works(String host) {
            return host.equals(runsOn);
        }

        @Override
        public long workCount(String host) {
            return works(host) ? ++writes : 0;
        }

        @Override
        public long startCount(String host) {
            return works(host) ? 1 : 0;
        }

        @Override
        public Optional<View> view(String host) {
            return Optional.of(
                    new View(0, host, 1, "JOINED", true, 0, 0, "", List.of(), 1, List.of(), List.of(), List.of()));
        }

        @Override
        public void cutManagement(String host) {}

        @Override
        public void healManagement(String host) {}

        @Override
        public long powerOff(String host) {
            runsOn = "";
            return System.nanoTime();
        }

        @Override
        public Decision ask(String name, String lastHost, String destination, Duration patience) {
            return decision(lastHost, destination, "REFUSE");
        }

        @Override
        public Decision awaitRecovery(String lostHost) {
            runsOn = "h3";
            return decision(lostHost, runsOn, "ALLOW");
        }

        private static Decision decision(String lastHost, String destination, String verdict) {
            long nowNs = System.nanoTime();
            return new Decision("", "v1", lastHost, destination, verdict, "", 0, "", "", nowNs, nowNs);
        }

        @Override
        public Map<String, Finding> judge(long lostNs) {
            return Map.of();
        }

        @Override
        public void close() {}
    }
}
