package io.quorumfence.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.journal.JournalAlarm;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

class JournalAlertsTest {
    private long nowNs;
    private final JournalAlerts alerts = new JournalAlerts("journal", new HostId("h1"), () -> nowNs);

    private List<String> codes() {
        return alerts.standing().stream().map(StatusMessage.Alert::code).toList();
    }

    @Test
    void aStallAlertsOnlyWhileItLastsLong() {
        alerts.raised(JournalAlarm.STUCK, "no answer");
        assertThat(codes()).isEmpty();
        nowNs += JournalAlerts.STUCK_NS;
        assertThat(codes()).containsExactly("journal-stuck");
        alerts.cleared(JournalAlarm.STUCK);
        assertThat(codes()).isEmpty();
    }

    @Test
    void tornAndLostEntriesAlertForAWhile() {
        alerts.raised(JournalAlarm.TORN, "torn");
        alerts.raised(JournalAlarm.LOST, "dropped");
        alerts.cleared(JournalAlarm.LOST);
        assertThat(codes()).containsExactlyInAnyOrder("journal-torn", "journal-lost");
        nowNs += JournalAlerts.KEPT_NS;
        assertThat(codes()).isEmpty();
    }
}
