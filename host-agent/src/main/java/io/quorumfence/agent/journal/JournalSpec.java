package io.quorumfence.agent.journal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Where a journal lies, and how much of it is kept.
 *
 * @param about written into the head of each file: cell, host, boot; no secrets
 * @param rotateBytes a file larger than this is followed by a new one
 * @param keepFiles how many files are kept; the oldest goes first
 * @param keepDecisions how long decisions outlast their file, within the same room; zero for not at all
 */
public record JournalSpec(
        Path directory, Map<String, String> about, long rotateBytes, int keepFiles, Duration keepDecisions) {
    private static final long DEFAULT_ROTATE_BYTES = 64L << 20;
    private static final int DEFAULT_KEEP_FILES = 16;

    public JournalSpec {
        about = Map.copyOf(new TreeMap<>(about));
        if (rotateBytes < 1024) {
            throw new IllegalArgumentException(
                    "journal: files of " + rotateBytes + " bytes are too small; 1024 or more");
        }
        if (keepFiles < 2) {
            throw new IllegalArgumentException("journal: " + keepFiles + " files are too few to keep; 2 or more");
        }
    }

    public JournalSpec(Path directory, Map<String, String> about, long rotateBytes, int keepFiles) {
        this(directory, about, rotateBytes, keepFiles, Duration.ZERO);
    }

    /** The room of 16 files of 64 MiB, with the decisions of 90 days. */
    public static JournalSpec in(Path directory, Map<String, String> about) {
        return new JournalSpec(directory, about, DEFAULT_ROTATE_BYTES, DEFAULT_KEEP_FILES, Duration.ofDays(90));
    }
}
