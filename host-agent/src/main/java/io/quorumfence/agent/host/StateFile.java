package io.quorumfence.agent.host;

import io.quorumfence.cause.Causes;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An ASCII file on the local disk, for state whose loss is no danger. Any thread; only its own waits for the disk. */
public final class StateFile {
    private static final Logger LOG = LoggerFactory.getLogger(StateFile.class);
    private static final long RETRY_S = 60;

    private final Path file;
    private final ScheduledExecutorService worker;
    /** While the disk hangs or is full, only the newest text waits, and one task for it. */
    private final AtomicReference<@Nullable String> unwritten = new AtomicReference<>();

    public StateFile(Path file) {
        this.file = file;
        worker = Threads.timer(file.getFileName().toString());
    }

    /**
     * Passes the text on, if there is such a file.
     *
     * @param loss for the log: what follows if it cannot be read
     */
    public void load(Consumer<String> reader, String loss) {
        worker.execute(() -> {
            try {
                reader.accept(SmallFile.text(file, StandardCharsets.ISO_8859_1));
            } catch (NoSuchFileException e) {
                LOG.debug("there is no {} yet", file);
            } catch (IOException e) {
                LOG.warn("cannot read {}: {}; {}", file, Causes.of(e), loss);
            }
        });
    }

    public void store(String text) {
        if (unwritten.getAndSet(text) == null) {
            worker.execute(this::flush);
        }
    }

    private void flush() {
        String text = unwritten.get();
        if (text == null) {
            return;
        }
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            DurableFiles.replace(file, text);
            if (!unwritten.compareAndSet(text, null)) {
                worker.execute(this::flush);
            }
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}; trying again in a minute", file, Causes.of(e));
            var unused = worker.schedule(this::flush, RETRY_S, TimeUnit.SECONDS);
        }
    }
}
