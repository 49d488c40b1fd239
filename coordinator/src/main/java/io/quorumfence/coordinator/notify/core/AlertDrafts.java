package io.quorumfence.coordinator.notify.core;

import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notice.Content;
import io.quorumfence.coordinator.protocol.Notice.Phase;
import io.quorumfence.coordinator.protocol.Notice.Topic;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.Severity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Drafts one message for each alert code, so that a storage that all hosts have lost is reported once. */
final class AlertDrafts {
    static final Topic UNREACHABLE = new Topic("cell-unreachable", "", Severity.CRITICAL.word());

    private static final Duration URGENT = Duration.ofSeconds(15);
    private static final Duration USUAL = Duration.ofMinutes(1);
    private static final Duration RESTARTS = Duration.ofMinutes(5);
    private static final Duration MAINTENANCE = Duration.ofHours(1);
    private static final Duration CLEARED = Duration.ofSeconds(30);

    /** Each stands for damage that is done, and may stand only for seconds. */
    private static final Set<AlertCode> AT_ONCE = EnumSet.of(
            AlertCode.TWO_WRITERS,
            AlertCode.GUEST_HUNG,
            AlertCode.GUEST_PANICKED,
            AlertCode.START_FORCED,
            AlertCode.VMS_WITHOUT_STORAGE,
            AlertCode.FAILOVER_SUSPENDED);

    /** These come and go while a cell is set up or changed, or its services restart. */
    private static final Set<AlertCode> OF_RESTARTS = EnumSet.of(
            AlertCode.AGENT_AWAY,
            AlertCode.HOOK_NOT_IN_FORCE,
            AlertCode.JOIN_WAITS,
            AlertCode.NO_LEASE,
            AlertCode.NO_STAND_IN,
            AlertCode.NO_TIME_PROOF,
            AlertCode.RECEIVER_FAILING,
            AlertCode.RECORD_MISFIT,
            AlertCode.STORAGES_CHANGED);

    /** These follow from the absence of any host. */
    private static final Set<AlertCode> OF_ABSENCE = EnumSet.of(
            AlertCode.FAILOVER_BLOCKED,
            AlertCode.RECOVERY_AT_RISK,
            AlertCode.TOO_FEW_COORDINATORS,
            AlertCode.TOO_FEW_HOSTS);

    /** These say that a planned absence has gone wrong, which its own message does not. */
    private static final Set<AlertCode> OVERDUE = EnumSet.of(AlertCode.HOST_OVERDUE, AlertCode.REBOOT_HALTED);

    /** The messages about incidents and VMs say the same. */
    private static final Set<AlertCode> REPEATED = EnumSet.of(
            AlertCode.HOST_SUSPECTED, AlertCode.LEASE_LOST, AlertCode.RECOVERY_BLOCKED, AlertCode.RECOVERY_HELD);

    private AlertDrafts() {}

    /** All that a coordinator says while it does not see the cell. */
    static List<Draft> unreachable(String coordinator, Moment now) {
        List<String> silent = now.cell().silent();
        if (now.cell().isOnHold() || silent.isEmpty() || now.cell().isPoweredDown()) {
            return List.of();
        }
        List<String> lines = List.of(
                coordinator + " gets no status from " + Phrases.some(silent) + ", and finds no coordinator that does.",
                "Either they are down and no VM can fail over, or this coordinator is cut off.",
                Draft.nextStep("Check the power, the network and the agents, and run qf status on each host."));
        return List.of(new Draft(
                UNREACHABLE,
                new Content(
                        Phase.BEGUN, now.sinceMs(UNREACHABLE), List.of(), List.of(), "most hosts do not answer", lines),
                now.cell().hasFailure() ? URGENT : VmDrafts.OVERDUE));
    }

