package io.quorumfence.agent.vm.host.image;

import io.quorumfence.agent.disk.DiskAnswer;
import io.quorumfence.agent.disk.FileLooks;
import io.quorumfence.agent.host.Mounts;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.port.Hypervisor.Place;
import io.quorumfence.agent.vm.host.xml.DiskXml;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.recovery.GuestCpu;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.Part.View;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks just before a start that the VM's files are here, and that no newer overlay lies on top of its disks. Every
 * call blocks for as long as their file systems do. Thread-safe.
 */
public final class StartCheck {
    private static final int CHAIN_MAX = 200;

    private static final long AHEAD_NS = TimeUnit.SECONDS.toNanos(30);

    /** A later start needs a sign of its own that its storage still answers. */
    private static final long FIRST_STARTS_NS = TimeUnit.SECONDS.toNanos(2);

    private record Ahead(MountProbe.Found file, Mounts.Mount mount, long begunNs) {}

    /** A VM's parts, with what is known of them before a look at their files. */
    private record Subject(
            Map<Part, View> views, Map<Part, String> paths, List<Machine.Leftover> leftovers, Set<String> known) {}

    private final HostResources resources;
    private final Map<String, Ahead> ahead = new ConcurrentHashMap<>();
    private final Overlays overlays = new Overlays();

    /**
     * What a check found.
     *
     * @param sights by need
     * @param overlay an image on top of one of the disks that may be newer than it
     */
    public record Result(Map<String, View> sights, Optional<String> overlay) {}

    public StartCheck(HostResources resources) {
        this.resources = resources;
    }

    /**
     * Looks at the images of VMs whose host is suspected. The first checks after the proof then only list their
     * directories, unless they find something wrong.
     */
    public void lookAhead(List<Part> parts) throws IOException {
        long begunNs = System.nanoTime();
        ahead.values().removeIf(old -> begunNs - old.begunNs > AHEAD_NS);
        Stream<String> paths = parts.stream()
                .filter(StartCheck::isNeededImage)
                .flatMap(part -> resources.path(part.need()).stream())
                .filter(path -> !path.startsWith("/dev/"));
        Mounts mounts = Mounts.read();
        look(paths).forEach((path, file) -> {
            if (file.look().isFile()) {
                ahead.put(path, new Ahead(file, mounts.of(path), begunNs));
            }
        });
    }

    private static boolean isNeededImage(Part part) {
        return part.use().isImage() && part.use() != Part.Use.OPTIONAL;
    }

    /** @param proof the fence claim that has proven the VM's host gone. Its VMs share one search for overlays */
    public Result run(
            Hypervisor hypervisor,
            List<Part> parts,
            List<Machine.Leftover> leftovers,
            Set<String> known,
            Optional<FenceToken> proof)
            throws IOException {
        Map<String, Place> places = volumes(hypervisor, parts);
        Map<Part, View> views = new LinkedHashMap<>();
        Map<Part, String> paths = new HashMap<>();
        for (Part part : parts) {
            Optional<Place> place = Optional.ofNullable(places.get(part.need()));
            // A guest that boots adapts to the CPU features that it finds.
            View probed = GuestCpu.isFeatures(part) ? View.present(part.ids()) : resources.view(part);
            // The VM starts without a medium whose storage hangs.
            boolean isSkipped = part.use() == Part.Use.OPTIONAL && probed.flaw().equals(Optional.of(Part.Flaw.HUNG));
            HostResources.path(part.need(), place).filter(path -> !isSkipped).ifPresent(path -> paths.put(part, path));
            views.put(part, part.need().startsWith(DiskXml.VOLUME) ? resources.named(part, place) : probed);
        }
        long askedNs = System.nanoTime();
        long sinceNs = proof.map(token -> overlays.sinceProof(token, askedNs)).orElse(askedNs);
        if (paths.entrySet().stream()
                .anyMatch(one ->
                        one.getKey().use().writesDisk() && !one.getValue().startsWith("/dev/"))) {
            overlays.prefetch(directories(paths, leftovers), sinceNs, resources.threads());
        }
        Map<String, MountProbe.Found> early = proof.isPresent() && askedNs - sinceNs < FIRST_STARTS_NS
                ? earlyLooks(paths.values(), sinceNs)
                : Map.of();
        Subject vm = new Subject(views, paths, leftovers, known);
        Result found = check(vm, early, sinceNs);
        // Only a fresh look holds a VM: the file may be gone, or readable again.
        boolean mayBeOutdated = found.overlay.isPresent()
                ? !early.isEmpty() || sinceNs != askedNs
                : !early.isEmpty() && parts.stream().anyMatch(part -> isFlawedImage(part, found));
        return mayBeOutdated ? check(vm, Map.of(), askedNs) : found;
    }

    private static boolean isFlawedImage(Part part, Result found) {
        return isNeededImage(part)
                && part.flawIn(Objects.requireNonNull(found.sights.get(part.need())))
                        .isPresent();
    }

