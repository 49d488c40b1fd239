package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.Host;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Hazelcast members and lock holders, as the agents of one cell report them. Pure. */
final class ClusterLines {
    private ClusterLines() {}

    /** One line for each distinct member list, so that a split shows, and one for each held lock. */
    static List<String> of(List<Host> hosts) {
        Map<String, List<String>> reporters = new LinkedHashMap<>();
        List<String> locks = new ArrayList<>();
        for (Host host : hosts) {
            Host.Cluster cluster = host.cluster();
            if (cluster == null) {
                continue;
            }
            String name = host.host();
            String members = String.join(", ", cluster.hosts());
            reporters
                    .computeIfAbsent(members.isEmpty() ? "not joined" : members, key -> new ArrayList<>())
                    .add(name);
            cluster.locksHeld().forEach(suspect -> locks.add(name + " holds the lock for fencing " + suspect));
        }
        List<String> lines = new ArrayList<>();
        reporters.forEach((members, names) -> lines.add("Hazelcast members: " + members
                + (reporters.size() > 1 ? " (as seen by " + String.join(", ", names) + ")" : "")));
        lines.addAll(locks);
        return lines;
    }
}
