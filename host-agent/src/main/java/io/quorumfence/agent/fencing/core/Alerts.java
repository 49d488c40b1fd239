package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.wire.api.StatusMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/** What somebody should be told now; a pure reading of the state, with stable codes. */
public final class Alerts {
    private Alerts() {}

    /** The same, as the status shows them. */
    public static List<StatusMessage.Alert> withSubjects(AgentState s, long nowNs) {
        return withSubjects(collect(s, nowNs));
    }

    static List<StatusMessage.Alert> withSubjects(List<StandingAlert> alerts) {
        return alerts.stream()
                .map(alert -> StatusMessage.Alert.of(alert.code(), alert.text(), alert.subject()))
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
                        AlertCode.RELEASE_AWAITED,
                        s.context.self(),
                        s.context.self() + " starts no VM until an operator runs `qf host release " + s.context.self()
                                + " --why TEXT`: " + why + ".")));
        s.permits.addAlerts(alerts);
        s.replica.addCapacityAlerts(s.inventory.vms().size(), alerts);
        s.lease.addAlerts(nowNs, alerts);
        if (settled && s.local.isJoined()) {
            leaseAndWatchdog(s, nowNs, alerts);
        }
        if (settled && !s.inventory.isComplete() && s.alerting.listMissingNs(nowNs) > window) {
            alerts.add(new StandingAlert(
                    AlertCode.VM_LIST_INCOMPLETE,
                    s.context.self(),
                    "The agent on " + s.context.self() + " cannot list all VMs."));
        }
        if (!s.context.hookTrouble().isEmpty()) {
            alerts.add(new StandingAlert(AlertCode.HOOK_NOT_IN_FORCE, s.context.self(), s.context.hookTrouble()));
        }
        if (!s.policy.trouble().isEmpty()) {
            alerts.add(new StandingAlert(
                    AlertCode.SELF_FENCE_MEMORY,
                    s.context.self(),
                    s.context.self() + " cannot save its self-fencing state on the local disk: " + s.policy.trouble()
                            + "."));
        }
        s.alerting.addDeliveryAndCertificateAlerts(AlertSubject.of(s.context.self()), alerts);
        redundancy(s, alerts);
        s.alerting.addHostKeyAlerts(alerts);
        for (HostId host : new TreeSet<>(s.detector.suspects())) {
            if (!mayBeShuttingDown(s, host, nowNs)) {
                alerts.add(new StandingAlert(
                        AlertCode.HOST_SUSPECTED, host, "No heartbeat from " + host + " on any storage or network."));
            }
        }
        s.detector.addAlerts(nowNs, alerts);
        s.briefing.addAlerts(nowNs, alerts);
        s.fencing.addStormAlerts(alerts);
        return alerts;
    }

    /** A host without power takes its links and its BMC with it, which is part of its failure or shutdown. */
    private static void redundancy(AgentState s, List<StandingAlert> alerts) {
        List<StandingAlert> found = new ArrayList<>();
        s.fencing.addPowerAlerts(found);
        s.alerting.addNetworkAlerts(s.context.self(), found);
        found.removeIf(
                alert -> alert.subject().host().filter(host -> isDown(s, host)).isPresent());
        alerts.addAll(found);
    }

    private static boolean isDown(AgentState s, HostId host) {
        return s.detector.isSuspected(host)
                || s.replica
                        .known()
                        .flatMap(record -> record.host(host).filter(entry -> entry.gone() || record.isOver(entry)))
                        .isPresent();
    }

    /** A host that shuts down ends its lease without VMs. Peers may suspect it before the record tells them why. */
    private static boolean mayBeShuttingDown(AgentState s, HostId host, long nowNs) {
        Long sinceNs = s.detector.suspectedSinceNs(host);
        return sinceNs != null
                && nowNs - sinceNs < s.context.timing().selfNs()
                && s.workers
                        .newestBeat(host)
                        .filter(beat -> beat.phase() == HostPhase.LATCHED
                                && beat.vms().vms().isEmpty())
                        .isPresent();
    }

    private static void leaseAndWatchdog(AgentState s, long nowNs, List<StandingAlert> alerts) {
        if (!s.lease.lives(nowNs) && !s.lease.isFrozen() && !s.membership.hasGivenUpLease()) {
            alerts.add(new StandingAlert(
                    AlertCode.NO_LEASE,
                    s.context.self(),
                    s.context.self() + " has no lease, so it starts no VM and fences no peer."));
        }
        if (s.context.isDisabled()) {
            String by = s.policy.memory().switchOrNone().by();
            alerts.add(new StandingAlert(
                    AlertCode.CELL_DISABLED,
                    s.context.self(),
                    Phrases.joined(
                            by + " has disabled Quorumfence on " + s.context.self() + ", so no VM fails over.",
                            SwitchReport.stillArmed(s)
                                    .map(why -> "Its watchdog is still armed: " + why + ".")
                                    .orElse(""))));
        } else if (!s.policy.canArm() || !s.watchdog.isFed()) {
            alerts.add(new StandingAlert(
                    AlertCode.NO_TIME_PROOF,
                    s.context.self(),
                    s.context.self() + " cannot fence itself ("
                            + (s.policy.canArm() ? "its keeper is not feeding the watchdog" : noPromise(s, nowNs))
                            + (s.watchdog.reported().trouble().isEmpty()
                                    ? ""
                                    : ": " + s.watchdog.reported().trouble())
                            + "). If it fails, its VMs need SSH or power fencing, or confirm-dead."));
        }
    }

    /** Where this host stands in its cell. */
    private static void place(AgentState s, List<StandingAlert> alerts) {
        if (s.local.phase() == HostPhase.LATCHED && !s.membership.hasGivenUpLease()) {
            alerts.add(new StandingAlert(
                    AlertCode.LEASE_LOST,
                    s.context.self(),
                    s.context.self()
                            + " lost its lease and is fencing itself. It can rejoin once its VMs are stopped."));
        }
        Optional<StandingAlert> changed = s.storageChange.alert();
        changed.ifPresent(alerts::add);
        s.replica
                .obstacle()
                .filter(why -> changed.isEmpty())
                .ifPresent(why -> alerts.add(new StandingAlert(
                        AlertCode.RECORD_MISFIT,
                        s.context.self(),
                        why + ". If this host is new, add it as docs/reference/members.md describes."
                                + " Otherwise copy members and storages from the agent.yaml of a joined host,"
                                + " and restart this agent.")));
        s.replica.known().ifPresent(record -> {
            if (record.retired().contains(s.context.self())) {
                boolean out = record.gone().contains(s.context.self());
                alerts.add(new StandingAlert(
                        AlertCode.HOST_REMOVED,
                        s.context.self(),
                        s.context.self()
                                + (out
                                        ? " was removed from the cell. Stop and disable its agent."
                                        : " will leave the cell as soon as it has no VMs.")));
            } else if (!s.local.isJoined() && !s.membership.unaware(record).isEmpty()) {
                alerts.add(new StandingAlert(
                        AlertCode.JOIN_WAITS,
                        s.context.self(),
                        s.context.self() + " cannot join until " + Phrases.list(s.membership.unaware(record))
                                + " can see that it was added. Their agents must run and list it in agent.yaml."));
            }
        });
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
        List<WorkerState> silent = new ArrayList<>();
        List<WorkerState> told = new ArrayList<>();
        for (StorageSpec storage : s.context.config().storages()) {
            WorkerState worker = Objects.requireNonNull(s.workers.get(storage.id()));
            long silentNs = worker.unusableNs(nowNs);
            if (silentNs > window) {
                silent.add(worker);
                long warnNs = storage.care().warnAfter().map(Duration::toNanos).orElse(window);
                if (silentNs > warnNs && !storage.care().maintenance()) {
                    told.add(worker);
                }
            }
        }
        // What the cell cannot do without a majority is told whatever a single storage's silence means.
        boolean majorityLost = s.workers.size() - silent.size() < Quorum.majority(s.workers.size());
        if (majorityLost) {
            alerts.add(new StandingAlert(
                    AlertCode.STORAGE_MAJORITY_LOST,
                    s.context.self(),
                    s.context.self() + " " + reasons(silent)
                            + " and has lost the storage majority. It cannot fence a host or issue a permit."));
        } else if (!told.isEmpty()) {
            alerts.add(new StandingAlert(
                    AlertCode.STORAGE_LOST, s.context.self(), s.context.self() + " " + reasons(told) + "."));
        }
    }

    /** Completes "the host ...". */
    private static String reasons(List<WorkerState> workers) {
        Map<Optional<String>, List<String>> byError = new LinkedHashMap<>();
        workers.forEach(worker -> byError.computeIfAbsent(worker.error(), any -> new ArrayList<>())
                .add(worker.id().value()));
        List<String> parts = new ArrayList<>();
        byError.forEach((error, ids) ->
                parts.add(error.map(why -> "cannot use " + Phrases.named("storage", ids) + " (" + why + ")")
                        .orElse("gets no answer from " + Phrases.named("storage", ids))));
        return String.join(", ", parts);
    }
}
