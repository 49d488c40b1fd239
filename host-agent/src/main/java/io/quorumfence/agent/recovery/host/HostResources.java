package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.host.Mounts;
import io.quorumfence.agent.host.disk.DiskAnswer;
import io.quorumfence.agent.host.disk.Disks;
import io.quorumfence.agent.host.disk.Identities;
import io.quorumfence.agent.recovery.host.Hypervisor.Place;
import io.quorumfence.agent.recovery.host.image.Checksums;
import io.quorumfence.agent.recovery.host.image.MountProbe;
import io.quorumfence.agent.recovery.host.xml.CpuFeatures;
import io.quorumfence.agent.recovery.host.xml.DeviceXml;
import io.quorumfence.agent.recovery.host.xml.DiskXml;
import io.quorumfence.model.recovery.GuestCpu;
import io.quorumfence.model.recovery.HugePages;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.Part.Flaw;
import io.quorumfence.model.recovery.Part.Sight;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.VolumeFact;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What this host has under the names of the VMs' parts, and its memory. Each mount is probed by itself, so one that
 * hangs does not hide the disks on the others. Thread-safe.
 */
public final class HostResources {
    public static final String INTERFACE = Vitals.INTERFACE;
    public static final String ADDRESS = "address ";

    private final Executor threads;
    private final Runnable changed;
    private final AtomicLong version = new AtomicLong();
    private final AtomicLong looking = new AtomicLong();
    private final Checksums checksums;
    private final Disks disks;
    private final Map<Path, MountProbe> probes = new ConcurrentHashMap<>();
    private volatile Map<String, MountProbe> probeOfPath = Map.of();
    private volatile Set<String> others = Set.of();
    private volatile Set<String> bridgeless = Set.of();
    private volatile boolean hasSiteHook;
    private volatile Map<String, Optional<Place>> places = Map.of();
    private volatile Identities identities = new Identities(new Mounts(List.of()));

    /** @param changed called when something has been identified for the first time */
    public HostResources(Executor threads, Runnable changed) {
        this(threads, changed, new Disks());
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

    /** Differs whenever a sight may. While a look is under way, the time for which it has waited counts too. */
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
                || need.startsWith(Part.CPU)
                || need.startsWith(GuestCpu.NEED)
                || need.startsWith(DeviceXml.FILTER)
                || need.startsWith(DeviceXml.SECRET_USAGE);
    }

    /** Whether the latest probe found it. Does not block. */
    public boolean has(String need) {
        return sight(Part.of(need, Part.Use.PRESENT))
                .flaw()
                .filter(flaw -> flaw != Flaw.SLOW)
                .isEmpty();
    }

    /** What the latest probe found, for comparing it with the part. Does not block. */
    public Sight sight(Part part) {
        Sight sight = sight(part, false);
        return path(part.need())
                .flatMap(disks::latest)
                .map(state -> with(sight, state))
                .orElse(sight);
    }

