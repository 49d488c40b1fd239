package io.quorumfence.coordinator.cloudstack;

import io.quorumfence.coordinator.core.cloudstack.CloudCommand.Call;
import io.quorumfence.coordinator.core.cloudstack.CloudEvent;
import io.quorumfence.coordinator.core.cloudstack.CloudHost;
import io.quorumfence.coordinator.core.cloudstack.CloudHost.Mark;
import io.quorumfence.coordinator.core.cloudstack.CloudVm;
import io.quorumfence.model.VmId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates between the planner's values and CloudStack's commands. A missing field fails the whole reading. */
record CloudStackCalls(ManagementApi api) {
    /** Marks stay in CloudStack across upgrades, so every later release must read this beginning. */
    private static final Pattern MARK = Pattern.compile("Quorumfence: incarnation (\\d{1,18}) ");

    private static final String MARK_TEXT = "Quorumfence: incarnation %s of this host is proven gone."
            + " The state Degraded ends when the host has rejoined. Delete this comment to keep it.";

    Future<List<JsonObject>> listHosts() {
        return api.list("listHosts", "host", Map.of("type", "Routing", "hypervisor", "KVM", "details", "min"));
    }

    Future<List<CloudHost>> hosts() {
        Future<List<JsonObject>> hosts = listHosts();
        Future<List<JsonObject>> comments =
                api.list("listAnnotations", "annotation", Map.of("entitytype", "HOST", "keyword", "Quorumfence"));
        return Future.all(hosts, comments)
                .compose(both -> Future.all(hosts.result().stream()
                        .map(host -> withDetails(host, marks(text(host, "id"), comments.result())))
                        .toList()))
                .map(all -> all.<CloudHost>list());
    }

    private Future<CloudHost> withDetails(JsonObject host, List<Mark> marks) {
        CloudHost plain = host(host, marks, List.of(), 0);
        if (!plain.isDegraded() || marks.isEmpty()) {
            return Future.succeededFuture(plain);
        }
        Future<List<CloudEvent>> events = events("Host", plain.id(), Map.of("type", "HOST.DECLARE.DEGRADED"));
        Future<JsonObject> vms = api.request(
                "listVirtualMachines",
                Map.of(
                        "hostid",
                        plain.id(),
                        "state",
                        "Running",
                        "listall",
                        "true",
                        "projectid",
                        "-1",
                        "details",
                        "min"));
        return Future.all(events, vms)
                .map(both -> host(host, marks, events.result(), vms.result().getInteger("count", 0)));
    }

    static CloudHost host(JsonObject host, List<Mark> marks, List<CloudEvent> declarations, int runningVms) {
        return new CloudHost(
                text(host, "id"),
                host.getString("name", ""),
                host.getString("ipaddress", ""),
                host.getString("clusterid", ""),
                text(host, "state"),
                text(host, "resourcestate"),
                host.containsKey("jobid"),
                marks,
                declarations,
                runningVms);
    }

    private static List<Mark> marks(String host, List<JsonObject> comments) {
        List<Mark> marks = new ArrayList<>();
        for (JsonObject comment : comments) {
            Matcher mark = MARK.matcher(comment.getString("annotation", ""));
            if (host.equals(comment.getString("entityid")) && mark.lookingAt()) {
                long incarnation = Long.parseLong(mark.group(1));
                marks.add(new Mark(text(comment, "id"), incarnation, comment.getString("username", ""), time(comment)));
            }
        }
        return marks;
    }

    /** Empty if CloudStack has no such user VM: it may be a router, a system VM or none of its own. */
    Future<Optional<CloudVm>> vm(VmId vm) {
        return api.list("listVirtualMachines", "virtualmachine", Map.of("id", vm.toString(), "details", "min"))
                .recover(
                        cause -> cause instanceof ManagementApi.Refused no && no.code == ManagementApi.Refused.PARAMETER
                                ? Future.succeededFuture(List.of())
                                : Future.failedFuture(cause))
                .compose(found -> found.isEmpty()
                        ? Future.succeededFuture(Optional.empty())
                        : withEvents(found.get(0)).map(Optional::of));
    }

    private Future<CloudVm> withEvents(JsonObject vm) {
        CloudVm plain = new CloudVm(text(vm, "state"), vm.getBoolean("haenable", false), List.of());
        if (!plain.isStoppedHa()) {
            return Future.succeededFuture(plain);
        }
        // Without the project, the list silently lacks the events of its VMs.
        Map<String, String> project =
                vm.containsKey("projectid") ? Map.of("projectid", text(vm, "projectid")) : Map.of();
        return events("VirtualMachine", text(vm, "id"), project)
                .map(events -> new CloudVm(plain.state(), plain.isHa(), events));
    }

    private Future<List<CloudEvent>> events(String type, String id, Map<String, String> filter) {
        Map<String, String> parameters = new HashMap<>(filter);
        parameters.putAll(Map.of("resourcetype", type, "resourceid", id, "listall", "true"));
        return api.list("listEvents", "event", parameters)
                .map(events -> events.stream().map(CloudStackCalls::event).toList());
    }

    private static CloudEvent event(JsonObject event) {
        return new CloudEvent(
                text(event, "type"), event.getString("username", ""), event.getString("description", ""), time(event));
    }

    Future<Void> send(Call call) {
        Map<String, String> parameters = switch (call.api()) {
            case MARK ->
                Map.of(
                        "entitytype",
                        "HOST",
                        "entityid",
                        call.id(),
                        "adminsonly",
                        "true",
                        "annotation",
                        MARK_TEXT.formatted(call.incarnation()));
            case UNMARK, DISCONNECT, DECLARE, CANCEL, START -> Map.of("id", call.id());
        };
        return api.change(call.api().command(), parameters);
    }

    private static long time(JsonObject entry) {
        return OffsetDateTime.parse(text(entry, "created"), ManagementApi.TIME).toEpochSecond();
    }

    private static String text(JsonObject entry, String field) {
        String text = entry.getString(field);
        if (text == null) {
            throw new IllegalStateException("an entry of CloudStack's answer lacks '" + field + "'");
        }
        return text;
    }
}
