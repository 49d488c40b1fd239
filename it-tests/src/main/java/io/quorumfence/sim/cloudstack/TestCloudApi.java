package io.quorumfence.sim.cloudstack;

import io.quorumfence.sim.cloudstack.TestCloud.Host;
import io.quorumfence.sim.cloudstack.TestCloud.Refusal;
import io.quorumfence.sim.cloudstack.TestCloud.Type;
import io.quorumfence.sim.cloudstack.TestCloud.Vm;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The management server's commands behind its authentication: lists, jobs and errors. For one thread. */
public final class TestCloudApi {
    public static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ssZ", Locale.ROOT).withZone(ZoneOffset.ofHours(2));

    private static final int PARAMETER_MAX = 255;

    /** A request that changes something. */
    public record Change(String user, String command, long atMs) {}

    private static final class Job {
        private final String resource;
        private int status;
        private JsonObject result = new JsonObject();

        private Job(String resource) {
            this.resource = resource;
        }

        private void fail(Refusal refusal) {
            status = 2;
            result = error(refusal);
        }
    }

    public final List<Change> changes = new ArrayList<>();
    /** Commands that the caller's role lacks. */
    public final Set<String> denied = new HashSet<>();
    /** Commands that end in an internal error. */
    public final Set<String> broken = new HashSet<>();
    /** The setting {@code default.page.size}; small, so that every test pages. */
    public int pageSize = 2;
    /** How long a job waits in the queue. */
    public long queueMs = 100;

    public boolean hasZoneWideStorage;
    public String version = "4.22.0.0";

    private final TestCloud cloud;
    private final List<JsonObject> pools = new ArrayList<>();
    private final Map<String, Job> jobs = new LinkedHashMap<>();
    private final Map<String, JsonObject> annotations = new LinkedHashMap<>();

    public TestCloudApi(TestCloud cloud) {
        this.cloud = cloud;
    }

    /** The server restarts, and fails the jobs that it finds pending. */
    public void restart() {
        cloud.interruptJobs();
        jobs.values().stream()
                .filter(job -> job.status == 0)
                .forEach(job -> job.fail(new Refusal(Refusal.INTERNAL, "cancelled by a restart of the server")));
    }

    /** A primary storage of the first cluster. A coordinator probes the address, so the test must own it. */
    public JsonObject addPool(String type, String address) {
        JsonObject pool = JsonObject.of("name", "primary", "type", type, "ipaddress", address, "scope", "CLUSTER");
        pool.put("state", "Up").put("hypervisor", "KVM");
        pools.add(pool.put("clusterid", "cluster1").put("zoneid", "zone1"));
        return pool;
    }

    public int annotationCount() {
        return annotations.size();
    }

    /** The names of the parameters are in lower case. */
    public JsonObject handle(String user, String command, Map<String, String> query) {
        JsonObject content;
        try {
            if (denied.contains(command)) {
                throw unavailable(command);
            }
            if (broken.contains(command)) {
                throw new Refusal(Refusal.INTERNAL, "internal error");
            }
            content = command.startsWith("list") || command.startsWith("query")
                    ? read(command, query)
                    : change(user, command, query);
        } catch (Refusal refusal) {
            content = error(refusal);
        }
        return JsonObject.of(command.toLowerCase(Locale.ROOT) + "response", content);
    }

