package io.quorumfence.agent.recovery;

import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import java.util.Optional;

/** The agent core's permit calls, for permits that the gate granted to recovery on this host. */
interface OwnPermits {
    /** Blocks until the core answers. Empty if the VM may start now. */
    Optional<ReplyCommand.ReplyRefused> redeem(long permit, VmId vm);

    /**
     * Has the permit ended, and does not wait.
     *
     * @param idle nobody is starting its VM, so it may end although it was redeemed
     */
    void end(long permit, boolean idle);
}
