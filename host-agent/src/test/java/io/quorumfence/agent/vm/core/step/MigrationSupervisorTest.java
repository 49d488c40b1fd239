package io.quorumfence.agent.vm.core.step;

import static io.quorumfence.agent.vm.core.CoreHost.H2;
import static io.quorumfence.agent.vm.core.CoreHost.VM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.CoreHost;
import io.quorumfence.agent.vm.core.migration.MigrationStep;
import io.quorumfence.agent.vm.core.migration.MigrationSupervisor;
import io.quorumfence.agent.vm.host.port.Hypervisor.MigrationJob;
import io.quorumfence.agent.vm.host.port.Hypervisor.MigrationJob.State;
import io.quorumfence.model.recovery.MigrationReport;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.RecoveryCalls.Transport;
import io.quorumfence.model.recovery.VmFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The supervision of one migration, against a model of qemu's passes and auto-converge. */
class MigrationSupervisorTest {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;
    private static final long GIGABIT = 112 * MIB;
    private static final Migrate DRAIN = new Migrate(VM, H2, Transport.TLS, "", false, null);

    private final CoreHost host = CoreHost.runningTheVm();
    private final Operations operations = host.operations;
    private final List<Long> pauses = new ArrayList<>();
    private MigrationSupervisor supervisor = new MigrationSupervisor(DRAIN, false, 1_000, 1_000);
    private MigrationReport surveyed = MigrationReport.EMPTY;
    private long seconds;

    /** A guest that rewrites its working set in turn, and the qemu that sends it. */
    private static final class Qemu {
        final long total;
        final long workingSet;
        final long dirtyRate;
        long linkRate;
        long remaining;
        long sent;
        long dirty;
        long lastDirtyRate;
        long pass = 1;
        long pauseMs = MigrationJob.DEFAULT_PAUSE_MS;
        long nowMs;
        long passBegunMs;
        long throttledMs;
        int throttle;
        int busyPasses;
        boolean isDone;

        Qemu(long total, long workingSet, long dirtyRate, long linkRate) {
            this.total = total;
            this.workingSet = workingSet;
            this.dirtyRate = dirtyRate;
            this.linkRate = linkRate;
            remaining = total;
        }

        MigrationJob afterASecond() {
            for (int tick = 0; tick < 10 && !isDone; tick++) {
                nowMs += 100;
                throttledMs += throttle > 80 ? 100 : 0;
                long chunk = Math.min(remaining, linkRate / 10);
                remaining -= chunk;
                sent += chunk;
                dirty = Math.min(workingSet, dirty + dirtyRate / 10 * (100 - throttle) / 100);
                if (remaining == 0) {
                    beginPass();
                }
            }
            return new MigrationJob(
                    State.COPYING, total, remaining, sent, lastDirtyRate, pass, throttle, pauseMs, nowMs);
        }

        private void beginPass() {
            lastDirtyRate = dirty * 1000 / (nowMs - passBegunMs);
            if (2 * lastDirtyRate > linkRate && ++busyPasses % 2 == 0) {
                throttle = throttle == 0 ? 20 : Math.min(99, throttle + 10);
            }
            isDone = dirty <= linkRate * pauseMs / 1000;
            remaining = dirty;
            dirty = 0;
            passBegunMs = nowMs;
            pass++;
        }
    }

    private Optional<MigrationStep> look(MigrationJob job) {
        return supervisor.step(job, ++seconds * 1_000);
    }

    /** Returns why it was aborted; empty if it finished or the time is over. */
    private Optional<String> run(Qemu qemu, long limitSeconds) {
        for (long second = 0; second < limitSeconds; second++) {
            MigrationJob job = qemu.afterASecond();
            if (qemu.isDone) {
                break;
            }
            MigrationStep step = look(job).orElse(null);
            if (step instanceof MigrationStep.AllowPause allow) {
                qemu.pauseMs = allow.pauseMs();
                pauses.add(allow.pauseMs());
            } else if (step instanceof MigrationStep.Abort abort) {
                return Optional.of(abort.why());
            }
        }
        return Optional.empty();
    }

    private Optional<String> migrate(Migrate order, Qemu qemu) {
        supervisor = new MigrationSupervisor(order, false, (seconds + 1) * 1_000, (seconds + 1) * 1_000);
        return run(qemu, TimeUnit.DAYS.toSeconds(1));
    }

    /** The second at which the same answer of libvirt leads to the next step. */
    private long secondsUntilAStep(MigrationJob job) {
        long from = seconds;
        while (look(job)
                .filter(step -> !(step instanceof MigrationStep.AllowPause))
                .isEmpty()) {
            assertThat(seconds - from).isLessThan(3_600);
        }
        return seconds - from;
    }

    /** Orders the migration from the host, which then looks at it so often. */
    private void follow(Qemu qemu, int looks) {
        assertThat(host.migrate(DRAIN)).isTrue();
        for (int i = 0; i < looks; i++) {
            host.nowNs += Agenda.SECOND;
            operations.tick();
            operations.end(HostCommand.ReadMigration.class, qemu.afterASecond());
        }
    }

