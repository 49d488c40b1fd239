package io.quorumfence.lab.ground;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** How far a coordinator has come with a start request when it dies, and the method that it enters just then. */
public enum DeathPoint {
    /** The request is known to its memory alone. */
    OPENED("history.History", "decided", ""),
    /** Absence is shown; no agent was asked for the permit yet. */
    PERMIT_WANTED("cell.AgentCalls", "permit", ""),
    /** The permit stands in the record; the coordinator has not looked at the answer yet. */
    PERMIT_GIVEN("gate.core.Grants", "answered", ""),
    /** It has decided ALLOW; neither caller nor history know. */
    DECIDED("api.DecisionReply", "toAsk", ""),
    /** The caller has its ALLOW; the history does not. */
    ANSWERED("gate.VerdictJson", "permit", "qf-history");

    private final String type;
    private final String method;
    private final String thread;

    DeathPoint(String type, String method, String thread) {
        this.type = type;
        this.method = method;
        this.thread = thread;
    }

    String type() {
        return "io.quorumfence.coordinator." + type;
    }

    String method() {
        return method;
    }

    /** Whether it counts that this thread comes there. */
    boolean isOf(String name) {
        return thread.isEmpty() || thread.equals(name);
    }

    /** As scenarios write it. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static List<String> words() {
        return Stream.of(values()).map(DeathPoint::word).toList();
    }

    public static DeathPoint of(String word) {
        return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
    }
}
