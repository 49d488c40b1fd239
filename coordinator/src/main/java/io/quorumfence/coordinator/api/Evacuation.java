package io.quorumfence.coordinator.api;

import static java.util.Objects.requireNonNullElse;

import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.LostVms;
import io.quorumfence.coordinator.protocol.BatchAnswer;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Turns one {@code POST /v1/hosts/{host}/evacuations} into a start request for each VM. The gate judges those. */
final class Evacuation {
    /** With a dot and a UUID it is a request id. */
    private static final int ID_MAX = 27;

    private final OneHost one;

    /** The requests are called this, a dot, and the VM. */
    private final String prefix;

    /** Only these VMs; empty means all that the cell knows of. */
    private final Set<VmId> named = new LinkedHashSet<>();

    /** The VMs are spread over these by their ids, unless they have an entry in {@link #places}. */
    private final List<HostId> destinations;

    private final Map<VmId, HostId> places = new HashMap<>();

    /** For the VMs without an entry in {@link #priorities}. */
    private final int priority;

    private final Map<VmId, Integer> priorities = new HashMap<>();
    private final List<HostId> siblings;
    private final long waitMs;

    Evacuation(RoutingContext request, OneHost one) throws Refused {
        this.one = one;
        Names names = one.names();
        Requests.Evacuation given = Bodies.strict(request, Requests.Evacuation.class);
        String id = given.requestId();
        if (id != null && StartRequestBody.requestId(id).length() > ID_MAX) {
            throw new Refused("field 'requestId' must have at most " + ID_MAX + " characters: the VM's id is added");
        }
        prefix = id == null ? UUID.randomUUID().toString().substring(0, 8) : id;
        for (String vm : requireNonNullElse(given.vms(), List.<String>of())) {
            named.add(names.vm(vm));
        }
        for (var place : entries(given.places())) {
            places.put(names.vm(place.getKey()), names.host(requireNonNullElse(place.getValue(), "")));
        }
        for (var own : entries(given.priorities())) {
            priorities.put(names.vm(own.getKey()), requireNonNullElse(own.getValue(), 0));
        }
        destinations = names.hosts(given.destinations());
        priority = requireNonNullElse(given.priority(), 0);
        siblings = names.hosts(given.siblings());
        waitMs = StartRequestBody.waitMs(given.waitFor());
        if (destinations.isEmpty() && places.isEmpty()) {
            throw new Refused("field 'destinations' must name at least one host, or 'places' one for each VM");
        }
    }

    private static <V> Set<Map.Entry<String, V>> entries(@Nullable Map<String, V> map) {
        return map == null ? Set.of() : map.entrySet();
    }

    void ask(RoutingContext request, DecisionReply decisions) throws Refused {
        List<String> ids = new ArrayList<>();
        List<StartQuestion> questions = new ArrayList<>();
        CellId cell = one.view().cell();
        for (VmId vm : named.isEmpty() ? lostVms() : named) {
            ids.add(prefix + "." + vm);
            questions.add(new StartQuestion(
                    vm, one.host(), destination(vm), siblings, cell, priorities.getOrDefault(vm, priority)));
        }
        decisions.askAll(
                request,
                ids,
                questions,
                waitMs,
                (counts, results) -> new BatchAnswer(prefix, one.host().value(), ids.size(), counts, results));
    }

    private List<VmId> lostVms() throws Refused {
        LostVms lost = LostVms.of(one.host(), one.view());
        if (!lost.code().isEmpty()) {
            throw new Refused(Reply.relayed(409, lost.code(), lost.text(), true));
        }
        if (lost.vms().size() > Requests.VMS_MAX) {
            String text = "host " + one.host() + " had " + lost.vms().size() + " VMs; one call takes at most "
                    + Requests.VMS_MAX + ": name them";
            throw new Refused(409, ApiRefusal.TOO_MANY_VMS, text);
        }
        return lost.vms();
    }

    /** By the VM's id alone: the same VM goes to the same host when the list has changed meanwhile. */
    private HostId destination(VmId vm) throws Refused {
        HostId place = places.get(vm);
        if (place == null && destinations.isEmpty()) {
            throw new Refused("field 'places' names no destination for VM " + vm + ", and 'destinations' is empty");
        }
        return place != null ? place : destinations.get(Math.floorMod(vm.value().hashCode(), destinations.size()));
    }
}
