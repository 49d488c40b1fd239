package io.quorumfence.agent.admin.doctor;

import java.util.List;

/**
 * The result of one check of {@code qf doctor}, which tells an operator what to mend before relying on failover.
 *
 * @param check a stable name, for scripts and for {@code qf cell enforce --ignore}
 * @param remedy empty if nothing is to be done
 */
public record Finding(Level level, String check, String text, String remedy) {
    /** How serious a finding is. Only a failure stops {@code qf cell enforce}. */
    public enum Level {
        OK,
        NOTE,
        WARN,
        FAIL;

        public int exitCode() {
            return switch (this) {
                case OK, NOTE -> 0;
                case WARN -> 1;
                case FAIL -> 2;
            };
        }
    }

    static Finding ok(String check, String text) {
        return new Finding(Level.OK, check, text, "");
    }

    static Finding note(String check, String text, String remedy) {
        return new Finding(Level.NOTE, check, text, remedy);
    }

    static Finding warn(String check, String text, String remedy) {
        return new Finding(Level.WARN, check, text, remedy);
    }

    public static Finding fail(String check, String text, String remedy) {
        return new Finding(Level.FAIL, check, text, remedy);
    }

    /** The problems, or one line that says that there are none. */
    static List<Finding> orOk(List<Finding> problems, String check, String text) {
        return problems.isEmpty() ? List.of(ok(check, text)) : problems;
    }

    /** For a terminal. The text may quote another host, so it loses its control characters. */
    public String shown() {
        return "  %-4s  %-14s %s".formatted(level, check, text.replaceAll("\\p{Cntrl}+", " "))
                + (remedy.isEmpty() ? "" : "\n" + " ".repeat(23) + "Remedy: " + remedy);
    }
}
