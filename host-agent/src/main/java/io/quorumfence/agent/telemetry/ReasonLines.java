package io.quorumfence.agent.telemetry;

import io.quorumfence.agent.fencing.local.Syslog;
import io.quorumfence.agent.fencing.local.Syslog.Severity;
import io.quorumfence.agent.journal.EventSentence;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.VmNames;
import java.util.List;
import java.util.Optional;

/** Writes decisions such as a self-fence to syslog before they take effect, so that the reason is logged. */
public final class ReasonLines {
    private final Syslog syslog;
    private final VmNames names;

    public ReasonLines(Syslog syslog, VmNames names) {
        this.syslog = syslog;
        this.names = names;
    }

    void say(List<JournalEvent> events) {
        for (JournalEvent event : events) {
            severity(event)
                    .ifPresent(severity -> syslog.say(
                            severity,
                            DecisionLog.line(EventSentence.of(event), names) + " event="
                                    + event.getClass().getSimpleName()));
        }
    }

    static Optional<Severity> severity(JournalEvent event) {
        if (event instanceof JournalEvent.SelfFenceStarted
                || event instanceof JournalEvent.LeaseLost
                || event instanceof JournalEvent.SelfFenceEnded
                || event instanceof JournalEvent.ExecuteObeyed) {
            return Optional.of(Severity.CRITICAL);
        }
        if (event instanceof JournalEvent.LeaseWarned
                || event instanceof JournalEvent.WatchdogMissing
                || event instanceof JournalEvent.StorageDropped
                || event instanceof JournalEvent.DeathConfirmed
                || event instanceof JournalEvent.ConfirmationDropped
                || event instanceof JournalEvent.ReleaseAwaited) {
            return Optional.of(Severity.WARNING);
        }
        return event instanceof JournalEvent.LeaseSafeAgain
                        || event instanceof JournalEvent.WatchdogFound
                        || event instanceof JournalEvent.HostReleased
                ? Optional.of(Severity.NOTICE)
                : Optional.empty();
    }
}