    private JsonObject read(String command, Map<String, String> query) {
        return switch (command) {
            case "listCapabilities" -> JsonObject.of("capability", JsonObject.of("cloudstackversion", version));
            case "listApis" -> {
                if (denied.contains(query.get("name"))) {
                    throw new Refusal(Refusal.INTERNAL, "Api Discovery plugin was unable to find an api by that name");
                }
                yield page("api", Stream.of(JsonObject.of("name", query.get("name"))), query);
            }
            case "listAccounts" -> page("account", Stream.of(JsonObject.of("id", "account1")), query);
            case "listServiceOfferings" ->
                page(
                        "serviceoffering",
                        Stream.of(find(cloud.vms, query, "id")).map(vm -> size(vm).put("hosttags", vm.hostTag)),
                        query);
            case "listStoragePools" ->
                page(
                        "storagepool",
                        Stream.concat(
                                Stream.of(JsonObject.of("scope", "ZONE")).filter(any -> hasZoneWideStorage),
                                pools.stream().filter(pool -> matches(query, "scope", pool.getString("scope")))),
                        query);
            case "listAffinityGroups" ->
                page(
                        "affinitygroup",
                        cloud.groups.entrySet().stream()
                                .map(group -> JsonObject.of("id", group.getKey(), "type", group.getValue())),
                        query);
            case "listConfigurations" -> page("configuration", settings(query), query);
            case "listHosts" -> page("host", cloud.hosts.values().stream().map(host -> json(host, query)), query);
            case "listAnnotations" -> page("annotation", annotations(query), query);
            case "listVirtualMachines" -> page("virtualmachine", vms(Type.USER, query), query);
            case "listRouters" -> page("router", vms(Type.ROUTER, query), query);
            case "listSystemVms" -> page("systemvm", vms(Type.PROXY, query), query);
            case "listManagementServers" -> page("managementserver", servers(), query);
            case "listEvents" -> page("event", events(query), query);
            case "queryAsyncJobResult" -> {
                Job job = find(jobs, query, "jobid");
                yield JsonObject.of(
                        "jobstatus",
                        job.status,
                        "jobresultcode",
                        job.result.getInteger("errorcode", 0),
                        "jobresult",
                        job.result);
            }
            default -> throw unavailable(command);
        };
    }

    private JsonObject change(String user, String command, Map<String, String> query) {
        changes.add(new Change(user, command, cloud.world.nowMs()));
        return switch (command) {
            case "addAnnotation" -> JsonObject.of("annotation", annotate(user, query));
            case "removeAnnotation" ->
                JsonObject.of(
                        "annotation",
                        annotations.remove(find(annotations, query, "id").getString("id")));
            case "reconnectHost", "declareHostAsDegraded", "cancelHostAsDegraded" ->
                onHost(user, command, find(cloud.hosts, query, "id"));
            case "startVirtualMachine",
                    "stopVirtualMachine",
                    "startRouter",
                    "stopRouter",
                    "startSystemVm",
                    "stopSystemVm" -> onVm(user, command, query);
            default -> throw unavailable(command);
        };
    }

    /** The event is written when the job is queued, also if it then fails. */
    private JsonObject onHost(String user, String command, Host host) {
        if (command.equals("declareHostAsDegraded")) {
            cloud.log("HOST.DECLARE.DEGRADED", user, "declaring", host.id, null);
            return submit(host.id, job -> cloud.declareDegraded(host, () -> job.status = 1));
        }
        boolean reconnects = command.equals("reconnectHost");
        cloud.log(reconnects ? "HOST.RECONNECT" : "HOST.CANCEL.DEGRADED", user, command, host.id, null);
        return submit(host.id, job -> {
            if (reconnects) {
                cloud.reconnect(host, () -> job.status = 1);
            } else {
                cloud.cancelDegraded(host);
                job.status = 1;
            }
        });
    }

    private JsonObject onVm(String user, String command, Map<String, String> query) {
        Vm vm = find(cloud.vms, query, "id");
        if (!command.endsWith(vm.type.noun)) {
            throw new Refusal(Refusal.PARAMETER, "the VM is of another type");
        }
        boolean starts = command.startsWith("start");
        String event = vm.type.event + (starts ? ".START" : ".STOP");
        cloud.log(event, user, command, vm.id, vm.project);
        return submit(query.getOrDefault("customjobid", "job-" + jobs.size()), vm.id, job -> {
            Consumer<String> result = error -> {
                cloud.log(event, user, "ended " + command, vm.id, vm.project);
                if (error.isEmpty()) {
                    job.status = 1;
                } else {
                    job.fail(new Refusal(Refusal.INTERNAL, error));
                }
            };
            boolean isForced = "true".equals(query.get("forced"));
            if (isForced && vm.type == Type.USER && "false".equals(cloud.settings.get("allow.user.force.stop.vm"))) {
                result.accept("Account does not have the permission to force stop the vm.");
            } else if (!starts) {
                cloud.stop(vm, isForced, result);
            } else if (vm.state.equals("Running")) {
                throw new Refusal(Refusal.PARAMETER, "the VM is already running");
            } else {
                cloud.start(vm, result);
            }
        });
    }

    private JsonObject submit(String resource, Consumer<Job> work) {
        return submit("job-" + jobs.size(), resource, work);
    }

