package io.quorumfence.agent.vm.host;

import io.quorumfence.agent.host.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds the devices by which VMs' traffic leaves this host, and reads their carrier. A bridge's own carrier does not
 * tell, because the tap device of any VM keeps it up. One object keeps the devices as it first found them, and one
 * thread uses it.
 */
public final class Uplinks {
    private static final String OVS_DATAPATH = "ovs-system";
    private static final String LOWER = "lower_";
    private static final int NO_ARP = 0x80;

    /** The kernel nests no deeper. */
    private static final int DEPTH_MAX = 8;

    /**
     * A device that works if it has carrier, and one of those below it works.
     *
     * @param name empty for a group that has no carrier of its own
     */
    private record Link(String name, boolean isPhysical, List<Link> below) {}

    private final Path sysfs;
    private final OvsBridges ovs;
    private final Map<String, Optional<Link>> links = new HashMap<>();

    /** Looks at this host. May wait two seconds for Open vSwitch. */
    public static Uplinks ofHost() {
        return new Uplinks(
                Path.of("/sys/class/net"),
                () -> ProgramRun.of(List.of("ovs-vsctl", "--timeout=2", "show"), "", Duration.ofSeconds(3))
                        .out());
    }

    Uplinks(Path sysfs, Supplier<String> ovsShow) {
        this.sysfs = sysfs;
        ovs = new OvsBridges(Files.exists(sysfs.resolve(OVS_DATAPATH)) ? ovsShow.get() : "");
    }

    /** The bridges that have a tap device, and the devices below macvtap interfaces. */
    public Set<String> inUse() {
        Set<String> used = new TreeSet<>();
        for (String device : names(sysfs)) {
            if (has(device, "tun_flags")) {
                ovs.bridgeOf(device).or(() -> master(device)).ifPresent(used::add);
            } else if (has(device, "macvtap")) {
                used.addAll(lower(sysfs, device));
            }
        }
        return used;
    }

    /**
     * Reads the carriers now.
     *
     * @param networks for each network, its bridge or the devices of which it needs one
     * @return for each one that has an uplink, the devices without carrier; empty as long as one way out works
     */
    public Map<String, String> dead(Map<String, List<String>> networks) {
        Map<String, Boolean> carriers = new HashMap<>();
        Map<String, String> dead = new TreeMap<>();
        networks.forEach((network, devices) ->
                over("", devices, 0).ifPresent(link -> dead.put(network, String.join(", ", dead(link, carriers)))));
        return dead;
    }

    /** The card below a device's bridges and VLANs, or a bond such as "bond0 (eth0, eth1)". Empty if unknown. */
    public Optional<String> exit(String device) {
        return link(device, 0).map(Uplinks::exit);
    }

    private static String exit(Link link) {
        List<String> below =
                link.below.stream().map(Uplinks::exit).distinct().sorted().toList();
        return switch (below.size()) {
            case 0 -> link.name;
            case 1 -> below.get(0);
            default -> (link.name.isEmpty() ? "Open vSwitch" : link.name) + " (" + String.join(", ", below) + ")";
        };
    }

    private Set<String> dead(Link link, Map<String, Boolean> carriers) {
        List<Set<String>> below =
                link.below.stream().map(one -> dead(one, carriers)).toList();
        if (!below.isEmpty() && below.stream().noneMatch(Set::isEmpty)) {
            return below.stream().flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
        }
        return link.name.isEmpty() || carriers.computeIfAbsent(link.name, this::hasCarrier)
                ? Set.of()
                : Set.of(link.name);
    }

    private Optional<Link> link(String device, int depth) {
        Optional<Link> link = links.get(device);
        if (link == null) {
            link = depth > DEPTH_MAX || has(device, "tun_flags") ? Optional.empty() : find(device, depth);
            links.put(device, link);
        }
        return link;
    }

    private Optional<Link> find(String device, int depth) {
        Optional<List<String>> ports = ovs.ports(device);
        if (ports.isPresent()) {
            return over("", ports.get(), depth);
        }
        List<String> lower = lower(sysfs, device);
        if (!lower.isEmpty() || has(device, "bridge")) {
            return over(device, lower, depth);
        }
        if (has(device, "device")) {
            return Optional.of(new Link(device, true, List.of()));
        }
        // A veth or a tunnel may be an uplink. A dummy is none, nor an Open vSwitch port of which nothing is known.
        boolean isDummy = read(device, "flags")
                .map(flags -> (Integer.decode(flags) & NO_ARP) != 0)
                .orElse(true);
        boolean hasPeer = !read(device, "iflink").equals(read(device, "ifindex"));
        return isDummy || (!hasPeer && Files.exists(sysfs.resolve(OVS_DATAPATH)))
                ? Optional.empty()
                : Optional.of(new Link(device, false, List.of()));
    }

    /** Beside a network card, a veth leads to a container and not out of the host. */
    private Optional<Link> over(String name, List<String> devices, int depth) {
        List<Link> all = devices.stream()
                .flatMap(device -> link(device, depth + 1).stream())
                .toList();
        List<Link> physical = all.stream().filter(Link::isPhysical).toList();
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(new Link(name, !physical.isEmpty(), physical.isEmpty() ? all : physical));
    }

    /** The kernel refuses to tell the carrier of a device that is set down. A removed one is no fault. */
    private boolean hasCarrier(String device) {
        return read(device, "carrier").equals(Optional.of("1")) || !has(device, "flags");
    }

    /** The devices directly below this one. */
    static List<String> lower(Path sysfs, String device) {
        return names(sysfs.resolve(device)).stream()
                .filter(name -> name.startsWith(LOWER))
                .map(name -> name.substring(LOWER.length()))
                .toList();
    }

    private Optional<String> master(String device) {
        try {
            return Optional.of(String.valueOf(
                            Files.readSymbolicLink(sysfs.resolve(device).resolve("master"))
                                    .getFileName()))
                    .filter(master -> !master.equals(OVS_DATAPATH));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private boolean has(String device, String file) {
        return sysfs.resolve(device).resolve(file).toFile().exists();
    }

    private Optional<String> read(String device, String file) {
        try {
            return Optional.of(
                    Files.readString(sysfs.resolve(device).resolve(file)).strip());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static List<String> names(Path directory) {
        String[] names = directory.toFile().list();
        return names == null ? List.of() : List.of(names);
    }
}
