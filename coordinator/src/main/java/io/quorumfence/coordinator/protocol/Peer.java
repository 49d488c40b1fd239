package io.quorumfence.coordinator.protocol;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What coordinators read from each other to accept each other's calls, share revoked tokens and copy the history. */
public final class Peer {
    public static final long WAIT_MS = 4_000;
    /** With this header and value, a request for {@link Reports} waits so long for the first one. */
    public static final String PREFER = "Prefer";

    public static final String WAIT = "wait=" + WAIT_MS / 1000;

    private Peer() {}

    /**
     * {@code GET /v1/peer}.
     *
     * @param tokenHash of the token that this process sends to the other coordinators
     * @param revoked the hashes of the tokens that it knows to be revoked
     */
    public record Identity(String tokenHash, List<String> revoked) {}

    /**
     * {@code GET /v1/peer/reports}: a coordinator's own reports and its copies, in the order in which it stored them.
     *
     * @param next the {@code after} of the following call
     */
    public record Reports(List<Report> reports, String next) {}

    /**
     * An event as one coordinator recorded it. Its time, origin, source and number identify it.
     *
     * @param origin the random name of that coordinator's history
     * @param source e for a change that it saw, r for a verdict on its own recovery's request, d for one on another
     *     start request, f for one on a fence request
     * @param evidence a JSON array
     */
    public record Report(
            long atMs,
            String origin,
            String source,
            long number,
            @Nullable String cell,
            String kind,
            String host,
            @Nullable String vm,
            String text,
            String evidence,
            @Nullable String code,
            @Nullable String destination) {
        public Report {
            Stream.of(origin, source, kind, host, text, evidence).forEach(Objects::requireNonNull);
        }
    }
}
