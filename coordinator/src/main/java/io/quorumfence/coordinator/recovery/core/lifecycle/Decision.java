package io.quorumfence.coordinator.recovery.core.lifecycle;

import io.quorumfence.coordinator.recovery.core.placement.Demand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.InventoryCalls;
import java.util.Optional;

/** What recovery does about one VM in one pass. Only the code for this kind of decision gives orders for the VM. */
public sealed interface Decision {
    /** Nothing is to be done. */
    record Keep() implements Decision {}

    /** The VM is down, or may be, and gets no start now. */
    record StayDown(VmStatus why) implements Decision {}

    /**
     * The VM gets a host and a permit.
     *
     * @param source the definition of a stopped VM; empty for one that starts from its catalog entry
     */
    record Start(Demand demand, Optional<InventoryCalls.Source> source) implements Decision {}

    /** The guest is being shut down, so nothing moves it. */
    record Stop(Cause cause) implements Decision {}

    /** The VM is to leave its host. Whatever the cause, it first tries a host to which it is due. */
    record Leave(Cause cause) implements Decision {}

    /** A migration is under way. */
    record Follow(HostId destination) implements Decision {}

    /** The guest is reset where it runs. */
    record Reset() implements Decision {}

    /** Why a VM stops or leaves. */
    enum Cause {
        CELL_SHUTDOWN,
        /** An operator's command. */
        REQUEST,
        /** Its host is drained, or shuts down. */
        MAINTENANCE,
        /** Its host is about to reset itself, because the disks of other VMs hang. */
        HOST_RESET,
        DEGRADED_HOST,
        /** It is due on another host: one that it has left, or one that an operator or a balance has named. */
        RETURN
    }
}
