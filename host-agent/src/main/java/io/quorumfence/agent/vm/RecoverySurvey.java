package io.quorumfence.agent.vm;

import io.quorumfence.agent.vm.core.Obstacles;
import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.host.LibvirtGuests;
import io.quorumfence.agent.vm.host.LinkSpeeds;
import io.quorumfence.agent.vm.host.OwnAddresses;
import io.quorumfence.agent.vm.host.UsageMeter;
import io.quorumfence.agent.vm.host.domain.LibvirtMigrations;
import io.quorumfence.agent.vm.host.image.HostResources;
import io.quorumfence.agent.vm.host.image.MemoryReading;
import io.quorumfence.agent.vm.host.image.StartCheck;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.port.Hypervisor.Place;
import io.quorumfence.agent.vm.host.xml.DiskXml;
import io.quorumfence.agent.vm.survey.Listeners;
import io.quorumfence.agent.vm.survey.MigrationChecks;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.GuestCpu;
import io.quorumfence.model.recovery.HostUsage;
import io.quorumfence.model.recovery.MigrationReport;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.Port;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.VmEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Keeps checking which disks, networks and devices of the cell's VMs this host has, and reports it for placement. */
public final class RecoverySurvey {
    private static final long MEASURE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long PROBE_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long PROBE_PER_NEED_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** In a failover, each coordinator asks for a report after each start, and each start looks at some resource. */
    private static final long ASSESS_NS = TimeUnit.SECONDS.toNanos(2);

    /** The last answer about a pool stands for this long, because a failover keeps libvirt busy. */
    private static final long POOL_NS = TimeUnit.SECONDS.toNanos(10);

    private static final Set<Part.Flaw> UNANSWERED = Set.of(Part.Flaw.SLOW, Part.Flaw.HUNG, Part.Flaw.UNCHECKED);
    /** What a host's CPU can run changes only with its packages. */
    private static final long CPU_NS = TimeUnit.MINUTES.toNanos(1);

    /**
     * What the cell's VMs need of a host. Scans are far more frequent than changes of the catalog.
     *
     * @param hidden the needs that only libvirt can locate, by {@link #kind}
     * @param examined the needs of the stopped VMs that this host is describing
     */
    private record Demand(
            List<VmEntry> vms,
            Set<String> needs,
            Set<String> images,
            Map<String, Set<String>> hidden,
            boolean hasFixedPorts,
            Set<String> examined) {
        static Demand of(List<VmEntry> vms, Set<String> examined) {
            Set<String> needs = new HashSet<>(2 * vms.size());
            needs.addAll(examined);
            for (VmEntry vm : vms) {
                needs.addAll(vm.profile().needs());
                vm.parts().forEach(part -> needs.add(part.need()));
            }
            return new Demand(
                    vms,
                    needs,
                    vms.stream()
                            .flatMap(VmEntry::parts)
                            .filter(part -> part.use().isImage())
                            .map(Part::need)
                            .collect(Collectors.toSet()),
                    needs.stream()
                            .filter(HostResources::needsLocating)
                            .collect(Collectors.groupingBy(RecoverySurvey::kind, Collectors.toSet())),
                    needs.stream().anyMatch(Port::isFixed),
                    examined);
        }
    }

    /** What was wrong with these VMs' parts at that version of the host's resources. */
    private record Flaws(
            List<VmEntry> vms, long version, long atNs, List<RecoveryCalls.Finding> findings, List<String> missing) {
        /** A start changes a VM's entry, but seldom its needs. What a replica must show depends on the VM's host. */
        boolean covers(List<VmEntry> now) {
            return now.size() == vms.size()
                    && IntStream.range(0, vms.size()).allMatch(i -> haveSameNeeds(vms.get(i), now.get(i)));
        }

        private static boolean haveSameNeeds(VmEntry one, VmEntry other) {
            return one.equals(other)
                    || (one.profile().needs().equals(other.profile().needs())
                            && RecoveryCore.replicated(one).findAny().isEmpty()
                            && one.parts().toList().equals(other.parts().toList()));
        }
    }

    private final RecoveryAgent.Spec spec;
    private final Hypervisor hypervisor;
    private final HostResources resources;
    private final Executor threads;
    private final Optional<LibvirtMigrations> migrations;
    private final MigrationChecks migrationChecks;
    private final Optional<LibvirtGuests> guests;
    /** Since when each kind has been waiting for libvirt. */
    private final Map<String, Long> locatingNs = new ConcurrentHashMap<>();

    private final Set<String> located = ConcurrentHashMap.newKeySet();
    private final Map<String, Place> places = new ConcurrentHashMap<>();
    /** When libvirt last answered for all needs of a kind that concerns the CPU. */
    private final Map<String, Long> cpusNs = new ConcurrentHashMap<>();

    /** By the kind of need, why the latest question to libvirt has failed. */
    private final Map<String, String> errors = new ConcurrentHashMap<>();

