package io.quorumfence.coordinator.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorumfence.coordinator.render.ApiJson;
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
 * The parts of a policy change that need the cell: names to resolve, and the policy so far. The body's other fields are
 * those of {@link VmPolicy}.
 *
 * @param reset drop what operators have set before
 */
record PolicyBody(
        @Nullable List<String> hosts,
        @Nullable List<String> prefer,
        @Nullable List<String> after,
        @Nullable Boolean reset) {
    /** Fields that the body leaves out keep their values. */
    static VmPolicy apply(ObjectNode body, VmId vm, Catalog catalog, Names names, Set<HostId> members) throws BadBody {
        PolicyBody given = Bodies.bind(body.deepCopy().retain(ApiJson.fields(PolicyBody.class)), PolicyBody.class);
        ObjectNode resolved = body.deepCopy().without("reset");
        if (given.after != null) {
            uuids(given.after, vm, catalog.dependencies()).forEach(resolved.putArray("after")::add);
        }
        if (given.hosts != null) {
            members("hosts", given.hosts, names, members).forEach(resolved.putArray("hosts")::add);
        }
        if (given.prefer != null) {
            members("prefer", given.prefer, names, members).forEach(resolved.putArray("prefer")::add);
        }
        VmPolicy before = catalog.setByOperators(vm);
        return Bodies.bind(resolved, VmPolicy.class).over(Boolean.TRUE.equals(given.reset) ? VmPolicy.UNSET : before);
    }

    private static List<String> members(String field, List<String> words, Names names, Set<HostId> members)
            throws BadBody {
        List<String> hosts = new ArrayList<>();
        for (HostId host : names.hosts(field, words)) {
            if (!members.contains(host)) {
                throw new BadBody("field '" + field + "' names " + host + ", which is not one of " + members);
            }
            hosts.add(host.value());
        }
        return hosts;
    }

    /** UUIDs are stored, so that the order survives a rename. */
    private static List<String> uuids(List<String> words, VmId vm, Dependencies known) throws BadBody {
        Set<String> uuids = new LinkedHashSet<>();
        for (String word : words) {
            List<VmEntry> found = known.find(word);
            if (found.size() != 1) {
                throw new BadBody("field 'after' names '" + word.replaceAll("\\p{Cntrl}", "?") + "', "
                        + (found.isEmpty()
                                ? "but no such VM has run or is defined in this cell"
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
