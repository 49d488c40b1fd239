package io.quorumfence.agent.host;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/** Why the agent cannot start: one clear line, what, where and what to do. */
public final class StartException extends RuntimeException {
    /** The command line is wrong. */
    public static final int USAGE = 64;

    /** The configuration, or what it names, is wrong: somebody has to change it. */
    public static final int CONFIG = 78;
    /** The configuration is right, what it names is not to be had now. */
    public static final int UNAVAILABLE = 69;

    private static final long serialVersionUID = 1;

    private final int exitCode;

    public StartException(String line) {
        this(line, CONFIG);
    }

    private StartException(String line, int exitCode) {
        super(line);
        this.exitCode = exitCode;
    }

    public StartException(String line, Throwable cause) {
        super(line, cause);
        this.exitCode = CONFIG;
    }

    public static StartException unavailable(String line) {
        return new StartException(line, UNAVAILABLE);
    }

    /**
     * Of a file that cannot be read. One that is missing or not ours to read waits for somebody who changes that; a
     * disk that gives an error, or a host without a free descriptor, may do better in a moment.
     */
    public static StartException unreadable(String line, IOException cause) {
        boolean lasts = cause instanceof NoSuchFileException || cause instanceof AccessDeniedException;
        return lasts ? new StartException(line, cause) : unavailable(line);
    }

    public int exitCode() {
        return exitCode;
    }
}
