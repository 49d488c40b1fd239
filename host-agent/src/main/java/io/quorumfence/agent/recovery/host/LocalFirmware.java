package io.quorumfence.agent.recovery.host;

import java.util.Set;

/**
 * Which of a host's own files of UEFI variables and TPM state a start may use in place of the catalog's.
 *
 * @param continuesCatalog the host has had the catalog's state, and nothing suggests a restore since
 * @param earlier the digests of the files that it had before that state
 */
public record LocalFirmware(boolean continuesCatalog, Set<String> earlier) {
    public static final LocalFirmware NONE = new LocalFirmware(false, Set.of());

    /** A start gets the catalog's file in place of one that does not win, or is missing. */
    public boolean wins(Definition.SealedFile local) {
        return continuesCatalog && !earlier.contains(local.digest());
    }
}
