package io.quorumfence.sim.mutant;

import java.util.List;
import java.util.stream.Stream;

/** What stops guests and the cell, and what keeps that from costing a VM. */
final class StopMutants {
    private static final String AGENT = "host-agent/src/main/java/io/quorumfence/agent/vm/core/";
    private static final String CORE = "coordinator/src/main/java/io/quorumfence/coordinator/";

    private StopMutants() {}

    static List<Mutant> all() {
        return Stream.of(ofGuests(), ofCell(), ofMissedOrders(), ofCoordinator(), withoutAgents())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Mutant> ofGuests() {
        return List.of(
                of(
                        "stop-pressed-once",
                        AGENT,
                        "GuestStops",
                        "notBeforeNs.put(step, agenda.nowNs + REPEAT_NS);",
                        "",
                        "stop-missed-button"),
                of(
                        "overdue-guest-destroyed",
                        AGENT,
                        "GuestStops",
                        "(stop.order().destroys() ? DESTROY_NS : 0)",
                        "DESTROY_NS",
                        "stop-ignored"),
                of(
                        "stop-orders-forgotten",
                        AGENT,
                        "GuestStops",
                        "jobs.stopping.putIfAbsent(stop.order().vm(), stop)",
                        "{}",
                        "maintenance-restart-new-agent"),
                of(
                        "guest-asked-after-resume",
                        AGENT,
                        "GuestStops",
                        "if (!isEmptied) {",
                        "if (false) {",
                        "maintenance-restart-resumed"));
    }

    private static List<Mutant> ofCell() {
        return List.of(
                of(
                        "rebooted-host-powers-off",
                        AGENT,
                        "CellShutdown",
                        "return order.hosts().contains(self);",
                        "return true;",
                        "cell-shutdown-in-order"),
                of(
                        "guests-stop-in-any-order",
                        AGENT,
                        "CellShutdown",
                        " && elapsed >= order.turn(entry)",
                        "",
                        "cell-shutdown-in-order"),
                of(
                        "host-off-before-last-guest",
                        AGENT,
                        "CellShutdown",
                        "anyMatch(runs)",
                        "anyMatch(tracker::runsHere)",
                        "cell-shutdown-with-storage"),
                of(
                        "host-off-while-armed",
                        AGENT,
                        "CellShutdown",
                        "cell.anyArmed()",
                        "false",
                        "cell-shutdown-awaits-disarming"),
                of(
                        "cell-shutdown-never-ends",
                        AGENT,
                        "CellShutdown",
                        "nowNs >= giveUpNs",
                        "false",
                        "cell-shutdown-gives-up"),
                of(
                        "cancelled-shutdown-destroys",
                        AGENT,
                        "CellShutdown",
                        "spareGuests(nowNs);",
                        "",
                        "cell-shutdown-cancelled"));
    }

    private static List<Mutant> ofMissedOrders() {
        return List.of(
                of("missed-shutdown-restarts", CORE, "Stops", "recorded > over", "false", "shutdown-undone"),
                of(
                        "missed-shutdown-autostarts",
                        AGENT,
                        "ShutdownBinding",
                        "newest > over",
                        "false",
                        "shutdown-and-autostart"),
                of(
                        "reboot-ends-cell-shutdown",
                        AGENT,
                        "HostShutdown",
                        "state == null || state.powersOff()",
                        "true",
                        "shutdown-in-reboot"),
                of(
                        "obeyed-shutdown-forgotten",
                        AGENT,
                        "ShutdownBinding",
                        "saved.obeyed > 0",
                        "false",
                        "shutdown-one-stays-dead"),
                of("cancellation-forgotten", AGENT, "ShutdownBinding", "saved.over", "0", "shutdown-overruled"),
                of("shutdown-end-not-relayed", CORE, "Stops", "own < over", "false", "cancel-missed"),
                of("cancelled-order-restarts", AGENT, "VmTracker", "stop.isWithdrawn()", "false", "cancel-lingers"),
                of(
                        "cancel-drops-owners-order",
                        AGENT,
                        "CellShutdown",
                        "order.destroys() && order.plan() != null",
                        "order.destroys()",
                        "cancel-spares-owner"));
    }

    private static List<Mutant> ofCoordinator() {
        return List.of(
                of("first-host-takes-all", CORE, "PlannedWaits", "< BOOT_NS", "< 0", "cell-shutdown-by-priority"),
                of(
                        "guest-stopped-without-room",
                        CORE,
                        "MaintenanceStops",
                        "destination.isEmpty()",
                        "false",
                        "maintenance-restart-no-room"),
                of(
                        "stopping-guest-loses-room",
                        CORE,
                        "MaintenanceStops",
                        "pass.placer.place(",
                        "pass.placer.choose(",
                        "maintenance-restart-keeps-room"),
                of(
                        "restarted-vm-migrates-back",
                        CORE,
                        "Returns",
                        "MaintenanceStops.applyTo(pass.catalog, entry)",
                        "false",
                        "maintenance-restart-drained"),
                of(
                        "cell-shutdown-alarms",
                        CORE,
                        "Notifier",
                        "ShutdownDrafts.explains(draft, now)",
                        "false",
                        "cell-shutdown-is-quiet"),
                of(
                        "cell-start-alarms",
                        CORE,
                        "RestartDrafts",
                        "explained.addAll(now.cell().plannedStops());",
                        "",
                        "cell-start-is-quiet"));
    }

    private static List<Mutant> withoutAgents() {
        return List.of(
                of(
                        "stopped-agent-not-started",
                        CORE,
                        "shutdown/AgentlessHosts",
                        "host.guests().isEmpty() ?",
                        "true ?",
                        "shutdown-stopped-agent"),
                of(
                        "agentless-host-goes-first",
                        CORE,
                        "shutdown/AgentlessHosts",
                        "&& isLast ?",
                        "?",
                        "shutdown-broken-agent"),
                of(
                        "agentless-host-ignores-cancel",
                        CORE,
                        "shutdown/AgentlessHosts",
                        "cell.state().equals(\"cancelled\")",
                        "false",
                        "cancel-broken-agent"));
    }

    private static Mutant of(String name, String directory, String type, String find, String replace, String script) {
        Mutant.Edit edit = new Mutant.Edit(directory, type + ".java", find, replace);
        return new Mutant(name, "I7", "", 0, List.of(edit), "", List.of()).shownBy(script);
    }
}
