package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which VMs use each disk, to find two that must not run together. The catalog keeps it current, so that a lookup does
 * not depend on the number of VMs.
 */
public final class DiskUsers {
    /** Begins the need of a disk that is neither a path nor a volume. Different local disks can have the same one. */
    private static final String DEVICE = "device ";

    private record User(VmEntry entry, Part part) {}

    /**
     * Two VMs that must not run together.
     *
     * @param disk the need of the image, as the writer names it
     * @param bothWrite false if the image is a backing file of the other VM
     */
    public record Clash(VmEntry writer, VmEntry other, String disk, boolean bothWrite) {}

    /** By each disk's name and by each of its ids, and then by use: a base image may have thousands of readers. */
    private final Map<String, Map<Part.Use, Map<VmId, User>>> users = new HashMap<>();

    private final Map<VmId, VmEntry> entries = new HashMap<>();
    private final Map<VmId, VmEntry> wanted = new TreeMap<>();
    private final Map<HostId, Set<String>> needs = new HashMap<>();
    private @Nullable List<VmEntry> contested;

    DiskUsers(List<VmEntry> entries) {
        entries.forEach(this::put);
    }

    /** Replaces the VM's earlier entry. */
    void put(VmEntry entry) {
        remove(entry.vm());
        entries.put(entry.vm(), entry);
        if (entry.state() != VmEntry.State.STOPPED) {
            wanted.put(entry.vm(), entry);
        }
        images(entry)
                .forEach(part -> keys(part)
                        .forEach(key -> users.computeIfAbsent(key, any -> new EnumMap<>(Part.Use.class))
                                .computeIfAbsent(part.use(), any -> new TreeMap<>())
                                .put(entry.vm(), new User(entry, part))));
    }

    void remove(VmId vm) {
        needs.clear();
        contested = null;
        wanted.remove(vm);
        Stream.ofNullable(entries.remove(vm))
                .flatMap(DiskUsers::images)
                .flatMap(DiskUsers::keys)
                .forEach(key -> users.computeIfPresent(key, (any, byUse) -> {
                    byUse.values().forEach(byVm -> byVm.remove(vm));
                    byUse.values().removeIf(Map::isEmpty);
                    return byUse.isEmpty() ? null : byUse;
                }));
    }

    /**
     * The images of all VMs that their owners have not stopped, without the local ones of other hosts. Later changes do
     * not show in the result.
     */
    public Set<String> needsOn(HostId host) {
        return needs.computeIfAbsent(
                host,
                any -> wanted.values().stream()
                        .flatMap(entry -> images(entry)
                                .filter(part -> entry.home().equals(host)
                                        || entry.machine() == null
                                        || !places(part).isEmpty()))
                        .map(Part::need)
                        .collect(Collectors.toUnmodifiableSet()));
    }

    /** Each pair of running VMs where one writes an image that the other uses, once for each such image. */
    public List<Clash> clashes(Predicate<VmEntry> runs) {
        if (contested == null) {
            contested = wanted.values().stream().filter(this::isContested).toList();
        }
        return contested.stream()
                .filter(runs)
                .flatMap(entry -> clashesOf(entry, runs)
                        .filter(clash -> clash.writer.vm().equals(entry.vm())
                                && clash.other.machine() != null
                                && (!clash.bothWrite || entry.vm().compareTo(clash.other.vm()) < 0)))
                .distinct()
                .toList();
    }

    /** The clashes of a VM that runs on its entry's host with those other VMs that count. It need not be listed. */
    public Stream<Clash> clashesOf(VmEntry entry, Predicate<VmEntry> counts) {
        return images(entry)
                .map(part -> new User(entry, part))
                .flatMap(mine -> rivals(entry, mine.part)
                        .filter(other -> isOneImage(mine, other) && counts.test(other.entry))
                        .map(other -> mine.part.use().writesDisk()
                                ? new Clash(
                                        entry,
                                        other.entry,
                                        mine.part.need(),
                                        other.part.use().writesDisk())
                                : new Clash(other.entry, entry, other.part.need(), false)));
    }

