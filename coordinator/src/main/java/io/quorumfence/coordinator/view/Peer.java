package io.quorumfence.coordinator.view;

/** What coordinators read from each other. */
public final class Peer {
    private Peer() {}

    /**
     * {@code GET /v1/peer}.
     *
     * @param tokenHash of the token that this process sends to the other coordinators
     */
    public record Identity(String tokenHash) {}
}
