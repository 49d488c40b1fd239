package io.quorumfence.model;

import java.util.Set;

/**
 * A peer's answer to a claimer that cannot reach the suspect itself, and has asked the peer to fence it by SSH.
 *
 * @param verdict what the peer's SSH attempt found; meaningful only if ended
 * @param detail one redacted line
 * @param ended VMs whose process was found there and ended
 */
public record ShellAnswer(Kind kind, SshVerdict verdict, String detail, Set<VmId> ended) {
    /** How far the peer's SSH attempt has come. */
    public enum Kind {
        /** Nothing was begun, and this very question begins nothing any more. */
        REFUSED,
        /** Nothing was begun now, because another attempt is under way, or one of an earlier agent process may be. */
        BUSY,
        /** Begun, or about to be; asked again the same question tells more. */
        RUNNING,
        ENDED
    }

    public ShellAnswer {
        ended = Set.copyOf(ended);
    }

    public static ShellAnswer of(Kind kind, String detail) {
        return new ShellAnswer(kind, SshVerdict.AMBIGUOUS, detail, Set.of());
    }
}
