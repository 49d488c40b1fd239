package io.quorumfence.agent.fencing.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.SshTarget;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SshPortsTest {
    @Test
    void oneOpenPortMakesAHostReachable() throws IOException {
        SshPorts ports = new SshPorts();
        SshTarget target;
        try (ServerSocket sshd = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            target = new SshTarget(List.of("127.0.0.1"), sshd.getLocalPort(), "root", "");
            assertThat(ports.areClosed(target, Duration.ofSeconds(30)).join()).isFalse();
        }
        assertThat(ports.areClosed(target, Duration.ofSeconds(30)).join()).isTrue();
        ports.close();
    }
}
