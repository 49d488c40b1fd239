package io.quorumfence.agent.fencing.inventory;

import io.quorumfence.model.VmId;
import io.quorumfence.model.VmTraits;
import java.util.Optional;

/**
 * An active domain as libvirt sees it. It enters this host's list of VMs, which keeps peers from starting it too.
 *
 * @param state one of the words of {@link DomainStates}
 * @param inFlight its start or its incoming migration has not finished
 * @param traits empty when its description could not be read
 */
record DomainSeen(VmId vm, String name, String state, boolean inFlight, Optional<VmTraits> traits) {}
