package io.quorumfence.agent.vm.host.image;

import io.quorumfence.agent.disk.FileLooks;
import io.quorumfence.model.recovery.Part;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Gives backing files checksums, by which another host's copy is recognised as the same. It reads one at a time and at
 * the lowest priority, and keeps each sum until the file changes. Thread-safe.
 */
public final class Checksums {
    private static final String SUM = """
            command -v ionice >/dev/null && idle='ionice -t -c 3'
            exec nice -n 19 $idle sha256sum <"$0"
            """;
    private static final int DIGITS = 64;

    private record Sum(FileLooks.Look of, CompletableFuture<List<String>> ids) {}

    private final Executor threads;
    private final Runnable done;
    private final Map<Path, Sum> sums = new ConcurrentHashMap<>();
    private CompletableFuture<?> queue = CompletableFuture.completedFuture(List.of());

    public Checksums(Executor threads, Runnable done) {
        this.threads = threads;
        this.done = done;
    }

    /** How the id of a file of this size begins. */
    public static String prefix(FileLooks.Look file) {
        return Part.CHECKSUM + file.size() + ":";
    }

    /** Empty until the file has been read. One that cannot be read has no id. Does not block. */
    public Optional<List<String>> ids(FileLooks.Look file) {
        CompletableFuture<List<String>> ids = sums.compute(
                        file.real(),
                        (path, old) -> old != null && old.of.equals(file) ? old : new Sum(file, next(file)))
                .ids;
        return ids.isDone() ? Optional.of(ids.join()) : Optional.empty();
    }

    private synchronized CompletableFuture<List<String>> next(FileLooks.Look file) {
        CompletableFuture<List<String>> ids = queue.thenApplyAsync(earlier -> read(file), threads);
        queue = ids.thenRun(done);
        return ids;
    }

    private static List<String> read(FileLooks.Look file) {
        try (InputStream out = FileLooks.shell(SUM, file.real().toString(), List.of())) {
            String line = new String(out.readAllBytes(), StandardCharsets.ISO_8859_1);
            return line.length() < DIGITS ? List.of() : List.of(prefix(file) + line.substring(0, DIGITS));
        } catch (IOException e) {
            return List.of();
        }
    }
}
