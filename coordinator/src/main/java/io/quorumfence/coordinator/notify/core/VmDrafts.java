package io.quorumfence.coordinator.notify.core;

import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notice.Content;
import io.quorumfence.coordinator.protocol.Notice.Phase;
import io.quorumfence.coordinator.protocol.Notice.Topic;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.status.core.VmConditions;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.message.Severity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Words VMs that do not run, and drafts the message about those that no host failure accounts for. */
final class VmDrafts {
    static final Topic DOWN = new Topic("vms-down", "", Severity.CRITICAL.word());
    /** Longer than an NFSv4 lease, for which a start may wait. */
    static final Duration OVERDUE = Duration.ofMinutes(3);
    /** Recovery gets past many obstacles within seconds. */
    static final Duration STAYS_DOWN = Duration.ofSeconds(10);

    /** Leaves room in the line for the next step. */
    private static final int REASON_MAX = 500;

    private VmDrafts() {}

    /** @param elsewhere the VMs that the messages about failed hosts cover */
    static Optional<Draft> of(Moment now, Set<String> elsewhere) {
        Optional<Notice> told = now.log().open(DOWN);
        Set<String> known =
                told.map(notice -> Set.copyOf(notice.content().vms())).orElse(Set.of());
        List<VmCondition> vms = now.cell().vms().stream()
                .filter(vm ->
                        known.contains(vm.vm()) ? !runs(vm) : isMissed(vm, now.cell()) && !elsewhere.contains(vm.vm()))
                .filter(vm -> !VmConditions.isLeftAlone(vm))
                .toList();
        if (vms.isEmpty()) {
            return told.map(notice -> now.over(
                    notice,
                    DOWN.code() + " is over",
                    List.of(now.ending(notice), running(among(known, now.cell()), ""), givenUp(known, now.cell())),
                    STAYS_DOWN));
        }
        List<VmCondition> down =
                vms.stream().filter(vm -> isDown(vm) || known.contains(vm.vm())).toList();
        boolean isUrgent = !down.isEmpty() && !Set.copyOf(ids(down)).equals(known);
        List<VmCondition> named = isUrgent ? down : vms;
        return Optional.of(new Draft(
                DOWN,
                new Content(Phase.BEGUN, now.sinceMs(DOWN), List.of(), ids(named), areDown(named), reasons(named)),
                isUrgent ? STAYS_DOWN : OVERDUE));
    }

    /** A host that was shut down may have to be fenced first, and that can fail. Only a hold is meant to wait. */
    private static boolean isMissed(VmCondition vm, CellReport cell) {
        if (cell.plannedStops().contains(vm.vm()) && cell.isOffOnPurpose()) {
            return false;
        }
        return isDown(vm)
                || vm.state() == VmState.RESTARTING
                || (!runs(vm) && cell.hasIncident(vm.host()) && !cell.isOnHold());
    }

    static boolean runs(VmCondition vm) {
        return vm.state().isPresent() && !isDown(vm) && !vm.cannotWrite();
    }

    private static boolean isDown(VmCondition vm) {
        return vm.state() == VmState.DOWN || RecoveryRefusal.RESTARTED_PAUSED.is(vm.code());
    }

    static List<VmCondition> among(Collection<String> ids, CellReport cell) {
        Set<String> wanted = Set.copyOf(ids);
        return cell.vms().stream()
                .filter(vm -> wanted.contains(vm.vm()))
                .sorted(Comparator.comparing(VmCondition::name))
                .toList();
    }

    static List<String> ids(List<VmCondition> vms) {
        return vms.stream().map(VmCondition::vm).toList();
    }

    static String areDown(List<VmCondition> vms) {
        return vms.size() == 1 ? vms.get(0).name() + " is down" : vms.size() + " VMs are down";
    }

    /** "2 VMs are running again: db on h2 and web on h3."; empty if none runs. */
    static String running(List<VmCondition> vms, String when) {
        List<String> places = vms.stream()
                .filter(VmDrafts::runs)
                .map(vm -> vm.name() + " on " + vm.host())
                .toList();
        return places.isEmpty() ? "" : areRunning(places.size()) + when + ": " + Phrases.some(places) + ".";
    }

    /** Accounts for VMs that were reported as down, and that have left the picture without running. */
    static String givenUp(Collection<String> reported, CellReport cell) {
        int vms = reported.size() - among(reported, cell).size();
        return vms == 0 ? "" : stayStopped(vms) + ".";
    }

    static String stayStopped(int vms) {
        return Phrases.vms(vms, "stays", "stay") + " stopped";
    }

    static String areRunning(int vms) {
        return Phrases.vms(vms, "is", "are") + " running";
    }

    /** VMs with the same reason and next step share their lines. */
    static List<String> reasons(List<VmCondition> vms) {
        Map<List<String>, List<String>> names = new LinkedHashMap<>();
        for (VmCondition vm : vms) {
            String step = vm.nextStep().isEmpty() ? "Run qf status." : vm.nextStep();
            String waits =
                    vm.state() == VmState.WAITING ? "The restart waits for fencing." : "The restart has not finished.";
            String reason = (vm.cannotWrite() ? "It is on " + vm.host() + ", but cannot write. " : "") + vm.reason();
            names.computeIfAbsent(List.of(reason.isEmpty() ? waits : reason, step), key -> new ArrayList<>())
                    .add(vm.name());
        }
        return Draft.some(names.entrySet().stream()
                .map(group -> Phrases.joined(
                        Phrases.some(group.getValue())
                                + Phrases.agreeing(group.getValue().size(), " is", " are") + " down:",
                        Draft.cut(group.getKey().get(0), REASON_MAX),
                        Draft.nextStep(group.getKey().get(1))))
                .toList());
    }
}
