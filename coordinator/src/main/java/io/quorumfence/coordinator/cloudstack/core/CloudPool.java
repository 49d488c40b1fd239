package io.quorumfence.coordinator.cloudstack.core;

import io.quorumfence.model.message.Phrases;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A primary storage whose VMs start only while one server answers: an NFS server or a LINSTOR controller.
 *
 * @param clusters the ids of those that use it
 * @param error why the server gave no answer; empty if it gave one
 * @param nodes null unless a LINSTOR controller has listed them
 */
public record CloudPool(
        String name,
        Set<String> clusters,
        boolean isNfs,
        String address,
        String error,
        @Nullable List<Node> nodes) {
    public static final String EVICTED = "EVICTED";

    /**
     * A satellite.
     *
     * @param names its name and its addresses
     * @param state a flag under which LINSTOR puts no resource there, such as {@link #EVICTED}, or else the state of
     *     its connection
     */
    public record Node(List<String> names, String state) {}

    /** A sentence on why no VM of this pool may start now. */
    Optional<String> outage() {
        return error.isEmpty()
                ? Optional.empty()
                : Optional.of(Phrases.ended(label() + " does not answer the coordinator: " + error));
    }

    /** A sentence if LINSTOR answers, but does not say whether the hosts can take VMs. */
    Optional<String> unchecked() {
        return isNfs || !error.isEmpty() || nodes != null
                ? Optional.empty()
                : Optional.of(label() + " answers, but its nodes are not checked, because it wants a token or Java"
                        + " does not trust its certificate.");
    }

    /** A sentence if the server runs on this host, which may have further names. */
    Optional<String> lossWith(CloudHost host, Predicate<String> isAlias) {
        boolean isThere = isAlias.test(address)
                || isNamed(host, address)
                || nodesOf(host).anyMatch(node -> node.names().stream().anyMatch(address::equalsIgnoreCase));
        return isThere ? Optional.of(label() + " runs on " + host.name() + ", and fails with it.") : Optional.empty();
    }

    /** A sentence on why this host can take no VM of the pool, although the server answers. */
    Optional<String> refusal(CloudHost host) {
        if (nodes == null || !serves(host)) {
            return Optional.empty();
        }
        return nodesOf(host)
                .findFirst()
                .map(node -> switch (node.state()) {
                    case "ONLINE" -> "";
                    case EVICTED ->
                        "LINSTOR has evicted " + host.name() + "; run linstor node restore "
                                + node.names().get(0) + ".";
                    default -> "LINSTOR has " + host.name() + " as " + node.state() + ".";
                })
                .or(() -> Optional.of("LINSTOR has no node " + host.name() + "."))
                .filter(why -> !why.isEmpty());
    }

    boolean serves(CloudHost host) {
        return clusters.contains(host.cluster());
    }

    boolean hasEvicted(CloudHost host) {
        return serves(host) && nodesOf(host).anyMatch(node -> node.state().equals(EVICTED));
    }

    private Stream<Node> nodesOf(CloudHost host) {
        return Stream.ofNullable(nodes)
                .flatMap(List::stream)
                .filter(node -> node.names().stream().anyMatch(one -> isNamed(host, one)));
    }

    private static boolean isNamed(CloudHost host, String name) {
        return Stream.of(host.address(), host.name(), host.name().split("\\.", 2)[0])
                .anyMatch(name::equalsIgnoreCase);
    }

    private String label() {
        return (isNfs ? "The NFS server " : "The LINSTOR controller ") + address + " of primary storage " + name;
    }
}
