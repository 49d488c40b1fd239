package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.LibvirtClient;
import io.quorumfence.agent.vm.host.image.HostResources;
import io.quorumfence.agent.vm.host.image.StatusFiles;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.xml.DiskXml;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.libvirt.Domain;
import org.libvirt.DomainInfo;
import org.libvirt.LibvirtException;

/**
 * Finds a VM that a migration brought in paused, and that has not run since. Its qemu has not activated its disks, and
 * aborts at the end of another migration. Calls block.
 */
final class PausedArrival {

    private PausedArrival() {}

    /** Only a disk that qemu has open for writing shows that the VM has run, so network disks leave it in doubt. */
    static boolean mayBe(LibvirtClient connection, Domain domain, DomainDefinition live)
            throws LibvirtException, IOException {
        Set<String> needs = Set.copyOf(DiskXml.written(live));
        if (DiskXml.parts(live).isEmpty() || domain.getInfo().state != DomainInfo.DomainState.VIR_DOMAIN_PAUSED) {
            return false;
        }
        Path qemu = Path.of(
                "/proc",
                Files.readString(StatusFiles.DIRECTORY.resolve(domain.getName() + ".pid"))
                        .strip());
        String arguments = new String(Files.readAllBytes(qemu.resolve("cmdline")), StandardCharsets.UTF_8);
        if (!arguments.contains("\0-incoming\0")) {
            return false;
        }
        Set<Path> written = openForWriting(qemu);
        Set<String> volumes =
                needs.stream().filter(need -> need.startsWith(DiskXml.VOLUME)).collect(Collectors.toSet());
        Map<String, Hypervisor.Place> places = LibvirtPlaces.locate(connection, volumes, false, new HashMap<>());
        for (String need : needs) {
            Optional<String> path = HostResources.path(need, Optional.ofNullable(places.get(need)));
            // A disk that was copied or attached after the arrival is open for writing in any case.
            if (path.filter(file -> arguments.contains("\"" + file + "\"")).isPresent()
                    && written.contains(Path.of(path.get()).toRealPath())) {
                return false;
            }
        }
        return true;
    }

    private static Set<Path> openForWriting(Path process) throws IOException {
        Set<Path> files = new HashSet<>();
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path descriptor : descriptors) {
                writtenThrough(descriptor).ifPresent(files::add);
            }
        }
        return files;
    }

    private static Optional<Path> writtenThrough(Path descriptor) throws IOException {
        try {
            return Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
                            .contains(PosixFilePermission.OWNER_WRITE)
                    ? Optional.of(Files.readSymbolicLink(descriptor))
                    : Optional.empty();
        } catch (NoSuchFileException e) {
            return Optional.empty(); // It was just closed.
        }
    }
}