    private JsonObject submit(String id, String resource, Consumer<Job> work) {
        Job earlier = jobs.get(id);
        if (earlier != null) {
            throw earlier.status == 0
                    ? new Refusal(
                            Refusal.PARAMETER, "UUID: " + id + " already exists so can't create/update with custom id")
                    : new Refusal(Refusal.INTERNAL, "Entity already exists ");
        }
        Job job = new Job(resource);
        jobs.put(id, job);
        cloud.inJob(queueMs, () -> {
            try {
                work.accept(job);
            } catch (Refusal refusal) {
                job.fail(refusal);
            }
        });
        return JsonObject.of("jobid", id);
    }

    private JsonObject annotate(String user, Map<String, String> query) {
        if (query.getOrDefault("annotation", "").length() > PARAMETER_MAX) {
            throw new Refusal(Refusal.PARAMETER, "the annotation is too long");
        }
        JsonObject annotation = JsonObject.of("id", "annotation-" + changes.size(), "username", user)
                .put("entitytype", query.get("entitytype"))
                .put("entityid", query.get("entityid"))
                .put("annotation", query.get("annotation"))
                .put("created", TIME.format(Instant.ofEpochMilli(cloud.world.nowMs())));
        annotations.put(annotation.getString("id"), annotation);
        return annotation;
    }

    private Stream<JsonObject> annotations(Map<String, String> query) {
        return annotations.values().stream()
                .filter(one -> matches(query, "entitytype", one.getString("entitytype")))
                .filter(one -> one.getString("annotation").contains(query.getOrDefault("keyword", "")));
    }

    private Stream<JsonObject> settings(Map<String, String> query) {
        return cloud.settings.entrySet().stream()
                .filter(setting -> setting.getKey().contains(query.getOrDefault("name", "")))
                .map(setting -> JsonObject.of("name", setting.getKey(), "value", setting.getValue()));
    }

    private JsonObject json(Host host, Map<String, String> query) {
        JsonObject json = JsonObject.of("id", host.id, "name", host.name, "ipaddress", host.address)
                .put("zoneid", host.zone)
                .put("clusterid", host.cluster)
                .put("state", host.state)
                .put("resourcestate", host.resourceState)
                .put("hostha", JsonObject.of("haenable", host.hostHa));
        if (wants(query, "capacity")) {
            json.put("memorywithoverprovisioning", String.valueOf(cloud.allocator.totalMiB(host) << 20))
                    .put("cpuwithoverprovisioning", String.valueOf(cloud.allocator.totalMhz(host)))
                    .put("memoryallocated", cloud.allocator.allocatedMiB(host) << 20)
                    .put("hosttags", host.tags)
                    .put("cpuallocatedvalue", cloud.allocator.allocatedMhz(host));
        }
        return withJob(host.state.equals("Up") ? json.put("managementserverid", "id-" + host.server.name()) : json);
    }

    private Stream<JsonObject> servers() {
        return cloud.hosts.values().stream()
                .map(host -> host.server)
                .distinct()
                .map(one -> JsonObject.of("id", "id-" + one.name(), "name", one.name(), "serviceip", one.address()));
    }

    private static boolean wants(Map<String, String> query, String detail) {
        return query.getOrDefault("details", detail).contains(detail);
    }

    private static JsonObject size(Vm vm) {
        return JsonObject.of("memory", vm.memoryMiB, "cpunumber", 1, "cpuspeed", vm.cpuMhz);
    }

    /** A network has its router's id. Each VM has an offering of its own, with its id. */
    private JsonObject json(Vm vm, Map<String, String> query) {
        JsonObject json = JsonObject.of("id", vm.id, "name", vm.name(), "state", vm.state, "zoneid", "zone1");
        Vm router = vm.type == Type.ROUTER ? vm : vm.router;
        if (router != null && wants(query, "nics")) {
            json.put("nic", JsonArray.of(JsonObject.of("networkid", router.id)));
        }
        if (vm.twin != null) {
            json.put("isredundantrouter", true).put("guestnetworkid", vm.id);
        }
        if (vm.group != null && wants(query, "affgrp")) {
            json.put("affinitygroup", JsonArray.of(JsonObject.of("id", vm.group)));
        }
        if (vm.type == Type.USER) {
            json.put("haenable", vm.isHa).put("pooltype", vm.pool);
            json.mergeIn(wants(query, "servoff") ? size(vm) : new JsonObject());
        }
        json.put("serviceofferingid", vm.id);
        if (vm.type == Type.PROXY) {
            json.put("systemvmtype", "consoleproxy");
        }
        if (vm.host != null) {
            json.put("hostid", vm.host.id);
        }
        return withJob(vm.project == null ? json : json.put("projectid", vm.project));
    }