    /** Looks at the files that have no early look. No listing from before that time counts. */
    private Result check(Subject vm, Map<String, MountProbe.Found> early, long sinceNs) throws IOException {
        Map<Part, String> paths = vm.paths;
        Map<String, MountProbe.Found> files = look(paths.values().stream().filter(path -> !early.containsKey(path)));
        files.putAll(early);
        Map<String, View> views = new HashMap<>();
        vm.views.forEach((part, view) -> views.put(part.need(), view));
        Map<String, FileLooks.Look> disks = new HashMap<>();
        paths.forEach((part, path) -> {
            MountProbe.Found file = files.get(path);
            views.put(
                    part.need(),
                    file == null ? View.of(Part.Flaw.MISSING) : resources.ofFile(part, file, Optional.empty(), false));
            if (file != null && part.use().writesDisk() && file.look().isFile()) {
                disks.put(path, file.look());
            }
        });
        checkImages(paths, files, views);
        vm.views
                .keySet()
                .forEach(
                        part -> views.computeIfPresent(part.need(), (need, view) -> resources.beforeStart(part, view)));
        Set<String> accounted =
                vm.known.stream().flatMap(need -> resources.path(need).stream()).collect(Collectors.toSet());
        // Only now are the mounts known that the look has set off.
        Set<Path> directories = directories(paths, vm.leftovers);
        Optional<Path> overlay = overlays.find(disks, directories, accounted, vm.leftovers, sinceNs);
        return new Result(views, overlay.map(Path::toString));
    }

    /** The early look at each file that its directory has had since the proof. */
    private Map<String, MountProbe.Found> earlyLooks(Collection<String> paths, long provenNs) throws IOException {
        Map<String, MountProbe.Found> files = new HashMap<>();
        Mounts mounts = Mounts.read();
        for (String path : paths) {
            Ahead early = ahead.get(path);
            if (early != null
                    && System.nanoTime() - early.begunNs <= AHEAD_NS
                    && early.mount.equals(mounts.of(path))
                    && overlays.lists(Path.of(path), provenNs)) {
                files.put(path, early.file);
            }
        }
        return files;
    }

    private void checkImages(Map<Part, String> paths, Map<String, MountProbe.Found> files, Map<String, View> views)
            throws IOException {
        Map<String, String> images = new HashMap<>();
        paths.forEach((part, path) -> {
            MountProbe.Found file = files.get(path);
            if (part.use().isImage() && file != null && resources.disks().needsCheck(path, file.look())) {
                images.put(part.need(), path);
            }
        });
        Map<String, DiskAnswer> states = resources.disks().await(images.values(), resources.threads());
        images.forEach((need, path) -> views.computeIfPresent(
                need, (any, view) -> HostResources.with(view, states.getOrDefault(path, DiskAnswer.UNKNOWN))));
    }

    private static Map<String, Place> volumes(Hypervisor hypervisor, List<Part> parts) throws IOException {
        Set<String> needs = parts.stream()
                .map(Part::need)
                .filter(need -> need.startsWith(DiskXml.VOLUME))
                .collect(Collectors.toSet());
        return needs.isEmpty() ? Map.of() : hypervisor.places(needs, true);
    }

    /** Where an overlay of one of the images may lie. */
    private static Set<Path> directories(Map<Part, String> paths, List<Machine.Leftover> leftovers) throws IOException {
        List<String> images = paths.entrySet().stream()
                .filter(image -> image.getKey().use().isImage())
                .map(Map.Entry::getValue)
                .toList();
        // A server that the VM has left may be off for good.
        Mounts mounts = Mounts.read();
        Set<Mounts.Mount> used = images.stream().map(mounts::of).collect(Collectors.toSet());
        return Stream.concat(
                        images.stream(),
                        leftovers.stream().map(Machine.Leftover::path).filter(path -> used.contains(mounts.of(path))))
                .map(path -> Path.of(path).getParent())
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    /** When each of these images that still exists was last modified. */
    public static List<Machine.Leftover> modified(Set<String> paths) throws IOException {
        return look(paths.stream()).entrySet().stream()
                .map(file -> new Machine.Leftover(
                        file.getKey(), file.getValue().look().modifiedNs()))
                .toList();
    }

    /** The files below an image, as its header and theirs name them. libvirt shows them only for an active VM. */
    public static List<String> backingChain(String image) throws IOException {
        Set<String> chain = new LinkedHashSet<>();
        Path layer = Path.of(image);
        while (chain.size() < CHAIN_MAX) {
            Path below = Qcow2.backingFiles(List.of(layer)).get(layer);
            if (below == null || below.equals(layer) || !chain.add(below.toString())) {
                break;
            }
            layer = below;
        }
        return List.copyOf(chain);
    }

    public static Map<String, MountProbe.Found> look(Stream<String> paths) throws IOException {
        Map<String, MountProbe.Found> files = new HashMap<>();
        for (Map.Entry<Path, List<String>> mount :
                HostResources.byMount(Mounts.read(), paths).entrySet()) {
            files.putAll(MountProbe.look(mount.getKey(), mount.getValue(), () -> {}));
        }
        return files;
    }
}
