package io.quorumfence.agent.recovery.core;

import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What the adapter does next for one start. It gives each result to the {@link VmStarter}. */
public sealed interface StartStep {
    /**
     * Look afresh at these parts, and for images on top of the disks among them.
     *
     * @param known the needs of images that VMs of the catalog use, which are no unknown overlays
     * @param proof the fence claim on which the permit rests. The VM's last host has made no image since
     */
    record Check(List<Part> parts, List<Machine.Leftover> leftovers, Set<String> known, Optional<FenceToken> proof)
            implements StartStep {}

    /** Ask the agent's fencing core to redeem the permit, after a pause. */
    record Redeem(long afterNs) implements StartStep {}

    /** Hand the VM to the hypervisor at once. */
    record Start(Hypervisor.Launch launch) implements StartStep {}

    /**
     * The start is over. If it failed, give the permit back.
     *
     * @param failure empty if the VM runs
     */
    record Done(String failure) implements StartStep {}
}
