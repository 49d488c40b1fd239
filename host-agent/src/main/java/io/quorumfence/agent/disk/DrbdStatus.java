package io.quorumfence.agent.disk;

import io.quorumfence.agent.disk.core.ReadResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses {@code drbdsetup events2 --now all}, to judge DRBD volumes without opening them. Ignores unknown fields. */
final class DrbdStatus {
    private static final Pattern DEVICE = Pattern.compile("/dev/drbd(\\d+)");
    private static final String END = "exists -";

    /** What belongs to one resource; each line is a map of its fields. */
    private static final class Resource {
        Map<String, String> fields = Map.of();
        final List<Map<String, String>> devices = new ArrayList<>();
        final List<Map<String, String>> connections = new ArrayList<>();
        final List<Map<String, String>> peerDevices = new ArrayList<>();
    }

    private final Map<String, Resource> resources = new HashMap<>();
    private final Map<String, Map<String, String>> devices = new HashMap<>();

    private DrbdStatus() {}

    /** Output that was cut short says nothing, because the missing lines may name a current replica. */
    static DrbdStatus parse(String output) {
        DrbdStatus status = new DrbdStatus();
        List<String> lines = output.lines().map(String::strip).toList();
        if (lines.contains(END)) {
            lines.subList(0, lines.indexOf(END)).forEach(line -> status.add(line.split("\\s+", -1)));
        }
        return status;
    }

    /** The minor number of a DRBD device; empty for any other path. Symbolic links must be resolved. */
    static Optional<String> minor(Path path) {
        Matcher device = DEVICE.matcher(path.toString());
        return device.matches() ? Optional.of(device.group(1)) : Optional.empty();
    }

    private void add(String[] words) {
        Map<String, String> fields = new HashMap<>();
        for (String word : words) {
            int colon = word.indexOf(':');
            if (colon > 0) {
                fields.put(word.substring(0, colon), word.substring(colon + 1));
            }
        }
        String name = fields.get("name");
        if (name == null || words.length < 3 || !words[0].equals("exists")) {
            return;
        }
        Resource resource = resources.computeIfAbsent(name, key -> new Resource());
        switch (words[1]) {
            case "resource" -> resource.fields = fields;
            case "connection" -> resource.connections.add(fields);
            case "peer-device" -> resource.peerDevices.add(fields);
            case "device" -> {
                resource.devices.add(fields);
                devices.put(fields.getOrDefault("minor", ""), fields);
            }
            default -> {}
        }
    }

    Optional<String> resourceOf(String minor) {
        return Optional.ofNullable(devices.get(minor)).map(device -> device.get("name"));
    }

    /**
     * One volume as this host sees it.
     *
     * @param isVersion9 false for DRBD 8.4, which has neither quorum nor automatic promotion
     * @param disk DRBD's word for the state of the local replica
     * @param peers the names of the connected peers whose replica is up to date; DRBD 8.4 does not know them. A
     *     Secondary leaves the Primary out, because that is the host which a failover has to do without
     */
    record Volume(
            String resource,
            boolean isVersion9,
            boolean isPrimary,
            List<String> primaryPeers,
            boolean mayPromote,
            boolean hasQuorum,
            String disk,
            List<String> peers) {
        boolean hasPrimaryPeer() {
            return !primaryPeers.isEmpty();
        }
    }

    Optional<Volume> volume(String minor) {
        Map<String, String> device = devices.getOrDefault(minor, Map.of());
        return resourceOf(minor)
                .map(resources::get)
                .map(resource -> new Volume(
                        device.getOrDefault("name", ""),
                        device.containsKey("client") || device.containsKey("quorum"),
                        isPrimary(resource.fields),
                        primaryPeers(resource),
                        !"no".equals(resource.fields.get("may_promote")),
                        !"no".equals(device.get("quorum")),
                        device.getOrDefault("disk", ""),
                        currentPeers(resource, device).stream()
                                .filter(peer -> isPrimary(resource.fields)
                                        || !primaryPeers(resource).contains(peer))
                                .toList()));
    }