    private void cancelInLibvirt() {
        operations.endMigration(Optional.of(new Call.Failure(Call.Failure.Kind.ABORTED, "canceled by client")));
    }

    private MigrationReport report() {
        return operations.ask(() -> operations.mover.report(surveyed));
    }

    private static Qemu hopeless() {
        return new Qemu(8 * GIB, 4 * GIB, 100 * GIB, GIGABIT);
    }

    private static MigrationJob throttled(int percent, long elapsedMs) {
        return new MigrationJob(State.COPYING, GIB, MIB, GIB, MIB, 20, percent, 2_000, elapsedMs);
    }

    @Test
    void aLargeGuestWhosePassesShrinkIsNeverAbortedNorPausedForLonger() {
        Qemu qemu = new Qemu(256 * GIB, 200 * GIB, 50 * MIB, GIGABIT);
        assertThat(migrate(new Migrate(VM, H2, Transport.TLS, "", false, new Migrate.Limits(2_000, 10_000)), qemu))
                .isEmpty();
        assertThat(qemu.isDone).isTrue();
        assertThat(seconds).isGreaterThan(3_600);
        assertThat(pauses).isEmpty();
    }

    @Test
    void aLargeGuestWithLongPassesGetsTheTimeThatTheThrottleNeeds() {
        Qemu qemu = new Qemu(256 * GIB, 20 * GIB, 200 * MIB, GIGABIT);
        assertThat(migrate(DRAIN, qemu)).isEmpty();
        assertThat(qemu.isDone).isTrue();
        assertThat(qemu.throttle).isBetween(50, 80);
    }

    @Test
    void raisesThePauseStepwiseUntilTheWorkingSetFits() {
        Qemu qemu = new Qemu(GIB, 200 * MIB, 100 * GIB, GIGABIT);
        assertThat(migrate(DRAIN, qemu)).isEmpty();
        assertThat(qemu.isDone).isTrue();
        assertThat(pauses).containsExactly(725L, 1_150L, 1_575L, 2_000L);
    }

    @Test
    void aShortStallLimitGivesUpSoonerAndSaysWhy() {
        Migrate order = new Migrate(VM, H2, Transport.TLS, "", false, new Migrate.Limits(500, 15_000));
        Qemu qemu = new Qemu(GIB, 400 * MIB, 100 * GIB, GIGABIT);
        assertThat(migrate(order, qemu))
                .get()
                .asString()
                .contains("no progress for 15 s", "sent 111.6 MiB/s", "500 ms");
        assertThat(qemu.throttle).isLessThanOrEqualTo(50);
        assertThat(pauses).last().isEqualTo(500L);
    }

    @Test
    void everyMigrationEndsAndNoneThrottlesItsGuestHardForAMinute() {
        Random random = new Random(72);
        for (int round = 0; round < 150; round++) {
            long total = GIB << random.nextInt(9);
            Qemu qemu = new Qemu(
                    total, total >> random.nextInt(7), 8 * MIB << random.nextInt(12), GIGABIT * random.nextInt(1, 26));
            pauses.clear();
            Optional<String> abort = migrate(DRAIN, qemu);
            assertThat(abort.isPresent() || qemu.isDone).as("round %d", round).isTrue();
            assertThat(qemu.throttledMs).as("round %d", round).isLessThan(45_000);
            assertThat(pauses).isSorted().allMatch(pause -> pause <= 2_000);
            assertThat(abort.filter(why -> 2 * qemu.dirtyRate < qemu.linkRate)).isEmpty();
        }
    }

    @Test
    void abortsWhenNothingIsSentAndClosesTheConnectionsIfThatDoesNotHelp() {
        Qemu qemu = new Qemu(256 * GIB, GIB, MIB, GIGABIT);
        run(qemu, 100);
        assertThat(supervisor.isBlocked(seconds * 1_000)).isFalse();
        qemu.linkRate = 0;
        assertThat(run(qemu, 100)).contains("no memory reached h2 for 30 s");
        assertThat(seconds).isEqualTo(130);
        assertThat(supervisor.isBlocked(seconds * 1_000)).isTrue();
        for (int second = 1; second < 5; second++) {
            assertThat(look(qemu.afterASecond())).isEmpty();
        }
        assertThat(look(qemu.afterASecond())).contains(new MigrationStep.Abort("no memory reached h2 for 30 s", true));
    }

    @Test
    void abortsWhenLibvirtStaysSilent() {
        run(hopeless(), 10);
        assertThat(secondsUntilAStep(MigrationJob.of(State.UNKNOWN))).isEqualTo(30);
        assertThat(supervisor.abortReason()).contains("libvirt did not report its progress for 30 s");
    }

    @Test
    void givesTheDestinationTenMinutesToPrepare() {
        assertThat(secondsUntilAStep(MigrationJob.of(State.COPYING))).isEqualTo(601);
    }

