package io.quorumfence.agent.vm.host;

import io.quorumfence.agent.vm.host.domain.QemuUsage;
import io.quorumfence.model.recovery.HostUsage;
import io.quorumfence.model.recovery.VmEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Measures the CPU and memory that this host and its VMs use, for placement and the status. One thread uses it. */
public final class UsageMeter {
    private static final double SMOOTHING_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /**
     * The columns of {@code /proc/stat} up to the stolen time. The guests' time, which follows, is in the first two.
     */
    private static final int COLUMNS = 8;

    private static final int IDLE = 3;
    private static final int IO_WAIT = 4;

    /** Two counters, and sums of their increases in which older ones fade. So the first interval has full weight. */
    private record Load(long busyTicks, long allTicks, double busy, double all) {
        static Load after(@Nullable Load before, long busyTicks, long allTicks, double kept) {
            return before == null || busyTicks < before.busyTicks
                    ? new Load(busyTicks, allTicks, 0, 0)
                    : new Load(
                            busyTicks,
                            allTicks,
                            before.busy * kept + (busyTicks - before.busyTicks),
                            before.all * kept + Math.max(0, allTicks - before.allTicks));
        }

        int percent() {
            return all == 0 ? 0 : (int) Math.round(100 * busy / all);
        }
    }

    private final Path root;
    private @Nullable Load host;
    private Map<Path, Load> processes = Map.of();
    private long measuredNs;

    /** @param root the directory that holds {@code proc} and {@code run} */
    public UsageMeter(Path root) {
        this.root = root;
    }

    /** The memory that the process of the VM with this name has; 0 if it has none. Any thread. */
    public static long residentMiB(String name) {
        return QemuUsage.of(name).map(QemuUsage::residentMiB).orElse(0L);
    }

    /** Empty at the first call, and if the kernel does not tell. A VM's CPU load is 0 until its second measurement. */
    public Optional<HostUsage> measure(List<VmEntry> running, long nowNs) {
        double kept = Math.exp((measuredNs - nowNs) / SMOOTHING_NS);
        measuredNs = nowNs;
        List<HostUsage.Vm> vms = vms(running, kept, nowNs);
        try {
            List<String> cpus = Files.readAllLines(root.resolve("proc/stat")).stream()
                    .filter(line -> line.startsWith("cpu"))
                    .toList();
            long[] ticks = cpus.stream()
                    .limit(1)
                    .flatMap(sums -> Stream.of(sums.split(" +")).skip(1).limit(COLUMNS))
                    .mapToLong(Long::parseLong)
                    .toArray();
            if (ticks.length < COLUMNS) {
                return Optional.empty();
            }
            long all = LongStream.of(ticks).sum();
            Load load = Load.after(host, all - ticks[IDLE] - ticks[IO_WAIT], all, kept);
            host = load;
            return load.all == 0
                    ? Optional.empty()
                    : Optional.of(new HostUsage(cpus.size() - 1, Math.min(100, load.percent()), vms));
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    private List<HostUsage.Vm> vms(List<VmEntry> running, double kept, long nowNs) {
        Map<Path, Load> loads = new HashMap<>();
        List<HostUsage.Vm> vms = new ArrayList<>();
        for (VmEntry entry : running) {
            QemuUsage.below(root, entry.profile().name())
                    .ifPresent(process -> process.readCpuTicks().ifPresent(ticks -> {
                        Load load = Load.after(processes.get(process.directory()), ticks, nowNs / TICK_NS, kept);
                        loads.put(process.directory(), load);
                        vms.add(new HostUsage.Vm(entry.vm(), process.residentMiB(), load.percent()));
                    }));
        }
        processes = loads;
        return vms;
    }
}