    private JsonObject withJob(JsonObject json) {
        jobs.forEach((id, job) -> {
            if (job.status == 0 && job.resource.equals(json.getString("id"))) {
                json.put("jobid", id).put("jobstatus", 0);
            }
        });
        return json;
    }

    private Stream<JsonObject> vms(Type type, Map<String, String> query) {
        Stream<Vm> visible = query.containsKey("id")
                ? Stream.of(find(cloud.vms, query, "id"))
                : cloud.vms.values().stream().filter(vm -> type == Type.PROXY || isVisible(vm.project, query));
        return visible.filter(vm -> vm.type == type && matches(query, "state", vm.state))
                .filter(vm -> matches(query, "hostid", vm.host == null ? "" : vm.host.id))
                .filter(vm -> matches(query, "networkid", vm.id)
                        || (vm.twin != null && matches(query, "networkid", vm.twin.id)))
                .filter(vm -> query.getOrDefault("ids", vm.id).contains(vm.id))
                .map(vm -> json(vm, query));
    }

    private Stream<JsonObject> events(Map<String, String> query) {
        if (query.containsKey("resourceid")) {
            find("Host".equals(query.get("resourcetype")) ? cloud.hosts : cloud.vms, query, "resourceid");
        }
        List<JsonObject> found = new ArrayList<>();
        int number = cloud.events.size();
        for (TestCloud.Event event : cloud.events) {
            number--;
            Vm vm = cloud.vms.get(event.resource());
            if (isVisible(event.project(), query)
                    && matches(query, "resourceid", event.resource())
                    && matches(query, "resourcetype", vm == null ? "Host" : vm.type.resource)
                    && matches(query, "type", event.type())) {
                found.add(JsonObject.of("id", "event-" + number, "type", event.type(), "username", event.user())
                        .put("description", event.description())
                        .put("created", TIME.format(Instant.ofEpochMilli(event.atMs()))));
            }
        }
        return found.stream();
    }

    /** Other accounts' resources need {@code listall}, and a project's need its id or -1. */
    private static boolean isVisible(@Nullable String project, Map<String, String> query) {
        String asked = query.get("projectid");
        boolean all = "true".equals(query.get("listall"));
        if (asked == null) {
            return project == null && all;
        }
        return asked.equals("-1") ? project != null || all : asked.equals(project);
    }

    private JsonObject page(String item, Stream<JsonObject> matching, Map<String, String> query) {
        if (query.containsKey("page") != query.containsKey("pagesize")) {
            throw new Refusal(Refusal.PARAMETER, "page and pagesize go together");
        }
        int size = Integer.parseInt(query.getOrDefault("pagesize", String.valueOf(pageSize)));
        if (size > pageSize) {
            throw new Refusal(Refusal.PARAMETER, "the page size exceeds " + pageSize);
        }
        List<JsonObject> all = matching.toList();
        List<JsonObject> page = all.stream()
                .skip((Long.parseLong(query.getOrDefault("page", "1")) - 1) * size)
                .limit(size)
                .collect(Collectors.toCollection(ArrayList::new));
        if (item.equals("event")) {
            // The first page has the newest events, but 4.19 gives each page oldest first.
            Collections.reverse(page);
        }
        return page.isEmpty() ? new JsonObject() : JsonObject.of("count", all.size(), item, new JsonArray(page));
    }

    private static boolean matches(Map<String, String> query, String name, String value) {
        return query.getOrDefault(name, value).equals(value);
    }

    private static <T> T find(Map<String, ? extends T> table, Map<String, String> query, String name) {
        T found = table.get(Objects.requireNonNullElse(query.get(name), ""));
        if (found == null) {
            throw new Refusal(Refusal.PARAMETER, "invalid parameter " + name + ": no such entity");
        }
        return found;
    }

    private static Refusal unavailable(String command) {
        return new Refusal(Refusal.UNSUPPORTED, command + " does not exist, or is not available for the account");
    }

    private static JsonObject error(Refusal refusal) {
        return JsonObject.of("errorcode", refusal.code, "errortext", refusal.getMessage());
    }
}
