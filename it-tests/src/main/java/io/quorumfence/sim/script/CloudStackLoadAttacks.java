package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.CloudStackAttacks.on;
import static io.quorumfence.sim.script.CloudStackRestartAttacks.ends;
import static io.quorumfence.sim.script.CloudStackRestartAttacks.mustShow;
import static io.quorumfence.sim.script.CloudStackStage.DECLARE;
import static io.quorumfence.sim.script.CloudStackStage.GOAL_MS;
import static io.quorumfence.sim.script.CloudStackStage.START;
import static io.quorumfence.sim.script.CloudStackStage.STOP;

import io.quorumfence.coordinator.cloudstack.core.CloudStatus;
import io.quorumfence.coordinator.cloudstack.core.CloudStatus.Phase;
import io.quorumfence.sim.cloudstack.HostAllocator;
import io.quorumfence.sim.cloudstack.TestCloud;
import io.quorumfence.sim.cloudstack.TestCloud.Vm;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** Restarts in a cluster that is full, has slow routers, or has a slow management server. */
final class CloudStackLoadAttacks {
    private static final long ORDERED_MS = 5_000;
    private static final long ALL_MS = 90_000;
    private static final int REQUESTS_MAX = 1_008;

    private CloudStackLoadAttacks() {}

    static List<Attack> all() {
        return List.of(
                on("router-boots", "the router of eight VMs boots for 40 s", CloudStackLoadAttacks::routerBoots),
                on("slow-router", "one of two routers boots for 40 s", CloudStackLoadAttacks::slowRouter),
                on("slow-router-full", "the same beside a full host", CloudStackLoadAttacks::slowRouterFull),
                on("router-never-boots", "a router stays Starting", CloudStackLoadAttacks::neverBoots),
                on("router-fails", "a router's starts fail", CloudStackLoadAttacks::routerFails),
                on("router-redundant", "they fail, but its twin runs", CloudStackLoadAttacks::redundant),
                on("controller-moves", "all starts of 90 VMs fail for 20 s", CloudStackLoadAttacks::controllerMoves),
                on("full-host", "a survivor has room for two of 36 VMs", CloudStackLoadAttacks::fullHost),
                on("full-cpu", "the same for overprovisioned CPU", CloudStackLoadAttacks::fullCpu),
                on("full-neighbour", "the full host is in another cluster", CloudStackLoadAttacks::neighbour),
                on("full-old-role", "the routers' sizes cannot be read", CloudStackLoadAttacks::oldRole),
                on("full-rivals", "three coordinators start different VMs", CloudStackLoadAttacks::rivals),
                on("full-successors", "coordinators die and requests are late", CloudStackLoadAttacks::successors),
                on("full-failing-host", "starts fail on the host that they filled", CloudStackLoadAttacks::failing),
                on("full-last-host", "CloudStack never chooses the full host", CloudStackLoadAttacks::lastHost),
                on("full-unread", "two coordinators cannot read the capacity", CloudStackLoadAttacks::unread),
                on("affinity", "two coordinators restart two affinity groups", CloudStackLoadAttacks::affinity),
                on("over-threshold", "no VM fits below the threshold", CloudStackLoadAttacks::overThreshold),
                on("threshold", "three of eight VMs fit below the threshold", CloudStackLoadAttacks::threshold),
                on("slow-server", "90 VMs and 3 routers, at 8 requests a second", CloudStackLoadAttacks::slowServer),
                on("slow-lists", "the list of all 90 VMs takes 22 s", CloudStackLoadAttacks::slowLists),
                on("slow-start", "a start waits in the server's queue", CloudStackLoadAttacks::slowStart),
                on("stop-forbidden", "forced stops are not allowed", CloudStackLoadAttacks::stopForbidden),
                on("counted-anew", "the host fails a second time", CloudStackLoadAttacks::countedAnew));
    }

    private static TestCloud.Host host(CloudStackStage s, int number) {
        return Objects.requireNonNull(s.sim.hosts.get(s.stage.h(number).id));
    }

    /** CloudStack tries h2 first. */
    private static void leaveRoom(CloudStackStage s, int number, long freeMiB) {
        host(s, number).otherMiB = host(s, number).memoryMiB - freeMiB;
    }

    /** Further VMs, and last the router that serves only them. */
    private static List<Vm> addNetwork(CloudStackStage s, int vms, long bootMs) {
        List<Vm> added = s.addVms(vms + 1);
        Vm router = added.get(vms);
        router.type = TestCloud.Type.ROUTER;
        router.bootMs = bootMs;
        added.subList(0, vms).forEach(vm -> vm.router = router);
        return added;
    }

    private static long ordered(CloudStackStage s) {
        return Collections.frequency(s.calls(), START);
    }

