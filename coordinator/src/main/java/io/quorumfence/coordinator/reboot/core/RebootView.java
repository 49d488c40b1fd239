package io.quorumfence.coordinator.reboot.core;

import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.MigrationProgress;
import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.Recovery;
import io.quorumfence.coordinator.protocol.StorageAnswer;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.model.message.AlertCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A cell as a coordinator shows it, and what in it stands in the way of a reboot. Immutable. */
public record RebootView(CellStatus status, List<VmCondition> vms, Recovery.CellRecovery recovery) {

    /**
     * These make a reboot no more dangerous, follow from the drain, or are left to {@link StorageWait}. Every other
     * code halts, also an unknown one.
     */
    private static final List<AlertCode> HARMLESS = List.of(
            AlertCode.ALERT_UNDELIVERED,
            AlertCode.CERTIFICATE,
            AlertCode.DRAIN_OVERDUE,
            AlertCode.GUEST_AGENT_MISSING,
            AlertCode.HOST_NEARLY_FULL,
            AlertCode.HOST_OVERDUE,
            AlertCode.REBOOT_HALTED,
            AlertCode.JOURNAL_TORN,
            AlertCode.PLACEMENT_RULE,
            AlertCode.RECEIVER_FAILING,
            AlertCode.RECORD_NEARLY_FULL,
            AlertCode.START_FORCED,
            AlertCode.START_ORDER_TIMEOUT,
            AlertCode.STORAGE_NEEDS_HOST,
            AlertCode.STORAGE_UNCHECKED,
            AlertCode.VM_DISK_CACHED);

    private static final Set<VmState> ALIVE = Set.of(VmState.RUNNING, VmState.PAUSED, VmState.MIGRATING);

    public Optional<HostCondition> host(String name) {
        return status.hosts().stream().filter(host -> host.host().equals(name)).findFirst();
    }

    public boolean isDrained(String host) {
        return recovery.drained().stream().anyMatch(drain -> drain.host().equals(host));
    }

    public boolean isDrainedForReboot(String host) {
        return recovery.drained().stream()
                .anyMatch(drain -> drain.host().equals(host) && drain.why().equals(RebootRound.WHY));
    }

    /** The storages on the hosts that are restoring copies. */
    public List<String> resyncing() {
        return recovery.storages().stream()
                .filter(answer -> answer.resync() != null)
                .map(StorageAnswer::storage)
                .distinct()
                .toList();
    }

    /** The VMs that a reboot of the host would hit, those on their way to it included. */
    public List<VmCondition> on(String host) {
        return vms.stream()
                .filter(vm -> host.equals(vm.destination()) || (host.equals(vm.host()) && vm.state() != VmState.DOWN))
                .toList();
    }

    /** Why the round should not begin, one sentence each. */
    public List<String> troubles(RebootRound round) {
        return Stream.concat(healthTroubles(round).stream(), StorageWait.refusals(this, round).stream())
                .toList();
    }

    /** Why no host should be taken out now, apart from what {@link StorageWait} waits for. */
    List<String> healthTroubles(RebootRound round) {
        List<String> troubles = new ArrayList<>(troublesOf(host -> true, round));
        if (status.failover().suspendedForMs() != null) {
            troubles.add("The cell is on hold; end that with qf cell hold --release.");
        }
        vms.stream()
                .filter(vm -> !ALIVE.contains(vm.state()) && !planned(vm).equals("left-alone"))
                .filter(vm -> !round.ignored().contains(vm.name()))
                .forEach(vm -> troubles.add("VM " + vm.name() + " is not running" + ignoring(vm.name())));
        return troubles;
    }

    /** @param which gets the empty name for what concerns the whole cell */
    List<String> troublesOf(Predicate<String> which, RebootRound round) {
        Stream<String> hosts = status.hosts().stream()
                .filter(host -> which.test(host.host()) && host.state().isProblem() && !isExcused(host, round))
                .map(host -> isOff(host) && !round.hosts().contains(host.host())
                        ? host.host() + " is down" + ignoring(host.host())
                        : host.text());
        Stream<String> alerts = status.alerts().stream()
                .filter(alert -> which.test(Objects.requireNonNullElse(alert.host(), "")))
                .filter(alert -> HARMLESS.stream().noneMatch(code -> code.is(alert.code())))
                .filter(alert -> !round.ignored().contains(alert.code()))
                .map(alert -> alert.line().replaceFirst("\\.$", "") + ignoring(alert.code()));
        return Stream.concat(hosts, alerts).toList();
    }

    Optional<HostCondition> failedBeside(String name, RebootRound round) {
        return status.hosts().stream()
                .filter(host -> !host.host().equals(name) && host.state().hasFailed() && !isExcused(host, round))
                .findFirst();
    }

    /** Whether the planner moves the VM, or is about to. */
    boolean isMoving(VmCondition vm) {
        return vm.destination() != null || planned(vm).equals("waiting");
    }

    /** The time since a migration from or to the host last made progress. Empty if none reports that. */
    Optional<Long> sinceProgressMs(String host) {
        return recovery.migrations().stream()
                .filter(vm -> vm.host().equals(host) || vm.destination().equals(host))
                .map(MigrationProgress::sinceProgressMs)
                .min(Long::compare);
    }

    static String ignoring(String word) {
        return " (to accept that: --ignore " + word + ").";
    }

    private String planned(VmCondition vm) {
        return recovery.vms().stream()
                .filter(planned -> planned.vm().equals(vm.vm()))
                .map(PlannedVm::state)
                .findFirst()
                .orElse("");
    }

    private static boolean isExcused(HostCondition host, RebootRound round) {
        return isOff(host)
                && round.ignored().contains(host.host())
                && !round.hosts().contains(host.host());
    }

    private static boolean isOff(HostCondition host) {
        return host.state() == HostState.SHUT_DOWN || host.state() == HostState.FENCED;
    }
}
