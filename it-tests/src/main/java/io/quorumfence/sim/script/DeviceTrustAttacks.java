package io.quorumfence.sim.script;

import io.quorumfence.model.AckRequest;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.script.InstalledCell.With;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** BMCs that lie or restart, and what agents remember of them through restarts and blackouts (rule 29). */
final class DeviceTrustAttacks {
    /** The wait for a device that has just come back, and a failover. */
    private static final long SETTLED_MS = 45_000;

    private DeviceTrustAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("false-off-on-hold", "h1 is cut off on hold, and its BMC lies", 3, DeviceTrustAttacks::onHold),
                attack("false-off-again", "a BMC that was caught lies again", 3, cell -> liesAgain(cell, any -> {})),
                attack("false-off-rebooted", "the same after the peers' reboots", 3, cell -> {
                    liesAgain(cell, DeviceTrustAttacks::rebootPeers);
                }),
                attack("false-off-seen-by-one", "only one peer caught it", 3, DeviceTrustAttacks::caughtByOne),
                attack("false-off-restarted", "a BMC restarts and lies", 3, cell -> restarts(cell, 0)),
                InstalledCell.attack(
                        "false-off-restarted-late",
                        "the same, while a claimer watches the BMC",
                        3,
                        cell -> restarts(cell, 3_200),
                        With.BMC,
                        With.SWITCH_ON),
                attack("false-off-cleared", "an operator trusts the BMC again", 3, DeviceTrustAttacks::cleared),
                attack(
                        "bmc-old-echo",
                        "late datagrams echo the clock of an earlier boot",
                        3,
                        DeviceTrustAttacks::oldEcho),
                attack(
                        "bmc-returns",
                        "a BMC returns with its host, and is not checked",
                        3,
                        DeviceTrustAttacks::returns),
                attack("bmc-forgotten", "one host returns from a blackout", 3, cell -> blackout(cell, 0, 1)),
                attack("bmc-forgotten-restart", "two feeds fail, the agent restarts", 3, DeviceTrustAttacks::feeds),
                attack("bmc-last-host", "the first of two hosts to go off returns", 2, cell -> {
                    blackout(cell, 40_000, 1);
                }),
                attack("bmc-last-hosts", "the first two of three return", 3, cell -> blackout(cell, 10_000, 2)),
                attack("bmc-blackout-in-steps", "the first three of five return", 5, cell -> {
                    blackout(cell, 15_000, 3);
                }),
                attack("bmc-blackout-by-rack", "the first rack of two returns", 4, DeviceTrustAttacks::racks));
    }

    private static Attack attack(String name, String what, int hosts, Consumer<InstalledCell> script) {
        return InstalledCell.attack(name, what, hosts, script, With.BMC);
    }

    private static void lie(InstalledCell cell, long forMs) {
        cell.stage.cell.power.lying.add(cell.h(1).id);
        cell.run(forMs);
        cell.stage.cell.power.lying.clear();
    }

    private static void lieWhileCutOff(InstalledCell cell) {
        cell.stage.isolate(1, 1);
        lie(cell, 6_000);
        cell.stage.isolate(1, -1);
        cell.mustKeepVms(20_000, 1);
    }

    private static void mustAlert(InstalledCell cell, int host, boolean expected) {
        boolean alerts = DefaultCell.alerts(cell.stage, host, AlertCode.POWER_DEVICE.code());
        cell.stage.must(alerts == expected, "ALERT", "h" + host + (expected ? " lacks" : " has") + " power-device");
    }

    /** One lie begins with the cut, and one a minute later. */
    private static void onHold(InstalledCell cell) {
        cell.hold(900_000);
        cell.stage.isolate(1, 1);
        lie(cell, 20_000);
        cell.run(60_000);
        lie(cell, 5_000);
        cell.run(20_000);
        cell.stage.isolate(1, -1);
        cell.mustKeepVms(20_000, 1);
        mustAlert(cell, 2, true);
    }

    /** Between the lies, the BMC reports on several times. */
    private static void liesAgain(InstalledCell cell, Consumer<InstalledCell> meanwhile) {
        lie(cell, 20_000);
        cell.run(15_000);
        meanwhile.accept(cell);
        cell.run(15_000);
        lieWhileCutOff(cell);
        mustAlert(cell, 2, true);
        mustAlert(cell, 3, true);
    }

    private static void rebootPeers(InstalledCell cell) {
        for (int host : List.of(2, 3)) {
            cell.stage.powerOff(host);
            cell.run(10_000);
            cell.h(host).powerOn();
            cell.run(20_000);
        }
    }

    /** h2 has no agent during the first lie, and h3 cannot claim during the second. */
    private static void caughtByOne(InstalledCell cell) {
        cell.h(2).agent.stop();
        lie(cell, 20_000);
        cell.h(2).agent.start();
        cell.stage.hangStorages(3, 1);
        cell.run(15_000);
        mustAlert(cell, 2, false);
        lieWhileCutOff(cell);
    }

    /** The BMC is away when h1 is cut off, and reports off for its first seconds. */
    private static void restarts(InstalledCell cell, long backAfterMs) {
        cell.stage.cell.power.unroutable.add(cell.h(1).id);
        cell.run(12_000);
        cell.stage.isolate(1, 1);
        cell.run(backAfterMs);
        cell.stage.cell.power.unroutable.clear();
        lie(cell, 7_800 - backAfterMs);
        cell.stage.isolate(1, -1);
        cell.mustKeepVms(20_000, 1);
    }

    /** After so many errors the periodic checks leave the BMC alone. Its next off must count at once all the same. */
    private static void returns(InstalledCell cell) {
        cell.stage.cell.power.silent.add(cell.h(1).id);
        cell.stage.powerOff(1);
        cell.run(60_000);
        cell.stage.cell.power.isChecked = false;
        cell.stage.cell.power.silent.clear();
        cell.h(1).powerOn();
        cell.run(30_000);
        cell.stage.must(cell.stage.leaseLives(1), "SCRIPT", "h1 has not rejoined");
        cell.stage.powerOff(1);
        cell.stage.must(cell.stage.await(5_000, () -> cell.stage.isGone(1)), "I7", "the BMC's off is doubted");
    }

    /** The periodic check cannot help, so the agents have to ask the device by themselves. */
    private static void cleared(InstalledCell cell) {
        lie(cell, 20_000);
        cell.run(60_000);
        cell.stage.cell.power.isChecked = false;
        for (int host : List.of(2, 3)) {
            mustAlert(cell, host, true);
            ReplyCommand reply = cell.stage.ask(
                    host, id -> new RequestObservation.DeviceTrustAsked(id, cell.h(1).id, "ann", "test"));
            boolean was = reply instanceof ReplyCommand.ReplyDeviceTrust trust && trust.wasDistrusted();
            cell.stage.must(was, "SCRIPT", "h" + host + " answers " + reply);
        }
        cell.run(2_000);
        cell.h(2).upgrade(SimCell.MILLI);
        cell.run(8_000);
        mustAlert(cell, 2, false);
        cell.stage.powerOff(1);
        cell.mustMove(1, 4_500);
    }

    /** The last request of h1 reaches h2 when the clock of h2's next boot has just passed its echo. */
    private static void oldEcho(InstalledCell cell) {
        Map<HostId, AckRequest> sent = new HashMap<>();
        cell.h(1)
                .agent
                .pauseBefore(
                        command -> {
                            if (command instanceof PeerCommand.SendAckRequest send) {
                                sent.put(send.request().to(), send.request());
                            }
                            return false;
                        },
                        0);
        cell.run(2_000);
        List.of(1, 2).forEach(cell.stage::powerOff);
        cell.h(2).powerOn();
        cell.run(40_000);
        AckRequest last = Objects.requireNonNull(sent.get(cell.h(2).id));
        AckRequest late = new AckRequest(
                last.from(),
                last.to(),
                last.incarnation(),
                last.phase(),
                last.sequence(),
                cell.h(2).nowNs() - SimCell.MILLI,
                last.recordVersion(),
                last.membership(),
                last.epoch(),
                last.terms(),
                false,
                false,
                false);
        for (int copy = 0; copy < 2; copy++) {
            cell.h(2).agent.offer(new PeerObservation.AckRequestArrived(new PlaneId("management"), late));
            cell.run(1_000);
        }
        mustAlert(cell, 2, false);
    }

    /** The hosts go off in their order, and the first ones return. */
    private static void blackout(InstalledCell cell, long apartMs, int returning) {
        for (SimHost host : cell.stage.cell.hosts()) {
            cell.run(apartMs);
            host.powerOff("scripted");
        }
        returnsWithAllVms(cell, returning);
    }

    private static void racks(InstalledCell cell) {
        List.of(1, 2).forEach(cell.stage::powerOff);
        cell.run(60_000);
        List.of(3, 4).forEach(cell.stage::powerOff);
        returnsWithAllVms(cell, 2);
    }

    private static void returnsWithAllVms(InstalledCell cell, int returning) {
        cell.recovery.coordinator.kill(); // coordinators run on the hosts
        cell.run(5_000);
        IntStream.rangeClosed(1, returning).forEach(host -> cell.h(host).powerOn());
        cell.stage.await(10_000, () -> cell.h(1).up);
        cell.recovery.recovery.startCoordinator();
        mustRunAll(cell, 30_000);
    }

    /** The BMCs are back after a minute, and their hosts stay off. */
    private static void feeds(InstalledCell cell) {
        for (int host : List.of(2, 3)) {
            cell.stage.cell.power.silent.add(cell.h(host).id);
            cell.stage.powerOff(host);
        }
        cell.run(30_000);
        cell.h(1).upgrade(3_000 * SimCell.MILLI);
        cell.run(30_000);
        cell.stage.cell.power.silent.clear();
        mustRunAll(cell, SETTLED_MS);
    }

    private static void mustRunAll(InstalledCell cell, long withinMs) {
        long endNs = cell.stage.cell.time.nowNs() + withinMs * SimCell.MILLI;
        for (int host = 1; host <= cell.stage.cell.size(); host++) {
            var vm = DefaultCell.vmOf(host);
            long leftMs = (endNs - cell.stage.cell.time.nowNs()) / SimCell.MILLI;
            boolean runs = cell.stage.await(leftMs, () -> cell.recovery.runs(vm));
            cell.stage.must(runs, "I7", "the VM of h" + host + " is down: " + cell.recovery.recovery.status(vm));
        }
    }
}
