package io.quorumfence.agent.fencing.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.config.Hook;
import io.quorumfence.config.HookMode;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.LocalObservation.HookChecked;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The core relies on an enforcing hook only while libvirt calls it. */
class UncalledHookTest {
    private AgentState state = new AgentState(
            EarlyWarningTest.config().hooked(new Hook(HookMode.ENFORCE, Hook.OFF.deadline())),
            EarlyWarningTest.facts());

    private void take(LocalObservation observation) {
        LocalDesk.take(state, observation, 1, new Out());
    }

    private boolean publishesTheProcessTableAsComplete() {
        take(new LocalObservation.VmsListed(List.of(), false, true, false, false, 0));
        return state.inventory.published().complete();
    }

    @Test
    void theProcessTableIsNoCompleteListWhileStartsBypassTheHook() {
        take(new HookChecked("libvirt has no hook"));
        assertThat(publishesTheProcessTableAsComplete()).isFalse();
        take(new HookChecked(""));
        assertThat(publishesTheProcessTableAsComplete()).isTrue();
    }

    @Test
    void aHostWhoseHookIsNotCalledGivesNoProofAtShutdown() {
        take(new HookChecked("libvirt has no hook"));
        take(new LocalObservation.GoingDown(Optional.empty()));
        assertThat(state.local.goesDown()).isFalse();
    }

    @Test
    void anAlertNamesTheCause() {
        take(new HookChecked("libvirt has no hook"));
        assertThat(Alerts.withSubjects(state, 1))
                .extracting(StatusMessage.Alert::code, StatusMessage.Alert::text)
                .contains(tuple("hook-not-in-force", "libvirt has no hook"));
    }
}