    static Sight with(Sight sight, DiskAnswer state) {
        return state.isUsable()
                        || sight.flaw().filter(flaw -> flaw != Flaw.SLOW).isPresent()
                ? sight.with(state.facts())
                : sight.flawed(Flaw.UNUSABLE, state.whyNot());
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

    /** The same for the parts of a VM of this host, by need. A checksum is of use only if its disks are shared. */
    public Map<String, Sight> identify(List<Part> parts) {
        boolean canMove = parts.stream()
                .filter(part -> part.use().writesDisk())
                .noneMatch(part -> part.ids().isEmpty() && sight(part).ids().isEmpty());
        Map<String, Sight> sights = new HashMap<>();
        for (Part part : parts) {
            Sight sight = sight(part, canMove);
            List<String> ids = sight.ids().isEmpty() && sight.flaw().isPresent()
                    ? path(part.need()).map(identities::byName).orElse(List.of())
                    : sight.ids();
            sights.put(
                    part.need(),
                    new Sight(sight.flaw(), ids)
                            .with(path(part.need())
                                    .flatMap(disks::latest)
                                    .map(DiskAnswer::facts)
                                    .orElse(Map.of())));
        }
        return sights;
    }

    /** Tells a part that the site's hook may still prepare from one that will stay as it is. Does not block. */
    public Sight beforeStart(Part part, Sight sight) {
        String needsHook = sight.facts().get(VolumeFact.NEEDS_HOOK);
        if (needsHook != null && !hasSiteHook) {
            return sight.flawed(Flaw.UNUSABLE, needsHook);
        }
        if (!sight.flaw().equals(Optional.of(Flaw.MISSING)) || part.use() == Part.Use.OPTIONAL) {
            return sight;
        }
        return sight.flawed(
                hasSiteHook && canBeMade(part.need()) ? Flaw.UNPREPARED : Flaw.MISSING,
                path(part.need())
                        .map(path -> Disks.activation(part.ids(), path))
                        .orElse(""));
    }

    /** A file that a mounted share lacks is gone, or the share is another one. */
    private boolean canBeMade(String need) {
        return path(need)
                .map(path -> !identities.isShared(path) && !path.startsWith("/sys/"))
                .orElse(need.startsWith(INTERFACE) || bridgeless.contains(need));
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
     * The same on a libvirt host.
     *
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
            interfaces.forEach(nic -> found.add(INTERFACE + nic.getFileName()));
        }
        if (needs.stream().anyMatch(need -> need.startsWith(ADDRESS))) {
            NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .forEach(address -> found.add(ADDRESS + address.getHostAddress()));
        }
        for (HugePages.Pool pool : MemoryReading.ofHost().hugePages().pools()) {
            found.addAll(List.of(HugePages.NEED, HugePages.NEED + " of " + pool.pageKiB() + "kB"));
        }
        bridgeless = networks.entrySet().stream()
                .filter(network -> !network.getValue().isEmpty()
                        && network.getValue().stream().noneMatch(device -> found.contains(INTERFACE + device)))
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
        probeOfPath = index;
        version.incrementAndGet();
        byMount.forEach((mount, paths) ->
                probes.computeIfAbsent(mount, MountProbe::new).begin(paths, allFiles, threads, changed));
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
    Sight named(Part part, Optional<Place> place) {
        if (part.need().startsWith(DiskXml.DEVICE) || part.isRequirement()) {
            return Sight.present(part.ids());
        }
        if (place.map(Place.UNKNOWN::equals).orElse(others.contains(Hypervisor.unknown(part.need())))) {
            // A VM starts without an optional medium whose storage does not answer.
            boolean isStorage =
                    part.need().startsWith(DiskXml.VOLUME) || part.need().startsWith(DiskXml.POOL);
            return Sight.of(isStorage ? Flaw.HUNG : Flaw.UNCHECKED);
        }
        return place.map(found -> Sight.present(found.ids()))
                .orElse(others.contains(part.need()) ? Sight.present(List.of()) : Sight.of(Flaw.MISSING));
    }

    /** A backing file without another id is read only if that can settle something. */
    Sight ofFile(Part part, MountProbe.Found file, Optional<Flaw> flaw, boolean isOwn) {
        boolean isCompared = part.ids().stream().anyMatch(id -> id.startsWith(Checksums.prefix(file.look())));
        if (part.use() != Part.Use.BACKING
                || !file.look().isFile()
                || !(isCompared || (isOwn && file.ids().isEmpty()))) {
            return new Sight(flaw, file.ids());
        }
        return checksums.ids(file.look()).map(ids -> new Sight(flaw, ids)).orElse(Sight.of(Flaw.UNCHECKED));
    }

    private Sight sight(Part part, boolean isOwn) {
        if (GuestCpu.isFeatures(part)) {
            return CpuFeatures.sight(part, places.getOrDefault(part.need(), Optional.empty()));
        }
        if (!places.containsKey(part.need()) && needsLocating(part.need())) {
            return Sight.of(Flaw.UNCHECKED);
        }
        Optional<String> path = path(part.need());
        if (path.isEmpty()) {
            return named(part, places.getOrDefault(part.need(), Optional.empty()));
        }
        MountProbe probe = probeOfPath.get(path.get());
        if (probe == null) {
            return Sight.of(Flaw.UNCHECKED);
        }
        Optional<Flaw> flaw = probe.flaw(path.get());
        return probe.find(path.get())
                .map(file -> ofFile(part, file, flaw, isOwn))
                .orElse(Sight.of(flaw.orElse(Flaw.MISSING)));
    }
}
