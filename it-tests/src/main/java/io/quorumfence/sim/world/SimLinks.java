package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.MigrationReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The memory of hosts and VMs, and the links that carry it in the migrations that recovery orders. Migrations from one
 * host, or to one host, share its link equally. It draws no random number.
 */
public final class SimLinks {
    static final double MIB = 1 << 20;

    /** Ethernet, TCP and TLS leave 94 % of a link to the migration. */
    private static final double BYTES_PER_MBIT = 117_500;

    private static final long STEP_NS = 10 * SimCell.MILLI;

    /**
     * The memory of one VM.
     *
     * @param usedMiB what a migration has to send at least
     * @param hotMiB the part that the guest keeps changing
     * @param dirtyMiBPerSecond how fast it does that when it is not throttled
     * @param speedMiBPerSecond the limit of {@code virsh migrate-setspeed}
     * @param byDevice disks or a network change the memory, which the throttle does not slow
     */
    public record Memory(
            long sizeMiB,
            long usedMiB,
            long hotMiB,
            double dirtyMiBPerSecond,
            double speedMiBPerSecond,
            boolean byDevice) {
        /** It migrates in half a second, also beside another. */
        static final Memory SMALL = new Memory(1_024, 512, 0, 0, 1_024, false);

        public static Memory idle(long sizeMiB) {
            return busy(sizeMiB, 0, 0);
        }

        public static Memory busy(long sizeMiB, long hotMiB, double dirtyMiBPerSecond) {
            return new Memory(sizeMiB, sizeMiB, hotMiB, dirtyMiBPerSecond, Double.MAX_VALUE, false);
        }

        /** A guest that reads from its disks into all of its memory. */
        public static Memory reading(long sizeMiB, double miBPerSecond) {
            return new Memory(sizeMiB, sizeMiB, sizeMiB, miBPerSecond, Double.MAX_VALUE, true);
        }
    }

    /** Set a VM's size before it starts. Its load may change at any time. */
    public final Map<VmId, Memory> memory = new HashMap<>();

    /** Every migration that has begun to send memory, in that order. */
    public final List<SimTransfer> transfers = new ArrayList<>();

    /** Hosts that the memory of migrations does not reach, although they work otherwise. */
    public final Set<SimHost> unreachable = new HashSet<>();

    /** Hosts whose libvirt does not answer a migration's source, although their qemu takes the memory in. */
    public final Set<SimHost> deaf = new HashSet<>();

    /** What happens to each migration once its destination has the whole guest. */
    public Supplier<SimTransfer.Finish> finishes = () -> SimTransfer.Finish.SOUND;

    /** How often a destination has taken Finish, and its source has not had the answer. */
    public int lostFinishes;

    final Map<Handover.Mark, SimTransfer> byMark = new HashMap<>();

    /** Otherwise the hosts have qemu 7.2. */
    public boolean hasQemu10;

    public long hostMiB = 65_536;
    public long speedMbit = 25_000;

    /** From the destination's permit until its qemu takes memory in. */
    public long setupNs = 20 * SimCell.MILLI;

    private final SimCell cell;
    private final List<SimTransfer> sending = new ArrayList<>();
    private long advancedNs;

    SimLinks(SimCell cell) {
        this.cell = cell;
    }

    /** How long a link needs for so much memory. */
    public long neededMs(long mib) {
        return Math.round(mib * MIB * 1_000 / (speedMbit * BYTES_PER_MBIT));
    }

    Memory memoryOf(VmId vm) {
        return memory.getOrDefault(vm, Memory.SMALL);
    }

    List<MigrationReport.Link> links() {
        return List.of(new MigrationReport.Link("migration", speedMbit, null));
    }

    List<MigrationReport.Size> sizes(SimHost host) {
        return host.vms.all().stream()
                .map(vm -> new MigrationReport.Size(vm, memoryOf(vm).usedMiB()))
                .toList();
    }

    void add(SimTransfer transfer) {
        advance();
        transfers.add(transfer);
        sending.add(transfer);
    }

    /** In bytes per second. */
    double rateOf(SimTransfer transfer) {
        long sharers = Math.max(
                sending.stream().filter(other -> other.from == transfer.from).count(),
                sending.stream().filter(other -> other.to == transfer.to).count());
        return Math.min(
                speedMbit * BYTES_PER_MBIT / Math.max(1, sharers),
                memoryOf(transfer.vm).speedMiBPerSecond() * MIB);
    }

    /** Brings all migrations up to the present. Call it before reading or changing one. */
    void advance() {
        long nowNs = cell.time.nowNs();
        sending.removeIf(transfer -> !transfer.isSending());
        while (advancedNs < nowNs && !sending.isEmpty()) {
            long stepNs = Math.min(STEP_NS, nowNs - advancedNs);
            advancedNs += stepNs;
            sending.forEach(transfer -> transfer.send(rateOf(transfer), stepNs));
            sending.removeIf(transfer -> !transfer.isSending());
        }
        advancedNs = nowNs;
    }
}