    private static String allComeBack(CloudStackStage s) {
        s.allRunWithin(ALL_MS, s.vms);
        return ends(s);
    }

    private static String routerBoots(CloudStackStage s) {
        s.addVms(7);
        s.addRouter().bootMs = 40_000;
        s.loseHost();
        s.allRunWithin(60_000, s.vms);
        return ends(s);
    }

    private static String slowRouter(CloudStackStage s) {
        s.addVms(1).get(0).type = TestCloud.Type.PROXY;
        s.vms.get(1).bootMs = 60_000;
        List<Vm> quick = addNetwork(s, 3, 2_000);
        List<Vm> slow = addNetwork(s, 8, 40_000);
        s.loseHost();
        s.within(2 * GOAL_MS, () -> s.runs(quick.get(3)), "the quick router does not run");
        s.within(ORDERED_MS, () -> ordered(s) == 4, "VMs wait for another network's router");
        s.stage.run(GOAL_MS);
        mustShow(
                s,
                slow.get(0),
                Phase.RESTARTING,
                "waits for its router " + slow.get(8).name());
        s.within(40_000, () -> s.runs(slow.get(8)), "the slow router does not run");
        s.allRunWithin(ORDERED_MS + 3_000, slow);
        return allComeBack(s);
    }

    private static String slowRouterFull(CloudStackStage s) {
        List<Vm> slow = addNetwork(s, 2, 80_000);
        List<Vm> others = s.addVms(3);
        leaveRoom(s, 2, 1_500);
        s.loseHost();
        s.allRunWithin(40_000, others);
        s.must(!s.runs(slow.get(2)), "the router is not slow");
        return allComeBack(s);
    }

    private static String neverBoots(CloudStackStage s) {
        s.addRouter().bootMs = 3_600_000;
        s.loseHost();
        s.stage.run(200_000);
        mustShow(s, s.vm, Phase.BLOCKED, "waits for its router");
        s.within(120_000, () -> ordered(s) == 1, "the VM waits for ever");
        return s.stage.verdict();
    }

    private static String routerFails(CloudStackStage s) {
        Vm router = s.addRouter();
        router.fault = "no template";
        s.loseHost();
        s.stage.run(50_000);
        mustShow(s, router, Phase.BLOCKED, "no template");
        mustShow(s, s.vm, Phase.RESTARTING, "waits for its router");
        router.fault = "";
        return allComeBack(s);
    }

    private static String redundant(CloudStackStage s) {
        Vm router = s.addRouter();
        Vm twin = s.sim.cloud.addVm(DefaultCell.vmOf(2).toString(), host(s, 2));
        twin.type = TestCloud.Type.ROUTER;
        twin.twin = router;
        router.twin = twin;
        router.fault = "no template";
        s.failOver();
        router.fault = "";
        return allComeBack(s);
    }

    private static String controllerMoves(CloudStackStage s) {
        CloudStackStage undisturbed = new CloudStackStage();
        long delayMs = restartMs(s, 20_000) - restartMs(undisturbed, 0);
        s.must(undisturbed.vms.stream().allMatch(undisturbed::runs), "the VMs do not run without the fault");
        s.must(delayMs <= 30_000, "the VMs are delayed by " + delayMs + " ms");
        return ends(s);
    }

    /** From the proof until 90 VMs run behind a router that boots for 40 s, if all starts fail at first. */
    private static long restartMs(CloudStackStage s, long failingMs) {
        s.addVms(89);
        s.addRouter().bootMs = 40_000;
        s.vms.forEach(vm -> vm.fault = "the LINSTOR controller does not answer");
        s.loseHost();
        long provenMs = s.sim.nowMs();
        s.sim.after(failingMs, () -> s.vms.forEach(vm -> vm.fault = ""));
        s.allRunWithin(2 * ALL_MS, s.vms);
        return s.sim.nowMs() - provenMs;
    }

    private static String fullHost(CloudStackStage s) {
        s.addVms(35);
        leaveRoom(s, 2, 2_560);
        s.loseHost();
        s.allRunWithin(25_000, s.vms);
        return ends(s);
    }

    private static String fullCpu(CloudStackStage s) {
        s.addVms(11);
        s.sim.cloud.settings.put(HostAllocator.CPU_FACTOR, "2.5");
        host(s, 2).cpuMhz = 600;
        s.loseHost();
        allComeBack(s);
        s.must(s.vms.stream().filter(vm -> host(s, 2).equals(vm.host)).count() == 3, "h2 does not take three VMs");
        return s.stage.verdict();
    }

