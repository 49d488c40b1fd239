package io.quorumfence.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.net.LimitedTransport;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real coordinator with more idle clients than it has room for. */
class IdleClientsTest {
    @Test
    void theOldestIsClosedAndACallerIsServed(@TempDir Path directory) throws IOException {
        List<Socket> idle = new ArrayList<>();
        try (Rig rig = new Rig(directory)) {
            int port = URI.create(rig.url()).getPort();
            for (int i = 0; i <= LimitedTransport.CONNECTIONS; i++) {
                idle.add(new Socket("127.0.0.1", port));
            }
            assertThat(rig.get("/v1/hosts").statusCode()).isEqualTo(200);
            idle.get(0).setSoTimeout(30_000);
            assertThat(idle.get(0).getInputStream().read()).isEqualTo(-1);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }
}
