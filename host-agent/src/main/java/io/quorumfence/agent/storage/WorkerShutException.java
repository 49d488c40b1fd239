package io.quorumfence.agent.storage;

/** This worker must not go on with this storage; the message is one line for people. */
final class WorkerShutException extends Exception {
    private final String line;
    private final boolean forGood;
    private final long oldEpoch;
    private final boolean ofNewCell;

    private WorkerShutException(String message, boolean forGood, long oldEpoch, boolean ofNewCell) {
        super(message);
        line = message;
        this.forGood = forGood;
        this.oldEpoch = oldEpoch;
        this.ofNewCell = ofNewCell;
    }

    /** The reason may pass: try again. */
    static WorkerShutException forNow(String message) {
        return new WorkerShutException(message, false, 0, false);
    }

    /** The storage or this host's right to it is not what it was: only a new agent process looks again. */
    static WorkerShutException forGood(String message) {
        return new WorkerShutException(message, true, 0, false);
    }

    /**
     * The storage has lost acknowledged writes, as after a restore, so the other hosts must be told (rule 19).
     *
     * @param epoch the newest init epoch it is known to have had; one above it is not old any more
     */
    static WorkerShutException wentBack(String message, long epoch) {
        return new WorkerShutException(message, true, epoch, false);
    }

    /** A new cell began there, and this boot has written to the one before (decision 0195). */
    static WorkerShutException newCell(String message) {
        return new WorkerShutException(message, true, 0, true);
    }

    boolean isForGood() {
        return forGood;
    }

    boolean isOfNewCell() {
        return ofNewCell;
    }

    boolean isWentBack() {
        return oldEpoch > 0;
    }

    /** See {@link #wentBack}. */
    long oldEpoch() {
        return oldEpoch;
    }

    /** The message. */
    String line() {
        return line;
    }
}