    @Test
    void leavesASwitchOverAloneUnlessItHangs() {
        look(throttled(99, 0));
        assertThat(secondsUntilAStep(MigrationJob.of(State.SWITCHING))).isEqualTo(33);
        assertThat(supervisor.abortReason()).get().asString().contains("the switch-over hung");
    }

    @Test
    void waitsForAPauseThatTheOwnerAllowsAndThenClosesTheConnectionsAtOnce() {
        look(new MigrationJob(State.COPYING, GIB, MIB, GIB, MIB, 20, 0, 60_000, 0));
        for (int second = 0; second < 90; second++) {
            assertThat(look(MigrationJob.of(State.SWITCHING))).isEmpty();
        }
        assertThat(look(MigrationJob.of(State.SWITCHING)))
                .get()
                .matches(step -> step instanceof MigrationStep.Abort abort && abort.disconnect());
    }

    @Test
    void closesTheConnectionsOfAQemuThatHangsBeforeItsFirstStatistics() {
        secondsUntilAStep(MigrationJob.of(State.UNKNOWN));
        seconds += 4;
        assertThat(look(MigrationJob.of(State.UNKNOWN)))
                .contains(new MigrationStep.Abort("libvirt did not report its progress for 30 s", true));
    }

    @Test
    void leavesAnOwnersMigrationAlone() {
        for (int second = 0; second < 100; second++) {
            assertThat(look(throttled(99, 20_000 + second * 1_000L))).isEmpty();
        }
    }

    @Test
    void aNewAgentAbortsAtOnceWhatItFindsThrottledHard() {
        operations.step(() -> operations.mover.adopt(List.of(), List.of(new HostCommand.MigrationNote(DRAIN, 0))));
        assertThat(host.core.jobs.migrating.values()).containsExactly(DRAIN);

        host.nowNs += Agenda.SECOND;
        operations.tick();
        operations.end(HostCommand.ReadMigration.class, throttled(90, 50_000));
        assertThat(operations.issued(HostCommand.Steer.class))
                .containsExactly(new HostCommand.Steer(VM, HostCommand.Steer.Means.ABORT, 0));
    }

    @Test
    void aNewAgentLetsASoundMigrationFinish() {
        Qemu qemu = new Qemu(64 * GIB, 32 * GIB, 50 * MIB, GIGABIT);
        while (qemu.pass < 2) {
            qemu.afterASecond();
        }
        supervisor = new MigrationSupervisor(DRAIN, true, 0, seconds * 1_000);
        assertThat(run(qemu, 3_600)).isEmpty();
        assertThat(qemu.isDone).isTrue();
    }

    @Test
    void aNewAgentDoesNotAdoptAJobThatBeganAfterItsPredecessorEnded() {
        seconds = 100;
        supervisor = new MigrationSupervisor(DRAIN, true, 0, seconds * 1_000);
        assertThat(look(throttled(99, 50_000))).contains(new MigrationStep.Ended());
    }

    @Test
    void recordsItsOwnAbortWhateverLibvirtCallsIt() {
        follow(hopeless(), 1_200);
        String line = operations.log().stream()
                .filter(one -> one.startsWith("aborting"))
                .findFirst()
                .orElseThrow();
        String why = line.substring(line.indexOf(": ") + 2);

        cancelInLibvirt();
        VmFailure failure = host.entry().lastFailure().orElseThrow();
        assertThat(failure.abort()).contains(VmFailure.Abort.AGENT);
        assertThat(failure.reason()).endsWith(why);
        assertThat(report().transfers()).isEmpty();
    }

    @Test
    void anOperatorsAbortCountsAsAllTriesOfAnOlderCoordinator() {
        follow(hopeless(), 0);
        cancelInLibvirt();
        String why = "aborted by an operator: libvirt's job was cancelled on h1, as by virsh domjobabort";
        assertThat(host.entry().failures()).containsExactly(new VmFailure(H2, VmFailure.Kind.MIGRATION, 2, why));
    }

    @Test
    void reportsRatesAndTheTimeLeftForTheMemoryInUse() {
        surveyed = new MigrationReport(
                List.of(),
                List.of(new MigrationReport.Link("a", 1_000L, null), new MigrationReport.Link("b", null, null)),
                List.of(new MigrationReport.Size(VM, 112 * 30)),
                null);
        follow(new Qemu(64 * GIB, GIB, MIB, GIGABIT), 10);
        MigrationReport.Transfer transfer = report().transfer(VM).orElseThrow();
        assertThat(transfer.bytesPerSecond()).isBetween(GIGABIT - 100, GIGABIT);
        assertThat(transfer.leftMs()).isBetween(19_900L, 20_100L);
        assertThat(report().links())
                .containsExactly(
                        new MigrationReport.Link("a", 1_000L, transfer.bytesPerSecond()),
                        new MigrationReport.Link("b", null, null));
    }

    @Test
    void reportsNoTimeLeftWithoutProgress() {
        follow(hopeless(), 130);
        MigrationReport.Transfer transfer = report().transfer(VM).orElseThrow();
        assertThat(transfer.leftMs()).isNull();
        assertThat(transfer.sinceProgressMs()).isGreaterThan(10_000);
    }
}
