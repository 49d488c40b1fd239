package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.DiskAttacks.disks;

import io.quorumfence.config.Profile;
import io.quorumfence.model.DeclaredClass;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.schedule.GuideSettings;
import io.quorumfence.sim.schedule.StoryPlan;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimDiskPaths.Path;
import io.quorumfence.sim.world.SimGuestDisks.Quirk;
import io.quorumfence.sim.world.SimOperators;
import io.quorumfence.sim.world.SimOwners;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A host keeps its lease while its disks or its libvirt hang. */
final class HangingHostAttacks {
    private static final Duration LOST = Duration.ofSeconds(20);
    /** A beat that hung may still land at the reset, and the wait for the proof then begins again. */
    private static final long PROOF_MS = 42_000;
    /** Until the reads count as hung, then {@link #LOST}, then the proof. */
    static final long RESET_MS = 45_000 + PROOF_MS;

    /** The boot after an operator's order. A host that was back before the proof would restart its VMs itself. */
    private static final long BOOT_MS = 20_000;

    private HangingHostAttacks() {}

    static List<Attack> all() {
        return Stream.concat(ordered().stream(), automatic().stream()).toList();
    }

    private static List<Attack> ordered() {
        return List.of(
                alerting("hung-disk", "an operator fences a host whose disks hang", 3, HangingHostAttacks::fenced),
                alerting("hung-disk-of-two", "the same with two hosts", 2, HangingHostAttacks::fenced),
                alerting("hung-libvirt", "the same with a libvirt that hangs", 3, HangingHostAttacks::libvirt),
                alerting("hung-libvirt-crash", "a VM crashes while its libvirt hangs", 3, HangingHostAttacks::crash),
                new Attack(
                        "hung-libvirt-late-write", "its storage holds its last write", HangingHostAttacks::lateWrite),
                alerting("hung-refused", "the order would help no VM", 3, HangingHostAttacks::refused),
                alerting("hung-beside-stand-in", "a stand-in has the second vote", 3, cell -> {
                    hangWithoutAgents(cell, 3);
                    mustAnswer(cell, 1, "accepted");
                    cell.mustMove(1, PROOF_MS);
                    cell.mustKeepVms(10_000, 2, 3);
                }),
                alerting("hung-beside-mute-stand-in", "a stand-in does not vote", 3, cell -> {
                    cell.h(3).standIn.withholdsVote = true;
                    hangWithoutAgents(cell, 3);
                    mustAnswer(cell, 1, "host-needed");
                }),
                alerting("hung-beside-stand-ins", "no peer has an agent", 3, HangingHostAttacks::noClaimer));
    }

    private static List<Attack> automatic() {
        return List.of(
                resetting("hung-reset", "the host resets itself", 3, cell -> {
                    pullCable(cell, 1);
                    cell.mustMove(1, RESET_MS);
                }),
                resetting("hung-reset-by-new-agent", "its agent has never read the record", 3, cell -> {
                    pullCable(cell, 1);
                    cell.h(1).upgrade(2_000 * SimCell.MILLI);
                    cell.mustMove(1, 30_000 + RESET_MS);
                }),
                resetting("hung-reset-unheard-voter", "it has no network to one peer", 3, cell -> {
                    cell.stage.part(1, 3, 1);
                    pullCable(cell, 1);
                    cell.mustMove(1, 30_000 + RESET_MS);
                    cell.mustKeepVms(10_000, 2, 3);
                }),
                resetting("hung-reset-in-turn", "the disks of two hosts hang", 3, HangingHostAttacks::inTurn),
                resetting("hung-everywhere", "the storage stalls for all hosts", 3, cell -> {
                    IntStream.rangeClosed(1, 3)
                            .forEach(host -> disks(cell.stage, host).set(Path.HANGS));
                    cell.mustKeepVms(RESET_MS, 1, 2, 3);
                }),
                resetting("hung-slow", "one host's requests take 19 s each", 3, HangingHostAttacks::slow),
                resetting("hung-last-to-return", "a stall ends later for one host", 3, HangingHostAttacks::last),
                resetting("hung-only-for-agent", "the guests still write", 3, cell -> {
                    disks(cell.stage, 1).quirks.add(Quirk.NAME_HANGS);
                    cell.mustKeepVms(RESET_MS, 1);
                }),
                resetting("hung-beside-healthy", "another VM has a disk that works", 3, HangingHostAttacks::beside),
                resetting("hung-ignored-vm", "a VM of the host has the class ignore", 3, cell -> {
                    cell.stage.cell.gated = false;
                    cell.h(1).adopt(DefaultCell.vmOf(10)); // keeps the host armed
                    cell.h(1).disks.declare(DefaultCell.vmOf(1), DeclaredClass.IGNORE);
                    cell.run(5_000);
                    pullCable(cell, 1);
                    cell.mustKeepVms(RESET_MS, 1);
                }),
                new Attack("hung-resync", "a resync stalls one host again and again", () -> resync(1)),
                new Attack("hung-resync-everywhere", "it stalls all hosts", () -> resync(1, 2, 3)),
                resetting("hung-without-room", "no other host has the memory", 2, cell -> {
                    disks(cell.stage, 2).quirks.add(Quirk.NO_MEMORY);
                    pullCable(cell, 1);
                    cell.mustKeepVms(RESET_MS, 1);
                }));
    }

