package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.host.DomainDefinition;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads libvirt's files about its running VMs. They are on tmpfs, and current while a hook blocks libvirt itself. */
public final class StatusFiles {

    public static final Path DIRECTORY = Path.of("/run/libvirt/qemu");

    /** Far longer than a change takes to reach every catalog. */
    private static final Duration RECENT = Duration.ofSeconds(15);

    /** libvirt replaces a file to change it. */
    private record Version(String file, Object inode, FileTime modified) {}

    private final HostId self;
    private final Path directory;
    private final Map<Version, ChangedVm> parsed = new HashMap<>();

    public StatusFiles(HostId self) {
        this(self, DIRECTORY);
    }

    StatusFiles(HostId self, Path directory) {
        this.self = self;
        this.directory = directory;
    }

    /** Every start in the cell asks this, so each version of a file is parsed only once. */
    public synchronized List<ChangedVm> recentlyChanged() {
        Instant since = Instant.now().minus(RECENT);
        Set<Version> recent = Stream.ofNullable(directory.toFile().list())
                .flatMap(Stream::of)
                .filter(file -> file.endsWith(".xml"))
                .flatMap(file -> version(file).stream())
                .filter(version -> version.modified.toInstant().isAfter(since))
                .collect(Collectors.toCollection(HashSet::new));
        parsed.keySet().retainAll(recent);
        recent.removeAll(parsed.keySet());
        recent.forEach(
                version -> read(directory, version.file).ifPresent(domain -> parsed.put(version, describe(domain))));
        return List.copyOf(parsed.values());
    }

    private ChangedVm describe(DomainDefinition domain) {
        return new ChangedVm(self, new VmId(UUID.fromString(domain.uuid())), domain.name(), StartImages.images(domain));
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
        try {
            return Xml.first(Xml.parse(Files.readString(directory.resolve(file))), "domain")
                    .map(DomainDefinition::of);
        } catch (IOException | InvalidPathException e) {
            return Optional.empty();
        }
    }
}
