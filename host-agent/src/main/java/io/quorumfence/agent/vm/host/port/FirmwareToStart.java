package io.quorumfence.agent.vm.host.port;

import java.util.List;

/** The catalog's UEFI variables and TPM state for a start that somebody else has begun. */
public record FirmwareToStart(List<Definition.SealedFile> files, LocalFirmware local) {
    public static final FirmwareToStart NONE = new FirmwareToStart(List.of(), LocalFirmware.NONE);
}
