package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.coordinator.recovery.core.plan.MigrationEstimate;
import io.quorumfence.coordinator.recovery.core.plan.MigrationEstimate.Basis;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.MigrationReport;
import io.quorumfence.model.recovery.MigrationReport.Link;
import io.quorumfence.model.recovery.MigrationReport.Transfer;
import io.quorumfence.model.recovery.RecoveryCalls.Survey;
import io.quorumfence.model.recovery.VmEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Estimates from the agents' reports how long migrations take, to tell operators the length of a drain and to choose
 * which VMs can leave a host before it shuts down. It assumes that the guests are idle.
 */
public final class MigrationTimes {
    /** How many migrations leave or reach a host at a time. */
    public static final int AT_ONCE = 2;

    /** The time that each migration spends on its permit, on starting qemu and on cleaning up. */
    private static final long SETUP_MS = 2_000;

    private static final long ASSUMED_MBIT = 1_000;

    /** What is left of 125,000 after the headers of Ethernet, TCP and TLS. */
    private static final long PAYLOAD_BYTES_PER_MBIT = 115_000;

    private final Map<HostId, HostFindings> reports;
    private final String plane;
    private final Map<HostId, Map<VmId, Long>> sizesMiB = new HashMap<>();
    private final Map<HostId, Optional<Long>> linkRates = new HashMap<>();

    public MigrationTimes(Map<HostId, HostFindings> reports, String plane) {
        this.reports = reports;
        this.plane = plane;
    }

    /** Empty if the host's agent is silent, or does not supervise its migrations. */
    public Optional<MigrationReport> report(HostId host) {
        return Optional.ofNullable(reports.get(host))
                .map(findings -> findings.capacity.survey())
                .map(Survey::migration);
    }

    public Optional<Transfer> transfer(VmEntry entry) {
        return report(entry.at().host()).flatMap(report -> report.transfer(entry.vm()));
    }

    /** What a migration of the VM sends in all. */
    public long sizeBytes(VmEntry entry) {
        return sizesMiB.computeIfAbsent(entry.at().host(), this::sizesMiB)
                        .getOrDefault(entry.vm(), entry.profile().memoryMiB())
                << 20;
    }

    /** The remaining memory that qemu reports includes pages that the guest has never used, which cost no time. */
    public long leftBytes(VmEntry entry) {
        long sizeBytes = sizeBytes(entry);
        return transfer(entry)
                .map(sending -> sending.sentBytes() < sizeBytes
                        ? Math.min(sending.remainingBytes(), sizeBytes - sending.sentBytes())
                        : Math.min(sending.remainingBytes(), sizeBytes))
                .orElse(sizeBytes);
    }

    /** How long the VM's memory takes on a link that it has to itself. */
    public long totalMs(VmEntry entry) {
        return sizeBytes(entry) * 1_000 / rate(entry.at().host());
    }

    /** How long the rest of the VM's migration takes at the link's full speed. Empty if that speed is unknown. */
    public Optional<Long> leastMs(VmEntry entry) {
        return linkRate(entry.at().host()).map(rate -> leftBytes(entry) * 1_000 / rate);
    }

    public MigrationEstimate estimate(HostId source, List<VmEntry> vms) {
        long bytes = vms.stream().mapToLong(this::leftBytes).sum();
        long rate = rate(source);
        Basis basis = linkRate(source).isPresent() ? Basis.LINK : Basis.ASSUMED;
        return new MigrationEstimate(
                durationMs(source, bytes, vms.size()),
                bytes,
                rate,
                measuredRate(source).equals(Optional.of(rate)) ? Basis.MEASURED : basis);
    }

    /** One migration is set up while another sends, so either the link or the number of VMs sets the pace. */
    public long durationMs(HostId source, long bytes, int vms) {
        long sendingMs = bytes * 1_000 / rate(source);
        return vms == 0 ? 0 : Math.max(sendingMs + SETUP_MS, (sendingMs + vms * SETUP_MS) / AT_ONCE);
    }

    private long rate(HostId source) {
        return Stream.concat(measuredRate(source).stream(), linkRate(source).stream())
                .min(Long::compare)
                .orElse(ASSUMED_MBIT * PAYLOAD_BYTES_PER_MBIT);
    }

    private Optional<Long> measuredRate(HostId source) {
        return link(source).map(Link::measuredBytesPerSecond).filter(rate -> rate > 0);
    }

    /** In bytes per second: the source's link, unless that of every other host is slower. */
    private Optional<Long> linkRate(HostId source) {
        return linkRates.computeIfAbsent(
                source,
                any -> speedMbit(source)
                        .map(own -> reports.keySet().stream()
                                .filter(other -> !other.equals(source))
                                .mapToLong(
                                        other -> Math.min(own, speedMbit(other).orElse(own)))
                                .max()
                                .orElse(own))
                        .map(mbit -> mbit * PAYLOAD_BYTES_PER_MBIT));
    }

    private Optional<Long> speedMbit(HostId host) {
        return link(host).map(Link::speedMbit).filter(mbit -> mbit > 0);
    }

    private Optional<Link> link(HostId host) {
        return report(host).flatMap(report -> report.link(plane));
    }

    private Map<VmId, Long> sizesMiB(HostId host) {
        Map<VmId, Long> sizes = new HashMap<>();
        report(host).ifPresent(report -> report.sizes().forEach(size -> sizes.put(size.vm(), size.sendMiB())));
        return sizes;
    }
}
