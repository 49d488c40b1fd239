package io.quorumfence.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.model.observation.EffectObservation.CertificatesRead;
import org.junit.jupiter.api.Test;

/** A certificate that is about to end is an alert until there is a new one. */
class CertificateAlertTest {
    private final AgentState state = new AgentState(EarlyWarningTest.config(), EarlyWarningTest.facts());

    @Test
    void standsUntilThereIsANewOne() {
        EffectDesk.take(state, new CertificatesRead("it ends soon"), 1, new Out());
        assertThat(Alerts.standing(state.copy(), 1)).contains(new Alerts.Alert("certificate", "it ends soon"));
        EffectDesk.take(state, new CertificatesRead(""), 1, new Out());
        assertThat(Alerts.standing(state, 1)).extracting(Alerts.Alert::code).doesNotContain("certificate");
    }
}
