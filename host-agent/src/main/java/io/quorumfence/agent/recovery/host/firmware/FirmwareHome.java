package io.quorumfence.agent.recovery.host.firmware;

import io.quorumfence.agent.host.disk.Identities;
import io.quorumfence.agent.recovery.host.Definition.SealedFile;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Where this host takes in the firmware state of a VM. It does not call libvirt, which may be waiting for the hook.
 *
 * @param variables the file of UEFI variables of each domain here; thread-safe
 */
public record FirmwareHome(FileSeal seal, Map<VmId, String> variables) {
    public void put(FirmwareInstall install, VmId vm, List<SealedFile> files, boolean keepsExisting)
            throws IOException {
        for (SealedFile file : files) {
            // A renamed VM keeps the file of its old name, which a newer VM may have here.
            for (Map.Entry<VmId, String> other : variables.entrySet()) {
                if (!keepsExisting
                        && !other.getKey().equals(vm)
                        && other.getValue().equals(file.path())) {
                    throw new IOException(file.path() + " holds the UEFI variables of VM " + other.getKey());
                }
            }
        }
        if (!files.isEmpty()) {
            install.put(files, seal, Identities.read(), keepsExisting);
        }
    }
}
