package io.quorumfence.agent.diskwatch.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One guest before a model of what qemu shows: completed writes, the threshold's event, and the queue. */
class PendingWritesTest {
    private static final VmId VM = new VmId(new UUID(1, 1));

    private final PendingWrites core = new PendingWrites();
    private long nowNs = 1_000 * Reads.SECOND;
    private long completed;
    private long reads;
    private boolean isArmed;
    private boolean isInFlight;
    private boolean isReading;
    private boolean hangs;
    private boolean hasQueues = true;
    private int calls;
    private int queueCalls;

    PendingWritesTest() {
        list(RunningVm.Pause.NONE);
        pass(1, 0);
    }

    private void list(RunningVm.Pause pause) {
        DiskSource image = new DiskSource(DiskSource.Kind.RBD, "rbd/db", List.of(), true, null);
        core.listed(
                List.of(new RunningVm(
                        VM, 1, "db", 64, pause, List.of(new RunningVm.Disk("vda", List.of(image), false)))),
                nowNs);
    }

    private void touchImage() {
        if (isArmed) {
            isArmed = false;
            core.submitted(VM, "vda", nowNs);
        }
    }

    /** The guest waits for each write before the next, which is the hardest case. Returns whether an alert stood. */
    private boolean pass(int seconds, int writesPerSecond) {
        boolean hasAlerted = false;
        for (int second = 0; second < seconds; second++) {
            nowNs += Reads.SECOND;
            completed += isInFlight && !hangs ? 1 : 0;
            isInFlight &= hangs;
            reads += isReading ? 1 : 0;
            for (int write = 0; write < writesPerSecond && !isInFlight; write++) {
                touchImage();
                isInFlight = hangs;
                completed += hangs ? 0 : 1;
            }
            core.due(nowNs).forEach(this::look);
            hasAlerted |= !core.alerts().isEmpty();
        }
        return hasAlerted;
    }

    private void look(PendingWrites.Disk disk) {
        calls++;
        PendingWrites.Step step = core.counted(disk, completed, nowNs);
        if (step == PendingWrites.Step.ARM) {
            core.armed(disk, true);
            isArmed = true;
        } else if (step == PendingWrites.Step.ASK_QUEUES) {
            queueCalls++;
            Set<String> busy = isInFlight || isReading ? Set.of("0@" + (completed + reads)) : Set.of();
            core.queued(disk, Optional.of(busy).filter(any -> hasQueues), nowNs);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {60, 61, 62, 63, 64, 65, 66, 67, 68, 69})
    void aSteadyWriterThatHangsRaisesTheAlertWithin25SecondsUntilItWrites(int before) {
        assertThat(pass(before, 5)).isFalse();
        hangs = true;
        assertThat(pass(9, 5)).isFalse();
        pass(16, 5);
        assertThat(core.alerts())
                .extracting(DiskAlert::text)
                .containsExactly("Disk vda of VM db has had writes pending for more than 10 s.");
        pass(600, 5);
        assertThat(core.alerts()).hasSize(1);

        hangs = false;
        pass(11, 5);
        assertThat(core.alerts()).isEmpty();
    }

    @Test
    void aWriteThatNoSignShowsIsFoundOnceAllDisksAreInDoubt() {
        isInFlight = true; // since before the agent started
        isArmed = false;
        hangs = true;
        assertThat(pass(120, 5)).isFalse();
        core.doubt(Set.of(VM));
        pass(15, 5);
        assertThat(core.summary().disks()).anyMatch(DiskInput.Counter::isPending);
    }

    @Test
    void anIdleGuestHasNoPendingWriteWhenAllDisksAreInDoubt() {
        hangs = true;
        core.doubt(Set.of(VM));
        assertThat(pass(120, 0)).isFalse();
    }

    @Test
    void anIdleGuestCostsOneLookAndIsAwaitedForHalfAMinute() {
        assertThat(core.awaitingWrite(nowNs)).containsExactly(VM);
        hangs = true;
        assertThat(pass(30, 0)).isFalse();
        assertThat(core.awaitingWrite(nowNs)).isEmpty();
        assertThat(pass(3_600, 0)).isFalse();
        assertThat(calls).isEqualTo(1);
    }

    @Test
    void aFirstWriteThatHangsIsAwaitedUntilItsAlertStands() {
        pass(28, 0);
        hangs = true;
        for (int second = 0; second < 30 && !pass(1, 1); second++) {
            assertThat(core.awaitingWrite(nowNs)).containsExactly(VM);
        }
        assertThat(core.alerts()).extracting(DiskAlert::code).containsExactly(AlertCode.VM_DISK_HANGS);
    }

    @Test
    void aFirstWriteEndsTheWait() {
        pass(3, 1);
        assertThat(core.awaitingWrite(nowNs)).isEmpty();
    }

    @Test
    void aGuestThatStopsWritingRaisesNothingEvenIfItKeepsReading() {
        isReading = true;
        pass(60, 5);
        assertThat(pass(600, 0)).isFalse();
        assertThat(queueCalls).isEqualTo(2);
    }

    @Test
    void aGuestThatWritesNowAndThenGetsNoMonitorCommand() {
        for (int round = 0; round < 100; round++) {
            assertThat(pass(1, 12) || pass(25 + round % 7, 0)).isFalse();
        }
        assertThat(queueCalls).isZero();
    }

    @Test
    void aDiscardIsNoPendingWrite() {
        touchImage();
        assertThat(pass(120, 0)).isFalse();
    }

    @Test
    void aWriteThatHangsIsFoundWhileReadsGoOn() {
        isReading = true;
        hangs = true;
        assertThat(pass(25, 1)).isTrue();
    }

    @Test
    void withoutQueuesASubmittedWriteCountsAfterHalfAMinute() {
        hasQueues = false;
        hangs = true;
        assertThat(pass(29, 1)).isFalse();
        assertThat(pass(15, 1)).isTrue();
    }

    @Test
    void aPausedGuestHasNoPendingWrite() {
        hangs = true;
        assertThat(pass(25, 1)).isTrue();
        list(RunningVm.Pause.OTHER);
        assertThat(pass(60, 0)).isFalse();
    }

    @Test
    void aGuestThatGivesUpAfterItsFirstErrorKeepsItsAlertUntilAWriteSucceeds() {
        core.failed(VM, "vda");
        assertThat(pass(5, 0)).as("a failed read").isFalse();
        touchImage();
        pass(600, 0);
        assertThat(core.alerts()).extracting(DiskAlert::code).containsExactly(AlertCode.VM_DISK_FAILED);
        pass(11, 1);
        assertThat(core.alerts()).isEmpty();
    }
}
