package io.quorumfence.agent.admin.setup;

import java.util.Set;

/**
 * What an operator asks of {@code qf cell apply} beyond the cell file.
 *
 * @param overwrite edits that were made on hosts, and later changes of the cell file, may be replaced
 * @param off hosts to remove that the operator confirms to be switched off for good
 * @param ignored the doctor's checks whose failures do not stop a switch to mode enforce
 */
public record ApplyOptions(
        boolean overwrite,
        boolean renewCertificates,
        boolean rotateMacKey,
        Set<String> off,
        Set<String> ignored,
        boolean replaceAuthority,
        boolean rotateSshKey) {

    public ApplyOptions {
        off = Set.copyOf(off);
        ignored = Set.copyOf(ignored);
    }
}
