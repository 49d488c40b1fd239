package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.DefaultCell.vmOf;

import io.quorumfence.coordinator.reboot.core.RebootRound;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Redundancy;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimReboot;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A rolling reboot of three hosts with one VM each, and what can go wrong in it. */
final class RebootAttacks {

    private static final long LONG_MS = 600_000;
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    private static final RebootRound ROUND = new RebootRound("r", 1, HOSTS, "patch", List.of(), List.of());
    private static final VmId PINNED = new VmId(new UUID(9, 100));

    private final RecoveryStage cell = new RecoveryStage(3, true, SimOwners.Setup.PLAIN);
    private final Stage stage = cell.stage;
    private final SimReboot reboot = new SimReboot(stage.cell, cell.recovery, cell.coordinator);
    private String plot = "";

    private RebootAttacks() {
        reboot.beforeReboot = host -> {
            must(vms().noneMatch(host.vms::isRunning), host.id + " reboots with a VM");
            must(reboot.prepared.contains(host), host.id + " reboots before its command has succeeded");
        };
    }

    static List<Attack> all() {
        return List.of(
                attack("reboot-all", "three hosts reboot, and no guest notices", RebootAttacks::undisturbed),
                attack(
                        "reboot-interrupted",
                        "the command is killed and repeated all along",
                        RebootAttacks::interrupted),
                attack("reboot-command-fails", "the operator's command fails", RebootAttacks::commandFails),
                attack("reboot-pinned-vm", "a VM cannot move", RebootAttacks::pinned),
                attack("reboot-without-storage", "another host has lost a storage", RebootAttacks::degraded),
                attack("reboot-comes-back-ill", "the host boots without a storage", RebootAttacks::comesBackIll),
                attack("reboot-twice-at-once", "two operators begin at different hosts", RebootAttacks::twice),
                attack("reboot-drained-host", "an operator's own drain stays", RebootAttacks::drainedBefore),
                attack("reboot-needs-the-host", "only the drained host can take a lost VM", RebootAttacks::needed),
                attack("reboot-awaits-resync", "each resync outlasts the patience", RebootAttacks::longResync),
                attack("reboot-resync-stalls", "a resync stops advancing", RebootAttacks::stalledResync),
                attack("reboot-needed-by-storage", "an OSD stops during the drain", RebootAttacks::neededByStorage),
                attack("reboot-may-not-ask", "the agents lack a capability", RebootAttacks::mayNotAsk),
                atEachStep("reboot-host-fails", "the host in turn loses power at each step", 1),
                atEachStep("reboot-refuge-fails", "the host that takes its VM does", 2),
                atEachStep("reboot-third-fails", "the third host does", 3));
    }

    private static Attack attack(String name, String what, Consumer<RebootAttacks> script) {
        return new Attack(name, what, () -> play(script));
    }

    private static String play(Consumer<RebootAttacks> script) {
        RebootAttacks it = new RebootAttacks();
        script.accept(it);
        return it.stage.verdict();
    }

    private static Attack atEachStep(String name, String what, int victim) {
        return new Attack(name, what, () -> {
            RebootAttacks calm = new RebootAttacks();
            calm.run(only("h1"));
            String held = calm.stage.verdict();
            return IntStream.rangeClosed(1, calm.reboot.steps.size())
                    .mapToObj(step -> play(it -> it.failAt(step, victim)))
                    .filter(verdict -> !verdict.equals(held))
                    .findFirst()
                    .orElse(held);
        });
    }

    private static RebootRound only(String host, String... stopped) {
        return new RebootRound("r", 1, List.of(host), "patch", List.of(stopped), List.of());
    }

    /** Every VM must run again while the victim is still off. Then the repeated command must finish. */
    private void failAt(int step, int victim) {
        plot = "h" + victim + " fails at step " + step + ": ";
        reboot.start(only("h1"));
        stage.await(LONG_MS, () -> reboot.steps.size() >= step);
        stage.powerOff(victim);
        must(stage.await(LONG_MS, () -> !reboot.isRunning() && vms().allMatch(cell::runs)), "a VM stays down");
        if (!cell.h(victim).powered) {
            cell.h(victim).powerOn();
        }
        stage.await(LONG_MS, () -> reboot.view().troubles(ROUND).isEmpty());
        run(only("h1"));
        must(reboot.rebooted.size() == 1 && last().contains("FINISH"), "h1 has not rebooted exactly once");
        must(vms().allMatch(cell::runs) && !reboot.view().isDrained("h1"), "a VM is down, or h1 is drained");
    }

    private void undisturbed() {
        run(ROUND);
        mustBeComplete();
    }

    private void interrupted() {
        for (long ms = 1_000; ms < 30_000 && !last().startsWith("h3 FINISH"); ms += 700) {
            reboot.start(ROUND);
            stage.run(ms);
            reboot.interrupt();
        }
        mustBeComplete();
    }

    private void commandFails() {
        reboot.commandFails = true;
        mustHalt(ROUND, "The command failed", 0);
        reboot.commandFails = false;
        undisturbed();
    }

    private void pinned() {
        pin(1, 1);
        mustHalt(only("h1"), "cannot move", 0);
        run(only("h1", PINNED.toString()));
        must(last().contains("FINISH") && cell.h(1).vms.isRunning(PINNED), "the stopped VM is not back");
    }

    private void degraded() {
        stage.hang(3, 1, 1);
        stage.run(30_000);
        mustHalt(ROUND, "storage-lost", 0);
    }

