package io.quorumfence.agent.storage;

import java.io.IOException;

/** The worker's process is gone or cannot be understood any more; the message is one line for people. */
final class WorkerGoneException extends IOException {
    static final int HELD = 3;

    private final String line;
    private final int exitCode;

    WorkerGoneException(String message, int exitCode) {
        super(message);
        line = message;
        this.exitCode = exitCode;
    }

    /** Whether a predecessor's process still holds the worker's lock. */
    boolean isHeldByPredecessor() {
        return exitCode == HELD;
    }

    /** The message. */
    String line() {
        return line;
    }
}
