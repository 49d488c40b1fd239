package io.quorumfence.sim.world;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.quorumfence.agent.vm.core.migration.MigrationStep;
import io.quorumfence.agent.vm.core.migration.MigrationSupervisor;
import io.quorumfence.agent.vm.host.port.Hypervisor.MigrationJob;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.RecoveryCalls.Transport;
import io.quorumfence.sim.world.SimLinks.Memory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds the model of qemu against recordings of real ones, and the supervisor against both. See record.py. */
class SimQemuTest {
    private static final Path RECORDINGS = Path.of("src/test/resources/qemu-migrations");
    private static final long GIB = 1_024;
    private static final double GIGABIT = 112;
    private static final Migrate DRAIN =
            new Migrate(new VmId(new UUID(1, 1)), new HostId("h2"), Transport.TLS, "", false, null);

    private record Run(boolean isComplete, int throttlePercent, int harshSeconds) {}

    /** No agent raised the pause in the recordings. This ends where the backlog fits into the agent's longest one. */
    private static List<MigrationJob> recorded(String name) throws IOException {
        List<MigrationJob> jobs = Files.readAllLines(RECORDINGS.resolve(name + ".csv")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line ->
                        Stream.of(line.split(",")).mapToLong(Long::parseLong).toArray())
                .map(n -> new MigrationJob(
                        MigrationJob.State.COPYING, n[1], n[2], n[3], n[4], n[5], (int) n[6], 300, n[0]))
                .toList();
        int end = IntStream.range(1, jobs.size())
                .filter(row -> jobs.get(row).pass() > jobs.get(row - 1).pass())
                .filter(row -> jobs.get(row).remainingBytes() < 1.5 * linkMiB(jobs) * SimLinks.MIB)
                .findFirst()
                .orElseThrow();
        return jobs.subList(0, end);
    }

    private static double linkMiB(List<MigrationJob> jobs) {
        MigrationJob last = jobs.get(jobs.size() - 1);
        return last.sentBytes() / SimLinks.MIB * 1_000 / last.elapsedMs();
    }

    private static void sendASecond(SimQemu qemu, Memory memory, double linkMiB) {
        for (int step = 0; step < 10 && !qemu.isComplete; step++) {
            qemu.send(memory, linkMiB * SimLinks.MIB, 100 * SimCell.MILLI);
        }
    }

    private static Run supervised(boolean isQemu10, Memory memory, double linkMiB) {
        SimQemu qemu = new SimQemu(isQemu10);
        MigrationSupervisor supervisor = new MigrationSupervisor(DRAIN, false, 0, 0);
        qemu.begin(memory);
        int harshSeconds = 0;
        for (long ms = 1_000; !qemu.isSwitching && supervisor.abortReason().isEmpty(); ms += 1_000) {
            assertThat(ms).as("%s", memory).isLessThan(86_400_000);
            sendASecond(qemu, memory, linkMiB);
            harshSeconds += qemu.throttlePercent > 80 ? 1 : 0;
            MigrationStep step = supervisor.step(qemu.job(memory, ms), ms).orElse(null);
            if (step instanceof MigrationStep.AllowPause allow) {
                qemu.allowedPauseMs = allow.pauseMs();
            } else if (step instanceof MigrationStep.LimitThrottle limit) {
                qemu.throttleLimitPercent = limit.percent();
            }
        }
        return new Run(qemu.isSwitching, qemu.throttlePercent, harshSeconds);
    }

