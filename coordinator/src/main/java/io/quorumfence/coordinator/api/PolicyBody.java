package io.quorumfence.coordinator.api;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Dependencies;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.ArrayList;
import java.util.LinkedHashSet;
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
        @Nullable List<String> after,
        @Nullable String afterTimeout,
        @Nullable String ready,
        @Nullable String resetAfter,
        @Nullable Boolean reset) {
    VmPolicy applyTo(VmId vm, Catalog catalog, Names names, Set<HostId> members) throws BadBody {
        VmPolicy before = catalog.operatorPolicy(vm).map(Catalog.Policy::policy).orElse(VmPolicy.UNSET);
        List<String> uuids = after == null ? null : uuids(after, vm, catalog.dependencies());
        List<HostId> allowed = new ArrayList<>();
        for (String name : hosts == null ? List.<String>of() : hosts) {
            HostId host = names.host("hosts", name);
            if (!members.contains(host)) {
                throw new BadBody("field 'hosts' names " + host + ", which is not one of " + members);
            }
            allowed.add(host);
        }
        try {
            return new VmPolicy(
                            restart,
                            priority,
                            hosts == null ? null : allowed,
                            apart,
                            maxRestarts,
                            acceptRisk,
                            uuids,
                            afterTimeout,
                            ready,
                            resetAfter)
                    .over(Boolean.TRUE.equals(reset) ? VmPolicy.UNSET : before);
        } catch (IllegalArgumentException e) {
            throw new BadBody(String.valueOf(e.getMessage()));
        }
    }

    /** UUIDs are stored, so that the order survives a rename. */
    private static List<String> uuids(List<String> words, VmId vm, Dependencies known) throws BadBody {
        Set<String> uuids = new LinkedHashSet<>();
        for (String word : words) {
            List<VmEntry> found = known.find(word);
            if (found.size() != 1) {
                throw new BadBody("field 'after' names '" + word.replaceAll("\\p{Cntrl}", "?") + "', "
                        + (found.isEmpty()
                                ? "but no such VM has run in this cell"
                                : "but several VMs have this name; use a UUID"));
            }
            List<String> cycle = known.path(found.get(0), vm);
            if (!cycle.isEmpty()) {
                throw new BadBody("field 'after' would close a cycle: " + cycle.get(cycle.size() - 1) + " after "
                        + String.join(" after ", cycle));
            }
            uuids.add(found.get(0).vm().toString());
        }
        return List.copyOf(uuids);
    }
}
