package io.quorumfence.agent.vm.host.image;

import io.quorumfence.agent.disk.DiskAnswer;
import io.quorumfence.agent.disk.Disks;
import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.host.Mounts;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.port.Hypervisor.Place;
import io.quorumfence.agent.vm.host.xml.CpuFeatures;
import io.quorumfence.agent.vm.host.xml.DeviceXml;
import io.quorumfence.agent.vm.host.xml.DiskXml;
import io.quorumfence.model.recovery.GuestCpu;
import io.quorumfence.model.recovery.HugePages;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.Part.Flaw;
import io.quorumfence.model.recovery.Part.View;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.VolumeFact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds out whether this host has the disks, networks, devices and memory that the cell's VMs need, so that each VM is
 * placed only where it can start. Each mount is probed by itself, so one that hangs does not hide the disks on the
 * others. Thread-safe.
 */
public final class HostResources {

    private final Executor threads;
    private final Runnable changed;
    private final AtomicLong version = new AtomicLong();
    private final AtomicLong looking = new AtomicLong();
    private final Checksums checksums;
    private final Disks disks;
    private final Map<Path, MountProbe> probes = new ConcurrentHashMap<>();
    /** For the directories of a mount whose probe is held up, perhaps by only one of them. */
    private final Map<Path, MountProbe> directories = new ConcurrentHashMap<>();

    private volatile Map<String, MountProbe> probeOfPath = Map.of();
    private volatile Set<String> others = Set.of();
    private volatile Set<String> bridgeless = Set.of();
    private volatile boolean hasSiteHook;
    private volatile Map<String, Optional<Place>> places = Map.of();
    private volatile Identities identities = new Identities(new Mounts(List.of()));

    /** @param changed called when something has been identified for the first time, or a disk has new facts */
    public HostResources(Executor threads, Runnable changed) {
        this(threads, changed, new Disks(Map.of(), changed));
    }

    public HostResources(Executor threads, Runnable changed, Disks disks) {
        this.disks = disks;
        this.threads = work -> {
            looking.incrementAndGet();
            threads.execute(() -> {
                try {
                    work.run();
                } finally {
                    version.incrementAndGet();
                    looking.decrementAndGet();
                }
            });
        };
        this.changed = changed;
        checksums = new Checksums(this.threads, changed);
    }

    /** Differs whenever a view may. While a look is under way, the time for which it has waited counts too. */
    public long version() {
        return looking.get() > 0 ? version.incrementAndGet() : version.get();
    }

    Executor threads() {
        return threads;
    }

    public Disks disks() {
        return disks;
    }

    /** Whether only {@link Hypervisor.Session#locate} can find it. */
    public static boolean needsLocating(String need) {
        return need.startsWith(DiskXml.VOLUME)
                || need.startsWith(DiskXml.POOL)
                || need.startsWith(Part.CPU)
                || need.startsWith(GuestCpu.NEED)
                || need.startsWith(DeviceXml.FILTER)
                || need.startsWith(DeviceXml.SECRET_USAGE);
    }

    /** Whether the latest probe found it. Does not block. */
    public boolean has(String need) {
        return view(Part.of(need, Part.Use.PRESENT))
                .flaw()
                .filter(flaw -> flaw != Flaw.SLOW)
                .isEmpty();
    }

    /** What the latest probe found, for comparing it with the part. Does not block. */
    public View view(Part part) {
        View view = view(part, false);
        return path(part.need())
                .flatMap(disks::latest)
                .map(state -> with(view, state))
                .orElse(view);
    }

    static View with(View view, DiskAnswer state) {
        return state.isUsable() || view.flaw().filter(flaw -> flaw != Flaw.SLOW).isPresent()
                ? view.with(state.facts())
                : view.flawed(Flaw.UNUSABLE, state.whyNot());
    }

    /** Begins to check those of these images about which a probe says too little. */
    public void checkImages(Set<String> needs) {
        Map<String, MountProbe> known = probeOfPath;
        List<String> paths = needs.stream()
                .flatMap(need -> path(need).stream())
                .filter(path -> Optional.ofNullable(known.get(path))
                        .flatMap(probe -> probe.find(path))
                        .filter(file -> disks.needsCheck(path, file.look()))
                        .isPresent())
                .toList();
        disks.check(identities, paths, threads);
    }

