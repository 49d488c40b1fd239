package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.host.HostResources;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that scans the hypervisor, each second and after its events, and knows what this host can take. */
final class HostWatch implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(HostWatch.class);
    private static final long SILENT_NS = TimeUnit.SECONDS.toNanos(8);
    private static final long PROBE_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long PROBE_PER_NEED_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Hypervisor hypervisor;
    private final Replica replica;
    private final VmTracker tracker;
    private final VmStarter starter;
    private final HostResources resources;
    private final Semaphore events;
    private volatile HostResources.Memory memory = new HostResources.Memory(0, 0);
    private volatile long answeredNs = System.nanoTime() - SILENT_NS;
    private volatile String trouble = "";
    private long answeringSinceNs;
    private long probedNs;
    private Set<String> probed = Set.of();

    HostWatch(
            Hypervisor hypervisor,
            Replica replica,
            VmTracker tracker,
            VmStarter starter,
            HostResources resources,
            Semaphore events) {
        this.hypervisor = hypervisor;
        this.replica = replica;
        this.tracker = tracker;
        this.starter = starter;
        this.resources = resources;
        this.events = events;
    }

    @Override
    public void run() {
        try {
            while (true) {
                long begunNs = System.nanoTime();
                look();
                // A burst of events must not keep libvirt busy with listings.
                Thread.sleep(Math.min(1_000, 50 + 4 * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNs)));
                if (events.tryAcquire(1, TimeUnit.SECONDS)) {
                    events.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Does not block. */
    RecoveryCalls.Capacity capacity(boolean isShuttingDown, List<RecoveryCalls.Migrate> migrations) {
        String why = trouble.isEmpty() && System.nanoTime() - answeredNs >= SILENT_NS
                ? "gets no answer from libvirt"
                : trouble;
        return new RecoveryCalls.Capacity(
                isShuttingDown ? "is shutting down" : why,
                memory.totalMiB(),
                memory.availableMiB(),
                needs().stream().filter(need -> !resources.has(need)).toList(),
                migrations);
    }

    private void look() {
        try {
            Set<VmId> active = tracker.scan(System.nanoTime());
            long nowNs = System.nanoTime();
            if (!trouble.isEmpty() || nowNs - answeredNs >= SILENT_NS) {
                answeringSinceNs = nowNs;
            }
            starter.endUnused(active, nowNs - answeringSinceNs);
            memory = HostResources.memory();
            Set<String> needs = needs();
            if (!probed.containsAll(needs) || nowNs - probedNs > PROBE_NS + needs.size() * PROBE_PER_NEED_NS) {
                resources.probe(needs, hypervisor.resources());
                probed = needs;
                probedNs = nowNs;
            }
            answeredNs = nowNs;
            trouble = "";
        } catch (IOException | RuntimeException e) {
            String now = "cannot list its VMs: " + e.getMessage();
            if (!now.equals(trouble)) {
                LOG.warn("recovery: this host {}", now);
            }
            trouble = now;
        }
    }

    private Set<String> needs() {
        return replica.wanted().stream()
                .flatMap(entry -> entry.profile().needs().stream())
                .collect(Collectors.toSet());
    }
}
