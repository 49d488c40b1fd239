package io.quorumfence.agent.vm.host.firmware;

import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.DomainDisk;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.image.HostResources;
import io.quorumfence.agent.vm.host.port.Definition.SealedFile;
import io.quorumfence.agent.vm.host.port.FileSeal;
import io.quorumfence.agent.vm.host.port.WatchedFile;
import io.quorumfence.agent.vm.host.xml.DiskXml;
import io.quorumfence.agent.vm.host.xml.DomainXml;
import io.quorumfence.model.recovery.Part;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one VM's UEFI variables and TPM state for the catalog, so that the VM has them on another host. It reads only
 * local file systems. One thread uses it.
 */
public final class FirmwareState {
    private static final Logger LOG = LoggerFactory.getLogger(FirmwareState.class);
    private static final String TPM_STATES = "/var/lib/libvirt/swtpm/";
    private static final int READS_MAX = 5;

    /**
     * @param files the local state
     * @param parts the state that is not copied, because it is shared or cannot be read
     */
    public record Reading(List<SealedFile> files, List<Part> parts) {}

    private record Copy(FileTime modified, boolean isSettled, SealedFile sealed) {}

    private final FileSeal seal;
    private final Map<Path, Copy> copies = new HashMap<>();

    public FirmwareState(FileSeal seal) {
        this.seal = seal;
    }

    /** The files and directories in which a domain keeps that state. */
    public static List<Part> places(DomainDefinition domain) {
        Stream<Part> variables = Xml.all(domain.xml(), "os", "nvram")
                .flatMap(nvram -> Xml.first(nvram, "source")
                        .map(source -> DiskXml.part(DomainDisk.Image.of(source, false), Part.Use.SAME).stream())
                        .orElse(Stream.of(nvram.getTextContent())
                                .filter(path -> path.startsWith("/"))
                                .map(FirmwareState::place)));
        Stream<String> unnamed = Stream.of(variables(domain))
                .filter(path -> !path.isEmpty()
                        && Xml.text(domain.xml(), "os", "nvram").isBlank()
                        && Xml.all(domain.xml(), "os", "nvram", "source")
                                .findAny()
                                .isEmpty()
                        && domain.xml().getAttribute("id").isEmpty());
        return Stream.concat(
                        variables, Stream.concat(unnamed, tpmStates(domain)).map(FirmwareState::place))
                .toList();
    }

    /** With firmware='efi', libvirt names the file only at the start. Empty without UEFI. */
    public static String variables(DomainDefinition domain) {
        String named = Xml.text(domain.xml(), "os", "nvram").strip();
        return named.isEmpty() && Xml.attribute(domain.xml(), "os", "firmware").equals("efi")
                ? "/var/lib/libvirt/qemu/nvram/" + domain.name() + "_VARS.fd"
                : named;
    }

    public static Stream<String> tpmStates(DomainDefinition domain) {
        return DomainXml.emulatedTpms(domain.xml())
                .map(backend -> Xml.attribute(backend, "source", "path"))
                .map(path -> path.isEmpty() ? TPM_STATES + domain.uuid() : path);
    }

    /** @param isActive an active VM has its state, so a place without any is one that this agent cannot see */
    public Reading read(List<Part> places, Identities identities, boolean isActive) {
        List<SealedFile> files = new ArrayList<>();
        List<Part> parts = new ArrayList<>();
        for (Part place : places) {
            String path = HostResources.path(place.need(), Optional.empty()).orElse("");
            if (path.isEmpty() || identities.isShared(path)) {
                parts.add(place);
                continue;
            }
            try {
                List<SealedFile> found = new ArrayList<>();
                for (Path file : stateFiles(Path.of(path))) {
                    found.add(copy(file));
                }
                files.addAll(found);
                if (found.isEmpty() && (isActive || Files.exists(Path.of(path)))) {
                    parts.add(place);
                }
            } catch (IOException e) {
                LOG.debug("cannot copy {}: {}", path, e.getMessage());
                parts.add(place);
            }
        }
        return new Reading(files, parts);
    }

    /** The dates of the files from which these copies were made. */
    public List<WatchedFile> watched(List<SealedFile> files) {
        return files.stream()
                .flatMap(file -> Stream.ofNullable(copies.get(Path.of(file.path()))))
                .map(copy -> new WatchedFile(
                        WatchedFile.Kind.FIRMWARE, copy.modified.to(TimeUnit.NANOSECONDS), copy.sealed.path()))
                .toList();
    }

    /** Without the files that cannot be read. libvirt deletes the TPM state of a transient VM when that ends. */
    public List<SealedFile> readAgain(List<SealedFile> files) {
        List<SealedFile> now = new ArrayList<>();
        for (SealedFile file : files) {
            try {
                now.add(copy(Path.of(file.path())));
            } catch (IOException e) {
                LOG.debug("cannot copy {}: {}", file.path(), e.getMessage());
            }
        }
        return now;
    }

    /** swtpm keeps what outlives a power cycle in one file of its directory. */
    private static List<Path> stateFiles(Path place) throws IOException {
        if (!Files.isDirectory(place)) {
            return Files.isRegularFile(place) ? List.of(place) : List.of();
        }
        List<Path> files = new ArrayList<>();
        for (String directory : List.of("", "tpm2", "tpm1.2")) {
            Stream.of("tpm2-00.permall", "tpm-00.permall")
                    .map(place.resolve(directory)::resolve)
                    .filter(Files::isRegularFile)
                    .forEach(files::add);
        }
        return files;
    }

    /** qemu writes the variables in place, so only two equal reads show a state that the file has had. */
    private SealedFile copy(Path file) throws IOException {
        FileTime modified = Files.getLastModifiedTime(file);
        Copy known = copies.get(file);
        if (known != null && known.isSettled && known.modified.equals(modified)) {
            return known.sealed;
        }
        for (int reads = 1; reads < READS_MAX; reads++) {
            SealedFile sealed;
            try (InputStream content = Files.newInputStream(file)) {
                sealed = seal.seal(file.toString(), content);
            }
            if (seal.matches(sealed, file)) {
                // A write within the same tick of the file's clock would not change its time.
                boolean isSettled = Math.abs(System.currentTimeMillis() - modified.toMillis()) > 100;
                copies.put(file, new Copy(modified, isSettled, sealed));
                return sealed;
            }
        }
        if (known == null) {
            throw new IOException("it keeps changing");
        }
        return known.sealed;
    }

    private static Part place(String path) {
        return Part.of(Part.PATH + path, Part.Use.SAME);
    }
}
