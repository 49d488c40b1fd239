package io.quorumfence.bench.peers;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The trials of a comparison. They are kept in a file, one JSON object a line, so that a long run can be continued. */
public final class Trials {
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private final Path file;
    private final List<Trial> all = new ArrayList<>();

    /** Reads the file if it exists. */
    public Trials(Path file) throws IOException {
        this.file = file;
        String text = Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
        List<String> lines = text.replace("\uFEFF", "").lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).isBlank()) {
                all.add(parse(lines.get(i), file + ", line " + (i + 1) + " is no trial; remove it to continue"));
            }
        }
    }

    private static Trial parse(String line, String problem) {
        try {
            JsonNode fields = JSON.readTree(line);
            if (fields instanceof ObjectNode object) {
                object.putIfAbsent("stallSeconds", object.nullNode()); // older files lack it
            }
            return Optional.ofNullable(JSON.treeToValue(fields, Trial.class))
                    .orElseThrow(() -> new IllegalArgumentException(problem));
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(problem + ": " + e.getOriginalMessage(), e);
        }
    }

    /** Returns the line that it appended. */
    public String add(Trial trial) throws IOException {
        String line = JSON.writeValueAsString(trial);
        boolean unfinished = Files.exists(file) && !Files.readString(file).endsWith("\n");
        Files.writeString(
                file, (unfinished ? "\n" : "") + line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        all.add(trial);
        return line;
    }

    public boolean has(Setup setup, Fault fault, int run) {
        return of(setup, fault).stream().anyMatch(trial -> trial.run() == run);
    }

    List<Trial> of(Setup setup, Fault fault) {
        return all.stream()
                .filter(trial -> trial.setup() == setup && trial.fault() == fault)
                .toList();
    }

    /** A report lists each fault that was tried, and each power loss with disks on files. */
    boolean shows(Fault fault) {
        return (fault.isPowerLoss() && !fault.isOnCeph()) || all.stream().anyMatch(trial -> trial.fault() == fault);
    }

    /** The highest number of a run. */
    int runs() {
        return all.stream().mapToInt(Trial::run).max().orElse(0);
    }

    /** The setups that have a trial. */
    List<Setup> setups() {
        return all.stream().map(Trial::setup).distinct().sorted().toList();
    }
}