    private static Attack alerting(String name, String what, int hosts, Consumer<InstalledCell> script) {
        return InstalledCell.attack(name, what, hosts, cell -> {
            cell.stage.cell.disks.resetsHosts = false;
            cell.stage.cell.disks.turnOn(Optional.of(LOST));
            script.accept(cell);
        });
    }

    static Attack resetting(String name, String what, int hosts, Consumer<InstalledCell> script) {
        return InstalledCell.attack(name, what, hosts, cell -> {
            cell.stage.cell.disks.turnOn(Optional.of(LOST));
            cell.run(30_000); // a new agent gives no host the turn for a minute
            script.accept(cell);
        });
    }

    /** As on a hard mount, a killed qemu does not end. */
    static void pullCable(InstalledCell cell, int host) {
        cell.stage.hangStorages(host, 1);
        disks(cell.stage, host).set(Path.HANGS);
        cell.h(host).vms.stuckOnKill = true;
    }

    private static void mustAnswer(InstalledCell cell, int host, String wanted) {
        cell.stage.cell.bootFloorNs = BOOT_MS * SimCell.MILLI;
        List<String> answers = new ArrayList<>();
        new SimOperators(cell.stage.cell).fence(cell.recovery.coordinator, cell.h(host), answers::add);
        cell.run(2_000);
        cell.stage.must(answers.equals(List.of(wanted)), "ORDER", "the order gets " + answers + ", not " + wanted);
    }

    private static void fenced(InstalledCell cell) {
        pullCable(cell, 1);
        cell.mustKeepVms(RESET_MS, 1);
        mustAnswer(cell, 1, "accepted");
        cell.mustMove(1, PROOF_MS);
        cell.mustKeepVms(10_000, 2);
    }

    private static void libvirt(InstalledCell cell) {
        cell.h(1).vms.libvirtHangs = true;
        cell.mustKeepVms(15_000, 1);
        mustAnswer(cell, 1, "accepted");
        cell.mustMove(1, PROOF_MS);
        cell.stage.must(cell.stage.await(30_000, () -> cell.h(1).boots > 1), "ORDER", "the host is not reset");
    }

    private static void hangWithoutAgents(InstalledCell cell, int... hosts) {
        IntStream.of(hosts).forEach(host -> cell.h(host).agent.stop());
        cell.h(1).vms.libvirtHangs = true;
        cell.mustKeepVms(15_000, 1);
    }

    /** The coordinator would refuse this order itself, so it goes to the agent. */
    private static void noClaimer(InstalledCell cell) {
        hangWithoutAgents(cell, 2, 3);
        ReplyCommand answer =
                cell.stage.ask(1, id -> new RequestObservation.FenceAsked(id, cell.h(1).id, "ann", "it hangs"));
        cell.stage.must(
                String.valueOf(answer).contains("only 0 of 3 hosts could vote"), "ORDER", "the order gets " + answer);
    }

    private static void crash(InstalledCell cell) {
        cell.h(1).vms.libvirtHangs = true;
        cell.run(2_000);
        cell.h(1).vms.crash(DefaultCell.vmOf(1));
        cell.mustMove(1, 20_000);
        cell.h(1).vms.libvirtHangs = false;
        cell.recovery.mustHaveStarted(1, 20_000);
        cell.stage.must(cell.h(1).boots == 1, "STOP", "the host is reset");
    }

