package io.quorumfence.agent.vm.host.port;

import java.util.Map;
import java.util.Set;

/**
 * Which of a host's own files of UEFI variables and TPM state a start may use in place of the catalog's.
 *
 * @param continuesCatalog the host has had the catalog's state, and nothing suggests a restore since
 * @param earlier the digests of the files that it had before that state
 * @param modifiedNs by path, the date of the last file that it has seen. A restore that keeps dates brings an older one
 */
public record LocalFirmware(boolean continuesCatalog, Set<String> earlier, Map<String, Long> modifiedNs) {
    public static final LocalFirmware NONE = new LocalFirmware(false, Set.of(), Map.of());

    /** A start gets the catalog's file in place of one that does not win, or is missing. */
    public boolean wins(Definition.SealedFile local, long dateNs) {
        return continuesCatalog
                && !earlier.contains(local.digest())
                && dateNs >= modifiedNs.getOrDefault(local.path(), dateNs);
    }
}
