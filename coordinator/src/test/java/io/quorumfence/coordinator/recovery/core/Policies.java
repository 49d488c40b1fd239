package io.quorumfence.coordinator.recovery.core;

import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.List;

/** Policies with one field each. */
final class Policies {
    static final VmPolicy NONE = VmPolicy.UNSET;

    private Policies() {}

    static VmPolicy together(String... groups) {
        return VmPolicy.ofPlacement(List.of(groups), null, null, null);
    }

    static VmPolicy spread(String group) {
        return VmPolicy.ofPlacement(null, List.of(group), null, null);
    }

    static VmPolicy prefer(HostId... hosts) {
        return VmPolicy.ofPlacement(null, null, List.of(hosts), null);
    }

    static VmPolicy apart(String group) {
        return new VmPolicy(null, null, null, List.of(group), null);
    }

    static VmPolicy only(HostId... hosts) {
        return new VmPolicy(null, null, List.of(hosts), null, null);
    }

    static VmPolicy priority(int priority) {
        return new VmPolicy(null, priority, null, null, null);
    }
}
