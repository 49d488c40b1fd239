package io.quorumfence.coordinator.api;

import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A change of a VM's recovery policy. Fields that are left out keep their values.
 *
 * @param reset drop what operators have set before
 */
record PolicyBody(
        @Nullable Boolean restart,
        @Nullable Integer priority,
        @Nullable List<String> hosts,
        @Nullable List<String> apart,
        @Nullable Integer maxRestarts,
        @Nullable Boolean acceptRisk,
        @Nullable Boolean reset) {
    VmPolicy applyTo(VmPolicy before, Names names, Set<HostId> members) throws BadBody {
        List<HostId> allowed = new ArrayList<>();
        for (String name : hosts == null ? List.<String>of() : hosts) {
            HostId host = names.host("hosts", name);
            if (!members.contains(host)) {
                throw new BadBody("field 'hosts' names " + host + ", which is not one of " + members);
            }
            allowed.add(host);
        }
        try {
            return new VmPolicy(restart, priority, hosts == null ? null : allowed, apart, maxRestarts, acceptRisk)
                    .over(Boolean.TRUE.equals(reset) ? VmPolicy.UNSET : before);
        } catch (IllegalArgumentException e) {
            throw new BadBody(String.valueOf(e.getMessage()));
        }
    }
}
