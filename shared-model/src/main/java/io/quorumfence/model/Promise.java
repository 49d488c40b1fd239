package io.quorumfence.model;

/**
 * A host's commitment, under a fence claim, to acknowledge the suspect's incarnations up to this counter no more. The
 * agent stores it on tmpfs before it sends it, so that a restarted agent still keeps it (rule 16).
 */
public record Promise(FenceToken token, HostId suspect, long suspectCounter, long recordVersion) {
    public boolean binds(HostId host, long counter) {
        return suspect.equals(host) && counter <= suspectCounter;
    }
}
