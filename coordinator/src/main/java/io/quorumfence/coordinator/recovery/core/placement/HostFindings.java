package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.model.Capability;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.GuestCpu;
import io.quorumfence.model.recovery.HostUsage;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.MigrationReport;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure.Kind;
import io.quorumfence.model.recovery.VolumeFact;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tells placement from one host's report whether that host has what a VM needs, such as its disks and CPU features. If
 * the VM's entry has no {@link Machine}, only the names of its needs are compared.
 */
public final class HostFindings {
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int MEMORY_STEPS = 64;
    private static final String ONE_PRIMARY = "its connection to the VM's host allows only one Primary;"
            + " set allow-two-primaries as in docs/reference/drbd.md#live-migration";

    public final RecoveryCalls.Capacity capacity;

    /** Completes "the host ...". No plan counts on such a host, but a VM that is down may go there in the end. */
    public final Optional<String> failingJob;

    final HostVitals vitals;
    public final Map<VmId, StopCalls.Asked> stopping = new HashMap<>();
    /** False for an agent of version 0.6. */
    public final boolean takesLists;

    /** The VMs that the host is starting, or has in its list of starts. */
    public final Set<VmId> starting;

    private final HostId host;
    private final RecoveryCalls.Cursor cursor;
    private final long heardNs;
    private final Map<HostId, Long> stuckAt;
    private final Set<String> missing;
    private final Map<String, RecoveryCalls.Finding> flaws = new HashMap<>();
    private final Map<VmId, String> obstacles = new HashMap<>();
    /** Spares making the key of each sound part. */
    private final Set<String> flawedNeeds = new HashSet<>();

    /** @param stuckAt by author, the stamp of the catalog that the host has lastingly not got beyond */
    public HostFindings(
            HostId host,
            RecoveryCalls.Report report,
            Optional<String> failingJob,
            Map<HostId, Long> stuckAt,
            long heardNs) {
        this.failingJob = failingJob;
        this.stuckAt = stuckAt;
        this.host = host;
        this.heardNs = heardNs;
        cursor = report.feed().next();
        capacity = report.capacity();
        takesLists = report.capabilities() != null && report.capabilities().contains(Capability.START_LISTS.name());
        starting = report.intents() == null
                ? Set.of()
                : Set.copyOf(report.intents().starting());
        Optional.ofNullable(report.stops())
                .ifPresent(stops -> stops.guests().forEach(guest -> stopping.put(guest.vm(), guest)));
        vitals = new HostVitals(capacity.survey().vitals());
        failingJob.ifPresent(vitals::avoid);
        missing = Set.copyOf(capacity.missing());
        capacity.survey().findings().forEach(found -> flaws.put(found.part(), found));
        Optional.ofNullable(capacity.survey().obstacles())
                .ifPresent(all -> all.forEach(found -> obstacles.put(found.vm(), found.why())));
        flaws.keySet().forEach(key -> flawedNeeds.add(Part.needOf(key)));
    }

    public boolean isOld(long nowNs) {
        return nowNs - heardNs > REPORT_NS;
    }

    /** The report without the measurements that differ in each one. Free memory counts in coarse steps. */
    public List<?> essence() {
        return List.of(
                host,
                cursor,
                stopping,
                failingJob,
                stuckAt,
                capacity.trouble(),
                capacity.totalMiB(),
                capacity.availableMiB() * MEMORY_STEPS / Math.max(1, capacity.totalMiB()),
                capacity.missing(),
                capacity.migrations(),
                capacity.survey().with(MigrationReport.EMPTY).with(new HostUsage(0, 0, List.of())));
    }

    public boolean isCalm() {
        return capacity.trouble().isEmpty()
                && vitals.isUntroubled()
                && shutdown().isEmpty();
    }

    public Optional<RecoveryCalls.Shutdown> shutdown() {
        return Optional.ofNullable(capacity.survey().shutdown());
    }

    /**
     * Completes "the host ...".
     *
     * @param isNamed the VM's policy names this host
     */
    public Optional<String> objection(VmEntry entry, Kind move, boolean isNamed) {
        return unmetNeed(entry, move, isNamed).or(() -> cpuDoubt(entry, move).filter(why -> !why.isEmpty()));
    }

