package io.quorumfence.config;

import java.util.List;

/**
 * Where a peer logs in to a host to kill its VMs (SSH fencing).
 *
 * @param addresses all are tried; the host is unreachable only if none answers
 * @param hostKey pinned public key, in OpenSSH's one-line form
 */
public record SshTarget(List<String> addresses, int port, String user, String hostKey) {
    public SshTarget {
        addresses = List.copyOf(addresses);
    }
}