    private static String lateWrite() {
        Stage stage = Stage.enforcing(DefaultCell.configs(3, Profile.FAST, SelfFenceAction.STOP_VMS, false).stream()
                .map(config -> StorageAttacks.caring(config, false))
                .toList());
        RecoveryStage cell = new RecoveryStage(stage, SimOwners.Setup.PLAIN);
        cell.h(1).disks.put(RecoveryStage.VM, 0);
        cell.run(3_000);
        cell.h(1).vms.libvirtHangs = true;
        stage.hang(1, 0, 1);
        cell.h(1).vms.crash(RecoveryStage.VM);
        cell.mustHaveStarted(0, 30_000);
        stage.hang(1, 0, -1);
        cell.within(30_000, () -> cell.runs(RecoveryStage.VM), "the VM stays down");
        return stage.verdict();
    }

    private static void refused(InstalledCell cell) {
        mustAnswer(cell, 1, "agent-not-away");
        IntStream.rangeClosed(1, 3).forEach(host -> disks(cell.stage, host).set(Path.HANGS));
        cell.run(20_000);
        mustAnswer(cell, 1, "host-needed");
        disks(cell.stage, 2).set(Path.WELL);
        cell.hold(60_000);
        mustAnswer(cell, 1, "failover-suspended");
        cell.hold(0);
        cell.h(3).agent.stop();
        cell.stage.part(1, 3, 1);
        cell.run(5_000);
        mustAnswer(cell, 1, "host-needed");
        cell.mustKeepVms(1_000, 1);
    }

    private static void inTurn(InstalledCell cell) {
        pullCable(cell, 1);
        pullCable(cell, 2);
        cell.mustMove(1, 2 * RESET_MS);
        cell.mustMove(2, RESET_MS);
    }

    private static void slow(InstalledCell cell) {
        for (int request = 0; request < 6; request++) {
            disks(cell.stage, 1).set(Path.HANGS);
            cell.mustKeepVms(19_000, 1);
            disks(cell.stage, 1).set(Path.WELL);
            cell.run(1);
        }
    }

    private static void last(InstalledCell cell) {
        IntStream.rangeClosed(1, 3).forEach(host -> disks(cell.stage, host).set(Path.HANGS));
        cell.run(60_000);
        IntStream.rangeClosed(2, 3).forEach(host -> disks(cell.stage, host).set(Path.WELL));
        cell.run(15_000);
        disks(cell.stage, 1).set(Path.WELL);
        cell.mustKeepVms(30_000, 1);
    }

    /** Only the data disk of the second VM hangs. The VM is idle, so its counters do not show that it works. */
    private static void beside(InstalledCell cell) {
        VmId second = DefaultCell.vmOf(10);
        cell.stage.cell.gated = false;
        cell.h(1).adopt(second);
        cell.h(1).disks.put(second, 0);
        disks(cell.stage, 1).idle.add(second);
        disks(cell.stage, 1).quirks.add(Quirk.SECOND_DISK_HANGS);
        disks(cell.stage, 1).set(Path.HANGS);
        cell.mustKeepVms(RESET_MS, 1);
        cell.stage.must(cell.recovery.recovery.migrations == 0, "STOP", "a VM migrates with a disk that hangs");
    }

    /** The stalls of the field report that {@code ./qf sim profiles} replays, with the guide's {@code lostAfter}. */
    private static String resync(int... hosts) {
        InstalledCell cell = new InstalledCell(3);
        SimCell world = cell.stage.cell;
        world.disks.turnOn(Optional.of(GuideSettings.LOST_AFTER));
        long endNs = Duration.ofMinutes(15).toNanos();
        for (long[] stall : StoryPlan.stalls(new SplittableRandom(world.pick(1_000)), world.time.nowNs(), endNs)) {
            world.time.runUntil(stall[0]);
            for (int host : hosts) {
                cell.stage.hangStorages(host, 1);
                disks(cell.stage, host).set(Path.HANGS);
            }
            cell.mustKeepVms(stall[1] / SimCell.MILLI, hosts);
            for (int host : hosts) {
                cell.stage.hangStorages(host, -1);
                disks(cell.stage, host).set(Path.WELL);
            }
        }
        return cell.stage.verdict();
    }
}
