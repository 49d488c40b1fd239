package io.quorumfence.sim.script;

import io.quorumfence.coordinator.recovery.core.plan.BalancePlan;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimLinks;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimTransfer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/** A cell whose hosts have little room, with VMs that have placement rules. It checks the hosts, not the planner. */
final class FullCell {
    /** What each host has for VMs. The VM that every host of a {@link RecoveryStage} runs takes 1024 of it. */
    static final long ROOM_MIB = 8_192;

    private static final long LOOK_NS = 100 * SimCell.MILLI;

    final RecoveryStage cell;
    final SplittableRandom random = new SplittableRandom(Stage.ROLL.get());
    private final Map<VmId, VmPolicy> policies = new TreeMap<>();
    private final Map<VmId, Long> sizesMiB = new HashMap<>();
    private final Map<VmId, SimHost> firstHosts = new HashMap<>();

    FullCell(int hosts) {
        cell = new RecoveryStage(hosts, true, SimOwners.Setup.PLAIN);
        cell.recovery.links.hostMiB =
                ROOM_MIB + cell.coordinator.planner().settings().reserveMemoryMiB();
        cell.recovery.links.speedMbit = 10_000;
        cell.recovery.startCoordinator();
        hosts().forEach(host -> host.vms.all().forEach(vm -> note(vm, host, 1_024, VmPolicy.UNSET)));
        cell.stage.cell.gated = false;
    }

    VmId add(int host, long sizeMiB, VmPolicy policy) {
        VmId vm = new VmId(new UUID(9, 100L + policies.size()));
        cell.recovery.links.memory.put(vm, SimLinks.Memory.idle(sizeMiB));
        cell.recovery.guests.policies.put(vm, policy);
        cell.h(host).adopt(vm);
        note(vm, cell.h(host), sizeMiB, policy);
        return vm;
    }

    private void note(VmId vm, SimHost host, long sizeMiB, VmPolicy policy) {
        policies.put(vm, policy);
        sizesMiB.put(vm, sizeMiB);
        firstHosts.put(vm, host);
    }

    /**
     * Fills each host to between 30 and 95 % with VMs of drawn sizes, priorities and rules. They may break the rules.
     */
    void draw() {
        for (int host = 1; host <= hosts().size(); host++) {
            long leftMiB = ROOM_MIB * random.nextInt(30, 96) / 100 - 1_024;
            while (leftMiB >= 512) {
                long sizeMiB = 256 * random.nextLong(2, Math.min(leftMiB, 2_560) / 256 + 1);
                add(host, sizeMiB, drawRule(host).over(new VmPolicy(null, random.nextInt(3), null, null, null)));
                leftMiB -= sizeMiB;
            }
        }
    }

    private VmPolicy drawRule(int host) {
        List<String> group = List.of("g" + random.nextInt(2));
        HostId other = hosts().get(random.nextInt(hosts().size())).id;
        return switch (random.nextInt(8)) {
            case 0 -> new VmPolicy(null, null, null, group, null);
            case 1 -> new VmPolicy(null, null, List.of(cell.h(host).id, other), null, null);
            case 2 -> VmPolicy.ofPlacement(null, group, null, null);
            case 3 -> VmPolicy.ofPlacement(null, null, List.of(other), null);
            case 4, 5, 6 -> VmPolicy.ofPlacement(List.of("t" + host), null, null, null);
            default -> VmPolicy.UNSET;
        };
    }

    /**
     * Lets the agents publish the VMs. From then on, no host may be overfilled and no VM placed against a strict rule.
     */
    void begin() {
        cell.run(7_000);
        cell.stage.cell.gated = true;
        watch();
    }

    private void watch() {
        for (SimHost host : hosts()) {
            must(freeMiB(host) >= 0, host.id + " is overfilled");
            vmsOn(host).stream()
                    .filter(vm -> firstHosts.get(vm) != host)
                    .forEach(vm -> must(allows(host, vm), vm + " was placed on " + host.id + " against a strict rule"));
        }
        cell.stage.cell.time.after(LOOK_NS, this::watch);
    }

    /** Cuts the power of the host, and waits for the failover. */
    void lose(SimHost host) {
        host.powerOff("scripted");
        cell.run(45_000);
    }

