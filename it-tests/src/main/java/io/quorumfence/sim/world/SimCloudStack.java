package io.quorumfence.sim.world;

import io.quorumfence.config.HookMode;
import io.quorumfence.coordinator.cloudstack.CloudStackLoop;
import io.quorumfence.coordinator.cloudstack.ManagementLink;
import io.quorumfence.coordinator.cloudstack.core.CloudStackPlanner;
import io.quorumfence.coordinator.cloudstack.core.CloudStatus;
import io.quorumfence.coordinator.gate.core.GateState;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.sim.cloudstack.TestCloud;
import io.quorumfence.sim.cloudstack.TestCloudApi;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A simulated cell under the CloudStack test server, with coordinators that run the production loop and planner. */
public final class SimCloudStack implements TestCloud.World {
    /** The coordinators' user in CloudStack. */
    public static final String USER = "quorumfence";

    private static final long AGENT_RETRY_MS = 10_000;
    private static final long START_LIMIT_MS = 20_000;
    private static final long HOOK_PAGE_MS = 1_000;

    public final TestCloud cloud = new TestCloud(this);
    public final TestCloudApi api = new TestCloudApi(cloud);
    public final Map<HostId, TestCloud.Host> hosts = new LinkedHashMap<>();
    /** The history of all coordinators. */
    public final List<String> history = new ArrayList<>();

    public boolean isDown;
    /** What a storage's server answers; null if it is silent. */
    public @Nullable JsonArray storageNodes;
    /** Whether the cloudstack-agent of each running host tries to connect. */
    public boolean connectsAgents = true;
    /** How long an answer takes. It shows the state at the time of the request. */
    public long answerMs = 20;
    /** Above 0, the server takes one request at a time and needs this long for each. */
    public long serviceMs;
    /** What each VM that a request names adds to {@link #answerMs}. */
    public long perVmMs;
    /** The requests with these details lose their connection. */
    public String brokenDetails = "";
    /** The commands of all coordinators' requests. */
    public final List<String> requests = new ArrayList<>();
    /** Those that expired while they waited for the server. */
    public final List<String> expired = new ArrayList<>();
    /** Told of each command of a coordinator just before the server takes it. */
    public Consumer<String> beforeCommand = command -> {};

    /** The same for the reading of a single VM. */
    public Runnable beforeVmReading = () -> {};

    /** Above 0, the sender loses its connection, and the request reaches the server this much later. */
    public ToLongFunction<String> transitMs = command -> 0;
    /** What the newest coordinator shows of the VMs. */
    public Supplier<List<CloudStatus>> statuses = List::of;

    /** What it says of its jobs. */
    public Supplier<Optional<String>> overdue = Optional::empty;

    private record Refusal(SimHost host, int process, VmId vm, long atMs) {}

    private final SimCell cell;
    private final List<Refusal> refusals = new ArrayList<>();

    private long busyUntilMs;

    public SimCloudStack(SimCell cell) {
        this.cell = cell;
        cell.hosts().forEach(host -> hosts.put(host.id, cloud.addHost(host.id.value(), "192.0.2." + host.index)));
        connectAgents();
    }

    private void connectAgents() {
        hosts.forEach((id, host) -> {
            if (connectsAgents && cell.host(id).powered) {
                cloud.agentConnects(host);
            }
        });
        after(AGENT_RETRY_MS, this::connectAgents);
    }

    /** Returns the way to kill it. */
    public Runnable startCoordinator(boolean dryRun) {
        CoordinatorProcess process = new CoordinatorProcess();
        CloudStackPlanner planner = new CloudStackPlanner(
                cell.host(0).config.cell(), dryRun, (host, name) -> host.value().equals(name));
        statuses = () -> planner.statuses(process.gate(), process.nowNs());
        CloudStackLoop loop = new CloudStackLoop(planner, process, process);
        overdue = loop::overdue;
        process.tick(loop);
        return () -> {
            process.isAlive = false;
            process.gate.stop();
        };
    }

    @Override
    public long nowMs() {
        return cell.time.nowNs() / SimCell.MILLI;
    }

    @Override
    public void after(long ms, Runnable action) {
        cell.time.after(ms * SimCell.MILLI, action);
    }

    @Override
    public void start(String vm, String host, Consumer<Boolean> runs) {
        Promise<Boolean> result = Promise.promise();
        result.future().onSuccess(runs::accept);
        after(START_LIMIT_MS, () -> result.tryComplete(false));
        cell.hosts().stream()
                .filter(on -> on.id.value().equals(host) && on.powered)
                .forEach(on -> on.vms.start(VmId.of(vm), 20 * SimCell.MILLI, 100 * SimCell.MILLI, how -> {
                    if (how == SimVms.Start.REFUSED) {
                        refused(on, VmId.of(vm), 0);
                    }
                    // After libvirt has cleaned up.
                    after(50, () -> result.tryComplete(how == SimVms.Start.RUNS));
                }));
    }

