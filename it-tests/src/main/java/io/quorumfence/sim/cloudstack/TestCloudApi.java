package io.quorumfence.sim.cloudstack;

import io.quorumfence.sim.cloudstack.TestCloud.Host;
import io.quorumfence.sim.cloudstack.TestCloud.Refusal;
import io.quorumfence.sim.cloudstack.TestCloud.Vm;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The management server's commands behind its authentication: lists, jobs and errors. For one thread. */
public final class TestCloudApi {
    public static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ssZ", Locale.ROOT).withZone(ZoneOffset.ofHours(2));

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
    /** The setting {@code default.page.size}; small, so that every test pages. */
    public int pageSize = 2;
    /** How long a job waits in the queue. */
    public long queueMs = 100;

    public String version = "4.22.0.0";

    private final TestCloud cloud;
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
            case "listApis" ->
                page(
                        "api",
                        Stream.of(JsonObject.of("name", query.get("name")))
                                .filter(api -> !denied.contains(query.get("name"))),
                        query);
            case "listConfigurations" -> page("configuration", settings(query), query);
            case "listHosts" -> page("host", cloud.hosts.values().stream().map(this::json), query);
            case "listAnnotations" -> page("annotation", annotations(query), query);
            case "listVirtualMachines" -> page("virtualmachine", vms(query), query);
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
            case "startVirtualMachine", "stopVirtualMachine" -> onVm(user, command, find(cloud.vms, query, "id"));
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
                cloud.reconnect(host);
            } else {
                cloud.cancelDegraded(host);
            }
            job.status = 1;
        });
    }

    private JsonObject onVm(String user, String command, Vm vm) {
        boolean starts = command.equals("startVirtualMachine");
        cloud.log(starts ? "VM.START" : "VM.STOP", user, command, vm.id, vm.project);
        return submit(vm.id, job -> {
            if (!starts) {
                cloud.stop(vm);
                job.status = 1;
                return;
            }
            cloud.start(vm, runs -> {
                if (runs) {
                    job.status = 1;
                } else {
                    job.fail(new Refusal(Refusal.CAPACITY, "no host could start the VM"));
                }
            });
        });
    }

    private JsonObject submit(String resource, Consumer<Job> work) {
        String id = "job-" + jobs.size();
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

    private JsonObject json(Host host) {
        JsonObject json = JsonObject.of("id", host.id, "name", host.name, "ipaddress", host.address)
                .put("zoneid", "zone1")
                .put("clusterid", host.cluster)
                .put("state", host.state)
                .put("resourcestate", host.resourceState)
                .put("hostha", JsonObject.of("haenable", host.hostHa));
        jobs.forEach((id, job) -> {
            if (job.status == 0 && job.resource.equals(host.id)) {
                json.put("jobid", id).put("jobstatus", 0);
            }
        });
        return json;
    }

    private Stream<JsonObject> vms(Map<String, String> query) {
        Stream<Vm> visible = query.containsKey("id")
                ? Stream.of(find(cloud.vms, query, "id"))
                : cloud.vms.values().stream().filter(vm -> isVisible(vm.project, query));
        return visible.filter(vm -> matches(query, "state", vm.state))
                .filter(vm -> matches(query, "hostid", vm.host == null ? "" : vm.host.id))
                .map(vm -> JsonObject.of("id", vm.id, "state", vm.state, "haenable", vm.isHa)
                        .mergeIn(vm.project == null ? new JsonObject() : JsonObject.of("projectid", vm.project)));
    }

    private Stream<JsonObject> events(Map<String, String> query) {
        if (query.containsKey("resourceid")) {
            find("Host".equals(query.get("resourcetype")) ? cloud.hosts : cloud.vms, query, "resourceid");
        }
        List<JsonObject> found = new ArrayList<>();
        int number = cloud.events.size();
        for (TestCloud.Event event : cloud.events) {
            number--;
            if (isVisible(event.project(), query)
                    && matches(query, "resourceid", event.resource())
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
                .toList();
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
