package io.quorumfence.coordinator.fake;

import io.quorumfence.coordinator.config.CoordinatorConfig;
import io.quorumfence.model.message.Severity;
import io.quorumfence.receiver.Receiver;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** FAKE. A chat webhook on loopback, which ends with its Vert.x. */
public final class FakeChat {
    public final List<String> texts = new CopyOnWriteArrayList<>();
    public volatile boolean isDown;

    private final Receiver receiver;

    public FakeChat(Vertx vertx, Path directory) throws IOException {
        int port = Waits.on(vertx.createHttpServer()
                        .requestHandler(request -> request.body().onSuccess(body -> {
                            boolean accepted = !isDown
                                    && (request.method() == HttpMethod.HEAD
                                            || texts.add(body.toJsonObject().getString("text")));
                            request.response()
                                    .setStatusCode(accepted ? 200 : 503)
                                    .end();
                        }))
                        .listen(0, "127.0.0.1"))
                .actualPort();
        Path url = Files.writeString(directory.resolve("chat-url"), "http://127.0.0.1:" + port + "/hook");
        receiver = new Receiver(
                "chat",
                Severity.CRITICAL,
                new Receiver.Chat(url),
                Optional.empty(),
                new Receiver.Options(Optional.empty(), Optional.empty(), false));
    }

    public CoordinatorConfig addedTo(CoordinatorConfig c) {
        return new CoordinatorConfig(
                c.listen(),
                c.cells(),
                c.siblingsRequired(),
                c.tls(),
                c.history(),
                c.permitTtl(),
                c.throttle(),
                c.polling(),
                c.limits(),
                c.access(),
                c.recovery(),
                c.cloudStack(),
                Map.of(FakeCell.CELL, List.of(receiver)));
    }
}