    @Override
    public void stop(String vm, String host) {
        cell.host(new HostId(host)).vms.stop(VmId.of(vm));
    }

    /** The host's running agent remembers a refusal. */
    public void refused(SimHost host, VmId vm, long agoMs) {
        refusals.add(new Refusal(host, host.agent.process(), vm, nowMs() - agoMs));
    }

    private JsonObject hookPage(SimHost host) {
        JsonArray refused = new JsonArray();
        refusals.stream()
                .filter(one -> one.host() == host && one.process() == host.agent.process())
                .forEach(one -> refused.add(JsonObject.of("vm", one.vm().toString(), "agoMs", nowMs() - one.atMs())));
        return JsonObject.of("enforces", host.config.hook().mode() == HookMode.ENFORCE, "refusals", refused);
    }

    private final class CoordinatorProcess implements CloudStackLoop.Surroundings, ManagementLink {
        private final SimCoordinator gate = new SimCoordinator(cell, SimGate.LONG_TTL_MS, 0);
        private boolean isAlive = true;

        private CoordinatorProcess() {
            gate.serve(() -> {});
        }

        private void tick(CloudStackLoop loop) {
            pause(CloudStackLoop.TICK_MS).onSuccess(now -> {
                loop.tick();
                tick(loop);
            });
        }

        @Override
        public Future<?> pause(long ms) {
            Promise<Void> over = Promise.promise();
            after(ms, () -> {
                if (isAlive) {
                    over.complete();
                }
            });
            return over.future();
        }

        @Override
        public Future<JsonObject> send(String command, Map<String, String> parameters) {
            requests.add(command);
            if (serviceMs == 0) {
                return serve(command, parameters);
            }
            busyUntilMs = Math.max(busyUntilMs, nowMs()) + serviceMs;
            long waitMs = busyUntilMs - nowMs();
            if (waitMs > 1_000 * ManagementLink.validSeconds(parameters)) {
                expired.add(command);
                return pause(waitMs).map(JsonObject.of("response", JsonObject.of("errorcode", 401)));
            }
            return pause(waitMs).compose(now -> serve(command, parameters));
        }

        @Override
        public Future<Optional<JsonArray>> probe(URI server) {
            JsonArray nodes = storageNodes;
            return nodes == null
                    ? pause(5_000).compose(now -> Future.failedFuture("timeout"))
                    : pause(5).map(Optional.of(nodes));
        }

        private Future<JsonObject> serve(String command, Map<String, String> parameters) {
            beforeCommand.accept(command);
            if (command.equals("listVirtualMachines") && parameters.containsKey("id")) {
                beforeVmReading.run();
            }
            if (isDown || brokenDetails.equals(parameters.get("details"))) {
                return pause(1).compose(now -> Future.failedFuture("connection refused"));
            }
            long delayMs = transitMs.applyAsLong(command);
            if (delayMs > 0) {
                if (delayMs <= 1_000 * ManagementLink.validSeconds(parameters)) {
                    after(delayMs, () -> api.handle(USER, command, parameters));
                }
                return pause(answerMs).compose(now -> Future.failedFuture("connection reset"));
            }
            JsonObject answer =
                    new JsonObject(api.handle(USER, command, parameters).encode());
            long named = parameters.getOrDefault("ids", "").split(",", -1).length;
            return pause(answerMs + (named > 1 ? named * perVmMs : 0) + cell.pick(20))
                    .map(answer);
        }

        @Override
        public Future<Optional<JsonObject>> hookPage(HostId id) {
            SimHost host = cell.host(id);
            return host.agent.isResponsive() && cell.faults.isLinkWell(host.index, cell.faults.gates())
                    ? pause(2).map(Optional.of(SimCloudStack.this.hookPage(host)))
                    : pause(HOOK_PAGE_MS).map(Optional.empty());
        }

        @Override
        public GateState gate() {
            return gate.state();
        }

        @Override
        public long nowNs() {
            return gate.nowNs();
        }

        @Override
        public void record(HostId host, @Nullable VmId vm, String text) {
            history.add(host + " " + text);
            cell.trace.note(cell.time.nowNs(), "cloudstack: " + host + " " + text);
        }

        @Override
        public void troubled(String reason) {
            cell.trace.note(cell.time.nowNs(), "cloudstack: trouble: " + reason);
        }
    }
}
