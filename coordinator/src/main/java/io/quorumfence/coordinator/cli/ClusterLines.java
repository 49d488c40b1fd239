package io.quorumfence.coordinator.cli;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Hazelcast members and lock holders, as the agents of one cell report them. Pure. */
final class ClusterLines {
    private ClusterLines() {}

    /** One line for each distinct member list, so that a split shows, and one for each held lock. */
    static List<String> of(List<JsonObject> hosts) {
        Map<String, List<String>> reporters = new LinkedHashMap<>();
        List<String> locks = new ArrayList<>();
        for (JsonObject host : hosts) {
            JsonObject cluster = host.getJsonObject("cluster");
            if (cluster == null) {
                continue;
            }
            String name = host.getString("host");
            String members =
                    cluster.getJsonArray("hosts").stream().map(String::valueOf).collect(Collectors.joining(", "));
            reporters
                    .computeIfAbsent(members.isEmpty() ? "not joined" : members, key -> new ArrayList<>())
                    .add(name);
            cluster.getJsonArray("locksHeld")
                    .forEach(suspect -> locks.add(name + " holds the lock for fencing " + suspect));
        }
        List<String> lines = new ArrayList<>();
        reporters.forEach((members, names) -> lines.add("Hazelcast members: " + members
                + (reporters.size() > 1 ? " (as seen by " + String.join(", ", names) + ")" : "")));
        lines.addAll(locks);
        return lines;
    }
}
