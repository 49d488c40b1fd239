package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.model.SshVerdict;
import java.util.Optional;

/**
 * What SSH fencing knows of the suspect. A proof that rests on trust, in a watchdog or an operator, yields to it.
 *
 * @param verdict of the last attempt that has one
 * @param running this host's own attempt is at the suspect
 * @param underWay any attempt is being prepared or carried out, here or by a peer
 */
record SshEvidence(Optional<SshVerdict> verdict, boolean running, boolean underWay) {
    boolean foundAlive() {
        return verdict.equals(Optional.of(SshVerdict.STILL_ALIVE));
    }

    boolean foundUnreachable() {
        return verdict.equals(Optional.of(SshVerdict.UNREACHABLE));
    }
}
