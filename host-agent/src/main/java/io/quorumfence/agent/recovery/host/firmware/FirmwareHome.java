package io.quorumfence.agent.recovery.host.firmware;

import io.quorumfence.agent.host.disk.Identities;
import io.quorumfence.agent.recovery.host.Definition.SealedFile;
import io.quorumfence.agent.recovery.host.LocalFirmware;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Where this host takes in the firmware state of a VM. It does not call libvirt, which may be waiting for the hook.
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
                if (local.wins(seal.seal(wanted.path(), content))) {
                    return true;
                }
            }
        }
        return seal.matches(wanted, file);
    }
}
