package io.quorumfence.coordinator.cloudstack;

import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Call;
import io.quorumfence.coordinator.cloudstack.core.CloudEvent;
import io.quorumfence.coordinator.cloudstack.core.CloudHost;
import io.quorumfence.coordinator.cloudstack.core.CloudHost.Guests;
import io.quorumfence.coordinator.cloudstack.core.CloudHost.Mark;
import io.quorumfence.coordinator.cloudstack.core.CloudRules;
import io.quorumfence.coordinator.cloudstack.core.CloudSize;
import io.quorumfence.coordinator.cloudstack.core.CloudVm;
import io.quorumfence.coordinator.cloudstack.core.VmKind;
import io.quorumfence.model.VmId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Translates between the planner's values and CloudStack's commands. A missing field fails the whole reading. */
record CloudStackCalls(ManagementApi api, RuleReader rules) {
    /** Marks stay in CloudStack across upgrades, so every later release must read this beginning. */
    private static final Pattern MARK = Pattern.compile("Quorumfence: incarnation (\\d{1,18}) ");

    private static final String MARK_TEXT = "Quorumfence: incarnation %s of this host is proven gone."
            + " The state Degraded ends when the host has rejoined. Delete this comment to keep it.";

    /** CloudStack takes at most 255 characters, so each VM has its own comment. Older releases ignore it. */
    private static final Pattern VM_MARK =
            Pattern.compile("Quorumfence: VM (\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})"
                    + " was lost with incarnation (\\d{1,18}) ");

    private static final String VM_MARK_TEXT = "Quorumfence: VM %s was lost with incarnation %s of this host."
            + " It is started again unless its owner stops it. This comment is then removed.";

    /** The size, the networks and the affinity groups of a user's VM. */
    private static final String DETAILS = "servoff,nics,affgrp";

    CloudStackCalls(ManagementApi api) {
        this(api, new RuleReader(api));
    }

    Future<List<JsonObject>> listHosts() {
        return listHosts("min");
    }

    Future<List<JsonObject>> listHosts(String details) {
        return api.list("listHosts", "host", Map.of("type", "Routing", "hypervisor", "KVM", "details", details));
    }

    /** If it lists the VMs of any host, it reads the hosts' states again afterwards. */
    Future<List<CloudHost>> hosts(Predicate<CloudHost> isGone) {
        Future<List<JsonObject>> hosts = listHosts();
        Future<List<JsonObject>> comments =
                api.list("listAnnotations", "annotation", Map.of("entitytype", "HOST", "keyword", "Quorumfence"));
        Map<String, Future<Guests>> guests = new HashMap<>();
        return Future.all(hosts, comments)
                .compose(both -> {
                    hosts.result().stream()
                            .map(host -> host(host, List.of(), List.of(), Guests.NONE))
                            .filter(isGone)
                            .forEach(host -> guests.put(host.id(), guests(host.id(), comments.result())));
                    return guests.isEmpty()
                            ? hosts
                            : Future.all(List.copyOf(guests.values())).compose(all -> listHosts());
                })
                .compose(latest -> Future.all(latest.stream()
                        .map(host -> withDetails(host, comments.result(), guests.get(text(host, "id"))))
                        .toList()))
                .map(all -> all.<CloudHost>list());
    }

    private Future<CloudHost> withDetails(JsonObject host, List<JsonObject> comments, @Nullable Future<Guests> read) {
        String id = text(host, "id");
        Guests guests =
                read == null ? new Guests(Map.of(), Set.of(VmKind.values()), vmMarks(id, comments)) : read.result();
        CloudHost plain = host(host, marks(id, comments), List.of(), guests);
        return !plain.isDegraded() || plain.marks().isEmpty()
                ? Future.succeededFuture(plain)
                : events("Host", id, Map.of("type", "HOST.DECLARE.DEGRADED"))
                        .map(events -> host(host, plain.marks(), events, guests));
    }

    /** Never fails, because the declaration works without these lists. */
    Future<Guests> guests(String host, List<JsonObject> comments) {
        Map<VmId, CloudVm> vms = new TreeMap<>();
        Set<VmKind> unread = EnumSet.noneOf(VmKind.class);
        List<Future<?>> lists = new ArrayList<>();
        for (VmKind kind : VmKind.values()) {
            Map<String, String> filter = kind == VmKind.SYSTEM
                    ? Map.of("hostid", host)
                    : Map.of("hostid", host, "listall", "true", "projectid", "-1");
            lists.add(ManagementApi.ifRefused(list(kind, filter), ManagementApi.Refused::isDenial, List.of())
                    .compose(found -> Future.all(found.stream()
                            .map(vm -> plain(kind, vm).map(read -> vms.put(VmId.of(text(vm, "id")), read)))
                            .toList()))
                    .map(true)
                    .otherwise(cause -> unread.add(kind)));
        }
        return Future.all(lists).map(all -> new Guests(vms, unread, vmMarks(host, comments)));
    }

