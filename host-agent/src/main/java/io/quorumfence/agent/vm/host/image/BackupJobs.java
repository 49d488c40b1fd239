package io.quorumfence.agent.vm.host.image;

import io.quorumfence.agent.libvirt.Xml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.libvirt.Domain;
import org.libvirt.Error.ErrorNumber;
import org.libvirt.LibvirtException;
import org.w3c.dom.Element;

/**
 * Knows the files of libvirt's backup jobs, so that recovery does not take one for a VM's newest overlay. They lie on
 * top of a disk like an overlay, but hold its old blocks.
 */
public final class BackupJobs {

    private static final Set<ErrorNumber> NO_JOB = Set.of(
            ErrorNumber.VIR_ERR_NO_DOMAIN_BACKUP,
            ErrorNumber.VIR_ERR_NO_SUPPORT,
            ErrorNumber.VIR_ERR_OPERATION_INVALID);

    private BackupJobs() {}

    /** The scratch or target files of the domain's backup job. Blocks, but never for qemu's monitor. */
    public static Set<String> files(Domain domain) throws LibvirtException, IOException {
        try {
            return mayHaveJob(domain.getName()) ? files(Xml.parse(domain.getBackupXMLDesc(0))) : Set.of();
        } catch (LibvirtException e) {
            if (NO_JOB.contains(e.getError().getCode())) {
                return Set.of();
            }
            throw e;
        }
    }

    private static Set<String> files(Element backup) {
        return Stream.of("scratch", "target")
                .flatMap(kind -> Xml.all(backup, "disks", "disk", kind))
                .map(store -> store.getAttribute("file"))
                .filter(path -> path.startsWith("/"))
                .map(path -> Path.of(path).normalize().toString())
                .collect(Collectors.toSet());
    }

    /** Whether libvirt or virtnbdbackup would by default give this name to a file of the disk's backup. */
    static boolean hasDefaultName(Path file, Path disk) {
        return file.toString().matches(Pattern.quote(disk.toString()) + "\\.\\d{10}|.*/backup\\.[A-Z0-9]{5}\\.[a-z]+");
    }

    /** libvirt answers with an error if there is no job, which must not fill its log at every poll. */
    private static boolean mayHaveJob(String name) {
        try {
            return Files.readString(StatusFiles.DIRECTORY.resolve(name + ".xml"))
                    .contains("<domainbackup");
        } catch (IOException | InvalidPathException e) {
            return true;
        }
    }
}
