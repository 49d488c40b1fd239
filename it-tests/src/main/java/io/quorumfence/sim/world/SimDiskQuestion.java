package io.quorumfence.sim.world;

import io.quorumfence.agent.recovery.core.DiskGuard;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** One question of the hook about a VM's disks, taken to the recovery core as DiskQuestions does. */
final class SimDiskQuestion {
    private static final long AGAIN_NS = 50 * SimCell.MILLI;

    private final SimHost host;
    private final SimRecovery recovery;
    private final VmId vm;
    private final boolean incoming;
    /** Empty if the VM gets a new disk. */
    private final Optional<SimImages.Image> disk;

    private final long askedNs;

    SimDiskQuestion(SimHost host, SimRecovery recovery, VmId vm, Optional<SimHost> source) {
        this.host = host;
        this.recovery = recovery;
        this.vm = vm;
        askedNs = host.nowNs();
        incoming = source.isPresent();
        disk = source.flatMap(from -> recovery.domains(from).running(vm))
                .or(() -> recovery.domains(host).stored(vm))
                .map(VmSpec::disk)
                .or(() -> recovery.owners.existingDisk(host, vm));
    }

    void ask(Runnable passes, Runnable refuses) {
        long waitedNs = host.nowNs() - askedNs;
        SimRecoveryAgent agent = recovery.agent(host);
        SimRecoveryProcess running = agent.awake().orElse(null);
        if (waitedNs >= host.config.hook().deadline().toNanos()) {
            refuses.run();
            return;
        }
        if (running != null) {
            Optional<DiskGuard.Request> ordered = running.core.disks().ordered(vm);
            if (ordered.isPresent() || running.hasTriedPeers() || waitedNs >= DiskGuard.PEERS_NS) {
                Optional<String> refusal = running.core
                        .disks()
                        .admit(ordered.orElseGet(() -> request(running)), present(), running.view(), host.nowNs());
                agent.save(running);
                if (refusal.isEmpty()) {
                    disk.filter(any -> ordered.isEmpty() && !incoming)
                            .ifPresent(image -> recovery.watch.admitsDisk(host, vm, image));
                    passes.run();
                    return;
                }
                if (running.core.disks().givesUp(refusal.get(), askedNs, host.nowNs())) {
                    host.note("disk-in-use: " + refusal.get());
                    refuses.run();
                    return;
                }
            }
        }
        host.after(AGAIN_NS, () -> ask(passes, refuses));
    }

    private Map<VmId, List<Part>> present() {
        return host.vms.all().stream()
                .flatMap(other -> recovery.domains(host).running(other).stream())
                .collect(Collectors.toMap(VmSpec::vm, recovery.images::parts));
    }

    private DiskGuard.Request request(SimRecoveryProcess running) {
        List<Part> parts = disk.map(image -> recovery.images.parts(new VmSpec(vm, 0, image, false)))
                .orElse(List.of());
        Map<String, Part.Sight> sights = running.scans.sights(parts);
        return new DiskGuard.Request(
                vm,
                vm.toString(),
                parts.stream()
                        .map(part -> new Part(
                                part.need(),
                                part.use(),
                                Objects.requireNonNull(sights.get(part.need())).ids()))
                        .toList(),
                incoming);
    }
}
