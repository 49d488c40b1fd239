package io.quorumfence.coordinator.cloudstack;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Api;
import io.quorumfence.model.VmId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Waits for the jobs that stop and start VMs. One list of users' VMs shows all their pending jobs, so such a job is
 * queried only if it has ended and its VM is not in the wanted state.
 */
final class VmJobs {
    private static final long PAUSE_MS = 1_000;
    /** A list of more VMs than this is costly for the server, and is read half as often. */
    private static final int FEW = 8;

    private static final long LIMIT_NS = MINUTES.toNanos(10);

    private record Job(VmId vm, String id, String wantedState, long sinceNs, Promise<Void> done) {}

    private final ManagementApi api;
    private final LongSupplier nowNs;
    private final List<Job> pending = new ArrayList<>();
    private boolean isPolling;

    VmJobs(ManagementApi api, LongSupplier nowNs) {
        this.api = api;
        this.nowNs = nowNs;
    }

    /** Succeeds when the job has. */
    Future<Void> await(VmId vm, Api command, String id) {
        if (command != Api.STOP && command != Api.START) {
            return api.awaitQueued(id);
        }
        Job job = new Job(vm, id, command.isStop() ? "Stopped" : "Running", nowNs.getAsLong(), Promise.promise());
        pending.add(job);
        pollLater();
        return job.done().future();
    }

    private void pollLater() {
        if (!isPolling && !pending.isEmpty()) {
            isPolling = true;
            api.pause(pending.size() > FEW ? 2 * PAUSE_MS : PAUSE_MS)
                    .compose(now -> poll(List.copyOf(pending)))
                    .onComplete(polled -> {
                        isPolling = false;
                        pending.removeIf(job -> job.done().future().isComplete());
                        pollLater();
                    });
        }
    }

    private Future<?> poll(List<Job> jobs) {
        Map<String, String> filter =
                CloudStackCalls.having(jobs.stream().map(Job::vm).toList());
        return api.list("listVirtualMachines", "virtualmachine", CloudStackCalls.with(filter, "details", "min"))
                .otherwise(List.of())
                .compose(listed ->
                        Future.join(jobs.stream().map(job -> check(job, listed)).toList()));
    }

    private Future<?> check(Job job, List<JsonObject> listed) {
        JsonObject vm = listed.stream()
                .filter(one -> job.vm().toString().equals(one.getString("id")))
                .findFirst()
                .orElse(new JsonObject());
        boolean isPending = job.id().equals(vm.getString("jobid"));
        Future<Boolean> succeeded = isPending || job.wantedState().equals(vm.getString("state"))
                ? Future.succeededFuture(!isPending)
                : api.hasSucceeded(job.id());
        return succeeded.andThen(result -> {
            if (result.failed()) {
                job.done().fail(result.cause());
            } else if (result.result()) {
                job.done().complete();
            } else if (nowNs.getAsLong() - job.sinceNs() > LIMIT_NS) {
                job.done().fail(ManagementApi.overdue(job.id()));
            }
        });
    }
}
