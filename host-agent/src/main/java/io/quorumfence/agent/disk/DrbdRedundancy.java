package io.quorumfence.agent.disk;

import io.quorumfence.agent.disk.DrbdStatus.Node;
import io.quorumfence.agent.disk.DrbdStatus.Replicas;
import io.quorumfence.model.Redundancy;
import io.quorumfence.model.message.Phrases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Works out whether this host's DRBD volumes keep their data and quorum without it. One thread uses it. */
public final class DrbdRedundancy {
    public static final String NAME = "DRBD";

    private static final String MINIMUM = "quorum-minimum-redundancy";

    private final DiskPrograms programs = new DiskPrograms(Map.of());

    /** Whether the host has a DRBD device. */
    public boolean isHere() {
        try (Stream<Path> devices = Files.list(Path.of("/sys/block"))) {
            return devices.anyMatch(
                    device -> String.valueOf(device.getFileName()).startsWith("drbd"));
        } catch (IOException noSysfs) {
            return false;
        }
    }

    /** Blocks. Empty if no volume has a peer. */
    public Optional<Redundancy> ask() throws IOException {
        return of(
                programs.output("drbdsetup", "events2", "--now", "--statistics", "all"),
                programs.output("drbdsetup", "show", "all"),
                Disk.text(Path.of("/proc/sys/kernel/hostname")));
    }

    static Optional<Redundancy> of(String events, String show, String self) throws IOException {
        Map<String, DrbdOptions> options = DrbdOptions.parse(show);
        List<Replicas> volumes = DrbdStatus.parse(events).replicas(self);
        if (volumes.isEmpty() || !volumes.stream().allMatch(volume -> options.containsKey(volume.resource()))) {
            throw new IOException("drbdsetup does not show the volumes; run drbdsetup status on the host");
        }
        int spare = Integer.MAX_VALUE;
        Set<String> stopping = new TreeSet<>();
        Set<String> needs = new TreeSet<>();
        String cause = "";
        for (Replicas volume : volumes) {
            Votes votes = Votes.of(volume, options.getOrDefault(volume.resource(), DrbdOptions.NONE));
            if (!isShared(votes.nodes()) || !worksHere(volume)) {
                continue;
            }
            Node own = volume.nodes().get(0);
            spare = Math.min(spare, votes.spare(own));
            if (votes.spare(own) == 0 && stopping.add(volume.resource()) && cause.isEmpty()) {
                cause = votes.cause();
            }
            votes.nodes().stream()
                    .skip(1)
                    .filter(peer -> votes.works(List.of()) && !votes.works(List.of(peer)))
                    .forEach(peer -> needs.add(peer.name()));
        }
        long leftKiB = volumes.stream().mapToLong(Replicas::resyncKiB).sum();
        return spare == Integer.MAX_VALUE && needs.isEmpty()
                ? Optional.empty()
                : Optional.of(new Redundancy(
                        NAME,
                        spare,
                        stopping.isEmpty() ? "" : Phrases.some(List.copyOf(stopping)) + " would stop, because " + cause,
                        leftKiB > 0 ? new Redundancy.Resync((leftKiB + 1_023) / 1_024, "MiB") : null,
                        self,
                        List.copyOf(needs)));
    }

    /** A volume with a single replica was never meant to outlast its host, and matters only while another uses it. */
    private static boolean isShared(List<Node> nodes) {
        return nodes.stream().filter(node -> !node.isClient()).count() > 1
                || nodes.stream().anyMatch(node -> node.isClient() && node.isPrimary());
    }

    /** A host that is cut off from a volume adds nothing to it. */
    private static boolean worksHere(Replicas volume) {
        return volume.hasQuorum() && volume.nodes().stream().anyMatch(node -> node.isConnected() && node.isCurrent());
    }

    /**
     * DRBD's quorum rule for a sudden loss. It errs on the safe side: DRBD also leaves out the nodes that are known to
     * be outdated.
     */
    private record Votes(List<Node> nodes, DrbdOptions options) {
        static Votes of(Replicas volume, DrbdOptions options) {
            return new Votes(
                    volume.nodes().stream()
                            .filter(node -> !options.has(node.name(), DrbdOptions.LEFT_OUT))
                            .toList(),
                    options);
        }

        String cause() {
            return options.value("fencing")
                    .map(policy -> "with fencing " + policy + " it depends on a handler, which may fail")
                    .or(() -> nodes.stream()
                            .skip(1)
                            .filter(peer -> !peer.isConnected() || !(peer.isClient() || peer.isCurrent()))
                            .findFirst()
                            .map(peer -> peer.name() + " is " + (peer.isConnected() ? peer.disk() : "not connected")))
                    .orElse("too few nodes would be left"
                            + options.value(MINIMUM)
                                    .map(least -> " for " + MINIMUM + " " + least)
                                    .orElse(""));
        }

        /** How many nodes may go, first this one and then the most valuable. */
        int spare(Node own) {
            List<Node> gone = new ArrayList<>(List.of(own));
            List<Node> next = nodes.stream()
                    .filter(node -> !node.equals(own) && node.isConnected())
                    .sorted(Comparator.comparing(Node::isClient).thenComparing(node -> !node.isCurrent()))
                    .toList();
            while (works(gone)) {
                gone.add(next.get(gone.size() - 1));
            }
            return gone.size() - 1;
        }

        boolean works(List<Node> gone) {
            List<Node> left = nodes.stream()
                    .filter(node -> node.isConnected() && !gone.contains(node))
                    .toList();
            long voters = nodes.stream().filter(node -> !node.isClient()).count();
            long votes = left.stream()
                    .filter(node -> !node.isClient() && !node.disk().equals("Diskless"))
                    .count();
            long current = left.stream().filter(Node::isCurrent).count();
            long needed = options.needed("quorum", voters);
            boolean hasQuorum = needed == 0 || (votes >= needed && current >= options.needed(MINIMUM, voters));
            // DRBD does not apply the minimum to a tie.
            boolean breaksTie = voters % 2 == 0 && votes == needed - 1 && tiebreakers(left) > tiebreakers(nodes) / 2;
            return current > 0
                    && (hasQuorum || breaksTie)
                    && options.value("fencing").isEmpty();
        }

        private long tiebreakers(List<Node> among) {
            return among.stream()
                    .filter(node -> node.isClient() && !options.has(node.name(), "peer-tiebreaker no"))
                    .count();
        }
    }
}
