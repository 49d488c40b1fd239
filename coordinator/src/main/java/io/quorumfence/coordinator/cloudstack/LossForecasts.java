package io.quorumfence.coordinator.cloudstack;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.quorumfence.cause.Causes;
import io.quorumfence.coordinator.cloudstack.core.CloudForecast;
import io.quorumfence.coordinator.cloudstack.core.CloudForecast.Restart;
import io.quorumfence.coordinator.cloudstack.core.HostMapping;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.VmId;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the forecast for the loss of each of a cell's hosts. Belongs to the gate's event loop. */
final class LossForecasts {
    private static final long PERIOD_NS = MINUTES.toNanos(1);
    private static final long RETRY_NS = SECONDS.toNanos(15);
    private static final long PAUSE_MAX_NS = MINUTES.toNanos(10);
    /** A large cell is read less often: the pause is at least this many times as long as the reading. */
    private static final int PAUSE_FACTOR = 20;
    /** The command line waits for 15 s. */
    private static final long LIMIT_SECONDS = 10;

    private final CapacityReader reader;
    private final Supplier<Set<HostId>> hosts;
    private final BiPredicate<HostId, String> isNamed;

    /** Each request has its own time limit, and a large cell needs many, so it is due only after a failure. */
    private final RecurringJob job = new RecurringJob("read CloudStack's capacity");

    private Map<HostId, List<Restart>> latest = Map.of();
    private List<String> storageFaults = List.of();
    private List<String> uncheckedStorages = List.of();
    private @Nullable Future<Map<HostId, List<Restart>>> reading;
    private long dueNs = Long.MIN_VALUE;
    private long idleNs;

    LossForecasts(ManagementApi api, Supplier<Set<HostId>> hosts, BiPredicate<HostId, String> isNamed) {
        reader = new CapacityReader(new CloudStackCalls(api));
        this.hosts = hosts;
        this.isNamed = isNamed;
    }

    /** @param isFailingOver asked only when a reading is due, which then waits, so that the restarts get the server */
    void tick(Supplier<Boolean> isFailingOver, long nowNs) {
        if (reading != null && !reading.isComplete()) {
            dueNs = Math.max(dueNs, nowNs + Math.min(PAUSE_MAX_NS, PAUSE_FACTOR * (nowNs - idleNs)));
            return;
        }
        idleNs = nowNs;
        if (nowNs >= dueNs && !isFailingOver.get()) {
            dueNs = nowNs + RETRY_NS;
            read();
        }
    }

    /**
     * Reads CloudStack now, and gives the previous result if that takes too long. A host without a pair or without a
     * known capacity has no entry.
     */
    Future<Map<HostId, List<Restart>>> current() {
        Future<Map<HostId, List<Restart>>> fresh = read();
        return fresh.timeout(LIMIT_SECONDS, SECONDS).recover(cause -> {
            if (fresh.isComplete()) {
                return fresh;
            }
            return latest.isEmpty()
                    ? Future.failedFuture("CloudStack is still listing the VMs after " + LIMIT_SECONDS + " s")
                    : Future.succeededFuture(latest);
        });
    }

    private Future<Map<HostId, List<Restart>>> read() {
        if (reading == null || reading.isComplete()) {
            reader.calls().rules().forget();
            reading = reader.forecast(listed -> new HostMapping(hosts.get(), isNamed, listed))
                    .map(this::keep)
                    .andThen(read -> {
                        if (read.failed()) {
                            job.failed(Causes.of(read.cause()), idleNs);
                        } else {
                            job.rest();
                            dueNs = Math.max(dueNs, idleNs + PERIOD_NS);
                        }
                    });
        }
        return reading;
    }

    private Map<HostId, List<Restart>> keep(CloudForecast forecast) {
        Map<HostId, List<Restart>> byHost = new TreeMap<>();
        hosts.get().forEach(host -> forecast.without(host).ifPresent(vms -> byHost.put(host, vms)));
        latest = byHost;
        storageFaults = forecast.storageFaults();
        uncheckedStorages = forecast.uncheckedStorages();
        return byHost;
    }

    /** Empty while the readings fail. */
    Map<HostId, List<Restart>> trusted() {
        return job.error().isEmpty() ? latest : Map.of();
    }

    /** By the last reading that succeeded. */
    List<String> storageFaults() {
        return storageFaults;
    }

    List<String> uncheckedStorages() {
        return uncheckedStorages;
    }

    Optional<String> overdue(long nowNs) {
        return job.overdue(nowNs);
    }

    /** By the last reading that succeeded. It looks only one failure ahead. */
    Risks risks(Set<VmId> down) {
        if (latest.isEmpty()) {
            return Risks.UNCHECKED;
        }
        List<VmStatus> atRisk = new ArrayList<>();
        latest.forEach((host, vms) -> vms.stream()
                .filter(vm -> !vm.problem().isEmpty() && !down.contains(vm.vm()))
                .forEach(vm -> atRisk.add(new VmStatus(
                        vm.vm(),
                        vm.cloud().name(),
                        host,
                        VmStatus.Phase.RUNNING,
                        null,
                        VmStatus.AT_RISK,
                        "CloudStack would not restart it. " + vm.problem()))));
        return atRisk.isEmpty() ? Risks.NONE : Risks.of(0, atRisk);
    }
}
