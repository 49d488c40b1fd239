package io.quorumfence.coordinator.cloudstack;

import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Api;
import io.quorumfence.coordinator.cloudstack.core.CloudForecast.Restart;
import io.quorumfence.coordinator.cloudstack.core.CloudHost;
import io.quorumfence.coordinator.cloudstack.core.CloudHost.Guests;
import io.quorumfence.coordinator.cloudstack.core.CloudStackPlanner;
import io.quorumfence.coordinator.cloudstack.core.CloudStatus;
import io.quorumfence.coordinator.cloudstack.core.HostMapping;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.CloudStackReport.CheckResult;
import io.quorumfence.coordinator.recovery.core.JobWatch;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The doctor's checks of one cell's CloudStack. They change nothing. Belongs to the gate's event loop. */
public final class CloudStackChecks {
    private static final String API = "cloudstack-api";
    private static final String HOSTS = "cloudstack-hosts";
    private static final String SETTINGS = "cloudstack-settings";
    private static final String STATE = "cloudstack-state";
    private static final String VMS = "cloudstack-vms";
    private static final String CAPACITY = "cloudstack-capacity";
    private static final String STORAGE = "cloudstack-storage";
    private static final String FORCED_STOPS = "allow.user.force.stop.vm";
    /** What follows if the role lacks a command that neither stops nor starts anything. */
    private static final Map<String, String> WITHOUT = new TreeMap<>(Map.of(
            "listRouters", ", so routers are freed last, and a VM can wait 120 s for one that boots",
            "listServiceOfferings",
                    ", so each router and system VM is placed alone, and the forecast ignores host tags",
            "listStoragePools",
                    ", so NFS and LINSTOR are not checked, and a full host in another cluster slows starts down",
            "listAffinityGroups", ", so the forecast ignores affinity groups",
            "listAccounts", ", so only the global value of " + FORCED_STOPS + " is checked"));

    private static final List<String> REQUIRED = List.of(
            "listHosts",
            "listAnnotations",
            "listEvents",
            "listVirtualMachines",
            "queryAsyncJobResult",
            Api.MARK.command(),
            Api.UNMARK.command(),
            Api.DISCONNECT.command(),
            Api.DECLARE.command(),
            Api.CANCEL.command(),
            Api.START.command());
    private static final List<String> COMMANDS = Stream.of(
                    REQUIRED.stream(),
                    Stream.of("listRouters", "listSystemVms", "listConfigurations"),
                    Arrays.stream(Api.values()).map(Api::command),
                    WITHOUT.keySet().stream())
            .flatMap(Function.identity())
            .distinct()
            .toList();

    /** CloudStack's defaults give 40 minutes. */
    private static final long RETRY_SPAN_MIN_SECONDS = 1_800;

    /** The command line waits for 15 s. */
    private static final long LIMIT_SECONDS = 12;

    private final CellId cell;
    private final GateLoop gate;
    private final CloudStackPlanner planner;
    private final BiPredicate<HostId, String> isNamed;
    private final ManagementApi api;
    private final RuleReader rules;
    private final LossForecasts forecasts;
    private final CloudStackLoop loop;
    private @Nullable Future<List<CheckResult>> running;

    CloudStackChecks(
            CellId cell,
            GateLoop gate,
            CloudStackPlanner planner,
            BiPredicate<HostId, String> isNamed,
            ManagementApi api,
            CloudStackLoop loop) {
        this.cell = cell;
        this.loop = loop;
        this.gate = gate;
        this.planner = planner;
        this.isNamed = isNamed;
        this.api = api;
        rules = new RuleReader(api);
        forecasts = new LossForecasts(api, this::cellHosts, isNamed);
    }

    private Set<HostId> cellHosts() {
        return gate.state().cell(cell).orElseThrow().agents().keySet();
    }

