package io.quorumfence.agent.admin.doctor;

/**
 * A peer or server to which this host connects. {@code qf doctor} looks up the route to each, to find out whether the
 * host's lease depends on a single interface.
 *
 * @param source the local address that the connection is bound to, or empty
 * @param device the interface that it is bound to, or empty
 */
record Endpoint(String host, String source, String device) {
    /** Stands for a path that does not use IP, or that cannot be told. */
    static final Endpoint UNKNOWN = of("");

    static Endpoint of(String host) {
        return new Endpoint(host, "", "");
    }
}
