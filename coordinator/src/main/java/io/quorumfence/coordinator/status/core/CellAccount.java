package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.Failover;
import io.quorumfence.coordinator.protocol.Finding;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.Incident;
import io.quorumfence.coordinator.protocol.RiskSummary;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What is wrong in a cell, ranked by harm. The verdict, the headline and the next step come from the first finding,
 * for {@code qf}, the page, notifications and metrics alike. Pure.
 */
record CellAccount(Health verdict, String headline, String nextStep, List<Finding> findings, List<String> summary) {
    /** Hosts, risks and the outlook have their own places below the summary, as alerts do. */
    private static final Set<Harm> SHOWN_BELOW = Set.of(Harm.HOST_NOT_READY, Harm.VMS_AT_RISK, Harm.NO_FAILOVER);

    /**
     * What the account is made from.
     *
     * @param hosts without those that were removed
     * @param remarks the findings that need a memory of earlier views: a stall, a shutdown, a round of reboots
     * @param failoverStep what would let the cell survive another failure
     */
    record Facts(
            CellView view,
            List<Incident> incidents,
            List<HostCondition> hosts,
            List<VmCondition> vms,
            List<Alert> alerts,
            List<Finding> remarks,
            Failover failover,
            String failoverStep,
            RiskSummary risks) {}

    static CellAccount of(Facts facts) {
        List<Finding> findings = Stream.of(
                        facts.remarks().stream(),
                        facts.incidents().stream().map(incident -> ofIncident(incident, facts)),
                        ofVms(facts),
                        facts.hosts().stream().flatMap(host -> ofHost(host, facts)),
                        ofModes(facts.view()),
                        ofAlerts(facts),
                        ofNextFailure(facts))
                .flatMap(Function.identity())
                .sorted(Harm.WORST_FIRST)
                .toList();
        String census = Headlines.census(facts.hosts(), facts.vms());
        if (findings.isEmpty()) {
            return new CellAccount(Health.HEALTHY, census, "", findings, List.of(census));
        }
        Finding first = findings.get(0);
        List<String> summary = Stream.of(
                        Stream.of(first.text()),
                        findings.stream().filter(CellAccount::isInSummary).map(Finding::text),
                        Stream.of(census).filter(any -> facts.incidents().isEmpty()))
                .flatMap(Function.identity())
                .distinct()
                .toList();
        Health verdict = switch (first.severity()) {
            case INFO -> Health.HEALTHY;
            case WARNING -> Health.DEGRADED;
            case CRITICAL -> Health.CRITICAL;
        };
        return new CellAccount(verdict, first.text(), first.nextStep(), findings, summary);
    }

    private static boolean isInSummary(Finding finding) {
        return !Harm.isAlert(finding) && SHOWN_BELOW.stream().noneMatch(harm -> harm.is(finding));
    }

    /** A VM that stays down needs an operator sooner than the host does. */
    private static Finding ofIncident(Incident incident, Facts facts) {
        Set<String> ids = Set.copyOf(incident.vmIds());
        boolean isExpected = incident.planned()
                || Headlines.isHeld(facts.view().assessment(new HostId(incident.host())), facts.view());
        List<VmCondition> missed = facts.vms().stream()
                .filter(vm -> ids.contains(vm.vm()) && vm.host().equals(incident.host()))
                .filter(vm -> !vm.state().isPresent() && !VmConditions.isDownByChoice(vm))
                .filter(vm -> !isExpected || vm.state() == VmState.DOWN)
                .toList();
        String step = firstStep(having(missed, vm -> vm.state() == VmState.DOWN), incident.nextStep());
        return (missed.isEmpty() ? Harm.HOST_DOWN : Harm.FAILOVER_UNFINISHED)
                .found(incident.headline(), step, incident.host(), missed);
    }

    private static Stream<Finding> ofVms(Facts facts) {
        Set<List<String>> ofIncidents = facts.incidents().stream()
                .flatMap(incident -> incident.vmIds().stream().map(vm -> List.of(incident.host(), vm)))
                .collect(Collectors.toSet());
        List<VmCondition> vms = having(
                facts.vms(), vm -> vm.state() != VmState.RUNNING || !vm.code().isEmpty());
        List<VmCondition> others = having(vms, vm -> !ofIncidents.contains(List.of(vm.host(), vm.vm())));
        List<VmCondition> down = having(others, vm -> vm.state() == VmState.DOWN);
        return Stream.of(
                        unwritable(having(vms, VmCondition::cannotWrite)),
                        named(
                                Harm.VMS_DOWN,
                                having(down, vm -> !VmConditions.isDownByChoice(vm)),
                                "is down",
                                "are down"),
                        named(Harm.VMS_LEFT_DOWN, having(down, VmConditions::isDownByChoice), "is down", "are down"),
                        named(
                                Harm.VMS_RESTARTING,
                                having(others, vm -> vm.state().awaitsRestart()),
                                "is restarting",
                                "are restarting"),
                        named(
                                Harm.VMS_TROUBLED,
                                having(vms, VmConditions::cameBackPaused),
                                "came back paused",
                                "came back paused"),
                        listed(RecoveryRefusal.MIGRATION_THROTTLED, vms, "Heavily throttled for a migration: "),
                        listed(
                                RecoveryRefusal.MIGRATION_ABORTED,
                                vms,
                                "Not moved, because the migration was aborted: "))
                .flatMap(Optional::stream);
    }