    /** Keeps the forecast for {@link #risks} current. */
    void tick() {
        forecasts.tick(
                () -> statuses().stream().anyMatch(vm -> vm.phase() == CloudStatus.Phase.RESTARTING), gate.nowNs());
    }

    /** See {@link CloudStackPlanner#destinations}. */
    List<RecoveryCommand.Accept> destinations() {
        return planner.destinations(forecasts.trusted(), gate.state(), gate.nowNs());
    }

    /** At most one about the jobs, because all depend on the same server. */
    public List<Alert> alerts() {
        AlertCode code = AlertCode.CLOUD_STORAGE;
        return Stream.concat(
                        loop.overdue().or(() -> forecasts.overdue(gate.nowNs())).map(JobWatch::alert).stream(),
                        forecasts.storageFaults().stream()
                                .map(text -> new Alert(code.code(), text, code.remedy(), null, List.of(), List.of())))
                .toList();
    }

    /** The running VMs that CloudStack would not restart, by the last reading. */
    public Risks risks() {
        return forecasts.risks(statuses().stream()
                .filter(CloudStatus::isAwaited)
                .map(CloudStatus::vm)
                .collect(Collectors.toSet()));
    }

    /** Asks CloudStack now what would become of the host's VMs. */
    public Future<List<Restart>> forecast(HostId lost) {
        return forecasts
                .current()
                .compose(all -> all.containsKey(lost)
                        ? Future.succeededFuture(all.get(lost))
                        : Future.failedFuture("CloudStack lists no capacity for " + lost + "; see qf cloudstack"));
    }