    private Future<List<JsonObject>> list(VmKind kind, Map<String, String> filter) {
        return switch (kind) {
            case USER -> api.list("listVirtualMachines", "virtualmachine", with(filter, "details", DETAILS));
            case ROUTER -> api.list("listRouters", "router", filter);
            case SYSTEM -> api.list("listSystemVms", "systemvm", filter);
        };
    }

    /** The filter for users' VMs with these ids, of any account or project. */
    static Map<String, String> having(Collection<VmId> vms) {
        String ids = vms.stream().map(VmId::toString).collect(Collectors.joining(","));
        return Map.of("ids", ids, "listall", "true", "projectid", "-1");
    }

    /** The entries of those VMs that CloudStack lists. Users' VMs take one request together, all others one each. */
    Future<Map<VmId, JsonObject>> entries(VmKind kind, List<VmId> vms) {
        Future<List<JsonObject>> found;
        if (kind == VmKind.USER && vms.size() > 1) {
            // One id that CloudStack does not know fails the whole list.
            found = list(kind, having(vms))
                    .recover(cause -> cause instanceof ManagementApi.Refused no && isUnknown(kind, no)
                            ? oneByOne(kind, vms)
                            : Future.failedFuture(cause));
        } else {
            found = oneByOne(kind, vms);
        }
        return found.map(all ->
                all.stream().collect(Collectors.toMap(vm -> VmId.of(text(vm, "id")), vm -> vm, (one, same) -> same)));
    }

    private Future<List<JsonObject>> oneByOne(VmKind kind, List<VmId> vms) {
        List<Future<List<JsonObject>>> lists = vms.stream()
                .map(vm -> ManagementApi.ifRefused(
                        list(kind, Map.of("id", vm.toString())), no -> isUnknown(kind, no), List.of()))
                .toList();
        return Future.all(lists)
                .map(all ->
                        lists.stream().flatMap(list -> list.result().stream()).toList());
    }

    private static boolean isUnknown(VmKind kind, ManagementApi.Refused no) {
        return no.code == ManagementApi.Refused.PARAMETER || (kind != VmKind.USER && no.isDenial());
    }

    static Map<String, String> with(Map<String, String> parameters, String name, String value) {
        Map<String, String> more = new HashMap<>(parameters);
        more.put(name, value);
        return more;
    }

