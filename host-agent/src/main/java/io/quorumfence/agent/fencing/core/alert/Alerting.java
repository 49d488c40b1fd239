package io.quorumfence.agent.fencing.core.alert;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.network.NetworkView;
import io.quorumfence.agent.fencing.core.reaction.PolicyView;
import io.quorumfence.model.HostId;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.observation.EffectObservation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What the core remembers only for its alerts. Not journalled, and no decision reads it. */
public final class Alerting {
    private static final long EVERY_NS = 500 * Timing.MILLI;
    private final PolicyView policy;

    private long nextAlertNs = Timing.NEVER;
    private List<StandingAlert> standing = List.of();
    private LostNetworks networks = LostNetworks.NONE;
    /** Hosts whose ssh host key is not the pinned one, and what it is. */
    private final Map<HostId, String> strangeKeys = new TreeMap<>();
    /** What ails this host's certificates; empty when nothing does. */
    private String certificates = "";
    /** For each receiver whose last delivery failed, the reason. */
    private final Map<String, String> undelivered = new TreeMap<>();

    /** From when a complete VM list is missed. */
    private long listExpectedNs = Timing.NEVER;

    private Optional<Long> libvirtAnsweredNs = Optional.empty();

    /** The policy's transitions at the last check. */
    private long transitions;

    public Alerting(PolicyView policy) {
        this.policy = policy;
    }

    /** The alerts of the last {@link #update}. */
    public List<StandingAlert> standing() {
        return standing;
    }

    public boolean isDue(long nowNs) {
        return nowNs >= nextAlertNs || transitions != policy.transitions();
    }

    /** Announces each alert that has begun or ended. That wakes the agent's ledger, which decides what is sent. */
    public void update(List<StandingAlert> alerts, long nowNs, Out out) {
        transitions = policy.transitions();
        nextAlertNs = nowNs + EVERY_NS;
        if (!alerts.equals(standing)) {
            announce(standing, alerts, false, out);
            announce(alerts, standing, true, out);
            standing = List.copyOf(alerts);
        }
    }

    private static void announce(List<StandingAlert> alerts, List<StandingAlert> except, boolean raised, Out out) {
        alerts.stream()
                .filter(alert -> !AlertCode.ALERT_UNDELIVERED.is(alert.code()))
                .filter(alert -> except.stream()
                        .noneMatch(other -> other.code().equals(alert.code())
                                && other.subject().equals(alert.subject())))
                .forEach(alert -> out.command(
                        new LocalCommand.DeliverAlert(alert.code(), alert.text(), raised, alert.subject())));
    }

    /** @param onHold a hold announces work on the networks, so no new alert is raised */
    public void watchNetworks(AgentContext context, NetworkView peers, boolean onHold, long nowNs) {
        networks = networks.next(context, peers, onHold, nowNs);
    }

    public void addNetworkAlerts(HostId self, List<StandingAlert> alerts) {
        networks.addAlerts(self, alerts);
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
        String receiver = delivered.detail().split(":", 2)[0];
        if (delivered.ok()) {
            undelivered.remove(receiver);
        } else {
            undelivered.put(
                    receiver, "Alert " + delivered.code() + " was not delivered: " + Phrases.ended(delivered.detail()));
            out.event(new JournalEvent.AlertUndelivered(delivered.code(), delivered.detail()));
        }
    }

    public void certificatesRead(EffectObservation.CertificatesRead read) {
        certificates = read.trouble();
    }

    /** A late answer counts too where the process table is a complete list (rule 13). */
    public void libvirtAnswered(long nowNs) {
        libvirtAnsweredNs = Optional.of(nowNs);
        listExpectedNs = nowNs;
    }

    /** libvirt's list waits for each hook that runs. Beside starts it therefore has as long as any recurring job. */
    public void startsHoldList(long nowNs) {
        listExpectedNs = Math.min(nowNs, libvirtAnsweredNs.orElse(Timing.NEVER) + RecurringJob.LIMIT_NS);
    }

    /** For how long a complete VM list has been missed. */
    public long listMissingNs(long nowNs) {
        return nowNs - listExpectedNs;
    }

    /** Empty if the last delivery to each receiver succeeded. */
    public String undelivered() {
        return String.join(" ", undelivered.values());
    }

    public void addDeliveryAndCertificateAlerts(AlertSubject self, List<StandingAlert> alerts) {
        if (!undelivered.isEmpty()) {
            alerts.add(new StandingAlert(AlertCode.ALERT_UNDELIVERED, self, undelivered()));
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
