package io.quorumfence.agent.journal;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.Observation;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads a journal from its oldest line to its newest, for replay and for people. Checks nothing but the shape. */
public final class JournalReader {
    /** Far above a whole cell record, and small enough for the heap of a command on a small machine. */
    private static final int LINE_LIMIT_MIB = 16;

    private JournalReader() {}

    /** @param passedOver runs for each line that is cut off or damaged */
    static void read(Path directory, Consumer<JournalLine> into, Runnable passedOver) throws IOException {
        RepeatsJson.Earlier earlier = new RepeatsJson.Earlier();
        for (Path file : Files.isRegularFile(directory) ? List.of(directory) : JournalFiles.list(directory)) {
            forEachLine(file, (number, line, whole) -> {
                Optional<JsonNode> tree = whole ? Line.parse(line) : Optional.empty();
                try {
                    tree.ifPresentOrElse(node -> into.accept(line(node, line, earlier)), passedOver);
                } catch (IllegalArgumentException e) {
                    throw new IllegalArgumentException(
                            file.getFileName() + " line " + number + ": " + e.getMessage(), e);
                }
            });
        }
    }

    private static JournalLine line(JsonNode node, byte[] text, RepeatsJson.Earlier earlier) {
        String kind = node.path(Line.KIND).asText();
        JsonNode data = node.path(Line.DATA);
        List<Long> ticks = new ArrayList<>();
        node.path(Line.TICKS).forEach(tick -> ticks.add(tick.asLong()));
        return new JournalLine(
                node.path(Line.SEQ).asLong(),
                kind,
                node.path(Line.NOW).asLong(),
                node.path(Line.WALL).asLong(),
                new String(text, StandardCharsets.UTF_8),
                ticks,
                kind.equals(Line.START) ? ValueJson.read(data, JournalStart.class, earlier) : Optional.empty(),
                kind.equals(Line.EVENT) ? ValueJson.read(data, JournalEvent.class, earlier) : Optional.empty(),
                kind.equals(Line.OBSERVATION) ? ValueJson.read(data, Observation.class, earlier) : Optional.empty());
    }

    /** Calls with every line of a file, the last one also when its newline is missing. */
    static void forEachLine(Path file, LineVisitor visitor) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        long number = 1;
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
            for (int b = in.read(); b >= 0; b = in.read()) {
                if (b == '\n') {
                    visitor.line(number++, line.toByteArray(), true);
                    line.reset();
                } else if (line.size() < LINE_LIMIT_MIB << 20) {
                    line.write(b);
                } else {
                    throw new IOException("line " + number + " of " + file + " is longer than " + LINE_LIMIT_MIB
                            + " MiB, so it is no journal");
                }
            }
        }
        if (line.size() > 0) {
            visitor.line(number, line.toByteArray(), false);
        }
    }

    /** Gets the lines of one file. */
    @FunctionalInterface
    interface LineVisitor {
        /** The last line of a file is not whole when its newline is missing. */
        void line(long number, byte[] line, boolean whole) throws IOException;
    }
}
