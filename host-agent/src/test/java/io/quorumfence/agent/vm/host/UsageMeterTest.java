package io.quorumfence.agent.vm.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.agent.vm.host.domain.QemuUsage;
import io.quorumfence.agent.vm.host.image.MemoryReading;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.HostUsage;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UsageMeterTest {
    private static final VmEntry DB = VmEntry.first(
            new VmId(new UUID(0, 1)),
            new VmEntry.Location(new HostId("h1"), new UUID(0, 1), 1),
            VmProfile.plain("db", 1_024));

    @TempDir
    Path root;

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    /** On a host with four CPUs, where nothing but the VM has used any CPU time. */
    private Optional<HostUsage> measure(UsageMeter meter, long second, long usedSeconds) throws IOException {
        long half = usedSeconds * 50;
        long rest = second * 200 - half;
        write(
                "proc/stat",
                "cpu  %d 0 %d %d %d 0 0 0 %d 0\n".formatted(half, half, rest, rest, half) + "cpu0 0\n".repeat(4));
        write("run/libvirt/qemu/db.pid", "7");
        write("proc/7/stat", "7 (qemu:a) b) S 1 7 7 0 -1 0 9 0 0 0 %d %d 0 0 20".formatted(half, half));
        write("proc/7/status", "Name:\tqemu\nVmRSS:\t  102400 kB\nVmSwap:\t 4096 kB\nHugetlbPages:\t 2048 kB\n");
        return meter.measure(List.of(DB), TimeUnit.SECONDS.toNanos(second));
    }

    @Test
    void loadIsKnownAfterOneIntervalAndFadesOverAMinute() throws IOException {
        UsageMeter meter = new UsageMeter(root);
        assertThat(measure(meter, 0, 0)).isEmpty();
        for (int second = 5; second <= 300; second += 5) {
            assertThat(measure(meter, second, 2L * second))
                    .contains(new HostUsage(4, 50, List.of(new HostUsage.Vm(DB.vm(), 102, 200))));
        }
        assertThat(measure(meter, 305, 600).orElseThrow().cpuPercent()).isEqualTo(46);
        assertThat(measure(meter, 480, 600).orElseThrow().cpuPercent()).isLessThan(3);
    }

    @Test
    void readsThisProcessFromTheRealKernel() throws IOException {
        Files.createSymbolicLink(root.resolve("proc"), Path.of("/proc"));
        write(
                "run/libvirt/qemu/db.pid",
                Files.readSymbolicLink(Path.of("/proc/self")).toString());
        UsageMeter meter = new UsageMeter(root);
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        Optional<HostUsage.Vm> busy = Optional.empty();
        while (busy.isEmpty() && System.nanoTime() < endNs) {
            busy = meter.measure(List.of(DB), System.nanoTime())
                    .map(usage -> usage.vms().get(0))
                    .filter(vm -> vm.cpuPercent() > 0);
        }
        assertThat(busy.orElseThrow().residentMiB()).isGreaterThan(10);

        write("run/libvirt/qemu/db.pid", "");
        assertThat(meter.measure(List.of(DB), System.nanoTime()).orElseThrow().vms())
                .isEmpty();
    }

    @Test
    void aZombieDoesNotRun() throws IOException {
        // The shell becomes a parent that reaps no child, and that child ends with its input.
        Process parent = new ProcessBuilder("sh", "-c", "exec 3<&0; cat <&3 & echo $!; exec sleep 60").start();
        try {
            String pid = parent.inputReader().readLine();
            assertThat(QemuUsage.runs(pid)).isTrue();

            Await.until(
                    "the parent sleeps",
                    () -> parent.info().command().orElse("").endsWith("sleep"));
            parent.getOutputStream().close();
            Await.until("the child ends", () -> !QemuUsage.runs(pid));
            assertThat(Path.of("/proc", pid)).exists();
            assertThat(QemuUsage.runs("")).isFalse();
        } finally {
            parent.destroyForcibly();
        }
    }

    @ParameterizedTest
    @CsvSource({"8000, 1000, 3000, 6100", "8000, 7000, 3000, 1100", "500, 1000, 200, 100"})
    void whatZfsWouldFreeIsAvailable(long sizeMiB, long minimumMiB, long evictableMiB, long availableMiB)
            throws IOException {
        write("proc/meminfo", "MemTotal: 16777216 kB\nMemAvailable: 102400 kB\n");
        write("proc/spl/kstat/zfs/arcstats", """
                name                            type data
                c_min                           4    %2$d
                size                            4    %1$d
                data_size                       4    %1$d
                mru_evictable_data              4    %3$d
                mru_ghost_evictable_data        4    %3$d
                mfu_evictable_metadata          4    %3$d
                """.formatted(sizeMiB << 20, minimumMiB << 20, evictableMiB << 20));
        assertThat(MemoryReading.below(root).availableMiB()).isEqualTo(availableMiB);
    }
}
