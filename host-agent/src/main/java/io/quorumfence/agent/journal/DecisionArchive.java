package io.quorumfence.agent.journal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.cause.Causes;
import io.quorumfence.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a journal within its budget. Before a file is deleted, its decisions go to a second journal, with its own
 * chain. Decisions that are not old yet displace inputs, down to a quarter of the budget; old ones may fill an eighth.
 * It has its own thread, because no decision may wait while a file is read.
 */
final class DecisionArchive {
    static final String DIRECTORY = "decisions";

    private static final Logger LOG = LoggerFactory.getLogger(DecisionArchive.class);
    /** A line's kind stands within so many bytes. */
    private static final int HEAD_BYTES = 200;

    private final JournalSpec spec;
    private final JournalSpec archive;
    private final ThreadPoolExecutor worker = Threads.serial("journal-archive", 1);

    DecisionArchive(JournalSpec spec) {
        this.spec = spec;
        long fileBytes = Math.max(1024, spec.rotateBytes() / 16);
        archive = new JournalSpec(spec.directory().resolve(DIRECTORY), spec.about(), fileBytes, Integer.MAX_VALUE);
        worker.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardOldestPolicy());
    }

    /** Makes room for the newest file to fill up. Returns at once. */
    void makeRoom(long wallMs) {
        worker.execute(() -> {
            try {
                boolean hasDeleted = true;
                while (hasDeleted) {
                    hasDeleted = deleteOne(wallMs);
                }
            } catch (IOException e) {
                LOG.warn("journal: cannot delete old files: {}", Causes.of(e));
            }
        });
    }

    /** Lets the work that is due end. */
    void close() throws InterruptedException {
        worker.shutdown();
        boolean unused = worker.awaitTermination(1, TimeUnit.MINUTES);
    }

    private boolean deleteOne(long wallMs) throws IOException {
        List<Path> inputs = JournalFiles.list(spec.directory());
        List<Path> kept = Files.isDirectory(archive.directory()) ? JournalFiles.list(archive.directory()) : List.of();
        long keptBytes = kept.stream().mapToLong(file -> file.toFile().length()).sum();
        long budget = spec.keepFiles() * spec.rotateBytes();
        if (inputs.size() * spec.rotateBytes() + keptBytes <= budget) {
            return false;
        }
        boolean hasSpareInputs = inputs.size() > Math.max(2, spec.keepFiles() / 4);
        if (kept.size() > 1 && (!hasSpareInputs || (keptBytes > budget / 8 && isOld(kept.get(1), wallMs)))) {
            Files.delete(kept.get(0));
            return true;
        }
        if (hasSpareInputs) {
            keepDecisions(inputs.get(0));
            Files.delete(inputs.get(0));
        }
        return hasSpareInputs;
    }

    /** Whether the file begins with an old decision, so that all in the files before it are old. */
    private boolean isOld(Path file, long wallMs) throws IOException {
        try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
            return lines.findFirst()
                    .flatMap(head -> Line.parse(head.getBytes(StandardCharsets.ISO_8859_1)))
                    .filter(head -> wallMs - head.path(Line.WALL).asLong()
                            > spec.keepDecisions().toMillis())
                    .isPresent();
        }
    }

    /** If it fails, as on a full disk, the file goes all the same: new decisions matter more than old ones. */
    private void keepDecisions(Path file) {
        try (JournalWriter writer = new JournalWriter(archive)) {
            writer.open();
            JournalReader.forEachLine(file, (number, line, whole) -> {
                if (decision(line).orElse(null) instanceof ObjectNode decision) {
                    decision.set("line", decision.remove(Line.SEQ));
                    decision.remove(List.of(Line.PREV, Line.TICKS));
                    Line times = new Line.Ticks(
                            List.of(),
                            decision.path(Line.NOW).asLong(),
                            decision.path(Line.WALL).asLong());
                    byte[] content = Line.Json.MAPPER.writeValueAsBytes(decision);
                    writer.write(List.of(content), times, JournalWriter.Dropped.NONE, false);
                }
            });
            DurableFiles.force(archive.directory());
        } catch (IOException e) {
            LOG.warn("journal: the decisions in {} are lost: {}", file, Causes.of(e));
        }
    }

    private static Optional<JsonNode> decision(byte[] line) {
        String head = new String(line, 0, Math.min(line.length, HEAD_BYTES), StandardCharsets.ISO_8859_1);
        return head.contains("\"kind\":\"event\"") || head.contains("\"kind\":\"gap\"")
                ? Line.parse(line)
                : Optional.empty();
    }
}
