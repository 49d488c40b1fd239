package io.quorumfence.agent.vm.survey;

import io.quorumfence.agent.vm.host.image.HostResources;
import io.quorumfence.agent.vm.host.image.StartCheck;
import io.quorumfence.agent.vm.host.port.Hypervisor.Description;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds to a VM's description what only its images tell: the backing files of a stopped VM, and the images that a
 * running one has left behind. It never waits for a storage. The scan's thread uses it.
 */
public final class ImageChains {
    /** qemu may close an image a moment after libvirt has dropped it from the chain. */
    private static final long CLOSING_NS = TimeUnit.SECONDS.toNanos(3);

    private static final class Chain {
        Set<String> images;
        final Set<String> departed = new HashSet<>();
        final Map<String, Long> inBackupNs = new TreeMap<>();
        long departedNs;
        List<Machine.Leftover> leftovers = List.of();
        CompletableFuture<List<Machine.Leftover>> look = CompletableFuture.completedFuture(List.of());

        Chain(Set<String> images) {
            this.images = images;
        }

        /** A job's files count as its own until qemu has closed them, which modifies them once more. */
        Set<String> backupFiles(Set<String> ofJob, long nowNs) {
            ofJob.forEach(path -> inBackupNs.put(path, nowNs));
            inBackupNs.values().removeIf(seenNs -> nowNs - seenNs > CLOSING_NS);
            return inBackupNs.keySet();
        }
    }

    /** @param paths of the images that may exist. Tools often define a VM before they create its disk */
    private record Above(String digest, List<Part> parts, Set<String> paths) {}

    private record Below(Above above, CompletableFuture<List<Part>> parts) {}

    private interface Look<T> {
        T run() throws IOException;
    }

    private final HostResources resources;
    private final Executor threads;
    private final Runnable done;
    private final Map<VmId, Chain> active = new HashMap<>();
    private final Map<VmId, Below> stored = new HashMap<>();

    public ImageChains(HostResources resources, Executor threads, Runnable done) {
        this.resources = resources;
        this.threads = threads;
        this.done = done;
    }

    public void retain(Set<VmId> activeVms, Set<VmId> storedVms) {
        active.keySet().retainAll(activeVms);
        stored.keySet().retainAll(storedVms);
        stored.keySet().removeAll(activeVms);
    }

    /** Has the headers of a stored VM's images read again. */
    public void forget(VmId vm) {
        stored.remove(vm);
    }

    private Set<String> imagePaths(List<Part> parts, Collection<String> backupFiles) {
        return Stream.concat(
                        parts.stream()
                                .filter(part -> part.use().isImage())
                                .flatMap(part -> resources.path(part.need()).stream()),
                        backupFiles.stream())
                .collect(Collectors.toSet());
    }

    /**
     * The images that have left an active VM's chains, and the files of its backup jobs, so that a restart does not
     * take them for newer overlays.
     *
     * @param published its parts before this agent first saw it run
     * @param backupFiles those of its backup job at that time, which may have ended with another host
     */
    public List<Machine.Leftover> leftovers(
            VmId vm, Description description, Supplier<List<Part>> published, Supplier<List<String>> backupFiles) {
        Chain chain = active.computeIfAbsent(vm, any -> new Chain(imagePaths(published.get(), backupFiles.get())));
        Set<String> inBackup = chain.backupFiles(description.backupFiles(), System.nanoTime());
        Set<String> images = imagePaths(description.parts(), inBackup);
        boolean hasLost = !images.containsAll(chain.images);
        if (hasLost) {
            chain.departed.addAll(chain.images);
            chain.departedNs = System.nanoTime();
        }
        chain.departed.removeAll(images);
        chain.images = images;
        if (chain.look.isDone()) {
            chain.leftovers = chain.look.exceptionally(failure -> List.of()).join();
            if (!chain.departed.isEmpty()) {
                Set<String> paths = Set.copyOf(chain.departed);
                chain.look = async(() -> modified(paths), hasLost);
            }
            if (System.nanoTime() - chain.departedNs > CLOSING_NS) {
                chain.departed.clear();
            }
        }
        return Stream.concat(
                        chain.leftovers.stream(),
                        inBackup.stream().map(path -> new Machine.Leftover(path, Machine.Leftover.Kind.IN_BACKUP)))
                .toList();
    }

    /** It names deleted files too, or an overlay that later takes the name of a scratch file would be passed over. */
    private static List<Machine.Leftover> modified(Set<String> paths) throws IOException {
        Map<String, Machine.Leftover> all = new TreeMap<>();
        paths.forEach(path -> all.put(path, new Machine.Leftover(path, Machine.Leftover.Kind.DELETED)));
        StartCheck.modified(paths).forEach(image -> all.put(image.path(), image));
        return List.copyOf(all.values());
    }

    /** The description of a stored VM with its backing files; empty until their headers have been read. */
    public Optional<Description> withBackingFiles(VmId vm, Description found) {
        List<Part> present = found.parts().stream()
                .filter(part -> !resources.view(part).flaw().equals(Optional.of(Part.Flaw.MISSING)))
                .toList();
        Above above = new Above(found.stored(), found.parts(), imagePaths(present, List.of()));
        Below below = stored.compute(
                vm,
                (id, old) -> old != null && old.above.equals(above) && !old.parts.isCompletedExceptionally()
                        ? old
                        : new Below(above, async(() -> withBackingFiles(found.parts()), true)));
        if (!below.parts.isDone() || below.parts.isCompletedExceptionally()) {
            return Optional.empty();
        }
        return Optional.of(new Description(
                found.definition(), found.profile(), below.parts.join(), found.stored(), "", Set.of(), found.files()));
    }

    private List<Part> withBackingFiles(List<Part> parts) throws IOException {
        List<Part> all = new ArrayList<>(parts);
        for (Part part : parts) {
            Optional<String> path = resources.path(part.need());
            if (part.use().isImage() && path.isPresent()) {
                StartCheck.backingChain(path.get())
                        .forEach(file -> all.add(Part.of(Part.PATH + file, Part.Use.BACKING)));
            }
        }
        return all.stream().distinct().toList();
    }

    private <T> CompletableFuture<T> async(Look<T> look, boolean wakes) {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return look.run();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                threads);
        if (wakes) {
            var unused = result.thenRun(done);
        }
        return result;
    }
}