    private volatile MemoryReading memory = MemoryReading.NONE;
    private volatile List<RecoveryCalls.Obstacle> obstacles = List.of();
    private Map<String, List<String>> networks = Map.of();
    private Set<String> probed = Set.of();
    private volatile Demand demand = Demand.of(List.of(), Set.of());
    private long probedNs;
    private volatile boolean isCrowded;
    private final UsageMeter meter = new UsageMeter(Path.of("/"));
    private volatile Optional<HostUsage> usage = Optional.empty();
    private long measuredNs = System.nanoTime() - MEASURE_NS;

    private volatile MigrationReport estimates = MigrationReport.EMPTY;
    private Flaws flaws = new Flaws(List.of(), -1, 0, List.of(), List.of());

    public RecoverySurvey(
            RecoveryAgent.Spec spec,
            Hypervisor hypervisor,
            Optional<LibvirtGuests> guests,
            HostResources resources,
            Executor threads) {
        this.spec = spec;
        this.hypervisor = hypervisor;
        this.resources = resources;
        this.threads = threads;
        migrations = hypervisor.libvirt().map(LibvirtMigrations::new);
        migrationChecks = new MigrationChecks(this::migrationRefusal, threads);
        this.guests = guests;
    }

    /** Begins the probes that are due, and then fails if an earlier one has. The scan's thread calls it. */
    void renew(HostCommand.Probe probe, Set<String> examined) throws IOException {
        Scan scan = probe.scan();
        List<VmEntry> vms = probe.vms();
        memory = MemoryReading.ofHost();
        if (!vms.equals(demand.vms) || !examined.equals(demand.examined)) {
            demand = Demand.of(vms, examined);
            publish(Set.of(), Map.of());
        }
        obstacles = Obstacles.find(vms, scan, demand.hasFixedPorts ? Listeners.read() : List.of(), spec.bootId());
        Set<String> needs = demand.needs;
        long nowNs = System.nanoTime();
        isCrowded = probe.isCrowded();
        if (!isCrowded || nowNs - measuredNs >= Jobs.CROWDED_PAUSE_NS) {
            measure(scan, vms, nowNs);
            migrations.ifPresent(any -> checkMigrations(scan, nowNs));
        }
        boolean isDue = nowNs - probedNs > PROBE_NS + needs.size() * PROBE_PER_NEED_NS;
        demand.hidden.forEach((kind, hidden) -> {
            if ((isDue || !located.containsAll(hidden)) && locatingNs.putIfAbsent(kind, nowNs) == null) {
                threads.execute(() -> locate(kind, hidden));
            } else if (kind.startsWith(DiskXml.POOL) && nowNs - locatingNs.getOrDefault(kind, nowNs) > POOL_NS) {
                publish(Set.of(kind), Map.of(kind, Place.UNKNOWN));
            }
        });
        if (isDue) {
            resources.checkImages(demand.images);
        }
        if (isDue || !probed.containsAll(needs) || !resources.covers(needs)) {
            resources.probe(needs, named(needs), networkDevices(needs), hypervisor.hasSiteHook(), isDue);
            probed = needs;
            probedNs = isDue ? nowNs : probedNs;
        }
        errors.keySet().removeIf(kind -> !kind.equals(Vitals.NETWORK) && !demand.hidden.containsKey(kind));
        Optional<String> error = errors.values().stream().sorted().findFirst();
        if (error.isPresent()) {
            throw new IOException(error.get());
        }
    }

    private void measure(Scan scan, List<VmEntry> vms, long nowNs) {
        if (nowNs - measuredNs >= MEASURE_NS) {
            measuredNs = nowNs;
            List<VmEntry> running = vms.stream()
                    .filter(vm -> scan.active().containsKey(vm.vm()))
                    .toList();
            // The sizes first: the usage's serial stands for both.
            migrations.ifPresent(access -> estimates = estimate(access, running));
            usage = meter.measure(running, nowNs).map(it -> new HostUsage(it.cpus(), it.cpuPercent(), it.vms(), nowNs));
        }
    }

    private Set<String> named(Set<String> needs) throws IOException {
        Set<String> found = new HashSet<>(hypervisor.resources());
        new OwnAddresses(spec.peers())
                .inNetworksOf(needs.stream()
                        .filter(need -> need.startsWith(Part.ADDRESS))
                        .map(need -> need.substring(Part.ADDRESS.length()))
                        .toList())
                .keySet()
                .forEach(address -> found.add(Part.ADDRESS + address));
        return found;
    }

    /** A fresh look goes first, so that a storage which has just begun to hang holds this thread and not qemu. */
    private Optional<String> migrationRefusal(VmId vm) throws IOException {
        StartCheck.look(demand.vms.stream()
                .filter(entry -> entry.vm().equals(vm))
                .flatMap(VmEntry::parts)
                .flatMap(part -> resources.path(part.need()).stream()));
        return migrations.orElseThrow().refusal(vm);
    }

