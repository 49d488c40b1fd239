package io.quorumfence.coordinator.cloudstack;

import io.quorumfence.coordinator.core.cloudstack.CloudCommand;
import io.quorumfence.coordinator.core.cloudstack.CloudHost;
import io.quorumfence.coordinator.core.cloudstack.CloudStackPlanner;
import io.quorumfence.coordinator.core.cloudstack.HostMapping;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The doctor's checks of one cell's CloudStack. They change nothing. Belongs to the gate's event loop. */
public final class CloudStackChecks {
    private static final String API = "cloudstack-api";
    private static final String HOSTS = "cloudstack-hosts";
    private static final String SETTINGS = "cloudstack-settings";
    private static final String STATE = "cloudstack-state";
    private static final List<String> COMMANDS = Stream.concat(
                    Stream.of(
                            "listHosts", "listAnnotations", "listEvents", "listVirtualMachines", "queryAsyncJobResult"),
                    Arrays.stream(CloudCommand.Api.values()).map(CloudCommand.Api::command))
            .toList();

    /** The command line waits for 15 s. */
    private static final long LIMIT_SECONDS = 12;

    private final CellId cell;
    private final GateLoop gate;
    private final CloudStackPlanner planner;
    private final BiPredicate<HostId, String> isNamed;
    private final ManagementApi api;
    private @Nullable Future<List<Finding>> running;

    /** One result, in the doctor's form. The level is OK, NOTE, WARN or FAIL. */
    public record Finding(String level, String check, String text, String remedy) {}

    CloudStackChecks(
            CellId cell,
            GateLoop gate,
            CloudStackPlanner planner,
            BiPredicate<HostId, String> isNamed,
            ManagementApi api) {
        this.cell = cell;
        this.gate = gate;
        this.planner = planner;
        this.isNamed = isNamed;
        this.api = api;
    }

    /** Never fails. Callers at the same time share one run, which spares the management server. */
    public Future<List<Finding>> run() {
        if (running == null || running.isComplete()) {
            Future<List<Finding>> checks = api.request("listCapabilities", Map.of())
                    .compose(answer -> joined(List.of(
                            release(answer.getJsonObject("capability").getString("cloudstackversion", "")),
                            joined(COMMANDS.stream().map(this::permission).toList()),
                            hosts(),
                            advice(
                                    "restart.retry.interval",
                                    seconds -> Long.parseLong(seconds.strip()) > 60,
                                    "CloudStack repeats a failed restart only after %s s",
                                    "60"),
                            advice(
                                    "ha.vm.restart.hostup",
                                    "false"::equalsIgnoreCase,
                                    "the VMs of a host that is back before the declaration stay down",
                                    "true"))))
                    .timeout(LIMIT_SECONDS, TimeUnit.SECONDS)
                    .otherwise(cause -> one(
                            "FAIL",
                            API,
                            "CloudStack does not take our requests: " + cause.getMessage(),
                            "check urls, ca, both key files and this machine's clock, then restart the coordinator"));
            running = checks.map(
                    found -> Stream.concat(found.stream(), state().stream()).toList());
        }
        return running;
    }

    private static Future<List<Finding>> release(String version) {
        boolean isTooOld = version.matches("4\\.(\\d|1[0-6])\\..*");
        List<Finding> found = new ArrayList<>(
                isTooOld
                        ? one(
                                "FAIL",
                                API,
                                "CloudStack " + version + " cannot list a VM's events",
                                "upgrade to 4.17 or later")
                        : one("OK", API, "CloudStack " + version + " accepts the keys", ""));
        if (version.startsWith("4.22.1.0")) {
            found.addAll(one(
                    "WARN",
                    API,
                    "4.22.1.0 never finds a powered-off host Down, so VMs restart only while a coordinator runs",
                    "upgrade CloudStack"));
        }
        return Future.succeededFuture(found);
    }

    private Future<List<Finding>> permission(String command) {
        return api.list("listApis", "api", Map.of("name", command))
                .recover(cause -> cause instanceof ManagementApi.Refused
                        ? Future.succeededFuture(List.of())
                        : Future.failedFuture(cause))
                .map(found -> found.isEmpty()
                        ? one(
                                "FAIL",
                                API,
                                "the user may not call " + command,
                                "allow it and listApis in the user's role")
                        : List.of());
    }

