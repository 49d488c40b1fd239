package io.quorumfence.agent.fencing.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.observation.EffectObservation.CertificatesRead;
import io.quorumfence.wire.api.StatusMessage;
import org.junit.jupiter.api.Test;

/** A certificate that is about to end is an alert until there is a new one. */
class CertificateAlertTest {
    private final AgentState state = new AgentState(EarlyWarningTest.config(), EarlyWarningTest.facts());

    @Test
    void standsUntilThereIsANewOne() {
        EffectDesk.take(state, new CertificatesRead("it ends soon"), 1, new Out());
        assertThat(Alerts.withSubjects(state, 1))
                .extracting(StatusMessage.Alert::code, StatusMessage.Alert::text)
                .contains(tuple("certificate", "it ends soon"));
        EffectDesk.take(state, new CertificatesRead(""), 1, new Out());
        assertThat(Alerts.withSubjects(state, 1))
                .extracting(StatusMessage.Alert::code)
                .doesNotContain("certificate");
    }
}
