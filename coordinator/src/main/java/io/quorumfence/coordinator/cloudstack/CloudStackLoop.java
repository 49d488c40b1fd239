package io.quorumfence.coordinator.cloudstack;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;

import io.quorumfence.coordinator.core.GateState;
import io.quorumfence.coordinator.core.cloudstack.CloudCommand;
import io.quorumfence.coordinator.core.cloudstack.CloudCommand.Api;
import io.quorumfence.coordinator.core.cloudstack.CloudCommand.Call;
import io.quorumfence.coordinator.core.cloudstack.CloudStackPlanner;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Carries out one planner's commands and decides nothing. It has no timer of its own, so the simulator runs it too. */
public final class CloudStackLoop {
    public static final long TICK_MS = 250;

    private static final long RULES_KEPT_NS = MINUTES.toNanos(1);
    private static final int FAILING_MAX = 2_000;

    private final CloudStackPlanner planner;
    private final CloudStackCalls calls;
    private final Surroundings around;
    /** The last outcome of each call about a VM that keeps failing. */
    private final Map<Call, String> failing = new HashMap<>();

    private String trouble = "";
    private long rulesDueNs = Long.MIN_VALUE;

    /** The coordinator around the loop. No method blocks. */
    public interface Surroundings {
        GateState gate();

        long nowNs();

        /** The agent's {@code /v1/hook}; empty if it does not answer in time. Never fails. */
        Future<Optional<JsonObject>> hookPage(HostId host);

        /** Writes a line into the history and the log. */
        void record(HostId host, @Nullable VmId vm, String text);

        /** Reading CloudStack has begun to fail for this reason, or works again if the reason is empty. */
        void troubled(String reason);
    }

    public CloudStackLoop(CloudStackPlanner planner, ManagementLink link, Surroundings around) {
        this.planner = planner;
        this.around = around;
        calls = new CloudStackCalls(new ManagementApi(link));
    }

    public void tick() {
        if (around.nowNs() >= rulesDueNs) {
            rulesDueNs = around.nowNs() + RULES_KEPT_NS;
            calls.rules().forget();
        }
        planner.tick(around.gate(), around.nowNs()).forEach(this::carryOut);
    }

    private void carryOut(CloudCommand command) {
        if (command instanceof CloudCommand.ReadHosts) {
            readHosts();
        } else if (command instanceof CloudCommand.ReadVm read) {
            readVm(read.vm());
        } else if (command instanceof Call call) {
            send(call);
        } else if (command instanceof CloudCommand.Note note) {
            around.record(note.host(), note.vm(), note.text());
        }
    }

    private void readHosts() {
        calls.hosts(planner.gone(around.gate(), around.nowNs()))
                .compose(hosts -> readHooks().map(hosts))
                .onComplete(read -> {
                    String before = trouble;
                    trouble = read.failed() ? String.valueOf(read.cause().getMessage()) : "";
                    if (before.isEmpty() != trouble.isEmpty()) {
                        around.troubled(trouble);
                    }
                    planner.hostsRead(read.result(), around.gate(), around.nowNs())
                            .forEach(this::carryOut);
                });
    }

    private void readVm(VmId vm) {
        calls.vm(vm, read -> planner.needsStarts(vm, read))
                .compose(found -> readHooks().map(found))
                .onComplete(read -> {
                    List<CloudCommand> commands = read.failed()
                            ? planner.vmUnread(vm, String.valueOf(read.cause().getMessage()), around.nowNs())
                            : planner.vmRead(vm, read.result().orElse(null), around.gate(), around.nowNs());
                    commands.forEach(this::carryOut);
                });
    }

    private Future<?> readHooks() {
        long askedNs = around.nowNs();
        Set<HostId> enforcing = new HashSet<>();
        return Future.join(planner.answering(around.gate(), askedNs).stream()
                        .map(host -> around.hookPage(host)
                                .map(page ->
                                        page.isPresent() && take(host, page.get(), askedNs) && enforcing.add(host)))
                        .toList())
                .andThen(all -> planner.hooksRead(enforcing));
    }

    /** Whether the hook enforces. */
    private boolean take(HostId host, JsonObject page, long askedNs) {
        for (JsonObject refusal : ManagementApi.items(page, "refusals")) {
            long atNs = askedNs - MILLISECONDS.toNanos(refusal.getLong("agoMs"));
            planner.hookRefused(host, VmId.of(refusal.getString("vm")), atNs);
        }
        return page.getBoolean("enforces", false);
    }

    /**
     * The first line is there even if the coordinator dies during the call. Retries for VMs and their marks would flood
     * the history, so it gets only their new outcomes.
     */
    private void send(Call call) {
        String command = call.api().command();
        if (!call.isVmMark() && !failing.containsKey(call)) {
            around.record(call.host(), call.vm(), "calling " + command + ": " + call.why());
        }
        calls.send(call).onComplete(result -> {
            String outcome = result.succeeded()
                    ? " succeeded"
                    : (result.cause() instanceof ManagementApi.Refused ? " failed: " : " has no known result: ")
                            + result.cause().getMessage();
            if (failing.size() > FAILING_MAX) {
                failing.clear();
            }
            String before = result.failed() && call.vm() != null ? failing.put(call, outcome) : failing.remove(call);
            if (!outcome.equals(before) && (!call.isVmMark() || (result.failed() && call.api() == Api.MARK))) {
                around.record(call.host(), call.vm(), command + outcome);
            }
            planner.callEnded(
                    call, result.failed() ? String.valueOf(result.cause().getMessage()) : "", around.nowNs());
        });
    }
}
