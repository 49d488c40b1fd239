package io.quorumfence.coordinator.app;

import io.quorumfence.coordinator.config.CoordinatorConfig;
import io.quorumfence.coordinator.fake.Rig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Real coordinators, and the list that names those of them that run. */
final class ListedCoordinators implements AutoCloseable {
    private final Path list;
    private final Map<String, Coordinator> running = new LinkedHashMap<>();
    private final Map<String, String> urls = new LinkedHashMap<>();

    ListedCoordinators(Path directory) {
        list = directory.resolve("coordinators");
    }

    void start(String name, CoordinatorConfig config) {
        Coordinator started = Coordinator.start(config, Optional.of(list));
        running.put(name, started);
        urls.put(name, config.access().tls() == null ? Rig.url(started) : "https://localhost:" + started.port());
        publish();
    }

    void stop(String name) {
        Objects.requireNonNull(running.remove(name)).close();
        urls.remove(name);
        publish();
    }

    String url(String name) {
        return Objects.requireNonNull(urls.get(name));
    }

    private void publish() {
        try {
            Files.move(
                    Files.write(list.resolveSibling("coordinators.new"), urls.values()),
                    list,
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        running.values().forEach(Coordinator::close);
    }
}
