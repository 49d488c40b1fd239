package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.Awaited;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.cell.core.Remedies;
import io.quorumfence.coordinator.gate.core.RecoveryRaces;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.placement.PlacementRules;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Puts what the planner says of a VM into a reason and a next step. */
final class VmReasons {
    record Why(String code, String reason, String nextStep) {}

    static final Why NONE = new Why("", "", "");
    static final Why NOT_RECOVERED = new Why(
            ApiRefusal.RECOVERY_OFF.code(),
            "This coordinator does not restart VMs in this cell, and no other program has asked to start it.",
            "Start it on another host, through your cloud or after qf start-request.");

    static final Why DISABLED = new Why(
            AlertCode.CELL_DISABLED.code(),
            "No VM migrates while Quorumfence is disabled.",
            AlertCode.CELL_DISABLED.remedy());

    /** What a start waits for in any failover. */
    private static final Set<String> ROUTINE = Stream.of(
                    Stream.of("", "cancelled", RecoveryRefusal.PERMIT_OPEN.code(), RecoveryRefusal.VM_LISTED.code()),
                    Stream.of(StartRefusal.FAILOVER_SUSPENDED.code()),
                    Stream.of(Awaited.values()).map(Awaited::code),
                    Stream.of(FencingMethod.values()).map(FencingMethod::code))
            .flatMap(Function.identity())
            .collect(Collectors.toUnmodifiableSet());

    private static final int HEAVY_THROTTLE_PERCENT = 50;

    private final Optional<Planner> recovery;

    /** The hosts that take no VMs now, and may again. */
    private final List<HostId> away;

    private final String generalRiskStep;

    VmReasons(CellView view, Optional<Planner> recovery) {
        this.recovery = recovery;
        away = view.assessments().stream()
                .filter(host -> host.state().isProblem() || (host.belongs() && isDrained(host.host())))
                .map(HostAssessment::host)
                .toList();
        if (recovery.isEmpty()) {
            generalRiskStep = "Add capacity, remove the cause in the cloud, or turn HA off for the VM there."
                    + " qf plan --lose HOST shows each VM.";
        } else if (recovery.get().catalog().wanted().stream()
                .anyMatch(vm -> vm.profile().startsAtBoot() && !vm.profile().resumes())) {
            generalRiskStep = "Run qf cell enforce, which makes autostart safe, then check again.";
        } else {
            generalRiskStep = RecoveryRefusal.AT_RISK.remedy();
        }
    }

    boolean isDrained(HostId host) {
        return recovery.filter(planner -> planner.catalog().isDrained(host)).isPresent();
    }

    /** What would let the cell survive another host failure, where no other finding says so. */
    String failoverStep(CellView view, boolean canFence) {
        if (!away.isEmpty() && !view.isDisabled() && !view.isInShadowMode() && !view.isStorageStalled()) {
            return putBack(away);
        }
        return canFence
                ? "Run qf plan --lose HOST for each host, and add what it lacks."
                : "Remove that cause. qf doctor checks what fencing needs.";
    }

    /** For the first of these VMs. A command names it only if it is the only one. */
    String riskStep(List<VmStatus> atRisk) {
        String step = atRisk.stream()
                .findFirst()
                .flatMap(this::entry)
                .flatMap(this::whenRestrictedAtRisk)
                .orElseGet(() -> away.isEmpty() ? generalRiskStep : putBack(away));
        return atRisk.size() == 1
                ? Remedies.filled(
                        step,
                        null,
                        List.of(new VmRef(
                                atRisk.get(0).vm().toString(), atRisk.get(0).name())))
                : step;
    }

    /** An accepted risk stays accepted, so that is not offered while the cause may be one that passes. */
    private static String putBack(List<HostId> hosts) {
        return "Put " + Phrases.some(hosts) + " back in service, then check again.";
    }

    /** A host that the VM may not use is no cure. */
    private Optional<String> whenRestrictedAtRisk(VmEntry entry) {
        VmPolicy policy = recovery.orElseThrow().catalog().policy(entry);
        if (entry.tie(policy).isPresent()) {
            return Optional.of(generalRiskStep);
        }
        List<HostId> useful = otherAllowed(entry, policy).filter(away::contains).toList();
        return Optional.of(
                        useful.isEmpty()
                                ? "Allow more hosts with qf vm policy VM --hosts LIST, or run qf vm policy VM"
                                        + " --accept-risk."
                                : putBack(useful))
                .filter(any -> !policy.hostsOrDefault().isEmpty());
    }

    private static Stream<HostId> otherAllowed(VmEntry entry, VmPolicy policy) {
        return policy.hostsOrDefault().stream()
                .filter(host -> !host.equals(entry.at().host()));
    }

    /** The next step for a VM that its own policy or parts keep from leaving its host. */
    private Optional<String> whenKept(VmEntry entry) {
        VmPolicy policy = recovery.orElseThrow().catalog().policy(entry);
        String stop = "qf vm policy VM --maintenance stop lets a drain shut it down instead.";
        if (!policy.hostsOrDefault().isEmpty()) {
            return Optional.of((otherAllowed(entry, policy).findAny().isEmpty()
                            ? "Allow another host"
                            : "Make one of its allowed hosts available, or allow another")
                    + " with qf vm policy VM --hosts LIST. " + stop);
        }
        if (Optional.ofNullable(entry.machine()).flatMap(Machine::tie).isPresent()) {
            return Optional.of("No other host can run it. " + stop);
        }
        return Optional.of(RecoveryRefusal.NOT_MIGRATED.remedy()
                        + " If the cause is a placement rule, change that with qf vm policy VM.")
                .filter(any -> PlacementRules.anyAppliesTo(policy));
    }