    /**
     * One node of a volume, as this host sees it.
     *
     * @param isClient it is meant to have no disk
     */
    record Node(String name, boolean isConnected, boolean isClient, boolean isPrimary, String disk) {
        boolean isCurrent() {
            return disk.equals("UpToDate");
        }
    }

    /**
     * The nodes of one volume, this host first.
     *
     * @param resyncKiB left to send or receive; only {@code --statistics} shows it
     */
    record Replicas(String resource, List<Node> nodes, boolean hasQuorum, long resyncKiB) {}

    List<Replicas> replicas(String self) {
        return resources.values().stream()
                .flatMap(resource -> resource.devices.stream().map(device -> replicas(resource, device, self)))
                .sorted(Comparator.comparing(Replicas::resource))
                .toList();
    }

    private static Replicas replicas(Resource resource, Map<String, String> device, String self) {
        List<Node> nodes = new ArrayList<>(List.of(new Node(
                self,
                true,
                "yes".equals(device.get("client")),
                isPrimary(resource.fields),
                device.getOrDefault("disk", ""))));
        long resyncKiB = 0;
        for (Map<String, String> peer : resource.peerDevices) {
            if (peer.getOrDefault("volume", "").equals(device.get("volume"))) {
                String name = peer.getOrDefault("conn-name", "");
                String replication = peer.getOrDefault("replication", "Off");
                nodes.add(new Node(
                        name,
                        !replication.equals("Off"),
                        "yes".equals(peer.get("peer-client")),
                        primaryPeers(resource).contains(name),
                        peer.getOrDefault("peer-disk", "")));
                String outOfSync = peer.getOrDefault("out-of-sync", "");
                if (replication.contains("Sync") && outOfSync.matches("\\d{1,15}")) {
                    resyncKiB += Long.parseLong(outOfSync);
                }
            }
        }
        return new Replicas(device.getOrDefault("name", ""), nodes, !"no".equals(device.get("quorum")), resyncKiB);
    }

    private static boolean isPrimary(Map<String, String> node) {
        return "Primary".equals(node.get("role"));
    }

    private static List<String> primaryPeers(Resource resource) {
        return resource.connections.stream()
                .filter(DrbdStatus::isPrimary)
                .map(peer -> peer.getOrDefault("conn-name", ""))
                .toList();
    }

    private static List<String> currentPeers(Resource resource, Map<String, String> device) {
        return resource.peerDevices.stream()
                .filter(peer -> "UpToDate".equals(peer.get("peer-disk"))
                        && peer.getOrDefault("volume", "").equals(device.get("volume")))
                .map(peer -> peer.getOrDefault("conn-name", ""))
                .toList();
    }

    ReadResult of(String minor) {
        Map<String, String> device = devices.get(minor);
        Resource resource = resourceOf(minor).map(resources::get).orElse(null);
        if (device == null || resource == null || !resource.fields.containsKey("suspended")) {
            return ReadResult.UNKNOWN;
        }
        if ("yes".equals(resource.fields.get("force-io-failures"))) {
            return ReadResult.NO_QUORUM;
        }
        boolean hasData = "UpToDate".equals(device.get("disk"))
                || !currentPeers(resource, device).isEmpty();
        boolean isLost = "no".equals(device.get("quorum")) || !hasData;
        String suspended = resource.fields.getOrDefault("suspended", "no");
        if (suspended.equals("no")) {
            return isLost ? ReadResult.NO_QUORUM : ReadResult.READ;
        }
        if (!isLost) {
            return ReadResult.UNKNOWN; // as for a moment during a snapshot
        }
        // A forced demotion hits all volumes of the resource, and must not overrule an administrator or a fence
        // handler.
        boolean canFail = resource.fields.containsKey("force-io-failures")
                && resource.devices.size() == 1
                && !suspended.contains("user")
                && !suspended.contains("fencing");
        return canFail ? ReadResult.FROZEN : ReadResult.HUNG;
    }
}
