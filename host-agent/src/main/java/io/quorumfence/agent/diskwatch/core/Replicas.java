package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.disk.core.DiskSource;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether this host may offer to run a VM whose disk fails on another host, if that disk is a DRBD volume that
 * CloudStack's LINSTOR driver attaches only when the VM starts here. A host that lacks the device could attach it if
 * its other volumes reach all nodes that hold the volume's replicas.
 */
public final class Replicas {
    private static final String ON_DEMAND = "drbd cs-";
    private static final String REMOTE = "replica-on ";
    private static final String LOCAL = "replica-here ";

    private Replicas() {}

    /**
     * What a check of a DRBD volume adds to its ids.
     *
     * @param nodes those with a current replica that this host reaches, separated by commas
     * @param self this host's name in DRBD
     */
    public static List<String> ids(String nodes, String self) {
        return Stream.of(nodes.split(",", -1))
                .filter(node -> !node.isEmpty())
                .map(node -> (node.equalsIgnoreCase(self) ? LOCAL : REMOTE) + node)
                .toList();
    }

    /** The image as peers are asked about it: with the other nodes that had a replica when it last worked. */
    static DiskSource named(DiskSource source, Reads.Image image) {
        if (source.ids().stream().noneMatch(id -> id.startsWith(ON_DEMAND))) {
            return source;
        }
        List<String> ids = Stream.concat(
                        source.ids().stream(), image.workedIds.stream().filter(id -> id.startsWith(REMOTE)))
                .toList();
        return new DiskSource(source.kind(), source.name(), ids, source.written(), source.ceph());
    }

    /** Undoes {@link #named}. */
    static DiskSource plain(DiskSource source) {
        List<String> ids =
                source.ids().stream().filter(id -> !id.startsWith(REMOTE)).toList();
        return new DiskSource(source.kind(), source.name(), ids, source.written(), source.ceph());
    }

    /** @param reached the ids of the images that work on this host */
    static boolean canAttach(DiskSource named, Set<String> reached) {
        List<String> nodes = named.ids().stream()
                .filter(id -> id.startsWith(REMOTE))
                .map(id -> id.substring(REMOTE.length()))
                .toList();
        return !nodes.isEmpty()
                && nodes.stream().allMatch(node -> reached.contains(REMOTE + node) || reached.contains(LOCAL + node));
    }
}
