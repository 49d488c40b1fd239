package io.quorumfence.coordinator.core.condition;

import io.quorumfence.coordinator.core.Awaited;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.HostAssessment;
import io.quorumfence.coordinator.core.RecoveryRaces;
import io.quorumfence.coordinator.core.Remedies;
import io.quorumfence.coordinator.core.recovery.Planner;
import io.quorumfence.coordinator.core.recovery.VmOutlook;
import io.quorumfence.coordinator.view.VmRef;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Rung;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.recovery.Catalog;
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

    /** What a start waits for in any failover. */
    private static final Set<String> ROUTINE = Stream.of(
                    Stream.of("", "cancelled", RecoveryRefusal.PERMIT_OPEN.code(), RecoveryRefusal.VM_LISTED.code()),
                    Stream.of(StartRefusal.FAILOVER_SUSPENDED.code()),
                    Stream.of(Awaited.values()).map(Awaited::code),
                    Stream.of(Rung.values()).map(Rung::code))
            .flatMap(Function.identity())
            .collect(Collectors.toUnmodifiableSet());

    private static final int HEAVY_THROTTLE_PERCENT = 50;

    private final Optional<Planner> recovery;

    /** An accepted risk stays accepted, so that is not offered while the cause may be one that passes. */
    final String riskRemedy;

    VmReasons(CellView view, Optional<Planner> recovery) {
        this.recovery = recovery;
        Catalog catalog = recovery.map(Planner::catalog).orElseGet(Catalog::new);
        List<HostId> away = view.assessments().stream()
                .filter(host -> host.state().isProblem() || (host.belongs() && catalog.isDrained(host.host())))
                .map(HostAssessment::host)
                .toList();
        if (!away.isEmpty()) {
            riskRemedy = "Put " + Phrases.some(away) + " back in service, then check again.";
        } else if (recovery.isEmpty()) {
            riskRemedy = "Add capacity, or remove the cause in the cloud. qf plan --lose HOST shows each VM.";
        } else if (catalog.wanted().stream()
                .anyMatch(vm -> vm.profile().startsAtBoot() && !vm.profile().resumes())) {
            riskRemedy = "Run qf cell enforce, which makes autostart safe, then check again.";
        } else {
            riskRemedy = RecoveryRefusal.AT_RISK.remedy();
        }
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

    /** The outlook may still be that of the restart which has just succeeded. */
    Why whileListed(VmRef vm, VmOutlook outlook) {
        boolean isRestart = entry(outlook)
                .filter(entry -> entry.state() != VmEntry.State.RUNNING)
                .isPresent();
        return isRestart || ROUTINE.contains(outlook.code()) ? NONE : of(vm, outlook);
    }

    Why whileMigrating(VmRef vm, VmOutlook outlook) {
        String code = RecoveryRefusal.MIGRATION_THROTTLED.code();
        return recovery.flatMap(planner -> planner.transfer(outlook))
                .filter(transfer -> transfer.throttlePercent() > HEAVY_THROTTLE_PERCENT)
                .map(transfer -> new Why(
                        code,
                        "Its guest gets less than half of its CPU time, so that its migration can converge.",
                        Remedies.ofRefusal(code, outlook.host(), vm)))
                .orElse(NONE);
    }

    Why whileRestarting(VmRef vm, VmOutlook outlook) {
        if (outlook.phase() == VmOutlook.Phase.RUNNING) {
            return NONE;
        }
        if (!ROUTINE.contains(outlook.code()) && !RecoveryRaces.isLost(outlook.code())) {
            return of(vm, outlook);
        }
        return entry(outlook)
                .flatMap(VmEntry::lastFailure)
                .filter(failure -> failure.kind() != VmFailure.Kind.MIGRATION)
                .map(failure -> new Why(
                        RecoveryRefusal.START_FAILED.code(),
                        failure.reason() + " (failed on " + failure.host() + "). Recovery tries again.",
                        ""))
                .orElse(NONE);
    }

    Why of(VmRef vm, VmOutlook outlook) {
        if (outlook.code().isEmpty()) {
            return NONE;
        }
        Optional<VmEntry> entry = entry(outlook);
        if (outlook.phase() == VmOutlook.Phase.HELD && entry.isPresent()) {
            Planner planner = recovery.orElseThrow();
            Optional<Machine.Hold> hold = planner.hold(entry.get());
            if (hold.isPresent()) {
                return new Why(hold.get().code(), sentence(hold.get().why()), planner.wayOut(hold.get(), entry.get()));
            }
        }
        String nextStep = entry.filter(known -> RecoveryRefusal.NO_HOST.is(outlook.code()))
                .flatMap(known -> whenRestricted(vm, known))
                .orElseGet(() -> RecoveryRefusal.AT_RISK.is(outlook.code())
                        ? Remedies.filled(riskRemedy, null, List.of(vm))
                        : Remedies.ofRefusal(outlook.code(), outlook.host(), vm));
        String repair = RecoveryRefusal.START_FAILED.is(outlook.code())
                ? Remedies.filled(
                        "If its definition is the cause, run qf vm edit VM as root on a host.", null, List.of(vm))
                : "";
        return new Why(outlook.code(), Phrases.joined(sentence(outlook.detail()), repair), nextStep);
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

    private Optional<VmEntry> entry(VmOutlook outlook) {
        return recovery.flatMap(planner -> planner.catalog().vm(outlook.vm()));
    }

    /** A clause may begin with a name or a path, which keeps its case. */
    private static String sentence(String clause) {
        boolean isWord = Stream.of("it ", "its ", "the ", "each ", "a ", "no ", "starts ", "most ", "other ")
                .anyMatch(clause::startsWith);
        return Phrases.ended(isWord ? Character.toUpperCase(clause.charAt(0)) + clause.substring(1) : clause);
    }
}