    @ParameterizedTest
    @CsvSource({"7.2,io", "7.2,io-held", "7.2,cpu", "10.0,io", "10.0,io-held", "10.0,cpu"})
    void theModelTakesAsLongAndThrottlesAsMuchAsTheRealQemu(String version, String kind) throws IOException {
        List<MigrationJob> real = recorded(version + "-" + kind);
        Memory memory = kind.equals("cpu") ? Memory.busy(100, 16, 4) : Memory.reading(100, 1.95);
        SimQemu qemu = new SimQemu(version.equals("10.0"));
        qemu.allowedPauseMs = DRAIN.limitsOrDefault().maxPauseMs();
        qemu.throttleLimitPercent = kind.equals("io-held") ? 80 : qemu.throttleLimitPercent;
        qemu.begin(memory);
        List<MigrationJob> modelled = new ArrayList<>();
        while (!qemu.isSwitching) {
            sendASecond(qemu, memory, linkMiB(real));
            modelled.add(qemu.job(memory, 0));
        }

        assertThat(modelled.size()).isCloseTo(real.size(), withinPercentage(10));
        for (int second = 0; second < 0.9 * real.size(); second++) {
            assertThat(modelled.get(second).throttlePercent())
                    .as("the throttle after %d s", second)
                    .isCloseTo(real.get(second).throttlePercent(), within(20));
        }
        assertThat(mean(modelled)).isCloseTo(mean(real), within(5.0));
    }

    private static double mean(List<MigrationJob> jobs) {
        return jobs.stream().mapToInt(MigrationJob::throttlePercent).average().orElseThrow();
    }

    private static List<MigrationStep> replay(String name) throws IOException {
        MigrationSupervisor supervisor = new MigrationSupervisor(DRAIN, false, 0, 0);
        return recorded(name).stream()
                .flatMap(job -> supervisor.step(job, job.elapsedMs()).stream())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"7.2-io", "7.2-cpu", "10.0-io-held", "10.0-cpu"})
    void theSupervisorLetsARealMigrationFinish(String name) throws IOException {
        assertThat(replay(name)).noneMatch(MigrationStep.Abort.class::isInstance);
    }

    @Test
    void theSupervisorAsksARealQemu10ForTheLimitThatWasRecorded() throws IOException {
        assertThat(replay("10.0-io-held").stream().filter(MigrationStep.LimitThrottle.class::isInstance))
                .first()
                .isEqualTo(new MigrationStep.LimitThrottle(80));
    }

    @Test
    void aQemuThatIgnoresTheLimitIsAbortedToSpareItsGuest() throws IOException {
        assertThat(replay("10.0-io")).anyMatch(MigrationStep.Abort.class::isInstance);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGuestThatReadsSlowerThanTheLinkArrivesWhateverItsSize(boolean isQemu10) {
        for (long gib : new long[] {1, 4, 14, 64, 256}) {
            for (double share : new double[] {0.3, 0.55, 0.65, 0.8, 0.9}) {
                Run run = supervised(isQemu10, Memory.reading(gib * GIB, share * GIGABIT), GIGABIT);

                assertThat(run.isComplete())
                        .as("%d GiB at %s: %s", gib, share, run)
                        .isTrue();
            }
        }
    }

    @Test
    void qemu10FinishesWhatQemu7DoesAndNeitherThrottlesHardForAMinute() {
        Random random = new Random(98);
        int finished = 0;
        for (int round = 0; round < 200; round++) {
            long sizeMiB = GIB << random.nextInt(9);
            double linkMiB = GIGABIT * random.nextInt(1, 26);
            Memory memory =
                    Memory.busy(sizeMiB, sizeMiB >> random.nextInt(7), linkMiB * Math.pow(2, random.nextDouble(-2, 4)));
            Run older = supervised(false, memory, linkMiB);
            Run newer = supervised(true, memory, linkMiB);

            assertThat(Math.max(older.harshSeconds(), newer.harshSeconds())).isLessThan(45);
            assertThat(newer.isComplete() || !older.isComplete() || older.throttlePercent() > 80)
                    .as("%s on %s MiB/s: %s, %s", memory, linkMiB, older, newer)
                    .isTrue();
            finished += newer.isComplete() ? 1 : 0;
        }
        assertThat(finished).isBetween(100, 199);
    }
}
