package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.core.RecoveryCore;
import io.quorumfence.agent.recovery.core.Scan;
import io.quorumfence.agent.recovery.host.ForcedEnds;
import io.quorumfence.agent.recovery.host.HostResources;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmEntry;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that scans the hypervisor for the recovery core, each second and after its events. */
final class HostWatch implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(HostWatch.class);

    private final Host host;
    private final Hypervisor hypervisor;
    private final Replica replica;
    private final ForcedEnds forced;
    private final HostResources resources;
    private final HostSurvey survey;
    private final HostActions actions;
    private final ImageChains chains;
    private final Semaphore events;

    /** The needs of the inactive VMs in the latest scan. */
    private final Set<String> examined = new HashSet<>();

    private volatile String trouble = "";
    private volatile long scannedFromNs = System.nanoTime();

    HostWatch(Host host, HostSurvey survey, Semaphore events) {
        this.host = host;
        this.survey = survey;
        this.events = events;
        hypervisor = host.hypervisor();
        replica = host.replica();
        forced = host.forced();
        resources = host.resources();
        actions = new HostActions(host);
        chains = new ImageChains(resources, host.threads(), events::release);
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

    /** Any thread. */
    void scanSoon() {
        events.release();
    }

    /** Why the latest scan failed; empty if it did not. Any thread. */
    String trouble() {
        return trouble;
    }

    /** Blocks until the core has a description of the VM from after this call. Any other thread. */
    boolean awaitFresh(VmId vm, long limitMs) throws InterruptedException {
        hypervisor.invalidate(vm);
        long askedNs = System.nanoTime();
        events.release();
        return replica.await(core -> scannedFromNs - askedNs > 0, limitMs);
    }

    /**
     * Blocks until a scan from after this call is in the catalog and every peer has that, or for the limit. Any other
     * thread.
     */
    void awaitPublished(long limitMs) throws InterruptedException {
        long askedNs = System.nanoTime();
        events.release();
        while (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - askedNs) < limitMs
                && !replica.call(
                        core -> scannedFromNs - askedNs > 0 && core.catalog().isPublished())) {
            Thread.sleep(20);
        }
    }

    void look() {
        try {
            Scan scan = scan();
            replica.call(core -> {
                        scannedFromNs = scan.begunNs();
                        return core.scanned(scan, System.nanoTime());
                    })
                    .forEach(actions::carryOut);
            replica.updateMarks();
            survey.renew(scan, Set.copyOf(examined));
            trouble = "";
        } catch (IOException | RuntimeException e) {
            String now = "cannot list its VMs: " + e.getMessage();
            if (!now.equals(trouble)) {
                LOG.warn("recovery: this host {}", now);
            }
            trouble = now;
            replica.run(RecoveryCore::scanFailed);
        }
    }

    private Scan scan() throws IOException {
        long begunNs = System.nanoTime();
        Scan.Cell cell = host.cell().get();
        for (VmId asked : replica.call(core -> core.inquiries().takeNew())) {
            hypervisor.invalidate(asked);
            chains.forget(asked);
        }
        Map<VmId, String> expected = replica.call(RecoveryCore::expected);
        Map<VmId, Hypervisor.Active> active = hypervisor.list();
        Map<VmId, Hypervisor.Stored> stored = hypervisor.stored();
        chains.retain(active.keySet(), stored.keySet());
        Map<VmId, Scan.Described> described = new HashMap<>();
        for (Map.Entry<VmId, Hypervisor.Active> vm : active.entrySet()) {
            if (vm.getValue().settled()) {
                describeActive(vm.getKey(), vm.getValue()).ifPresent(found -> described.put(vm.getKey(), found));
            }
        }
        examined.clear();
        for (VmId vm : replica.call(core -> core.toDescribe(stored, active.keySet(), cell, begunNs))) {
            Optional<Hypervisor.Description> defined = hypervisor.describe(vm);
            Optional<Hypervisor.Description> whole = defined.flatMap(found -> chains.withBackingFiles(vm, found));
            whole.or(() -> defined).stream()
                    .flatMap(found -> found.parts().stream())
                    .filter(part -> part.use().needsIdentity() || part.use() == Part.Use.AS_AT_HOME)
                    .forEach(part -> examined.add(part.need()));
            whole.ifPresent(found ->
                    described.put(vm, new Scan.Described(found, resources.identify(found.parts()), List.of())));
        }
        Map<VmId, Scan.Ending> ended = new HashMap<>();
        expected.forEach((vm, name) -> {
            if (!active.containsKey(vm)) {
                ended.put(vm, ending(vm, name, Optional.ofNullable(stored.get(vm))));
            }
        });
        return new Scan(begunNs, cell, active, stored, described, ended);
    }

    private Optional<Scan.Described> describeActive(VmId vm, Hypervisor.Active active) throws IOException {
        VmEntry.Location at = new VmEntry.Location(host.self(), host.bootId(), active.id());
        if (replica.call(core -> core.catalog().entries().vm(vm))
                .filter(entry -> entry.at().equals(at))
                .isEmpty()) {
            forced.forget(vm);
        }
        return hypervisor
                .describe(vm)
                .map(found -> new Scan.Described(
                        found,
                        resources.identify(found.parts()),
                        chains.leftovers(
                                vm,
                                found,
                                () -> replica.call(core -> core.publishedParts(vm, found.parts())),
                                () -> replica.call(core -> core.publishedBackupFiles(vm)))));
    }

    private Scan.Ending ending(VmId vm, String name, Optional<Hypervisor.Stored> stored) {
        Optional<Hypervisor.End> end = hypervisor.endOf(vm, name);
        boolean isFenced = forced.isFenced(vm);
        boolean isSaved = stored.filter(Hypervisor.Stored::saved).isPresent();
        boolean mayBeShutdown = !isFenced
                && end.filter(how -> isSaved || how != Hypervisor.End.MOVED).isPresent();
        return new Scan.Ending(
                end,
                isFenced,
                mayBeShutdown && forced.checkShutdown(),
                hypervisor.readAgain(replica.call(core -> core.publishedFirmware(vm))));
    }
}
