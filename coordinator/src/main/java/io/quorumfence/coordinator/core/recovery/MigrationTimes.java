package io.quorumfence.coordinator.core.recovery;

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

/** Estimates how long migrations take, from the agents' reports. It assumes that the guests are idle. */
final class MigrationTimes {
    /** The time that each migration spends on its permit, on starting qemu and on cleaning up. */
    static final long SETUP_MS = 1_000;

    private static final long ASSUMED_MBIT = 1_000;

    /** What is left of 125,000 after the headers of Ethernet, TCP and TLS. */
    private static final long PAYLOAD_BYTES_PER_MBIT = 115_000;

    private final Map<HostId, HostFindings> reports;
    private final String plane;
    private final Map<HostId, Map<VmId, Long>> sizesMiB = new HashMap<>();
    private final Map<HostId, Optional<Long>> linkRates = new HashMap<>();

    MigrationTimes(Map<HostId, HostFindings> reports, String plane) {
        this.reports = reports;
        this.plane = plane;
    }

    /** Empty if the host's agent is silent, or does not supervise its migrations. */
    Optional<MigrationReport> report(HostId host) {
        return Optional.ofNullable(reports.get(host))
                .map(findings -> findings.capacity.survey())
                .map(Survey::migration);
    }

    Optional<Transfer> transfer(VmEntry entry) {
        return report(entry.at().host()).flatMap(report -> report.transfer(entry.vm()));
    }

    /** What a migration of the VM sends in all. */
    long sizeBytes(VmEntry entry) {
        return sizesMiB.computeIfAbsent(entry.at().host(), this::sizesMiB)
                        .getOrDefault(entry.vm(), entry.profile().memoryMiB())
                << 20;
    }

    /** The remaining memory that qemu reports includes pages that the guest has never used, which cost no time. */
    long leftBytes(VmEntry entry) {
        long sizeBytes = sizeBytes(entry);
        return transfer(entry)
                .map(sending -> sending.sentBytes() < sizeBytes
                        ? Math.min(sending.remainingBytes(), sizeBytes - sending.sentBytes())
                        : Math.min(sending.remainingBytes(), sizeBytes))
                .orElse(sizeBytes);
    }

    /** How long the VM's memory takes on a link that it has to itself. */
    long totalMs(VmEntry entry) {
        return sizeBytes(entry) * 1_000 / estimate(entry.at().host(), List.of()).bytesPerSecond();
    }

    /** How long the rest of the VM's migration takes if it has the link to itself. */
    long leftMs(VmEntry entry) {
        return estimate(entry.at().host(), List.of(entry)).durationMs();
    }

    /** The same at the link's full speed, which a measured rate can only fall short of. Empty if that is unknown. */
    Optional<Long> leastMs(VmEntry entry) {
        return linkRate(entry.at().host()).map(rate -> leftBytes(entry) * 1_000 / rate);
    }

    MigrationEstimate estimate(HostId source, List<VmEntry> vms) {
        Optional<Long> ofLink = linkRate(source);
        Optional<Long> measured = link(source).map(Link::measuredBytesPerSecond).filter(rate -> rate > 0);
        long rate = Stream.concat(measured.stream(), ofLink.stream())
                .min(Long::compare)
                .orElse(ASSUMED_MBIT * PAYLOAD_BYTES_PER_MBIT);
        MigrationEstimate.Basis basis =
                ofLink.isPresent() ? MigrationEstimate.Basis.LINK : MigrationEstimate.Basis.ASSUMED;
        long bytes = vms.stream().mapToLong(this::leftBytes).sum();
        return new MigrationEstimate(
                bytes * 1_000 / rate + vms.size() * SETUP_MS,
                bytes,
                rate,
                measured.equals(Optional.of(rate)) ? MigrationEstimate.Basis.MEASURED : basis);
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