    /** Waits for a drawn moment of the migration with this number, from 1. Empty if it does not begin. */
    Optional<SimTransfer> during(int migration) {
        List<SimTransfer> transfers = cell.recovery.links.transfers;
        if (!cell.stage.await(20_000, () -> transfers.size() >= migration)) {
            return Optional.empty();
        }
        cell.run(random.nextInt(400));
        return Optional.of(transfers.get(migration - 1));
    }

    /** A VM may be down only if no host has room for it and for the others of its group that are down. */
    void mustStrandNothing() {
        for (VmId vm : policies.keySet()) {
            List<VmId> down = group(vm).stream().filter(one -> !cell.runs(one)).toList();
            boolean hasPlace = hosts().stream()
                    .filter(host ->
                            host.up && !cell.coordinator.planner().catalog().isDrained(host.id))
                    .anyMatch(host ->
                            freeMiB(host) >= sumMiB(down) && down.stream().allMatch(one -> allows(host, one)));
            must(cell.runs(vm) || !hasPlace, vm + " is down although it fits: " + cell.recovery.status(vm));
        }
    }

    void mustBeTogether(VmId vm) {
        must(
                !isSplit(vm) && group(vm).stream().allMatch(one -> cell.runs(one) == cell.runs(vm)),
                "the group of " + vm + " is split");
    }

    /** A group that a failure has split must at least be reported. */
    void mustReportSplits() {
        vms().stream()
                .filter(vm -> cell.runs(vm) && isSplit(vm))
                .forEach(vm -> must(
                        group(vm).stream()
                                .anyMatch(one -> cell.recovery.status(one).contains("keep-together")),
                        "nothing says that the group of " + vm + " is split"));
    }

    /** Carries a plan out as {@code qf cell balance} does. Returns false if it had to stop. */
    boolean balance(BalancePlan plan) {
        for (BalancePlan.Move move : plan.moves()) {
            SimHost to = cell.stage.cell.host(move.to());
            if (!retry(() -> beginsMove(plan, move.vms().get(0).vm(), move.to()))
                    || !retry(() -> move.vms().stream()
                            .allMatch(vm -> to.vms.isRunning(vm.vm())
                                    && cell.recovery.status(vm.vm()).startsWith("running")))) {
                return false;
            }
        }
        return true;
    }

    boolean beginsMove(BalancePlan plan, VmId vm, HostId to) {
        var request = cell.coordinator.balance(plan, vm, to);
        cell.stage.await(30_000, request::isAccepted);
        return !request.isDraft();
    }

    private boolean retry(BooleanSupplier attempt) {
        for (int looks = 0; looks < 40; looks++) {
            cell.run(500);
            if (attempt.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    Set<VmId> vms() {
        return policies.keySet();
    }

    List<SimHost> hosts() {
        return cell.stage.cell.hosts();
    }

    void must(boolean so, String otherwise) {
        cell.stage.must(so, "PLACEMENT", otherwise);
    }

    private boolean isSplit(VmId vm) {
        return hosts().stream()
                        .filter(host -> group(vm).stream().anyMatch(host.vms::isRunning))
                        .count()
                > 1;
    }

    private List<VmId> group(VmId vm) {
        return vms().stream()
                .filter(other -> other.equals(vm)
                        || !Collections.disjoint(
                                policy(vm).togetherOrDefault(), policy(other).togetherOrDefault()))
                .toList();
    }

    private boolean allows(SimHost host, VmId vm) {
        List<HostId> allowed = policy(vm).hostsOrDefault();
        return (allowed.isEmpty() || allowed.contains(host.id))
                && vmsOn(host).stream()
                        .allMatch(other -> other.equals(vm)
                                || Collections.disjoint(
                                        policy(vm).apartOrDefault(),
                                        policy(other).apartOrDefault()));
    }

    private VmPolicy policy(VmId vm) {
        return Objects.requireNonNull(policies.get(vm));
    }

    private long freeMiB(SimHost host) {
        return ROOM_MIB - sumMiB(vmsOn(host));
    }

    private long sumMiB(List<VmId> vms) {
        return vms.stream().mapToLong(vm -> sizesMiB.getOrDefault(vm, 0L)).sum();
    }

    private List<VmId> vmsOn(SimHost host) {
        return vms().stream().filter(host.vms::isRunning).toList();
    }
}