    /** With storage of the cluster alone, that host is out of reach and delays nothing. */
    private static String neighbour(CloudStackStage s) {
        s.addVms(19);
        TestCloud.Host other = s.sim.cloud.addHost("other", "192.0.2.99");
        other.cluster = "cluster2";
        other.memoryMiB = 1_500;
        s.loseHost();
        s.allRunWithin(GOAL_MS + 2_000, s.vms);
        return ends(s);
    }

    private static String oldRole(CloudStackStage s) {
        s.sim.api.denied.addAll(List.of("listServiceOfferings", "listStoragePools", "listAccounts"));
        for (int network = 0; network < 4; network++) {
            addNetwork(s, 2, 20_000).get(2).memoryMiB = 4_096;
        }
        leaveRoom(s, 2, 5_000);
        s.loseHost();
        return allComeBack(s);
    }

    /** Every survivor but the last fills up. Two VMs fail at first, so the coordinators' queues differ. */
    private static void crowd(CloudStackStage s) {
        s.addVms(23).forEach(vm -> vm.memoryMiB = 512L << s.stage.cell.pick(3));
        s.vms.subList(0, 2).forEach(vm -> vm.fault = "not yet");
        for (int number = 2; number <= 4; number++) {
            host(s, number).memoryMiB = 3_000 + s.stage.cell.pick(5_000);
        }
        s.loseHost();
        s.sim.after(15_000, () -> s.vms.forEach(vm -> vm.fault = ""));
    }

    private static String rivals(CloudStackStage s) {
        s.sim.startCoordinator(false);
        s.sim.startCoordinator(false);
        s.sim.beforeCommand = command -> s.sim.answerMs = 20 + s.stage.cell.pick(600);
        crowd(s);
        s.allRunWithin(2 * ALL_MS, s.vms);
        s.must(s.sim.history.toString().contains("put off"), "no two starts met");
        return ends(s);
    }

    private static String successors(CloudStackStage s) {
        s.sim.transitMs = command -> command.equals(START) && s.stage.cell.pick(3) == 0 ? s.stage.cell.pick(9_000) : 0;
        s.sim.api.queueMs = 3_000;
        crowd(s);
        Runnable kill = s.killCoordinator;
        for (int incarnation = 0; incarnation < 20; incarnation++) {
            long before = ordered(s);
            s.stage.await(GOAL_MS, () -> ordered(s) > before);
            kill.run();
            kill = s.sim.startCoordinator(false);
        }
        return allComeBack(s);
    }

    /** The first starts hold h2's memory for a while, and then give it back. */
    private static String failing(CloudStackStage s) {
        s.addVms(11);
        leaveRoom(s, 2, 2_560);
        s.stage.h(2).vms.isQemuBroken = true;
        s.loseHost();
        s.stage.run(20_000);
        s.stage.h(2).vms.isQemuBroken = false;
        return allComeBack(s);
    }

    /** The worst case: the host keeps its room for two, so 90 VMs start two at a time. */
    private static String lastHost(CloudStackStage s) {
        s.addVms(89);
        leaveRoom(s, 5, 2_560);
        s.loseHost();
        s.allRunWithin(3 * ALL_MS, s.vms);
        return ends(s);
    }

    /** Two VMs fail at first, so the coordinators' queues differ. */
    private static String unread(CloudStackStage s) {
        s.addVms(11);
        s.vms.subList(0, 2).forEach(vm -> vm.fault = "not yet");
        leaveRoom(s, 2, 1_500);
        s.sim.brokenDetails = "capacity";
        s.sim.startCoordinator(false);
        s.sim.beforeCommand = command -> s.sim.answerMs = 20 + s.stage.cell.pick(300);
        s.loseHost();
        s.stage.run(25_000);
        mustShow(s, s.vm, Phase.RESTARTING, "free capacity cannot be read");
        s.sim.after(20_000, () -> s.vms.forEach(vm -> vm.fault = ""));
        s.within(2 * ALL_MS, () -> starting(s) > 1 || s.vms.stream().allMatch(s::runs), "the VMs stay down");
        s.must(starting(s) <= 1, "two VMs start at once");
        return ends(s);
    }

    private static long starting(CloudStackStage s) {
        return s.vms.stream().filter(vm -> vm.state.equals("Starting")).count();
    }

    private static String affinity(CloudStackStage s) {
        s.sim.cloud.groups.put("apart", "host anti-affinity");
        s.sim.cloud.groups.put("together", "host affinity");
        s.addVms(4).forEach(vm -> vm.group = "apart");
        s.addVms(3).forEach(vm -> vm.group = "together");
        s.sim.startCoordinator(false);
        s.sim.beforeCommand = command -> s.sim.answerMs = 20 + s.stage.cell.pick(300);
        s.loseHost();
        return allComeBack(s);
    }

    private static String overThreshold(CloudStackStage s) {
        return staysBelowThreshold(s, 10_200, 8);
    }

