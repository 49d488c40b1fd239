package io.quorumfence.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An HTTP server with room for eight connections. */
class ConnectionLimitTest {
    private static final int LIMIT = 8;

    private final Vertx vertx =
            Vertx.builder().withTransport(new LimitedTransport(LIMIT)).build();
    private final List<Socket> sockets = new ArrayList<>();
    private final int port = vertx.createHttpServer()
            .requestHandler(request -> request.response().end())
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        vertx.close().await();
    }

    private Socket connect(String from) throws IOException {
        Socket socket = new Socket(InetAddress.getByName("127.0.0.1"), port, InetAddress.getByName(from), 0);
        socket.setSoTimeout(30_000);
        sockets.add(socket);
        return socket;
    }

    private static boolean isServed(Socket socket) throws IOException {
        socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        StringBuilder answer = new StringBuilder();
        while (answer.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                return false;
            }
            answer.append((char) next);
        }
        return true;
    }

    @Test
    void idleClientsLoseTheirOwnConnectionsAndNoPeers() throws IOException {
        Socket peer = connect("127.0.0.2");
        List<Socket> idle = new ArrayList<>();
        for (int i = 0; i < 5 * LIMIT; i++) {
            idle.add(connect("127.0.0.3"));
        }

        assertThat(isServed(connect("127.0.0.4"))).isTrue();
        assertThat(isServed(peer)).isTrue();
        for (Socket early : idle.subList(0, 4 * LIMIT)) {
            assertThat(early.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void atOneAddressTheConnectionInUseStays() throws IOException {
        Socket busy = connect("127.0.0.3");
        for (int i = 0; i < 5 * LIMIT; i++) {
            assertThat(isServed(connect("127.0.0.3"))).isTrue();
            assertThat(isServed(busy)).isTrue();
        }
    }
}