    /** What it has for the parts of a VM of this host, by need. A checksum is of use only if its disks are shared. */
    public Map<String, View> identify(List<Part> parts) {
        boolean canMove = parts.stream()
                .filter(part -> part.use().writesDisk())
                .noneMatch(part -> part.ids().isEmpty() && view(part).ids().isEmpty());
        Map<String, View> views = new HashMap<>();
        for (Part part : parts) {
            View view = view(part, canMove);
            List<String> ids = view.ids().isEmpty() && view.flaw().isPresent()
                    ? path(part.need()).map(identities::byName).orElse(List.of())
                    : view.ids();
            views.put(
                    part.need(),
                    new View(view.flaw(), ids)
                            .with(path(part.need())
                                    .flatMap(disks::latest)
                                    .map(DiskAnswer::facts)
                                    .orElse(Map.of())));
        }
        return views;
    }

    /** Tells a part that the site's hook may still prepare from one that will stay as it is. Does not block. */
    public View beforeStart(Part part, View view) {
        String needsHook = view.facts().get(VolumeFact.NEEDS_HOOK);
        if (needsHook != null && !hasSiteHook) {
            return view.flawed(Flaw.UNUSABLE, needsHook);
        }
        if (!view.flaw().equals(Optional.of(Flaw.MISSING)) || part.use() == Part.Use.OPTIONAL) {
            return view;
        }
        return view.flawed(
                hasSiteHook && canBeMade(part.need()) ? Flaw.UNPREPARED : Flaw.MISSING,
                path(part.need())
                        .map(path -> Disks.activation(part.ids(), path))
                        .orElse(""));
    }

    /** A file that a mounted share lacks is gone, or the share is another one. */
    private boolean canBeMade(String need) {
        return path(need)
                .map(path -> !identities.isShared(path) && !path.startsWith("/sys/"))
                .orElse(need.startsWith(Vitals.INTERFACE) || bridgeless.contains(need));
    }

    /** The file or device behind a need, if that is known. Does not block. */
    public Optional<String> path(String need) {
        return path(need, places.getOrDefault(need, Optional.empty()));
    }

    /** Takes the result of {@link Hypervisor.Session#locate} for these needs. */
    public void located(Set<String> needs, Map<String, Place> found) {
        Map<String, Optional<Place>> now =
                needs.stream().collect(Collectors.toMap(need -> need, need -> Optional.ofNullable(found.get(need))));
        if (!now.equals(places)) {
            places = now;
            version.incrementAndGet();
            changed.run();
        }
    }

    /** Whether the probes so far have covered these needs. */
    public boolean covers(Collection<String> needs) {
        return needs.stream().noneMatch(need -> uncovered(need).isPresent());
    }

    private Optional<String> uncovered(String need) {
        Map<String, MountProbe> known = probeOfPath;
        return path(need)
                .filter(path -> !known.containsKey(path) || !known.get(path).covers(path));
    }

    /**
     * Begins to look for these needs.
     *
     * @param ofHypervisor as {@link Hypervisor#resources}, and the addresses that this host can stand in for
     * @param networks by name, the bridge of each active network, or the devices of which it needs one
     * @param siteHook as {@link Hypervisor#hasSiteHook}
     * @param allFiles false to look only at new files: one VM's start must not make each host look at every disk
     */
    public void probe(
            Set<String> needs,
            Set<String> ofHypervisor,
            Map<String, List<String>> networks,
            boolean siteHook,
            boolean allFiles)
            throws IOException {
        hasSiteHook = siteHook;
        Set<String> found = new HashSet<>(ofHypervisor);
        try (Stream<Path> interfaces = Files.list(Path.of("/sys/class/net"))) {
            interfaces.forEach(nic -> found.add(Vitals.INTERFACE + nic.getFileName()));
        }
        for (HugePages.Pool pool : MemoryReading.ofHost().hugePages().pools()) {
            found.addAll(List.of(HugePages.NEED, HugePages.NEED + " of " + pool.pageKiB() + "kB"));
        }
        bridgeless = networks.entrySet().stream()
                .filter(network -> !network.getValue().isEmpty()
                        && network.getValue().stream().noneMatch(device -> found.contains(Vitals.INTERFACE + device)))
                .map(network -> Vitals.NETWORK + network.getKey())
                .collect(Collectors.toSet());
        found.removeAll(bridgeless);
        others = found;
        Mounts mounts = Mounts.read();
        identities = new Identities(mounts);
        Map<Path, List<String>> byMount = byMount(
                mounts,
                needs.stream()
                        .map(allFiles ? this::path : this::uncovered)
                        .filter(Optional::isPresent)
                        .map(Optional::orElseThrow));
        if (allFiles) {
            probes.keySet().retainAll(byMount.keySet());
        }
        Map<String, MountProbe> index = new HashMap<>(allFiles ? Map.of() : probeOfPath);
        byMount.forEach((mount, paths) -> {
            MountProbe probe = probes.computeIfAbsent(mount, MountProbe::new);
            paths.forEach(path -> index.put(path, probe));
        });
        if (allFiles) {
            probeDirectories(index);
        }
        probeOfPath = index;
        version.incrementAndGet();
        byMount.forEach((mount, paths) ->
                probes.computeIfAbsent(mount, MountProbe::new).begin(paths, allFiles, threads, changed));
    }

