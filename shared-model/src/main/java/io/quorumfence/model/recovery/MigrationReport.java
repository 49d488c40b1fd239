package io.quorumfence.model.recovery;

import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What an agent that supervises its migrations knows about them, and what estimates of their duration need.
 *
 * @param transfers the outgoing migrations that have begun to send memory
 * @param links the host's networks, in the order of its configuration
 * @param sizes the running VMs whose size is known; count any other VM with its configured memory
 * @param refusals the running VMs that the host's libvirt or qemu would not migrate anywhere; null from 0.6
 */
public record MigrationReport(
        List<Transfer> transfers,
        List<Link> links,
        List<Size> sizes,
        @Nullable List<RecoveryCalls.Obstacle> refusals) {
    public static final MigrationReport EMPTY = new MigrationReport(List.of(), List.of(), List.of(), null);

    public MigrationReport {
        transfers = List.copyOf(transfers);
        links = List.copyOf(links);
        sizes = List.copyOf(sizes);
    }

    /**
     * One outgoing migration.
     *
     * @param totalBytes the guest's memory
     * @param remainingBytes the memory that is not sent yet, or that the guest has changed since
     * @param sentBytes exceeds the total if memory was sent more than once
     * @param dirtyBytesPerSecond how fast the guest changes its memory; 0 until all memory has been sent once
     * @param throttlePercent the share of CPU time that qemu takes from the guest
     * @param allowedPauseMs for how long the guest may now be paused for the switch-over
     * @param sinceProgressMs since it last sent memory in a pass that was smaller than all earlier ones
     * @param leftMs the estimated time left; null if the migration does not converge, or the rate is not known yet
     */
    public record Transfer(
            VmId vm,
            long totalBytes,
            long remainingBytes,
            long sentBytes,
            long bytesPerSecond,
            long dirtyBytesPerSecond,
            int throttlePercent,
            long allowedPauseMs,
            long elapsedMs,
            long sinceProgressMs,
            @Nullable Long leftMs) {}

    /**
     * One network of the host.
     *
     * @param speedMbit in Mbit/s; null if the device does not report it
     * @param measuredBytesPerSecond the best total rate of the latest outgoing migrations on it; null before the first
     */
    public record Link(
            String plane,
            @Nullable Long speedMbit,
            @Nullable Long measuredBytesPerSecond) {}

    /** The memory that a migration of the idle VM would send. Memory that the guest has never used is not sent. */
    public record Size(VmId vm, long sendMiB) {}

    public Optional<Transfer> transfer(VmId vm) {
        return transfers.stream().filter(transfer -> transfer.vm.equals(vm)).findFirst();
    }

    /** Completes "the host ...". */
    public Optional<String> refusal(VmId vm) {
        return Stream.ofNullable(refusals)
                .flatMap(List::stream)
                .filter(refusal -> refusal.vm().equals(vm))
                .map(RecoveryCalls.Obstacle::why)
                .findFirst();
    }

    /** @param plane empty for the first network, as in {@link RecoveryCalls.Migrate} */
    public Optional<Link> link(String plane) {
        return links.stream()
                .filter(link -> plane.isEmpty() || link.plane.equals(plane))
                .findFirst();
    }
}