    private static String threshold(CloudStackStage s) {
        return staysBelowThreshold(s, 9_600, 5);
    }

    /** Each host has 12 GiB. */
    private static String staysBelowThreshold(CloudStackStage s, long takenMiB, int tooMany) {
        s.addVms(7);
        for (int number = 1; number <= 5; number++) {
            host(s, number).memoryMiB = 12_288;
            host(s, number).otherMiB = number == 1 ? 0 : takenMiB;
        }
        s.sim.answerMs = 200;
        s.loseHost();
        s.stage.run(ALL_MS);
        List<Vm> down = s.vms.stream().filter(vm -> !s.runs(vm)).toList();
        s.must(down.size() == tooMany, down.size() + " VMs are down");
        down.forEach(vm -> mustShow(s, vm, Phase.BLOCKED, HostAllocator.MEMORY_THRESHOLD + " (0.85)"));
        List<String> reasons = s.sim.statuses.get().stream()
                .filter(CloudStatus::isAwaited)
                .map(CloudStatus::reason)
                .distinct()
                .toList();
        s.must(reasons.size() == 1, "one cause has these texts: " + reasons);
        s.sim.cloud.settings.put(HostAllocator.MEMORY_THRESHOLD, "1.0");
        return allComeBack(s);
    }

    private static String slowServer(CloudStackStage s) {
        List<Vm> routers = new ArrayList<>();
        for (int network = 0; network < 3; network++) {
            routers.add(addNetwork(s, network == 0 ? 29 : 30, 20_000).get(network == 0 ? 29 : 30));
        }
        for (int number = 2; number <= 5; number++) {
            host(s, number).memoryMiB = 32_768;
        }
        s.sim.api.pageSize = 500;
        s.loseHost();
        s.sim.serviceMs = 125;
        s.sim.requests.clear();
        long queueMs = 8L * s.sim.serviceMs; // the slow server first answers the requests that it already has
        s.within(GOAL_MS + queueMs, () -> s.calls().contains("stopRouter"), "the routers wait behind comments");
        s.within(ALL_MS, () -> routers.stream().allMatch(vm -> !s.host.equals(vm.host)), "routers are not freed");
        s.within(15_000, () -> Collections.frequency(s.calls(), "startRouter") == 3, "routers start late");
        s.allRunWithin(2 * ALL_MS, s.vms);
        s.within(ALL_MS, () -> s.sim.api.annotationCount() == 1, "comments are left");
        s.must(s.sim.expired.isEmpty(), "requests expired: " + s.sim.expired);
        s.must(s.sim.requests.size() <= REQUESTS_MAX, s.sim.requests.size() + " requests were sent");
        s.stage.cell.trace.note(s.stage.cell.time.nowNs(), "cloudstack: " + s.sim.requests.size() + " requests");
        return ends(s);
    }

    private static String slowLists(CloudStackStage s) {
        s.addVms(89);
        s.addRouter();
        s.sim.api.pageSize = 500;
        s.loseHost();
        s.within(ALL_MS, () -> ordered(s) > 0, "no start is ordered");
        s.sim.perVmMs = 250;
        for (long before = ordered(s); before < 90; before++) {
            long count = before;
            s.within(ORDERED_MS, () -> ordered(s) > count, "the starts wait for a long list");
        }
        return allComeBack(s);
    }

    private static String slowStart(CloudStackStage s) {
        s.sim.beforeCommand = command -> s.sim.api.queueMs = command.equals(START) ? 40_000 : 100;
        s.loseHost();
        s.stage.run(30_000);
        mustShow(s, s.vm, Phase.RESTARTING, "start is pending");
        return allComeBack(s);
    }

    private static String stopForbidden(CloudStackStage s) {
        s.sim.cloud.settings.put("allow.user.force.stop.vm", "false");
        s.sim.startCoordinator(false);
        s.loseHost();
        s.within(GOAL_MS, () -> s.calls().contains(DECLARE), "the declaration is late");
        s.must(Collections.frequency(s.calls(), STOP) <= 2, "a failed job is requested again");
        s.must(!s.sim.history.toString().contains("already exists"), "a duplicate counts as an error");
        return allComeBack(s);
    }

    private static String countedAnew(CloudStackStage s) {
        s.addVms(2);
        s.loseHost();
        allComeBack(s);
        String later = s.addVms(3).get(0).name();
        s.loseHost();
        s.within(
                ALL_MS,
                () -> s.sim.statuses.get().stream().anyMatch(vm -> vm.name().equals(later)),
                "no VM is shown");
        s.must(s.sim.statuses.get().size() == 3, "shown: " + s.sim.statuses.get());
        return s.stage.verdict();
    }
}
