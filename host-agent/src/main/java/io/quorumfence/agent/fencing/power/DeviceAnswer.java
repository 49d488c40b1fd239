package io.quorumfence.agent.fencing.power;

/**
 * How one call of one fence device ended, by the exit code of its fence agent, the program that talks to the device.
 * {@link HostCall} combines these to tell whether the host is off. No process of the call runs any more.
 */
record DeviceAnswer(Kind kind, String words) {
    /** What the fence agent's exit says. */
    enum Kind {
        /** The call never began: it was too late, or the fence agent or its secret was not available. */
        NOT_BEGUN,
        /** Exit 0: for a status, power is on; for an off, the fence agent believes that it is done. */
        ZERO,
        /** Exit 2: for a status, power is off. */
        TWO,
        /** Anything else. */
        OTHER
    }

    /** The fence agent has given up by itself. That is all that shows of a failed login. */
    boolean isError() {
        return kind == Kind.OTHER && words.startsWith("exit ");
    }

    static DeviceAnswer notBegun(String why) {
        return new DeviceAnswer(Kind.NOT_BEGUN, why);
    }

    /**
     * Reads the one line that qf-power prints when the fence agent has ended.
     *
     * @param stopped whether the host agent stopped the call; qf-power prints the same line as at the deadline
     */
    static DeviceAnswer of(String line, boolean stopped) {
        return switch (line) {
            case "exit 0" -> new DeviceAnswer(Kind.ZERO, line);
            case "exit 2" -> new DeviceAnswer(Kind.TWO, line);
            case "late" -> notBegun("not started: too late");
            case "unavailable" -> notBegun("its program cannot be run");
            case "killed" ->
                new DeviceAnswer(Kind.OTHER, stopped ? "cancelled before it answered" : "no answer in time, killed");
            default -> new DeviceAnswer(Kind.OTHER, line.matches("(exit|signal) \\d{1,3}") ? line : "no clear result");
        };
    }
}
