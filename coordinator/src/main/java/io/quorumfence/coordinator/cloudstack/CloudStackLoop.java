package io.quorumfence.coordinator.cloudstack;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;

import io.quorumfence.cause.Causes;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Api;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Call;
import io.quorumfence.coordinator.cloudstack.core.CloudStackPlanner;
import io.quorumfence.coordinator.cloudstack.core.CloudVm;
import io.quorumfence.coordinator.cloudstack.core.VmKind;
import io.quorumfence.coordinator.gate.core.GateState;
import io.quorumfence.model.HostId;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.VmId;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Carries out one planner's commands and decides nothing. It has no timer of its own, so the simulator runs it too. */
public final class CloudStackLoop {
    public static final long TICK_MS = 250;

    private static final long RULES_KEPT_NS = MINUTES.toNanos(1);
    private static final int FAILING_MAX = 2_000;

    private final CloudStackPlanner planner;
    private final CloudStackCalls calls;
    private final CapacityReader capacity;
    private final VmJobs jobs;
    private final CommentQueue comments;
    private final Surroundings around;
    /** The last outcome of each call about a VM that keeps failing. */
    private final Map<Call, String> failing = new HashMap<>();

    private final RecurringJob planning = new RecurringJob("plan its calls to CloudStack");
    private final RecurringJob reading = new RecurringJob("read CloudStack's hosts");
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
        capacity = new CapacityReader(calls);
        jobs = new VmJobs(calls.api(), around::nowNs);
        comments = new CommentQueue(calls);
    }

    /** What {@link RecurringJob#overdue} says of the loop's jobs. A failing planner also stops the readings. */
    public Optional<String> overdue() {
        return planning.overdue(around.nowNs()).or(() -> reading.overdue(around.nowNs()));
    }

    public void tick() {
        reading.due(around.nowNs());
        planning.run(this::plan, around.nowNs());
    }

    private void plan() {
        if (around.nowNs() >= rulesDueNs) {
            rulesDueNs = around.nowNs() + RULES_KEPT_NS;
            calls.rules().forget();
        }
        List<VmId> ofUsers = new ArrayList<>();
        for (CloudCommand command : planner.tick(around.gate(), around.nowNs())) {
            if (command instanceof CloudCommand.ReadVm read
                    && planner.kind(read.vm()).equals(Optional.of(VmKind.USER))) {
                ofUsers.add(read.vm());
            } else {
                carryOut(command);
            }
        }
        readUserVms(ofUsers);
    }

    private void carryOut(CloudCommand command) {
        if (command instanceof CloudCommand.ReadHosts) {
            readHosts();
        } else if (command instanceof CloudCommand.ReadPools asked) {
            calls.listHosts()
                    .compose(hosts -> new PoolReader(calls.api()).read(hosts, asked.clusters()))
                    .onComplete(read -> planner.poolsRead(read.result(), around.nowNs()));
        } else if (command instanceof CloudCommand.ReadVm read) {
            readVm(read.vm());
        } else if (command instanceof CloudCommand.ReadSnapshot read) {
            readSnapshot(read);
        } else if (command instanceof Call call) {
            send(call, call.api().isStop() ? call.stopJob() : "", false);
        } else if (command instanceof CloudCommand.NumberedStart start) {
            send(start.call(), start.job(), start.awaitsRival());
        } else if (command instanceof CloudCommand.Note note) {
            around.record(note.host(), note.vm(), note.text());
        }
    }

    private void readHosts() {
        calls.hosts(planner.gone(around.gate(), around.nowNs()))
                .compose(hosts -> readHooks().map(hosts))
                .onComplete(read -> {
                    if (reading.error().isPresent() != read.failed()) {
                        around.troubled(read.failed() ? Causes.of(read.cause()) : "");
                    }
                    Runnable take = () -> planner.hostsRead(read.result(), around.gate(), around.nowNs())
                            .forEach(this::carryOut);
                    if (read.failed()) {
                        reading.failed(Causes.of(read.cause()), around.nowNs());
                        take.run();
                    } else {
                        reading.run(take, around.nowNs());
                    }
                });
    }

    private void readSnapshot(CloudCommand.ReadSnapshot asked) {
        capacity.snapshot(asked).compose(found -> readHooks().map(found)).onComplete(read -> {
            if (read.failed()) {
                planner.snapshotUnread(String.valueOf(read.cause().getMessage()), around.nowNs());
            } else {
                planner.snapshotRead(read.result(), around.gate(), around.nowNs())
                        .forEach(this::carryOut);
            }
        });
    }

    private void readVm(VmId vm) {
        Predicate<CloudVm> needsStarts = read -> planner.needsStarts(vm, read);
        handOver(
                vm,
                planner.kind(vm)
                        .map(kind -> calls.vm(kind, vm, needsStarts))
                        .orElseGet(() -> calls.vm(vm, needsStarts)));
    }

    private void readUserVms(List<VmId> vms) {
        Future<Map<VmId, JsonObject>> entries = calls.entries(VmKind.USER, vms);
        for (VmId vm : vms) {
            handOver(vm, entries.compose(found -> {
                JsonObject entry = found.get(vm);
                return entry == null
                        ? calls.vm(vm, read -> planner.needsStarts(vm, read))
                        : calls.vm(VmKind.USER, entry, read -> planner.needsStarts(vm, read))
                                .map(Optional::of);
            }));
        }
    }

    private void handOver(VmId vm, Future<Optional<CloudVm>> answer) {
        answer.compose(found -> readHooks().map(found)).onComplete(read -> {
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
    private void send(Call call, String job, boolean awaitsRival) {
        if (!call.isVmMark() && !failing.containsKey(call)) {
            around.record(call.host(), call.vm(), "calling " + call.api().command() + ": " + call.why());
        }
        if (call.vm() == null || call.isVmMark()) {
            (call.isVmMark() ? comments.send(call) : calls.send(call)).onComplete(result -> ended(call, result));
        } else {
            calls.submit(call, job).onComplete(answer -> {
                Future<?> rival =
                        awaitsRival && isTaken(job, answer) ? calls.api().awaitQueued(job) : Future.succeededFuture();
                rival.onComplete(over -> answered(call, job, answer));
            });
        }
    }

    private static boolean isTaken(String job, AsyncResult<String> answer) {
        return !job.isEmpty() && answer.cause() instanceof ManagementApi.Refused no && no.isDuplicate();
    }

    private void answered(Call call, String job, AsyncResult<String> answer) {
        VmId vm = Objects.requireNonNull(call.vm());
        boolean isTaken = isTaken(job, answer);
        if (answer.failed() && !isTaken) {
            ended(call, answer);
            return;
        }
        if (isTaken && !failing.containsKey(call)) {
            String what = call.api().isStop() ? " was already requested" : " is put off behind another request's start";
            around.record(call.host(), vm, call.api().command() + what);
        }
        if (!call.api().isStop()) {
            planner.startAnswered(vm, isTaken, around.gate(), around.nowNs()).forEach(this::carryOut);
        }
        // Whoever has requested a stop, it is the same job.
        if (call.api().isStop() || !isTaken) {
            jobs.await(vm, call.api(), isTaken ? job : answer.result()).onComplete(result -> ended(call, result));
        }
    }

    private void ended(Call call, AsyncResult<?> result) {
        String outcome = result.succeeded()
                ? " succeeded"
                : (result.cause() instanceof ManagementApi.Refused ? " failed: " : " has no known result: ")
                        + result.cause().getMessage();
        if (failing.size() > FAILING_MAX) {
            failing.clear();
        }
        String before = result.failed() && call.vm() != null ? failing.put(call, outcome) : failing.remove(call);
        if (!outcome.equals(before) && (!call.isVmMark() || (result.failed() && call.api() == Api.MARK))) {
            around.record(call.host(), call.vm(), call.api().command() + outcome);
        }
        if (call.api().isStop() && result.cause() instanceof ManagementApi.Refused no && no.isOfJob) {
            planner.stopJobFailed(Objects.requireNonNull(call.vm()));
        }
        planner.callEnded(call, result.failed() ? String.valueOf(result.cause().getMessage()) : "", around.nowNs());
    }
}
