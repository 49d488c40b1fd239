package io.quorumfence.agent.libvirt;

import io.quorumfence.model.VmId;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * The state of one domain and its reason, by which recovery and the disk watch tell, for example, a pause for an I/O
 * error from one for a migration. libvirt's numbers for the reasons depend on the state, and are part of its stable
 * interface.
 *
 * @param id differs for each start; -1 if the domain is not active
 */
public record DomainStatus(VmId vm, int id, State state, int reason) {
    public static final int BY_USER = 1;
    /** The same number for a running and a paused domain. */
    public static final int BY_MIGRATION = 2;

    public static final int BY_IO_ERROR = 5;
    private static final int BY_PANIC = 10;
    private static final int BY_START = 11;
    private static final int BY_POSTCOPY = 12;
    private static final int BY_FAILED_POSTCOPY = 13;
    private static final int RUNNING_IN_POSTCOPY = 10;

    /** In the order of virDomainState. */
    public enum State {
        UNKNOWN,
        RUNNING,
        BLOCKED,
        PAUSED,
        SHUTTING_DOWN,
        SHUT_OFF,
        CRASHED,
        SUSPENDED;

        public static State of(int number) {
            return number >= 0 && number < values().length ? values()[number] : UNKNOWN;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public boolean isPaused(int why) {
        return state == State.PAUSED && reason == why;
    }

    /** Whether a start or a migration to here (or, in its last moments, from here) is under way. */
    public boolean isInFlight() {
        return IntStream.of(BY_MIGRATION, BY_START, BY_POSTCOPY, BY_FAILED_POSTCOPY)
                        .anyMatch(this::isPaused)
                || (state == State.RUNNING && reason == RUNNING_IN_POSTCOPY);
    }

    public boolean isSettled() {
        return state != State.UNKNOWN && state != State.SHUT_OFF && !isInFlight();
    }

    public boolean isMigrated() {
        return (state == State.RUNNING || state == State.PAUSED) && reason == BY_MIGRATION;
    }

    public boolean hasPanicked() {
        return state == State.CRASHED || isPaused(BY_PANIC);
    }
}
