package io.quorumfence.agent.vm;

import io.quorumfence.agent.host.Mounts;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.agent.vm.host.LibvirtGuests;
import io.quorumfence.agent.vm.host.domain.QemuUsage;
import io.quorumfence.agent.vm.host.image.HostResources;
import io.quorumfence.agent.vm.host.image.StartImages;
import io.quorumfence.agent.vm.host.image.StatusFiles;
import io.quorumfence.agent.vm.host.port.ActiveQemu;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.runner.RecoveryRunner;
import io.quorumfence.agent.vm.runner.ReplicaFiles;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads which VMs and images the qemus of this host hold, so that recovery can find two qemus that write one disk. It
 * also pauses the later one's guest, and resumes it, when recovery says so.
 */
final class WriterWatch {

    private static final Logger LOG = LoggerFactory.getLogger(WriterWatch.class);
    private static final long RETRY_S = 30;

    /** A name can mean another device in the VM's next run. */
    private record Use(VmId vm, long id, String need) {
        Use(ActiveQemu vm, Part image) {
            this(vm.vm(), vm.id(), image.need());
        }
    }

    private final StatusFiles files;
    private final Hypervisor hypervisor;
    private final HostResources resources;
    private final RecoveryRunner runner;
    private final Executor threads;
    /** Empty while the storage has not answered, and for a local image. */
    private final Map<Use, List<String>> ids = new ConcurrentHashMap<>();

    WriterWatch(
            StatusFiles files,
            Hypervisor hypervisor,
            HostResources resources,
            RecoveryRunner runner,
            Executor threads) {
        this.files = files;
        this.hypervisor = hypervisor;
        this.resources = resources;
        this.runner = runner;
        this.threads = threads;
    }

    /** @param directory on tmpfs, for this watch alone */
    void start(LibvirtGuests guests, Path directory, BooleanSupplier isShadow) {
        Path file = directory.resolve("writers.json");
        runner.serve(
                HostCommand.ReadWriters.class,
                threads,
                any -> new HostCommand.WritersSeen(read(), isShadow.getAsBoolean()));
        runner.run(
                HostCommand.PauseOrResume.class,
                threads,
                it -> guests.setPaused(it.step().vm(), it.step().id(), it.step().pauses()));
        runner.serve(
                HostCommand.LoadWriters.class,
                threads,
                any -> ReplicaFiles.load(file, HostCommand.SaveWriters.class)
                        .map(HostCommand.SaveWriters::writers)
                        .orElse(List.of()));
        runner.run(HostCommand.SaveWriters.class, threads, it -> {
            DurableFiles.privateDirectory(directory);
            ReplicaFiles.write(file, it);
        });
        runner.tell(new HostInput.WritersWanted());
    }

    private List<ActiveQemu> read() throws IOException {
        List<ActiveQemu> vms = files.active(QemuUsage::runs);
        Set<Use> uses = vms.stream()
                .flatMap(vm -> vm.images().stream()
                        .filter(image -> image.ids().isEmpty())
                        .map(image -> new Use(vm, image)))
                .collect(Collectors.toCollection(HashSet::new));
        ids.keySet().retainAll(uses);
        uses.removeAll(ids.keySet());
        if (!uses.isEmpty()) {
            // Each mount is asked by itself, so that one which hangs hides no image on another.
            Mounts mounts = Mounts.read();
            uses.forEach(use -> ids.put(use, List.of()));
            uses.stream()
                    .collect(Collectors.groupingBy(use -> HostResources.path(use.need, Optional.empty())
                            .map(path -> mounts.of(path).point())))
                    .values()
                    .forEach(some -> threads.execute(() -> identify(some)));
        }
        return vms.stream()
                .map(vm -> new ActiveQemu(
                        vm.vm(),
                        vm.name(),
                        vm.id(),
                        vm.state(),
                        vm.images().stream()
                                .map(image -> new Part(
                                        image.need(), image.use(), ids.getOrDefault(new Use(vm, image), image.ids())))
                                .toList()))
                .toList();
    }

    private void identify(List<Use> uses) {
        List<Part> images =
                uses.stream().map(use -> Part.of(use.need, Part.Use.DISK)).toList();
        try {
            List<Part> found = StartImages.identified(images, path -> "", hypervisor, resources);
            for (int i = 0; i < uses.size(); i++) {
                ids.replace(uses.get(i), found.get(i).ids());
            }
            runner.vmsChanged();
        } catch (IOException | InterruptedException e) {
            LOG.debug("cannot identify {}: {}", uses, e.getMessage());
            CompletableFuture.delayedExecutor(RETRY_S, TimeUnit.SECONDS, threads)
                    .execute(() -> uses.forEach(ids::remove));
        }
    }
}
