package io.quorumfence.agent.recovery;

import io.quorumfence.agent.effect.local.HookDisks;
import io.quorumfence.agent.recovery.core.DiskGuard;
import io.quorumfence.agent.recovery.host.StartImages;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.ChangedVm;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Takes the hook's questions about disks to the recovery core's {@link DiskGuard}. */
final class DiskQuestions implements HookDisks {
    private static final long AGAIN_MS = 50;

    /** A refused start asks the peers again after so many attempts. */
    private static final int ATTEMPTS_PER_QUESTION = 10;

    private final Host host;
    private final ChangedVms changedVms;
    private final BooleanSupplier keepsCatalog;
    private final CompletableFuture<Boolean> synced;

    /**
     * @param keepsCatalog may block for some seconds after the agent's start
     * @param synced completes when every peer's catalog has been fetched, or tried
     */
    DiskQuestions(Host host, ChangedVms changedVms, BooleanSupplier keepsCatalog, CompletableFuture<Boolean> synced) {
        this.host = host;
        this.changedVms = changedVms;
        this.keepsCatalog = keepsCatalog;
        this.synced = synced;
    }

    @Override
    public Optional<String> refusal(VmId vm, boolean incoming, Start start) throws IOException, InterruptedException {
        if (!keepsCatalog.getAsBoolean()) {
            return Optional.empty();
        }
        Optional<DiskGuard.Request> ordered =
                host.replica().call(core -> core.disks().ordered(vm));
        DiskGuard.Request request = ordered.isPresent() ? ordered.get() : read(vm, incoming, start);
        long begunNs = System.nanoTime();
        Map<VmId, List<Part>> present = new HashMap<>();
        List<ChangedVm> changed = new ArrayList<>();
        for (int attempts = 0; ; attempts++) {
            if (ordered.isEmpty() && attempts % ATTEMPTS_PER_QUESTION == 0) {
                changed.clear();
                changed.addAll(changedVms.gather(request, host.cell().get()));
            }
            Optional<String> refusal = host.replica()
                    .call(core -> core.disks()
                            .admit(request, present, changed, host.cell().get(), System.nanoTime()));
            if (refusal.isEmpty()
                    || host.replica().call(core -> core.disks().givesUp(refusal.get(), begunNs, System.nanoTime()))) {
                return refusal;
            }
            present.clear();
            for (VmEntry rival : host.replica().call(core -> core.disks().localRivals(request))) {
                StartImages.ofRunning(rival).ifPresent(images -> present.put(rival.vm(), images));
            }
            Thread.sleep(AGAIN_MS);
        }
    }

    @Override
    public void released(VmId vm) {
        if (keepsCatalog.getAsBoolean()) {
            host.replica().run(core -> core.disks().released(vm, System.nanoTime()));
        }
    }

    private DiskGuard.Request read(VmId vm, boolean incoming, Start start) throws IOException, InterruptedException {
        StartImages found = StartImages.read(start, host.hypervisor(), host.resources());
        synced.copy()
                .completeOnTimeout(false, DiskGuard.PEERS_NS, TimeUnit.NANOSECONDS)
                .join();
        return new DiskGuard.Request(vm, found.name(), found.images(), incoming);
    }
}
