package io.quorumfence.model;

/**
 * One POST route of an agent's API. The agent serves it and its callers call it from the same constant, so they cannot
 * disagree about the path or the messages.
 *
 * @param path may have one parameter, such as {@code :host}
 * @param membersOnly whether coordinators are refused
 * @param status the HTTP status of a success
 */
public record AgentEndpoint<Q extends Record, A extends Record>(
        String path, boolean membersOnly, Class<Q> request, int status, Class<A> answer) {

    /** Coordinators and members may call it. */
    public static <Q extends Record, A extends Record> AgentEndpoint<Q, A> of(
            String path, Class<Q> request, Class<A> answer) {
        return new AgentEndpoint<>(path, false, request, 200, answer);
    }

    public static <Q extends Record, A extends Record> AgentEndpoint<Q, A> forMembers(
            String path, Class<Q> request, Class<A> answer) {
        return new AgentEndpoint<>(path, true, request, 200, answer);
    }

    public AgentEndpoint<Q, A> withStatus(int success) {
        return new AgentEndpoint<>(path, membersOnly, request, success, answer);
    }

    /** With the host, VM or permit in place of the path's parameter, if it has one. */
    public AgentEndpoint<Q, A> about(Object id) {
        return new AgentEndpoint<>(path.replaceFirst(":[a-z]+", id.toString()), membersOnly, request, status, answer);
    }

    @Override
    public String toString() {
        return path;
    }
}
