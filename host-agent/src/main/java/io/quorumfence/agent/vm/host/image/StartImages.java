package io.quorumfence.agent.vm.host.image;

import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.hook.HookDisks;
import io.quorumfence.agent.host.Mounts;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.DomainDisk;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.xml.DiskXml;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The images of a VM that libvirt is about to start, so that the hook can refuse a start on a disk that another VM
 * uses. At that point its XML has the whole backing chains.
 *
 * @param images with their ids on this host
 */
public record StartImages(String name, List<Part> images) {
    private static final long LIMIT_MS = 8_000;

    /** Blocks while the hook or a storage answers, within their limits. */
    public static StartImages read(HookDisks.Start start, Hypervisor hypervisor, HostResources resources)
            throws IOException, InterruptedException {
        DomainDefinition domain = DomainDefinition.parse(start.xml());
        return new StartImages(domain.name(), identified(images(domain), start, hypervisor, resources));
    }

    /** These images with their ids on this host. Blocks while a storage answers, within its limit. */
    public static List<Part> identified(
            List<Part> parts, HookDisks.Resolver start, Hypervisor hypervisor, HostResources resources)
            throws IOException, InterruptedException {
        Map<String, Hypervisor.Place> volumes = volumes(parts, hypervisor, resources);
        Function<Part, Optional<Hypervisor.Place>> volume = part -> Optional.ofNullable(volumes.get(part.need()));
        Function<Part, Optional<String>> path = part -> HostResources.path(part.need(), volume.apply(part));
        Map<String, List<String>> ids =
                identify(parts.stream().map(path).flatMap(Optional::stream).toList(), start, resources);
        return parts.stream()
                .map(part -> new Part(
                        part.need(),
                        part.use(),
                        path.apply(part)
                                .map(ids::get)
                                .or(() -> volume.apply(part).map(Hypervisor.Place::ids))
                                .orElse(part.ids())))
                .toList();
    }

    /** The images of another VM of this host, without ids. Only its status file tells them while the hook waits. */
    public static Optional<List<Part>> ofRunning(VmEntry vm) {
        return StatusFiles.read(StatusFiles.DIRECTORY, vm.profile().name() + ".xml")
                .filter(domain -> domain.uuid().equals(vm.vm().toString()))
                .map(DiskXml::parts);
    }

    /** libvirt puts an overlay on a transient disk before the guest runs, so the VM only reads that image. */
    static List<Part> images(DomainDefinition domain) {
        Set<String> covered = domain.disks().stream()
                .filter(DomainDisk::isTransient)
                .flatMap(disk -> DiskXml.written(disk).stream())
                .collect(Collectors.toSet());
        return DiskXml.parts(domain).stream()
                .filter(part -> part.use().isImage())
                .map(part -> covered.contains(part.need()) ? part.usedAs(Part.Use.BACKING) : part)
                .toList();
    }

    /** libvirt's storage driver answers while the domain is locked. */
    private static Map<String, Hypervisor.Place> volumes(
            List<Part> parts, Hypervisor hypervisor, HostResources resources) throws IOException, InterruptedException {
        Set<String> needs = parts.stream()
                .map(Part::need)
                .filter(HostResources::needsLocating)
                .collect(Collectors.toSet());
        if (needs.isEmpty()) {
            return Map.of();
        }
        return within(() -> hypervisor.places(needs, false), resources)
                .filter(found -> found.keySet().containsAll(needs) && !found.containsValue(Hypervisor.Place.UNKNOWN))
                .orElseThrow(
                        () -> new IOException("libvirt did not say where it keeps " + String.join(" and ", needs)));
    }

    private static Map<String, List<String>> identify(
            List<String> paths, HookDisks.Resolver start, HostResources resources)
            throws IOException, InterruptedException {
        Mounts mounts = Mounts.read();
        Identities identities = new Identities(mounts);
        Map<String, List<String>> ids = new HashMap<>();
        for (String path : paths) {
            identities.ofResolved(start.resolve(path)).ifPresent(found -> ids.put(path, found));
        }
        for (Map.Entry<Path, List<String>> mount : HostResources.byMount(
                        mounts, paths.stream().filter(path -> !ids.containsKey(path)))
                .entrySet()) {
            within(() -> MountProbe.look(mount.getKey(), mount.getValue(), () -> {}), resources)
                    .orElseThrow(() -> new IOException(mount.getKey() + " does not answer"))
                    .forEach((path, file) -> ids.put(path, file.ids()));
        }
        return ids;
    }

    /** Empty if the work takes too long. It then goes on unheeded. */
    private static <T> Optional<T> within(Callable<T> work, HostResources resources)
            throws IOException, InterruptedException {
        FutureTask<T> task = new FutureTask<>(work);
        resources.threads().execute(task);
        try {
            return Optional.of(task.get(LIMIT_MS, TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IOException(Causes.of(e), e);
        }
    }
}