    /** A directory's probe takes a path over once it knows something. */
    private void probeDirectories(Map<String, MountProbe> index) {
        Map<Path, List<String>> heldUp = index.keySet().stream()
                .filter(path -> Objects.requireNonNull(index.get(path)).isHeldUp())
                .collect(Collectors.groupingBy(path -> Path.of(path).resolveSibling(".")));
        directories.keySet().retainAll(heldUp.keySet());
        heldUp.forEach((directory, paths) -> {
            MountProbe probe = directories.computeIfAbsent(directory, MountProbe::new);
            paths.stream()
                    .filter(path -> !probe.flaw(path).equals(Optional.of(Flaw.UNCHECKED)))
                    .forEach(path -> index.put(path, probe));
            probe.begin(paths, true, threads, changed);
        });
    }

    /** The local file systems go together. */
    static Map<Path, List<String>> byMount(Mounts mounts, Stream<String> paths) {
        return paths.distinct().collect(Collectors.groupingBy(path -> {
            Mounts.Mount mount = mounts.of(path);
            return mount.isLocal() ? Path.of("/") : mount.point();
        }));
    }

    public static Optional<String> path(String need, Optional<Place> place) {
        return need.startsWith(Part.PATH)
                ? Optional.of(need.substring(Part.PATH.length()))
                : place.map(Place::path).filter(path -> !path.isEmpty());
    }

    /** For a part that is no file or device. */
    View named(Part part, Optional<Place> place) {
        if (part.need().startsWith(DiskXml.DEVICE) || part.isRequirement()) {
            return View.present(part.ids());
        }
        if (place.map(Place.UNKNOWN::equals).orElse(others.contains(Hypervisor.unknown(part.need())))) {
            // A VM starts without an optional medium whose storage does not answer.
            boolean isStorage =
                    part.need().startsWith(DiskXml.VOLUME) || part.need().startsWith(DiskXml.POOL);
            return View.of(isStorage ? Flaw.HUNG : Flaw.UNCHECKED);
        }
        return place.map(found -> View.present(found.ids()))
                .orElse(others.contains(part.need()) ? View.present(List.of()) : View.of(Flaw.MISSING));
    }

    /** A backing file without another id is read only if that can settle something. */
    View ofFile(Part part, MountProbe.Found file, Optional<Flaw> flaw, boolean isOwn) {
        boolean isCompared = part.ids().stream().anyMatch(id -> id.startsWith(Checksums.prefix(file.look())));
        if (part.use() != Part.Use.BACKING
                || !file.look().isFile()
                || !(isCompared || (isOwn && file.ids().isEmpty()))) {
            return new View(flaw, file.ids());
        }
        return checksums.ids(file.look()).map(ids -> new View(flaw, ids)).orElse(View.of(Flaw.UNCHECKED));
    }

    private View view(Part part, boolean isOwn) {
        if (GuestCpu.isFeatures(part)) {
            return CpuFeatures.view(part, places.getOrDefault(part.need(), Optional.empty()));
        }
        if (!places.containsKey(part.need()) && needsLocating(part.need())) {
            return View.of(Flaw.UNCHECKED);
        }
        Optional<String> path = path(part.need());
        if (path.isEmpty()) {
            return named(part, places.getOrDefault(part.need(), Optional.empty()));
        }
        MountProbe probe = probeOfPath.get(path.get());
        if (probe == null) {
            return View.of(Flaw.UNCHECKED);
        }
        Optional<Flaw> flaw = probe.flaw(path.get());
        return probe.find(path.get())
                .map(file -> ofFile(part, file, flaw, isOwn))
                .orElse(View.of(flaw.orElse(Flaw.MISSING)));
    }
}