    static CloudHost host(JsonObject host, List<Mark> marks, List<CloudEvent> declarations, Guests guests) {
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
                (int) guests.vms().values().stream().filter(CloudVm::isRunning).count(),
                guests);
    }

    private static List<Mark> marks(String host, List<JsonObject> comments) {
        List<Mark> marks = new ArrayList<>();
        for (JsonObject comment : comments) {
            Matcher mark = MARK.matcher(comment.getString("annotation", ""));
            if (host.equals(comment.getString("entityid")) && mark.lookingAt()) {
                marks.add(mark(comment, mark.group(1)));
            }
        }
        return marks;
    }

    private static Map<Mark, VmId> vmMarks(String host, List<JsonObject> comments) {
        Map<Mark, VmId> marks = new LinkedHashMap<>();
        for (JsonObject comment : comments) {
            Matcher mark = VM_MARK.matcher(comment.getString("annotation", ""));
            if (host.equals(comment.getString("entityid")) && mark.lookingAt()) {
                marks.put(mark(comment, mark.group(2)), VmId.of(mark.group(1)));
            }
        }
        return marks;
    }

    private static Mark mark(JsonObject comment, String incarnation) {
        return new Mark(
                text(comment, "id"), Long.parseLong(incarnation), comment.getString("username", ""), time(comment));
    }

    /** Empty if CloudStack has no such VM, or if it is a router or system VM that the user may not list. */
    Future<Optional<CloudVm>> vm(VmId vm, Predicate<CloudVm> needsStarts) {
        Future<Optional<CloudVm>> found = Future.succeededFuture(Optional.empty());
        for (VmKind kind : List.of(VmKind.USER, VmKind.ROUTER, VmKind.SYSTEM)) {
            found = found.compose(
                    known -> known.isPresent() ? Future.succeededFuture(known) : vm(kind, vm, needsStarts));
        }
        return found;
    }

    Future<Optional<CloudVm>> vm(VmKind kind, VmId vm, Predicate<CloudVm> needsStarts) {
        return oneByOne(kind, List.of(vm))
                .compose(found -> found.isEmpty()
                        ? Future.succeededFuture(Optional.empty())
                        : vm(kind, found.get(0), needsStarts).map(Optional::of));
    }

    Future<CloudVm> vm(VmKind kind, JsonObject entry, Predicate<CloudVm> needsStarts) {
        return plain(kind, entry).compose(plain -> withEvents(plain, entry, needsStarts));
    }

    /** Without events. */
    Future<CloudVm> plain(VmKind kind, JsonObject vm) {
        Future<CloudRules> zone = rules.of(text(vm, "zoneid"));
        Future<Optional<CloudSize>> size = kind == VmKind.USER || !vm.containsKey("serviceofferingid")
                ? Future.succeededFuture(RuleReader.size(vm))
                : rules.systemSize(text(vm, "serviceofferingid"));
        Future<Boolean> isCovered = hasRunningTwin(vm);
        return Future.all(zone, size, isCovered)
                .map(all -> new CloudVm(
                        text(vm, "state"),
                        zone.result().isHa(kind, vm.getBoolean("haenable", false)),
                        List.of(),
                        vm.getString("instancename", vm.getString("name", "")),
                        kind,
                        vm.getString("hostid", ""),
                        vm.containsKey("jobid"),
                        zone.result().way(kind, vm.getString("pooltype", "")),
                        new CloudVm.Details(
                                vm.getString("jobid", ""),
                                vm.getString("serviceofferingid", ""),
                                size.result().orElse(null),
                                isCovered.result() ? Set.of() : ids(vm, "nic", "networkid"),
                                ids(vm, "affinitygroup", "id"))));
    }

    /** Whether it is a router that is down, while the other one of its redundant pair runs. Never fails. */
    private Future<Boolean> hasRunningTwin(JsonObject vm) {
        String network = vm.getString("vpcid", vm.getString("guestnetworkid", ""));
        if (!vm.getBoolean("isredundantrouter", false)
                || network.isEmpty()
                || text(vm, "state").equals("Running")) {
            return Future.succeededFuture(false);
        }
        Map<String, String> running = Map.of("state", "Running", "listall", "true", "projectid", "-1");
        return list(VmKind.ROUTER, with(running, vm.containsKey("vpcid") ? "vpcid" : "networkid", network))
                .map(found -> !found.isEmpty())
                .otherwise(false);
    }

    private static Set<String> ids(JsonObject vm, String list, String field) {
        return ManagementApi.items(vm, list).stream()
                .filter(item -> item.containsKey(field))
                .map(item -> item.getString(field))
                .collect(Collectors.toSet());
    }

    private Future<CloudVm> withEvents(CloudVm plain, JsonObject vm, Predicate<CloudVm> needsStarts) {
        return !plain.isStoppedHa()
                ? Future.succeededFuture(plain)
                : vmEvents(plain.kind(), vm, ".STOP")
                        .map(plain::withMore)
                        .compose(read -> needsStarts.test(read)
                                ? vmEvents(plain.kind(), vm, ".START").map(read::withMore)
                                : Future.succeededFuture(read));
    }

    private Future<List<CloudEvent>> vmEvents(VmKind kind, JsonObject vm, String action) {
        // Without the project, the list silently lacks the events of its VMs.
        Map<String, String> project =
                vm.containsKey("projectid") ? Map.of("projectid", text(vm, "projectid")) : Map.of();
        String id = text(vm, "id");
        return switch (kind) {
            case USER -> events("VirtualMachine", id, with(project, "type", "VM" + action));
            case ROUTER -> events("DomainRouter", id, with(project, "type", "ROUTER" + action));
            case SYSTEM ->
                events(
                        "SystemVm",
                        id,
                        Map.of("type", (text(vm, "systemvmtype").equals("consoleproxy") ? "PROXY" : "SSVM") + action));
        };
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

    /** For a call about a host or a comment. Succeeds when it has taken effect. */
    Future<Void> send(Call call) {
        return api.change(call.api().command(), parameters(call));
    }

    /**
     * For a VM's stop or start. Gives the id of the queued job.
     *
     * @param job the id that the job must have; empty for any
     */
    Future<String> submit(Call call, String job) {
        return api.request(
                        call.api().command(),
                        job.isEmpty() ? parameters(call) : with(parameters(call), "customjobid", job))
                .map(answer -> text(answer, "jobid"));
    }

    private static Map<String, String> parameters(Call call) {
        return switch (call.api()) {
            case MARK ->
                Map.of(
                        "entitytype",
                        "HOST",
                        "entityid",
                        call.id(),
                        "adminsonly",
                        "true",
                        "annotation",
                        call.vm() == null
                                ? MARK_TEXT.formatted(call.incarnation())
                                : VM_MARK_TEXT.formatted(call.vm(), call.incarnation()));
            case STOP, STOP_ROUTER, STOP_SYSTEM_VM -> Map.of("id", call.id(), "forced", "true");
            case UNMARK, DISCONNECT, DECLARE, CANCEL, START, START_ROUTER, START_SYSTEM_VM -> Map.of("id", call.id());
        };
    }

    private static long time(JsonObject entry) {
        return OffsetDateTime.parse(text(entry, "created"), ManagementApi.TIME).toEpochSecond();
    }

    static String text(JsonObject entry, String field) {
        String text = entry.getString(field);
        if (text == null) {
            throw new IllegalStateException("an entry of CloudStack's answer lacks '" + field + "'");
        }
        return text;
    }
}