    private void checkMigrations(Scan scan, long nowNs) {
        Map<VmId, List<Object>> running = new HashMap<>();
        scan.active()
                .forEach((vm, active) -> Optional.ofNullable(scan.described().get(vm))
                        .map(Scan.Described::description)
                        .ifPresent(found -> {
                            String xml = found.definition().live();
                            int devices = xml.substring(Math.max(0, xml.indexOf("<devices")))
                                    .hashCode();
                            running.put(vm, List.of(active.id(), devices, found.blockJob()));
                        }));
        migrationChecks.renew(
                running,
                vm -> Objects.requireNonNull(scan.described().get(vm)).views().values().stream()
                        .noneMatch(
                                view -> view.flaw().filter(UNANSWERED::contains).isPresent()),
                nowNs);
    }

    /** After an error the last answer stands, so that a missing bridge stays known. */
    private Map<String, List<String>> networkDevices(Set<String> needs) {
        Set<String> names = needs.stream()
                .filter(need -> need.startsWith(Vitals.NETWORK))
                .map(need -> need.substring(Vitals.NETWORK.length()))
                .collect(Collectors.toSet());
        try {
            networks = names.isEmpty() || guests.isEmpty()
                    ? Map.of()
                    : guests.get().devices(names);
            errors.remove(Vitals.NETWORK);
        } catch (IOException e) {
            errors.put(Vitals.NETWORK, "libvirt does not name the bridges of its networks: " + Causes.of(e));
        }
        return networks;
    }

    /** The speeds of this host's networks, and its VMs' sizes. A process includes qemu's memory, which is not sent. */
    private MigrationReport estimate(LibvirtMigrations access, List<VmEntry> running) {
        List<MigrationReport.Link> links =
                spec.peers().doors().values().stream()
                        .max(Comparator.comparingInt(List::size))
                        .orElse(List.of())
                        .stream()
                        .map(door -> new MigrationReport.Link(
                                door.plane().value(),
                                LinkSpeeds.towards(door.address()).orElse(null),
                                null))
                        .toList();
        List<MigrationReport.Size> sizes = running.stream()
                .flatMap(vm -> access.usedMiB(vm.profile().name()).stream()
                        .map(used -> new MigrationReport.Size(
                                vm.vm(), Math.min(used, vm.profile().memoryMiB()))))
                .toList();
        return new MigrationReport(List.of(), links, sizes, null);
    }

    /** Does not block. It examines the parts again only if they or this host's resources have changed. One thread. */
    HostCommand.Assessment assess(List<VmEntry> vms, boolean isShuttingDown) {
        long version = resources.version();
        long nowNs = System.nanoTime();
        if ((version != flaws.version && (!isCrowded || nowNs - flaws.atNs >= ASSESS_NS)) || !flaws.covers(vms)) {
            flaws = new Flaws(
                    vms,
                    version,
                    nowNs,
                    RecoveryCore.findings(vms, part -> resources.beforeStart(part, resources.view(part))),
                    vms.stream()
                            .flatMap(entry -> entry.profile().needs().stream())
                            .distinct()
                            .filter(need -> !resources.has(need))
                            .toList());
        }
        MemoryReading now = memory;
        return new HostCommand.Assessment(
                flaws.findings,
                flaws.missing,
                obstacles,
                now.totalMiB(),
                now.availableMiB(),
                now.hugePages(),
                usage,
                new MigrationReport(List.of(), estimates.links(), estimates.sizes(), migrationChecks.refusals()),
                isShuttingDown);
    }

    /** Needs that can hang together. Each pool is a kind of its own, with its volumes. */
    static String kind(String need) {
        if (need.startsWith(DiskXml.VOLUME)) {
            return DiskXml.POOL + need.substring(DiskXml.VOLUME.length()).split("/", 2)[0];
        }
        return need.startsWith(DiskXml.POOL) ? need : need.split(" ", 2)[0] + " ";
    }

    /** Each kind on a connection of its own, because a driver may hang, or a pool that is being refreshed. */
    private void locate(String kind, Set<String> needs) {
        boolean areCpus = kind.equals(Part.CPU) || kind.equals(GuestCpu.NEED);
        Long askedNs = cpusNs.get(kind);
        boolean areAllDue = askedNs == null || System.nanoTime() - askedNs > CPU_NS;
        Set<String> asked = needs.stream()
                .filter(need ->
                        areAllDue || places.getOrDefault(need, Place.UNKNOWN).equals(Place.UNKNOWN))
                .collect(Collectors.toSet());
        try {
            if (!asked.isEmpty()) {
                publish(asked, hypervisor.places(asked, false));
            }
            if (areCpus && areAllDue) {
                cpusNs.put(kind, System.nanoTime());
            }
            errors.remove(kind);
        } catch (IOException | RuntimeException | LinkageError e) {
            errors.put(kind, "libvirt cannot be asked for a " + kind.strip() + ": " + Causes.of(e));
        } finally {
            locatingNs.remove(kind);
        }
    }

    /** Also forgets what no VM needs any more. */
    private synchronized void publish(Set<String> asked, Map<String, Place> found) {
        located.addAll(asked);
        located.retainAll(demand.needs);
        places.keySet().removeAll(asked);
        places.putAll(found);
        places.keySet().retainAll(located);
        resources.located(located, places);
    }
}
