package io.quorumfence.agent.vm.host.image;

import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.port.ActiveQemu;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.ChangedVm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.w3c.dom.Element;

/**
 * Reads from libvirt's files which images its running VMs use, so that recovery can keep two VMs from writing one disk.
 * The files are on tmpfs, and current while a hook blocks libvirt itself.
 */
public final class StatusFiles {

    public static final Path DIRECTORY = Path.of("/run/libvirt/qemu");

    /** Far longer than a change takes to reach every catalog. */
    private static final Duration RECENT = Duration.ofSeconds(15);

    private static final Set<String> RUNNING = Set.of("running", "blocked");
    private static final Set<String> SWITCHING = Set.of("migration", "starting up", "post-copy", "post-copy failed");

    /** libvirt replaces a file to change it. */
    private record Version(String file, Object inode, FileTime modified) {}

    /** One active VM, without the ids of its files and devices. */
    private record Status(ChangedVm vm, long id, String pid, ActiveQemu.State state) {}

    private final HostId self;
    private final Path directory;
    private final Map<Version, Status> parsed = new HashMap<>();

    public StatusFiles(HostId self) {
        this(self, DIRECTORY);
    }

    StatusFiles(HostId self, Path directory) {
        this.self = self;
        this.directory = directory;
    }

    public synchronized List<ChangedVm> recentlyChanged() {
        Instant since = Instant.now().minus(RECENT);
        return current().entrySet().stream()
                .filter(file -> file.getKey().modified.toInstant().isAfter(since))
                .map(file -> file.getValue().vm)
                .toList();
    }

    /**
     * A file outlives its qemu while libvirt is down, so the process counts too.
     *
     * @param hasProcess is asked about each VM's process id
     */
    public synchronized List<ActiveQemu> active(Predicate<String> hasProcess) {
        return current().values().stream()
                .filter(one -> hasProcess.test(one.pid))
                .map(one -> new ActiveQemu(one.vm.vm(), one.vm.name(), one.id, one.state, one.vm.images()))
                .toList();
    }

    /** Every start in the cell asks this, so each version of a file is parsed only once. */
    private Map<Version, Status> current() {
        Set<Version> versions = Stream.ofNullable(directory.toFile().list())
                .flatMap(Stream::of)
                .filter(file -> file.endsWith(".xml"))
                .flatMap(file -> version(file).stream())
                .collect(Collectors.toCollection(HashSet::new));
        parsed.keySet().retainAll(versions);
        versions.removeAll(parsed.keySet());
        versions.forEach(version -> Xml.read(directory, version.file)
                .flatMap(this::describe)
                .ifPresent(status -> parsed.put(version, status)));
        return parsed;
    }

    private Optional<Status> describe(Element status) {
        return domain(status)
                .map(domain -> new Status(
                        new ChangedVm(
                                self,
                                new VmId(UUID.fromString(domain.uuid())),
                                domain.name(),
                                StartImages.images(domain)),
                        domain.xml().hasAttribute("id")
                                ? Long.parseLong(domain.xml().getAttribute("id"))
                                : -1,
                        status.getAttribute("pid"),
                        state(status)));
    }

    /** A guest that its owner has paused keeps that reason in a migration, and only the job shows. */
    private static ActiveQemu.State state(Element status) {
        if (RUNNING.contains(status.getAttribute("state"))) {
            return ActiveQemu.State.RUNS;
        }
        return SWITCHING.contains(status.getAttribute("reason"))
                        || Xml.attribute(status, "job", "async").startsWith("migration")
                ? ActiveQemu.State.SWITCHES
                : ActiveQemu.State.PAUSED;
    }

    private Optional<Version> version(String file) {
        try {
            BasicFileAttributes found = Files.readAttributes(directory.resolve(file), BasicFileAttributes.class);
            return Optional.of(new Version(file, found.fileKey(), found.lastModifiedTime()));
        } catch (IOException | InvalidPathException e) {
            return Optional.empty();
        }
    }

    static Optional<DomainDefinition> read(Path directory, String file) {
        return Xml.read(directory, file).flatMap(StatusFiles::domain);
    }

    private static Optional<DomainDefinition> domain(Element status) {
        return Xml.first(status, "domain").map(DomainDefinition::of);
    }
}
