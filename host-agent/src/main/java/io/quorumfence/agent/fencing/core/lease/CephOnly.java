package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.model.BeatNotes;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import io.quorumfence.model.VmTraits;
import java.util.Optional;

/** Decides whether Ceph's blocklist would stop all writes of this host's VMs, so that peers may use it as a proof. */
final class CephOnly {
    private CephOnly() {}

    static BeatNotes notes(LeaseState s) {
        int digest = s.context.guardDigest();
        return new BeatNotes(true, digest, digest != 0 && obstacle(s).isEmpty());
    }

    /** Why peers have to wait for this host's watchdog deadline. */
    static Optional<String> obstacle(LeaseState s) {
        if (!s.context.asksForEachStart()) {
            return Optional.of("its hook does not enforce");
        }
        // Frozen VMs may resume, and a reset promises a stronger proof.
        if (s.config.freezes() || s.config.action() != SelfFenceAction.STOP_VMS) {
            return Optional.of("selfFence.action is not stop-vms");
        }
        if (!s.context.blocklist().isReady()) {
            return Optional.of("it is not confirmed that Ceph serves it under a listed address");
        }
        VmList listed = s.inventory.published();
        return listed.complete()
                ? listed.vms().stream().flatMap(vm -> obstacle(s, vm).stream()).findFirst()
                : Optional.of("its list of VMs is incomplete");
    }

    private static Optional<String> obstacle(LeaseState s, VmId vm) {
        if (s.replica.spares(vm)) {
            return Optional.of("an entry would cut off VM " + vm + ", which is of class ignore");
        }
        boolean isCovered = Optional.ofNullable(s.inventory.traits().get(vm))
                .flatMap(VmTraits::ceph)
                .filter(s.context.blocklist().cluster()::includes)
                .isPresent();
        return isCovered
                ? Optional.empty()
                : Optional.of("VM " + vm + " may write where the blocklist does not stop it");
    }
}
