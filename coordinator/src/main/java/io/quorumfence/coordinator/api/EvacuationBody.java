package io.quorumfence.coordinator.api;

import static java.util.Objects.requireNonNullElse;

import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /v1/hosts/{host}/evacuations}. Any thread.
 *
 * @param requestId the requests are called this, a dot, and the VM; null when the caller gave none
 * @param destinations the VMs are spread over these by their ids
 * @param places destinations of single VMs, instead
 * @param vms only these VMs; empty means all that the cell knows of
 * @param priorities of single VMs, instead of {@code priority}
 */
record EvacuationBody(
        @Nullable String requestId,
        List<HostId> destinations,
        Map<VmId, HostId> places,
        List<VmId> vms,
        int priority,
        Map<VmId, Integer> priorities,
        List<HostId> siblings,
        long waitMs) {
    /** With a dot and a UUID it is a request id. */
    static final int ID_MAX = 27;

    static EvacuationBody of(Requests.Evacuation given, Names names) throws BadBody {
        String id = given.requestId();
        if (id != null && StartRequestBody.requestId(id).length() > ID_MAX) {
            throw new BadBody("field 'requestId' must have at most " + ID_MAX + " characters: the VM's id is added");
        }
        Set<VmId> vms = new LinkedHashSet<>();
        for (String vm : requireNonNullElse(given.vms(), List.<String>of())) {
            vms.add(names.vm("vms", vm));
        }
        Map<VmId, HostId> places = new LinkedHashMap<>();
        for (var place : entries(given.places())) {
            places.put(
                    names.vm("places", place.getKey()), names.host("places", requireNonNullElse(place.getValue(), "")));
        }
        Map<VmId, Integer> priorities = new LinkedHashMap<>();
        for (var priority : entries(given.priorities())) {
            priorities.put(names.vm("priorities", priority.getKey()), requireNonNullElse(priority.getValue(), 0));
        }
        EvacuationBody body = new EvacuationBody(
                id,
                names.hosts("destinations", given.destinations()),
                places,
                List.copyOf(vms),
                requireNonNullElse(given.priority(), 0),
                priorities,
                names.hosts("siblings", given.siblings()),
                StartRequestBody.waitMs(given.waitFor()));
        if (body.destinations().isEmpty() && body.places().isEmpty()) {
            throw new BadBody("field 'destinations' must name at least one host, or 'places' one for each VM");
        }
        return body;
    }

    private static <V> Set<Map.Entry<String, V>> entries(@Nullable Map<String, V> map) {
        return map == null ? Set.of() : map.entrySet();
    }
}
