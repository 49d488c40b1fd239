package io.quorumfence.agent.fencing.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.config.Hook;
import io.quorumfence.config.HookMode;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.observation.LocalObservation.VmsDescribed;
import io.quorumfence.model.observation.LocalObservation.VmsListed;
import io.quorumfence.model.observation.RequestObservation.StartAsked;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The alert {@code vm-list-incomplete} is for a libvirt that hangs, not for one that waits for the hook. */
class VmListAlertTest {
    private AgentState state = new AgentState(
            EarlyWarningTest.config().hooked(new Hook(HookMode.ENFORCE, Hook.OFF.deadline())),
            EarlyWarningTest.facts());
    private final List<VmSeen> running = new ArrayList<>();
    private final long suspectNs = state.context.timing().suspectNs();
    private boolean isScanned = true;
    private long nowNs = state.context.facts().processStartNs() + 10 * suspectNs;

    /** Lets one suspicion time pass and lists the VMs. */
    private boolean alertsAfterList(boolean complete) {
        nowNs += suspectNs;
        LocalDesk.take(
                state, new VmsListed(List.copyOf(running), complete, isScanned, false, false, 0), nowNs, new Out());
        return Alerts.withSubjects(state, nowNs).stream()
                .anyMatch(alert -> alert.code().equals("vm-list-incomplete"));
    }

    @Test
    void theAlertBeginsAfterTwoSuspicionTimesAndEndsWithACompleteList() {
        assertThat(alertsAfterList(true)).isFalse();
        assertThat(alertsAfterList(false)).isFalse();
        assertThat(alertsAfterList(false)).isFalse();
        assertThat(alertsAfterList(false)).isTrue();
        assertThat(alertsAfterList(true)).isFalse();
    }

    @Test
    void aListThatWasNeverCompleteRaisesTheAlert() {
        assertThat(alertsAfterList(false)).isTrue();
    }

    @Test
    void aLibvirtThatAnswersLateBesideStartsRaisesNoAlert() {
        assertThat(alertsAfterList(true)).isFalse();
        for (int pid = 1; pid <= 5; pid++) {
            running.add(new VmSeen(new VmId(new UUID(1, pid)), "v" + pid, pid, pid, "running"));
            for (long endNs = nowNs + RecurringJob.LIMIT_NS / 2; nowNs < endNs; ) {
                assertThat(alertsAfterList(false)).isFalse();
            }
            LocalDesk.take(state, new VmsDescribed(Map.of()), nowNs, new Out());
        }
    }

    @Test
    void aLibvirtThatHangsInAStartRaisesTheAlertLikeAnOverdueJob() {
        assertThat(alertsAfterList(true)).isFalse();
        running.add(new VmSeen(new VmId(new UUID(1, 1)), "v", 1, 1, "running"));
        for (long endNs = nowNs + RecurringJob.LIMIT_NS + suspectNs; nowNs <= endNs; ) {
            assertThat(alertsAfterList(false)).isFalse();
        }
        assertThat(alertsAfterList(false)).isTrue();
    }

    @Test
    void aLateAnswerDoesNotMakeUpForTheProcessTable() {
        assertThat(alertsAfterList(true)).isFalse();
        isScanned = false;
        assertThat(alertsAfterList(false)).isFalse();
        assertThat(alertsAfterList(false)).isFalse();
        LocalDesk.take(state, new VmsDescribed(Map.of()), nowNs, new Out());
        assertThat(alertsAfterList(false)).isTrue();
    }

    @Test
    void aVmThatOneListHasMissedIsNoStart() {
        VmSeen old = new VmSeen(new VmId(new UUID(1, 1)), "old", 1, 1, "running");
        running.add(old);
        assertThat(alertsAfterList(true)).isFalse();
        running.clear();
        isScanned = false;
        assertThat(alertsAfterList(false)).isFalse();
        running.add(old);
        isScanned = true;
        assertThat(alertsAfterList(false)).isFalse();
        assertThat(alertsAfterList(false)).isTrue();
    }

    @Test
    void aStartThatWaitsForTheHookRaisesNoAlert() {
        assertThat(alertsAfterList(true)).isFalse();
        StartAsked start = new StartAsked(new ReplyId(1), new VmId(new UUID(1, 1)), false, 0, nowNs);
        RequestDesk.take(state, start, nowNs, new Out());

        for (int list = 0; list < 4; list++) {
            assertThat(alertsAfterList(false)).isFalse();
        }
    }
}