    /** Never fails. Callers at the same time share one run, which spares the management server. */
    public Future<List<CheckResult>> run() {
        if (running == null || running.isComplete()) {
            Future<List<CheckResult>> checks = api.request("listCapabilities", Map.of())
                    .compose(answer -> joined(List.of(
                            release(answer.getJsonObject("capability").getString("cloudstackversion", "")),
                            joined(COMMANDS.stream().map(this::permission).toList()),
                            hosts(),
                            retries(),
                            haTag(),
                            forcedStops(answer.getJsonObject("capability").getString("cloudstackversion", "")),
                            capacity(),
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
            running = checks.map(found ->
                    Stream.of(vms(), found, state()).flatMap(List::stream).toList());
        }
        return running;
    }

    private static Future<List<CheckResult>> release(String version) {
        boolean isTooOld = version.matches("4\\.(\\d|1[0-6])\\..*");
        List<CheckResult> found = new ArrayList<>(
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

    private Future<List<CheckResult>> permission(String command) {
        boolean isRequired = REQUIRED.contains(command);
        String effect = isRequired
                ? ""
                : WITHOUT.getOrDefault(command, ", so CloudStack frees the VMs concerned one by one, in 2 s each");
        return rules.mayCall(command)
                .map(may -> may
                        ? List.of()
                        : one(
                                isRequired ? "FAIL" : "WARN",
                                API,
                                "the user may not call " + command + effect,
                                "allow it and listApis in the user's role"));
    }

    /** They matter while no coordinator runs. A shorter interval alone makes CloudStack give up sooner. */
    private Future<List<CheckResult>> retries() {
        Future<Long> interval = number("restart.retry.interval", 600);
        Future<Long> tries = number("max.retries", 5);
        Future<Long> sleep = number("time.to.sleep", 60);
        return Future.all(interval, tries, sleep)
                .map(all -> {
                    long pauseSeconds = Math.max(1, Math.max(interval.result(), sleep.result()));
                    long spanSeconds = Math.max(0, tries.result() - 1) * pauseSeconds;
                    String text = "without a coordinator, CloudStack repeats a failed restart"
                            + " about every %d s and gives up after %d min".formatted(pauseSeconds, spanSeconds / 60);
                    long enough = (RETRY_SPAN_MIN_SECONDS + pauseSeconds - 1) / pauseSeconds + 1;
                    return spanSeconds >= RETRY_SPAN_MIN_SECONDS
                            ? one("OK", SETTINGS, text, "")
                            : one(
                                    "WARN",
                                    SETTINGS,
                                    text,
                                    "set max.retries to " + enough
                                            + " or raise restart.retry.interval, then restart each management server");
                })
                .otherwise(cause -> unreadSetting("retries are", cause));
    }

    /** Before 4.20 the setting did not bind administrators. Without listall, the user's own account is listed. */
    private Future<List<CheckResult>> forcedStops(String version) {
        if (version.matches("4\\.1?\\d\\..*")) {
            return Future.succeededFuture(List.of());
        }
        return api.listIfAllowed("listAccounts", "account", Map.of("details", "min"))
                .compose(own -> rules.setting(
                        own.size() == 1
                                ? Map.of(
                                        "name",
                                        FORCED_STOPS,
                                        "accountid",
                                        own.get(0).getString("id"))
                                : Map.of("name", FORCED_STOPS)))
                .map(value -> value.filter("false"::equalsIgnoreCase).isEmpty()
                        ? List.<CheckResult>of()
                        : one(
                                "WARN",
                                SETTINGS,
                                FORCED_STOPS
                                        + " is false, so CloudStack frees a dead host's VMs one by one, in 2 s each",
                                "set it to true in the settings of the coordinator's account"))
                .otherwise(cause -> unreadSetting(FORCED_STOPS + " is", cause));
    }

    private Future<List<CheckResult>> capacity() {
        return forecasts
                .current()
                .map(all -> Stream.concat(
                                storages(),
                                all.entrySet().stream()
                                        .filter(host -> host.getValue().stream()
                                                .anyMatch(vm -> vm.cloud().isHa()))
                                        .map(host -> capacity(host.getKey(), host.getValue())))
                        .toList())
                .otherwise(cause -> one(
                        "WARN",
                        CAPACITY,
                        "the spare capacity is not checked: " + cause.getMessage(),
                        "check the user's role and the management server's load"));
    }

    private Stream<CheckResult> storages() {
        String look = "look for offline and evicted hosts yourself, with linstor node list";
        return Stream.concat(
                forecasts.storageFaults().stream()
                        .map(text -> new CheckResult("WARN", STORAGE, text, AlertCode.CLOUD_STORAGE.remedy())),
                forecasts.uncheckedStorages().stream().map(text -> new CheckResult("WARN", STORAGE, text, look)));
    }

    private static CheckResult capacity(HostId host, List<Restart> restarts) {
        String vms =
                Phrases.count(restarts.stream().filter(vm -> vm.cloud().isHa()).count(), "HA VM");
        List<String> problems = restarts.stream()
                .map(Restart::problem)
                .filter(why -> !why.isEmpty())
                .toList();
        return problems.isEmpty()
                ? new CheckResult("OK", CAPACITY, "if " + host + " fails, CloudStack has room for its " + vms, "")
                : new CheckResult(
                        "WARN",
                        CAPACITY,
                        "if " + host + " fails, " + problems.size() + " of its " + vms + " would stay down. "
                                + problems.stream().distinct().collect(Collectors.joining(" ")),
                        "add capacity or remove that cause; qf plan --lose " + host + " lists the VMs");
    }

    private Future<List<CheckResult>> haTag() {
        return rules.setting(Map.of("name", "ha.tag"))
                .otherwise(Optional.empty())
                .map(tag -> tag.orElse("").isBlank()
                        ? List.of()
                        : one(
                                "NOTE",
                                SETTINGS,
                                "ha.tag is set, so CloudStack frees a dead host's VMs one by one, in 2 s each",
                                ""));
    }

    private Future<Long> number(String name, long standard) {
        return rules.setting(Map.of("name", name))
                .map(value -> value.map(String::strip).map(Long::parseLong).orElse(standard));
    }

    private Future<List<CheckResult>> servers(Set<HostId> hosts, HostMapping mapping, List<JsonObject> listed) {
        Future<List<JsonObject>> servers = api.list("listManagementServers", "managementserver", Map.of());
        Future<Long> thresholdMs = number("cluster.heartbeat.threshold", 150_000);
        return Future.all(servers, thresholdMs)
                .map(both -> {
                    String delay = servers.result().size() > 1
                            ? "for " + thresholdMs.result() / 1_000 + " s (cluster.heartbeat.threshold)"
                            : "until that server is back";
                    List<CheckResult> found = new ArrayList<>();
                    for (HostId host : hosts) {
                        String id = mapping.of(host).map(CloudHost::id).orElse("");
                        String owner = listed.stream()
                                .filter(one -> id.equals(one.getString("id")))
                                .map(one -> one.getString("managementserverid", ""))
                                .findFirst()
                                .orElse("");
                        servers.result().stream()
                                .filter(server -> Stream.of("name", "serviceip", "ipaddress")
                                        .anyMatch(field -> server.containsKey(field)
                                                && isNamed.test(host, server.getString(field))))
                                .forEach(server -> found.add(serverOn(
                                        host, server.getString("name"), owner.equals(server.getString("id")), delay)));
                    }
                    return found.isEmpty()
                            ? one(
                                    "NOTE",
                                    HOSTS,
                                    "if a host dies together with the management server"
                                            + " that it is connected to, no VM restarts " + delay,
                                    "if a management server runs in a VM, connect that VM's host to another one")
                            : found;
                })
                .otherwise(cause -> one(
                        "NOTE",
                        HOSTS,
                        "the management servers are not checked: " + cause.getMessage(),
                        "allow listManagementServers and listConfigurations"));
    }

    private static CheckResult serverOn(HostId host, String server, boolean isOwner, String delay) {
        String text = "management server " + server + " runs on " + host;
        return new CheckResult(
                isOwner ? "WARN" : "NOTE",
                HOSTS,
                isOwner
                        ? text + ", which is connected to it: if " + host + " dies, no VM restarts " + delay
                        : text + ": if " + host + " dies while connected to it, no VM restarts " + delay,
                "keep the cloudstack-agent of " + host + " connected to a management server on another machine");
    }

    private Future<List<CheckResult>> hosts() {
        return new CloudStackCalls(api)
                .listHosts()
                .compose(listed -> {
                    Set<HostId> hosts = cellHosts();
                    List<CloudHost> plain = listed.stream()
                            .map(host -> CloudStackCalls.host(host, List.of(), List.of(), Guests.NONE))
                            .toList();
                    HostMapping mapping = new HostMapping(hosts, isNamed, plain);
                    List<JsonObject> paired = hosts.stream()
                            .flatMap(host -> mapping.of(host).stream())
                            .map(cloud -> listed.get(plain.indexOf(cloud)))
                            .toList();
                    return joined(List.of(
                            Future.succeededFuture(pairs(hosts, mapping)),
                            haSettings(paired),
                            servers(hosts, mapping, listed)));
                })
                .otherwise(cause -> one("FAIL", HOSTS, "not checked: " + cause.getMessage(), "check the user's role"));
    }

    private static List<CheckResult> pairs(Set<HostId> hosts, HostMapping mapping) {
        List<CheckResult> found = new ArrayList<>();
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

    private Future<List<CheckResult>> haSettings(List<JsonObject> hosts) {
        Stream<Future<List<CheckResult>>> hostHa = hosts.stream()
                .filter(host -> host.getJsonObject("hostha", new JsonObject()).getBoolean("haenable", false))
                .map(host -> Future.succeededFuture(one(
                        "WARN",
                        SETTINGS,
                        "Host HA may reset " + host.getString("name") + " on its own judgement",
                        "call disableHAForHost")));
        Stream<Future<List<CheckResult>>> vmHa = hosts.stream()
                .map(host -> host.getString("zoneid"))
                .distinct()
                .map(zone -> rules.setting(Map.of("name", "vm.ha.enabled", "zoneid", zone))
                        .map(value -> value.filter("false"::equalsIgnoreCase).isPresent()
                                ? one("FAIL", SETTINGS, "vm.ha.enabled is false in zone " + zone, "set it to true")
                                : one("OK", SETTINGS, "VM HA is on in zone " + zone, "")));
        return joined(Stream.concat(hostHa, vmHa).toList());
    }

    private Future<List<CheckResult>> advice(String name, Predicate<String> isBad, String effect, String better) {
        return rules.setting(Map.of("name", name))
                .map(value -> value.filter(isBad)
                        .map(bad -> one("WARN", SETTINGS, effect.formatted(bad), "set " + name + " to " + better))
                        .orElse(List.of()))
                .otherwise(cause -> unreadSetting(name + " is", cause));
    }

    /** What has become of the VMs that this coordinator follows. */
    public List<CloudStatus> statuses() {
        return planner.statuses(gate.state(), gate.nowNs());
    }

    /** For each host that still has VMs to come back: how many are back, and why the others are not. */
    private List<CheckResult> vms() {
        List<CheckResult> found = new ArrayList<>();
        statuses().stream()
                .collect(Collectors.groupingBy(CloudStatus::host, TreeMap::new, Collectors.toList()))
                .forEach((host, vms) -> {
                    List<CloudStatus> awaited =
                            vms.stream().filter(CloudStatus::isAwaited).toList();
                    long back = vms.stream()
                            .filter(vm -> vm.phase() == CloudStatus.Phase.RUNNING)
                            .count();
                    if (back + awaited.size() > 0) {
                        found.add(new CheckResult(
                                awaited.isEmpty() ? "OK" : "WARN",
                                VMS,
                                back + " of " + Phrases.count(back + awaited.size(), "VM") + " of " + host
                                        + " came back",
                                ""));
                    }
                    awaited.stream()
                            .collect(Collectors.groupingBy(CloudStatus::reason, TreeMap::new, Collectors.toList()))
                            .values()
                            .forEach(alike -> found.add(notBack(alike)));
                });
        return found;
    }

    private static CheckResult notBack(List<CloudStatus> alike) {
        boolean isDown = alike.stream().anyMatch(vm -> vm.phase() == CloudStatus.Phase.BLOCKED);
        String names = Phrases.some(alike.stream()
                .map(vm -> vm.name().isEmpty() ? vm.vm().toString() : vm.name())
                .toList());
        String state = names + Phrases.agreeing(alike.size(), " is ", " are ") + (isDown ? "down." : "restarting.");
        RecoveryRefusal refusal = alike.get(0).refusal();
        return new CheckResult(
                isDown ? "FAIL" : "WARN",
                VMS,
                Phrases.joined(state, alike.get(0).reason()),
                refusal == null ? "" : refusal.remedy());
    }

    private List<CheckResult> state() {
        if (planner.isDryRun(gate.state(), gate.nowNs())) {
            return one("NOTE", STATE, "dry run: calls are only recorded", "end shadow mode, and remove dryRun");
        }
        return planner.obstacle(gate.state(), gate.nowNs())
                .map(why -> one("WARN", STATE, "no call is made while " + why, "see qf status and qf hook status"))
                .orElse(one("OK", STATE, "CloudStack is told of every proof", ""));
    }

    /** @param subject such as "retries are" */
    private static List<CheckResult> unreadSetting(String subject, Throwable cause) {
        return one("WARN", SETTINGS, subject + " not checked: " + cause.getMessage(), "allow listConfigurations");
    }

    private static List<CheckResult> one(String level, String check, String text, String remedy) {
        return List.of(new CheckResult(level, check, text, remedy));
    }

    private static Future<List<CheckResult>> joined(List<Future<List<CheckResult>>> parts) {
        return Future.all(parts)
                .map(all ->
                        parts.stream().flatMap(part -> part.result().stream()).toList());
    }
}
