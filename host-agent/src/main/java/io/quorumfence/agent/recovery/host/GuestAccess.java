package io.quorumfence.agent.recovery.host;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.GuestStates.Answer;
import io.quorumfence.model.recovery.GuestStates.Panics;
import io.quorumfence.model.recovery.GuestStates.Qemu;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Asks the hypervisor about its guests, and resets them. Every call blocks, and any thread may make one. */
public interface GuestAccess {
    /** One thread at a time calls it. */
    Panics panics() throws IOException;

    /** Waits some seconds for a silent guest agent, and holds up no other call meanwhile. */
    Answer ask(VmId vm, long id);

    /** The processes of the active VMs. It does not wait for any of them. */
    default Map<VmId, Qemu> qemus() throws IOException {
        return Map.of();
    }

    /** Whether a command waits for this run's qemu. If none does, it may send one, and then waits without a limit. */
    default boolean isAwaited(VmId vm, long id, boolean sendsCommand) throws IOException {
        return false;
    }

    /** Resets this run of the VM if it is still in that state, and lets a panicked one run again. */
    void reset(VmId vm, long id, boolean hasPanicked) throws IOException;

    /** The bridge, or else the pool of devices, of each of these libvirt networks that this host has. */
    Map<String, List<String>> devices(Set<String> networks) throws IOException;
}