    /** The same for two VMs that need not be in any catalog. */
    public static Stream<Clash> clashesBetween(VmEntry entry, VmEntry other) {
        return new DiskUsers(List.of(other)).clashesOf(entry, any -> true);
    }

    private static boolean isOneImage(User mine, User other) {
        if (other.entry.machine() == null && mine.part.use() != Part.Use.DISK) {
            return false; // An entry without a machine does not say whether its VM shares the disk too.
        }
        return isSameDisk(mine, other, mine.entry.home())
                && !(mine.part.ids().isEmpty() && mine.part.need().startsWith(DEVICE));
    }

    /**
     * Why the VM must not start on the host: another VM uses one of its disks, or has since written it or run on
     * an overlay of it.
     *
     * @param runs whether another VM runs or is being started
     */
    public Optional<String> conflict(VmEntry entry, HostId destination, Predicate<VmEntry> runs) {
        return images(entry)
                .flatMap(mine -> rivals(entry, mine)
                        .filter(other -> clash(new User(entry, mine), other, runs)
                                && isSameDisk(new User(entry, mine), other, destination))
                        .map(other -> "VM " + other.entry.profile().name()
                                + (runs.test(other.entry) ? " uses" : " has since used") + " its disk, "
                                + mine.need()))
                .findFirst();
    }

    /** If not, the VM has no {@link #conflict} on any host. */
    public boolean isContested(VmEntry entry) {
        return images(entry).anyMatch(mine -> rivals(entry, mine).findAny().isPresent());
    }

    /** Other VMs that use an image of this name or id, unless both only read it or both share it. */
    private Stream<User> rivals(VmEntry entry, Part mine) {
        return keys(mine)
                .flatMap(key -> users.getOrDefault(key, Map.of()).entrySet().stream())
                .filter(byUse -> byUse.getKey() != mine.use() || mine.use() == Part.Use.DISK)
                .flatMap(byUse -> byUse.getValue().values().stream())
                .filter(other -> !other.entry.vm().equals(entry.vm()));
    }

    private static boolean clash(User mine, User other, Predicate<VmEntry> runs) {
        Part.Use one = mine.part.use();
        Part.Use two = other.part.use();
        if (mine.entry.machine() == null || other.entry.machine() == null) {
            // An entry without a machine does not say how a VM uses a path.
            return (one == Part.Use.DISK || two == Part.Use.DISK) && runs.test(other.entry);
        }
        // A write to a backing file corrupts its overlay. The start check skips the overlays in needsOn().
        boolean dependsOnIt = two.writesDisk() || other.entry.state() != VmEntry.State.STOPPED;
        return runs.test(other.entry) || (one.writesDisk() && dependsOnIt && other.entry.run() > mine.entry.stamp());
    }

    /** A VM that leaves its host with a local disk does so because its policy says that the name is the disk. */
    private static boolean isSameDisk(User mine, User other, HostId destination) {
        if (places(mine.part).isEmpty() || places(other.part).isEmpty()) {
            return other.entry.home().equals(destination)
                    || (other.entry.machine() == null && !places(mine.part).isEmpty())
                    || (mine.part.tiesToHost() && !mine.entry.home().equals(destination));
        }
        return !Collections.disjoint(places(mine.part), places(other.part));
    }

    private static Stream<Part> images(VmEntry entry) {
        Machine machine = entry.machine();
        return machine == null
                ? entry.profile().needs().stream()
                        .filter(need -> need.startsWith(Part.PATH))
                        .map(need -> Part.of(need, Part.Use.BACKING))
                : machine.parts().stream().filter(part -> part.use().writesDisk() || part.use() == Part.Use.BACKING);
    }

    private static Stream<String> keys(Part part) {
        return Stream.concat(Stream.of(part.need()), places(part).stream());
    }

    /** Equal contents do not make two files one. */
    private static List<String> places(Part part) {
        return part.ids().stream().filter(id -> !id.startsWith(Part.CHECKSUM)).toList();
    }
}
