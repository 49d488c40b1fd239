package io.quorumfence.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.net.LimitedTransport;
import io.quorumfence.net.UploadLimit;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real coordinator with more idle clients, or more unfinished uploads, than it has room for. */
class IdleClientsTest {

    @Test
    void theOldestUploadIsDroppedAndTheNewestIsAnswered(@TempDir Path directory) throws IOException {
        int length = 500_000;
        byte[] head = ("POST /v1/start-requests/batch HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n"
                        + "Content-Length: " + length + "\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
        List<Socket> uploads = new ArrayList<>();
        try (Rig rig = new Rig(directory)) {
            for (int i = 0; i <= UploadLimit.BYTES / length; i++) {
                Socket socket = new Socket("127.0.0.1", URI.create(rig.url()).getPort());
                uploads.add(socket);
                socket.setSoTimeout(30_000);
                socket.getOutputStream().write(head);
                assertThat(rig.get("/health").statusCode()).isEqualTo(200);
            }
            Socket newest = uploads.get(uploads.size() - 1);
            newest.getOutputStream().write(new byte[length]);

            assertThat(uploads.get(0).getInputStream().read()).isEqualTo(-1);
            assertThat(newest.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 400");
        } finally {
            for (Socket socket : uploads) {
                socket.close();
            }
        }
    }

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
