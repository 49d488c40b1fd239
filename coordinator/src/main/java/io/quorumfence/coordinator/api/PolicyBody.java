package io.quorumfence.coordinator.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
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
 * Turns the request of {@code qf vm policy} into the VM's new policy. It holds the fields that need the cell: names to
 * resolve, and the policy so far. The body's other fields are those of {@link VmPolicy}.
 *
 * @param reset drop what operators have set before
 */
record PolicyBody(
        @Nullable List<String> hosts,
        @Nullable List<String> prefer,
        @Nullable List<String> after,
        @Nullable Boolean reset) {
    /** Fields that the body leaves out keep their values. */
    static VmPolicy apply(ObjectNode body, VmId vm, Catalog catalog, Names names, Set<HostId> members) throws Refused {
        PolicyBody given = Bodies.bind(body.deepCopy().retain(ApiJson.fields(PolicyBody.class)), PolicyBody.class);
        ObjectNode resolved = body.deepCopy().without("reset");
        if (given.after != null) {
            uuids(given.after, vm, catalog.dependencies()).forEach(resolved.putArray("after")::add);
        }
        if (given.hosts != null) {
            members(given.hosts, names, members).forEach(resolved.putArray("hosts")::add);
        }
        if (given.prefer != null) {
            members(given.prefer, names, members).forEach(resolved.putArray("prefer")::add);
        }
        VmPolicy before = catalog.setByOperators(vm);
        return Bodies.bind(resolved, VmPolicy.class).over(Boolean.TRUE.equals(given.reset) ? VmPolicy.UNSET : before);
    }

    private static List<String> members(List<String> words, Names names, Set<HostId> members) throws Refused {
        List<String> hosts = new ArrayList<>();
        for (HostId host : names.hosts(words)) {
            if (!members.contains(host)) {
                throw new Refused(host + " is not a host of this cell, which has " + Phrases.list(members));
            }
            hosts.add(host.value());
        }
        return hosts;
    }

    /** UUIDs are stored, so that the order survives a rename. */
    private static List<String> uuids(List<String> words, VmId vm, Dependencies known) throws Refused {
        Set<String> uuids = new LinkedHashSet<>();
        for (String word : words) {
            List<VmEntry> found = known.find(word);
            if (found.size() != 1) {
                throw new Refused("it cannot start after '" + StartRequestBody.shown(word) + "', "
                        + (found.isEmpty()
                                ? "because no such VM has run or is defined in this cell"
                                : "because several VMs have this name; use a UUID"));
            }
            List<String> cycle = known.path(found.get(0), vm);
            if (!cycle.isEmpty()) {
                throw new Refused("the start order would close a cycle: " + cycle.get(cycle.size() - 1) + " after "
                        + String.join(" after ", cycle));
            }
            uuids.add(found.get(0).vm().toString());
        }
        return List.copyOf(uuids);
    }
}