    Why paused(VmRef vm, HostId host, String libvirtState) {
        if (recovery.flatMap(planner -> planner.catalog().vm(VmId.of(vm.vm())))
                .filter(entry -> entry.profile().cameBackPaused())
                .isPresent()) {
            String code = RecoveryRefusal.RESTARTED_PAUSED.code();
            return new Why(code, sentence(VmProfile.CAME_BACK_PAUSED), Remedies.ofRefusal(code, host, vm));
        }
        return new Why("", "libvirt reports it as " + libvirtState + ".", "");
    }

    static Why undefined(VmRef vm, HostId host) {
        RecoveryRefusal why = RecoveryRefusal.NO_DEFINITION;
        return new Why(why.code(), why.sentence(), Remedies.ofRefusal(why.code(), host, vm));
    }

    static Why notProtected(HostId host) {
        return new Why(
                StartRefusal.VM_NOT_PROTECTED.code(),
                "Its class is ignore, so fencing does not stop it and it gets no permit to start elsewhere.",
                "Check it on " + host + ".");
    }

    /** The status may still be that of the restart which has just succeeded. */
    Why whileListed(VmRef vm, VmStatus status) {
        boolean isRestart = entry(status)
                .filter(entry -> entry.state() != VmEntry.State.RUNNING)
                .isPresent();
        return isRestart || ROUTINE.contains(status.code()) ? NONE : of(vm, status);
    }

    Why whileMigrating(VmRef vm, VmStatus status) {
        String code = RecoveryRefusal.MIGRATION_THROTTLED.code();
        return recovery.flatMap(planner -> planner.transfer(status))
                .filter(transfer -> transfer.throttlePercent() > HEAVY_THROTTLE_PERCENT)
                .map(transfer -> new Why(
                        code,
                        "Its guest gets less than half of its CPU time, so that its migration can converge.",
                        Remedies.ofRefusal(code, status.host(), vm)))
                .orElse(NONE);
    }

    Why whileRestarting(VmRef vm, VmStatus status) {
        if (status.phase() == VmStatus.Phase.RUNNING) {
            return NONE;
        }
        if (!ROUTINE.contains(status.code()) && !RecoveryRaces.isLost(status.code())) {
            return of(vm, status);
        }
        return entry(status)
                .flatMap(VmEntry::lastFailure)
                .filter(failure -> failure.kind() != VmFailure.Kind.MIGRATION)
                .map(failure -> new Why(
                        RecoveryRefusal.START_FAILED.code(),
                        failure.reason() + " (failed on " + failure.host() + "). Recovery tries again.",
                        ""))
                .orElse(NONE);
    }

    Why of(VmRef vm, VmStatus status) {
        if (status.code().isEmpty()) {
            return NONE;
        }
        Optional<VmEntry> entry = entry(status);
        if (status.phase() == VmStatus.Phase.HELD && entry.isPresent()) {
            Planner planner = recovery.orElseThrow();
            Optional<Machine.Hold> hold = planner.hold(entry.get());
            if (hold.isPresent()) {
                return new Why(hold.get().code(), sentence(hold.get().why()), planner.wayOut(hold.get(), entry.get()));
            }
        }
        String nextStep = entry.filter(known -> RecoveryRefusal.NO_HOST.is(status.code()))
                .flatMap(known -> whenRestricted(vm, known))
                .or(() -> entry.filter(known -> RecoveryRefusal.NOT_MIGRATED.is(status.code()))
                        .flatMap(this::whenKept)
                        .map(step -> Remedies.filled(step, status.host(), List.of(vm))))
                .orElseGet(() -> RecoveryRefusal.AT_RISK.is(status.code())
                        ? riskStep(List.of(status.named(vm.name())))
                        : Remedies.ofRefusal(status.code(), status.host(), vm));
        String repair = RecoveryRefusal.START_FAILED.is(status.code())
                ? Remedies.filled(
                        "If its definition is the cause, run qf vm edit VM as root on a host.", null, List.of(vm))
                : "";
        return new Why(status.code(), Phrases.joined(sentence(status.detail()), repair), nextStep);
    }

    /** The next step for a VM that only some hosts may run. */
    private Optional<String> whenRestricted(VmRef vm, VmEntry entry) {
        VmPolicy policy = recovery.orElseThrow().catalog().policy(entry);
        if (entry.tie(policy).isPresent()) {
            return Optional.of("Bring " + entry.home() + " back. The VM then starts there by itself.");
        }
        String remedy = "Make one of those hosts available, or allow more with qf vm policy VM --hosts LIST.";
        return policy.hostsOrDefault().isEmpty()
                ? Optional.empty()
                : Optional.of(Remedies.filled(remedy, null, List.of(vm)));
    }

    private Optional<VmEntry> entry(VmStatus status) {
        return recovery.flatMap(planner -> planner.catalog().vm(status.vm()));
    }

    /** A clause may begin with a name or a path, which keeps its case. */
    private static String sentence(String clause) {
        boolean isWord = Stream.of("it ", "its ", "the ", "each ", "a ", "no ", "starts ", "most ", "other ")
                .anyMatch(clause::startsWith);
        return Phrases.ended(isWord ? Character.toUpperCase(clause.charAt(0)) + clause.substring(1) : clause);
    }
}
