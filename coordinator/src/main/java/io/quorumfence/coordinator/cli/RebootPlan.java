package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.Recovery;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.reboot.core.RebootRound;
import io.quorumfence.coordinator.reboot.core.RebootView;
import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What {@code qf cell reboot} shows before it changes anything.
 *
 * @param stuck the VMs that cannot move and may not be stopped
 */
record RebootPlan(List<String> lines, List<String> stuck) {

    /** @param moves where the VMs of a host would migrate */
    static RebootPlan of(
            RebootRound round, List<String> order, RebootView cell, Function<String, Recovery.LossPlan> moves) {
        List<String> lines = new ArrayList<>();
        List<String> stuck = new ArrayList<>();
        long migratingMs = 0;
        for (String host : order) {
            Recovery.LossPlan drain = moves.apply(host);
            Map<String, PlannedVm> planned = new HashMap<>();
            drain.vms().forEach(vm -> planned.put(vm.vm(), vm));
            Map<String, List<String>> byDestination = new TreeMap<>();
            List<String> staying = new ArrayList<>();
            // The host that is out now will be back in this one's turn, and may then take what fits nowhere else.
            Optional<String> out = order.stream()
                    .takeWhile(earlier -> !earlier.equals(host))
                    .filter(cell::isDrainedForReboot)
                    .findFirst();
            for (VmCondition vm : inItsTurn(host, cell)) {
                Optional<PlannedVm> move = Optional.ofNullable(planned.get(vm.vm()));
                Optional<String> destination =
                        Optional.ofNullable(vm.destination()).or(() -> move.map(PlannedVm::destination));
                if (move.filter(PlannedVm::shutsDownInDrain).isPresent()) {
                    staying.add("    " + vm.name() + " WILL BE SHUT DOWN by its policy: "
                            + move.get().detail());
                } else if (destination.isPresent()) {
                    byDestination
                            .computeIfAbsent(destination.get(), key -> new ArrayList<>())
                            .add(vm.name());
                } else if (out.isPresent()) {
                    staying.add("    " + vm.name() + " is planned once " + out.get() + " is back");
                } else {
                    boolean mayStop = round.mayStop(vm.vm(), vm.name());
                    staying.add("    " + vm.name() + (mayStop ? " WILL BE SHUT DOWN: " : " CANNOT MOVE: ")
                            + move.map(PlannedVm::detail).orElse("recovery does not have its definition"));
                    if (!mayStop) {
                        stuck.add(vm.name());
                    }
                }
            }
            String going = byDestination.entrySet().stream()
                    .map(to -> Phrases.some(to.getValue()) + " to " + to.getKey())
                    .collect(Collectors.joining("; "));
            Recovery.Estimate estimate = going.isEmpty() ? null : drain.estimate();
            lines.add("  " + host + ": "
                    + (going.isEmpty()
                            ? (out.isPresent() && !staying.isEmpty() ? "not planned yet" : "no VM migrates")
                            : going)
                    + (estimate == null ? "" : ", in " + MigrationLines.estimate(estimate)));
            lines.addAll(staying);
            migratingMs += estimate == null ? 0 : 2 * estimate.durationMs();
        }
        if (migratingMs > 0) {
            lines.add("The migrations, out and back, take about " + MigrationLines.duration(migratingMs)
                    + " in all. Busy guests take longer.");
        }
        cell.resyncing()
                .forEach(storage -> lines.add("A resync of " + storage + " is running. The reboot waits for it"
                        + (stuck.isEmpty() ? "." : ", and then checks again which VMs can move.")));
        return new RebootPlan(lines, stuck);
    }

    /** Without the VMs of the host whose turn has begun, which return before. */
    private static List<VmCondition> inItsTurn(String host, RebootView cell) {
        List<String> guests = cell.recovery().away().stream()
                .filter(vm -> !vm.home().equals(host) && cell.isDrainedForReboot(vm.home()))
                .map(Recovery.AwayVm::vm)
                .toList();
        return cell.on(host).stream().filter(vm -> !guests.contains(vm.vm())).toList();
    }
}
