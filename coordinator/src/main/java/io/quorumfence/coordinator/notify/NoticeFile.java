package io.quorumfence.coordinator.notify;

import io.quorumfence.cause.Causes;
import io.quorumfence.coordinator.notify.core.Notifier;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notifications.Sender;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.coordinator.protocol.json.ApiReader;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.yaml.SmallFile;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a cell's messages across restarts. No message waits for it. Belongs to the gate's loop. */
final class NoticeFile {
    private static final Logger LOG = LoggerFactory.getLogger(NoticeFile.class);

    private final Path path;
    private final WorkerExecutor disk;
    private String saved = "";
    private boolean isBusy = true;
    private boolean isFailing;

    NoticeFile(Vertx vertx, Path path) {
        this.path = path;
        disk = vertx.createSharedWorkerExecutor("qf-notices", 1);
    }

    /** Nothing is saved before this has ended. */
    Future<Void> load(Notifier notifier) {
        return disk.executeBlocking(this::read, false)
                .<Void>map(notices -> {
                    notifier.restore(notices, System.currentTimeMillis());
                    return null;
                })
                .onFailure(cause -> LOG.warn("Notifications may be repeated, because {} cannot be read.", path))
                .onComplete(done -> isBusy = false);
    }

    /** Does nothing while a write is under way or the file is current. */
    Future<?> save(Notifier notifier) {
        Sender report = notifier.report(saved);
        if (isBusy || report.version().equals(saved)) {
            return Future.succeededFuture();
        }
        isBusy = true;
        return disk.executeBlocking(() -> write(report), false).andThen(done -> {
            if (done.succeeded()) {
                saved = report.version();
            } else if (!isFailing) {
                LOG.warn("Cannot save notifications for the next start: {}", Causes.ofFile(path, done.cause()));
            }
            isFailing = done.failed();
            isBusy = false;
        });
    }

    private List<Notice> read() throws IOException {
        return Files.exists(path)
                ? ApiReader.read(
                                new JsonObject(new String(SmallFile.state(path), StandardCharsets.UTF_8)), Sender.class)
                        .notices()
                : List.of();
    }

    private Path write(Sender report) throws IOException {
        DurableFiles.replace(path, ApiJson.text(report));
        return path;
    }
}