    private void comesBackIll() {
        reboot.beforeReboot = host -> stage.hang(1, 1, 1);
        mustHalt(ROUND, "storage-lost", 1);
        must(!cell.h(1).vms.isRunning(vmOf(1)), "a VM has returned to an unhealthy host");
    }

    private void twice() {
        reboot.start(only("h2"));
        mustHalt(only("h1"), "Another qf cell reboot", 0);
    }

    private void drainedBefore() {
        cell.coordinator.drain(cell.h(1), "bad memory");
        stage.run(3_000);
        run(only("h1"));
        must(last().contains("FINISH") && reboot.view().isDrained("h1"), "the operator's drain has ended");
    }

    private void needed() {
        pin(3, 1);
        reboot.start(only("h1"));
        stage.await(LONG_MS, () -> last().contains("RUN"));
        stage.run(3_900); // The command ends before any coordinator can know of the failure.
        stage.powerOff(3);
        must(stage.await(200_000, () -> cell.runs(PINNED)), "the VM stays down beside a drained host");
        must(reboot.rebooted.isEmpty(), "h1 reboots although h3 has failed");
    }

    /** Each reboot leaves a resync that needs the other hosts, and ends this many seconds after the reboot began. */
    private void resyncAfterEachReboot(long seconds, long stallsAt) {
        long[] endNs = {0};
        LongSupplier left = () -> Math.max(0, endNs[0] - stage.cell.time.nowNs()) / 1_000_000_000;
        reboot.beforeReboot = host -> {
            must(left.getAsLong() == 0, host.id + " reboots during a resync");
            endNs[0] = stage.cell.time.nowNs() + seconds * 1_000_000_000;
        };
        cell.coordinator.hostStorages(host -> {
            long now = endNs[0] == 0 ? 0 : Math.max(stallsAt, left.getAsLong());
            boolean isSource = now > 0 && !host.equals(reboot.rebooted.get(reboot.rebooted.size() - 1));
            return List.of(Redundancy.of(
                    "Ceph",
                    isSource ? 0 : 1,
                    "too few copies",
                    now > 0 ? new Redundancy.Resync(now, "objects") : null));
        });
    }

    private void longResync() {
        resyncAfterEachReboot(250, 0);
        reboot.start(new RebootRound("r", 1, List.of("h1", "h2"), "", List.of(), List.of()));
        stage.await(2 * LONG_MS, () -> !reboot.isRunning());
        must(last().startsWith("h2 FINISH"), "the command gives up on a resync that advances");
        must(
                reboot.steps.stream()
                                .filter(step -> step.matches("h1 .*resync: \\d+ objects left"))
                                .count()
                        > 3,
                "no progress is shown");
    }

    private void stalledResync() {
        resyncAfterEachReboot(100, 7);
        mustHalt(ROUND, "whose resync stands at 7 objects left", 1);
        must(!reboot.view().isDrained("h1"), "h1 stays drained for a resync");
    }

    private void neededByStorage() {
        reboot.start(only("h1"));
        stage.await(LONG_MS, () -> last().contains("RUN"));
        cell.coordinator.hostStorages(host -> List.of(Redundancy.of("Ceph", 0, "too few copies", null)));
        stage.await(LONG_MS, () -> !reboot.isRunning());
        must(reboot.rebooted.isEmpty() && last().contains("Ceph cannot do without h1"), "h1 has left its storage");
        mustGoOnWith("storage-needs-host");
    }

    private void mayNotAsk() {
        cell.coordinator.hostStorages(host -> List.of(Redundancy.unknown("Ceph", "add a capability")));
        mustHalt(only("h1"), "add a capability", 0);
        mustGoOnWith("storage-unchecked");
    }

    private void mustGoOnWith(String code) {
        must(reboot.view().troubles(ROUND).toString().contains("--ignore " + code), "a new round is not refused");
        run(new RebootRound("r", 2, List.of("h1"), "patch", List.of(), List.of(code)));
        must(last().contains("FINISH") && reboot.rebooted.size() == 1, "--ignore does not go on");
    }

    private void pin(int host, int other) {
        List<HostId> allowed =
                Stream.of(cell.h(host).id, cell.h(other).id).distinct().toList();
        cell.recovery.guests.policies.put(PINNED, new VmPolicy(null, null, allowed, null, null));
        stage.cell.gated = false;
        cell.h(host).adopt(PINNED);
        stage.run(5_000);
        stage.cell.gated = true;
    }

    private void run(RebootRound round) {
        reboot.start(round);
        must(stage.await(LONG_MS, () -> !reboot.isRunning()), "the command does not end");
    }

    private void mustHalt(RebootRound round, String why, int reboots) {
        run(round);
        must(
                last().contains("HALT") && last().contains(why) && reboot.rebooted.size() == reboots,
                "no halt for " + why);
    }

    private void mustBeComplete() {
        must(reboot.rebooted.equals(stage.cell.hosts()), "not every host has rebooted exactly once");
        must(IntStream.rangeClosed(1, 3).allMatch(n -> cell.h(n).vms.isRunning(vmOf(n))), "a VM is not back");
        cell.mustHaveStarted(0, 1_000);
    }

    private static Stream<VmId> vms() {
        return Stream.of(vmOf(1), vmOf(2), vmOf(3));
    }

    private String last() {
        return reboot.steps.isEmpty() ? "" : reboot.steps.get(reboot.steps.size() - 1);
    }

    private void must(boolean so, String otherwise) {
        stage.must(
                so,
                "REBOOT",
                plot + otherwise + ", after "
                        + reboot.steps.subList(Math.max(0, reboot.steps.size() - 6), reboot.steps.size()));
    }
}
