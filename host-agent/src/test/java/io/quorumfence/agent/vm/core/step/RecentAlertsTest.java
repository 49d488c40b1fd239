package io.quorumfence.agent.vm.core.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.message.ActiveAlert;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecentAlertsTest {
    @Test
    void theNewestTextOutlastsOneDisagreementAndExpiresWithoutAPoll() {
        RecentAlerts alerts = new RecentAlerts();
        alerts.reported(List.of(new ActiveAlert("recovery-held", "db", AlertSubject.CELL)), 0);
        alerts.reported(List.of(new ActiveAlert("recovery-held", "db, web", AlertSubject.CELL)), 1);
        alerts.reported(List.of(), 2);
        assertThat(alerts.standing(3).toList())
                .extracting(StatusMessage.Alert::text)
                .containsExactly("db, web");
        assertThat(alerts.standing(RecentAlerts.KEPT_NS + 2).toList()).isEmpty();
    }
}
