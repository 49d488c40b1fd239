package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which VMs use each disk, in one state of the catalog. */
public final class DiskUsers {
    private record User(VmEntry entry, Part part) {}

    /** By each disk's name and by each of its ids, and then by use: a base image may have thousands of readers. */
    private final Map<String, Map<Part.Use, List<User>>> users = new HashMap<>();

    private final Set<String> needs;

    DiskUsers(List<VmEntry> entries) {
        needs = entries.stream()
                .filter(entry -> entry.state() != VmEntry.State.STOPPED)
                .flatMap(DiskUsers::images)
                .map(Part::need)
                .collect(Collectors.toUnmodifiableSet());
        for (VmEntry entry : entries) {
            images(entry)
                    .forEach(part -> keys(part)
                            .forEach(key -> users.computeIfAbsent(key, any -> new EnumMap<>(Part.Use.class))
                                    .computeIfAbsent(part.use(), any -> new ArrayList<>())
                                    .add(new User(entry, part))));
        }
    }

    /** The images of all VMs that their owners have not stopped. */
    public Set<String> needs() {
        return needs;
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
                .flatMap(byUse -> byUse.getValue().stream())
                .filter(other -> !other.entry.vm().equals(entry.vm()));
    }

    private static boolean clash(User mine, User other, Predicate<VmEntry> runs) {
        Part.Use one = mine.part.use();
        Part.Use two = other.part.use();
        if (mine.entry.machine() == null || other.entry.machine() == null) {
            // An older agent does not say how a VM uses a path.
            return (one == Part.Use.DISK || two == Part.Use.DISK) && runs.test(other.entry);
        }
        // A write to a backing file corrupts its overlay. The start check skips the overlays in needs().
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
