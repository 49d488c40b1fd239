package io.quorumfence.agent.vm.host.firmware;

import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.vm.host.port.Definition.SealedFile;
import io.quorumfence.agent.vm.host.port.FileSeal;
import io.quorumfence.agent.vm.host.port.LocalFirmware;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Puts the catalog's UEFI variables and TPM state on this host for a start, unless the local files are current. It does
 * not call libvirt, which may be waiting for the hook.
 *
 * @param variables the file of UEFI variables of each domain here; thread-safe
 */
public record FirmwareHome(FileSeal seal, Map<VmId, String> variables) {
    public void put(FirmwareInstall install, VmId vm, List<SealedFile> files, LocalFirmware local) throws IOException {
        List<SealedFile> lacked = new ArrayList<>();
        for (SealedFile file : files) {
            if (!isInPlace(file, local)) {
                lacked.add(file);
            }
        }
        for (SealedFile file : lacked) {
            // A renamed VM keeps the file of its old name, which a newer VM may have here.
            for (Map.Entry<VmId, String> other : variables.entrySet()) {
                if (!other.getKey().equals(vm) && other.getValue().equals(file.path())) {
                    throw new IOException(file.path() + " holds the UEFI variables of VM " + other.getKey());
                }
            }
        }
        if (!lacked.isEmpty()) {
            install.put(lacked, seal, Identities.read());
        }
    }

    private boolean isInPlace(SealedFile wanted, LocalFirmware local) throws IOException {
        Path file = Path.of(wanted.path());
        if (!Files.exists(file)
                || (!local.continuesCatalog() && Identities.read().isShared(wanted.path()))) {
            return false;
        }
        if (local.continuesCatalog()) {
            try (InputStream content = Files.newInputStream(file)) {
                if (local.wins(
                        seal.seal(wanted.path(), content),
                        Files.getLastModifiedTime(file).to(TimeUnit.NANOSECONDS))) {
                    return true;
                }
            }
        }
        return seal.matches(wanted, file);
    }
}
