package io.quorumfence.agent.core;

import io.quorumfence.agent.core.base.StandingAlert;
import io.quorumfence.agent.core.storage.Lane;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.VmTraits;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.quorum.Quorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What somebody should be told now; a pure reading of the state, with stable codes. */
public final class Alerts {
    private Alerts() {}

    /** One alert: a stable code and one line. */
    public record Alert(String code, String text) {}

    /** The alerts that stand. */
    public static List<Alert> standing(AgentState s, long nowNs) {
        return collect(s, nowNs).stream()
                .map(alert -> new Alert(alert.code(), alert.text()))
                .toList();
    }

    static List<StandingAlert> collect(AgentState s, long nowNs) {
        List<StandingAlert> alerts = new ArrayList<>();
        long window = 2 * s.context.timing().suspectNs();
        boolean settled = nowNs - s.context.facts().processStartNs() > window;
        storages(s, nowNs, window, settled, alerts);
        place(s, alerts);
        s.quarantine
                .holds()
                .ifPresent(why -> alerts.add(new StandingAlert(
                        "release-awaited",
                        "host " + s.context.self() + " starts no VM before an operator says `qf host release "
                                + s.context.self() + "`: " + why)));
        s.permits.addAlerts(alerts);
        s.replica.addCapacityAlerts(s.inventory.vms().size(), alerts);
        s.lease.addAlerts(nowNs, alerts);
        if (settled && s.local.isJoined() && !s.lease.lives(nowNs)) {
            alerts.add(new StandingAlert("no-lease", "host " + s.context.self() + " holds no live lease"));
        }
        if (settled && s.local.isJoined() && (!s.policy.canArm() || !s.watchdog.isFed())) {
            alerts.add(new StandingAlert(
                    "no-time-proof",
                    "host " + s.context.self() + " promises no end that a watchdog enforces ("
                            + (s.policy.canArm() ? "its keeper does not feed" : noPromise(s, nowNs))
                            + "); no permit by time will exist for it"
                            + (s.watchdog.reported().trouble().isEmpty()
                                    ? ""
                                    : ": " + s.watchdog.reported().trouble())));
        }
        if (settled && !s.inventory.isComplete() && s.alerting.listMissingNs(nowNs) > window) {
            alerts.add(new StandingAlert(
                    "vm-list-incomplete", "the VMs of host " + s.context.self() + " could not be listed in full"));
        }
        if (!s.context.hookTrouble().isEmpty()) {
            alerts.add(new StandingAlert("hook-not-in-force", s.context.hookTrouble()));
        }
        if (!s.policy.trouble().isEmpty()) {
            alerts.add(new StandingAlert(
                    "self-fence-memory",
                    "the local disk does not keep what the self-fence does: " + s.policy.trouble()));
        }
        s.alerting.addDeliveryAndCertificateAlerts(alerts);
        cached(s, alerts);
        s.fencing.addPowerAlerts(alerts);
        s.alerting.addHostKeyAlerts(alerts);
        for (HostId host : new TreeSet<>(s.detector.suspects())) {
            alerts.add(new StandingAlert("host-suspected", "host " + host + " is silent on both planes"));
        }
        s.detector.addAlerts(nowNs, alerts);
        if (!s.briefing.trouble().isEmpty()) {
            alerts.add(new StandingAlert(
                    AlertCode.NO_STAND_IN.code(),
                    s.context.self() + " has no stand-in, so its VMs stop if its agent does: " + s.briefing.trouble()));
        }
        s.fencing.addStormAlerts(alerts);
        return alerts;
    }

    /** Where this host stands in its cell. */
    private static void place(AgentState s, List<StandingAlert> alerts) {
        if (s.local.phase() == HostPhase.LATCHED) {
            alerts.add(new StandingAlert(
                    "lease-lost", "this life of host " + s.context.self() + " is latched; it acts no more"));
        }
        s.replica
                .obstacle()
                .ifPresent(why -> alerts.add(new StandingAlert(
                        "record-misfit",
                        why + "; copy members and storages from the agent.yaml of a joined host and restart"
                                + " this agent, or admit a new host with `qf cell add-host`")));
        s.replica.known().ifPresent(record -> {
            if (record.retired().contains(s.context.self())) {
                boolean out = record.gone().contains(s.context.self());
                alerts.add(new StandingAlert(
                        "host-removed",
                        "host " + s.context.self()
                                + (out
                                        ? " was taken out of the cell: stop and disable its agent"
                                        : " leaves the cell as soon as it has no VM")));
            } else if (!s.local.isJoined() && !s.membership.unaware(record).isEmpty()) {
                alerts.add(new StandingAlert(
                        "join-waits",
                        "host " + s.context.self() + " joins once hosts " + s.membership.unaware(record)
                                + " have read that it is a member: do their agents run, with it in their agent.yaml?"));
            }
        });
    }

    private static void cached(AgentState s, List<StandingAlert> alerts) {
        if (s.inventory.traits().isEmpty()) {
            return;
        }
        List<VmId> cached = s.inventory.vms().stream()
                .map(VmSeen::vm)
                .filter(vm ->
                        !s.replica.spares(vm) && isCached(s.inventory.traits().get(vm)))
                .sorted()
                .toList();
        if (!cached.isEmpty()) {
            alerts.add(new StandingAlert(
                    "vm-disk-cached",
                    "VMs " + cached
                            + " have disks whose writes wait in this host's page cache: what it holds may reach a"
                            + " shared disk after the VM was ended here and started elsewhere; use cache='none'"));
        }
    }

    private static boolean isCached(@Nullable VmTraits traits) {
        return traits != null && traits.isCached();
    }

    /** Without the seconds that are left, or each would be an alert of its own. */
    private static String noPromise(AgentState s, long nowNs) {
        return switch (s.policy.inForce()) {
            case COOLDOWN -> "it is in its cooldown";
            case STOP_VMS, REBOOT, GRACEFUL_REBOOT -> "it has no watchdog";
            default -> s.policy.why(nowNs);
        };
    }

    private static void storages(AgentState s, long nowNs, long window, boolean settled, List<StandingAlert> alerts) {
        if (!settled) {
            return;
        }
        List<String> silent = new ArrayList<>();
        List<String> told = new ArrayList<>();
        for (StorageSpec storage : s.context.config().storages()) {
            Lane lane = Objects.requireNonNull(s.lanes.get(storage.id()));
            long silentNs = nowNs - lane.okEndNs() - lane.slowRoundNs();
            if (silentNs > window) {
                silent.add(storage.id().value());
                long warnNs = storage.care().warnAfter().map(Duration::toNanos).orElse(window);
                if (silentNs > warnNs && !storage.care().maintenance()) {
                    told.add(storage.id().value());
                }
            }
        }
        // What the cell cannot do without a majority is told whatever a single storage's silence means.
        boolean majorityLost = s.lanes.size() - silent.size() < Quorum.majority(s.lanes.size());
        if (majorityLost) {
            alerts.add(new StandingAlert(
                    "storage-majority-lost", "no answer from storages " + silent + "; nothing can be decided"));
        } else if (!told.isEmpty()) {
            alerts.add(new StandingAlert("storage-lost", "no answer from storages " + told));
        }
    }
}