    static List<Draft> of(Moment now) {
        Map<String, List<Alert>> byCode = now.cell().alerts().stream()
                .filter(alert -> !isAmong(REPEATED, alert.code()))
                .filter(alert -> isAmong(AT_ONCE, alert.code())
                        || isAmong(OVERDUE, alert.code())
                        || !now.cell().hasIncident(alert.host()))
                .collect(Collectors.groupingBy(Alert::code, TreeMap::new, Collectors.toList()));
        List<Draft> drafts = new ArrayList<>();
        byCode.forEach((code, alerts) -> drafts.add(raised(code, alerts, now)));
        for (Notice told : now.log().open()) {
            Topic topic = told.topic();
            if (topic.incident().isEmpty()
                    && !topic.equals(VmDrafts.DOWN)
                    && !topic.equals(RestartDrafts.RESTARTED)
                    && !topic.equals(ShutdownDrafts.SHUTDOWN)
                    && !byCode.containsKey(topic.code())
                    && isKnownOver(told.content().hosts(), now.cell())) {
                drafts.add(now.over(
                        told,
                        topic.code() + " is over" + on(told.content().hosts()),
                        List.of(now.ending(told)),
                        CLEARED));
            }
        }
        return drafts.stream()
                .filter(draft ->
                        !now.cell().isOnHold() || isAmong(AT_ONCE, draft.topic().code()))
                .toList();
    }

    /** The alerts of a host also vanish when it stops answering. */
    private static boolean isKnownOver(List<String> hosts, CellReport cell) {
        List<String> members =
                hosts.stream().filter(host -> cell.host(host).isPresent()).toList();
        return members.isEmpty()
                || (members.stream().noneMatch(cell.silent()::contains)
                        && !members.stream().allMatch(cell::hasIncident));
    }

    private static Draft raised(String code, List<Alert> alerts, Moment now) {
        Severity severity = AlertCode.severity(code);
        Topic topic = new Topic(code, "", severity.word());
        List<String> hosts = alerts.stream()
                .flatMap(alert -> AlertCode.STORAGE_MAJORITY_LOST.is(code) && alert.host() == null
                        ? alert.raisedBy().stream()
                        : Stream.ofNullable(alert.host()))
                .sorted()
                .toList();
        List<String> vms = alerts.stream()
                .flatMap(alert -> alert.vms().stream())
                .map(VmRef::vm)
                .toList();
        List<String> lines = new ArrayList<>(
                Draft.some(alerts.stream().map(Alert::line).distinct().toList()));
        lines.add(Draft.nextStep(alerts.get(0).nextStep()));
        // An alert that spreads is news. One that recedes is news only when it is over.
        Content content = now.log()
                .open(topic)
                .map(Notice::content)
                .filter(told -> Set.copyOf(told.vms()).containsAll(vms))
                .filter(told -> hosts.stream()
                        .allMatch(host ->
                                Collections.frequency(hosts, host) <= Collections.frequency(told.hosts(), host)))
                .orElseGet(() -> new Content(Phase.BEGUN, now.sinceMs(topic), hosts, vms, code + on(hosts), lines));
        return new Draft(topic, content, delay(code, severity, now.cell()));
    }

    private static Duration delay(String code, Severity severity, CellReport cell) {
        if (isAmong(AT_ONCE, code)) {
            return Duration.ZERO;
        }
        if (severity == Severity.CRITICAL && (cell.hasFailure() || !isAmong(OF_ABSENCE, code))) {
            return URGENT;
        }
        boolean isAway = !cell.incidents().isEmpty();
        boolean isDrained = cell.hosts().stream().anyMatch(HostCondition::drained);
        // A quorum storage may run on the host that is away.
        boolean isConsequence =
                isAmong(OF_ABSENCE, code) ? isAway || isDrained : isAway && AlertCode.STORAGE_LOST.is(code);
        if (isConsequence && !cell.hasFailure()) {
            return MAINTENANCE;
        }
        return isAmong(OF_RESTARTS, code) || isAmong(OF_ABSENCE, code) ? RESTARTS : USUAL;
    }

    /** Whether hosts raise this alert just because they, their peers or the storages go off or come up. */
    static boolean followsFromPowerDown(String code) {
        return isAmong(OF_ABSENCE, code)
                || (isAmong(OF_RESTARTS, code) && !AlertCode.RECEIVER_FAILING.is(code))
                || AlertCode.STORAGE_LOST.is(code)
                || AlertCode.HOST_OVERDUE.is(code);
    }

    private static String on(List<String> hosts) {
        return hosts.isEmpty()
                ? ""
                : " on " + Phrases.some(hosts.stream().distinct().toList());
    }

    private static boolean isAmong(Set<AlertCode> codes, String code) {
        return codes.stream().anyMatch(known -> known.is(code));
    }
}