    /** Why the running guest may not work on this host's CPU. The text is empty if the host could not compare them. */
    private Optional<String> cpuDoubt(VmEntry entry, Kind move) {
        Machine machine = entry.machine();
        if (move != Kind.MIGRATION || machine == null) {
            return Optional.empty();
        }
        return machine.parts().stream()
                .filter(part -> GuestCpu.isFeatures(part) && flawedNeeds.contains(part.need()))
                .flatMap(part -> Stream.ofNullable(flaws.get(part.key())))
                .map(found -> Objects.requireNonNullElse(found.why(), ""))
                .findFirst();
    }

    private Optional<String> unmetNeed(VmEntry entry, Kind move, boolean isNamed) {
        Machine machine = entry.machine();
        if (machine != null) {
            for (Part part : machine.partsOn(host)) {
                Optional<String> objection = finding(part)
                        .flatMap(found ->
                                part.objection(found.exactFlaw(), isNamed, Objects.requireNonNullElse(found.why(), "")))
                        .or(() -> move == Kind.MIGRATION
                                ? VolumeFact.NO_MIGRATION
                                        .of(part)
                                        .or(() -> Optional.of(ONE_PRIMARY).filter(why -> has(part, VolumeFact.BUSY)))
                                        .map(why -> "cannot open " + part.need() + " while the VM runs: " + why)
                                : unprovenReplica(entry, part));
                if (objection.isPresent()) {
                    return objection;
                }
            }
            return Optional.empty();
        }
        return entry.profile().needs().stream()
                .filter(missing::contains)
                .map(need -> "does not see " + need)
                .findFirst();
    }

    /** The host cannot check or start a VM whose latest change it lacks. */
    Optional<String> lackOfChange(VmEntry entry, Catalog catalog) {
        return stuckAt.isEmpty() || entry.machine() == null
                ? Optional.empty()
                : catalog.latestChange(entry.vm())
                        .filter(change -> change.stamp() > stuckAt.getOrDefault(change.by(), Long.MAX_VALUE))
                        .map(change -> "cannot fetch its definition from the other hosts");
    }

    public Optional<String> obstacle(VmEntry entry) {
        return Optional.ofNullable(obstacles.get(entry.vm()));
    }

    public boolean isChecking(VmEntry entry) {
        return has(entry, flaw -> flaw == Part.Flaw.UNCHECKED);
    }

    boolean isSlowFor(VmEntry entry) {
        return has(entry, flaw -> flaw == Part.Flaw.SLOW);
    }

    /** Whether the VM would start here without something, such as a removable medium or its autostart. */
    public boolean isSecondBest(VmEntry entry, Kind move) {
        return vitals.isRecovering(entry)
                || cpuDoubt(entry, move).isPresent()
                || has(entry, flaw -> flaw != Part.Flaw.SLOW);
    }

    boolean lacksReplica(VmEntry entry) {
        Machine machine = entry.machine();
        return machine != null && machine.parts().stream().anyMatch(part -> has(part, VolumeFact.REMOTE));
    }

    /** The VM's last host has each write on its own replica, whatever DRBD calls that host. */
    private Optional<String> unprovenReplica(VmEntry entry, Part part) {
        boolean isOwn = host.equals(entry.at().host()) && !has(part, VolumeFact.REMOTE);
        return isOwn || !has(part, VolumeFact.READ_REPLICAS)
                ? Optional.empty()
                : Optional.ofNullable(flaws.get(VolumeFact.READ_REPLICAS.key(part)))
                        .map(found -> "cannot use " + part.need() + ": " + found.why());
    }

    private boolean has(Part part, VolumeFact drawback) {
        return !flaws.isEmpty() && part.use().writesDisk() && flaws.containsKey(drawback.key(part));
    }

    private boolean has(VmEntry entry, Predicate<Part.Flaw> kind) {
        Machine machine = entry.machine();
        return machine != null
                && !flaws.isEmpty()
                && machine.parts().stream()
                        .anyMatch(part -> finding(part)
                                .map(RecoveryCalls.Finding::exactFlaw)
                                .filter(kind)
                                .isPresent());
    }

    private Optional<RecoveryCalls.Finding> finding(Part part) {
        return flawedNeeds.contains(part.need()) && !part.isRequirement()
                ? Optional.ofNullable(flaws.get(part.key()))
                : Optional.empty();
    }
}
