package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.CloudStackAttacks.on;
import static io.quorumfence.sim.script.CloudStackStage.DECLARE;
import static io.quorumfence.sim.script.CloudStackStage.GOAL_MS;
import static io.quorumfence.sim.script.CloudStackStage.START;
import static io.quorumfence.sim.script.CloudStackStage.STOP;

import io.quorumfence.coordinator.cloudstack.core.CloudStatus;
import io.quorumfence.coordinator.cloudstack.core.CloudStatus.Phase;
import io.quorumfence.sim.cloudstack.TestCloud;
import io.quorumfence.sim.cloudstack.TestCloud.Vm;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Every HA VM of a dead host comes back, and no forced stop hits one that has. */
final class CloudStackRestartAttacks {
    private static final long ALL_MS = 60_000;

    /** A coordinator that cannot list a router may start a VM while it boots. That start sleeps for 120 s. */
    private static final long UNSEEN_ROUTER_MS = ALL_MS + 120_000;

    private static final long STARTABLE_MS = 15_000;
    private static final String FAULT = "the storage controller is moving";

    private CloudStackRestartAttacks() {}

    static List<Attack> all() {
        return Stream.of(restarts(), owners(), forcedStops())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Attack> restarts() {
        return List.of(
                on("router-last", "eight VMs die with their younger router", CloudStackRestartAttacks::routerLast),
                on("router-last-old-role", "the same without the newer permissions", CloudStackRestartAttacks::oldRole),
                on("router-unlisted", "listRouters fails", CloudStackRestartAttacks::unlisted),
                on("system-vms", "a system VM and a project's router die", CloudStackRestartAttacks::systemVms),
                on("ninety-vms", "one of 90 VMs is busy", CloudStackRestartAttacks::ninety),
                on("busy-router", "the router of another network is busy", CloudStackRestartAttacks::busyRouter),
                on("start-fails", "starts fail before the hook for five minutes", CloudStackRestartAttacks::startFails),
                on("down-before-proof", "CloudStack's own restart fails early", CloudStackRestartAttacks::downEarly),
                on("force-ha", "force.ha covers a VM without HA", CloudStackRestartAttacks::forceHa),
                on("without-ha", "one of two VMs has no HA", CloudStackRestartAttacks::withoutHa),
                on("ha-tag", "hosts are reserved for CloudStack's HA", CloudStackRestartAttacks::haTag),
                on("no-start-permission", "the user may stop but not start", CloudStackRestartAttacks::noStart),
                on("successors", "coordinators die at random moments", CloudStackRestartAttacks::successors),
                on("second-loss", "the VM's new host dies too", CloudStackRestartAttacks::secondLoss),
                on("server-dies-with-host", "the host's management server dies", CloudStackRestartAttacks::serverDies));
    }

    private static List<Attack> owners() {
        return List.of(
                on("owner-stops", "owners stop VMs before and after the proof", CloudStackRestartAttacks::ownerStops),
                on("owner-stopped-long-ago", "an old stop had failed", CloudStackRestartAttacks::oldStop),
                on(
                        "old-heartbeat",
                        "the event of a stop after the failover is purged",
                        CloudStackRestartAttacks::purged),
                on(
                        "owner-restarts",
                        "the owner's stop and start are pending",
                        CloudStackRestartAttacks::ownerRestarts));
    }

    private static List<Attack> forcedStops() {
        return List.of(
                on(
                        "repeated-stop",
                        "one coordinator's stop arrives after the restart",
                        CloudStackRestartAttacks::repeated),
                on("late-stop", "the only stop arrives after the host's return", CloudStackRestartAttacks::late),
                on("lost-stops", "every stop arrives late", CloudStackRestartAttacks::lostStops),
                on("slow-reading", "the VM is restarted while it is read", CloudStackRestartAttacks::slowReading),
                on(
                        "declaration-beside-stops",
                        "an administrator declares meanwhile",
                        CloudStackRestartAttacks::beside));
    }

    /** Nothing was stopped after its restart, and the host's return leaves no comment. */
    static String ends(CloudStackStage s) {
        s.within(ALL_MS, () -> s.host.resourceState.equals("Degraded"), "the host is not declared");
        return s.hostReturnsAs("Enabled");
    }

    private static String allComeBack(CloudStackStage s) {
        s.loseHost();
        s.allRunWithin(ALL_MS, s.vms);
        return ends(s);
    }

    static void mustShow(CloudStackStage s, Vm vm, Phase phase, String reason) {
        List<CloudStatus> shown = s.sim.statuses.get().stream()
                .filter(one -> one.vm().toString().equals(vm.id))
                .toList();
        s.must(
                shown.stream()
                        .anyMatch(one -> one.phase() == phase && one.reason().contains(reason)),
                "shown: " + shown);
    }

    private static String routerLast(CloudStackStage s) {
        s.addVms(7);
        Vm router = s.addRouter();
        s.sim.beforeCommand = command -> s.must(!command.equals(START) || s.runs(router), "a VM precedes its router");
        return allComeBack(s);
    }

    private static String oldRole(CloudStackStage s) {
        s.sim.api.denied.addAll(
                List.of(STOP, "listRouters", "stopRouter", "startRouter", "listSystemVms", "listConfigurations"));
        s.addVms(7);
        s.addRouter();
        s.loseHost();
        s.within(4_000, () -> s.calls().contains(DECLARE), "the declaration is late");
        s.allRunWithin(UNSEEN_ROUTER_MS, s.vms);
        return ends(s);
    }

    private static String unlisted(CloudStackStage s) {
        s.sim.api.broken.add("listRouters");
        s.addRouter();
        s.loseHost();
        s.within(30_000, () -> s.calls().contains(DECLARE), "the declaration is late");
        s.allRunWithin(UNSEEN_ROUTER_MS, s.vms);
        return ends(s);
    }

    private static String systemVms(CloudStackStage s) {
        s.vm.project = "project1";
        s.addRouter().project = "project1";
        s.addVms(1).get(0).type = TestCloud.Type.PROXY;
        allComeBack(s);
        s.must(s.calls().containsAll(List.of("startRouter", "startSystemVm", START)), "the calls are " + s.calls());
        return s.stage.verdict();
    }

    private static String ninety(CloudStackStage s) {
        List<Vm> others = s.addVms(89);
        s.addRouter();
        s.sim.startCoordinator(false);
        s.loseHost();
        s.sim.cloud.keepBusy(s.vm, 70_000);
        long provenMs = s.sim.nowMs();
        s.allRunWithin(ALL_MS, others);
        s.stage.run(provenMs + 65_000 - s.sim.nowMs());
        mustShow(s, s.vm, Phase.RESTARTING, "forced stop is pending");
        s.vmRunsWithin(5_000 + STARTABLE_MS);
        return ends(s);
    }

    private static String busyRouter(CloudStackStage s) {
        Vm router = s.addRouter();
        List<Vm> others = s.addVms(1);
        s.loseHost();
        s.sim.cloud.keepBusy(router, 50_000);
        s.allRunWithin(GOAL_MS + STARTABLE_MS, others);
        s.allRunWithin(ALL_MS, s.vms);
        return ends(s);
    }

    /** The host is back and the coordinator replaced long before the VM can start. */
    private static String startFails(CloudStackStage s) {
        s.vm.fault = FAULT;
        s.loseHost();
        s.stage.run(120_000);
        s.mustRecord(FAULT);
        s.killCoordinator.run();
        s.stage.h(1).powerOn();
        s.stage.run(30_000);
        s.sim.startCoordinator(false);
        s.stage.run(150_000);
        s.must(Collections.frequency(s.calls(), START) > 270_000 / STARTABLE_MS, "the starts are too rare");
        mustShow(s, s.vm, Phase.BLOCKED, FAULT);
        s.vm.fault = "";
        s.vmRunsWithin(STARTABLE_MS);
        return s.hostReturnsAs("Enabled");
    }

    private static String downEarly(CloudStackStage s) {
        s.killCoordinator.run();
        s.vm.fault = FAULT;
        s.stage.powerOff(1);
        s.sim.cloud.findsDown(s.host);
        s.stage.run(30_000);
        s.vm.fault = "";
        s.sim.startCoordinator(false);
        s.vmRunsWithin(STARTABLE_MS);
        return s.hostReturnsAs("Enabled");
    }

    private static String forceHa(CloudStackStage s) {
        s.vm.isHa = false;
        s.sim.cloud.settings.put("force.ha", "true");
        return allComeBack(s);
    }

    private static String withoutHa(CloudStackStage s) {
        Vm other = s.addVms(1).get(0);
        other.isHa = false;
        s.failOver();
        ends(s);
        mustShow(s, other, Phase.LEFT_ALONE, "HA is off");
        s.must(!s.runs(other), "a VM without HA is started");
        return s.stage.verdict();
    }

    private static String haTag(CloudStackStage s) {
        s.sim.cloud.settings.put("ha.tag", "spare");
        allComeBack(s);
        s.must(!s.calls().contains(STOP) && !s.calls().contains(START), "the calls are " + s.calls());
        return s.stage.verdict();
    }

    private static String noStart(CloudStackStage s) {
        s.sim.api.denied.add(START);
        return allComeBack(s);
    }

    /** The first dies as it sends a stop, and its first comments are lost. */
    private static String successors(CloudStackStage s) {
        s.addVms(3);
        s.addRouter();
        int[] comments = {0};
        s.sim.transitMs =
                command -> command.equals("addAnnotation") && ++comments[0] > 1 && comments[0] < 12 ? 3_600_000 : 0;
        s.loseHost();
        s.within(ALL_MS, () -> s.calls().contains(STOP), "no VM is stopped");
        s.killCoordinator.run();
        s.stage.run(3_000);
        for (int incarnation = 0; incarnation < 10; incarnation++) {
            Runnable kill = s.sim.startCoordinator(false);
            s.stage.run(300 + s.stage.cell.pick(2_500));
            kill.run();
        }
        s.sim.startCoordinator(false);
        s.allRunWithin(ALL_MS, s.vms);
        return ends(s);
    }

    private static String secondLoss(CloudStackStage s) {
        s.failOver();
        s.stage.run(3_000);
        s.stage.powerOff(2);
        s.stage.must(!s.vmRuns(), "SCRIPT", "the VM is not on h2");
        s.vmRunsWithin(DefaultCell.FAST_BUDGET_MS + GOAL_MS);
        s.stage.h(2).powerOn();
        return ends(s);
    }

    private static String serverDies(CloudStackStage s) {
        s.host.server = new TestCloud.Server("h1", s.host.address);
        s.sim.cloud.loses(s.host.server);
        s.loseHost();
        s.stage.run(GOAL_MS);
        mustShow(s, s.vm, Phase.RESTARTING, "cluster.heartbeat.threshold");
        s.stage.run(100_000);
        mustShow(s, s.vm, Phase.BLOCKED, "cluster.heartbeat.threshold");
        s.mustRecord("cluster.heartbeat.threshold");
        s.vmRunsWithin(40_000 + GOAL_MS);
        return ends(s);
    }

    /** Each was started by its owner before, so the order of the events matters. */
    private static String ownerStops(CloudStackStage s) {
        List<Vm> stopped = s.addVms(2);
        s.sim.api.pageSize = 500;
        stopped.forEach(vm -> s.user(START, vm.id));
        stopped.get(1).fault = FAULT;
        s.stage.powerOff(1);
        s.host.state = "Alert";
        s.user(STOP, stopped.get(0).id);
        s.stage.run(40_000);
        s.user(STOP, stopped.get(1).id);
        stopped.get(1).fault = "";
        ends(s);
        s.must(s.vmRuns() && stopped.stream().noneMatch(s::runs), "an owner's wish does not count");
        return s.stage.verdict();
    }

    private static String oldStop(CloudStackStage s) {
        s.sim.connectsAgents = false;
        s.host.state = "Alert";
        s.user(STOP, s.vm.id);
        s.sim.connectsAgents = true;
        s.stage.run(610_000);
        return allComeBack(s);
    }

    private static String purged(CloudStackStage s) {
        s.failOver();
        s.user(STOP, s.vm.id);
        s.stage.run(ALL_MS);
        s.killCoordinator.run();
        s.sim.cloud.purgeEvents();
        s.sim.startCoordinator(false);
        s.stage.run(30_000);
        s.must(!s.vmRuns(), "an old heartbeat outranks the owner");
        return s.stage.verdict();
    }

    private static void restartByHand(CloudStackStage s) {
        s.sim.api.handle("admin", STOP, Map.of("id", s.vm.id, "forced", "true"));
        s.sim.after(2_200, () -> s.sim.api.handle("admin", START, Map.of("id", s.vm.id)));
    }

    /** A stop of the coordinator would wait for a thread of the server until the VM runs again. */
    private static String ownerRestarts(CloudStackStage s) {
        s.loseHost();
        s.sim.beforeCommand = command -> s.sim.api.queueMs = command.equals(STOP) ? 20_000 : 100;
        s.sim.cloud.keepBusy(s.vm, 5_000);
        s.sim.api.handle("admin", STOP, Map.of("id", s.vm.id, "forced", "true"));
        s.stage.run(9_000);
        s.user(START, s.vm.id);
        s.vmRunsWithin(GOAL_MS);
        return ends(s);
    }

    private static String repeated(CloudStackStage s) {
        int[] stops = {0};
        s.sim.transitMs = command -> command.equals(STOP) && stops[0]++ == 0 ? 9_900 : 0;
        s.sim.startCoordinator(false);
        return allComeBack(s);
    }

    private static String late(CloudStackStage s) {
        s.sim.transitMs = command -> command.equals(STOP) ? 50_000 : 0;
        s.loseHost();
        s.within(GOAL_MS, () -> s.sim.history.toString().contains(STOP), "no stop is sent");
        s.killCoordinator.run();
        s.stage.h(1).powerOn();
        s.stage.run(25_000);
        s.sim.cloud.findsMissing(s.vm);
        s.vmRunsWithin(GOAL_MS);
        s.sim.startCoordinator(false);
        return s.hostReturnsAs("Enabled");
    }

    /** Only the last of the three attempts arrives at all. */
    private static String lostStops(CloudStackStage s) {
        int[] stops = {0};
        s.sim.transitMs = command -> !command.equals(STOP) ? 0 : ++stops[0] == 3 ? 9_900 : 50_000;
        return allComeBack(s);
    }

    private static String slowReading(CloudStackStage s) {
        int[] slowed = {0};
        s.sim.beforeVmReading = () -> {
            if (s.host.state.equals("Disconnected") && slowed[0]++ == 0) {
                s.sim.answerMs = 20_000;
                s.sim.after(1, () -> restartByHand(s));
            }
        };
        // The reading of the hosts is slow too, so it does not tell of the restart.
        s.sim.beforeCommand = command -> s.sim.answerMs = slowed[0] == 1 && !s.vmRuns() ? 25_000 : 20;
        return allComeBack(s);
    }

    /** The declaration has all VMs in its list, and reaches most of them long after the coordinator's stops. */
    private static String beside(CloudStackStage s) {
        s.addVms(7);
        s.loseHost();
        s.within(GOAL_MS, () -> s.calls().contains(STOP), "no VM is stopped");
        s.sim.api.queueMs = 1;
        s.sim.cloud.keepBusy(s.vm, 10_000);
        s.user(DECLARE, s.host.id);
        s.allRunWithin(ALL_MS, s.vms);
        return s.hostReturnsAs("Degraded");
    }
}