    private Future<List<Finding>> hosts() {
        return new CloudStackCalls(api)
                .listHosts()
                .compose(listed -> {
                    Set<HostId> hosts =
                            gate.state().cell(cell).orElseThrow().agents().keySet();
                    List<CloudHost> plain = listed.stream()
                            .map(host -> CloudStackCalls.host(host, List.of(), List.of(), 0))
                            .toList();
                    HostMapping mapping = new HostMapping(hosts, isNamed, plain);
                    List<JsonObject> paired = hosts.stream()
                            .flatMap(host -> mapping.of(host).stream())
                            .map(cloud -> listed.get(plain.indexOf(cloud)))
                            .toList();
                    return joined(List.of(Future.succeededFuture(pairs(hosts, mapping)), haSettings(paired)));
                })
                .otherwise(cause -> one("FAIL", HOSTS, "not checked: " + cause.getMessage(), "check the user's role"));
    }

    private static List<Finding> pairs(Set<HostId> hosts, HostMapping mapping) {
        List<Finding> found = new ArrayList<>();
        for (HostId host : hosts) {
            found.addAll(mapping.of(host)
                    .map(cloud -> one(
                            "OK",
                            HOSTS,
                            "%s is %s (%s): %s, %s"
                                    .formatted(
                                            host, cloud.name(), cloud.address(), cloud.state(), cloud.resourceState()),
                            ""))
                    .orElse(one("FAIL", HOSTS, mapping.problem(host), "correct its aliases in coordinator.yaml")));
        }
        for (CloudHost outsider : mapping.outsiders()) {
            found.addAll(one(
                    "FAIL",
                    HOSTS,
                    outsider.name() + " (" + outsider.address() + ") is in the cluster but not in the cell",
                    "add it to the cell, or disable it in CloudStack"));
        }
        return found;
    }

    private Future<List<Finding>> haSettings(List<JsonObject> hosts) {
        Stream<Future<List<Finding>>> hostHa = hosts.stream()
                .filter(host -> host.getJsonObject("hostha", new JsonObject()).getBoolean("haenable", false))
                .map(host -> Future.succeededFuture(one(
                        "WARN",
                        SETTINGS,
                        "Host HA may reset " + host.getString("name") + " on its own judgement",
                        "call disableHAForHost")));
        Stream<Future<List<Finding>>> vmHa = hosts.stream()
                .map(host -> host.getString("zoneid"))
                .distinct()
                .map(zone -> setting(Map.of("name", "vm.ha.enabled", "zoneid", zone))
                        .map(value -> value.filter("false"::equalsIgnoreCase).isPresent()
                                ? one("FAIL", SETTINGS, "vm.ha.enabled is false in zone " + zone, "set it to true")
                                : one("OK", SETTINGS, "VM HA is on in zone " + zone, "")));
        return joined(Stream.concat(hostHa, vmHa).toList());
    }

    private Future<List<Finding>> advice(String name, Predicate<String> isBad, String effect, String better) {
        return setting(Map.of("name", name))
                .map(value -> value.filter(isBad)
                        .map(bad -> one("WARN", SETTINGS, effect.formatted(bad), "set " + name + " to " + better))
                        .orElse(List.of()))
                .otherwise(cause -> one(
                        "WARN", SETTINGS, name + " is not checked: " + cause.getMessage(), "allow listConfigurations"));
    }

    /** Empty in a release without the setting. CloudStack matches a part of the name. */
    private Future<Optional<String>> setting(Map<String, String> query) {
        return api.list("listConfigurations", "configuration", query)
                .map(found -> found.stream()
                        .filter(entry -> entry.getString("name", "").equals(query.get("name")))
                        .findFirst()
                        .map(entry -> entry.getString("value")));
    }

    private List<Finding> state() {
        if (planner.isDryRun(gate.state(), gate.nowNs())) {
            return one("NOTE", STATE, "dry run: calls are only recorded", "end shadow mode, and remove dryRun");
        }
        return planner.obstacle(gate.state(), gate.nowNs())
                .map(why -> one("WARN", STATE, "no call is made while " + why, "see qf status and qf hook status"))
                .orElse(one("OK", STATE, "CloudStack is told of every proof", ""));
    }

    private static List<Finding> one(String level, String check, String text, String remedy) {
        return List.of(new Finding(level, check, text, remedy));
    }

    private static Future<List<Finding>> joined(List<Future<List<Finding>>> parts) {
        return Future.all(parts)
                .map(all ->
                        parts.stream().flatMap(part -> part.result().stream()).toList());
    }
}
