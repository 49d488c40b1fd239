package io.quorumfence.agent.vm.host.firmware;

import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.vm.host.port.Definition.SealedFile;
import io.quorumfence.agent.vm.host.port.FileSeal;
import io.quorumfence.file.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Puts a VM's UEFI variables and TPM state in place for one start, and can take that back. */
public final class FirmwareInstall {
    /** What was there before stays beside the file, under this suffix. */
    public static final String REPLACED = ".replaced";

    private final List<Path> added = new ArrayList<>();
    private final List<Path> replaced = new ArrayList<>();

    public void put(List<SealedFile> files, FileSeal seal, Identities identities) throws IOException {
        for (SealedFile sealed : files) {
            Path file = Path.of(sealed.path());
            boolean exists = Files.exists(file);

            if (exists && identities.isShared(sealed.path())) {
                throw new IOException(file + " is on shared storage here, but the VM had its own copy on its host");
            }
            if (exists && seal.matches(sealed, file)) {
                continue;
            }
            Path directory = Objects.requireNonNull(file.getParent());
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx--x--x")));
            Path fresh = Path.of(file + ".new");
            try (InputStream content = seal.open(sealed)) {
                DurableFiles.write(fresh, content, DurableFiles.PRIVATE);
            }
            Files.setOwner(fresh, Files.getOwner(directory));
            if (exists) {
                Files.move(file, Path.of(file + REPLACED), StandardCopyOption.ATOMIC_MOVE);
            }
            (exists ? replaced : added).add(file);
            DurableFiles.rename(fresh, file);
        }
    }

    public void undo() throws IOException {
        for (Path file : added) {
            Files.deleteIfExists(file);
        }
        for (Path file : replaced) {
            DurableFiles.rename(Path.of(file + REPLACED), file);
        }
    }
}