    private static Optional<Finding> unwritable(List<VmCondition> vms) {
        return about(
                Harm.VMS_CANNOT_WRITE,
                vms,
                () -> Phrases.count(vms.size(), "VM") + " cannot write: " + names(vms) + ". "
                        + vms.get(0).reason());
    }

    private static Optional<Finding> named(Harm harm, List<VmCondition> vms, String singular, String plural) {
        return about(harm, vms, () -> Phrases.vms(vms.size(), singular, plural) + ": " + names(vms) + ".");
    }

    private static Optional<Finding> listed(RecoveryRefusal code, List<VmCondition> all, String lead) {
        List<VmCondition> vms = having(all, vm -> code.is(vm.code()));
        return about(Harm.VMS_TROUBLED, vms, () -> lead + names(vms) + ".");
    }

    private static Optional<Finding> about(Harm harm, List<VmCondition> vms, Supplier<String> text) {
        return vms.isEmpty() ? Optional.empty() : Optional.of(harm.found(text.get(), firstStep(vms, ""), null, vms));
    }

    private static Stream<Finding> ofHost(HostCondition host, Facts facts) {
        if (facts.incidents().stream().anyMatch(incident -> incident.host().equals(host.host()))) {
            return Stream.empty();
        }
        Stream<Finding> state = host.state().isProblem()
                ? Stream.of(Harm.HOST_NOT_READY.found(host.text(), host.nextStep(), host.host(), List.of()))
                : Stream.empty();
        return host.drain().isEmpty() ? state : Stream.concat(state, Stream.of(HostDrains.finding(host, facts.vms())));
    }

    /** A disabled cell has an alert of its own, although its agents report the terms of shadow mode. */
    private static Stream<Finding> ofModes(CellView view) {
        List<String> shadowed = inShadowMode(view);
        return Stream.concat(
                view.hold().text().stream()
                        .map(text -> Harm.ON_HOLD.found(text, AlertCode.FAILOVER_SUSPENDED.remedy())),
                shadowed.isEmpty()
                        ? Stream.empty()
                        : Stream.of(Harm.SHADOW_MODE.found(
                                "Shadow mode is on for " + Phrases.some(shadowed)
                                        + ": the agents there only report what they would do, and fence nothing.",
                                "Run qf doctor, then qf cell enforce.")));
    }

    private static List<String> inShadowMode(CellView view) {
        return view.assessments().stream()
                .filter(HostAssessment::belongs)
                .flatMap(host -> host.own().stream())
                .filter(own -> own.isInShadowMode() && !own.isDisabled())
                .map(own -> own.host().value())
                .toList();
    }

    /** Leaves out what another finding says: each host repeats that the cell is disabled or in shadow mode. */
    private static Stream<Finding> ofAlerts(Facts facts) {
        List<String> shadowed = inShadowMode(facts.view());
        List<Alert> disabled = facts.alerts().stream()
                .filter(alert -> AlertCode.CELL_DISABLED.is(alert.code()))
                .toList();
        return facts.alerts().stream()
                .filter(alert -> disabled.indexOf(alert) <= 0)
                .filter(alert -> !AlertCode.NO_TIME_PROOF.is(alert.code())
                        || shadowed.stream().noneMatch(host -> host.equals(alert.host())))
                .filter(alert -> !StorageStall.isOfCell(alert))
                .map(alert -> new Finding(
                        alert.code(),
                        alert.severity(),
                        disabled.contains(alert) ? onAllHosts(disabled) : alert.line(),
                        alert.nextStep(),
                        alert.host(),
                        alert.vms()));
    }

    /** Each agent speaks only of its own host. */
    private static String onAllHosts(List<Alert> alike) {
        Alert first = alike.get(0);
        List<String> hosts =
                alike.stream().flatMap(alert -> Stream.ofNullable(alert.host())).toList();
        return first.line().replace(" on " + first.host() + ",", " on " + Phrases.some(hosts) + ",");
    }

    private static Stream<Finding> ofNextFailure(Facts facts) {
        List<Finding> found = new ArrayList<>();
        RiskSummary risks = facts.risks();
        if (risks.atRisk() > 0) {
            List<VmRef> vms = risks.vms().stream()
                    .map(vm -> new VmRef(vm.vm(), vm.name()))
                    .toList();
            String text = Phrases.count(risks.atRisk(), "VM") + " may not come back if "
                    + Phrases.agreeing(risks.atRisk(), "its", "their") + " host fails"
                    + (vms.size() < risks.atRisk()
                            ? "."
                            : ": " + Phrases.some(vms.stream().map(VmRef::name).toList()) + ".");
            Harm harm = Harm.VMS_AT_RISK;
            found.add(new Finding(harm.word(), harm.severity(), text, risks.nextStep(), null, vms));
        }
        if (facts.failover().survives() == 0 && facts.failover().suspendedForMs() == null) {
            found.add(Harm.NO_FAILOVER.found(Headlines.outlook(facts.failover(), 0), facts.failoverStep()));
        }
        return found.stream();
    }

    static List<VmCondition> having(List<VmCondition> vms, Predicate<VmCondition> which) {
        return vms.stream().filter(which).toList();
    }

    private static String names(List<VmCondition> vms) {
        return Phrases.some(vms.stream().map(VmCondition::name).toList());
    }

    private static String firstStep(List<VmCondition> vms, String otherwise) {
        return vms.stream()
                .map(VmCondition::nextStep)
                .filter(step -> !step.isEmpty())
                .findFirst()
                .orElse(otherwise);
    }
}
