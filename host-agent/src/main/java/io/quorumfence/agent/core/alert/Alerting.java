package io.quorumfence.agent.core.alert;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.StandingAlert;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.agent.core.reaction.PolicyView;
import io.quorumfence.model.HostId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.observation.EffectObservation;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Which alerts begin and end; not journalled, for each follows from what is. Whoever delivers them does it aside, and
 * nothing here waits for it.
 */
public final class Alerting {
    private static final long EVERY_NS = 500 * Timing.MILLI;
    /** Told of itself by status and metrics: an alert that cannot be delivered must not ask for another delivery. */
    private static final AlertCode OWN = AlertCode.ALERT_UNDELIVERED;

    private final PolicyView policy;

    private long nextAlertNs = Timing.NEVER;
    private Map<String, StandingAlert> standing = Map.of();
    /** Hosts whose ssh host key is not the pinned one, and what it is. */
    private final Map<HostId, String> strangeKeys = new TreeMap<>();
    /** What ails this host's certificates; empty when nothing does. */
    private String certificates = "";
    /** The last alert that reached nobody; empty when the last one did. */
    private String undelivered = "";

    /** When the VM list was last complete, or held up by a start that waited for this agent. */
    private long listExpectedNs = Timing.NEVER;

    /** The policy's transitions at the last check. */
    private long transitions;

    public Alerting(PolicyView policy) {
        this.policy = policy;
    }

    public Alerting copy(PolicyView policy) {
        Alerting twin = new Alerting(policy);
        twin.nextAlertNs = nextAlertNs;
        twin.standing = standing;
        twin.strangeKeys.putAll(strangeKeys);
        twin.certificates = certificates;
        twin.undelivered = undelivered;
        twin.listExpectedNs = listExpectedNs;
        twin.transitions = transitions;
        return twin;
    }

    public boolean isDue(long nowNs) {
        return nowNs >= nextAlertNs || transitions != policy.transitions();
    }

    /** Takes the alerts that stand now, and delivers those that began or ended. */
    public void update(List<StandingAlert> alerts, long nowNs, Out out) {
        transitions = policy.transitions();
        nextAlertNs = nowNs + EVERY_NS;

        Map<String, StandingAlert> before = this.standing;
        if (alerts.isEmpty() ? before.isEmpty() : List.copyOf(before.values()).equals(alerts)) {
            return; // the common case: nothing has changed, or there is nothing
        }
        Map<String, StandingAlert> standing = new LinkedHashMap<>();
        alerts.forEach(alert -> standing.put(key(alert), alert));
        if (standing.keySet().equals(before.keySet())) {
            return;
        }
        this.standing = Collections.unmodifiableMap(standing);
        before.forEach((key, alert) -> {
            if (!standing.containsKey(key)) {
                deliver(alert, false, out);
            }
        });
        standing.forEach((key, alert) -> {
            if (!before.containsKey(key)) {
                deliver(alert, true, out);
            }
        });
    }

    /** A warning of a lease counts its time down in its text, and is one alert all the same. */
    private static String key(StandingAlert alert) {
        return alert.code().startsWith("lease-") ? alert.code() : alert.code() + ' ' + alert.text();
    }

    private static void deliver(StandingAlert alert, boolean raised, Out out) {
        if (!OWN.is(alert.code())) {
            out.command(new LocalCommand.DeliverAlert(alert.code(), alert.text(), raised, alert.subject()));
        }
    }

    /** The alert stands until the host shows the pinned key again. */
    public void keyCompared(EffectObservation.HostKeyCompared compared) {
        if (compared.trouble().isEmpty()) {
            strangeKeys.remove(compared.host());
        } else {
            strangeKeys.put(compared.host(), compared.trouble());
        }
    }

    public void delivered(EffectObservation.AlertDelivered delivered, Out out) {
        if (delivered.ok()) {
            undelivered = "";
        } else {
            undelivered = "Alert " + delivered.code() + " was not delivered: " + delivered.detail() + ".";
            out.event(new JournalEvent.AlertUndelivered(delivered.code(), delivered.detail()));
        }
    }

    public void certificatesRead(EffectObservation.CertificatesRead read) {
        certificates = read.trouble();
    }

    /** libvirt lists no VM while a start waits for the hook, which takes seconds on slow storage. */
    public void vmsListed(boolean complete, boolean startWaiting, long nowNs) {
        if (complete || startWaiting) {
            listExpectedNs = nowNs;
        }
    }

    /** For how long the VM list has not been complete although no start waited. */
    public long listMissingNs(long nowNs) {
        return nowNs - listExpectedNs;
    }

    /** The last alert that reached nobody; empty when the last one did. */
    public String undelivered() {
        return undelivered;
    }

    public void addDeliveryAndCertificateAlerts(List<StandingAlert> alerts) {
        addDeliveryAndCertificateAlerts(AlertSubject.CELL, alerts);
    }

    public void addDeliveryAndCertificateAlerts(AlertSubject self, List<StandingAlert> alerts) {
        if (!undelivered.isEmpty()) {
            alerts.add(new StandingAlert(OWN, self, undelivered));
        }
        if (!certificates.isEmpty()) {
            alerts.add(new StandingAlert(AlertCode.CERTIFICATE, self, certificates));
        }
    }

    public void addHostKeyAlerts(List<StandingAlert> alerts) {
        strangeKeys.forEach((host, key) -> alerts.add(new StandingAlert(
                AlertCode.SSH_HOST_KEY,
                host,
                host + " presented an SSH key other than its ssh.hostKey: " + key
                        + ". SSH fencing does not log in at that address.")));
    }
}
